//! Assumes roles, with `AssumeRole` and `AssumeRoleWithWebIdentity` of the Security Token Service.
//!
//! `reqsign` has these requests too, but it neither retries them nor returns the code of an error.

use hyper::body::Bytes;
use hyper::header::CONTENT_TYPE;
use hyper::http::Request;
use reqsign_aws_v4::Credential;
use serde::Deserialize;
use url::form_urlencoded::Serializer;

use super::profiles::Section;
use super::retry::Retries;
use super::session::Session;
use super::settings::DEFAULT_REGION;
use super::{MAX_ANSWER_BYTES, S3Failure};
use crate::http::HttpFailure;

const SESSION_NAME: &str = "strata";

#[derive(Deserialize)]
struct RoleResponse {
    #[serde(rename = "AssumeRoleResult", alias = "AssumeRoleWithWebIdentityResult")]
    result: RoleResult,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct RoleResult {
    credentials: RoleKeys,
}

#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct RoleKeys {
    access_key_id: String,
    secret_access_key: String,
    session_token: String,
    expiration: String,
}

pub(super) fn assume_role(
    session: &Session,
    arn: &str,
    profile: &Section,
    source: &Credential,
) -> Result<Credential, S3Failure> {
    let mut form = form("AssumeRole", arn, profile.get("role_session_name"));
    for (parameter, key) in [("ExternalId", "external_id"), ("DurationSeconds", "duration_seconds")]
    {
        if let Some(value) = profile.get(key) {
            form.append_pair(parameter, value);
        }
    }
    post(session, form.finish(), Some(source)).map_err(|cause| cause.for_role(arn))
}

pub(super) fn assume_web_role(
    session: &Session,
    arn: &str,
    session_name: Option<&str>,
    token: &str,
) -> Result<Credential, S3Failure> {
    let mut form = form("AssumeRoleWithWebIdentity", arn, session_name);
    form.append_pair("WebIdentityToken", token.trim());
    post(session, form.finish(), None).map_err(|cause| cause.for_role(arn))
}

fn form(action: &str, arn: &str, session_name: Option<&str>) -> Serializer<'static, String> {
    let mut form = Serializer::new(String::new());
    form.append_pair("Action", action);
    form.append_pair("Version", "2011-06-15");
    form.append_pair("RoleArn", arn);
    form.append_pair("RoleSessionName", session_name.unwrap_or(SESSION_NAME));
    form
}

fn post(
    session: &Session,
    form: String,
    signer: Option<&Credential>,
) -> Result<Credential, S3Failure> {
    let settings = &session.settings;
    let region = settings.region.as_deref().unwrap_or(DEFAULT_REGION);
    let unsigned = Request::post(settings.sts_url())
        .header(CONTENT_TYPE, "application/x-www-form-urlencoded; charset=utf-8")
        .body(Bytes::from(form))
        .map_err(|_| HttpFailure::BadUrl)?;
    Retries::new(settings.attempts).run(|| {
        let mut request = unsigned.clone();
        if let Some(signer) = signer {
            request = session.sign(request, signer, "sts", region)?;
        }
        let response = session.send(request, MAX_ANSWER_BYTES)?;
        if !response.status().is_success() {
            return Err(S3Failure::of_response(&response));
        }
        let invalid = || HttpFailure::Protocol("it has no credentials".to_owned()).into();
        parse(response.body()).ok_or_else(invalid)
    })
}

fn parse(body: &[u8]) -> Option<Credential> {
    let response: RoleResponse = quick_xml::de::from_reader(body).ok()?;
    let keys = response.result.credentials;
    Some(Credential {
        access_key_id: keys.access_key_id.trim().to_owned(),
        secret_access_key: keys.secret_access_key.trim().to_owned(),
        session_token: Some(keys.session_token.trim().to_owned()),
        expires_in: Some(keys.expiration.trim().parse().ok()?),
    })
}

//! Finds credentials, in the order of botocore's `create_credential_resolver`.
//!
//! The first source that is configured decides. If it fails, that is an error, because the next source
//! would be another identity.

use std::sync::{Mutex, PoisonError};

use reqsign_aws_v4::{
    Credential, ECSCredentialProvider, IMDSv2CredentialProvider, ProcessCredentialProvider,
    SSOCredentialProvider,
};
use reqsign_core::SigningCredential as _;

use super::profiles::{Profiles, Section};
use super::session::Session;
use super::settings::{setting, variable};
use super::{S3Failure, sts};

/// Keeps credentials until shortly before they expire.
#[derive(Default)]
pub(super) struct Credentials {
    current: Mutex<Option<Credential>>,
    /// It remembers the tokens that it has renewed.
    sso: SSOCredentialProvider,
}

impl Credentials {
    /// Other threads wait meanwhile, so that a program asks the user only once.
    pub(super) fn get(&self, session: &Session) -> Result<Credential, S3Failure> {
        let mut current = self.current.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(credential) = current.as_ref().filter(|it| it.is_valid()) {
            return Ok(credential.clone());
        }
        let profiles = Profiles::read(&session.context)?;
        let found = CredentialSearch { session, profiles, sso: &self.sso }.run()?;
        Ok(current.insert(found).clone())
    }

    /// Makes [`Self::get`] search again, unless another thread has replaced these credentials already.
    pub(super) fn forget(&self, refused: &Credential) {
        let mut current = self.current.lock().unwrap_or_else(PoisonError::into_inner);
        current.take_if(|it| {
            it.access_key_id == refused.access_key_id && it.session_token == refused.session_token
        });
    }
}

struct CredentialSearch<'a> {
    session: &'a Session,
    profiles: Profiles,
    sso: &'a SSOCredentialProvider,
}

impl CredentialSearch<'_> {
    fn run(&self) -> Result<Credential, S3Failure> {
        if let Some(credential) = in_variables()? {
            return Ok(credential);
        }
        if let Some(credential) = self.of_profile(&self.session.settings.profile, &[])? {
            return Ok(credential);
        }
        if let Some(credential) = self.session.ask(&ECSCredentialProvider::default())? {
            return Ok(credential);
        }
        self.session.ask(&IMDSv2CredentialProvider::default())?.ok_or(S3Failure::NoCredentials)
    }

    /// `chain` has the profiles that led here through `source_profile`.
    fn of_profile(&self, name: &str, chain: &[&str]) -> Result<Option<Credential>, S3Failure> {
        let is_source = !chain.is_empty();
        let profile = match self.profiles.merged(name) {
            Some(profile) => profile,
            None if name == "default" => Section::default(),
            None => return Err(S3Failure::profile(name, "it does not exist")),
        };

        // A source's keys win over its role. That lets a profile be its own source.
        let lends_keys = is_source && profile.get("aws_access_key_id").is_some();
        if let Some(arn) = profile.get("role_arn")
            && profile.get("web_identity_token_file").is_none()
            && !lends_keys
        {
            let source = self.source_of_role(name, &profile, chain)?;
            return sts::assume_role(self.session, arn, &profile, &source).map(Some);
        }

        // Variables apply only to the profile that the user has selected.
        let get = |key| {
            if is_source { profile.get(key).map(str::to_owned) } else { setting(&profile, key) }
        };
        if let Some(path) = get("web_identity_token_file")
            && let Some(arn) = get("role_arn")
        {
            // The path is not shown, because people put the token itself there by accident.
            let token = std::fs::read_to_string(path).map_err(|error| {
                S3Failure::profile(
                    name,
                    format!("cannot read the web identity's token file: {error}"),
                )
            })?;
            let session_name = get("role_session_name");
            return sts::assume_web_role(self.session, &arn, session_name.as_deref(), &token)
                .map(Some);
        }

        if profile.get("sso_account_id").or(profile.get("sso_role_name")).is_some() {
            return self.session.ask(&self.sso.clone().with_profile(name));
        }
        if let Some(credential) = in_section(name, self.profiles.in_credentials(name))? {
            return Ok(Some(credential));
        }
        if let Some(command) = profile.get("credential_process") {
            let answer = self.session.ask(&ProcessCredentialProvider::new().with_command(command));
            let problem = "its `credential_process` failed, or printed no credentials";
            return answer.map_err(|_| S3Failure::profile(name, problem));
        }
        in_section(name, self.profiles.in_config(name))
    }

    /// Returns the credentials with which to assume the role of a profile.
    fn source_of_role(
        &self,
        name: &str,
        profile: &Section,
        chain: &[&str],
    ) -> Result<Credential, S3Failure> {
        let invalid = |problem| S3Failure::profile(name, problem);
        if chain.contains(&name) {
            return Err(invalid("its `source_profile` leads back to it"));
        }
        let found = match (profile.get("source_profile"), profile.get("credential_source")) {
            (Some(source), None) => self.of_profile(source, &[chain, &[name]].concat())?,
            (None, Some(source)) => match source.to_lowercase().as_str() {
                "environment" => in_variables()?,
                "ecscontainer" => self.session.ask(&ECSCredentialProvider::default())?,
                "ec2instancemetadata" => self.session.ask(&IMDSv2CredentialProvider::default())?,
                _ => {
                    return Err(invalid(
                        "`credential_source` must be `Environment`, `EcsContainer` or `Ec2InstanceMetadata`",
                    ));
                }
            },
            _ => {
                return Err(invalid(
                    "`role_arn` needs exactly one of `source_profile` and `credential_source`",
                ));
            }
        };
        found.ok_or_else(|| invalid("the source of its role has no credentials"))
    }
}

fn in_variables() -> Result<Option<Credential>, S3Failure> {
    keys(|key| variable(&key.to_uppercase()), S3Failure::NoSecretKey)
}

fn in_section(profile: &str, section: Option<&Section>) -> Result<Option<Credential>, S3Failure> {
    let problem = "it has `aws_access_key_id`, but no `aws_secret_access_key` beside it";
    keys(|key| section?.get(key).map(str::to_owned), S3Failure::profile(profile, problem))
}

fn keys(
    get: impl Fn(&str) -> Option<String>,
    without_secret: S3Failure,
) -> Result<Option<Credential>, S3Failure> {
    let Some(access_key_id) = get("aws_access_key_id") else { return Ok(None) };
    Ok(Some(Credential {
        access_key_id,
        secret_access_key: get("aws_secret_access_key").ok_or(without_secret)?,
        session_token: get("aws_session_token").or_else(|| get("aws_security_token")),
        expires_in: None,
    }))
}

//! The settings of the AWS tools, other than credentials. A variable wins over the profile.

use std::path::PathBuf;

use reqsign_core::Context;

use super::S3Failure;
use super::profiles::{Profiles, Section};

pub(super) const DEFAULT_REGION: &str = "us-east-1";
/// As in botocore.
const DEFAULT_ATTEMPTS: u32 = 5;

/// The regions outside of `amazonaws.com`, by the start of their names.
const DOMAINS: [(&str, &str); 6] = [
    ("cn-", "amazonaws.com.cn"),
    ("eusc-", "amazonaws.eu"),
    ("eu-isoe-", "cloud.adc-e.uk"),
    ("us-iso-", "c2s.ic.gov"),
    ("us-isob-", "sc2s.sgov.gov"),
    ("us-isof-", "csp.hci.ic.gov"),
];

pub(super) struct Settings {
    pub profile: String,
    pub region: Option<String>,
    pub ca_bundle: Option<PathBuf>,
    /// How often to send a request, including the first time.
    pub attempts: u32,
    s3_endpoint: Option<String>,
    sts_endpoint: Option<String>,
    /// Whether the bucket is part of the host's name, if it can be.
    is_virtual: bool,
}

impl Settings {
    pub(super) fn read(context: &Context) -> Result<Self, S3Failure> {
        let profiles = Profiles::read(context)?;
        let name = variable("AWS_PROFILE").or_else(|| variable("AWS_DEFAULT_PROFILE"));
        let name = name.unwrap_or_else(|| "default".to_owned());
        let profile = profiles.merged(&name).unwrap_or_default();

        let ignores_endpoints = setting(&profile, "ignore_configured_endpoint_urls")
            .is_some_and(|it| it.eq_ignore_ascii_case("true"));
        let endpoint = |service| {
            if ignores_endpoints {
                return Ok(None);
            }
            configured_endpoint(service, &profile, &profiles)
                .map_err(|problem| S3Failure::profile(&name, problem))
        };
        let mut attempts = DEFAULT_ATTEMPTS;
        if let Some(number) = setting(&profile, "max_attempts") {
            let problem = "`max_attempts` or `AWS_MAX_ATTEMPTS` is not a number";
            attempts = number.parse().map_err(|_| S3Failure::profile(&name, problem))?;
        }
        let region = variable("AWS_REGION").or_else(|| variable("AWS_DEFAULT_REGION"));
        let ca_bundle = setting(&profile, "ca_bundle");
        let s3_endpoint = endpoint("s3")?;
        let is_virtual = match profile.nested("s3", "addressing_style").unwrap_or("auto") {
            "auto" => s3_endpoint.is_none(),
            "virtual" => true,
            "path" => false,
            _ => {
                let problem = "`addressing_style` must be `auto`, `virtual` or `path`";
                return Err(S3Failure::profile(&name, problem));
            }
        };
        Ok(Self {
            region: region.or_else(|| profile.get("region").map(str::to_owned)),
            ca_bundle: ca_bundle.map(|path| context.expand_home_dir(&path).unwrap_or(path).into()),
            attempts,
            s3_endpoint,
            is_virtual,
            sts_endpoint: endpoint("sts")?,
            profile: name,
        })
    }

    /// It has no final `/`.
    pub(super) fn bucket_url(&self, bucket: &str, region: &str) -> String {
        let endpoint = match &self.s3_endpoint {
            Some(endpoint) => endpoint.trim_end_matches('/').to_owned(),
            None => format!("https://s3.{region}.{}", domain(region)),
        };
        match endpoint.split_once("://") {
            Some((scheme, rest)) if self.is_virtual && can_be_in_host(bucket, &endpoint) => {
                format!("{scheme}://{bucket}.{rest}")
            }
            _ => format!("{endpoint}/{bucket}"),
        }
    }

    pub(super) fn sts_url(&self) -> String {
        match (&self.sts_endpoint, &self.region) {
            (Some(endpoint), _) => format!("{}/", endpoint.trim_end_matches('/')),
            (None, Some(region)) => format!("https://sts.{region}.{}/", domain(region)),
            (None, None) => "https://sts.amazonaws.com/".to_owned(),
        }
    }
}

/// An empty variable counts as none. CI systems set those for secrets that do not exist.
pub(super) fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}

/// For the key `ca_bundle`, returns `AWS_CA_BUNDLE` or else the profile's value.
pub(super) fn setting(profile: &Section, key: &str) -> Option<String> {
    variable(&format!("AWS_{}", key.to_uppercase())).or_else(|| profile.get(key).map(str::to_owned))
}

/// The order is that of botocore's `ConfiguredEndpointProvider`.
fn configured_endpoint(
    service: &str,
    profile: &Section,
    profiles: &Profiles,
) -> Result<Option<String>, String> {
    let own = variable(&format!("AWS_ENDPOINT_URL_{}", service.to_uppercase()));
    if let Some(url) = own.or_else(|| variable("AWS_ENDPOINT_URL")) {
        return Ok(Some(url));
    }
    let mut url = None;
    if let Some(name) = profile.get("services") {
        let missing = || format!("there is no section `[services {name}]`");
        let services = profiles.titled("services", name).ok_or_else(missing)?;
        // Without this, requests for a private server would go to Amazon.
        if services.get("endpoint_url").is_some() {
            return Err(format!(
                "`endpoint_url` in `[services {name}]` is not indented below a service"
            ));
        }
        url = services.nested(service, "endpoint_url");
    }
    Ok(url.or(profile.get("endpoint_url")).map(str::to_owned))
}

/// A certificate does not cover a name with more dots, and an IP address has no names below it.
fn can_be_in_host(bucket: &str, endpoint: &str) -> bool {
    let Ok(url) = url::Url::parse(endpoint) else { return false };
    let is_allowed = |it: char| {
        it.is_ascii_lowercase()
            || it.is_ascii_digit()
            || it == '-'
            || it == '.' && url.scheme() == "http"
    };
    url.domain().is_some() && bucket.len() >= 3 && bucket.chars().all(is_allowed)
}

fn domain(region: &str) -> &'static str {
    let other = DOMAINS.iter().find(|(start, _)| region.starts_with(start));
    other.map_or("amazonaws.com", |(_, domain)| domain)
}

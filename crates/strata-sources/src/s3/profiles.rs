//! Reads `~/.aws/config` and `~/.aws/credentials`, as botocore's `configloader` does.

use std::collections::BTreeMap;

use reqsign_core::Context;

use strata_diagnostics::without_bom;

use super::S3Failure;

/// Both files.
pub(super) struct Profiles {
    config: BTreeMap<String, Section>,
    credentials: BTreeMap<String, Section>,
}

/// The settings of a profile, or the `services` that it names. It has secrets, and so no `Debug`.
#[derive(Clone, Default)]
pub(super) struct Section(BTreeMap<String, String>);

impl Profiles {
    pub(super) fn read(context: &Context) -> Result<Self, S3Failure> {
        let read = |name: &str, default: &str| {
            let path = context.expand_home_dir(&context.env_var(name).unwrap_or(default.into()));
            // The AWS tools skip a file that they cannot read. A service often has no home.
            let bytes = path.and_then(|path| std::fs::read(path).ok()).unwrap_or_default();
            str::from_utf8(&bytes).ok().and_then(parse).ok_or(S3Failure::Settings)
        };
        Ok(Self {
            config: read("AWS_CONFIG_FILE", "~/.aws/config")?,
            credentials: read("AWS_SHARED_CREDENTIALS_FILE", "~/.aws/credentials")?,
        })
    }

    /// Merges a profile's sections. The file of credentials wins.
    pub(super) fn merged(&self, name: &str) -> Option<Section> {
        let mut merged: Option<Section> = None;
        for section in [self.in_config(name), self.in_credentials(name)].into_iter().flatten() {
            merged.get_or_insert_default().0.extend(section.0.clone());
        }
        merged
    }

    pub(super) fn in_config(&self, name: &str) -> Option<&Section> {
        if name == "default" && self.config.contains_key(name) {
            return self.config.get(name);
        }
        self.titled("profile", name)
    }

    pub(super) fn in_credentials(&self, name: &str) -> Option<&Section> {
        self.credentials.get(name)
    }

    /// Finds `[KIND NAME]` in the configuration. The name may have quotes.
    pub(super) fn titled(&self, kind: &str, name: &str) -> Option<&Section> {
        for (title, section) in &self.config {
            if let Some((first, rest)) = title.split_once(char::is_whitespace)
                && first == kind
                && rest.trim().trim_matches(['"', '\'']) == name
            {
                return Some(section);
            }
        }
        None
    }
}

impl Section {
    /// An empty value counts as none.
    pub(super) fn get(&self, key: &str) -> Option<&str> {
        self.0.get(key).map(|value| value.trim()).filter(|value| !value.is_empty())
    }

    /// Returns one of the indented settings below `outer`.
    pub(super) fn nested(&self, outer: &str, inner: &str) -> Option<&str> {
        let mut settings = self.get(outer)?.lines().filter_map(|line| line.split_once('='));
        let (_, value) = settings.find(|(key, _)| key.trim() == inner)?;
        Some(value.trim()).filter(|value| !value.is_empty())
    }
}

/// Parses the dialect of Python's `configparser`, in which a line that is indented more than the last
/// key continues its value. Here, `s3` has the value `endpoint_url = …`, and `sts` is another key:
///
/// ```ini
/// [services local]
///   s3 =
///     endpoint_url = http://localhost:9000
///   sts =
/// ```
fn parse(text: &str) -> Option<BTreeMap<String, Section>> {
    let mut sections: BTreeMap<String, Section> = BTreeMap::new();
    let mut section = sections.entry(String::new()).or_default();
    let mut last_key: Option<(String, usize)> = None;
    for line in without_bom(text).lines() {
        let indent = line.len() - line.trim_start().len();
        let line = line.trim();
        if line.is_empty() || line.starts_with(['#', ';']) {
            continue;
        }
        if let Some((key, key_indent)) = &last_key
            && indent > *key_indent
        {
            section.0.get_mut(key)?.extend(["\n", line]);
        } else if let Some(rest) = line.strip_prefix('[') {
            let (title, _comment) = rest.split_once(']')?;
            section = sections.entry(title.trim().to_owned()).or_default();
            last_key = None;
        } else {
            let (key, value) = line.split_once(['=', ':'])?;
            let key = key.trim().to_lowercase();
            section.0.insert(key.clone(), value.to_owned());
            last_key = Some((key, indent));
        }
    }
    Some(sections)
}

//! The files of code that have a page: manifests, modules, playbooks and templates.
//!
//! An address can name any path, so this decides what a visitor may read. Facts, keys and `hiera.yaml` are not among it.

use std::path::Path;

use strata_codec::yaml;
use strata_diagnostics::SourceFile;
use strata_repository::real;
use strata_site::Line;
use strata_site::secrets::{CodeSecrets, is_suspect_path};

use crate::snapshot::Snapshot;

/// The largest file that gets a page.
const MAX_BYTES: u64 = 4 << 20;

/// Strata reads such files only when a host needs them.
const PROGRAMS: [&str; 3] = ["pp", "tf", "tofu"];
const TEMPLATES: [&str; 6] = ["epp", "erb", "j2", "tftpl", "tmpl", "tpl"];

/// Other tools have such files too, so the site must have read them.
const SHARED_LANGUAGES: [&str; 2] = ["hcl", "rb"];

/// Ansible reads the files in these as YAML, also without an extension.
const OF_VARIABLES: [&str; 4] = ["defaults", "group_vars", "host_vars", "vars"];

impl Snapshot {
    /// Whether a location in a file can be a link.
    pub(crate) fn has_page_of_file(&self, path: &str) -> bool {
        self.fleet.file(path).is_some() || self.is_code(path)
    }

    /// Returns the lines of a file of code without its secrets, or `None` if it has no page.
    pub(crate) fn code(&self, path: &str) -> Option<Vec<Line>> {
        let text = if self.is_code(path) { self.text_of(path)? } else { return None };
        // In broken YAML or JSON, nothing tells a key from a secret.
        if is_yaml_or_json(path) && !is_in(path, "templates") {
            yaml::layout(&text)?;
        }
        Some(self.code_secrets().listing(&text))
    }

    /// Returns the lines that start the variables in a file that no host reads, without their values.
    pub(crate) fn variables_in(&self, path: &str) -> Vec<Line> {
        let is_of_variables = is_in(path, "group_vars") || is_in(path, "host_vars");
        if !is_of_variables || self.checkout.site.files().is_secret(path) {
            return Vec::new();
        }
        let Some(text) = self.text_of(path).filter(|text| yaml::layout(text).is_some()) else {
            return Vec::new();
        };
        let file = SourceFile::without_place(path, text.into());
        let mut lines = Vec::new();
        for entry in yaml::Outline::new(file.text()).entries {
            if let (None, Some(name)) = (entry.parent, entry.name) {
                let number = file.line_at(entry.key.start as u32);
                lines.push(Line { number, text: format!("{name}: …") });
            }
        }
        lines
    }

    pub(crate) fn code_secrets(&self) -> &CodeSecrets {
        self.code_secrets.get_or_init(|| {
            let declares_secrets = |path: &&String| {
                has_extension(path, &PROGRAMS) || has_extension(path, &["epp", "hcl"])
            };
            let paths = self.read_files().iter().filter(declares_secrets);
            let names = self.checkout.site.settings.secrets();
            CodeSecrets::new(&*self.fleet, names, paths.filter_map(|path| self.text_of(path)))
        })
    }

    pub(crate) fn has_read(&self, path: &str) -> bool {
        self.read_files().contains(path)
    }

    fn is_code(&self, path: &str) -> bool {
        let is_program = has_extension(path, &PROGRAMS);
        let site = &self.checkout.site;
        if !is_program && is_suspect_path(path) || site.files().is_secret(path) {
            return false;
        }
        let is_allowed =
            if is_program || has_extension(path, &TEMPLATES) || is_in(path, "templates") {
                self.has_read(path) || self.is_inside_site(path)
            } else if has_extension(path, &SHARED_LANGUAGES) {
                self.has_read(path)
            } else if self.fleet.about().is_plain {
                // Ansible copies the `files` of a role to hosts, so they may be anything.
                self.has_read(path) && !is_in(path, "files")
            } else {
                site.is_main_file(Path::new(path))
            };
        is_allowed && site.files().exists(path) && !Path::new(path).is_dir()
    }

    pub(crate) fn is_inside_site(&self, path: &str) -> bool {
        let path = real(path);
        let is_plain = path.components().all(|part| part != std::path::Component::ParentDir);
        is_plain && self.directories().iter().any(|directory| path.starts_with(directory))
    }

    fn text_of(&self, path: &str) -> Option<String> {
        let bytes = self.checkout.site.files().read(path, MAX_BYTES).ok()??.into_vec();
        Some(strata_codec::decode_lossy(&bytes).into_owned())
    }
}

fn is_yaml_or_json(path: &str) -> bool {
    has_extension(path, &["json", "yaml", "yml"])
        || OF_VARIABLES.iter().any(|directory| is_in(path, directory))
}

fn is_in(path: &str, name: &str) -> bool {
    path.rsplit('/').skip(1).any(|directory| directory == name)
}

fn has_extension(path: &str, extensions: &[&str]) -> bool {
    path.rsplit_once('.').is_some_and(|(_, own)| extensions.contains(&own))
}

//! The files of code that have a page: manifests, modules, playbooks and templates.
//!
//! An address can name any path, so this decides what a visitor may read. Facts, keys and `hiera.yaml` are not among it.

use std::path::Path;

use strata_diagnostics::without_bom;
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

impl Snapshot {
    /// Whether a location in a file can be a link.
    pub(crate) fn has_page_of_file(&self, path: &str) -> bool {
        self.fleet.file(path).is_some() || self.is_code(path)
    }

    /// Returns the lines of a file of code without its secrets, or `None` if it has no page.
    pub(crate) fn code(&self, path: &str) -> Option<Vec<Line>> {
        let text = if self.is_code(path) { self.text_of(path)? } else { return None };
        // In broken YAML, nothing tells a key from a secret.
        if has_extension(path, &["yaml", "yml"]) && !path.contains("templates/") {
            strata_codec::yaml::layout(&text)?;
        }
        Some(self.code_secrets().listing(&text))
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
        let is_in = |name: &str| path.rsplit('/').skip(1).any(|directory| directory == name);
        let is_program = has_extension(path, &PROGRAMS);
        let site = &self.checkout.site;
        if !is_program && is_suspect_path(path) || site.files().is_secret(path) {
            return false;
        }
        let is_allowed = if is_program || has_extension(path, &TEMPLATES) || is_in("templates") {
            self.has_read(path) || self.is_inside_site(path)
        } else if has_extension(path, &SHARED_LANGUAGES) {
            self.has_read(path)
        } else if self.fleet.about().is_plain() {
            // Ansible copies the `files` of a role to hosts, so they may be anything.
            let has_variables = (is_in("group_vars") || is_in("host_vars"))
                && has_extension(path, &["yml", "yaml"])
                && self.is_inside_site(path);
            (self.has_read(path) || has_variables) && !is_in("files")
        } else {
            !self.fleet.about().has_classes && site.is_main_file(Path::new(path))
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
        Some(without_bom(&String::from_utf8_lossy(&bytes)).to_owned())
    }
}

fn has_extension(path: &str, extensions: &[&str]) -> bool {
    path.rsplit_once('.').is_some_and(|(_, own)| extensions.contains(&own))
}

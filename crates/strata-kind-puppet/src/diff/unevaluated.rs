//! Finds the declared and the used secrets in a changed file that no host has evaluated.
//!
//! A diff shows such a file as it is written. The parser tells which literals of a manifest go into `Sensitive`, into
//! a password, or into a file without a diff. A template or a served file is secret as a whole if its name goes there.

use std::cell::{OnceCell, RefCell};
use std::rc::Rc;

use hashbrown::{HashMap, HashSet};
use strata_files::OldAndNew;
use strata_puppet::{ConcealedCode, SecretPlaces};
use strata_site::secrets::places::PASSWORDS;
use strata_site::secrets::{content, is_distinctive, is_suspect_path};

use super::is_manifest;
use crate::catalog::is_content;
use crate::{Fleet, Site};

/// Judges the files of two revisions. A secret on either side counts for both.
pub(super) struct WrittenSecrets<'f> {
    sites: Vec<&'f Site>,
    /// What goes into secrets in each manifest that mentions `Sensitive`, `show_diff` or a password.
    concealing: OnceCell<Vec<ConcealedCode>>,
    /// The same for the manifests of single classes and defined types, by name. Filled on demand.
    by_definition: RefCell<HashMap<String, Rc<[ConcealedCode]>>>,
}

impl<'f> WrittenSecrets<'f> {
    pub(super) fn new(fleets: OldAndNew<&'f Fleet>) -> Self {
        let sites = fleets.into_iter().flat_map(Fleet::sites).collect();
        Self { sites, concealing: OnceCell::new(), by_definition: RefCell::default() }
    }

    /// Whether a filter of git, such as git-crypt, may have decrypted a file.
    pub(super) fn is_filtered(&self, path: &str) -> bool {
        self.sites.iter().any(|site| site.tree.files().is_secret(path))
    }

    /// Lists the lines to hide in a file, without the blanks around them. Returns `None` if all of it is secret.
    pub(super) fn lines_in<'t>(
        &self,
        path: &str,
        texts: OldAndNew<&'t str>,
    ) -> Option<HashSet<&'t str>> {
        if self.is_filtered(path) || texts.into_iter().any(content::is_secret) {
            return None;
        }
        if is_manifest(path) {
            return self.lines_in_manifest(texts);
        }
        // No parser follows the values in Ruby and in templates, so any sign of a secret hides the whole file.
        let has_own_secret = texts.into_iter().any(makes_secret);
        if has_own_secret || is_suspect_path(path) || self.is_secret_file(path) {
            return None;
        }
        Some(HashSet::new())
    }

    fn lines_in_manifest<'t>(&self, texts: OldAndNew<&'t str>) -> Option<HashSet<&'t str>> {
        let is_secret_attribute = |ty: Option<&str>, name: &str| self.is_secret_attribute(ty, name);
        let is_secret_variable = |name: &str| self.is_secret_variable(name);
        let places = SecretPlaces::new(&is_secret_attribute, &is_secret_variable, is_content);
        let mut lines = HashSet::new();
        let mut passwords = Vec::new();
        for code in texts {
            let Some(concealed) = places.search(code) else {
                // The manifest does not parse, so any of its lines may have the secret.
                if mentions_secrets(code) {
                    return None;
                }
                continue;
            };
            for literal in &concealed.literals {
                lines.extend(lines_around(code, literal.start, literal.end));
            }
            passwords.extend(concealed.texts.into_iter().filter(|text| is_distinctive(text)));
        }

        // Another resource may have a plain copy of a secret.
        for line in texts.into_iter().flat_map(str::lines) {
            if passwords.iter().any(|password| line.contains(password.trim())) {
                lines.insert(line.trim());
            }
        }
        Some(lines)
    }

    /// Whether code makes a secret of a variable, so that a literal assigned to it must be hidden.
    fn is_secret_variable(&self, name: &str) -> bool {
        // A variable of a class such as `db::params` may go into a secret in another manifest.
        let is_concealed_elsewhere = name.contains("::")
            && self.concealing().iter().any(|code| code.variables.contains(name));
        is_concealed_elsewhere
            || self
                .sites
                .iter()
                .any(|site| site.code.is_wrapped(name) || site.code.is_sensitive(name))
    }

    /// Whether a resource keeps an attribute secret. If its type is computed, any type counts.
    fn is_secret_attribute(&self, ty: Option<&str>, attribute: &str) -> bool {
        if (is_content(attribute) || attribute == "*") && self.hides_all_files() {
            return true;
        }
        // `* => $options` may set any parameter.
        let conceals_it = |code: &ConcealedCode| {
            code.variables.contains(attribute) || attribute == "*" && !code.variables.is_empty()
        };
        let Some(ty) = ty else { return self.concealing().iter().any(conceals_it) };
        let ty = ty.trim_start_matches("::").to_lowercase();
        let is_fragment = ty == "concat::fragment" && matches!(attribute, "content" | "source");
        if is_fragment && self.concealing().iter().any(|code| code.hides_fragments) {
            return true;
        }
        is_password(Some(&ty), attribute)
            || self.is_secret_variable(&format!("{ty}::{attribute}"))
            || self.manifests_of(&ty).iter().any(conceals_it)
    }

    /// Searches the manifests that define a class or a type, if they mention secrets.
    fn manifests_of(&self, name: &str) -> Rc<[ConcealedCode]> {
        let search = || {
            let mut found = Vec::new();
            for site in &self.sites {
                let definition = site.code.class(name).or(site.code.defined_type(name));
                let Some(definition) = definition else { continue };
                if let Some(file) = site.sources().file_at(definition.span.start) {
                    found.extend(search_alone(file.text()));
                }
            }
            found.into()
        };
        self.by_definition.borrow_mut().entry_ref(name).or_insert_with(search).clone()
    }

    fn concealing(&self) -> &[ConcealedCode] {
        self.concealing.get_or_init(|| {
            let texts = self.sites.iter().flat_map(|site| site.code.texts());
            // Most manifests are the same on both sides.
            let distinct: HashSet<_> = texts.filter(|text| mentions_secrets(text)).collect();
            distinct.into_iter().filter_map(search_alone).collect()
        })
    }

    fn hides_all_files(&self) -> bool {
        self.concealing().iter().any(|code| code.hides_all_files)
    }

    /// Whether the name of a file or a template goes into a place for secrets.
    fn is_secret_file(&self, path: &str) -> bool {
        let file_name = path.rsplit('/').next().unwrap_or(path);
        let in_module = ModuleFile::of(path);
        if in_module.is_some() && self.hides_all_files() {
            return true;
        }
        let mut strings = self.concealing().iter().flat_map(|code| &code.file_names);
        strings.any(|string| {
            string.ends_with(file_name) || in_module.is_some_and(|file| file.may_be(string))
        })
    }
}

/// A file below `files` or `templates` of a module.
#[derive(Clone, Copy)]
struct ModuleFile<'p> {
    module: &'p str,
    inside: &'p str,
}

impl<'p> ModuleFile<'p> {
    fn of(path: &'p str) -> Option<Self> {
        let (home, inside) = path.rsplit_once("/files/").or(path.rsplit_once("/templates/"))?;
        Some(Self { module: home.rsplit('/').next().unwrap_or(home), inside })
    }

    /// Whether a string such as `puppet:///modules/db/$host` may name this file, or a directory above it.
    fn may_be(self, string: &str) -> bool {
        let string = string.replace("$module_name", self.module);
        let known = string.split('$').next().unwrap_or(&string);
        let start = strata_puppet::catalog::served_name(known).unwrap_or(known);
        let is_path = start.contains('/') || start.len() < known.len();
        is_path && format!("{}/{}", self.module, self.inside).starts_with(start)
    }
}

/// Searches a manifest without asking about other files.
fn search_alone(code: &str) -> Option<ConcealedCode> {
    if !mentions_secrets(code) {
        return None;
    }
    SecretPlaces::new(&is_password, &|_| false, is_content).search(code)
}

/// Whether a type of Puppet always redacts an attribute.
fn is_password(ty: Option<&str>, attribute: &str) -> bool {
    let ty = ty.unwrap_or_default();
    PASSWORDS.iter().any(|(own_type, name)| *name == attribute && own_type.eq_ignore_ascii_case(ty))
}

fn mentions_secrets(code: &str) -> bool {
    ["Sensitive", "show_diff", "password"].iter().any(|word| code.contains(word))
}

/// Whether Ruby or a template wraps a value, or declares a file without a diff.
fn makes_secret(code: &str) -> bool {
    ["Sensitive(", "Sensitive.new", "(Sensitive,", "show_diff"]
        .iter()
        .any(|sign| code.contains(sign))
}

/// Lists the lines that overlap the bytes from `start` to `end`, without the blanks around them.
fn lines_around(code: &str, start: usize, end: usize) -> impl Iterator<Item = &str> {
    let first = code[..start].rfind('\n').map_or(0, |at| at + 1);
    let count = code[first..end].lines().count();
    code[first..].lines().take(count).map(str::trim).filter(|line| !line.is_empty())
}

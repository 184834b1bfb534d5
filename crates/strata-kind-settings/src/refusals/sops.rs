//! Finds the edits by hand after which `sops` refuses to decrypt a file. That needs no key.
//!
//! `sops` binds each encrypted value to the names that lead to it. Its `mac` is a digest of all values in their
//! order, and is bound to `lastmodified`. So a renamed key breaks its values, and any changed value needs a new `mac`.

use std::sync::Arc;

use hashbrown::HashMap;
use regex::Regex;
use strata_codec::span;
use strata_diagnostics::{Diagnostic, SourceFile, SourceMap};
use strata_files::Files;
use strata_settings::shared::{self, sops};
use strata_site::model::state::is_among;
use strata_value::{Key, Map, Origin, Step, Value};

use crate::{file, probe};

const METADATA: &str = "sops";

/// A file of `sops`, as it is written.
struct EncryptedFile {
    metadata: Map,
    /// The values outside the metadata, in the order of the file.
    scalars: Vec<Scalar>,
}

struct Scalar {
    /// The keys that lead to it. Positions in lists do not count.
    names: Vec<String>,
    value: Value,
}

/// The setting of a file that says which of its values are encrypted.
struct EncryptionRule {
    names: Regex,
    /// Whether the values below such a name are the encrypted ones, or the others.
    encrypts: bool,
}

/// Lists the errors that one version of a file shows.
pub(crate) fn errors_in(source: &SourceFile) -> Vec<Diagnostic> {
    EncryptedFile::read(source).map_or_default(|file| file.errors())
}

/// Reads a file if it has values that `sops` has encrypted. Messages call it by `name`.
pub fn read_encrypted(
    path: &str,
    name: &str,
    files: &dyn Files,
    sources: &SourceMap,
) -> Option<Arc<SourceFile>> {
    let contents = probe::contents(files, path)?;
    let text = strata_codec::decode(name, contents.into_vec()).ok()?;
    sops::may_be_encrypted(&text).then(|| sources.add(name, text))
}

/// Lists the errors that a change adds to a file of `sops`.
pub fn new_sops_errors(old: Option<&SourceFile>, new: &SourceFile) -> Vec<Diagnostic> {
    if !sops::may_be_encrypted(new.text()) || old.is_some_and(|old| old.text() == new.text()) {
        return Vec::new();
    }
    let old = old.and_then(EncryptedFile::read);
    let Some(new) = EncryptedFile::read(new) else {
        let reason = "its syntax is broken, or its section `sops` is missing";
        return Vec::from_iter(old.map(|_| error(reason, Origin::at(new.base()))));
    };
    let mut errors = new.errors();
    if let Some(old) = old {
        let known = old.errors();
        errors.retain(|error| !is_among(error, &known));
        errors.extend(new.moved_value(&old).or_else(|| new.stale_mac(&old)));
    }
    errors
}

/// Locates the plain values that the rule of a `sops` file wants encrypted.
pub(crate) fn exposed_values(values: &Map) -> Vec<Origin> {
    let Some(file) = EncryptedFile::of(values.clone()) else { return Vec::new() };
    let Some(rule) = file.rule() else { return Vec::new() };
    let is_exposed =
        |scalar: &&Scalar| rule.covers(scalar) && sops::ciphertext(&scalar.value).is_none();
    file.scalars.iter().filter(is_exposed).map(|scalar| scalar.value.origin()).collect()
}

impl EncryptionRule {
    fn covers(&self, scalar: &Scalar) -> bool {
        scalar.names.iter().any(|name| self.names.is_match(name)) == self.encrypts
    }
}

impl EncryptedFile {
    fn read(file: &SourceFile) -> Option<Self> {
        if !sops::may_be_encrypted(file.text()) {
            return None;
        }
        let starts_metadata =
            |line: &str| line.starts_with("sops_version=") || line.trim_end() == "[sops]";
        if file.text().lines().any(starts_metadata) {
            return Self::of(variables_in(file));
        }
        // All documents share one `mac`, and `sops` takes the metadata of the first.
        let mut whole: Option<Self> = None;
        for document in file::documents(file, file.text()) {
            let values = shared::read(&document).ok()?.0;
            match &mut whole {
                Some(whole) => whole.scalars.extend(scalars_in(values)),
                None if values.is_empty() => {}
                None => whole = Some(Self::of(values)?),
            }
        }
        whole
    }

    fn of(values: Map) -> Option<Self> {
        if !sops::has_metadata(&values) {
            return None;
        }
        let metadata = values.get(Key::new(METADATA))?.as_map()?.clone();
        Some(Self { metadata, scalars: scalars_in(values) })
    }

    fn setting(&self, name: &str) -> Option<&Value> {
        self.metadata.get(Key::new(name))
    }

    /// Reads a setting such as `encrypted_regex` or `unencrypted_suffix`. Returns `None` if the file has none of the four.
    fn rule(&self) -> Option<EncryptionRule> {
        for (start, encrypts) in [("encrypted", true), ("unencrypted", false)] {
            let text =
                |form: &str| self.setting(&format!("{start}_{form}")).and_then(Value::as_str);
            let of_suffix = || text("suffix").map(|suffix| format!("{}$", regex::escape(suffix)));
            if let Some(pattern) = text("regex").map(str::to_owned).or_else(of_suffix) {
                return Some(EncryptionRule { names: Regex::new(&pattern).ok()?, encrypts });
            }
        }
        None
    }

    fn errors(&self) -> Vec<Diagnostic> {
        let mac = self.setting("mac").and_then(sops::ciphertext);
        if !mac.is_some_and(is_complete) {
            let start = self.metadata.iter().next().map_or_default(|first| first.key_origin);
            return vec![error("its `mac` is missing or damaged", start)];
        }
        let Some(rule) = self.rule() else { return Vec::new() };
        let mut errors = Vec::new();
        for scalar in &self.scalars {
            let is_wanted = rule.covers(scalar);
            let problem = match sops::ciphertext(&scalar.value) {
                None if is_wanted => "is not encrypted",
                Some(_) if !is_wanted => "is encrypted under a name for plain values",
                Some(fields) if !is_complete(fields) => "is cut short",
                _ => continue,
            };
            errors.push(scalar.error(problem));
        }
        errors
    }

    /// Finds a ciphertext that the old file has under other names.
    fn moved_value(&self, old: &Self) -> Option<Diagnostic> {
        let mut old_names: HashMap<_, Vec<_>> = HashMap::new();
        for scalar in &old.scalars {
            if let Some(text) = sops::ciphertext(&scalar.value) {
                old_names.entry(text).or_default().push(&scalar.names);
            }
        }
        let is_moved = |scalar: &&Scalar| {
            let before = sops::ciphertext(&scalar.value).and_then(|text| old_names.get(text));
            before.is_some_and(|all| !all.contains(&&scalar.names))
        };
        Some(self.scalars.iter().find(is_moved)?.error("was encrypted under another name"))
    }

    /// Finds a change that the `mac` should have followed.
    fn stale_mac(&self, old: &Self) -> Option<Diagnostic> {
        let mac = self.setting("mac")?;
        if old.setting("mac") != Some(mac) {
            return None;
        }
        if self.setting("lastmodified") != old.setting("lastmodified") {
            return Some(error("its `lastmodified` has changed without its `mac`", mac.origin()));
        }
        let (old, new) = (old.digested(), self.digested());
        let same = old.iter().zip(&new).take_while(|(old, new)| old == new).count();
        let place = new.get(same).map_or(mac.origin(), |value| value.origin());
        (old != new).then(|| error("its values have changed without its `mac`", place))
    }

    /// Lists the values that the `mac` covers.
    fn digested(&self) -> Vec<&Value> {
        let is_true = |flag: &Value| flag.as_bool() == Some(true) || flag.as_str() == Some("true");
        let only_encrypted = self.setting("mac_only_encrypted").is_some_and(is_true);
        let values = self.scalars.iter().map(|scalar| &scalar.value);
        values.filter(|value| !only_encrypted || sops::ciphertext(value).is_some()).collect()
    }
}

impl Scalar {
    fn error(&self, problem: &str) -> Diagnostic {
        let name = strata_diagnostics::one_line(&self.names.join("."));
        error(&format!("`{name}` {problem}"), self.value.origin())
    }
}

fn scalars_in(values: Map) -> Vec<Scalar> {
    let mut scalars = Vec::new();
    for (path, value) in Value::map(values).leaves() {
        let mut names = Vec::new();
        for step in path.steps() {
            if let Step::Key(key) = step {
                names.push(key.to_string());
            }
        }
        // `sops` leaves these as they are, and they add nothing to the digest.
        let is_empty = value.is_null()
            || value.as_str() == Some("")
            || value.as_map().is_some()
            || value.as_seq().is_some();
        if !is_empty
            && !sops::is_comment(value)
            && names.first().is_some_and(|root| root != METADATA)
        {
            scalars.push(Scalar { names, value: value.clone() });
        }
    }
    scalars
}

/// Reads a file as lines of `name=value`, which is the form of `.env` and INI. The former has `sops_mac` for `sops.mac`.
fn variables_in(file: &SourceFile) -> Map {
    let mut metadata = Vec::new();
    // The lines before the first `[section]` have no name for theirs.
    let mut sections = vec![("", Vec::new())];
    let mut start = file.base();
    for line in file.text().split_inclusive('\n') {
        let origin = Origin::at(start);
        start += line.len() as u32;
        let line = line.trim();
        if let Some(name) = line.strip_circumfix('[', ']') {
            sections.push((name, Vec::new()));
        } else if !line.starts_with(['#', ';'])
            && let Some((name, value)) = line.split_once('=')
            && let Some((section, members)) = sections.last_mut()
        {
            let (members, name) = match name.strip_prefix("sops_") {
                Some(setting) if section.is_empty() => (&mut metadata, setting),
                _ if *section == METADATA => (&mut metadata, name),
                _ => (members, name),
            };
            members.push((Key::new(name.trim()), Value::string(value.trim()).at(origin)));
        }
    }
    sections.insert(0, (METADATA, metadata));
    let mut values = Vec::new();
    for (name, members) in sections.into_iter().filter(|(_, members)| !members.is_empty()) {
        match name {
            "" => values.extend(members),
            _ => values.push((Key::new(name), Value::map(Map::from_iter(members)))),
        }
    }
    values.into_iter().collect()
}

/// Whether a ciphertext such as `ENC[AES256_GCM,data:…]` still has all its fields.
fn is_complete(fields: &str) -> bool {
    fields.ends_with(']')
        && ["data:", ",iv:", ",tag:", ",type:"].iter().all(|name| fields.contains(name))
}

fn error(reason: &str, at: Origin) -> Diagnostic {
    let error =
        Diagnostic::error("sops-edited", format!("`sops` cannot decrypt the file: {reason}"));
    let hint = "undo the edit, and make it with `sops edit` or `sops set`";
    // Do not quote the line, because it may have a secret that someone has typed in.
    Diagnostic { hide_source: true, ..error.at(span(at), "").hint(hint) }
}

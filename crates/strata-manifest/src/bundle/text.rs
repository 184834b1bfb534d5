//! Serializes `catalog.json`, as specified under "Format" in `docs/bundles.md`.
//!
//! It is one line without whitespace: `format`, `digest`, any names and guesses with their `checksum`,
//! `outputs` by name, `resources` in dependency order, `assets` by SHA-256. Keys inside values are
//! sorted by code point.

use std::cmp::Ordering;
use std::fmt::Write as _;

use strata_value::json::{self, Order};
use strata_value::{Key, Map, Marks, Path, Step, Value};

use super::EncodeError;
use super::digest::Digest;
use super::encode::Project;
use crate::{Catalog, InstanceKey, Output, Resource};

/// The nesting of a value in a bundle. Writing or reading a deeper one is an error.
pub(super) const MAX_DEPTH: u32 = 512;

pub(super) const HIDDEN: &str = "(sensitive)";

/// The value of `leftovers` for a project that prunes.
pub(super) const PRUNE: &str = "prune";

/// The value of `naming` for a project that no site file names.
pub(super) const GUESSED: &str = "guessed";

/// Uses the lowest version that has room for the names, so that earlier releases can read more bundles.
pub(super) fn document(
    digest: Digest,
    host: Option<&str>,
    project: Option<&Project>,
    guessed: &str,
    state: &str,
) -> String {
    let mut names = Vec::from_iter(host.map(|host| ("host", host)));
    if let Some(project) = project {
        names.push(("project", &project.name));
        names.push(("leftovers", if project.prunes { PRUNE } else { "keep" }));
        if project.is_name_guessed {
            names.push(("naming", GUESSED));
        }
    }
    if !guessed.is_empty() {
        names.push(("guessed", guessed));
    }
    let version = match (project, host) {
        _ if !guessed.is_empty() => 5,
        (Some(project), _) if project.is_name_guessed => 4,
        (Some(_), _) => 3,
        (None, Some(_)) => 2,
        (None, None) => 1,
    };
    let mut head = format!(r#"{{"format":"strata-bundle/{version}","digest":"{digest}","#);
    if names.is_empty() {
        return head + state;
    }
    // The digest does not cover the names, so it cannot reveal damage to them.
    let mut covered = digest.to_string();
    for (member, name) in names {
        covered.extend([" ", name]);
        head.extend(["\"", member, "\":"]);
        json::write_string(name, &mut head).expect("writing to a String cannot fail");
        head.push(',');
    }
    format!(r#"{head}"checksum":"{}",{state}"#, Digest::of(&covered))
}

/// Writes [`Catalog::guessed`], with each resource's position in place of its id: `output.url 3.content`.
///
/// An id can have quotes, which the manual's script for the digest does not expect before `outputs`.
pub(super) fn guessed(catalog: &Catalog) -> String {
    let outputs = catalog.guessed.iter().filter(|name| name.starts_with("output."));
    let mut words: Vec<_> = outputs.cloned().collect();
    for (position, resource) in catalog.resources.iter().enumerate() {
        for entry in resource.attributes.iter().filter(|it| catalog.is_guessed(resource, it.key)) {
            words.push(format!("{position}.{}", entry.key));
        }
    }
    // Only JSON can write such a name, and no type has it.
    words.retain(|word| !word.contains(' '));
    words.sort_unstable();
    words.join(" ")
}

pub(super) fn digest(state: &str) -> Digest {
    Digest::of(&format!("{{{state}"))
}

/// Serializes everything after the digest. Sensitive values become [`HIDDEN`] unless `reveal` is
/// set.
pub(super) fn state(catalog: &Catalog, reveal: bool) -> Result<String, EncodeError> {
    let options = json::Options {
        order: Order::Sorted,
        reveal: if reveal { Marks::SENSITIVE | crate::IN_ARGUMENTS } else { Marks::NONE },
        redact: (!reveal).then(|| HIDDEN.to_owned()),
        whole_as_integer: true,
        ..json::Options::default()
    };
    let mut text = Writer { out: String::new(), options };
    text.catalog(catalog)?;
    Ok(text.out)
}

struct Writer {
    out: String,
    options: json::Options,
}

impl Writer {
    fn catalog(&mut self, catalog: &Catalog) -> Result<(), EncodeError> {
        let mut outputs: Vec<&Output> = catalog.outputs.iter().collect();
        outputs.sort_by(|a, b| a.name.cmp_text(b.name));
        self.out.push_str(r#""outputs":{"#);
        self.separated(&outputs, |text, output| text.output(output))?;
        self.out.push_str(r#"},"resources":["#);
        self.separated(&catalog.resources, Self::resource)?;
        self.out.push_str(r#"],"assets":["#);
        for (at, (sha256, asset)) in catalog.assets.iter().enumerate() {
            self.comma(at);
            let (sha256, size) = (hex::encode(sha256), asset.content.len());
            self.push(format_args!(r#"{{"sha256":"{sha256}","size":{size}}}"#));
        }
        self.out.push_str("]}");
        Ok(())
    }

    /// An output is sensitive as a whole, because the catalog has only one flag for it.
    fn output(&mut self, output: &Output) -> Result<(), EncodeError> {
        let sensitive = output.value.contains_marks();
        self.string(text_of(output.name));
        self.out.push_str(r#":{"value":"#);
        if sensitive && self.options.redact.is_some() {
            self.string(HIDDEN);
        } else {
            let of = || format!("output `{}`", text_of(output.name));
            self.value(&output.value, of)?;
        }
        self.push(format_args!(r#","sensitive":{sensitive}}}"#));
        Ok(())
    }

    fn resource(&mut self, resource: &Resource) -> Result<(), EncodeError> {
        self.out.push_str(r#"{"id":"#);
        self.string(&resource.id);
        self.out.push_str(r#","type":"#);
        self.string(text_of(resource.ty));
        self.out.push_str(r#","name":"#);
        self.string(text_of(resource.name));
        self.out.push_str(r#","key":"#);
        match resource.key {
            None => self.out.push_str("null"),
            Some(InstanceKey::Index(at)) => self.push(format_args!("{at}")),
            Some(InstanceKey::Name(name)) => self.string(text_of(name)),
        }
        self.out.push_str(r#","module":"#);
        self.strings(resource.module.iter());
        self.out.push_str(r#","attributes":"#);
        let attributes = self.attributes(resource);
        self.value(&Value::object(attributes.clone()), || format!("resource `{}`", resource.id))?;
        self.out.push_str(r#","sensitive":"#);
        self.sensitive(&attributes);
        self.out.push_str(r#","depends_on":"#);
        self.strings(resource.depends_on.iter());
        self.out.push('}');
        Ok(())
    }

    fn attributes(&self, resource: &Resource) -> Map {
        match self.options.redact {
            Some(_) => resource.attributes_to_show(),
            None => resource.attributes.clone(),
        }
    }

    /// Writes the paths of the outermost sensitive values.
    fn sensitive(&mut self, attributes: &Map) {
        let mut paths: Vec<Path> = Vec::new();
        for entry in attributes.iter().filter(|entry| entry.value.contains_marks()) {
            let within = entry.value.leaves().filter(|(_, value)| !value.marks().is_empty());
            paths.extend(within.map(|(path, _)| {
                std::iter::once(Step::Key(entry.key)).chain(path.steps().iter().copied()).collect()
            }));
        }
        paths.sort_by(order);
        self.out.push('[');
        for (at, path) in paths.iter().enumerate() {
            self.comma(at);
            self.out.push('[');
            for (at, step) in path.steps().iter().enumerate() {
                self.comma(at);
                match step {
                    Step::Index(index) => self.push(format_args!("{index}")),
                    Step::Key(key) => self.string(text_of(*key)),
                }
            }
            self.out.push(']');
        }
        self.out.push(']');
    }

    /// Writes a value. `of` names its owner for an error.
    fn value(&mut self, value: &Value, of: impl Fn() -> String) -> Result<(), EncodeError> {
        if value.depth() > MAX_DEPTH {
            return Err(EncodeError::TooDeep { of: of() });
        }
        json::write_to(value, &self.options, &mut self.out)
            .map_err(|reason| EncodeError::Value { of: of(), reason })
    }

    fn strings(&mut self, texts: impl Iterator<Item = impl AsRef<str>>) {
        self.out.push('[');
        for (at, text) in texts.enumerate() {
            self.comma(at);
            self.string(text.as_ref());
        }
        self.out.push(']');
    }

    fn separated<T>(
        &mut self,
        items: &[T],
        mut write: impl FnMut(&mut Self, &T) -> Result<(), EncodeError>,
    ) -> Result<(), EncodeError> {
        for (at, item) in items.iter().enumerate() {
            self.comma(at);
            write(self, item)?;
        }
        Ok(())
    }

    fn comma(&mut self, at: usize) {
        if at > 0 {
            self.out.push(',');
        }
    }

    fn string(&mut self, text: &str) {
        json::write_string(text, &mut self.out).expect("writing to a String cannot fail");
    }

    fn push(&mut self, text: std::fmt::Arguments<'_>) {
        self.out.write_fmt(text).expect("writing to a String cannot fail");
    }
}

/// HCL keys are always strings.
fn text_of(key: Key) -> &'static str {
    key.as_str().unwrap_or_default()
}

/// Orders paths step by step, with indices before names.
pub(super) fn order(a: &Path, b: &Path) -> Ordering {
    let rank = |step: &Step| match step {
        Step::Index(at) => (0, *at, ""),
        Step::Key(key) => (1, 0, text_of(*key)),
    };
    a.steps().iter().map(rank).cmp(b.steps().iter().map(rank))
}

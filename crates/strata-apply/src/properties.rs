//! Reads a resource's properties.
//!
//! A type's `read` function is its schema: the properties it asks for are the known ones, and the
//! methods it calls give their types. So `read` must ask for every property on every path. A method
//! that finds an invalid value records an error and returns `None`. Errors never quote a value.
//!
//! A default goes through a method too, such as [`Properties::string_or`], so that `strata test` sees it.
//!
//! `lint` has no key for encrypted layers, so a value may be unknown. It reads as `None`, and is never invalid.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use strata_diagnostics::{Code, Diagnostic, Diagnostics, Span, did_you_mean};
use strata_manifest::Catalog;
use strata_value::{Entry, Key, Kind, Map, Marks, Value};

use crate::schema::path::Content;
use crate::secret::{KnownSecrets, Text};

const UNKNOWN: Code = "resource-property";
const INVALID: Code = "resource-value";

const EMPTY_SHA256: &str = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";

/// The properties whose values decide which others are required or valid.
const DECIDING: [&str; 5] = ["components", "ensure", "provider", "separator", "suites"];

/// The kind of file that declares a resource.
#[derive(Clone, Copy)]
pub(crate) enum Dialect<'a> {
    Bundle { catalog: &'a Catalog },
    Manifest,
}

pub(crate) struct Properties<'a> {
    pub(crate) dialect: Dialect<'a>,
    /// The default for `name`.
    pub(crate) label: &'a str,
    /// The marked values that were read as plain strings or numbers.
    pub(crate) secrets: KnownSecrets,
    pub(crate) ty: &'a str,
    /// The location of the resource.
    pub(crate) span: Span,
    /// Reports unknown properties only by location, without a name or a suggestion.
    is_brief: bool,
    pub(crate) map: &'a Map,
    entries: Vec<(&'a str, &'a Entry)>,
    known: Vec<&'static str>,
    replaced: Vec<(&'static str, &'static str)>,
    /// The values of the properties that were left out.
    defaults: Vec<(Key, Value)>,
    errors: Diagnostics,
}

impl<'a> Properties<'a> {
    pub(crate) fn new(
        ty: &'a str,
        label: &'a str,
        map: &'a Map,
        span: Span,
        dialect: Dialect<'a>,
    ) -> Self {
        let entries = map.iter().filter_map(|entry| Some((entry.key.as_str()?, entry))).collect();
        let (known, replaced, defaults, secrets, errors) = Default::default();
        Self {
            dialect,
            label,
            secrets,
            ty,
            span,
            is_brief: false,
            map,
            entries,
            known,
            replaced,
            defaults,
            errors,
        }
    }

    pub(crate) fn is_manifest(&self) -> bool {
        matches!(self.dialect, Dialect::Manifest)
    }

    /// Whether the property is set. Null is the same as leaving it out.
    pub(crate) fn has(&self, name: &str) -> bool {
        self.entry(name).is_some_and(|entry| !entry.value.unmark().0.is_null())
    }

    /// Whether the property is written, and null.
    pub(crate) fn is_null(&self, name: &str) -> bool {
        self.entry(name).is_some() && !self.has(name)
    }

    pub(crate) fn is_secret(&self, name: &str) -> bool {
        self.entry(name).is_some_and(|entry| entry.value.contains_marks())
    }

    /// Returns a value as it is written, for a property that the type has read already.
    pub(crate) fn peek(&self, name: &str) -> Option<&Value> {
        self.entry(name).map(|entry| &entry.value)
    }

    /// Returns a value without its marks. Ask [`Self::is_secret`] before showing it.
    pub(crate) fn value(&mut self, name: &'static str) -> Option<Value> {
        self.known.push(name);
        let value = self.entry(name)?.value.unmark_deep().0;
        if value.is_null() || value.contains_unknown() { None } else { Some(value) }
    }

    /// Reads a value with `convert`, which returns `None` if it is not `expected`.
    pub(crate) fn parse<T>(
        &mut self,
        name: &'static str,
        expected: &str,
        convert: impl FnOnce(&Value) -> Option<T>,
    ) -> Option<T> {
        let converted = convert(&self.value(name)?);
        if converted.is_none() {
            self.errors.push(self.error(INVALID, name, format!("`{name}` must be {expected}")));
        }
        converted
    }

    /// Reads a string that may be a secret. Integers and booleans convert, as they do in HCL.
    pub(crate) fn text(&mut self, name: &'static str) -> Option<Text> {
        let text = self.parse(name, "a string", scalar)?;
        Some(Text::new(text, self.is_secret(name)))
    }

    /// Reads a string that messages may quote. If it is marked, events hide it.
    pub(crate) fn string(&mut self, name: &'static str) -> Option<String> {
        let text = self.text(name)?;
        if text.is_secret {
            self.secrets.add(text.reveal());
        }
        Some(text.reveal().to_owned())
    }

    pub(crate) fn string_or(&mut self, name: &'static str, default: &str) -> String {
        self.note_default(name, Value::string(default));
        self.string(name).unwrap_or_else(|| default.to_owned())
    }

    /// Reads `name`, which defaults to the label.
    pub(crate) fn name(&mut self) -> String {
        self.string_or("name", self.label)
    }

    pub(crate) fn strings(&mut self, name: &'static str) -> Option<Vec<String>> {
        self.parse(name, "a list of strings", |value| value.as_seq()?.iter().map(scalar).collect())
    }

    pub(crate) fn bool(&mut self, name: &'static str) -> Option<bool> {
        self.parse(name, "true or false", Value::as_bool)
    }

    pub(crate) fn bool_or(&mut self, name: &'static str, default: bool) -> bool {
        self.note_default(name, Value::bool(default));
        self.bool(name).unwrap_or(default)
    }

    /// Reads a boolean that defaults to false.
    pub(crate) fn flag(&mut self, name: &'static str) -> bool {
        self.bool_or(name, false)
    }

    pub(crate) fn number(&mut self, name: &'static str) -> Option<u32> {
        self.parse(name, "a whole number, 0 or greater", |value| scalar(value)?.parse().ok())
    }

    pub(crate) fn number_or(&mut self, name: &'static str, default: u32) -> u32 {
        self.note_default(name, Value::int(default.into()));
        self.number(name).unwrap_or(default)
    }

    pub(crate) fn choice<T: Copy>(
        &mut self,
        name: &'static str,
        choices: &[(&str, T)],
    ) -> Option<T> {
        let value = self.value(name)?;
        let word = value.as_str().unwrap_or_default();
        if let Some((_, choice)) = choices.iter().find(|(known, _)| *known == word) {
            return Some(*choice);
        }
        let words = || choices.iter().map(|(word, _)| *word);
        let mut error = self.error(INVALID, name, format!("`{name}` must be {}", one_of(words())));
        error.hint = suggestion(word, words()).filter(|_| !self.is_secret(name));
        self.errors.push(error);
        None
    }

    /// Reads one of the choices. The first is the default.
    pub(crate) fn choice_or_first<T: Copy>(
        &mut self,
        name: &'static str,
        choices: &[(&str, T)],
    ) -> T {
        let (word, default) = choices[0];
        self.note_default(name, Value::string(word));
        self.choice(name, choices).unwrap_or(default)
    }

    /// Reads `ensure` as `present`, the default, or `absent`.
    pub(crate) fn is_present(&mut self) -> bool {
        self.choice_or_first("ensure", &[("present", true), ("absent", false)])
    }

    /// Reads an absolute path in any spelling.
    pub(crate) fn absolute_path(&mut self, name: &'static str) -> Option<PathBuf> {
        let path = self.parse(name, "an absolute path", |value| {
            scalar(value).filter(|path| path.starts_with('/')).map(PathBuf::from)
        })?;
        if self.is_secret(name) {
            self.secrets.add_path(&path);
        }
        Some(path)
    }

    /// Reads an absolute path in its shortest form.
    pub(crate) fn clean_path(&mut self, name: &'static str) -> Option<PathBuf> {
        let path = self.absolute_path(name)?;
        if path.as_os_str() != strata_go::path::clean(&path.to_string_lossy()).as_str() {
            let help = "write it without `.`, `..`, `//` or a trailing `/`";
            self.invalid(name, format!("`{name}` is not in its shortest form"), help);
        }
        Some(path)
    }

    /// Reads the path that a resource manages. In a manifest, that is its name.
    pub(crate) fn managed_path(&mut self) -> PathBuf {
        let name = if self.is_manifest() { "name" } else { "path" };
        self.require(name);
        let path = self.clean_path(name).unwrap_or_default();
        if path.as_os_str() == "/" {
            self.invalid(name, "the root directory cannot be managed", "give a path below it");
        }
        path
    }

    pub(crate) fn duration(&mut self, name: &'static str) -> Option<Duration> {
        self.parse(name, "a duration, such as \"30s\" or \"1h30m\"", |value| {
            duration(value.as_str()?)
        })
    }

    /// Reads a duration. `default` is written as a user would, such as `10m`.
    pub(crate) fn duration_or(&mut self, name: &'static str, default: &str) -> Duration {
        self.note_default(name, Value::string(default));
        self.duration(name).or_else(|| duration(default)).expect("a default is a valid duration")
    }

    /// Reads the result of `asset(…)`.
    pub(crate) fn asset(&mut self, name: &'static str) -> Option<Content> {
        let Dialect::Bundle { catalog } = self.dialect else { return None };
        let expected = "a file in the bundle: `asset(\"PATH\")`";
        let bytes = self.parse(name, expected, |value| asset_bytes(catalog, value))?;
        Some(Content { bytes, is_secret: self.is_secret(name) })
    }

    /// Whether the property is an asset from a server, whose content a draft of a catalog lacks.
    pub(crate) fn is_unfetched(&self, name: &str) -> bool {
        let (Dialect::Bundle { catalog }, Some(entry)) = (self.dialect, self.entry(name)) else {
            return false;
        };
        let value = entry.value.unmark_deep().0;
        let digest = value.member("sha256").and_then(Value::as_str);
        digest != Some(EMPTY_SHA256) && asset_bytes(catalog, &value).is_some_and(|it| it.is_empty())
    }

    /// Reads a map from names to assets or strings, as `assets(…)` gives.
    pub(crate) fn tree(&mut self, name: &'static str) -> Option<Vec<(String, Content)>> {
        let Dialect::Bundle { catalog } = self.dialect else { return None };
        // Only the marked files are secrets, unless the whole map is marked.
        let marked = self.entry(name).and_then(|entry| entry.value.as_map());
        let is_secret = |key| marked.and_then(|map| map.get(key)).is_none_or(Value::contains_marks);
        let file = |entry: &Entry| {
            let text = || Some(entry.value.as_str()?.as_bytes().into());
            let bytes = asset_bytes(catalog, &entry.value).or_else(text)?;
            Some((
                entry.key.as_str()?.to_owned(),
                Content { bytes, is_secret: is_secret(entry.key) },
            ))
        };
        self.parse(name, "a directory in the bundle: `assets(\"DIR\")`", |value| {
            let is_one_file = asset_bytes(catalog, value).is_some();
            value.as_map().filter(|_| !is_one_file)?.iter().map(file).collect()
        })
    }

    /// Reads nested blocks, or a list of maps.
    pub(crate) fn blocks<T>(
        &mut self,
        name: &'static str,
        read: impl Fn(&mut Properties<'_>) -> T,
    ) -> Vec<T> {
        let expected = if self.is_manifest() { "a list of maps" } else { "a block" };
        let maps: Option<Vec<Map>> = self.parse(name, expected, |value| {
            value.as_seq()?.iter().map(|block| block.as_map().cloned()).collect()
        });
        let marks = if self.is_secret(name) { Marks::SENSITIVE } else { Marks::NONE };
        // A mark on the list or on a map covers the keys too.
        let list = self.entry(name).and_then(|entry| entry.value.as_seq());
        let has_secret_keys =
            list.is_none_or(|list| list.iter().any(|map| !map.marks().is_empty()));
        let read = |map: Map| {
            let map = map.map_values(|_, entry| entry.value.clone().marked(marks));
            let mut block = Properties::new(name, "", &map, self.span_of(name), self.dialect);
            block.is_brief = has_secret_keys;
            let result = read(&mut block);
            self.secrets.extend(&block.secrets);
            self.errors.extend(block.finish());
            result
        };
        maps.into_iter().flatten().map(read).collect()
    }

    pub(crate) fn require(&mut self, name: &str) {
        if !self.has(name) && self.can_judge(name) {
            let message = format!("`{}` needs the property `{name}`", self.ty);
            self.errors.push(self.error(INVALID, name, message));
        }
    }

    /// Refuses a marked value for a property that Strata passes to a program as an argument.
    pub(crate) fn require_public(&mut self, name: &str) {
        if self.is_secret(name) {
            let message = format!("`{name}` cannot be sensitive, because other users can see it");
            let help = "wrap it in `nonsensitive(…)` if it is not a secret";
            self.errors.push(self.error(INVALID, name, message).hint(help));
        }
    }

    /// Gives advice for a property that people expect but the type does not have.
    pub(crate) fn instead_of(&mut self, name: &'static str, help: &'static str) {
        self.replaced.push((name, help));
    }

    pub(crate) fn invalid(&mut self, name: &str, message: impl Into<String>, help: &str) {
        if self.can_judge(name) {
            self.errors.push(self.error(INVALID, name, message.into()).hint(help));
        }
    }

    /// Records the value that a property has if it is left out.
    pub(crate) fn note_default(&mut self, name: &str, default: Value) {
        if !self.has(name) {
            self.defaults.push((Key::new(name), default));
        }
    }

    /// Returns the defaults of the properties that were left out.
    pub(crate) fn into_defaults(self) -> Map {
        self.defaults.into_iter().collect()
    }

    /// Lists the properties that were asked for.
    pub(crate) fn into_known(mut self) -> Vec<&'static str> {
        self.known.sort_unstable();
        self.known.dedup();
        self.known
    }

    /// Returns all errors, including one for each property that was not read.
    pub(crate) fn finish(mut self) -> Diagnostics {
        for &(name, entry) in &self.entries {
            if self.known.contains(&name) {
                continue;
            }
            if self.is_brief {
                let span = entry.key_origin.address().map_or(self.span, Span::at);
                self.errors.push(
                    Diagnostic::error(UNKNOWN, "unknown property").at(span, "").hide_source(),
                );
                continue;
            }
            self.known.sort_unstable();
            self.known.dedup();
            let known = || self.known.iter().copied();
            let replaced = self.replaced.iter().find(|(old, _)| *old == name);
            let help = (replaced.map(|(_, help)| (*help).to_owned()))
                .or_else(|| suggestion(name, known()))
                .unwrap_or_else(|| format!("use {}", one_of(known())));
            let message = format!("`{}` has no property `{name}`", self.ty);
            self.errors.push(self.error(UNKNOWN, name, message).hint(help));
        }
        self.errors
    }

    /// Like [`Self::finish`], but fails if there are errors, which name the resource `id`.
    pub(crate) fn finish_resource(self, id: &str) -> Result<(), Diagnostics> {
        let errors: Diagnostics = self.finish().into_iter().map(|error| error.path(id)).collect();
        if errors.is_empty() { Ok(()) } else { Err(errors) }
    }

    /// Whether an error in this property holds whatever the unknown values are.
    fn can_judge(&self, name: &str) -> bool {
        let is_unknown = |name| self.entry(name).is_some_and(|it| it.value.contains_unknown());
        !is_unknown(name) && !DECIDING.into_iter().any(is_unknown)
    }

    fn entry(&self, name: &str) -> Option<&'a Entry> {
        self.entries.iter().find(|(key, _)| *key == name).map(|(_, entry)| *entry)
    }

    /// Points at the key, because the value may come from a file with secrets.
    fn span_of(&self, name: &str) -> Span {
        self.entry(name).and_then(|entry| entry.key_origin.address()).map_or(self.span, Span::at)
    }

    fn error(&self, code: Code, name: &str, message: String) -> Diagnostic {
        let error = Diagnostic::error(code, message).at(self.span_of(name), "");
        if self.is_secret(name) || name == "password" { error.hide_source() } else { error }
    }
}

fn duration(text: &str) -> Option<Duration> {
    // Choria's parser skips what it does not understand, and would read `1m30` as `1m`.
    let text = text.replace(' ', "");
    let is_whole = text.starts_with(|c: char| c.is_ascii_digit())
        && text.chars().all(|c| c.is_ascii_alphanumeric() || c == '.')
        && (text == "0" || text.ends_with(char::is_alphabetic));
    let nanoseconds = strata_ccm::duration::nanoseconds(&text).filter(|_| is_whole)?;
    nanoseconds.try_into().ok().map(Duration::from_nanos)
}

fn asset_bytes(catalog: &Catalog, value: &Value) -> Option<Arc<[u8]>> {
    let digest = value.member("sha256")?.as_str()?;
    Some(catalog.asset(digest)?.content.clone())
}

/// Converts a value to a string that can be a path or an argument, so one without NUL.
pub(crate) fn scalar(value: &Value) -> Option<String> {
    match value.kind() {
        Kind::String(text) if !text.contains('\0') => Some(text.to_string()),
        Kind::Int(number) => Some(number.to_string()),
        Kind::Bool(flag) => Some(flag.to_string()),
        _ => None,
    }
}

pub(crate) fn suggestion<'a>(word: &str, known: impl Iterator<Item = &'a str>) -> Option<String> {
    did_you_mean(word, known).map(|close| format!("did you mean `{close}`?"))
}

/// Joins words as `` `a`, `b` or `c` ``.
pub(crate) fn one_of<'a>(words: impl Iterator<Item = &'a str>) -> String {
    let mut words: Vec<String> = words.map(|word| format!("`{word}`")).collect();
    let last = words.pop().unwrap_or_default();
    if words.is_empty() { last } else { format!("{} or {last}", words.join(", ")) }
}

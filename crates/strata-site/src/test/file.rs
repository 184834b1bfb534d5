//! Reads a file of tests. Anything that could make a test pass without checking is an error.

use strata_codec::Limits;
use strata_codec::yaml::{self, Flavor};
use strata_diagnostics::{Code, Diagnostic, Diagnostics, SourceFile, Span, did_you_mean};
use strata_hiera::{Dialect, LookupKey};
use strata_value::{Entry, Origin, Value};

use super::expression::Expression;
use super::{Check, Test};
use crate::Location;
use crate::data_file::located;
use crate::data_file::span;

const CODE: Code = "test-file";
const SETTINGS: [&str; 5] = ["name", "where", "expect", "absent", "assert"];

/// Reads the tests in a file, or returns all its errors. Values have the types that they have in data.
///
/// Messages about the file hide its values, because an expected value may be a secret.
pub fn read(file: &SourceFile, dialect: Dialect) -> Result<Vec<Test>, Diagnostics> {
    file.hide_values();
    let mut document = yaml::read(file, Flavor::Psych, &Limits::default())?;
    if document.later_data(file).is_some() {
        document.warn_of_later_documents("yaml-documents", file);
    }
    let value = document.without_warnings()?.value;
    let mut reader = Reader { file, dialect, errors: Diagnostics::new() };
    let list = value.as_seq().map_or(&[][..], |list| list);
    if list.is_empty() {
        let found = if value.as_map().is_some() { "a map" } else { "none" };
        let message = format!("expected a list of tests, found {found}");
        reader.error(value.origin(), message, "start each test with `- name: …`");
    }
    let tests = list.iter().filter_map(|test| reader.test(test)).collect();
    let mut errors = Diagnostics::new();
    errors.extend(located(reader.errors, file));
    errors.sort();
    if errors.is_empty() { Ok(tests) } else { Err(errors) }
}

struct Reader<'f> {
    file: &'f SourceFile,
    dialect: Dialect,
    errors: Diagnostics,
}

impl Reader<'_> {
    fn test(&mut self, written: &Value) -> Option<Test> {
        let Some(settings) = written.as_map() else {
            self.wrong_type(written, "a test", "write its settings, starting with `name: …`");
            return None;
        };
        let (location, errors) = (self.location(written.origin()), self.errors.len());
        let (mut name, mut condition, mut checks) = (None, None, Vec::new());
        for setting in settings {
            let (value, items) = (&setting.value, items(&setting.value).iter());
            match setting.key.as_str() {
                Some("name") => name = self.string(value),
                Some("where") => condition = self.expression(value, false),
                Some("expect") => checks.extend(self.expectations(value)),
                Some("absent") => checks.extend(items.filter_map(|key| self.absence(key))),
                Some("assert") => checks
                    .extend(items.filter_map(|it| self.expression(it, true)).map(Check::Assertion)),
                _ => self.unknown_setting(setting),
            }
        }
        if checks.is_empty() && self.errors.len() == errors {
            let hint = "add `expect`, `absent` or `assert`";
            self.error(written.origin(), "the test checks nothing", hint);
        }
        let name = name.map_or_else(|| location.to_string(), str::to_owned);
        Some(Test { name, location, condition, checks })
    }

    fn absence(&mut self, key: &Value) -> Option<Check> {
        let (text, origin) = (self.string(key)?, key.origin());
        Some(Check::Value(self.key(text, origin)?, None, self.location(origin)))
    }

    fn expectations(&mut self, value: &Value) -> Vec<Check> {
        if value.as_map().is_none() {
            self.wrong_type(value, "a map", "write one `key: value` per line, without a dash");
        }
        let check = |entry: &Entry| {
            let key = self.key(&entry.key.to_string(), entry.key_origin)?;
            Some(Check::Value(key, Some(entry.value.clone()), self.location(entry.key_origin)))
        };
        value.as_map().into_iter().flatten().filter_map(check).collect()
    }

    fn expression(&mut self, value: &Value, may_look_up: bool) -> Option<Expression> {
        let literal = value.as_bool().map(|holds| if holds { "true" } else { "false" });
        let text = literal.or_else(|| self.string(value))?;
        let compiled =
            Expression::new(text, may_look_up, self.location(value.origin()), self.dialect);
        compiled
            .map_err(|error| {
                self.errors.push(error.diagnostic(self.within(value, text, error.range.start)));
            })
            .ok()
    }

    /// Locates a position in a string. After an escape or a folded line, it gives the string's start.
    fn within(&self, value: &Value, text: &str, position: usize) -> Span {
        let start = self.offset(value.origin());
        let before = text.get(..position).unwrap_or_default();
        let source = &self.file.text()[start..];
        let quote = usize::from(source.starts_with(['"', '\'']));
        let at = start + if source[quote..].starts_with(before) { quote + before.len() } else { 0 };
        self.file.span(at..at)
    }

    fn key(&mut self, text: &str, origin: Origin) -> Option<LookupKey> {
        let key = LookupKey::parse(text, self.dialect);
        key.map_err(|error| self.errors.push(error.at(span(origin), ""))).ok()
    }

    fn string<'v>(&mut self, value: &'v Value) -> Option<&'v str> {
        if value.as_str().is_none() {
            let hint =
                if value.is_null() { "fill it in, or remove it" } else { "put it in quotes" };
            self.wrong_type(value, "a string", hint);
        }
        value.as_str()
    }

    fn unknown_setting(&mut self, setting: &Entry) {
        let name = setting.key.to_string();
        let hint = match did_you_mean(&name, SETTINGS) {
            Some(close) => format!("did you mean `{close}`?"),
            None if name.contains("::") => "indent the key under `expect`".to_owned(),
            None => format!("use one of `{}`", SETTINGS.join("`, `")),
        };
        self.error(setting.key_origin, format!("unknown setting `{}`", name.escape_debug()), &hint);
    }

    fn wrong_type(&mut self, value: &Value, expected: &str, hint: &str) {
        self.error(
            value.origin(),
            format!("expected {expected}, found {}", value.kind_phrase()),
            hint,
        );
    }

    fn error(&mut self, origin: Origin, message: impl Into<String>, hint: &str) {
        self.errors.push(Diagnostic::error(CODE, message).at(span(origin), "").hint(hint));
    }

    fn offset(&self, origin: Origin) -> usize {
        origin.address().map_or(0, |address| address - self.file.base()) as usize
    }

    fn location(&self, origin: Origin) -> Location {
        let (line, _) = self.file.line_column(self.offset(origin) as u32);
        Location { file: self.file.name().to_owned(), line }
    }
}

/// One item needs no list.
fn items(value: &Value) -> &[Value] {
    value.as_seq().map_or(std::slice::from_ref(value), |list| list)
}

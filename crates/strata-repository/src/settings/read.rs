//! Reads the TOML of a site file, `strata.toml`, into [`Settings`].
//!
//! This module reads the settings that all kinds share. Each kind then gets the [`SettingsReader`] for its own.

use std::path::{Path, PathBuf};

use globset::{GlobBuilder, GlobMatcher};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, did_you_mean};
use strata_files::path::PathExt as _;
use strata_site::lint::{self, Rule};
use strata_site::secrets::Secrets;
use toml_span::value::Key;
use toml_span::{ErrorKind, Span, Value};

use super::Settings;
use crate::Kinds;

/// Reads the values of a site file, and collects the errors in them.
pub struct SettingsReader<'a> {
    file: &'a SourceFile,
    root: &'a Value<'a>,
    /// The directory of the file, at which its paths start.
    pub directory: &'a Path,
    /// The settings that some kind has in the table `[site]`.
    pub site_settings: Vec<&'static str>,
    errors: Diagnostics,
    lint: lint::Settings,
    /// Unknown rules and invalid globs in `[lint]`. Unlike `errors`, they do not keep the file from loading.
    lint_errors: Diagnostics,
}

/// Reads the site file of a directory.
pub(super) fn read(
    kinds: Kinds,
    file: &SourceFile,
    directory: &Path,
) -> Result<Settings, Diagnostics> {
    let root = toml_span::parse(file.text()).map_err(|error| syntax_error(&error, file))?;
    let mut reader = SettingsReader {
        file,
        root: &root,
        directory,
        site_settings: kinds.iter().flat_map(|kind| kind.usage().site_settings).copied().collect(),
        errors: Diagnostics::new(),
        lint: lint::Settings::default(),
        lint_errors: Diagnostics::new(),
    };
    let settings = reader.settings(kinds);
    if !reader.errors.is_empty() {
        reader.errors.sort();
        return Err(reader.errors);
    }
    reader.lint.directory = directory.slashed().into_owned();
    reader.lint.secrets = Some(settings.secrets().clone());
    Ok(Settings { lint: reader.lint, lint_errors: reader.lint_errors, ..settings })
}

fn syntax_error(error: &toml_span::Error, file: &SourceFile) -> Diagnostic {
    let hint = match error.kind {
        ErrorKind::DuplicateKey { .. } | ErrorKind::DuplicateTable { .. } => "keep only one",
        ErrorKind::InvalidEscape(_) | ErrorKind::InvalidHexEscape(_) => "use `/` in paths",
        ErrorKind::Unexpected('\r') => "save the file with LF or CRLF line endings",
        ErrorKind::Unexpected(c) if !c.is_ascii() => "retype it with plain spaces and quotes",
        _ => "write one setting per line, for example `facts = \"facts\"`",
    };
    Diagnostic::error("site-syntax", error.to_string())
        .at(file.span(error.span.start..error.span.start), "")
        .hint(hint)
}

impl<'a> SettingsReader<'a> {
    /// Returns a table at the top of the file.
    pub fn table(&self, name: &str) -> Option<&'a Value<'a>> {
        self.root.as_table()?.get(name)
    }

    /// Lists the settings of the table `[site]`. A kind takes its own, and skips the others.
    pub fn site_entries(&self) -> Vec<(&'a Key<'a>, &'a Value<'a>)> {
        self.table("site").and_then(Value::as_table).into_iter().flatten().collect()
    }

    fn settings(&mut self, kinds: Kinds) -> Settings {
        let mut settings = Settings { kinds, ..Settings::default() };
        let mut tables = vec!["site", "lint", "secrets"];
        tables.extend(kinds.iter().flat_map(|kind| kind.usage().tables));
        tables.push("diff");
        for (key, value) in self.entries(self.root) {
            match &*key.name {
                "site" => self.site(value, &mut settings),
                "lint" => self.lint(value),
                "diff" => settings.ignored = self.ignored_files(value),
                "secrets" => settings.secrets = super::SiteSecrets(self.secrets(value)),
                name if tables.contains(&name) => {}
                _ => self.unknown_setting(key, &tables),
            }
        }
        for kind in kinds {
            settings.of_kinds.push(kind.read_settings(self));
        }
        settings
    }

    fn site(&mut self, table: &Value<'_>, settings: &mut Settings) {
        for (key, value) in self.entries(table) {
            match &*key.name {
                "facts" => settings.facts = self.path(value),
                "classified" => settings.classified = self.path(value),
                name if self.site_settings.contains(&name) => {}
                _ => self.unknown_setting(key, &self.site_settings.clone()),
            }
        }
    }

    pub fn owned_strings(&mut self, value: &Value<'_>) -> Vec<String> {
        self.strings(value).into_iter().map(|(text, _)| text.to_owned()).collect()
    }

    fn secrets(&mut self, table: &Value<'_>) -> Secrets {
        self.fields(table, |fields| {
            let secret = fields.get("names", Self::name_globs).unwrap_or_default();
            let plain = fields.get("plain", Self::name_globs).unwrap_or_default();
            Secrets::of_site_file(secret, plain)
        })
    }

    /// An invalid glob stops every command, because skipping it could publish a secret.
    fn name_globs(&mut self, value: &Value<'_>) -> Vec<GlobMatcher> {
        let mut globs = Vec::new();
        for (text, span) in self.strings(value) {
            match compiled(GlobBuilder::new(text).case_insensitive(true)) {
                Ok(glob) => globs.push(glob),
                Err(why) => self.error(span, &why, "write a name, with `*` for any characters"),
            }
        }
        globs
    }

    fn lint(&mut self, table: &Value<'_>) {
        self.fields(table, |fields| {
            fields.get("ignore", |reader, names| {
                for (name, span) in reader.strings(names) {
                    let rule = reader.rule(name, span);
                    reader.lint.ignore.extend(rule);
                }
            });
            fields.get("allow", |reader, rules| {
                for (rule, globs) in reader.entries(rules) {
                    reader.allow(rule, globs);
                }
            });
        });
    }

    fn allow(&mut self, rule: &Key<'_>, globs: &Value<'_>) {
        let rule = self.rule(&rule.name, rule.span);
        for (glob, span) in self.strings(globs) {
            match compiled(&GlobBuilder::new(glob)) {
                Ok(glob) => self.lint.allow.extend(rule.map(|rule| (rule, glob))),
                Err(message) => {
                    let hint = "write a key, with `*` for any characters";
                    self.lint_errors.push(self.diagnostic(span, &message, hint));
                }
            }
        }
    }

    fn rule(&mut self, name: &str, span: Span) -> Option<Rule> {
        let message = format!("unknown rule `{}`", name.escape_debug());
        rule_named(name)
            .map_err(|hint| self.lint_errors.push(self.diagnostic(span, &message, &hint)))
            .ok()
    }

    pub fn path(&mut self, value: &Value<'_>) -> Option<PathBuf> {
        self.string(value).map(|path| self.directory.join(path))
    }

    pub fn string<'v>(&mut self, value: &'v Value<'_>) -> Option<&'v str> {
        match value.as_str() {
            None => self.error(value.span, "expected a string", "write one value, in quotes"),
            Some("") => self.error(value.span, "the value is empty", "fill it in, or remove it"),
            string => return string,
        }
        None
    }

    pub fn strings<'v>(&mut self, value: &'v Value<'_>) -> Vec<(&'v str, Span)> {
        let Some(items) = value.as_array() else {
            self.error(value.span, "expected a list of strings", "write `[\"one\", \"two\"]`");
            return Vec::new();
        };
        items.iter().filter_map(|item| Some((self.string(item)?, item.span))).collect()
    }

    pub fn entries<'v, 't>(&mut self, value: &'v Value<'t>) -> Vec<(&'v Key<'t>, &'v Value<'t>)> {
        let Some(table) = value.as_table() else {
            let hint = "start it with a header in single brackets, such as `[site]`";
            self.error(value.span, "expected a table", hint);
            return Vec::new();
        };
        table.iter().collect()
    }

    pub fn tables<'v, 't>(&mut self, value: &'v Value<'t>, hint: &str) -> &'v [Value<'t>] {
        if value.as_array().is_none() {
            self.error(value.span, "expected a list of tables", hint);
        }
        value.as_array().map_or(&[], Vec::as_slice)
    }

    pub(super) fn unknown_setting(&mut self, key: &Key<'_>, known: &[&str]) {
        let hint = if self.site_settings.contains(&&*key.name) {
            "move it under `[site]`".to_owned()
        } else {
            suggestion(&key.name, known)
        };
        self.error(key.span, &format!("unknown setting `{}`", key.name.escape_debug()), &hint);
    }

    pub fn error(&mut self, span: Span, message: &str, hint: &str) {
        self.errors.push(self.diagnostic(span, message, hint));
    }

    fn diagnostic(&self, span: Span, message: &str, hint: &str) -> Diagnostic {
        Diagnostic::error("site-setting", message)
            .hint(hint)
            .at(self.file.span(span.start..span.end), "")
    }
}

/// Compiles a glob. The error is a message for the user.
pub(super) fn compiled(glob: &GlobBuilder<'_>) -> Result<GlobMatcher, String> {
    let glob = glob.build().map_err(|error| format!("invalid glob: {}", error.kind()))?;
    Ok(glob.compile_matcher())
}

/// Finds a rule of `lint`. The error is help for the user.
pub fn rule_named(name: &str) -> Result<Rule, String> {
    let names: Vec<_> = Rule::ALL.iter().map(|rule| rule.name()).collect();
    Rule::named(name).ok_or_else(|| suggestion(name, &names))
}

/// Returns the help for a name that is not among the known ones.
pub fn suggestion(name: &str, known: &[&str]) -> String {
    match did_you_mean(name, known.iter().copied()) {
        Some(close) => format!("did you mean `{close}`?"),
        None => format!("use one of `{}`", known.join("`, `")),
    }
}

//! The site file, `strata.toml`: defaults for the options that describe a site.

use std::path::{Path, PathBuf};

use clap::ValueEnum as _;
use globset::Glob;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap, did_you_mean};
use strata_files::path::{PathExt as _, split_list};
use strata_site::lint::{self, Rule};
use toml_span::value::Key;
use toml_span::{ErrorKind, Span, Value};

use crate::input;
use crate::tree::DialectName;

pub(crate) const FILE_NAME: &str = "strata.toml";

const MAX_BYTES: u64 = 1 << 20;

const SITE_SETTINGS: &[&str] = &[
    "config",
    "global-config",
    "environmentpath",
    "environment",
    "modulepath",
    "basemodulepath",
    "facts",
    "dialect",
];

/// The settings of `[site]`, each named for its option. Paths are relative to the working
/// directory, so that messages show them as the user would type them.
#[derive(Debug, Default)]
pub(crate) struct Site {
    pub(crate) config: Option<PathBuf>,
    pub(crate) global_config: Option<PathBuf>,
    pub(crate) environmentpath: Option<PathBuf>,
    pub(crate) environment: Option<String>,
    pub(crate) modulepath: Option<String>,
    pub(crate) basemodulepath: Option<String>,
    pub(crate) facts: Option<PathBuf>,
    pub(crate) dialect: Option<DialectName>,
    pub(crate) lint: lint::Settings,
    /// Unknown rules and invalid globs, which stop only `strata lint`.
    lint_errors: Diagnostics,
    /// The path of the site file, if there is one.
    pub(crate) file: Option<PathBuf>,
}

impl Site {
    /// Reads the site file in the working directory or the nearest parent. Without one, nothing
    /// is set.
    pub(crate) fn load(sources: &SourceMap) -> Result<Self, Diagnostics> {
        let Some(directory) = find(FILE_NAME) else { return Ok(Self::default()) };
        let path = directory.join(FILE_NAME);
        let name = input::name(&path);
        let bytes = input::at_most(&path, MAX_BYTES)
            .map_err(|error| error.diagnostic(&name, "io", input::CHECK_PATH).0)?;
        let file = sources.add(name.as_str(), strata_codec::decode(&name, bytes)?);
        let root = toml_span::parse(file.text()).map_err(|error| syntax_error(&error, &file))?;
        let mut reader = Reader {
            file: &file,
            directory: &directory,
            errors: Diagnostics::new(),
            lint: lint::Settings::default(),
            lint_errors: Diagnostics::new(),
        };
        let mut site = reader.root(&root);
        if !reader.errors.is_empty() {
            reader.errors.sort();
            return Err(reader.errors);
        }
        if site.config.is_none() && site.environmentpath.is_none() {
            site.config = Some(directory.join("hiera.yaml")).filter(|config| config.is_file());
        }
        reader.lint.directory = directory.slashed().into_owned();
        Ok(Self { file: Some(path), lint: reader.lint, lint_errors: reader.lint_errors, ..site })
    }

    pub(crate) fn for_lint(self) -> Result<Self, Diagnostics> {
        if self.lint_errors.is_empty() { Ok(self) } else { Err(self.lint_errors) }
    }

    /// Explains a missing path that the user did not type.
    ///
    /// Only a command that uses a path checks it: facts are often absent from a fresh checkout,
    /// and `strata fmt` should still run there.
    pub(crate) fn existing(
        &self,
        setting: &str,
        path: Option<&Path>,
    ) -> Result<Option<PathBuf>, Diagnostics> {
        match (path, &self.file) {
            (Some(path), Some(file)) if matches!(path.try_exists(), Ok(false)) => {
                let message = format!("`{}` does not exist", input::name(path));
                let hint =
                    format!("change `{setting}` in `{}`, or pass `--{setting}`", file.slashed());
                Err(Diagnostic::error("site-setting", message).hint(hint).into())
            }
            _ => Ok(path.map(Path::to_owned)),
        }
    }

    pub(crate) fn existing_facts(&self) -> Result<Option<PathBuf>, Diagnostics> {
        self.existing("facts", self.facts.as_deref())
    }
}

/// Returns the way up to the nearest directory that has `name`, such as `../..`.
pub(crate) fn find(name: &str) -> Option<PathBuf> {
    let here = std::env::current_dir().ok()?;
    // A dangling link counts, so that it gives an error instead of another site's settings.
    let steps = here.ancestors().position(|dir| dir.join(name).symlink_metadata().is_ok())?;
    Some(std::iter::repeat_n("..", steps).collect())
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

struct Reader<'a> {
    file: &'a SourceFile,
    directory: &'a Path,
    errors: Diagnostics,
    lint: lint::Settings,
    lint_errors: Diagnostics,
}

impl Reader<'_> {
    fn root(&mut self, root: &Value<'_>) -> Site {
        let mut site = Site::default();
        for (key, value) in self.entries(root) {
            match &*key.name {
                "site" => site = self.site(value),
                "lint" => self.lint(value),
                _ => self.unknown_setting(key, &["site", "lint"]),
            }
        }
        site
    }

    fn site(&mut self, table: &Value<'_>) -> Site {
        let mut site = Site::default();
        for (key, value) in self.entries(table) {
            match &*key.name {
                "config" => site.config = self.path(value),
                "global-config" => site.global_config = self.path(value),
                "environmentpath" if table.has_key("config") => self.error(
                    key.span,
                    "`environmentpath` conflicts with `config`",
                    "keep `config` for one tree, or `environmentpath` for several environments",
                ),
                "environmentpath" => site.environmentpath = self.path(value),
                "environment" => site.environment = self.string(value).map(str::to_owned),
                "modulepath" => site.modulepath = Some(self.search_path(value)),
                "basemodulepath" => site.basemodulepath = Some(self.search_path(value)),
                "facts" => site.facts = self.path(value),
                "dialect" => site.dialect = self.dialect(value),
                _ => self.unknown_setting(key, SITE_SETTINGS),
            }
        }
        site
    }

    fn lint(&mut self, table: &Value<'_>) {
        for (key, value) in self.entries(table) {
            match &*key.name {
                "ignore" => {
                    for (name, span) in self.strings(value) {
                        let rule = self.rule(name, span);
                        self.lint.ignore.extend(rule);
                    }
                }
                "allow" => {
                    for (rule, globs) in self.entries(value) {
                        self.allow(rule, globs);
                    }
                }
                _ => self.unknown_setting(key, &["ignore", "allow"]),
            }
        }
    }

    fn allow(&mut self, rule: &Key<'_>, globs: &Value<'_>) {
        let rule = self.rule(&rule.name, rule.span);
        for (glob, span) in self.strings(globs) {
            match Glob::new(glob) {
                Ok(glob) => self.lint.allow.extend(rule.map(|rule| (rule, glob.compile_matcher()))),
                Err(error) => {
                    let message = format!("invalid glob: {}", error.kind());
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

    fn dialect(&mut self, value: &Value<'_>) -> Option<DialectName> {
        let name = self.string(value)?;
        let dialect = DialectName::from_str(name, true).ok();
        if dialect.is_none() {
            let hint = suggestion(name, &["hiera", "puppet", "puppet7"]);
            self.error(value.span, "unknown dialect", &hint);
        }
        dialect
    }

    fn path(&mut self, value: &Value<'_>) -> Option<PathBuf> {
        self.string(value).map(|path| self.directory.join(path))
    }

    /// Reads a list of directories, or a string that separates them with `:` as Puppet does.
    fn search_path(&mut self, value: &Value<'_>) -> String {
        let parts =
            value.as_str().map_or_else(|| self.strings(value), |path| vec![(path, value.span)]);
        if parts.iter().any(|(part, _)| part.contains('$')) {
            let hint = "list the directories, or set `modulepath` in environment.conf instead";
            self.error(value.span, "`$` settings are not expanded in the site file", hint);
        }
        let parts = parts.iter().flat_map(|(part, _)| split_list(part));
        let parts = parts.map(|part| self.directory.join(part).slashed().into_owned());
        parts.collect::<Vec<_>>().join(":")
    }

    fn string<'v>(&mut self, value: &'v Value<'_>) -> Option<&'v str> {
        match value.as_str() {
            None => self.error(value.span, "expected a string", "write one value, in quotes"),
            Some("") => self.error(value.span, "the value is empty", "fill it in, or remove it"),
            string => return string,
        }
        None
    }

    fn strings<'v>(&mut self, value: &'v Value<'_>) -> Vec<(&'v str, Span)> {
        if value.as_array().is_none() {
            self.error(value.span, "expected a list of strings", "write `[\"one\", \"two\"]`");
        }
        value
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(|item| Some((self.string(item)?, item.span)))
            .collect()
    }

    fn entries<'v, 't>(&mut self, value: &'v Value<'t>) -> Vec<(&'v Key<'t>, &'v Value<'t>)> {
        if value.as_table().is_none() {
            let hint = "start it with a header in single brackets, such as `[site]`";
            self.error(value.span, "expected a table", hint);
        }
        value.as_table().into_iter().flatten().collect()
    }

    fn unknown_setting(&mut self, key: &Key<'_>, known: &[&str]) {
        let hint = if SITE_SETTINGS.contains(&&*key.name) {
            "move it under `[site]`".to_owned()
        } else {
            suggestion(&key.name, known)
        };
        self.error(key.span, &format!("unknown setting `{}`", key.name.escape_debug()), &hint);
    }

    fn error(&mut self, span: Span, message: &str, hint: &str) {
        self.errors.push(self.diagnostic(span, message, hint));
    }

    fn diagnostic(&self, span: Span, message: &str, hint: &str) -> Diagnostic {
        Diagnostic::error("site-setting", message)
            .hint(hint)
            .at(self.file.span(span.start..span.end), "")
    }
}

/// The error is help for the user.
pub(crate) fn rule_named(name: &str) -> Result<Rule, String> {
    let names: Vec<_> = Rule::ALL.iter().map(|rule| rule.name()).collect();
    Rule::named(name).ok_or_else(|| suggestion(name, &names))
}

fn suggestion(name: &str, known: &[&str]) -> String {
    match did_you_mean(name, known.iter().copied()) {
        Some(close) => format!("did you mean `{close}`?"),
        None => format!("use one of `{}`", known.join("`, `")),
    }
}

//! Reads the TOML of a site file.

use std::path::{Path, PathBuf};

use globset::{Glob, GlobBuilder, GlobMatcher};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, did_you_mean};
use strata_files::path::{PathExt as _, join, split_list};
use strata_hiera::Dialect;
use strata_kind_project::Project;
use strata_kind_puppet::samples::System;
use strata_site::lint::{self, Rule};
use strata_site::secrets::Names;
use strata_terraform::stacks::StackDefinition;
use toml_span::value::Key;
use toml_span::{ErrorKind, Span, Value};

use super::Settings;
use crate::plain::{EnvironmentTable, ValueLists, WrittenTable};
use crate::project::EnvironmentFact;

const PROJECT_SETTINGS: [&str; 4] = ["data-hierarchy", "configuration", "document", "data-key"];

const SITE_SETTINGS: &[&str] = &[
    "data-hierarchy",
    "configuration",
    "document",
    "data-key",
    "environment-fact",
    "config",
    "global-config",
    "environmentpath",
    "environment",
    "datadir",
    "manifest",
    "modulepath",
    "basemodulepath",
    "facts",
    "classified",
    "dialect",
    "assume-missing",
    "systems",
    "tool",
];

/// The values of `tool`. A checkout must not name just any program for `diff --to-plan`.
const TOOLS: [&str; 2] = ["terraform", "tofu"];

const DIALECTS: [(&str, Dialect); 3] =
    [("hiera", Dialect::Hiera), ("puppet", Dialect::Puppet8), ("puppet7", Dialect::Puppet7)];

/// `directory` is that of the file.
pub(super) fn read(file: &SourceFile, directory: &Path) -> Result<Settings, Diagnostics> {
    let root = toml_span::parse(file.text()).map_err(|error| syntax_error(&error, file))?;
    let mut reader = Reader {
        file,
        directory,
        errors: Diagnostics::new(),
        lint: lint::Settings::default(),
        lint_errors: Diagnostics::new(),
    };
    let site = reader.root(&root);
    if !reader.errors.is_empty() {
        reader.errors.sort();
        return Err(reader.errors);
    }
    reader.lint.directory = directory.slashed().into_owned();
    reader.lint.secret_names = site.secret_names.clone();
    Ok(Settings { lint: reader.lint, lint_errors: reader.lint_errors, ..site })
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

pub(super) struct Reader<'a> {
    file: &'a SourceFile,
    pub directory: &'a Path,
    errors: Diagnostics,
    lint: lint::Settings,
    lint_errors: Diagnostics,
}

impl Reader<'_> {
    fn root(&mut self, root: &Value<'_>) -> Settings {
        let mut site = Settings::default();
        let mut secret_names = Names::default();
        let mut puppetdb = Settings::default();
        let mut stacks = Vec::new();
        let mut groups = Vec::new();
        let mut environments = Vec::new();
        let mut ansible = None;
        let mut ignored = Vec::new();
        for (key, value) in self.entries(root) {
            match &*key.name {
                "site" => site = self.site(value),
                "lint" => self.lint(value),
                "diff" => ignored = self.ignored_files(value),
                "secrets" => secret_names = self.secrets(value),
                "puppetdb" => puppetdb = self.puppetdb(value),
                "ansible" => ansible = Some(self.ansible(value)),
                "group" => groups = self.groups(value),
                "stack" => stacks = self.stacks(value),
                "settings" => {
                    let tables = self.tables(value, "start each with `[[settings]]`");
                    environments = tables.iter().filter_map(|it| self.environments(it)).collect();
                }
                _ => self.unknown_setting(
                    key,
                    &[
                        "site", "lint", "secrets", "puppetdb", "group", "stack", "settings",
                        "ansible", "diff",
                    ],
                ),
            }
        }
        let Settings { host_filter, more_facts, .. } = puppetdb;
        Settings {
            stacks,
            environments,
            ansible,
            groups,
            host_filter,
            more_facts,
            ignored,
            secret_names,
            ..site
        }
    }

    fn stacks(&mut self, value: &Value<'_>) -> Vec<StackDefinition> {
        let mut stacks: Vec<StackDefinition> = Vec::new();
        for table in self.tables(value, "start each with `[[stack]]`") {
            let stack = self.stack(table);
            if stacks.iter().any(|it| it.name == stack.name) {
                let message = format!("there are two stacks `{}`", stack.name.escape_debug());
                self.error(table.span, &message, "give each its own `name`");
            }
            stacks.push(stack);
        }
        stacks
    }

    fn stack(&mut self, table: &Value<'_>) -> StackDefinition {
        if !table.has_key("directory") {
            self.error(table.span, "the stack has no `directory`", "name that of its root module");
        }
        let mut stack = StackDefinition::new(".");
        let mut name = None;
        for (key, value) in self.entries(table) {
            match &*key.name {
                "name" => name = self.string(value),
                "directory" => stack.directory = join(".", self.string(value).unwrap_or(".")),
                "var-files" => stack.var_files = self.owned_strings(value),
                "vars" => stack.vars = self.owned_strings(value),
                "workspace" => stack.workspace = self.string(value).map(str::to_owned),
                "env" => {
                    for (name, value) in self.entries(value) {
                        let value = self.string(value).unwrap_or_default();
                        stack.environment.insert(name.name.to_string(), value.to_owned());
                    }
                }
                _ => self.unknown_setting(
                    key,
                    &["name", "directory", "var-files", "vars", "workspace", "env"],
                ),
            }
        }
        stack.name = name.unwrap_or(&stack.directory).to_owned();
        stack
    }

    fn environments(&mut self, table: &Value<'_>) -> Option<EnvironmentTable> {
        let mut written = WrittenTable::default();
        for (key, value) in self.entries(table) {
            match &*key.name {
                "name" => written.name = self.string(value).map(str::to_owned),
                "files" => written.files = self.owned_strings(value),
                "exclude" => written.exclude = self.owned_strings(value),
                "only" => written.only = self.value_lists(value),
                "always" => written.always = self.value_lists(value),
                "convention" => written.convention = self.string(value).map(str::to_owned),
                "directory" => written.directory = self.string(value).map(str::to_owned),
                _ => self.unknown_setting(
                    key,
                    &["name", "files", "exclude", "only", "always", "convention", "directory"],
                ),
            }
        }
        let read = EnvironmentTable::new(written);
        read.map_err(|error| self.error(table.span, &error.message, error.hint)).ok()
    }

    fn value_lists(&mut self, table: &Value<'_>) -> ValueLists {
        let mut lists = ValueLists::new();
        let Some(entries) = table.as_table() else {
            let hint = "write `{ environment = [\"live\"] }`";
            self.error(table.span, "expected the values of variables", hint);
            return lists;
        };
        for (variable, values) in entries {
            lists.insert(variable.name.to_string(), self.owned_strings(values));
        }
        lists
    }

    fn puppetdb(&mut self, table: &Value<'_>) -> Settings {
        let mut settings = Settings::default();
        for (key, value) in self.entries(table) {
            match &*key.name {
                "filter" => settings.host_filter = self.string(value).map(str::to_owned),
                "facts" => settings.more_facts = self.owned_strings(value),
                "url" | "urls" | "server_urls" | "cert" | "key" | "cacert" | "token" => self.error(
                    key.span,
                    "a checkout cannot choose the server or the credentials",
                    "use an option of `strata fetch`, or a `STRATA_PUPPETDB_…` variable",
                ),
                _ => self.unknown_setting(key, &["filter", "facts"]),
            }
        }
        settings
    }

    pub(super) fn owned_strings(&mut self, value: &Value<'_>) -> Vec<String> {
        self.strings(value).into_iter().map(|(text, _)| text.to_owned()).collect()
    }

    fn site(&mut self, table: &Value<'_>) -> Settings {
        let mut site = Settings { project: self.project(table), ..Settings::default() };
        for (key, value) in self.entries(table) {
            match &*key.name {
                name if PROJECT_SETTINGS.contains(&name) => {}
                "tool" => site.tool = self.tool(value),
                "environment-fact" if site.project.is_none() => self.error(
                    key.span,
                    "`environment-fact` needs `data-hierarchy` or `document`",
                    "set one of them, or remove it",
                ),
                "environment-fact" => {
                    let path = self.string(value);
                    site.environment_fact = path.map(EnvironmentFact::new).unwrap_or_default();
                }
                name if site.project.is_some()
                    && name != "facts"
                    && SITE_SETTINGS.contains(&name) =>
                {
                    let message = format!("`{name}` is only for a Hiera tree");
                    self.error(key.span, &message, "remove it; a site file describes one site");
                }
                "config" => site.config = self.path(value),
                "global-config" => site.global_config = self.path(value),
                "environmentpath" if table.has_key("config") => self.error(
                    key.span,
                    "`environmentpath` conflicts with `config`",
                    "keep `config` for one tree, or `environmentpath` for several environments",
                ),
                "environmentpath" => site.environmentpath = self.path(value),
                "environment" => site.environment = self.string(value).map(str::to_owned),
                "datadir" => site.datadir = self.path(value),
                "manifest" => site.manifest = self.path(value),
                "modulepath" => site.modulepath = Some(self.search_path(value)),
                "basemodulepath" => site.basemodulepath = Some(self.search_path(value)),
                "facts" => site.facts = self.path(value),
                "classified" => site.classified = self.path(value),
                "assume-missing" => site.assume_missing = self.owned_strings(value),
                "systems" => site.systems = self.systems(value),
                "dialect" => site.dialect = self.dialect(value),
                _ => self.unknown_setting(key, SITE_SETTINGS),
            }
        }
        site
    }

    fn systems(&mut self, value: &Value<'_>) -> Vec<System> {
        let mut systems = Vec::new();
        for (text, span) in self.strings(value) {
            match System::parse(text) {
                Some(system) => systems.push(system),
                None => self.error(
                    span,
                    "there are no typical facts for this system",
                    "write a name such as `Debian 13`, `Rocky 9`, `macOS 15` or `Windows 2022`",
                ),
            }
        }
        systems
    }

    fn project(&mut self, table: &Value<'_>) -> Option<Project> {
        let entries = table.as_table()?;
        let entry = |name: &str| entries.iter().find(|(key, _)| key.name == name);
        for (name, needed) in [("configuration", "data-hierarchy"), ("data-key", "document")] {
            if let (Some((key, _)), None) = (entry(name), entry(needed)) {
                self.error(key.span, &format!("`{name}` needs `{needed}`"), "set both, or neither");
            }
        }
        let directory = self.directory.slashed();
        let mut text = |name: &str| self.string(entry(name)?.1);
        match (text("data-hierarchy"), text("document")) {
            (Some(manifest), None) => Some(Project::Manifest {
                configuration: join(&directory, text("configuration").unwrap_or(".")),
                manifest: join(&directory, manifest),
            }),
            (None, Some(path)) => Some(Project::Document {
                path: join(&directory, path),
                data_key: text("data-key").unwrap_or("data").to_owned(),
            }),
            (Some(_), Some(_)) => {
                let message = "`document` conflicts with `data-hierarchy`";
                self.error(
                    entry("document")?.0.span,
                    message,
                    "keep one; a site file describes one site",
                );
                None
            }
            (None, None) => None,
        }
    }

    fn secrets(&mut self, table: &Value<'_>) -> Names {
        let mut names = Names::default();
        for (key, value) in self.entries(table) {
            match &*key.name {
                "names" => names.secret = self.name_globs(value),
                "plain" => names.plain = self.name_globs(value),
                _ => self.unknown_setting(key, &["names", "plain"]),
            }
        }
        names
    }

    /// An invalid glob stops every command, because skipping it could publish a secret.
    fn name_globs(&mut self, value: &Value<'_>) -> Vec<GlobMatcher> {
        let mut globs = Vec::new();
        for (text, span) in self.strings(value) {
            match GlobBuilder::new(text).case_insensitive(true).build() {
                Ok(glob) => globs.push(glob.compile_matcher()),
                Err(error) => {
                    let message = format!("invalid glob: {}", error.kind());
                    self.error(span, &message, "write a name, with `*` for any characters");
                }
            }
        }
        globs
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

    fn dialect(&mut self, value: &Value<'_>) -> Option<Dialect> {
        let name = self.string(value)?;
        let dialect =
            DIALECTS.iter().find(|(known, _)| known.eq_ignore_ascii_case(name)).map(|it| it.1);
        if dialect.is_none() {
            let hint = suggestion(name, &DIALECTS.map(|(name, _)| name));
            self.error(value.span, "unknown dialect", &hint);
        }
        dialect
    }

    fn tool(&mut self, value: &Value<'_>) -> Option<&'static str> {
        let name = self.string(value)?;
        let tool = TOOLS.into_iter().find(|known| *known == name);
        if tool.is_none() {
            self.error(value.span, "unknown tool", &suggestion(name, &TOOLS));
        }
        tool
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

    pub(super) fn string<'v>(&mut self, value: &'v Value<'_>) -> Option<&'v str> {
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

    pub(super) fn entries<'v, 't>(
        &mut self,
        value: &'v Value<'t>,
    ) -> Vec<(&'v Key<'t>, &'v Value<'t>)> {
        if value.as_table().is_none() {
            let hint = "start it with a header in single brackets, such as `[site]`";
            self.error(value.span, "expected a table", hint);
        }
        value.as_table().into_iter().flatten().collect()
    }

    pub(super) fn tables<'v, 't>(&mut self, value: &'v Value<'t>, hint: &str) -> &'v [Value<'t>] {
        if value.as_array().is_none() {
            self.error(value.span, "expected a list of tables", hint);
        }
        value.as_array().map_or(&[], Vec::as_slice)
    }

    pub(super) fn unknown_setting(&mut self, key: &Key<'_>, known: &[&str]) {
        let hint = if SITE_SETTINGS.contains(&&*key.name) {
            "move it under `[site]`".to_owned()
        } else {
            suggestion(&key.name, known)
        };
        self.error(key.span, &format!("unknown setting `{}`", key.name.escape_debug()), &hint);
    }

    pub(super) fn error(&mut self, span: Span, message: &str, hint: &str) {
        self.errors.push(self.diagnostic(span, message, hint));
    }

    fn diagnostic(&self, span: Span, message: &str, hint: &str) -> Diagnostic {
        Diagnostic::error("site-setting", message)
            .hint(hint)
            .at(self.file.span(span.start..span.end), "")
    }
}

/// Finds a rule of `lint`. The error is help for the user.
pub fn rule_named(name: &str) -> Result<Rule, String> {
    let names: Vec<_> = Rule::ALL.iter().map(|rule| rule.name()).collect();
    Rule::named(name).ok_or_else(|| suggestion(name, &names))
}

fn suggestion(name: &str, known: &[&str]) -> String {
    match did_you_mean(name, known.iter().copied()) {
        Some(close) => format!("did you mean `{close}`?"),
        None => format!("use one of `{}`", known.join("`, `")),
    }
}

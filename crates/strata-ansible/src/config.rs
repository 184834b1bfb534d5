//! `ansible.cfg`.

use std::sync::Arc;

use hashbrown::{HashMap, HashSet};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, Span};
use strata_files::{Files, path};

use crate::given::Given;
use crate::store::{Store, Text};

const CODE: &str = "ansible-config";

/// The settings that Strata does not follow, with their defaults.
const NOT_FOLLOWED: [(&str, &str); 5] = [
    (
        "precedence",
        "all_inventory,groups_inventory,all_plugins_inventory,all_plugins_play,groups_plugins_inventory,groups_plugins_play",
    ),
    ("playbook_vars_root", "top"),
    ("run_vars_plugins", "demand"),
    ("yaml_valid_extensions", ".yml,.yaml,.json"),
    ("jinja2_extensions", ""),
];

/// The settings that matter to values. Paths start where those of the store do, and those outside of it are left out.
#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "the settings are independent")]
pub(crate) struct Config {
    /// `None` if there is no file.
    pub path: Option<String>,
    pub inventory: Vec<String>,
    pub roles_path: Vec<String>,
    pub collections_path: Vec<String>,
    /// The directories of plug-ins for filters, tests, lookups and variables.
    pub plugins_path: Vec<String>,
    /// The directories of modules, and of the other plug-ins that tasks use.
    pub modules_path: Vec<String>,
    /// `hash_behaviour = merge`
    pub merges_maps: bool,
    /// `private_role_vars`. Without it, only the roles of `include_role` are private.
    pub has_private_role_variables: Option<bool>,
    /// `force_valid_group_names`
    pub repairs_group_names: bool,
    /// Whether `fact_caching` keeps facts between runs.
    pub caches_facts: bool,
    /// `ansible_managed`, as written.
    pub managed_text: Option<String>,
    /// The opposite of `error_on_missing_handler`.
    pub allows_missing_handlers: bool,
    /// `inject_facts_as_vars`
    pub injects_facts: bool,
    /// Whether `constructed` reads the files of an inventory that end in `.config`.
    pub enables_constructed: bool,
    /// `vault_identity_list` and `vault_password_file`, as written.
    pub password_files: Vec<String>,
    /// The endings of the names that an inventory folder skips. `None` stands for Ansible's own list.
    pub ignored_endings: Option<Vec<String>>,
    /// The regular expressions for further names that it skips.
    pub ignored_patterns: Vec<String>,
    /// The settings that change values in a way that Strata does not follow, such as `precedence`.
    pub warnings: Diagnostics,
}

/// Lists the files with passwords that the `ansible.cfg` in a directory names. Each may start with a label and `@`.
pub fn password_files(files: Arc<dyn Files>, directory: &str) -> Vec<String> {
    let config = Config::read(&Store::new(files, Arc::default(), Given::default()), directory);
    config.map_or_default(|config| config.password_files)
}

impl Config {
    pub(crate) fn read(store: &Store, directory: &str) -> Result<Self, Diagnostics> {
        let path = path::join(directory, "ansible.cfg");
        let Some(Text::Plain(text)) = store.text(&path)? else {
            // The settings of a run are elsewhere then, and a file for a plug-in is there to be read.
            return Ok(Self { injects_facts: true, enables_constructed: true, ..Self::default() });
        };
        text.check_encoding(CODE, "Ansible cannot read a byte order mark here")?;
        let settings = Settings::parse(&text.source)?;
        let paths = |key, separator| settings.paths(key, separator, directory);
        let plugins = ["filter_plugins", "test_plugins", "lookup_plugins", "vars_plugins"];
        let modules = ["library", "module_utils", "action_plugins", "connection_plugins"];
        let optional = |key| Some(settings.text(key).to_owned()).filter(|text| !text.is_empty());
        let flag = |key| {
            optional(key)
                .map(|text| ["y", "yes", "on", "1", "true", "t"].contains(&&*text.to_lowercase()))
        };
        Ok(Self {
            path: Some(path),
            inventory: paths("inventory", ','),
            roles_path: paths("roles_path", ':'),
            // Ansible before 2.19 also has the plural.
            collections_path: [paths("collections_path", ':'), paths("collections_paths", ':')]
                .concat(),
            plugins_path: plugins.map(|key| paths(key, ':')).concat(),
            modules_path: modules.map(|key| paths(key, ':')).concat(),
            merges_maps: settings.text("hash_behaviour") == "merge",
            has_private_role_variables: flag("private_role_vars"),
            managed_text: optional("ansible_managed"),
            allows_missing_handlers: flag("error_on_missing_handler") == Some(false),
            injects_facts: flag("inject_facts_as_vars") != Some(false),
            enables_constructed: settings
                .get("inventory", "enable_plugins")
                .is_some_and(|plugins| plugins.value.contains("constructed")),
            password_files: (settings.text("vault_identity_list").split(','))
                .chain([settings.text("vault_password_file")])
                .map(|file| unquoted(file.trim()).to_owned())
                .filter(|file| !file.is_empty())
                .collect(),
            repairs_group_names: matches!(
                settings.text("force_valid_group_names"),
                "always" | "silently"
            ),
            caches_facts: !matches!(
                settings.text("fact_caching"),
                "" | "memory" | "ansible.builtin.memory"
            ),
            ignored_endings: settings.inventory_list("ignore_extensions"),
            ignored_patterns: settings.inventory_list("ignore_patterns").unwrap_or_default(),
            warnings: settings.warnings(),
        })
    }
}

/// The settings by section and lower-case key.
struct Settings<'t>(HashMap<(&'t str, String), Setting>);

struct Setting {
    value: String,
    span: Span,
}

impl<'t> Settings<'t> {
    /// Follows Python's `configparser`, with `;` for a comment after a value.
    fn parse(source: &'t SourceFile) -> Result<Self, Diagnostics> {
        let mut settings: HashMap<_, Setting> = HashMap::new();
        let mut sections = HashSet::new();
        let mut section = None;
        // The last key and its indentation. A line that is indented further continues its value.
        let mut open = None;
        for line in source.text().lines() {
            let content = without_comment(line);
            if content.is_empty() {
                continue;
            }
            let indent = line.len() - line.trim_start().len();
            let at = line.as_ptr().addr() - source.text().as_ptr().addr() + indent;
            let span = source.span(at..at);
            if let Some((key, key_indent)) = &open
                && indent > *key_indent
                && let Some(setting) = settings.get_mut(key)
            {
                setting.value.extend(["\n", content]);
            } else if let Some((name, _)) =
                content.strip_prefix('[').and_then(|rest| rest.rsplit_once(']'))
            {
                if !sections.insert(name) && name != "DEFAULT" {
                    return Err(error(span, "duplicate section", "join the two sections"));
                }
                section = Some(name);
                open = None;
            } else {
                let Some(section) = section else {
                    return Err(error(span, "expected a section", "add `[defaults]` above it"));
                };
                let Some((key, value)) = content.split_once(['=', ':']) else {
                    return Err(error(span, "expected `key = value`", "start a comment with `#`"));
                };
                let key = (section, key.trim().to_lowercase());
                open = Some((key.clone(), indent));
                if settings.insert(key, Setting { value: value.trim().to_owned(), span }).is_some()
                {
                    return Err(error(span, "duplicate setting", "remove one of them"));
                }
            }
        }
        Ok(Self(settings))
    }

    fn get(&self, section: &'t str, key: &str) -> Option<&Setting> {
        self.0.get(&(section, key.to_owned())).or_else(|| self.0.get(&("DEFAULT", key.to_owned())))
    }

    fn text(&self, key: &str) -> &str {
        self.get("defaults", key).map_or("", |setting| unquoted(&setting.value))
    }

    /// Ansible keeps the quotes around a path.
    fn paths(&self, key: &str, separator: char, directory: &str) -> Vec<String> {
        let Some(setting) = self.get("defaults", key) else { return Vec::new() };
        let mut paths = Vec::new();
        for entry in setting.value.split(separator) {
            let entry = entry.trim().replace("{{CWD}}", ".").replace("$PWD", ".");
            if !entry.is_empty() && !entry.starts_with(['~', '$']) && !path::is_absolute(&entry) {
                paths.push(path::join(directory, &entry));
            }
        }
        paths
    }

    /// Reads a list that has a key in each of two sections.
    fn inventory_list(&self, key: &str) -> Option<Vec<String>> {
        let setting =
            self.get("inventory", key).or(self.get("defaults", &format!("inventory_{key}")))?;
        let entries = setting.value.split(',').map(|entry| unquoted(entry.trim()).to_owned());
        Some(entries.filter(|entry| !entry.is_empty()).collect())
    }

    fn warnings(&self) -> Diagnostics {
        let mut warnings = Diagnostics::new();
        for (key, default) in NOT_FOLLOWED {
            if let Some(setting) = self.get("defaults", key)
                && setting.value.replace([' ', '\n', '"', '\''], "") != default
            {
                let warning = Diagnostic::warning(CODE, format!("Strata does not follow `{key}`"));
                warnings
                    .push(warning.at(setting.span, "").note("values may differ from Ansible's"));
            }
        }
        warnings
    }
}

fn without_comment(line: &str) -> &str {
    let line = line.trim();
    if line.starts_with(['#', ';']) {
        return "";
    }
    let comment =
        line.match_indices(';').find(|(at, _)| line[..*at].ends_with(char::is_whitespace));
    comment.map_or(line, |(at, _)| line[..at].trim_end())
}

pub(crate) fn unquoted(text: &str) -> &str {
    let inside = |quote| text.strip_prefix(quote)?.strip_suffix(quote);
    inside('"').or(inside('\'')).unwrap_or(text)
}

fn error(span: Span, message: &str, hint: &str) -> Diagnostics {
    Diagnostic::error(CODE, message).at(span, "").hint(hint).into()
}

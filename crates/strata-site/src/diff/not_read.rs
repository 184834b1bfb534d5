//! Guesses from its path whether a changed file matters, when no site has read the file.
//!
//! `deploy/values.yaml` looks like data, so a diff that has not read it cannot say that nothing changes. `src/main.go`
//! is only named in a note, and `README.md` not at all.

use std::collections::BTreeSet;

use strata_diagnostics::one_line;

use super::gaps::and_more;
use super::{Diff, is_document};

// Each of these tables is a list of words, with spaces between them.

/// The extensions of data files.
const DATA: &str = "cfg conf csv cue env eyaml hcl hocon ini json json5 jsonc jsonnet libsonnet \
    nomad properties sls tf tfvars tofu toml xml yaml yml";
/// The extensions that only Terraform, Terragrunt and Hiera use.
const ALWAYS_INPUT: &str = "eyaml hcl tf tfvars tofu";
/// The extensions that may follow one of data, as in `values.yaml.j2`.
const TEMPLATES: &str = "enc epp erb gotmpl in j2 jinja jinja2 template tftpl tmpl tpl";
/// The directories in which Ansible reads files without an extension as data.
const DATA_DIRECTORIES: &str = "group_vars host_vars inventories inventory";
/// The extensions of the scripts that node-config runs for their settings, in a directory `config`.
const SCRIPTS: &str = "cjs coffee js mjs ts";
const PROSE_AND_PICTURES: &str =
    "adoc drawio excalidraw gif ico jpeg jpg markdown md mdx pdf png rst svg webp";
const TESTS_AND_DOCUMENTATION: &str = "__tests__ doc docs documentation e2e example examples \
    fixtures molecule sample samples spec test testdata tests";
/// The directories below which `test` is the name of an environment, as in `envs/test`.
const ENVIRONMENTS: &str =
    "clusters config env environments envs inventories inventory overlays stages";
const OF_PACKAGES_AND_TOOLS: &str = "Cargo.toml biome.json book.toml codecov.yml composer.json \
    deno.json devbox.json galaxy.yml mise.toml mkdocs.yaml mkdocs.yml mypy.ini package-lock.json \
    package.json pixi.toml pnpm-lock.yaml pnpm-workspace.yaml pom.xml pyproject.toml pytest.ini \
    renovate.json renovate.json5 requirements.yaml requirements.yml ruff.toml setup.cfg \
    strata.toml tox.ini tsconfig.json";

/// The note names this many files. If more are data, it names those, up to [`MAX_NAMED`].
const MIN_NAMED: usize = 5;
const MAX_NAMED: usize = 20;

/// What a file is by its path. The most important class is first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FileClass {
    /// Settings in YAML, JSON or the like, or a template of them.
    Data,
    /// Code, and the data of tests, documentation, examples and package managers.
    Other,
    /// Prose, a picture or a hidden file. It needs no mention.
    Incidental,
}

impl FileClass {
    /// Classifies a path from the top of the repository.
    pub fn of(path: &str) -> Self {
        let (directory, name) = path.rsplit_once('/').unwrap_or(("", path));
        let mut extensions = name.rsplit('.').take(name.matches('.').count());
        let last = extensions.next().unwrap_or_default().to_ascii_lowercase();
        if name.starts_with(".env") {
            return Self::Other;
        }
        let is_hidden = path.split('/').any(|name| name.starts_with('.'));
        if is_hidden || has(PROSE_AND_PICTURES, &last) || is_document(path.as_ref()) {
            return Self::Incidental;
        }

        let is_template = has(TEMPLATES, &last) && extensions.any(|inner| has(DATA, inner));
        let is_of_ansible =
            last.is_empty() && path.split('/').any(|name| has(DATA_DIRECTORIES, name));
        let is_script = has(SCRIPTS, &last) && directory.rsplit('/').next() == Some("config");
        let is_data = has(DATA, &last) || is_template || is_of_ansible || is_script;
        if is_data && !has(OF_PACKAGES_AND_TOOLS, name) && !Self::is_among_samples(directory) {
            Self::Data
        } else {
            Self::Other
        }
    }

    /// Whether the path of a data file alone shows that it configures hosts, as `.tfvars` or `group_vars/` does.
    pub fn is_always_input(path: &str) -> bool {
        let (directory, name) = path.rsplit_once('/').unwrap_or(("", path));
        name.split('.').skip(1).any(|extension| has(ALWAYS_INPUT, extension))
            || directory.split('/').any(|name| has(DATA_DIRECTORIES, name))
    }

    /// Whether a directory belongs to tests, documentation or examples.
    pub fn is_among_samples(directory: &str) -> bool {
        let mut parent = "";
        for name in directory.split('/') {
            let is_environment = name == "test" && has(ENVIRONMENTS, parent);
            if has(TESTS_AND_DOCUMENTATION, name) && !is_environment {
                return true;
            }
            parent = name;
        }
        false
    }
}

fn has(table: &str, word: &str) -> bool {
    table.split(' ').any(|listed| listed == word)
}

impl Diff {
    /// Writes the note that names the files that were [not read](super::UnreadFiles::by_strata), data first. `is_whole` names all.
    pub fn not_read_in_words(&self, is_whole: bool) -> Option<String> {
        if self.unread.by_strata.is_empty() {
            return None;
        }
        let all: BTreeSet<_> =
            self.unread.by_strata.iter().map(|path| (FileClass::of(path), path)).collect();
        let data = all.iter().filter(|(class, _)| *class == FileClass::Data).count();
        let shown = if is_whole { all.len() } else { data.clamp(MIN_NAMED, MAX_NAMED) };
        let names: Vec<_> = all.iter().take(shown).map(|(_, path)| one_line(path)).collect();
        Some(format!("not read  {}{}", names.join(", "), and_more(all.len() - names.len())))
    }
}

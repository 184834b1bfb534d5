//! The changed files that no site has read, and the one table that says which of those matter.

use std::collections::BTreeSet;

use strata_diagnostics::one_line;

use super::{Diff, is_document};

// Each row of the table is a list of words.
const DATA: &str = "cfg conf csv cue env eyaml hcl hocon ini json json5 jsonc jsonnet libsonnet \
    nomad properties sls tf tfvars tofu toml xml yaml yml";
/// Only Terraform, Terragrunt and Hiera have these.
const ALWAYS_INPUT: &str = "eyaml hcl tf tfvars tofu";
/// These may follow the extension of data, as in `values.yaml.j2`.
const TEMPLATES: &str = "enc epp erb gotmpl in j2 jinja jinja2 template tftpl tmpl tpl";
/// Ansible takes any file in these for data.
const DATA_DIRECTORIES: &str = "group_vars host_vars inventories inventory";
/// node-config runs these for their settings, if they are in a directory `config`.
const SCRIPTS: &str = "cjs coffee js mjs ts";
const PROSE_AND_PICTURES: &str =
    "adoc drawio excalidraw gif ico jpeg jpg markdown md mdx pdf png rst svg webp";
const TESTS_AND_DOCUMENTATION: &str = "__tests__ doc docs documentation e2e example examples \
    fixtures molecule sample samples spec test testdata tests";
/// In one of these, `test` is the name of an environment.
const ENVIRONMENTS: &str =
    "clusters config env environments envs inventories inventory overlays stages";
const OF_PACKAGES_AND_TOOLS: &str = "Cargo.toml biome.json book.toml codecov.yml composer.json \
    deno.json devbox.json galaxy.yml mise.toml mkdocs.yaml mkdocs.yml mypy.ini package-lock.json \
    package.json pixi.toml pnpm-lock.yaml pnpm-workspace.yaml pom.xml pyproject.toml pytest.ini \
    renovate.json renovate.json5 requirements.yaml requirements.yml ruff.toml setup.cfg \
    strata.toml tox.ini tsconfig.json";

/// A line names this many files, or more if they are data.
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

        let is_template = has(TEMPLATES, &last) && extensions.any(|it| has(DATA, it));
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

    /// Whether the path of a data file says that it configures hosts, wherever it is and whatever it has.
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

fn has(row: &str, word: &str) -> bool {
    row.split(' ').any(|it| it == word)
}

impl Diff {
    /// Names the files that were [not read](Self::not_read) in one line. Data leads it.
    pub fn not_read_in_words(&self, is_whole: bool) -> Option<String> {
        let all: BTreeSet<_> = self.not_read.iter().map(|it| (FileClass::of(it), it)).collect();
        all.first()?;
        let data = all.iter().filter(|(class, _)| *class == FileClass::Data).count();
        let shown = if is_whole { all.len() } else { data.clamp(MIN_NAMED, MAX_NAMED) };
        let names: Vec<_> = all.iter().take(shown).map(|(_, path)| one_line(path)).collect();
        Some(match all.len() - names.len() {
            0 => format!("not read  {}", names.join(", ")),
            more => format!("not read  {} and {more} more", names.join(", ")),
        })
    }
}

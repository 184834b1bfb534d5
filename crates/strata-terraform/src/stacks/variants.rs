//! Pairs root modules with the variable files that Terraform does not load by itself.
//!
//! A file goes with the root module that it is in, or else with those that declare its variables. Its *label* is
//! what its path says beyond that of the root and words such as `vars`. Each label that is part of no other one is a
//! stack, which has all the files whose labels are part of its own:
//!
//! | file | label | stacks |
//! | --- | --- | --- |
//! | `vars/common.tfvars` | none | all |
//! | `vars/live/common.tfvars` | live | `live/eu`, `live/us` |
//! | `vars/live/eu.tfvars` | live, eu | `live/eu` |
//! | `vars/live/us.tfvars` | live, us | `live/us` |

use std::collections::{BTreeMap, BTreeSet};

use strata_files::{Files, path};

use super::outlook::Exits;
use super::{Repository, StackDefinition, Survey, below};
use crate::assigned_names;

/// These words in a path say nothing about an environment.
const GENERIC: [&str; 22] = [
    "conf",
    "config",
    "configs",
    "configuration",
    "data",
    "env",
    "environment",
    "environments",
    "envs",
    "inputs",
    "projects",
    "secret",
    "secrets",
    "settings",
    "stages",
    "terraform",
    "tf",
    "tfvars",
    "values",
    "variables",
    "vars",
    "workspaces",
];

/// These say that a file is for several stacks.
const COMMON: [&str; 9] =
    ["all", "base", "common", "defaults", "general", "global", "globals", "main", "shared"];

/// Nobody plans with these.
const UNUSED: [&str; 7] =
    ["backend", "dist", "example", "examples", "sample", "template", "templates"];

/// A file with one of these, and no variable of its module, is for `-backend-config`.
const OF_BACKENDS: [&str; 5] = ["bucket", "container_name", "key", "path", "prefix"];

pub(super) struct DataFile<'s> {
    pub path: &'s str,
    pub names: BTreeSet<String>,
    pub exits: Exits,
}

/// A file with its label for one root module.
struct Labeled<'f> {
    file: &'f DataFile<'f>,
    label: Vec<&'f str>,
}

impl<'s> DataFile<'s> {
    pub(super) fn read(files: &dyn Files, repository: &Repository, path: &'s str) -> Self {
        // The stacks that use it report why it cannot be read.
        let bytes = files.read(&repository.locate(path), u64::MAX).ok().flatten();
        let text = bytes.and_then(|it| strata_codec::decode(path, it.into_vec()).ok());
        let text = text.as_deref().unwrap_or_default();
        let names = assigned_names(path, text).unwrap_or_else(|| apparent_names(text));
        let names = names.into_iter().collect();
        Self { path, names, exits: Exits::of(text) }
    }

    fn name(&self) -> &'s str {
        name_of(self.path)
    }

    pub(super) fn is_automatic(&self) -> bool {
        is_automatic(self.path)
    }

    /// Whether people may pass it with `-var-file`.
    fn is_passed(&self, survey: &Survey<'_>) -> bool {
        let directory = path::parent(self.path);
        let is_loaded = self.is_automatic() && survey.modules.contains_key(directory);
        let mut names = survey.repository.own_part(directory).split('/');
        !is_loaded && !self.has_word(&UNUSED) && !names.any(|it| UNUSED.contains(&it))
    }

    fn has_word(&self, words: &[&str]) -> bool {
        self.name().split(['.', '-', '_']).any(|it| words.contains(&it))
    }

    /// `global.tfvars` is a region like `eu.tfvars`, if all the files beside it would replace all its values.
    fn is_environment(&self, all: &[&DataFile<'_>]) -> bool {
        let is_beside = |it: &&&DataFile<'_>| {
            it.path != self.path && path::parent(it.path) == path::parent(self.path)
        };
        let mut others = all.iter().filter(is_beside).peekable();
        matches!(self.name(), "global" | "main" | "shared")
            && others.peek().is_some()
            && others.all(|it| self.names.is_subset(&it.names))
    }

    /// `vars/live.tfvars` is for `envs/live`, and `live/network.tfvars` for `stacks/network`.
    fn names_root(&self, root: &str) -> bool {
        let own = root.rsplit('/').next().unwrap_or(root);
        !GENERIC.contains(&own) && self.parts().any(|it| it == own)
    }

    /// Lists the directories, and the parts of the name between dots.
    fn parts(&self) -> impl Iterator<Item = &'s str> + use<'s> {
        let directories = path::parent(self.path).split('/').filter(|it| *it != ".");
        directories.chain(self.name().split('.').filter(|it| *it != "auto"))
    }
}

fn name_of(path: &str) -> &str {
    let name = path.rsplit('/').next().unwrap_or(path);
    name.trim_end_matches(".json").trim_end_matches(".tfvars")
}

/// Whether Terraform loads a file of variables by itself, if it is in the root module.
pub(super) fn is_automatic(path: &str) -> bool {
    name_of(path) == "terraform" || name_of(path).rsplit('.').next() == Some("auto")
}

/// A file with a syntax error must stay with its stacks, so that they fail.
fn apparent_names(text: &str) -> Vec<String> {
    let starts = text.lines().filter_map(|line| Some(line.split_once(['=', ':'])?.0));
    starts.map(|it| it.trim_matches([' ', '\t', '"', '{']).to_owned()).collect()
}

/// Returns the stacks of each root module.
pub(super) fn of_roots<'r>(
    survey: &Survey<'_>,
    roots: &BTreeSet<&'r str>,
) -> Vec<(&'r str, Vec<StackDefinition>)> {
    let mut files: BTreeMap<&str, Vec<&DataFile<'_>>> = BTreeMap::new();
    for file in &survey.data_files {
        for root in roots_of(survey, file, roots) {
            files.entry(root).or_default().push(file);
        }
    }
    let mut all = Vec::new();
    for root in roots {
        let mut own = files.remove(root).unwrap_or_default();
        // If some files have the name of the root, those with another name are for another one.
        if own.iter().any(|it| it.names_root(root)) {
            own.retain(|it| {
                it.names_root(root) || it.has_word(&COMMON) || below(root, it.path).is_some()
            });
        }
        add_needed(survey, root, roots, &mut own);
        all.push((*root, stacks_of(survey, root, &own)));
    }
    all
}

/// Gives a root the nearest files that set a variable which it needs, and gets from no file yet.
fn add_needed<'f>(
    survey: &'f Survey<'f>,
    root: &str,
    roots: &BTreeSet<&str>,
    own: &mut Vec<&'f DataFile<'f>>,
) {
    let is_loaded = |it: &&DataFile<'_>| it.is_automatic() && path::parent(it.path) == root;
    let is_of_other = |file: &DataFile<'_>| {
        roots.iter().any(|it| below(it, file.path).is_some() && below(it, root).is_none())
    };
    for (name, _) in survey.variables(root).filter(|(_, has_default)| !has_default) {
        let mut present = own.iter().copied().chain(survey.data_files.iter().filter(is_loaded));
        if present.any(|it| it.names.contains(name)) {
            continue;
        }
        let mut setting: Vec<_> = survey.data_files.iter().collect();
        setting.retain(|it| it.names.contains(name) && it.is_passed(survey) && !is_of_other(it));
        keep_best(&mut setting, |it| nearness(root, it));
        own.extend(setting);
    }
}

/// A stack that lacks a file would miss its changes, so in doubt a file goes with more root modules.
fn roots_of<'r>(
    survey: &Survey<'_>,
    file: &DataFile<'_>,
    roots: &BTreeSet<&'r str>,
) -> Vec<&'r str> {
    let directory = path::parent(file.path);
    if !file.is_passed(survey) {
        return Vec::new();
    }
    let fits = |root: &&str| {
        let variables = survey.modules.get(root).map(|it| &it.declared.variables);
        variables.is_some_and(|all| file.names.iter().any(|name| all.contains_key(name)))
            || file.names.is_empty() && file.names_root(root)
    };
    let mut fitting: Vec<_> = roots.iter().copied().filter(fits).collect();
    let homes = survey
        .modules
        .iter()
        .filter(|(it, module)| module.declares_anything() || roots.contains(*it));
    let around = homes.map(|(it, _)| *it).filter(|it| below(it, file.path).is_some());
    if let Some(home) = around.max_by_key(|it| if *it == "." { 0 } else { it.len() }) {
        // The module may have others below it, which share its files.
        fitting.retain(|it| below(home, it).is_some());
        let is_of_backend = file.names.iter().any(|it| OF_BACKENDS.contains(&it.as_str()));
        if fitting.is_empty() && !is_of_backend {
            return Vec::from_iter(roots.get(home).copied());
        }
    }
    if file.has_word(&COMMON) {
        let is_below = |root: &&str| below(directory, root).is_some();
        if fitting.iter().any(is_below) {
            fitting.retain(is_below);
            return fitting;
        }
    }
    // A variable that the nearest roots would ignore is for a further root.
    let mut chosen = Vec::new();
    let mut open: BTreeSet<_> = file.names.iter().map(String::as_str).collect();
    while !fitting.is_empty() {
        let mut best = fitting.clone();
        keep_best(&mut best, |root| nearness(root, file));
        keep_best(&mut best, |root| {
            usize::from(below(root, file.path).is_some() || file.names_root(root))
        });
        for (name, _) in best.iter().flat_map(|root| survey.variables(root)) {
            open.remove(name);
        }
        fitting.retain(|root| {
            !best.contains(root) && survey.variables(root).any(|(name, _)| open.contains(name))
        });
        chosen.extend(best);
    }
    chosen
}

/// Counts the names that the paths start with alike.
fn nearness(root: &str, file: &DataFile<'_>) -> usize {
    root.split('/').zip(path::parent(file.path).split('/')).take_while(|(a, b)| a == b).count()
}

fn keep_best<T: Copy>(all: &mut Vec<T>, score: impl Fn(T) -> usize) {
    let best = all.iter().map(|it| score(*it)).max();
    all.retain(|it| Some(score(*it)) == best);
}

fn stacks_of(survey: &Survey<'_>, root: &str, files: &[&DataFile<'_>]) -> Vec<StackDefinition> {
    let mut labeled: Vec<_> = files.iter().map(|file| Labeled::new(file, root, files)).collect();
    labeled.sort_by_key(|it| (it.label.len(), !it.file.has_word(&COMMON), it.file.path.len()));
    let is_part = |part: &[&str], whole: &[&str]| part.iter().all(|it| whole.contains(it));
    let mut labels: BTreeSet<&[&str]> = labeled.iter().map(|it| &it.label[..]).collect();
    labels.retain(|own| {
        labeled.iter().all(|it| it.label.len() <= own.len() || !is_part(own, &it.label))
    });
    if labels.is_empty() || needs_no_file(survey, root, &labeled) {
        labels.insert(&[]);
    }
    // A directory that all the files are in does not tell them apart.
    let is_shared = |word: &str| labels.len() > 1 && labels.iter().all(|it| it.contains(&word));
    let mut stacks = Vec::new();
    for label in &labels {
        let mut stack = StackDefinition::new(root);
        let own = labeled.iter().filter(|it| is_part(&it.label, label));
        stack.var_files.extend(own.map(|it| it.file.path.to_owned()));
        let (last, start) = label.split_last().unzip();
        let start = start.into_iter().flatten().filter(|it| !is_shared(it));
        let words: Vec<_> = start.chain(last).copied().collect();
        stacks.push(if words.is_empty() { stack } else { stack.labeled(&words.join("/")) });
    }
    stacks
}

/// Whether the automatic files are an environment of their own: they are complete, and each other file changes them.
fn needs_no_file(survey: &Survey<'_>, root: &str, others: &[Labeled<'_>]) -> bool {
    let is_loaded = |it: &&DataFile<'_>| it.is_automatic() && path::parent(it.path) == root;
    let set: BTreeSet<_> =
        survey.data_files.iter().filter(is_loaded).flat_map(|it| &it.names).collect();
    let mut specific = others.iter().filter(|it| !it.label.is_empty());
    let (Some(only), None) = (specific.next(), specific.next()) else { return false };
    let mut variables = survey.modules.get(root).into_iter().flat_map(|it| &it.declared.variables);
    variables.all(|(name, it)| it.default.is_some() || set.contains(name))
        && only.file.names.iter().any(|it| set.contains(it))
}

impl<'f> Labeled<'f> {
    fn new(file: &'f DataFile<'f>, root: &str, all: &[&DataFile<'_>]) -> Self {
        let says_more = |word: &&str| {
            !GENERIC.contains(word)
                && (!COMMON.contains(word) || *word == file.name() && file.is_environment(all))
                && root.split('/').all(|it| it != *word)
        };
        let directory = path::parent(file.path);
        let of_directory: Vec<_> =
            directory.split('/').filter(|it| *it != ".").filter(says_more).collect();
        // `live/dns.tfvars` and `live/network.tfvars` are parts of one environment if they share no variable.
        let siblings: Vec<_> = all.iter().filter(|it| path::parent(it.path) == directory).collect();
        let names = || siblings.iter().flat_map(|it| &it.names);
        let are_parts = !of_directory.is_empty()
            && siblings.len() > 1
            && siblings.len() < all.len()
            && names().count() == names().collect::<BTreeSet<_>>().len();
        let mut label =
            if are_parts { of_directory } else { file.parts().filter(says_more).collect() };
        label.dedup();
        Self { file, label }
    }
}

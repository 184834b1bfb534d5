//! Tells the ledger what each changed file is to a stack.
//!
//! Terraform reaches a file in four ways: it loads it as code, a function reads it, an argument names it for a
//! provider, or the user passes it as variables. A file outside the modules' directories is not an input if none
//! of these can apply. Inside them, only documents and the files of tools are, because a script may read any other.
//!
//! These files count for a stack:
//!
//! * If an argument or a provisioner names a path, as in `source_dir = "../src"`: that file, or all
//!   below that directory.
//! * If a function reads a partly unknown path, as in `file("conf/${var.stage}.yaml")`: every
//!   `.yaml` file below `conf`.
//! * If a function reads a wholly unknown path, as in `file(var.key)`: every file.†
//! * If a `source` depends on an unset variable, or on one of a child module: every file.†
//! * A file that sets variables of the root module, wherever it is.
//! * A file in the directory of one of the modules, unless it is a test.†
//!
//! † Hidden files and documents do not count. Nor do they if a module's own directory is only a
//! `working_dir`, or a word in a longer string.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_files::path::PathExt as _;
use strata_files::{Changes, Files};
use strata_site::diff::{Evidence, Gap, Ledger, is_document};
use strata_terraform::{
    Mention, MentionKind, assigned_names, declaring_files, has_module, is_same_code,
};

use super::plan::{Plan, Side};
use crate::{Settings, Sides};

/// The number of paths to one file that are tried. A link to a directory above itself gives endless ones.
const MAX_ALIASES: usize = 1000;

const CODE: [&str; 4] = [".tf", ".tofu", ".tf.json", ".tofu.json"];
const TESTS: [&str; 5] =
    [".tftest.hcl", ".tofutest.hcl", ".tfmock.hcl", ".tftest.json", ".tofutest.json"];
const VARIABLES: [&str; 2] = [".tfvars", ".tfvars.json"];

pub(super) struct Account<'a> {
    plans: Vec<&'a Plan>,
    mentions: BTreeSet<&'a Mention>,
    /// The names of the root module's variables.
    variables: BTreeSet<&'a str>,
    changes: &'a Changes,
    files: [Arc<dyn Files>; 2],
    /// Is set for one of the stacks of a repository.
    neighbors: Option<&'a AllStacks>,
}

/// The absolute paths that the stacks of a repository have.
#[derive(Default)]
pub(super) struct AllStacks {
    pub roots: BTreeSet<PathBuf>,
    pub var_files: BTreeSet<PathBuf>,
    /// The directory of the tests of the site.
    pub tests: PathBuf,
}

impl AllStacks {
    fn has_test(&self, path: &Path) -> bool {
        path.starts_with(&self.tests)
            && path.extension().is_some_and(|it| it == "yaml" || it == "yml")
    }
}

/// What one stack says about the changed files.
#[derive(Default)]
pub(super) struct Verdicts {
    pub files: Vec<Verdict>,
    /// All else that was not compared.
    pub gaps: Vec<(Gap, String)>,
}

pub(super) struct Verdict {
    pub path: String,
    /// From the top of the repository.
    name: String,
    pub result: Result<Evidence, Gap>,
    is_loaded: bool,
    is_looked_at: bool,
    /// Whether the stack has a path that may stand for it.
    is_mentioned: bool,
}

/// A file that differs.
struct Changed<'a> {
    path: &'a str,
    /// Its own path, and those that lead to it through links.
    aliases: Vec<PathBuf>,
    is_loaded: bool,
    is_looked_at: bool,
}

impl<'a> Account<'a> {
    pub(super) fn new(sides: &'a [Side; 2], revisions: &'a Sides) -> Self {
        let plans: Vec<_> = sides.iter().flat_map(Side::plans).collect();
        let mentions = plans.iter().flat_map(|it| &it.review.mentions).collect();
        let items = plans.iter().flat_map(|it| &it.items);
        let variables = items.filter_map(|it| it.address.strip_prefix("var.")).collect();
        Self {
            plans,
            mentions,
            variables,
            changes: &revisions.changes,
            files: revisions.files(),
            neighbors: None,
        }
    }

    pub(super) const fn among(mut self, all: &'a AllStacks) -> Self {
        self.neighbors = Some(all);
        self
    }

    /// Returns a test of whether a function that gets a path may read a changed file.
    pub(super) fn changed_reads(&self) -> impl Fn(&Mention) -> bool + use<'a> {
        let mut reads = BTreeSet::new();
        for file in self.changed() {
            let mentions = self.mentions_of(&file).filter(|it| it.kind == MentionKind::Function);
            reads.extend(mentions.filter(|it| file.is_looked_at || !it.is_vague));
        }
        move |mention| reads.contains(mention)
    }

    pub(super) fn verdicts(&self, has_differences: bool) -> Verdicts {
        let mut verdicts = Verdicts::default();
        for file in self.changed() {
            verdicts.files.push(Verdict {
                path: file.path.to_owned(),
                name: self.name(Path::new(file.path)),
                result: self.judge(&file, has_differences),
                is_loaded: file.is_loaded,
                is_looked_at: file.is_looked_at,
                is_mentioned: !self.telling_mentions(&file).is_empty(),
            });
        }
        // The files of an absent submodule are unknown, so a difference may have more effects than it shows.
        if has_differences {
            let looked_at = || self.plans.iter().flat_map(|it| &it.looked_at);
            for submodule in &self.changes.absent {
                if looked_at().any(|it| it.starts_with(submodule)) {
                    verdicts.gaps.push((Gap::Submodule, self.name(Path::new(submodule))));
                }
            }
        }
        // Both sides take an untracked file from the disk, where it may have been edited.
        if self.changes.has_working_tree {
            for path in self.plans.iter().flat_map(|it| it.loaded.iter().chain(&it.looked_at)) {
                let is_installed = path.ancestors().any(|it| it.ends_with(".terraform/modules"));
                if !is_installed && self.changes.untracked.iter().any(|it| path.starts_with(it)) {
                    verdicts.gaps.push((Gap::Untracked, self.name(path)));
                }
            }
        }
        verdicts
    }

    /// Names the modules below the root that have changed code, and that it does not call.
    pub(super) fn other_modules(&self) -> BTreeSet<String> {
        let mut names = BTreeSet::new();
        for file in self.changed().filter(|it| !it.is_loaded && it.has_suffix(&CODE)) {
            let path = Path::new(file.path);
            let is_below = self.plans.iter().flat_map(|it| &it.home).any(|it| path.starts_with(it));
            if is_below && !self.is_inside(path) && !self.differs_only_in_comments(&file) {
                names.extend(path.parent().map(|it| self.name(it)));
            }
        }
        names
    }

    fn judge(&self, file: &Changed<'_>, has_differences: bool) -> Result<Evidence, Gap> {
        let is_absent = self.changes.absent.iter().any(|it| it == file.path);
        if is_absent && (file.is_loaded || file.is_looked_at) {
            return Err(Gap::Submodule);
        }
        let gap = if is_absent { Gap::Submodule } else { Gap::File };
        let mentions = self.telling_mentions(file);
        // With `source = "a.zip"` beside `etag = filemd5("a.zip")`, the difference already tells.
        if file.is_looked_at && (has_differences || mentions.is_empty()) {
            return Ok(Evidence::Compared);
        }
        if file.is_looked_at || mentions.iter().any(|it| !it.is_vague) {
            return Err(gap);
        }
        if self.differs_only_in_comments(file) {
            return Ok(Evidence::NoInput);
        }
        if file.is_loaded && file.has_suffix(&[".json"]) {
            let marks =
                self.texts(file).map(|it| it.is_some_and(|text| text.starts_with('\u{feff}')));
            if marks[0] != marks[1] {
                return Err(Gap::ByteOrderMark);
            }
        }
        if file.is_loaded {
            // A call that was not entered may use the same child with other arguments.
            let is_shared = mentions.iter().any(|it| it.kind == MentionKind::Module)
                && file.has_suffix(&CODE)
                && !self.is_in_root(file);
            return if is_shared { Err(gap) } else { Ok(Evidence::Compared) };
        }
        if let Some(AllStacks { var_files, .. }) = self.neighbors {
            // It is known which files each stack gets. And a path that is wholly unknown would name every stack.
            let may_be_called = mentions.iter().any(|it| it.kind == MentionKind::Module);
            let is_elsewhere = !may_be_called && !file.aliases.iter().any(|it| self.is_inside(it));
            if is_elsewhere || file.aliases.iter().any(|it| var_files.contains(it)) {
                return Ok(Evidence::NoInput);
            }
        }
        if self.may_set_variables(file) {
            return Err(Gap::VariableFile);
        }
        let is_test = |path: &PathBuf| self.neighbors.is_some_and(|it| it.has_test(path));
        if file.aliases.iter().all(|it| self.is_incidental(it) || is_test(it)) {
            return Ok(Evidence::NoInput);
        }
        let is_inside = file.aliases.iter().any(|it| self.is_inside(it));
        if !mentions.is_empty() || is_inside && !file.has_suffix(&TESTS) {
            return Err(gap);
        }
        Ok(Evidence::NoInput)
    }

    fn changed(&self) -> impl Iterator<Item = Changed<'a>> {
        self.changes.changed.iter().map(|path| {
            let aliases = aliases(Path::new(path), self.changes);
            // A changed link or submodule is above the files that were read through it.
            let is_among = |paths: &BTreeSet<PathBuf>| {
                aliases.iter().any(|alias| {
                    paths.range(alias.clone()..).next().is_some_and(|it| it.starts_with(alias))
                })
            };
            let is_loaded = self.plans.iter().any(|it| is_among(&it.loaded));
            let is_looked_at = self.plans.iter().any(|it| is_among(&it.looked_at));
            Changed { path, aliases, is_loaded, is_looked_at }
        })
    }

    fn mentions_of(&self, file: &Changed<'_>) -> impl Iterator<Item = &'a Mention> {
        let paths: Vec<_> = file.aliases.iter().map(|it| it.slashed().into_owned()).collect();
        self.mentions
            .iter()
            .copied()
            .filter(move |it| paths.iter().any(|path| it.covers(path, &self.changes.root)))
    }

    /// Among stacks, two kinds of guess would put most of them in doubt for any change.
    fn telling_mentions(&self, file: &Changed<'_>) -> Vec<&'a Mention> {
        let mut mentions: Vec<_> = self.mentions_of(file).collect();
        let Some(all) = self.neighbors else { return mentions };
        // `"projects/${data.google_project.this.number}"` is not about `projects/live.tfvars`.
        if is_of_terraform(file.path) {
            mentions.retain(|it| it.kind != MentionKind::Argument || it.is_exact());
        }
        // A module that is missing does not call another stack.
        let module = self.module_around(Path::new(file.path));
        if module.is_none_or(|it| all.roots.contains(it)) {
            mentions.retain(|it| it.kind != MentionKind::Module);
        }
        mentions
    }

    fn differs_only_in_comments(&self, file: &Changed<'_>) -> bool {
        file.has_suffix(&[".tf", ".tofu", ".tfvars", ".hcl"])
            && matches!(self.texts(file), [Some(old), Some(new)] if is_same_code(&old, &new))
    }

    /// Whether the user may pass a file with `-var-file`, which takes any name.
    fn may_set_variables(&self, file: &Changed<'_>) -> bool {
        let is_named_so = file.has_suffix(&VARIABLES);
        if is_named_so && file.aliases.iter().any(|it| self.is_inside(it)) {
            return true;
        }
        for text in self.texts(file).into_iter().flatten() {
            let names = assigned_names(file.path, &text);
            let is_ours = |name: &String| self.variables.contains(name.as_str());
            let fits = match &names {
                Some(names) => {
                    names.iter().any(is_ours) && (is_named_so || names.iter().all(is_ours))
                }
                // It may be encrypted.
                None => is_named_so,
            };
            if fits && !self.is_for_other_module(Path::new(file.path), &names.unwrap_or_default()) {
                return true;
            }
        }
        false
    }

    /// Whether a file of variables is in a module that shares no code with the stack, and that declares all these names.
    fn is_for_other_module(&self, path: &Path, names: &[String]) -> bool {
        let Some(module) = self.module_around(path) else { return false };
        if self.plans.iter().flat_map(|it| &it.loaded).any(|it| it.starts_with(module)) {
            return false;
        }
        self.files.iter().any(|files| {
            let declared = declaring_files(&**files, &module.slashed());
            names.iter().all(|name| declared.contains_key(&format!("variable.{name}")))
        })
    }

    fn is_in_root(&self, file: &Changed<'_>) -> bool {
        let parent = Path::new(file.path).parent();
        parent.is_some_and(|parent| self.plans.iter().any(|it| it.home.contains(parent)))
    }

    /// Whether the nearest module around a path is one of the stack. The modules in `.terraform` are too.
    fn is_inside(&self, path: &Path) -> bool {
        let path = path.ancestors().find(|it| it.ends_with(".terraform")).unwrap_or(path);
        self.module_around(path)
            .is_some_and(|module| self.plans.iter().any(|it| it.directories.contains(module)))
    }

    fn module_around<'p>(&self, path: &'p Path) -> Option<&'p Path> {
        let mut directories =
            path.ancestors().skip(1).take_while(|it| it.starts_with(&self.changes.root));
        directories.find(|directory| {
            let unit = directory.join("terragrunt.hcl");
            let has_code = |files: &Arc<dyn Files>| {
                has_module(&**files, &directory.slashed()) || files.exists(&unit.slashed())
            };
            self.files.iter().any(has_code)
        })
    }

    /// A hidden directory that has one of the modules is no sign of another tool.
    fn is_incidental(&self, path: &Path) -> bool {
        let is_above_module = |it: &&Path| {
            self.plans
                .iter()
                .flat_map(|plan| &plan.directories)
                .any(|module| module.starts_with(it))
        };
        let start = path.ancestors().find(is_above_module);
        is_incidental(start.and_then(|it| path.strip_prefix(it).ok()).unwrap_or(path))
    }

    /// A side has no text if it lacks the file, or if that is very large.
    fn texts(&self, file: &Changed<'_>) -> [Option<String>; 2] {
        let limit = if file.has_suffix(&VARIABLES) { u64::MAX } else { 1 << 20 };
        self.files.each_ref().map(|files| {
            let contents = files.read(file.path, limit).ok()??;
            Some(String::from_utf8_lossy(&contents).into_owned())
        })
    }

    fn name(&self, path: &Path) -> String {
        path.strip_prefix(&self.changes.root).unwrap_or(path).slashed().into_owned()
    }
}

impl Changed<'_> {
    fn has_suffix(&self, suffixes: &[&str]) -> bool {
        suffixes.iter().any(|it| self.path.ends_with(it))
    }
}

impl Verdicts {
    pub(super) fn enter(&self, ledger: &mut Ledger<'_>) {
        for Verdict { path, result, is_loaded, .. } in &self.files {
            if *is_loaded {
                ledger.mark_read(path);
            }
            match *result {
                Ok(evidence) => ledger.close(path, evidence),
                Err(gap) => ledger.leave_open(path, gap),
            }
        }
        for (gap, item) in &self.gaps {
            ledger.add_gap(*gap, item);
        }
    }

    /// Names the changed files of code and variables that were compared.
    pub(super) fn changed_code(&self) -> BTreeSet<String> {
        self.compared().filter(|it| it.is_loaded).map(|it| it.name.clone()).collect()
    }

    pub(super) fn has_compared(&self) -> bool {
        self.compared().next().is_some()
    }

    pub(super) fn has_only_variable_files(&self) -> bool {
        self.compared().all(|file| is_variable_file(&file.path))
    }

    /// Lists the changed files that a function has read.
    pub(super) fn read_by_functions(&self) -> impl Iterator<Item = &String> {
        self.files.iter().filter(|it| it.is_looked_at).map(|it| &it.path)
    }

    /// Takes some files as those of other stacks, unless this one names them. `values/live.yaml` is not for a script.
    pub(super) fn leave_to_others(&mut self, paths: &BTreeSet<String>) {
        for file in &mut self.files {
            if file.result == Err(Gap::File) && !file.is_mentioned && paths.contains(&file.path) {
                file.result = Ok(Evidence::NoInput);
            }
        }
    }

    /// Says why the stack may change although no difference was found.
    pub(super) fn doubt(&self) -> Option<String> {
        let open = self.files.iter().find(|it| it.result.is_err())?;
        Some(match open.result {
            Err(Gap::ByteOrderMark) => {
                format!("Terraform refuses a byte order mark in `{}`", open.name)
            }
            _ => format!("a provider or a script may read `{}`", open.name),
        })
    }

    fn compared(&self) -> impl Iterator<Item = &Verdict> {
        self.files.iter().filter(|it| it.result == Ok(Evidence::Compared))
    }
}

/// Lists the path of a file, and those that lead to it through links.
pub(super) fn aliases(path: &Path, changes: &Changes) -> Vec<PathBuf> {
    let mut aliases = vec![path.to_owned()];
    let mut at = 0;
    while at < aliases.len() && aliases.len() < MAX_ALIASES {
        for (link, target) in &changes.links {
            if !aliases[at].starts_with(link)
                && let Ok(rest) = aliases[at].strip_prefix(target)
            {
                aliases.push(Path::new(link).iter().chain(rest).collect());
            }
        }
        at += 1;
    }
    aliases
}

/// Whether a relative path is that of a document, or belongs to another tool. The lock file chooses providers.
pub(super) fn is_incidental(path: &Path) -> bool {
    let is_hidden = path.iter().any(|name| {
        name.as_encoded_bytes().starts_with(b".")
            && name != ".terraform"
            && name != ".terraform.lock.hcl"
    });
    is_hidden
        || is_document(path)
        || path.ends_with(Settings::FILE_NAME)
        || path.extension().is_some_and(|it| it == "md")
}

pub(super) fn is_variable_file(path: &str) -> bool {
    VARIABLES.iter().any(|it| path.ends_with(it))
}

/// Whether a file has code or variables, by its name.
pub(super) fn is_of_terraform(path: &str) -> bool {
    CODE.iter().chain(&VARIABLES).any(|it| path.ends_with(it))
}

/// Whether a file is one of Terraform or Terragrunt, by its name.
pub(super) fn is_own_file(path: &Path) -> bool {
    is_of_terraform(&path.slashed()) || path.extension().is_some_and(|it| it == "hcl")
}

//! Accounts for each changed file: decides whether the diff of one stack covers it, or it may have an unseen effect.
//!
//! Terraform reaches a file in four ways: it loads it as code, a function reads it, an argument names it for a
//! provider, or the user passes it as variables. A file outside the modules' directories is not an input if none
//! of these can apply. Inside them, a script may read any file, so only documents and the files of tools are not inputs.
//!
//! A *mention* is a path in the code, perhaps partly unknown, that a plan or a run may read. It is *vague* if it says
//! nothing about the file. An *alias* is a path that leads to a file, directly or through links.
//!
//! These changed files may affect a stack:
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
//! † Except for hidden files and documents. The same exception holds if the code names the directory of one of its
//! modules only as a `working_dir`, or as a word in a longer string.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_files::path::PathExt as _;
use strata_files::{Changes, Files, OldAndNew};
use strata_repository::Sides;
use strata_site::diff::{Evidence, Gap};
use strata_terraform::{
    Footprint, Mention, MentionKind, Unreached, assigned_names, declaring_files, has_module,
    is_same_code,
};

use super::gaps;
use super::paths::{
    CODE_SUFFIXES, TEST_SUFFIXES, aliases, has_extension, has_suffix, is_absent_submodule,
    is_incidental, is_terraform_file, is_variable_file,
};
use super::plan::{FileRead, Plan};
use super::side::{EvaluatedSide, all_plans};
use super::verdicts::{FileVerdict, FileVerdicts, check_json_encoding};

/// Judges the changed files for one stack, by the files that its two sides have used.
pub(crate) struct FileAccount<'a> {
    /// The plans of both sides.
    plans: Vec<&'a Plan>,
    /// The blocks and values that no difference can reach.
    unreached: &'a Unreached,
    /// The paths of the root module's directory.
    root_directories: BTreeSet<&'a Path>,
    /// The directories of the root module and its local modules.
    module_directories: BTreeSet<&'a Path>,
    mentions: BTreeSet<&'a Mention>,
    /// The names of the root module's variables.
    variables: BTreeSet<&'a str>,
    changes: &'a Changes,
    files: OldAndNew<Arc<dyn Files>>,
    /// The paths of all stacks, if this one is compared as part of a repository.
    all_stacks: Option<&'a StackPaths>,
}

/// The absolute paths of all stacks of a repository.
#[derive(Default)]
pub(crate) struct StackPaths {
    /// The directories of the root modules.
    pub roots: BTreeSet<PathBuf>,
    pub var_files: BTreeSet<PathBuf>,
    /// The directory of the tests of the site.
    pub tests: PathBuf,
}

/// Says what the comparison of a stack has found.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum FoundChanges {
    None,
    /// Only variables and locals differ, so the stack may need no plan.
    OnlyInputs,
    Planned,
}

/// A file that differs, and how the stack has used it.
struct ChangedFile<'a> {
    path: &'a str,
    aliases: Vec<PathBuf>,
    /// Whether the stack loads it as code or variables.
    is_loaded: bool,
    /// Whether a function has looked at it.
    is_looked_at: bool,
}

impl<'a> FileAccount<'a> {
    pub(crate) fn new(
        sides: &'a OldAndNew<EvaluatedSide>,
        revisions: &'a Sides,
        all_stacks: Option<&'a StackPaths>,
    ) -> Self {
        let plans: Vec<_> = all_plans(sides).collect();
        let mut root_directories = BTreeSet::new();
        let mut module_directories = BTreeSet::new();
        let mut mentions = BTreeSet::new();
        let mut variables = BTreeSet::new();
        for &plan in &plans {
            root_directories.extend(plan.root_directory.iter().map(PathBuf::as_path));
            module_directories.extend(plan.directories.iter().map(PathBuf::as_path));
            mentions.extend(&plan.review.mentions);
            variables.extend(plan.variables().map(|(name, _)| name));
        }
        Self {
            plans,
            unreached: &sides.old.plan.skipped,
            root_directories,
            module_directories,
            mentions,
            variables,
            changes: &revisions.changes,
            files: revisions.files(),
            all_stacks,
        }
    }

    /// Lists the mentions through which a function may read a changed file.
    pub(crate) fn changed_reads(&self) -> BTreeSet<&'a Mention> {
        let mut reads = BTreeSet::new();
        for file in self.changed_files() {
            for mention in self.mentions_of(&file) {
                let is_likely = file.is_looked_at || !mention.is_vague;
                if mention.kind == MentionKind::Function && is_likely {
                    reads.insert(mention);
                }
            }
        }
        reads
    }

    /// Judges each changed file.
    pub(crate) fn verdicts(&self, found: FoundChanges) -> FileVerdicts {
        let mut verdicts = FileVerdicts::default();
        for file in self.changed_files() {
            verdicts.files.push(FileVerdict {
                path: file.path.to_owned(),
                name: self.name_from_top(Path::new(file.path)),
                result: self.judge(&file, found),
                is_loaded: file.is_loaded,
                is_looked_at: file.is_looked_at,
                is_mentioned: !self.plausible_mentions(&file).is_empty(),
            });
        }
        if found != FoundChanges::None {
            self.add_absent_submodules(&mut verdicts);
        }
        if self.changes.has_working_tree {
            self.add_untracked_files(&mut verdicts);
        }
        verdicts
    }

    /// Adds a gap for each absent submodule that a function has looked into, where the change may matter to it.
    ///
    /// Its files are unknown, so a difference may have more effects than it shows.
    fn add_absent_submodules(&self, verdicts: &mut FileVerdicts) {
        for submodule in self.changes.absent.iter().map(Path::new) {
            if self.plans.iter().any(|plan| self.has_reached_reader(plan, submodule)) {
                verdicts.add_gap(Gap::SUBMODULE, self.name_from_top(submodule));
            }
        }
    }

    /// Whether a plan has looked into a submodule for something that the change may reach.
    fn has_reached_reader(&self, plan: &Plan, submodule: &Path) -> bool {
        for FileRead { paths, readers } in &plan.file_reads {
            let is_unreached =
                !readers.is_empty() && readers.iter().all(|reader| self.unreached.has(reader));
            if !is_unreached && has_path_at_or_below(paths, submodule) {
                return true;
            }
        }
        // Terragrunt does not record for which input it reads a file.
        let mut of_unit = plan.unit.iter().flat_map(|unit| &unit.looked_at);
        of_unit.any(|path| Path::new(path).starts_with(submodule))
    }

    /// Adds a gap for each untracked file that the stack uses.
    ///
    /// Both sides take such a file from the disk, where it may have been edited.
    fn add_untracked_files(&self, verdicts: &mut FileVerdicts) {
        let untracked = &self.changes.untracked;
        for plan in &self.plans {
            for path in plan.loaded.iter().chain(&plan.looked_at) {
                let is_installed =
                    path.ancestors().any(|above| above.ends_with(".terraform/modules"));
                if !is_installed
                    && !is_generated(path, plan)
                    && untracked.iter().any(|entry| path.starts_with(entry))
                {
                    verdicts.add_gap(Gap::UNTRACKED, self.name_from_top(path));
                }
            }
        }
    }

    /// Names the modules below the root that have changed code, and that it does not call.
    pub(crate) fn other_modules(&self) -> BTreeSet<String> {
        let mut names = BTreeSet::new();
        for file in self.changed_files() {
            if file.is_loaded || !has_suffix(file.path, &CODE_SUFFIXES) {
                continue;
            }
            let path = Path::new(file.path);
            if self.root_directories.iter().any(|root| path.starts_with(root))
                && !self.is_in_own_module(path)
                && !self.differs_only_in_comments(&file)
                && let Some(directory) = path.parent()
            {
                names.insert(self.name_from_top(directory));
            }
        }
        names
    }

    /// Returns the evidence that the diff covers a file, or else the gap that the file leaves.
    fn judge(&self, file: &ChangedFile<'_>, found: FoundChanges) -> Result<Evidence, Gap> {
        let is_absent = is_absent_submodule(file.path, self.changes);
        if is_absent && (file.is_loaded || file.is_looked_at) {
            return Err(Gap::SUBMODULE);
        }
        let gap = if is_absent { Gap::SUBMODULE } else { Gap::FILE };
        let mut mentions = self.plausible_mentions(file);
        if file.is_looked_at {
            // With `source = "a.zip"` beside `etag = filemd5("a.zip")`, a difference shows the change. Without one, a mention leaves a gap.
            let is_covered = found != FoundChanges::None || mentions.is_empty();
            return if is_covered { Ok(Evidence::Compared) } else { Err(gap) };
        }
        // Any string may look like a module's directory. Ignore such arguments: the diff shows this code, and asks for a plan anyway.
        if file.is_loaded && found == FoundChanges::Planned {
            mentions.retain(|mention| mention.kind != MentionKind::Argument);
        }
        if mentions.iter().any(|mention| !mention.is_vague) {
            return Err(gap);
        }
        if self.differs_only_in_comments(file) {
            return Ok(Evidence::NoInput);
        }
        if file.is_loaded {
            self.judge_loaded(file, &mentions, gap)
        } else {
            self.judge_unread(file, &mentions, gap)
        }
    }

    /// Judges a file of code or variables that the stack loads. All its `mentions` are vague.
    fn judge_loaded(
        &self,
        file: &ChangedFile<'_>,
        mentions: &[&Mention],
        gap: Gap,
    ) -> Result<Evidence, Gap> {
        if has_suffix(file.path, &[".json"]) {
            check_json_encoding(self.texts(file))?;
        }
        let directory = Path::new(file.path).parent();
        let is_in_root = directory.is_some_and(|parent| self.root_directories.contains(parent));
        // A call that was not entered may use the same child module with other arguments.
        let may_have_other_caller =
            has_module_source(mentions) && has_suffix(file.path, &CODE_SUFFIXES) && !is_in_root;
        if may_have_other_caller { Err(gap) } else { Ok(Evidence::Compared) }
    }

    /// Judges a file that the stack has neither loaded nor looked at. All its `mentions` are vague.
    fn judge_unread(
        &self,
        file: &ChangedFile<'_>,
        mentions: &[&Mention],
        gap: Gap,
    ) -> Result<Evidence, Gap> {
        if let Some(StackPaths { var_files, .. }) = self.all_stacks {
            // Ignore vague paths here, because one that is wholly unknown would name every stack.
            let is_elsewhere = !has_module_source(mentions) && !self.has_alias_in_own_module(file);
            // It is known which variable files each stack gets, and this stack did not load the file.
            if is_elsewhere || file.aliases.iter().any(|alias| var_files.contains(alias)) {
                return Ok(Evidence::NoInput);
            }
        }
        let is_example = has_extension(Path::new(file.path), &["example", "sample"]);
        if !is_example && self.may_set_variables(file) {
            return Err(gaps::VARIABLE_FILE);
        }
        if file.aliases.iter().all(|alias| self.is_incidental(alias) || self.is_test_of_site(alias))
        {
            return Ok(Evidence::NoInput);
        }
        let script_may_read =
            self.has_alias_in_own_module(file) && !has_suffix(file.path, &TEST_SUFFIXES);
        if script_may_read || !mentions.is_empty() { Err(gap) } else { Ok(Evidence::NoInput) }
    }

    fn changed_files(&self) -> impl Iterator<Item = ChangedFile<'a>> {
        self.changes.changed.iter().map(|path| {
            let aliases = aliases(Path::new(path), self.changes);
            // A changed link or submodule is above the files that were read through it.
            let is_among = |paths| aliases.iter().any(|alias| has_path_at_or_below(paths, alias));
            let is_loaded = self.plans.iter().any(|plan| is_among(&plan.loaded));
            let is_looked_at = self.plans.iter().any(|plan| is_among(&plan.looked_at));
            ChangedFile { path, aliases, is_loaded, is_looked_at }
        })
    }

    /// Lists the mentions that may stand for a file.
    fn mentions_of(&self, file: &ChangedFile<'_>) -> Vec<&'a Mention> {
        let paths: Vec<_> = file.aliases.iter().map(|alias| alias.slashed()).collect();
        let top = &self.changes.root;
        let covers_file = |mention: &&Mention| paths.iter().any(|path| mention.covers(path, top));
        self.mentions.iter().copied().filter(covers_file).collect()
    }

    /// Lists the mentions of a file, without two kinds that would put most stacks of a repository in doubt for any change.
    fn plausible_mentions(&self, file: &ChangedFile<'_>) -> Vec<&'a Mention> {
        let mut mentions = self.mentions_of(file);
        let Some(all_stacks) = self.all_stacks else { return mentions };
        // `"projects/${data.google_project.this.number}"` is not about `projects/live.tfvars`.
        if is_terraform_file(file.path) {
            mentions.retain(|mention| mention.kind != MentionKind::Argument || mention.is_exact());
        }
        // The unknown source of a module stands only for a child module, and not for the root of a stack.
        let module = self.module_around(Path::new(file.path));
        if module.is_none_or(|module| all_stacks.roots.contains(module)) {
            mentions.retain(|mention| mention.kind != MentionKind::Module);
        }
        mentions
    }

    fn differs_only_in_comments(&self, file: &ChangedFile<'_>) -> bool {
        if !has_suffix(file.path, &[".tf", ".tofu", ".tfvars", ".hcl"]) {
            return false;
        }
        let OldAndNew { old: Some(old), new: Some(new) } = self.texts(file) else { return false };
        is_same_code(&old, &new)
    }

    /// Whether the user may pass a file with `-var-file`, which takes any name.
    fn may_set_variables(&self, file: &ChangedFile<'_>) -> bool {
        let is_named_tfvars = is_variable_file(file.path);
        if is_named_tfvars && self.has_alias_in_own_module(file) {
            return true;
        }
        let is_declared = |name: &String| self.variables.contains(name.as_str());
        for text in self.texts(file).into_iter().flatten() {
            let names = assigned_names(file.path, &text);
            let fits_stack = match &names {
                Some(names) if is_named_tfvars => names.iter().any(is_declared),
                Some(names) => !names.is_empty() && names.iter().all(is_declared),
                // A file that does not parse may be encrypted, so only its name can tell.
                None => is_named_tfvars,
            };
            if fits_stack
                && !self.is_for_other_module(Path::new(file.path), &names.unwrap_or_default())
            {
                return true;
            }
        }
        false
    }

    /// Whether a file of variables is in a module that shares no code with the stack, and that declares all `names`.
    fn is_for_other_module(&self, path: &Path, names: &[String]) -> bool {
        let Some(module) = self.module_around(path) else { return false };
        if self.plans.iter().any(|plan| has_path_at_or_below(&plan.loaded, module)) {
            return false;
        }
        self.files.iter().any(|files| {
            let declared = declaring_files(&**files, &module.slashed());
            names.iter().all(|name| declared.contains_key(&format!("variable.{name}")))
        })
    }

    fn has_alias_in_own_module(&self, file: &ChangedFile<'_>) -> bool {
        file.aliases.iter().any(|alias| self.is_in_own_module(alias))
    }

    /// Whether the nearest module around a path belongs to the stack. The modules in its `.terraform` do too.
    fn is_in_own_module(&self, path: &Path) -> bool {
        let path = path.ancestors().find(|above| above.ends_with(".terraform")).unwrap_or(path);
        self.module_around(path).is_some_and(|module| self.module_directories.contains(module))
    }

    /// Finds the nearest directory above a path that is a module or a unit in either revision.
    fn module_around<'p>(&self, path: &'p Path) -> Option<&'p Path> {
        for directory in path.ancestors().skip(1) {
            if !directory.starts_with(&self.changes.root) {
                break;
            }
            let unit_file = directory.join("terragrunt.hcl");
            for files in &self.files {
                if has_module(&**files, &directory.slashed()) || files.exists(&unit_file.slashed())
                {
                    return Some(directory);
                }
            }
        }
        None
    }

    /// Whether a file is a document or belongs to another tool.
    ///
    /// A hidden directory that holds one of the stack's modules is no sign of another tool. So only the part of
    /// the path below such directories counts.
    fn is_incidental(&self, path: &Path) -> bool {
        for above in path.ancestors() {
            if self.module_directories.iter().any(|module| module.starts_with(above)) {
                return is_incidental(path.strip_prefix(above).unwrap_or(path));
            }
        }
        is_incidental(path)
    }

    fn is_test_of_site(&self, path: &Path) -> bool {
        self.all_stacks.is_some_and(|stacks| path.starts_with(&stacks.tests))
            && has_extension(path, &["yaml", "yml"])
    }

    /// Reads a file in both revisions. A side has no text if it lacks the file, or if the file is very large.
    fn texts(&self, file: &ChangedFile<'_>) -> OldAndNew<Option<String>> {
        let limit = if is_variable_file(file.path) { u64::MAX } else { 1 << 20 };
        self.files.as_ref().map(|files| {
            let contents = files.read(file.path, limit).ok()??;
            Some(String::from_utf8_lossy(&contents).into_owned())
        })
    }

    fn name_from_top(&self, path: &Path) -> String {
        path.strip_prefix(&self.changes.root).unwrap_or(path).slashed().into_owned()
    }
}

/// Whether `terragrunt.stack.hcl` makes a path. Strata reads its original instead of any copy on the disk.
fn is_generated(path: &Path, plan: &Plan) -> bool {
    let Some(Footprint { generation: Some(_), directory, .. }) = &plan.unit else { return false };
    path.iter().any(|name| name == ".terragrunt-stack")
        || (path.starts_with(directory) && path.ends_with("terragrunt.hcl"))
}

/// Whether one of the mentions is the `source` of a module that Strata cannot enter.
fn has_module_source(mentions: &[&Mention]) -> bool {
    mentions.iter().any(|mention| mention.kind == MentionKind::Module)
}

fn has_path_at_or_below(paths: &BTreeSet<PathBuf>, start: &Path) -> bool {
    // The paths below a directory come directly after it in the set.
    let Some(first) = paths.range(start.to_owned()..).next() else { return false };
    first.starts_with(start)
}

//! `strata diff` for a Terraform module: between two files of variables, or two revisions.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_edit::convert::Dialect;
use strata_files::Disk;
use strata_files::path::PathExt as _;
use strata_site::State;
use strata_site::diff::{Change, Diff, Gap, Gaps};
use strata_site::secrets::Publication;
use strata_terraform::{Doubt, Item, ItemKind, doubts, has_module};
use strata_value::{Key, Map, Value};
use strata_workspace::{Settings, Sides, Workspace, real};

use super::Args;
use crate::changes::Changes;
use crate::evaluation::Plan;
use crate::global::Global;
use crate::input;
use crate::output::brief::first_of;
use crate::output::exact_numbers;
use crate::report::{Failure, Report, Status};

/// A site that has a directory of Terraform files stays a site, unless an option says otherwise.
pub(super) fn is_meant(args: &Args, workspace: &Workspace) -> bool {
    let has_variables = |name: &String| Dialect::of_file(name) == Some(Dialect::Variables);
    args.module.is_some()
        || args.module_options.is_given()
        || args.between.iter().any(has_variables)
        || !workspace.has_site() && has_module(&Disk::unconfined(), ".")
}

/// Both sides, which share their sources.
struct Pair {
    plans: [Plan; 2],
    names: [String; 2],
    gaps: Gaps,
    /// Whether a file that a function has looked at differs.
    has_other_files: bool,
    /// The files of the modules that differ.
    changed_code: BTreeSet<String>,
}

pub(super) fn run(
    args: &Args,
    site: &Settings,
    global: Global,
    report: &Report,
) -> Result<Status, Failure> {
    let sources = Arc::<SourceMap>::default();
    let directory = args.module.as_deref().unwrap_or(Path::new("."));
    let pair = match &args.between[..] {
        [old, new] => Pair::of_variables([old, new], directory, args, &sources),
        _ => Pair::of_revisions(directory, args, &sources),
    };
    let pair = match pair {
        Ok(pair) => pair,
        Err(errors) => return Ok(report.errors(&errors, &sources)),
    };
    let mut messages = pair.plans[1].warnings.clone();
    let mut diff = pair.compare(args, &sources, &mut messages);
    pair.hide(&mut diff, site);
    report.list_files(global.verbose, &sources);
    let [old, new] = &pair.names;
    let mut notes = diff.notes();
    if diff.is_empty() && !pair.changed_code.is_empty() {
        notes.push(no_effect(&pair.changed_code));
    }
    let changes = Changes { diff: &diff, names: &[new], pair: Some([old, new]), notes };
    let status = changes.print(args.format, global, report)?;
    report.show(&messages, &sources);
    Ok(status)
}

impl Pair {
    fn of_variables(
        names: [&String; 2],
        directory: &Path,
        args: &Args,
        sources: &Arc<SourceMap>,
    ) -> Result<Self, Diagnostics> {
        let [old, new] = names.map(|name| {
            let options = args.module_options.with_file(Path::new(name));
            Plan::of(directory, None, &options, Map::default(), sources)
        });
        Ok(Self {
            plans: [old?, new?],
            names: names.map(String::clone),
            gaps: Gaps::new(),
            has_other_files: false,
            changed_code: BTreeSet::new(),
        })
    }

    fn of_revisions(
        directory: &Path,
        args: &Args,
        sources: &Arc<SourceMap>,
    ) -> Result<Self, Diagnostics> {
        let sides = Sides::open(directory, &args.revisions, args.staged)?;
        let is_in = sides.files().map(|files| has_module(&*files, &directory.slashed()));
        let [old, new] = [0, 1].map(|side| {
            // A module that is new or gone is empty on the other side.
            if !is_in[side] && is_in[1 - side] {
                return Ok(Plan::default());
            }
            let files = Some(Arc::clone(&sides.files()[side]));
            Plan::of(directory, files, &args.module_options, Map::default(), sources)
        });
        sides.check()?;
        let mut pair = Self {
            plans: [old?, new?],
            names: sides.names.clone(),
            gaps: Gaps::new(),
            has_other_files: false,
            changed_code: BTreeSet::new(),
        };
        pair.account_for(&sides.changes, sources);
        Ok(pair)
    }

    /// Names the changed files that the evaluation has not seen, and those whose changes git cannot see.
    fn account_for(&mut self, changes: &strata_files::Changes, sources: &SourceMap) {
        let looked_at: Vec<_> = self.plans.iter().flat_map(|it| &it.looked_at).map(real).collect();
        let directories: Vec<_> =
            self.plans.iter().flat_map(|it| &it.directories).map(real).collect();
        let read: BTreeSet<_> = sources.names().iter().map(real).collect();
        let name = |path: &Path| input::name(path.strip_prefix(&changes.root).unwrap_or(path));
        let mut add = |gap: Gap, path: &Path| {
            self.gaps.entry(gap).or_default().insert(name(path));
        };
        for path in changes.changed.iter().map(Path::new) {
            self.has_other_files |= looked_at.iter().any(|it| path.starts_with(it));
            let Some(inside) = directories.iter().find_map(|it| path.strip_prefix(it).ok()) else {
                continue;
            };
            match Dialect::of_file(&path.slashed()) {
                _ if read.contains(path) => {
                    self.changed_code.insert(name(path));
                }
                _ if looked_at.iter().any(|it| it == path) => {}
                Some(Dialect::Variables) => add(Gap::VariableFile, path),
                // An argument may name such a file, as that of an archive does.
                None if !is_incidental(inside) => add(Gap::File, path),
                _ => {}
            }
        }
        if changes.has_working_tree {
            let is_untracked =
                |path: &&PathBuf| changes.untracked.iter().any(|it| path.starts_with(it));
            read.iter()
                .chain(&looked_at)
                .filter(is_untracked)
                .for_each(|path| add(Gap::Untracked, path));
        }
    }

    /// `errors` get those that keep an item from being compared.
    fn compare(&self, args: &Args, sources: &SourceMap, errors: &mut Diagnostics) -> Diff {
        let [old, new] = self.plans.each_ref().map(|plan| by_address(&plan.items));
        let mut all_doubts: BTreeMap<String, Vec<Doubt>> = BTreeMap::new();
        for doubt in doubts(&self.plans[0].items, &self.plans[1].items, self.has_other_files) {
            all_doubts.entry(doubt.address.clone()).or_default().push(doubt);
        }
        let removed = self.plans[0].items.iter().filter(|it| !new.contains_key(&*it.address));
        let mut changes = Vec::new();
        let mut unknown = BTreeSet::new();
        for item in self.plans[1].items.iter().chain(removed).filter(|it| args.wants(&it.address)) {
            let sides = [old.get(&*item.address).copied(), new.get(&*item.address).copied()];
            if let [Some(Item { value: Err(_), .. }), Some(Item { value: Err(more), .. })] = sides {
                unknown.insert(item.address.clone());
                more.iter().for_each(|error| errors.push_once(error.clone()));
            }
            if sides.iter().any(Option::is_none)
                && (fails_around(&old, item) || fails_around(&new, item))
            {
                continue;
            }
            let states = sides.map(|item| state(item, sources));
            let mut own = Change::between(&item.address, states.each_ref(), [sources; 2]);
            if item.kind == ItemKind::Text {
                own.iter_mut().for_each(without_values);
            }
            if own.is_empty() && item.kind == ItemKind::Value {
                own.extend(of_sensitivity(&item.address, &states, sources));
            }
            for doubt in all_doubts.get(&item.address).into_iter().flatten() {
                let path = format!("{}.{}", item.address, doubt.path);
                let path = if doubt.path.is_empty() { &item.address } else { &path };
                if own.iter().all(|it| it.edit.path != *path) {
                    own.extend(of_doubt(doubt, path, &states[1], sources));
                }
            }
            changes.extend(own);
        }
        let mut diff = Diff::of_changes(changes);
        diff.unknown = unknown;
        diff.gaps = self.gaps.clone();
        diff
    }

    /// Only a provider knows which arguments are secrets. So here, names such as `password` count in any format.
    fn hide(&self, diff: &mut Diff, site: &Settings) {
        let mut publication = Publication::new(site.secret_names());
        for plan in &self.plans {
            let values = plan
                .items
                .iter()
                .filter_map(|it| Some((Key::new(&it.address), it.value.clone().ok()?)));
            publication.add_resources(&values.collect());
        }
        publication.hide(diff);
    }
}

fn no_effect(files: &BTreeSet<String>) -> Diagnostic {
    let message = format!("the changes in {} have no effect with these variables", first_of(files));
    Diagnostic::info("diff-unread", message)
        .note("a block without instances, as with `count = 0`, has nothing to compare")
        .hint("to try other variables, pass `--var-file FILE`")
}

fn by_address(items: &[Item]) -> BTreeMap<&str, &Item> {
    items.iter().map(|item| (item.address.as_str(), item)).collect()
}

/// Whether an item belongs to a block whose instances fail on a side. It is then neither new nor gone.
fn fails_around(side: &BTreeMap<&str, &Item>, item: &Item) -> bool {
    let mut starts = item.address.match_indices(['[', '.']).map(|(at, _)| &item.address[..at]);
    starts.any(|start| side.get(start).is_some_and(|it| it.value.is_err()))
}

fn state(item: Option<&Item>, sources: &SourceMap) -> State {
    match item.map(|item| (item, &item.value)) {
        Some((item, Ok(value))) => {
            State::Value(exact_numbers(&Plan::with_placeholders(item, value)))
        }
        Some((_, Err(errors))) => State::failed(errors, sources),
        None => State::Missing,
    }
}

/// Returns a change without values, at the place of the unknown value.
fn of_doubt(doubt: &Doubt, path: &str, new: &State, sources: &SourceMap) -> Option<Change> {
    let whole = new.value()?;
    // A path into a secret would show its shape.
    let (path, part) = doubt.path.get(whole).map_or((&*doubt.address, whole), |part| (path, part));
    let states = [Value::NULL, Value::int(0).at(part.origin())].map(State::Value);
    let mut change = Change::between(&doubt.address, states.each_ref(), [sources; 2]).pop()?;
    without_values(&mut change);
    path.clone_into(&mut change.edit.path);
    change.edit.doubt = Some(doubt.reason.clone());
    Some(change)
}

/// A value that stops being sensitive appears in plans and logs.
fn of_sensitivity(address: &str, states: &[State; 2], sources: &SourceMap) -> Option<Change> {
    let values = [states[0].value()?, states[1].value()?];
    let flags =
        values.map(|value| State::Value(Value::bool(value.contains_marks()).at(value.origin())));
    let mut change = Change::between(address, flags.each_ref(), [sources; 2]).pop()?;
    change.edit.path = format!("{address}.sensitive");
    Some(change)
}

fn without_values(change: &mut Change) {
    change.edit.old = State::Missing;
    change.edit.new = State::Missing;
}

/// Whether a file in a module's directory is a document, or belongs to a tool. The lock file chooses providers.
fn is_incidental(path: &Path) -> bool {
    let is_hidden = path.iter().any(|name| name.as_encoded_bytes().starts_with(b"."));
    path.extension().is_some_and(|it| it == "md")
        || is_hidden && !path.ends_with(".terraform.lock.hcl")
}

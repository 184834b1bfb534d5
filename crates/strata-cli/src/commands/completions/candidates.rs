//! The values that arguments can have, including those from the site.
//!
//! Errors mean no candidates, because a message would garble the prompt.

use std::collections::HashSet;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use clap::{ArgMatches, CommandFactory as _, Parser};
use clap_complete::{ArgValueCandidates, CompletionCandidate};
use strata_diagnostics::{Diagnostics, SourceMap, messages};
use strata_hiera::LookupKey;
use strata_kind_puppet::repository::PuppetSite;
use strata_site::AnyFleet;
use strata_site::lint::Rule;
use strata_site::paths::parts_of;
use strata_value::Value;
use strata_workspace::{Sites, Workspace, load_settings};

use crate::directories;
use crate::fleet::FleetOptions;

/// The words before the cursor. `clap_complete` does not pass them on.
static CONTEXT: OnceLock<Vec<String>> = OnceLock::new();

/// The word at the cursor.
static WORD: OnceLock<String> = OnceLock::new();

pub(super) fn set_context(words: &[String], word: &str) {
    WORD.get_or_init(|| word.to_owned());
    CONTEXT.get_or_init(|| words.to_vec());
    if let Some(directory) = typed().and_then(|typed| values(&typed, "working_directory").pop()) {
        // If it does not exist, the command itself will say so.
        let _ = directories::enter(Path::new(&directory));
    }
}

/// The root keys of the selected hosts.
pub(crate) fn keys() -> ArgValueCandidates {
    from_site(|workspace| Ok(fleet_of(workspace)?.keys().into_iter().map(str::to_owned).collect()))
}

/// The paths of the selected hosts' values, up to the end of the step at the cursor.
pub(crate) fn paths() -> ArgValueCandidates {
    from_site(|workspace| {
        let word = WORD.get().map_or("", String::as_str);
        let fleet = fleet_of(workspace)?;
        let mut paths = Vec::new();
        for key in fleet.keys() {
            let mut path = fleet.path_of_key(key);
            // A variable of a stack needs no `var`.
            if path.strip_prefix("var.") == Some(key)
                && !word.is_empty()
                && !path.starts_with(word)
                && !word.starts_with("var.")
            {
                key.clone_into(&mut path);
            }
            if is_inside(word, &path) {
                for row in fleet.rows(&LookupKey::root_only(key), None, None)? {
                    row.state
                        .value()
                        .into_iter()
                        .for_each(|value| add_parts(&mut paths, &path, value, word));
                }
            } else {
                paths.push(path);
            }
        }
        // Paths are printed with single quotes, but a user may have started with double ones.
        if word.contains('"') {
            for path in paths.iter_mut().filter(|path| !path.contains(['"', '\\'])) {
                *path = path.replace('\'', "\"");
            }
        }
        Ok(paths)
    })
}

/// Adds the paths of a value's parts, and enters the one that the word goes on with.
fn add_parts(paths: &mut Vec<String>, outer: &str, value: &Value, word: &str) {
    for (name, part) in parts_of(value) {
        let path = name.after(outer);
        if is_inside(word, &path) {
            add_parts(paths, &path, part, word);
        } else {
            paths.push(path);
        }
    }
}

fn is_inside(word: &str, path: &str) -> bool {
    let word = word.replace('"', "'");
    word.strip_prefix(&path.replace('"', "'")).is_some_and(|rest| rest.starts_with(['.', '[']))
}

fn fleet_of(workspace: &Workspace) -> Result<Arc<dyn AnyFleet>, Diagnostics> {
    if let Ok(tree) = PuppetSite::of(workspace) {
        Ok(tree.fleet_or_stand_in()?)
    } else {
        workspace.fleet()
    }
}

pub(crate) fn hosts() -> ArgValueCandidates {
    from_site(|workspace| workspace.host_names())
}

pub(crate) fn environments() -> ArgValueCandidates {
    from_site(|workspace| Ok(workspace.kind().environments(workspace)))
}

pub(crate) fn strategies() -> ArgValueCandidates {
    ArgValueCandidates::new(|| {
        ["first", "unique", "hash", "deep", "code"].map(CompletionCandidate::new).into()
    })
}

pub(crate) fn rules() -> ArgValueCandidates {
    ArgValueCandidates::new(|| Rule::ALL.iter().map(|rule| rule.name().into()).collect())
}

pub(crate) fn codes() -> ArgValueCandidates {
    let described =
        |page: messages::Page| CompletionCandidate::new(page.code).help(Some(page.title.into()));
    ArgValueCandidates::new(move || messages::pages().map(|page| described(*page)).collect())
}

pub(crate) fn commands() -> ArgValueCandidates {
    ArgValueCandidates::new(|| {
        crate::Cli::command().get_subcommands().map(|it| it.get_name().into()).collect()
    })
}

fn from_site(list: fn(&Workspace) -> Result<Vec<String>, Diagnostics>) -> ArgValueCandidates {
    ArgValueCandidates::new(move || {
        let sites = sites().map_or_default(|it| it.selected);
        let mut names: Vec<_> = sites.iter().flat_map(list).flatten().collect();
        let mut seen = HashSet::new();
        names.retain(|name| seen.insert(name.clone()));
        names.into_iter().map(CompletionCandidate::new).collect()
    })
}

/// The options that describe the site, whichever command has them.
#[derive(Parser)]
#[command(no_binary_name = true, args_override_self = true)]
struct Typed {
    #[command(flatten)]
    options: FleetOptions,
}

fn typed() -> Option<ArgMatches> {
    crate::Cli::command().ignore_errors(true).try_get_matches_from(CONTEXT.get()?).ok()
}

fn sites() -> Option<Sites> {
    let matches = typed()?;
    let (_, matches) = matches.subcommand()?;
    let typed = Typed::command();
    let same =
        typed.get_arguments().filter_map(|arg| Some((arg.get_id().as_str(), arg.get_long()?)));
    let mut words = Vec::new();
    for (id, long) in same.chain([("hosts", "facts"), ("host_facts", "facts")]) {
        for value in values(matches, id) {
            words.push([format!("--{long}=").into(), value].into_iter().collect::<OsString>());
        }
    }
    let options = Typed::try_parse_from(words).ok()?.options;
    Sites::find(&load_settings(Path::new(""), &SourceMap::default()).ok()?, &options.plain().ok()?)
        .ok()
}

fn values(matches: &ArgMatches, id: &str) -> Vec<OsString> {
    // The same id is a switch in other commands.
    if matches.try_get_one::<bool>(id).is_ok() {
        return Vec::new();
    }
    let expanded = |value: &Path| match value.strip_prefix("~").ok().zip(directories::home()) {
        Some((rest, home)) => home.join(rest),
        None => value.to_owned(),
    };
    let values = matches.try_get_raw(id).into_iter().flatten().flatten();
    // Reading standard input would wait for the user.
    values
        .filter(|value| *value != "-")
        .map(Path::new)
        .map(expanded)
        .map(PathBuf::into_os_string)
        .collect()
}

//! Finds the variables that the `extra_arguments` blocks of a unit pass to Terraform.
//!
//! A block can pass them with `-var` and `-var-file` in `arguments`, with `required_var_files` and
//! `optional_var_files`, and as `TF_VAR_…` in `env_vars`.

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_files::Files;
use strata_value::{Key, Map, Value};

use super::evaluate::Config;
use super::frame::pattern_of;
use super::session::Session;
use super::{entries_of, resolved};
use crate::arguments::{self, Setting};
use crate::review::ANY;
use crate::traces::Traces;
use crate::variable_files::variable_file;
use crate::{Footprint, Host as _, Input, MentionKind};

/// An option of `extra_arguments` that sets variables.
pub(crate) enum Argument {
    Known(Input),
    /// The variable with this name may have this unknown value. Without a name, any variable may.
    Unknown(Option<String>, Value),
}

/// A `-var` or `-var-file` option as the unit writes it.
struct WrittenOption {
    /// The argument of the option, in which [`ANY`] stands for the unknown parts.
    setting: Setting,
    /// Whether the file may be missing.
    is_optional: bool,
    /// The list that the option is in. An unknown option gets its trace from it.
    list: Value,
}

/// Lists the options that set variables, and reads the files that they name. The last one wins.
///
/// A relative path starts in `module`.
pub(super) fn read(
    config: &Config,
    footprint: &Footprint,
    files: &dyn Files,
    module: &str,
    sources: &SourceMap,
    traces: &mut Traces,
) -> Result<Vec<Argument>, Diagnostics> {
    let mut arguments = Vec::new();
    for WrittenOption { setting, is_optional, list } in written_options(config) {
        let argument = match &setting {
            Setting::File(name)
                if name.contains(ANY) || footprint.ignored_var_files.contains(name) =>
            {
                Argument::Unknown(None, traces.joined(&[&list]))
            }
            Setting::File(name) => {
                let path = resolved(module, name);
                if (is_optional || footprint.is_tolerant) && !files.exists(&path) {
                    continue;
                }
                Argument::Known(Input::File(variable_file(files, &path, sources)?))
            }
            Setting::Variable(assignment) if assignment.contains(ANY) => {
                let name = assignment.split_once('=').map(|(name, _)| name.to_owned());
                Argument::Unknown(name, traces.joined(&[&list]))
            }
            Setting::Variable(assignment) => {
                let (name, value) = assignment.split_once('=').unwrap_or((assignment, ""));
                let value = sources.add_private(format!("-var {name}"), value.into());
                Argument::Known(Input::Variable(name.to_owned(), value))
            }
        };
        arguments.push(argument);
    }
    // An `env_vars` that is unknown as a whole may set any variable.
    for env_vars in all_env_vars(config) {
        if !env_vars.is_known() {
            arguments.push(Argument::Unknown(None, env_vars.clone()));
        }
    }
    Ok(arguments)
}

/// Returns the variables that `env_vars` sets, without the prefix `TF_VAR_`.
pub(super) fn environment(config: &Config) -> Map {
    let mut variables = Vec::new();
    for env_vars in all_env_vars(config) {
        for entry in entries_of(Some(env_vars)) {
            if let Some(name) = entry.key.as_str()
                && let Some(variable) = name.strip_prefix("TF_VAR_")
            {
                variables.push((Key::new(variable), entry.value.clone()));
            }
        }
    }
    Map::from_iter(variables)
}

/// Notes the files that the options name in the footprint of the unit.
pub(super) fn note_variable_files(config: &Config, session: &Session) {
    let start = &session.unit_directory;
    for option in written_options(config) {
        let Setting::File(name) = option.setting else { continue };
        if !option.is_optional && session.machine.is_unavailable(&resolved(start, &name)) {
            session.notes().footprint.ignored_var_files.insert(name.clone());
        }
        if name.contains(ANY) {
            session.may_read_unseen(MentionKind::Function, start, &name);
        } else {
            session.look_at(&resolved(start, &name));
        }
    }
}

fn all_env_vars(config: &Config) -> impl Iterator<Item = &Value> {
    blocks_for_plan(config).filter_map(|block| block.member("env_vars"))
}

/// Lists the `extra_arguments` blocks that a plan or its apply may get.
fn blocks_for_plan(config: &Config) -> impl Iterator<Item = &Value> {
    config.terraform_blocks("extra_arguments").filter(|block| {
        let Some(commands) = block.member("commands").and_then(Value::as_seq) else { return true };
        commands.iter().any(may_be_plan_or_apply)
    })
}

fn may_be_plan_or_apply(command: &Value) -> bool {
    matches!(command.as_str(), Some("plan" | "apply") | None)
}

/// Lists the options in the order in which Terraform gets them, so the last one wins.
fn written_options(config: &Config) -> Vec<WrittenOption> {
    let mut options = Vec::new();
    for block in blocks_for_plan(config) {
        for attribute in ["arguments", "required_var_files", "optional_var_files"] {
            let Some(list) = block.member(attribute) else { continue };
            let is_optional = attribute == "optional_var_files";
            for setting in settings_in_list(attribute, list) {
                options.push(WrittenOption { setting, is_optional, list: list.clone() });
            }
        }
    }
    options
}

fn settings_in_list(attribute: &str, list: &Value) -> Vec<Setting> {
    let (list, _) = list.unmark();
    // A list that is unknown may name any file.
    let Some(elements) = list.as_seq() else { return vec![Setting::File(ANY.to_string())] };
    let words = elements.iter().filter_map(pattern_of);
    if attribute == "arguments" {
        arguments::settings(words.collect()).unwrap_or_default()
    } else {
        words.map(Setting::File).collect()
    }
}

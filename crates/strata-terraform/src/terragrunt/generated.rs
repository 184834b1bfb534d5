//! Evaluates a unit that a stack file generates.
//!
//! If Strata cannot read the template, a *stand-in* takes its place: a unit with unread code, whose inputs are
//! the `values`. A stack whose components Strata cannot list gets one stand-in for all of them.

use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_files::Files as _;
use strata_value::{Key, Step, Value};

use super::evaluate::{self, Config};
use super::merge::{Merger, PartialObject, Strategy};
use super::parsed::UnitKey;
use super::session::Session;
use super::stack_file::{Component, ComponentState, Expansion};
use super::{Footprint, ModuleOfUnit, Unit, autoinclude, dependency, resolved};
use crate::review::ANY;
use crate::stacks::Checkout;
use crate::{Mention, MentionKind, RemoteCall};

/// Says how `terragrunt.stack.hcl` generates a unit.
#[derive(Clone, Debug)]
pub struct Generation {
    /// The directory of the outermost stack file, from the top of the repository.
    pub stack_directory: String,
    /// The absolute path of the directory that Terragrunt copies, if the repository has it.
    pub template: Option<String>,
    /// Whether the unit stands for all units of a stack, because Strata cannot list them.
    pub is_whole_stack: bool,
    /// The calls of its remote template, and of the remote stacks around it.
    pub calls: Vec<RemoteCall>,
}

impl Footprint {
    /// Whether the unit comes from a template that is not fetched.
    pub fn lacks_remote_template(&self) -> bool {
        let mut calls = self.generation.iter().flat_map(|generation| &generation.calls);
        calls.any(|call| call.read.is_none())
    }
}

impl Unit {
    /// Evaluates the component in the directory of `key`.
    pub(super) fn of_component(
        checkout: &Checkout,
        key: &UnitKey,
        expansion: &Expansion,
        component: &Component,
    ) -> Self {
        let copies = Some(Arc::clone(&expansion.copies));
        let session = Session::new(checkout, key, copies, (*component.notes).clone());
        let is_read = key.reads_template && matches!(component.state, ComponentState::Read);
        let mut unit = if is_read && !component.is_stack {
            Self::evaluate(&session)
        } else {
            Self::stand_in(&session, component)
        };
        if !key.reads_template {
            unit.copies = None;
        }
        let mut calls = component.outer_calls.clone();
        if let Some(mut call) = component.call.clone() {
            if !key.reads_template {
                call.read = None;
            }
            calls.push(call);
        }
        unit.footprint.generation = Some(Generation {
            stack_directory: expansion.directory.clone(),
            template: component.template.clone(),
            is_whole_stack: component.is_stack,
            calls,
        });
        unit.template_source.clone_from(&component.source);
        unit
    }

    fn stand_in(session: &Arc<Session>, component: &Component) -> Self {
        let directory = &session.unit_directory;
        let mut module = ModuleOfUnit::Unknown;
        session.may_read_unseen(MentionKind::Function, directory, &ANY.to_string());
        if let ComponentState::Missing(file) = &component.state {
            module = ModuleOfUnit::Local(file.clone());
        } else if component.call.is_none() {
            // Any directory of the repository may be a template, or the module of one.
            session.may_read_unseen(MentionKind::Function, directory, &format!("{ANY}.hcl"));
            session.may_read_unseen(MentionKind::Module, directory, &ANY.to_string());
        }
        let config = match &component.state {
            ComponentState::Fails(errors) => Err(errors.clone()),
            _ => config_of_values(session, component),
        };
        let mut unit = Self::finish(session, component.file.clone(), config, module);
        // A remote template gets the paths of its dependencies and of a local module as values.
        for path in unit.paths_in_inputs(&session.machine.top) {
            let module = Mention::of_pattern(MentionKind::Module, &format!("{path}/{ANY}"));
            unit.footprint.unseen.insert(module);
            unit.footprint.outputs.insert((path, None));
        }
        unit
    }
}

fn config_of_values(session: &Arc<Session>, component: &Component) -> Result<Config, Diagnostics> {
    let mut config = Config::default();
    if component.call.is_some() && !component.is_stack {
        config = nearest_root(session).unwrap_or_default();
    }
    let values = PartialObject::of(&component.values).unwrap_or_default();
    if let Ok(file) = &component.file {
        config.layers.push((Arc::clone(&file.source), values.known.clone()));
    }
    config.inputs = Merger { strategy: Strategy::Shallow, traces: &mut session.notes().traces }
        .inputs(&config.inputs, &values)?;
    let directory = &session.unit_directory;
    if !component.is_stack
        && let Some(mut frame) = autoinclude::frame(session, directory)?
    {
        let blocks = frame.blocks(&frame.file.dependencies)?;
        // The template may have further dependencies.
        let own = dependency::variable(session, &blocks);
        let is_own = |name: Option<Key>| name.is_none_or(|it| own.step(Step::Key(it)).is_some());
        let mut reads = frame.file.references().filter(|it| it.root == Key::new("dependency"));
        let has_all = reads.all(|reference| is_own(reference.name(0)));
        drop(reads);
        frame.define("dependency", if has_all { own } else { Value::dynamic() });
        dependency::note_outputs(&frame, &blocks, directory);
        config = evaluate::under_autoinclude(config, &frame)?;
        // It may also read any output of these.
        for dependency in dependency::unmocked(&blocks, directory) {
            session.notes().footprint.outputs.insert((dependency.directory, None));
        }
    }
    Ok(Config { has_unknown_include: true, ..config })
}

/// Evaluates the nearest `root.hcl` above a unit, because by convention a template includes that.
///
/// Returns `None` if that fails, because the template may not include it after all.
fn nearest_root(session: &Arc<Session>) -> Option<Config> {
    let above = session.directories_above(&session.unit_directory);
    let path = above.map(|it| resolved(it, "root.hcl")).find(|path| session.exists(path))?;
    evaluate::config_of_include(session, &path).ok()
}

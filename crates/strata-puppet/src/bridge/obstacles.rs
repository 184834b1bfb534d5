//! Makes the opaque values for Ruby that has met an obstacle.

use std::sync::Arc;

use strata_ruby::syntax::{Kind, Node};
use strata_ruby::{Cause, Obstacle, Program, Skipped};
use strata_value::Key;

use super::{Data, Session};
use crate::functions::mentions::{Mentions, Reach};
use crate::opaque;

/// A template or a call that has not run to its end. Its [mentions](Mentions) must stand for the rest.
pub(crate) struct Unfinished {
    /// An opaque value with the reason.
    pub cause: Data,
    /// What it may have read besides its mentions, such as the values that it has overwritten since.
    pub inputs: Vec<Data>,
}

impl Session<'_, '_> {
    pub(super) fn cause_of(&self, obstacle: &Obstacle) -> Data {
        let environment = self.evaluator.environment;
        let address = obstacle.place.address().unwrap_or(self.span.start);
        let place = || match environment.sources.file_at(address) {
            Some(file) => format!(
                "{}:{}",
                environment.short_name(file.name()),
                file.line_at(address - file.base())
            ),
            None => "Ruby".to_owned(),
        };
        let reason = |place: &str| match &obstacle.cause {
            Cause::Outside(construct) => format!("{construct} at {place} needs the Puppet server"),
            Cause::Unsupported(construct) => {
                format!("Strata does not support {construct} at {place}")
            }
            Cause::Input(_) => format!("Strata cannot run {place}"),
        };
        match &obstacle.cause {
            Cause::Input(data) => data.clone(),
            _ => opaque::placed(&reason(&place()), &reason("")),
        }
    }

    /// Returns the value of skipped code, or `None` if that may do more than a value can say.
    pub(super) fn opaque_part(&mut self, skipped: &Skipped<'_>) -> Option<Data> {
        let mut inputs =
            vec![self.cause_of(skipped.obstacle), Data::int(skipped.digest.cast_signed())];
        let mut reached = None;
        if let Some((program, node)) = skipped.code {
            let is_input = matches!(skipped.obstacle.cause, Cause::Input(_));
            if !is_input && self.template.is_none() {
                return None;
            }
            if !is_input || may_reach_out(node) {
                let mut reach = self.reach_of(program, node)?;
                inputs.append(&mut reach.inputs);
                reached = Some(reach);
            }
        }
        // The outside has a state, and so has an object from there, such as a `StringScanner`.
        inputs.extend(self.identity.clone());
        self.ruby
            .spend(80 + inputs.iter().map(|it| it.content_len() as usize / 2).sum::<usize>())
            .ok()?;
        let part = opaque::derived("part of Ruby", &Vec::from_iter(&inputs));
        let part =
            self.evaluator.provenance.computed(part, self.span, inputs.iter().map(Data::origin));
        if reached.is_some() || self.identity.is_some() {
            self.identity = Some(part.clone().at(strata_value::Origin::NONE));
        }
        if let Some(reach) = reached {
            self.evaluator.add_blind_spots(&reach, &part, self.span);
            if reach.visited.iter().any(|it| it.may_raise) {
                self.evaluator.log.checks.push(part.clone());
            }
        }
        Some(part)
    }

    fn reach_of(&mut self, program: &Program, node: &Node) -> Option<Reach> {
        let read = || Arc::new(Mentions::of_node(program, node));
        let [start, end] = [node.span.start, node.span.end].map(|it| program.place(it));
        // All nodes of computed code have one place.
        let mentions = if start == end {
            self.ruby.spend(program.text.len() / 4).ok()?;
            read()
        } else {
            let id = format!("node\0{start:?} {end:?} {:?}", std::mem::discriminant(&node.kind));
            self.evaluator.environment.mentions.get(Key::new(&id), read)
        };
        // A file that a function reads may be named by its arguments, which only the whole call notes.
        if mentions.has_effects() || self.template.is_none() && !mentions.disk_reads.is_empty() {
            return None;
        }
        self.publish_changes().ok()?;
        let mut reach = self.evaluator.reach(&mentions).ok()?;
        let has_effects = |it: &Arc<Mentions>| {
            it.may_declare_code
                || it.may_change_catalog
                || it.may_set
                || it.changes_arguments
                || !it.changed.is_empty()
        };
        if reach.visited.iter().any(has_effects) {
            return None;
        }
        // A function may read the top scope, where a name can mean another variable.
        if self.template.is_none() && !mentions.variables.is_empty() {
            reach.inputs.push(self.evaluator.whole_scope());
        }
        Some(reach)
    }
}

/// Whether code uses more than its variables. Those of skipped code hold only plain data.
fn may_reach_out(node: &Node) -> bool {
    node.descendants().any(|it| match &it.kind {
        Kind::Call(call) => call.receiver.is_none(),
        Kind::Constant { .. } => true,
        _ => false,
    })
}

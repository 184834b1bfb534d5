//! Finds the blocks and values of a root module for which a function may read a file.

use strata_eval::Scope;

use super::spellings::{Memo, Speller};
use super::{Mention, MentionKind};
use crate::declarations::Declarations;
use crate::run::Run;
use crate::state::{Place, State};
use crate::{Expression, Module};

impl Module {
    /// Lists each path that a function may read, with the address in the root that it is for, such as `local.policy`.
    ///
    /// All that a child module reads is for its call. The module must have had its [review](Self::review).
    pub fn file_readers(&mut self, scope: &Scope<'_>) -> Vec<(String, Mention)> {
        let configuration = &*self.configuration;
        let mut run = Run::new(configuration, &mut self.state, scope);
        let mut memo = Memo::default();
        let mut readers = Vec::new();
        for frame in 0..run.state.frames.len() {
            let call = outermost_call(run.state, frame);
            let declared = &run.state.module(configuration, frame).declarations;
            for (address, expression) in expressions_of(declared) {
                // This place has no `each` or `count`, so one spelling stands for all instances.
                for path in Speller::new(&mut run, &mut memo).files(&Place::of(frame), expression) {
                    let mention = Mention::new(MentionKind::Function, &path, configuration);
                    readers.push((call.unwrap_or(&address).to_owned(), mention));
                }
            }
        }
        readers
    }
}

/// Returns the address of the call in the root that leads to a frame.
fn outermost_call(state: &State, mut frame: usize) -> Option<&'static str> {
    let mut address = None;
    while let Some((call, _)) = &state.frames[frame].call {
        address = Some(call.text());
        frame = call.frame;
    }
    address
}

/// Lists the expressions of a module that read files, each with the address of its block or value.
fn expressions_of(declared: &Declarations) -> Vec<(String, &Expression)> {
    let mut found = Vec::new();
    let mut add = |kind: &str, name: &str, expression| {
        if !Expression::calls(expression).reads.is_empty() {
            found.push((format!("{kind}{name}"), expression));
        }
    };
    for (name, variable) in &declared.variables {
        for rule in &variable.validations {
            add("var.", name, &rule.condition);
            add("var.", name, &rule.message);
        }
    }
    for (name, expression) in &declared.locals {
        add("local.", name, expression);
    }
    for (name, output) in &declared.outputs {
        if let Some(expression) = &output.value {
            add("output.", name, expression);
        }
    }
    for (address, block) in &declared.blocks().by_address {
        if let Some(switch) = &block.switch {
            add("", address, switch.expression());
        }
        for expression in block.body.expressions() {
            add("", address, expression);
        }
    }
    for (name, text) in &declared.blocks().texts {
        for (_, expression) in &text.expressions {
            add("", text.owner.as_ref().unwrap_or(name), expression);
        }
    }
    found
}

//! Calls of functions, and the templates and the Ruby that they run.

use std::ptr;

use strata_value::Key;

use super::strings::with_holes;
use super::survey::may_be_sensitive;
use super::walk::Walk;
use super::{ANY, Position, Share, Survey};
use crate::Language;
use crate::functions::{Effect, FileUse, template_arguments};
use crate::tree::{Expr, Kind, nodes};

/// The functions that write their arguments into a string, without their namespaces.
const WRITERS: [&str; 7] =
    ["join", "sprintf", "to_json", "to_json_pretty", "to_yaml", "to_toml", "join_keys_to_values"];

/// The built-in functions that can give a value a key which it did not have.
const KEY_MAKERS: [&str; 7] =
    ["new", "convert_to", "group_by", "parsejson", "parseyaml", "prefix", "suffix"];

impl Walk<'_, '_> {
    pub(super) fn call(&mut self, call: nodes::Call<'_, '_>) -> Share {
        let (function, arguments) = called(call);
        let offset = call.callee().range.start;
        let effect = Effect::of(function);
        let mut shares = Vec::new();
        for (at, argument) in arguments.iter().enumerate() {
            let has_titles = effect == Some(Effect::DeclaresHash) && at == 1;
            shares.push(if has_titles { self.by_title(argument) } else { self.visit(argument) });
        }
        let given = shares.iter().copied().max().unwrap_or_default();
        let mut result = given.max(self.follower.result(function, offset));
        let own_name = function.trim_start_matches("stdlib::");
        if own_name == "getparam" {
            let name = arguments.get(1).and_then(Expr::string);
            result = result.max(self.follower.attribute(ANY, name.unwrap_or(ANY)));
        }
        let mut of_lambda = Share::None;
        if let Some(lambda) = call.lambda() {
            of_lambda = self.lambda(nodes::Definition(lambda), result, function == "reduce");
            result = result.max(of_lambda);
        }
        if given != Share::None {
            self.take_value(own_name, arguments, given);
            // A function with a lambda leaves that to the lambda, and one with one argument has no other text.
            let may_join =
                effect == Some(Effect::Pure) && call.lambda().is_none() && arguments.len() > 1;
            if may_join || WRITERS.contains(&own_name) {
                self.join();
            }
        }

        // As a replacement, the value may take the place of any word in a URL.
        if function == "regsubst" && shares.get(2).is_some_and(|it| *it != Share::None) {
            self.follower.suspects(Share::Part);
        }

        match effect {
            None => result.max(self.own_function(function, arguments, &shares, of_lambda)),
            Some(Effect::ReadsFile(FileUse::Rendered(language))) => {
                for name in template_arguments(language, arguments) {
                    result = result.max(self.template(name, given));
                }
                result.min(Share::Part)
            }
            Some(Effect::RendersText(language)) => {
                for text in template_arguments(language, arguments) {
                    result = result.max(self.inline_template(text, language, given));
                }
                result.min(Share::Part)
            }
            Some(Effect::ReadsVariable) => {
                result.max(arguments.first().map_or(Share::None, |it| self.read_by_name(it)))
            }
            Some(Effect::CallsByName) => {
                self.follower.may_conceal(given);
                result.max(self.follower.any_result())
            }
            Some(Effect::DeclaresHash | Effect::DeclaresTitles) => {
                self.declaring_call(arguments.first().and_then(Expr::string), given);
                Share::None
            }
            Some(Effect::TestsDefinition) => Share::None,
            Some(_) if WRITERS.contains(&own_name) => result.min(Share::Part),
            Some(_) => result,
        }
    }

    /// Reports what a call does with an argument that has the value, besides returning it.
    fn take_value(&mut self, function: &str, arguments: &[Expr<'_>], all: Share) {
        match (function, arguments) {
            ("new" | "assert_type", [ty, ..]) | ("convert_to", [_, ty, ..]) => match ty.type_name()
            {
                Some("Sensitive") => self.follower.converts("Sensitive", all),
                _ if function == "assert_type" => {}
                Some(name) if may_be_sensitive(name) => self.follower.converts(name, all),
                Some(_) => {}
                None => self.follower.may_conceal(all),
            },
            ("return" | "next", _) => self.frame.returned = self.frame.returned.max(all),
            _ => {}
        }
        if KEY_MAKERS.contains(&function) {
            self.follower.sets_member(ANY);
        }
    }

    /// Its parameters get what the call has, or the elements of that.
    fn lambda(
        &mut self,
        lambda: nodes::Definition<'_, '_>,
        given: Share,
        feeds_back: bool,
    ) -> Share {
        let offset = lambda.0.range.start;
        // Starting from an earlier result keeps nested lambdas from multiplying the walks.
        let given = given.max(self.fed_back.get(&offset).copied().unwrap_or_default());
        let returned_before = std::mem::take(&mut self.frame.returned);
        self.frame.open_scope();
        for parameter in lambda.parameters() {
            self.parameter(parameter, given);
        }
        // `next` ends the lambda, and `return` the whole function.
        let result = self.visit(lambda.body()).max(self.frame.returned);
        self.frame.close_scope();
        self.frame.returned = self.frame.returned.max(returned_before);
        if feeds_back && result > given {
            self.fed_back.insert(offset, result);
            return self.lambda(lambda, result, true);
        }
        result
    }

    /// Enters a function that is not built in.
    fn own_function(
        &mut self,
        name: &str,
        arguments: &[Expr<'_>],
        shares: &[Share],
        of_lambda: Share,
    ) -> Share {
        if let Some(script) = self.follower.ruby_function(name) {
            let result = self.run(script, shares.iter().copied().fold(of_lambda, Share::max));
            if result != Share::None {
                self.follower.sets_member(ANY);
            }
            return result;
        }
        let is_spread = arguments.iter().any(|it| it.is(Kind::Unary, "*"));
        for (at, share) in shares.iter().enumerate() {
            let position = if is_spread { Position::Any } else { Position::At(at) };
            self.follower.passes(name, position, *share);
        }
        Share::None
    }

    fn template(&mut self, name: &Expr<'_>, arguments: Share) -> Share {
        match self.literal(name) {
            Some(name) => {
                self.follower.template(&name).map_or(Share::None, |it| self.run(it, arguments))
            }
            None => self.unknown_template(arguments),
        }
    }

    /// It may be any template that has the name of a variable or an argument with the value.
    fn unknown_template(&mut self, arguments: Share) -> Share {
        let share = self.visible().max(arguments);
        if share == Share::None {
            return share;
        }
        let has_value = |script: &Survey, name: &str| {
            if script.sees_caller {
                self.read(name) != Share::None
            } else {
                arguments != Share::None && self.follower.is_member(name)
            }
        };
        let mut candidates = self.follower.active_templates();
        candidates.retain(|script| names(&script.variables).any(|it| has_value(script, it)));
        for script in candidates {
            self.report(&self.parts_of(script), share, false);
        }
        self.join();
        share
    }

    fn inline_template(&mut self, text: &Expr<'_>, language: Language, arguments: Share) -> Share {
        if matches!(text.kind, Kind::String | Kind::Interpolated) {
            return self.run(&Survey::of_inline(&with_holes(text), language), arguments);
        }
        let share = self.unknown_template(arguments);
        if self.follower.has_active_string() {
            self.follower.may_conceal(share);
        }
        share
    }

    /// Enters a template or a function in Ruby, and returns the share of its result.
    pub(super) fn run(&mut self, script: &Survey, arguments: Share) -> Share {
        let parts = self.parts_of(script);
        let mut share = arguments;
        for part in &parts {
            if part.reads_scope {
                share = share.max(self.visible());
            }
            if part.sees_caller {
                share = names(&part.variables).map(|it| self.read(it)).fold(share, Share::max);
            }
        }
        if share != Share::None {
            self.report(&parts, share, true);
        }
        if parts.iter().any(|it| it.computes_templates) {
            share = share.max(self.unknown_template(share));
        }
        share
    }

    /// Reports what scripts may do with the value. Unless they `surely_have` it, their wide effects are only a sign.
    pub(super) fn report(&mut self, scripts: &[&Survey], share: Share, surely_have: bool) {
        for script in scripts {
            self.follower.may_conceal(share.min(script.conceals));
            if script.loses_values && surely_have {
                self.follower.may_conceal(share);
            } else if script.loses_values {
                self.follower.suspects(share);
            }
            if script.has_open_comment {
                self.follower.has_errors(&[], true);
            }
            if script.may_build_url {
                self.follower.suspects(Share::Part);
            }
            for function in names(&script.functions) {
                self.follower.passes(function, Position::Perhaps, share);
            }
        }
        self.join();
    }
}

impl<'s> Walk<'_, 's> {
    /// Lists a script, and all scripts that it renders or calls.
    pub(super) fn parts_of<'p>(&self, script: &'p Survey) -> Vec<&'p Survey>
    where
        's: 'p,
    {
        let mut parts = vec![script];
        let mut at = 0;
        while let Some(&part) = parts.get(at) {
            at += 1;
            let templates = names(&part.templates).filter_map(|it| self.follower.template(it));
            let functions = names(&part.functions).filter_map(|it| self.follower.ruby_function(it));
            for next in templates.chain(functions) {
                if !parts.iter().any(|it| ptr::eq(*it, next)) {
                    parts.push(next);
                }
            }
        }
        parts
    }
}

/// Returns the function that runs, and its arguments. `call('f', 1)` is `f(1)`.
pub(super) fn called<'e, 'a>(call: nodes::Call<'e, 'a>) -> (&'e str, &'e [Expr<'a>]) {
    let (mut function, mut arguments) = call.resolved();
    while function == "call"
        && let [first, rest @ ..] = arguments
        && let Some(name) = first.string()
    {
        (function, arguments) = (name.trim_start_matches("::"), rest);
    }
    (function, arguments)
}

fn names(keys: &[Key]) -> impl Iterator<Item = &'static str> {
    keys.iter().filter_map(|it| it.as_str())
}

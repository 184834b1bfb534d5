//! The ways to declare a class ("Declaring classes" in Puppet's "Classes").

use std::slice;

use super::Collector;
use crate::functions::Effect;
use crate::tree::{Expr, Kind, nodes};
use crate::{Context, Declaration, Part, Pattern};

/// Classes that share parameters each get a copy of the names. Any further name counts as a splat.
const MAX_PASSED_BYTES: usize = 4096;

/// The name of each parameter that a declaration passes, or `None` for unknown ones.
type Passed<'a> = [Option<&'a str>];

impl<'a> Collector<'a> {
    pub(super) fn declaring_call(&mut self, function: &str, arguments: &'a [Expr<'a>]) {
        if is_include(function) {
            return self.include(arguments);
        }
        let [ty, titles, rest @ ..] = arguments else { return };
        if !ty.string().or(ty.type_name()).is_some_and(|ty| ty.eq_ignore_ascii_case("class")) {
            return;
        }
        let shared = rest.first().map_or_default(hash_keys);
        match Effect::of(function) {
            Some(Effect::DeclaresTitles) => self.declare_resource(titles, [&shared, &[]]),
            Some(Effect::DeclaresHash) if titles.kind == Kind::Hash => {
                for (title, own) in titles.pairs() {
                    self.declare_resource(title, [&hash_keys(own), &shared]);
                }
            }
            Some(Effect::DeclaresHash) => {
                self.declare(titles, &Part::Computed.into(), self.context).splat = true;
            }
            _ => {}
        }
    }

    /// Follows lists and variables to the names and lookups that they hold.
    pub(super) fn include(&mut self, arguments: &'a [Expr<'a>]) {
        let mut pending: Vec<_> = arguments.iter().rev().map(|expr| (expr, self.context)).collect();
        while let Some((expr, mut context)) = pending.pop() {
            let members = if let Some((value, conditional)) = self.scopes.take(expr) {
                context.conditional |= conditional;
                slice::from_ref(value)
            } else if let Some(members) = members(expr) {
                context.conditional |= expr.kind == Kind::Selector;
                members
            } else {
                if !self.include_lookup(expr, context) {
                    self.declare(expr, &self.scopes.pattern(expr), context);
                }
                continue;
            };
            pending.extend(members.iter().rev().map(|member| (member, context)));
        }
    }

    pub(super) fn class_resource(&mut self, bodies: &[Expr<'_>]) {
        let is_default = |body: &&Expr<'_>| nodes::Body(body).title().symbol() == "default";
        let shared = bodies.iter().find(is_default).map_or_default(attribute_names);
        for body in bodies.iter().filter(|body| !is_default(body)) {
            self.declare_resource(nodes::Body(body).title(), [&attribute_names(body), &shared]);
        }
    }

    fn declare_resource(&mut self, title: &Expr<'_>, passed: [&Passed<'_>; 2]) {
        if title.kind == Kind::List {
            return title.children.iter().for_each(|title| self.declare_resource(title, passed));
        }
        let declaration = self.declare(title, &self.scopes.pattern(title), self.context);
        let mut bytes = 0;
        for name in passed.into_iter().flatten() {
            bytes += name.map_or(0, str::len) + 1;
            declaration.splat |= name.is_none() || bytes > MAX_PASSED_BYTES;
            if bytes > MAX_PASSED_BYTES {
                break;
            }
            declaration.parameters.extend(name.map(str::to_owned));
        }
    }

    fn declare(&mut self, expr: &Expr<'_>, name: &Pattern, context: Context) -> &mut Declaration {
        let parts = name.parts().iter().enumerate().map(|(index, part)| match part {
            Part::Literal(text) => {
                let relative = text.strip_prefix("::").filter(|_| index == 0);
                Part::Literal(relative.unwrap_or(text).to_lowercase())
            }
            other => other.clone(),
        });
        let class: Pattern = parts.collect();
        if let [Part::Literal(start), rest @ ..] = class.parts()
            && (rest.is_empty() || start.contains("::"))
        {
            self.refer_to(start);
        }
        let (span, all) = (self.span(expr), &mut self.found.declarations);
        all.push_mut(Declaration { class, span, context, parameters: Vec::new(), splat: false })
    }
}

fn is_include(function: &str) -> bool {
    Effect::of(function) == Some(Effect::Includes)
}

/// Recognizes `|$class| { include $class }`.
pub(super) fn includes_its_parameter(lambda: &Expr<'_>) -> bool {
    let lambda = nodes::Definition(lambda);
    let ([parameter], [statement]) = (lambda.parameters(), lambda.body().children.as_slice())
    else {
        return false;
    };
    let Some((function, [argument])) = statement.call() else { return false };
    let variable = match (argument.kind, argument.children.as_slice()) {
        (Kind::Interpolated, [start, inner, end])
            if start.name().is_empty() && end.text.is_empty() =>
        {
            inner
        }
        _ => argument,
    };
    is_include(function)
        && nodes::Parameter(parameter).default().kind == Kind::Absent
        && variable.is(Kind::Variable, &parameter.text)
}

/// The expressions whose classes make up those of `expr`.
fn members<'a>(expr: &'a Expr<'a>) -> Option<&'a [Expr<'a>]> {
    match (expr.kind, &*expr.text) {
        (Kind::List | Kind::Parentheses, _) | (Kind::Unary, "*") | (Kind::Binary, "+" | "<<") => {
            Some(&expr.children)
        }
        (Kind::Selector, _) => Some(nodes::Choice(expr).branches()),
        (Kind::Arm, _) => Some(slice::from_ref(nodes::Arm(expr).result())),
        (Kind::Access, _) if expr.type_name() == Some("Class") => Some(nodes::Access(expr).keys()),
        _ => match expr.call()? {
            (function, lists) if Effect::of(function) == Some(Effect::JoinsLists) => Some(lists),
            _ => None,
        },
    }
}

fn attribute_names<'e>(body: &'e Expr<'_>) -> Vec<Option<&'e str>> {
    let names =
        nodes::Body(body).attributes().iter().flat_map(|attribute| match &*attribute.text {
            "*" => hash_keys(nodes::Attribute(attribute).value()),
            name => vec![Some(name)],
        });
    names.collect()
}

fn hash_keys<'e>(hash: &'e Expr<'_>) -> Vec<Option<&'e str>> {
    match hash.kind {
        Kind::Hash => hash.pairs().map(|(key, _)| key.string()).collect(),
        _ => vec![None],
    }
}

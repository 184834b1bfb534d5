//! Calls that look data up ("lookup" and "hiera" in Puppet's built-in function reference).

use strata_value::{Key, Map, Value};

use super::Collector;
use crate::functions::Effect;
use crate::functions::LookupForm::{self, Classes, Fixed, Full, OfDefinedType, WithOptions};
use crate::pattern::HOLE;
use crate::ruby::calls::INTERPOLATION;
use crate::tree::{Expr, Kind, nodes};
use crate::{Context, Lookup, Merge, Part, Pattern};

impl Collector<'_> {
    pub(super) fn lookup_call(&mut self, call: &Expr<'_>, function: &str, arguments: &[Expr<'_>]) {
        let Some(form) = lookup_form(function) else { return };
        let merge = merge(form, arguments);
        let keys = match (form, arguments) {
            (OfDefinedType, [define, name, rest @ ..]) => self.define_keys(define, name, rest),
            (_, [key, ..]) if Effect::of(function).is_some() => self.keys(key),
            // Each key repeats the function's name, which has no length limit.
            (_, [key, ..]) => vec![self.scopes.pattern(key)],
            (_, []) => return,
        };
        let (span, first) = (self.span(nodes::Call(call).callee()), self.found.lookups.len());
        let has_block = nodes::Call(call).lambda().is_some();
        // A `Deferred` call runs on the host, which has other data.
        // A token of Hiera gives an empty string for a missing key.
        let is_direct = nodes::Call(call).callee().name() == function && function != INTERPOLATION;
        let must_find =
            is_direct && !has_block && keys.len() == 1 && lacks_default(form, arguments);
        let ty =
            required_type(form, arguments).filter(|_| is_direct).and_then(|it| self.excerpt(it));
        self.found.lookups.extend(keys.into_iter().map(|key| Lookup {
            function: function.to_owned(),
            key,
            span,
            merge: merge.clone(),
            ty: ty.clone(),
            must_find,
            inline: false,
            included: None,
        }));
        self.calls.insert(call.range.clone(), first..self.found.lookups.len());
        if form == Classes {
            self.include_lookup(call, self.context);
        }
    }

    /// Returns whether `expr` is a lookup.
    pub(super) fn include_lookup(&mut self, expr: &Expr<'_>, mut context: Context) -> bool {
        let Some(entries) = self.calls.get(&expr.range) else { return false };
        for lookup in &mut self.found.lookups[entries.clone()] {
            lookup.included = Some(context);
            // Later keys are only fallbacks.
            context.conditional = true;
        }
        true
    }

    fn keys(&self, argument: &Expr<'_>) -> Vec<Pattern> {
        let argument = argument.without_parentheses();
        if argument.kind == Kind::List {
            argument.children.iter().flat_map(|key| self.keys(key)).collect()
        } else if let Some(name) = argument.get("name") {
            self.keys(name)
        } else {
            vec![self.scopes.pattern(argument)]
        }
    }

    /// `simplib::dlookup` reads `my::define::name`, and with a title also `My::Define[title]::name`.
    fn define_keys(&self, define: &Expr<'_>, name: &Expr<'_>, rest: &[Expr<'_>]) -> Vec<Pattern> {
        let parts = |expr| self.scopes.pattern(expr).parts().to_vec();
        let text = |text: &str| vec![Part::Literal(text.to_owned())];
        let mut keys = vec![[parts(define), text("::"), parts(name)].concat()];
        if let Some(title) = rest.first().filter(|title| title.kind != Kind::Hash) {
            let ty = define.string().map_or(vec![Part::Computed], |name| text(&capitalize(name)));
            keys.insert(0, [ty, text("["), parts(title), text("]::"), parts(name)].concat());
        }
        keys.into_iter().map(Pattern::from_iter).collect()
    }
}

/// Returns `None` if the function does not look data up.
fn lookup_form(function: &str) -> Option<LookupForm> {
    match Effect::of(function) {
        Some(Effect::LooksUp(form)) => Some(form),
        None if function == INTERPOLATION => Some(Fixed(None)),
        // By convention, a module gives this name to its wrapper.
        None if function.ends_with("::lookup") => Some(WithOptions),
        _ => None,
    }
}

fn required_type<'a>(form: LookupForm, arguments: &'a [Expr<'a>]) -> Option<&'a Expr<'a>> {
    let ty = match (form, arguments) {
        (Full, [options] | [_, options]) if options.kind == Kind::Hash => {
            options.get("value_type")?
        }
        (Full, [_, ty, ..]) => ty,
        _ => return None,
    };
    ty.type_name().map(|_| ty)
}

fn lacks_default(form: LookupForm, arguments: &[Expr<'_>]) -> bool {
    let has_no_default = |options: &Expr<'_>| {
        options
            .pairs()
            .all(|(key, _)| matches!(key.string(), Some("name" | "value_type" | "merge")))
    };
    match (form, arguments) {
        _ if arguments.iter().any(|it| it.is(Kind::Unary, "*")) => false,
        (Full, [options] | [_, options]) if options.kind == Kind::Hash => has_no_default(options),
        (Full, [_, ty]) => ty.type_name().is_some(),
        (Full, [_] | [_, _, _]) => true,
        (Fixed(_) | Classes, [key]) => key.kind != Kind::List,
        _ => false,
    }
}

fn capitalize(name: &str) -> String {
    let pairs = ":".chars().chain(name.chars()).zip(name.chars());
    pairs.map(|(before, c)| if before == ':' { c.to_ascii_uppercase() } else { c }).collect()
}

/// The function and the arguments of the call that a `Deferred` stands for.
pub(super) fn deferred<'a>(
    function: &str,
    arguments: &'a [Expr<'a>],
) -> Option<(&'a str, &'a [Expr<'a>])> {
    static UNKNOWN: [Expr<'static>; 1] = [Expr::ABSENT];
    let arguments = match (function, arguments) {
        ("Deferred", _) => arguments,
        ("new", [ty, rest @ ..]) if ty.is(Kind::Type, "Deferred") => rest,
        _ => return None,
    };
    let (name, list) = match arguments.first()? {
        hash if hash.kind == Kind::Hash => (hash.get("name")?, hash.get("arguments")),
        name => (name, arguments.get(1)),
    };
    let list = list.filter(|list| list.kind == Kind::List);
    Some((name.string()?, list.map_or(&UNKNOWN[..], |list| &list.children)))
}

fn merge(form: LookupForm, arguments: &[Expr<'_>]) -> Merge {
    let is_splat = |expr: &Expr<'_>| expr.is(Kind::Unary, "*");
    match (form, arguments) {
        (Fixed(None), _) | (OfDefinedType, [_, _]) => Merge::Unspecified,
        (Classes, _) => Merge::Literal(Value::text("unique")),
        (Fixed(Some(merge)), _) => Merge::Literal(Value::text(merge)),
        (OfDefinedType, [.., options]) => merge_option(options),
        _ if arguments.iter().take(3).any(is_splat) => Merge::Computed,
        (_, [key]) if key.kind != Kind::Hash => Merge::Unspecified,
        (_, [_, ty]) if ty.type_name().is_some() || ty.symbol() == "undef" => Merge::Unspecified,
        (_, [options] | [_, options]) => merge_option(options),
        (Full, [_, _, merge, ..]) => merge_argument(merge),
        _ => Merge::Computed,
    }
}

fn merge_option(options: &Expr<'_>) -> Merge {
    if options.kind != Kind::Hash || options.pairs().any(|(key, _)| key.string().is_none()) {
        return Merge::Computed;
    }
    options.get("merge").map_or(Merge::Unspecified, merge_argument)
}

fn merge_argument(merge: &Expr<'_>) -> Merge {
    match literal(merge) {
        Some(value) if value.is_null() => Merge::Unspecified,
        Some(value) => Merge::Literal(value),
        None => Merge::Computed,
    }
}

/// Knows only the kinds of values that merge options have.
fn literal(expr: &Expr<'_>) -> Option<Value> {
    let expr = expr.without_parentheses();
    match expr.kind {
        Kind::Keyword if expr.text == "undef" => Some(Value::NULL),
        Kind::Boolean => Some(Value::bool(expr.text == "true")),
        Kind::Hash => {
            let entries =
                expr.pairs().map(|(key, value)| Some((Key::new(key.string()?), literal(value)?)));
            entries.collect::<Option<Map>>().map(Value::map)
        }
        _ => expr.string().filter(|text| !text.contains(HOLE)).map(Value::text),
    }
}

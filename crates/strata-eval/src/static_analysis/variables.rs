//! Finding an expression's free variables (Go: `hclsyntax.Variables`).

use strata_syntax::ast::{self, ForNames, Part, Step};
use strata_syntax::{NodeRef, json, parse_template, schema::Expression};

use super::Traversal;
use super::traversal::{JsonString, is_literal};

/// Returns the references to free variables in source order, including duplicates.
///
/// Each reference ends before its first computed step. Variables bound by `for` are excluded. A
/// JSON string that is not a valid template has no references.
pub fn variables(expression: Expression<'_>) -> Vec<Traversal> {
    of_any(expression, None)
}

/// Like [`variables`], but each call of one function is a reference too. Its root is `NAME()`.
pub fn variables_and_calls(expression: Expression<'_>, function: &str) -> Vec<Traversal> {
    of_any(expression, Some(function))
}

fn of_any(expression: Expression<'_>, function: Option<&str>) -> Vec<Traversal> {
    match expression {
        Expression::Native(native) => of_native(native, function),
        Expression::Json(value) => {
            let mut found = Vec::new();
            of_json(value, function, &mut found);
            found
        }
    }
}

fn of_native<'t>(expression: ast::Expression<'t>, function: Option<&'t str>) -> Vec<Traversal> {
    let mut walk = Walk { function, ..Walk::default() };
    walk.expression(expression);
    walk.found
}

/// [`MAX_DEPTH`](strata_syntax::MAX_DEPTH) bounds this recursion.
fn of_json(value: json::Value<'_>, function: Option<&str>, found: &mut Vec<Traversal>) {
    if let Some(text) = JsonString::of_value(value) {
        return of_text(&text, function, found);
    }
    for element in value.elements() {
        of_json(element, function, found);
    }
    for property in value.properties() {
        of_text(&JsonString::of_name(property), function, found);
        of_json(property.value(), function, found);
    }
}

fn of_text(text: &JsonString<'_>, function: Option<&str>, found: &mut Vec<Traversal>) {
    let tree = parse_template(text.as_str());
    if let Some(root) = ast::Expression::cast(tree.root()).filter(|_| tree.errors().is_empty()) {
        let variables = of_native(root, function).into_iter();
        found.extend(variables.map(|variable| variable.moved(|offset| text.in_file(offset))));
    }
}

/// Walks a native expression. [`MAX_DEPTH`](strata_syntax::MAX_DEPTH) bounds the recursion.
#[derive(Default)]
struct Walk<'t> {
    /// The loop variables in scope.
    bound: Vec<&'t str>,
    /// The function whose calls count as references.
    function: Option<&'t str>,
    found: Vec<Traversal>,
}

impl<'t> Walk<'t> {
    fn expression(&mut self, expression: ast::Expression<'t>) {
        use ast::Expression as E;
        match expression {
            E::Literal(_) => {}
            E::Variable(view) => {
                if !self.bound.contains(&view.name()) {
                    self.found.push(Traversal::root_at(view.name(), view.range()));
                }
            }
            E::Traversal(view) => self.traversal(view),
            E::Template(view) => self.parts(view.parts()),
            E::Tuple(view) => self.all(view.elements()),
            E::Object(view) => view.items().for_each(|item| self.item(item)),
            E::For(view) => {
                self.all(view.collection());
                self.within(view.names(), |walk| {
                    walk.all([view.key(), view.value(), view.condition()].into_iter().flatten());
                });
            }
            E::Call(view) => {
                if let Some(name) = self.function.filter(|name| *name == view.name()) {
                    self.found.push(Traversal::root_at(&format!("{name}()"), view.range()));
                }
                self.all(view.arguments());
            }
            E::Unary(view) => self.all(view.operand()),
            E::Binary(view) => {
                self.all(view.first());
                self.all(view.rest().map(|(_, _, operand)| operand));
            }
            E::Conditional(view) => {
                let parts = [view.condition(), view.if_true(), view.if_false()];
                self.all(parts.into_iter().flatten());
            }
            E::Parenthesised(view) => self.all(view.expression()),
        }
    }

    fn all(&mut self, expressions: impl IntoIterator<Item = ast::Expression<'t>>) {
        for expression in expressions {
            self.expression(expression);
        }
    }

    /// A bare name used as a key is not a variable.
    fn item(&mut self, item: ast::ObjectItem<'t>) {
        if item.key_name().is_none() {
            self.all(item.key());
        }
        self.all(item.value());
    }

    fn traversal(&mut self, traversal: ast::Traversal<'t>) {
        match traversal.base() {
            Some(ast::Expression::Variable(root)) => {
                if !self.bound.contains(&root.name()) {
                    self.found.extend(Traversal::begin_of(traversal));
                }
            }
            base => self.all(base),
        }
        for (_, step) in traversal.steps() {
            if let Step::Index(key) = step
                && !is_literal(key)
            {
                self.all(ast::Expression::cast(key));
            }
        }
    }

    fn parts(&mut self, parts: impl Iterator<Item = Part<'t>>) {
        for part in parts {
            match part {
                Part::Text(_) => {}
                Part::Interpolation(view) => self.all(view.expression()),
                Part::If(view) => {
                    self.all(view.condition());
                    self.parts(view.then_parts());
                    self.parts(view.else_parts());
                }
                Part::For(view) => {
                    self.all(view.collection());
                    self.within(view.names(), |walk| walk.parts(view.parts()));
                }
            }
        }
    }

    /// Runs `walk` with `names` bound.
    fn within(&mut self, names: Option<ForNames<'t>>, walk: impl FnOnce(&mut Self)) {
        let outside = self.bound.len();
        if let Some(ForNames { key, value }) = names {
            self.bound.extend(key.into_iter().chain([value]).map(NodeRef::text));
        }
        walk(self);
        self.bound.truncate(outside);
    }
}

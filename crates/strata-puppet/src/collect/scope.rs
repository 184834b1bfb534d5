//! Tracks variables, and turns expressions into patterns.

use hashbrown::HashMap;

use crate::lexer::is_word;
use crate::tree::{Expr, Kind};
use crate::{Part, Pattern};

/// The only value of a variable, and whether its assignment is conditional.
type Binding<'a> = Option<(&'a Expr<'a>, bool)>;

#[derive(Default)]
pub(super) struct Scopes<'a>(Vec<Scope<'a>>);

struct Scope<'a> {
    kind: Kind,
    variables: HashMap<&'a str, Binding<'a>>,
}

impl<'a> Scopes<'a> {
    pub(super) fn enter(&mut self, owner: &Expr<'_>) {
        self.0.push(Scope { kind: owner.kind, variables: HashMap::new() });
    }

    pub(super) fn leave(&mut self) {
        self.0.pop();
    }

    pub(super) fn in_lambda(&self) -> bool {
        self.0.last().is_some_and(|scope| scope.kind == Kind::Lambda)
    }

    pub(super) fn bind(&mut self, name: &'a str, binding: Binding<'a>) {
        if let Some(scope) = self.0.last_mut() {
            scope.variables.entry(name).and_modify(|other| *other = None).or_insert(binding);
        }
    }

    /// Gives the value of a variable out only once, which keeps the work linear.
    pub(super) fn take(&mut self, expr: &Expr<'_>) -> Binding<'a> {
        if expr.kind != Kind::Variable {
            return None;
        }
        for scope in self.0.iter_mut().rev() {
            match scope.variables.get_mut(&*expr.text) {
                Some(binding) => return binding.take(),
                None if matches!(scope.kind, Kind::Lambda | Kind::Node) => {}
                // A parent class or a node may hide the top scope.
                None => break,
            }
        }
        None
    }

    pub(super) fn pattern(&self, expr: &Expr<'_>) -> Pattern {
        let expr = expr.without_parentheses();
        let computed = |expr| self.path(expr).map_or(Part::Computed, Part::Variable);
        if let Some(text) = expr.string() {
            return Part::split(text).collect();
        }
        if expr.kind != Kind::Interpolated {
            return computed(expr).into();
        }
        let pieces = expr.children.chunks(2);
        pieces
            .flat_map(|piece| Part::split(&piece[0].text).chain(piece.get(1).map(computed)))
            .collect()
    }

    /// Whether the name alone could be mistaken for another variable, of a class or the top scope.
    fn is_ambiguous(&self, variable: &Expr<'_>) -> bool {
        let name = variable.name();
        let mut inner = self.0.iter().skip(1).filter(|scope| scope.variables.contains_key(name));
        if variable.text.starts_with("::") {
            return inner.next().is_some() || matches!(name, "name" | "title" | "module_name");
        }
        name.starts_with(|c: char| c.is_ascii_digit())
            || inner.any(|scope| matches!(scope.kind, Kind::Lambda | Kind::Function))
    }

    fn path(&self, expr: &Expr<'_>) -> Option<String> {
        match (expr.kind, expr.children.as_slice()) {
            (Kind::Variable, _) => (!self.is_ambiguous(expr)).then(|| expr.name().to_owned()),
            (Kind::Access, [target, key]) => {
                let key =
                    key.string().filter(|key| key.bytes().all(|b| is_word(b) || b == b'-'))?;
                Some(self.path(target)? + "." + key)
            }
            _ => None,
        }
    }
}

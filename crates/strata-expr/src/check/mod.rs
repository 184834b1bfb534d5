//! Static checks of names, literals and types.
//!
//! Children precede their parents in the tree, so one linear pass without recursion is enough.

mod call;
mod fold;
mod member;
mod operator;
mod types;

use strata_diagnostics::did_you_mean;
use strata_value::Key;

use crate::parser::{ExprId, ExprKind, ExprNode, Pointer, Predicate, Tree};
use crate::{ExprError, Names, Stage, Type, builtins};

pub(crate) use fold::fold;

/// Checks a tree and annotates it for the evaluator. Stops at the first error.
pub(crate) fn check(tree: &mut Tree, names: &Names) -> Result<Type, ExprError> {
    let mut checker = Checker { names, types: Vec::with_capacity(tree.nodes.len()) };
    for id in 0..tree.nodes.len() {
        member::annotate_keys(tree, id, &checker.types);
        let node = &tree.nodes[id];
        let ty = checker.node(tree, node)?;
        checker.types.push(ty);
        if let Some(kind) = operator::with_pattern(tree, id)? {
            tree.nodes[id].kind = kind;
        }
    }
    Ok(checker.of(tree.root).clone())
}

struct Checker<'n> {
    names: &'n Names,
    /// The types of the nodes checked so far.
    types: Vec<Type>,
}

fn error(node: &ExprNode, message: impl Into<String>) -> ExprError {
    ExprError::new(Stage::Type, node.at.start as usize..node.at.end as usize, message)
}

impl Checker<'_> {
    fn of(&self, id: ExprId) -> &Type {
        &self.types[id as usize]
    }

    fn node(&self, tree: &Tree, node: &ExprNode) -> Result<Type, ExprError> {
        Ok(match &node.kind {
            ExprKind::Constant(value) => Type::of_constant(value),
            ExprKind::Variable(name) => self.variable(node, *name)?,
            ExprKind::FunctionName => Type::Function,
            ExprKind::Unary(operator, of) => Self::unary(node, *operator, self.of(*of))?,
            ExprKind::Binary(operator, a, b) => {
                Self::binary(node, *operator, self.of(*a), self.of(*b))?
            }
            ExprKind::Match(..) => Type::Bool,
            ExprKind::Local { value: of, .. } | ExprKind::Chain(of) => self.of(*of).clone(),
            ExprKind::Field { of, name, optional, .. } => {
                self.field(tree, node, *of, *name, *optional)?
            }
            ExprKind::Index { of, by, .. } => Self::index(node, self.of(*of), self.of(*by))?,
            ExprKind::Slice { of, from, to } => {
                let bounds = from.iter().chain(to).map(|id| self.of(*id));
                Self::slice(node, self.of(*of), bounds)?
            }
            ExprKind::Method { of, name, .. } => Self::method(node, self.of(*of), *name)?,
            ExprKind::Call { name, arguments } => {
                let arguments = self.all(tree.list(*arguments));
                self.call(node, *name, &arguments)?
            }
            ExprKind::Builtin { function, arguments } => {
                let arguments = self.all(tree.list(*arguments));
                function.check(&arguments).map_err(|reason| error(node, reason))?
            }
            ExprKind::Predicate { function, over, body, extra } => {
                let (body, extra) = (body.map(|id| self.of(id)), extra.map(|id| self.of(id)));
                Self::predicate(node, *function, self.of(*over), body, extra)?
            }
            ExprKind::Pointer { pointer, over } => match pointer {
                Pointer::Element => self.of(*over).element(),
                Pointer::Index => Type::Int,
                Pointer::Accumulator => Type::Any,
                Pointer::Unknown => {
                    let hint =
                        "use `#`; `map` and `reduce` also have `#index`, and `reduce` has `#acc`";
                    return Err(
                        error(node, "this name is not available in this predicate").hint(hint)
                    );
                }
            },
            ExprKind::Let { name, body, shadows, .. } => {
                self.declaration(node, *name, *shadows)?;
                self.of(*body).clone()
            }
            ExprKind::Sequence(list) => {
                tree.list(*list).last().map_or(Type::Null, |last| self.of(*last).clone())
            }
            ExprKind::Conditional { condition, yes, no } => {
                Self::condition(tree.node(*condition), self.of(*condition))?;
                branches(self.of(*yes), self.of(*no))
            }
            ExprKind::List(list) => self.list(tree.list(*list)),
            ExprKind::Map(_) | ExprKind::Environment => Type::map(),
        })
    }

    fn all(&self, ids: &[ExprId]) -> Vec<Type> {
        ids.iter().map(|id| self.of(*id).clone()).collect()
    }

    fn variable(&self, node: &ExprNode, name: Key) -> Result<Type, ExprError> {
        let text = name.as_str().unwrap_or_default();
        if let Some(ty) = self.names.type_of(text) {
            return Ok(ty.clone());
        }
        if self.names.open {
            return Ok(Type::Any);
        }
        let known = self.names.variables.iter().map(|(name, _)| name.as_str());
        let error = error(node, format!("unknown name `{text}`"));
        if let Some(close) = did_you_mean(text, known.clone()) {
            return Err(error.hint(format!("did you mean `{close}`?")));
        }
        let known: Vec<String> = known.map(|name| format!("`{name}`")).collect();
        Err(error
            .hint(format!("the available names are {}; put strings in quotes", known.join(", "))))
    }

    /// Checks that a `let` does not shadow another name.
    fn declaration(&self, node: &ExprNode, name: Key, shadows: bool) -> Result<(), ExprError> {
        let name = name.as_str().unwrap_or_default();
        let taken = if shadows {
            "an enclosing `let`"
        } else if self.names.has_variable(name) || self.names.has_function(name) {
            "a name from the environment"
        } else if builtins::is_function(name) {
            "a built-in function"
        } else {
            return Ok(());
        };
        let message = format!("`let {name}` shadows {taken}");
        Err(error(node, message).hint("choose another name"))
    }

    fn condition(node: &ExprNode, ty: &Type) -> Result<(), ExprError> {
        if matches!(ty, Type::Bool | Type::Any) {
            return Ok(());
        }
        let message = format!("a condition must be true or false, not {ty}");
        Err(error(node, message)
            .hint("use a comparison, for example `x != nil`, `x > 0` or `x != \"\"`"))
    }

    fn list(&self, elements: &[ExprId]) -> Type {
        let mut types = elements.iter().map(|id| self.of(*id));
        let deep_equal = types.clone().zip(types.clone().skip(1)).all(|(a, b)| a.same_kind(b));
        match types.next_back() {
            Some(last) if deep_equal => Type::List(Box::new(last.clone())),
            _ => Type::list(),
        }
    }

    fn predicate(
        node: &ExprNode,
        function: Predicate,
        over: &Type,
        body: Option<&Type>,
        extra: Option<&Type>,
    ) -> Result<Type, ExprError> {
        let name = function.name();
        if !over.is_list() && !over.is_any() {
            return Err(error(node, format!("`{name}` takes an array, not {over}")));
        }
        if body == Some(&Type::Null) {
            return Err(error(node, format!("the predicate of `{name}` is nil")));
        }
        if let Some(body) = body.filter(|body| !matches!(body, Type::Bool | Type::Any))
            && function.requires_bool()
        {
            let message = format!("the predicate of `{name}` must be true or false, not {body}");
            return Err(error(node, message));
        }
        if function == Predicate::SortBy
            && let Some(order) = extra.filter(|order| !matches!(order, Type::String | Type::Any))
        {
            let message = format!("the order of `sortBy` must be \"asc\" or \"desc\", not {order}");
            return Err(error(node, message));
        }
        Ok(result(function, over, body))
    }
}

fn result(function: Predicate, over: &Type, body: Option<&Type>) -> Type {
    let body = || body.map_or_else(|| over.element(), Type::clone);
    match function {
        Predicate::All | Predicate::None | Predicate::Any | Predicate::One => Type::Bool,
        Predicate::Filter => Type::List(Box::new(over.element())),
        Predicate::Map => Type::List(Box::new(body())),
        Predicate::Count | Predicate::FindIndex | Predicate::FindLastIndex => Type::Int,
        Predicate::Sum | Predicate::Reduce => body(),
        Predicate::Find | Predicate::FindLast => over.element(),
        Predicate::GroupBy => Type::AnyMap,
        Predicate::SortBy => over.clone(),
    }
}

/// Returns the type of a conditional with these branches.
fn branches(yes: &Type, no: &Type) -> Type {
    match (yes, no) {
        (Type::Null, other) | (other, Type::Null) => other.clone(),
        (Type::List(a), Type::List(b)) if a != b => Type::list(),
        _ if yes.assignable_to(no) => yes.clone(),
        _ => Type::Any,
    }
}

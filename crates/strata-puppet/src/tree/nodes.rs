//! Names for the children of each kind of node.
//!
//! A pass matches on the [`Kind`], and then reads the node through the view of that name:
//! `Definition(class).parameters()`. A missing child is [`Expr::ABSENT`], and a missing list is empty,
//! so a pass also works on a node that the parser could not complete.

use super::{Expr, Kind};

static ABSENT: Expr<'static> = Expr::ABSENT;

/// Declares views. Each accessor is `name: child(position)`, or `name: from(position)` for all that follow.
macro_rules! views {
    ($($(#[$doc:meta])* $view:ident { $($name:ident: $how:ident($at:literal)),* })*) => {$(
        $(#[$doc])*
        #[derive(Clone, Copy)]
        pub(crate) struct $view<'e, 'a>(pub &'e Expr<'a>);

        impl<'e, 'a> $view<'e, 'a> {
            $(views!(@$how $name $at);)*
        }
    )*};
    (@child $name:ident $at:literal) => {
        pub(crate) fn $name(self) -> &'e Expr<'a> {
            child(self.0, $at)
        }
    };
    (@from $name:ident $at:literal) => {
        pub(crate) fn $name(self) -> &'e [Expr<'a>] {
            self.0.children.get($at..).unwrap_or_default()
        }
    };
}

views! {
    Access { target: child(0), keys: from(1) }
    Alias { name: child(0), ty: child(1) }
    Assignment { target: child(0), value: child(1) }
    /// Also an `Append`.
    Attribute { value: child(0) }
    Body { title: child(0), attributes: from(1) }
    Call { callee: child(0) }
    /// A `Case`, `Selector`, `If`, `and` or `or`. Only its subject is certain to run.
    Choice { subject: child(0), branches: from(1) }
    Collector { ty: child(0), query: child(1), attributes: from(2) }
    /// A `Class`, `Define`, `Function`, `Lambda` or `Template`. A `Node` also has its body and parent.
    Definition { parameter_list: child(0), body: child(1) }
    Node { name_list: child(0) }
    /// Also `Defaults`.
    Override { target: child(0), attributes: from(1) }
    Pair { key: child(0), value: child(1) }
    /// Also a `Rest`.
    Parameter { ty: child(0), default: child(1) }
    Resource { ty: child(0), bodies: from(1) }
    /// Also `Parentheses` and a `Render`.
    Unary { operand: child(0) }
}

#[derive(Clone, Copy)]
pub(crate) struct Arm<'e, 'a>(pub &'e Expr<'a>);

impl<'e, 'a> Arm<'e, 'a> {
    pub(crate) fn options(self) -> &'e [Expr<'a>] {
        self.0.children.split_last().map_or(&[], |(_, options)| options)
    }

    pub(crate) fn result(self) -> &'e Expr<'a> {
        self.0.children.last().unwrap_or(&ABSENT)
    }
}

impl<'e, 'a> Call<'e, 'a> {
    /// A method's receiver comes first.
    pub(crate) fn arguments(self) -> &'e [Expr<'a>] {
        self.callee_and_arguments().get(1..).unwrap_or_default()
    }

    pub(crate) fn callee_and_arguments(self) -> &'e [Expr<'a>] {
        match self.0.children.split_last() {
            Some((last, others)) if last.kind == Kind::Lambda => others,
            _ => &self.0.children,
        }
    }

    pub(crate) fn lambda(self) -> Option<&'e Expr<'a>> {
        self.0.children.last().filter(|last| last.kind == Kind::Lambda)
    }

    /// The function that runs, and its arguments. `Integer('1')` is `new(Integer, '1')`.
    pub(crate) fn resolved(self) -> (&'e str, &'e [Expr<'a>]) {
        match self.callee().kind {
            Kind::Name => (self.callee().name(), self.arguments()),
            _ => ("new", self.callee_and_arguments()),
        }
    }
}

impl<'e, 'a> Definition<'e, 'a> {
    pub(crate) fn parameters(self) -> &'e [Expr<'a>] {
        &self.parameter_list().children
    }

    pub(crate) fn parent(self) -> Option<&'e Expr<'a>> {
        match self.0.kind {
            Kind::Class | Kind::Node => self.0.children.get(2),
            _ => None,
        }
    }

    pub(crate) fn return_type(self) -> Option<&'e Expr<'a>> {
        match self.0.kind {
            Kind::Function | Kind::Lambda => self.0.children.get(2),
            _ => None,
        }
    }
}

impl<'e, 'a> Node<'e, 'a> {
    pub(crate) fn names(self) -> &'e [Expr<'a>] {
        &self.name_list().children
    }
}

fn child<'e, 'a>(node: &'e Expr<'a>, position: usize) -> &'e Expr<'a> {
    node.children.get(position).unwrap_or(&ABSENT)
}

#[cfg(test)]
mod tests {
    use strata_diagnostics::SourceFile;

    use super::Expr;
    use crate::{Language, collect, lower, parser, validate};

    const CODE: &str = r#"
        type A::B = Optional[Sensitive]
        function a::f(*$rest) >> String { -$rest[0] }
        class a (A::B $b = lookup('b', {merge => deep})) inherits c {
          [$c, $d] = ($b ? { 1 => "x${b}", default => $facts.dig('os') })
          case $c { 1, 2: { include($b ? { 1 => Class[d] }) } }
          unless $c and $d { lookup('all').each |$it| { include $it } } else { Sensitive($b) }
          class { default: * => {a => 1}; 'e': f => inline_epp("<%= $b %>") } -> File <| a == b |> { c +> 1 }
          File { mode => 1 }
          File['a'] { mode => 1 }
          create_resources('class', {a => {}})
        }
        define a::d ($e) { @file { $e: } }
        node 'a', /b/ inherits c { }
    "#;

    /// Lists the trees in which one node has lost its last children.
    fn truncations<'a>(whole: &Expr<'a>) -> Vec<Expr<'a>> {
        let mut all = Vec::new();
        for (at, child) in whole.children.iter().enumerate() {
            let mut shorter = whole.clone();
            shorter.children.truncate(at);
            all.push(shorter);
            for truncated in truncations(child) {
                let mut changed = whole.clone();
                changed.children.splice(at..=at, [truncated]);
                all.push(changed);
            }
        }
        all
    }

    #[test]
    fn no_pass_panics_on_an_incomplete_node() {
        let file = SourceFile::new("init.pp", CODE);
        let whole = parser::parse(CODE, Language::Manifest).ok().unwrap();
        for root in truncations(&whole) {
            collect::signatures(&file, &root, Language::Manifest);
            validate::refusals(&file, &root, Language::Manifest);
            lower::manifest_of_tree(&file, &root, None);
        }
    }
}

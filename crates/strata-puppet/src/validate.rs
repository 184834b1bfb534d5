//! Finds the errors that `puppet parser validate` reports after parsing, by their issue codes.
//!
//! Checks that depend on a file's place in the module path or on a heredoc's syntax are left out.

mod definitions;
mod types;

use std::slice;

use strata_diagnostics::SourceFile;

use crate::ast::split_class;
use crate::tree::{Expr, Kind, nodes};
use crate::{Language, Refusal};
pub(crate) use types::wrong_type_argument;

pub(crate) fn refusals(file: &SourceFile, root: &Expr<'_>, language: Language) -> Vec<Refusal> {
    let mut validator = Validator { file, language, ancestors: Vec::new(), found: Vec::new() };
    validator.visit(root);
    validator.found
}

struct Validator<'a> {
    file: &'a SourceFile,
    language: Language,
    ancestors: Vec<&'a Expr<'a>>,
    found: Vec<Refusal>,
}

impl<'a> Validator<'a> {
    fn visit(&mut self, expr: &'a Expr<'a>) {
        match self.plan_issue(expr) {
            Some(issue) => self.refuse(expr, issue),
            None => self.check(expr),
        }
        if expr.kind == Kind::Collector {
            self.query(nodes::Collector(expr).query());
        }
        self.ancestors.push(expr);
        for child in &expr.children {
            self.visit(child);
        }
        self.ancestors.pop();
    }

    fn refuse(&mut self, expr: &Expr<'_>, issue: &'static str) {
        self.found.push(Refusal { issue, span: self.file.span(expr.range.clone()) });
    }

    fn refuse_if(&mut self, wrong: bool, expr: &Expr<'_>, issue: &'static str) {
        if wrong {
            self.refuse(expr, issue);
        }
    }

    /// A plan can only describe a catalog inside `apply`.
    fn plan_issue(&self, expr: &Expr<'_>) -> Option<&'static str> {
        use Kind::{
            Apply, Class, Collector, Defaults, Define, Node, Override, Relationship, Resource,
        };
        if self.language != Language::Plan {
            return None;
        }
        let mut pairs = self.ancestors.windows(2);
        let applies = pairs.any(|pair| pair[0].kind == Apply && pair[1].kind == Kind::Block);
        match (expr.kind, applies) {
            (Class | Define, _)
            | (Collector | Defaults | Node | Override | Relationship | Resource, false) => {
                Some("EXPRESSION_NOT_SUPPORTED_WHEN_SCRIPTING")
            }
            (Apply | Collector, true) if expr.text != "<|" => {
                Some("EXPRESSION_NOT_SUPPORTED_WHEN_COMPILING")
            }
            _ => None,
        }
    }

    fn check(&mut self, expr: &Expr<'_>) {
        for operand in operands(expr) {
            let collects = operand.kind == Kind::Collector && expr.kind != Kind::Relationship;
            self.refuse_if(collects || is_definition(operand), operand, "NOT_RVALUE");
        }
        if let Some(issue) = self.own_issue(expr) {
            self.refuse(expr, issue);
        }
        match expr.kind {
            Kind::Assignment => self.assignment(expr),
            Kind::Block => self.block(expr),
            Kind::Lambda | Kind::Template => self.parameters(expr),
            Kind::Parameter | Kind::Rest => self.parameter(expr),
            _ if is_definition(expr) => self.definition(expr),
            _ => {}
        }
    }

    fn own_issue(&self, expr: &Expr<'_>) -> Option<&'static str> {
        let (text, children) = (&*expr.text, &expr.children);
        let callee = nodes::Call(expr).callee();
        Some(match expr.kind {
            Kind::Variable => return variable_issue(expr),
            Kind::Number if overflows(text) => "NUMERIC_OVERFLOW",
            Kind::Keyword if matches!(text, "attr" | "private") => "RESERVED_WORD",
            Kind::Call if callee.kind == Kind::TemplateText => "ILLEGAL_EPP_PARAMETERS",
            Kind::Call if callee.kind != Kind::Name && callee.type_name().is_none() => {
                "ILLEGAL_EXPRESSION"
            }
            Kind::Collector if nodes::Collector(expr).ty().kind != Kind::Type => {
                "ILLEGAL_EXPRESSION"
            }
            Kind::Case | Kind::Selector => {
                let values = nodes::Choice(expr).branches().iter().flat_map(operands);
                values.filter(|value| value.symbol() == "default").nth(1)?;
                "DUPLICATE_DEFAULT"
            }
            Kind::Body => {
                children.iter().filter(|child| child.is(Kind::Attribute, "*")).nth(1)?;
                "MULTIPLE_ATTRIBUTES_UNFOLD"
            }
            Kind::Append if matches!(self.ancestors.last()?.kind, Kind::Body | Kind::Defaults) => {
                "ILLEGAL_ATTRIBUTE_APPEND"
            }
            Kind::Resource
                if !text.is_empty() && nodes::Resource(expr).ty().is(Kind::Name, "class") =>
            {
                "CLASS_NOT_VIRTUALIZABLE"
            }
            Kind::Defaults | Kind::Override if !text.is_empty() => "NOT_VIRTUALIZEABLE",
            _ => return None,
        })
    }

    fn assignment(&mut self, expr: &Expr<'_>) {
        let mut outer = self.ancestors.iter().rev().take_while(|outer| outer.kind != Kind::Lambda);
        let in_default = outer.any(|outer| outer.kind == Kind::Parameters);
        self.refuse_if(in_default, expr, "ILLEGAL_ASSIGNMENT_CONTEXT");
        if expr.text == "=" {
            self.target(nodes::Assignment(expr).target());
        } else {
            self.refuse(expr, "APPENDS_DELETES_NO_LONGER_SUPPORTED");
        }
    }

    fn target(&mut self, expr: &Expr<'_>) {
        match expr.kind {
            Kind::Variable => {
                self.refuse_if(is_match_group(&expr.text), expr, "ILLEGAL_NUMERIC_ASSIGNMENT");
                self.refuse_if(expr.text.contains(':'), expr, "CROSS_SCOPE_ASSIGNMENT");
            }
            Kind::List => expr.children.iter().for_each(|child| self.target(child)),
            Kind::Access => self.refuse(expr, "ILLEGAL_INDEXED_ASSIGNMENT"),
            _ => self.refuse(expr, "ILLEGAL_ASSIGNMENT"),
        }
    }

    fn query(&mut self, expr: &Expr<'_>) {
        match (expr.kind, &*expr.text) {
            (Kind::Binary, "and" | "or") | (Kind::Parentheses, _) => {
                expr.children.iter().for_each(|child| self.query(child));
            }
            (Kind::Binary, "==" | "!=")
            | (Kind::Absent | Kind::Variable | Kind::Number | Kind::Boolean, _) => {}
            _ => self.refuse_if(expr.string().is_none(), expr, "ILLEGAL_QUERY_EXPRESSION"),
        }
    }

    fn block(&mut self, block: &Expr<'_>) {
        if self.lacks_title(block) {
            self.refuse(block, "RESOURCE_WITHOUT_TITLE");
        } else if let [others @ .., _] = block.children.as_slice()
            && let Some(idle) = others.iter().find(|statement| is_idle(statement))
        {
            self.refuse(idle, "IDEM_EXPRESSION_NOT_LAST");
        }
    }

    fn lacks_title(&self, expr: &Expr<'_>) -> bool {
        self.language != Language::Plan
            && expr.kind == Kind::Block
            && expr.children.iter().map(|child| child.kind).eq([Kind::Name, Kind::Hash])
    }
}

/// The children that must have a value.
fn operands<'e, 'a>(expr: &'e Expr<'a>) -> &'e [Expr<'a>] {
    use Kind::{
        Append, Attribute, Binary, If, Interpolated, List, Pair, Parentheses, Relationship, Render,
        Unary,
    };
    match expr.kind {
        Append | Attribute | Binary | If | Interpolated | List | Pair | Parentheses
        | Relationship | Render | Unary => &expr.children,
        Kind::Assignment if expr.text == "=" => slice::from_ref(nodes::Assignment(expr).value()),
        Kind::Case | Kind::Selector => slice::from_ref(nodes::Choice(expr).subject()),
        Kind::Arm => nodes::Arm(expr).options(),
        _ => &[],
    }
}

fn is_definition(expr: &Expr<'_>) -> bool {
    use Kind::{Alias, Class, Define, Function, Node, TypeWithBody};
    matches!(expr.kind, Alias | Class | Define | Function | Node | TypeWithBody)
}

/// Whether Puppet considers a statement to have no effect.
fn is_idle(expr: &Expr<'_>) -> bool {
    use Kind::{
        Apply, Assignment, Call, Collector, Defaults, Override, Relationship, Render, Resource,
        TemplateText,
    };
    match expr.kind {
        Apply | Assignment | Call | Collector | Defaults | Override | Relationship | Render
        | Resource | TemplateText => false,
        Kind::Arm | Kind::Block | Kind::Case | Kind::If | Kind::Parentheses => {
            expr.children.iter().all(is_idle)
        }
        // A match sets `$1`.
        Kind::Binary => !matches!(&*expr.text, "=~" | "!~"),
        _ => !is_definition(expr),
    }
}

fn variable_issue(variable: &Expr<'_>) -> Option<&'static str> {
    if variable.text.starts_with(|c: char| c.is_ascii_digit()) {
        return (!is_match_group(&variable.text)).then_some("ILLEGAL_NUMERIC_VAR_NAME");
    }
    (!is_variable_name(variable.name())).then_some("ILLEGAL_VAR_NAME")
}

/// Takes a name without `$` or a leading `::`.
pub(crate) fn is_variable_name(name: &str) -> bool {
    is_local_name(name)
        || split_class(name)
            .is_some_and(|(class, last)| is_class_name(class) && is_local_name(last))
}

fn is_local_name(name: &str) -> bool {
    matches!(name.as_bytes(), [b'a'..=b'z' | b'_', ..]) && name.bytes().all(crate::lexer::is_word)
}

fn is_class_name(mut name: &str) -> bool {
    let is_segment = |segment: &str| is_local_name(segment) && !segment.starts_with('_');
    while let Some((outer, last)) = split_class(name)
        && is_segment(last)
    {
        name = outer;
    }
    is_segment(name)
}

fn is_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

fn is_match_group(name: &str) -> bool {
    is_digits(name) && (name == "0" || !name.starts_with('0'))
}

fn overflows(number: &str) -> bool {
    match number.as_bytes() {
        [b'0', b'x' | b'X', ..] => i64::from_str_radix(&number[2..], 16).is_err(),
        _ if !is_digits(number) => false,
        [b'0', ..] => i64::from_str_radix(number, 8).is_err(),
        _ => number.parse::<i64>().is_err(),
    }
}

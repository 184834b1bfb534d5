//! What the syntax of an expression says about its strings and its calls.
//!
//! This is worked out once for an expression. [Spelling](super::spellings) then needs only the values of each instance.

use std::sync::Arc;

use strata_diagnostics::SourceFile;
use strata_syntax::ast::{self, Segment};
use strata_syntax::{Parsed, Tree, json};
use strata_value::Step;

use crate::Expression;

/// How some code puts its strings together.
#[derive(Clone, Debug)]
pub(crate) enum Wording {
    Text(String),
    Any,
    /// One of these.
    Choice(Vec<Self>),
    /// All of these, one after the other.
    Sequence(Box<Self>, Vec<Self>),
    /// The value of an expression. If that is unknown, its parts say more, or for a reference its definition.
    Code(Arc<Expression>, Option<Arc<Self>>),
}

/// The calls in an expression or a template that matter to a review.
#[derive(Debug, Default)]
pub(crate) struct Calls {
    pub(super) reads: Vec<FileRead>,
    /// Whether it calls `type`, which only the console has.
    pub(super) has_type: bool,
}

/// A call of a function such as `file`.
#[derive(Debug)]
pub(super) struct FileRead {
    pub(super) path: Wording,
    /// The pattern of `fileset`.
    pub(super) glob: Option<Wording>,
    pub(super) is_template: bool,
}

impl Wording {
    /// Reads the code that the value at a path comes from.
    pub(crate) fn of(expression: &Expression, path: &[Step]) -> Self {
        let mut all = Vec::new();
        for parsed in parse(expression, path) {
            let inner = parsed.root().descendants().find_map(ast::Expression::cast);
            let root = ast::Expression::cast(parsed.root()).or(inner);
            all.push(Self::of_syntax(root, parsed.file()));
        }
        Self::Choice(all)
    }

    /// The parser's limit on nesting bounds the recursion.
    fn of_syntax(syntax: Option<ast::Expression<'_>>, file: &SourceFile) -> Self {
        use ast::Expression as Syntax;

        let Some(syntax) = syntax else { return Self::Any };
        let parts = match syntax {
            // It has the same value as what is inside.
            Syntax::Parenthesised(it) => return Self::of_syntax(it.expression(), file),
            Syntax::Template(it) => Some(Self::of_segments(it.segments(), file)),
            Syntax::Conditional(it) => {
                Some(Self::choice(it.if_true().into_iter().chain(it.if_false()), file))
            }
            Syntax::Tuple(it) => Some(Self::choice(it.elements(), file)),
            Syntax::Object(it) => {
                Some(Self::choice(it.items().filter_map(ast::ObjectItem::value), file))
            }
            Syntax::For(it) => {
                Some(Self::choice(it.value().into_iter().chain(it.collection()), file))
            }
            Syntax::Call(it) => Some(Self::of_call(it, file)),
            Syntax::Traversal(it) => match it.base() {
                Some(Syntax::Variable(_)) => None,
                base => Some(Self::of_syntax(base, file)),
            },
            _ => Some(Self::Any),
        };
        Self::Code(Arc::new(Expression::of_native(syntax, file)), parts.map(Arc::new))
    }

    fn choice<'t>(parts: impl Iterator<Item = ast::Expression<'t>>, file: &SourceFile) -> Self {
        Self::Choice(parts.map(|part| Self::of_syntax(Some(part), file)).collect())
    }

    fn of_segments(segments: Vec<Segment<'_>>, file: &SourceFile) -> Self {
        let of_segment = |segment| match segment {
            Segment::Text { value, .. } => Self::Text(value.to_string()),
            Segment::Interpolation(it) => Self::of_syntax(it.expression(), file),
            _ => Self::Any,
        };
        let start = Self::Text(String::new());
        Self::Sequence(start.into(), segments.into_iter().map(of_segment).collect())
    }

    fn of_call(call: ast::Call<'_>, file: &SourceFile) -> Self {
        let arguments: Vec<_> = call.arguments().collect();
        match (&*function_name(call), &arguments[..]) {
            // These choose among their arguments, or give the same path in another form.
            (
                "abspath" | "coalesce" | "compact" | "concat" | "distinct" | "flatten" | "merge"
                | "nonsensitive" | "one" | "pathexpand" | "sensitive" | "tolist" | "tomap"
                | "toset" | "tostring" | "try" | "values",
                _,
            ) => Self::choice(call.arguments(), file),
            ("lookup" | "element", [collection, _, default @ ..]) => {
                Self::choice(default.iter().chain([collection]).copied(), file)
            }
            ("join", [separator, ast::Expression::Tuple(parts)]) => {
                let separator = Self::of_syntax(Some(*separator), file);
                let mut others = Vec::new();
                for part in parts.elements().skip(1) {
                    others.extend([separator.clone(), Self::of_syntax(Some(part), file)]);
                }
                Self::Sequence(Self::of_syntax(parts.elements().next(), file).into(), others)
            }
            ("format", [ast::Expression::Template(format), values @ ..]) => {
                format.literal().map_or(Self::Any, |it| Self::of_format(&it, values, file))
            }
            _ => Self::Any,
        }
    }

    fn of_format(format: &str, values: &[ast::Expression<'_>], file: &SourceFile) -> Self {
        let mut pieces = format.split('%');
        let start = Self::Text(pieces.next().unwrap_or_default().to_owned());
        let mut others = Vec::new();
        for (at, piece) in pieces.enumerate() {
            let Some(text) = piece.strip_prefix(['s', 'd']) else {
                others.push(Self::Any);
                break;
            };
            others.push(Self::of_syntax(values.get(at).copied(), file));
            others.push(Self::Text(text.to_owned()));
        }
        Self::Sequence(start.into(), others)
    }
}

impl Calls {
    pub(crate) fn of(expression: &Expression) -> Self {
        let mut calls = Self::default();
        let source = expression.source_at(&[]);
        // Most expressions need no parsing.
        let may_call_type = source.split("type").skip(1).any(|it| it.trim_start().starts_with('('));
        if may_call_type || source.contains("file") {
            for parsed in parse(expression, &[]) {
                calls.add(&parsed);
            }
        }
        calls
    }

    pub(super) fn of_template(text: &str) -> Self {
        let mut calls = Self::default();
        let template = Parsed::template(SourceFile::new("", text));
        if template.errors().is_empty() {
            calls.add(&template);
        }
        calls
    }

    fn add(&mut self, parsed: &Parsed<Tree>) {
        for call in parsed.root().descendants().filter_map(ast::Call::cast) {
            let name = function_name(call);
            let argument = |at| Wording::of_syntax(call.arguments().nth(at), parsed.file());
            let is_template = name == "templatefile";
            if is_template || name.starts_with("file") {
                let glob = (name == "fileset").then(|| argument(1));
                self.reads.push(FileRead { path: argument(0), glob, is_template });
            }
            self.has_type |= name == "type";
        }
    }
}

fn function_name(call: ast::Call<'_>) -> String {
    call.name().trim_start_matches("core::").to_owned()
}

/// Parses a part of an expression again. In JSON, each string is a template.
fn parse(expression: &Expression, path: &[Step]) -> Vec<Parsed<Tree>> {
    let source = expression.source_at(path);
    if !expression.is_json {
        return vec![Parsed::expression(SourceFile::new("", format!("({source}\n)")))];
    }
    let document = json::parse(format!("[{source}]"));
    let mut templates = Vec::new();
    let mut pending = vec![document.root()];
    while let Some(value) = pending.pop() {
        if let Some(text) = value.as_str() {
            templates.push(Parsed::template(SourceFile::new("", &*text)));
        }
        pending.extend(value.elements().chain(value.properties().map(json::Property::value)));
    }
    templates.retain(|it| it.errors().is_empty());
    templates
}

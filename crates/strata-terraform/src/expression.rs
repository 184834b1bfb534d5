//! Compiled expressions, and what they refer to.

use std::ops::Range;
use std::sync::{Arc, OnceLock};

use strata_diagnostics::{Diagnostics, SourceFile, Span};
use strata_eval::static_analysis::{self as read, StepKind};
use strata_eval::{Program, Scope};
use strata_syntax::{Parsed, Tree, ast, schema};
use strata_value::{Key, Step, Value};

use crate::digest;
use crate::functions::namespaced;
use crate::part::{Part, choosing_ranges};
use crate::review::{Calls, Wording};

/// An expression that is ready to be evaluated, in a module or outside one.
#[derive(Clone, Debug)]
pub struct Expression {
    program: Program,
    pub(crate) span: Span,
    pub(crate) references: Vec<Reference>,
    /// The functions with `::` in their names that it may call.
    pub(crate) namespaced: Vec<String>,
    pub(crate) whole: Part,
    /// See [`choosing_ranges`].
    choosing: Vec<Range<usize>>,
    /// The text of `whole.range`.
    source: Box<str>,
    pub(crate) is_json: bool,
    shape: OnceLock<u64>,
    calls: OnceLock<Arc<Calls>>,
    /// The argument, if it is a call of `jsonencode` or `yamlencode`, or a list of one such call.
    pub(crate) encoded: Option<Box<Self>>,
}

/// A name and the constant steps after it.
#[derive(Clone, Debug)]
pub(crate) struct Reference {
    pub(crate) root: Key,
    pub(crate) steps: Vec<Step>,
    pub(crate) span: Span,
    range: Range<usize>,
}

/// The text of a part of an expression.
#[derive(Debug)]
pub(crate) struct Code {
    pub(crate) text: Box<str>,
    /// It leaves out layout and comments.
    pub(crate) digest: u64,
}

impl Expression {
    /// Compiles an expression that was parsed from `file`.
    pub fn new(syntax: schema::Expression<'_>, file: &SourceFile) -> Self {
        let references = read::variables(syntax).into_iter().map(|traversal| Reference {
            root: Key::new(traversal.root().unwrap_or_default()),
            steps: traversal.steps.iter().skip(1).map_while(|it| step(&it.kind)).collect(),
            span: file.span(traversal.range.clone()),
            range: traversal.range,
        });
        let text = file.text().get(syntax.range()).unwrap_or_default();
        let has_choice = ["?", "%{", " if "].iter().any(|sign| text.contains(sign));
        let source = Some(text).filter(|it| it.contains("::"));
        let is_separator = |c: char| !c.is_alphanumeric() && !matches!(c, '_' | '-' | ':');
        let words = source
            .unwrap_or_default()
            .split(is_separator)
            .map(|it| it.trim_start_matches(['-', ':']));
        Self {
            program: Program::of(syntax, file),
            span: file.span(syntax.range()),
            references: references.collect(),
            namespaced: words.filter(|word| word.contains("::")).map(str::to_owned).collect(),
            whole: Part::of(syntax, file),
            choosing: match syntax {
                schema::Expression::Native(native) => choosing_ranges(native.node()),
                // The templates in its strings are not at hand, so any of them may choose.
                schema::Expression::Json(_) if has_choice => vec![syntax.range()],
                schema::Expression::Json(_) => Vec::new(),
            },
            source: text.into(),
            is_json: matches!(syntax, schema::Expression::Json(_)),
            calls: OnceLock::new(),
            shape: OnceLock::new(),
            encoded: encoded(syntax).map(|it| Box::new(Self::new(it, file))),
        }
    }

    pub(crate) fn of_native(syntax: ast::Expression<'_>, file: &SourceFile) -> Self {
        Self::new(schema::Expression::Native(syntax), file)
    }

    /// Compiles code that is in no file. Returns `None` if the syntax is invalid.
    pub(crate) fn parse(code: &str) -> Option<Self> {
        let parsed = Parsed::expression(SourceFile::new("", format!("({code}\n)")));
        parsed.errors().is_empty().then(|| Self::of_tree(&parsed, parsed.file()))
    }

    /// Compiles a tree from `parse_expression` or `parse_template` that has no errors.
    pub fn of_tree(tree: &Tree, file: &SourceFile) -> Self {
        let mut nodes = std::iter::once(tree.root()).chain(tree.root().expressions());
        if let Some(expression) = nodes.find_map(ast::Expression::cast) {
            Self::of_native(expression, file)
        } else {
            let (references, namespaced, whole, source) = Default::default();
            let (program, span) = (Program::of_tree(tree, file), file.span(0..0));
            Self {
                program,
                span,
                references,
                namespaced,
                whole,
                choosing: Vec::new(),
                source,
                is_json: false,
                calls: OnceLock::new(),
                shape: OnceLock::new(),
                encoded: None,
            }
        }
    }

    /// Whether it refers to something that `scope` lacks, and so needs a module.
    pub fn needs_module(&self, scope: &Scope<'_>) -> bool {
        self.references.iter().any(|reference| match scope.variable(reference.root) {
            Some(var) if reference.root.as_str() == Some("var") => {
                reference.steps.first().is_some_and(|name| var.step(*name).is_none())
            }
            found => found.is_none(),
        })
    }

    /// Evaluates it with the variables and functions of `scope` alone.
    pub fn evaluate(&self, scope: &Scope<'_>) -> Result<Value, Diagnostics> {
        let namespaced = namespaced(&self.namespaced, scope);
        let scope = scope.child().with_functions(&namespaced);
        self.program.evaluate(&scope).map_err(Diagnostics::from_iter)
    }

    /// Returns the references that the value at `path` comes from. If one is that value, or contains
    /// it, the rest of the path comes with it.
    pub(crate) fn references_at<'e>(
        &'e self,
        path: &'e [Step],
    ) -> impl Iterator<Item = (&'e Reference, &'e [Step])> {
        let (part, path) = self.whole.at(path);
        self.references_in(part, path)
    }

    /// Like [`Self::references_at`], for one of its parts, and the path that is left there.
    pub(crate) fn references_in<'e>(
        &'e self,
        part: &'e Part,
        path: &'e [Step],
    ) -> impl Iterator<Item = (&'e Reference, &'e [Step])> {
        let within = self.references.iter().filter(|it| part.range.contains(&it.range.start));
        within.map(move |it| (it, if it.range == part.range { path } else { &[] }))
    }

    /// Whether it may call `sensitive`, or a function that reads a file. A false alarm only costs an evaluation.
    pub(crate) fn may_report(&self) -> bool {
        ["sensitive", "file", "template"].iter().any(|word| self.source.contains(word))
    }

    pub(crate) fn has_text_of(&self, other: &Self) -> bool {
        self.source == other.source && self.is_json == other.is_json
    }

    /// Digests its text without layout and comments.
    pub(crate) fn code(&self) -> u64 {
        self.code_at(&[]).digest
    }

    /// Returns the code that the value at `path` comes from.
    pub(crate) fn code_at(&self, path: &[Step]) -> &Arc<Code> {
        self.code_of(self.whole.at(path).0)
    }

    pub(crate) fn code_of<'p>(&self, part: &'p Part) -> &'p Arc<Code> {
        part.code.get_or_init(|| {
            let text = self.text_in(&part.range);
            Arc::new(Code { text: text.into(), digest: digest::of_code(text) })
        })
    }

    /// Says how that code puts its strings together.
    pub(crate) fn wording_at(&self, path: &[Step]) -> &Wording {
        self.whole.at(path).0.wording.get_or_init(|| Arc::new(Wording::of(self, path)))
    }

    pub(crate) fn calls(&self) -> &Calls {
        self.calls.get_or_init(|| Arc::new(Calls::of(self)))
    }

    /// Digests what can make it invalid for a provider, whatever its value is.
    pub(crate) fn shape(&self) -> u64 {
        if self.is_json {
            return self.code();
        }
        *self.shape.get_or_init(|| digest::of_shape(&self.source))
    }

    /// Returns the text that the value at `path` comes from.
    pub(crate) fn source_at(&self, path: &[Step]) -> &str {
        self.text_in(&self.whole.at(path).0.range)
    }

    fn text_in(&self, range: &Range<usize>) -> &str {
        let start = self.whole.range.start;
        &self.source[range.start - start..range.end - start]
    }

    /// Returns the location of that text.
    pub(crate) fn span_at(&self, path: &[Step]) -> Span {
        let (part, _) = self.whole.at(path);
        if self.span.is_none() {
            return self.span;
        }
        let start = self.span.start + (part.range.start - self.whole.range.start) as u32;
        Span::new(start, start + part.range.len() as u32)
    }

    pub(crate) fn source_of(&self, reference: &Reference) -> &str {
        self.text_in(&reference.range)
    }

    /// Returns the text that follows a reference, such as `[each.key].id`.
    pub(crate) fn source_after(&self, reference: &Reference) -> &str {
        self.source.get(reference.range.end - self.whole.range.start..).unwrap_or_default()
    }

    /// Whether the value of one of its references chooses the result, as it does in a condition.
    pub(crate) fn chooses_by(&self, reference: &Reference) -> bool {
        self.choosing.iter().any(|range| range.contains(&reference.range.start))
    }
}

impl Reference {
    /// Returns the name at a step, whether written as `.name` or `["name"]`.
    pub(crate) fn name(&self, at: usize) -> Option<Key> {
        if let Some(Step::Key(name)) = self.steps.get(at) { Some(*name) } else { None }
    }
}

/// Gives the value of a constant, and each part that is written in brackets, its origin.
pub(crate) fn with_origins(
    value: &Value,
    syntax: schema::Expression<'_>,
    file: &SourceFile,
) -> Value {
    Part::of(syntax, file).locate(value, file)
}

fn encoded(syntax: schema::Expression<'_>) -> Option<schema::Expression<'_>> {
    let schema::Expression::Native(mut syntax) = syntax else { return None };
    // This is how a `helm_release` gets its values.
    if let ast::Expression::Tuple(list) = syntax
        && list.elements().count() == 1
    {
        syntax = list.elements().next()?;
    }
    let ast::Expression::Call(call) = syntax else { return None };
    let is_encoding = matches!(&*call.name(), "jsonencode" | "yamlencode") && !call.is_expanding();
    let mut arguments = call.arguments();
    match (arguments.next(), arguments.next()) {
        (Some(only), None) if is_encoding => Some(schema::Expression::Native(only)),
        _ => None,
    }
}

fn step(kind: &StepKind) -> Option<Step> {
    match kind {
        StepKind::Attribute(name) => Some(Step::Key(Key::new(name))),
        StepKind::Index(key) => match key.as_str() {
            Some(name) => Some(Step::Key(Key::new(name))),
            None => usize::try_from(key.as_int()?).ok().map(Step::from),
        },
        _ => None,
    }
}

//! Compiled expressions, and what they refer to.

use std::collections::HashMap;
use std::ops::Range;
use std::sync::{Arc, OnceLock};

use strata_diagnostics::{Diagnostics, SourceFile, Span};
use strata_eval::static_analysis::{self as read, MapKey, StepKind};
use strata_eval::{Program, Scope};
use strata_syntax::{Tree, ast, schema};
use strata_value::{Key, Kind, Step, Value};

use crate::digest;
use crate::functions::namespaced;
use crate::located::origin;
use crate::review::{Calls, Wording};

/// An expression that is ready to be evaluated, in a module or outside one.
#[derive(Clone, Debug)]
pub struct Expression {
    program: Program,
    pub(crate) span: Span,
    pub(crate) references: Vec<Reference>,
    /// The functions with `::` in their names that it may call.
    pub(crate) namespaced: Vec<String>,
    parts: Part,
    /// The text of `parts.range`.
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

/// An expression, with its elements if it is a list or an object in brackets.
#[derive(Clone, Debug, Default)]
struct Part {
    range: Range<usize>,
    elements: Vec<(Step, Part)>,
    code: OnceLock<Arc<Code>>,
    wording: OnceLock<Arc<Wording>>,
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
        let source = file.text().get(syntax.range()).filter(|it| it.contains("::"));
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
            parts: Part::of(syntax),
            source: file.text().get(syntax.range()).unwrap_or_default().into(),
            is_json: matches!(syntax, schema::Expression::Json(_)),
            calls: OnceLock::new(),
            shape: OnceLock::new(),
            encoded: encoded(syntax).map(|it| Box::new(Self::new(it, file))),
        }
    }

    /// Compiles a tree from `parse_expression` or `parse_template` that has no errors.
    pub fn of_tree(tree: &Tree, file: &SourceFile) -> Self {
        let mut nodes = std::iter::once(tree.root()).chain(tree.root().expressions());
        if let Some(expression) = nodes.find_map(ast::Expression::cast) {
            Self::new(schema::Expression::Native(expression), file)
        } else {
            let (references, namespaced, parts, source) = Default::default();
            let (program, span) = (Program::of_tree(tree, file), file.span(0..0));
            Self {
                program,
                span,
                references,
                namespaced,
                parts,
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
        self.program.evaluate(&scope.child().with_functions(&namespaced)).map_err(all)
    }

    /// Returns the references that the value at `path` comes from. If one is that value, or contains
    /// it, the rest of the path comes with it.
    pub(crate) fn references_at<'e>(
        &'e self,
        path: &'e [Step],
    ) -> impl Iterator<Item = (&'e Reference, &'e [Step])> {
        let (part, path) = self.part_at(path);
        let within = self.references.iter().filter(|it| part.range.contains(&it.range.start));
        within.map(move |it| (it, if it.range == part.range { path } else { &[] }))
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
        self.part_at(path).0.code.get_or_init(|| {
            let text = self.source_at(path);
            Arc::new(Code { text: text.into(), digest: digest::of_code(text) })
        })
    }

    /// Says how that code puts its strings together.
    pub(crate) fn wording_at(&self, path: &[Step]) -> &Wording {
        self.part_at(path).0.wording.get_or_init(|| Arc::new(Wording::of(self, path)))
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
        let (part, _) = self.part_at(path);
        let start = self.parts.range.start;
        &self.source[part.range.start - start..part.range.end - start]
    }

    /// Returns the location of that text.
    pub(crate) fn span_at(&self, path: &[Step]) -> Span {
        let (part, _) = self.part_at(path);
        if self.span.is_none() {
            return self.span;
        }
        let start = self.span.start + (part.range.start - self.parts.range.start) as u32;
        Span::new(start, start + part.range.len() as u32)
    }

    pub(crate) fn source_of(&self, reference: &Reference) -> &str {
        let start = self.parts.range.start;
        &self.source[reference.range.start - start..reference.range.end - start]
    }

    /// Returns the text that follows a reference, such as `[each.key].id`.
    pub(crate) fn source_after(&self, reference: &Reference) -> &str {
        self.source.get(reference.range.end - self.parts.range.start..).unwrap_or_default()
    }

    /// Follows a path into brackets as far as they are written out, and returns the rest of the path.
    fn part_at<'p>(&self, mut path: &'p [Step]) -> (&Part, &'p [Step]) {
        let mut part = &self.parts;
        while let Some((step, rest)) = path.split_first()
            && let Some((_, element)) = part.elements.iter().rfind(|(it, _)| it == step)
        {
            (part, path) = (element, rest);
        }
        (part, path)
    }
}

impl Reference {
    /// Returns the name at a step, whether written as `.name` or `["name"]`.
    pub(crate) fn name(&self, at: usize) -> Option<Key> {
        if let Some(Step::Key(name)) = self.steps.get(at) { Some(*name) } else { None }
    }
}

impl Part {
    fn of(syntax: schema::Expression<'_>) -> Self {
        let list = read::list(syntax).unwrap_or_default().into_iter().enumerate();
        let list = list.map(|(at, element)| (Step::from(at), element));
        let map = read::map(syntax).unwrap_or_default().into_iter().filter_map(|pair| {
            let name = match pair.key {
                MapKey::Native(item) => Key::new(item.key()?.node().text().trim_matches('"')),
                MapKey::Json(property) => Key::new(&property.name()),
            };
            Some((Step::Key(name), pair.value))
        });
        let elements = list.chain(map).map(|(step, element)| (step, Self::of(element))).collect();
        Self { range: syntax.range(), elements, ..Self::default() }
    }

    /// The parser's limit on nesting bounds the recursion.
    fn locate(&self, value: &Value, file: &SourceFile) -> Value {
        let parts: HashMap<_, _> = self.elements.iter().map(|(step, it)| (*step, it)).collect();
        let inner = |step: Step, value: &Value| match parts.get(&step) {
            Some(part) => part.locate(value, file),
            None => value.clone(),
        };
        let rebuilt = match value.kind() {
            Kind::Tuple(all) => Value::tuple(
                all.iter().enumerate().map(|(at, it)| inner(at.into(), it)).collect::<Vec<_>>(),
            ),
            Kind::Object(map) => {
                Value::object(map.map_values(|_, it| inner(Step::Key(it.key), &it.value)))
            }
            _ => value.clone(),
        };
        rebuilt.at(origin(file.span(self.range.clone())))
    }
}

/// Gives the value of a constant, and each part that is written in brackets, its origin.
pub(crate) fn with_origins(
    value: &Value,
    syntax: schema::Expression<'_>,
    file: &SourceFile,
) -> Value {
    Part::of(syntax).locate(value, file)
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

pub(crate) fn all(errors: Vec<strata_diagnostics::Diagnostic>) -> Diagnostics {
    let mut all = Diagnostics::new();
    all.extend(errors);
    all
}

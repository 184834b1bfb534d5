//! Works out the strings that an unknown value can have in it.
//!
//! A *spelling* is a string with [`ANY`] for each unknown part, shown here as `*`. If both variables are unset,
//! `"${var.old ? "v1" : "v2"}/${var.stage}.yaml"` has the spellings `v1/*.yaml` and `v2/*.yaml`. A known part is
//! evaluated, and a reference is followed to its definition. Any other expression is `*`.

use std::collections::{BTreeSet, HashMap};

use strata_diagnostics::SourceFile;
use strata_syntax::ast::{self, Segment};
use strata_syntax::{Parsed, Tree, json, schema};
use strata_value::{Key, Step, Value};

use crate::Expression;
use crate::links::{Link, part_of};
use crate::run::Run;
use crate::state::{Node, Place};

/// No path has this character.
pub(crate) const ANY: char = '\0';

/// The depth of expressions and references, beyond which a part is unknown.
const MAX_DEPTH: usize = 48;

/// The number of combinations in a template, beyond which a part is unknown.
const MAX_COMBINATIONS: usize = 256;

/// The length of a spelling, beyond which a part is unknown.
const MAX_BYTES: usize = 16 << 10;

pub(super) type Spellings = BTreeSet<String>;

/// The spellings of the parts of nodes so far.
pub(super) type Memo = HashMap<(Node, Vec<Step>), Spellings>;

pub(super) struct Speller<'r, 'c, 's> {
    run: &'r mut Run<'c, 's>,
    memo: &'r mut Memo,
    depth: usize,
}

/// A place, and the text that was parsed for it.
#[derive(Clone, Copy)]
struct Context<'p, 'c> {
    place: &'p Place<'c>,
    file: &'p SourceFile,
}

impl<'r, 'c, 's> Speller<'r, 'c, 's> {
    pub(super) fn new(run: &'r mut Run<'c, 's>, memo: &'r mut Memo) -> Self {
        Self { run, memo, depth: 0 }
    }

    /// Spells the strings at a path in the result of an expression.
    pub(super) fn result(
        &mut self,
        place: &Place<'c>,
        expression: &Expression,
        path: &[Step],
    ) -> Spellings {
        let mut all = Spellings::new();
        for parsed in parse(expression, path) {
            let root = parsed.root().descendants().find_map(ast::Expression::cast);
            let root = ast::Expression::cast(parsed.root()).or(root);
            all.extend(self.spell(Context { place, file: parsed.file() }, root));
        }
        all
    }

    /// Spells the paths that the functions in an expression may read, also in the templates that it renders.
    pub(super) fn files(&mut self, place: &Place<'c>, expression: &Expression) -> Spellings {
        let mut paths = Spellings::new();
        // Each of those functions has `file` in its name, so most expressions need no parsing.
        if !expression.source_at(&[]).contains("file") {
            return paths;
        }
        let mut templates = Spellings::new();
        let mut pending = parse(expression, &[]);
        while let Some(parsed) = pending.pop() {
            let context = Context { place, file: parsed.file() };
            for call in parsed.root().descendants().filter_map(ast::Call::cast) {
                for path in self.read_by(context, call) {
                    if function_name(call) == "templatefile"
                        && !path.contains(ANY)
                        && templates.insert(path.clone())
                    {
                        pending.extend(self.template(&path));
                    }
                    paths.insert(path);
                }
            }
        }
        paths
    }

    fn read_by(&mut self, context: Context<'_, 'c>, call: ast::Call<'_>) -> Spellings {
        let name = function_name(call);
        if !name.starts_with("file") && name != "templatefile" {
            return Spellings::new();
        }
        let paths = self.spell(context, call.arguments().next());
        if name != "fileset" {
            return paths;
        }
        let globs = self.spell(context, call.arguments().nth(1));
        joined(&paths, &globs.iter().map(|it| format!("/{}", of_glob(it))).collect())
    }

    /// Reads a template through `file`, which knows where functions may look.
    fn template(&self, path: &str) -> Option<Parsed<Tree>> {
        let call = Parsed::expression(SourceFile::new("", "file(path)"));
        let names = [(Key::new("path"), Value::text(path))].into_iter().collect();
        let text =
            Expression::of_tree(&call, call.file()).evaluate(&self.run.scope.isolated(names));
        let template = Parsed::template(SourceFile::new("", text.ok()?.as_str()?));
        template.errors().is_empty().then_some(template)
    }

    fn spell(
        &mut self,
        context: Context<'_, 'c>,
        syntax: Option<ast::Expression<'_>>,
    ) -> Spellings {
        use ast::Expression as Syntax;

        let Some(syntax) = syntax.filter(|_| self.depth < MAX_DEPTH) else { return anything() };
        let expression = Expression::new(schema::Expression::Native(syntax), context.file);
        if let Ok(value) = self.run.evaluate(context.place, &expression)
            && !value.contains_unknown()
        {
            return of_value(&value);
        }
        self.depth += 1;
        let spellings = match syntax {
            Syntax::Template(it) => self.segments(context, it.segments()),
            Syntax::Parenthesised(it) => self.spell(context, it.expression()),
            Syntax::Conditional(it) => {
                self.union(context, it.if_true().into_iter().chain(it.if_false()))
            }
            Syntax::Tuple(it) => self.union(context, it.elements()),
            Syntax::Object(it) => {
                self.union(context, it.items().filter_map(ast::ObjectItem::value))
            }
            Syntax::For(it) => self.union(context, it.value().into_iter().chain(it.collection())),
            Syntax::Call(it) => self.call(context, it),
            Syntax::Traversal(it) => match it.base() {
                Some(Syntax::Variable(_)) => self.reference(context.place, &expression),
                base => self.spell(context, base),
            },
            _ => anything(),
        };
        self.depth -= 1;
        spellings
    }

    fn union<'t>(
        &mut self,
        context: Context<'_, 'c>,
        parts: impl Iterator<Item = ast::Expression<'t>>,
    ) -> Spellings {
        parts.flat_map(|part| self.spell(context, Some(part))).collect()
    }

    fn segments(&mut self, context: Context<'_, 'c>, segments: Vec<Segment<'_>>) -> Spellings {
        let mut all = exactly("");
        for segment in segments {
            let next = match segment {
                Segment::Text { value, .. } => exactly(&value),
                Segment::Interpolation(it) => self.spell(context, it.expression()),
                _ => anything(),
            };
            all = joined(&all, &next);
        }
        all
    }

    fn call(&mut self, context: Context<'_, 'c>, call: ast::Call<'_>) -> Spellings {
        let arguments: Vec<_> = call.arguments().collect();
        match (&*function_name(call), &arguments[..]) {
            // These choose among their arguments, or give the same path in another form.
            (
                "abspath" | "coalesce" | "compact" | "concat" | "distinct" | "flatten" | "merge"
                | "nonsensitive" | "one" | "pathexpand" | "sensitive" | "tolist" | "tomap"
                | "toset" | "tostring" | "try" | "values",
                _,
            ) => self.union(context, call.arguments()),
            ("lookup" | "element", [collection, _, default @ ..]) => {
                self.union(context, default.iter().chain([collection]).copied())
            }
            ("join", [separator, ast::Expression::Tuple(parts)]) => {
                let separator = self.spell(context, Some(*separator));
                let mut all = self.spell(context, parts.elements().next());
                for part in parts.elements().skip(1) {
                    all = joined(&joined(&all, &separator), &self.spell(context, Some(part)));
                }
                all
            }
            ("format", [ast::Expression::Template(format), values @ ..]) => {
                match format.literal() {
                    Some(format) => self.format(context, &format, values),
                    None => anything(),
                }
            }
            _ => anything(),
        }
    }

    fn format(
        &mut self,
        context: Context<'_, 'c>,
        format: &str,
        values: &[ast::Expression<'_>],
    ) -> Spellings {
        let mut pieces = format.split('%');
        let mut all = exactly(pieces.next().unwrap_or_default());
        for (at, piece) in pieces.enumerate() {
            let Some(text) = piece.strip_prefix(['s', 'd']) else {
                return joined(&all, &anything());
            };
            all = joined(
                &joined(&all, &self.spell(context, values.get(at).copied())),
                &exactly(text),
            );
        }
        all
    }

    /// Follows the first reference. For `local.paths[var.stage]`, that gives all strings in `local.paths`.
    fn reference(&mut self, place: &Place<'c>, expression: &Expression) -> Spellings {
        let mut all = Spellings::new();
        let mut nodes = Vec::new();
        let mut switch = None;
        for (link, reference) in self.run.view().links(place, expression, &[]) {
            if !std::ptr::eq(reference, expression.references.as_ptr()) {
                break;
            }
            match link {
                Link::Value(node, path) => nodes.push((node, path)),
                Link::Block(..) => all.extend(anything()),
                Link::Own(value) => {
                    all.extend(of_value(&value));
                    if value.contains_unknown() {
                        switch = place.switch_of(reference.root);
                    }
                }
            }
        }
        if let Some((outside, switch)) = switch {
            all.extend(self.result(&outside, switch, &[]));
        }
        for (node, path) in nodes {
            all.extend(self.node(node, &path));
        }
        if all.is_empty() { anything() } else { all }
    }

    fn node(&mut self, node: Node, path: &[Step]) -> Spellings {
        let key = (node, path.to_vec());
        if let Some(known) = self.memo.get(&key) {
            return known.clone();
        }
        // A cycle finds this.
        self.memo.insert(key.clone(), anything());
        let (value, _) = part_of(&self.run.view().value(node), path);
        let spellings = match self.run.state.definition(self.run.configuration, node) {
            Some((place, expression)) if value.contains_unknown() => {
                self.result(&place, expression, path)
            }
            _ => of_value(&value),
        };
        self.memo.insert(key, spellings.clone());
        spellings
    }
}

/// Whether an expression has a call of a function.
pub(super) fn calls(expression: &Expression, name: &str) -> bool {
    let source = expression.source_at(&[]);
    let may_call = source.split(name).skip(1).any(|rest| rest.trim_start().starts_with('('));
    may_call
        && parse(expression, &[]).iter().any(|parsed| {
            parsed
                .root()
                .descendants()
                .filter_map(ast::Call::cast)
                .any(|it| function_name(it) == name)
        })
}

/// Spells the leaves of a value.
pub(super) fn of_value(value: &Value) -> Spellings {
    let mut all = Spellings::new();
    for (_, leaf) in value.unmark_deep().0.leaves() {
        if !leaf.is_known() {
            all.insert(ANY.to_string());
        }
        all.extend(leaf.as_str().map(str::to_owned));
        all.extend(leaf.number_text());
        all.extend(leaf.as_bool().map(|it| it.to_string()));
    }
    all
}

/// Keeps the text before the first wildcard and after the last. `**/` also matches no directory.
fn of_glob(glob: &str) -> String {
    let mut parts = glob.split(['*', '?', '[', ']', '{', '}', '\\']);
    match (parts.next(), parts.next_back()) {
        (Some(start), Some(end)) => format!("{start}{ANY}{}", end.trim_start_matches('/')),
        _ => glob.to_owned(),
    }
}

fn anything() -> Spellings {
    Spellings::from([ANY.to_string()])
}

fn exactly(text: &str) -> Spellings {
    Spellings::from([text.to_owned()])
}

fn joined(starts: &Spellings, ends: &Spellings) -> Spellings {
    let is_usable = (1..=MAX_COMBINATIONS).contains(&(starts.len() * ends.len()));
    let ends = if is_usable { ends } else { &anything() };
    let mut all = Spellings::new();
    for start in starts {
        for end in ends {
            // Locals that each repeat the one before would double the length at each step.
            let is_long = start.len() + end.len() > MAX_BYTES;
            all.insert(if is_long { format!("{start}{ANY}") } else { format!("{start}{end}") });
        }
    }
    all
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

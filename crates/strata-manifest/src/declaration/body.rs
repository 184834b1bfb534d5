//! Resource bodies, which accept arbitrary attributes and blocks.

use std::collections::HashMap;

use strata_diagnostics::{Diagnostic, SourceFile, Span};
use strata_eval::body;
use strata_eval::static_analysis::{keyword, list};
use strata_syntax::{ast, schema};
use strata_value::Key;

use crate::expression::{Expression, RawReference};

/// The attributes of a resource that may list disabled resources.
const RESOURCE_LISTS: [&str; 2] = ["notify", "subscribe"];

#[derive(Debug, Default)]
pub(crate) struct Body {
    /// Sorted by name.
    pub(crate) attributes: Vec<Attribute>,
    /// In source order.
    pub(crate) blocks: Vec<Block>,
}

#[derive(Debug)]
pub(crate) struct Attribute {
    pub(crate) name: Key,
    pub(crate) name_span: Span,
    pub(crate) value: Expression,
    /// For [`RESOURCE_LISTS`]: the expressions that `value` only joins into a list.
    pub(crate) parts: Vec<Expression>,
}

/// A nested block, or the template of a `dynamic` block.
#[derive(Debug)]
pub(crate) struct Block {
    pub(crate) ty: Key,
    pub(crate) span: Span,
    pub(crate) labels: Vec<Key>,
    pub(crate) body: Body,
    pub(crate) dynamic: Option<Dynamic>,
}

#[derive(Debug)]
pub(crate) struct Dynamic {
    pub(crate) for_each: Expression,
    pub(crate) iterator: Key,
    pub(crate) labels: Vec<Expression>,
}

impl Body {
    /// Reads a body without its meta-arguments and collects its references.
    ///
    /// JSON does not distinguish blocks from attributes, so everything in JSON is an attribute.
    pub(super) fn read(
        rest: &body::Body<'_>,
        references: &mut Vec<RawReference>,
        errors: &mut Vec<Diagnostic>,
    ) -> Self {
        let Some((native, file)) = rest.native() else {
            let (attributes, diagnostics) = rest.just_attributes();
            errors.extend(diagnostics);
            let attributes = attributes.iter().filter_map(|set| {
                let syntax = set.expression.syntax()?;
                let value = Expression::read(set, references)?;
                let parts = if RESOURCE_LISTS.contains(&&*set.name) {
                    parts(syntax, set.expression.file())
                } else {
                    Vec::new()
                };
                Some(Attribute {
                    name: Key::text(&set.name),
                    name_span: set.name_span,
                    value,
                    parts,
                })
            });
            return Self { attributes: sorted(attributes.collect()), blocks: Vec::new() };
        };
        let mut reader = Reader { file, references, errors, iterators: Vec::new() };
        let mut body = reader.body(native, &["for_each", "count", "depends_on"], &["control"]);
        for name in RESOURCE_LISTS {
            if let Some(syntax) = native.attribute(name).and_then(ast::Attribute::expression)
                && let Some(read) = body.attributes.iter_mut().find(|a| a.name == Key::text(name))
            {
                read.parts = parts(schema::Expression::Native(syntax), file);
            }
        }
        body
    }
}

/// Takes apart `[…]`, `concat(…)` and `flatten(…)`.
fn parts(syntax: schema::Expression<'_>, file: &SourceFile) -> Vec<Expression> {
    let elements = match syntax {
        schema::Expression::Native(ast::Expression::Call(call))
            if matches!(&*call.name(), "concat" | "flatten") =>
        {
            Ok(call.arguments().map(schema::Expression::Native).collect())
        }
        _ => list(syntax),
    };
    match elements {
        Ok(elements) => elements.into_iter().flat_map(|element| parts(element, file)).collect(),
        Err(_) => vec![Expression::new(syntax, file)],
    }
}

fn sorted(mut attributes: Vec<Attribute>) -> Vec<Attribute> {
    attributes.sort_by(|a, b| a.name.cmp_text(b.name));
    attributes
}

/// Reads native syntax. The parser's nesting limit bounds the recursion.
struct Reader<'r> {
    file: &'r SourceFile,
    references: &'r mut Vec<RawReference>,
    errors: &'r mut Vec<Diagnostic>,
    /// The iterators of the enclosing `dynamic` blocks.
    iterators: Vec<String>,
}

impl Reader<'_> {
    /// Reads a body, skipping the given `arguments` and `blocks`.
    fn body(&mut self, body: ast::Body<'_>, arguments: &[&str], blocks: &[&str]) -> Body {
        let mut read = Body::default();
        let mut spans: HashMap<&str, Span> = HashMap::new();
        for attribute in body.attributes().filter(|a| !arguments.contains(&a.name())) {
            let Some(value) = attribute.expression() else { continue };
            let name_span = self.file.span(attribute.name_range());
            spans.insert(attribute.name(), name_span);
            let name = Key::text(attribute.name());
            let value = self.expression(schema::Expression::Native(value));
            read.attributes.push(Attribute { name, name_span, value, parts: Vec::new() });
        }
        for block in body.blocks().filter(|block| !blocks.contains(&block.block_type())) {
            let Some(read_block) = self.block(block) else { continue };
            if let Some(attribute) = read_block.ty.as_str().and_then(|ty| spans.get(ty)) {
                self.errors.push(same_name(self.file.span(block.def_range()), *attribute));
            }
            read.blocks.push(read_block);
        }
        read.attributes = sorted(read.attributes);
        read
    }

    fn block(&mut self, block: ast::Block<'_>) -> Option<Block> {
        if block.block_type() == "dynamic" {
            return self.dynamic(block);
        }
        let labels: Vec<Key> = block.labels().map(|label| Key::text(&label.value())).collect();
        let inner = block.body()?;
        if let Some(attribute) = inner.attribute("labels").filter(|_| !labels.is_empty()) {
            let attribute = self.file.span(attribute.name_range());
            self.errors.push(same_name(self.file.span(block.def_range()), attribute));
        }
        let body = self.body(inner, &[], &[]);
        let span = self.file.span(block.def_range());
        Some(Block { ty: Key::text(block.block_type()), span, labels, body, dynamic: None })
    }

    /// `dynamic "type" { for_each = … content { … } }`
    fn dynamic(&mut self, block: ast::Block<'_>) -> Option<Block> {
        let schema = schema::Schema::new()
            .required("for_each")
            .optional("iterator")
            .optional("labels")
            .block("content", [""; 0]);
        let (found, diagnostics) = schema::Body::of_block(block).content(&schema);
        self.errors.extend(diagnostics.iter().map(|error| error.diagnostic(self.file)));
        let mut labels = block.labels();
        let (Some(ty), None) = (labels.next(), labels.next()) else {
            self.errors.push(
                Diagnostic::error("config-dynamic", "a `dynamic` block needs exactly one label")
                    .at(self.file.span(block.def_range()), "")
                    .hint("name the type of block to generate: `dynamic \"rule\" { … }`"),
            );
            return None;
        };
        let ty = ty.value().into_owned();
        let for_each = self.expression(found.attribute("for_each")?.expression?);
        let iterator = match found.attribute("iterator").and_then(|set| set.expression) {
            None => ty.clone(),
            Some(name) => keyword(name).or_else(|| {
                self.errors.push(
                    Diagnostic::error("hcl-dynamic-iterator", "the iterator must be a single name")
                        .at(self.file.span(name.range()), "not an identifier")
                        .hint("write `iterator = item`, then use `item.key` and `item.value` in the content"),
                );
                None
            })?,
        };
        self.iterators.push(iterator.clone());
        let span = self.file.span(block.def_range());
        let block = self.generated(block, &found, &ty);
        self.iterators.pop();
        let (labels, body) = block?;
        let dynamic = Some(Dynamic { for_each, iterator: Key::text(&iterator), labels });
        Some(Block { ty: Key::text(&ty), span, labels: Vec::new(), body, dynamic })
    }

    /// Reads the parts of a `dynamic` block where the iterator is in scope: labels and content.
    fn generated(
        &mut self,
        block: ast::Block<'_>,
        found: &schema::Content<'_>,
        ty: &str,
    ) -> Option<(Vec<Expression>, Body)> {
        let mut labels = Vec::new();
        if let Some(set) = found.attribute("labels").and_then(|set| set.expression) {
            match list(set) {
                Ok(elements) => {
                    labels = elements.into_iter().map(|e| self.expression(e)).collect();
                }
                Err(error) => self.errors.push(error.diagnostic(self.file)),
            }
        }
        let mut contents = block.body()?.blocks().filter(|block| block.block_type() == "content");
        let (Some(content), None) = (contents.next(), contents.next()) else {
            self.errors.push(
                Diagnostic::error(
                    "hcl-dynamic-content",
                    format!("the `dynamic` block for `{ty}` needs exactly one `content` block"),
                )
                .at(self.file.span(block.def_range()), "")
                .hint("put the body of the generated blocks in `content { … }`"),
            );
            return None;
        };
        Some((labels, self.body(content.body()?, &[], &[])))
    }

    fn expression(&mut self, expression: schema::Expression<'_>) -> Expression {
        let free =
            |written: &RawReference| self.iterators.iter().all(|name| name != written.root());
        let found: Vec<RawReference> =
            RawReference::all(expression, self.file).into_iter().filter(free).collect();
        self.references.extend(found);
        Expression::new(expression, self.file)
    }
}

fn same_name(block: Span, attribute: Span) -> Diagnostic {
    Diagnostic::error("config-block-name", "this block conflicts with an attribute")
        .at(block, "the block")
        .label(attribute, "the attribute")
        .note("blocks become a list named after their type, and their labels become the list `labels`")
        .hint("rename one of them")
}

//! Reads the arguments of resources, data sources, module calls and providers.
//!
//! Without a provider's schema, the syntax decides what is a nested block. JSON does not show that, so
//! there an object is an argument, unless it has a `dynamic` block in it.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use strata_diagnostics::{SourceFile, Span};
use strata_eval::static_analysis::keyword;
use strata_syntax::json::{self, ValueKind};
use strata_syntax::schema::{self, Schema};
use strata_value::{Key, Value};

use crate::declarations::with_body;
use crate::variable::constant;
use crate::{Expression, digest, settings};

/// The parts of a block that tell Terraform how to treat it. They have references, and no values.
pub(crate) const UNEVALUATED: [&str; 6] =
    ["provider", "providers", "depends_on", "lifecycle", "provisioner", "connection"];

/// The top-level blocks that have values, with their labels.
pub(crate) const EVALUATED: [(&str, &[&str]); 5] = [
    ("resource", &["type", "name"]),
    ("data", &["type", "name"]),
    ("ephemeral", &["type", "name"]),
    ("module", &["name"]),
    ("provider", &["name"]),
];

#[derive(Debug, Default)]
pub(crate) struct Blocks {
    /// By addresses such as `aws_vpc.main`, `module.dns` and `provider.aws.west`.
    pub(crate) by_address: BTreeMap<String, Block>,
    /// All else that Terraform reads, by names such as `moved` and `aws_vpc.main.lifecycle`.
    pub(crate) texts: BTreeMap<String, Text>,
}

#[derive(Debug)]
pub(crate) struct Block {
    pub(crate) span: Span,
    pub(crate) switch: Option<Switch>,
    pub(crate) body: Body,
}

/// The argument that decides which instances a block has.
#[derive(Debug)]
pub(crate) enum Switch {
    Count(Expression),
    ForEach(Expression),
    /// OpenTofu's `enabled`, in `lifecycle`.
    Enabled(Expression),
}

#[derive(Debug, Default)]
pub(crate) struct Body {
    pub(crate) arguments: Vec<(Key, Expression)>,
    pub(crate) blocks: Vec<Nested>,
}

#[derive(Debug)]
pub(crate) struct Nested {
    pub(crate) name: Key,
    pub(crate) body: Body,
    /// For a `dynamic` block, its iterator and its `for_each`.
    pub(crate) repetition: Option<(Key, Expression)>,
}

/// Source that can be compared, but not evaluated.
#[derive(Debug)]
pub(crate) struct Text {
    pub(crate) span: Span,
    pub(crate) digest: u64,
    /// The address of the block that it is in, if any.
    pub(crate) owner: Option<String>,
    /// Its attributes at any depth. Some are not meant as values, such as `ignore_changes`.
    pub(crate) expressions: Vec<(Key, Expression)>,
    /// See [`crate::Item::written`].
    pub(crate) written: Option<Value>,
}

/// An attribute or a block.
pub(crate) struct Member<'t> {
    pub(crate) name: String,
    pub(crate) range: Range<usize>,
    pub(crate) expression: Option<schema::Expression<'t>>,
    pub(crate) labels: Vec<String>,
    pub(crate) body: Option<schema::Body<'t>>,
}

impl Blocks {
    /// The files were read before, so they have no errors.
    pub(crate) fn read(files: &[(Arc<SourceFile>, bool)]) -> Self {
        let mut blocks = Self::default();
        for (file, _) in files {
            let _ = with_body(file, |body| blocks.add_file(&body, file));
        }
        blocks
    }

    fn add_file(&mut self, body: &schema::Body<'_>, file: &SourceFile) {
        let schema = EVALUATED
            .into_iter()
            .fold(Schema::new(), |all, (name, labels)| all.block(name, labels.iter().copied()));
        for block in body.partial_content(&schema).0.blocks {
            self.add_block(&block, file);
        }
        for output in body.partial_content(&Schema::new().block("output", ["name"])).0.blocks {
            for member in members(&output.body) {
                if matches!(&*member.name, "depends_on" | "precondition") {
                    self.add_text(Some(&address(&output, file)), &member, file);
                }
            }
        }
        for member in members(body) {
            let name = &*member.name;
            let has_values = EVALUATED.iter().any(|(it, _)| *it == name)
                || matches!(name, "variable" | "locals" | "output" | "//");
            if !has_values {
                self.add_text(None, &member, file);
            }
        }
    }

    /// A second block with the same address is an override (Terraform, "Override Files").
    fn add_block(&mut self, block: &schema::Block<'_>, file: &SourceFile) {
        let address = address(block, file);
        for member in members(&block.body) {
            if UNEVALUATED.contains(&&*member.name) {
                self.add_text(Some(&address), &member, file);
            }
        }
        let mut body = Body::read(&block.body, file, &UNEVALUATED);
        let count = body.take("count").map(Switch::Count);
        let for_each = body.take("for_each").map(Switch::ForEach);
        let switch = count.or(for_each).or_else(|| enabled(&block.body, file));
        if let Some(first) = self.by_address.get_mut(&address) {
            first.switch = switch.or(first.switch.take());
            first.body.override_with(body);
        } else {
            let span = file.span(block.def_range.clone());
            self.by_address.insert(address, Block { span, switch, body });
        }
    }

    fn add_text(&mut self, owner: Option<&str>, member: &Member<'_>, file: &SourceFile) {
        let name = owner.map_or_else(|| member.name.clone(), |it| format!("{it}.{}", member.name));
        let text = self.texts.entry(name).or_insert_with(|| Text {
            span: file.span(member.range.clone()),
            digest: 0,
            owner: owner.map(str::to_owned),
            expressions: Vec::new(),
            written: None,
        });
        let more = digest::of_code(&file.text()[member.range.clone()]);
        // Provisioners run in their order. Top-level blocks can be in any order, and in any file.
        text.digest = match owner {
            Some(_) => digest::of((text.digest, more)),
            None => text.digest.wrapping_add(more),
        };
        member.add_expressions(file, &mut text.expressions);
        settings::add(&mut text.written, member, file);
    }
}

impl Member<'_> {
    /// The parser's limit on nesting bounds the recursion.
    fn add_expressions(&self, file: &SourceFile, all: &mut Vec<(Key, Expression)>) {
        if let Some(expression) = self.expression {
            all.push((Key::new(&self.name), Expression::new(expression, file)));
        }
        for inner in self.body.iter().flat_map(members) {
            inner.add_expressions(file, all);
        }
    }
}

impl Switch {
    pub(crate) const fn expression(&self) -> &Expression {
        let (Self::Count(expression) | Self::ForEach(expression) | Self::Enabled(expression)) =
            self;
        expression
    }

    pub(crate) const fn name(&self) -> &'static str {
        match self {
            Self::Count(_) => "count",
            Self::ForEach(_) => "for_each",
            Self::Enabled(_) => "enabled",
        }
    }
}

impl Body {
    pub(crate) fn argument(&self, name: Key) -> Option<&Expression> {
        self.arguments.iter().find(|(it, _)| *it == name).map(|(_, expression)| expression)
    }

    /// Lists its arguments, and all expressions of its nested blocks.
    pub(crate) fn expressions(&self) -> Vec<&Expression> {
        let mut all = Vec::new();
        let mut pending = vec![self];
        while let Some(body) = pending.pop() {
            all.extend(body.arguments.iter().map(|(_, expression)| expression));
            for block in &body.blocks {
                all.extend(block.repetition.iter().map(|(_, for_each)| for_each));
                pending.push(&block.body);
            }
        }
        all
    }

    /// The parser's limit on nesting bounds the recursion.
    fn read(syntax: &schema::Body<'_>, file: &SourceFile, skipped: &[&str]) -> Self {
        let mut body = Self::default();
        for attribute in syntax.just_attributes().0 {
            match attribute.expression {
                _ if skipped.contains(&&*attribute.name) => {}
                Some(schema::Expression::Json(_)) if attribute.name == "dynamic" => {
                    let schema = Schema::new().block("dynamic", ["name"]);
                    for block in syntax.partial_content(&schema).0.blocks {
                        body.add_dynamic(&block.labels[0].value, &block.body, file);
                    }
                }
                Some(schema::Expression::Json(value)) if has_dynamic(value) => {
                    let is_array = value.kind() == ValueKind::Array;
                    for one in if is_array { value.elements().collect() } else { vec![value] } {
                        body.add_static(&attribute.name, &schema::Body::of_value(one), file);
                    }
                }
                Some(expression) => {
                    body.arguments
                        .push((Key::new(&attribute.name), Expression::new(expression, file)));
                }
                None => {}
            }
        }
        for block in syntax.native().into_iter().flat_map(strata_syntax::ast::Body::blocks) {
            let inner = schema::Body::of_block(block);
            match (block.block_type(), block.labels().next()) {
                (name, _) if skipped.contains(&name) => {}
                ("dynamic", Some(label)) => body.add_dynamic(&label.value(), &inner, file),
                (name, _) => body.add_static(name, &inner, file),
            }
        }
        body
    }

    fn add_static(&mut self, name: &str, syntax: &schema::Body<'_>, file: &SourceFile) {
        let body = Self::read(syntax, file, &[]);
        self.blocks.push(Nested { name: Key::new(name), body, repetition: None });
    }

    fn add_dynamic(&mut self, name: &str, syntax: &schema::Body<'_>, file: &SourceFile) {
        let schema =
            Schema::new().optional("for_each").optional("iterator").block("content", [""; 0]);
        let (parts, ..) = syntax.partial_content(&schema);
        let expression = |name| parts.attribute(name).and_then(|it| it.expression);
        let iterator = expression("iterator").and_then(keyword);
        let iterator = Key::new(iterator.as_deref().unwrap_or(name));
        let repetition = expression("for_each").map(|it| (iterator, Expression::new(it, file)));
        let body = parts.blocks.first().map(|it| Self::read(&it.body, file, &[]));
        self.blocks.push(Nested {
            name: Key::new(name),
            body: body.unwrap_or_default(),
            repetition,
        });
    }

    fn take(&mut self, name: &str) -> Option<Expression> {
        let at = self.arguments.iter().position(|(it, _)| it.as_str() == Some(name))?;
        Some(self.arguments.remove(at).1)
    }

    /// An argument replaces the one with its name, and a block replaces all of its type.
    fn override_with(&mut self, other: Self) {
        self.arguments.retain(|(name, _)| other.argument(*name).is_none());
        self.blocks.retain(|own| other.blocks.iter().all(|it| it.name != own.name));
        self.arguments.extend(other.arguments);
        self.blocks.extend(other.blocks);
    }
}

pub(crate) fn address(block: &schema::Block<'_>, file: &SourceFile) -> String {
    let mut names: Vec<String> = block.labels.iter().map(|it| it.value.to_string()).collect();
    if block.block_type != "resource" {
        names.insert(0, block.block_type.to_string());
    }
    if block.block_type == "provider" {
        let (content, ..) = block.body.partial_content(&Schema::new().optional("alias"));
        let alias = content.attribute("alias").and_then(|it| constant(it.expression?, file).ok());
        names.extend(alias.and_then(|it| it.value.as_str().map(str::to_owned)));
    }
    names.join(".")
}

fn enabled(body: &schema::Body<'_>, file: &SourceFile) -> Option<Switch> {
    let (content, ..) = body.partial_content(&Schema::new().block("lifecycle", [""; 0]));
    let (inner, ..) =
        content.blocks.first()?.body.partial_content(&Schema::new().optional("enabled"));
    Some(Switch::Enabled(Expression::new(inner.attribute("enabled")?.expression?, file)))
}

pub(crate) fn members<'t>(body: &schema::Body<'t>) -> Vec<Member<'t>> {
    let mut members = Vec::new();
    for schema::Attribute { name, range, expression, .. } in body.just_attributes().0 {
        members.push(Member {
            name: name.into_owned(),
            range,
            expression,
            labels: Vec::new(),
            body: None,
        });
    }
    for block in body.native().into_iter().flat_map(strata_syntax::ast::Body::blocks) {
        let name = block.block_type().to_owned();
        let body = Some(schema::Body::of_block(block));
        let labels = block.labels().map(|it| it.value().into_owned()).collect();
        members.push(Member { name, range: block.range(), expression: None, labels, body });
    }
    members
}

fn has_dynamic(value: json::Value<'_>) -> bool {
    let is_dynamic = |property: json::Property<'_>| {
        let mut blocks = property.value().properties().map(json::Property::value);
        let has_content =
            |body: json::Value<'_>| body.properties().any(|it| it.name() == "content");
        property.name() == "dynamic"
            && blocks.any(|it| has_content(it) || it.elements().any(has_content))
    };
    value.elements().any(has_dynamic)
        || value.properties().any(|it| is_dynamic(it) || has_dynamic(it.value()))
}

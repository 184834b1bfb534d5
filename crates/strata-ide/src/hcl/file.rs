//! The declarations and the references in one file of HCL. It may be half typed.

use std::ops::Range;
use std::sync::Arc;

use strata_syntax::ast::{self, Step};
use strata_syntax::schema::{Attribute, Block, Body, Schema};
use strata_syntax::{Parsed, SourceFile, Tree, parse_body, parse_expression};

use crate::SymbolKind;

#[derive(Default)]
pub(super) struct HclFile {
    pub path: String,
    pub text: Arc<str>,
    pub declarations: Vec<Declaration>,
    /// The names in each reference, such as `var`, `web` and `port`. Indexes are left out.
    pub references: Vec<Vec<Range<usize>>>,
    /// The names of the functions that it calls.
    pub calls: Vec<Range<usize>>,
}

pub(super) struct Declaration {
    /// Such as `var.port`, `output.url`, `data.aws_ami.web` or `file.motd`.
    pub address: String,
    /// The last label without its quotes, or the name of a local.
    pub name: Range<usize>,
    /// Those of a block. A local has itself.
    pub attributes: Vec<WrittenAttribute>,
}

pub(super) struct WrittenAttribute {
    pub name: String,
    pub name_range: Range<usize>,
    pub value: Range<usize>,
}

impl HclFile {
    pub(super) fn read(path: String, text: Arc<str>) -> Self {
        let mut file = Self { path, text, ..Self::default() };
        if crate::kind::is_json(file.path.as_ref()) {
            let document = Parsed::json(SourceFile::new(file.path.clone(), Arc::clone(&file.text)));
            file.add_declarations(&Body::of_json(&document));
        } else {
            let tree = parse_body(&*file.text);
            file.add_declarations(&Body::of_tree(&tree));
            file.add_uses(&tree);
        }
        file
    }

    /// Adds what another reading of the same offsets has found. Its declarations win.
    pub(super) fn merge(&mut self, other: Self) {
        self.declarations.retain(|own| other.declarations.iter().all(|it| it.name != own.name));
        self.declarations.extend(other.declarations);
        self.references.retain(|own| !other.references.contains(own));
        self.references.extend(other.references);
        self.calls.extend(other.calls);
    }

    pub(super) fn text_of(&self, range: &Range<usize>) -> &str {
        self.text.get(range.clone()).unwrap_or_default()
    }

    /// Locates a reference to a variable or a local, up to the member at an offset. It must have no index before that.
    pub(super) fn member_at(&self, offset: usize) -> Option<Range<usize>> {
        let up_to_offset = |names: &Vec<Range<usize>>| {
            let member = names.iter().find(|it| it.start <= offset && offset <= it.end)?;
            Some(names[0].start..member.end)
        };
        let range = self.references.iter().find_map(up_to_offset)?;
        let text = self.text_of(&range);
        let is_wanted = text.starts_with("var.") || text.starts_with("local.");
        (is_wanted && !text.contains(['[', '*'])).then_some(range)
    }

    /// Returns the value of an attribute if it is a string without interpolation.
    pub(super) fn string_of(&self, declaration: &Declaration, name: &str) -> Option<String> {
        // A heredoc ends with a line break.
        let tree = parse_expression(format!("{}\n", self.text_of(declaration.value_of(name)?)));
        Some(ast::Template::cast(tree.root().expressions().next()?)?.literal()?.into_owned())
    }

    fn add_declarations(&mut self, body: &Body<'_>) {
        let mut schema = Schema::new().block("locals", [""; 0]);
        for kind in ["variable", "output", "module"] {
            schema = schema.block(kind, ["name"]);
        }
        for kind in ["resource", "data", "ephemeral"] {
            schema = schema.block(kind, ["type", "name"]);
        }
        for block in body.partial_content(&schema).0.blocks {
            self.add_block(&block);
        }
    }

    fn add_block(&mut self, block: &Block<'_>) {
        let attributes: Vec<_> =
            block.body.just_attributes().0.iter().map(|it| self.attribute(it)).collect();
        let Some(label) = block.labels.last() else {
            for local in attributes {
                let (address, name) = (format!("local.{}", local.name), local.name_range.clone());
                self.declarations.push(Declaration { address, name, attributes: vec![local] });
            }
            return;
        };
        let mut steps = match &*block.block_type {
            "variable" => vec!["var"],
            "resource" => Vec::new(),
            other => vec![other],
        };
        steps.extend(block.labels.iter().map(|label| &*label.value));
        let name = self.unquoted(&label.range);
        self.declarations.push(Declaration { address: steps.join("."), name, attributes });
    }

    fn attribute(&self, attribute: &Attribute<'_>) -> WrittenAttribute {
        WrittenAttribute {
            name: attribute.name.to_string(),
            name_range: self.unquoted(&attribute.name_range),
            value: attribute.expression.map_or(0..0, strata_syntax::schema::Expression::range),
        }
    }

    fn unquoted(&self, range: &Range<usize>) -> Range<usize> {
        let text = self.text_of(range);
        let quotes = usize::from(text.len() > 1 && text.starts_with('"') && text.ends_with('"'));
        range.start + quotes..range.end - quotes
    }

    fn add_uses(&mut self, tree: &Tree) {
        for node in tree.root().descendants() {
            if let Some(call) = ast::Call::cast(node) {
                self.calls.push(call.name_range());
            } else if let Some(traversal) = ast::Traversal::cast(node)
                && let Some(root @ ast::Expression::Variable(_)) = traversal.base()
            {
                let mut names = vec![root.range()];
                for (_, step) in traversal.steps() {
                    if let Step::Attribute(name) = step {
                        names.push(name.range());
                    }
                }
                self.references.push(names);
            }
        }
    }
}

impl Declaration {
    pub(super) fn value_of(&self, name: &str) -> Option<&Range<usize>> {
        self.attributes.iter().find(|it| it.name == name).map(|it| &it.value)
    }

    pub(super) fn kind(&self) -> SymbolKind {
        match self.address.split('.').next() {
            Some("var" | "local" | "output") => SymbolKind::Variable,
            Some("module") => SymbolKind::Module,
            _ => SymbolKind::Block,
        }
    }
}

/// Locates the names at the top of a variable file.
pub(super) fn attribute_names(text: &str) -> Vec<Range<usize>> {
    let tree = parse_body(text);
    ast::Body::cast(tree.root())
        .iter()
        .flat_map(|it| it.attributes())
        .map(ast::Attribute::name_range)
        .collect()
}

//! Properties of edits. Shared by tests and a fuzz target.

mod edit;
mod laws;

use strata_edit::edit::{BlockPath, Document, ItemName};
use strata_syntax::ast::{Body, Item, Label};

/// More edits cost time without adding coverage.
const MAX_EDITS: usize = 8;

/// Applies and checks a series of edits, each selected by an operation number and a target number.
///
/// Before each edit, this also checks the properties of valid files.
pub(crate) fn any_file_is_edited(text: &str, edits: impl IntoIterator<Item = (usize, usize)>) {
    let mut document = Document::parse(text);
    assert_eq!(document.changes(), [] as [strata_edit::edit::TextEdit; 0]);
    for (what, which) in edits.into_iter().take(MAX_EDITS) {
        let targets = Target::all(&document);
        let target = &targets[which % targets.len()];
        let to = &targets[(which / targets.len()) % targets.len()];
        if document.tree().errors().is_empty() {
            laws::check(&document, target, to);
        }
        edit::check(text, &mut document, target, to, what);
    }
}

/// A body, and an item in it if it has one.
#[derive(Debug)]
struct Target {
    path: BlockPath,
    item: Option<ItemName>,
}

impl Target {
    /// Returns every addressable body and item, starting with the file.
    fn all(document: &Document) -> Vec<Self> {
        let mut found = vec![Self { path: BlockPath::root(), item: None }];
        if let Some(body) = Body::cast(document.tree().root()) {
            Self::walk(body, &BlockPath::root(), &mut found);
        }
        found
    }

    fn walk(body: Body<'_>, path: &BlockPath, found: &mut Vec<Self>) {
        let mut seen = Vec::new();
        for item in body.items() {
            let (name, inner) = match item {
                Item::Attribute(attribute) => (ItemName::attribute(attribute.name()), None),
                Item::Block(block) => {
                    let labels = block.labels().map(Label::value);
                    (ItemName::block(block.block_type(), labels), block.body())
                }
            };
            // A name selects only its first occurrence.
            if seen.contains(&name) {
                continue;
            }
            seen.push(name.clone());
            if let (Some(body), ItemName::Block(step)) = (inner, &name) {
                let path = BlockPath([path.0.as_slice(), std::slice::from_ref(step)].concat());
                found.push(Self { path: path.clone(), item: None });
                Self::walk(body, &path, found);
            }
            found.push(Self { path: path.clone(), item: Some(name) });
        }
    }

    fn attribute(&self) -> Option<&str> {
        match self.item.as_ref()? {
            ItemName::Attribute(name) => Some(name),
            ItemName::Block(_) => None,
        }
    }

    /// Returns the path into the item if it is a block, or else to the enclosing body.
    fn inside(&self) -> BlockPath {
        let mut path = self.path.clone();
        if let Some(ItemName::Block(step)) = &self.item {
            path.0.push(step.clone());
        }
        path
    }

    fn expression(&self, document: &Document) -> Option<String> {
        let mut body = Body::cast(document.tree().root())?;
        for step in &self.path.0 {
            let is_it = |block: &strata_syntax::ast::Block<'_>| {
                block.block_type() == step.block_type
                    && block.labels().map(Label::value).eq(step.labels.iter().cloned())
            };
            body = body.blocks().find(is_it)?.body()?;
        }
        let expression = body.attribute(self.attribute()?)?.expression()?;
        Some(expression.node().text().to_owned())
    }
}

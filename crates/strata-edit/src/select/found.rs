//! The results of a search.

use std::ops::Range;

use strata_syntax::ast::{Block, Body, Expression};
use strata_value::{Key, Map, Value};

use super::outline::{Form, Node, Outline};
use super::selector::{Segment, Selector};
use crate::convert::{body_to_data, expression_to_data};

/// A block, attribute, map entry or list element.
#[derive(Clone, Copy, Debug)]
pub struct Found<'o> {
    pub(super) outline: &'o Outline,
    pub(super) id: usize,
}

impl Outline {
    /// Returns everything that a path selects, in the order of the file. A path may leave out the last
    /// labels of a block.
    pub fn find(&self, selector: &Selector) -> Vec<Found<'_>> {
        self.find_where(selector, &mut |_| true)
    }

    /// Like [`Self::find`], within the parts that `is_chosen` accepts.
    ///
    /// It gets what the last wildcard selects: each resource for `resource.*.*.ami`. After `**`, that is
    /// the match itself, and without a wildcard it is the document.
    pub fn find_where(
        &self,
        selector: &Selector,
        is_chosen: &mut dyn FnMut(Found<'_>) -> bool,
    ) -> Vec<Found<'_>> {
        let selector = self.respelled(selector);
        let mut matches = self.search(&selector.0);
        matches.retain(|it| {
            it.missing.is_empty() && is_chosen(Found { outline: self, id: it.chosen })
        });
        matches.iter().map(|it| Found { outline: self, id: it.node }).collect()
    }
}

impl<'o> Found<'o> {
    fn node(self) -> &'o Node {
        &self.outline.nodes[self.id]
    }

    /// Returns the path that selects only this.
    pub fn path(self) -> String {
        let nodes = &self.outline.nodes;
        let ids = std::iter::successors(Some(self.id), |id| Some(nodes[*id].parent));
        let mut path = String::new();
        for node in
            ids.take_while(|id| *id != 0).map(|id| &nodes[id]).collect::<Vec<_>>().into_iter().rev()
        {
            node.names.iter().for_each(|name| Segment::Name(name.clone()).write(&mut path));
            if node.names.is_empty() || node.form == Form::Body && node.repeat.1 > 1 {
                Segment::Index(node.repeat.0).write(&mut path);
            }
        }
        path
    }

    /// Whether it is an HCL block.
    pub fn is_block(self) -> bool {
        self.node().form == Form::Body
    }

    /// Returns its name, or a block's type and labels. An element has none.
    pub fn names(self) -> &'o [String] {
        &self.node().names
    }

    /// Returns the bytes from its name to its end.
    pub fn range(self) -> Range<usize> {
        self.node().range.clone()
    }

    /// Returns the value as written, or the whole of a block, without the indentation of its place.
    pub fn source(self) -> String {
        let node = self.node();
        let range = if self.is_block() { &node.range } else { &node.value };
        self.outline.dedented(node, range.clone())
    }

    /// Returns the value as data. HCL becomes HCL JSON, so an expression is the string `${…}`. A YAML
    /// alias is a string too.
    pub fn value(self) -> Value {
        let Outline { file, tree, .. } = self.outline;
        let node = self.node();
        let source = || Value::string(self.source());
        if let Some(syntax) = tree.as_ref().and_then(|tree| tree.node(node.syntax)) {
            let body = Block::cast(syntax).and_then(Block::body).or_else(|| Body::cast(syntax));
            let block = body.and_then(|it| {
                body_to_data(it, file, &mut |it| Ok(expression_to_data(it, file))).ok()
            });
            return block
                .or_else(|| Some(expression_to_data(Expression::cast(syntax)?, file)))
                .unwrap_or_else(source);
        }
        let children = node.children.iter().map(|id| Self { id: *id, ..self });
        match &node.form {
            Form::Scalar(value) => value.clone(),
            Form::Map(_) => Value::object(
                children.map(|it| (Key::new(&it.names()[0]), it.value())).collect::<Map>(),
            ),
            Form::List(_) | Form::Documents => {
                Value::tuple(children.map(Self::value).collect::<Vec<_>>())
            }
            Form::Body | Form::Opaque => source(),
        }
    }
}

//! The named parts of a file, in a form that is the same for HCL, YAML and JSON.

use std::collections::{BTreeMap, HashMap};
use std::ops::Range;
use std::sync::{Arc, OnceLock};

use strata_codec::Limits;
use strata_codec::yaml::{self, Flavor, WrittenForm, WrittenNode, layout};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_syntax::ast::{Body, Expression, Item};
use strata_syntax::{NodeRef, Tree, parse_body};
use strata_value::Value;

use super::anchors::Anchor;

/// A file whose parts can be found and changed by path.
#[derive(Debug)]
pub struct Outline {
    pub(super) file: Arc<SourceFile>,
    pub(super) language: Language,
    /// The syntax tree of HCL.
    pub(super) tree: Option<Tree>,
    /// In the order of the file, each before its children. The first is the whole file.
    pub(super) nodes: Vec<Node>,
    /// For each node, its children by their first name. Made on first use.
    by_name: OnceLock<Vec<HashMap<String, Vec<usize>>>>,
    /// For each YAML map, the maps that merge it. Made on first use.
    pub(super) mergers: OnceLock<HashMap<usize, Vec<usize>>>,
    /// The YAML anchors of each name, in the order of the file. Made on first use.
    pub(super) anchors: OnceLock<HashMap<String, Vec<Anchor>>>,
    /// The YAML entries whose key is an alias, by their map and the name that it stands for. Made on first use.
    pub(super) aliased_keys: OnceLock<BTreeMap<(usize, String), Vec<usize>>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Language {
    Hcl,
    Yaml,
    Json,
}

#[derive(Debug)]
pub(super) struct Node {
    pub(super) parent: usize,
    pub(super) children: Vec<usize>,
    /// A block's type and labels, or one name. An element or a document has none.
    pub(super) names: Vec<String>,
    /// Its position among the siblings with the same names, and their number.
    pub(super) repeat: (usize, usize),
    /// From its name or `-` to its end.
    pub(super) range: Range<usize>,
    /// The source of its names.
    pub(super) key: Range<usize>,
    /// Just after its `=`, `:` or `-`.
    pub(super) head_end: usize,
    pub(super) value: Range<usize>,
    pub(super) form: Form,
    /// The index of its block or expression in the syntax tree.
    pub(super) syntax: usize,
    pub(super) tag: Option<String>,
    /// The nodes that its value and its key stand for, if they are YAML aliases.
    pub(super) alias_of: Option<usize>,
    pub(super) key_alias_of: Option<usize>,
}

#[derive(Clone, Debug, PartialEq)]
pub(super) enum Form {
    /// An HCL file or block.
    Body,
    /// A YAML file with several documents.
    Documents,
    /// A map or object, which is in brackets if the flag is set.
    Map(bool),
    /// A list, which is in brackets if the flag is set.
    List(bool),
    /// A scalar of YAML or JSON.
    Scalar(Value),
    /// Any other expression, or a YAML alias. Only the `inputs` of Terragrunt can have children.
    Opaque,
}

impl Outline {
    /// Reads a file in HCL's native syntax. Fails with the tree if that has errors.
    pub fn hcl(file: Arc<SourceFile>) -> Result<Self, Box<Tree>> {
        let tree = parse_body(Arc::clone(file.text()));
        let Some(body) = Body::cast(tree.root()).filter(|_| tree.errors().is_empty()) else {
            return Err(Box::new(tree));
        };
        let mut outline = Self::empty(file, Language::Hcl);
        let all = tree.root().range();
        outline.add(Node::new(0, Vec::new(), all.clone(), all, Form::Body));
        outline.body(0, body);
        Ok(Self { tree: Some(tree), ..outline }.counted())
    }

    /// Reads a YAML file as it is written: aliases and `<<` are not followed.
    #[expect(clippy::needless_pass_by_value, reason = "the other formats take the file too")]
    pub fn yaml(file: Arc<SourceFile>) -> Result<Self, Diagnostics> {
        let Some(outline) = Self::valid_yaml(&file) else {
            let read = yaml::read(&file, Flavor::Core, &Limits::default());
            return Err(read.err().unwrap_or_else(|| {
                let message =
                    format!("`{}` has a syntax error after its first document", file.name());
                Diagnostic::error("yaml-syntax", message).into()
            }));
        };
        outline.check_line_endings()?;
        Ok(outline)
    }

    /// Returns `None` for a syntax error, or if a value or a key is an alias without an anchor.
    fn valid_yaml(file: &Arc<SourceFile>) -> Option<Self> {
        let written = layout(file.text())?;
        if written.iter().any(|it| matches!(it.form, WrittenForm::Alias(false))) {
            return None;
        }
        let outline = Self::of_layout(Arc::clone(file), written);
        let lacks_anchor = outline.unresolved_keys().any(|id| outline.has_alias_as_key(id));
        (!lacks_anchor).then_some(outline)
    }

    /// Refuses a carriage return of its own, because everything here takes a line feed for the end of a line.
    pub(super) fn check_line_endings(&self) -> Result<(), Diagnostics> {
        if self.text().split('\r').skip(1).all(|rest| rest.starts_with('\n')) {
            return Ok(());
        }
        let message = format!("`{}` has a carriage return without a line feed", self.file.name());
        let error = Diagnostic::error("edit-refused", message);
        Err(error.hint("save it with LF or CRLF line endings").into())
    }

    pub(super) fn of_layout(file: Arc<SourceFile>, written: Vec<WrittenNode>) -> Self {
        let len = file.text().len();
        let mut outline = Self::empty(file, Language::Yaml);
        match written.iter().filter(|it| it.parent.is_none()).count() {
            0 => drop(outline.add(Node::new(
                0,
                Vec::new(),
                len..len,
                len..len,
                Form::Scalar(Value::NULL),
            ))),
            1 => {}
            _ => drop(outline.add(Node::new(0, Vec::new(), 0..len, 0..len, Form::Documents))),
        }
        let offset = outline.nodes.len();
        for it in written {
            let form = match it.form {
                WrittenForm::Map(is_flow) => Form::Map(is_flow),
                WrittenForm::List(is_flow) => Form::List(is_flow),
                WrittenForm::Scalar(value) => Form::Scalar(value),
                WrittenForm::Alias(_) => Form::Opaque,
            };
            let start = if it.head.is_empty() { it.value.start } else { it.head.start };
            let (names, key) =
                it.key.map_or((Vec::new(), start..start), |(name, key)| (vec![name], key));
            let node = Node::new(
                it.parent.map_or(0, |it| it + offset),
                names,
                start..it.value.end,
                it.value,
                form,
            );
            outline.add(Node {
                key,
                head_end: it.head.end,
                tag: it.tag,
                alias_of: it.alias_of.map(|at| at + offset),
                key_alias_of: it.key_alias_of.map(|at| at + offset),
                ..node
            });
        }
        outline.counted()
    }

    pub(super) fn empty(file: Arc<SourceFile>, language: Language) -> Self {
        Self {
            file,
            language,
            tree: None,
            nodes: Vec::new(),
            by_name: OnceLock::new(),
            mergers: OnceLock::new(),
            anchors: OnceLock::new(),
            aliased_keys: OnceLock::new(),
        }
    }

    pub(super) fn is_yaml(&self) -> bool {
        self.language == Language::Yaml
    }

    pub(super) fn text(&self) -> &str {
        self.file.text()
    }

    /// Lists the children that have this key, name or type.
    pub(super) fn children_named(&self, id: usize, name: &str) -> &[usize] {
        let index = self.by_name.get_or_init(|| {
            let mut index = vec![HashMap::<_, Vec<_>>::new(); self.nodes.len()];
            for (id, node) in self.nodes.iter().enumerate().skip(1) {
                if let Some(first) = node.names.first() {
                    index[node.parent].entry(first.clone()).or_default().push(id);
                }
            }
            index
        });
        index[id].get(name).map_or(&[], Vec::as_slice)
    }

    pub(super) fn add(&mut self, node: Node) -> usize {
        let id = self.nodes.len();
        if let Some(parent) = self.nodes.get_mut(node.parent) {
            parent.children.push(id);
        }
        self.nodes.push(node);
        id
    }

    /// Numbers the siblings that have the same names.
    pub(super) fn counted(mut self) -> Self {
        let mut counts: HashMap<(usize, &[String]), usize> = HashMap::new();
        let mut positions = Vec::with_capacity(self.nodes.len());
        for node in &self.nodes[1..] {
            let count = counts.entry((node.parent, &node.names)).or_default();
            positions.push(std::mem::replace(count, *count + 1));
        }
        let totals: Vec<usize> =
            self.nodes[1..].iter().map(|it| counts[&(it.parent, &it.names[..])]).collect();
        for (node, repeat) in self.nodes[1..].iter_mut().zip(positions.into_iter().zip(totals)) {
            node.repeat = repeat;
        }
        self
    }

    fn body(&mut self, parent: usize, body: Body<'_>) {
        for item in body.items() {
            match item {
                Item::Attribute(it) => {
                    let key = (it.name().to_owned(), it.name_range());
                    it.expression().into_iter().for_each(|value| {
                        self.expression(parent, it.node(), Some(key.clone()), value);
                    });
                }
                Item::Block(it) => {
                    let labels = it.labels().map(|label| label.value().into_owned());
                    let names = std::iter::once(it.block_type().to_owned()).chain(labels).collect();
                    let braces = it.open_range().map_or(0, |it| it.start)..it.range().end;
                    let node = Node::new(parent, names, it.range(), braces, Form::Body);
                    let id =
                        self.add(Node { key: it.def_range(), syntax: it.node().index(), ..node });
                    it.body().into_iter().for_each(|body| self.body(id, body));
                }
            }
        }
    }

    fn expression(
        &mut self,
        parent: usize,
        whole: NodeRef<'_>,
        key: Option<(String, Range<usize>)>,
        value: Expression<'_>,
    ) {
        let form = match value {
            Expression::Object(_) => Form::Map(true),
            Expression::Tuple(_) => Form::List(true),
            _ => Form::Opaque,
        };
        let (names, key) = key.map_or((Vec::new(), value.range()), |(name, key)| (vec![name], key));
        let sign = whole.significant().nth(1).filter(|_| !names.is_empty());
        let head_end = sign.map_or(whole.range().start, |sign| sign.range().end);
        let is_inputs = parent == 0 && names == ["inputs"];
        let node = Node::new(parent, names, whole.range(), value.range(), form);
        let id = self.add(Node { key, head_end, syntax: value.node().index(), ..node });
        let content = if is_inputs { last_merged_object(value).unwrap_or(value) } else { value };
        match content {
            Expression::Tuple(tuple) => {
                tuple.elements().for_each(|it| self.expression(id, it.node(), None, it));
            }
            Expression::Object(object) => {
                for (item, (key, value)) in
                    object.items().filter_map(|it| Some((it, it.key().zip(it.value())?)))
                {
                    self.expression(
                        id,
                        item.node(),
                        Some((crate::convert::source_or_text(key), key.range())),
                        value,
                    );
                }
            }
            _ => {}
        }
    }
}

/// Returns the object in `merge(local.common, { size = 1 })`. It comes last, so its values win.
fn last_merged_object(value: Expression<'_>) -> Option<Expression<'_>> {
    let Expression::Call(call) = value else { return None };
    let last = call.arguments().last()?;
    (call.name() == "merge" && matches!(last, Expression::Object(_))).then_some(last)
}

impl Node {
    pub(super) fn new(
        parent: usize,
        names: Vec<String>,
        range: Range<usize>,
        value: Range<usize>,
        form: Form,
    ) -> Self {
        let (key, head_end) = (range.start..range.start, value.start);
        Self {
            parent,
            children: Vec::new(),
            names,
            repeat: (0, 1),
            range,
            key,
            head_end,
            value,
            form,
            syntax: 0,
            tag: None,
            alias_of: None,
            key_alias_of: None,
        }
    }

    pub(super) fn is_bracketed(&self) -> bool {
        matches!(self.form, Form::Map(true) | Form::List(true))
    }

    pub(super) fn is_null(&self) -> bool {
        matches!(&self.form, Form::Scalar(value) if value.is_null())
    }
}

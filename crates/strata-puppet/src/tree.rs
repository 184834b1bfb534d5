//! The syntax tree. All nodes have one shape, so a pass names only the kinds that it cares about.

pub(crate) mod nodes;

use std::borrow::Cow;
use std::ops::Range;

/// The comments give the children of a node. Read them through the views in [`nodes`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Kind {
    /// The end of the tokens, or an optional child that is not there.
    Absent,

    // Tokens that the parser consumes.
    Symbol,
    /// A `[` after a blank or a `(` at the start of a line, which never continues an expression.
    Detached,
    Keyword,
    StringStart,
    StringMiddle,
    StringEnd,

    // Tokens that become leaves. The `Keyword` leaves are `default`, `undef`, `attr` and `private`.
    Name,
    /// A bare string that is not a valid name, such as `web-1`.
    Word,
    Type,
    Variable,
    String,
    Number,
    Boolean,
    Regex,
    TemplateText,

    /// Strings and expressions in turn.
    Interpolated,
    List,
    /// Pairs.
    Hash,
    Pair,
    Parentheses,
    Unary,
    /// Two or more operands.
    Binary,
    /// Two or more operands.
    Relationship,
    Assignment,
    /// The target, then the keys.
    Access,
    /// The function, the arguments starting with a method's receiver, then any lambda.
    Call,
    /// Parameters, a block, then any return type.
    Lambda,
    Block,
    /// Conditions and blocks in turn, then any `else` block. Also stands for `unless`.
    If,
    /// The subject, then arms.
    Case,
    /// The subject, then arms.
    Selector,
    /// The values to match, then the result.
    Arm,
    /// The expression of `<%= … %>`.
    Render,
    /// The arguments, then a block.
    Apply,

    /// The type, then bodies. The text of this and the next two kinds is `@`, `@@` or empty.
    Resource,
    /// The type, then attributes.
    Defaults,
    /// The reference, then attributes.
    Override,
    /// The type, the optional query, then attributes.
    Collector,
    /// The title, then attributes.
    Body,
    /// The value. The text is the name, or `*`.
    Attribute,
    /// An attribute with `+>`.
    Append,

    /// Parameters, a block, then any parent. The text of a definition is its name.
    Class,
    /// Parameters and a block.
    Define,
    /// Parameters, a block, then any return type. Also stands for a plan.
    Function,
    /// Parameters and a block.
    Template,
    /// A list of host names, a block, then any parent.
    Node,
    /// The left and right side.
    Alias,
    /// The block of `type Name { … }`.
    TypeWithBody,
    Parameters,
    /// The optional type and the optional default.
    Parameter,
    /// A parameter with `*`.
    Rest,
}

/// A token, or a node with its children.
#[derive(Clone, Debug)]
pub(crate) struct Expr<'a> {
    pub kind: Kind,
    /// A name, an operator or the value of a string.
    pub text: Cow<'a, str>,
    pub range: Range<usize>,
    pub children: Vec<Self>,
    /// The longest path to a leaf. The parser limits it, so passes may recurse.
    pub height: u32,
}

impl<'a> Expr<'a> {
    pub(crate) const ABSENT: Self = Self {
        kind: Kind::Absent,
        text: Cow::Borrowed(""),
        range: 0..0,
        children: Vec::new(),
        height: 0,
    };

    pub(crate) fn leaf(kind: Kind, text: impl Into<Cow<'a, str>>, range: Range<usize>) -> Self {
        Self { kind, text: text.into(), range, children: Vec::new(), height: 0 }
    }

    pub(crate) fn node(kind: Kind, range: Range<usize>, children: Vec<Self>) -> Self {
        Self::leaf(kind, "", range).into_node(kind, children)
    }

    /// Keeps the text and the range.
    pub(crate) fn into_node(self, kind: Kind, children: Vec<Self>) -> Self {
        let height = children.iter().map(|child| child.height + 1).max().unwrap_or(0);
        Self { kind, children, height, ..self }
    }

    pub(crate) fn push(&mut self, child: Self) {
        self.height = self.height.max(child.height + 1);
        self.range.end = self.range.end.max(child.range.end);
        self.children.push(child);
    }

    #[inline]
    pub(crate) fn is(&self, kind: Kind, text: &str) -> bool {
        self.kind == kind && self.text == text
    }

    /// The punctuation or keyword, and an empty string for anything else.
    #[inline]
    pub(crate) fn symbol(&self) -> &str {
        match self.kind {
            Kind::Symbol | Kind::Detached | Kind::Keyword => &self.text,
            _ => "",
        }
    }

    /// The text without a leading `::`.
    pub(crate) fn name(&self) -> &str {
        self.text.trim_prefix("::")
    }

    pub(crate) fn string(&self) -> Option<&str> {
        matches!(self.kind, Kind::String | Kind::Word | Kind::Name).then_some(&self.text)
    }

    /// The name of the type in `Name` or `Name[…]`.
    pub(crate) fn type_name(&self) -> Option<&str> {
        let head = if self.kind == Kind::Access { nodes::Access(self).target() } else { self };
        (head.kind == Kind::Type).then_some(&head.text)
    }

    pub(crate) fn without_parentheses(&self) -> &Self {
        match self.kind {
            Kind::Parentheses => nodes::Unary(self).operand().without_parentheses(),
            _ => self,
        }
    }

    /// The function's name and the arguments without the lambda, if this is a call by name.
    pub(crate) fn call(&self) -> Option<(&str, &[Self])> {
        let call = nodes::Call(self);
        let is_named =
            self.kind == Kind::Call && matches!(call.callee().kind, Kind::Name | Kind::Type);
        is_named.then(|| (call.callee().name(), call.arguments()))
    }

    /// This node and all below it, in source order.
    pub(crate) fn descendants(&self) -> impl Iterator<Item = &Self> {
        let mut pending = smallvec::SmallVec::<&Self, 8>::from([self]);
        std::iter::from_fn(move || {
            let next = pending.pop()?;
            pending.extend(next.children.iter().rev());
            Some(next)
        })
    }

    /// The keys and values of a hash, and nothing for other kinds.
    pub(crate) fn pairs(&self) -> impl Iterator<Item = (&Self, &Self)> {
        let pairs = self.children.iter().take_while(|pair| pair.kind == Kind::Pair);
        pairs.map(nodes::Pair).map(|pair| (pair.key(), pair.value()))
    }

    pub(crate) fn get(&self, key: &str) -> Option<&Self> {
        self.pairs().find(|(name, _)| name.string() == Some(key)).map(|(_, value)| value)
    }
}

/// Turns each run of pairs into a hash: `f(a => 1, b => 2)` has one argument.
pub(crate) fn group_pairs(items: Vec<Expr<'_>>) -> Vec<Expr<'_>> {
    if items.iter().all(|item| item.kind != Kind::Pair) {
        return items;
    }
    let mut grouped = Vec::new();
    let mut items = items.into_iter().peekable();
    while let Some(mut item) = items.next() {
        if item.kind == Kind::Pair {
            item = Expr::node(Kind::Hash, item.range.clone(), vec![item]);
            while let Some(pair) = items.next_if(|next| next.kind == Kind::Pair) {
                item.push(pair);
            }
        }
        grouped.push(item);
    }
    grouped
}

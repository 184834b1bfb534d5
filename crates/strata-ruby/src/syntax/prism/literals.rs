//! Lowers literals.

use dashu_int::{IBig, UBig};
use hashbrown::HashMap;
use ruby_prism::{Node as Prism, NodeList};
use strata_value::Key;

use super::lowering::{Lowering, key_of};
use super::{unsupported, unsupported_around};
use crate::syntax::{Call, Kind, Node, Pair, Span};

impl Lowering<'_> {
    pub(super) fn literal(&mut self, node: &Prism<'_>, span: Span) -> Option<Kind> {
        Some(by_type!(node as it {
            as_string_node => string(it.unescaped(), self.freezes_strings),
            as_interpolated_string_node => self.interpolation(&it.parts()),
            as_symbol_node => Kind::Symbol(key_of(it.unescaped())),
            as_interpolated_symbol_node => {
                let name = self.interpolation(&it.parts()).at(span);
                Kind::Call(Call::plain(Some(name), Key::new("to_sym"), span.start).into())
            },
            as_x_string_node => command(string(it.unescaped(), true).at(span)),
            as_interpolated_x_string_node => command(self.interpolation(&it.parts()).at(span)),
            as_regular_expression_node => {
                regexp(string(it.unescaped(), true).at(span), it.closing_loc().as_slice())
            },
            as_interpolated_regular_expression_node => {
                regexp(self.interpolation(&it.parts()).at(span), it.closing_loc().as_slice())
            },
            as_integer_node => integer(&it.value()),
            as_float_node => Kind::Float(it.value()),
            as_source_line_node => Kind::Integer(it.location().start_line().into()),
            as_array_node => Kind::Array(self.nodes(&it.elements())),
            as_hash_node | as_keyword_hash_node => {
                hash(it.elements().iter().map(|it| self.pair(&it, span)).collect())
            },
            as_splat_node => Kind::Splat(self.splatted(it.expression(), span).into()),
            as_range_node => Kind::Range {
                start: self.or_nil(it.left(), span).into(),
                end: self.or_nil(it.right(), span).into(),
                excludes_end: it.is_exclude_end(),
            },
        } else {
            match node {
                Prism::NilNode { .. } => Kind::Nil,
                Prism::TrueNode { .. } => Kind::Bool(true),
                Prism::FalseNode { .. } => Kind::Bool(false),
                Prism::SelfNode { .. } => Kind::This,
                Prism::SourceFileNode { .. } => Kind::File,
                _ => return None,
            }
        }))
    }

    /// Prism also has parts for adjacent strings and for the lines of a heredoc, which make one literal.
    fn interpolation(&mut self, parts: &NodeList<'_>) -> Kind {
        let mut bytes = Vec::new();
        for part in parts {
            match part.as_string_node() {
                Some(text) => bytes.extend(text.unescaped()),
                None => return Kind::Interpolation(self.nodes(parts)),
            }
        }
        string(&bytes, self.freezes_strings)
    }

    fn pair(&mut self, node: &Prism<'_>, span: Span) -> Pair {
        if let Some(pair) = node.as_assoc_node() {
            return Pair { key: Some(self.node(&pair.key())), value: self.node(&pair.value()) };
        }
        let hash = node.as_assoc_splat_node().and_then(|it| it.value());
        Pair { key: None, value: self.splatted(hash, span) }
    }

    /// Ruby 3.1 refuses a missing operand and Ruby 3.2 accepts it, but one tree serves both.
    fn splatted(&mut self, operand: Option<Prism<'_>>, span: Span) -> Node {
        self.optional(operand).unwrap_or_else(|| unsupported("a splat without a name").at(span))
    }
}

/// Up to the first `**`, Ruby's parser drops a pair whose literal key comes again, and still evaluates its value.
/// So `{a: f, b: 2, a: 3}` becomes `{(f; :b) => 2, a: 3}`, where `a` is last.
fn hash(pairs: Vec<Pair>) -> Kind {
    let mut is_dropped = vec![false; pairs.len()];
    let mut positions = HashMap::new();
    for (at, key) in pairs.iter().map_while(|it| it.key.as_ref()).enumerate() {
        if let Some(earlier) = spelling(key).and_then(|it| positions.insert(it, at)) {
            is_dropped[earlier] = true;
        }
    }
    let mut kept = Vec::new();
    let mut effects = Vec::new();
    for (mut pair, is_dropped) in pairs.into_iter().zip(is_dropped) {
        if is_dropped {
            effects.push(pair.value);
            continue;
        }
        if let Some(key) = pair.key.take_if(|_| !effects.is_empty()) {
            let span = Span { start: effects[0].span.start, ..key.span };
            effects.push(key);
            pair.key = Some(Kind::Sequence(std::mem::take(&mut effects)).at(span));
        }
        kept.push(pair);
    }
    Kind::Hash(kept)
}

/// Returns a text that only equal literals share.
fn spelling(literal: &Node) -> Option<String> {
    Some(match &literal.kind {
        Kind::Integer(number) => number.to_string(),
        Kind::BigInteger(number) => format!("{number:#x}"),
        Kind::Float(number) => format!("{number:e}"),
        Kind::String { text, .. } => format!("'{text}"),
        Kind::Bytes(bytes) => format!("{bytes:?}"),
        Kind::Symbol(name) => format!(":{name}"),
        Kind::Regexp { source, flags } => format!("/{flags}{}", spelling(source)?),
        _ => return None,
    })
}

fn string(bytes: &[u8], is_frozen: bool) -> Kind {
    match str::from_utf8(bytes) {
        Ok(text) => Kind::String { text: shared_text(text), is_frozen },
        Err(_) => Kind::Bytes(bytes.to_vec()),
    }
}

fn command(text: Node) -> Kind {
    let mut call = Call::plain(None, Key::new("`"), text.span.start);
    call.arguments.values.push(text);
    Kind::Call(call.into())
}

/// `closer` is the delimiter with the flags, such as `/ix`.
fn regexp(source: Node, closer: &[u8]) -> Kind {
    const FIXED_ENCODING: u8 = 16;
    const NO_ENCODING: u8 = 32;

    let mut flags = 0;
    for letter in closer.iter().skip(1) {
        flags = match letter {
            b'i' => flags | 1,
            b'x' => flags | 2,
            b'm' => flags | 4,
            b'u' => flags & !NO_ENCODING | FIXED_ENCODING,
            b'n' => flags & !FIXED_ENCODING | NO_ENCODING,
            b'o' if matches!(source.kind, Kind::String { .. }) => flags,
            _ => return unsupported_around("this flag of a regular expression", source).kind,
        };
    }
    Kind::Regexp { source: source.into(), flags }
}

fn integer(value: &ruby_prism::Integer<'_>) -> Kind {
    let (is_negative, digits) = value.to_u32_digits();
    let bytes: Vec<u8> = digits.iter().flat_map(|it| it.to_le_bytes()).collect();
    let magnitude = IBig::from(UBig::from_le_bytes(&bytes));
    let number = if is_negative { -magnitude } else { magnitude };
    i64::try_from(&number).map_or(Kind::BigInteger(number), Kind::Integer)
}

/// Interns a short literal. All threads run one tree, and would otherwise contend for the count of its references.
fn shared_text(text: &str) -> arcstr::ArcStr {
    const MAX_INTERNED_BYTES: usize = 64;
    if text.len() <= MAX_INTERNED_BYTES
        && let strata_value::Kind::String(interned) = Key::new(text).to_value().kind()
    {
        return interned.clone();
    }
    text.into()
}

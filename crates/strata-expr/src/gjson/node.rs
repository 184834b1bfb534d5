//! A uniform view of the data that a path searches.

use std::borrow::Cow;
use std::rc::Rc;

use strata_value::{Key, Kind, Map, Value};

use super::limits::{Budget, Limit};
use super::scalar::unquoted;
use super::scan::{Raw, Scanner, Token, leading_value};

/// Raw JSON text, a borrowed value, or an intermediate result.
#[derive(Clone)]
pub(super) enum JsonNode<'a> {
    Missing,
    Text(Raw<'a>),
    Value(&'a Value),
    Key(Key),
    /// A string produced by a modifier.
    String(Rc<str>),
    /// The result of `#`.
    Count(usize),
    /// A null produced by a modifier.
    Null,
    /// An array built by the path.
    List(Rc<[JsonNode<'a>]>),
    /// An object built by the path, in insertion order.
    Object(Rc<[(JsonNode<'a>, JsonNode<'a>)]>),
}

/// A node's JSON type and scalar content, independent of its representation.
pub(super) enum Shape<'a> {
    Missing,
    Null,
    Bool(bool),
    Number(f64),
    String(Cow<'a, str>),
    Array,
    Object,
}

impl<'a> JsonNode<'a> {
    pub(super) fn list(elements: Vec<Self>) -> Self {
        Self::List(elements.into())
    }

    pub(super) fn object(members: Vec<(Self, Self)>) -> Self {
        Self::Object(members.into())
    }

    pub(super) fn shared(text: String) -> Self {
        Self::Text(Raw::shared(text))
    }

    pub(super) fn is_missing(&self) -> bool {
        match self {
            Self::Missing => true,
            Self::Text(raw) => Self::token(raw).is_none(),
            _ => false,
        }
    }

    /// For raw text, drops leading whitespace and anything after a scalar.
    pub(super) fn trim_to_value(self) -> Self {
        match self {
            Self::Text(raw) => leading_value(raw.as_str())
                .map_or(Self::Missing, |(_, part)| Self::Text(raw.slice(part))),
            node => node,
        }
    }

    /// Trims raw text for use inside a collection.
    fn member(&self) -> Self {
        match self {
            Self::Text(raw) => {
                let text = raw.as_str();
                let start = text.len() - text.trim_start().len();
                Self::Text(raw.slice(start..start + text.trim().len()))
            }
            node => node.clone(),
        }
    }

    fn token(raw: &Raw<'_>) -> Option<Token> {
        let bytes = raw.as_bytes();
        Token::at(bytes, bytes.iter().position(|c| *c > b' ')?)
    }

    /// Cheaper than `shape`, because it does not decode scalars.
    pub(super) fn container(&self, budget: &Budget) -> Option<Container> {
        match self {
            Self::Text(raw) => match Self::token(raw)? {
                Token::Array => Some(Container::Array),
                Token::Object => Some(Container::Object),
                _ => None,
            },
            Self::Value(value) => match revealed(value, budget) {
                Kind::List(_) | Kind::Tuple(_) | Kind::Set(_) => Some(Container::Array),
                Kind::Map(_) | Kind::Object(_) => Some(Container::Object),
                _ => None,
            },
            Self::List(_) => Some(Container::Array),
            Self::Object(_) => Some(Container::Object),
            _ => None,
        }
    }

    pub(super) fn shape(&self, budget: &Budget) -> Shape<'_> {
        match self {
            Self::Missing => Shape::Missing,
            Self::Null => Shape::Null,
            Self::Key(key) => Shape::String(key_text(*key)),
            Self::String(text) => Shape::String((&**text).into()),
            #[expect(clippy::cast_precision_loss, reason = "no list has 2^53 elements")]
            Self::Count(n) => Shape::Number(*n as f64),
            Self::List(_) => Shape::Array,
            Self::Object(_) => Shape::Object,
            Self::Text(raw) => text_shape(raw),
            Self::Value(value) => value_shape(value, budget),
        }
    }

    /// Returns an empty list for anything but an array.
    pub(super) fn elements(&self, budget: &Budget) -> Result<Vec<Self>, Limit> {
        let elements: Vec<Self> = match self {
            Self::Text(raw) if Self::token(raw) == Some(Token::Array) => {
                budget.spend(raw.as_bytes().len())?;
                let mut scanner = Scanner::within(raw.clone());
                std::iter::from_fn(|| scanner.element()).map(JsonNode::Text).collect()
            }
            Self::Value(value) => match revealed(value, budget) {
                Kind::List(s) | Kind::Tuple(s) | Kind::Set(s) => {
                    s.iter().map(JsonNode::Value).collect()
                }
                _ => Vec::new(),
            },
            Self::List(list) => list.iter().map(Self::member).collect(),
            _ => Vec::new(),
        };
        budget.spend_members(elements.len())?;
        Ok(elements)
    }

    pub(super) fn element(&self, index: usize, budget: &Budget) -> Result<Self, Limit> {
        let element = match self {
            Self::Text(raw) if Self::token(raw) == Some(Token::Array) => {
                budget.spend(raw.as_bytes().len())?;
                let mut scanner = Scanner::within(raw.clone());
                std::iter::from_fn(|| scanner.element()).nth(index).map(JsonNode::Text)
            }
            Self::Value(value) => match revealed(value, budget) {
                Kind::List(s) | Kind::Tuple(s) | Kind::Set(s) => s.get(index).map(JsonNode::Value),
                _ => None,
            },
            Self::List(list) => list.get(index).map(Self::member),
            _ => None,
        };
        Ok(element.unwrap_or(Self::Missing))
    }

    pub(super) fn count(&self, budget: &Budget) -> Result<usize, Limit> {
        match self {
            Self::Value(value) => match revealed(value, budget) {
                Kind::List(s) | Kind::Tuple(s) | Kind::Set(s) => Ok(s.len()),
                _ => Ok(0),
            },
            Self::List(list) => Ok(list.len()),
            Self::Text(raw) => {
                budget.spend(raw.as_bytes().len())?;
                let mut scanner = Scanner::within(raw.clone());
                Ok(std::iter::from_fn(|| scanner.element()).count())
            }
            _ => Ok(0),
        }
    }

    /// Returns an object's members: in source order for raw text, sorted by key for a map.
    pub(super) fn members(&self, budget: &Budget) -> Result<Vec<(Self, Self)>, Limit> {
        let mut members = Vec::new();
        self.each_member(budget, &mut |key, value| {
            members.push((key, value));
            Ok(false)
        })?;
        Ok(members)
    }

    /// Visits members in the order of [`JsonNode::members`] until `visit` returns `true`. Returns
    /// whether it stopped early.
    pub(super) fn each_member(
        &self,
        budget: &Budget,
        visit: &mut dyn FnMut(Self, Self) -> Result<bool, Limit>,
    ) -> Result<bool, Limit> {
        match self {
            Self::Text(raw) if Self::token(raw) == Some(Token::Object) => {
                budget.spend(raw.as_bytes().len())?;
                let mut scanner = Scanner::within(raw.clone());
                while let Some((key, value)) = scanner.member() {
                    if visit(Self::Text(key), Self::Text(value))? {
                        return Ok(true);
                    }
                }
            }
            Self::Value(value) => {
                let entries = map_of(value, budget).map_or_default(Map::sorted);
                budget.spend_members(entries.len())?;
                for entry in entries {
                    if visit(Self::Key(entry.key), Self::Value(&entry.value))? {
                        return Ok(true);
                    }
                }
            }
            Self::Object(members) => {
                budget.spend_members(members.len())?;
                for (key, value) in &**members {
                    if visit(key.clone(), value.member())? {
                        return Ok(true);
                    }
                }
            }
            _ => {}
        }
        Ok(false)
    }

    /// Returns what a modifier iterates over: an object's members, an array's elements, or the
    /// scalar itself.
    pub(super) fn items(&self, budget: &Budget) -> Result<Vec<(Option<Self>, Self)>, Limit> {
        let alone = |value| (None, value);
        Ok(match self.container(budget) {
            Some(Container::Object) => {
                self.members(budget)?.into_iter().map(|(k, v)| (Some(k), v)).collect()
            }
            Some(Container::Array) => self.elements(budget)?.into_iter().map(alone).collect(),
            None if self.is_missing() => Vec::new(),
            None => vec![alone(self.clone().trim_to_value())],
        })
    }

    pub(super) fn map(&self, budget: &Budget) -> Option<&'a Map> {
        match self {
            Self::Value(value) => map_of(value, budget),
            _ => None,
        }
    }

    pub(super) fn key_text(&self) -> Cow<'_, str> {
        match self {
            Self::Text(raw) => unquoted(raw.as_str()),
            Self::Key(key) => key_text(*key),
            Self::String(text) => (&**text).into(),
            _ => "".into(),
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Container {
    Array,
    Object,
}

/// Inspects a possibly marked value and records its marks for the result.
pub(super) fn revealed<'a>(value: &'a Value, budget: &Budget) -> Kind<'a> {
    budget.reveal(value.marks());
    content(value)
}

/// Inspects a possibly marked value. The caller must put its marks on the result.
pub(super) fn content(value: &Value) -> Kind<'_> {
    match value.kind() {
        Kind::Marked(marked) => marked.reveal(marked.marks()).unwrap_or(Kind::Null),
        kind => kind,
    }
}

fn map_of<'a>(value: &'a Value, budget: &Budget) -> Option<&'a Map> {
    match revealed(value, budget) {
        Kind::Map(map) | Kind::Object(map) => Some(map),
        _ => None,
    }
}

/// Converts a key to the string that JSON output uses for it.
pub(super) fn key_text(key: Key) -> Cow<'static, str> {
    key.as_str().map_or_else(|| key.to_string().into(), Cow::Borrowed)
}

fn text_shape<'t>(raw: &'t Raw<'_>) -> Shape<'t> {
    let text = raw.as_str();
    let Some((token, part)) = leading_value(text) else { return Shape::Missing };
    let text = &text[part];
    match token {
        Token::Null => Shape::Null,
        Token::Bool(b) => Shape::Bool(b),
        Token::Number => Shape::Number(super::scalar::parse_number(text)),
        Token::String => Shape::String(unquoted(text)),
        Token::Array => Shape::Array,
        Token::Object => Shape::Object,
    }
}

fn value_shape<'a>(value: &'a Value, budget: &Budget) -> Shape<'a> {
    match revealed(value, budget) {
        Kind::Null | Kind::Unknown(_) | Kind::Marked(_) => Shape::Null,
        Kind::Bool(b) => Shape::Bool(b),
        #[expect(
            clippy::cast_precision_loss,
            reason = "the reference treats JSON numbers as floats"
        )]
        Kind::Int(n) => Shape::Number(n as f64),
        Kind::Float(n) => Shape::Number(n),
        Kind::Big(n) => Shape::Number(n.to_f64()),
        Kind::String(text) => Shape::String(text.as_str().into()),
        Kind::Capsule(_) => Shape::String(super::render::capsule_text(value).into()),
        Kind::List(_) | Kind::Tuple(_) | Kind::Set(_) => Shape::Array,
        Kind::Map(_) | Kind::Object(_) => Shape::Object,
    }
}

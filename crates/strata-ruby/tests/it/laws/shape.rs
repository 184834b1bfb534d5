//! All that a host may show of a result.

use strata_ruby::{Cause, Result, Stop, Type, Value, Vm};
use strata_value::Value as Data;

const MAX_DEPTH: usize = 20;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Shape {
    Secret,
    /// With its digest.
    Opaque(String),
    /// `true`, `false` or `nil`.
    Answer(Option<bool>),
    /// A piece of a string, with one character for each byte.
    Bytes(String),
    String(Vec<Self>),
    /// A class, with the elements of a collection, or with the result of `inspect`.
    Object(String, Vec<Self>),
    /// With the message.
    Raised(Box<Self>),
    /// With the name of the construct, if there is one.
    Stopped(String),
}

impl Shape {
    pub(super) fn of_result(vm: &Vm<'_>, result: Result) -> Self {
        let shape = match result {
            Err(Stop::Raise(error)) => vm
                .report(error)
                .and_then(|it| Self::of(vm, it.0, 0))
                .map(|it| Self::Raised(it.into())),
            result => result.and_then(|value| Self::of(vm, value, 0)),
        };
        shape.unwrap_or_else(Self::stopped)
    }

    fn stopped(stop: Stop) -> Self {
        if let Stop::Opaque(obstacle) = stop
            && let Cause::Outside(construct) | Cause::Unsupported(construct) = obstacle.cause
        {
            return Self::Stopped(construct);
        }
        Self::Stopped(String::new())
    }

    fn opaque(digest: &Data) -> Self {
        Self::Opaque(digest.as_str().unwrap_or_default().to_owned())
    }

    fn of(vm: &Vm<'_>, value: Value, depth: usize) -> Result<Self> {
        vm.spend(1)?;
        if let Some(digest) = vm.opaque_data(value) {
            return Ok(Self::opaque(&digest));
        }
        let parts = match vm.type_of(value)? {
            _ if vm.is_secret(value) => return Ok(Self::Secret),
            _ if depth > MAX_DEPTH => return Ok(Self::Stopped(String::new())),
            Type::Nil => return Ok(Self::Answer(None)),
            Type::Bool => return Ok(Self::Answer(Some(vm.is_true(value)?))),
            Type::String => return Self::of_string(vm, value),
            Type::Array => vm.items(value)?.to_vec(),
            Type::Hash => vm.table(value)?.pairs().flat_map(<[Value; 2]>::from).collect(),
            _ => match vm.traced(|| vm.inspect(value)) {
                Ok(text) => vec![text],
                Err(stop) => return Ok(Self::stopped(stop)),
            },
        };
        let parts = parts.into_iter().map(|it| Self::of(vm, it, depth + 1));
        Ok(Self::Object(
            vm.class_name(vm.class_of(value)?).to_string(),
            parts.collect::<Result<_>>()?,
        ))
    }

    fn of_string(vm: &Vm<'_>, string: Value) -> Result<Self> {
        let (text, pieces) = vm.pieces(string)?;
        vm.spend(text.bytes().len() / 32)?;
        let mut shapes = Vec::new();
        for piece in pieces {
            let bytes = text.bytes()[piece.range].iter().map(|it| char::from(*it));
            match (piece.opaque, piece.is_secret, shapes.last_mut()) {
                (Some(digest), ..) => shapes.push(Self::opaque(&digest)),
                (_, true, Some(Self::Secret)) => {}
                (_, true, _) => shapes.push(Self::Secret),
                (_, false, Some(Self::Bytes(last))) => last.extend(bytes),
                (_, false, _) => shapes.push(Self::Bytes(bytes.collect())),
            }
        }
        Ok(Self::String(shapes))
    }

    /// Whether the known parts agree with a run on the real inputs. Skipped code may raise there.
    pub(crate) fn allows(&self, real: &Self) -> bool {
        match (self, real) {
            (Self::Opaque(_) | Self::Stopped(_), _) | (_, Self::Raised(_) | Self::Stopped(_)) => {
                true
            }
            (Self::Object(class, parts), Self::Object(real_class, real)) => {
                (class, parts.len()) == (real_class, real.len())
                    && parts.iter().zip(real).all(|(part, real)| part.allows(real))
            }
            (Self::String(pieces), Self::String(real)) => match &real[..] {
                [Self::Bytes(text)] => fits(pieces, text),
                _ => fits(pieces, ""),
            },
            _ => self == real,
        }
    }
}

/// An opaque piece stands for any text.
fn fits(mut pieces: &[Shape], mut text: &str) -> bool {
    loop {
        let (rest, left) = match pieces {
            [] => return text.is_empty(),
            [Shape::Bytes(first), rest @ ..] => (rest, text.strip_prefix(first)),
            [_] => return true,
            [_, Shape::Bytes(last)] => return text.ends_with(last),
            [_, Shape::Bytes(next), rest @ ..] => (rest, text.split_once(next).map(|it| it.1)),
            [_, rest @ ..] => (rest, Some(text)),
        };
        let Some(left) = left else { return false };
        pieces = rest;
        text = left;
    }
}

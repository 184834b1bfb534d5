//! Tags.

use strata_diagnostics::Diagnostic;
use strata_value::{BigNumber, Capsule, CapsuleData, Kind, Value, base64};

use super::{Flavor, cty, goccy, pyyaml, scalar::Scalar};
use crate::source::{ReadError, Source};

/// The prefix of the standard tags, written `!!`.
pub(super) const YAML: &str = "tag:yaml.org,2002:";

#[derive(Clone, Debug)]
pub(super) struct Tag {
    /// The full name: `tag:yaml.org,2002:str`, `!mine`, or just `!`.
    pub(super) name: String,
    pub(super) at: std::ops::Range<usize>,
}

/// The effect of a tag on a collection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Shape {
    /// No effect.
    Plain,
    /// A list of single-entry maps becomes one map.
    OrderedMap,
    /// A map becomes the value of its `str` entry.
    Text,
    /// The strings below it are no templates of Ansible.
    Unsafe,
}

impl Tag {
    /// Like [`Tag::yaml_name`], but also accepts Psych's short forms.
    fn own(&self) -> &str {
        self.name.strip_prefix(YAML).or_else(|| self.name.strip_prefix('!')).unwrap_or(&self.name)
    }

    /// Returns the name of a standard tag without its prefix.
    pub(super) fn yaml_name(&self) -> Option<&str> {
        self.name.strip_prefix(YAML)
    }

    fn is_own(&self) -> bool {
        self.name.starts_with(YAML)
    }

    /// Whether the tag forces a string, which also keeps `<<` from merging.
    pub(super) fn is_str(&self) -> bool {
        self.yaml_name() == Some("str")
    }

    fn is_core(&self) -> bool {
        let core = ["str", "int", "float", "bool", "null", "seq", "map"];
        self.name == "!" || self.yaml_name().is_some_and(|name| core.contains(&name))
    }

    /// Accepts a collection's tag only if it fits the core tag `name`.
    fn plain_collection(&self, name: &str, source: Source<'_>) -> Result<Shape, ReadError> {
        if !self.is_core() {
            Err(self.unknown(source))
        } else if self.name == "!" || self.yaml_name() == Some(name) {
            Ok(Shape::Plain)
        } else {
            Err(self.mismatch(source))
        }
    }

    /// Describes the tag for messages.
    fn shown(&self, source: Source<'_>) -> String {
        // In a private file, the tag may be the start of an unquoted secret.
        if source.file().is_private() { "a tag".into() } else { format!("the tag `{}`", self.name) }
    }

    #[cold]
    pub(super) fn unknown(&self, source: Source<'_>) -> ReadError {
        let message = format!("{} is not in the YAML core schema", self.shown(source));
        Diagnostic::error("yaml-tag", message)
            .at(source.span(self.at.clone()), "")
            .note("the core schema has `!!str`, `!!int`, `!!float`, `!!bool`, `!!null`, `!!seq` and `!!map`")
            .hint("remove the tag, or put the value in quotes if it is a string")
            .into()
    }

    #[cold]
    fn rejected(&self, source: Source<'_>) -> ReadError {
        Diagnostic::error("yaml-tag", format!("{} is not allowed in data", self.shown(source)))
            .at(source.span(self.at.clone()), "")
            .note("it creates a Ruby object, which data files cannot contain")
            .hint("remove the tag, or put the value in quotes if it is a string")
            .into()
    }

    #[cold]
    pub(super) fn mismatch(&self, source: Source<'_>) -> ReadError {
        Diagnostic::error("yaml-tag", format!("{} does not match its value", self.shown(source)))
            .at(source.span(self.at.clone()), "")
            .hint("remove the tag, or correct the value")
            .into()
    }
}

/// Resolves a tagged scalar. `is_plain` is false for quoted and block scalars.
pub(super) fn scalar(
    tag: &Tag,
    text: &str,
    is_plain: bool,
    at: std::ops::Range<usize>,
    flavor: Flavor,
    source: Source<'_>,
) -> Result<Value, ReadError> {
    let resolved = |flavor| {
        Scalar::plain(text, flavor).map_err(|error| error.into_error(text, at.clone(), source))
    };
    match flavor {
        Flavor::Psych | Flavor::PsychObjects => match psych_scalar(tag) {
            Some(Meaning::Text) => Ok(Value::string(text)),
            Some(Meaning::Symbol) => Ok(Scalar::Symbol(text).into_value()),
            Some(Meaning::Bytes) => Ok(bytes(text)),
            Some(Meaning::Float) => {
                ruby_float(resolved(flavor)?).map(Value::float).ok_or_else(|| tag.mismatch(source))
            }
            Some(Meaning::Refused) => Err(tag.rejected(source)),
            None => Ok(resolved(flavor)?.into_value()),
        },
        Flavor::Goccy => goccy::tagged(tag, text, is_plain).ok_or_else(|| tag.mismatch(source)),
        Flavor::PyYaml => pyyaml::tagged(tag, text, source),
        Flavor::Cty if cty::has(tag) => {
            cty::tagged(tag, text, is_plain).ok_or_else(|| tag.mismatch(source))
        }
        Flavor::Cty => Err(tag.unknown(source)),
        Flavor::Strict if !tag.is_core() => Err(tag.unknown(source)),
        Flavor::Core | Flavor::Strict | Flavor::Helm if tag.is_own() => {
            let value = || resolved(flavor).map(Scalar::into_value);
            let require = |fits: fn(Kind<'_>) -> bool| {
                let value = value()?;
                if fits(value.kind()) { Ok(value) } else { Err(tag.mismatch(source)) }
            };
            match tag.own() {
                "binary" => Ok(bytes(text)),
                "int" => {
                    require(|kind| matches!(kind, Kind::Int(_) | Kind::Big(BigNumber::Integer(_))))
                }
                "float" if matches!(resolved(flavor)?, Scalar::Float(_) | Scalar::Big(_)) => {
                    value()
                }
                "float" => match ruby_float(resolved(flavor)?) {
                    Some(number) => Ok(Value::float(number)),
                    None => Err(tag.mismatch(source)),
                },
                "bool" => require(|kind| matches!(kind, Kind::Bool(_))),
                "null" => require(|kind| matches!(kind, Kind::Null)),
                "seq" | "map" if flavor == Flavor::Strict => Err(tag.mismatch(source)),
                _ => Ok(Value::string(text)),
            }
        }
        Flavor::Helm => Ok(Value::string(text)),
        Flavor::Core | Flavor::Strict if tag.name == "!" || !is_plain => Ok(Value::string(text)),
        Flavor::Core | Flavor::Strict => Ok(resolved(flavor)?.into_value()),
    }
}

/// Psych's interpretation of a tagged scalar.
enum Meaning {
    Text,
    Symbol,
    Bytes,
    Float,
    Refused,
}

fn psych_scalar(tag: &Tag) -> Option<Meaning> {
    let local = tag.name.strip_prefix('!');
    if tag.is_own() || matches!(local, Some("binary" | "float")) {
        return match tag.own() {
            "binary" => Some(Meaning::Bytes),
            "str" => Some(Meaning::Text),
            "float" => Some(Meaning::Float),
            _ => None,
        };
    }
    match local? {
        "str" | "str:" | "ruby/string" | "ruby/string:" => Some(Meaning::Text),
        "ruby/object:BigDecimal"
        | "ruby/object:DateTime"
        | "ruby/object:Complex"
        | "ruby/object:Rational"
        | "ruby/encoding"
        | "ruby/class"
        | "ruby/module"
        | "ruby/regexp"
        | "ruby/range" => Some(Meaning::Refused),
        name if name.starts_with("ruby/sym") => Some(Meaning::Symbol),
        name if name.starts_with("str:") || name.starts_with("ruby/string:") => {
            Some(Meaning::Refused)
        }
        _ => None,
    }
}

pub(super) fn sequence(tag: &Tag, flavor: Flavor, source: Source<'_>) -> Result<Shape, ReadError> {
    if flavor == Flavor::PyYaml && tag.name == "!unsafe" {
        return Ok(Shape::Unsafe);
    }
    if matches!(flavor, Flavor::Strict | Flavor::Cty | Flavor::PyYaml) {
        return tag.plain_collection("seq", source);
    }
    let local = tag.name.strip_prefix('!').unwrap_or_default();
    let is_omap =
        tag.own() == "omap" && (tag.is_own() && flavor != Flavor::Goccy || flavor.is_psych());
    if is_omap {
        return Ok(Shape::OrderedMap);
    }
    if flavor.is_psych() && (local.starts_with("seq:") || local.starts_with("ruby/array:")) {
        return Err(tag.rejected(source));
    }
    Ok(Shape::Plain)
}

pub(super) fn mapping(tag: &Tag, flavor: Flavor, source: Source<'_>) -> Result<Shape, ReadError> {
    if flavor == Flavor::PyYaml && tag.name == "!unsafe" {
        return Ok(Shape::Unsafe);
    }
    if matches!(flavor, Flavor::Strict | Flavor::Cty | Flavor::PyYaml) {
        return tag.plain_collection("map", source);
    }
    if !flavor.is_psych() {
        return Ok(Shape::Plain);
    }
    let local = tag.name.strip_prefix('!').unwrap_or_default();
    let is_own_or_short = tag.is_own() || !local.is_empty();
    let is_class = |prefix: &str| local.starts_with(prefix);
    match tag.own() {
        "set" | "omap" if is_own_or_short => Err(tag.rejected(source)),
        "str" if is_own_or_short => Ok(Shape::Text),
        _ if local == "ruby/object:Hash" => Ok(Shape::Plain),
        _ if local == "ruby/range"
            || [
                "ruby/struct",
                "ruby/object",
                "ruby/array:",
                "ruby/exception",
                "ruby/hash-with-ivars",
                "ruby/hash:",
                "ruby/marshalable:",
                "ruby/string:",
                "map:",
                "str:",
            ]
            .into_iter()
            .any(is_class) =>
        {
            Err(tag.rejected(source))
        }
        _ if local == "ruby/string" => Ok(Shape::Text),
        _ => Ok(Shape::Plain),
    }
}

/// Decodes Base64 to a string if the result is ASCII, and otherwise to bytes, as Puppet does.
fn bytes(text: &str) -> Value {
    let bytes = base64::decode_leniently(text.as_bytes());
    match String::from_utf8(bytes) {
        Ok(text) if text.is_ascii() => Value::string(text),
        Ok(text) => raw(text.into_bytes()),
        Err(error) => raw(error.into_bytes()),
    }
}

pub(super) fn binary(text: &str) -> Value {
    raw(base64::decode_leniently(text.as_bytes()))
}

fn raw(bytes: Vec<u8>) -> Value {
    Value::capsule(Capsule { type_name: "bytes", data: CapsuleData::Bytes(bytes.into()) })
}

/// Converts like Ruby's `Float()`.
#[expect(clippy::cast_precision_loss, reason = "Ruby rounds here too")]
fn ruby_float(scalar: Scalar<'_>) -> Option<f64> {
    match scalar {
        Scalar::Int(n) => Some(n as f64),
        Scalar::Float(n) => Some(n),
        Scalar::Big(value) => match value.kind() {
            Kind::Big(BigNumber::Integer(n)) => n.to_string().parse().ok(),
            _ => None,
        },
        Scalar::Text(text) => {
            let is_number =
                |b: u8| b.is_ascii_digit() || matches!(b, b'+' | b'-' | b'.' | b'e' | b'E');
            let trimmed = text.trim();
            trimmed.bytes().all(is_number).then(|| trimmed.parse().ok()).flatten()
        }
        Scalar::Null
        | Scalar::Bool(_)
        | Scalar::Symbol(_)
        | Scalar::Time(_)
        | Scalar::Timestamp(_) => None,
    }
}

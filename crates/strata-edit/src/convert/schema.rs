//! Decides what each name in a body is, from a dialect and the schemas of its providers.

use std::collections::{BTreeMap, HashMap};

use strata_syntax::is_identifier;
use strata_value::{Key, Value};

use super::dialect::{ATTRIBUTES_AS_BLOCKS, Dialect, FOREIGN};
use super::{Options, Texts};

/// The settings of a conversion, including what it knows about the program that reads the file.
///
/// ```
/// use strata_edit::convert::{Conversion, Dialect, Texts};
/// use strata_syntax::{Parsed, SourceFile};
///
/// let text = "variable \"port\" {\n  type = number\n}\n";
/// let parsed = Parsed::body(SourceFile::new("main.tf", text));
/// let conversion = Conversion::new(Texts::Templates).dialect(Dialect::Terraform);
///
/// let data = conversion.read_hcl(&parsed, &|_| None).map_err(|it| parsed.report(it))?.value;
/// let json = strata_value::json::write(&data, &Default::default())?;
/// assert_eq!(json, r#"{"variable":{"port":{"type":"number"}}}"#);
/// assert_eq!(conversion.write_hcl(&data).map_err(|it| parsed.report(it))?.value, text);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct Conversion {
    pub(super) texts: Texts,
    pub(super) keeps_order: bool,
    pub(super) dialect: Option<Dialect>,
    /// By the enclosing block's type, then by name. Empty without a dialect.
    table: HashMap<&'static str, HashMap<&'static str, Entry>>,
    blocks: BTreeMap<String, usize>,
    providers: Option<Value>,
}

/// The result of a conversion, and notes on what it could not be sure of.
#[derive(Clone, Debug)]
pub struct Converted<T> {
    /// The data or the text.
    pub value: T,
    /// None of them is an error.
    pub notes: strata_diagnostics::Diagnostics,
}

impl From<&Options> for Conversion {
    fn from(options: &Options) -> Self {
        Self::new(options.texts).blocks(options.blocks.clone())
    }
}

impl Conversion {
    /// Creates a conversion that knows no block types.
    pub fn new(texts: Texts) -> Self {
        let (table, blocks) = Default::default();
        Self { texts, keeps_order: false, dialect: None, table, blocks, providers: None }
    }

    /// Follows a program's rules. Its blocks are then grouped by label wherever their order has no
    /// meaning, so the shape of the data does not depend on it.
    #[must_use]
    pub fn dialect(mut self, dialect: Dialect) -> Self {
        (self.dialect, self.table) = (Some(dialect), HashMap::new());
        for (parents, names, entry) in dialect.rows() {
            for parent in parents.split(' ') {
                let entries = names.split(' ').map(|name| (name, *entry));
                self.table.entry(parent).or_default().extend(entries);
            }
        }
        self
    }

    /// Takes these names for block types at any depth, each with its number of labels.
    #[must_use]
    pub fn blocks(self, blocks: BTreeMap<String, usize>) -> Self {
        Self { blocks, ..self }
    }

    /// Takes the blocks of resources from the output of `terraform providers schema -json`. Returns
    /// `None` if the value is something else.
    pub fn providers(self, schemas: &Value) -> Option<Self> {
        let providers = schemas.member("provider_schemas").filter(|it| it.as_map().is_some())?;
        Some(Self { providers: Some(providers.clone()), ..self })
    }

    /// Keeps the order of all blocks in data, by writing a body as an array of objects if needed.
    #[must_use]
    pub fn keeping_order(self) -> Self {
        Self { keeps_order: true, ..self }
    }

    pub(super) fn has_dialect(&self) -> bool {
        self.dialect.is_some()
    }

    pub(super) fn file(&self) -> Place<'_> {
        Place { conversion: self, block_type: "", provided: None, is_labeled: true, rule: None }
    }

    /// See the HCL JSON specification, "Structural Elements".
    pub(super) fn is_comment(&self, name: &str) -> bool {
        self.texts == Texts::Templates && name == "//"
    }

    /// Finds the schema of a top-level block (Terraform, "Providers Schema Representation").
    fn provided(&self, block_type: &str, label: &str) -> Option<&Value> {
        let mut providers = self.providers.as_ref()?.as_map()?.iter();
        let section = match block_type {
            "resource" => "resource_schemas",
            "data" => "data_source_schemas",
            "ephemeral" => "ephemeral_resource_schemas",
            "provider" => {
                let is_named = |address: Key| address.to_string().rsplit('/').next() == Some(label);
                return providers
                    .find(|it| is_named(it.key))?
                    .value
                    .member("provider")?
                    .member("block");
            }
            _ => return None,
        };
        providers.find_map(|it| it.value.member(section)?.member(label)?.member("block"))
    }
}

/// The meaning of a name in a body.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Entry {
    Attribute(Role),
    /// A block with this many labels.
    Block(usize),
    /// A block whose position matters even among those with other labels.
    Ordered(usize),
    /// A provider, plugin or driver defines it. `dynamic` blocks are allowed beside it.
    Foreign,
}

/// How JSON holds an attribute.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    /// Strings are templates.
    Value,
    /// Strings are literal.
    Literal,
    /// Strings are the source of references, keywords or types.
    Bare,
    /// Like `Literal`, except for the key [`ALIASES`].
    Requirement,
}

pub(super) const ALIASES: &str = "configuration_aliases";

/// What a property's value looks like, as far as it could be a block.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Shape {
    /// An object, and whether all its keys could be names in a body.
    Object(bool),
    /// An array that has only objects and arrays, and whether all could be bodies.
    Array(bool),
    /// A null or an empty array.
    Nothing,
    Other,
}

impl Shape {
    pub(super) fn of(value: &Value) -> Self {
        if let Some(map) = value.as_map() {
            return Self::object(map.iter().map(|entry| entry.key.to_string()));
        }
        match value.as_seq() {
            Some(elements) => Self::array(elements.iter().map(Self::of)),
            None if value.is_null() => Self::Nothing,
            None => Self::Other,
        }
    }

    pub(super) fn object(mut keys: impl Iterator<Item: AsRef<str>>) -> Self {
        Self::Object(keys.all(|key| is_identifier(key.as_ref()) || key.as_ref() == "//"))
    }

    pub(super) fn array(mut elements: impl Iterator<Item = Self>) -> Self {
        let shape = elements.try_fold(Self::Nothing, |all, element| match element {
            Self::Object(is_body) | Self::Array(is_body) => {
                Some(Self::Array(is_body && all != Self::Array(false)))
            }
            Self::Nothing | Self::Other => None,
        });
        shape.unwrap_or(Self::Other)
    }
}

/// A body's position in the schema.
#[derive(Clone, Copy)]
pub(super) struct Place<'c> {
    conversion: &'c Conversion,
    /// A key of the table.
    block_type: &'static str,
    /// The provider's schema of the body, or of the enclosing one before a `dynamic` block's label.
    provided: Option<&'c Value>,
    /// Whether [`Self::labeled`] has seen the first label.
    is_labeled: bool,
    /// The resource's names and arguments in [`ATTRIBUTES_AS_BLOCKS`].
    rule: Option<(&'static str, &'static str)>,
}

impl<'c> Place<'c> {
    fn entry(self, name: &str) -> Option<Entry> {
        let entries = self.conversion.table.get(self.block_type)?;
        match entries.get(name).or_else(|| entries.get("*"))? {
            Entry::Foreign if name == "dynamic" => Some(Entry::Block(1)),
            entry => Some(*entry),
        }
    }

    pub(super) fn role(self, name: &str) -> Role {
        if let Some(Entry::Attribute(role)) = self.entry(name) { role } else { Role::Value }
    }

    /// Whether the dialect leaves the name to a provider, plugin or driver.
    pub(super) fn is_foreign(self, name: &str) -> bool {
        self.entry(name) == Some(Entry::Foreign)
    }

    /// Whether only the shape of its value says what a name is.
    pub(super) fn is_guessed(self, name: &str) -> bool {
        self.is_foreign(name) && self.provided.is_none()
    }

    pub(super) fn is_ordered(self, name: &str) -> bool {
        !matches!(self.entry(name), Some(Entry::Block(_)))
    }

    /// Returns the number of labels if a property holds blocks.
    pub(super) fn labels(self, name: &str, shape: Shape) -> Option<usize> {
        if let Some(labels) = self.conversion.blocks.get(name) {
            return Some(*labels);
        }
        match (self.entry(name)?, shape) {
            (Entry::Attribute(_), _) => None,
            (Entry::Foreign, _) => match self.provided {
                Some(schema) if objects_type(schema, name).is_none() => {
                    let mode = schema.member("block_types")?.member(name)?.member("nesting_mode");
                    Some(usize::from(mode.and_then(Value::as_str) == Some("map")))
                }
                _ => (shape == Shape::Array(true)).then_some(0),
            },
            // Nomad has blocks and attributes of the same name, and takes `env` in either form.
            (_, Shape::Other) | (Entry::Block(0), Shape::Object(false)) if !self.is_file() => None,
            (Entry::Block(labels) | Entry::Ordered(labels), _) => Some(labels),
        }
    }

    fn is_file(self) -> bool {
        self.block_type.is_empty()
    }

    /// Returns the arguments that JSON must set in each block of this name, if it is really an attribute.
    pub(super) fn required_in_json(self, name: &str) -> Option<Vec<Key>> {
        if let Some(schema) = self.provided {
            return Some(objects_type(schema, name)?.as_map()?.iter().map(|it| it.key).collect());
        }
        let (_, arguments) = self.rule.filter(|(names, _)| has_word(names, name))?;
        Some(arguments.split(' ').map(Key::new).collect())
    }

    /// Enters a block. Pass its labels to [`Self::labeled`] next.
    pub(super) fn block(self, name: &str) -> Self {
        let known = self.conversion.table.get_key_value(name).map(|(name, _)| *name);
        let (block_type, provided) = match self.entry(name) {
            Some(Entry::Foreign) => (FOREIGN, self.nested(name)),
            Some(Entry::Block(_) | Entry::Ordered(_)) => {
                let passes_on = matches!(name, "dynamic" | "content" | "_");
                (known.unwrap_or(UNKNOWN), self.provided.filter(|_| passes_on))
            }
            _ => (UNKNOWN, None),
        };
        Self { block_type, provided, is_labeled: false, rule: None, ..self }
    }

    pub(super) fn labeled(self, label: &str) -> Self {
        if self.is_labeled {
            return self;
        }
        let provided = match self.block_type {
            FOREIGN => self.provided,
            "dynamic" => self.nested(label),
            block_type => self.conversion.provided(block_type, label),
        };
        let rule = ATTRIBUTES_AS_BLOCKS
            .iter()
            .find(|it| self.block_type == "resource" && has_word(it.0, label));
        Self { provided, is_labeled: true, rule: rule.map(|it| (it.1, it.2)), ..self }
    }

    fn nested(self, name: &str) -> Option<&'c Value> {
        self.provided?.member("block_types")?.member(name)?.member("block")
    }
}

/// The type of a block that has only ordinary attributes, or that the dialect does not have.
const UNKNOWN: &str = "-";

/// Returns the attributes of `T`, if the schema gives `name` the type `list(T)` or `set(T)`.
fn objects_type<'v>(schema: &'v Value, name: &str) -> Option<&'v Value> {
    let argument = |ty: &'v Value, kinds: &[&str]| match &ty.as_seq()?[..] {
        [kind, argument] if kinds.contains(&kind.as_str()?) => Some(argument),
        _ => None,
    };
    let ty = schema.member("attributes")?.member(name)?.member("type")?;
    argument(argument(ty, &["list", "set"])?, &["object"])
}

fn has_word(words: &str, word: &str) -> bool {
    words.split(' ').any(|it| it == word)
}

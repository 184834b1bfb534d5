//! Reads the JSON of ASP.NET, which may repeat a key, and the JSON5 of node-config.

use hashbrown::HashMap;
use jsonc_parser::common::Ranged as _;
use jsonc_parser::{CollectOptions, ParseOptions, ast, parse_to_ast};
use strata_codec::span;
use strata_codec::{Comments, Document, Limits, json};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_settings::shared::yaml_value;
use strata_value::{Entry, Key, Origin, Value};

use super::Convention;

/// Turns the syntax tree of one file into a value.
struct TreeReader<'f> {
    file: &'f SourceFile,
    is_aspnet: bool,
    warnings: Diagnostics,
}

/// Whether node-config reads a file as JSON5.
pub(crate) fn is_json5(path: &str) -> bool {
    matches!(path.rsplit('.').next(), Some("json" | "jsonc" | "json5"))
}

/// Parses the JSON of ASP.NET. If a key is repeated, its value is a tuple of all that are written.
pub(crate) fn of_aspnet(file: &SourceFile) -> Result<Document, Diagnostics> {
    // Our own reader checks the grammar of .NET. It keeps only the last value of a key, so parse again below.
    let checked = json::read(file, json::Mode::Lenient, &Limits::default())?;
    if checked.value.is_null() {
        return Err(syntax_error(file, 0, "expected a map")
            .hint("write `{}` for an empty map")
            .into());
    }
    parse(file, Convention::AspNet)
}

pub(crate) fn of_json5(file: &SourceFile) -> Result<Document, Diagnostics> {
    parse(file, Convention::NodeConfig)
}

/// Whether a string spells a number or a boolean. ASP.NET has only strings, so `5` equals `"5"`, and `true` equals `"True"`.
pub(crate) fn are_equal_for_aspnet(old: &Value, new: &Value) -> bool {
    let is_text_of = |text: &Value, other: &Value| {
        let Some(text) = text.as_str() else { return false };
        match (other.as_bool(), other.as_f64()) {
            (Some(flag), _) => text.eq_ignore_ascii_case(&flag.to_string()),
            (_, Some(number)) => text == number.to_string(),
            _ => false,
        }
    };
    is_text_of(old, new) || is_text_of(new, old)
}

fn parse(file: &SourceFile, convention: Convention) -> Result<Document, Diagnostics> {
    let is_aspnet = convention == Convention::AspNet;
    file.hide_values();
    let options = ParseOptions { allow_missing_commas: false, ..ParseOptions::default() };
    let parsed =
        parse_to_ast(file.text(), &CollectOptions::default(), &options).map_err(|error| {
            let message = error.kind().to_string().to_lowercase();
            syntax_error(file, error.range().start, &message).hint("write JSON or JSON5")
        })?;
    let Some(root) = parsed.value else {
        let error = syntax_error(file, 0, "the file has no value");
        return Err(error.hint("write `{}` for an empty map").into());
    };
    let mut reader = TreeReader { file, is_aspnet, warnings: Diagnostics::new() };
    let value = reader.value(&root, 0)?;
    Ok(Document { value, documents: 1, warnings: reader.warnings, comments: Comments::default() })
}

fn syntax_error(file: &SourceFile, at: usize, message: &str) -> Diagnostic {
    Diagnostic::error("json-syntax", message).at(file.span(at..at), "")
}

impl TreeReader<'_> {
    fn value(&mut self, node: &ast::Value<'_>, depth: u32) -> Result<Value, Diagnostics> {
        let origin = self.origin(node.start());
        if depth > Limits::DEPTH {
            let message = format!("the data is nested more than {} levels deep", Limits::DEPTH);
            let error = Diagnostic::error("limit-depth", message).at(span(origin), "");
            return Err(error.hint("flatten the data").into());
        }
        let value = match node {
            ast::Value::NullKeyword(_) => Value::NULL,
            ast::Value::BooleanLit(flag) => Value::bool(flag.value),
            ast::Value::StringLit(text) => Value::string(&*text.value),
            ast::Value::NumberLit(number) => self.number(number.value),
            ast::Value::Array(array) => {
                let elements = array.elements.iter().map(|element| self.value(element, depth + 1));
                Value::list(elements.collect::<Result<Vec<_>, _>>()?)
            }
            ast::Value::Object(object) => self.object(object, depth)?,
        };
        Ok(value.at(origin))
    }

    /// Converts a number. ASP.NET keeps its text, so there `1.10` stays a string: as a number it would print as `1.1`.
    fn number(&self, text: &str) -> Value {
        let prints_as_written = if text.contains('.') {
            text.parse::<f64>().is_ok_and(|number| number.to_string() == text)
        } else {
            text.parse::<i64>().is_ok_and(|number| number.to_string() == text)
        };
        if self.is_aspnet && !prints_as_written {
            return Value::string(text);
        }
        // Read the number as YAML, which has most of the forms of JSON5. It lacks negative hexadecimal numbers, so negate those here.
        let exact = yaml_value(text).filter(|value| value.as_f64().is_some());
        let negated = || Some(Value::int(-yaml_value(text.strip_prefix('-')?)?.as_int()?));
        exact.or_else(negated).unwrap_or_else(|| Value::float(text.parse().unwrap_or(f64::NAN)))
    }

    fn object(&mut self, object: &ast::Object<'_>, depth: u32) -> Result<Value, Diagnostics> {
        let mut entries: Vec<Entry> = Vec::new();
        let mut positions = HashMap::new();
        for property in &object.properties {
            let entry = Entry {
                key: self.key(&property.name)?,
                key_origin: self.origin(property.name.start()),
                value: self.value(&property.value, depth + 1)?,
            };
            let position = *positions.entry(entry.key).or_insert(entries.len());
            match entries.get_mut(position) {
                None => entries.push(entry),
                Some(first) if self.is_aspnet => first.value = repeated(&first.value, entry.value),
                Some(first) => {
                    self.warnings.push(duplicate(first, &entry));
                    *first = entry;
                }
            }
        }
        Ok(Value::map(entries))
    }

    fn key(&self, name: &ast::ObjectPropName<'_>) -> Result<Key, Diagnostics> {
        if let ast::ObjectPropName::Word(word) = name
            && (word.value.contains(['-', '.'])
                || word.value.starts_with(|c: char| c.is_ascii_digit()))
        {
            let error =
                syntax_error(self.file, word.start(), "this key is not a name in JavaScript");
            return Err(error.hint("put it in quotes").into());
        }
        Ok(Key::new(name.as_str()))
    }

    fn origin(&self, at: usize) -> Origin {
        let place = self.file.span(at..at);
        if place.is_none() { Origin::NONE } else { Origin::at(place.start) }
    }
}

/// Appends a value to the tuple of those that a repeated key has so far.
fn repeated(earlier: &Value, next: Value) -> Value {
    let mut all = match earlier.kind() {
        strata_value::Kind::Tuple(values) => values.to_vec(),
        _ => vec![earlier.clone()],
    };
    all.push(next);
    Value::tuple(all).at(earlier.origin())
}

fn duplicate(first: &Entry, again: &Entry) -> Diagnostic {
    Diagnostic::warning("json-duplicate-key", format!("duplicate key `{}`", again.key))
        .at(span(again.key_origin), "defined again here")
        .label(span(first.key_origin), "first defined here")
        .hint("remove one of them")
}

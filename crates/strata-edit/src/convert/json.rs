//! Reads JSON into values, keeping numbers exact.

use std::collections::{HashMap, HashSet};

use strata_diagnostics::{Diagnostics, Report, SourceFile};
use strata_syntax::Parsed;
use strata_syntax::json::{Document, Property, Value as Json, ValueKind};
use strata_value::{Key, Map, Origin, Value};

use super::hints::Hints;
use super::schema::{Conversion, Place, Shape};
use super::structure::{duplicate_name, one_or_tuple};
use super::to_data::number;
use super::{Options, Texts};

/// Converts a JSON file to a value.
///
/// Numbers stay exact, as in HCL. A duplicate key is an error, because one of its values would be
/// lost.
///
/// With [`Texts::Templates`], the file is a body (HCL JSON specification, "Structural Elements").
/// The objects in a top-level array then form one body, and repeated block properties are combined.
/// If that would reorder blocks, the body stays an array of objects.
pub fn from_json(parsed: &Parsed<Document>, options: &Options) -> Result<Value, Report> {
    json_to_data(parsed, parsed.file(), options).map_err(|errors| parsed.report(errors))
}

/// Like [`from_json`], for callers that keep the document and its file apart.
pub fn json_to_data(
    document: &Document,
    file: &SourceFile,
    options: &Options,
) -> Result<Value, Diagnostics> {
    Conversion::from(options).read_document(document, file)
}

impl Conversion {
    /// Converts a JSON file to a value, as [`from_json`] does.
    pub fn read_json(&self, parsed: &Parsed<Document>) -> Result<Value, Diagnostics> {
        self.read_document(parsed, parsed.file())
    }

    fn read_document(&self, document: &Document, file: &SourceFile) -> Result<Value, Diagnostics> {
        if !document.errors().is_empty() {
            return Err(document.diagnostics(file));
        }
        let mut reader = Reader { file, conversion: self, errors: Diagnostics::new() };
        let root = document.root();
        let value = match objects(root).filter(|_| self.texts == Texts::Templates) {
            Some(objects) => reader.body(&objects, self.file()),
            None => reader.value(root),
        };
        if reader.errors.is_empty() { Ok(value) } else { Err(reader.errors) }
    }
}

/// Returns the objects of a body, which is an object or an array of objects.
fn objects(json: Json<'_>) -> Option<Vec<Json<'_>>> {
    let all = if json.kind() == ValueKind::Array { json.elements().collect() } else { vec![json] };
    all.iter().all(|json| json.kind() == ValueKind::Object).then_some(all)
}

fn shape(json: Json<'_>) -> Shape {
    match json.kind() {
        ValueKind::Object => Shape::object(json.properties().map(Property::name)),
        ValueKind::Array => Shape::array(json.elements().map(shape)),
        ValueKind::Null => Shape::Nothing,
        _ => Shape::Other,
    }
}

/// The parser's depth limit bounds this reader's recursion.
struct Reader<'a> {
    file: &'a SourceFile,
    conversion: &'a Conversion,
    errors: Diagnostics,
}

impl Reader<'_> {
    /// Combines objects into one, or into several if one would reorder blocks.
    fn body(&mut self, objects: &[Json<'_>], place: Place<'_>) -> Value {
        let mut parts: Vec<Vec<(Key, Vec<Value>)>> = Vec::new();
        let (mut entries, mut indexes) = (Vec::new(), HashMap::new());
        let (mut attributes, mut last_block) = (HashSet::new(), 0);
        for object in objects {
            let hints = self.hints(*object);
            for property in object.properties() {
                let (name, json) = (property.name(), property.value());
                let (key, labels) = (Key::new(&name), hints.labels(place, &name, shape(json)));
                let value = match labels {
                    Some(labels) => self.blocks(json, labels, place.block(&name)),
                    None => self.value(json),
                };
                if labels.is_some() && indexes.get(&key).is_some_and(|at| *at < last_block) {
                    parts.push(std::mem::take(&mut entries));
                    indexes.clear();
                }
                let index = *indexes.entry(key).or_insert(entries.len());
                if labels.is_some() {
                    last_block = index;
                } else if !self.conversion.is_comment(&name) && !attributes.insert(key) {
                    self.errors.push(duplicate_name(&name, property.name_range(), self.file));
                }
                match entries.get_mut(index) {
                    Some((_, values)) => Vec::push(values, value),
                    None => entries.push((key, vec![value])),
                }
            }
        }
        let object = |entries: Vec<(Key, Vec<Value>)>| {
            let entries = entries.into_iter().map(|(key, values)| (key, combine(values)));
            Value::object(entries.collect::<Map>())
        };
        one_or_tuple(parts.into_iter().chain([entries]).map(object).collect())
    }

    fn hints(&mut self, object: Json<'_>) -> Hints {
        let comment = object.properties().find(|it| it.name() == "//");
        let comment = comment.filter(|_| self.conversion.has_dialect());
        comment.and_then(|it| Hints::read(&self.value(it.value()))).unwrap_or_default()
    }

    /// Reads the blocks of one type, with `labels` levels of labels remaining.
    fn blocks(&mut self, json: Json<'_>, labels: usize, place: Place<'_>) -> Value {
        let value = match json.kind() {
            ValueKind::Array => {
                let elements = json.elements().map(|element| match objects(element) {
                    Some(objects) if labels == 0 => {
                        let body = self.body(&objects, place);
                        self.placed(body, element)
                    }
                    _ => self.blocks(element, labels, place),
                });
                Value::tuple(elements.collect::<Vec<Value>>())
            }
            ValueKind::Object if labels == 0 => match self.body(&[json], place) {
                parts if parts.as_seq().is_some() => Value::tuple(vec![parts]),
                body => body,
            },
            ValueKind::Object => {
                let entries = json.properties().map(|property| {
                    let label = property.name();
                    (
                        Key::new(&label),
                        self.blocks(property.value(), labels - 1, place.labeled(&label)),
                    )
                });
                by_label(entries.collect())
            }
            _ => return self.value(json),
        };
        self.placed(value, json)
    }

    fn value(&mut self, json: Json<'_>) -> Value {
        let value = match json.kind() {
            ValueKind::Object => {
                let mut names = HashSet::new();
                let mut entries = Vec::new();
                for property in json.properties() {
                    let name = property.name();
                    let key = Key::new(&name);
                    if !names.insert(key) {
                        self.errors.push(duplicate_name(&name, property.name_range(), self.file));
                    }
                    entries.push((key, self.value(property.value())));
                }
                Value::object(entries.into_iter().collect::<Map>())
            }
            ValueKind::Array => {
                let elements = json.elements().map(|element| self.value(element));
                Value::tuple(elements.collect::<Vec<Value>>())
            }
            ValueKind::String => Value::string(json.as_str().unwrap_or_default().as_ref()),
            ValueKind::Number => json.as_number().and_then(number).unwrap_or(Value::NULL),
            ValueKind::Bool => Value::bool(json.as_bool() == Some(true)),
            ValueKind::Null | ValueKind::Invalid => Value::NULL,
        };
        self.placed(value, json)
    }

    fn placed(&self, value: Value, json: Json<'_>) -> Value {
        value.at(Origin::at(self.file.span(json.range()).start))
    }
}

/// Groups blocks by label. If a label repeats, uses an array to preserve their order.
fn by_label(entries: Vec<(Key, Value)>) -> Value {
    let names: HashSet<Key> = entries.iter().map(|(key, _)| *key).collect();
    if names.len() == entries.len() {
        return Value::object(entries.into_iter().collect::<Map>());
    }
    let one = |entry| Value::object(std::iter::once(entry).collect::<Map>());
    Value::tuple(entries.into_iter().map(one).collect::<Vec<Value>>())
}

/// Combines the values of a repeated property.
fn combine(mut values: Vec<Value>) -> Value {
    if values.len() == 1 {
        return values.pop().unwrap_or(Value::NULL);
    }
    let mut blocks = Vec::new();
    for value in values {
        match value.as_seq() {
            Some(list) => blocks.extend(list.iter().cloned()),
            None => blocks.push(value),
        }
    }
    Value::tuple(blocks)
}

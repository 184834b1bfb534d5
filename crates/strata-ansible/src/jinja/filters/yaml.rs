//! Reads and writes YAML as Ansible does with libyaml.

use hashbrown::HashSet;
use strata_codec::Limits;
use strata_codec::yaml::{self, Emitter, Flavor, ScalarStyle};
use strata_diagnostics::SourceFile;
use strata_value::{Kind, Origin, Value};

use super::json::ordered_pairs;
use crate::jinja::arguments::Arguments;
use crate::jinja::{is_template, limits, python};

/// Stands for a space in a flow collection at which no line may end.
const FIXED_SPACE: &str = "\u{e000}";

pub(super) fn read(text: &str) -> Option<Value> {
    let document =
        yaml::read(&SourceFile::without_place("", text.into()), Flavor::PyYaml, &Limits::default())
            .ok()?;
    // Whether Ansible evaluates a template in the result depends on where the text came from.
    let is_plain = !is_template(text) && !document.value.contains_capsule();
    (is_plain && document.documents <= 1 && document.warnings.is_empty()).then_some(document.value)
}

struct Writer {
    emitter: Emitter,
    sorts_keys: bool,
    /// Whether a collection of scalars is written in brackets.
    has_flow: bool,
    /// Whether a scalar in brackets has a space, where libyaml would wrap with another indentation.
    has_words_in_flow: bool,
    seen: HashSet<(Value, Origin)>,
}

pub(super) fn write(name: &str, subject: &Value, arguments: &Arguments<'_, '_>) -> Option<Value> {
    let [indent, sort_keys, width] = arguments.bind(["indent", "sort_keys", "width"])?;
    let has_flow = name == "to_yaml";
    let indent = usize::try_from(indent.int_or(if has_flow { 2 } else { 4 })?).ok()?;
    let width =
        usize::try_from(width.int_or(80)?).ok().filter(|width| (40..1 << 30).contains(width))?;
    if arguments.positional.len() > usize::from(!has_flow) || subject.depth() == 0 {
        return None;
    }
    // Only the emitter with `---` takes these options. That marker would shift a first line in brackets.
    let is_usual = indent == 2 && width == 80;
    let emitter = if is_usual { Emitter::default() } else { Emitter::psych(indent, width) };
    let mut writer = Writer {
        emitter,
        sorts_keys: sort_keys.flag_or(true)?,
        has_flow,
        has_words_in_flow: false,
        seen: HashSet::new(),
    };
    writer.value(subject)?;
    let text = writer.emitter.finish();
    let is_one_scalar = subject.depth() == 1 && has_flow;
    let has_long_line = text.lines().any(|line| line.chars().count() > width);
    if has_long_line && (writer.has_words_in_flow || (is_one_scalar && !is_usual)) {
        return None;
    }
    let body = match (is_usual, is_one_scalar) {
        (true, true) => text.strip_suffix("...\n")?,
        (true, false) => &text,
        (false, _) => text.get("--- ".len()..)?,
    };
    Some(Value::string(body.replace(FIXED_SPACE, " ")))
}

impl Writer {
    fn value(&mut self, value: &Value) -> Option<()> {
        // An object that occurs twice gets an anchor, and Strata does not track the identity of objects.
        if value.depth() > 0 && !self.seen.insert((value.clone(), value.origin())) {
            return None;
        }
        match value.kind() {
            Kind::List(_) | Kind::Map(_) if self.has_flow && value.depth() == 1 => {
                let text = self.flow(value)?;
                self.emitter.scalar(&text, ScalarStyle::Plain);
            }
            Kind::List(elements) => {
                self.emitter.begin_list();
                for element in elements {
                    self.value(element)?;
                }
                self.emitter.end();
            }
            Kind::Map(map) => {
                self.emitter.begin_map();
                for (key, value) in ordered_pairs(map, self.sorts_keys)? {
                    let (text, style) = key_scalar(&key)?;
                    self.emitter.key(&text, style);
                    self.value(&value)?;
                }
                self.emitter.end();
            }
            _ => {
                let (text, style) = scalar(value)?;
                self.emitter.scalar(&text, style);
            }
        }
        limits::fits(self.emitter.written_bytes(), 1)
    }

    /// The emitter has no brackets, but it wraps a plain scalar at the same spaces.
    fn flow(&mut self, collection: &Value) -> Option<String> {
        let mut parts = Vec::new();
        let Some(map) = collection.as_map() else {
            for element in python::sequence(collection)? {
                parts.push(self.in_flow(scalar(element)?)?);
            }
            return Some(format!("[{}]", parts.join(", ")));
        };
        for (key, value) in ordered_pairs(map, self.sorts_keys)? {
            parts.push(format!(
                "{}:{FIXED_SPACE}{}",
                self.in_flow(key_scalar(&key)?)?,
                self.in_flow(scalar(&value)?)?
            ));
        }
        Some(format!("{{{}}}", parts.join(", ")))
    }

    fn in_flow(&mut self, (text, style): (String, ScalarStyle)) -> Option<String> {
        if style == ScalarStyle::DoubleQuoted || text.contains('\n') {
            return None;
        }
        self.has_words_in_flow |= text.contains(' ');
        let is_plain =
            style == ScalarStyle::Plain && !text.contains([',', '?', '[', ']', '{', '}', ':']);
        Some(if is_plain { text } else { format!("'{}'", text.replace('\'', "''")) })
    }
}

/// After a long key, libyaml may wrap directly behind a bracket.
fn key_scalar(key: &Value) -> Option<(String, ScalarStyle)> {
    scalar(key).filter(|(text, _)| (1..60).contains(&text.len()) && !text.contains('\n'))
}

fn scalar(value: &Value) -> Option<(String, ScalarStyle)> {
    let text = match value.kind() {
        Kind::Null => "null".to_owned(),
        Kind::Bool(flag) => flag.to_string(),
        Kind::Int(number) => number.to_string(),
        Kind::Float(number) => python::float_text(number).filter(|text| !text.contains('e'))?,
        Kind::String(text)
            if !text.contains(['\r', '\u{85}', '\u{2028}', '\u{2029}'])
                && !text.contains(FIXED_SPACE) =>
        {
            let mut style = ScalarStyle::Plain.fitted(text);
            if style == ScalarStyle::Plain && !is_read_as_string(text) {
                style = ScalarStyle::SingleQuoted;
            }
            return Some((text.to_string(), style));
        }
        _ => return None,
    };
    Some((text, ScalarStyle::Plain))
}

fn is_read_as_string(plain: &str) -> bool {
    let is_long_word = plain.len() > "false".len()
        && !plain.starts_with(|c| matches!(c, '0'..='9' | '+' | '-' | '.'));
    is_long_word
        || (!matches!(plain, "<<" | "=")
            && read(plain).is_some_and(|value| value.as_str().is_some()))
}

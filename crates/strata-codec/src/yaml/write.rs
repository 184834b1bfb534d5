//! Writes YAML that means the same in versions 1.1 and 1.2.

use strata_value::{CapsuleData, Entry, KeyName, Kind, Map, Origin, Seq, Value, json};

/// Longer keys need an explicit `?` (YAML 1.2.2, section 7.4.2).
const LONGEST_KEY: usize = 1024;

/// Returns a document, starting with `---`, that YAML 1.1 and 1.2 read as the same value.
///
/// Maps keep their order. Marked and unknown values are written as null, so handle them first.
pub fn write(value: &Value) -> String {
    write_spelled(value, &mut NoSpelling)
}

/// Like [`write()`], but returns the lines after `---`. A line that starts a scalar or an empty
/// collection has its origin. A comment may follow any such line.
pub fn write_lines(map: &Map) -> Vec<(String, Origin)> {
    if map.is_empty() { Vec::new() } else { write_value_lines(&Value::map(map.clone())) }
}

/// Like [`write_lines`], for any value.
pub fn write_value_lines(value: &Value) -> Vec<(String, Origin)> {
    write_spelled_lines(value, &mut NoSpelling)
}

/// Chooses the text of keys and scalars. A text must be valid YAML on one line, and `None` leaves
/// the choice to the writer.
pub trait Spelling {
    /// Returns the text for the key of an entry.
    fn of_key(&mut self, entry: &Entry) -> Option<&str>;
    /// Returns the text for a scalar.
    fn of_scalar(&mut self, value: &Value) -> Option<&str>;
}

struct NoSpelling;

impl Spelling for NoSpelling {
    fn of_key(&mut self, _: &Entry) -> Option<&str> {
        None
    }

    fn of_scalar(&mut self, _: &Value) -> Option<&str> {
        None
    }
}

/// Like [`write()`], with the caller's spelling.
pub fn write_spelled(value: &Value, spelling: &mut dyn Spelling) -> String {
    Writer::document(value, spelling).out
}

/// Like [`write_value_lines`], with the caller's spelling.
pub fn write_spelled_lines(value: &Value, spelling: &mut dyn Spelling) -> Vec<(String, Origin)> {
    let Writer { out, origins, .. } = Writer::document(value, spelling);
    // A space or a line break follows the marker.
    let mut end = "--- ".len();
    let mut origins = origins.into_iter().peekable();
    let lines = out[end..].split_terminator('\n').map(|line| {
        end += line.len() + 1;
        (line.to_owned(), origins.next_if(|(at, _)| *at < end).map_or(Origin::NONE, |it| it.1))
    });
    lines.collect()
}

struct Writer<'s> {
    out: String,
    /// The offset in `out` and the origin of each leaf.
    origins: Vec<(usize, Origin)>,
    spelling: &'s mut dyn Spelling,
}

impl<'s> Writer<'s> {
    fn document(value: &Value, spelling: &'s mut dyn Spelling) -> Self {
        let mut writer = Self { out: String::from("---"), origins: Vec::new(), spelling };
        writer.node(value, 0, true);
        writer.out.push('\n');
        writer
    }

    /// Writes a value after `---`, `key:` or `-`. Inside a list, a collection starts on the same
    /// line as its dash.
    fn node(&mut self, value: &Value, indent: usize, own_line: bool) {
        match value.kind() {
            Kind::Map(map) | Kind::Object(map) if !map.is_empty() => {
                self.mapping(map, indent, own_line);
            }
            Kind::List(list) | Kind::Tuple(list) | Kind::Set(list) if !list.is_empty() => {
                self.sequence(list, indent, own_line);
            }
            _ => {
                self.out.push(' ');
                self.origins.push((self.out.len(), value.origin()));
                match self.spelling.of_scalar(value) {
                    Some(text) => self.out.push_str(text),
                    None => scalar(value, indent, &mut self.out),
                }
            }
        }
    }

    fn mapping(&mut self, map: &Map, indent: usize, own_line: bool) {
        for (at, entry) in map.iter().enumerate() {
            self.start(at, indent, own_line);
            let mut key = String::new();
            match (self.spelling.of_key(entry), entry.key.name()) {
                (Some(text), _) => key.push_str(text),
                (None, KeyName::Text(text)) => text_on_one_line(text, &mut key),
                (None, KeyName::Other(value)) => scalar(value, indent, &mut key),
            }
            if key.len() > LONGEST_KEY {
                self.out.extend(["? ", &key, "\n", &"  ".repeat(indent)]);
            } else {
                self.out.push_str(&key);
            }
            self.out.push(':');
            let in_list = entry.value.as_seq().is_some();
            self.node(&entry.value, if in_list { indent } else { indent + 1 }, true);
        }
    }

    fn sequence(&mut self, list: &Seq, indent: usize, own_line: bool) {
        for (at, element) in list.iter().enumerate() {
            self.start(at, indent, own_line);
            self.out.push('-');
            self.node(element, indent + 1, false);
        }
    }

    /// Starts an entry, either on a new line or after the preceding dash.
    fn start(&mut self, at: usize, indent: usize, own_line: bool) {
        if at == 0 && !own_line {
            self.out.push(' ');
        } else {
            self.out.push('\n');
            self.out.push_str(&"  ".repeat(indent));
        }
    }
}

fn scalar(value: &Value, indent: usize, out: &mut String) {
    match value.kind() {
        Kind::String(text) => string(text, indent, out),
        Kind::Float(n) if n.is_nan() => out.push_str(".nan"),
        Kind::Float(n) if n.is_infinite() => out.push_str(if n > 0.0 { ".inf" } else { "-.inf" }),
        // YAML 1.1 requires a decimal point and a signed exponent.
        Kind::Float(n) => out.push_str(&float(n)),
        Kind::Capsule(capsule) => match &capsule.data {
            CapsuleData::Text(text) => string(text, indent, out),
            CapsuleData::Bytes(_) => {
                out.push_str("!!binary ");
                out.push_str(&as_json(value));
            }
        },
        _ => out.push_str(&as_json(value)),
    }
}

/// Returns JSON, which is valid YAML, escaping characters that YAML 1.1 would misread.
fn as_json(value: &Value) -> String {
    json::write(value, &json::Options::default())
        .map_or_else(|_| "null".to_owned(), |text| json::printable(&text).into_owned())
}

fn float(n: f64) -> String {
    let text = format!("{n:?}");
    let Some((mantissa, exponent)) = text.split_once('e') else { return text };
    let point = if mantissa.contains('.') { "" } else { ".0" };
    let sign = if exponent.starts_with('-') { "" } else { "+" };
    format!("{mantissa}{point}e{sign}{exponent}")
}

/// Uses a literal block for a multi-line string if that preserves every character.
fn string(text: &str, indent: usize, out: &mut String) {
    let printable = |c: char| c == '\n' || json::is_printable(c);
    let fits_block = text.contains('\n')
        && text.chars().all(printable)
        && text.lines().all(|line| !line.ends_with(' '))
        && !text.starts_with([' ', '\n'])
        && text.lines().next().is_some_and(|line| !line.is_empty());
    if !fits_block {
        return text_on_one_line(text, out);
    }
    let chomping = match text.strip_suffix('\n') {
        None => "-",
        Some(rest) if rest.ends_with('\n') => "+",
        Some(_) => "",
    };
    out.push('|');
    out.push_str(chomping);
    for line in text.trim_suffix('\n').split('\n') {
        out.push('\n');
        if !line.is_empty() {
            out.push_str(&"  ".repeat(indent.max(1)));
            out.push_str(line);
        }
    }
}

fn text_on_one_line(text: &str, out: &mut String) {
    if is_plain(text) {
        out.push_str(text);
    } else {
        out.push_str(&as_json(&Value::string(text)));
    }
}

/// Whether every YAML parser reads the string back unquoted. It must start with a letter, contain
/// only safe characters and not be a keyword.
fn is_plain(text: &str) -> bool {
    const WORDS: [&str; 10] = ["y", "n", "yes", "no", "on", "off", "true", "false", "null", "none"];
    let harmless = |c: char| {
        c.is_ascii_alphanumeric()
            || matches!(c, '_' | '-' | '.' | '/' | ':' | ' ' | '@' | '+' | '=')
    };
    text.starts_with(|c: char| c.is_ascii_alphabetic() || c == '/')
        && !text.ends_with([' ', ':'])
        && text.chars().all(harmless)
        && !text.contains(": ")
        && !WORDS.contains(&text.to_ascii_lowercase().as_str())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(json: &str, expected: &str) {
        assert_eq!(write(&strata_value::json::parse(json).unwrap()), expected);
    }

    #[test]
    fn collections_are_written_as_blocks() {
        check(
            r#"{"a":1,"l":["x",{"k":true,"m":null}],"e":{},"f":[]}"#,
            "---\na: 1\nl:\n- x\n- k: true\n  m: null\ne: {}\nf: []\n",
        );
        check(r#"[[1,2],["a"]]"#, "---\n- - 1\n  - 2\n- - a\n");
    }

    #[test]
    fn ambiguous_strings_are_quoted() {
        check(
            r#"["yes","12:30","0644","~","a: b","x","- a",""]"#,
            "---\n- \"yes\"\n- \"12:30\"\n- \"0644\"\n- \"~\"\n- \"a: b\"\n- x\n- \"- a\"\n- \"\"\n",
        );
    }

    #[test]
    fn several_lines_are_a_literal_block() {
        check(r#"{"k":"a\nb\n","s":"a\nb"}"#, "---\nk: |\n  a\n  b\ns: |-\n  a\n  b\n");
    }
}

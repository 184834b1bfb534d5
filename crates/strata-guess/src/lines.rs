//! Finds the secrets in the lines of a text whose format is unknown.
//!
//! Nothing here parses the text. A name counts if the sign of an assignment follows it, and a name that ends its line
//! counts for the lines that are indented below it:
//!
//! ```text
//! DB_PASSWORD=orchid          orchid
//! requirepass tulip           tulip
//! passwords:
//!   ann: rose                 rose
//! - name: API_TOKEN
//!   value: lily               lily
//! ```

use crate::names::{Level, NAMING_ENTRIES};
use crate::{Place, Secrets, forms, is_computed};

const QUOTES: [char; 2] = ['"', '\''];

/// Judges the lines of one text, in their order.
#[derive(Clone)]
pub struct LineJudge<'s> {
    secrets: &'s Secrets,
    /// The place of the whole text.
    file: Place,
    /// The blocks around the next line, outermost first.
    blocks: Vec<Block>,
    /// The place that the last `name` has given to the next `value`.
    named: Option<Place>,
}

#[derive(Clone)]
struct Block {
    indentation: usize,
    place: Place,
    /// Whether the next line belongs to it, however that is indented.
    takes_next_line: bool,
}

impl<'s> LineJudge<'s> {
    /// Starts at the first line of the text in a place.
    pub fn new(secrets: &'s Secrets, file: &Place) -> Self {
        Self { secrets, file: file.clone(), blocks: Vec::new(), named: None }
    }

    /// Locates the first secret of the next line. Its end is often uncertain, so a caller should hide the rest too.
    pub fn secret_start(&mut self, line: &str) -> Option<usize> {
        let offset_of = |secret: &str| secret.as_ptr().addr() - line.as_ptr().addr();
        self.secrets_in(line).into_iter().map(offset_of).min()
    }

    /// Lists the secrets of the next line, as slices of it.
    pub fn secrets_in<'l>(&mut self, line: &'l str) -> Vec<&'l str> {
        let code = line.trim();
        if code.is_empty() {
            return Vec::new();
        }
        // An element of a YAML list may have the indentation of its key.
        let indentation =
            line.len() - line.trim_start().len() + usize::from(code.starts_with("- "));
        while let Some(block) = self.blocks.last_mut() {
            if std::mem::take(&mut block.takes_next_line) || block.indentation < indentation {
                break;
            }
            self.blocks.pop();
        }
        let outer = self.blocks.last().map_or(&self.file, |block| &block.place).clone();

        let mut found = forms::secrets_in(code);
        let mut has_assignment = false;
        for (name, rest) in assignments(code) {
            has_assignment = true;
            let place = match self.named.take_if(|_| name == "value") {
                Some(place) => place,
                None => self.secrets.below_path(&outer, name),
            };
            if opens_block(rest) {
                let takes_next_line = !rest.ends_with(['{', '[', '(']) && !code.ends_with(':');
                self.blocks.push(Block { indentation, place, takes_next_line });
                continue;
            }
            let value = first_value(rest);
            if NAMING_ENTRIES.contains(&name) {
                self.named = Some(self.secrets.root(value)).filter(Place::is_suspect);
            } else if is_secret(&place, value, rest) {
                found.push(value);
            }
        }
        if !has_assignment && outer.is_suspect() && !code.starts_with('#') {
            found.extend(bare_secret(&outer, code));
        }
        found.extend(self.arguments_in(code));
        found
    }

    /// Finds the values that only a blank separates from their names, as in `--password orchid` and `requirepass orchid`.
    fn arguments_in<'l>(&self, code: &'l str) -> Vec<&'l str> {
        const MAX_SETTING_WORDS: usize = 3;
        let is_setting = code.split_whitespace().count() <= MAX_SETTING_WORDS;
        let mut found = Vec::new();
        let mut rest = code.trim_start_matches(['#', ' ']);
        let mut is_first = true;
        while let Some((name, after)) = rest.split_once(char::is_whitespace) {
            rest = after.trim_start();
            let has_value = name.starts_with("--")
                || rest.starts_with(QUOTES)
                || is_first && is_setting && !code.starts_with('#');
            is_first = false;
            if has_value && name.chars().all(is_in_name) && !rest.starts_with(['-', '=', '[', '{'])
            {
                let value = first_value(rest);
                if is_secret(&self.secrets.root(name), value, rest) {
                    found.push(value);
                }
            }
        }
        found
    }
}

/// Judges a line without a name, such as a member of a list or a line of a key's file.
fn bare_secret<'l>(outer: &Place, code: &'l str) -> Option<&'l str> {
    let place = if code.starts_with("- ") { outer.member() } else { outer.clone() };
    let value = code.trim_start_matches("- ").trim_end_matches([',', ';']).trim_matches(QUOTES);
    // In a whole file, several words are prose or a rule rather than a passphrase.
    let place = Place { level: place.level.min(Level::Secret), ..place };
    (value.contains(char::is_alphanumeric) && is_secret(&place, value, value)).then_some(value)
}

/// `rest` is the code from the value on.
fn is_secret(place: &Place, value: &str, rest: &str) -> bool {
    if !place.is_suspect() || is_computed(rest) {
        return false;
    }
    // In a list or a map on one line, the other names decide. A list of passwords has none.
    if rest.starts_with(['{', '[']) && !rest.starts_with("{{") {
        return place.level == Level::Password && rest.len() > "[],".len();
    }
    let whole = rest.trim_end_matches([',', ';']);
    place.hides_text(value) && (rest.starts_with(QUOTES) || place.hides_text(whole))
}

/// Lists each name before the sign of an assignment, with the code after that sign.
fn assignments(code: &str) -> Vec<(&str, &str)> {
    let mut found = Vec::new();
    for (at, sign) in code.match_indices(['=', ':', '>', ',']) {
        let before = &code[..at];
        let after = &code[at + 1..];
        let bare = before.trim_end().trim_end_matches(['"', '\'', ']', '\\']);
        let name = &bare[bare.trim_end_matches(is_in_name).len()..];
        let rest = after.trim_start_matches(['=', '>', ' ', '\t', '\\']);
        let assigns = match sign {
            // Base64 ends with this sign too.
            "=" => !rest.is_empty() || before.ends_with(' ') || before.contains('_'),
            // In an address such as `arn:aws:secret:name`, a colon assigns nothing.
            ":" => after.is_empty() || after.starts_with([' ', '\t', '"', '\'', '=']),
            ">" => before.ends_with(name) && bare[..bare.len() - name.len()].ends_with('<'),
            // As in PHP's `define('DB_PASSWORD', 'orchid')`.
            _ => before.ends_with(QUOTES) && rest.starts_with(QUOTES) && before.contains('('),
        };
        if assigns && !name.is_empty() {
            found.push((name, rest));
        }
    }
    found
}

/// Whether the value of a name starts on the next line.
fn opens_block(rest: &str) -> bool {
    let is_heredoc = rest.starts_with("<<") || rest.starts_with("@(");
    is_heredoc || rest.chars().all(|c| "|>-+{[( ".contains(c))
}

/// Returns the string in quotes that some code starts with, or else its first word.
fn first_value(code: &str) -> &str {
    for (open, close) in [("\"", "\""), ("'", "'"), ("«", "»"), ("{{", "}}")] {
        if let Some(inside) = code.strip_prefix(open) {
            let end = inside.find(close).unwrap_or(inside.len());
            let is_quoted = code.starts_with(QUOTES);
            let whole_end = (open.len() + end + close.len()).min(code.len());
            return if is_quoted {
                inside[..end].trim_end_matches('\\')
            } else {
                &code[..whole_end]
            };
        }
    }
    let word = code.split(char::is_whitespace).next().unwrap_or(code);
    word.split("</").next().unwrap_or(word).trim_end_matches([',', ';', '"', '\''])
}

const fn is_in_name(c: char) -> bool {
    c.is_ascii_alphanumeric() || matches!(c, '_' | '-' | '.')
}

//! The literals of Python, which are the values of an INI inventory.

use strata_value::{BigNumber, Entry, Key, Origin, Value};

/// Python gives up at 200 brackets too.
const MAX_DEPTH: usize = 200;

/// The digits that Python converts to an integer.
const MAX_DIGITS: usize = 4300;

/// Returns `None` for a text that is no literal. Tuples and sets become lists. All parts get the origin.
pub(super) fn parse(text: &str, origin: Origin) -> Option<Value> {
    let mut parser = Parser { rest: text, origin, depth: 0 };
    let first = parser.value()?;
    let value = if parser.eat(",") { parser.list(vec![first], "")? } else { first };
    parser.closes("").then(|| value.at(origin))
}

struct Parser<'t> {
    rest: &'t str,
    origin: Origin,
    depth: usize,
}

impl Parser<'_> {
    fn eat(&mut self, token: &str) -> bool {
        self.rest = self.rest.trim_start_matches([' ', '\t']);
        let after = self.rest.strip_prefix(token);
        self.rest = after.unwrap_or(self.rest);
        after.is_some()
    }

    /// An empty `bracket` stands for the end of the text, or a comment.
    fn closes(&mut self, bracket: &str) -> bool {
        self.eat(bracket)
            && (!bracket.is_empty() || self.rest.is_empty() || self.rest.starts_with('#'))
    }

    fn value(&mut self) -> Option<Value> {
        self.depth += 1;
        let value = if self.depth > MAX_DEPTH {
            return None;
        } else if self.eat("[") {
            self.list(Vec::new(), "]")?
        } else if self.eat("()") || self.eat("set()") {
            Value::list(Vec::new())
        } else if self.eat("(") {
            let first = self.value()?;
            if self.eat(",") {
                self.list(vec![first], ")")?
            } else {
                self.eat(")").then_some(first)?
            }
        } else if self.eat("{") {
            self.braces()?
        } else if self.eat("True") {
            Value::bool(true)
        } else if self.eat("False") {
            Value::bool(false)
        } else if self.eat("None") {
            Value::NULL
        } else if self.starts_string() {
            let mut text = String::new();
            while self.starts_string() {
                self.string(&mut text)?;
            }
            Value::string(text)
        } else {
            self.number()?
        };
        self.depth -= 1;
        Some(value.at(self.origin))
    }

    fn list(&mut self, mut elements: Vec<Value>, bracket: &str) -> Option<Value> {
        while !self.closes(bracket) {
            elements.push(self.value()?);
            if !self.eat(",") {
                return self.closes(bracket).then(|| Value::list(elements));
            }
        }
        Some(Value::list(elements))
    }

    /// Reads a map or a set.
    fn braces(&mut self) -> Option<Value> {
        let mut entries = Vec::new();
        let mut members = Vec::new();
        while !self.eat("}") {
            let key = self.value().filter(|key| key.depth() == 0)?;
            if self.eat(":") {
                entries.push(Entry {
                    key: Key::of(&key),
                    key_origin: self.origin,
                    value: self.value()?,
                });
            } else if !members.contains(&key) {
                members.push(key);
            }
            if !self.eat(",") && !self.rest.starts_with('}') {
                return None;
            }
        }
        if members.is_empty() {
            return Some(Value::map(entries));
        }
        entries.is_empty().then(|| Value::list(members))
    }

    fn starts_string(&mut self) -> bool {
        self.eat("");
        let after = self.rest.trim_start_matches(char::is_alphabetic);
        let prefix = self.rest[..self.rest.len() - after.len()].to_lowercase();
        after.starts_with(['"', '\'']) && matches!(&*prefix, "" | "r" | "u" | "b" | "br" | "rb")
    }

    fn string(&mut self, text: &mut String) -> Option<()> {
        let (prefix, rest) = self.rest.split_at(self.rest.find(['"', '\''])?);
        let is_long = rest.starts_with("'''") || rest.starts_with("\"\"\"");
        let (quote, mut rest) = rest.split_at(if is_long { 3 } else { 1 });
        while !rest.starts_with(quote) {
            let mut chars = rest.chars();
            match chars.next()? {
                '\\' if prefix.contains(['r', 'R']) => text.extend(['\\', chars.next()?]),
                '\\' => {
                    rest = unescape(chars.as_str(), text)?;
                    continue;
                }
                c => text.push(c),
            }
            rest = chars.as_str();
        }
        self.rest = &rest[quote.len()..];
        Some(())
    }

    fn number(&mut self) -> Option<Value> {
        let sign = if !self.eat("+") && self.eat("-") { "-" } else { "" };
        self.eat("");
        let end =
            self.rest.find([' ', '\t', ',', ':', '#', ')', ']', '}']).unwrap_or(self.rest.len());
        let word = self.rest[..end].to_ascii_lowercase();
        self.rest = &self.rest[end..];
        let (radix, digits) = match word.as_bytes() {
            [b'0', b'x', ..] => (16, &word[2..]),
            [b'0', b'o', ..] => (8, &word[2..]),
            [b'0', b'b', ..] => (2, &word[2..]),
            [b'0'..=b'9' | b'.', ..] if word.len() <= MAX_DIGITS => (10, &*word),
            _ => return None,
        };
        let is_digit = |c: char| c.is_digit(radix);
        for (at, _) in digits.match_indices('_') {
            if !digits[at + 1..].starts_with(is_digit)
                || at > 0 && !digits[..at].ends_with(is_digit)
            {
                return None;
            }
        }
        let digits = digits.replace('_', "");
        let signed = format!("{sign}{digits}");
        if !digits.chars().all(is_digit) {
            return signed.parse().ok().filter(|_| radix == 10).map(Value::float);
        }
        if radix != 10 {
            return BigNumber::from_decimal(
                &i128::from_str_radix(&signed, radix).ok()?.to_string(),
            )
            .map(Value::big);
        }
        // `0644` is no number in Python 3, but `00` is.
        if digits.starts_with('0') && digits.contains(|c| c != '0') {
            return None;
        }
        BigNumber::from_decimal(&signed).map(Value::big)
    }
}

/// Decodes the escape after a backslash, and returns the text after it.
fn unescape<'t>(rest: &'t str, text: &mut String) -> Option<&'t str> {
    let first = rest.chars().next()?;
    let (digits, radix) = match first {
        'x' => (1..3, 16),
        'u' => (1..5, 16),
        'U' => (1..9, 16),
        '0'..='7' => (0..rest.chars().take(3).take_while(|c| c.is_digit(8)).count(), 8),
        _ => {
            let Some(at) = "\\'\"abfnrtv".find(first) else {
                text.push('\\');
                return Some(rest);
            };
            text.push(b"\\'\"\x07\x08\x0c\n\r\t\x0b"[at].into());
            return Some(&rest[1..]);
        }
    };
    text.push(char::from_u32(u32::from_str_radix(rest.get(digits.clone())?, radix).ok()?)?);
    Some(&rest[digits.end..])
}

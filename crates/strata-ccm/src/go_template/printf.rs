//! Go's [`fmt.Sprintf`](https://pkg.go.dev/fmt#hdr-Printing). All values are opened at every depth.

use std::fmt::Write as _;

use strata_expr::value::{string_bytes, write_text};
use strata_go::fmt::{NIL, float, write_list, write_map};
use strata_go::unicode::is_print;
use strata_value::{Kind, Value};

use super::{Result, State};

/// Go's limit on a width. A greater one is an error.
const MAX_WIDTH: usize = 1_000_000;

/// A float has at most 1,074 decimal places.
const MAX_PLACES: usize = 1_100;

/// Formats a value as `%v` does.
pub(super) fn plain(value: &Value) -> Result<Vec<u8>> {
    let mut out = Vec::new();
    write_text(value, &mut out).map_err(|limit| limit.to_string())?;
    Ok(out)
}

/// Quotes a string in Go's syntax (`strconv.Quote`).
pub(super) fn quote(text: &str) -> String {
    let mut out = String::from('"');
    for c in text.chars() {
        match (c, "\x07\x08\x0c\n\r\t\x0b\"\\".find(c)) {
            (_, Some(at)) => out.extend(['\\', char::from(b"abfnrtv\"\\"[at])]),
            _ if is_print(c) => out.push(c),
            (..='\x7f', _) => _ = write!(out, "\\x{:02x}", u32::from(c)),
            (..='\u{ffff}', _) => _ = write!(out, "\\u{:04x}", u32::from(c)),
            _ => _ = write!(out, "\\U{:08x}", u32::from(c)),
        }
    }
    out + "\""
}

pub(super) fn printf(format: &str, arguments: &[Value], state: &State) -> Result<String> {
    let mut reader = Reader { rest: format, arguments, next: 0, is_reordered: false };
    let mut out = String::new();
    while let Some((text, rest)) = reader.rest.split_once('%') {
        out.push_str(text);
        reader.rest = rest;
        let verb = reader.verb()?;
        if verb.letter == '%' {
            out.push('%');
            continue;
        }
        match reader.argument()? {
            // Only a nil inside a collection fits every verb.
            nil if nil.is_null() && verb.letter == 'v' => out.push_str(&verb.pad("", NIL, true)),
            nil if nil.is_null() => return Err(mismatch(nil)),
            value => verb.write(value, &mut out, state)?,
        }
        state.check_length(out.len())?;
    }
    if reader.next < arguments.len() && !reader.is_reordered {
        return Err("`printf` has more arguments than verbs".into());
    }
    Ok(out + reader.rest)
}

fn mismatch(value: &Value) -> String {
    format!("`printf` cannot format {} with this verb (use `%v`)", value.kind_phrase())
}

struct Reader<'r> {
    rest: &'r str,
    arguments: &'r [Value],
    next: usize,
    /// Whether an index such as `[2]` occurred, which allows unused arguments.
    is_reordered: bool,
}

impl<'r> Reader<'r> {
    fn argument(&mut self) -> Result<&'r Value> {
        self.next += 1;
        Ok(self.arguments.get(self.next - 1).ok_or("`printf` has more verbs than arguments")?)
    }

    fn take(&mut self, c: char) -> bool {
        self.rest.strip_prefix(c).map(|rest| self.rest = rest).is_some()
    }

    fn take_all(&mut self, set: &str) -> &'r str {
        let length = self.rest.find(|c| !set.contains(c)).unwrap_or(self.rest.len());
        let (taken, rest) = self.rest.split_at(length);
        self.rest = rest;
        taken
    }

    /// Reads `[flags][width][.precision][[index]]letter`.
    fn verb(&mut self) -> Result<Verb> {
        let invalid = "the format of `printf` has an invalid or unsupported verb";
        let mut flags = self.take_all("+-# 0").to_owned();
        let width = self.number()?.unwrap_or(0);
        if width < 0 {
            flags.push('-');
        }
        let mut precision = None;
        if self.take('.') {
            precision = Some(self.number()?.unwrap_or(0).try_into().map_err(|_| invalid)?);
        }
        if self.take('[') {
            let index = self.take_all("0123456789").parse().unwrap_or(0);
            if !self.take(']') || !(1..=self.arguments.len()).contains(&index) {
                return Err(invalid.into());
            }
            self.next = index - 1;
            self.is_reordered = true;
        }
        let letter = self.rest.chars().next().ok_or(invalid)?;
        let is_supported = "%vtdboxXcsqeEfFgG".contains(letter)
            && (!flags.contains('#') || "boxX".contains(letter))
            && (!flags.contains('+') || letter != 'q');
        if !is_supported {
            return Err(invalid.into());
        }
        self.take(letter);
        if letter == 'v' {
            // `%+v` adds the field names of structs, not a sign.
            flags.retain(|flag| flag != '+');
        }
        Ok(Verb { letter, flags, width: width.unsigned_abs() as usize, precision })
    }

    /// Reads digits, or takes an argument for `*`.
    fn number(&mut self) -> Result<Option<i64>> {
        let number = if self.take('*') {
            self.argument()?.as_int()
        } else {
            match self.take_all("0123456789") {
                "" => return Ok(None),
                digits => digits.parse().ok(),
            }
        };
        match number {
            Some(n) if n.unsigned_abs() <= MAX_WIDTH as u64 => Ok(number),
            _ => Err(format!("a width or precision must be an integer up to {MAX_WIDTH}")),
        }
    }
}

struct Verb {
    letter: char,
    flags: String,
    width: usize,
    precision: Option<usize>,
}

impl Verb {
    fn has(&self, flag: char) -> bool {
        self.flags.contains(flag)
    }

    /// Applies the verb to a scalar, or to each scalar in a collection.
    fn write(&self, value: &Value, out: &mut String, state: &State) -> Result<()> {
        let write = |value: &Value, out: &mut String| self.write(value, out, state);
        if let Some(list) = value.as_seq() {
            return write_list(list.iter(), out, write);
        }
        if let Some(map) = value.as_map() {
            let entries = map.sorted().into_iter().map(|entry| (entry.key, &entry.value));
            return write_map(entries, out, |key, out| write(&key.to_value(), out), write);
        }
        let text = self.scalar(value).ok_or_else(|| mismatch(value))?;
        state.check_length(out.len() + text.len())?;
        out.push_str(&text);
        Ok(())
    }

    fn scalar(&self, value: &Value) -> Option<String> {
        let text = match (value.kind(), self.letter) {
            (Kind::Null, _) => return Some(NIL.to_owned()),
            (Kind::Int(n), 'v' | 'd' | 'b' | 'o' | 'x' | 'X') => return Some(self.integer(n)),
            (Kind::Float(n), 'v' | 'e' | 'E' | 'f' | 'F' | 'g' | 'G') => return self.float(n),
            (Kind::Bool(truth), 'v' | 't') => truth.to_string(),
            (Kind::Int(n), 'c') => {
                u32::try_from(n).ok().and_then(char::from_u32).unwrap_or('\u{fffd}').to_string()
            }
            (Kind::String(text), 'v' | 's' | 'q') => {
                let text: String =
                    text.chars().take(self.precision.unwrap_or(usize::MAX)).collect();
                if self.letter == 'q' { quote(&text) } else { text }
            }
            (_, 'x' | 'X') if !self.has('#') && !self.has(' ') => {
                let bytes = string_bytes(value)?;
                let length = self.precision.map_or(bytes.len(), |most| most.min(bytes.len()));
                self.in_case(hex::encode(&bytes[..length]))
            }
            _ => return None,
        };
        Some(self.pad("", &text, true))
    }

    fn integer(&self, n: i64) -> String {
        if n == 0 && self.precision == Some(0) {
            return self.pad("", "", false);
        }
        let sign = self.sign(n < 0);
        let magnitude = n.unsigned_abs();
        let (prefix, digits) = match self.letter {
            'b' => ("0b", format!("{magnitude:b}")),
            'o' => ("0", format!("{magnitude:o}")),
            'x' | 'X' => ("0x", format!("{magnitude:x}")),
            _ => ("", magnitude.to_string()),
        };
        // Zeros fill the width without counting the prefix: `%#04x` is `0x00ff`.
        let least = match self.precision {
            Some(precision) => precision,
            None if self.has('0') && !self.has('-') => self.width.saturating_sub(sign.len()),
            None => 0,
        };
        let mut digits = "0".repeat(least.saturating_sub(digits.len())) + &digits;
        if self.has('#') && !digits.starts_with(prefix) {
            digits.insert_str(0, prefix);
        }
        self.pad(sign, &self.in_case(digits), false)
    }

    fn float(&self, n: f64) -> Option<String> {
        if !n.is_finite() || self.precision.is_some_and(|places| places > MAX_PLACES) {
            return None;
        }
        let magnitude = n.abs();
        let digits = match (self.letter, self.precision) {
            ('f' | 'F', places) => format!("{magnitude:.0$}", places.unwrap_or(6)),
            ('e' | 'E', places) => {
                let (mantissa, exponent) = scientific(magnitude, places.unwrap_or(6))?;
                format!("{mantissa}e{exponent:+03}")
            }
            (_, Some(precision)) => significant(magnitude, precision.max(1))?,
            (_, None) => float(magnitude),
        };
        Some(self.pad(self.sign(n.is_sign_negative()), &self.in_case(digits), true))
    }

    fn in_case(&self, digits: String) -> String {
        if self.letter.is_ascii_uppercase() { digits.to_ascii_uppercase() } else { digits }
    }

    fn sign(&self, is_negative: bool) -> &'static str {
        match (is_negative, self.has('+'), self.has(' ')) {
            (true, _, _) => "-",
            (_, true, _) => "+",
            (_, _, true) => " ",
            _ => "",
        }
    }

    fn pad(&self, sign: &str, text: &str, allows_zeros: bool) -> String {
        let missing = self.width.saturating_sub(sign.len() + text.chars().count());
        if self.has('-') {
            [sign, text, &" ".repeat(missing)].concat()
        } else if self.has('0') && allows_zeros {
            [sign, &"0".repeat(missing), text].concat()
        } else {
            [&" ".repeat(missing), sign, text].concat()
        }
    }
}

/// Returns the mantissa, rounded to `places`, and the exponent.
fn scientific(n: f64, places: usize) -> Option<(String, isize)> {
    let text = format!("{n:.places$e}");
    let (mantissa, exponent) = text.split_once('e')?;
    Some((mantissa.to_owned(), exponent.parse().ok()?))
}

/// Formats as `%.3g` does: at most `digits` digits, with an exponent only if they cannot show `n`.
fn significant(n: f64, digits: usize) -> Option<String> {
    let without_zeros = |text: String| {
        if text.contains('.') {
            text.trim_end_matches('0').trim_end_matches('.').into()
        } else {
            text
        }
    };
    let (mantissa, exponent) = scientific(n, digits - 1)?;
    Some(match (digits - 1).checked_add_signed(-exponent) {
        Some(places) if exponent >= -4 => without_zeros(format!("{n:.places$}")),
        _ => format!("{}e{exponent:+03}", without_zeros(mantissa)),
    })
}

//! Translates Ruby's regular expressions to the syntax of `fancy_regex`.
//!
//! Section numbers refer to Onigmo's `doc/RE`.

use std::fmt::Write as _;

use super::traits::{Fidelity, Traits};
use crate::case::folds_oddly;

/// Translates a pattern for strings that end in a newline, or for those that do not. Only the
/// former need look-ahead for `^` and `\Z`, which rules out the linear-time engine.
pub(super) fn translate(source: &str, final_newline: bool) -> String {
    Translator::run(source, final_newline, false).out
}

/// Like [`translate`], for strings of ASCII characters. Returns `None` if the pattern may name another character.
pub(super) fn translate_for_ascii(source: &str, final_newline: bool) -> Option<String> {
    let translator = Translator::run(source, final_newline, true);
    if translator.needs_unicode { None } else { Some(translator.out) }
}

/// Like [`translate`], with the traits that show in Ruby's syntax.
pub(super) fn survey(source: &str) -> (String, Traits) {
    let mut translator = Translator::run(source, false, false);
    translator.doubt_if(translator.traits.ignores_case && source.contains(folds_oddly));
    translator.traits.names_unicode |= !source.is_ascii();
    (translator.out, translator.traits)
}

/// Looking up a name takes time in proportion to their number.
const MAX_NAMES: usize = 200;

struct Translator<'s> {
    traits: Traits,
    rest: &'s str,
    out: String,
    final_newline: bool,
    is_for_ascii: bool,
    needs_unicode: bool,
    group: Group,
    outer: Vec<Group>,
}

#[derive(Clone, Copy, Default)]
struct Group {
    /// Whether the `x` option is on.
    is_extended: bool,
    /// The number of options such as `(?i)`. Each opens a group that ends with this one (section 7).
    switches: usize,
}

impl<'s> Translator<'s> {
    fn run(source: &'s str, final_newline: bool, is_for_ascii: bool) -> Self {
        let mut translator = Self {
            traits: Traits::default(),
            rest: source,
            out: String::with_capacity(source.len() + 16),
            final_newline,
            is_for_ascii,
            needs_unicode: !source.is_ascii(),
            group: Group::default(),
            outer: vec![],
        };
        translator.start_branch();
        while let Some(c) = translator.next() {
            translator.item(c);
        }
        translator.out.push_str(&")".repeat(translator.group.switches));
        translator.reject_if(!translator.outer.is_empty());
        translator
    }

    fn doubt_if(&mut self, differs: bool) {
        if differs {
            self.traits.lower(Fidelity::Doubtful);
        }
    }

    fn reject_if(&mut self, is_invalid: bool) {
        if is_invalid {
            self.traits.lower(Fidelity::Invalid);
        }
    }

    fn start_branch(&mut self) {
        self.reject_if(self.rest.starts_with(['*', '+', '?']));
        self.doubt_if(matches!(self.rest.as_bytes(), [b'{', b',' | b'0'..=b'9', ..]));
    }

    fn next(&mut self) -> Option<char> {
        let c = self.rest.chars().next()?;
        self.rest = &self.rest[c.len_utf8()..];
        Some(c)
    }

    fn eat(&mut self, prefix: &str) -> bool {
        self.rest.strip_prefix(prefix).map(|rest| self.rest = rest).is_some()
    }

    fn skip_past(&mut self, end: char) {
        self.rest = self.rest.split_once(end).map_or("", |(_, rest)| rest);
    }

    fn literal(&mut self, code: impl Into<u32>) {
        let code = code.into();
        self.needs_unicode |= code > 0x7f;
        // Writing to a string cannot fail.
        let _ = write!(self.out, r"\x{{{code:x}}}");
    }

    fn item(&mut self, c: char) {
        match c {
            '\\' if self.eat("Z") => {
                self.traits.peeks = true;
                self.out.push_str(if self.final_newline { r"(?=\n?\z)" } else { r"\z" });
            }
            '\\' => self.escape(false),
            // No line starts after the final newline.
            '^' if self.final_newline => self.out.push_str(r"(?:^(?!\z))"),
            '[' => self.class(),
            '(' if self.rest.starts_with("?#") && self.rest.contains(')') => {
                self.doubt_if(self.rest.split(')').next().is_some_and(|it| it.ends_with('\\')));
                self.skip_past(')');
            }
            '|' => {
                self.out.push(c);
                self.start_branch();
            }
            '{' => self.brace(),
            '(' => self.open_group(),
            ')' => {
                self.reject_if(self.outer.is_empty());
                self.out.push_str(&")".repeat(self.group.switches + 1));
                self.group = self.outer.pop().unwrap_or_default();
            }
            '#' if self.group.is_extended => self.skip_past('\n'),
            c if self.group.is_extended && c.is_ascii_whitespace() => {}
            c => self.out.push(c),
        }
    }

    /// Translates a counted repetition (section 4). Any other brace is a literal.
    fn brace(&mut self) {
        let after = self.rest.trim_start_matches(|c: char| c.is_ascii_digit() || c == ',');
        let counts = &self.rest[..self.rest.len() - after.len()];
        let commas = counts.matches(',').count();
        if !after.starts_with('}') || commas > 1 || commas == counts.len() {
            return self.literal('{');
        }
        // In Ruby, each of these repeats the repetition.
        self.doubt_if(after.starts_with("}+") || after.starts_with("}?") && commas == 0);
        self.doubt_if(
            self.out.is_empty()
                || self.out.ends_with(['*', '+', '?', '(', '|'])
                || after.starts_with("}{"),
        );
        self.out.push('{');
    }

    /// Notes the name of a group without options, or a kind that the engines do not share.
    fn survey_group(&mut self) {
        let Some(kind) = self.rest.strip_prefix('?') else { return self.start_branch() };
        if [":", "=", "!", ">", "<=", "<!"].iter().any(|it| kind.starts_with(it)) {
            return;
        }
        let inside = kind.strip_prefix(['<', '\'']).unwrap_or_default();
        let (name, _) =
            inside.split_once(|c: char| !c.is_alphanumeric() && c != '_').unwrap_or_default();
        let names = &self.traits.names;
        self.doubt_if(
            !name.starts_with(|c: char| !c.is_numeric())
                || !inside[name.len()..].starts_with(['>', '\''])
                || names.len() >= MAX_NAMES
                || names.iter().any(|it| it == name),
        );
        if !inside.is_empty() {
            self.traits.names.push(name.to_owned());
        }
    }

    fn open_group(&mut self) {
        let options = self.rest.strip_prefix('?').and_then(|rest| {
            let (options, rest) = rest.split_at(rest.find(|c| !"imx-".contains(c))?);
            (!options.is_empty() && rest.starts_with([':', ')'])).then_some((options, rest))
        });
        if options.is_some_and(|(_, rest)| rest.starts_with(')')) {
            self.group.switches += 1;
        } else {
            self.outer.push(self.group);
            self.group.switches = 0;
        }
        self.out.push('(');
        let Some((options, rest)) = options else { return self.survey_group() };
        self.rest = &rest[1..];
        self.start_branch();
        self.traits.ignores_case |= options.split('-').next().is_some_and(|on| on.contains('i'));
        if let Some((before, _)) = options.rsplit_once('x') {
            self.group.is_extended = !before.contains('-');
        }
        let options = options.replace('m', "s").replace('x', "");
        self.out.extend(["?", options.trim_end_matches('-'), ":"]);
    }

    /// Translates a character class (section 6).
    fn class(&mut self) {
        // Whether a range can start at the previous item, and whether the next item ends one.
        let (mut can_start, mut in_range) = (self.open_class(), false);
        let mut depth = 1;
        while depth > 0
            && let Some(c) = self.next()
        {
            let starts_range = c == '-' && can_start && !self.rest.starts_with([']', '[']);
            let is_first = self.out.ends_with(['[', '^']);
            let mut is_single = false;
            match c {
                '[' if self.posix_class() => {}
                '[' => {
                    depth += 1;
                    is_single = self.open_class();
                }
                ']' => {
                    depth -= 1;
                    self.out.push(c);
                }
                '&' if self.eat("&") => self.out.push_str("&&"),
                '-' if starts_range => self.out.push(c),
                '\\' => {
                    is_single = !self.rest.starts_with(|c| "dDwWsShHpP".contains(c));
                    self.escape(true);
                }
                c => {
                    is_single = true;
                    self.literal(c);
                }
            }
            // A range cannot end in a class.
            self.doubt_if(
                in_range && !is_single || c == '-' && !is_first && self.rest.starts_with("[:"),
            );
            (can_start, in_range) = (is_single && !in_range, starts_range);
        }
        self.reject_if(depth > 0);
    }

    /// Returns whether the class starts with `]`, which is a literal there.
    fn open_class(&mut self) -> bool {
        let open = if self.eat("^") { "[^" } else { "[" };
        let has_bracket = self.eat("]");
        self.out.extend([open, if has_bracket { r"\]" } else { "" }]);
        has_bracket
    }

    fn posix_class(&mut self) -> bool {
        let Some(rest) = self.rest.strip_prefix(':') else { return false };
        let (open, rest) = rest.strip_prefix('^').map_or(("[", rest), |rest| ("[^", rest));
        for (name, members) in POSIX_CLASSES {
            if let Some(rest) = rest.strip_prefix(name).and_then(|rest| rest.strip_prefix(":]")) {
                self.rest = rest;
                if self.is_for_ascii {
                    self.out.extend([open, "[:", name, ":]]"]);
                } else {
                    self.out.extend([open, members, "]"]);
                }
                return true;
            }
        }
        false
    }

    /// Translates the text after a backslash (sections 2 and 3).
    fn escape(&mut self, in_class: bool) {
        let octal = self.rest.bytes().take(3).take_while(|b| matches!(b, b'0'..=b'7')).count();
        if (in_class || octal == 3 || self.rest.starts_with('0'))
            && let Ok(code) = u32::from_str_radix(&self.rest[..octal], 8)
        {
            self.rest = &self.rest[octal..];
            self.doubt_if(code > 0x7f);
            return self.literal(code);
        }
        let Some(c) = self.next() else {
            self.traits.lower(Fidelity::Invalid);
            return self.out.push('\\');
        };
        self.doubt_if("cCMX".contains(c));
        self.needs_unicode |= "pPuxRXMcC".contains(c);
        let members = match c {
            'd' | 'D' => "0-9",
            'w' | 'W' => "a-zA-Z0-9_",
            's' | 'S' => r"\x20\t\r\n\x0c\x0b",
            'h' | 'H' => "0-9a-fA-F",
            'b' if in_class => return self.literal('\x08'),
            'p' | 'P' | 'u' | 'x' => return self.escape_with_argument(c),
            _ if "aefnrtvcCM".contains(c) || !in_class && "AbBgGkKRXz123456789".contains(c) => {
                return self.out.extend(['\\', c]);
            }
            _ => return self.literal(c),
        };
        self.out.extend([if c.is_ascii_uppercase() { "[^" } else { "[" }, members, "]"]);
    }

    fn escape_with_argument(&mut self, letter: char) {
        let len = if self.rest.starts_with('{') {
            self.rest.find('}').map_or(self.rest.len(), |end| end + 1)
        } else if matches!(letter, 'p' | 'P') {
            return self.literal(letter);
        } else {
            let most = if letter == 'u' { 4 } else { 2 };
            self.rest.bytes().take(most).take_while(u8::is_ascii_hexdigit).count()
        };
        let (argument, rest) = self.rest.split_at(len);
        self.rest = rest;
        let name = argument.trim_matches(['{', '^', '}']).to_ascii_lowercase();
        let is_ascii = u8::from_str_radix(&name, 16).is_ok_and(|it| it.is_ascii());
        self.traits.names_unicode |= !is_ascii;
        // `\xE9` is a byte and not a character.
        self.doubt_if(letter == 'x' && (!is_ascii || argument.starts_with('{')));
        if let Some((_, members)) = POSIX_CLASSES.iter().find(|it| it.0 == name && name != "punct")
        {
            let is_negated = (letter == 'P') != argument.contains('^');
            return self.out.extend([if is_negated { "[^" } else { "[" }, members, "]"]);
        }
        let _ = write!(self.out, r"\{letter}{argument:0>2}");
    }
}

const POSIX_CLASSES: [(&str, &str); 14] = [
    ("alnum", r"\p{Alphabetic}\p{Nd}"),
    ("alpha", r"\p{Alphabetic}"),
    ("ascii", r"\x00-\x7f"),
    ("blank", r"\p{Zs}\t"),
    ("cntrl", r"\p{Cc}"),
    ("digit", r"\p{Nd}"),
    ("graph", r"[^\p{White_Space}\p{Cc}\p{Cn}]"),
    ("lower", r"\p{Lowercase}"),
    ("print", r"[^\p{Cc}\p{Cn}]"),
    ("punct", r"\p{P}$+<=>^`|~"),
    ("space", r"\p{White_Space}"),
    ("upper", r"\p{Uppercase}"),
    ("word", r"\p{Alphabetic}\p{M}\p{Nd}\p{Pc}"),
    ("xdigit", "0-9a-fA-F"),
];

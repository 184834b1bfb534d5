//! The syntax of dotted keys (`key.subkey`).

use std::sync::Arc;

use arcstr::ArcStr;
use strata_diagnostics::{Code, Diagnostic};
use strata_value::written_path::{WrittenPath, WrittenStep};
use strata_value::{Key, Value};

use crate::Dialect;

/// The code of an error in a key.
pub const MALFORMED: Code = "hiera-key";

/// A parsed key, such as `profile::web.vhosts.0.'server.name'`.
///
/// The first segment is the root key, and the others dig into its value. Quote a segment that
/// contains dots. A key without dots or quotes is used verbatim.
#[derive(Clone, Debug)]
pub struct LookupKey {
    text: ArcStr,
    root_text: ArcStr,
    root: Key,
    segments: Vec<Segment>,
    /// For a [path](Self::of_path), the steps from its first bracket on.
    further_steps: Option<Arc<[WrittenStep]>>,
}

/// One step into a value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Segment {
    /// A map key.
    Name(Key),
    /// An unquoted number: a list index or an integer map key.
    Number(i64),
}

impl LookupKey {
    /// Parses a dotted key.
    pub fn parse(text: &str, dialect: Dialect) -> Result<Self, Box<Diagnostic>> {
        let malformed = |why: &str| {
            Box::new(Diagnostic::error(MALFORMED, format!("the key `{text}` is malformed: {why}")).hint(
                "separate segments with single dots, and quote those that contain a dot or a quote, as in `'a.b'.c`",
            ))
        };
        if !has_special(text) {
            return Ok(Self::root_only(text));
        }
        let mut parts = split(text).map_err(malformed)?.into_iter();
        let root = match parts.next() {
            Some(Part::Text(root)) => root,
            // Puppet converts the root to an integer and then fails.
            Some(Part::Number(_, root)) if !dialect.is_puppet() => root,
            _ => return Err(malformed("a dotted key cannot begin with a number")),
        };
        Ok(Self {
            text: text.into(),
            root_text: root.into(),
            root: Key::new(root),
            segments: parts.map(Part::segment).collect(),
            further_steps: None,
        })
    }

    /// Parses a path as Strata prints it, such as `apps[web].port`. Puppet has no such keys.
    pub fn of_path(text: &str) -> Result<Self, Box<Diagnostic>> {
        let path = WrittenPath::to_one_value(text).map_err(|why| {
            let message = format!("`{text}` is not a valid path: {why}");
            Diagnostic::error(MALFORMED, message)
                .hint("write for example `apps[web].labels.'k8s.io/role'`")
        })?;
        let root = path.steps()[0].key().unwrap_or_default();
        let steps = &path.steps()[1..];
        let segments: Vec<_> = steps.iter().map_while(Segment::of_step).collect();
        let further_steps = Some(steps[segments.len()..].into());
        Ok(Self { text: text.into(), segments, further_steps, ..Self::root_only(root) })
    }

    /// Parses what a user has typed: a [dotted key](Self::parse) or a [path](Self::of_path).
    ///
    /// `files.File[motd]` can be both, because brackets are ordinary characters to Hiera. It is a dotted
    /// key if that `has_value`.
    pub fn parse_typed(
        text: &str,
        dialect: Dialect,
        has_value: impl FnOnce(&Self) -> bool,
    ) -> Result<Self, Box<Diagnostic>> {
        if !text.contains(['[', '\\']) {
            return Self::parse(text, dialect);
        }
        match (Self::parse(text, dialect), Self::of_path(text)) {
            (Ok(dotted), path) if path.is_err() || has_value(&dotted) => Ok(dotted),
            (_, path) => path,
        }
    }

    /// Whether it is a [path](Self::of_path), whose [segments](Self::segments) end at its first bracket.
    pub const fn is_path(&self) -> bool {
        self.further_steps.is_some()
    }

    pub(crate) fn further_steps(&self) -> &[WrittenStep] {
        self.further_steps.as_deref().unwrap_or_default()
    }

    /// Creates a root key without interpreting dots or quotes.
    pub fn root_only(text: &str) -> Self {
        let root = Key::new(text);
        // The interned text needs no allocation.
        let text = if let strata_value::Kind::String(interned) = root.to_value().kind() {
            interned.clone()
        } else {
            text.into()
        };
        Self { root_text: text.clone(), text, root, segments: Vec::new(), further_steps: None }
    }

    /// The key as it was written.
    pub fn as_str(&self) -> &str {
        &self.text
    }

    pub fn text(&self) -> &ArcStr {
        &self.text
    }

    /// Whether the whole key is the root, verbatim.
    pub fn is_root_only(&self) -> bool {
        self.text == self.root_text
    }

    pub fn root_text(&self) -> &ArcStr {
        &self.root_text
    }

    /// The root key.
    pub fn root(&self) -> Key {
        self.root
    }

    /// The segments after the root.
    pub fn segments(&self) -> &[Segment] {
        &self.segments
    }

    /// The key's module, for example `apache` for `apache::port`.
    pub fn module(&self) -> Option<&'static str> {
        let root = self.root.as_str()?;
        let end = root.as_bytes().windows(2).position(|pair| pair == b"::")?;
        (end > 0).then(|| &root[..end])
    }
}

/// A segment as it was written.
#[derive(Clone, Copy)]
pub enum Part<'a> {
    Text(&'a str),
    Number(i64, &'a str),
}

impl Part<'_> {
    pub fn segment(self) -> Segment {
        match self {
            Part::Text(text) => Segment::Name(Key::new(text)),
            Part::Number(n, _) => Segment::Number(n),
        }
    }
}

impl Segment {
    fn of_step(step: &WrittenStep) -> Option<Self> {
        match step {
            WrittenStep::Word(word) => Some(plain_part(word).segment()),
            WrittenStep::Quoted(name) => Some(Self::Name(Key::new(name))),
            _ => None,
        }
    }

    pub(crate) fn key(&self) -> Key {
        match self {
            Self::Name(key) => *key,
            Self::Number(n) => Key::of(&Value::int(*n)),
        }
    }
}

impl std::fmt::Display for Segment {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Name(key) => write!(f, "{key}"),
            Self::Number(n) => write!(f, "{n}"),
        }
    }
}

/// Whether a key contains a dot or a quote.
pub fn has_special(text: &str) -> bool {
    memchr::memchr3(b'.', b'\'', b'"', text.as_bytes()).is_some()
}

/// Splits `segment ("." segment)*`, where a segment is quoted or has no dots and quotes.
///
/// Trims whitespace around segments, but not inside quotes.
pub fn split(text: &str) -> Result<Vec<Part<'_>>, &'static str> {
    let mut parts = Vec::new();
    let mut rest = text;
    loop {
        let lead = rest.trim_start_matches(is_space);
        let quote = lead.chars().next().filter(|c| matches!(c, '"' | '\''));
        if let Some(quote) = quote {
            let inner = &lead[1..];
            let end = inner.find(quote).ok_or("a quote is not closed")?;
            if end == 0 {
                return Err("a quoted segment is empty");
            }
            parts.push(Part::Text(&inner[..end]));
            rest = inner[end + 1..].trim_start_matches(is_space);
        } else {
            let end = rest.find(['.', '\'', '"']).unwrap_or(rest.len());
            if end == 0 {
                return Err("a segment is empty");
            }
            parts.push(plain_part(rest[..end].trim_matches(is_space)));
            rest = &rest[end..];
        }
        if rest.is_empty() {
            return Ok(parts);
        }
        rest = rest.strip_prefix('.').ok_or("unexpected quote inside a segment")?;
    }
}

fn plain_part(text: &str) -> Part<'_> {
    let digits = text.trim_prefix(['+', '-']);
    if digits.is_empty() || !digits.bytes().all(|b| b.is_ascii_digit()) {
        return Part::Text(text);
    }
    // Saturate on overflow: the index is out of range either way.
    Part::Number(text.parse().unwrap_or(i64::MAX), text)
}

fn is_space(c: char) -> bool {
    c.is_ascii_whitespace() || matches!(c, '\x0b' | '\0')
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parts(text: &str) -> Option<Vec<String>> {
        let key = LookupKey::parse(text, Dialect::Puppet8).ok()?;
        let mut all = vec![key.root().to_string()];
        all.extend(key.segments().iter().map(ToString::to_string));
        Some(all)
    }

    #[test]
    fn keys_are_split_at_dots_outside_of_quotes() {
        assert_eq!(parts("a.b.0").unwrap(), ["a", "b", "0"]);
        assert_eq!(parts("'a.b'.c").unwrap(), ["a.b", "c"]);
        assert_eq!(parts(" h . 'a ' ").unwrap(), ["h", "a "]);
        assert_eq!(parts("a::b").unwrap(), ["a::b"]);
        assert_eq!(parts(" . ").unwrap(), ["", ""]);
        assert_eq!(parts("h.+1").unwrap(), ["h", "1"]);
    }

    #[test]
    fn malformed_keys_are_refused() {
        for text in
            [".", ".a", "a.", "a..b", "'a", "a'", "a.'b'c", "a'b'", "''", "''.a", "\"a'", "3.a"]
        {
            assert!(parts(text).is_none(), "{text}");
        }
    }

    #[test]
    fn the_module_is_the_first_namespace() {
        let module = |text| LookupKey::parse(text, Dialect::Hiera).unwrap().module();
        assert_eq!(module("apache::mod::port"), Some("apache"));
        assert_eq!(module("::k"), None);
        assert_eq!(module("plain"), None);
    }
}

//! Guesses from the plain text of code which keys, variables, types and files it names.
//!
//! This stands in for a parse where a file has a syntax error, and shows cheaply which files are worth parsing.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use regex::Regex;
use strata_diagnostics::{SourceFile, Span};
use strata_puppet::Part;

use super::{Precision, Wildcard};
use crate::data_file::words;

/// A call whose key is a variable, or a string in double quotes.
static CALL: LazyLock<Regex> = LazyLock::new(|| {
    let name = r"(?-u:\b)(?:function_)?(?:lookup|hiera(?:_array|_hash|_include)?)";
    let quoted = format!(r#"{name}(?:\(|['"]?,|[ ]\[)[\s\[]*(?:"([^"]*)"|[$@])"#);
    // A local variable of Ruby has no sigil.
    let of_ruby = r#"function(?:_|[( ]\s*[:'"])(?:lookup|hiera[a-z_]*)['"]?[(, ][\s\[]*[a-zA-Z_*]"#;
    Regex::new(&format!("{quoted}|{of_ruby}")).expect("it is valid")
});
static INTERPOLATION: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r"[$#]\{[^}]*\}?|\$[[:word:]:]+").expect("it is valid"));

/// The clues in a file that was not parsed.
#[derive(Default)]
pub(super) struct Unparsed {
    pub words: BTreeSet<String>,
    /// A call that could read any key.
    pub reads_any: Option<Span>,
    /// The type aliases that it seems to define.
    pub aliases: Vec<String>,
    /// The variables that it seems to read, as other files name them.
    pub variables: BTreeSet<String>,
    /// Whether not even its text is known.
    pub is_unreadable: bool,
    /// The keys that its calls spell out in part, such as `"web::${name}"`.
    computed: BTreeSet<Wildcard>,
}

impl Unparsed {
    pub(super) fn new(source: &SourceFile) -> Self {
        let text = source.text();
        let mut clues = Self { words: words(text).map(str::to_owned).collect(), ..Self::default() };
        clues.aliases = defined_types(text).map(str::to_owned).collect();
        clues.variables = variables(text);
        for call in CALL.captures_iter(text) {
            // A key that is a variable is treated like the string `"$key"`.
            let pieces = INTERPOLATION.split(call.get(1).map_or("$key", |key| key.as_str()));
            let parts = pieces.flat_map(|piece| [Part::Computed, Part::Literal(piece.into())]);
            let key = Wildcard::new(&parts.skip(1).collect()).root();
            match key.precision() {
                Precision::Exact => {}
                Precision::Partial => clues.computed.extend([key]),
                Precision::Nothing => {
                    clues.reads_any = call.get(0).map(|argument| source.span(argument.range()));
                }
            }
        }
        clues
    }

    /// Whether the file may look up a key by its name.
    pub(super) fn may_name(&self, key: &str) -> bool {
        words(key).all(|word| self.words.contains(word))
            || self.computed.iter().any(|pattern| pattern.matches(key))
    }
}

/// Lists the word after each `$`. After `inherits base`, `$port` also gives `base::port`.
fn variables(text: &str) -> BTreeSet<String> {
    let code = text.lines().filter(|line| !line.trim_start().starts_with('#'));
    let parent = code.flat_map(words).skip_while(|word| *word != "inherits").nth(1);
    let mut all = BTreeSet::new();
    for name in text.split('$').skip(1).filter_map(|after| words(after).next()) {
        all.insert(name.to_owned());
        if let Some(parent) = parent {
            all.insert(format!("{parent}::{}", name.rsplit("::").next().unwrap_or(name)));
        }
    }
    all
}

/// Lists the words that start with a capital, such as `Stdlib::Port`. Each name of a type is among them.
pub(super) fn type_names(mut text: &str) -> impl Iterator<Item = &str> {
    let is_in_name = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b':');
    std::iter::from_fn(move || {
        let rest = &text[text.bytes().position(|byte| byte.is_ascii_uppercase())?..];
        // A single colon ends a name, as after an option of `case`.
        let mut length = 0;
        while let Some(byte) = rest.as_bytes().get(length).filter(|byte| is_in_name(**byte)) {
            length += match byte {
                b':' if rest[length..].starts_with("::") => 2,
                b':' => break,
                _ => 1,
            };
        }
        text = &rest[length..];
        Some(&rest[..length])
    })
}

/// Lists the names that may follow the keyword `type`.
pub(super) fn defined_types(text: &str) -> impl Iterator<Item = &str> {
    text.split("type").skip(1).filter_map(|after| {
        let may_follow = |c: char| c.is_ascii_uppercase() || matches!(c, '#' | '/');
        if after.trim_start().starts_with(may_follow) { type_names(after).next() } else { None }
    })
}

/// Lists anything that could be a quoted string without spaces.
pub(super) fn strings(text: &str) -> impl Iterator<Item = &str> {
    text.split(['\'', '"']).filter(|piece| !piece.contains(char::is_whitespace))
}

/// Lists the ends of the paths that code may read without Hiera, such as `/data/users.yaml`.
pub(super) fn loaded_files(text: &str) -> Vec<String> {
    if !strata_puppet::clues::may_load_data(text) && !text.contains("YAML.") {
        return Vec::new();
    }
    let ends = strings(text).filter_map(|path| {
        // Keep the file's name and its directory, as far as they follow the last interpolation.
        let end = path.rsplit('}').next()?;
        let (start, _) = end.rmatch_indices('/').take(2).last()?;
        Some(end[start..].to_owned())
    });
    ends.collect()
}

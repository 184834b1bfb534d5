//! JSON files: the parser of `strata-value` with locations, limits and diagnostics.

pub mod outline;

use std::ops::Range;

use strata_diagnostics::{Code, Diagnostic, Diagnostics, SourceFile};
use strata_value::json::grammar::{self, Builder, ErrorKind, Extensions, SyntaxError};
use strata_value::{Entry, Origin, Value};

use crate::duplicates::MapBuilder;
use crate::limits::{Budget, too_deep};
use crate::number::{self, NumberLimit};
use crate::source::{ReadError, Source};
use crate::{Comments, Document, Limits};

pub(crate) const DUPLICATE_KEY: &str = "json-duplicate-key";
const SYNTAX: &str = "json-syntax";

/// How strict the reader is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// RFC 8259 without extensions.
    Strict,
    /// Like [`Mode::Strict`], but a duplicate key is an error, and a decimal that an `f64` cannot hold
    /// exactly gets a 512-bit mantissa.
    Exact,
    /// Also accepts comments (`// …`, `/* … */`) and unknown escapes, as Ruby does.
    Ruby,
    /// Like [`Mode::Strict`], and also accepts comments and trailing commas, as .NET does.
    Lenient,
}

impl Mode {
    /// Returns the mode for a file of settings: [`Self::Lenient`] for ASP.NET's, and else [`Self::Strict`].
    pub fn for_name(path: &str) -> Self {
        let name = path.rsplit('/').next().unwrap_or(path).to_ascii_lowercase();
        if name.starts_with("appsettings") { Self::Lenient } else { Self::Strict }
    }

    const fn is_strict(self) -> bool {
        matches!(self, Self::Strict | Self::Exact)
    }

    fn extensions(self) -> Extensions {
        Extensions {
            // The strict modes recognize comments too, so that the error can name them.
            comments: true,
            unknown_escapes: self == Self::Ruby,
            trailing_commas: self == Self::Lenient,
            ..Extensions::default()
        }
    }
}

/// Reads a JSON file.
///
/// Integers are exact at any size; a number with a point or an exponent is a float. An empty file is
/// an error. Errors have the code `json-…` or `limit-…`.
pub fn read(file: &SourceFile, mode: Mode, limits: &Limits) -> Result<Document, Diagnostics> {
    let is_exact = mode == Mode::Exact;
    let document = document(Source::new(file), mode, is_exact, limits);
    let document = document.map_err(|e| Diagnostics::from(*e))?;
    if is_exact { document.without_warnings() } else { Ok(document) }
}

/// Like [`read`], but decimals are exact, as in [`Flavor::Core`](crate::yaml::Flavor::Core).
pub fn read_like_yaml(
    file: &SourceFile,
    mode: Mode,
    limits: &Limits,
) -> Result<Document, Diagnostics> {
    document(Source::new(file), mode, true, limits).map_err(|e| Diagnostics::from(*e))
}

fn document(
    source: Source<'_>,
    mode: Mode,
    has_exact_decimals: bool,
    limits: &Limits,
) -> Result<Document, ReadError> {
    let mut builder = DocumentBuilder {
        source,
        mode,
        has_exact_decimals,
        max_depth: limits.depth,
        budget: Budget::of(limits, source)?,
        maps: MapBuilder::new(DUPLICATE_KEY, source),
        comments: Vec::new(),
    };
    let value =
        grammar::parse(source.text(), mode.extensions(), limits.depth as usize, &mut builder)?;
    let comments = Comments::new(&builder.comments, source);
    Ok(Document { value, documents: 1, warnings: builder.maps.warnings, comments })
}

struct DocumentBuilder<'f> {
    source: Source<'f>,
    mode: Mode,
    has_exact_decimals: bool,
    max_depth: u32,
    budget: Budget,
    maps: MapBuilder,
    comments: Vec<(u32, u32)>,
}

impl Builder for DocumentBuilder<'_> {
    type Error = ReadError;

    #[cold]
    fn error(&self, error: SyntaxError) -> ReadError {
        use ErrorKind as E;
        let SyntaxError { kind, offset, context } = error;
        let hint = match kind {
            E::Empty => "write `{}` for an empty map",
            E::UnexpectedEnd => "add the missing value, or check whether the file is truncated",
            E::ExpectedKey | E::ExpectedColon => "write `\"key\": value`",
            E::TrailingComma => "remove it",
            E::TrailingContent => "remove it: a JSON file holds exactly one value",
            E::UnclosedComment => "close it with `*/`",
            E::LeadingZero | E::MissingInteger | E::MissingFraction | E::MissingExponent => {
                "write a number like `12`, `-0.5` or `1.5e3`"
            }
            E::ExpectedValue | E::StraySlash => return self.expected_value(offset).into(),
            E::ExpectedArraySeparator => return self.expected_separator(error, "list", ']'),
            E::ExpectedObjectSeparator => return self.expected_separator(error, "map", '}'),
            E::TooDeep => return too_deep(self.max_depth, offset, self.source),
            E::UnclosedString
            | E::ControlCharacter
            | E::UnknownEscape
            | E::InvalidUnicodeEscape
            | E::LoneSurrogate => return string_error(SYNTAX, error, self.source),
        };
        self.syntax_error(context, kind.message()).hint(hint).into()
    }

    fn origin(&self, at: usize) -> Origin {
        self.source.origin(at)
    }

    fn number(&mut self, literal: &str, is_integer: bool, at: usize) -> Result<Value, ReadError> {
        let number = if is_integer {
            number::integer(literal, 10).ok_or(NumberLimit::Digits)
        } else if self.has_exact_decimals {
            number::decimal(literal)
        } else {
            Ok(Value::float(literal.parse().expect("every JSON number parses as an `f64`")))
        };
        number.map_err(|limit| {
            Diagnostic::error("limit-digits", limit.message())
                .at(self.source.span(at..at + literal.len()), "")
                .hint("put it in quotes to make it a string")
                .into()
        })
    }

    fn object(&mut self, entries: Vec<Entry>) -> Result<Value, ReadError> {
        Ok(Value::map(self.maps.make(entries, |_| false)))
    }

    fn on_value(&mut self, at: usize) -> Result<(), ReadError> {
        self.budget.count(1, at, self.source)
    }

    fn on_comment(&mut self, range: Range<usize>) -> Result<(), ReadError> {
        if self.mode.is_strict() {
            let error = self.syntax_error(range.start, "JSON has no comments");
            return Err(error.hint("remove the comment, or use a format that allows them").into());
        }
        self.comments.push((range.start as u32, range.end as u32));
        Ok(())
    }
}

impl DocumentBuilder<'_> {
    fn syntax_error(&self, at: usize, message: &str) -> Diagnostic {
        Diagnostic::error(SYNTAX, message).at(self.source.span(at..at), "")
    }

    fn expected_value(&self, at: usize) -> Diagnostic {
        let rest = &self.source.text()[at..];
        if rest.starts_with("```") {
            return self
                .syntax_error(at, "a Markdown code fence is not JSON")
                .hint("delete the lines that start with three backticks");
        }
        // In a private file, the character may be the start of an unquoted secret.
        let found = rest.chars().next().filter(|_| !self.source.file().is_private());
        let found = found.map_or_default(|c| format!(", found `{c}`"));
        self.syntax_error(at, &format!("expected a value{found}"))
            .hint("put strings in double quotes; the only keywords are `true`, `false` and `null`")
    }

    fn expected_separator(&self, error: SyntaxError, collection: &str, close: char) -> ReadError {
        let open = self.source.span(error.context..error.context + 1);
        self.syntax_error(error.offset, error.kind.message())
            .label(open, format!("the {collection} is opened here"))
            .hint(format!("add `,` between the elements, or `{close}` where the {collection} ends"))
            .into()
    }
}

/// Reports an error in a quoted JSON or HOCON string.
#[cold]
pub(crate) fn string_error(code: Code, error: SyntaxError, source: Source<'_>) -> ReadError {
    let byte = |at: usize| source.span(at..at + 1);
    let at = |at: usize| Diagnostic::error(code, error.kind.message()).at(byte(at), "");
    match error.kind {
        ErrorKind::UnclosedString => at(error.offset).hint("close it with `\"`"),
        ErrorKind::ControlCharacter => at(error.offset)
            .label(byte(error.context), "the string starts here")
            .hint("close the string, or use an escape such as `\\n`, `\\t` or `\\u0001`"),
        ErrorKind::LoneSurrogate => at(error.offset)
            .hint("write a character above U+FFFF as two escapes, for example `\\ud83d\\ude00`"),
        _ => at(error.context)
            .hint(r#"write `\\` for a backslash, or use one of `\" \/ \b \f \n \r \t \uXXXX`"#),
    }
    .into()
}

//! Reads one facts file.

use std::fs::{File, OpenOptions};
use std::io::{self, Read as _};
use std::path::Path;

use strata_codec::{Document, Limits, decode, json, yaml};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_value::{Entry, Kind, Map, Origin, Value};

use super::{has_extension, unreadable};
use crate::code;
use crate::families::empty_map;

type Rejection = Box<Diagnostic>;

/// How to read JSON numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Numbers {
    /// Integers, unless they have a decimal point or an exponent.
    AsWritten,
    /// Always floats, as in Go (vectors: `ccm/file_facts`).
    Floats,
}

/// The extension selects JSON or YAML.
pub(super) fn read_file(
    path: &Path,
    numbers: Numbers,
    warnings: &mut Diagnostics,
) -> Result<Value, Rejection> {
    let bytes = read_bytes(path).map_err(|reason| Box::new(unreadable(path, &reason)))?;
    read(&path.display().to_string(), bytes, has_extension(path, "json"), numbers, warnings)
}

/// Parses a JSON or YAML map of facts.
///
/// JSON numbers become floats, while YAML keeps integers. Keys are strings. JSON `null` and empty
/// YAML give an empty map. The error is a `facts-syntax` warning with a line and column but no file
/// content.
pub fn read_facts(name: &str, bytes: Vec<u8>, is_json: bool) -> Result<Value, Rejection> {
    read(name, bytes, is_json, Numbers::Floats, &mut Diagnostics::new())
}

fn read(
    name: &str,
    bytes: Vec<u8>,
    is_json: bool,
    numbers: Numbers,
    warnings: &mut Diagnostics,
) -> Result<Value, Rejection> {
    // A local source map is enough: warnings spell out their locations, and facts have no origins.
    let sources = SourceMap::default();
    let text = decode(name, bytes).map_err(|reason| Box::new(invalid(name, &reason.message)))?;
    let file = sources.add_private(name, text);
    let limits = Limits::default();
    let read = if is_json {
        json::read(&file, json::Mode::Strict, &limits)
    } else {
        yaml::read(&file, yaml::Profile::Goccy, &limits).and_then(Document::without_duplicates)
    };
    let mut document =
        read.map_err(|reason| Box::new(invalid(name, &first_error_location(&reason, &sources))))?;
    document.warn_of_later_documents(code::SYNTAX, &file);
    for warning in &document.warnings {
        let location = warning.primary.as_ref().and_then(|label| sources.describe(label.span));
        let message = format!("{}: {}", location.as_deref().unwrap_or(name), warning.message);
        warnings.push(Diagnostic {
            hint: warning.hint.clone(),
            ..Diagnostic::warning(code::SYNTAX, message)
        });
    }
    facts(&document, is_json, numbers).map_err(|reason| Box::new(invalid(name, &reason)))
}

fn facts(document: &Document, is_json: bool, numbers: Numbers) -> Result<Value, String> {
    let value = &document.value;
    if value.is_null() && (is_json || document.documents == 0) {
        return Ok(empty_map());
    }
    match value.as_map() {
        Some(_) => plain(value, is_json && numbers == Numbers::Floats),
        None => Err(format!("expected a map, found {}", value.kind_phrase())),
    }
}

/// Strips origins and optionally converts numbers to floats. The readers limit the depth.
fn plain(value: &Value, floats: bool) -> Result<Value, String> {
    Ok(match value.kind() {
        Kind::Map(map) => {
            let entry = |entry: &Entry| Ok((entry.key, plain(&entry.value, floats)?));
            Value::map(map.iter().map(entry).collect::<Result<Map, String>>()?)
        }
        Kind::List(list) => {
            Value::list(list.iter().map(|v| plain(v, floats)).collect::<Result<Vec<_>, String>>()?)
        }
        Kind::Int(_) | Kind::Big(_) | Kind::Float(_) if floats => {
            let number = value.as_f64().filter(|number| number.is_finite());
            Value::float(number.ok_or("a number is too large for a 64-bit float")?)
        }
        _ => value.clone().at(Origin::NONE),
    })
}

/// Returns only the location and code, because the message may quote the file.
fn first_error_location(errors: &Diagnostics, sources: &SourceMap) -> String {
    let Some(first) = errors.iter().next() else { return "it cannot be read".to_owned() };
    let location = first.primary.as_ref().and_then(|label| sources.resolve(label.span));
    match location {
        Some((file, range)) => {
            let (line, column) = file.line_column(range.start as u32);
            format!("line {line}, column {column} ({})", first.code)
        }
        None => format!("({})", first.code),
    }
}

fn invalid(name: &str, reason: &str) -> Diagnostic {
    Diagnostic::warning(code::SYNTAX, format!("invalid facts in `{name}`: {reason}"))
        .note("the content is hidden because it may contain secrets")
        .hint("write a single map, for example `{\"role\": \"db\"}` or `role: db`")
}

/// Reads a regular file of at most [`Limits::BYTES`].
fn read_bytes(path: &Path) -> io::Result<Vec<u8>> {
    let file = open(path)?;
    let metadata = file.metadata()?;
    if metadata.is_dir() {
        return Err(io::ErrorKind::IsADirectory.into());
    }
    if !metadata.is_file() {
        return Err(io::Error::other("not a regular file"));
    }
    let mut bytes = Vec::new();
    file.take(Limits::BYTES as u64 + 1).read_to_end(&mut bytes)?;
    if bytes.len() > Limits::BYTES {
        return Err(io::ErrorKind::FileTooLarge.into());
    }
    Ok(bytes)
}

/// Does not block on a FIFO, or follow a link swapped in after the check.
fn open(path: &Path) -> io::Result<File> {
    let mut options = OpenOptions::new();
    options.read(true);
    #[cfg(unix)]
    {
        use nix::fcntl::OFlag;
        use std::os::unix::fs::OpenOptionsExt as _;
        options.custom_flags((OFlag::O_NONBLOCK | OFlag::O_NOFOLLOW).bits());
    }
    options.open(path)
}

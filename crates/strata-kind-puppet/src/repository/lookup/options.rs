//! `--explain-options`: lists the `lookup_options`.

use std::fmt::Write as _;

use strata_diagnostics::{Report, SourceMap};
use strata_hiera::{Host, LookupKey};
use strata_site::records::record;
use strata_value::{Origin, Value, json};

/// Returns the options as text and as data. Without a key, module options are omitted.
pub(super) fn explain(
    host: &Host<'_>,
    key: Option<&LookupKey>,
    sources: &SourceMap,
) -> Result<(String, Value), Report> {
    let of_no_module = LookupKey::root_only("");
    let options = host.lookup_options(key.unwrap_or(&of_no_module))?;
    let applies = key.map(|key| host.options_entry(key)).transpose()?.flatten();
    let mut text = String::from("lookup_options");
    let _ = match (key, applies) {
        (Some(key), Some(entry)) => writeln!(text, ": `{entry}` applies to {}", key.as_str()),
        (Some(key), None) => writeln!(text, ": none applies to {}", key.as_str()),
        (None, _) => writeln!(text),
    };
    let mut rows = Vec::new();
    for entry in &options {
        let shown = json::write(&entry.value, &json::Options::default()).unwrap_or_default();
        let mark = if Some(entry.key) == applies { '*' } else { ' ' };
        let location = location(entry.key_origin, sources);
        let _ = writeln!(text, "  {mark} {}  {shown}  {location}", entry.key);
        rows.push(record([
            ("pattern", Value::string(entry.key.to_string())),
            ("options", entry.value.clone()),
            ("from", Value::string(location)),
            ("applies", Value::bool(Some(entry.key) == applies)),
        ]));
    }
    if options.is_empty() {
        let _ = writeln!(text, "  none");
    }
    Ok((text, record([("lookup_options", Value::list(rows))])))
}

fn location(origin: Origin, sources: &SourceMap) -> String {
    let found = origin.address().and_then(|address| sources.locate(address));
    found.map_or_else(String::new, |l| format!("{}:{}:{}", l.file.name(), l.line, l.column))
}

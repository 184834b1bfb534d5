//! `merge`: a strategy name, or a map with `strategy` and options such as `knockout_prefix`.

use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics, did_you_mean};
use strata_merge::{DeepOptions, Knockout, Strategy};
use strata_value::{Entry, Key, Kind as ValueKind, Map, Value, json};

use crate::error::{Kind, Outcome, code, error};

const STRATEGIES: [&str; 4] = ["first", "unique", "hash", "deep"];
/// The options of `deep`.
const DEEP: [&str; 3] = ["knockout_prefix", "sort_merged_arrays", "merge_hash_arrays"];

/// Warns about options other than `merge` and `convert_to`, which Puppet silently ignores.
pub(crate) fn ignored_options(options: &Map) -> Diagnostics {
    let mut diagnostics = Diagnostics::new();
    let mut misplaced: Vec<&Entry> = Vec::new();
    for entry in options {
        match entry.key.to_string().as_str() {
            "merge" | "convert_to" => {}
            name if name == "strategy" || DEEP.contains(&name) => misplaced.push(entry),
            name => {
                let message = format!("unknown lookup option `{name}`");
                let diagnostic = Diagnostic::warning(code(Kind::LookupOptions), message)
                    .at(span(entry.key_origin), "");
                diagnostics.push(match did_you_mean(name, ["merge", "convert_to"]) {
                    Some(close) => diagnostic.hint(format!("did you mean `{close}`?")),
                    None => diagnostic.hint("the options are `merge` and `convert_to`"),
                });
            }
        }
    }
    if let [first, ..] = misplaced[..] {
        diagnostics.push(outside_of_merge(first, &misplaced));
    }
    diagnostics
}

/// Warns about merge options placed next to `merge`, and shows the correct form.
fn outside_of_merge(first: &Entry, misplaced: &[&Entry]) -> Diagnostic {
    let written = |entry: &&Entry| {
        let value = json::write(&entry.value, &json::Options::default()).unwrap_or_default();
        format!("{}: {value}", entry.key)
    };
    let mut parts: Vec<String> = misplaced.iter().map(written).collect();
    if !misplaced.iter().any(|entry| entry.key == Key::new("strategy")) {
        parts.insert(0, "strategy: deep".to_owned());
    }
    let message = format!("`{}` has no effect outside `merge`", first.key);
    Diagnostic::warning(code(Kind::LookupOptions), message)
        .at(span(first.key_origin), "")
        .hint(format!("write `merge: {{{}}}`", parts.join(", ")))
}

/// Parses a `merge` option (`merge-option-checks`).
///
/// Like Puppet, this also accepts the internal names `default`, `unconstrained_deep` and
/// `reverse_deep`.
pub(crate) fn strategy(option: &Value) -> Outcome<Strategy> {
    match option.kind() {
        ValueKind::String(name) => named(name, &DeepOptions::default(), option),
        ValueKind::Map(map) => {
            let name = map.get(Key::new("strategy")).filter(|name| !name.is_null());
            let Some(name) = name else {
                return Err(error(Kind::MergeOptions, "the merge options are missing `strategy`")
                    .at(span(option.origin()), "")
                    .hint("add `strategy: first|unique|hash|deep`")
                    .into());
            };
            let Some(text) = name.as_str() else { return Err(unknown(name)) };
            let options = options(map, text)?;
            named(text, &options, name)
        }
        _ => Err(unknown(option)),
    }
}

fn named(name: &str, options: &DeepOptions, at: &Value) -> Outcome<Strategy> {
    Ok(match name {
        "first" | "default" => Strategy::First,
        "unique" => Strategy::Unique,
        "hash" => Strategy::Hash,
        "deep" | "unconstrained_deep" => Strategy::Deep(options.clone()),
        "reverse_deep" => Strategy::ReverseDeep(options.clone()),
        _ => return Err(unknown(at)),
    })
}

/// Reads the strategy's options. Null counts as absent.
fn options(map: &Map, strategy: &str) -> Outcome<DeepOptions> {
    let mut options = DeepOptions::default();
    let is_deep = strategy.ends_with("deep");
    let mut diagnostics = Diagnostics::new();
    for entry in map {
        let name = entry.key.to_string();
        match name.as_str() {
            "strategy" => {}
            "knockout_prefix" if is_deep => match entry.value.kind() {
                ValueKind::Null => {}
                ValueKind::String(prefix) => {
                    options.knockout_prefix = Some(Knockout::new(prefix.as_str()));
                }
                _ => diagnostics.push(wrong_type(entry, "a string")),
            },
            "sort_merged_arrays" | "merge_hash_arrays" | "merge_debug" if is_deep => {
                let on = match entry.value.kind() {
                    ValueKind::Null => false,
                    ValueKind::Bool(on) => on,
                    _ => {
                        diagnostics.push(wrong_type(entry, "true or false"));
                        continue;
                    }
                };
                match name.as_str() {
                    "sort_merged_arrays" => options.sort_merged_arrays = on,
                    "merge_hash_arrays" => options.merge_hash_arrays = on,
                    _ => {}
                }
            }
            // For these two, Puppet passes any option through to its merge library.
            _ if matches!(strategy, "unconstrained_deep" | "reverse_deep") => {}
            _ => diagnostics.push(no_such_option(entry, strategy)),
        }
    }
    if diagnostics.is_empty() { Ok(options) } else { Err(diagnostics) }
}

fn unknown(name: &Value) -> Diagnostics {
    let shown = name.as_str().map_or_else(|| name.kind_phrase(), |n| format!("`{n}`"));
    let found = error(Kind::MergeOptions, format!("{shown} is not a merge strategy"))
        .at(span(name.origin()), "");
    match name.as_str().and_then(|name| did_you_mean(name, STRATEGIES)) {
        Some(close) => found.hint(format!("did you mean `{close}`?")).into(),
        None => found.hint("the strategies are `first`, `unique`, `hash` and `deep`").into(),
    }
}

fn wrong_type(entry: &Entry, wanted: &str) -> Diagnostic {
    error(Kind::MergeOptions, format!("the merge option `{}` must be {wanted}", entry.key))
        .at(span(entry.value.origin()), format!("this is {}", entry.value.kind_phrase()))
}

fn no_such_option(entry: &Entry, strategy: &str) -> Diagnostic {
    let message = format!("the strategy `{strategy}` has no option `{}`", entry.key);
    let found = error(Kind::MergeOptions, message).at(span(entry.key_origin), "");
    if DEEP.contains(&entry.key.to_string().as_str()) {
        return found.hint("use `strategy: deep`");
    }
    match did_you_mean(&entry.key.to_string(), DEEP) {
        Some(close) => found.hint(format!("did you mean `{close}`?")),
        None => found.hint(
            "the options of `deep` are `knockout_prefix`, `sort_merged_arrays` and \
             `merge_hash_arrays`",
        ),
    }
}

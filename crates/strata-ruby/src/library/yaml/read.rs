//! `YAML.load` and its relatives.

use strata_codec::Limits;
use strata_codec::yaml::{self, Flavor, WrittenForm};
use strata_diagnostics::SourceMap;

use super::{BAD_ALIAS, DISALLOWED_CLASS, SYNTAX_ERROR};
use crate::core::regexp::REGEXP;
use crate::core::symbol::SYMBOL;
use crate::library::data::Import;
use crate::library::options::{options, parsed_str, unknown_option};
use crate::limits::MAX_ELEMENTS;
use crate::{Call, Result, Value, Vm};

/// The starts of the tags that may give objects, or symbols as keys.
const TAGS: [&str; 10] =
    ["!ruby", "!binary", "!omap", "!set", "!str:", "!map:", "!seq:", "!<", "! ':", "! \":"];

const REGEXP_TAG: &str = "!ruby/regexp";

/// What a call accepts.
struct Rules {
    allows_symbols: bool,
    allows_regexps: bool,
    allows_aliases: bool,
    /// The result for a text without a document.
    fallback: Value,
}

pub(super) fn load(vm: &Vm<'_>, source: Value, call: &Call<'_>) -> Result {
    let text = parsed_str(vm, source)?;
    vm.spend(50 + text.len())?;
    let mut import = Import { yaml: &text, ..Import::default() };
    let rules = rules(vm, call, &mut import)?;

    // Only libyaml takes these for line breaks.
    if text.contains(['\u{85}', '\u{2028}', '\u{2029}']) {
        return Err(vm.unsupported("a line break of Unicode in YAML"));
    }
    // Merges copy entries, so aliases may take more time than the text has paid for.
    let nodes = (1000 + 8 * text.len()).min(MAX_ELEMENTS) as u32;
    let readable =
        with_regexps_as_symbols(&text).ok_or_else(|| vm.unsupported("this tag in YAML"))?;
    import.has_regexps = *readable != *text;
    let file = SourceMap::default().add_private("", readable.into());
    let document = yaml::read(&file, Flavor::Psych, &Limits { nodes, ..Limits::default() })
        .map_err(|errors| match errors.iter().next().map(|it| it.code) {
            Some("yaml-syntax" | "yaml-tab") => {
                vm.error_in_own_words(&SYNTAX_ERROR, "the string is not valid YAML")
            }
            Some("yaml-date") => vm.unsupported("a date in YAML"),
            _ => vm.unsupported("this form of YAML"),
        })?;
    if document.documents == 0 {
        return Ok(rules.fallback);
    }
    let has_aliases =
        has_aliases(&text).ok_or_else(|| vm.unsupported("this tag or alias in YAML"))?;
    if has_aliases {
        import.shared = Some(hashbrown::HashMap::new());
    }
    let value = import.value(vm, &document.value)?;
    // The reader takes `:a` and `a` for the same key.
    let has_duplicates = document.warnings.iter().any(|it| it.code == "yaml-duplicate-key");
    if has_duplicates && text.split([' ', '\n', '{', ',']).any(|it| it.starts_with(':')) {
        return Err(vm.unsupported("YAML with symbols and duplicate keys"));
    }
    if has_aliases && !rules.allows_aliases {
        return Err(vm.error_in_own_words(&BAD_ALIAS, "an alias in YAML needs `aliases: true`"));
    }
    if import.has_symbols && !rules.allows_symbols {
        return Err(vm.error(&DISALLOWED_CLASS, "Tried to load unspecified class: Symbol"));
    }
    if import.has_regexps && !rules.allows_regexps {
        return Err(vm.error(&DISALLOWED_CLASS, "Tried to load unspecified class: Regexp"));
    }
    Ok(value)
}

/// The reader has no regular expressions, so `!ruby/regexp /a/` goes through it as `!ruby/symbol /a/`, which is as long.
/// Returns `None` if that could be mistaken for a real symbol.
fn with_regexps_as_symbols(text: &str) -> Option<String> {
    let mut readable = text.to_owned();
    if !text.contains(REGEXP_TAG) {
        return Some(readable);
    }
    let mut symbols =
        text.split([' ', '\t', '\n', '[', '{', ',']).filter_map(|it| it.strip_prefix(':'));
    if symbols.any(|it| it.starts_with(['/', '"', '\''])) {
        return None;
    }
    for (at, node) in yaml::layout(text)?.iter().enumerate() {
        if at > 0 && node.parent.is_none() {
            break;
        }
        if node.tag.as_deref() == Some(REGEXP_TAG) {
            let WrittenForm::Scalar(value) = &node.form else { return None };
            value.as_str().filter(|it| it.starts_with('/'))?;
            let start = text.get(..node.value.start)?.rfind(REGEXP_TAG)?;
            readable.replace_range(start..start + REGEXP_TAG.len(), "!ruby/symbol");
        }
    }
    Some(readable)
}

fn rules(vm: &Vm<'_>, call: &Call<'_>, import: &mut Import<'_>) -> Result<Rules> {
    let (&[_], keywords) = call.split_keywords() else {
        // Psych 3 takes them, and a server may still run it.
        return Err(vm.unsupported("positional options for YAML"));
    };
    let is_unsafe = call.word().starts_with("unsafe");
    let mut rules = Rules {
        allows_symbols: !call.word().starts_with("safe"),
        allows_regexps: is_unsafe,
        allows_aliases: is_unsafe,
        fallback: if is_unsafe { false.into() } else { Value::NIL },
    };
    for (name, value) in options(vm, keywords.into())? {
        match name {
            "filename" => {}
            "fallback" => rules.fallback = value,
            "symbolize_names" => import.symbolizes_names = vm.is_true(value)?,
            "freeze" => import.freezes = vm.is_true(value)?,
            "aliases" if !is_unsafe => rules.allows_aliases = vm.is_true(value)?,
            "permitted_symbols" if !is_unsafe && vm.items(value)?.is_empty() => {}
            "permitted_classes" if !is_unsafe => {
                rules.allows_symbols = false;
                for class in vm.items(value)?.iter() {
                    vm.spend(1)?;
                    let name = vm.str(vm.to_s(*class)?)?;
                    rules.allows_symbols |= *name == *SYMBOL.name;
                    rules.allows_regexps |= *name == *REGEXP.name;
                }
            }
            _ => return Err(unknown_option(vm)),
        }
    }
    Ok(rules)
}

/// Looks for aliases in the first document. Returns `None` if the parsed data cannot tell which objects Ruby makes.
fn has_aliases(text: &str) -> Option<bool> {
    if text.split(REGEXP_TAG).any(|part| TAGS.iter().any(|tag| part.contains(tag))) {
        return None;
    }
    if !text.contains('*') || !text.contains('&') {
        return Some(false);
    }
    let nodes = yaml::layout(text)?;
    let mut found = false;
    for node in nodes.iter().skip(1).take_while(|it| it.parent.is_some()) {
        if node.key.as_ref().is_some_and(|it| text[it.1.clone()].starts_with(['*', '[', '{'])) {
            return None;
        }
        if let WrittenForm::Alias(_) = node.form {
            let anchor = node.alias_of?;
            let is_scalar = matches!(nodes[anchor].form, WrittenForm::Scalar(_));
            // Nothing links an empty collection with its alias.
            if !is_scalar && nodes.get(anchor + 1)?.parent != Some(anchor) {
                return None;
            }
            found = true;
        }
    }
    Some(found)
}

//! `YAML.load` and its relatives.

use super::parsed::{self, Refusal};
use super::{BAD_ALIAS, DISALLOWED_CLASS, SYNTAX_ERROR};
use crate::core::regexp::REGEXP;
use crate::core::symbol::SYMBOL;
use crate::library::data::Import;
use crate::library::options::{options, parsed_str, unknown_option};
use crate::{Call, Result, Value, Vm};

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

    let document = match parsed::document(&text) {
        Ok(Some(document)) => document,
        Ok(None) => return Ok(rules.fallback),
        Err(Refusal::Invalid) => {
            return Err(vm.error_in_own_words(&SYNTAX_ERROR, "the string is not valid YAML"));
        }
        Err(Refusal::Unsupported(construct)) => return Err(vm.unsupported(construct)),
    };
    import.has_regexps = document.has_regexps;
    if document.has_aliases {
        import.shared = Some(hashbrown::HashMap::new());
    }
    let value = import.value(vm, &document.data)?;
    if document.has_aliases && !rules.allows_aliases {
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

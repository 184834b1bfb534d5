//! The entries of one file's `lookup_options`, before they are merged for a host.

use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, Severity};
use strata_merge::Strategy;
use strata_value::{Entry, Key, Map, Value};

use super::Unknown;
use crate::error::{Kind, error, span};
use crate::lookup_options::entries::{Options, non_string_key, not_a_map};
use crate::lookup_options::pattern::KeyPattern;
use crate::lookup_options::{checked_options, convert_to, merge};
use crate::types::{self, Aliases, ConvertError};
use crate::{Layer, Tree};

/// The reserved key that holds the options of other keys.
pub const LOOKUP_OPTIONS: &str = crate::lookup_options::LOOKUP_OPTIONS;

/// One entry of `lookup_options`.
#[derive(Debug)]
pub struct OptionsEntry {
    written: Entry,
    keys: Keys,
    /// Whether tokens make the entry depend on the host.
    is_computed: bool,
    /// `None` for null, which cancels an entry of a lower level.
    pub(crate) options: Option<Arc<Options>>,
}

#[derive(Debug)]
enum Keys {
    One,
    Pattern(Arc<KeyPattern>),
    /// The part of a name before its first token.
    Prefix(&'static str),
}

/// Parses the `merge` argument of a lookup: a name, or a map with `strategy` and its options.
pub fn merge_strategy(merge: &Value) -> Result<Strategy, Diagnostics> {
    merge::strategy(merge)
}

impl Tree {
    /// Reads the `lookup_options` of one file. An error makes every lookup in the layer fail.
    pub fn options_entries(
        &self,
        written: &Entry,
        layer: &Layer,
    ) -> Result<Vec<OptionsEntry>, Diagnostics> {
        if written.value.as_str().is_some_and(|text| text.contains("%{")) {
            return Ok(vec![OptionsEntry {
                written: written.clone(),
                keys: Keys::Prefix(""),
                is_computed: true,
                options: None,
            }]);
        }
        let module = if let Layer::Module(name) = layer { Some(name.as_str()) } else { None };
        let map = checked_options(Some(written.value.clone()), module)?;
        let mut errors = Diagnostics::new();
        let read = |entry| self.options_entry(entry).map_err(|error| errors.extend(error)).ok();
        let entries = map.iter().flat_map(Map::iter).filter_map(read).collect();
        if errors.is_empty() { Ok(entries) } else { Err(errors) }
    }

    fn options_entry(&self, entry: &Entry) -> Result<OptionsEntry, Diagnostics> {
        let name = entry.key.as_str().ok_or_else(|| non_string_key(entry))?;
        let keys = match (name.starts_with('^'), name.split_once("%{")) {
            (true, Some(_)) => Keys::Prefix(""),
            (false, Some((prefix, _))) => Keys::Prefix(prefix),
            (true, None) => Keys::Pattern(self.patterns.get(entry)?),
            (false, None) => Keys::One,
        };
        let is_computed = matches!(keys, Keys::Prefix(_))
            || entry
                .value
                .leaves()
                .any(|(_, leaf)| leaf.as_str().is_some_and(|text| text.contains("%{")));
        Ok(OptionsEntry {
            written: entry.clone(),
            keys,
            is_computed,
            options: Options::read(entry).map(Arc::new),
        })
    }
}

impl OptionsEntry {
    /// Picks the entry that applies, given those that match a key: by file, highest first.
    ///
    /// For each name the highest file wins. An exact name comes first. Patterns follow in the order
    /// of a `hash` merge, which starts with the lowest file.
    pub fn choose<'e>(files: &[Vec<&'e Self>]) -> Result<Option<&'e Self>, Unknown> {
        let all = || files.iter().flatten().copied();
        if all().any(|entry| entry.is_computed) {
            return Err(Unknown);
        }
        let exact = all().find(|entry| entry.exact_key().is_some());
        let winners = files
            .iter()
            .rev()
            .flatten()
            .filter_map(|low| all().find(|high| high.written.key == low.written.key));
        Ok(exact.into_iter().chain(winners).find(|entry| entry.options.is_some()))
    }

    /// Returns the merge strategy of a key with this entry, or with none.
    pub fn strategy(entry: Option<&Self>) -> Result<Strategy, Diagnostics> {
        entry.and_then(|entry| entry.options.as_ref()?.merge.clone()).unwrap_or(Ok(Strategy::First))
    }

    /// The name and the options as written.
    pub fn written(&self) -> &Entry {
        &self.written
    }

    /// The key that the entry is for, unless it can match several.
    pub fn exact_key(&self) -> Option<Key> {
        matches!(self.keys, Keys::One).then_some(self.written.key)
    }

    /// Whether the entry matches a root key, or may do so.
    pub fn matches(&self, key: &str) -> bool {
        match &self.keys {
            Keys::One => self.written.key.as_str() == Some(key),
            Keys::Pattern(pattern) => pattern.is_match(key).unwrap_or(true),
            Keys::Prefix(prefix) => key.starts_with(prefix),
        }
    }

    /// Whether the entry has tokens. An [`Index`](super::Index) cannot apply such an entry.
    pub fn is_computed(&self) -> bool {
        self.is_computed
    }

    /// Whether the entry converts its keys to `Sensitive`.
    pub fn is_secret(&self) -> bool {
        convert_to::is_secret(self.options.as_deref())
    }

    /// Returns errors for options that make lookups fail, and warnings for those without effect.
    pub fn check(&self, aliases: &Aliases) -> Diagnostics {
        let Some(options) = self.options.as_ref().filter(|_| !self.is_computed) else {
            return Diagnostics::new();
        };
        let mut all = Self::strategy(Some(self)).err().unwrap_or_else(|| options.warnings.clone());
        if self.written.value.as_str().is_some() {
            let mut ignored = not_a_map(&self.written).note("Puppet ignores this entry");
            ignored.severity = Severity::Warning;
            all.push(ignored);
        } else if let Some(spec) = &options.convert_to
            && self.written.value.as_map().is_some()
        {
            all.extend(
                invalid_target(spec, aliases).map(|error| error.at(span(spec.origin()), "")),
            );
        }
        all
    }
}

fn invalid_target(spec: &Value, aliases: &Aliases) -> Option<Diagnostic> {
    const HINT: &str = "name a type, for example `convert_to: Sensitive`";
    if let Err(failure @ (ConvertError::Type(_) | ConvertError::Spec { .. })) =
        types::convert(spec, &Value::NULL)
    {
        return Some(error(Kind::Convert, failure.to_string()).hint(HINT));
    }
    // A qualified name may come from a module that is not installed.
    let name = convert_to::aliases_in(spec)
        .into_iter()
        .find(|name| !name.contains("::") && aliases.check(name, &Value::NULL).is_unresolved)?;
    let hint = types::nearest(&name).map(|close| format!("did you mean `{close}`?"));
    Some(
        error(Kind::Convert, format!("`{name}` is not a known type"))
            .hint(hint.as_deref().unwrap_or(HINT)),
    )
}

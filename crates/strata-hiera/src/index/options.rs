//! The entries of one file's `lookup_options`, before they are merged for a host.

use std::sync::Arc;

use strata_codec::span;
use strata_diagnostics::{Diagnostic, Diagnostics, Severity};
use strata_lookup::Layer;
use strata_merge::Strategy;
use strata_value::{Entry, Key, Map, Value};

use super::{Found, Index, Section, Tokens, Unknown};
use crate::error::{Kind, error};
use crate::lookup::invocation::Invocation;
use crate::lookup_options::entries::{Options, non_string_key, not_a_map};
use crate::lookup_options::pattern::KeyPattern;
use crate::lookup_options::{checked_options, convert_to, merge};
use crate::types::{self, Aliases, ConvertError};
use crate::{Host, Scope, Tree};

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

/// An index in which every lookup has an unknown result.
struct NoData;

impl Index for NoData {
    fn entries(&self, _: Key, _: Section) -> Vec<Found<'_>> {
        Vec::new()
    }

    fn options(&self, _: Key, _: Section) -> Result<Option<&OptionsEntry>, Unknown> {
        Err(Unknown)
    }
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

    /// Finds the tokens in the name and the options of one entry.
    pub fn tokens_in_options(&self, entry: &OptionsEntry) -> Tokens {
        self.tokens(&entry.as_map())
    }

    /// Resolves the variables in an entry of a layer's `lookup_options`, so that an [`Index`] can apply it.
    ///
    /// Returns `None` if a token fails or looks up a key, or if the result is not a valid entry.
    pub fn resolved_options(
        &self,
        entry: &OptionsEntry,
        layer: &Layer,
        scope: &dyn Scope,
    ) -> Option<OptionsEntry> {
        // This entry stands for a whole `lookup_options` that is a string.
        if entry.written.key.as_str() == Some(LOOKUP_OPTIONS) {
            return None;
        }
        let mut host = Host::new(self, scope, self.dialect());
        host.index = Some(&NoData);
        let mut run = Invocation::default();
        let resolved = host.interpolate(&entry.as_map(), &mut run).ok()?;
        if run.is_partial || resolved.contains_marks() {
            return None;
        }
        let module = if let Layer::Module(name) = layer { Some(name.as_str()) } else { None };
        let map = checked_options(Some(resolved), module).ok()??;
        let resolved = self.options_entry(map.entries().first()?).ok()?;
        // A variable can leave a `%{` behind, which would be taken for another token.
        if resolved.is_computed { None } else { Some(resolved) }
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

    /// Returns `lookup_options` with only this entry.
    fn as_map(&self) -> Value {
        Value::map(Map::from(vec![self.written.clone()]))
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

    /// Whether the entry has tokens. An [`Index`] must [resolve](Tree::resolved_options) such an entry first.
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

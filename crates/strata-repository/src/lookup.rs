//! What a kind is asked about one host, and what it answers. `strata-workspace` turns that into a result and a status.

use std::any::Any;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_files::DecryptSops;
use strata_lookup::{Answer, Explanation, Facts, FoundIn, LookupKey, Query, UnknownLevel};
use strata_site::layers::LayeredFleet;
use strata_site::{AnyFleet, Doubt, HostId};
use strata_value::Value;

use crate::{OpenSite, only_for_hiera};

/// The arguments of `strata lookup`.
#[derive(Default)]
#[expect(clippy::struct_excessive_bools, reason = "the options are independent")]
pub struct LookupRequest {
    /// The keys to try in turn. The first that has a value wins.
    pub keys: Vec<String>,
    /// Whether to ask for all root keys instead.
    pub wants_all: bool,
    /// The merge that replaces that of the data.
    pub merge: Option<Value>,
    /// Whether to use the merge of the Puppet code that looks up the key, for `--merge code`.
    pub follows_code: bool,
    pub default: Option<Value>,
    /// The Puppet type that the value must have.
    pub value_type: Option<String>,
    /// Whether to explain the answers, which hides all secrets.
    pub is_explained: bool,
    /// Whether to list the `lookup_options`.
    pub wants_options: bool,
    /// Whether the values will be shown with their locations, which hides all secrets too.
    pub is_blamed: bool,
    /// Whether a script reads the values of all keys. It must then get no stand-in for an unknown value.
    pub is_for_script: bool,
    /// Whether to leave eyaml encrypted.
    pub keeps_ciphertext: bool,
    /// Whether to sum up in one warning what a host without facts lacks.
    pub sums_up_warnings: bool,
    /// A server that only one kind can ask, such as Vault for Hiera. Without it, its levels are unknown.
    pub server: Option<Box<dyn Any>>,
    /// Decrypts the files of `sops`. Without it, their values are opaque.
    pub sops: Option<Arc<dyn DecryptSops>>,
}

/// All that a kind says about one host. Its messages show no secret.
#[derive(Default)]
pub struct HostAnswers {
    /// The files that origins and messages refer to.
    pub sources: Arc<SourceMap>,
    /// The fleet whose only host this is. A plain lookup in a Hiera tree needs none.
    pub fleet: Option<Arc<dyn AnyFleet>>,
    /// The merge that took the place of the data's.
    pub merge: Option<Value>,
    /// The keys that were asked, in order.
    pub keys: Vec<KeyAnswer>,
    /// Why no key could be asked.
    pub errors: Diagnostics,
    /// If no key has a value, the root keys from which to suggest another spelling of the first one.
    pub siblings: Vec<LookupKey>,
    /// With `--all`, the levels that Strata cannot read, which may have more keys.
    pub unknown_levels: Vec<UnknownLevel>,
    /// With `--all`, an error about an encrypted file that may have more keys.
    pub unlisted_keys: Option<Diagnostic>,
    /// An error for the data that the lookups had to go past, such as an absent `datadir`.
    pub unread_levels: Diagnostics,
    /// The `lookup_options`, as text and as data.
    pub options: Option<(String, Value)>,
    /// The lines that follow the explanations.
    pub after_explanation: String,
    pub warnings: Diagnostics,
    /// The reasons why the real host may get something else.
    pub notes: Vec<Diagnostics>,
}

pub struct KeyAnswer {
    pub key: LookupKey,
    /// `Ok(None)` if the key has no value. For `--blame`, all secrets in the value are marked.
    pub result: Result<Option<Answer>, Diagnostics>,
    pub explanation: Option<Explanation>,
    /// It is set if a doubt [makes the value unknown](Doubt::makes_unknown).
    pub unknown: Option<UnknownValue>,
}

pub struct UnknownValue {
    /// Why the value is unknown. `--all` leaves this empty, because each reason may take an evaluation.
    pub reasons: Diagnostics,
    /// The entries that are known all the same.
    pub known_part: Option<Value>,
}

impl LookupRequest {
    /// Returns the merge for some hosts. Only `--merge code` needs their `fleet`.
    pub fn merge_for(&self, fleet: Option<&dyn AnyFleet>) -> Option<Value> {
        let Some(fleet) = fleet.filter(|_| self.follows_code) else { return self.merge.clone() };
        let mut keys = self.keys.iter().filter_map(|key| fleet.typed_key(key).ok());
        keys.find_map(|key| fleet.merging_call(&key)?.merge)
    }

    pub fn query<'q>(&'q self, merge: Option<&'q Value>) -> Query<'q> {
        let value_type = self.value_type.as_deref();
        Query { merge, value_type, default: self.default.as_ref(), ..Query::default() }
    }

    /// Asks for the keys in turn, until one has a value or fails.
    pub fn ask_in_turn(
        &self,
        query: &Query<'_>,
        parse: impl Fn(&str) -> Result<LookupKey, Diagnostics>,
        ask: impl Fn(LookupKey, &Query<'_>) -> KeyAnswer,
    ) -> Result<Vec<KeyAnswer>, Diagnostics> {
        // A misspelled key is an error before anything is explained.
        if self.is_explained {
            self.keys.iter().try_for_each(|text| parse(text).map(drop))?;
        }
        let mut answers = Vec::new();
        for text in &self.keys {
            let is_last = answers.len() + 1 == self.keys.len();
            // A lookup tries all keys before the default. An explanation shows it with the first.
            let default = if is_last || self.is_explained { query.default } else { None };
            let answer = answers.push_mut(ask(parse(text)?, &Query { default, ..*query }));
            // An explanation also ends at a key that may have a value.
            if !answer.is_missing() || self.is_explained && answer.unknown.is_some() {
                break;
            }
        }
        Ok(answers)
    }
}

impl HostAnswers {
    /// Whether a plain lookup has found none of its keys.
    pub fn lacks_keys(&self, request: &LookupRequest) -> bool {
        let is_plain = !request.wants_all && !request.is_explained;
        is_plain && self.keys.last().is_some_and(KeyAnswer::is_missing)
    }
}

impl KeyAnswer {
    pub const fn new(key: LookupKey, result: Result<Option<Answer>, Diagnostics>) -> Self {
        Self { key, result, explanation: None, unknown: None }
    }

    pub fn explained(key: LookupKey, explanation: Explanation) -> Self {
        let result = explanation.result.clone();
        Self { explanation: Some(explanation), ..Self::new(key, result) }
    }

    pub const fn is_missing(&self) -> bool {
        matches!(self.result, Ok(None))
    }

    pub fn value(&self) -> Option<&Value> {
        Some(&self.result.as_ref().ok()?.as_ref()?.value)
    }
}

/// The id of the host in a fleet that has only one.
const HOST: HostId = 0;

impl OpenSite {
    /// Answers for one host from its table of layers.
    pub(crate) fn look_up_in_layers(
        &self,
        host: &Facts,
        request: &LookupRequest,
    ) -> Result<HostAnswers, Diagnostics> {
        let fleet = Arc::new(self.layers_of_one(host.clone(), request.sops.clone())?);
        let mut answers = HostAnswers {
            sources: Arc::clone(&fleet.sources),
            fleet: Some(fleet.clone()),
            unlisted_keys: fleet.error_of_unlisted_keys(HOST),
            ..HostAnswers::default()
        };
        match ask_layers(&fleet, request) {
            Ok(keys) => answers.keys = keys,
            Err(errors) => answers.errors = errors,
        }
        if answers.lacks_keys(request) {
            answers.siblings = fleet.keys_of(HOST).into_iter().cloned().collect();
        }
        Ok(answers)
    }
}

fn ask_layers(
    fleet: &LayeredFleet,
    request: &LookupRequest,
) -> Result<Vec<KeyAnswer>, Diagnostics> {
    let query = &request.query(None);
    let ask = |key, query: &Query<'_>| answer_of_layers(fleet, key, query, request);
    let parse =
        |text: &str| Ok((fleet as &dyn AnyFleet).typed_key(text).map_err(|error| *error)?);
    if request.wants_options {
        // An error in a key comes first, as it does for Hiera.
        request.keys.iter().try_for_each(|text| parse(text).map(drop))?;
        return Err(only_for_hiera("`--explain-options`"));
    }
    if !request.wants_all {
        return request.ask_in_turn(query, parse, ask);
    }
    // A host that fails may seem to have no keys, so report its failure instead of an empty list.
    fleet.result(HOST).as_ref().map_err(Clone::clone)?;
    Ok(fleet.keys_to_print(HOST).into_iter().map(|key| ask(key.clone(), query)).collect())
}

fn answer_of_layers(
    fleet: &LayeredFleet,
    key: LookupKey,
    query: &Query<'_>,
    request: &LookupRequest,
) -> KeyAnswer {
    let mut answer = if request.is_explained {
        let explanation = fleet.explain(HOST, &key, query);
        KeyAnswer::explained(key, explanation)
    } else {
        let result = fleet.value(HOST, &key).map(|value| {
            let found_in = if value.is_some() { FoundIn::Data } else { FoundIn::Default };
            let mut value = value.or_else(|| query.default.cloned())?;
            if request.is_blamed {
                value = fleet.with_secrets_marked(&key, &value);
            }
            Some(Answer { key: key.as_str().to_owned(), value, found_in })
        });
        KeyAnswer::new(key, result)
    };
    let key = &answer.key;
    if answer.result.is_ok() && fleet.doubts(HOST, key).iter().any(Doubt::makes_unknown) {
        answer.unknown = Some(UnknownValue {
            reasons: if request.wants_all { Diagnostics::new() } else { fleet.reasons(HOST, key) },
            known_part: answer.value().and_then(|value| fleet.known_part(HOST, key, value)),
        });
    }
    answer
}

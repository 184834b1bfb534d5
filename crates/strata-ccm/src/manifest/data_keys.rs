//! Finds a misspelled key of `Data` in `control`, where it would silently count as false, and in the
//! `data` of a child or a scaffold, where it would replace a default with null.
//!
//! A key that only some hosts have is fine. So the check asks whether any section has it, and not
//! whether this host's data does.

use strata_diagnostics::{Diagnostic, Diagnostics, did_you_mean};
use strata_expr::missing::Missing;
use strata_expr::{FieldRead, FieldSource};
use strata_value::{Key, Map, Value};

use super::Declaration;
use crate::document::REFERENCE;
use crate::document::fact_names::Use;
use crate::environment::Scope;
use crate::interpolate::{Template, may_hold_expression};

/// The maps from which a manifest's data may get a key on some host.
#[derive(Clone, Debug, Default)]
pub struct DataKeys(pub(super) Vec<Value>);

impl DataKeys {
    /// Returns what a child can get from this manifest. With `given` data, that is only below its keys.
    #[must_use]
    pub fn for_child(&self, given: Option<&Value>) -> Self {
        let Some(given) = given.and_then(Value::as_map) else { return self.clone() };
        let mut maps = Vec::new();
        for map in self.0.iter().filter_map(Value::as_map) {
            let passed = map.iter().filter(|entry| given.get(entry.key).is_some());
            maps.push(Value::map(Map::new(passed.cloned().collect())));
        }
        Self(maps)
    }

    /// Returns an error for each unknown key that a resource relies on.
    pub(super) fn check(&self, resource: &Declaration) -> Diagnostics {
        let mut uses = resource.reads_of_conditions(source());
        uses.extend(passed_on(resource));
        let mut errors = Diagnostics::new();
        for Use { written, reads } in &uses {
            let text = written.as_str().unwrap_or_default();
            for read in &reads.required {
                if let Some(error) = self.unknown_key(read, &uses) {
                    let span = resource.locator.within(written.origin(), text, &read.range);
                    errors.push(error.at(span, "").path(&resource.path));
                }
            }
        }
        errors
    }

    fn unknown_key(&self, read: &FieldRead, uses: &[Use<'_>]) -> Option<Diagnostic> {
        let mut values = self.0.clone();
        for (at, key) in read.path.iter().enumerate() {
            // An expression may give a map with any keys.
            if values.iter().filter_map(Value::as_str).any(may_hold_expression) {
                return None;
            }
            let maps: Vec<&Map> = values.iter().filter_map(Value::as_map).collect();
            let members = maps.iter().filter_map(|map| map.get(*key));
            let members = members.filter(|member| Missing::of(member).is_none());
            let members: Vec<Value> = members.map(|member| member.unmark().0).collect();
            if members.is_empty() {
                let path = &read.path[..=at];
                let is_optional = uses.iter().any(|used| used.reads.tests_for(path));
                return (!is_optional).then(|| unknown(path, &maps));
            }
            values = members;
        }
        None
    }
}

/// In a resource, `lookup` fails for a missing key by itself.
fn source() -> FieldSource {
    FieldSource { variable: Key::new("Data"), lookup_prefix: None }
}

/// Returns the templates in `data` whose results are missing.
fn passed_on(resource: &Declaration) -> Vec<Use<'_>> {
    let Some(rendered) = resource.properties.get(Key::new("data")) else { return Vec::new() };
    let mut uses = Vec::new();
    for (path, written) in resource.written_data.iter().flat_map(Value::leaves) {
        if path.get(rendered).and_then(Missing::within).is_some()
            && let Ok(template) =
                Template::compile(written.as_str().unwrap_or_default(), Scope::Full)
        {
            uses.push(Use { written, reads: template.reads(source()) });
        }
    }
    uses
}

/// `maps` are those in which the last key was sought.
fn unknown(path: &[Key], maps: &[&Map]) -> Diagnostic {
    let names: Vec<String> = path.iter().map(Key::to_string).collect();
    let known = maps.iter().copied().flatten().filter_map(|entry| entry.key.as_str());
    let hint = match names.last().and_then(|name| did_you_mean(name, known)) {
        Some(close) => format!("did you mean `{close}`?"),
        None => "add the key to `data`, or give it a default with `??`".to_owned(),
    };
    let message = format!("no section of the data has `{}`", names.join("."));
    Diagnostic::error(REFERENCE, message).hint(hint)
}

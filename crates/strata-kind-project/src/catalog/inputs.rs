//! Finds the variables that a configuration makes secret, and hides them in its other attributes.
//!
//! A *secret input* is a value from the layers that has no mark itself, but that the code passes to a place for secrets,
//! such as the password in a URL. Another attribute must not show the same value in plain text.

use strata_manifest::Step;
use strata_site::model::SecretInputs;
use strata_site::model::marks::{has_leaf, hidden_if};
use strata_site::secrets::{Concealed, content};
use strata_value::Value;

use super::Compiled;

impl Compiled<'_> {
    pub(crate) fn secret_inputs(&self) -> &SecretInputs {
        self.secret_inputs.get_or_init(|| self.find_secret_inputs())
    }

    /// Marks the leaves of an attribute's value that may come from a secret input. `derivation` has the steps that compute it.
    pub(super) fn with_inputs_marked(&self, value: &Value, derivation: &[Step]) -> Value {
        let inputs = self.secret_inputs();
        let variables = derivation.iter().filter(|step| step.input.is_some());
        let sources: Vec<_> = variables.filter_map(|step| step.value.as_ref()).collect();
        // A function such as `base64encode` may have changed a secret. So if the attribute reads one, each string is
        // hidden, unless it is a copy of a variable's leaf or a literal in the code.
        let reads_secret = sources.iter().any(|source| inputs.has_leaf(source));
        let is_computed = |text: &str| {
            let mut code =
                derivation.iter().flat_map(|step| &step.spans).filter_map(|span| self.text(*span));
            !sources.iter().any(|source| has_leaf(source, &|leaf| leaf.as_str() == Some(text)))
                && !code.any(|written| written.contains(&format!("\"{text}\"")))
        };
        value.map_leaves(|leaf| {
            let is_secret = sources.iter().any(|source| inputs.is_passed_on(source, leaf))
                || reads_secret && leaf.as_str().is_some_and(is_computed);
            is_secret.then(|| hidden_if(true, leaf))
        })
    }

    fn find_secret_inputs(&self) -> SecretInputs {
        let mut concealed = Concealed::default();
        for value in self.inspection.concealed() {
            concealed.add(&value, Value::contains_marks);
        }
        let catalog = self.inspection.catalog();
        let mut results: Vec<_> =
            catalog.outputs.iter().map(|output| output.value.clone()).collect();
        results.extend(
            catalog.resources.iter().map(|resource| Value::map(resource.attributes_to_show())),
        );
        for result in &results {
            result.visit(&mut |_, part| concealed.add_url_passwords(part));
        }
        // Whether some attribute or output has an input in plain text anyway.
        let is_shown = |input: &str| {
            let shows = |leaf: &Value| {
                leaf.as_str().is_some_and(|text| text.contains(input) && !content::is_secret(text))
            };
            results.iter().any(|result| has_leaf(result, &shows))
        };
        let variables =
            self.inspection.values().iter().map(|entry| (entry.key.as_str(), &entry.value));
        let used = concealed.sources(variables, |origin| origin, is_shown);
        SecretInputs { guessed: self.inspection.trail().lines(), ..used }
    }
}

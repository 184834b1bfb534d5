//! Finds the variables that a configuration makes secret, and hides them in its other attributes.

use strata_manifest::Step;
use strata_site::model::SecretInputs;
use strata_site::model::marks::{has_leaf, hidden_if, replace_leaves};
use strata_site::secrets::{Concealed, content};
use strata_value::Value;

use super::Compiled;

impl Compiled<'_> {
    pub(crate) fn secret_inputs(&self) -> &SecretInputs {
        self.secret_inputs.get_or_init(|| self.find_secret_inputs())
    }

    /// Marks the leaves of a value that have a secret input of its derivation.
    pub(super) fn with_inputs_marked(&self, value: &Value, derivation: &[Step]) -> Value {
        let inputs = self.secret_inputs();
        let variables = derivation.iter().filter(|step| step.input.is_some());
        let sources: Vec<_> = variables.filter_map(|step| step.value.as_ref()).collect();
        // A function may have changed the text, as `base64encode` does. Then only copies and literals are safe.
        let reads_secret = sources.iter().any(|it| inputs.has_leaf(it));
        let is_computed = |text: &str| {
            let mut code =
                derivation.iter().flat_map(|it| &it.spans).filter_map(|it| self.text(*it));
            !sources.iter().any(|source| has_leaf(source, &|it| it.as_str() == Some(text)))
                && !code.any(|it| it.contains(&format!("\"{text}\"")))
        };
        replace_leaves(value, |leaf| {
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
        let mut results: Vec<_> = catalog.outputs.iter().map(|it| it.value.clone()).collect();
        results.extend(catalog.resources.iter().map(|it| Value::map(it.attributes_to_show())));
        for result in &results {
            result.visit(&mut |_, part| concealed.add_url_passwords(part));
        }
        let is_shown = |input: &str| {
            let shows = |leaf: &Value| {
                leaf.as_str().is_some_and(|it| it.contains(input) && !content::is_secret(it))
            };
            results.iter().any(|result| has_leaf(result, &shows))
        };
        let variables = self.inspection.values().iter().map(|it| (it.key.as_str(), &it.value));
        concealed.sources(variables, |origin| origin, is_shown)
    }
}

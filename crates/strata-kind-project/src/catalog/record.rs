//! Writes the resources of a layered project as records, for the JSON of `strata catalog`. Puppet's have the same form.

use strata_lookup::Outcome;
use strata_site::model::reason::{Reason, optional, reason_record};
use strata_site::model::records::{self, Field, list};
use strata_value::{Key, Value};

use super::{Compiled, CompiledResource};

impl Compiled<'_> {
    /// Returns `type`, `title` and `parameters`. With `explains`, it adds `location` and `origins`.
    pub fn fields(&self, resource: &CompiledResource, explains: bool) -> Vec<Field> {
        let attributes = self.attributes(resource);
        let mut fields = vec![
            ("type", resource.ty.to_value()),
            ("title", Value::string(&resource.id)),
            ("parameters", Value::map(attributes.map_values(|_, it| records::writable(&it.value)))),
        ];
        if explains {
            let origins = attributes
                .map_values(|_, it| list(self.reasons(resource, it.key).iter().map(reason_record)));
            fields.push(("location", optional(self.location(resource).as_ref())));
            fields.push(("origins", Value::map(origins)));
        }
        fields
    }

    /// Lists the attributes that are computed from an encrypted value, such as `file.key.content`.
    pub fn opaque_names(&self, resources: &[&CompiledResource]) -> Vec<String> {
        let mut names = Vec::new();
        for resource in resources {
            let opaque = resource.attributes.iter().filter(|entry| resource.is_opaque(entry.key));
            names.extend(opaque.map(|entry| format!("{}.{}", resource.id, entry.key)));
        }
        names
    }

    /// Lists the ends of an attribute's [derivation](Self::derivation): its keys and its facts.
    pub fn reasons(&self, resource: &CompiledResource, attribute: Key) -> Vec<Reason> {
        let mut reasons = Vec::new();
        for step in self.derivation(resource, Some(attribute)) {
            let mut found = Vec::new();
            if step.name.split(['.', '[']).next() == Some("facts") {
                found.push(Reason::Host(step.name));
            }
            for (level, _) in &step.sources {
                if let (Some(key), Outcome::Won(origin) | Outcome::Merged(origin)) =
                    (step.key, &level.outcome)
                {
                    found.push(Reason::Data(key.to_string(), self.fleet.place(*origin)));
                }
            }
            found.retain(|reason| !reasons.contains(reason));
            reasons.extend(found);
        }
        reasons
    }
}

//! The JSON form of a catalog, which is that of the suite `conformance/catalog`.

use strata_diagnostics::Span;
use strata_puppet::catalog::Lookup;
use strata_puppet::catalog::forms::{self, Secrets, data};
use strata_site::model::reason::{optional, reason_record};
use strata_site::model::records::{Field, list, record};
use strata_value::{Entry, Map, Value};

use super::{Content, FinishedFile, HostCatalog, Reason, Resource};

impl HostCatalog {
    /// Returns the members of a recorded catalog with some of its resources, and then what is uncertain.
    pub fn fields(&self, resources: &[&Resource], secrets: Secrets, explains: bool) -> Vec<Field> {
        let catalog = &self.catalog;
        let mut fields = vec![("variables", values(&catalog.variables, secrets))];
        if let Some(name) = &catalog.node_block {
            fields.push(("node_block", Value::string(name)));
        }
        let resource = |resource: &&Resource| {
            let mut fields = resource_fields(resource, secrets);
            if explains {
                fields.extend(self.explanation(resource));
            }
            if secrets == Secrets::Hidden {
                fields.extend(self.lines_of_attributes(resource, explains));
            }
            record(fields)
        };
        let uncertain = resources.iter().filter(|resource| resource.condition.is_some());
        let gaps = catalog.gaps.iter().map(|gap| {
            let mut fields = self.placed(reason(&gap.cause), gap.span);
            if gap.is_exported {
                fields.push(("exported", Value::bool(true)));
            }
            record(fields)
        });
        let errors = catalog.possible_errors.iter().map(|error| {
            let span = error.primary.as_ref().map_or(Span::NONE, |label| label.span);
            record(self.placed(Value::string(&error.message), span))
        });
        let read = [
            ("facts", strings(&self.facts)),
            ("files", strings(&catalog.files)),
            ("missing_modules", strings(&catalog.missing_modules)),
        ];
        fields.extend([
            ("classes", list(catalog.classes.iter().map(|class| Value::string(&class.name)))),
            ("lookups", list(catalog.lookups.iter().map(|asked| lookup(asked, secrets)))),
            ("resources", list(resources.iter().map(resource))),
            ("notices", list(catalog.notices.iter().map(|notice| data(notice, secrets)))),
            ("opaque", strings(&self.opaque_names(resources))),
            ("maybe", list(uncertain.map(|resource| Value::string(resource.reference())))),
            ("gaps", list(gaps)),
            ("possible_errors", list(errors)),
            ("read", record(read)),
        ]);
        fields.extend(strata_site::records::assumes(&self.assumptions));
        fields
    }

    /// Lists the variables and the attributes that have an opaque part: `$name` and `File[/a].content`.
    pub fn opaque_names(&self, resources: &[&Resource]) -> Vec<String> {
        let is_opaque = |entry: &&Entry| forms::is_opaque(&entry.value);
        let variables = self.catalog.variables.iter().filter(is_opaque);
        let mut names: Vec<_> = variables.map(|entry| format!("${}", entry.key)).collect();
        for resource in resources {
            for entry in resource.parameters.iter().filter(is_opaque) {
                names.push(format!("{}.{}", resource.reference(), entry.key));
            }
        }
        names
    }

    /// Returns the members of a finished file.
    pub fn file_fields(&self, file: &FinishedFile, explains: bool) -> Vec<Field> {
        let mut omissions = file.omissions();
        if file.binary.is_some() {
            omissions.push("it is not UTF-8".to_owned());
        }
        vec![
            ("path", Value::string(&file.path)),
            ("complete", Value::bool(omissions.is_empty())),
            ("omissions", strings(&omissions)),
            ("lines", self.line_records(&file.content, explains)),
        ]
    }

    /// Returns the field `lines`, with the lines of each text that is explained or has secret parts.
    fn lines_of_attributes(&self, resource: &Resource, explains: bool) -> Option<Field> {
        let mut all = Vec::new();
        for entry in &resource.parameters {
            if (explains || forms::has_secret(&entry.value))
                && let Some(content) = self.lines_of(&entry.value)
            {
                all.push((entry.key, self.line_records(&content, explains)));
            }
        }
        (!all.is_empty()).then(|| ("lines", Value::map(Map::from_iter(all))))
    }

    fn line_records(&self, content: &Content, explains: bool) -> Value {
        if !explains {
            let texts = content.lines.iter().map(|line| Value::string(&line.shown));
            return list(texts.map(|text| record([("text", text)])));
        }
        list(self.explain_lines(content).iter().map(|line| line.record(true)))
    }

    fn placed(&self, reason: Value, span: Span) -> Vec<Field> {
        vec![("reason", reason), ("location", optional(self.locate(span).as_ref()))]
    }

    fn explanation(&self, resource: &Resource) -> [Field; 3] {
        let reasons = |reasons: &[Reason]| list(reasons.iter().map(reason_record));
        let chain = self.chain(resource).into_iter();
        let steps = chain.map(|step| {
            record([("name", Value::string(step.name)), ("from", reasons(&step.reasons))])
        });
        let origins =
            resource.parameters.map_values(|_, entry| reasons(&self.reasons(&entry.value)));
        [
            ("location", optional(self.location(resource).as_ref())),
            ("via", list(steps)),
            ("origins", Value::map(origins)),
        ]
    }
}

fn resource_fields(resource: &Resource, secrets: Secrets) -> Vec<Field> {
    let mut fields = vec![
        ("type", Value::string(resource.ty)),
        ("title", data(&resource.title, secrets)),
        ("parameters", values(&resource.parameters, secrets)),
    ];
    if let Some(others) = &resource.other_parameters {
        fields.push(("other_parameters", data(others, secrets)));
    }
    if resource.is_exported {
        fields.push(("exported", Value::bool(true)));
        if resource.is_collected {
            fields.push(("collected", Value::bool(true)));
        }
    }
    if !resource.contained_in.is_empty() {
        let plain = |value| {
            if forms::is_opaque(value) {
                data(value, secrets)
            } else {
                Value::string(forms::line(value))
            }
        };
        let containers = resource.contained_in.iter().map(plain);
        fields.push(("contained_in", list(containers)));
    }
    if let Some(condition) = &resource.condition {
        fields.push(("maybe", reason(condition)));
    }
    fields
}

fn lookup(lookup: &Lookup, secrets: Secrets) -> Value {
    let mut fields = vec![
        ("key", lookup.key.to_value()),
        ("merge", lookup.merge.as_ref().map_or(Value::NULL, |merge| data(merge, secrets))),
        ("found", Value::bool(lookup.is_found)),
    ];
    if lookup.is_nested {
        fields.push(("nested", Value::bool(true)));
    }
    if !lookup.is_certain {
        fields.push(("maybe", Value::bool(true)));
    }
    record(fields)
}

fn values(map: &Map, secrets: Secrets) -> Value {
    Value::map(map.map_values(|_, entry| data(&entry.value, secrets)))
}

fn reason(cause: &Value) -> Value {
    Value::string(super::reason_of(cause))
}

fn strings(texts: &[impl AsRef<str>]) -> Value {
    list(texts.iter().map(|text| Value::string(text.as_ref())))
}

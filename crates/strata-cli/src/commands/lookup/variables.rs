//! The part of `--explain` that says where the variables in paths come from.

use std::fmt::Write as _;

use strata_site::fleet::variable::{Source, Variable};
use strata_site::records::{self, list, record};
use strata_site::{AnyFleet, HostId};
use strata_value::{Key, Map, Value};

use crate::output::brief::{Brief, aligned};
use crate::report::one_line;

/// Returns no lines if all variables are facts, unless `is_verbose`.
pub(super) fn text(fleet: &dyn AnyFleet, host: HostId, is_verbose: bool) -> String {
    let variables = fleet.variables_of(host);
    let mut text = String::new();
    if variables.is_empty() || !is_verbose && variables.iter().all(|it| it.source == Source::Host) {
        return text;
    }
    let brief = Brief { names: &[], is_verbose };
    let row = |variable: &Variable| {
        let value =
            variable.value.as_ref().map_or_else(|| "undefined".to_owned(), |it| brief.value(it));
        let source = match &variable.source {
            Source::Code(Some(location)) => one_line(&location.to_string()),
            _ if variable.value.is_none() => String::new(),
            // A sample has such variables too.
            Source::Given => "given".to_owned(),
            source => name(source).to_owned(),
        };
        [one_line(&variable.name), value, source]
    };
    text.push_str("  variables\n");
    for [name, value, source] in aligned(variables.iter().map(row).collect()) {
        let _ = writeln!(text, "{}", format!("    {name}  {value}  {source}").trim_end());
    }
    text
}

/// Adds the member `variables` to the record of an explanation.
pub(super) fn added_to(explanation: &Value, fleet: &dyn AnyFleet, host: HostId) -> Value {
    let fields = |variable: Variable| {
        let mut fields = vec![("name", Value::string(variable.name))];
        if variable.value.is_some() || variable.source != Source::Host {
            fields.extend(variable.value.map(|value| ("value", records::writable(&value))));
            fields.push(("from", Value::string(name(&variable.source))));
        }
        if let Source::Code(Some(location)) = &variable.source {
            fields.push(("location", records::location(location)));
        }
        record(fields)
    };
    let variables = (Key::new("variables"), list(fleet.variables_of(host).into_iter().map(fields)));
    let members = explanation.as_map().into_iter().flatten().map(|it| (it.key, it.value.clone()));
    Value::map(members.chain([variables]).collect::<Map>())
}

const fn name(source: &Source) -> &'static str {
    match source {
        Source::Given => "--scope",
        Source::Classifier => "classifier",
        Source::Code(_) => "code",
        Source::Host => "fact",
    }
}

//! Reads the tables `[[group]]`, which give a deployment its order.

use strata_repository::settings::{SettingsReader, Toml};

#[derive(Clone, Debug, Default)]
#[cfg_attr(not(unix), allow(dead_code, reason = "only Unix can deploy"))]
pub(crate) struct GroupSettings {
    pub name: String,
    /// The group's `where`. Without one, the group takes all hosts that are left.
    pub condition: Option<String>,
    pub batch: Option<String>,
    pub before: Vec<StepSettings>,
    pub after: Vec<StepSettings>,
}

#[derive(Clone, Debug, Default)]
#[cfg_attr(not(unix), allow(dead_code, reason = "only Unix can deploy"))]
pub(crate) struct StepSettings {
    pub command: String,
    /// The name of the group whose hosts run it.
    pub group: Option<String>,
    pub is_once: bool,
}

pub(super) fn read_groups(reader: &mut SettingsReader<'_>, value: &Toml<'_>) -> Vec<GroupSettings> {
    let mut groups: Vec<GroupSettings> = Vec::new();
    let tables = reader.tables(value, "start each with `[[group]]`");
    let names: Vec<_> =
        tables.iter().filter_map(|table| table.pointer("/name")?.as_str()).collect();
    for table in tables {
        let group = group(reader, table, &names);
        if groups.iter().any(|earlier| earlier.name == group.name) {
            let message = format!("there are two groups `{}`", group.name.escape_debug());
            reader.error(table.span, &message, "give each its own `name`");
        }
        groups.push(group);
    }
    groups
}

fn group(reader: &mut SettingsReader<'_>, table: &Toml<'_>, names: &[&str]) -> GroupSettings {
    if !table.has_key("name") {
        reader.error(table.span, "the group has no `name`", "add one, such as `name = \"web\"`");
    }
    reader.fields(table, |fields| GroupSettings {
        name: fields.string("name").unwrap_or_default(),
        condition: fields.string("where"),
        batch: fields.get("batch", batch).flatten(),
        before: fields.get("before", |reader, list| steps(reader, list, names)).unwrap_or_default(),
        after: fields.get("after", |reader, list| steps(reader, list, names)).unwrap_or_default(),
    })
}

fn batch(reader: &mut SettingsReader<'_>, value: &Toml<'_>) -> Option<String> {
    let number = value.as_integer().map(|number| number.to_string());
    number.or_else(|| reader.string(value).map(str::to_owned))
}

fn steps(reader: &mut SettingsReader<'_>, value: &Toml<'_>, names: &[&str]) -> Vec<StepSettings> {
    let mut steps = Vec::new();
    for table in reader.tables(value, "write `[{ run = \"COMMAND\" }]`") {
        if !table.has_key("run") {
            reader.error(table.span, "the step has no `run`", "write `{ run = \"COMMAND\" }`");
        }
        steps.push(reader.fields(table, |fields| StepSettings {
            command: fields.string("run").unwrap_or_default(),
            group: fields.get("on", |reader, name| name_of_group(reader, name, names)).flatten(),
            is_once: fields.get("once", is_once).unwrap_or_default(),
        }));
    }
    steps
}

fn is_once(reader: &mut SettingsReader<'_>, value: &Toml<'_>) -> bool {
    if value.as_bool().is_none() {
        reader.error(value.span, "expected a boolean", "write `once = true`");
    }
    value.as_bool() == Some(true)
}

fn name_of_group(
    reader: &mut SettingsReader<'_>,
    value: &Toml<'_>,
    names: &[&str],
) -> Option<String> {
    let name = reader.string(value)?;
    if !names.contains(&name) {
        let message = format!("there is no group `{}`", name.escape_debug());
        reader.error(value.span, &message, "write the `name` of a `[[group]]`");
    }
    Some(name.to_owned())
}

//! Reads the tables `[[group]]`, which give a deployment its order.

use strata_repository::settings::{SettingsReader, Toml};

#[derive(Clone, Debug, Default)]
#[cfg_attr(not(unix), allow(dead_code, reason = "only Unix can deploy"))]
pub(crate) struct GroupSettings {
    pub name: String,
    /// Without one, it takes all hosts that are left.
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
    let mut group = GroupSettings::default();
    for (key, value) in reader.entries(table) {
        match &*key.name {
            "name" => reader.string(value).unwrap_or_default().clone_into(&mut group.name),
            "where" => group.condition = reader.string(value).map(str::to_owned),
            "batch" => {
                let number = value.as_integer().map(|number| number.to_string());
                group.batch = number.or_else(|| reader.string(value).map(str::to_owned));
            }
            "before" => group.before = steps(reader, value, names),
            "after" => group.after = steps(reader, value, names),
            _ => reader.unknown_setting(key, &["name", "where", "batch", "before", "after"]),
        }
    }
    group
}

fn steps(reader: &mut SettingsReader<'_>, value: &Toml<'_>, names: &[&str]) -> Vec<StepSettings> {
    let mut steps = Vec::new();
    for table in reader.tables(value, "write `[{ run = \"COMMAND\" }]`") {
        if !table.has_key("run") {
            reader.error(table.span, "the step has no `run`", "write `{ run = \"COMMAND\" }`");
        }
        let mut step = StepSettings::default();
        for (key, value) in reader.entries(table) {
            match &*key.name {
                "run" => reader.string(value).unwrap_or_default().clone_into(&mut step.command),
                "on" => step.group = name_of_group(reader, value, names),
                "once" => match value.as_bool() {
                    Some(is_once) => step.is_once = is_once,
                    None => reader.error(value.span, "expected a boolean", "write `once = true`"),
                },
                _ => reader.unknown_setting(key, &["run", "on", "once"]),
            }
        }
        steps.push(step);
    }
    steps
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

//! Reads the tables `[[group]]`, which give a deployment its order.

use toml_span::Value;

use super::read::Reader;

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

impl Reader<'_> {
    pub(super) fn groups(&mut self, value: &Value<'_>) -> Vec<GroupSettings> {
        let mut groups: Vec<GroupSettings> = Vec::new();
        let tables = self.tables(value, "start each with `[[group]]`");
        let names: Vec<_> = tables.iter().filter_map(|it| it.pointer("/name")?.as_str()).collect();
        for table in tables {
            let group = self.group(table, &names);
            if groups.iter().any(|it| it.name == group.name) {
                let message = format!("there are two groups `{}`", group.name.escape_debug());
                self.error(table.span, &message, "give each its own `name`");
            }
            groups.push(group);
        }
        groups
    }

    fn group(&mut self, table: &Value<'_>, names: &[&str]) -> GroupSettings {
        if !table.has_key("name") {
            self.error(table.span, "the group has no `name`", "add one, such as `name = \"web\"`");
        }
        let mut group = GroupSettings::default();
        for (key, value) in self.entries(table) {
            match &*key.name {
                "name" => self.string(value).unwrap_or_default().clone_into(&mut group.name),
                "where" => group.condition = self.string(value).map(str::to_owned),
                "batch" => {
                    let number = value.as_integer().map(|it| it.to_string());
                    group.batch = number.or_else(|| self.string(value).map(str::to_owned));
                }
                "before" => group.before = self.steps(value, names),
                "after" => group.after = self.steps(value, names),
                _ => self.unknown_setting(key, &["name", "where", "batch", "before", "after"]),
            }
        }
        group
    }

    fn steps(&mut self, value: &Value<'_>, names: &[&str]) -> Vec<StepSettings> {
        let mut steps = Vec::new();
        for table in self.tables(value, "write `[{ run = \"COMMAND\" }]`") {
            if !table.has_key("run") {
                self.error(table.span, "the step has no `run`", "write `{ run = \"COMMAND\" }`");
            }
            let mut step = StepSettings::default();
            for (key, value) in self.entries(table) {
                match &*key.name {
                    "run" => self.string(value).unwrap_or_default().clone_into(&mut step.command),
                    "on" => step.group = self.name_of_group(value, names),
                    "once" => match value.as_bool() {
                        Some(is_once) => step.is_once = is_once,
                        None => self.error(value.span, "expected a boolean", "write `once = true`"),
                    },
                    _ => self.unknown_setting(key, &["run", "on", "once"]),
                }
            }
            steps.push(step);
        }
        steps
    }

    fn name_of_group(&mut self, value: &Value<'_>, names: &[&str]) -> Option<String> {
        let name = self.string(value)?;
        if !names.contains(&name) {
            let message = format!("there is no group `{}`", name.escape_debug());
            self.error(value.span, &message, "write the `name` of a `[[group]]`");
        }
        Some(name.to_owned())
    }
}

//! The tables `[[stack]]` of a site file, and its setting `tool`.

use strata_files::path::join;
use strata_repository::Settings;
use strata_repository::settings::{KindSettings, SettingsReader, Toml, quoted, suggestion};
use strata_terraform::stacks::StackDefinition;

/// The values of `tool`. A checkout must not name just any program for `diff --to-plan`.
const TOOLS: [&str; 2] = ["terraform", "tofu"];

#[derive(Debug, Default)]
pub(crate) struct StackSettings {
    /// The listed stacks. Their paths start at the directory of the site file.
    stacks: Vec<StackDefinition>,
    /// The program that plans the root modules.
    tool: Option<&'static str>,
}

impl KindSettings for StackSettings {}

impl StackSettings {
    pub(crate) fn read(reader: &mut SettingsReader<'_>) -> Self {
        let mut settings = Self::default();
        if let Some(tables) = reader.table("stack") {
            settings.stacks = stacks(reader, tables);
        }
        for (key, value) in reader.site_entries() {
            if key.name == "tool" {
                settings.tool = tool(reader, value);
            }
        }
        settings
    }

    pub(crate) fn stacks_in(settings: &Settings) -> &[StackDefinition] {
        settings.of_kind::<Self>().map_or(&[], |own| &own.stacks)
    }

    pub(crate) fn tool_in(settings: &Settings) -> Option<&'static str> {
        settings.of_kind::<Self>()?.tool
    }
}

fn stacks(reader: &mut SettingsReader<'_>, value: &Toml<'_>) -> Vec<StackDefinition> {
    let mut stacks: Vec<StackDefinition> = Vec::new();
    for table in reader.tables(value, "start each with `[[stack]]`") {
        let stack = stack(reader, table);
        if stacks.iter().any(|earlier| earlier.name == stack.name) {
            let message = format!("there are two stacks `{}`", stack.name.escape_debug());
            reader.error(table.span, &message, "give each its own `name`");
        }
        stacks.push(stack);
    }
    stacks
}

fn stack(reader: &mut SettingsReader<'_>, table: &Toml<'_>) -> StackDefinition {
    if !table.has_key("directory") {
        reader.error(table.span, "the stack has no `directory`", "name that of its root module");
    }
    let mut stack = StackDefinition::new(".");
    reader.fields(table, |fields| {
        let name = fields.string("name");
        stack.directory = join(".", fields.string("directory").as_deref().unwrap_or("."));
        stack.name = name.unwrap_or_else(|| stack.directory.clone());
        stack.var_files = fields.strings("var-files");
        stack.vars = fields.strings("vars");
        stack.workspace = fields.string("workspace");
        fields.get("env", |reader, variables| {
            for (name, value) in reader.entries(variables) {
                let value = reader.string(value).unwrap_or_default();
                stack.environment.insert(name.name.to_string(), value.to_owned());
            }
        });
    });
    stack
}

fn tool(reader: &mut SettingsReader<'_>, value: &Toml<'_>) -> Option<&'static str> {
    let name = reader.string(value)?;
    let tool = TOOLS.into_iter().find(|known| *known == name);
    if tool.is_none() {
        reader.error(value.span, "unknown tool", &suggestion(name, &TOOLS));
    }
    tool
}

/// Writes a `[[stack]]` table for each stack, for the site file that `strata init` drafts.
pub(crate) fn stack_tables(stacks: &[StackDefinition]) -> String {
    let mut text = "
# A stack is a root module of Terraform or a unit of Terragrunt, with the options that you plan it with.
# The last of its `var-files` wins. Without a `workspace`, it stands for any."
        .to_owned();
    for StackDefinition { name, directory, var_files, vars, workspace, environment, .. } in stacks {
        let mut lines =
            vec![format!("name = {}", quoted(name)), format!("directory = {}", quoted(directory))];
        for (setting, list) in [("var-files", var_files), ("vars", vars)] {
            if !list.is_empty() {
                let list: Vec<_> = list.iter().map(|entry| quoted(entry)).collect();
                lines.push(format!("{setting} = [{}]", list.join(", ")));
            }
        }
        if let Some(workspace) = workspace {
            lines.push(format!("workspace = {}", quoted(workspace)));
        }
        if !environment.is_empty() {
            let mut entries = Vec::new();
            for (name, value) in environment {
                entries.push(format!("{} = {}", quoted(name), quoted(value)));
            }
            lines.push(format!("env = {{ {} }}", entries.join(", ")));
        }
        text.extend(["\n[[stack]]\n", &lines.join("\n"), "\n"]);
    }
    text
}

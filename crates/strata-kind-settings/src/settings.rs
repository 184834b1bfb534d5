//! Reads the tables `[[settings]]` of a site file.

use strata_repository::Settings;
use strata_repository::settings::{KindSettings, SettingsReader, Toml};

use crate::environments::{EnvironmentTable, ValueLists, WrittenTable};

#[derive(Debug, Default)]
pub struct EnvironmentTables {
    pub(crate) tables: Vec<EnvironmentTable>,
    /// Without tables, whether the guess puts a file such as `values-common.yaml` below the others.
    pub(crate) is_stacked: bool,
}

impl KindSettings for EnvironmentTables {}

impl EnvironmentTables {
    pub(crate) fn read(reader: &mut SettingsReader<'_>) -> Self {
        let Some(value) = reader.table("settings") else { return Self::default() };
        let tables = reader.tables(value, "start each with `[[settings]]`");
        let tables = tables.iter().filter_map(|table| read_table(reader, table)).collect();
        Self { tables, is_stacked: false }
    }

    /// Returns the settings for `strata init --stacked`.
    pub const fn stacked() -> Self {
        Self { tables: Vec::new(), is_stacked: true }
    }

    pub(crate) fn of(settings: &Settings) -> Vec<EnvironmentTable> {
        settings.of_kind::<Self>().map_or_default(|own| own.tables.clone())
    }
}

fn read_table(reader: &mut SettingsReader<'_>, table: &Toml<'_>) -> Option<EnvironmentTable> {
    let written = reader.fields(table, |fields| WrittenTable {
        name: fields.string("name"),
        files: fields.strings("files"),
        exclude: fields.strings("exclude"),
        only: fields.get("only", value_lists).unwrap_or_default(),
        always: fields.get("always", value_lists).unwrap_or_default(),
        convention: fields.string("convention"),
        directory: fields.string("directory"),
        schema: fields.string("schema"),
    });
    let read = EnvironmentTable::new(written);
    read.map_err(|error| reader.error(table.span, &error.message, error.hint)).ok()
}

fn value_lists(reader: &mut SettingsReader<'_>, table: &Toml<'_>) -> ValueLists {
    let mut lists = ValueLists::new();
    let Some(entries) = table.as_table() else {
        let hint = "write `{ environment = [\"live\"] }`";
        reader.error(table.span, "expected the values of variables", hint);
        return lists;
    };
    for (variable, values) in entries {
        lists.insert(variable.name.to_string(), reader.owned_strings(values));
    }
    lists
}

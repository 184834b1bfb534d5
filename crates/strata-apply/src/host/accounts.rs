//! The host's users and groups.

use std::path::Path;

use super::Host;
use crate::change::{Problem, Result};

#[derive(Clone, Default)]
pub(crate) struct Accounts {}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Database {
    Users,
    Groups,
}

impl Host {
    /// Returns the id for a name, or for digits.
    pub(crate) fn account_id(&mut self, database: Database, name: &str) -> Result<u32> {
        let known = || self.table(database).into_iter().find(|row| row.0 == name).map(|row| row.1);
        let id = name.parse().ok().or((name == "root").then_some(0)).or_else(known);
        id.ok_or_else(|| Problem::new(format!("there is no account `{name}`")))
    }

    /// Returns the name for an id, or its digits.
    pub(crate) fn account_name(&mut self, database: Database, id: u32) -> String {
        let row = self.table(database).into_iter().find(|row| row.1 == id);
        row.map_or_else(|| id.to_string(), |row| row.0)
    }

    fn table(&self, database: Database) -> Vec<(String, u32)> {
        let path = if database == Database::Users { "/etc/passwd" } else { "/etc/group" };
        let bytes = self.files.read(Path::new(path)).unwrap_or_default();
        let row = |line: &str| {
            let mut fields = line.split(':');
            Some((fields.next()?.to_owned(), fields.nth(1)?.parse().ok()?))
        };
        String::from_utf8_lossy(&bytes).lines().filter_map(row).collect()
    }
}

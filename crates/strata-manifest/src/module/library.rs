//! The modules that come with the program. A `source` such as `strata::timezone` names one.

use std::sync::Arc;

use strata_files::Memory;

use crate::Files;

/// Precedes the name of a module in a `source`, and in the paths of its files.
pub(super) const PREFIX: &str = "strata::";

macro_rules! modules {
    ($($name:literal),* $(,)?) => {
        &[$(($name, include_str!(concat!("../../library/", $name, "/main.hcl")))),*]
    };
}

/// The name and the text of each.
const MODULES: &[(&str, &str)] = modules![
    "acl",
    "alternative",
    "certificate",
    "container",
    "cron_job",
    "debconf",
    "firewalld",
    "hostname",
    "known_host",
    "locale",
    "mysql_database",
    "mysql_user",
    "postgresql_database",
    "postgresql_extension",
    "postgresql_grant",
    "postgresql_role",
    "replace",
    "secret",
    "timezone",
    "ufw",
    "ufw_rule",
    "virtualenv",
];

pub(super) fn names() -> impl Iterator<Item = &'static str> {
    MODULES.iter().map(|(name, _)| *name)
}

pub(super) fn open(name: &str) -> Option<Arc<dyn Files>> {
    let (_, text) = MODULES.iter().find(|(own, _)| *own == name)?;
    Some(Arc::new(Memory::from_iter([("main.hcl", *text)])))
}

//! Describes what comes with Puppet, and so has no file in a site.

use std::sync::LazyLock;

/// A line in brackets starts a kind. Each other one is `USAGE: DESCRIPTION`.
const TABLE: &str = include_str!("built_in.txt");

/// A function, a type, an attribute or a variable of Puppet itself.
#[derive(Clone, Copy, Debug)]
pub struct BuiltIn {
    /// What it is.
    pub kind: BuiltInKind,
    /// As it is written in code.
    pub name: &'static str,
    /// The name with its parameters.
    pub usage: &'static str,
    /// One sentence.
    pub description: &'static str,
}

/// The kinds of [`BuiltIn`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "they are the terms of Puppet's manual")]
pub enum BuiltInKind {
    Function,
    ResourceType,
    DataType,
    Metaparameter,
    Variable,
}

impl BuiltIn {
    /// Lists all of one kind.
    pub fn all(kind: BuiltInKind) -> impl Iterator<Item = Self> {
        static ALL: LazyLock<Vec<BuiltIn>> = LazyLock::new(read_table);
        ALL.iter().copied().filter(move |it| it.kind == kind)
    }

    /// Finds one by its name in any case.
    pub fn named(kind: BuiltInKind, name: &str) -> Option<Self> {
        Self::all(kind).find(|it| it.name.eq_ignore_ascii_case(name))
    }
}

/// Lists the functions of stdlib that Strata knows, even where that module is not installed.
pub fn stdlib_functions() -> impl Iterator<Item = &'static str> {
    crate::functions::stdlib_names()
}

fn read_table() -> Vec<BuiltIn> {
    let mut all = Vec::new();
    let mut kind = BuiltInKind::Function;
    for line in TABLE.lines() {
        match line {
            "[resource types]" => kind = BuiltInKind::ResourceType,
            "[data types]" => kind = BuiltInKind::DataType,
            "[metaparameters]" => kind = BuiltInKind::Metaparameter,
            "[variables]" => kind = BuiltInKind::Variable,
            _ => {}
        }
        if let Some((usage, description)) = line.split_once(": ") {
            let name = usage.split(['(', '[']).next().unwrap_or(usage);
            all.push(BuiltIn { kind, name, usage, description });
        }
    }
    all
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::{BuiltIn, BuiltInKind};
    use crate::eval::resource_types::{METAPARAMETERS, built_in_types};

    #[test]
    fn the_table_has_what_the_evaluator_has() {
        let names = |kind| BuiltIn::all(kind).map(|it| it.name).collect::<BTreeSet<_>>();
        assert_eq!(names(BuiltInKind::Function), crate::functions::core_names().collect());
        assert_eq!(names(BuiltInKind::ResourceType), built_in_types().collect());
        let metaparameters = METAPARAMETERS.iter().filter_map(|it| it.as_str());
        let metaparameters = metaparameters.filter(|it| *it != "name").collect();
        assert_eq!(names(BuiltInKind::Metaparameter), metaparameters);
    }
}

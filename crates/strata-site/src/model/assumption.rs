//! What the result of a typical host rests on.

use std::collections::BTreeSet;
use std::fmt;

/// Something that a typical host has, and that its sample does not say.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum Assumption {
    /// The facts of a machine, named by its system or by Onceover's fact set.
    Machine(String),
    /// A role, a node definition, or the classes that its data configures.
    Classes,
    /// The value of a variable, from the name or the role of the sample.
    Variable(String),
    /// That a variable is not set.
    Unset(String),
    /// A made-up name or domain.
    Name,
    /// That the levels which Strata cannot read have no values.
    NoOtherData,
    /// That its errors come from the other assumptions, so that a real host compiles.
    NoErrors,
}

impl Assumption {
    /// Joins some of them, as in ``Debian 12 or RedHat 9, a likely role and no `rack` ``.
    pub fn summary(all: &BTreeSet<Self>) -> String {
        let mut phrases = Vec::new();
        // The labels of the samples show that they have no real names.
        let all: Vec<_> = all.iter().filter(|it| **it != Self::Name || all.len() == 1).collect();
        for kind in all.chunk_by(|a, b| std::mem::discriminant(*a) == std::mem::discriminant(*b)) {
            phrases.push(match kind {
                [first, Self::Machine(second)] => format!("{first} or {second}"),
                [first, Self::Unset(second)] => format!("{first} or `{second}`"),
                [only] => only.to_string(),
                [Self::Machine(_), ..] => format!("{} systems", kind.len()),
                [first @ Self::Unset(_), ..] => format!("{first} or the like"),
                _ => format!("{} likely variables", kind.len()),
            });
        }
        match phrases.split_last() {
            Some((last, others @ [_, ..])) => format!("{} and {last}", others.join(", ")),
            _ => phrases.concat(),
        }
    }
}

impl fmt::Display for Assumption {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Machine(name) => f.write_str(name),
            Self::Classes => f.write_str("a likely role"),
            Self::Variable(name) => write!(f, "a likely `{name}`"),
            Self::Unset(name) => write!(f, "no `{name}`"),
            Self::Name => f.write_str("a made-up name"),
            Self::NoOtherData => f.write_str("no hidden data"),
            Self::NoErrors => f.write_str("no real errors"),
        }
    }
}

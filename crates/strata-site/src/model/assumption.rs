//! [`Assumption`]: the guesses that the result of a typical host rests on.
//!
//! A *sample* is a made-up host, of which only a few variables are known. Its *typical host* fills in
//! the rest with assumptions, so that a catalog can be compiled.

use std::collections::BTreeSet;
use std::fmt;
use std::mem::discriminant;

/// Something that a typical host has, and that its sample does not say.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Assumption {
    /// The facts of a machine, named by its system or by Onceover's fact set.
    Machine(String),
    /// A role, a node definition, or the classes that its data configures.
    Classes,
    /// The value of a variable, from the name or the role of the sample.
    Variable(String),
    /// The variable is not set.
    Unset(String),
    /// A made-up name or domain.
    Name,
    /// The levels that Strata cannot read have no values.
    NoOtherData,
    /// The errors of the host come from the other assumptions, so a real host compiles.
    NoErrors,
}

impl Assumption {
    /// Joins assumptions into one phrase, as in ``Debian 12 or RedHat 9, a likely role and no `rack` ``.
    pub fn summary(all: &BTreeSet<Self>) -> String {
        // The labels of the samples already show that they have no real names. So mention `Name` only if it is the only assumption.
        let is_alone = all.len() == 1;
        let mentioned: Vec<_> =
            all.iter().filter(|&assumption| is_alone || *assumption != Self::Name).collect();
        // The set is sorted, so the assumptions of one variant are neighbours.
        let by_variant = mentioned.chunk_by(|a, b| discriminant(*a) == discriminant(*b));
        let phrases: Vec<_> = by_variant.map(Self::phrase).collect();
        match phrases.split_last() {
            Some((last, others)) if !others.is_empty() => {
                format!("{} and {last}", others.join(", "))
            }
            _ => phrases.concat(),
        }
    }

    /// Describes one or more assumptions of the same variant.
    fn phrase(assumptions: &[&Self]) -> String {
        match assumptions {
            [only] => only.to_string(),
            [first, Self::Machine(second)] => format!("{first} or {second}"),
            [first, Self::Unset(second)] => format!("{first} or `{second}`"),
            [Self::Machine(_), ..] => format!("{} systems", assumptions.len()),
            [first @ Self::Unset(_), ..] => format!("{first} or the like"),
            _ => format!("{} likely variables", assumptions.len()),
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

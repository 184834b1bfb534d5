//! Functions that Strata does not run, but whose effects it knows. Their results are opaque.

use super::Effect::{LoadsData, LooksUp, ReadsFacts, RunsProgram};
use super::Flow::Reads;
use super::LookupForm::{OfDefinedType, WithOptions};
use super::{Builtin, MANY, builtin};
use crate::eval::stop::Stop;

/// Puppet's own functions that run a program, read the clock, or that Strata does not implement.
pub(super) const CORE: &[Builtin] = &[
    named("annotate"),
    named("eyaml_lookup_key"),
    named("generate").with(RunsProgram),
    named("hocon_data"),
    named("json_data"),
    named("scanf"),
    named("strftime"),
    named("tree_each"),
    named("yaml_data"),
];

/// Functions in Ruby of well-known modules. An evaluation treats them like any other Ruby.
pub(super) const OF_MODULES: &[Builtin] = &[
    named("has_ip_address").with(ReadsFacts(&["networking"])),
    named("has_ip_network").with(ReadsFacts(&["networking"])),
    named("loadjson").with(LoadsData),
    named("loadyaml").with(LoadsData),
    named("simplib::dlookup").with(LooksUp(OfDefinedType)),
    named("simplib::lookup").with(LooksUp(WithOptions)),
];

const fn named(name: &'static str) -> Builtin {
    builtin(name, 0..=MANY, Reads, |_| Err(Stop::Unsupported))
}

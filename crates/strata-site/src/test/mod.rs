//! Tests of what hosts get. [`read`] a file of them, and run them with `AnyFleet::test`.
//!
//! ```yaml
//! - name: web servers speak TLS
//!   where: facts.role == "web"
//!   expect: {profile::web::port: 443}
//!   absent: [profile::web::legacy]
//!   assert: ['len(lookup("ntp::servers")) >= 2']
//!   resources: {"Service[nginx]": {ensure: running}}
//! ```

pub mod catalog;
mod expression;
mod file;
mod first;
mod intent;
mod names;
mod opaque;
mod policy;
mod published;
mod run;

use strata_diagnostics::Diagnostics;
use strata_lookup::LookupKey;
use strata_value::Value;

use crate::AnyFleet;
use crate::model::select::have_fact;
use crate::model::{HostId, Location, State};
use expression::Expression;
pub use file::read;
pub use first::first;
pub use intent::is_meant_as_tests;

/// One test: the hosts it is for, and what must hold for each.
pub struct Test {
    name: String,
    location: Location,
    condition: Option<Expression>,
    checks: Vec<Check>,
    misfits: Diagnostics,
}

enum Check {
    /// An entry of `expect`, or of `absent` if `expected` is `None`.
    Value {
        key: LookupKey,
        expected: Option<Value>,
        location: Location,
    },
    Assertion(Expression),
    /// `compiles`, an entry of `classes` or `resources`, or an assertion about resources.
    Catalog(catalog::Expectation, Location),
}

/// The result of one test. It contains no secret: each is replaced with a marked null.
#[derive(Debug, Default)]
pub struct Verdict {
    /// The number of hosts that the test ran for.
    pub hosts: usize,
    /// The checks that fail, in the order of the file.
    pub failures: Vec<Failure>,
    /// Whether some check was left out, because a value is [unknown](State::Unknown).
    pub is_incomplete: bool,
    /// The samples whose unknown variables may give a host another result, although a check counts as done.
    pub undecided: std::collections::BTreeSet<HostId>,
}

/// A check that fails for some hosts.
#[derive(Debug)]
pub struct Failure {
    /// Where the check is written.
    pub location: Location,
    /// Each problem with its hosts, most hosts first. [`Problem::NoHost`] has none.
    pub problems: Vec<(Problem, Vec<HostId>)>,
}

/// One way in which a check fails.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Problem {
    /// No host matches `where`.
    NoHost,
    /// A key has another value.
    Value {
        /// The expected value, or [`State::Missing`] for a key in `absent`.
        expected: State,
        /// The actual value. If both are maps, both are narrowed to the first entry that differs.
        actual: Observed,
    },
    /// An assertion is false, or an assertion or `where` cannot be evaluated.
    Condition {
        /// The condition as written, or `None` if it reads a secret and so may quote one.
        text: Option<String>,
        /// The error, with any help.
        error: Option<(String, Option<String>)>,
        /// The keys that the condition looked up.
        lookups: Vec<Observed>,
        /// The resources for each of which it is false.
        resources: Vec<Observed>,
    },
}

/// What a host gets for a key.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Observed {
    /// The key, with any steps into its value.
    pub key: String,
    pub state: State,
    /// Where the value is written.
    pub locations: Vec<Location>,
    /// Whether the key is a class or a resource, and the state says only if the host has it.
    pub is_resource: bool,
}

impl Check {
    fn assertion(&self) -> Option<&Expression> {
        match self {
            Self::Assertion(assertion) => Some(assertion),
            Self::Catalog(catalog::Expectation::Policy(assertion), _) => Some(assertion),
            Self::Value { .. } | Self::Catalog(..) => None,
        }
    }
}

impl Verdict {
    /// Whether the site has none of the test's hosts, or no host has one of its resources. So it may be for another site.
    pub fn misses_the_site(&self) -> bool {
        let lacks_resource = |(problem, hosts): &(Problem, Vec<HostId>)| {
            let Problem::Value { actual, .. } = problem else { return false };
            actual.is_resource && actual.state == State::Missing && hosts.len() == self.hosts
        };
        self.hosts == 0
            || self.failures.iter().flat_map(|failure| &failure.problems).any(lacks_resource)
    }
}

impl Test {
    /// Lists the keys that it spells out.
    pub fn keys(&self) -> impl Iterator<Item = &LookupKey> {
        self.checks.iter().flat_map(|check| match check {
            Check::Value { key, .. } => std::slice::from_ref(key),
            _ => check.assertion().map_or(&[][..], |assertion| &assertion.keys),
        })
    }

    /// Lists the paths into `facts` that its conditions read. An empty one stands for all facts.
    pub fn fact_paths(&self) -> impl Iterator<Item = &Vec<strata_value::Key>> {
        let assertions = self.checks.iter().filter_map(Check::assertion);
        self.condition
            .iter()
            .chain(assertions)
            .flat_map(|expression| &expression.condition.fact_paths)
    }

    /// The errors that only say that the test is for another kind of site, such as one with classes.
    pub const fn misfits(&self) -> &Diagnostics {
        &self.misfits
    }

    /// Counts how many of the keys and facts that the test needs are in a fleet. Returns `None` if it needs none.
    ///
    /// In a repository with several sites, the test runs for those with the highest count.
    pub fn needs_met_by(&self, fleet: &dyn AnyFleet) -> Option<usize> {
        let mut met = Vec::new();
        for check in &self.checks {
            match check {
                Check::Value { key, expected: Some(_), .. } => met.push(fleet.has_root_of(key)),
                Check::Assertion(assertion) => {
                    met.extend(assertion.keys.iter().map(|key| fleet.has_root_of(key)));
                }
                Check::Value { .. } | Check::Catalog(..) => {}
            }
        }
        for name in self.fact_paths().filter_map(|path| path.first()) {
            met.push(have_fact(fleet.hosts(), *name));
        }
        (!met.is_empty()).then(|| met.into_iter().filter(|is_met| *is_met).count())
    }

    pub fn name(&self) -> &str {
        &self.name
    }

    /// Where the test starts.
    pub fn location(&self) -> &Location {
        &self.location
    }
}

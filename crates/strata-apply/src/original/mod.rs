//! An *original* is what a resource has replaced. To undo the resource is to apply its originals.
//!
//! Each original is one aspect of one thing, with its value before the change and the value that Strata has written:
//!
//! ```text
//! ini_setting.port   the lines      `port = 5432`   `port = 5433`
//! service.web        it runs        no              yes
//! user.ann           the shell      /bin/sh         /bin/bash
//! ```
//!
//! A type's `check` returns them with its change, and the [record](crate::memory) keeps them. Their own check works
//! like that of a resource. It fails if the aspect has neither of the two values, because somebody has changed it.

mod owners;
mod packaged;
mod path;
pub(crate) mod store;
pub(crate) mod tree;

use std::path::Path;

use serde::{Deserialize, Serialize};

use crate::change::Change;
use crate::host::Host;
use crate::problem::{Problem, Result};
use crate::schema::command::Command;
use crate::schema::script::Commands;
use crate::secret::Text;
use crate::types::Refresh;
use crate::types::line::LinesOriginal;
use crate::types::mount::MountOriginal;
use crate::types::package::PackageOriginal;
use crate::types::script::ScriptOriginal;
use crate::types::service::ServiceOriginal;
use crate::types::sysctl::KernelOriginal;
use crate::types::user::AccountOriginal;
pub(crate) use owners::OwnersOriginal;
pub(crate) use path::PathOriginal;

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Original {
    Path(PathOriginal),
    Owners(OwnersOriginal),
    Lines(LinesOriginal),
    Kernel(KernelOriginal),
    Mount(MountOriginal),
    Service(ServiceOriginal),
    Package(PackageOriginal),
    Account(AccountOriginal),
    Script(ScriptOriginal),
    /// A change that Strata cannot undo, with the reason.
    Lasting(String),
}

/// How a resource writes its thing. Its undo does the same.
#[derive(Clone, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Writing {
    /// The command line of `validate`, and whether that is a secret.
    validate: Option<(String, bool)>,
    pub(crate) in_place: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) script: Option<Box<Commands>>,
}

impl Original {
    /// Returns the change that brings it back. That has no steps if it is back already.
    pub(crate) fn check(
        &self,
        host: &mut Host,
        writing: &Writing,
        refresh: Option<Refresh>,
    ) -> Result<Change> {
        match self {
            Self::Path(original) => original.check(host, writing),
            Self::Owners(original) => original.check(host),
            Self::Lines(original) => original.check(host, writing),
            Self::Kernel(original) => original.check(host),
            Self::Mount(original) => original.check(host),
            Self::Service(original) => original.check(host, refresh),
            Self::Package(original) => original.check(host),
            Self::Account(original) => original.check(host),
            Self::Script(original) => original.check(host, writing),
            Self::Lasting(reason) => Err(Problem::certain(reason)),
        }
    }

    /// Takes the written value of a later change, and returns whether that is about the same aspect.
    ///
    /// What a repair replaces is drift, and never becomes an original.
    pub(crate) fn follow(&mut self, later: &Self, is_repair: bool) -> bool {
        match (self, later) {
            (Self::Path(own), Self::Path(later)) => own.follow(later, is_repair),
            (Self::Lines(own), Self::Lines(later)) => own.follow(later, is_repair),
            (Self::Owners(own), Self::Owners(later)) => own.follow(later, is_repair),
            (Self::Kernel(own), Self::Kernel(later)) => own.follow(later),
            (Self::Service(own), Self::Service(later)) => own.has_aspect_of(later),
            (Self::Account(own), Self::Account(later)) => own.follow(later),
            (Self::Script(own), Self::Script(later)) => own.follow(later),
            (Self::Mount(_), Self::Mount(_))
            | (Self::Package(_), Self::Package(_) | Self::Lasting(_))
            | (Self::Lasting(_), Self::Lasting(_)) => true,
            _ => false,
        }
    }

    /// Whether a later change has replaced something else than what this one has written.
    pub(crate) fn is_changed_before(&self, later: &Self) -> bool {
        match (self, later) {
            (Self::Path(own), Self::Path(later)) => own.is_changed_before(later),
            (Self::Lines(own), Self::Lines(later)) => !own.is_replaced_by(later),
            _ => false,
        }
    }

    /// The resolved path that it is in.
    pub(crate) fn path(&self) -> Option<&Path> {
        match self {
            Self::Path(original) => Some(&original.path),
            Self::Owners(original) => Some(&original.top),
            Self::Lines(original) => Some(&original.path),
            _ => None,
        }
    }

    /// Splits it by the [properties](crate::types::Desired::properties) that can have caused it.
    pub(crate) fn by_property(&self) -> Vec<(String, Self)> {
        let names = match self {
            Self::Path(original) => {
                let shares = original.by_property().into_iter();
                return shares.map(|(name, share)| (name.to_owned(), Self::Path(share))).collect();
            }
            Self::Owners(_) => vec!["recurse".to_owned()],
            Self::Service(original) => Vec::from_iter(original.property().map(str::to_owned)),
            Self::Account(original) => original.properties(),
            _ => Vec::new(),
        };
        names.into_iter().map(|name| (name, self.clone())).collect()
    }

    pub(crate) const fn is_membership(&self) -> bool {
        matches!(self, Self::Account(AccountOriginal::Membership { .. }))
    }

    /// Whether it is that of a block.
    pub(crate) const fn has_several_lines(&self) -> bool {
        matches!(self, Self::Lines(original) if original.has_several_lines())
    }

    /// Whether its undo can stop a program or lock a user out.
    pub(crate) const fn is_disruptive(&self) -> bool {
        matches!(
            self,
            Self::Mount(_)
                | Self::Service(_)
                | Self::Package(_)
                | Self::Account(_)
                | Self::Script(_)
        )
    }

    /// Whether its undo leaves a service running, which must then wait for its files.
    pub(crate) fn starts_service(&self) -> bool {
        matches!(self, Self::Service(original) if original.was_running())
    }
}

impl Writing {
    pub(crate) fn new(validate: Option<&Command>, in_place: bool) -> Self {
        let line = validate.and_then(|command| command.written.as_ref());
        Self {
            validate: line.map(|line| (line.reveal().to_owned(), line.is_secret)),
            in_place,
            script: None,
        }
    }

    pub(crate) fn of_script(commands: Commands) -> Self {
        Self { script: Some(Box::new(commands)), ..Self::default() }
    }

    pub(crate) fn validate(&self) -> Option<Command> {
        let (line, is_secret) = self.validate.as_ref()?;
        Command::parse(Text::new(line, *is_secret), false).ok()
    }
}

/// The reason for which a thing stays as somebody has left it.
pub(crate) fn changed() -> Problem {
    Problem::certain("it has changed since Strata wrote it")
}

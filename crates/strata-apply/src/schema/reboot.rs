//! The properties of a `reboot`.

use std::time::Duration;

use super::Desired;
use super::claims::Declared;
use crate::properties::Properties;

const DEFAULT_TIMEOUT: &str = "10m";

/// How to reboot a host that asks for it. A run never does that itself.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Reboot {
    /// A command for `sh`. It must not contain a secret.
    pub command: String,
    /// How long the host may take to come back.
    pub timeout: Duration,
}

pub(super) fn read(p: &mut Properties<'_>) -> Box<dyn Desired> {
    p.require_public("command");
    let command = p.string_or("command", "reboot");
    if command.trim().is_empty() {
        p.invalid("command", "`command` is empty", "leave it out for `reboot`");
    }
    let timeout = p.duration_or("timeout", DEFAULT_TIMEOUT);
    if timeout.is_zero() {
        p.invalid("timeout", "`timeout` is zero", "give the host time, such as \"10m\"");
    }
    Box::new(Reboot { command, timeout })
}

impl Declared for Reboot {}

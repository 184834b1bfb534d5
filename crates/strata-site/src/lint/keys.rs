//! `unknown-parameter`, `unused-key` and `unknown-module`.

use super::Report;
use crate::Site;

pub(super) fn check(_site: &Site, _report: &mut Report) {}

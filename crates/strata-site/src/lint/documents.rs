//! `duplicate-key`, `ignored-data` and `yaml-surprise`.

use super::Report;
use crate::Site;

pub(super) fn check(_site: &Site, _report: &mut Report) {}

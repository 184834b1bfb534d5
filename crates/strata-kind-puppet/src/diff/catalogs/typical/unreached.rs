//! Reports the changed lines that no typical host reaches, and says how a host could reach them.
//!
//! The *owner* of a line is the class or other definition around it. A *user* is a passage of code
//! that names an owner, such as `include web::tls`.

use std::sync::atomic::Ordering::Relaxed;

use hashbrown::HashSet;
use strata_puppet::Passage;
use strata_site::diff::{Differences, Gap, Ledger, Remainder, RemainderKind};

use super::lines::{ChangedCode, ChangedLine};
use super::{TypicalComparison, quoted};
use crate::diff::catalogs::lock;
use crate::diff::gaps;
use crate::diff::remainder::{self, WrittenFiles};

/// The most definitions between a line and the host that is tried for it.
const MAX_STEPS: usize = 3;

impl TypicalComparison<'_> {
    /// Runs the trials, and then reports the changed lines that are still not reached.
    pub(crate) fn add_remainders(&self, found: &mut Differences, ledger: &mut Ledger<'_>) {
        if let Some(groups) = &mut found.resources {
            lock(&self.old_errors).excuse(self.fleets.new, groups);
        }
        self.add_trials(found);
        for code in &self.changed_code {
            ledger.close_despite(code.identity, &[gaps::CODE, gaps::TEMPLATE, Gap::FILE]);
            if let Some(first_line) = code.first_unreached() {
                ledger.leave_open(code.identity, Gap::UNREACHED);
                found.remainders.push(self.unreached_lines(code, first_line));
            }
        }
    }

    /// Shows the hunks of a file that have a line which is not reached.
    fn unreached_lines(&self, code: &ChangedCode<'_>, first_line: &ChangedLine) -> Remainder {
        let hunks: HashSet<_> = code.unreached().map(|line| line.hunk).collect();
        let is_unreached = |hunk| hunks.contains(&hunk);
        let change =
            WrittenFiles::new(self.files).changed_lines(code.identity, code.shown, &is_unreached);
        let owner = quoted(code.owner_of(first_line));
        let way = self.describe_way_to(code, first_line);
        // A skipped sample may well reach the lines. They are then shown as plain text, not as unreached.
        let kind = if self.has_skipped.load(Relaxed) {
            RemainderKind::Text
        } else {
            RemainderKind::Unreached
        };
        let subject = format!("{owner} ({}:{}){way}", code.shown, first_line.number);
        remainder::new(kind, subject, vec![change])
    }

    /// Follows the users upward from the owner of a line, until it arrives at code that some host has.
    ///
    /// For a line of `web::tls`, that may be `include web::tls` in `web`, and then `include web` in `role::shop`.
    pub(super) fn chain_of_users<'s>(
        &'s self,
        code: &'s ChangedCode<'_>,
        line: &'s ChangedLine,
    ) -> Vec<&'s Passage> {
        let mut chain = Vec::new();
        let mut owner = code.owner_of(line);
        while chain.len() < MAX_STEPS && self.first_host(owner).is_none() {
            // Prefer a user that some host has.
            let users = self.uses(code.part).of(owner);
            let Some(user) = users.min_by_key(|user| self.first_host(&user.owner).is_none()) else {
                break;
            };
            owner = &user.owner;
            chain.push(user);
        }
        chain
    }

    /// Says how a line can be reached, as in ``, declared by `queue` if `$gpu` ``.
    fn describe_way_to(&self, code: &ChangedCode<'_>, line: &ChangedLine) -> String {
        let site_of_line = &self.fleets[line.side].parts[code.part].site;
        let mut way =
            line.condition(site_of_line).map_or_default(|condition| format!(", {condition}"));
        let owner = code.owner_of(line);
        // No code uses an owner such as `node default`.
        let can_be_used = !owner.contains(' ');
        if self.first_host(owner).is_none() && can_be_used {
            let is_class = self.site(code.part).code.class(owner).is_some();
            let verb = if is_class { "declared" } else { "used" };
            let user = self.chain_of_users(code, line).first().copied();
            way += &self.describe_user(code.part, user, verb);
        }
        way
    }

    /// Names a user and its condition, for the end of a message.
    pub(super) fn describe_user(&self, part: usize, user: Option<&Passage>, verb: &str) -> String {
        let Some(user) = user else {
            if self.uses(part).has_broken_manifest {
                return ", and only a manifest with an error may name it".to_owned();
            }
            return ", and no manifest names it".to_owned();
        };
        let condition = self.site(part).code.environment().condition_of(user).unwrap_or_default();
        let text = format!(", {verb} by {} {condition}", quoted(&user.owner));
        text.trim_end().to_owned()
    }
}

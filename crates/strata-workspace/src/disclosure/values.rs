//! Chooses the hosts' values that a hover lists, and hides the secrets among them.

use std::sync::Arc;

use strata_hiera::{Dialect, LookupKey};
use strata_puppet::follow::Share;
use strata_site::records::{MAY_BE_SECRET, SENSITIVE};
use strata_site::secrets::Names;
use strata_site::{AnyFleet, Row, State};
use strata_value::{Key, Value};

use super::Disclosure;

/// Each further row could cost the catalogs of its hosts.
const MAX_LINES: usize = 5;

/// What the hosts get for a key, a variable or a local.
#[derive(Default)]
pub enum ShownValues {
    /// The site has no values for it, or cannot be read.
    #[default]
    None,
    /// They need an evaluation, but the configuration has an error.
    InvalidCode,
    /// They need an evaluation of too many hosts.
    TooManyHosts,
    Rows(ShownRows),
}

/// The commonest results. If there are others, one line is left for counting those.
pub struct ShownRows {
    pub fleet: Arc<dyn AnyFleet>,
    /// Their secrets are marked.
    pub rows: Vec<Row>,
    /// What to say for a value that is marked as a whole.
    pub placeholder: &'static str,
    /// The dotted path, if these are the values of a member and not of the whole variable.
    pub member: Option<String>,
    /// Nothing has judged these.
    others: Vec<Row>,
}

impl Disclosure<'_> {
    /// Looks up a root key for the hosts that the open file may concern.
    pub fn values_of_key(&self, key: &str) -> ShownValues {
        let fleet = self.workspace.and_then(|it| it.fleet_around(self.open_file.as_ref()).ok());
        let Some(fleet) = fleet else { return ShownValues::None };
        let mut shown = ShownRows::of_key(fleet, key);
        self.hide_made_secrets(key, &mut shown);
        self.finish(key, shown)
    }

    pub(super) fn hide_made_secrets(&self, key: &str, shown: &mut ShownRows) {
        if shown.fleet.hide_made_secrets(key, &mut shown.rows, self.data_state()) {
            shown.placeholder = MAY_BE_SECRET;
        }
    }

    /// Applies the rules that hold for each kind of site.
    pub(super) fn finish(&self, key: &str, mut shown: ShownRows) -> ShownValues {
        let Some(workspace) = self.workspace else { return ShownValues::None };
        for row in &mut shown.rows {
            row.state = workspace.settings().secret_names().hidden_in(key, row);
        }
        // A half-typed token may take the value into a secret.
        if self.set_aside.iter().any(|it| it.may_look_up(key)) {
            shown.hide_on_guess(Share::Whole);
        }
        ShownValues::Rows(shown)
    }
}

impl ShownValues {
    /// Whether it hides a value, or a part of one.
    pub(super) fn has_secret(&self) -> bool {
        let Self::Rows(shown) = self else { return false };
        shown.rows.iter().filter_map(|row| row.state.value()).any(Value::contains_marks)
    }

    /// Hides each distinctive string that some hidden code has too.
    pub(super) fn hide_copies_of(&mut self, code: &str) {
        let Self::Rows(shown) = self else { return };
        let is_copy = |value: &Value| value.as_str().is_some_and(|it| code.contains(it));
        for row in &mut shown.rows {
            if row.state.value().is_some_and(is_copy) && row.hide_on_guess(Share::Part) {
                shown.placeholder = MAY_BE_SECRET;
            }
        }
    }

    /// Whether it hides all of the member at a path, for any host.
    pub(super) fn hides_member(&self, steps: &[&str]) -> bool {
        let Self::Rows(shown) = self else { return false };
        let hides = |mut value: &Value| {
            for step in steps {
                if !value.marks().is_empty() {
                    break;
                }
                let Some(member) = value.as_map().and_then(|it| it.get(Key::new(step))) else {
                    return false;
                };
                value = member;
            }
            !value.marks().is_empty()
        };
        shown.rows.iter().filter_map(|row| row.state.value()).any(hides)
    }
}

impl ShownRows {
    /// Returns the number of hosts for each result that is left out.
    pub fn left_out(&self) -> impl ExactSizeIterator<Item = usize> {
        self.others.iter().map(|row| row.hosts.len())
    }

    pub(super) fn new(fleet: Arc<dyn AnyFleet>, mut rows: Vec<Row>) -> Self {
        let kept = if rows.len() > MAX_LINES { MAX_LINES - 1 } else { rows.len() };
        let others = rows.split_off(kept);
        Self { fleet, rows, placeholder: SENSITIVE, member: None, others }
    }

    pub(super) fn of_key(fleet: Arc<dyn AnyFleet>, key: &str) -> Self {
        let root = LookupKey::root_only(key);
        let merge = fleet.hiera().and_then(|it| it.merging_call(&root)?.merge);
        let rows = fleet.rows(&root, merge.as_ref(), None).unwrap_or_default();
        Self::new(fleet, rows)
    }

    /// Looks up a part of a variable. Returns `None` if no host has that.
    pub(super) fn of_member(
        fleet: &Arc<dyn AnyFleet>,
        name: &str,
        steps: &[&str],
        names: &Names,
    ) -> Option<Self> {
        if steps.iter().any(|step| step.contains(['.', '"', '\''])) {
            return None;
        }
        let member = format!("{name}.{}", steps.join("."));
        let key = LookupKey::parse(&member, Dialect::default()).ok()?;
        let rows = fleet.rows(&key, None, None).ok()?;
        rows.iter().find(|row| row.state.value().is_some())?;
        let mut shown = Self { member: Some(member), ..Self::new(Arc::clone(fleet), rows) };
        // The name beside a `value` is not in the result.
        if steps.iter().any(|step| names.is_secret(step) || *step == "value") {
            shown.hide_on_guess(Share::Whole);
        }
        Some(shown)
    }

    pub(super) fn hide_unfamiliar(&mut self) {
        for row in &mut self.rows {
            if row.hide_unless_familiar() {
                self.placeholder = MAY_BE_SECRET;
            }
        }
    }

    pub(super) fn hide_all(&mut self) {
        self.rows.iter_mut().for_each(Row::hide);
    }

    /// Hides each value that may be a secret if so much of it goes into one.
    pub(super) fn hide_on_guess(&mut self, share: Share) {
        for row in &mut self.rows {
            if row.hide_on_guess(share) {
                self.placeholder = MAY_BE_SECRET;
            }
        }
    }

    /// Says how much of a value may be a secret. A default may be the same value.
    pub(super) fn hidden_share(&self) -> Share {
        let of_row = |row: &Row| match &row.state {
            State::Value(value) if !value.marks().is_empty() => Share::Whole,
            State::Failed(_) => Share::Part,
            _ => Share::None,
        };
        self.rows.iter().chain(&self.others).map(of_row).max().unwrap_or_default()
    }
}

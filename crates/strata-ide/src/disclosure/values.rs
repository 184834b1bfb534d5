//! Chooses the hosts' values that a hover lists, and hides the secrets among them.

use std::path::Path;
use std::sync::Arc;

use strata_hiera::{Dialect, LookupKey};
use strata_kind_puppet::Fleet;
use strata_repository::real;
use strata_site::{AnyFile, AnyFleet, Row, State};
use strata_value::{Key, Value};

use super::Disclosure;

/// A hover is for a glance.
const MAX_LINES: usize = 5;

/// What the hosts get for a key, a variable or a local.
#[derive(Default)]
pub(crate) enum ShownValues {
    /// The site has no values for it, or cannot be read.
    #[default]
    None,
    /// They need an evaluation, but the configuration has an error.
    InvalidCode,
    /// They need an evaluation of too many hosts.
    TooManyHosts,
    Rows(ShownRows),
}

/// The commonest results, above all for the hosts that read the open file. If there are others, one line is left for counting those.
pub(crate) struct ShownRows {
    pub fleet: Arc<dyn AnyFleet>,
    /// Their secrets are marked.
    pub rows: Vec<Row>,
    /// The dotted path, if these are the values of a member and not of the whole variable.
    pub member: Option<String>,
    /// Nothing has judged these.
    others: Vec<Row>,
    /// Only the first [`MAX_LINES`] are judged.
    written: Vec<Row>,
}

impl Disclosure<'_> {
    /// Looks up a root key for the hosts that the open file may concern.
    pub(crate) fn values_of_key(&self, key: &str) -> ShownValues {
        self.values_of_member(key, &[])
    }

    /// Like [`Self::values_of_key`], for the value at a path in it. If no host has that, it is the whole key.
    pub(crate) fn values_of_member(&self, key: &str, members: &[&str]) -> ShownValues {
        let fleet = self.workspace.and_then(|it| it.fleet_around(self.open_file.as_ref()).ok());
        fleet.map_or(ShownValues::None, |fleet| self.look_up(fleet, key, members))
    }

    /// With `members`, the values are those at that path, if the hosts have any.
    pub(super) fn look_up(
        &self,
        fleet: Arc<dyn AnyFleet>,
        key: &str,
        members: &[&str],
    ) -> ShownValues {
        let root = LookupKey::root_only(key);
        let merge = fleet.merging_call(&root).and_then(|call| call.merge);
        let whole = fleet.rows(&root, merge.as_ref(), None).unwrap_or_default();
        let whole = self.without_guesses(key, self.readers_first(&*fleet, whole));
        let Some((member, mut rows)) = rows_of_member(&*fleet, key, members) else {
            let mut shown = ShownRows::new(fleet, whole);
            if shown.rows.iter().any(|row| row.state == State::Unknown) {
                let written =
                    shown.fleet.downcast::<Fleet>().map_or_default(|it| it.written_rows(key));
                shown.written = self.without_guesses(key, written);
            }
            return ShownValues::Rows(shown);
        };
        // A guess may rest on the other members, as in `{name: TOKEN, value: orchid}`.
        if whole.iter().filter_map(|row| row.state.value()).any(|it| hides_member(it, members)) {
            rows.iter_mut().for_each(Row::hide);
        }
        let rows = self.without_guesses(&member, self.readers_first(&*fleet, rows));
        ShownValues::Rows(ShownRows { member: Some(member), ..ShownRows::new(fleet, rows) })
    }

    /// Finds the open file among the data of a fleet.
    pub(crate) fn file_in<'f>(&self, fleet: &'f dyn AnyFleet) -> Option<Box<dyn AnyFile + 'f>> {
        if let Some(hiera) = fleet.downcast::<Fleet>() {
            return fleet.file(hiera.paths_of(&self.open_file).first()?);
        }
        let open = Path::new(&self.open_file);
        let is_it = |name: &&str| {
            Path::new(name).file_name() == open.file_name() && real(name) == real(open)
        };
        fleet.file(fleet.files().into_iter().find(is_it)?)
    }

    /// If some rows are left out, these must not be those of the hosts that the user asks about.
    fn readers_first(&self, fleet: &dyn AnyFleet, mut rows: Vec<Row>) -> Vec<Row> {
        if rows.len() > MAX_LINES {
            let readers = self.file_in(fleet).map_or_default(|it| it.readers());
            rows.sort_by_cached_key(|row| {
                row.hosts.iter().all(|host| readers.binary_search(host).is_err())
            });
        }
        rows
    }

    pub(super) fn without_guesses(&self, key: &str, mut rows: Vec<Row>) -> Vec<Row> {
        // A half-typed token may take the value into a declared secret.
        let may_be_copied = self.set_aside.iter().any(|it| it.may_look_up(key));
        for row in rows.iter_mut().take(MAX_LINES) {
            row.state = strata_site::secrets::hidden_in_row(self.judge(), key, row);
            if may_be_copied {
                row.hide();
            }
        }
        rows
    }
}

/// Also returns the dotted key. Returns `None` if no host has that.
fn rows_of_member(fleet: &dyn AnyFleet, name: &str, steps: &[&str]) -> Option<(String, Vec<Row>)> {
    if steps.is_empty() || steps.iter().any(|step| step.contains(['.', '"', '\''])) {
        return None;
    }
    let member = format!("{name}.{}", steps.join("."));
    let rows = fleet.rows(&LookupKey::parse(&member, Dialect::default()).ok()?, None, None).ok()?;
    rows.iter().any(|row| row.state.value().is_some()).then_some((member, rows))
}

/// Whether a value hides all of the member at a path.
fn hides_member(value: &Value, steps: &[&str]) -> bool {
    match (steps, value.as_map()) {
        ([step, rest @ ..], Some(map)) => {
            map.get(Key::new(step)).is_some_and(|it| hides_member(it, rest))
        }
        _ => !value.marks().is_empty(),
    }
}

impl ShownValues {
    /// Whether it hides a value, or a part of one.
    pub(super) fn has_secret(&self) -> bool {
        let Self::Rows(shown) = self else { return false };
        let rows = shown.rows.iter().chain(shown.written());
        rows.filter_map(|row| row.state.value()).any(Value::contains_marks)
    }
}

impl ShownRows {
    /// Returns the number of hosts for each result that is left out.
    pub(crate) fn left_out(&self) -> impl ExactSizeIterator<Item = usize> {
        self.others.iter().map(|row| row.hosts.len())
    }

    /// If a result is unknown, lists the commonest values in the files. These rows have no hosts.
    pub(crate) fn written(&self) -> &[Row] {
        &self.written[..kept_of(&self.written)]
    }

    /// Counts the written values that are left out.
    pub(crate) fn more_written(&self) -> usize {
        self.written.len() - kept_of(&self.written)
    }

    pub(super) fn new(fleet: Arc<dyn AnyFleet>, mut rows: Vec<Row>) -> Self {
        let others = rows.split_off(kept_of(&rows));
        Self { fleet, rows, member: None, others, written: Vec::new() }
    }
}

const fn kept_of(rows: &[Row]) -> usize {
    if rows.len() > MAX_LINES { MAX_LINES - 1 } else { rows.len() }
}

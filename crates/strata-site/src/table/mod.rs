//! [`ValueTable`]: the values that differ between hosts, with a row for each path.
//!
//! ```text
//!             live            staging, test
//! db.host     "db.internal"   "localhost"
//! features    ["search"]      –
//! ```
//!
//! Each root key is looked up once for each group of hosts that get it for the same reasons. `rows` then
//! walks the values of all groups side by side. A row stores its distinct results with their hosts, and not a
//! cell for each host, so the table stays small for thousands of them.

mod csv;
mod families;
mod rows;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};

use hashbrown::{HashMap, HashSet};
use strata_diagnostics::Diagnostics;
use strata_lookup::LookupKey;
use strata_value::opaque::AFTER_APPLY;
use strata_value::{Key, Value};

use crate::AnyFleet;
use crate::fleet::asked::Merging;
use crate::model::hosts::{gather, numbered, numbered_by_sets};
use crate::model::records::{self, Field};
use crate::model::{Cause, Doubt, HostAnswer, HostId, Location, State, parallel};
use crate::secrets::filter::Filter;
use crate::secrets::{PublishingFilter, Secrets};
pub use families::HostFamilies;
use rows::{HostGroup, KeyRows};

/// Says which values a table has, and who reads it.
#[derive(Clone, Copy, Default)]
pub struct TableOptions<'o> {
    /// The paths to compare, with all below them. Without any, it has all keys.
    pub paths: &'o [LookupKey],
    /// The merge that replaces that of the data.
    pub merge: Option<&'o Value>,
    /// Whether each key gets the merge of the code that reads it.
    pub follows_code: bool,
    /// Whether sensitive values are shown. Encrypted ones never are.
    pub reveals: bool,
    /// For a table that is published, the names that suggest a secret.
    pub guesses: Option<&'o Secrets>,
}

/// The values that differ between some hosts. It shows no secret: each is replaced with a marked null.
#[derive(Debug)]
pub struct ValueTable {
    /// The hosts, in ascending order.
    pub hosts: Vec<HostId>,
    /// The hosts that agree in all rows, ordered by the first of each.
    pub columns: Vec<Vec<HostId>>,
    /// The number of values that were compared.
    pub value_count: usize,
    /// The values that differ, and then those that are unknown for all hosts.
    pub rows: Vec<TableRow>,
}

/// The results of all hosts at one path.
#[derive(Debug)]
pub struct TableRow {
    /// The path, as all commands read it.
    pub path: String,
    /// Whether hosts get different results. Otherwise they all fail, or have the same unknown value.
    pub differs: bool,
    /// The distinct results, most hosts first.
    pub cells: Vec<TableCell>,
}

/// One result at a path, with the hosts that get it.
#[derive(Debug)]
pub struct TableCell {
    /// The hosts, in ascending order.
    pub hosts: Arc<[HostId]>,
    /// Their result.
    pub state: State,
    /// Whether the value comes from a base, a default, or a file that several hosts read.
    pub is_inherited: bool,
    /// Whether a part of the value is only known after Terraform has applied it.
    pub has_unknown_part: bool,
    /// Whether the value is only a stand-in for the real one, such as a template that Strata cannot evaluate.
    pub is_in_doubt: bool,
    /// Where the value is written, for any of the hosts.
    pub locations: BTreeSet<Location>,
    /// The unknown variables that may give a host another result, such as the facts of a sample.
    pub depends_on: BTreeSet<String>,
}

/// The work that all keys share.
struct TableBuilder<'b> {
    fleet: &'b dyn AnyFleet,
    options: TableOptions<'b>,
    tables: &'b [Vec<HostId>],
    /// For each host of the fleet, the position of its table.
    table_of: Vec<Option<usize>>,
    /// See [`tables_by_key`].
    tables_by_key: Option<HashMap<Key, Vec<usize>>>,
    /// For each table, the files that exactly one of its hosts reads, except for a base. Values from other files are inherited.
    own_files: Vec<HashSet<&'b str>>,
    filter: Option<Filter<'b>>,
    /// The hosts of all cells. Most sets occur in many rows, and are stored once.
    host_sets: Mutex<HashSet<Arc<[HostId]>>>,
}

impl ValueTable {
    /// Makes a table for each set of hosts. No host may be in two, and each set must be in ascending order.
    ///
    /// Only an invalid merge is an error.
    pub fn of_hosts(
        fleet: &dyn AnyFleet,
        host_sets: &[Vec<HostId>],
        options: TableOptions<'_>,
    ) -> Result<Vec<Self>, Diagnostics> {
        let mut filter = options.guesses.map(|judge| PublishingFilter::new(Some(judge)));
        if let Some(filter) = &mut filter {
            fleet.add_secrets(filter);
        }
        let mut table_of = vec![None; fleet.hosts().len()];
        for (position, hosts) in host_sets.iter().enumerate() {
            for host in hosts {
                table_of[*host as usize] = Some(position);
            }
        }
        let builder = TableBuilder {
            fleet,
            options,
            tables: host_sets,
            tables_by_key: tables_by_key(fleet, host_sets),
            own_files: own_files(fleet, &table_of, host_sets.len()),
            table_of,
            filter: filter.as_ref().map(PublishingFilter::filter),
            host_sets: Mutex::default(),
        };
        builder.build()
    }

    /// Counts the rows that [differ](TableRow::differs).
    pub(crate) fn differing_count(&self) -> usize {
        self.rows.iter().filter(|row| row.differs).count()
    }

    /// Says for example "3 of 5 values differ between 3 environments".
    pub fn summary(&self, noun: &str) -> String {
        let values = strata_diagnostics::count(self.value_count, "value");
        let hosts = strata_diagnostics::count(self.hosts.len(), noun);
        let differing = self.differing_count();
        let summary = match differing {
            _ if self.hosts.len() == 1 => format!("{hosts} has {values}, and none to compare with"),
            0 if self.value_count == 1 => format!("0 of {values} differs between {hosts}"),
            0 => format!("0 of {values} differ between {hosts}"),
            1 => format!("1 of {values} differs between {hosts}"),
            _ => format!("{differing} of {values} differ between {hosts}"),
        };
        match self.rows.len() - differing {
            0 => summary,
            1 => format!("{summary}; 1 is unknown"),
            unknown => format!("{summary}; {unknown} are unknown"),
        }
    }

    /// Returns the cell of each column in one of its rows.
    pub fn cells_by_column<'t>(&self, row: &'t TableRow) -> Vec<&'t TableCell> {
        // The first cell has most hosts, so only the others need a search.
        let mut cells = vec![&row.cells[0]; self.columns.len()];
        for cell in &row.cells[1..] {
            for host in cell.hosts.iter() {
                if let Ok(column) = self.columns.binary_search_by_key(host, |hosts| hosts[0]) {
                    cells[column] = cell;
                }
            }
        }
        cells
    }
}

impl TableCell {
    /// Returns its fields for JSON, except for the hosts.
    pub fn fields(&self) -> Vec<Field> {
        let mut fields = records::state(&self.state);
        if self.state.value().is_some() {
            fields.push(("inherited", Value::bool(self.is_inherited)));
        }
        if self.has_unknown_part || self.is_in_doubt && self.state != State::Unknown {
            fields.push(("unknown", Value::bool(true)));
        }
        fields.push(("locations", records::locations(&self.locations)));
        fields.extend(records::depends_on(&self.depends_on));
        fields
    }
}

/// For plain settings, lists the tables that have each root key. Charts share few of their keys.
///
/// Returns `None` if that is not known, or if no table is small enough to gain from it.
fn tables_by_key(fleet: &dyn AnyFleet, tables: &[Vec<HostId>]) -> Option<HashMap<Key, Vec<usize>>> {
    let has_small_table = tables.iter().any(|hosts| are_few(hosts.len(), fleet.hosts().len()));
    if !has_small_table {
        return None;
    }
    let mut by_key: HashMap<Key, Vec<usize>> = HashMap::new();
    for (position, hosts) in tables.iter().enumerate() {
        for &host in hosts {
            for key in fleet.free_keys_of(host)? {
                let positions = by_key.entry(key).or_default();
                if positions.last() != Some(&position) {
                    positions.push(position);
                }
            }
        }
    }
    Some(by_key)
}

/// Whether asking some hosts one by one is quicker than grouping all of them.
const fn are_few(hosts: usize, all: usize) -> bool {
    hosts * 4 <= all
}

impl TableBuilder<'_> {
    fn build(&self) -> Result<Vec<ValueTable>, Diagnostics> {
        let mut tables = Vec::new();
        for hosts in self.tables {
            let hosts = hosts.clone();
            tables.push(ValueTable {
                hosts,
                columns: Vec::new(),
                value_count: 0,
                rows: Vec::new(),
            });
        }
        for of_key in parallel::map(&self.keys(), |(path, key)| self.rows_of(path, key)) {
            for (position, KeyRows { value_count, rows }) in of_key? {
                tables[position].value_count += value_count;
                tables[position].rows.extend(rows);
            }
        }

        let host_sets = self.host_sets.lock().unwrap_or_else(PoisonError::into_inner);
        let column_of = numbered_by_sets(self.table_of.len(), host_sets.iter().map(|set| &**set));
        for table in &mut tables {
            // `column_of` numbers the hosts of all tables. Renumber those of this one, or `gather` would make room for the gaps.
            let columns = numbered(table.hosts.iter().map(|host| column_of[*host as usize]));
            table.columns = gather(&table.hosts, &columns);
            table.rows.sort_by_key(|row| !row.differs);
        }
        Ok(tables)
    }

    /// Lists the keys to look up, each with the path to print for it.
    fn keys(&self) -> Vec<(String, LookupKey)> {
        let mut keys = Vec::new();
        if self.options.paths.is_empty() {
            for root in self.fleet.keys() {
                keys.push((self.fleet.path_of_key(root), LookupKey::root_only(root)));
            }
            if let Some(prefix) = self.fleet.about().variable_prefix {
                // List the variables of stacks first, because they cause the other differences.
                keys.sort_by_key(|(path, _)| !path.starts_with(prefix));
            }
        }
        for key in self.options.paths {
            // A path inside another one would repeat its rows.
            let is_inside = |outer: &LookupKey| {
                let rest = key.as_str().strip_prefix(outer.as_str());
                rest.is_some_and(|rest| rest.starts_with(['.', '[']))
            };
            let is_known = keys.iter().any(|(path, _)| path == key.as_str());
            if !is_known && !self.options.paths.iter().any(is_inside) {
                keys.push((key.as_str().to_owned(), key.clone()));
            }
        }
        keys
    }

    /// Returns the rows of one key, with the position of their table.
    fn rows_of(&self, path: &str, key: &LookupKey) -> Result<Vec<(usize, KeyRows)>, Diagnostics> {
        let merging =
            if self.options.follows_code { Merging::OfCode } else { self.options.merge.into() };
        let question = self.fleet.ask(key, merging)?;
        let mut groups_by_table: Vec<Vec<HostGroup>> = Vec::new();
        groups_by_table.resize_with(self.tables.len(), Vec::new);
        for hosts in self.few_hosts_with(key).unwrap_or_else(|| question.groups()) {
            for (position, hosts) in self.by_table(hosts) {
                // Any host of a group stands for all of them.
                let HostAnswer { mut state, doubts } = question.answer(hosts[0]);
                if doubts.iter().any(|doubt| matches!(doubt.cause, Cause::Computed)) {
                    state = State::Value(Value::string(format!("{AFTER_APPLY})")));
                }
                if let Some(filter) = &self.filter {
                    state = filter.marked_at(path, &state);
                }
                let depends_on = Doubt::subjects(&doubts);
                groups_by_table[position].push(HostGroup { hosts, state, depends_on });
            }
        }

        let mut all = Vec::new();
        for (position, groups) in groups_by_table.iter().enumerate() {
            if groups.iter().any(|group| group.state != State::Missing) {
                all.push((position, rows::of_key(self, position, path, groups)));
            }
        }
        Ok(all)
    }

    /// If the tables with a root key have few of all hosts, returns each of those hosts as a group of its own.
    fn few_hosts_with(&self, key: &LookupKey) -> Option<Vec<Vec<HostId>>> {
        if !self.options.paths.is_empty() {
            return None;
        }
        let mut groups = Vec::new();
        for &position in self.tables_by_key.as_ref()?.get(&key.root()).into_iter().flatten() {
            groups.extend(self.tables[position].iter().map(|&host| vec![host]));
        }
        are_few(groups.len(), self.table_of.len()).then_some(groups)
    }

    /// Divides hosts by their tables, and drops those without one.
    fn by_table(&self, hosts: Vec<HostId>) -> Vec<(usize, Vec<HostId>)> {
        if self.tables.first().is_some_and(|first| first.len() == self.table_of.len()) {
            return vec![(0, hosts)];
        }
        let mut by_table = BTreeMap::<usize, Vec<HostId>>::new();
        for host in hosts {
            if let Some(position) = self.table_of[host as usize] {
                by_table.entry(position).or_default().push(host);
            }
        }
        by_table.into_iter().collect()
    }

    /// Returns the stored copy of a set of hosts.
    fn shared(&self, hosts: &[HostId]) -> Arc<[HostId]> {
        let mut sets = self.host_sets.lock().unwrap_or_else(PoisonError::into_inner);
        Arc::clone(sets.get_or_insert_with(hosts, |hosts| hosts.into()))
    }
}

fn own_files<'f>(
    fleet: &'f dyn AnyFleet,
    table_of: &[Option<usize>],
    table_count: usize,
) -> Vec<HashSet<&'f str>> {
    let mut own_files = vec![HashSet::new(); table_count];
    for path in fleet.files() {
        let Some(file) = fleet.file(path) else { continue };
        if fleet.is_base(path) {
            continue;
        }
        let mut reader_counts = BTreeMap::<usize, usize>::new();
        for table in file.readers().into_iter().filter_map(|host| table_of[host as usize]) {
            *reader_counts.entry(table).or_default() += 1;
        }
        for (table, count) in reader_counts {
            if count == 1 {
                own_files[table].insert(path);
            }
        }
    }
    own_files
}

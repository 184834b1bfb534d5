//! Names hosts, and groups them.
//!
//! Hosts that agree on the variables of a question share its answer. To find them, each variable gets a
//! *column*, in which equal values have equal numbers:
//!
//! | host | `role` | column | `zone` | column | group |
//! | --- | --- | --- | --- | --- | --- |
//! | web1 | web | 0 | fra | 0 | 0 |
//! | web2 | web | 0 | ams | 1 | 1 |
//! | db1 | db | 1 | fra | 0 | 2 |
//! | web3 | web | 0 | fra | 0 | 0 |
//!
//! A column is made once. After that, [`by_columns`] groups hosts by numbers, and reads no fact.

use std::hash::Hash;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};

use hashbrown::HashMap;

/// The position of a host in its fleet.
pub type HostId = u32;

/// For each host, a number that stands for a value, such as that of a variable.
pub type Column = Arc<[u32]>;

/// The hint for a variable that no host has.
pub const SET_VARIABLE: &str =
    "pass a node classifier's output with `--classified`, or the variable with `--scope`";

/// The end of the name of a sample that could be taken for a real host.
pub const SUFFIX: &str = " (sample)";

/// Shortens `::role` and `facts.role` to `role`.
pub fn short_name(variable: &str) -> &str {
    let name = variable.trim_start_matches("::");
    name.strip_prefix("facts.").unwrap_or(name)
}

/// Returns a host's name without the mark of a sample.
pub fn host_label(name: &str) -> &str {
    name.strip_suffix(SUFFIX).unwrap_or(name)
}

/// Says which hosts a message is about, as in "this affects 2 hosts (web1, web2)".
///
/// `host_count` is the number of all hosts. Returns `None` without hosts, or if one of the first few has no name.
pub fn affected<'n>(
    hosts: &[HostId],
    host_count: usize,
    noun: &str,
    name: impl Fn(HostId) -> Option<&'n str>,
) -> Option<String> {
    const SHOWN: usize = 3;
    let names = hosts.iter().take(SHOWN).map(|host| name(*host));
    let names = names.collect::<Option<Vec<_>>>()?.join(", ");
    let subject = match hosts.len() {
        0 => return None,
        1 => names,
        count if count == host_count => format!("all {count} {noun}s"),
        count if count > SHOWN => format!("{count} {noun}s ({names}, …)"),
        count => format!("{count} {noun}s ({names})"),
    };
    Some(format!("this affects {subject}"))
}

/// Splits hosts into groups that agree on all columns.
///
/// Each column refines the groups so far: groups `0 0 1 1` and a column `7 8 7 7` give `0 1 2 2`.
pub fn by_columns(hosts: &[HostId], columns: impl IntoIterator<Item = Column>) -> Vec<Vec<HostId>> {
    let mut groups = vec![0; hosts.len()];
    for column in columns {
        // Two hosts stay together if they were, and this column agrees too.
        let pairs = groups.iter().zip(hosts).map(|(group, host)| (*group, column[*host as usize]));
        groups = numbered(pairs);
    }
    gather(hosts, &groups)
}

/// Gives hosts equal numbers if each of the sets contains all of them or none.
///
/// All hosts start in one group. Each set moves its members out of their groups, into one new group
/// for each old one. So the work is the size of the sets, however many groups there are:
///
/// ```text
/// host           a  b  c  d
/// at first       0  0  0  0
/// after {a, b}   1  1  0  0
/// after {b, c}   1  2  3  0
/// ```
pub fn numbered_by_sets<'s>(
    host_count: usize,
    sets: impl Iterator<Item = &'s [HostId]>,
) -> Vec<u32> {
    let mut groups = vec![0; host_count];
    // For each group, the latest group that was split off from it.
    let mut split_off = vec![0];
    for set in sets {
        let first_new = split_off.len() as u32;
        for host in set {
            let old = groups[*host as usize] as usize;
            // Is this the set's first member in that group?
            if split_off[old] < first_new {
                split_off[old] = split_off.len() as u32;
                split_off.push(0);
            }
            groups[*host as usize] = split_off[old];
        }
    }
    groups
}

/// Gives equal items equal numbers, counting from zero.
pub fn numbered<T: Hash + Eq>(items: impl Iterator<Item = T>) -> Vec<u32> {
    numbered_in(&mut HashMap::new(), items)
}

/// Like [`numbered`], but continues from the `numbers` that earlier items got.
pub fn numbered_in<T: Hash + Eq>(
    numbers: &mut HashMap<T, u32>,
    items: impl IntoIterator<Item = T>,
) -> Vec<u32> {
    let number_of = |item| {
        let unused_number = numbers.len() as u32;
        *numbers.entry(item).or_insert(unused_number)
    };
    items.into_iter().map(number_of).collect()
}

/// Collects the hosts of each group, and orders the groups by their first host.
///
/// `groups` has the number of the group for each of `hosts`.
pub fn gather(hosts: &[HostId], groups: &[u32]) -> Vec<Vec<HostId>> {
    let group_count = groups.iter().max().map_or(0, |last| *last as usize + 1);
    let mut gathered = vec![Vec::new(); group_count];
    // Neighbours are often in the same group, so they are copied together.
    let mut start = 0;
    for run in groups.chunk_by(PartialEq::eq) {
        gathered[run[0] as usize].extend_from_slice(&hosts[start..start + run.len()]);
        start += run.len();
    }
    gathered.retain(|hosts| !hosts.is_empty());
    gathered.sort_unstable_by_key(|hosts| hosts[0]);
    gathered
}

/// A cache of columns that threads share.
#[derive(Default)]
pub struct Columns(Mutex<HashMap<String, Arc<OnceLock<Column>>>>);

impl Columns {
    /// Returns the column of this name. On first use, it numbers the hosts' values.
    pub fn get<I: Iterator<Item: Hash + Eq>>(
        &self,
        name: &str,
        values: impl FnOnce() -> I,
    ) -> Column {
        let mut columns = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let cell = Arc::clone(columns.entry_ref(name).or_default());
        // Other columns must not wait while this one is filled.
        drop(columns);
        Arc::clone(cell.get_or_init(|| numbered(values()).into()))
    }
}

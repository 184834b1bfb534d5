//! Writes the JSON form of a diff. It writes group by group, because the lists of hosts can be large.
//!
//! A *group* is a list of changes, with the hosts that all of them reach.

use std::io::{self, Write};

use strata_site::diff::{Change, Diff, Group, Kind, Role};
use strata_site::records::{self, json, list, number, record};
use strata_value::Value;

use super::{FormatOptions, PrintableDiff};

/// Says which changes of a group to write. Files that are assembled from fragments have a field of their own.
#[derive(Clone, Copy)]
enum Selection {
    Ordinary,
    Assembled,
}

impl Selection {
    fn includes(self, change: &Change) -> bool {
        match self {
            Self::Ordinary => change.edit.role != Role::Assembled,
            Self::Assembled => change.edit.role == Role::Assembled,
        }
    }

    fn has_some_of(self, group: &Group) -> bool {
        group.changes.iter().any(|change| self.includes(change))
    }
}

/// Writes one object for the first site. It has the `further` sites of the repository as fields.
pub(super) fn write(
    changes: &PrintableDiff<'_>,
    further: &[PrintableDiff<'_>],
    options: FormatOptions,
    out: &mut dyn Write,
) -> io::Result<()> {
    write!(out, "{{")?;
    write_summary(changes, out)?;
    if !further.is_empty() {
        write_sites(changes, further, FormatOptions { repeats_resources: false, ..options }, out)?;
    }
    if options.stat {
        write_counts(&changes.diff, options, out)?;
    } else {
        write_changes(changes, options, out)?;
    }
    write!(out, "}}")
}

/// Writes the numbers of hosts, and all that was not compared. Each field ends with a comma.
fn write_summary(changes: &PrintableDiff<'_>, out: &mut dyn Write) -> io::Result<()> {
    let diff = &*changes.diff;
    let Diff { hosts, changed, unknown, .. } = diff;
    let unknown = json(&list(unknown.iter().map(Value::string)));
    write!(out, r#""hosts":{hosts},"changed":{changed},"unknown":{unknown},"#)?;
    let fields = [records::omissions(diff), records::of_samples(diff, changes.names)].concat();
    for (name, value) in fields {
        write!(out, r#""{name}":{},"#, json(&value))?;
    }
    if diff.has_catalogs || diff.has_samples {
        write!(out, r#""may_change":{},"#, diff.may_change)?;
    }
    Ok(())
}

/// Writes the field `sites`, which has the result of every site. Each field ends with a comma.
///
/// Before it, the first further site of each kind without facts gets a field with the name of that kind.
/// Those fields are released, so scripts may read them.
fn write_sites(
    first: &PrintableDiff<'_>,
    further: &[PrintableDiff<'_>],
    options: FormatOptions,
    out: &mut dyn Write,
) -> io::Result<()> {
    let mut entries = Vec::new();
    let mut kinds_with_field = Vec::new();
    for changes in std::iter::once(first).chain(further) {
        let Some(site) = changes.site else { continue };
        let mut result = Vec::new();
        write(changes, &[], options, &mut result)?;
        let result = String::from_utf8_lossy(&result);
        let kind = site.kind;
        let is_further = !entries.is_empty();
        if is_further && !site.about.has_facts && !kinds_with_field.contains(&kind) {
            write!(out, r#""{kind}":{result},"#)?;
            kinds_with_field.push(kind);
        }
        let directory = json(&site.label.as_ref().map_or(Value::NULL, Value::string));
        entries.push(format!(r#"{{"kind":"{kind}","directory":{directory},"result":{result}}}"#));
    }
    write!(out, r#""sites":[{}],"#, entries.join(","))
}

/// Writes the last fields for `--stat`: how many hosts each resource and each key changes for.
fn write_counts(diff: &Diff, options: FormatOptions, out: &mut dyn Write) -> io::Result<()> {
    if diff.has_catalogs {
        write!(out, r#""changed_resources":{},"#, counts(diff.by_resource()))?;
    }
    let mut keys = diff.by_key();
    if options.repeats_resources {
        keys.extend(diff.by_resource());
    }
    write!(out, r#""keys":{}"#, counts(keys))
}

fn counts(rows: Vec<(&str, Kind, usize)>) -> String {
    let records = rows.into_iter().map(|(key, kind, hosts)| {
        record([
            ("key", Value::string(key)),
            ("change", records::kind(kind)),
            ("hosts", number(hosts)),
        ])
    });
    json(&list(records))
}

/// Writes the last fields: the groups of changed keys, and of changed resources.
fn write_changes(
    changes: &PrintableDiff<'_>,
    options: FormatOptions,
    out: &mut dyn Write,
) -> io::Result<()> {
    let diff = &*changes.diff;
    let names: Vec<_> = changes.names.iter().map(|name| json(&Value::string(*name))).collect();
    let repeated = if options.repeats_resources { &diff.resources[..] } else { &[] };
    write_groups("groups", diff.groups.iter().chain(repeated), Selection::Ordinary, &names, out)?;
    if !diff.has_catalogs {
        return Ok(());
    }
    write!(out, ",")?;
    write_groups("resources", &diff.resources, Selection::Ordinary, &names, out)?;
    write!(out, ",")?;
    write_groups("no_effect", &diff.no_effect, Selection::Ordinary, &names, out)?;
    if diff.resources.iter().any(|group| Selection::Assembled.has_some_of(group)) {
        write!(out, ",")?;
        write_groups("assembled", &diff.resources, Selection::Assembled, &names, out)?;
    }
    Ok(())
}

/// Writes a field with the groups that have selected changes. `json_names` has the name of each host, as JSON.
fn write_groups<'g>(
    field: &str,
    groups: impl IntoIterator<Item = &'g Group>,
    selection: Selection,
    json_names: &[String],
    out: &mut dyn Write,
) -> io::Result<()> {
    write!(out, r#""{field}":["#)?;
    let mut separator = "";
    for group in groups {
        if selection.has_some_of(group) {
            write!(out, "{separator}")?;
            write_group(group, selection, json_names, out)?;
            separator = ",";
        }
    }
    write!(out, "]")
}

fn write_group(
    group: &Group,
    selection: Selection,
    json_names: &[String],
    out: &mut dyn Write,
) -> io::Result<()> {
    let hosts: Vec<_> =
        group.hosts.iter().map(|host| json_names[*host as usize].as_str()).collect();
    write!(out, r#"{{"hosts":[{}],"#, hosts.join(","))?;
    if group.changes.iter().any(|change| change.edit.is_of_resource()) {
        write!(out, r#""certain":{},"#, group.is_certain())?;
    }
    // The first change says what the whole group assumes.
    if let Some((name, value)) = records::assumes(&group.changes[0].assumes) {
        write!(out, r#""{name}":{},"#, json(&value))?;
    }
    let selected = group.changes.iter().filter(|change| selection.includes(change));
    let changes = json(&list(selected.map(records::change).map(record)));
    write!(out, r#""changes":{changes}}}"#)
}

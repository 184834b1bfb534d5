//! Writes the JSON form of a diff. It writes group by group, because the lists of hosts can be large.
//!
//! A *group* is a list of changes, with the hosts that all of them reach.

use std::io::{self, Write};

use strata_site::diff::{Change, Diff, Group, Kind, Role};
use strata_site::records::{self, Field, json, list, number, record};
use strata_value::Value;
use strata_workspace::JoinedFields;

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

/// Writes one object for all diffs. Counts are sums, and each object in a list names its site.
pub(super) fn write(
    diffs: &[PrintableDiff<'_>],
    options: FormatOptions,
    out: &mut dyn Write,
) -> io::Result<()> {
    let mut fields = JoinedFields::default();
    for diff in diffs {
        fields.add(diff.site.map(|site| &site.0), summary(diff));
        if options.stat {
            fields.add(diff.site.map(|site| &site.0), counts(&diff.diff));
        }
    }
    let summary = json(&fields.into_record());
    if options.stat {
        return write!(out, "{summary}");
    }
    write!(out, "{}", summary.strip_suffix('}').unwrap_or_default())?;
    write_groups("groups", diffs, |diff| &diff.groups, Selection::Ordinary, out)?;
    if diffs.iter().any(|diff| diff.diff.has_catalogs) {
        write_groups("resources", diffs, |diff| &diff.resources, Selection::Ordinary, out)?;
        write_groups("no_effect", diffs, |diff| &diff.no_effect, Selection::Ordinary, out)?;
    }
    let mut resources = diffs.iter().flat_map(|diff| &diff.diff.resources);
    if resources.any(|group| Selection::Assembled.has_some_of(group)) {
        write_groups("assembled", diffs, |diff| &diff.resources, Selection::Assembled, out)?;
    }
    write!(out, "}}")
}

/// Returns the numbers of hosts, and all that was not compared.
fn summary(PrintableDiff { diff, names, site, .. }: &PrintableDiff<'_>) -> Vec<Field> {
    let mut fields = records::summary(diff, names);
    if let Some(site) = site {
        fields.push(("sites", list([site.record()])));
    }
    fields
}

/// Returns the fields for `--stat`: how many hosts each resource and each key changes for.
fn counts(diff: &Diff) -> Vec<Field> {
    let mut fields = Vec::new();
    if diff.has_catalogs {
        fields.push(("changed_resources", count_records(diff.by_resource())));
    }
    fields.push(("keys", count_records(diff.by_key())));
    fields
}

fn count_records(rows: Vec<(&str, Kind, usize)>) -> Value {
    list(rows.into_iter().map(|(key, kind, hosts)| {
        record([
            ("key", Value::string(key)),
            ("change", records::kind(kind)),
            ("hosts", number(hosts)),
        ])
    }))
}

/// Writes a comma, and a field with the groups that have selected changes.
fn write_groups(
    field: &str,
    diffs: &[PrintableDiff<'_>],
    groups_of: fn(&Diff) -> &Vec<Group>,
    selection: Selection,
    out: &mut dyn Write,
) -> io::Result<()> {
    write!(out, r#","{field}":["#)?;
    let mut separator = "";
    for diff in diffs {
        let groups = groups_of(&diff.diff);
        if groups.is_empty() {
            continue;
        }
        let names: Vec<_> = diff.names.iter().map(|name| json(&Value::string(*name))).collect();
        for group in groups.iter().filter(|group| selection.has_some_of(group)) {
            write!(out, "{separator}{{")?;
            write_group(group, selection, &names, out)?;
            if let Some(site) = diff.site {
                write!(out, r#","site":{}"#, json(&Value::string(site.name())))?;
            }
            write!(out, "}}")?;
            separator = ",";
        }
    }
    write!(out, "]")
}

/// Writes the fields of a group. `json_names` has the name of each host, as JSON.
fn write_group(
    group: &Group,
    selection: Selection,
    json_names: &[String],
    out: &mut dyn Write,
) -> io::Result<()> {
    let hosts: Vec<_> =
        group.hosts.iter().map(|host| json_names[*host as usize].as_str()).collect();
    write!(out, r#""hosts":[{}],"#, hosts.join(","))?;
    for (name, value) in records::certainty(group) {
        write!(out, r#""{name}":{},"#, json(&value))?;
    }
    let selected = group.changes.iter().filter(|change| selection.includes(change));
    let changes = json(&list(selected.map(records::change).map(record)));
    write!(out, r#""changes":{changes}"#)
}

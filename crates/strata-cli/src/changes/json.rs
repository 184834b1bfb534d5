//! The JSON form of a diff. It is written group by group, because the lists of hosts can be large.

use std::io::{self, Write};

use strata_site::diff::{Change, Diff, Group, Kind, Role};
use strata_site::records::{self, json, list, number, record};
use strata_value::Value;

use super::{Changes, FormatOptions};

pub(super) fn write(
    changes: &Changes<'_>,
    further: &[Changes<'_>],
    options: FormatOptions,
    out: &mut dyn Write,
) -> io::Result<()> {
    let diff @ Diff { hosts, changed, unknown, .. } = changes.diff;
    let unknown = json(&list(unknown.iter().map(Value::string)));
    write!(out, r#"{{"hosts":{hosts},"changed":{changed},"unknown":{unknown},"#)?;
    for (name, value) in
        [records::omissions(diff), records::of_samples(diff, changes.names)].concat()
    {
        write!(out, r#""{name}":{},"#, json(&value))?;
    }
    if diff.has_catalogs || diff.has_samples {
        write!(out, r#""may_change":{},"#, diff.may_change)?;
    }
    if !further.is_empty() {
        write_sites(changes, further, FormatOptions { repeats_resources: false, ..options }, out)?;
    }
    if options.stat {
        if diff.has_catalogs {
            write!(out, r#""changed_resources":{},"#, counts(diff.by_resource()))?;
        }
        let mut keys = diff.by_key();
        if options.repeats_resources {
            keys.extend(diff.by_resource());
        }
        return write!(out, r#""keys":{}}}"#, counts(keys));
    }
    let names: Vec<_> = changes.names.iter().map(|name| json(&Value::string(*name))).collect();
    let repeated = if options.repeats_resources { &diff.resources[..] } else { &[] };
    write_groups("groups", diff.groups.iter().chain(repeated), false, &names, out)?;
    if diff.has_catalogs {
        for (name, groups) in [("resources", &diff.resources), ("no_effect", &diff.no_effect)] {
            write!(out, ",")?;
            write_groups(name, groups, false, &names, out)?;
        }
        if diff.resources.iter().flat_map(|it| &it.changes).any(is_assembled) {
            write!(out, ",")?;
            write_groups("assembled", &diff.resources, true, &names, out)?;
        }
    }
    write!(out, "}}")
}

/// Writes the field `sites`, and before it the released field of each further kind.
fn write_sites(
    first: &Changes<'_>,
    further: &[Changes<'_>],
    options: FormatOptions,
    out: &mut dyn Write,
) -> io::Result<()> {
    let mut sites = Vec::new();
    let mut kinds = Vec::new();
    for changes in std::iter::once(first).chain(further) {
        let Some(site) = changes.site else { continue };
        let mut result = Vec::new();
        write(changes, &[], options, &mut result)?;
        let result = String::from_utf8_lossy(&result);
        if !sites.is_empty() && !site.about.has_facts && !kinds.contains(&site.kind) {
            write!(out, r#""{}":{result},"#, site.kind)?;
            kinds.push(site.kind);
        }
        let directory = json(&site.label.as_ref().map_or(Value::NULL, Value::string));
        sites.push(format!(
            r#"{{"kind":"{}","directory":{directory},"result":{result}}}"#,
            site.kind
        ));
    }
    write!(out, r#""sites":[{}],"#, sites.join(","))
}

fn counts(rows: Vec<(&str, Kind, usize)>) -> String {
    let row = |(key, kind, hosts)| {
        record([
            ("key", Value::string(key)),
            ("change", records::kind(kind)),
            ("hosts", number(hosts)),
        ])
    };
    json(&list(rows.into_iter().map(row)))
}

fn is_assembled(change: &Change) -> bool {
    change.edit.role == Role::Assembled
}

/// `names` are those of all hosts, as JSON.
fn write_groups<'g>(
    name: &str,
    groups: impl IntoIterator<Item = &'g Group>,
    of_assembled: bool,
    names: &[String],
    out: &mut dyn Write,
) -> io::Result<()> {
    write!(out, r#""{name}":["#)?;
    let is_wanted = |change: &&Change| is_assembled(change) == of_assembled;
    let groups = groups.into_iter().filter(|group| group.changes.iter().any(|it| is_wanted(&it)));
    for (at, group) in groups.enumerate() {
        let hosts: Vec<_> = group.hosts.iter().map(|host| names[*host as usize].as_str()).collect();
        write!(out, r#"{}{{"hosts":[{}],"#, if at == 0 { "" } else { "," }, hosts.join(","))?;
        if group.changes.iter().any(|it| it.edit.is_of_resource()) {
            write!(out, r#""certain":{},"#, group.is_certain())?;
        }
        if let Some((name, value)) = records::assumes(&group.changes[0].assumes) {
            write!(out, r#""{name}":{},"#, json(&value))?;
        }
        let changes =
            json(&list(group.changes.iter().filter(is_wanted).map(records::change).map(record)));
        write!(out, r#""changes":{changes}}}"#)?;
    }
    write!(out, "]")
}

//! The JSON form of a diff. It is written group by group, because the lists of hosts can be large.

use std::io::{self, Write};

use strata_site::diff::{Change, Diff, Kind};
use strata_value::Value;

use super::Changes;
use crate::output::brief::json;
use crate::output::records::{self, list, number, record};

pub(super) fn write(changes: &Changes<'_>, is_stat: bool, out: &mut dyn Write) -> io::Result<()> {
    let Diff { hosts, changed, groups, unknown, .. } = changes.diff;
    let unknown = json(&list(unknown.iter().map(Value::string)));
    write!(out, r#"{{"hosts":{hosts},"changed":{changed},"unknown":{unknown},"#)?;
    if is_stat {
        let keys = changes.diff.by_key().into_iter().map(|(key, kind, hosts)| {
            record([("key", Value::string(key)), ("change", name(kind)), ("hosts", number(hosts))])
        });
        return writeln!(out, r#""keys":{}}}"#, json(&list(keys)));
    }
    let names: Vec<_> = changes.names.iter().map(|name| json(&Value::string(*name))).collect();
    write!(out, r#""groups":["#)?;
    for (at, group) in groups.iter().enumerate() {
        let hosts: Vec<_> = group.hosts.iter().map(|host| names[*host as usize].as_str()).collect();
        let changes: Vec<_> = group.changes.iter().map(change).collect();
        let comma = if at == 0 { "" } else { "," };
        write!(
            out,
            r#"{comma}{{"hosts":[{}],"changes":[{}]}}"#,
            hosts.join(","),
            changes.join(",")
        )?;
    }
    writeln!(out, "]}}")
}

/// Each field is written by itself, so that a value that JSON cannot hold affects no other.
fn change(Change { edit, old_locations, new_locations, is_per_host, .. }: &Change) -> String {
    let flag = |is_set: bool| is_set.then_some(Value::bool(true));
    let fields = [
        ("key", Some(Value::string(&edit.key))),
        ("path", Some(Value::string(&edit.path))),
        ("change", Some(name(edit.kind))),
        ("old", edit.old.value().cloned()),
        ("new", edit.new.value().cloned()),
        ("old_error", edit.old.error().map(records::error)),
        ("new_error", edit.new.error().map(records::error)),
        ("old_locations", Some(records::locations(old_locations))),
        ("new_locations", Some(records::locations(new_locations))),
        ("sensitive", flag(edit.old.has_secret() || edit.new.has_secret())),
        ("per_host", flag(*is_per_host)),
    ];
    let fields =
        fields.iter().filter_map(|(name, it)| Some(format!(r#""{name}":{}"#, json(it.as_ref()?))));
    format!("{{{}}}", fields.collect::<Vec<_>>().join(","))
}

fn name(kind: Kind) -> Value {
    Value::string(match kind {
        Kind::Added => "added",
        Kind::Removed => "removed",
        Kind::Changed => "changed",
        Kind::MemberAdded => "member-added",
        Kind::MemberRemoved => "member-removed",
        Kind::Reordered => "reordered",
        Kind::Fails => "failed",
        Kind::Recovers => "recovered",
        Kind::StillFails => "still-failing",
    })
}

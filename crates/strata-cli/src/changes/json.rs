//! The JSON form of a diff. It is written group by group, because the lists of hosts can be large.

use std::io::{self, Write};

use strata_site::diff::Diff;
use strata_site::records::{self, json, list, number, record};
use strata_value::Value;

use super::Changes;

pub(super) fn write(changes: &Changes<'_>, is_stat: bool, out: &mut dyn Write) -> io::Result<()> {
    let Diff { hosts, changed, groups, unknown, .. } = changes.diff;
    let unknown = json(&list(unknown.iter().map(Value::string)));
    write!(out, r#"{{"hosts":{hosts},"changed":{changed},"unknown":{unknown},"#)?;
    for (name, value) in records::omissions(changes.diff) {
        write!(out, r#""{name}":{},"#, json(&value))?;
    }
    if is_stat {
        let keys = changes.diff.by_key().into_iter().map(|(key, kind, hosts)| {
            record([
                ("key", Value::string(key)),
                ("change", records::kind(kind)),
                ("hosts", number(hosts)),
            ])
        });
        return writeln!(out, r#""keys":{}}}"#, json(&list(keys)));
    }
    let names: Vec<_> = changes.names.iter().map(|name| json(&Value::string(*name))).collect();
    write!(out, r#""groups":["#)?;
    for (at, group) in groups.iter().enumerate() {
        let hosts: Vec<_> = group.hosts.iter().map(|host| names[*host as usize].as_str()).collect();
        let changes = json(&list(group.changes.iter().map(records::change).map(record)));
        let comma = if at == 0 { "" } else { "," };
        write!(out, r#"{comma}{{"hosts":[{}],"changes":{changes}}}"#, hosts.join(","))?;
    }
    writeln!(out, "]}}")
}

//! The data form of tables.

use std::collections::HashMap;

use strata_site::records::{self, list, number, record};
use strata_site::table::ValueTable;
use strata_value::Value;
use strata_workspace::with_site;

use super::SiteTables;

pub(super) fn of_sites(all: &[SiteTables<'_>]) -> Value {
    let mut tables = Vec::new();
    let mut left_out = Vec::new();
    for site in all {
        tables.extend(site.tables.iter().map(|table| with_site(&of_table(site, table), site.site)));
        for &host in site.families.alone.iter().chain(&site.families.failing) {
            let mut fields = vec![("host", Value::string(site.names[host as usize]))];
            fields.extend(site.fleet.failure(host).map(|error| ("error", records::error(&error))));
            left_out.push(with_site(&record(fields), site.site));
        }
    }
    let sites = list(all.iter().map(|site| site.site.record()));
    record([("tables", list(tables)), ("left_out", list(left_out)), ("sites", sites)])
}

fn of_table(site: &SiteTables<'_>, table: &ValueTable) -> Value {
    // Many rows share a set of hosts, and can share its names.
    let mut names_by_address = HashMap::new();
    let mut rows = Vec::new();
    for row in &table.rows {
        let mut values = Vec::new();
        for cell in &row.cells {
            let names = names_by_address.entry(cell.hosts.as_ptr());
            let names = names.or_insert_with(|| records::hosts(&cell.hosts, &site.names));
            values.push(record(cell.fields().into_iter().chain([("hosts", names.clone())])));
        }
        rows.push(record([
            ("path", Value::string(&row.path)),
            ("differs", Value::bool(row.differs)),
            ("values", list(values)),
        ]));
    }
    let columns = table.columns.iter().map(|hosts| records::hosts(hosts, &site.names));
    let mut fields = vec![
        ("kind", Value::string(site.site.kind_name())),
        ("directory", site.site.label.as_deref().map_or(Value::NULL, Value::string)),
        ("compared", number(table.value_count)),
        ("columns", list(columns)),
        ("rows", list(rows)),
    ];
    if site.fleet.has_samples() {
        fields.push(("samples", Value::bool(true)));
    }
    record(fields)
}

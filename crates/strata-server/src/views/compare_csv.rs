//! A comparison as a table: a row for each change, and then one for each line that the page has besides.

use strata_repository::SiteDiff;
use strata_site::diff::Change;
use strata_site::diff::layout::LayoutOptions;
use strata_site::model::spreadsheet::Cell;
use strata_site::{HostId, records};

use super::Context;
use super::compare::{Part, all_groups, matches};
use crate::csv::{Table, cell_of_fact};

/// `sides` are the headings of the old and the new values.
pub(super) fn table(context: Context<'_>, result: &SiteDiff, sides: [&str; 2]) -> Table {
    let [old, new] = sides;
    let headings = ["path", "change", old, new, "remark", "hosts", "location"];
    let mut table = Table::new("differences", headings);
    let diff = &result.diff;
    let words = context.words();
    let is_between = result.pair.is_some();
    let options = result.layout_options(&context.site().checkout.site, is_between);
    let names_of = |hosts: &[HostId]| {
        if is_between {
            return Cell::joined(sides);
        }
        Cell::joined(hosts.iter().map(|host| &result.names[*host as usize]))
    };

    for (part, group) in all_groups(diff) {
        for change in group.changes.iter().filter(|change| matches(change, &words)) {
            let mut remarks = remarks_on(change, is_between || diff.has_stacks());
            if part == Part::NoEffect {
                remarks.push("no effect".to_owned());
            }
            table.push(row(&options, change, &remarks, names_of(&group.hosts)));
        }
    }
    for remainder in &diff.remainders {
        let remark = [format!("{}: {}", remainder.title(), remainder.subject)];
        for change in remainder.changes.iter().filter(|change| matches(change, &words)) {
            table.push(row(&options, change, &remark, Cell::default()));
        }
    }

    let mut add_note = |path: &str, text: &str, hosts: Cell| {
        let [path, text] = [path, text].map(Cell::from);
        let empty = Cell::default;
        table.push([path, empty(), empty(), empty(), text, hosts, empty()]);
    };
    for (key, hosts) in &diff.possible {
        add_note(key, "may change", names_of(hosts));
    }
    for key in &diff.unknown {
        add_note(key, "unknown, and not compared", Cell::default());
    }
    for file in &diff.unread.by_strata {
        add_note(file, "not read", Cell::default());
    }
    // A table without changes must not pass for an all-clear.
    for note in result.notes.iter().chain(&diff.notes()) {
        add_note("", &note.message, Cell::default());
    }
    add_note("", &diff.layout(&options).headline, Cell::default());
    table
}

fn row(options: &LayoutOptions<'_>, change: &Change, remarks: &[String], hosts: Cell) -> [Cell; 7] {
    let edit = &change.edit;
    let locations =
        if change.new_locations.is_empty() { &change.old_locations } else { &change.new_locations };
    [
        edit.printed_path(options.has_plans()).as_str().into(),
        cell_of_fact(Some(records::kind(edit.kind))),
        Cell::from(&edit.old),
        Cell::from(&edit.new),
        remarks.join("; ").as_str().into(),
        hosts,
        Cell::joined(locations),
    ]
}

/// Unless it `keeps_nothing`, a host keeps a resource that leaves its catalog.
fn remarks_on(change: &Change, keeps_nothing: bool) -> Vec<String> {
    let edit = &change.edit;
    let mut remarks = Vec::new();
    remarks.extend(edit.doubt.iter().map(|doubt| format!("may change: {doubt}")));
    remarks.extend(change.assumes.iter().map(|assumption| format!("assumes {assumption}")));
    remarks.extend(edit.new.error().or(edit.old.error()).map(|error| error.message.clone()));
    match &edit.fate {
        Some(fate) => {
            let (name, value) = records::fate_field(fate);
            let words = name.replace('_', " ");
            remarks.push(value.as_str().map_or(words.clone(), |other| format!("{words} {other}")));
        }
        None if !keeps_nothing && edit.is_of_resource && edit.drops_resource() => {
            remarks.push("no longer managed".to_owned());
        }
        None => {}
    }
    remarks.extend(edit.cause.iter().map(|key| format!("because of {key}")));
    remarks.extend(change.refreshes.certain.iter().map(|name| format!("refreshes {name}")));
    remarks.extend(change.refreshes.possible.iter().map(|name| format!("may refresh {name}")));
    remarks
}

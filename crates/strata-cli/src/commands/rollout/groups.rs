//! Prints what hosts have in common under their names.

use std::io::{self, Write};

use strata_diagnostics::count;
use strata_rollout::groups::{self, Item};

use crate::commands::apply::lines::shown;
use crate::global::Global;
use crate::output::brief::BOLD;

const MAX_NAMES: usize = 8;

/// The items of each host.
pub(super) type Items<'h> = Vec<(&'h str, Vec<Item<&'static str>>)>;

pub(super) fn print(hosts: &Items<'_>, global: Global, out: &mut dyn Write) -> io::Result<()> {
    let color = global.colors(&io::stdout());
    for group in groups::of(hosts) {
        let title =
            format!("{}  {}", count(group.hosts.len(), "host"), names(&group.hosts, global));
        writeln!(out, "{}", shown(BOLD, &title, color))?;
        for (style, text) in group.items.iter().flatten() {
            writeln!(out, "  {}", shown(style, text, color))?;
        }
        writeln!(out)?;
    }
    Ok(())
}

/// Lists the first few, or all with `--verbose`.
pub(super) fn names(names: &[impl AsRef<str>], global: Global) -> String {
    let most = if global.verbose { usize::MAX } else { MAX_NAMES };
    let first = names.iter().take(most).map(AsRef::as_ref).collect::<Vec<_>>().join(", ");
    match names.len().saturating_sub(most) {
        0 => first,
        more => format!("{first} and {more} more"),
    }
}

/// Such as `4 hosts: 3 changed, 1 failed`. Words without a host are left out.
pub(super) fn summary(counts: &[(usize, &str)]) -> String {
    let some = counts.iter().filter(|it| it.0 > 0).map(|(hosts, words)| format!("{hosts} {words}"));
    let all = counts.iter().map(|it| it.0).sum();
    format!("{}: {}", count(all, "host"), some.collect::<Vec<_>>().join(", "))
}

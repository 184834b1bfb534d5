//! The state of the fleet that follows a store.

use std::io::{self, Write};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use serde_json::{Value as Json, json};
use strata_diagnostics::{Diagnostics, SourceMap, count};
use strata_repository::Settings;
use strata_rollout::fleet::{FleetHost, FleetStatus, Standing};
use strata_rollout::release::Signers;
use strata_rollout::{Record, ReleaseStore};

use super::State;
use crate::commands::apply::lines::shown;
use crate::commands::rollout::StatusArgs;
use crate::commands::rollout::groups::{self, Items};
use crate::global::Global;
use crate::output::brief::{GREEN, RED, YELLOW};
use crate::report::Report;

/// Each standing with its words and its style.
const STANDINGS: [(Standing, &str, &str); 8] = [
    (Standing::Current, "current", ""),
    (Standing::Changed, "changed", GREEN),
    (Standing::Behind, "behind", YELLOW),
    (Standing::Failed, "failed", RED),
    (Standing::Paused, "paused", YELLOW),
    (Standing::Late, "late", RED),
    (Standing::NeverSeen, "never seen", RED),
    (Standing::Unlisted, "unlisted", YELLOW),
];

const LEAST_PAUSE: Duration = Duration::from_millis(500);

/// Returns the fleet with only the selected hosts, after any `--wait`.
pub(super) fn read(
    args: &StatusArgs,
    address: &str,
    site: &Settings,
    sources: &SourceMap,
    report: &Report,
) -> Result<FleetStatus, Diagnostics> {
    let signers = args.signers.as_deref().map(Signers::read).transpose()?;
    let store = ReleaseStore::open(address, &args.servers.options())?;
    let end = Instant::now() + Duration::from_secs(args.wait.unwrap_or(0).into());
    let awaited = AtomicUsize::new(0);
    let status = || match awaited.load(Ordering::Relaxed) {
        0 => "reading the reports".to_owned(),
        hosts => format!("waiting for {}", count(hosts, "host")),
    };
    report.during(status, || {
        loop {
            let start = Instant::now();
            let mut fleet = FleetStatus::read(&store, signers.as_ref())?;
            select(&mut fleet, args, site, sources)?;
            let hosts = fleet.hosts.iter().filter(|host| host.is_awaited).count();
            awaited.store(hosts, Ordering::Relaxed);
            let left = end.saturating_duration_since(Instant::now());
            if hosts == 0 || left.is_zero() {
                return Ok(fleet);
            }
            // The store should spend most of its time on the agents.
            thread::sleep(LEAST_PAUSE.max(2 * start.elapsed()).min(left));
        }
    })
}

/// A host without facts stays, because it may meet the condition.
fn select(
    fleet: &mut FleetStatus,
    args: &StatusArgs,
    site: &Settings,
    sources: &SourceMap,
) -> Result<(), Diagnostics> {
    let names: Vec<_> = fleet.hosts.iter().map(|host| &*host.name).collect();
    let selected = args.host.among(&names, site, sources)?.positions;
    for (at, host) in std::mem::take(&mut fleet.hosts).into_iter().enumerate() {
        if selected.binary_search(&at).is_ok() {
            fleet.hosts.push(host);
        }
    }
    Ok(())
}

impl State for FleetStatus {
    fn needs_attention(&self) -> bool {
        // `--node` may have found only hosts that the release lacks.
        let is_unlisted = hosts_with(self, Standing::Unlisted) == self.hosts.len();
        is_unlisted || self.hosts.iter().any(|host| host.standing.needs_attention())
    }

    fn json(&self) -> Json {
        let counts: Json = STANDINGS
            .iter()
            .map(|(standing, words, _)| (words.replace(' ', "_"), hosts_with(self, *standing)))
            .collect();
        json!({ "release": self.release, "published": self.published, "summary": counts, "hosts": self.hosts })
    }

    fn print(&self, global: Global, out: &mut dyn Write) -> io::Result<()> {
        writeln!(
            out,
            "{}, published {}\n",
            shown("", &self.release.to_string(), false),
            shown("", &self.published, false)
        )?;
        let mut items = Items::new();
        for host in &self.hosts {
            let is_shown = global.verbose || host.standing != Standing::Current;
            let mut own = if is_shown { standing_items(host) } else { Vec::new() };
            let runs = host.report.iter().flat_map(|report| &report.runs);
            own.extend(runs.flat_map(Record::leftover_lines).map(|line| vec![(YELLOW, line)]));
            if !own.is_empty() {
                items.push((&*host.name, own));
            }
        }
        groups::print(&items, global, out)?;
        writeln!(
            out,
            "{}",
            groups::summary(
                &STANDINGS.map(|(standing, words, _)| (hosts_with(self, standing), words))
            )
        )
    }
}

fn hosts_with(fleet: &FleetStatus, standing: Standing) -> usize {
    fleet.hosts.iter().filter(|host| host.standing == standing).count()
}

fn standing_items(host: &FleetHost) -> Vec<Vec<(&'static str, String)>> {
    let found = STANDINGS.iter().find(|it| it.0 == host.standing);
    let (_, words, style) = *found.expect("the table has every standing");
    let line = |cause: &String| match host.standing {
        Standing::Paused => cause.clone(),
        _ => format!("{words}: {cause}"),
    };
    if host.causes.is_empty() {
        return vec![vec![(style, words.to_owned())]];
    }
    host.causes.iter().map(|cause| vec![(style, line(cause))]).collect()
}

//! `strata diff`: what a change does, and to which hosts.

mod sides;

use std::mem::ManuallyDrop;

use globset::{Glob, GlobMatcher};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, did_you_mean};
use strata_site::diff::Diff;

use crate::changes::{Changes, FormatOptions};
use crate::commands::completions::candidates;
use crate::fleet::{self, FleetOptions};
use crate::global::Global;
use crate::output::brief::count;
use crate::report::{Failure, Report, Status, one_line};
use crate::site::Site;
use crate::tree;
use sides::Sides;

/// Show what a change does, and to which hosts
///
/// Compares every key of every host, each merged by its own options. By default, the last commit is
/// compared with the working tree. The facts are always those of the working tree. It needs no
/// private key, and shows no secret. The exit status is 4 if there are differences, and otherwise 1 if
/// something could not be compared, such as Puppet code.
#[derive(clap::Args, Debug)]
#[command(after_help = EXAMPLES)]
pub(crate) struct Args {
    /// One git revision to compare with the working tree, two revisions, `A..B` or `A...B`
    #[arg(value_name = "REVISION", num_args = 0..=2)]
    revisions: Vec<String>,
    /// Compare two hosts, or two environments, instead of revisions
    #[arg(long, num_args = 2, value_names = ["A", "B"], conflicts_with = "revisions",
        action = clap::ArgAction::Set)]
    between: Vec<String>,
    /// Compare with the staged files instead of the working tree
    #[arg(long, visible_alias = "cached", conflicts_with = "between")]
    staged: bool,
    /// Compare only the root keys that match, for example `'profile::web::*'`; repeatable
    #[arg(long, value_name = "GLOB", value_parser = glob, add = candidates::keys())]
    key: Vec<GlobMatcher>,
    #[command(flatten)]
    format: FormatOptions,
    #[command(flatten)]
    fleet: FleetOptions,
}

const EXAMPLES: &str = "\
Examples:
  strata diff
  strata diff --staged
  strata diff origin/production...HEAD --format markdown
  strata diff --key 'nginx::*' --where 'facts.role == \"web\"'
  strata diff --between web1.example.com web2.example.com";

pub(crate) fn run(
    args: &Args,
    site: &Site,
    global: Global,
    report: &Report,
) -> Result<Status, Failure> {
    args.format.check()?;
    let sources = SourceMap::default();
    let (sides, diff) = match args.compare(site, report, &sources) {
        // Freeing a large site takes time, and the program is about to end.
        Ok((sides, diff)) => (ManuallyDrop::new(sides), ManuallyDrop::new(diff)),
        Err(errors) => return Ok(report.errors(&errors, &sources)),
    };
    if global.verbose {
        report.list_sorted(sides.fleets.iter().flat_map(fleet::sources_of), &sources);
    }
    let [old, new] = sides.fleets.each_ref().map(strata_site::Fleet::names);
    let pair = sides.is_pair.then(|| [old[0], new[0]]);
    let notes = args.notes(&sides, &diff);
    Changes { diff: &diff, names: &new, pair, notes }.print(args.format, global, report)
}

impl Args {
    pub(crate) fn in_site(self, site: &Site) -> Result<Self, Diagnostics> {
        Ok(Self { fleet: self.fleet.in_site(site)?, ..self })
    }

    fn compare(
        &self,
        site: &Site,
        report: &Report,
        sources: &SourceMap,
    ) -> Result<(Sides, Diff), Diagnostics> {
        let sides = match &self.between[..] {
            [a, b] => Sides::between([a, b], &self.fleet, report, sources)?,
            _ => Sides::of_revisions(
                &self.revisions,
                self.staged,
                &self.fleet,
                site,
                report,
                sources,
            )?,
        };
        let [old, new] = &sides.fleets;
        tree::check_assumed(&self.fleet.tree, old.trees().chain(new.trees()))?;
        let is_wanted =
            |key: &str| self.key.is_empty() || self.key.iter().any(|it| it.is_match(key));
        let mut diff = match &sides.changes {
            Some(changes) => old.diff_revisions(new, changes, is_wanted),
            None => old.diff(new, is_wanted),
        };
        diff.gaps.extend(sides.gaps.clone());
        if self.fleet.select.is_given() {
            // They are probably for the other hosts.
            diff.unread.clear();
        }
        sides.check()?;
        fleet::warn(new, report);
        Ok((sides, diff))
    }

    /// Lists the reasons why the diff may show less than the user expects.
    fn notes(&self, sides: &Sides, diff: &Diff) -> Vec<Diagnostic> {
        let [old, new] = &sides.fleets;
        let keys = &old.keys() | &new.keys();
        let unused = self.key.iter().filter(|glob| !keys.iter().any(|key| glob.is_match(key)));
        let mut notes: Vec<_> =
            unused.map(|glob| no_key(glob.glob().glob(), keys.iter().copied())).collect();
        if !diff.unknown.is_empty() {
            let message = format!("cannot compare {}", count(diff.unknown.len(), "key"));
            notes.push(fleet::unknown(message, &[old, new]));
        }
        notes.extend(diff.notes());
        notes
    }
}

fn glob(text: &str) -> Result<GlobMatcher, String> {
    Glob::new(text).map(|glob| glob.compile_matcher()).map_err(|error| error.kind().to_string())
}

fn no_key<'k>(glob: &str, keys: impl Iterator<Item = &'k str>) -> Diagnostic {
    let hint = did_you_mean(glob, keys).map_or_else(
        || "write a whole root key, with `*` for any characters".to_owned(),
        |close| format!("did you mean `{}`?", one_line(close)),
    );
    Diagnostic::warning("diff-no-key", format!("no key matches `{glob}`")).hint(hint)
}

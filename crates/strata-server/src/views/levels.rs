//! The reasons for a value: each level's part in it, and what the merge dropped.

use maud::{Markup, html};
use strata_hiera::{Explanation, Layer, LevelReport, Outcome};
use strata_merge::Decision;
use strata_site::records::{self, list, record};
use strata_site::{HostId, Location};
use strata_value::{Origin, Value};

use crate::html::{self, Colors, count};
use crate::snapshot::Snapshot;

/// The most decisions that a page lists.
const SHOWN_DECISIONS: usize = 50;

pub(super) struct Reasons<'c> {
    site: &'c Snapshot,
    pub levels: Vec<Level>,
    decisions: Vec<Dropped>,
}

/// One file of a level.
pub(super) struct Level {
    report: LevelReport,
    /// The outcome, as the API names it.
    outcome: &'static str,
    /// Where the key is, if the file has it.
    pub location: Option<Location>,
    written: Option<Value>,
}

/// A part of a value that the merge dropped.
struct Dropped {
    path: String,
    /// As the API names it, and as the page says it.
    words: (&'static str, &'static str),
    by: Option<Location>,
    lost: Option<Location>,
}

impl Level {
    pub(super) fn name(&self) -> &str {
        &self.report.name
    }
}

impl<'c> Reasons<'c> {
    pub(super) fn new(
        site: &'c Snapshot,
        host: HostId,
        root: &str,
        explanation: &Explanation,
    ) -> Self {
        let locate = |origin| site.fleet.locate(host, origin);
        let paths: Vec<_> =
            site.fleet.levels_of(host).into_iter().flat_map(|it| it.paths).collect();
        let level = |report: &LevelReport| {
            // A URI is shown as it is written, because its variables may be credentials.
            let place = report.place.clone().filter(|place| paths.contains(place));
            let (outcome, origin) = outcome(&report.outcome);
            let mut location = locate(origin);
            let file = location.as_ref().and_then(|at| site.fleet.file(&at.file));
            let key = file.iter().flat_map(strata_site::File::keys).find(|(name, _)| *name == root);
            if let Some((at, (_, line))) = location.as_mut().zip(key) {
                at.line = line;
            }
            let written = file.and_then(|file| file.written(root));
            Level { report: LevelReport { place, ..report.clone() }, outcome, location, written }
        };
        let dropped = |(path, decision): &(strata_value::Path, Decision)| {
            let (words, by, lost) = words(decision)?;
            Some(Dropped { path: path.to_string(), words, by: locate(by), lost: locate(lost) })
        };
        // Without a merge, the levels say it all.
        let decisions = explanation.decisions.iter().filter(|_| explanation.strategy != "first");
        Self {
            site,
            levels: explanation.levels.iter().map(level).collect(),
            decisions: decisions.filter_map(dropped).collect(),
        }
    }

    pub(super) fn html(&self, colors: &mut Colors) -> Markup {
        let lacks_key = |level: &Level| level.location.is_none() && level.outcome != "unknown";
        let site = Some(self.site);
        html! {
            h2 { "Levels, highest first" }
            div.levels {
                @for run in self.levels.chunk_by(|a, b| lacks_key(a) && lacks_key(b)) {
                    @if let [level] = run {
                        (self.level(level, colors))
                    } @else {
                        details.fold {
                            summary { (count(run.len(), "place")) " without the key" }
                            @for level in run { (self.level(level, colors)) }
                        }
                    }
                }
            }
            @if !self.decisions.is_empty() {
                h2 { "Dropped in the merge" }
                ul.rows {
                    @for Dropped { path, words, by, lost } in self.decisions.iter().take(SHOWN_DECISIONS) {
                        li {
                            @if !path.is_empty() { code { (path) } " " }
                            @if let Some(at) = lost { span.soft { "in " } (html::location(site, at, true)) " " }
                            span.soft { (words.1) " " }
                            @if let Some(at) = by { (html::location(site, at, false)) }
                        }
                    }
                    @if self.decisions.len() > SHOWN_DECISIONS {
                        li.soft { "and " (self.decisions.len() - SHOWN_DECISIONS) " more" }
                    }
                }
            }
        }
    }

    pub(super) fn fields(&self) -> [records::Field; 2] {
        let located = |at: &Option<Location>| at.as_ref().map_or(Value::NULL, records::location);
        let levels = self.levels.iter().map(|Level { report, outcome, location, written }| {
            let fields = [
                ("layer", Value::string(layer_name(&report.layer))),
                ("name", Value::string(&report.name)),
                ("place", report.place.as_ref().map_or(Value::NULL, Value::string)),
                ("outcome", Value::string(*outcome)),
                ("location", located(location)),
            ];
            record(
                fields
                    .into_iter()
                    .chain(written.iter().map(|it| ("written", records::writable(it)))),
            )
        });
        let dropped = self.decisions.iter().map(|Dropped { path, words, by, lost }| {
            let (path, reason) = (Value::string(path), Value::string(words.0));
            record([
                ("path", path),
                ("reason", reason),
                ("by", located(by)),
                ("lost", located(lost)),
            ])
        });
        [("levels", list(levels)), ("dropped", list(dropped))]
    }

    fn level(
        &self,
        Level { report, outcome, location, written }: &Level,
        colors: &mut Colors,
    ) -> Markup {
        let counts = matches!(report.outcome, Outcome::Won(_) | Outcome::Merged(_));
        let color = location.as_ref().filter(|_| counts).map(|at| colors.of(&at.file));
        let place = report.place.as_ref().unwrap_or(&report.template);
        html! {
            div.level.soft[location.is_none()].lost[location.is_some() && !counts] {
                span {
                    span class={ "dot " (color.unwrap_or_default()) } {}
                    (report.name)
                    @if report.layer != Layer::Environment { span.soft { " · " (layer_name(&report.layer)) } }
                }
                span {
                    @match (location, self.site.fleet.file(place)) {
                        (Some(at), _) => (html::location(Some(self.site), at, true)),
                        (None, Some(file)) => (html::file_link(file.path())),
                        (None, None) => span.mono { (html::wrapping(place)) },
                    }
                }
                span.outcome {
                    @match &report.outcome {
                        Outcome::Undefined(names) => { code { (names.join(", ")) } " is undefined" }
                        Outcome::Failed(why) => (html::prose(why)),
                        _ => (outcome.replace('-', " ")),
                    }
                }
                @if let Some(value) = written { div.written { (html::folded(value)) } }
            }
        }
    }
}

pub(super) fn layer_name(layer: &Layer) -> String {
    match layer {
        Layer::Global => "global".to_owned(),
        Layer::Environment => "environment".to_owned(),
        Layer::Module(name) => format!("module {name}"),
    }
}

fn outcome(outcome: &Outcome) -> (&'static str, Origin) {
    match *outcome {
        Outcome::Won(origin) => ("won", origin),
        Outcome::Merged(origin) => ("merged", origin),
        Outcome::Shadowed(origin) => ("shadowed", origin),
        Outcome::Present(origin) => ("has-the-key", origin),
        Outcome::NoSuchKey | Outcome::NoKeys => ("no-such-key", Origin::NONE),
        Outcome::Missing | Outcome::NoMatch => ("no-file", Origin::NONE),
        Outcome::Undefined(_) => ("undefined-variable", Origin::NONE),
        Outcome::Failed(_) => ("unknown", Origin::NONE),
    }
}

/// Returns a decision's words, its winner and its loser. Decisions that lose no data have none.
fn words(decision: &Decision) -> Option<((&'static str, &'static str), Origin, Origin)> {
    Some(match *decision {
        Decision::Merged { .. } | Decision::Duplicate { .. } | Decision::Idle { .. } => {
            return None;
        }
        Decision::Shadowed { kept, lost } => (("shadowed", "is overridden by"), kept, lost),
        Decision::Replaced { kept, lost } => {
            (("replaced", "is replaced by another kind of value in"), kept, lost)
        }
        Decision::Ignored { kept, lost } => {
            (("ignored", "has no value, and yields to"), kept, lost)
        }
        Decision::KnockedOut { by, lost } => (("knocked-out", "is knocked out by"), by, lost),
        Decision::Removed { by, lost } => (("removed", "is removed by"), by, lost),
    })
}

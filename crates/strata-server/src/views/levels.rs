//! The reasons for a value: each level's part in it, and what the merge dropped.

use maud::{Html, html};
use strata_hiera::{Explanation, Layer, LevelReport, LookupKey, Outcome};
use strata_merge::Decision;
use strata_site::model::reason::optional;
use strata_site::records::{self, list, record};
use strata_site::{HostId, Location};
use strata_value::{Origin, Path, Value};

use crate::html::{self, Colors, count};
use crate::snapshot::Snapshot;

/// The most decisions that a page lists.
const SHOWN_DECISIONS: usize = 50;

pub(super) struct Reasons<'c> {
    site: &'c Snapshot,
    pub levels: Vec<LevelFile>,
    decisions: Vec<Dropped>,
}

/// One file of a level.
pub(super) struct LevelFile {
    report: LevelReport,
    /// The outcome, as the API names it.
    outcome: &'static str,
    /// Where the key is, if the file has it.
    pub location: Option<Location>,
    /// What the file has at the path.
    part: Option<Value>,
}

/// A part of a value that the merge dropped.
struct Dropped {
    path: String,
    /// The decision, as the API names it.
    reason: &'static str,
    /// The decision, as the page says it.
    phrase: &'static str,
    by: Option<Location>,
    lost: Option<Location>,
}

impl Dropped {
    /// Returns `None` for a decision that loses no data.
    fn new(site: &Snapshot, host: HostId, path: &Path, decision: &Decision) -> Option<Self> {
        let (reason, phrase, by, lost) = match *decision {
            Decision::Merged { .. } | Decision::Duplicate { .. } | Decision::Idle { .. } => {
                return None;
            }
            Decision::Shadowed { kept, lost } => ("shadowed", "is overridden by", kept, lost),
            Decision::Replaced { kept, lost } => {
                ("replaced", "is replaced by another kind of value in", kept, lost)
            }
            Decision::Ignored { kept, lost } => {
                ("ignored", "has no value, and yields to", kept, lost)
            }
            Decision::KnockedOut { by, lost } => ("knocked-out", "is knocked out by", by, lost),
            Decision::Removed { by, lost } => ("removed", "is removed by", by, lost),
        };
        Some(Self {
            path: path.to_string(),
            reason,
            phrase,
            by: site.fleet.locate(host, by),
            lost: site.fleet.locate(host, lost),
        })
    }

    fn record(&self) -> Value {
        record([
            ("path", Value::string(&self.path)),
            ("reason", Value::string(self.reason)),
            ("by", optional(self.by.as_ref())),
            ("lost", optional(self.lost.as_ref())),
        ])
    }
}

impl LevelFile {
    fn new(
        site: &Snapshot,
        host: HostId,
        key: &LookupKey,
        report: &LevelReport,
        explanation: &Explanation,
    ) -> Self {
        let (outcome, origin) = outcome(&report.outcome);
        let location = site.fleet.written(host, &site.root_of(key), origin).map(|(place, _)| place);
        let part = site.fleet.written_part(host, key, origin, explanation);
        Self { report: report.clone(), outcome, location, part }
    }

    fn record(&self) -> Value {
        let mut fields = vec![
            ("layer", Value::string(layer_name(&self.report.layer))),
            ("name", Value::string(&self.report.name)),
            ("place", self.report.place.as_ref().map_or(Value::NULL, Value::string)),
            ("outcome", Value::string(self.outcome)),
            ("location", optional(self.location.as_ref())),
        ];
        if let Some(value) = &self.part {
            fields.push(("written", records::writable(value)));
        }
        record(fields)
    }
}

impl<'c> Reasons<'c> {
    pub(super) fn new(
        site: &'c Snapshot,
        host: HostId,
        key: &LookupKey,
        explanation: &Explanation,
    ) -> Self {
        let levels =
            explanation.levels.iter().map(|it| LevelFile::new(site, host, key, it, explanation));
        let mut decisions = Vec::new();
        // Without a merge, the levels say it all.
        if explanation.strategy != "first" {
            for (path, decision) in &explanation.decisions {
                // The levels already say which of them is shadowed as a whole.
                if path.is_empty() && matches!(decision, Decision::Shadowed { .. }) {
                    continue;
                }
                decisions.extend(Dropped::new(site, host, path, decision));
            }
        }
        Self { site, levels: levels.collect(), decisions }
    }

    /// `answer` is at the top of the page, so the level that has it does not repeat it.
    pub(super) fn html(&self, answer: Option<&Value>, colors: &mut Colors) -> Html {
        let lacks_key = |level: &LevelFile| level.location.is_none() && level.outcome != "unknown";
        html! {
            h2 { "Levels, highest first" }
            div.levels {
                // Adjacent files without the key fold into one line.
                @for run in self.levels.chunk_by(|a, b| lacks_key(a) && lacks_key(b)) {
                    @if let [level] = run {
                        (self.level(level, answer, colors))
                    } @else {
                        details.fold {
                            summary { (count(run.len(), "place")) " without the key" }
                            @for level in run { (self.level(level, answer, colors)) }
                        }
                    }
                }
            }
            @if !self.decisions.is_empty() {
                h2 { "Dropped in the merge" }
                ul.rows {
                    @for Dropped { path, phrase, by, lost, .. } in self.decisions.iter().take(SHOWN_DECISIONS) {
                        li {
                            @if !path.is_empty() { code { (path) } " " }
                            @if let Some(at) = lost { span.soft { "in " } (html::location(self.site, at, true)) " " }
                            span.soft { (phrase) " " }
                            @if let Some(at) = by { (html::location(self.site, at, false)) }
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
        let levels = self.levels.iter().map(LevelFile::record);
        let dropped = self.decisions.iter().map(Dropped::record);
        [("levels", list(levels)), ("dropped", list(dropped))]
    }

    fn level(
        &self,
        LevelFile { report, outcome, location, part, .. }: &LevelFile,
        answer: Option<&Value>,
        colors: &mut Colors,
    ) -> Html {
        let contributes = matches!(report.outcome, Outcome::Won(_) | Outcome::Merged(_));
        let color = match location {
            Some(at) if contributes => colors.of(&at.file),
            _ => "",
        };
        let place = report.place.as_ref().unwrap_or(&report.template);
        html! {
            div.level.soft[location.is_none()].lost[location.is_some() && !contributes] {
                span {
                    span class={ "dot " (color) } {}
                    (report.name)
                    @if report.layer != Layer::Environment { span.soft { " · " (layer_name(&report.layer)) } }
                }
                span {
                    @match (location, self.site.fleet.file(place)) {
                        (Some(at), _) => (html::location(self.site, at, true)),
                        (None, Some(file)) => (html::file_link(file.path())),
                        (None, None) => span.mono { (html::wrapping(place)) },
                    }
                }
                span.outcome {
                    @match &report.outcome {
                        Outcome::Undefined(names) => { code { (names.join(", ")) } " is undefined" }
                        Outcome::Failed(why) => (html::prose(why)),
                        Outcome::Missing => { "no " (self.site.place_noun()) }
                        Outcome::NoMatch if self.site.fleet.terms() != strata_hiera::Terms::Hiera => "not searched",
                        _ => (outcome.replace('-', " ")),
                    }
                }
                @if let Some(value) = part.as_ref().filter(|it| !contributes || Some(*it) != answer) { div.written { (html::folded(value)) } }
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

/// Returns the name of an outcome in the API, and the origin of the level's value.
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

//! The rules for plain settings. Each file is checked by itself, and against the files below it.

pub(crate) mod encrypted;
pub(crate) mod fix;
mod misspelled;
mod scalars;

use std::collections::{BTreeMap, BTreeSet};

use strata_codec::span;
use strata_codec::yaml::Outline;
use strata_diagnostics::{Code, Diagnostic, Diagnostics, Severity};
use strata_settings::shared::overlay;
use strata_site::layers::lint::LayerLint;
use strata_site::layers::{Choice, Layer, LayerId, LayeredFleet};
use strata_site::lint::{Report, Rule, Settings, location};
use strata_site::model::parallel;
use strata_site::model::source::offset;
use strata_value::{Entry, Key, Map, Step, Value};

use crate::conventions::convention_of_layer;
use crate::file::is_yaml;
use crate::fleet::SettingsForm;
use crate::{Convention, refusals};
use misspelled::{MAX_KEYS, Mentions};

/// Checks the files of all environments.
pub(crate) fn lint(fleet: &LayeredFleet, settings: &Settings) -> Report {
    lint_with(&[], fleet, settings)
}

/// Like [`lint`], but it also checks some files of `sops`.
pub(crate) fn lint_with(
    sops_files: &[String],
    fleet: &LayeredFleet,
    settings: &Settings,
) -> Report {
    let mut lint = LayerLint::of_hosts(fleet, settings, None);
    lint.keeps_layer = fix::of_profile;
    lint.keeps_entry = fix::of_other_readers;
    lint.add_unread_layers();
    if let Some(form) = fleet.form() {
        lint.report.findings.extend(check(fleet, form));
        refusals::add_findings(fleet, &mut lint.report);
    }
    let further_files = encrypted::check(sops_files, fleet, &mut lint.report);
    let mut report = lint.finish();
    report.files += further_files;
    report
}

fn check(fleet: &LayeredFleet, form: &SettingsForm) -> Vec<Diagnostic> {
    let files: Vec<_> = form.warnings.iter().enumerate().collect();
    let of_files = parallel::map(&files, |(id, warnings)| in_file(fleet, *id, warnings));
    let mut findings: Vec<_> = of_files.into_iter().flatten().collect();

    // Two environments can share a file, and have different files below it. A finding must hold for all its readers.
    let mut counted: BTreeMap<(LayerId, u32, Code), (Diagnostic, usize)> = BTreeMap::new();
    let hosts: Vec<_> = fleet.table.choices.iter().zip(&form.doubts).collect();
    for of_host in parallel::map(&hosts, |(choices, doubts)| {
        in_overrides(fleet, choices, &doubts.possible_layers)
    }) {
        for (layer, finding) in of_host {
            let identity = (layer, location(&finding).start, finding.code);
            counted.entry(identity).or_insert((finding, 0)).1 += 1;
        }
    }
    for ((layer, ..), (finding, hosts)) in counted {
        if hosts >= fleet.readers[layer].len() {
            findings.push(finding);
        }
    }
    findings
}

/// Checks one file by itself. `warnings` are those of its reader.
fn in_file(fleet: &LayeredFleet, id: LayerId, warnings: &Diagnostics) -> Vec<Diagnostic> {
    let layer = &fleet.table.layers[id];
    let Some(file) = &layer.source else { return Vec::new() };
    if fleet.is_code(layer) {
        return Vec::new();
    }
    // Skip the other frameworks: Strata reads a scalar as they do, so the value shows any surprise. A template of Helm may hide it.
    let convention = convention_of_layer(fleet, id);
    let is_for_helm = convention == Some(Convention::Helm);
    let is_plain_yaml = is_yaml(file) && (is_for_helm || convention.is_none());
    let outline = if is_plain_yaml { Outline::new(file.text()) } else { Outline::default() };
    let has_secret = layer.is_secret || fleet.has_encrypted_key(layer);
    let mut findings = scalars::check(file, &outline, has_secret, is_for_helm);
    let reported: BTreeSet<_> = findings.iter().map(|finding| location(finding).start).collect();
    for warning in warnings.iter().filter(|warning| !reported.contains(&location(warning).start)) {
        let mut finding =
            Rule::for_reader_message(warning).unwrap_or(Rule::YamlSurprise).adopt(warning.clone());
        if warning.code == "yaml-tag" {
            // Only a note, because the program that reads the file probably knows the tag.
            finding.severity = Severity::Note;
        }
        findings.push(finding);
    }
    for finding in &mut findings {
        let root = outline.root(offset(file, location(finding)));
        finding.path = root.map(|key| key.to_string());
    }
    findings
}

/// Checks each file of one environment against the merge of those below it.
fn in_overrides(
    fleet: &LayeredFleet,
    choices: &[Choice],
    possible_layers: &[Map],
) -> Vec<(LayerId, Diagnostic)> {
    let ids = choices.iter().filter_map(Choice::layer);
    let (of_subcharts, own): (Vec<_>, _) =
        ids.partition(|id| fleet.is_code(&fleet.table.layers[*id]));
    // A value that repeats a subchart's default is not redundant, because another version of that chart may change it.
    let mut possible_layers = possible_layers.to_vec();
    possible_layers.extend(of_subcharts.iter().map(|id| fleet.table.layers[*id].values.clone()));

    let mut findings = Vec::new();
    let mut merged = Map::default();
    let mut lower = Vec::new();
    for id in own {
        let layer = &fleet.table.layers[id];
        let Some(file) = &layer.source else { break };
        if !merged.is_empty() {
            let has_anchors = file.text().contains('&') && is_yaml(file);
            let mut overrides = Overrides {
                layer,
                possible_layers: &possible_layers,
                outline: if has_anchors { Outline::new(file.text()) } else { Outline::default() },
                mentions: Mentions::new(&lower, &*fleet.files),
                path: Vec::new(),
                findings: Vec::new(),
            };
            overrides.check(&layer.values, &merged);
            // An alias repeats the findings of its anchor, so keep one for each location.
            overrides.findings.sort_by_key(|finding| (location(finding).start, finding.code));
            overrides.findings.dedup_by_key(|finding| (location(finding).start, finding.code));
            findings.extend(overrides.findings.into_iter().map(|finding| (id, finding)));
        }
        merged = overlay(&merged, &layer.values);
        lower.push(&**file);
    }
    findings
}

/// Compares the entries of one file with the merge of the files below it.
struct Overrides<'o> {
    layer: &'o Layer,
    /// Values that may be below this file too: the defaults of subcharts, and files whose place Strata cannot guess.
    possible_layers: &'o [Map],
    /// The layout of the file, to find the entries that an alias shares. It is empty if the file has no anchors.
    outline: Outline,
    mentions: Mentions<'o>,
    /// The keys that lead to the current entry.
    path: Vec<Key>,
    findings: Vec<Diagnostic>,
}

impl Overrides<'_> {
    fn check(&mut self, own: &Map, below: &Map) {
        self.note_large_map(own, below);
        for entry in own {
            self.path.push(entry.key);
            match below.entry(entry.key) {
                Some(lower) => self.check_override(entry, lower),
                None => self.check_new_key(entry, own, below),
            }
            self.path.pop();
        }
    }

    /// Says once for a map that it is too large for the search for misspelled keys.
    fn note_large_map(&mut self, own: &Map, below: &Map) {
        if below.len() <= MAX_KEYS {
            return;
        }
        let Some(first_new) = own.iter().find(|entry| below.entry(entry.key).is_none()) else {
            return;
        };
        let message = format!(
            "the new keys of a map with over {MAX_KEYS} keys are not checked for misspellings"
        );
        let mut note = Rule::MisspelledKey.finding(message).hint("check their names yourself");
        note.severity = Severity::Note;
        self.path.push(first_new.key);
        self.report(note, first_new);
        self.path.pop();
    }

    fn check_override(&mut self, entry: &Entry, lower: &Entry) {
        if repeats(&entry.value, &lower.value)
            && !self.is_shared(entry)
            && !self.may_override_more()
        {
            let finding = Rule::Redundant
                .finding(format!("`{}` repeats the value that it overrides", self.name()))
                .label(span(lower.key_origin), "the environment gets it from here anyway")
                .hint("remove it, unless it should stay when that value changes");
            return self.report(finding, entry);
        }
        let Some(lower_map) = lower.value.as_map() else { return };
        // In a file of properties, `db=x` does not replace `db.port=1`.
        let can_replace_maps = self.layer.is_whole_file;
        if let Some(map) = entry.value.as_map() {
            self.check(map, lower_map);
        } else if can_replace_maps && !lower_map.is_empty() && is_scalar(&entry.value) {
            let kind = if entry.value.contains_marks() {
                "a secret".to_owned()
            } else {
                entry.value.kind_phrase()
            };
            let finding = Rule::MergeConflict
                .finding(format!("{kind} replaces the map `{}`", self.name()))
                .label(span(lower.key_origin), "all of its keys are lost")
                .hint("set the keys inside the map, or write `null` to drop it on purpose");
            self.report(finding, entry);
        }
    }

    fn check_new_key(&mut self, entry: &Entry, own: &Map, below: &Map) {
        let Some(meant) = misspelled::meant(entry.key, own, below) else { return };
        // With a mere typo in the name, both values would be scalars, or both collections.
        let has_other_shape = is_scalar(&entry.value) != is_scalar(&meant.value)
            && !meant.value.is_null()
            && !entry.value.is_null();
        if has_other_shape || self.may_override_more() || self.mentions.has(&entry.key.to_string())
        {
            return;
        }
        let finding = Rule::MisspelledKey
            .finding(format!("`{}` overrides nothing", self.name()))
            .label(span(meant.key_origin), "this value stays")
            .hint(format!("did you mean `{}`?", meant.key));
        self.report(finding, entry);
    }

    /// Whether a file that may be below this one sets the current entry too.
    fn may_override_more(&self) -> bool {
        let sets = |mut map: &Map| {
            for key in &self.path {
                match map.get(*key).map(Value::as_map) {
                    None => return false,
                    Some(None) => return true,
                    Some(Some(inner)) => map = inner,
                }
            }
            true
        };
        self.possible_layers.iter().any(sets)
    }

    /// Whether an alias may need the entry in another place.
    fn is_shared(&self, entry: &Entry) -> bool {
        let Some(file) = &self.layer.source else { return false };
        self.outline.around(offset(file, span(entry.key_origin))).any(|outer| outer.is_shared)
    }

    fn name(&self) -> String {
        let steps: Vec<_> = self.path.iter().map(|key| Step::Key(*key).to_string()).collect();
        steps.join(".")
    }

    fn report(&mut self, finding: Diagnostic, entry: &Entry) {
        let mut finding = finding.at(span(entry.key_origin), "").path(self.path[0].to_string());
        finding.hide_source |= self.layer.is_secret;
        self.findings.push(finding);
    }
}

/// Whether a value leaves the one below it as it is. An empty map above a full one usually just reserves the place.
fn repeats(own: &Value, lower: &Value) -> bool {
    match (own.as_map(), lower.as_map()) {
        (Some(own), Some(lower)) if !own.is_empty() => own
            .iter()
            .all(|entry| lower.get(entry.key).is_some_and(|lower| repeats(&entry.value, lower))),
        _ => own == lower,
    }
}

fn is_scalar(value: &Value) -> bool {
    !value.is_null() && value.as_seq().is_none() && value.as_map().is_none()
}

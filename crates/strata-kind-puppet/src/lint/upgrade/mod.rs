//! `upgrade` and `legacy-fact`: what each host would lose or fail on with Puppet 8, by cause.
//!
//! Take a host that reads `%{osfamily}` in a level and `$::fqdn` in a class:
//!
//! 1. It is evaluated as in Puppet 7. That lists both facts, and all that strict mode would refuse.
//! 2. It is evaluated as in Puppet 8, without legacy facts. If nothing changes, that is all.
//! 3. It is evaluated as in Puppet 8 with them, for the errors that have other causes.
//! 4. It is evaluated without `osfamily`, and loses a package. Without `fqdn` it is certain to fail, so that needs no run.
//!
//! A [`search`] of the text then finds the causes in code that no host runs.

mod effect;
mod search;

use std::collections::{BTreeMap, BTreeSet};

use strata_diagnostics::{Diagnostic, Severity, Span};
use strata_files::OldAndNew;
use strata_hiera::Scope as _;
use strata_puppet::{Catalog, Hazard};
use strata_site::lint::{Report, Rule, location};
use strata_site::model::state::is_among;
use strata_site::model::{Assumption, HostId, Location, parallel};
use strata_value::Key;

use crate::catalog::{HostCatalog, Withheld};
use crate::{Fleet, Site, legacy_facts};
use effect::Effect;
use search::Removals;

/// The most places, and the most distinct effects, that one finding shows.
const MAX_SHOWN: usize = 6;

/// A reason why the upgrade may break hosts. Each gets one finding.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Cause {
    LegacyFact(String),
    /// A message, and its help.
    Other(String, Option<String>),
}

impl Cause {
    fn removed_function(name: &str, advice: &str) -> Self {
        let message = format!("stdlib 9, the first for Puppet 8, has no function `{name}`");
        Self::Other(message, Some(advice.to_owned()))
    }
}

/// One cause on one host.
#[derive(Clone)]
pub(super) struct Impact {
    cause: Cause,
    places: Vec<Span>,
    effect: Effect,
}

/// What the upgrade does to one host.
#[derive(Default)]
struct HostPreview {
    has_catalog_today: bool,
    impacts: Vec<Impact>,
    /// The uses of legacy facts and removed functions in branches that only older versions of Puppet run. They are not reported.
    outgrown: Vec<Span>,
    missing_modules: Vec<String>,
    assumptions: BTreeSet<Assumption>,
}

/// Previews the upgrade for all hosts. The old fleet follows Puppet 7, and the new one Puppet 8.
pub(super) fn check(site: &Site, fleets: OldAndNew<&Fleet>, report: &mut Report) {
    let fleets = Fleet::typical_pair(fleets).unwrap_or(fleets);
    for fleet in fleets {
        fleet.prepare_catalogs();
        for site in fleet.sites() {
            site.code.read();
        }
    }
    let hosts: Vec<_> = (0..fleets.old.hosts().len() as HostId).collect();
    let names = fleets.old.names();
    let mut all = Vec::new();
    let mut verdicts: BTreeMap<_, Vec<_>> = BTreeMap::new();
    let mut missing_modules = BTreeSet::new();
    let mut assumptions = BTreeSet::new();
    let mut outgrown = BTreeSet::new();
    let in_tokens = tokens(site).map(|(fact, _)| fact).collect();
    let removals = search::removals(site);
    let previews = parallel::map_deep(&hosts, |host| preview(fleets, *host, &in_tokens, &removals));
    for (host, preview) in hosts.iter().zip(previews) {
        verdicts.entry(verdict(&preview)).or_default().push(names[*host as usize]);
        all.extend(preview.impacts.into_iter().map(|impact| (*host, impact)));
        outgrown.extend(preview.outgrown);
        missing_modules.extend(preview.missing_modules);
        assumptions.extend(preview.assumptions);
    }
    let outgrown: BTreeSet<_> = outgrown.iter().map(|span| line_of(site, *span)).collect();
    let mut mentions = search::own_code(site, &removals);
    mentions.retain(|(_, place)| !outgrown.contains(&line_of(site, *place)));
    add_findings(site, &names, all, mentions, report);
    report.catalogs = Some(hosts.len());
    for ((_, verdict), names) in verdicts {
        report.hosts_by_verdict.push((verdict, names.into_iter().map(str::to_owned).collect()));
    }
    super::catalogs::add_limits(fleets.old, &missing_modules, &assumptions, report);
}

/// Sums up a host in words, with their rank in the summary.
fn verdict(preview: &HostPreview) -> (u8, &'static str) {
    if !preview.has_catalog_today {
        return (5, "not previewed, for lack of a catalog today");
    }
    match preview.impacts.iter().map(|impact| &impact.effect).min() {
        Some(Effect::Fails(_)) => (0, "would fail"),
        Some(Effect::MayFail) => (1, "may fail"),
        Some(Effect::Changes(_)) => (2, "would change"),
        Some(Effect::Later) => (3, "would fail with stdlib 9"),
        Some(Effect::Nothing) | None => (4, "no change found"),
    }
}

/// Takes one host through the steps of the header. `in_tokens` are the facts that levels and data read.
fn preview(
    OldAndNew { old, new }: OldAndNew<&Fleet>,
    host: HostId,
    in_tokens: &BTreeSet<&str>,
    removals: &Removals,
) -> HostPreview {
    let mut today = match old.preview(host, Withheld::AsToday) {
        Ok(today) => today,
        Err(errors) => {
            let impacts = errors.iter().take(1).map(of_present_error).collect();
            return HostPreview { impacts, ..HostPreview::default() };
        }
    };
    let mut impacts = Vec::new();
    let mut outgrown = Vec::new();
    // Skip the branches for older versions of Puppet, which will not run after the upgrade.
    if today.reads_version_of_puppet() {
        let upgraded = old.preview(host, Withheld::None);
        let cause = Cause::Other("code tests the version of Puppet".to_owned(), None);
        let effect = Effect::between(&today.catalog, &upgraded);
        impacts.push(Impact { cause, places: Vec::new(), effect });
        if let Ok(upgraded) = upgraded {
            let earlier = std::mem::replace(&mut today, upgraded).catalog.hazards;
            for hazard in earlier.iter().filter(|hazard| !today.catalog.hazards.contains(hazard)) {
                if let Hazard::LegacyFact(_, place) | Hazard::RemovedFunction(.., place) = hazard {
                    outgrown.push(*place);
                }
            }
        }
    }
    impacts.extend(of_hazards(&today.catalog));
    impacts.extend(removals.of_files(&today.catalog.files));
    let trial = Trial { fleets: OldAndNew { old, new }, host, today: &today, in_tokens };
    trial.add_impacts(&mut impacts);
    HostPreview {
        has_catalog_today: !today.catalog.resources.is_empty()
            || impacts.iter().any(|impact| impact.effect != Effect::Nothing),
        impacts,
        outgrown,
        missing_modules: today.catalog.missing_modules,
        assumptions: today.assumptions,
    }
}

/// One host, which compiles today.
struct Trial<'t> {
    fleets: OldAndNew<&'t Fleet>,
    host: HostId,
    today: &'t HostCatalog,
    /// The facts that levels and data read.
    in_tokens: &'t BTreeSet<&'t str>,
}

impl Trial<'_> {
    /// Takes steps 2 to 4 of the header.
    fn add_impacts(&self, impacts: &mut Vec<Impact>) {
        let Self { fleets: OldAndNew { old, new }, host, today, .. } = *self;
        let facts = self.named_facts();
        let upgraded = new.quick_preview(host, Withheld::All);
        let outcome = Effect::between(&today.catalog, &upgraded);
        if outcome == Effect::Nothing {
            impacts.extend(facts.iter().map(|fact| of_fact(today, fact, Effect::Nothing)));
            return;
        }

        let has_legacy_facts = !legacy_facts_of(today).is_empty();
        let strict =
            if has_legacy_facts { new.quick_preview(host, Withheld::None) } else { upgraded };
        let error = match &strict {
            Ok(strict) => new_errors(&today.catalog, &strict.catalog).next(),
            Err(errors) => errors.iter().next(),
        };
        if let Some(error) = error {
            let is_known = |impact: &Impact| {
                impact.places.contains(&location(error)) && impact.effect == Effect::Fails(None)
            };
            if !impacts.iter().any(is_known) {
                impacts.push(of_error(error, Effect::Fails(None)));
            }
        }
        for fact in facts {
            let key = Key::new(fact);
            let withheld = Withheld::One(key);
            let is_needed = today.catalog.hazards.contains(&Hazard::NeededFact(key));
            let effect = match &strict {
                _ if is_needed && !self.in_tokens.contains(fact) => {
                    Effect::Fails(Some(format!("unknown variable `{fact}`")))
                }
                // Only Puppet 8 refuses a token without its fact. So let it judge, unless it fails even with all facts.
                Ok(strict) if error.is_none() => {
                    Effect::between(&strict.catalog, &new.quick_preview(host, withheld))
                }
                _ => Effect::between(&today.catalog, &old.preview(host, withheld)),
            };
            impacts.push(of_fact(today, fact, effect));
        }

        // The upgrade as a whole may be worse than any single cause explains.
        let worst = impacts.iter().map(|impact| &impact.effect).min().unwrap_or(&Effect::Nothing);
        if outcome < *worst && std::mem::discriminant(&outcome) != std::mem::discriminant(worst) {
            let hint = "look for code that takes `$facts` or all variables as a whole, or falls back from one legacy fact to another";
            let cause =
                Cause::Other("Puppet 8 gives another result".to_owned(), Some(hint.to_owned()));
            impacts.push(Impact { cause, places: listings_in(&today.catalog), effect: outcome });
        }
    }

    /// Lists the legacy facts that the host reads. Code that lists all variables reads a hundred, so then only those
    /// count that some code or token names.
    fn named_facts(&self) -> BTreeSet<&str> {
        let catalog = &self.today.catalog;
        let mut facts = legacy_facts_of(self.today);
        if !listings_in(catalog).is_empty() {
            facts.retain(|fact| {
                self.in_tokens.contains(fact) || !places_of(catalog, Key::new(fact)).is_empty()
            });
        }
        facts
    }
}

/// Lists the errors that a typical host has only in the new catalog.
fn new_errors<'c>(old: &Catalog, new: &'c Catalog) -> impl Iterator<Item = &'c Diagnostic> {
    new.tolerated_errors.iter().filter(|error| !is_among(error, &old.tolerated_errors))
}

/// Lists the calls of removed functions, and what strict mode refuses. An error at such a call makes that call worse.
fn of_hazards(catalog: &Catalog) -> Vec<Impact> {
    let mut impacts = Vec::new();
    for hazard in &catalog.hazards {
        if let Hazard::RemovedFunction(name, advice, place) = hazard {
            let cause = Cause::removed_function(&name.to_string(), advice);
            impacts.push(Impact { cause, places: vec![*place], effect: Effect::Later });
        }
    }
    let calls = impacts.len();
    for hazard in &catalog.hazards {
        let Hazard::Strict(error, is_certain) = hazard else { continue };
        let effect = if *is_certain { Effect::Fails(None) } else { Effect::MayFail };
        match impacts[..calls].iter_mut().find(|impact| impact.places == [location(error)]) {
            Some(call) => call.effect = effect.min(call.effect.clone()),
            None => impacts.push(of_error(error, effect)),
        }
    }
    impacts
}

fn of_present_error(error: &Diagnostic) -> Impact {
    let message = format!("cannot preview a host that fails today: {}", error.message);
    Impact { cause: Cause::Other(message, error.hint.clone()), ..of_error(error, Effect::MayFail) }
}

fn of_error(error: &Diagnostic, effect: Effect) -> Impact {
    let cause =
        Cause::Other(format!("Puppet 8 refuses this: {}", error.message), error.hint.clone());
    // An error that hides its source gets no place, because the excerpt could show a secret.
    let places = if error.hide_source { Vec::new() } else { vec![location(error)] };
    Impact { cause, places, effect }
}

fn legacy_facts_of(compiled: &HostCatalog) -> BTreeSet<&str> {
    let facts = compiled.facts.iter().map(|name| fact_in(name));
    facts.filter(|fact| legacy_facts::is_legacy(fact)).collect()
}

/// Returns `os` for `facts.os.name`, and for `::os`.
fn fact_in(variable: &str) -> &str {
    let name = variable.trim_start_matches("::");
    name.strip_prefix("facts.").unwrap_or(name).split('.').next().unwrap_or(name)
}

/// Locates the code that lists all variables.
fn listings_in(catalog: &Catalog) -> Vec<Span> {
    let places = catalog.hazards.iter().filter_map(|hazard| match hazard {
        Hazard::AllVariables(place) => Some(*place),
        _ => None,
    });
    places.collect()
}

fn places_of(catalog: &Catalog, fact: Key) -> Vec<Span> {
    let places = catalog.hazards.iter().filter_map(|hazard| match hazard {
        Hazard::LegacyFact(name, place) if *name == fact => Some(*place),
        _ => None,
    });
    places.collect()
}

fn of_fact(base: &HostCatalog, fact: &str, effect: Effect) -> Impact {
    let places = places_of(&base.catalog, Key::new(fact));
    Impact { cause: Cause::LegacyFact(fact.to_owned()), places, effect }
}

/// For a host that has Puppet 8 already, lists the legacy facts whose absence changes its catalog.
pub(super) fn absent_facts(fleet: &Fleet, host: HostId, compiled: &HostCatalog) -> Vec<Impact> {
    let mut facts = legacy_facts_of(compiled);
    facts.retain(|fact| fleet.scope_of(host).lookup(fact).is_none());
    if facts.is_empty() {
        return Vec::new();
    }
    let Ok(base) = fleet.preview(host, Withheld::None) else { return Vec::new() };
    let mut impacts = Vec::new();
    for fact in facts {
        let without = fleet.quick_preview(host, Withheld::One(Key::new(fact)));
        let effect = Effect::between(&base.catalog, &without);
        if effect != Effect::Nothing {
            impacts.push(of_fact(&base, fact, effect));
        }
    }
    impacts
}

/// Makes one finding for each cause. `mentions` are the places that the [`search`] has found in the text of code.
pub(super) fn add_findings(
    site: &Site,
    names: &[&str],
    impacts: Vec<(HostId, Impact)>,
    mentions: Vec<(Cause, Span)>,
    report: &mut Report,
) {
    let mut causes: BTreeMap<_, (BTreeSet<Span>, BTreeMap<HostId, Effect>)> = BTreeMap::new();
    for (host, Impact { cause, places, effect }) in impacts {
        let (all_places, effects) = causes.entry(cause).or_default();
        all_places.extend(places.into_iter().filter(|span| !span.is_none()));
        let worst = effects.entry(host).or_insert(Effect::Nothing);
        *worst = effect.min(worst.clone());
    }
    let mut tried = BTreeSet::new();
    for (cause, (places, _)) in &causes {
        tried.extend(places.iter().map(|span| (cause.clone(), line_of(site, *span))));
    }
    let mut untried = BTreeSet::new();
    for (cause, place) in mentions {
        if !tried.contains(&(cause.clone(), line_of(site, place))) {
            untried.insert(cause.clone());
            causes.entry(cause).or_default().0.insert(place);
        }
    }
    for (cause, (mut places, effects)) in causes {
        let is_untried = untried.contains(&cause);
        let mut finding = match cause {
            Cause::LegacyFact(fact) => {
                places.extend(tokens(site).filter(|(name, _)| *name == fact).map(|(_, span)| span));
                let message = format!("agents of Puppet 8 do not send the legacy fact `{fact}`");
                let hint = legacy_facts::advice(&fact);
                Diagnostic { hint, ..Rule::LegacyFact.finding(message) }
            }
            Cause::Other(message, hint) => Diagnostic { hint, ..Rule::Upgrade.finding(message) },
        };
        finding.severity = match effects.values().min() {
            Some(Effect::Fails(_)) => Severity::Error,
            Some(Effect::Nothing) if places.is_empty() => continue,
            Some(Effect::Nothing) if !is_untried => Severity::Note,
            _ => Severity::Warning,
        };
        add_effects(&mut finding, names, effects);
        if is_untried {
            let part = if places.len() == 1 { "this" } else { "all of these lines" };
            finding.notes.push(format!("no host runs {part}, so the effect there is unknown"));
        }
        report.findings.push(with_places(site, finding, places));
    }
}

/// Returns the file's name and the line. A search and an evaluation give one place different spans.
fn line_of(site: &Site, span: Span) -> Option<Location> {
    Location::at(span.start, site.sources())
}

/// Lists the facts that the tokens of levels and of data read, each with its location.
fn tokens(site: &Site) -> impl Iterator<Item = (&str, Span)> {
    site.hierarchy.used_variables().map(|variable| (fact_in(&variable.name), variable.span))
}

/// Adds a note for each distinct effect, with its hosts.
fn add_effects(finding: &mut Diagnostic, names: &[&str], effects: BTreeMap<HostId, Effect>) {
    let mut groups: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for (host, effect) in effects {
        if effect != Effect::Nothing || finding.severity == Severity::Note {
            groups.entry(effect).or_default().push(names[host as usize]);
        }
    }
    for (effect, hosts) in groups.iter().take(MAX_SHOWN) {
        finding.notes.push(format!("{} {effect}", first_of(hosts, 3)));
    }
    let others: Vec<_> = groups.into_values().skip(MAX_SHOWN).flatten().collect();
    if !others.is_empty() {
        finding.notes.push(format!("it also affects {}; `--node` shows how", first_of(&others, 3)));
    }
}

/// Points a finding at its places, one for each line. The site's own files come first.
fn with_places(site: &Site, mut finding: Diagnostic, places: BTreeSet<Span>) -> Diagnostic {
    let mut lines = BTreeMap::new();
    for span in places {
        if let Some(place) = site.sources().locate(span.start) {
            let name = place.file.name().to_owned();
            lines.entry((site.is_third_party(&name), name, place.line)).or_insert(span);
        }
    }
    for (at, span) in lines.values().take(MAX_SHOWN).enumerate() {
        finding = if at == 0 { finding.at(*span, "") } else { finding.label(*span, "also here") };
    }
    let others: Vec<_> =
        lines.keys().skip(MAX_SHOWN).map(|(_, name, line)| format!("{name}:{line}")).collect();
    if !others.is_empty() {
        finding.notes.push(format!("also at {}", others.join(", ")));
    }
    finding
}

fn first_of(names: &[&str], most: usize) -> String {
    match names.split_at_checked(most) {
        Some((first, rest @ [_, ..])) => format!("{} and {} more", first.join(", "), rest.len()),
        _ => names.join(", "),
    }
}

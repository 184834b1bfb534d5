//! `upgrade` and `legacy-fact`: what each host would lose or fail on with Puppet 8, by cause.
//!
//! Take a host that reads `%{osfamily}` in a level and `$::fqdn` in a class:
//!
//! 1. It is evaluated as in Puppet 7. That lists both facts, and all that strict mode would refuse.
//! 2. It is evaluated again without each fact. Without `osfamily` it loses a package, and without `fqdn` it fails.
//! 3. It is evaluated as in Puppet 8, with and without legacy facts, for whatever those causes do not explain.

mod effect;

use std::collections::{BTreeMap, BTreeSet};

use strata_diagnostics::{Diagnostic, Severity, Span};
use strata_hiera::Scope as _;
use strata_puppet::Hazard;
use strata_value::Key;

use super::{Report, Rule, location};
use crate::kinds::puppet::catalog::{Catalog, HostCatalog, Withheld};
use crate::kinds::puppet::{Fleet, Site, legacy_facts};
use crate::model::state::is_among;
use crate::model::{Assumption, HostId, parallel};
use effect::Effect;

/// The most places, and the most distinct effects, that one finding shows.
const MAX_SHOWN: usize = 6;

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Cause {
    LegacyFact(String),
    /// A message, and its help.
    Other(String, Option<String>),
}

/// One cause on one host.
pub(super) struct Impact {
    cause: Cause,
    places: Vec<Span>,
    effect: Effect,
}

#[derive(Default)]
struct HostPreview {
    has_catalog_today: bool,
    impacts: Vec<Impact>,
    missing_modules: Vec<String>,
    assumptions: BTreeSet<Assumption>,
}

/// The fleets follow Puppet 7 and Puppet 8.
pub(super) fn check(site: &Site, fleets: [&Fleet; 2], report: &mut Report) {
    let fleets = Fleet::typical_pair(fleets).unwrap_or(fleets);
    for fleet in fleets {
        fleet.prepare_catalogs();
        for part in &fleet.parts {
            part.site.code.read();
        }
    }
    let hosts: Vec<_> = (0..fleets[0].hosts().len() as HostId).collect();
    let names = fleets[0].names();
    let mut all = Vec::new();
    let mut verdicts: BTreeMap<_, Vec<_>> = BTreeMap::new();
    let mut missing_modules = BTreeSet::new();
    let mut assumptions = BTreeSet::new();
    let in_tokens = tokens(site).map(|(fact, _)| fact).collect();
    let previews = parallel::map_deep(&hosts, |it| preview(fleets, *it, &in_tokens));
    for (host, preview) in hosts.iter().zip(previews) {
        verdicts.entry(verdict(&preview)).or_default().push(names[*host as usize]);
        all.extend(preview.impacts.into_iter().map(|it| (*host, it)));
        missing_modules.extend(preview.missing_modules);
        assumptions.extend(preview.assumptions);
    }
    add_findings(site, &names, all, report);
    report.catalogs = Some(hosts.len());
    for ((_, verdict), names) in verdicts {
        report.hosts_by_verdict.push((verdict, names.into_iter().map(str::to_owned).collect()));
    }
    super::catalogs::add_limits(&missing_modules, &assumptions, report);
}

/// Returns its rank and its words.
fn verdict(preview: &HostPreview) -> (u8, &'static str) {
    if !preview.has_catalog_today {
        return (5, "not previewed, for lack of a catalog today");
    }
    match preview.impacts.iter().map(|it| &it.effect).min() {
        Some(Effect::Fails(_)) => (0, "would fail"),
        Some(Effect::MayFail) => (1, "may fail"),
        Some(Effect::Changes(_)) => (2, "would change"),
        Some(Effect::Later) => (3, "would fail with stdlib 9"),
        Some(Effect::Nothing) | None => (4, "no change found"),
    }
}

fn preview([old, new]: [&Fleet; 2], host: HostId, in_tokens: &BTreeSet<&str>) -> HostPreview {
    let mut today = match old.preview(host, Withheld::AsToday) {
        Ok(today) => today,
        Err(errors) => {
            let impacts = errors.iter().take(1).map(of_present_error).collect();
            return HostPreview { impacts, ..HostPreview::default() };
        }
    };
    let mut impacts = Vec::new();
    // Skip the branches for older versions of Puppet, which will not run after the upgrade.
    if today.reads_version_of_puppet() {
        let upgraded = old.preview(host, Withheld::None);
        let cause = Cause::Other("code tests the version of Puppet".to_owned(), None);
        let effect = Effect::between(&today.catalog, &upgraded);
        impacts.push(Impact { cause, places: Vec::new(), effect });
        today = upgraded.unwrap_or(today);
    }
    impacts.extend(of_hazards(&today.catalog));
    let strict = new.preview(host, Withheld::None);
    let errors: Vec<_> = match &strict {
        Ok(strict) => new_errors(&today.catalog, &strict.catalog).take(1).collect(),
        Err(errors) => errors.iter().take(1).collect(),
    };
    for error in &errors {
        if !impacts
            .iter()
            .any(|it| it.places.contains(&location(error)) && it.effect == Effect::Fails(None))
        {
            impacts.push(of_error(error, Effect::Fails(None)));
        }
    }
    // Only Puppet 8 refuses a token without its fact, so it is the better judge if it gets that far.
    let (judge, base) = match &strict {
        Ok(strict) if errors.is_empty() => (new, strict),
        _ => (old, &today),
    };
    // Code that lists all variables reads a hundred facts. One last evaluation covers those that nothing names.
    let listings = listings_in(&today.catalog);
    for fact in legacy_facts_of(&today) {
        if listings.is_empty()
            || in_tokens.contains(fact)
            || !places_of(&today.catalog, Key::new(fact)).is_empty()
        {
            impacts.push(of_fact(judge, host, base, fact));
        }
    }

    let worst = impacts.iter().map(|it| it.effect.clone()).min().unwrap_or(Effect::Nothing);
    if !matches!(worst, Effect::Fails(_)) {
        let effect = Effect::between(&today.catalog, &new.preview(host, Withheld::All));
        if effect < worst && std::mem::discriminant(&effect) != std::mem::discriminant(&worst) {
            let hint = "look for code that takes `$facts` or all variables as a whole, or falls back from one legacy fact to another";
            let cause =
                Cause::Other("Puppet 8 gives another result".to_owned(), Some(hint.to_owned()));
            impacts.push(Impact { cause, places: listings, effect });
        }
    }
    HostPreview {
        has_catalog_today: !today.catalog.resources.is_empty()
            || impacts.iter().any(|it| it.effect != Effect::Nothing),
        impacts,
        missing_modules: today.catalog.missing_modules,
        assumptions: today.assumptions,
    }
}

/// Lists the errors that a typical host has only in the new catalog.
fn new_errors<'c>(old: &Catalog, new: &'c Catalog) -> impl Iterator<Item = &'c Diagnostic> {
    new.tolerated_errors.iter().filter(|it| !is_among(it, &old.tolerated_errors))
}

fn of_hazards(catalog: &Catalog) -> Vec<Impact> {
    let mut impacts = Vec::new();
    for hazard in &catalog.hazards {
        if let Hazard::RemovedFunction(name, advice, place) = hazard {
            let message = format!("stdlib 9, the first for Puppet 8, has no function `{name}`");
            let cause = Cause::Other(message, Some((*advice).to_owned()));
            impacts.push(Impact { cause, places: vec![*place], effect: Effect::Later });
        }
    }
    let calls = impacts.len();
    for hazard in &catalog.hazards {
        let Hazard::Strict(error, is_certain) = hazard else { continue };
        let effect = if *is_certain { Effect::Fails(None) } else { Effect::MayFail };
        match impacts[..calls].iter_mut().find(|it| it.places == [location(error)]) {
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
    // Such an excerpt could show a secret.
    let places = if error.hide_source { Vec::new() } else { vec![location(error)] };
    Impact { cause, places, effect }
}

fn legacy_facts_of(compiled: &HostCatalog) -> BTreeSet<&str> {
    compiled.facts.iter().map(|it| fact_in(it)).filter(|it| legacy_facts::is_legacy(it)).collect()
}

/// Returns `os` for `facts.os.name`, and for `::os`.
fn fact_in(variable: &str) -> &str {
    let name = variable.trim_start_matches("::");
    name.strip_prefix("facts.").unwrap_or(name).split('.').next().unwrap_or(name)
}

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

fn of_fact(fleet: &Fleet, host: HostId, base: &HostCatalog, fact: &str) -> Impact {
    let key = Key::new(fact);
    let places = places_of(&base.catalog, key);
    let effect = Effect::between(&base.catalog, &fleet.preview(host, Withheld::One(key)));
    Impact { cause: Cause::LegacyFact(fact.to_owned()), places, effect }
}

/// For a host that has Puppet 8 already, lists the legacy facts whose absence changes its catalog.
pub(super) fn absent_facts(fleet: &Fleet, host: HostId, compiled: &HostCatalog) -> Vec<Impact> {
    let (part, local) = fleet.place(host);
    let mut facts = legacy_facts_of(compiled);
    facts.retain(|it| part.site.hosts[local].lookup(it).is_none());
    if facts.is_empty() {
        return Vec::new();
    }
    let Ok(base) = fleet.preview(host, Withheld::None) else { return Vec::new() };
    let impacts = facts.into_iter().map(|it| of_fact(fleet, host, &base, it));
    impacts.filter(|it| it.effect != Effect::Nothing).collect()
}

pub(super) fn add_findings(
    site: &Site,
    names: &[&str],
    impacts: Vec<(HostId, Impact)>,
    report: &mut Report,
) {
    let mut causes: BTreeMap<_, (BTreeSet<Span>, BTreeMap<HostId, Effect>)> = BTreeMap::new();
    for (host, Impact { cause, places, effect }) in impacts {
        let (all_places, effects) = causes.entry(cause).or_default();
        all_places.extend(places.into_iter().filter(|it| !it.is_none()));
        let worst = effects.entry(host).or_insert(Effect::Nothing);
        *worst = effect.min(worst.clone());
    }
    for (cause, (mut places, effects)) in causes {
        let mut finding = match cause {
            Cause::LegacyFact(fact) => {
                places.extend(tokens(site).filter(|(name, _)| *name == fact).map(|(_, span)| span));
                let message = format!("agents of Puppet 8 do not send the legacy fact `{fact}`");
                Diagnostic {
                    hint: legacy_facts::advice(&fact),
                    ..Rule::LegacyFact.finding(message)
                }
            }
            Cause::Other(message, hint) => Diagnostic { hint, ..Rule::Upgrade.finding(message) },
        };
        finding.severity = match effects.values().min() {
            Some(Effect::Fails(_)) => Severity::Error,
            Some(Effect::Nothing) if places.is_empty() => continue,
            Some(Effect::Nothing) => Severity::Note,
            _ => Severity::Warning,
        };
        add_effects(&mut finding, names, effects);
        report.findings.push(with_places(site, finding, places));
    }
}

/// Lists the facts that the tokens of levels and of data read, each with its location.
fn tokens(site: &Site) -> impl Iterator<Item = (&str, Span)> {
    let of_levels = site.hierarchy.levels.iter().map(strata_hiera::index::Level::tokens);
    let of_data = site.hierarchy.files_in_use().flat_map(|file| file.tokens.iter());
    let variables = of_levels.chain(of_data).flat_map(|it| &it.variables);
    variables.map(|it| (fact_in(&it.name), it.span))
}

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

/// The site's own files come first.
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

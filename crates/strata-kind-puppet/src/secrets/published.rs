//! Collects the hidden texts of a Hiera site for publishing.

use hashbrown::HashSet;
use strata_hiera::index::Outcome;
use strata_site::diff::{Change, Diff, Hunk};
use strata_site::model::marks::{hidden_if, shares_memory};
use strata_site::model::reason::Reason;
use strata_site::model::records::SENSITIVE;
use strata_site::model::{HostId, Location, parallel};
use strata_site::secrets::texts::{may_be_password, text_of};
use strata_site::secrets::{PublishingFilter, is_switch};
use strata_value::Value;

use crate::catalog::HostCatalog;
use crate::data_file::DataFile;
use crate::keys::IndexedKey;
use crate::question::Question;
use crate::{Fleet, Site};

/// Collects the hidden values of one side of [`Fleet::diff`], also from files that no host reads.
pub(crate) fn add_fleet(filter: &mut PublishingFilter<'_>, fleet: &Fleet) {
    add_written(filter, fleet);
    for site in fleet.parts.iter().map(|part| &part.site) {
        let resolved = parallel::map_cheap(&site.keys.all, |key| in_lookups(filter, site, key));
        filter.hidden_texts.extend(resolved.into_iter().flatten());
    }
}

/// Collects them only as the files have them, with their tokens.
pub(crate) fn add_written(filter: &mut PublishingFilter<'_>, fleet: &Fleet) {
    for site in fleet.parts.iter().map(|part| &part.site) {
        site.code.read();
        let written =
            parallel::map_cheap(&site.hierarchy.files, |file| in_file(filter, site, file));
        filter.hidden_texts.extend(written.into_iter().flatten());
    }
}

/// Collects what code has put into the changed contents and the refreshed commands of one side from values with secret names.
///
/// The data does not have the default of `$password`, nor that which a template makes of a password.
pub(crate) fn add_contents(filter: &mut PublishingFilter<'_>, fleet: &Fleet, diff: &Diff) {
    let fleet = if diff.has_typical_hosts { fleet.typical().unwrap_or(fleet) } else { fleet };
    if fleet.is_typical() {
        // Its tokens have other values than those of the samples.
        add_fleet(filter, fleet);
    }
    add_written_blocks(filter, fleet, diff);
    let is_of_content = |change: &Change| {
        !change.edit.excerpt.hunks.is_empty()
            || change.edit.path.ends_with(".content")
            || change.edit.declared.attributes.is_some()
            || !change.refreshes.by_verb().is_empty()
    };
    let hosts = diff.hosts_to_search(fleet.hosts().len(), is_of_content);
    add_catalogs(filter, fleet, &hosts);
    if let Some(trials) = fleet.trials.get() {
        add_catalogs(filter, trials, &(0..trials.hosts().len() as HostId).collect::<Vec<_>>());
    }
}

/// Collects the guessed secrets in the manifests that a diff shows as they are written.
fn add_written_blocks(filter: &mut PublishingFilter<'_>, fleet: &Fleet, diff: &Diff) {
    let written = diff.remainders.iter().filter(|remainder| !remainder.is_trial());
    for change in written.flat_map(|remainder| &remainder.changes) {
        let hunks = &change.edit.excerpt.hunks;
        if hunks.is_empty() {
            continue;
        }
        // The diff has no path for the manifest, so its lines must tell.
        for code in fleet.parts.iter().flat_map(|part| part.site.code.texts()) {
            if hunks.iter().all(|hunk| is_in(hunk, code)) {
                filter.add_blocks_of(code);
            }
        }
    }
}

fn add_catalogs(filter: &mut PublishingFilter<'_>, fleet: &Fleet, hosts: &[HostId]) {
    let texts = parallel::map_deep(hosts, |host| {
        // A host that fails has no contents.
        fleet.explained_catalog(*host).map_or_default(|catalog| in_catalog(filter, &catalog))
    });
    filter.hidden_texts.extend(texts.into_iter().flatten());
}

/// A line of a content that shows values.
struct ComputedLine {
    text: String,
    reasons: Vec<Reason>,
}

fn in_catalog(filter: &PublishingFilter<'_>, host: &HostCatalog) -> Vec<String> {
    let parameters = host.catalog.resources.iter().flat_map(|resource| &resource.parameters);
    let mut texts = Vec::new();
    let mut lines = Vec::new();
    // Code passes one large map on to many resources.
    let mut searched = HashSet::new();
    for entry in parameters.chain(&host.catalog.variables) {
        let name = entry.key.as_str().unwrap_or_default();
        if !entry.value.contains_marks() && searched.insert((name, &entry.value)) {
            filter.filter.collect(&filter.filter.root(name), &entry.value, &mut texts);
        }
        if name == "content" {
            lines.extend(computed_lines(host, &entry.value));
        }
    }

    let hidden_places = hidden_inputs(filter, host, &lines);
    let has_secret_name = |reason: &Reason| match reason {
        Reason::Data(_, Some(place)) => hidden_places.contains(place),
        Reason::Default(path, _) | Reason::Host(path) => {
            path.split('.').any(|name| filter.filter.verdict(name, path) == Some(true))
        }
        _ => false,
    };
    for line in lines {
        if line.reasons.iter().any(has_secret_name) {
            texts.push(line.text);
        }
    }
    texts.retain(|text| may_be_password(text));
    texts
}

/// Lists the lines of a content that may show a secret without a mark.
fn computed_lines(host: &HostCatalog, content: &Value) -> Vec<ComputedLine> {
    let mut lines = Vec::new();
    let Some(content) = host.catalog.content(content) else { return lines };
    for (line, explained) in content.lines.iter().zip(host.explain_lines(&content)) {
        let shows_values = line.secret().is_none() && !explained.is_verbatim;
        let sets_switch = line.shown.split_whitespace().last().is_some_and(is_switch);
        if shows_values && !sets_switch {
            let text = line.shown.trim().to_owned();
            lines.push(ComputedLine { text, reasons: explained.reasons });
        }
    }
    lines
}

/// Finds the locations of the hidden values among the data that some lines come from.
fn hidden_inputs(
    filter: &PublishingFilter<'_>,
    host: &HostCatalog,
    lines: &[ComputedLine],
) -> HashSet<Location> {
    let mut input_places = HashSet::new();
    for reason in lines.iter().flat_map(|line| &line.reasons) {
        if let Reason::Data(_, Some(place)) = reason {
            input_places.insert(place);
        }
    }
    let mut hidden_places = HashSet::new();
    // The list repeats a result for each of its tokens, with the key of that token.
    for repeats in host.found_values().chunk_by(|(_, one), (_, next)| shares_memory(one, next)) {
        let (_, value) = &repeats[0];
        let mut inputs = Vec::new();
        for (_, leaf) in value.leaves() {
            if let Some(address) = leaf.origin().address()
                && let Some(place) = Location::at(address, &host.sources)
                && input_places.contains(&place)
                && let Some(text) = text_of(leaf)
            {
                inputs.push((place, text));
            }
        }
        if inputs.is_empty() {
            continue;
        }
        let mut hidden = Vec::new();
        let keys: HashSet<_> = repeats.iter().map(|(key, _)| key).collect();
        for key in keys {
            filter.filter.collect(&filter.filter.root(&key.to_string()), value, &mut hidden);
        }
        for (place, text) in inputs {
            if hidden.contains(&text) {
                hidden_places.insert(place);
            }
        }
    }
    hidden_places
}

/// Lists the hidden texts in a file as they are written, except for entries that the filter has had before.
fn in_file(filter: &PublishingFilter<'_>, site: &Site, file: &DataFile) -> Vec<String> {
    let secrets = site.secrets();
    let mut texts = Vec::new();
    for (_, name, entry) in file.entries() {
        // The index has the options of the files that are read.
        let is_secret = !file.is_read && secrets.of_key_in(file, entry.key);
        let value = hidden_if(is_secret, &secrets.mark(entry.key, &entry.value));
        filter.collect_once(name, &value, &mut texts);
    }
    texts
}

/// Lists the hidden texts that tokens produce, as in `password: "%{lookup('shared')}"`.
fn in_lookups(filter: &PublishingFilter<'_>, site: &Site, key: &IndexedKey) -> Vec<String> {
    let root = filter.filter.root(key.name.as_str());
    let mut written = Vec::new();
    for definition in site.definitions(key) {
        let tokens = definition.tokens;
        if !tokens.keys.is_empty() || !tokens.variables.is_empty() {
            let value = site.secrets().mark(key.name.root(), &definition.entry.value);
            filter.filter.collect(&root, &value, &mut written);
        }
    }
    let mut texts = Vec::new();
    if written.iter().any(|text| text.contains("%{")) {
        let question = Question::new(site, &key.name, None);
        // Hosts that read different files often get the same value.
        let mut searched = HashSet::new();
        for hosts in question.groups() {
            if let Outcome::Value(value) = question.outcome(hosts[0])
                && searched.insert(value.clone())
            {
                filter.filter.collect(&root, &value, &mut texts);
            }
        }
    }
    texts
}

/// Whether some code has the visible lines of one side of a hunk.
fn is_in(hunk: &Hunk, code: &str) -> bool {
    let has = |line: &String| line.contains(SENSITIVE) || code.contains(line.trim());
    hunk.before.iter().chain(&hunk.after).all(has)
        && (hunk.lost.iter().all(has) || hunk.gained.iter().all(has))
}

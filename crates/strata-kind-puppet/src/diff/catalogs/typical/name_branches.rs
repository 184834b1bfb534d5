//! Tries further hosts for the branches on the host's name that no sample takes.
//!
//! Suppose that `signers.test` changes, and that `role::signer` has this code:
//!
//! ```puppet
//! $tier = $facts['networking']['hostname'] ? { /^test-signer\d+/ => 'test', default => 'live' }
//! $signer = lookup("signers.${tier}")
//! ```
//!
//! The sample of that role has a made-up name, so it never reads the changed member. The same host called
//! `test-signer1` does, and becomes a [trial](super::trials).
//!
//! Only the tests in manifests that are *near* the change count. Such a manifest has changed itself, or names a changed
//! key, a changed member, or a class that reads the key.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Mutex;

use strata_diagnostics::Span;
use strata_files::DiffSide;
use strata_files::path::clean;
use strata_puppet::{Catalog, Language, NameOperand, NameTest, Part};
use strata_ruby_text::Pattern;
use strata_site::diff::{Differences, Group};
use strata_site::model::{HostId, Location};
use strata_value::Value;

use super::TypicalComparison;
use super::lines::ChangedCode;
use crate::catalog::HostCatalog;
use crate::code::CodeFile;
use crate::diff::catalogs::changes::{SideLocation, host_may_change};
use crate::diff::catalogs::lock;
use crate::samples::TypicalHost;
use crate::{Fleet, Site};

/// The most names to try. Each costs two catalogs.
const MAX_NAMES: usize = 12;

/// A manifest that tests the host's name has one of these words.
const WORDS_OF_NAMES: [&str; 5] = ["hostname", "domain", "fqdn", "certname", "clientcert"];

/// The tests of the host's name near a change, and the samples that have met them.
pub(super) struct NameBranches {
    manifests: Vec<NearManifest>,
    branches: Mutex<BTreeMap<Branch, Visitors>>,
}

/// The samples that have read the manifest of a branch.
#[derive(Default)]
struct Visitors {
    all: BTreeSet<HostId>,
    /// The samples that have also read a changed key near that manifest.
    with_key: BTreeSet<HostId>,
}

/// A manifest near the change that tests the name of the host.
#[derive(Default)]
struct NearManifest {
    part: usize,
    /// The path as a catalog lists it. It is `None` for the main manifest, which every host runs.
    path: Option<String>,
    tests: Vec<NameTest>,
    /// The changed keys near it.
    keys: BTreeSet<String>,
    /// The samples for which one of those keys changes.
    hosts: BTreeSet<HostId>,
    /// Its position among the changed files of code, if it is one.
    changed: Option<usize>,
}

/// One pattern that a manifest matches the name against.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Branch {
    /// The position in [`NameBranches::manifests`].
    manifest: usize,
    span: Span,
    pattern: String,
    has_domain: bool,
}

#[derive(Default)]
struct ChangedKey {
    /// A manifest with one of these words is near the key.
    words: BTreeSet<String>,
    /// The calls of `lookup` that may compute the key. A manifest with one of them is near the key too.
    computing_calls: Vec<Span>,
    hosts: BTreeSet<HostId>,
}

impl ChangedKey {
    /// Adds a string that a branch may have as its result, as `/^test-/ => 'test'` has.
    fn add_choice(&mut self, text: &str) {
        self.words.extend([format!("'{text}'"), format!("\"{text}\""), format!("=> {text}")]);
    }
}

/// A sample with another name.
pub(super) struct RenamedSample {
    pub sample: HostId,
    pub host: TypicalHost,
}

impl NameBranches {
    /// `found` has the changes of the keys.
    pub(super) fn find(
        fleet: &Fleet,
        changed_code: &[ChangedCode<'_>],
        found: &Differences,
    ) -> Self {
        let mut manifests = Vec::new();
        for (part, site) in fleet.sites().enumerate() {
            let keys = changed_keys(fleet, site, found);
            if keys.is_empty() && changed_code.is_empty() {
                continue;
            }
            for file in &site.code.files {
                let place = &file.place;
                let changed = changed_code.iter().position(|code| code.path == place.path);
                if keys.is_empty() && changed.is_none() {
                    continue;
                }
                let Some(text) = text_with_name(file) else { continue };
                let mut near = NearManifest { part, changed, ..NearManifest::default() };
                for (name, key) in &keys {
                    if key.computing_calls.iter().any(|call| is_in(*call, file))
                        || key.words.iter().any(|word| has_word(text, word))
                    {
                        near.hosts.extend(&key.hosts);
                        near.keys.insert((*name).to_owned());
                    }
                }
                if !near.hosts.is_empty() || changed.is_some() {
                    near.tests = site.code.environment().name_tests(&place.path, place.module());
                    near.path =
                        if place.is_main_manifest() { None } else { Some(clean(&place.path)) };
                    manifests.push(near);
                }
            }
        }
        manifests.retain(|manifest| !manifest.tests.is_empty());
        Self { manifests, branches: Mutex::default() }
    }

    /// Records the branches in the manifests that the new catalog of a sample has read.
    pub(super) fn note_catalog(&self, host: HostId, part: usize, compiled: &HostCatalog) {
        let catalog = &compiled.catalog;
        for (position, manifest) in self.manifests.iter().enumerate() {
            let is_near = manifest.changed.is_some() || manifest.hosts.contains(&host);
            let is_listed = |path: &str| catalog.files.binary_search(&path).is_ok();
            let is_read = manifest.path.as_deref().is_none_or(is_listed);
            if manifest.part != part || !is_near || !is_read {
                continue;
            }
            let has_key = compiled.root_keys().any(|key| manifest.keys.contains(key));
            for &NameTest { ref operand, has_domain, span, .. } in &manifest.tests {
                for pattern in patterns_of(operand, catalog) {
                    let branch = Branch { manifest: position, span, pattern, has_domain };
                    let mut branches = lock(&self.branches);
                    let visitors = branches.entry(branch).or_default();
                    visitors.all.insert(host);
                    if has_key {
                        visitors.with_key.insert(host);
                    }
                }
            }
        }
    }
}

impl TypicalComparison<'_> {
    /// Renames a sample for each branch that none takes. Adds a doubt for each branch that it has to leave out.
    pub(super) fn rename_samples(&self, found: &mut Differences) -> Vec<RenamedSample> {
        let fleet = self.fleets.new;
        let mut renamed: Vec<RenamedSample> = Vec::new();
        let mut doubted = BTreeSet::new();
        for (branch, Visitors { all, with_key }) in &*lock(&self.name_branches.branches) {
            let manifest = &self.name_branches.manifests[branch.manifest];
            let has_unreached_line = manifest
                .changed
                .is_some_and(|file| self.changed_code[file].first_unreached().is_some());
            // Prefer the samples that have read the key. There are none if the branch itself declares the class that reads it.
            let visitors = if with_key.is_empty() { all } else { with_key };
            let mut samples: Vec<_> = visitors.iter().copied().collect();
            samples.retain(|id| has_unreached_line || manifest.hosts.contains(id));
            // Samples with made-up names come first, because such a name is easier to replace than a real one.
            samples.sort_by_key(|id| fleet.typical_hosts[*id as usize].is_named());
            let Some(&first) = samples.first() else { continue };
            let Ok(pattern) = Pattern::new(&branch.pattern) else { continue };

            let of_samples = samples.iter().map(|id| &fleet.typical_hosts[*id as usize]);
            let of_trials = renamed.iter().filter(|earlier| samples.contains(&earlier.sample));
            let mut hosts = of_samples.chain(of_trials.map(|earlier| &earlier.host));
            if hosts.any(|host| host.has_name_like(&pattern, branch.has_domain)) {
                continue;
            }

            let site = self.site(manifest.part);
            let mut is_left_out = !TypicalHost::can_match(&pattern);
            // If no name also fits a node definition of the samples, the branch is for other hosts.
            if let Some(new) = rename_one(fleet, site, &samples, &pattern, branch.has_domain) {
                is_left_out = renamed.len() == MAX_NAMES || !self.has_budget_left();
                if !is_left_out {
                    renamed.push(new);
                }
            }
            if is_left_out && doubted.insert(branch.manifest) {
                add_doubt(found, first, Location::at(branch.span.start, site.sources()));
            }
        }
        renamed
    }
}

/// Renames the first of the samples whose node definition allows it.
fn rename_one(
    fleet: &Fleet,
    site: &Site,
    samples: &[HostId],
    pattern: &Pattern,
    has_domain: bool,
) -> Option<RenamedSample> {
    let mut tried_nodes = BTreeSet::new();
    for &sample in samples {
        let model = &fleet.typical_hosts[sample as usize];
        if tried_nodes.insert(&model.node)
            && let Some(host) = model.named_like(pattern, has_domain, site.code.environment())
        {
            return Some(RenamedSample { sample, host });
        }
    }
    None
}

fn add_doubt(found: &mut Differences, host: HostId, location: Option<Location>) {
    let doubt = "a branch on the host's name is not reached by any sample; try `--node`";
    let change =
        host_may_change(doubt.to_owned(), None, SideLocation { side: DiffSide::New, location });
    if let Some(resources) = &mut found.resources {
        resources.push(Group { hosts: vec![host], changes: vec![change] });
    }
}

/// Lists the keys that change for some sample with a made-up name, with the signs of a manifest near each.
///
/// Any other changed key is in the data of single hosts, whose names are known.
fn changed_keys<'d>(
    fleet: &Fleet,
    site: &Site,
    found: &'d Differences,
) -> BTreeMap<&'d str, ChangedKey> {
    let mut keys: BTreeMap<_, ChangedKey> = BTreeMap::new();
    for group in &found.groups {
        for run in group.changes.chunk_by(|one, next| one.edit.key == next.edit.key) {
            let key = keys.entry(run[0].edit.key.as_str()).or_default();
            key.hosts.extend(&group.hosts);
            for change in run {
                let members: Vec<_> = change.edit.path.split('.').skip(1).collect();
                // Skip the last of several members. It is a field, such as `port`, and many manifests name those.
                let choices = members.len().saturating_sub(1).max(1);
                for member in members.into_iter().take(choices) {
                    key.add_choice(member);
                }
            }
        }
    }
    keys.retain(|_, key| key.hosts.iter().any(|id| !fleet.typical_hosts[*id as usize].is_named()));
    for (name, key) in &mut keys {
        key.words.insert((*name).to_owned());
        if site.code.parameter(name).is_some() {
            key.words.extend(name.rsplit_once("::").map(|(class, _)| class.to_owned()));
        }
        for (call, is_exact) in site.code.lookups(name) {
            if is_exact {
                let file = site.code.files.iter().find(|file| is_in(call.span, file));
                key.words.extend(file.and_then(|file| file.place.name.clone()));
            } else if matches!(call.key.parts(), [Part::Literal(_), ..] | [.., Part::Literal(_)]) {
                // The name may choose a part of the key, as in `lookup("${tier}_signer")`.
                key.computing_calls.push(call.span);
                for part in name.split([':', '_']).filter(|part| !part.is_empty()) {
                    key.add_choice(part);
                }
            }
        }
    }
    keys
}

fn is_in(span: Span, file: &CodeFile) -> bool {
    let Some(source) = &file.source else { return false };
    (source.base()..source.base() + source.text().len() as u32).contains(&span.start)
}

/// Returns the text of a manifest of the site's own, if it may test the host's name.
fn text_with_name(file: &CodeFile) -> Option<&str> {
    if file.place.language != Some(Language::Manifest) || file.place.is_external {
        return None;
    }
    let text: &str = file.source.as_ref()?.text();
    WORDS_OF_NAMES.iter().any(|word| text.contains(word)).then_some(text)
}

/// Whether a text has `word` as a whole name. Neither `website` nor `web::tls` has the word `web`.
fn has_word(text: &str, word: &str) -> bool {
    let is_in_name = |character: char| character.is_ascii_alphanumeric() || character == '_';
    for start in memchr::memmem::find_iter(text.as_bytes(), word) {
        let after = &text[start + word.len()..];
        if !text[..start].ends_with(is_in_name)
            && !after.starts_with(is_in_name)
            && !after.starts_with("::")
        {
            return true;
        }
    }
    false
}

/// Lists the patterns that a test compares the name with.
///
/// If it compares the name with a parameter of a class, the value of that parameter in the catalog is the pattern.
fn patterns_of(operand: &NameOperand, catalog: &Catalog) -> Vec<String> {
    let (class, name) = match operand {
        NameOperand::Pattern(pattern) => return vec![pattern.clone()],
        NameOperand::Parameter { class, name } => (format!("Class[{class}]"), *name),
    };
    let mut classes = catalog.resources.iter().filter(|resource| resource.ty == "Class");
    let resource = classes.find(|resource| resource.is_named(&class));
    let Some(mut value) = resource.and_then(|resource| resource.parameters.get(name)) else {
        return Vec::new();
    };
    // All hosts in a list take the same branch, so the first one is enough.
    if let Some(first) = value.as_seq().and_then(|list| list.first()) {
        value = first;
    }
    // A secret or opaque string has marks, and must not become a name.
    let host = Value::as_str(value).filter(|host| !host.is_empty() && !value.contains_marks());
    Vec::from_iter(host.map(|host| format!("^{}$", Pattern::escape(host))))
}

//! Withholds each fix that is not proved safe, and says why.
//!
//! A finding holds for the code and the hosts that Strata has seen. Removing a key is safe only if
//! those are all there are. So each function here looks for a sign of a reader or a host that was not
//! seen, and returns it as the reason why there is no fix.

use std::cell::OnceCell;

use hashbrown::{HashMap, HashSet};
use strata_diagnostics::Diagnostic;
use strata_hiera::Scope as _;
use strata_hiera::index::{Level, Section};
use strata_site::lint::{Rule, Settings, location, withhold};
use strata_value::Key;

use crate::Site;
use crate::data_file::{DataFile, FileId};
use crate::diff::is_same_order;
use crate::hierarchy::absent;
use crate::hosts::Host;
use crate::keys::Link;

/// Looks for reasons against fixes. It keeps those that hold for a whole file or the whole site.
struct Doubts<'s> {
    site: &'s Site,
    settings: &'s Settings,
    of_files: HashMap<FileId, Option<String>>,
    /// A file whose keys and tokens are all unknown.
    opaque_file: OnceCell<Option<&'s DataFile>>,
    unseen_token: OnceCell<Option<String>>,
}

pub(crate) fn check(site: &Site, settings: &Settings, findings: &mut [Diagnostic]) {
    let mut doubts = Doubts {
        site,
        settings,
        of_files: HashMap::new(),
        opaque_file: OnceCell::new(),
        unseen_token: OnceCell::new(),
    };
    for finding in findings.iter_mut().filter(|finding| finding.fix.is_some()) {
        if let Some(reason) = doubts.of_finding(finding) {
            withhold(finding, &reason);
        }
    }
}

impl Doubts<'_> {
    fn of_finding(&mut self, finding: &Diagnostic) -> Option<String> {
        let site = self.site;
        let source = site.sources().file_at(location(finding).start)?;
        if site.code.is_external(source.name()) {
            return Some("the module is third-party".to_owned());
        }
        let file = *site.hierarchy.by_path.get(source.name())?;
        let rule = Rule::named(finding.code)?;
        if site.hierarchy.files[file].is_sops() {
            return Some("any change would invalidate the checksum of sops".to_owned());
        }
        if rule == Rule::DuplicateKey {
            // The fix removes the first of the duplicates, which no reader gets. So unseen readers and hosts do not matter.
            return None;
        }
        if !self.of_files.contains_key(&file) {
            self.of_files.insert(file, self.of_file(&site.hierarchy.files[file]));
        }
        if let Some(reason) = &self.of_files[&file] {
            return Some(reason.clone());
        }
        let key = finding.path.as_deref().unwrap_or_default();
        match rule {
            Rule::Redundant => of_redundant(site, file, key),
            Rule::UnusedKey => self.of_unused(key).or_else(|| self.encrypted_token()),
            _ => of_rename(site, key).or_else(|| self.encrypted_token()),
        }
    }

    /// Finds a value that cannot be decrypted. Hiera interpolates the plaintext, so such a value can look up any key.
    fn encrypted_token(&self) -> Option<String> {
        // Only a run that applies the fixes has tried to decrypt the values.
        if !self.settings.is_fixing {
            return None;
        }
        let file = self.site.unseen_in_data().undecrypted.as_ref()?;
        Some(format!("a value in `{file}` may look it up, and Strata cannot decrypt that value"))
    }

    /// Finds a reason against changing any key of a file.
    fn of_file(&self, file: &DataFile) -> Option<String> {
        let site = self.site;
        if site.code.loads(file.text.name()) {
            return Some("the code may read this file without Hiera".to_owned());
        }
        if !self.settings.has_all_environments && site.may_share(file) {
            return Some("other environments may read this file; set `environmentpath`".to_owned());
        }
        if self.settings.is_sparse {
            return Some("the sparse checkout leaves out files that may need it".to_owned());
        }
        let find_opaque = || site.hierarchy.files.iter().find(|other| other.is_opaque());
        let opaque = self.opaque_file.get_or_init(find_opaque).as_ref()?;
        Some(format!("`{}` cannot be read as data, and may need it", opaque.text.name()))
    }

    fn of_unused(&self, key: &str) -> Option<String> {
        if self.site.code.quotes(key) {
            return Some("the code has its name as a string".to_owned());
        }
        if let Some(reason) = unseen_reader(self.site, key) {
            return Some(reason);
        }
        self.unseen_token.get_or_init(|| unseen_token(self.site)).clone()
    }
}

fn of_redundant(site: &Site, file: FileId, key: &str) -> Option<String> {
    if has_other_order(site, file, key) {
        return Some("the other level has its keys in another order".to_owned());
    }
    if repeats_third_party(site, file, key) {
        return Some("the equal value is in a third-party module, which can change".to_owned());
    }
    if is_redundant_for_any_host(site, file, key) {
        return None;
    }
    unseen_host(site, file, key).or_else(|| unseen_reader(site, key))
}

fn of_rename(site: &Site, key: &str) -> Option<String> {
    if !site.code.blind_calls(key).is_empty() {
        return Some("a call with a computed key may read it".to_owned());
    }
    mention(site, key)
}

/// Whether an equal value has its keys in another order. Code sees that order, for example in firewall rules.
fn has_other_order(site: &Site, file: FileId, key: &str) -> bool {
    let key = Key::new(key);
    let Some(own) = site.hierarchy.files[file].map.get(key) else { return false };
    let indexed = site.key(key);
    let mut values = site.definitions(&indexed).map(|written| &written.entry.value);
    values.any(|other| other == own && !is_same_order(own, other))
}

/// Whether the next equal value below the file's own is a default of an installed module.
fn repeats_third_party(site: &Site, file: FileId, key: &str) -> bool {
    let own = &site.hierarchy.files[file];
    let key = Key::new(key);
    let indexed = site.key(key);
    let from_own = site.definitions(&indexed).skip_while(|other| !std::ptr::eq(other.file, own));
    let equal = from_own.skip(1).find(|lower| Some(&lower.entry.value) == own.map.get(key));
    equal.is_some_and(|definition| site.code.is_external(definition.file.text.name()))
}

fn mention(site: &Site, key: &str) -> Option<String> {
    let file = site.unseen_mention(key)?;
    Some(format!("`{file}` mentions it, and may look it up"))
}

/// Finds code that Strata has not read, and that may look up a key.
fn unseen_reader(site: &Site, key: &str) -> Option<String> {
    if let Some(name) = site.missing_modules().first() {
        return Some(format!("the module `{name}` is not in the module path, and may read it"));
    } else if site.code.files.is_empty() {
        return Some("there is no Puppet code to show how it is read".to_owned());
    }
    mention(site, key).or_else(|| site.unseen_in_checkout().reason.clone())
}

/// Finds data that Strata cannot read. Any value in it could read a key, through `%{lookup(…)}`.
fn unseen_token(site: &Site) -> Option<String> {
    for level in site.hierarchy.levels.iter() {
        if level.section() == Section::Plan || level.is_assumed_missing() {
            continue;
        }
        if level.reader().is_none() {
            let (name, flag) = (level.name(), level.flag());
            return Some(format!("the level `{name}` may refer to it; if not, pass `{flag}`"));
        } else if let Some(data) = absent(&site.tree, level).first() {
            return Some(format!("the missing data at `{}` may refer to it", data.path));
        }
    }
    None
}

/// Whether the value of a level that every host reads comes next, whichever other files a host has.
///
/// Say the levels are `nodes/%{…}`, `roles/%{…}` and `common`. A node's value qualifies if it is that
/// of `common`, and no role has another one. It then makes no difference to any host, under any merge.
fn is_redundant_for_any_host(site: &Site, file: FileId, key: &str) -> bool {
    let hierarchy = &site.hierarchy;
    let key = Key::new(key);
    let indexed = site.key(key);
    let is_own = |link: &Link| link.entry.is_some_and(|(id, _)| id == file);
    let mut below = indexed.values.iter().skip_while(|link| !is_own(link)).skip(1);
    // Every host reads this value, so no lookup needs to go further down.
    let floor = below.find(|link| site.is_certain(**link) && hierarchy.is_fixed(link.source));
    let Some(&Link { source: floor_source, entry: Some((floor_file, _)) }) = floor else {
        return false;
    };

    let own_value = hierarchy.files[file].map.get(key);
    let differs =
        |other: &DataFile| other.map.get(key).is_some_and(|value| Some(value) != own_value);
    if differs(&hierarchy.files[floor_file]) {
        return false;
    }
    let own_level = hierarchy.named_by[file];
    let is_alone_in_level = names_one_file_in_own_directory(&hierarchy.levels[own_level]);
    let first_level = if is_alone_in_level { own_level + 1 } else { own_level };
    let between = first_level..=hierarchy.source(floor_source).level;
    // Files that no known host reads count too: they are for the hosts that were not seen.
    let mut files = hierarchy.files.iter().zip(hierarchy.named_by.iter());
    !files.any(|(other, level)| between.contains(level) && differs(other))
}

/// Whether a level has one path, in a fixed directory. `roles/%{role}.yaml` does, but `%{role}.yaml` can name the
/// files of other levels too.
fn names_one_file_in_own_directory(level: &Level) -> bool {
    let paths: Vec<_> = level.paths().collect();
    let [(path, _)] = paths[..] else { return false };
    let fixed_start = path.split('%').next().unwrap_or_default();
    level.has_plain_paths() && fixed_start.contains('/')
}

/// Looks for a sign that the facts leave out a host, or a part of one.
fn unseen_host(site: &Site, file: FileId, key: &str) -> Option<String> {
    let hierarchy = &site.hierarchy;
    if !site.hosts.have_facts() {
        // Without facts, the finding already holds for any host, so none can be left out.
        return None;
    }
    let is_unread = |file: &&DataFile| !file.is_read && !file.layer.is_module();
    if let Some(unread) = hierarchy.files.iter().find(is_unread) {
        let name = unread.text.name();
        return Some(format!(
            "the facts may lack a host that needs it: none of them reads `{name}`"
        ));
    }
    let sources = hierarchy.sources.iter().filter(|source| source.file == Some(file));
    let readers: Vec<_> =
        sources.flat_map(|source| &source.hosts).map(|id| &site.hosts[*id]).collect();
    let key = Key::new(key);
    let mut seen_levels = HashSet::new();
    for (other, &level) in hierarchy.files.iter().zip(hierarchy.named_by.iter()) {
        if seen_levels.contains(&level) || other.map.get(key).is_none() {
            continue;
        }
        seen_levels.insert(level);
        // With another value of such a variable, a host could read this other file after all.
        let mut variables = hierarchy.levels[level].tokens().variables.iter();
        if let Some(reason) =
            variables.find_map(|used| uncertain_variable(site, &used.name, &readers))
        {
            return Some(reason);
        }
    }
    None
}

/// Says why a variable may have another value for some hosts than their facts show.
fn uncertain_variable(site: &Site, name: &str, hosts: &[&Host]) -> Option<String> {
    if site.code.hides_fact(name) {
        return Some(format!("a node definition sets `{name}`, which selects a level with it"));
    }
    if hosts.iter().any(|host| host.assignment(name).is_some()) {
        return Some(format!("the code sets `{name}`, and may look up the key before that"));
    }
    let host = hosts.iter().find(|host| host.lacks(name))?.name.as_deref().unwrap_or("a host");
    if site.hosts.all_lack(name) {
        return None;
    }
    Some(format!("the facts of {host} lack `{name}`, which could make it matter"))
}

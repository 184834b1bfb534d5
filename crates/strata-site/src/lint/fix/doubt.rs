//! Withholds each fix that is not proved safe, and says why.
//!
//! A finding holds for the code and the hosts that Strata has seen. Removing a key is safe only if
//! those are all there are. So each function here looks for a sign of a reader or a host that was not
//! seen, and returns it as the reason why there is no fix.

use strata_diagnostics::Diagnostic;
use strata_hiera::index::Section;
use strata_value::Key;

use crate::Site;
use crate::data_file::FileId;
use crate::diff::is_same_order;
use crate::hierarchy::absent;
use crate::lint::{Rule, Settings, location};

/// Takes the fix from a finding, and notes why.
pub fn withhold(finding: &mut Diagnostic, reason: &str) {
    if finding.fix.take().is_some() {
        finding.notes.push(format!("there is no fix, because {reason}"));
    }
}

pub(in crate::lint) fn check(site: &Site, settings: &Settings, finding: &mut Diagnostic) {
    let source = site.sources().file_at(location(finding).start).filter(|_| finding.fix.is_some());
    let Some(source) = source else { return };
    let reason = match site.hierarchy.by_path.get(source.name()) {
        _ if site.code.is_external(source.name()) => Some("the module is third-party".to_owned()),
        Some(&file) => {
            let key = finding.path.as_deref().unwrap_or_default();
            Rule::named(finding.code).and_then(|rule| doubt(site, settings, rule, file, key))
        }
        None => None,
    };
    if let Some(reason) = reason {
        withhold(finding, &reason);
    }
}

fn doubt(site: &Site, settings: &Settings, rule: Rule, file: FileId, key: &str) -> Option<String> {
    let data = &site.hierarchy.files[file];
    let name = data.text.name();
    if data.is_sops() {
        return Some("any change would invalidate the checksum of sops".to_owned());
    } else if rule == Rule::DuplicateKey {
        // No reader gets the first value.
        return None;
    } else if site.code.loads(name) {
        return Some("the code may read this file without Hiera".to_owned());
    } else if !settings.has_all_environments && site.may_share(data) {
        return Some("other environments may read this file; set `environmentpath`".to_owned());
    } else if settings.is_sparse {
        return Some("the sparse checkout leaves out files that may need it".to_owned());
    } else if let Some(opaque) = site.hierarchy.files.iter().find(|it| it.is_opaque()) {
        return Some(format!("`{}` cannot be read as data, and may need it", opaque.text.name()));
    }
    match rule {
        Rule::Redundant if has_other_order(site, file, key) => {
            Some("the other level has its keys in another order".to_owned())
        }
        Rule::Redundant if repeats_third_party(site, file, key) => {
            Some("the equal value is in a third-party module, which can change".to_owned())
        }
        Rule::Redundant if is_redundant_for_any_host(site, file, key) => None,
        Rule::Redundant => unseen_host(site, file, key).or_else(|| unseen_reader(site, key)),
        Rule::UnusedKey if site.code.quotes(key) => {
            Some("the code has its name as a string".to_owned())
        }
        Rule::UnusedKey => unseen_reader(site, key).or_else(|| unseen_token(site)),
        _ if !site.code.blind_calls(key).is_empty() => {
            Some("a call with a computed key may read it".to_owned())
        }
        _ => mention(site, key),
    }
}

/// Code sees the order of a map's keys, for example in a list of firewall rules.
fn has_other_order(site: &Site, file: FileId, key: &str) -> bool {
    let indexed = site.key(Key::new(key));
    let mut values =
        indexed.values.iter().filter_map(|link| Some(&site.definition(*link)?.entry.value));
    let own = site.hierarchy.files[file].map.get(Key::new(key));
    own.is_some_and(|own| values.any(|other| other == own && !is_same_order(own, other)))
}

/// Whether the next equal value below the file's own is a default of an installed module.
fn repeats_third_party(site: &Site, file: FileId, key: &str) -> bool {
    let own = &site.hierarchy.files[file];
    let indexed = site.key(Key::new(key));
    let definitions = indexed.values.iter().filter_map(|link| site.definition(*link));
    let mut below = definitions.skip_while(|it| !std::ptr::eq(it.file, own)).skip(1);
    let equal = below.find(|it| Some(&it.entry.value) == own.map.get(Key::new(key)));
    equal.is_some_and(|it| site.code.is_external(it.file.text.name()))
}

fn mention(site: &Site, key: &str) -> Option<String> {
    let file = site.unseen().file_with(key)?;
    Some(format!("`{file}` mentions it, and may look it up"))
}

fn unseen_reader(site: &Site, key: &str) -> Option<String> {
    if let Some(name) = site.missing_modules().first() {
        return Some(format!("the module `{name}` is not in the module path, and may read it"));
    } else if site.code.files.is_empty() {
        return Some("there is no Puppet code to show how it is read".to_owned());
    }
    mention(site, key).or_else(|| site.unseen().reason.clone())
}

/// Any value can read a key, through `%{lookup(…)}`.
fn unseen_token(site: &Site) -> Option<String> {
    let levels = site.hierarchy.levels.iter();
    for level in levels.filter(|it| it.section() != Section::Plan && !it.is_assumed_missing()) {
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
    let value_in = |file: FileId| hierarchy.files[file].map.get(Key::new(key));
    let indexed = site.key(Key::new(key));
    let mut links = indexed.values.iter();
    links.find(|link| link.entry.is_some_and(|(id, _)| id == file));
    let Some(floor) = links.find(|link| site.is_certain(**link) && hierarchy.is_fixed(link.source))
    else {
        return false;
    };
    let own = hierarchy.named_by[file];
    // `%{role}.yaml` can name the files of other levels too, but `roles/%{role}.yaml` cannot.
    let paths: Vec<_> = hierarchy.levels[own].paths().collect();
    let is_one_of_its_level = hierarchy.levels[own].has_plain_paths()
        && matches!(&paths[..], [(path, _)] if path.split('%').next().is_some_and(|it| it.contains('/')));
    let first = if is_one_of_its_level { own + 1 } else { own };
    let between = first..=hierarchy.source(floor.source).level;
    let is_same = |other: FileId| value_in(other).is_none_or(|it| Some(it) == value_in(file));
    floor.entry.is_some_and(|(id, _)| is_same(id))
        && (0..hierarchy.files.len())
            .filter(|id| between.contains(&hierarchy.named_by[*id]))
            .all(is_same)
}

/// Looks for a sign that the facts leave out a host, or a part of one.
fn unseen_host(site: &Site, file: FileId, key: &str) -> Option<String> {
    let hierarchy = &site.hierarchy;
    if !site.hosts.have_facts() {
        // Such a finding was made for any host.
        return None;
    }
    if let Some(unread) = hierarchy.files.iter().find(|it| !it.is_read && !it.layer.is_module()) {
        let name = unread.text.name();
        return Some(format!(
            "the facts may lack a host that needs it: none of them reads `{name}`"
        ));
    }
    let sources = hierarchy.sources.iter().filter(|source| source.file == Some(file));
    let readers: Vec<_> = sources.flat_map(|source| &source.hosts).collect();
    for (other, data) in hierarchy.files.iter().enumerate() {
        if data.map.get(Key::new(key)).is_none() {
            continue;
        }
        for variable in &hierarchy.levels[hierarchy.named_by[other]].tokens().variables {
            let name = &variable.name;
            if site.code.hides_fact(name) {
                return Some(format!(
                    "a node definition sets `{name}`, which selects a level with it"
                ));
            }
            let mut hosts = readers.iter().map(|id| &site.hosts[**id]);
            if let Some(host) = hosts.find(|host| host.lacks(name))
                && !site.hosts.all_lack(name)
            {
                let host = host.name.as_deref().unwrap_or("a host");
                return Some(format!(
                    "the facts of {host} lack `{name}`, which could make it matter"
                ));
            }
        }
    }
    None
}

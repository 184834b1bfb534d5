//! Guesses which operating systems the hosts of a repository run, for the typical hosts of samples.
//!
//! Each file votes once for each system that it names. A name such as `os/Debian-12.yaml` says more than a word
//! in code, which is often there for an exception. A package manager votes for a whole family.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::System;
use super::system::{Mention, mentions};
use crate::Site;
use crate::samples::systems;

/// The weight of a data file's name. A mention in code has the weight 1.
const VOTES_OF_A_NAME: usize = 5;

/// The most manifests that vote. In a large repository, some of the files say the same as all.
const MAX_FILES: usize = 600;

const TOOLS: [(&str, &str); 6] = [
    ("apt::", "Debian"),
    ("/etc/apt/", "Debian"),
    ("yumrepo", "RedHat"),
    ("/etc/sysconfig/", "RedHat"),
    ("chocolatey", "windows"),
    ("powershell", "windows"),
];

const UNIX_DIRECTORIES: [&str; 4] = ["/etc/", "/opt/", "/usr/", "/var/"];

#[derive(Default)]
struct Votes {
    of_families: BTreeMap<&'static str, usize>,
    of_systems: BTreeMap<Mention, usize>,
}

/// Lists all systems, each in its likely release. The likeliest comes first.
pub(super) fn ranked_systems(site: &Site, file_names: &[String]) -> Vec<System> {
    let mut votes = Votes::default();
    for name in file_names {
        votes.add(mentions(name), VOTES_OF_A_NAME);
    }
    for supported in systems::supported(&site.tree, &site.code.environment().layout().directory) {
        let words: Vec<_> = supported.iter().map(|assignment| assignment.text.as_str()).collect();
        votes.add(mentions(&words.join(" ")), 1);
    }
    let texts = site.code.own_manifests();
    let mut with_unix_paths = 0;
    for text in texts.iter().step_by(texts.len().div_ceil(MAX_FILES).max(1)) {
        with_unix_paths += usize::from(UNIX_DIRECTORIES.iter().any(|path| text.contains(path)));
        votes.add(mentions(text), 1);
        for (_, family) in TOOLS.iter().filter(|(tool, _)| text.contains(tool)) {
            *votes.of_families.entry(family).or_default() += 1;
        }
    }

    // Code for Unix seldom names its system, while code for Windows does. So Windows must outvote the files with Unix paths.
    votes.of_families.retain(|family, count| *family != "windows" || *count > with_unix_paths);

    let mut all: Vec<_> = System::all().map(|system| votes.with_likely_release(&system)).collect();
    all.sort_by_key(|system| {
        Reverse((votes.of_families.get(system.family()), votes.of_name(system)))
    });
    all
}

impl Votes {
    fn add(&mut self, mentions: Vec<Mention>, weight: usize) {
        let mentions = BTreeSet::from_iter(mentions);
        let systems = mentions.iter().filter_map(|(name, _)| System::named(name));
        for family in systems.map(|system| system.family()).collect::<BTreeSet<_>>() {
            *self.of_families.entry(family).or_default() += weight;
        }
        for mention in mentions {
            *self.of_systems.entry(mention).or_default() += weight;
        }
    }

    /// Lists the votes for each release of a system, and those that name no release.
    fn of_releases(&self, system: &System) -> impl Iterator<Item = (Option<&str>, usize)> {
        let own = self.of_systems.iter().filter(|((name, _), _)| *name == system.name);
        own.map(|((_, release), count)| (release.as_deref(), *count))
    }

    /// Sums the votes for a system. `Debian` and `RedHat` without a release usually mean the family, so they count less.
    fn of_name(&self, system: &System) -> usize {
        let mut sum = 0;
        for (release, count) in self.of_releases(system) {
            let is_vague = release.is_none() && system.name == system.family();
            sum += if is_vague { count } else { 3 * count };
        }
        sum
    }

    /// Old releases linger in code, so this takes the newest that has a third of the best one's votes.
    fn with_likely_release(&self, system: &System) -> System {
        let votes = self.of_releases(system);
        let releases: Vec<_> = votes.filter_map(|(name, count)| Some((name?, count))).collect();
        let most = releases.iter().map(|(_, count)| *count).max().unwrap_or_default();
        let common = releases.into_iter().filter(|(_, count)| 3 * count >= most);
        let major = |release: &&str| release.split('.').next()?.parse::<u32>().ok();
        system.clone().with_release(common.map(|(release, _)| release).max_by_key(major))
    }
}

//! Accounts for the changed files of Hiera trees and their Puppet code.
//!
//! Each side of each tree says what a changed file is to it:
//!
//! | file | what it is | what closes it |
//! | --- | --- | --- |
//! | `data/common.yaml` | data that hosts read | the lookups |
//! | `data/roles/wbe.yaml` | data that no host reads | the lookups, with a note |
//! | `manifests/site.pp` | code | the catalogs, or that only its comments differ |
//! | `README.md` | for people | its name, unless a catalog reads it |
//! | `conf/motd` | *foreign*: no tree knows it | that no path in the code or the data leads to it |
//!
//! Only a valid `hiera.yaml` can say that a file is not data. Without one on either side, nothing closes such a file.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use strata_files::Changes;
use strata_files::path::PathExt as _;
use strata_hiera::DataProvider;
use strata_puppet::dependencies::PUPPETFILE;
use strata_value::Value;

use super::names::{Names, uncommented_lines};
use super::side::Side;
use super::{is_same_order, levels};
use crate::kinds::puppet::Fleet;
use crate::kinds::puppet::code::puppetfile;
use crate::kinds::puppet::fleet::Part;
use crate::kinds::puppet::hierarchy::{absent, is_data};
use crate::model::HostId;
use crate::model::diff::{Evidence, Gap, Ledger, is_document};

/// The changed files of two fleets, as far as lookups alone cannot close them.
pub(super) struct TreeChanges<'t> {
    pub fleets: [&'t Fleet; 2],
    pub changes: &'t Changes,
    /// The data files that a level can name, by identity, each as the user knows it.
    pub data: BTreeMap<&'t str, String>,
    /// Likewise, each `hiera.yaml`.
    pub hierarchies: BTreeMap<&'t str, String>,
    /// The root keys whose maps only have another order in some file. Code can notice that.
    pub reordered_keys: Vec<&'static str>,
    /// The hosts that read a data file whose content has changed. `None` if any host may.
    pub readers: Option<BTreeSet<HostId>>,
    /// The files that only catalogs can close, by identity.
    pub pending: BTreeMap<&'t str, PendingFile>,
    /// The files that code may read with `loadyaml` or the like, by identity.
    pub loaded: BTreeSet<&'t str>,
    /// The files that no tree knows, by identity. Each has its path from its module or its environment.
    pub foreign: BTreeMap<&'t str, &'t Path>,
    /// The data that no host reads, and the files whose names say that they are for people or tools.
    unread: BTreeSet<&'t str>,
    /// The names of all changed files that may be inputs.
    pub names: Names,
    /// Whether anything has changed that code can read, besides the data.
    pub has_other_code: bool,
    /// Whether a template, a function, a served file or a whole module may have.
    pub has_other_files: bool,
}

pub(super) struct PendingFile {
    /// The path as the user knows it.
    pub name: String,
    /// What it is without catalogs.
    pub gap: Gap,
    /// Whether it is in a module of the module path, on some side.
    pub is_in_module: bool,
}

impl<'t> TreeChanges<'t> {
    /// Accounts for the data, and collects the other files. Returns `None` unless revisions are compared.
    pub(super) fn sort<'l: 't>(fleets: [&'t Fleet; 2], ledger: &mut Ledger<'l>) -> Option<Self> {
        let mut sorted = Self {
            fleets,
            changes: ledger.changes()?,
            readers: Some(BTreeSet::new()),
            data: BTreeMap::new(),
            hierarchies: BTreeMap::new(),
            reordered_keys: Vec::new(),
            pending: BTreeMap::new(),
            loaded: BTreeSet::new(),
            foreign: BTreeMap::new(),
            unread: BTreeSet::new(),
            names: Names::default(),
            has_other_code: false,
            has_other_files: false,
        };
        let paths = ledger.open_paths();
        for (old, new) in fleets[0].parts.iter().zip(&fleets[1].parts) {
            sorted.add_tree([old, new], &paths, ledger);
        }
        // A file is foreign only if it is so to every side.
        let open: BTreeSet<_> = ledger.open_paths().into_iter().collect();
        sorted.foreign.retain(|path, _| open.contains(path) && !sorted.pending.contains_key(path));
        // Code can still read a README, or data without Hiera. If it names such a file, the catalogs must tell.
        let unread = sorted.unread.iter().map(|path| (*path, file_name(path))).collect();
        for path in sorted.named_in_text(&unread) {
            sorted.foreign.insert(path, file_name(path));
        }
        for inside in sorted.foreign.values() {
            sorted.names.add(inside);
        }
        Some(sorted)
    }

    /// Accounts for the rest if only keys were compared.
    pub(super) fn close_without_catalogs(&self, ledger: &mut Ledger<'_>) {
        for (path, file) in &self.pending {
            ledger.leave_open(path, file.gap);
        }
        for path in &self.loaded {
            ledger.leave_open(path, Gap::Loaded);
        }
        self.close_unnamed(ledger);
    }

    /// Closes the foreign files to which no path in the code or the data leads, whichever host runs it.
    pub(super) fn close_unnamed(&self, ledger: &mut Ledger<'_>) {
        let named = self.named_in_text(&self.foreign);
        for path in self.foreign.keys().filter(|path| !named.contains(*path)) {
            ledger.close(path, Evidence::NoInput);
        }
    }

    /// Lists those of some files to which a path in the code or the data may lead.
    fn named_in_text(&self, files: &BTreeMap<&'t str, &Path>) -> BTreeSet<&'t str> {
        if files.is_empty() {
            return BTreeSet::new();
        }
        let mut names = Names::default();
        for inside in files.values() {
            names.add(inside);
        }
        let mut found = BTreeSet::new();
        for part in self.fleets.iter().flat_map(|fleet| &fleet.parts) {
            let data = part.site.hierarchy.files_in_use().map(|file| &**file.text.text());
            for line in part.site.code.texts().chain(data).flat_map(uncommented_lines) {
                names.find_in(line, &mut found);
            }
        }
        let is_named = |path: &&str| found.iter().any(|name| Path::new(path).ends_with(name));
        files.keys().copied().filter(is_named).collect()
    }

    /// Adds the old and the new state of one tree.
    fn add_tree(&mut self, parts: [&Part; 2], paths: &[&'t str], ledger: &mut Ledger<'_>) {
        let sides = parts.map(Side::new);
        for side in &sides {
            for path in paths {
                self.add_path(side, path, ledger);
            }
            self.add_unseen(side, ledger);
        }
        for path in paths {
            self.add_reordered_keys(&sides, path);
            let is_of_hiera = |side: &Side<'_>| {
                side.files.contains_key(*path) || side.configs.contains_key(*path)
            };
            if sides.iter().any(is_of_hiera) && self.is_misread_differently(path) {
                ledger.leave_open(path, Gap::ByteOrderMark);
            }
            if sides.iter().all(|side| self.may_be_unknown_data(side, path)) {
                ledger.leave_open(path, Gap::Hierarchy);
            }
        }
        self.add_readers(parts, &sides, paths);
        if !self.hierarchies.is_empty() {
            levels::add_gaps(parts.map(|part| &part.site), ledger);
        }
        let mut compared = self.changes.modules.clone();
        compared.retain(|module| sides.iter().all(|side| side.uses_as_listed(module)));
        for line in puppetfile::changed_lines(parts.map(|part| &part.site.tree), &compared) {
            ledger.add_gap(Gap::Puppetfile, line);
            self.note_other_files();
        }
    }

    fn add_path(&mut self, side: &Side<'_>, path: &'t str, ledger: &mut Ledger<'_>) {
        if side.is_in_other_environment(path) && !self.is_linked(path) {
            // If hosts use that environment, its own sides say more.
            if !self.add_unnamed_data(side, path, ledger) {
                self.foreign.entry(path).or_insert_with(|| file_name(path));
            }
            return;
        }
        ledger.rename(path, &side.name(path, self.changes));
        if is_data(path) && side.site.code.loads(path) {
            self.loaded.insert(path);
            self.has_other_code = true;
        }
        if side.is_run_by_server(path) {
            ledger.leave_open(path, Gap::OtherFile);
        }
        let is_input = self.add_submodule(path, ledger)
            || self.add_data(side, path, ledger)
            || self.add_hierarchy(side, path, ledger)
            || self.add_code(side, path, ledger)
            || self.add_settings(side, path, ledger)
            || self.add_link(side, path, ledger)
            || self.add_unnamed_data(side, path, ledger);
        if is_input {
            self.names.add(file_name(path));
            // From its own path, a function can find any data file. For an example, the usual readers are enough.
            let has_readers = side.site.is_typical && self.data.contains_key(path);
            if !has_readers
                && is_data(path)
                && side.site.interpreted_levels().any(|it| it.paths().next().is_some())
            {
                self.readers = None;
            }
        } else if side.is_incidental(path, self.changes) {
            self.close_unread(path, Evidence::NoInput, ledger);
        } else if is_for_server(side.inside_home(path, self.changes)) {
            ledger.leave_open(path, Gap::OtherFile);
        } else {
            self.foreign.insert(path, side.inside_home(path, self.changes));
        }
    }

    /// Whether a file may be the data of a layer whose `hiera.yaml` is invalid.
    fn may_be_unknown_data(&self, side: &Side<'_>, path: &str) -> bool {
        side.lacks_hierarchy_for(path)
            && (is_data(path) || self.foreign.contains_key(path))
            && !side.configs.contains_key(path)
            && !side.is_incidental(path, self.changes)
    }

    // Each of the next functions returns whether the path is of its kind.

    fn add_submodule(&mut self, path: &str, ledger: &mut Ledger<'_>) -> bool {
        let is_absent = self.changes.absent.iter().any(|submodule| submodule == path);
        if is_absent {
            ledger.leave_open(path, Gap::Submodule);
            self.note_other_files();
        }
        is_absent
    }

    fn add_data(&mut self, side: &Side<'_>, path: &'t str, ledger: &mut Ledger<'_>) -> bool {
        let hierarchy = &side.site.hierarchy;
        let Some(&id) = side.files.get(path) else {
            let gap = side.gap_of_unnamed(path).filter(|_| !is_document(Path::new(path)));
            if let Some(gap) = gap {
                self.data.insert(path, side.name(path, self.changes));
                self.add_gap_of_level(side, path, gap, ledger);
            }
            return gap.is_some();
        };
        let file = &hierarchy.files[id];
        ledger.rename(path, file.text.name());
        self.data.insert(path, file.text.name().to_owned());
        match side.gap_of(&hierarchy.levels[hierarchy.named_by[id]]) {
            Some(gap) => self.add_gap_of_level(side, path, gap, ledger),
            None if !file.is_read => self.close_unread(path, Evidence::Unread, ledger),
            None if file.has_no_keys() => ledger.leave_open(path, Gap::NoKeys),
            None => ledger.close(path, Evidence::Compared),
        }
        // A module may also serve the file, itself or through a link.
        if side.is_in_module(path) || self.is_linked(path) {
            self.add_code(side, path, ledger);
        }
        true
    }

    fn add_hierarchy(&mut self, side: &Side<'_>, path: &'t str, ledger: &mut Ledger<'_>) -> bool {
        let Some(layer) = side.configs.get(path) else { return false };
        if self.differs_only_in_comments(path) {
            ledger.close_harmless(path);
            return true;
        }
        self.readers = None;
        self.hierarchies.insert(path, side.name(path, self.changes));
        for level in side.site.hierarchy.levels.iter().filter(|level| level.layer() == layer) {
            if let Some(gap) = side.gap_of(level) {
                self.add_gap_of_level(side, path, gap, ledger);
            }
            for absent in absent(&side.site.tree, level) {
                if absent.position.is_none() {
                    ledger.add_gap(Gap::Datadir, absent.path);
                }
            }
        }
        ledger.close(path, Evidence::Compared);
        true
    }

    fn add_code(&mut self, side: &Side<'_>, path: &'t str, ledger: &mut Ledger<'_>) -> bool {
        let Some(gap) = side.gap_of_linked_code(path, self.changes) else { return false };
        if gap == Gap::Code && self.differs_only_in_comments(path) {
            ledger.close_harmless(path);
            return true;
        }
        self.has_other_code = true;
        let is_manifest = side.inside_home(path, self.changes).iter().any(|it| it == "manifests");
        self.has_other_files |= gap != Gap::Code || !is_manifest;
        self.add_pending(side, path, gap);
        true
    }

    /// Adds the Puppetfile and the metadata of modules.
    fn add_settings(&mut self, side: &Side<'_>, path: &str, ledger: &mut Ledger<'_>) -> bool {
        if side.is_own(path, PUPPETFILE) {
            // Each statement that differs is a gap of its own, or the files of its module are entries.
            ledger.close_harmless(path);
            return true;
        }
        if side.inside_home(path, self.changes) != Path::new("metadata.json") {
            return false;
        }
        // With `strict = error`, Puppet skips a module whose metadata is not JSON (`read_metadata` in module.rb).
        let [old, new] = self.texts(path).map(|text| {
            let provider = text.as_deref().and_then(DataProvider::in_metadata);
            (text.is_none_or(|it| strata_value::json::parse(&it).is_ok()), provider)
        });
        if old == new {
            ledger.close(path, Evidence::Compared);
        } else {
            ledger.leave_open(path, Gap::OtherFile);
        }
        self.has_other_code = true;
        true
    }

    /// A link that leads elsewhere changes all files behind it, and git lists none of them.
    fn add_link(&mut self, side: &Side<'_>, path: &str, ledger: &mut Ledger<'_>) -> bool {
        let mut is_input = false;
        for (_, target) in self.changes.links.iter().filter(|(link, _)| link == path) {
            if side.has_home_in(target) {
                ledger.leave_open(path, Gap::Code);
                self.note_other_files();
                is_input = true;
            } else if side.files.contains_key(target)
                || side.configs.contains_key(target)
                || side.may_have_data(target)
            {
                ledger.close(path, Evidence::Compared);
                self.readers = None;
                is_input = true;
            }
        }
        is_input
    }

    /// Adds a file that looks like data, but that no level can name.
    fn add_unnamed_data(
        &mut self,
        side: &Side<'_>,
        path: &'t str,
        ledger: &mut Ledger<'_>,
    ) -> bool {
        if !is_data(path) {
            return false;
        }
        if !side.is_incidental(path, self.changes)
            && may_be_deployed(side, &side.name(path, self.changes))
        {
            ledger.leave_open(path, Gap::Layout);
            return true;
        }
        let is_in_tree = side.is_in_datadir(path) || side.is_in_other_environment(path);
        if is_in_tree {
            let evidence =
                if side.is_of_other_site(path) { Evidence::NoInput } else { Evidence::Unread };
            self.close_unread(path, evidence, ledger);
        }
        is_in_tree
    }

    /// Adds a file of a level whose readers the lookups do not know. A catalog may know its variables.
    fn add_gap_of_level(
        &mut self,
        side: &Side<'_>,
        path: &'t str,
        gap: Gap,
        ledger: &mut Ledger<'_>,
    ) {
        self.readers = None;
        if gap == Gap::Variable {
            self.add_pending(side, path, gap);
        } else {
            ledger.leave_open(path, gap);
            self.has_other_code |= side.site.interpreted_levels().next().is_some();
        }
    }

    fn close_unread(&mut self, path: &'t str, evidence: Evidence, ledger: &mut Ledger<'_>) {
        ledger.close(path, evidence);
        self.unread.insert(path);
    }

    fn add_pending(&mut self, side: &Side<'_>, path: &'t str, gap: Gap) {
        let file = PendingFile { name: side.name(path, self.changes), gap, is_in_module: false };
        self.pending.entry(path).or_insert(file).is_in_module |= side.is_in_module(path);
    }

    const fn note_other_files(&mut self) {
        self.has_other_code = true;
        self.has_other_files = true;
    }

    pub(super) fn is_linked(&self, path: &str) -> bool {
        self.changes.links.iter().any(|(_, target)| Path::new(path).starts_with(target))
    }

    fn differs_only_in_comments(&self, path: &str) -> bool {
        let [Some(old), Some(new)] = self.texts(path) else { return false };
        let path = Path::new(path);
        if path.ends_with("environment.conf") || path.ends_with("hiera.yaml") {
            return uncommented_lines(&old).eq(uncommented_lines(&new));
        }
        path.extension().is_some_and(|it| it == "pp") && strata_puppet::is_same_code(&old, &new)
    }

    /// Strata ignores a byte order mark. Psych takes it for indentation, unless a comment follows it.
    fn is_misread_differently(&self, path: &str) -> bool {
        let [old, new] = self.texts(path).map(|text| {
            let first_line = text?.strip_prefix('\u{feff}')?.lines().next()?.to_owned();
            if first_line.starts_with('#') { None } else { Some(first_line) }
        });
        old != new
    }

    /// Reads a file on both sides. A side has `None` if the file is missing, unreadable or not UTF-8.
    pub(super) fn texts(&self, path: &str) -> [Option<String>; 2] {
        self.fleets.map(|fleet| {
            let contents = fleet.trees().next()?.files().read(path, u64::MAX).ok()??;
            String::from_utf8(contents.into_vec()).ok()
        })
    }

    fn add_reordered_keys(&mut self, sides: &[Side<'_>; 2], path: &str) {
        let maps =
            sides.each_ref().map(|it| Some(&it.site.hierarchy.files[*it.files.get(path)?].map));
        let [Some(old), Some(new)] = maps else { return };
        for entry in new {
            if old
                .get(entry.key)
                .is_some_and(|it| *it == entry.value && !is_same_order(it, &entry.value))
            {
                self.reordered_keys.extend(entry.key.as_str());
            }
        }
    }

    fn add_readers(&mut self, parts: [&Part; 2], sides: &[Side<'_>; 2], paths: &[&str]) {
        let Some(readers) = &mut self.readers else { return };
        let paths: Vec<_> = paths.iter().filter(|path| !has_same_data(sides, path)).collect();
        for (part, side) in parts.into_iter().zip(sides) {
            let files: BTreeSet<_> = paths.iter().filter_map(|it| side.files.get(**it)).collect();
            for source in part.site.hierarchy.sources.iter() {
                let is_read = source.slot.is_certain || !part.site.is_typical;
                if is_read && source.file.is_some_and(|id| files.contains(&id)) {
                    readers.extend(part.in_fleet(&source.hosts));
                }
            }
        }
    }

    /// Notes the data that is the same on both sides only because git does not have it.
    fn add_unseen(&self, side: &Side<'_>, ledger: &mut Ledger<'_>) {
        let Changes { root, changed, untracked, absent, has_working_tree, .. } = self.changes;
        // Installed modules are expected to be outside git.
        let mut own_files: Vec<&Path> = Vec::new();
        for (path, id) in &side.files {
            let file = &side.site.hierarchy.files[*id];
            if file.is_read && !file.layer.is_module() {
                own_files.push(Path::new(path));
            }
        }
        let untracked: BTreeSet<&Path> = untracked.iter().map(Path::new).collect();
        let untracked_around = |file: &Path| file.ancestors().find_map(|up| untracked.get(up));
        let has_no_history = own_files
            .iter()
            .all(|file| !file.starts_with(root) || untracked_around(file).is_some());
        let changed_paths: BTreeSet<&Path> = changed.iter().map(Path::new).collect();
        for file in own_files {
            let is_changed = changed_paths.contains(file);
            // Between two commits, untracked data is not part of the change, unless git has no data at all.
            let unseen = match untracked_around(file) {
                Some(around) if *has_working_tree || has_no_history || is_changed => around,
                None if has_no_history => file,
                _ => continue,
            };
            ledger.add_gap(Gap::Untracked, side.name(&unseen.slashed(), self.changes));
        }
        // An absent file may have the options that decide whether a change counts. A changed hierarchy
        // may also start or stop reading it.
        if changed
            .iter()
            .any(|path| side.files.contains_key(path) || side.configs.contains_key(path))
        {
            for submodule in absent.iter().filter(|submodule| side.may_have_data(submodule)) {
                ledger.add_gap(Gap::Submodule, side.name(submodule, self.changes));
            }
        }
    }
}

/// Whether both sides have a data file with the same values in the same order.
fn has_same_data(sides: &[Side<'_>; 2], path: &str) -> bool {
    let contents = sides.each_ref().map(|side| {
        let file = &side.site.hierarchy.files[*side.files.get(path)?];
        file.diagnostics.is_empty().then(|| Value::map(file.map.clone()))
    });
    matches!(&contents, [Some(old), Some(new)] if old == new && is_same_order(old, new))
}

/// Whether a file may end up in a `datadir` that the checkout lacks, as `hieradata/a.yaml` in `/etc/puppet/hieradata`.
fn may_be_deployed(side: &Side<'_>, path: &str) -> bool {
    let mut levels = side.site.hierarchy.levels.iter().filter(|level| !level.layer().is_module());
    levels.any(|level| {
        let datadir = level.datadir().0;
        let last = datadir.rsplit('/').find(|name| !name.is_empty() && !name.contains("%{"));
        path.split('/').any(|name| Some(name) == last)
            && !Path::new(path).starts_with(datadir)
            && absent(&side.site.tree, level).iter().any(|it| it.position.is_none())
    })
}

/// Whether a file configures the server or r10k, or belongs to a node classifier. No code names those.
fn is_for_server(path: &Path) -> bool {
    const SETTINGS: [&str; 5] =
        ["fileserver.conf", "g10k.yaml", "puppet.conf", "r10k.yaml", PUPPETFILE];
    const CLASSIFIERS: [&str; 3] = ["classifier", "enc", "nodes"];
    let stem = path.with_extension("");
    let stem = stem.slashed();
    SETTINGS.iter().any(|name| path.ends_with(name))
        || stem.split(['/', '_', '-']).any(|word| CLASSIFIERS.contains(&word))
}

fn file_name(path: &str) -> &Path {
    Path::new(Path::new(path).file_name().unwrap_or_default())
}

//! Finds the site in a repository that has no site file.
//!
//! The search starts with `hiera.yaml` in the working directory or above it, and then looks through the whole
//! repository. Around that file it finds what only the server's settings say: where the data and the modules
//! are. `strata init` writes the same result into a site file.

mod candidates;
mod code;
mod parts;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::path::PathExt as _;
use strata_hiera::Tree;
use strata_repository::settings::{self, KindSettings, SettingsReader};
use strata_repository::{
    FoundSite, Kind, Listing, Search, TreeOptions, Unnamed, Usage, disk, listed, no_site, real,
};
use strata_site::DEFAULT_ENVIRONMENT;

use super::modules::Modules;
use super::settings::{HieraSettings, SITE_SETTINGS};
use super::{HieraSite, TreeSetup};
use crate::Fleet;
use crate::repository::layout::{needs_global_layer, trees_in};
use candidates::{Candidate, Candidates, SearchLimit};

/// The most paths that a message lists.
const MAX_LISTED: usize = 8;

const FOR_PROJECT: &str =
    "for a layered project, write a manifest and run `strata init`; `layers: []` is enough";

/// The kind of Hiera trees and Puppet code.
#[derive(Debug)]
pub struct PuppetKind;

impl Kind for PuppetKind {
    fn usage(&self) -> &'static Usage {
        &Usage {
            about: Fleet::ABOUT,
            signs: "`hiera.yaml` or Puppet code",
            options: &[
                "--assume-missing",
                "--basemodulepath",
                "--classified",
                "--codedir",
                "--confdir",
                "--config",
                "--data-only",
                "--datadir",
                "--dialect",
                "--environment",
                "--environmentpath",
                "--fact",
                "--facts",
                "--global-config",
                "--knockout-prefix",
                "--like",
                "--manifest",
                "--merge",
                "--merge-hash-arrays",
                "--modulepath",
                "--scope",
                "--sort-merged-arrays",
                "--type",
                "--vault",
            ],
            instead_of_options: "remove it",
            tables: &["puppetdb"],
            site_settings: SITE_SETTINGS,
            is_guessed: true,
            has_commands: false,
        }
    }

    fn read_settings(&self, reader: &mut SettingsReader<'_>) -> Arc<dyn KindSettings> {
        Arc::new(HieraSettings::read(reader))
    }

    fn find(
        &self,
        search: &Search<'_>,
        tree: TreeOptions,
    ) -> Result<Option<FoundSite>, Diagnostics> {
        let has_option = tree.names_tree();
        let setup = TreeSetup::of(tree, search.settings)?;
        if setup.names_tree() {
            let found = if has_option { Found::around(&setup) } else { None };
            return Ok(Some(site_of(setup, found.map(Ok))));
        }
        let Some(result) = unnamed_tree(search, &setup) else { return Ok(None) };
        let is_noted = |found: &&Found| found.note(&setup.directory).is_some();
        let guess = result.iter().find(is_noted).map(Found::description);
        Ok(Some(FoundSite { guess, ..site_of(setup, Some(result)) }))
    }

    /// Finds Puppet code further down, or else a tree whose questions say that there is nothing.
    fn find_last(
        &self,
        search: &Search<'_>,
        tree: TreeOptions,
    ) -> Result<Option<FoundSite>, Diagnostics> {
        let here = &search.settings.directory;
        let result = match Found::search(here, true, search.listing) {
            Err(several) if !search.has_unnamed_site() => Err(several),
            _ => match code::below(here) {
                None if search.directory_of_sops().is_some() => return Ok(None),
                found => found.ok_or_else(|| nothing_in(here, search)),
            },
        };
        Ok(Some(site_of(TreeSetup::of(tree, search.settings)?, Some(result))))
    }

    fn hint_for_init(&self, directory: &Path) -> Option<String> {
        if is_environment(directory) {
            let hint = "write `strata.toml` yourself, with the server's `global-config` and `datadir` under `[site]`";
            return Some(hint.to_owned());
        }
        if directory.join("main.hcl").is_file() {
            return Some(FOR_PROJECT.to_owned());
        }
        Some(format!("run it in `{}`", settings::find(directory, "hiera.yaml")?.slashed()))
    }
}

/// Looks for a tree that neither an option nor the site file names.
fn unnamed_tree(search: &Search<'_>, setup: &TreeSetup) -> Option<Result<Found, Diagnostics>> {
    let here = &setup.directory;
    let is_beside_site = !search.earlier.is_empty();
    let may_go_up = search.may_go_up && !is_beside_site;
    let below = || Found::search(here, false, search.listing);
    match Found::search(here, may_go_up, search.listing).transpose() {
        None | Some(Err(_)) if setup.may_lack_hierarchy => Some(Ok(Found::of_code(here))),
        Some(Ok(found)) if is_beside_site && found.is_for_tests => None,
        // The error says that there are several trees. Ignore it if another site was found, or if none of them is below the user.
        Some(Err(_)) if is_beside_site || matches!(below(), Ok(None)) => None,
        None if may_go_up => code::around(here, setup.manifest.as_deref()).map(Ok),
        None if is_beside_site => None,
        None => code::in_directory(here).map(Ok),
        some => some,
    }
}

/// Adds the result of a search to the setup, and says what the user should know about it.
fn site_of(mut setup: TreeSetup, search: Option<Result<Found, Diagnostics>>) -> FoundSite {
    let mut warnings = Diagnostics::new();
    if let Some(Ok(found)) = &search {
        found.add_to(&mut setup);
        warnings.extend(found.note(&setup.directory));
    }
    setup.search = search;
    warnings.extend(Modules::new(&setup).outdated(&setup, &*disk()));
    let tree = setup.options.clone();
    FoundSite { warnings, ..FoundSite::new(HieraSite::new(setup), tree) }
}

/// The parts of a site. Each field is the option with the same name.
#[derive(Clone, Debug, Default)]
pub(crate) struct Found {
    pub config: Option<PathBuf>,
    pub global_config: Option<PathBuf>,
    pub environmentpath: Option<PathBuf>,
    pub environment: Option<String>,
    pub datadir: Option<PathBuf>,
    pub manifest: Option<PathBuf>,
    pub modulepath: Vec<String>,
    /// Whether the files are in a git repository, and so not where a server has them.
    pub is_checkout: bool,
    /// The directories in `modulepath` that Puppet would not search by default.
    more_modules: Vec<String>,
    /// The environment's directory, if no file says where its modules are.
    unconfigured: Option<PathBuf>,
    /// The hierarchies that were passed over.
    others: Vec<PathBuf>,
    is_for_tests: bool,
    /// The limit that has kept the search from some directories.
    limit: Option<SearchLimit>,
    /// Whether the user has named the hierarchy, or the main manifest of code without one.
    is_named: bool,
    /// The directory of the code, if it has no hierarchy.
    only_code: Option<PathBuf>,
}

impl Found {
    /// `directory` is where the user works, and starts all paths. Returns `None` if there is no hierarchy at all.
    fn search(
        directory: &Path,
        may_go_up: bool,
        listing: &Listing,
    ) -> Result<Option<Self>, Diagnostics> {
        let repository = settings::find(directory, ".git");
        let top = repository.as_deref().filter(|_| may_go_up).unwrap_or(directory);
        let found = match nearest(directory, top) {
            None => among_candidates(directory, top, listing)?,
            nearest => nearest,
        };
        let Some(mut found) = found else { return Ok(None) };
        found.is_checkout = repository.is_some();
        if found.is_checkout || !may_go_up {
            parts::complete(&mut found, directory);
        }
        Ok(Some(found))
    }

    /// Finds the modules of an environment that has no hierarchy.
    pub(crate) fn of_code(directory: &Path) -> Self {
        let mut found = Self { config: Some(directory.join("hiera.yaml")), ..Self::default() };
        parts::complete(&mut found, directory);
        found
    }

    /// Finds the parts around a hierarchy that an option names, if that has its data only on a server.
    pub(crate) fn around(options: &TreeSetup) -> Option<Self> {
        let TreeOptions { config, global_config, .. } = &options.options;
        let directory = &options.directory;
        let is_only_hierarchy = match (config, global_config) {
            (Some(file), None) => file.is_file(),
            (None, Some(_)) => !directory.join("hiera.yaml").is_file(),
            _ => false,
        };
        let others =
            [&options.datadir, &options.environmentpath, &options.confdir, &options.codedir];
        if !is_only_hierarchy || others.iter().any(|option| option.is_some()) {
            return None;
        }
        settings::find(directory, ".git")?;
        let mut found = Self {
            config: config.clone(),
            global_config: global_config.clone(),
            is_named: true,
            ..Self::default()
        };
        parts::complete(&mut found, directory);
        found.datadir.is_some().then_some(found)
    }

    /// Sets the layers in the options. The other options are set only if they are not given.
    pub(crate) fn add_to(&self, options: &mut TreeSetup) {
        options.config.clone_from(&self.config);
        options.global_config.clone_from(&self.global_config);
        options.environmentpath.clone_from(&self.environmentpath);
        options.environment = options.environment.take().or_else(|| self.environment.clone());
        options.datadir = options.datadir.take().or_else(|| self.datadir.clone());
        options.manifest = options.manifest.take().or_else(|| self.manifest.clone());
        if options.modulepath.is_none()
            && options.basemodulepath.is_none()
            && !self.modulepath.is_empty()
        {
            options.modulepath = Some(self.modulepath.join(":"));
        }
    }

    /// Returns the environment's directory, if the module path of the options is a guess.
    pub(crate) fn guessed_root(&self, options: &TreeSetup) -> Option<&Path> {
        let own = self.modulepath.join(":");
        let is_guessed = options.basemodulepath.is_none()
            && options.modulepath.as_ref().is_none_or(|given| *given == own);
        if is_guessed { self.unconfigured.as_deref() } else { None }
    }

    /// If the module path of the options is a guess, adds the directories that only another version has.
    pub(crate) fn add_modules_of(&self, tree: &Tree, options: &mut TreeSetup) {
        let Some(root) = self.guessed_root(options) else { return };
        let mut all = tree.layout().module_path.clone();
        let known = all.len();
        all.extend(parts::vanished_module_directories(root, tree.files()));
        if all.len() > known {
            options.modulepath = Some(all.join(":"));
        }
    }

    /// Whether real hosts may read another hierarchy.
    pub(crate) fn is_a_guess(&self) -> bool {
        self.is_for_tests || !self.others.is_empty()
    }

    /// Says in one line what is used, unless that is simply `hiera.yaml` in `directory`.
    pub(crate) fn note(&self, directory: &Path) -> Option<Diagnostic> {
        let is_plain =
            self.config.as_ref().is_some_and(|config| *config == directory.join("hiera.yaml"));
        let is_expected = if self.only_code.is_some() { self.is_named } else { is_plain };
        if is_expected && self.datadir.is_none() && self.more_modules.is_empty() {
            return None;
        }
        let advice = if self.is_named { "" } else { "; `strata init` saves this" };
        let message = format!("using {}{advice}", self.description());
        let note = Diagnostic::info("site-found", message);
        // Most repositories have some deep directories, so the depth is worth a word only if nothing was found.
        if self.limit == Some(SearchLimit::Entries) {
            return Some(note.hint(SearchLimit::Entries.hint()));
        }
        Some(note)
    }

    /// For example "`puppet/hiera.yaml`, with the modules in `vendor`".
    pub(crate) fn description(&self) -> String {
        let mut text = match &self.only_code {
            Some(root) => {
                format!("the Puppet code in {}, which has no `hiera.yaml`", listed([&**root]))
            }
            None => listed(self.main_path()),
        };
        if self.is_for_tests {
            text.push_str(", which is probably for tests");
        } else if self.global_config.is_some() && self.environmentpath.is_none() {
            text.push_str(" as the global layer");
        }
        if !self.others.is_empty() {
            text = format!("{text} (not {})", listed(self.others.iter().map(PathBuf::as_path)));
        }
        let mut parts = Vec::new();
        if let Some(datadir) = &self.datadir {
            parts.push(format!("the data in {}", listed([datadir.as_path()])));
        }
        if !self.more_modules.is_empty() {
            parts.push(format!("modules in {}", listed(self.more_modules.iter().map(Path::new))));
        }
        if parts.is_empty() { text } else { format!("{text}, with {}", parts.join(" and ")) }
    }

    /// Returns the main manifest for a site file, which needs it only if there is no hierarchy.
    pub(crate) fn main_manifest(&self) -> Option<PathBuf> {
        self.manifest.clone().or_else(|| Some(self.only_code.as_ref()?.join("manifests")))
    }

    fn main_path(&self) -> Option<&Path> {
        self.environmentpath.as_deref().or(self.config.as_deref()).or(self.global_config.as_deref())
    }

    /// Takes a file as the layer that it can be. One that lies apart from the code is what a server gets as its global layer.
    fn of_config(config: PathBuf) -> Self {
        let directory = config.parent().unwrap_or(Path::new(""));
        let is_deployed =
            !is_environment(directory) && directory.iter().any(|name| name == "files");
        if is_deployed || needs_global_layer(&config.slashed()) {
            Self { global_config: Some(config), ..Self::default() }
        } else {
            Self { config: Some(config), ..Self::default() }
        }
    }

    /// Looks for `hiera.yaml` and for a directory of environments in one directory.
    fn in_directory(directory: &Path) -> Option<Self> {
        let config = Some(directory.join("hiera.yaml")).filter(|path| path.is_file());
        for name in ["environments", "code/environments"] {
            let base = directory.join(name);
            let names = trees_in(&base.slashed());
            let has_default = names.iter().any(|name| name == DEFAULT_ENVIRONMENT);
            // With Hiera 3, the environments have only the code.
            let has_code = base.join(DEFAULT_ENVIRONMENT).join("manifests").is_dir();
            // With code beside it, `hiera.yaml` is an environment's own.
            let is_global = config.is_some() && !is_environment(directory);
            if !names.is_empty() && config.is_none() || is_global && (!names.is_empty() || has_code)
            {
                return Some(Self {
                    // With `production` there, leave this unset, so that each host chooses its environment. Otherwise take the first.
                    environment: names.first().filter(|_| !has_default).cloned(),
                    environmentpath: Some(base),
                    global_config: config,
                    ..Self::default()
                });
            }
        }
        config.map(Self::of_config)
    }
}

/// Whether a directory has the code of an environment.
fn is_environment(directory: &Path) -> bool {
    directory.join("environment.conf").is_file()
        || directory.join("manifests/site.pp").is_file()
            && !directory.join("manifests/init.pp").is_file()
}

/// Looks in the working directory, and in those above it up to `top`.
fn nearest(directory: &Path, top: &Path) -> Option<Found> {
    let steps = real(directory).strip_prefix(real(top)).map_or(0, |rest| rest.iter().count());
    let mut current = directory.to_owned();
    for step in 0..=steps {
        // Skip a module on the way up: a user who works inside a module of a control repository means the whole site.
        let is_inner_module = 0 < step && step < steps && candidates::is_module(&real(&current));
        if !is_inner_module && let Some(found) = Found::in_directory(&current) {
            return Some(found);
        }
        // Stop at an environment, because a `hiera.yaml` above it is not its own.
        if is_environment(&current) {
            break;
        }
        current.push("..");
    }
    None
}

fn among_candidates(
    directory: &Path,
    top: &Path,
    listing: &Listing,
) -> Result<Option<Found>, Diagnostics> {
    let mut nearby = candidates::below(directory, listing);
    if nearby.all.iter().all(|candidate| candidate.is_for_tests) && top != directory {
        nearby = candidates::below(top, listing);
    }
    let Candidates { all, limit } = nearby;
    // `is_module` accepts a `metadata.json`, which repositories of other tools have too. So also require a sign of Puppet.
    let has_puppet_code = ["manifests", "hiera.yaml", "functions", "types", "lib/puppet"]
        .iter()
        .any(|name| top.join(name).exists());
    let is_module = has_puppet_code
        && candidates::is_module(&real(top))
        && all.iter().all(|candidate| candidate.is_for_tests);
    if is_module {
        return Ok(Some(Found { config: Some(top.join("hiera.yaml")), ..Found::default() }));
    }
    let own: Vec<_> = all.iter().filter(|candidate| !candidate.is_for_tests).collect();
    let beside_code: Vec<_> =
        own.iter().copied().filter(|candidate| candidate.is_beside_code()).collect();
    let chosen = match (&all[..], &own[..], &beside_code[..]) {
        ([], ..) => return Ok(None),
        ([only], ..) => only,
        (_, [only], _) | (.., [only]) => *only,
        _ => for_production(&own).ok_or_else(|| several(&all))?,
    };
    let parent = chosen.path.parent().unwrap_or(top);
    let found = match Found::in_directory(parent) {
        Some(found) if chosen.path.ends_with("hiera.yaml") || chosen.path.is_dir() => found,
        _ => Found::of_config(chosen.path.clone()),
    };
    let others =
        all.iter().filter(|other| other.path != chosen.path).map(|other| other.path.clone());
    Ok(Some(Found { others: others.collect(), is_for_tests: chosen.is_for_tests, limit, ..found }))
}

fn for_production<'c>(candidates: &[&'c Candidate]) -> Option<&'c Candidate> {
    let named: Vec<_> = candidates.iter().filter(|candidate| candidate.is_for_production).collect();
    if let [only] = named[..] { Some(only) } else { None }
}

fn nothing_in(directory: &Path, search: &Search<'_>) -> Diagnostics {
    match Unnamed::below(directory, search.kinds) {
        Ok(Some(unnamed)) => return unnamed.error,
        Ok(None) => {}
        Err(several) => return several,
    }
    let hint = match settings::find(directory, "hiera.yaml") {
        _ if is_environment(directory) => {
            "pass the Puppet server's hiera.yaml with `--global-config FILE --datadir DIR`"
                .to_owned()
        }
        _ if directory.join("main.hcl").is_file() => FOR_PROJECT.to_owned(),
        Some(above) => {
            format!("run Strata in `{0}`, or pass `--config {0}/hiera.yaml`", above.slashed())
        }
        None if code::has_manifests(directory) => "name the main manifest with `--manifest`".to_owned(),
        None if let Some(hint) = search.kinds.iter().find_map(|kind| kind.hint_for_init(directory)) => hint,
        None => "name any files as in `strata init base.yaml '{environment}.yaml'`, run `strata merge FILE…`, or pass a hiera.yaml with `--config`"
            .to_owned(),
    };
    let repository = settings::find(directory, ".git");
    let limit = candidates::below(repository.as_deref().unwrap_or(directory), search.listing).limit;
    no_site(search.kinds).hint(hint).further_hint(limit.map(SearchLimit::hint).as_deref()).into()
}

fn several(all: &[Candidate]) -> Diagnostics {
    let mut error = Diagnostic::error("usage", "found more than one Hiera tree");
    for candidate in all.iter().take(MAX_LISTED) {
        let remark = if candidate.is_for_tests { ", probably for tests" } else { "" };
        error = error.note(format!("{}{remark}", listed([candidate.path.as_path()])));
    }
    if all.len() > MAX_LISTED {
        error = error.note(format!("and {} more", all.len() - MAX_LISTED));
    }
    error
        .hint("run Strata in the directory of one, or pass it with `--config` or `--global-config`")
        .into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_note_says_that_the_search_has_stopped_early() {
        let config = Some(PathBuf::from("puppet/hiera.yaml"));
        let found = Found { config, limit: Some(SearchLimit::Entries), ..Found::default() };
        let hint = found.note(Path::new(".")).unwrap().hint.unwrap();
        assert!(hint.contains("only the first 100000 directory entries"), "{hint}");
    }
}

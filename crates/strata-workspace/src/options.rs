//! What a user can say about a site on the command line.

use std::path::{Path, PathBuf};

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_fetch::Cache;
use strata_hiera::Dialect;
use strata_site::Selection;
use strata_site::layered::Project;
use strata_value::Map;

use crate::dialect::GuessedDialect;
use crate::kinds::GUESSED_KINDS;
use crate::plain::PlainSite;
use crate::project::only_for_hiera;
use crate::search::{Extent, Found, code, nothing_in, projects};
use crate::terraform::site::StackSite;
use crate::{Settings, layout};

/// Describes a site. The site file fills in whatever is not set.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Options {
    /// The Hiera tree.
    pub tree: TreeOptions,
    /// A facts file, a directory of them, or `-` for standard input.
    pub facts: Option<PathBuf>,
    /// The hosts to answer for.
    pub select: Select,
    /// A directory with the output of a node classifier, in one file per host.
    pub classified: Option<PathBuf>,
    /// A file of variables, or of a classifier's output, for all hosts.
    pub scope: Option<PathBuf>,
    /// Facts that replace those of each host.
    pub overrides: Map,
    /// A host whose facts a new one starts from.
    pub like: Option<String>,
}

/// Each field is the option of `strata lookup` with the same name.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
#[expect(missing_docs, reason = "the manual describes the options")]
pub struct TreeOptions {
    pub config: Option<PathBuf>,
    pub global_config: Option<PathBuf>,
    pub environmentpath: Option<PathBuf>,
    pub modulepath: Option<String>,
    pub basemodulepath: Option<String>,
    pub datadir: Option<PathBuf>,
    pub manifest: Option<PathBuf>,
    pub assume_missing: Vec<String>,
    pub environment: Option<String>,
    pub dialect: Option<Dialect>,
    pub confdir: Option<PathBuf>,
    pub codedir: Option<PathBuf>,
    pub data_hierarchy: Option<PathBuf>,
    pub stacks: bool,
    /// Selects a further site of the repository by its [kind](crate::Workspace::kind_name), as `--settings` does.
    pub kind: Option<&'static str>,
    /// Whether Puppet code without any `hiera.yaml` is a site too. It has no data.
    pub may_lack_hierarchy: bool,
    /// What `strata fetch` has brought. Without it, only the checkout counts.
    pub cache: Option<Cache>,
    /// From the site file, which may name levels that only some revisions have.
    pub(crate) assume_missing_of_site: Vec<String>,
    /// It counts unless `dialect` is set.
    pub(crate) guessed_dialect: Option<GuessedDialect>,
    /// From the site file: the systems that samples run.
    pub(crate) systems: Vec<strata_site::samples::System>,
    /// Where the user works, and where a tree is by default.
    pub(crate) directory: PathBuf,
    /// The manifest or the document that takes the place of a tree, with the directory of its site file.
    pub(crate) project: Option<(Project, PathBuf)>,
    /// Is set if that project is a Terraform repository.
    pub(crate) stack_site: Option<StackSite>,
    /// Is set if it is plain settings.
    pub(crate) plain_site: Option<PlainSite>,
    /// The result of the search, if neither an option nor the site file names the tree.
    pub(crate) search: Option<Result<Found, Diagnostics>>,
}

/// Selects hosts. The default is all of them.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Select {
    /// Names and globs.
    pub names: Vec<String>,
    /// An Expr condition.
    pub condition: Option<String>,
    /// Whether a lone name is one even if it looks like a glob.
    pub is_literal: bool,
}

impl Options {
    pub(crate) fn in_site(mut self, settings: &Settings) -> Result<Self, Diagnostics> {
        let given = self.clone();
        self.tree = self.tree.in_site(settings)?;
        if let Some(kind) = self.tree.guessed_kind() {
            if let Err(errors) = kind.check_options(&given) {
                // An option that only a further site takes, such as `--environment`, selects that.
                let mut others = GUESSED_KINDS.iter().filter(|it| it.check_options(&given).is_ok());
                let other = others.find_map(|it| it.open(&given.tree, settings).ok());
                self.tree =
                    other.filter(|_| matches!(given.tree.chosen_kind(), Ok(None))).ok_or(errors)?;
            }
            // That of the site file is for the Hiera tree.
            self.tree.environment = given.tree.environment;
            return Ok(self);
        }
        if self.tree.project.is_some() {
            self.check_for_project()?;
        }
        if self.facts.is_none() {
            self.facts = settings.existing_facts()?;
        }
        if self.classified.is_none() {
            self.classified = settings.existing("classified", settings.classified.as_deref())?;
        }
        Ok(self)
    }

    /// Where the facts are, or would be.
    pub(crate) fn facts_path(&self) -> Result<PathBuf, Diagnostics> {
        match &self.facts {
            Some(path) => Ok(path.clone()),
            None => layout::beside_tree(&self.tree, "facts"),
        }
    }

    /// Refuses the options that would have no effect.
    fn check_for_project(&self) -> Result<(), Diagnostics> {
        let tree = &self.tree;
        let options = [
            ("--environment", tree.environment.is_some()),
            ("--datadir", tree.datadir.is_some()),
            ("--manifest", tree.manifest.is_some()),
            ("--modulepath", tree.modulepath.is_some()),
            ("--basemodulepath", tree.basemodulepath.is_some()),
            ("--assume-missing", !tree.assume_missing.is_empty()),
            ("--dialect", tree.dialect.is_some()),
            ("--classified", self.classified.is_some()),
            ("--scope", self.scope.is_some()),
        ];
        match options.into_iter().find(|(_, is_given)| *is_given) {
            Some((name, _)) => Err(only_for_hiera(&format!("`{name}`"))),
            None => Ok(()),
        }
    }

    /// Lists the options that a site with its [own hosts](crate::kinds::GuessedKind) has no use for.
    pub(crate) fn for_facts_or_hiera(&self) -> impl Iterator<Item = &'static str> + use<> {
        let tree = &self.tree;
        let all = [
            ("--facts", self.facts.is_some()),
            ("--fact", !self.overrides.is_empty()),
            ("--like", self.like.is_some()),
            ("--classified", self.classified.is_some()),
            ("--scope", self.scope.is_some()),
            ("--config", tree.config.is_some()),
            ("--global-config", tree.global_config.is_some()),
            ("--environment", tree.environment.is_some()),
            ("--environmentpath", tree.environmentpath.is_some()),
            ("--modulepath", tree.modulepath.is_some()),
            ("--basemodulepath", tree.basemodulepath.is_some()),
            ("--datadir", tree.datadir.is_some()),
            ("--manifest", tree.manifest.is_some()),
            ("--assume-missing", !tree.assume_missing.is_empty()),
            ("--dialect", tree.dialect.is_some()),
            ("--confdir", tree.confdir.is_some()),
            ("--codedir", tree.codedir.is_some()),
            ("--data-hierarchy", tree.data_hierarchy.is_some()),
        ];
        all.into_iter().filter(|(_, is_given)| *is_given).map(|(name, _)| name)
    }

    /// Returns the options that only say how to read a site.
    pub(crate) fn without_selection(&self) -> Self {
        Self { select: Select::default(), like: None, ..self.clone() }
    }

    /// Whether it names a site, an environment or hosts. The other options only say how to read a site.
    pub(crate) fn selects(&self) -> bool {
        let tree = &self.tree;
        let names_site = [&tree.config, &tree.environmentpath, &tree.codedir, &tree.data_hierarchy]
            .iter()
            .any(|it| it.is_some());
        names_site || tree.environment.is_some() || self.select.is_given() || self.like.is_some()
    }

    /// Whether the command line adds to the facts.
    pub(crate) fn has_overrides(&self) -> bool {
        self.scope.is_some() || !self.overrides.is_empty()
    }
}

/// Looks for a Hiera tree. Several elsewhere in the repository do not hide another kind of site where the user is.
fn search(site: &Settings) -> Result<Option<Found>, Diagnostics> {
    let here = &site.directory;
    Found::search(here, Extent::Repository).or_else(|several| {
        let has_own_site = matches!(Found::search(here, Extent::Below), Ok(None))
            && (StackSite::exists(site, false)
                || matches!(projects::below(here), Ok(Some(_)))
                || PlainSite::find(site, None, usize::MAX).is_some());
        if has_own_site { Ok(None) } else { Err(several) }
    })
}

impl TreeOptions {
    /// Takes the options that the command line leaves unset from the site file.
    fn in_site(mut self, site: &Settings) -> Result<Self, Diagnostics> {
        if let Some(kind) = self.chosen_kind()? {
            return kind.open(&self, site);
        }
        if let Some(manifest) = &self.data_hierarchy {
            self.project = Some(projects::of_manifest(manifest, site)?);
            return Ok(self);
        }
        if let Some(project) = site.project().filter(|_| !self.names_tree()) {
            let home = site.file().and_then(Path::parent).unwrap_or(&site.directory);
            self.project = Some((project.clone(), home.to_owned()));
            return Ok(self);
        }
        let has_option = self.names_tree();
        if self.config.is_none() && self.environmentpath.is_none() && self.codedir.is_none() {
            self.datadir = self.datadir.or_else(|| site.datadir.clone());
            self.config = site.existing("config", site.config.as_deref())?;
            self.environmentpath =
                site.existing("environmentpath", site.environmentpath.as_deref())?;
        }
        if self.global_config.is_none() && self.confdir.is_none() {
            self.global_config = site.existing("global-config", site.global_config.as_deref())?;
        }
        self.systems.clone_from(&site.systems);
        self.assume_missing_of_site.clone_from(&site.assume_missing);
        self.environment = self.environment.or_else(|| site.environment.clone());
        self.modulepath = self.modulepath.or_else(|| site.modulepath.clone());
        self.basemodulepath = self.basemodulepath.or_else(|| site.basemodulepath.clone());
        self.dialect = self.dialect.or(site.dialect);
        if self.manifest.is_none() {
            self.manifest = site.existing("manifest", site.manifest.as_deref())?;
        }
        self.directory.clone_from(&site.directory);
        if !self.names_tree() {
            let search = match search(site).transpose() {
                None | Some(Err(_)) if self.may_lack_hierarchy => {
                    Ok(Found::of_code(&site.directory))
                }
                Some(search) => search,
                None => match code::around(&site.directory, self.manifest.as_deref()) {
                    Some(found) => Ok(found),
                    None => match GUESSED_KINDS.iter().find_map(|kind| kind.find(&self, site)) {
                        Some(options) => return Ok(options),
                        None => {
                            code::below(&site.directory).ok_or_else(|| nothing_in(&site.directory))
                        }
                    },
                },
            };
            if let Ok(found) = &search {
                found.add_to(&mut self);
            }
            self.search = Some(search);
        } else if has_option && let Some(found) = Found::around(&self) {
            found.add_to(&mut self);
            self.search = Some(Ok(found));
        }
        Ok(self)
    }

    fn names_tree(&self) -> bool {
        let given = [
            &self.config,
            &self.global_config,
            &self.environmentpath,
            &self.confdir,
            &self.codedir,
        ];
        given.iter().any(|it| it.is_some())
    }

    /// The chosen dialect. By default it is `hiera`, except in the options of a [`Workspace`](crate::Workspace) with Puppet code.
    pub fn dialect(&self) -> Dialect {
        self.dialect.or(self.guessed_dialect.as_ref().map(|it| it.dialect)).unwrap_or_default()
    }

    /// Whether the tree is one of several environments, each with its own hosts.
    pub(crate) fn has_environments(&self) -> bool {
        self.environments().is_some()
    }

    /// Whether the tree was found in a git repository.
    pub(crate) fn is_found_in_checkout(&self) -> bool {
        matches!(&self.search, Some(Ok(found)) if found.is_checkout)
    }

    /// Whether each host reads the tree of its own environment.
    pub(crate) fn has_several_trees(&self) -> bool {
        self.has_environments() && self.environment.is_none()
    }

    pub(crate) fn environments(&self) -> Option<PathBuf> {
        let of_puppet = || self.codedir.as_ref().map(|directory| directory.join("environments"));
        self.environmentpath.clone().or_else(of_puppet)
    }
}

impl Select {
    /// Whether there is a name or a condition.
    pub fn is_given(&self) -> bool {
        !self.names.is_empty() || self.condition.is_some()
    }

    /// Whether it may select more than one host.
    pub fn is_broad(&self) -> bool {
        self.is_given() && self.name().is_none()
    }

    /// Returns the name if it is the whole selection. It also names a host whose facts do not.
    pub fn name(&self) -> Option<&str> {
        match (&self.names[..], &self.condition) {
            ([name], None) if self.is_literal || !Selection::is_glob(name) => Some(name),
            _ => None,
        }
    }

    /// Parses the globs and the condition, which is added to `sources`.
    pub fn compile(&self, sources: &SourceMap) -> Result<Selection, Diagnostics> {
        Selection::new(&self.names, self.condition.as_deref(), sources)
    }

    /// Returns the only one of the selected hosts, for an option that cannot handle more.
    pub fn the_one<H>(hosts: Vec<H>, option: &str) -> Result<H, Diagnostics> {
        Self::the_only(hosts, option, "host")
    }

    pub(crate) fn the_only<H>(
        mut hosts: Vec<H>,
        option: &str,
        noun: &str,
    ) -> Result<H, Diagnostics> {
        if hosts.len() == 1 {
            return Ok(hosts.remove(0));
        }
        let message = format!("`{option}` needs one {noun}, but {} are selected", hosts.len());
        Err(Diagnostic::error("site-selection", message)
            .hint("select one with `--node NAME`")
            .into())
    }
}

//! What a user can say about a site on the command line.

use std::path::PathBuf;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_lookup::Dialect;
use strata_site::Selection;
use strata_value::Map;

use crate::{Settings, Usage};

/// Describes a site. The site file fills in whatever is not set.
#[derive(Clone, Debug, Default)]
pub struct Options {
    /// Which site to read, and how.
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
    pub play: Option<String>,
    pub role: Option<String>,
    pub extra_vars: Vec<String>,
    pub vault_password_files: Vec<PathBuf>,
    /// Selects the sites of one kind by its [name](strata_site::About::name), as `--settings` does.
    pub kind: Option<&'static str>,
    /// Whether Puppet code without any `hiera.yaml` is a site too. It has no data.
    pub may_lack_hierarchy: bool,
    /// The directory with what `strata fetch` has brought. Without it, only the checkout counts.
    pub cache: Option<PathBuf>,
}

/// Selects hosts. The default is all of them.
#[derive(Clone, Debug, Default)]
pub struct Select {
    /// Names and globs.
    pub names: Vec<String>,
    /// An Expr condition.
    pub condition: Option<String>,
    /// Whether a single name is taken as it is, even if it looks like a glob.
    pub is_literal: bool,
}

impl Options {
    /// Takes the facts and the classifications that the command line leaves unset from the site file.
    pub fn with_facts_of(mut self, settings: &Settings) -> Result<Self, Diagnostics> {
        if self.facts.is_none() {
            self.facts = settings.existing_facts()?;
        }
        if self.classified.is_none() {
            self.classified = settings.existing("classified", settings.classified.as_deref())?;
        }
        Ok(self)
    }

    /// Returns the options for a site other than the one that the command line describes.
    ///
    /// They keep the selection of hosts and the cache, and `--environment` if the kind takes it.
    #[must_use]
    pub fn for_further_site(&self, kind: &Usage) -> Self {
        let tree = TreeOptions {
            environment: self.tree.environment.clone().filter(|_| kind.takes("--environment")),
            cache: self.tree.cache.clone(),
            ..TreeOptions::default()
        };
        Self { tree, select: self.select.clone(), ..Self::default() }
    }

    /// Lists the options that are given, and that only some kinds take.
    pub fn given(&self) -> impl Iterator<Item = &'static str> + use<> {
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
            ("--play", tree.play.is_some()),
            ("--role", tree.role.is_some()),
            ("--extra-vars", !tree.extra_vars.is_empty()),
            ("--vault-password-file", !tree.vault_password_files.is_empty()),
        ];
        all.into_iter().filter(|(_, is_given)| *is_given).map(|(name, _)| name)
    }

    /// Returns the options that only say how to read a site.
    #[must_use]
    pub fn without_selection(&self) -> Self {
        Self { select: Select::default(), like: None, ..self.clone() }
    }

    /// Whether it names a tree, a manifest or a model host, which leaves no room for other sites.
    pub fn names_one_site(&self) -> bool {
        let tree = &self.tree;
        let paths = [&tree.config, &tree.environmentpath, &tree.codedir, &tree.data_hierarchy];
        paths.iter().any(|path| path.is_some()) || self.like.is_some()
    }

    /// Whether it names a site, a kind, an environment or hosts. The other options only say how to read a site.
    pub fn selects(&self) -> bool {
        self.names_one_site()
            || self.tree.kind.is_some()
            || self.tree.environment.is_some()
            || self.select.is_given()
    }

    /// Whether it selects hosts, or describes a new one by its model.
    pub fn selects_hosts(&self) -> bool {
        self.select.is_given() || self.like.is_some()
    }

    /// Whether the command line adds to the facts.
    pub(crate) fn has_overrides(&self) -> bool {
        self.scope.is_some() || !self.overrides.is_empty()
    }
}

impl TreeOptions {
    /// Whether an option says where a Hiera tree is.
    pub fn names_tree(&self) -> bool {
        let given = [
            &self.config,
            &self.global_config,
            &self.environmentpath,
            &self.confdir,
            &self.codedir,
        ];
        given.iter().any(|path| path.is_some())
    }

    /// Whether the tree is one of several environments, each with its own hosts.
    pub fn has_environments(&self) -> bool {
        self.environments().is_some()
    }

    /// Whether each host reads the tree of its own environment.
    pub fn has_several_trees(&self) -> bool {
        self.has_environments() && self.environment.is_none()
    }

    pub fn environments(&self) -> Option<PathBuf> {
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

    /// Returns the name if one name is the whole selection. A host whose facts have no name gets this one.
    pub fn name(&self) -> Option<&str> {
        match (&self.names[..], &self.condition) {
            ([name], None) if self.is_literal || !Selection::is_glob(name) => Some(name),
            _ => None,
        }
    }

    /// Keeps only the hosts of an environment, for a site that takes it from a fact.
    #[must_use]
    pub fn in_environment(mut self, environment: Option<&str>) -> Self {
        if let Some(name) = environment {
            let own = format!("environment == {name:?}");
            self.condition = Some(match self.condition {
                Some(other) => format!("({other}) and {own}"),
                None => own,
            });
        }
        self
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

/// Returns the error for a command or an option that a project does not have.
pub fn only_for_hiera(what: &str) -> Diagnostics {
    Diagnostic::error("usage", format!("{what} is only for a Hiera tree"))
        .note("the site is a layered manifest, a CCM document, a Terraform repository or plain settings")
        .hint("remove it, or name a tree with `--config`")
        .into()
}

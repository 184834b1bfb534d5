//! The site file, `strata.toml`: defaults for the options that describe a site.

mod ansible;
mod draft;
mod groups;
mod ignored;
mod of_path;
mod read;

use std::path::{Path, PathBuf};

use globset::GlobMatcher;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap};
use strata_files::Files;
use strata_files::path::PathExt as _;
use strata_hiera::Dialect;
use strata_kind_project::Project;
use strata_site::{lint, secrets};
use strata_terraform::stacks::StackDefinition;

use crate::input;
use crate::plain::EnvironmentTable;
use crate::project::EnvironmentFact;
pub use draft::PatternDraft;
pub(crate) use draft::{quoted, setting, site_table};
pub(crate) use groups::GroupSettings;
pub use read::rule_named;

#[cfg(unix)]
pub(crate) use groups::StepSettings;

/// The size of the site file. A larger one is an error.
const MAX_BYTES: u64 = 1 << 20;

/// The settings of `[site]`, each named for its option. Paths are relative to the working
/// directory, so that messages show them as the user would type them.
#[derive(Clone, Debug, Default)]
pub struct Settings {
    /// Where the user works.
    pub(crate) directory: PathBuf,
    /// The layered manifest or the document. It excludes the settings of a Hiera tree.
    pub(crate) project: Option<Project>,
    /// Those of `[[stack]]`. Their paths start at the site file.
    pub(crate) stacks: Vec<StackDefinition>,
    /// The program that plans the root modules of Terraform.
    pub(crate) tool: Option<&'static str>,
    /// Those of `[[settings]]`.
    pub(crate) environments: Vec<EnvironmentTable>,
    /// The table `[ansible]`.
    pub(crate) ansible: Option<strata_ansible::Layout>,
    #[cfg_attr(not(unix), allow(dead_code, reason = "only Unix can deploy"))]
    pub(crate) groups: Vec<GroupSettings>,
    pub(crate) config: Option<PathBuf>,
    pub(crate) global_config: Option<PathBuf>,
    pub(crate) environmentpath: Option<PathBuf>,
    pub(crate) environment: Option<String>,
    pub(crate) environment_fact: EnvironmentFact,
    pub(crate) datadir: Option<PathBuf>,
    pub(crate) manifest: Option<PathBuf>,
    pub(crate) modulepath: Option<String>,
    pub(crate) basemodulepath: Option<String>,
    pub(crate) facts: Option<PathBuf>,
    pub(crate) classified: Option<PathBuf>,
    pub(crate) dialect: Option<Dialect>,
    pub(crate) assume_missing: Vec<String>,
    pub(crate) systems: Vec<strata_kind_puppet::samples::System>,
    /// `filter` under `[puppetdb]`.
    pub(crate) host_filter: Option<String>,
    /// `facts` under `[puppetdb]`.
    pub(crate) more_facts: Vec<String>,
    /// `ignore` under `[diff]`. The globs start at the site file.
    ignored: Vec<GlobMatcher>,
    pub(crate) lint: lint::Settings,
    /// Unknown rules and invalid globs, which stop only `strata lint`.
    pub(crate) lint_errors: Diagnostics,
    secret_names: secrets::Names,
    /// From `--reveal` of a diff.
    pub(crate) shows_guesses: bool,
    pub(crate) file: Option<PathBuf>,
}

impl Settings {
    /// The name of the site file.
    pub const FILE_NAME: &str = "strata.toml";

    /// Reads the site file in a directory or its nearest parent. Without one, nothing is set.
    ///
    /// All paths start with `directory`, which is empty for the working directory.
    pub fn load(directory: &Path, sources: &SourceMap) -> Result<Self, Diagnostics> {
        let Some(home) = find(directory, Self::FILE_NAME) else {
            return Ok(Self::without_file(directory));
        };
        let path = home.join(Self::FILE_NAME);
        let name = input::name(&path);
        let bytes = input::at_most(&path, MAX_BYTES)
            .map_err(|error| error.diagnostic(&name, "io", input::CHECK_PATH))?;
        let file = sources.add(name.as_str(), strata_codec::decode(&name, bytes)?);
        Self::of_file(&file, &home, directory)
    }

    /// Reads the site file of `home`, for a user in `directory`.
    fn of_file(file: &SourceFile, home: &Path, directory: &Path) -> Result<Self, Diagnostics> {
        let mut settings = read::read(file, home)?;
        if settings.config.is_none()
            && settings.environmentpath.is_none()
            && settings.project.is_none()
        {
            settings.config = Some(home.join("hiera.yaml")).filter(|config| config.is_file());
        }
        Ok(Self {
            file: Some(home.join(Self::FILE_NAME)),
            directory: directory.to_owned(),
            ..settings
        })
    }

    pub(crate) fn without_file(directory: &Path) -> Self {
        Self { directory: directory.to_owned(), ..Self::default() }
    }

    /// The directory of the site file, or else that of the user.
    pub(crate) fn home(&self) -> &Path {
        self.file().and_then(Path::parent).unwrap_or(&self.directory)
    }

    /// Fails if the settings of `lint` are invalid. Other commands can do without them.
    pub fn for_lint(self) -> Result<Self, Diagnostics> {
        if self.lint_errors.is_empty() { Ok(self) } else { Err(self.lint_errors) }
    }

    /// The settings of `[secrets]`, for output that is published.
    pub fn secret_names(&self) -> &secrets::Names {
        &self.secret_names
    }

    /// The layered manifest or the CCM document that the site file names.
    pub const fn project(&self) -> Option<&Project> {
        self.project.as_ref()
    }

    /// Reads the site file in another version of the files, if it is valid there.
    pub(crate) fn in_version(&self, files: &dyn Files) -> Option<Self> {
        let path = self.file.as_ref()?;
        let name = path.slashed();
        let bytes = files.read(&name, MAX_BYTES).ok()??.into_vec();
        let file = SourceFile::new(&*name, strata_codec::decode(&name, bytes).ok()?);
        read::read(&file, path.parent()?).ok()
    }

    /// The directory in which the search for the site file has started.
    pub fn directory(&self) -> &Path {
        &self.directory
    }

    /// The path of the site file, if there is one.
    pub fn file(&self) -> Option<&Path> {
        self.file.as_deref()
    }

    /// The path at which a site file would be read now.
    pub fn path_in(directory: &Path) -> PathBuf {
        find(directory, Self::FILE_NAME)
            .unwrap_or_else(|| directory.to_owned())
            .join(Self::FILE_NAME)
    }

    /// Explains a missing path that the user did not type.
    ///
    /// Only a command that uses a path checks it: facts are often absent from a fresh checkout,
    /// and `strata fmt` should still run there.
    pub(crate) fn existing(
        &self,
        setting: &str,
        path: Option<&Path>,
    ) -> Result<Option<PathBuf>, Diagnostics> {
        match (path, &self.file) {
            (Some(path), Some(file)) if matches!(path.try_exists(), Ok(false)) => {
                let message = format!("`{}` does not exist", input::name(path));
                let hint =
                    format!("change `{setting}` in `{}`, or pass `--{setting}`", file.slashed());
                Err(Diagnostic::error("site-setting", message).hint(hint).into())
            }
            _ => Ok(path.map(Path::to_owned)),
        }
    }

    /// The facts that the site file names. It is an error if they are missing.
    pub fn existing_facts(&self) -> Result<Option<PathBuf>, Diagnostics> {
        self.existing("facts", self.facts.as_deref())
    }
}

/// Returns the way from a directory up to the nearest one that has `name`, such as `../..`.
pub(crate) fn find(directory: &Path, name: &str) -> Option<PathBuf> {
    let here = crate::real(directory);
    // A dangling link counts, so that it gives an error instead of another site's settings.
    let steps = here.ancestors().position(|dir| dir.join(name).symlink_metadata().is_ok())?;
    let mut found = directory.to_owned();
    found.extend(std::iter::repeat_n("..", steps));
    Some(found)
}

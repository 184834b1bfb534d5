//! The site file, `strata.toml`: defaults for the options that describe a site.

mod draft;
mod fields;
mod ignored;
mod of_path;
mod read;

use std::any::Any;
use std::fmt::Debug;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use globset::GlobMatcher;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap};
use strata_files::Files;
use strata_files::path::PathExt as _;
use strata_site::lint;
use strata_site::secrets::Secrets;

use crate::{Kinds, input};
pub use draft::{common_settings, facts_in, quoted, setting, site_table};
pub use read::{SettingsReader, rule_named, suggestion};
pub use toml_span::Value as Toml;

/// The size limit of the site file. A larger one is an error.
const MAX_BYTES: u64 = 1 << 20;

/// The site file. Paths are relative to the working directory, so that messages show them as the user would type them.
#[derive(Clone, Debug, Default)]
pub struct Settings {
    /// The user's directory, where the search for the site file starts.
    pub directory: PathBuf,
    /// The kinds whose tables it may have.
    pub kinds: Kinds,
    pub facts: Option<PathBuf>,
    pub classified: Option<PathBuf>,
    pub lint: lint::Settings,
    /// Unknown rules and invalid globs, which stop only `strata lint`.
    pub lint_errors: Diagnostics,
    /// From `--reveal` of a diff, which shows the values that only look like secrets.
    pub reveals_suspected_secrets: bool,
    /// `ignore` under `[diff]`. The globs start at the site file.
    ignored: Vec<GlobMatcher>,
    secrets: SiteSecrets,
    of_kinds: Vec<Arc<dyn KindSettings>>,
    pub(crate) file: Option<PathBuf>,
}

/// Decides which names of a site are secrets. Without a table `[secrets]`, it knows only the usual names.
#[derive(Clone, Debug)]
struct SiteSecrets(Secrets);

impl Default for SiteSecrets {
    fn default() -> Self {
        Self(Secrets::of_site_file(Vec::new(), Vec::new()))
    }
}

/// What a site file says to one kind.
pub trait KindSettings: Any + Debug + Send + Sync {
    /// Lists the paths of the project that it names. If there are any, a `hiera.yaml` beside the site file is not taken as the site.
    fn site_paths(&self) -> Vec<&str> {
        Vec::new()
    }

    /// Says what the `new` site file changes for a site with facts.
    fn change_to(&self, _new: &Settings) -> SettingsChange {
        SettingsChange::None
    }
}

/// What an edit of the site file means for a diff, from the least to the most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SettingsChange {
    None,
    /// Each side follows its own site file, so the diff covers the edit.
    Compared,
    /// The edit changes how files are read. Both sides use the settings of the working tree, so the diff does not cover it.
    Layout,
    /// The edit changes where the hosts are. Both sides have the hosts of the working tree, so the diff does not cover it.
    Facts,
}

impl Settings {
    /// The name of the site file.
    pub const FILE_NAME: &str = "strata.toml";

    /// Reads the site file in a directory or its nearest parent. Without one, nothing is set.
    ///
    /// All paths start with `directory`, which is empty for the working directory.
    pub fn load(kinds: Kinds, directory: &Path, sources: &SourceMap) -> Result<Self, Diagnostics> {
        let Some(home) = find(directory, Self::FILE_NAME) else {
            return Ok(Self::without_file(kinds, directory));
        };
        let path = home.join(Self::FILE_NAME);
        let name = input::name(&path);
        let bytes = input::at_most(&path, MAX_BYTES)
            .map_err(|error| error.diagnostic(&name, "io", input::CHECK_PATH))?;
        let file = sources.add(name.as_str(), strata_codec::decode(&name, bytes)?);
        Self::of_file(kinds, &file, &home, directory)
    }

    /// Reads the site file of `home`, for a user in `directory`.
    pub fn of_file(
        kinds: Kinds,
        file: &SourceFile,
        home: &Path,
        directory: &Path,
    ) -> Result<Self, Diagnostics> {
        Ok(Self {
            file: Some(home.join(Self::FILE_NAME)),
            directory: directory.to_owned(),
            ..read::read(kinds, file, home)?
        })
    }

    pub fn without_file(kinds: Kinds, directory: &Path) -> Self {
        let mut settings = Self { kinds, directory: directory.to_owned(), ..Self::default() };
        settings.lint.secrets = Some(settings.secrets().clone());
        settings
    }

    /// Returns what it says to one kind, if there is a site file.
    pub fn of_kind<K: KindSettings>(&self) -> Option<&K> {
        self.of_kinds.iter().find_map(|part| (&**part as &dyn Any).downcast_ref())
    }

    /// Returns the settings as if the site file said this to a kind.
    #[must_use]
    pub fn with(mut self, of_kind: Arc<dyn KindSettings>) -> Self {
        self.of_kinds.insert(0, of_kind);
        self
    }

    /// Whether it names a project, so that a `hiera.yaml` beside it is not taken as the site.
    pub fn names_site(&self) -> bool {
        self.of_kinds.iter().any(|part| !part.site_paths().is_empty())
    }

    pub(crate) fn change_to(&self, new: &Self) -> SettingsChange {
        if self.facts != new.facts || self.classified != new.classified {
            return SettingsChange::Facts;
        }
        self.of_kinds.iter().map(|part| part.change_to(new)).max().unwrap_or(SettingsChange::None)
    }

    /// The directory of the site file, or else that of the user.
    pub fn home(&self) -> &Path {
        self.file().and_then(Path::parent).unwrap_or(&self.directory)
    }

    /// Fails if the settings of `lint` are invalid. Other commands can do without them.
    pub fn for_lint(self) -> Result<Self, Diagnostics> {
        if self.lint_errors.is_empty() { Ok(self) } else { Err(self.lint_errors) }
    }

    /// Decides which values look like secrets, using the names under `[secrets]` too.
    pub const fn secrets(&self) -> &Secrets {
        &self.secrets.0
    }

    /// Returns the rules by which a diff guesses secrets, or `None` if the user has passed `--reveal`.
    pub const fn guesses(&self) -> Option<&Secrets> {
        if self.reveals_suspected_secrets { None } else { Some(self.secrets()) }
    }

    /// Reads the site file in another version of the files, if it is valid there.
    pub(crate) fn in_version(&self, files: &dyn Files) -> Option<Self> {
        let path = self.file.as_ref()?;
        let name = path.slashed();
        let bytes = files.read(&name, MAX_BYTES).ok()??.into_vec();
        let file = SourceFile::new(&*name, strata_codec::decode(&name, bytes).ok()?);
        read::read(self.kinds, &file, path.parent()?).ok()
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

    /// Checks that a `path` from the site file exists. The error names the `setting`, because the user did not type the path.
    ///
    /// Only a command that uses a path checks it: facts are often absent from a fresh checkout,
    /// and `strata fmt` should still run there.
    pub fn existing(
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
pub fn find(directory: &Path, name: &str) -> Option<PathBuf> {
    let here = crate::real(directory);
    // A dangling link counts, so that it gives an error instead of another site's settings.
    let steps = here.ancestors().position(|dir| dir.join(name).symlink_metadata().is_ok())?;
    let mut found = directory.to_owned();
    found.extend(std::iter::repeat_n("..", steps));
    Some(found)
}

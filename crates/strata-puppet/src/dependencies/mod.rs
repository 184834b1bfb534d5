//! The modules that a repository asks for, in its Puppetfile, `.fixtures.yml` or `metadata.json`.
//!
//! ```
//! use strata_puppet::dependencies::Dependencies;
//!
//! let found = Dependencies::of_puppetfile("mod 'puppetlabs/ntp', '9.0.0'\nload 'more'\n");
//! assert_eq!(found.modules[0].name, "ntp");
//! assert_eq!(found.unread[0].line, 2);
//! ```
//!
//! An address may contain a password, so no type here implements `Debug`.

pub(crate) mod of_module;
mod puppetfile;

use strata_diagnostics::without_bom;

pub use of_module::needs_puppet_8;
pub use puppetfile::validity::puppetfile_error;

/// The file of a control repository.
pub const PUPPETFILE: &str = "Puppetfile";
const FIXTURES: &str = ".fixtures.yml";
const METADATA: &str = "metadata.json";

/// The files that may list modules. The first that exists counts.
pub const FILES: [&str; 3] = [PUPPETFILE, FIXTURES, METADATA];

/// Where modules go unless the file says otherwise.
const DEFAULT_DIRECTORY: &str = "modules";

/// The content of one file.
#[derive(Clone, Default)]
pub struct Dependencies {
    /// One of [`FILES`].
    pub file: &'static str,
    /// The modules whose source is known.
    pub modules: Vec<Module>,
    /// All that Strata does not understand.
    pub unread: Vec<Unread>,
    /// The places that r10k may refuse or read in another way, although their intent is clear.
    pub flaws: Vec<PuppetfileFlaw>,
    /// The modules from a Forge that have no version. Unlike with `:latest`, r10k does not upgrade them.
    pub unversioned: Vec<String>,
}

/// Something in a Puppetfile that r10k may refuse, such as a stray comma or an unknown option.
#[derive(Clone)]
pub struct PuppetfileFlaw {
    /// The first line of its statement.
    pub line: usize,
    /// What is wrong. It quotes no address.
    pub reason: String,
    /// Is equal for two flaws that differ only in their place.
    pub identity: String,
}

impl PuppetfileFlaw {
    fn new(line: usize, reason: &str, subject: impl std::fmt::Debug) -> Self {
        Self { line, reason: reason.to_owned(), identity: format!("{reason} {subject:?}") }
    }
}

/// A module to install.
#[derive(Clone)]
pub struct Module {
    /// The name without the owner. It has only letters, digits and `_`.
    pub name: String,
    /// The directory that it goes into, from that of the file.
    pub directory: String,
    /// Where it comes from.
    pub source: Source,
    /// The line that names it.
    pub line: usize,
}

/// Where a module comes from.
#[derive(Clone, PartialEq, Eq)]
pub enum Source {
    /// A Forge.
    Forge {
        /// The address of its API, without a final `/`. `None` is the public one.
        forge: Option<String>,
        /// Such as `puppetlabs-ntp`.
        slug: String,
        /// The wanted release.
        release: Release,
    },
    /// A git repository.
    Git {
        /// Its address.
        url: String,
        /// The wanted commit.
        reference: Reference,
        /// The branch to take if the repository lacks the reference.
        fallback: Option<String>,
    },
    /// The module is part of the repository.
    Local,
}

/// Chooses a release on a Forge.
#[derive(Clone, PartialEq, Eq)]
pub enum Release {
    /// This version.
    Exact(String),
    /// The highest version in a range, such as `>= 4.0.0 < 10.0.0`.
    InRange(String),
    /// The current release.
    Latest,
}

/// Chooses a commit.
#[derive(Clone, PartialEq, Eq)]
pub enum Reference {
    /// A tag, a branch or a commit. As in r10k, the option that names it makes no difference.
    Named(String),
    /// The branch with the name of the control repository's own.
    ControlBranch,
    /// The file names none.
    Default,
}

/// A statement that Strata does not understand.
#[derive(Clone)]
pub struct Unread {
    /// Its first line.
    pub line: usize,
    /// The reason, which quotes no address.
    pub reason: String,
    /// The module that it is about, if it names one.
    pub module: Option<String>,
    /// Whether it may list modules whose names Strata does not see, as a loop does.
    pub may_list_modules: bool,
    /// Is equal for two statements that differ only in their layout, and see the same variables and settings.
    pub identity: String,
}

impl Dependencies {
    /// Reads the first of the [`FILES`] for which `read` returns a text.
    pub fn find(read: impl Fn(&str) -> Option<String>) -> Option<Self> {
        if let Some(text) = read(PUPPETFILE) {
            return Some(Self::of_puppetfile(&text));
        }
        if let Some(text) = read(FIXTURES) {
            return Some(of_module::fixtures(without_bom(&text)));
        }
        read(METADATA).map(|text| of_module::metadata(without_bom(&text)))
    }

    /// Reads a Puppetfile. It is Ruby, which Strata does not run.
    pub fn of_puppetfile(text: &str) -> Self {
        puppetfile::read(without_bom(text))
    }

    /// Finds a module whose source is known.
    pub fn module(&self, name: &str) -> Option<&Module> {
        self.modules.iter().find(|module| module.name == name)
    }

    /// Lists the names of all modules, also those whose source is unknown.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        let of_unread = self.unread.iter().filter_map(|it| it.module.as_deref());
        self.modules.iter().map(|it| it.name.as_str()).chain(of_unread)
    }

    /// Whether there may be modules besides [`Self::names`].
    pub fn may_list_more(&self) -> bool {
        self.unread.iter().any(|it| it.may_list_modules)
    }
}

impl Module {
    /// Whether two modules have the same files in the same place.
    pub fn is_same(&self, other: &Self) -> bool {
        self.source == other.source && self.directory == other.directory
    }
}

/// Splits `owner/name`, `owner-name` or `name`.
fn owner_and_name(title: &str) -> Option<(Option<&str>, &str)> {
    let is_word =
        |it: &str| !it.is_empty() && it.bytes().all(|it| it.is_ascii_alphanumeric() || it == b'_');
    match title.split_once(['/', '-']) {
        Some((owner, name)) => (is_word(owner) && is_word(name)).then_some((Some(owner), name)),
        None => is_word(title).then_some((None, title)),
    }
}

/// Whether a text names one release, such as `1.2.0` or `2.0.0-rc1`.
fn is_version(text: &str) -> bool {
    let (numbers, suffix) = text.split_once(['-', '+']).unwrap_or((text, "0"));
    let is_number = |it: &str| !it.is_empty() && it.bytes().all(|it| it.is_ascii_digit());
    numbers.split('.').count() == 3
        && numbers.split('.').all(is_number)
        && !suffix.is_empty()
        && suffix.bytes().all(|it| it.is_ascii_alphanumeric() || b".-+".contains(&it))
}

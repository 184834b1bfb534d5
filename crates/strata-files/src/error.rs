//! File errors.

use std::error::Error;
use std::path::PathBuf;
use std::{fmt, io};

use crate::path::PathExt as _;

/// The error type of [`Files`](crate::Files). Never contains file contents.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FileError {
    /// Whether the configuration or the system is at fault.
    pub cause: Cause,
    /// Whether the file, or its plaintext, exceeds a size limit. Lets the caller name its own limit.
    pub too_large: bool,
    /// Describes the problem. Manifests put the file name before it, while Hiera reports it as is.
    pub message: String,
    /// Suggests a fix.
    pub hint: Option<String>,
}

/// The class of an error, which determines the exit status.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Cause {
    /// The configuration or data is invalid, or exceeds a limit: exit status 2.
    Configuration,
    /// A file is unreadable or an external program failed: exit status 1.
    Operation,
}

impl FileError {
    /// Creates an error without help.
    pub fn new(cause: Cause, message: impl Into<String>) -> Self {
        Self { cause, too_large: false, message: message.into(), hint: None }
    }

    /// Creates the error for a file that exceeds `limit` bytes.
    pub fn larger_than(limit: u64) -> Self {
        let error = Self::new(Cause::Configuration, format!("it is larger than {limit} bytes"));
        Self { too_large: true, ..error.with_help("split the file") }
    }

    /// Adds a suggested fix.
    #[must_use]
    pub fn with_help(self, help: impl Into<String>) -> Self {
        Self { hint: Some(help.into()), ..self }
    }
}

impl fmt::Display for FileError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl Error for FileError {}

/// The specific reason why a disk access or a glob failed. Converts to [`FileError`].
#[derive(Debug)]
pub enum SourceError {
    /// The path resolves to a location outside the permitted root.
    Outside {
        /// The requested path.
        path: String,
        /// The permitted root.
        root: PathBuf,
    },
    /// Expected a file but found a directory.
    Directory {
        /// The requested path.
        path: String,
    },
    /// The path is a pipe, socket or device, so reading it might never finish.
    NotRegular {
        /// The requested path.
        path: String,
    },
    /// The operating system denied access.
    Denied {
        /// The requested path.
        path: String,
    },
    /// The directory to list does not exist.
    NoDirectory {
        /// The requested path.
        path: String,
    },
    /// The file exceeds the size limit.
    TooLarge {
        /// The requested path.
        path: String,
        /// The size in bytes. A lower bound if the file grew during the read.
        size: u64,
        /// The limit in bytes.
        limit: u64,
    },
    /// A file name is not valid UTF-8.
    NotUtf8 {
        /// The directory that contains the file.
        directory: String,
        /// The name, with replacement characters.
        name: String,
    },
    /// A glob exceeds one of the [`limits`](crate::limits).
    Limit {
        /// The requested pattern.
        pattern: String,
        /// Completes the message, for example "matches too many files".
        excess: &'static str,
        /// The value of the limit.
        limit: usize,
    },
    /// Any other I/O error.
    Io {
        /// The requested path.
        path: String,
        /// The underlying error.
        source: io::Error,
    },
}

impl SourceError {
    /// Describes the problem. `Display` prints this followed by the [`help`](Self::help).
    pub fn message(&self) -> String {
        match self {
            Self::Outside { path, root } => format!("`{path}` is outside `{}`", root.slashed()),
            Self::Directory { path } => format!("`{path}` is a directory, not a file"),
            Self::NotRegular { path } => format!("`{path}` is not a regular file"),
            Self::Denied { path } => format!("cannot read `{path}`: permission denied"),
            Self::NoDirectory { path } => format!("directory `{path}` does not exist"),
            Self::TooLarge { path, size, limit } => {
                format!("`{path}` is too large: {size} bytes (the limit is {limit})")
            }
            Self::NotUtf8 { directory, name } => {
                format!("the name `{name}` in `{directory}` is not valid UTF-8")
            }
            Self::Limit { pattern, excess, limit } => {
                format!("the pattern `{pattern}` {excess} (the limit is {limit})")
            }
            Self::Io { path, source } => format!("cannot read `{path}`: {source}"),
        }
    }

    /// Suggests a fix.
    pub fn help(&self) -> &'static str {
        match self {
            Self::Outside { .. } => {
                "move the file into that directory, or remove the link or `..` that leaves it"
            }
            Self::Directory { .. } => "specify a file in the directory",
            Self::NotRegular { .. } => "copy its contents to a regular file",
            Self::Denied { .. } => "check the permissions of the file and its parent directories",
            Self::NoDirectory { .. } => "check the spelling, or create the directory",
            Self::TooLarge { .. } => "split the file",
            Self::NotUtf8 { .. } => "rename the file",
            Self::Limit { .. } => "use a more specific pattern",
            Self::Io { .. } => "check the path and the file system it is on",
        }
    }
}

impl fmt::Display for SourceError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}; {}", self.message(), self.help())
    }
}

impl Error for SourceError {
    fn source(&self) -> Option<&(dyn Error + 'static)> {
        match self {
            Self::Io { source, .. } => Some(source),
            _ => None,
        }
    }
}

impl From<SourceError> for FileError {
    fn from(error: SourceError) -> Self {
        use SourceError::{Denied, Directory, Io, NoDirectory, TooLarge};
        let cause = match error {
            Directory { .. } | Denied { .. } | NoDirectory { .. } | Io { .. } => Cause::Operation,
            _ => Cause::Configuration,
        };
        let too_large = matches!(error, TooLarge { .. });
        Self { too_large, ..Self::new(cause, error.message()).with_help(error.help()) }
    }
}

//! Functions of paths and of the contents of files.

use base64ct::{Base64, Encoding as _};
use strata_eval::FunctionError;
use strata_eval::functions::hash_of_bytes;
use strata_files::{Contents, FileError, path};
use strata_value::{Type, Value};

use super::{Context, Described, Table, text};

pub(super) const PATH: Described = ("path", Type::String, "The path, relative to the module.");

pub(super) fn define(table: &mut Table) {
    let of_path = || (&[PATH][..], Type::String);
    table.define(("file", "Reads a file as a string."), of_path(), |context, arguments| {
        context.text(text(arguments, 0)).map(|(_, text)| Value::text(&text))
    });
    let hashes = ["md5", "sha1", "sha256", "sha512", "base64sha256", "base64sha512"];
    let hashes = hashes.into_iter().filter_map(|name| Some((name, hash_of_bytes(name)?)));
    for (name, encode) in hashes.chain([("base64", Base64::encode_string as fn(&[u8]) -> String)]) {
        let described = (&*format!("file{name}"), &*format!("Encodes a file's bytes with {name}."));
        table.define(described, of_path(), move |context, arguments| {
            Ok(Value::string(encode(&context.read(text(arguments, 0))?.1)))
        });
    }
    table.define(
        ("fileexists", "Checks whether a file exists."),
        (&[PATH], Type::Bool),
        |context, arguments| {
            let path = context.allowed(&context.expanded(text(arguments, 0))?)?;
            match context.host.files().read(&path, 0) {
                Err(error) if !error.too_large => Err(unreadable(error)),
                found => Ok(Value::bool(!matches!(found, Ok(None)))),
            }
        },
    );
    table.define(("abspath", "Makes a path absolute."), of_path(), |context, arguments| {
        let module = path::join(&context.host.working_directory(), &context.directory);
        Ok(Value::text(&path::join(&module, text(arguments, 0))))
    });
    let described = ("pathexpand", "Replaces a leading `~` with the home directory.");
    table.define(described, of_path(), |context, arguments| {
        context.expanded(text(arguments, 0)).map(|path| Value::text(&path))
    });
}

impl Context {
    fn expanded(&self, path: &str) -> Result<String, FunctionError> {
        let Some(rest) = path.strip_prefix('~') else { return Ok(path.to_owned()) };
        if !rest.is_empty() && !rest.starts_with(['/', '\\']) {
            return Err(FunctionError::argument(
                0,
                "`~` cannot stand for another user's directory",
            ));
        }
        let home = match self.host.home() {
            Some(home) => home,
            // Like the time, it differs between those who plan.
            None if self.host.is_repeatable() => return Err(unavailable()),
            None => return Err(FunctionError::new("the home directory is unknown")),
        };
        Ok(path::clean(&format!("{home}/{rest}")))
    }

    /// Resolves a path in the module, and checks that functions may look there.
    pub(super) fn allowed(&self, path: &str) -> Result<String, FunctionError> {
        let path = path::join(&self.directory, path);
        let may_read = self.host.may_read(&path);
        if self.host.is_unavailable(&path) {
            return Err(unavailable());
        }
        if may_read {
            return Ok(path);
        }
        Err(FunctionError::argument(0, "the path leads out of the module")
            .code(FunctionError::REFUSED)
            .detail(format!("the path is `{path}`"))
            .hint("add `--allow-read DIR` for a directory that contains it"))
    }

    fn read(&self, path: &str) -> Result<(String, Contents), FunctionError> {
        let path = self.allowed(&self.expanded(path)?)?;
        let name = self.host.files().display(&path);
        match self.host.files().read(&path, u64::MAX).map_err(unreadable)? {
            Some(contents) => Ok((name, contents)),
            None => Err(FunctionError::argument(0, "the file does not exist")
                .detail(format!("the file is `{name}`"))
                .hint("paths start at the module's directory; if it is in a git submodule, check that out")),
        }
    }

    /// Returns the name and the text of a file.
    pub(super) fn text(&self, path: &str) -> Result<(String, String), FunctionError> {
        let (name, contents) = self.read(path)?;
        let text = String::from_utf8(contents.into_vec()).map_err(|_| {
            FunctionError::argument(0, "the file is not valid UTF-8")
                .hint("use `filebase64` for binary files")
        })?;
        Ok((name, text))
    }
}

/// Ends a function at an [unavailable](crate::Host::is_unavailable) path. The table makes its result unknown.
pub(super) fn unavailable() -> FunctionError {
    FunctionError::new("the file is not available")
}

/// The message has the path, which may be a secret.
pub(super) fn unreadable(error: FileError) -> FunctionError {
    let found = FunctionError::argument(0, "the path cannot be read").detail(error.message);
    let found = if error.too_large { found.code(FunctionError::REFUSED) } else { found };
    error.hint.into_iter().fold(found, FunctionError::hint)
}

//! The paths of a site's files on its server.
//!
//! Strata does not know where the server keeps its code. Ruby gets paths below a made-up directory, so it can go from
//! `__FILE__` to a helper or to another file of a module. Puppet code gets an opaque part in the place of that
//! directory, and only what reads a file turns it back:
//!
//! ```text
//! /strata0server0directory/modules/web/a.yaml  ◄─►  «it has a path on the Puppet server»/web/a.yaml
//! ```

use strata_value::Kind;

use super::Data;
use crate::opaque::{self, UNKNOWN};
use crate::value::content;
use crate::value::text::Text;

/// The name of the made-up directory, which has `modules` and the environment's `lib`.
pub(super) const SERVER: &str = "strata0server0directory";
pub(super) const SERVER_PATH: &str = "it has a path on the Puppet server";

/// Returns the made-up path of `web` or of `web/a.yaml`.
pub(super) fn in_modules(rest: &str) -> String {
    format!("/{SERVER}/modules/{rest}")
}

/// Returns the path of a module for Puppet code.
pub(crate) fn of_module(name: &str) -> Data {
    Data::string(below_opaque_directory(name)).marked(UNKNOWN)
}

/// `rest` starts with the name of a module. Each module may be in another directory.
fn below_opaque_directory(rest: &str) -> String {
    let length = rest.bytes().take_while(|it| crate::lexer::is_word(*it)).count();
    let directory = opaque::string(SERVER_PATH, &[&Data::string(&rest[..length])]);
    format!("{}/{rest}", Text::of(&directory).text)
}

/// Makes the directories of modules in a text opaque. Returns `None` if it has none.
pub(super) fn hidden(bytes: &[u8]) -> Option<String> {
    let text = str::from_utf8(bytes).ok().filter(|it| it.contains(SERVER))?;
    let directory = in_modules("");
    let (start, rest) = text.split_once(&directory)?;
    let mut hidden = start.to_owned();
    hidden.extend(rest.split(&directory).map(below_opaque_directory));
    Some(hidden)
}

/// Returns the made-up path, if only the directory of its module is opaque in a string.
pub(crate) fn made_up(path: &Data) -> Option<String> {
    let Kind::String(text) = content(path) else { return None };
    let rest = text[opaque::parts(text).last()?.end..].strip_prefix('/')?;
    (path.marks() == UNKNOWN && below_opaque_directory(rest) == text.as_str())
        .then(|| in_modules(rest))
}

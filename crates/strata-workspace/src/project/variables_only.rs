//! Shows a configuration without all but its variables, so that a half-typed resource does not hide their values.

use std::sync::Arc;

use strata_files::{Contents, Entries, FileError, Files};
use strata_manifest::outline::is_module_file;
use strata_syntax::ast::Block;
use strata_syntax::parse_body;

/// Each block `variable` keeps its place and its errors. All other bytes become spaces.
pub(crate) struct VariablesOnly(pub Arc<dyn Files>);

impl Files for VariablesOnly {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        let Some(contents) = self.0.read(path, limit)? else { return Ok(None) };
        let name = path.rsplit('/').next().unwrap_or(path);
        let is_native = is_module_file(name) && !name.to_ascii_lowercase().ends_with("json");
        let Some(text) = str::from_utf8(&contents).ok().filter(|_| is_native) else {
            return Ok(Some(contents));
        };
        let mut kept: Vec<u8> =
            text.bytes().map(|it| if it == b'\n' { it } else { b' ' }).collect();
        let tree = parse_body(text);
        // After a missing `}`, a variable seems to be inside another block.
        for block in tree.root().descendants().filter_map(Block::cast) {
            if block.block_type() == "variable" {
                kept[block.range()].copy_from_slice(text[block.range()].as_bytes());
            }
        }
        Ok(Some(kept.into()))
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        self.0.list(directory, entries)
    }

    fn identity(&self, path: &str) -> String {
        self.0.identity(path)
    }

    fn is_secret(&self, path: &str) -> bool {
        self.0.is_secret(path)
    }
}

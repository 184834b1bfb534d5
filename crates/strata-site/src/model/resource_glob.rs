//! [`ResourceGlob`]: how `catalog` and tests name resources.

use std::fmt;

use globset::{GlobBuilder, GlobMatcher};

use super::text::unquoted;

/// A reference of Puppet, such as `File[/etc/*]`, or an id of HCL, such as `module.web.file.*`.
///
/// `*` stands for any characters. A type alone stands for all of its resources.
#[derive(Clone, Debug)]
pub struct ResourceGlob {
    written: String,
    reference: GlobMatcher,
    id: GlobMatcher,
}

impl ResourceGlob {
    pub fn parse(written: &str) -> Result<Self, String> {
        let (ty, title) = match written.split_once('[') {
            Some((_, rest)) if !rest.contains(']') => {
                return Err("the title needs a closing `]`".to_owned());
            }
            Some((ty, rest)) => (ty, rest.strip_suffix(']').unwrap_or(rest)),
            None => (written, "*"),
        };
        Ok(Self {
            written: written.to_owned(),
            reference: matcher(&format!("{ty}[{}]", unquoted(title)))?,
            id: matcher(written)?,
        })
    }

    pub fn as_str(&self) -> &str {
        &self.written
    }

    /// Whether it has a `*`.
    pub fn is_pattern(&self) -> bool {
        self.written.contains('*')
    }

    /// Returns the type that it names, such as `File` in `File[/etc/*]`, or `file` in `module.web.file.config`.
    pub fn type_name(&self) -> Option<&str> {
        let mut rest = self.written.as_str();
        while let Some(call) = rest.strip_prefix("module.") {
            let end = call.find(['.', '[', '*'])?;
            rest = match call[end..].strip_prefix('.') {
                Some(inner) => inner,
                // A `*` may stand for further modules, or for the type too.
                None if call.contains('*') => return None,
                None => call.split_once("].")?.1,
            };
        }
        let ty = rest.split(['.', '[']).next()?;
        (!ty.contains('*') && ty != "module").then_some(ty)
    }

    pub fn matches_reference(&self, reference: &str) -> bool {
        self.reference.is_match(reference)
    }

    /// Whether it matches an id, its type or its start. So `module.web` matches `module.web["a"].file.config`.
    pub fn matches_id(&self, ty: &str, id: &str) -> bool {
        let starts = id.match_indices(['.', '[']).map(|(end, _)| &id[..end]);
        starts.chain([id, ty]).any(|name| self.id.is_match(name))
    }
}

/// Compiles a glob that ignores letter case, and whose only wildcard is `*`.
fn matcher(text: &str) -> Result<GlobMatcher, String> {
    let literals: Vec<_> = text.split('*').map(globset::escape).collect();
    let mut pattern = literals.join("*");
    while pattern.contains("**") {
        pattern = pattern.replace("**", "*");
    }
    let glob = GlobBuilder::new(&pattern).case_insensitive(true).backslash_escape(false).build();
    Ok(glob.map_err(|error| error.kind().to_string())?.compile_matcher())
}

impl fmt::Display for ResourceGlob {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&strata_diagnostics::one_line(&self.written))
    }
}

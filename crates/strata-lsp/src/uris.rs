//! Converts between `file:` URIs and paths.
//!
//! Strata resolves symbolic links, but an editor treats each name of a file as another file. So after the
//! editor has opened `/home/a/site/x.pp`, which is `/mnt/site/x.pp`, it gets `/mnt/site/y.pp` as
//! `/home/a/site/y.pp`.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use gen_lsp_types::Uri;
use strata_ide::path_in_module;
use url::Url;

use crate::document::Document;

pub(crate) fn path_of(uri: &Uri) -> Option<PathBuf> {
    Url::parse(&uri.0).ok().filter(|url| url.scheme() == "file")?.to_file_path().ok()
}

pub(crate) fn uri_of(path: &Path) -> Option<Uri> {
    Some(Uri(Url::from_file_path(path).ok()?.into()))
}

/// Each pair has a real directory, and the editor's name for it.
#[derive(Default)]
pub(crate) struct Aliases(BTreeSet<(PathBuf, PathBuf)>);

impl Aliases {
    pub(crate) fn learn(&mut self, document: &Document) {
        let Some(mut alias) = path_of(&document.uri) else { return };
        let mut target = document.path.clone();
        if alias == target {
            return;
        }
        while alias.file_name().is_some() && alias.file_name() == target.file_name() {
            alias.pop();
            target.pop();
        }
        self.0.insert((target, alias));
    }

    pub(crate) fn uri_of(&self, path: &Path) -> Option<Uri> {
        for (target, alias) in &self.0 {
            if let Ok(rest) = path.strip_prefix(target)
                && !rest.as_os_str().is_empty()
                && path_in_module(&alias.join(rest)) == path
            {
                return uri_of(&alias.join(rest));
            }
        }
        uri_of(path)
    }
}

//! Finds a file that is a host's layer in all but its extension, as `web1.yml` is for `web1.yaml`.
//!
//! Nothing else would notice it, because a layer can be optional.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};

use strata_diagnostics::Diagnostic;
use strata_files::Entries;

use super::Inputs;
use super::data::is_json;
use super::load::Loaded;
use super::schema::Layer;
use crate::Failure;

const EXTENSIONS: [&str; 3] = ["yaml", "yml", "json"];

/// The data files that no layer can name, by directory. Each directory is listed once for all hosts.
#[derive(Default)]
pub(super) struct Strays(Mutex<HashMap<String, Arc<PathsByStem>>>);

type PathsByStem = HashMap<String, Vec<String>>;

impl Inputs<'_> {
    /// Fails if another file is meant for a layer. `exists` says whether the layer's own `path` does.
    pub(super) fn refuse_misnamed(
        &self,
        layer: &Layer,
        path: &str,
        exists: bool,
    ) -> Result<(), Failure> {
        let Some(stem) = data_stem(path) else { return Ok(()) };
        let directory = path.rfind('/').map_or("", |slash| &path[..=slash]);
        let strays = self.strays_in(directory);
        for stray in strays.get(stem).into_iter().flatten() {
            // A file of another format may be made from the layer, or have the host's facts.
            let is_meant = is_json(stray) == is_json(path) || !exists && self.fits(layer, stray);
            if is_meant {
                let wanted = self.file_name(path);
                let message = format!("no host reads this file, because the layer is `{wanted}`");
                let file = self.loader.sources.add_private(self.file_name(stray), "".into());
                let error = Diagnostic::error("manifest-extension", message)
                    .at(file.span(0..0), "")
                    .hint(if exists { "move its values there" } else { "rename it" });
                return Err(Failure::of_configuration(error));
            }
        }
        Ok(())
    }

    /// Whether a file has values for a layer. An encrypted one is not decrypted to find out.
    fn fits(&self, layer: &Layer, path: &str) -> bool {
        layer.is_encrypted
            || matches!(self.loader.load(layer, path), Loaded::Content(content) if !content.values.is_empty())
    }

    /// `directory` is empty, or ends with `/`.
    fn strays_in(&self, directory: &str) -> Arc<PathsByStem> {
        let mut known = self.strays.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(strays) = known.get(directory) {
            return Arc::clone(strays);
        }
        let listed = directory.strip_suffix('/').unwrap_or(".");
        // The layers of a directory that cannot be listed may still be readable.
        let names = self.loader.files.list(listed, Entries::Files).ok().flatten();
        let mut strays = PathsByStem::new();
        for name in names.into_iter().flatten() {
            let path = format!("{directory}{name}");
            if let Some(stem) = data_stem(&path)
                && !self.may_read(&path)
            {
                strays.entry(stem.to_owned()).or_default().push(path);
            }
        }
        Arc::clone(known.entry(directory.to_owned()).or_insert(Arc::new(strays)))
    }

    /// Whether a file is the manifest, or a layer of some host.
    fn may_read(&self, path: &str) -> bool {
        self.manifest.layers.iter().any(|layer| layer.template.may_give(path))
            || self.manifest_file.as_ref().is_some_and(|file| file.name() == self.file_name(path))
    }
}

/// Returns the path of a data file without its extension.
fn data_stem(path: &str) -> Option<&str> {
    let (stem, extension) = path.rsplit_once('.')?;
    EXTENSIONS.iter().any(|known| known.eq_ignore_ascii_case(extension)).then_some(stem)
}

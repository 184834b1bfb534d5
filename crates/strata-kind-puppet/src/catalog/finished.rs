//! A file as the agent writes it: from `content`, from a `source` in a module, or from fragments.

use strata_hiera::Tree;
use strata_puppet::SECRET;
use strata_puppet::catalog::served_name;
use strata_puppet::limits::MAX_FILE_BYTES;
use strata_site::secrets::{content, is_suspect_path};
use strata_value::Value;

use super::{Content, HostCatalog, Resource, Unlogged, concat, forms, reason_of};
use crate::module_directories;

/// These types change a part of the file at their `path`.
const EDITORS: [&str; 3] = ["File_line", "Ini_setting", "Ini_subsetting"];

/// As much of a file as Strata knows and may show.
#[derive(Default)]
pub struct FinishedFile {
    /// Where the host gets it.
    pub path: String,
    /// Its text.
    pub content: Content,
    /// Takes the place of the text, if the file is not UTF-8.
    pub binary: Option<Vec<u8>>,
    /// Why the host's file may be another, besides the secret and opaque pieces that the lines show.
    pub doubts: Vec<String>,
}

impl FinishedFile {
    /// Lists all reasons why this is not the host's file byte for byte.
    pub fn omissions(&self) -> Vec<String> {
        let mut all = self.doubts.clone();
        for doubt in self.content.lines.iter().filter_map(|line| line.doubt.as_ref()) {
            if !all.contains(doubt) {
                all.push(doubt.clone());
            }
        }
        if self.content.has_secret() {
            all.push("its secrets are hidden".to_owned());
        }
        all
    }
}

/// What a file or a fragment consists of.
pub(super) enum Body {
    Value(Value),
    Served { path: String, text: String },
    Binary(Vec<u8>),
}

impl HostCatalog {
    /// Returns the file that the host gets at a path. `tree` is that of the host.
    pub fn file_at(&self, tree: &Tree, path: &str) -> Option<FinishedFile> {
        let is_wanted = |resource: &&Resource| {
            matches!(resource.ty, "File" | concat::FILE)
                && resource.is_collected
                && path_of(resource) == path
        };
        let resource = self.catalog.resources.iter().find(is_wanted)?;
        let mut file = self.file_of(tree, resource)?;
        if let Some(condition) = &resource.condition {
            file.doubts.push(format!("the host may not get it: {}", reason_of(condition)));
        }
        for other in &self.catalog.resources {
            if EDITORS.contains(&other.ty) && path_of(other) == path {
                file.doubts.push(format!("{} edits it", other.reference()));
            }
        }
        Some(file)
    }

    /// Returns the file that a `File`, a `Concat` or a `Concat_file` writes, if it sets a content.
    pub fn file_of(&self, tree: &Tree, resource: &Resource) -> Option<FinishedFile> {
        let ensure = resource.parameter("ensure");
        if !matches!(ensure.and_then(Value::as_str), None | Some("file" | "present")) {
            return None;
        }
        let mut file = FinishedFile { path: path_of(resource), ..FinishedFile::default() };
        match resource.ty {
            "Concat" => {
                let mut all = self.catalog.resources.iter();
                let inner =
                    all.find(|other| other.ty == concat::FILE && other.title == resource.title)?;
                return self.file_of(tree, inner);
            }
            concat::FILE => {
                let assembly = concat::assemble(self, tree, resource);
                file.content = assembly.content;
                file.doubts = assembly.doubts;
                file.doubts.extend(concat::unseen_fragments(self));
            }
            "File" => match self.body(tree, resource) {
                Ok(None) => return None,
                Ok(Some(Body::Value(value))) => file.content.push(&self.catalog, &value),
                Ok(Some(Body::Served { path, text })) => {
                    file.content.push_plain(&text, Some(&path));
                }
                Ok(Some(Body::Binary(bytes))) => file.binary = Some(bytes),
                Err(doubt) => file.doubts.push(doubt),
            },
            _ => return None,
        }
        if let Some(ensure) = ensure.filter(|ensure| forms::is_opaque(ensure)) {
            file.doubts.push(format!("it may be absent: {}", reason_of(ensure)));
        }
        Some(file)
    }

    /// Reads the `content` or the `source` of a resource. The error says why that is unknown.
    pub(super) fn body(&self, tree: &Tree, resource: &Resource) -> Result<Option<Body>, String> {
        if let Some(value) = resource.parameter("content") {
            if value.unmark().0.as_str().is_none() && !forms::is_opaque(value) {
                return Err("its content is not a string".to_owned());
            }
            return Ok(Some(Body::Value(value.clone())));
        }
        let Some(source) = resource.parameter("source") else {
            // Parameters with unknown names, as from `* => $opaque`, may include `content` or `source`.
            let others = resource.other_parameters.as_ref();
            return others.map_or(Ok(None), |others| Err(reason_of(others)));
        };
        let (path, bytes) = first_served(tree, source)?;
        let text = String::from_utf8_lossy(&bytes);
        if Unlogged::new(&self.catalog).hides_content(resource)
            || is_suspect_path(&path)
            || content::is_secret(&text)
            || self.secret_inputs.distinctive_texts().iter().any(|secret| text.contains(secret))
        {
            return Ok(Some(Body::Value(Value::string(&*text).marked(SECRET))));
        }
        Ok(Some(match String::from_utf8(bytes) {
            Ok(text) => Body::Served { path, text },
            Err(error) => Body::Binary(error.into_bytes()),
        }))
    }
}

/// Returns the path of the file that a resource manages, with any secret in it hidden.
pub(super) fn path_of(resource: &Resource) -> String {
    let path = resource.parameter("path").or_else(|| resource.parameter("name"));
    forms::bare(path.unwrap_or(&resource.title))
}

/// Returns the path and the bytes of the first of some URLs that exists.
fn first_served(tree: &Tree, source: &Value) -> Result<(String, Vec<u8>), String> {
    let modules = module_directories(tree);
    for (_, url) in source.leaves() {
        let name = url.as_str().and_then(served_name);
        // Give up on a name with an escape or `..`: the server decodes the first, and refuses the second.
        let name = name
            .filter(|name| !name.contains(['%', '\\']) && name.split('/').all(|part| part != ".."));
        let Some((module, rest)) = name.and_then(|name| name.split_once('/')) else {
            return Err(format!("its source {} is not a file of a module", forms::line(url)));
        };
        let Some(directory) = modules.get(module) else {
            return Err(format!("the module `{module}` is not installed"));
        };
        let path = strata_files::path::clean(&format!("{directory}/files/{rest}"));
        let name = tree.files().display(&path);
        match tree.files().read(&path, MAX_FILE_BYTES) {
            Ok(Some(contents)) => return Ok((name, contents.into_vec())),
            Ok(None) => {}
            Err(error) => return Err(format!("cannot read `{name}`: {error}")),
        }
    }
    Err("its source does not exist".to_owned())
}

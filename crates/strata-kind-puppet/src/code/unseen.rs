//! Looks for code that may read data, but that Strata did not read as code.
//!
//! A finding assumes that Strata has read all code. `--fix` must be surer before it removes a key, so this searches
//! the rest of the checkout for the key's name.
//!
//! The data can hide readers too: in a template that is a value, and in the tokens of an encrypted value.
//! That part of the search belongs to one version of the data, while the rest is kept with the code.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use regex::Regex;
use strata_files::Entries;
use strata_hiera::Tree;
use strata_hiera::index::{Level, Reader};
use strata_site::model::parallel;
use strata_value::secret_content::ENCRYPTED;

use super::file::lossy;
use super::layout::join;
use super::{Code, LazyCode, module_directories};
use crate::Site;
use crate::data_file::{DataFile, words};
use crate::hierarchy::Hierarchy;

/// The largest file to search. A larger one is a download for hosts, not a template or a function.
const MAX_BYTES: u64 = 1 << 20;

/// A template that is named by an absolute path, and so lies on the server.
static ABSOLUTE_TEMPLATE: LazyLock<Regex> =
    LazyLock::new(|| Regex::new(r#"(?-u:\b)(?:template|epp)\(\s*['"]/"#).expect("it is valid"));

/// The result of a search.
#[derive(Default)]
pub(crate) struct Unseen {
    /// Why some code cannot be searched at all.
    pub reason: Option<String>,
    /// A file with values that could not be decrypted, so that their tokens are unknown.
    pub undecrypted: Option<String>,
    /// The other files that mention a lookup, each with its words.
    files: Vec<(String, BTreeSet<String>)>,
}

impl Unseen {
    fn in_checkout(tree: &Tree, code: &LazyCode) -> Self {
        let root = tree.layout().environment_directory(tree.files());
        let mut homes: Vec<String> = module_directories(tree).into_values().collect();
        homes.push(root.clone());
        let read: BTreeSet<&str> = code.files.iter().map(|file| &*file.place.path).collect();
        let mut unseen = Self { reason: reason(tree, code, &root), ..Self::default() };
        for found in parallel::map(&homes, |home| Self::search(tree, code, home, &read)) {
            unseen.reason = unseen.reason.or(found.reason);
            unseen.files.extend(found.files);
        }
        unseen
    }

    fn in_data(tree: &Tree, hierarchy: &Hierarchy) -> Self {
        let mut unseen = Self::default();
        // `inline_epp(lookup(…))` makes a template of any string, so search the template tags in the data.
        for file in hierarchy.files.iter().filter(|file| file.text.text().contains("<%")) {
            let tags =
                file.text.text().split("<%").skip(1).filter_map(|tag| tag.split("%>").next());
            unseen.add(file.text.name().to_owned(), &tags.collect::<Vec<_>>().join("\n"));
        }
        for (file, level) in hierarchy.files.iter().zip(hierarchy.named_by.iter()) {
            let is_out_of_reach = file.is_sops() || file.document().is_none();
            if is_out_of_reach && file.text.text().contains(ENCRYPTED) {
                unseen.undecrypted.get_or_insert_with(|| file.text.name().to_owned());
            } else if file.reader == Some(Reader::Eyaml) {
                unseen.add_decrypted(tree, file, &hierarchy.levels[*level]);
            }
        }
        unseen
    }

    /// Adds the tokens inside the encrypted values of a file. Hiera interpolates a value after it has decrypted it.
    fn add_decrypted(&mut self, tree: &Tree, file: &DataFile, level: &Level) {
        for (_, leaf) in file.map.iter().flat_map(|entry| entry.value.leaves()) {
            let Some(text) = leaf.as_str().filter(|text| text.contains(ENCRYPTED)) else {
                continue;
            };
            let Some(plaintext) = tree.plaintext(level, text) else {
                self.undecrypted.get_or_insert_with(|| file.text.name().to_owned());
                continue;
            };
            let plaintext = lossy(&plaintext);
            for token in plaintext.split("%{").skip(1).filter_map(|token| token.split('}').next()) {
                let words = words(token).map(str::to_owned).collect();
                self.files.push((file.text.name().to_owned(), words));
            }
        }
    }

    fn file_with(&self, key: &str) -> Option<&str> {
        let has_key = |all: &BTreeSet<String>| words(key).all(|word| all.contains(word));
        self.files.iter().find(|(_, all)| has_key(all)).map(|(path, _)| path.as_str())
    }

    /// Searches `files` and `lib` in a module or the environment, apart from the files that were `read` as code.
    ///
    /// `inline_epp(file(…))` makes a template of any file, and Ruby can load any library.
    fn search(tree: &Tree, code: &LazyCode, home: &str, read: &BTreeSet<&str>) -> Self {
        let mut found = Self::default();
        let mut visited = BTreeSet::new();
        let library = join(home, "lib");
        let mut pending = vec![join(home, "files"), library.clone()];
        while let Some(path) = pending.pop() {
            if let Ok(Some(names)) = tree.files().list(&path, Entries::All) {
                // Symbolic links can form loops.
                if visited.insert(tree.files().identity(&path)) {
                    pending.extend(names.iter().map(|name| join(&path, name)));
                }
            } else if !read.contains(&*path) {
                // Catalogs read the Ruby too, so it goes through the cache. The downloads in `files` are too many to keep.
                let text = if path.starts_with(&library) {
                    code.file(&path, MAX_BYTES).map(|file| Some(lossy(file?.bytes())))
                } else {
                    tree.files().read(&path, MAX_BYTES).map(|bytes| Some(lossy(&bytes?)))
                };
                match text {
                    Ok(Some(text)) => found.add(path, &text),
                    Err(error) if !error.too_large => {
                        found.reason = Some(format!("`{path}` cannot be read"));
                    }
                    _ => {}
                }
            }
        }
        found
    }

    fn add(&mut self, path: String, text: &str) {
        if strata_puppet::clues::may_look_up(text) {
            self.files.push((path, words(text).map(str::to_owned).collect()));
        }
    }
}

/// Says why some code is out of reach for any search.
fn reason(tree: &Tree, code: &Code, root: &str) -> Option<String> {
    let modules = &code.modules;
    let own = || code.files.iter().filter(|file| !file.place.is_external);
    let mut mentioned = own().flat_map(|file| &file.found.modules);
    let mut texts = own().filter_map(|file| file.source.as_ref());
    if modules.own.is_some() {
        Some("this is a module, and the code of its users may read it".to_owned())
    } else if modules.are_computed {
        Some("the Puppetfile computes the names of modules, which may read it".to_owned())
    } else if let Some(name) = mentioned.find(|name| modules.lacks(name)) {
        Some(format!("the module `{name}` is not in the module path, and may read it"))
    } else if let Some(file) = texts.find(|file| ABSOLUTE_TEMPLATE.is_match(file.text())) {
        Some(format!("`{}` uses a template outside the site, which may read it", file.name()))
    } else {
        let directory = unread_manifests(tree, code, root)?;
        Some(format!("the code in `{directory}` is not in the module path, and may read it"))
    }
}

/// Finds a directory of manifests, one or two levels below the environment, of which nothing was read.
fn unread_manifests(tree: &Tree, code: &Code, root: &str) -> Option<String> {
    let files = tree.files();
    let children = |directory: &str| -> Vec<String> {
        let names = files.list(directory, Entries::Directories).ok().flatten().unwrap_or_default();
        let visible = names.iter().filter(|name| !name.starts_with('.') && *name != "spec");
        visible.map(|name| join(directory, name)).collect()
    };
    let read: BTreeSet<String> =
        code.files.iter().map(|file| files.identity(&file.place.path)).collect();
    let is_unread = |directory: &String| {
        let pattern = format!("{}/manifests/**/*.pp", strata_files::escape_glob(directory));
        let manifests = files.glob(&pattern).unwrap_or_default();
        !manifests.is_empty() && manifests.iter().all(|path| !read.contains(&files.identity(path)))
    };
    let first = children(root);
    let second: Vec<String> = first.iter().flat_map(|directory| children(directory)).collect();
    first.into_iter().chain(second).find(is_unread)
}

impl Site {
    /// Returns a file that was not read as code, but may look up a key.
    pub(crate) fn unseen_mention(&self, key: &str) -> Option<&str> {
        self.unseen_in_checkout().file_with(key).or_else(|| self.unseen_in_data().file_with(key))
    }

    pub(crate) fn unseen_in_checkout(&self) -> &Unseen {
        self.code.unseen.get_or_init(|| Unseen::in_checkout(&self.tree, &self.code))
    }

    pub(crate) fn unseen_in_data(&self) -> &Unseen {
        self.unseen_in_data.get_or_init(|| Unseen::in_data(&self.tree, &self.hierarchy))
    }
}

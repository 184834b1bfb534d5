//! Finds the class parameter of a key, and reads only the modules that it must.

use std::sync::OnceLock;

use hashbrown::HashMap;
use strata_hiera::Tree;
use strata_hiera::types::Aliases;
use strata_puppet::Parameter;

use super::CodeFile;
use super::layout::{Layout, Place};
use crate::parallel;

pub(crate) struct Parameters {
    aliases: Aliases,
    main: Vec<CodeFile>,
    /// The manifests of each module, read on first use.
    modules: HashMap<String, (Vec<Place>, OnceLock<Vec<CodeFile>>)>,
}

impl Parameters {
    pub(crate) fn new(tree: &Tree) -> Self {
        let (mut shared, mut modules) = (Vec::new(), HashMap::<_, (Vec<_>, _)>::new());
        for place in Layout::find(tree).places {
            match (place.directory, place.module()) {
                ("manifests", Some(module)) => {
                    modules.entry(module.to_owned()).or_default().0.push(place);
                }
                ("manifests" | "types", _) => shared.push(place),
                _ => {}
            }
        }
        let (mut main, mut aliases) = (read(tree, &shared), Aliases::default());
        for alias in main.iter().rev().flat_map(|file| &file.found.aliases) {
            aliases.insert(&alias.name, &alias.ty.text);
        }
        main.retain(|file| file.place.is_main_manifest());
        Self { aliases, main, modules }
    }

    /// Lists the parameters that a root key is for. There are several if a class is defined twice.
    pub(crate) fn of(&self, key: &str, tree: &Tree) -> impl Iterator<Item = &Parameter> {
        let (class, name) = key.rsplit_once("::").unwrap_or_default();
        let classes = self.files(class, tree).flat_map(|file| &file.found.classes);
        let classes = classes.filter(move |it| it.name.eq_ignore_ascii_case(class));
        classes.flat_map(|it| &it.parameters).filter(move |it| it.name == name)
    }

    /// Whether a root key is for a `Sensitive` parameter, or may be, because its class has a syntax error.
    pub(crate) fn is_sensitive(&self, key: &str, tree: &Tree) -> bool {
        let Some((class, name)) = key.rsplit_once("::") else { return false };
        let mut types = self.of(key, tree).filter_map(|it| it.ty.as_ref());
        let mut unparsed = self.files(class, tree).filter_map(|file| file.unparsed.as_ref());
        types.any(|ty| self.aliases.is_sensitive(&ty.text))
            || unparsed
                .any(|it| [class, name, "Sensitive"].iter().all(|word| it.words.contains(*word)))
    }

    fn files(&self, class: &str, tree: &Tree) -> impl Iterator<Item = &CodeFile> {
        let module = self.modules.get(class.split("::").next().unwrap_or(class));
        let files = module.map(|(places, files)| files.get_or_init(|| read(tree, places)));
        self.main.iter().chain(files.into_iter().flatten())
    }
}

fn read(tree: &Tree, places: &[Place]) -> Vec<CodeFile> {
    parallel::map(places, |place| CodeFile::read(tree, place))
}

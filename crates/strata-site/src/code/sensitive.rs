//! Finds the class parameters with a `Sensitive` type, and reads only the modules that it must.

use std::sync::OnceLock;

use hashbrown::HashMap;
use strata_hiera::Tree;
use strata_hiera::types::Aliases;

use super::CodeFile;
use super::layout::{Layout, Place};
use crate::parallel;

pub(crate) struct SensitiveParameters {
    aliases: Aliases,
    main: Vec<CodeFile>,
    /// The manifests of each module, read on first use.
    modules: HashMap<String, (Vec<Place>, OnceLock<Vec<CodeFile>>)>,
}

impl SensitiveParameters {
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

    /// Whether a root key is for such a parameter, or may be, because its class has a syntax error.
    pub(crate) fn has(&self, key: &str, tree: &Tree) -> bool {
        let Some((class, name)) = key.rsplit_once("::") else { return false };
        let module = self.modules.get(class.split("::").next().unwrap_or(class));
        let files = module.map(|(places, files)| files.get_or_init(|| read(tree, places)));
        self.main.iter().chain(files.into_iter().flatten()).any(|file| {
            let classes =
                file.found.classes.iter().filter(|it| it.name.eq_ignore_ascii_case(class));
            let parameters = classes.flat_map(|it| &it.parameters).filter(|it| it.name == name);
            parameters.filter_map(|it| it.ty.as_ref()).any(|ty| self.aliases.is_sensitive(&ty.text))
                || file.unparsed.as_ref().is_some_and(|it| {
                    [class, name, "Sensitive"].iter().all(|word| it.words.contains(*word))
                })
        })
    }
}

fn read(tree: &Tree, places: &[Place]) -> Vec<CodeFile> {
    parallel::map(places, |place| CodeFile::read(tree, place))
}

//! Says in which files a search must go on. One pass over the code makes it, and the files go by their positions there.

use std::cell::OnceCell;

use hashbrown::{HashMap, HashSet};
use strata_puppet::Language;
use strata_puppet::follow::{ANY, Survey, is_active_string, is_url_piece, knows_function};
use strata_value::{Key, Value};

use super::diff_settings::DiffSettings;
use crate::Site;
use crate::code::{CodeFile, WordSearch};
use crate::secrets::marks::has_leaf;

pub(super) struct Directory<'s> {
    site: &'s Site,
    pub words: WordSearch<'s>,
    /// The manifests, by the names of their classes and defined types.
    definitions: HashMap<&'s str, usize>,
    /// Each class that inherits, with its parent and its file.
    heirs: Vec<(&'s str, &'s str, usize)>,
    /// By module and path.
    templates: HashMap<(&'s str, &'s str), usize>,
    /// The templates that some file renders by their names.
    rendered: OnceCell<HashSet<(&'s str, &'s str)>>,
    /// By their paths below `functions`, without the extension.
    ruby_functions: HashMap<&'s str, usize>,
    /// The files that call a function.
    callers: HashMap<Key, Vec<usize>>,
    /// Each type or class whose attributes a file may read, with that file.
    references: Vec<(&'s str, usize)>,
    /// The manifests that compute the name of a variable or a function.
    pub computing_readers: Vec<usize>,
    /// The templates and the Ruby that may read any value.
    pub computing_scripts: Vec<usize>,
    /// The manifests that compute the name of a template.
    pub computing_renderers: Vec<usize>,
    /// Whether any code or data has a URL that lacks its password.
    pub has_url_piece: bool,
    /// Whether any code or data has a string that may conceal a value as an inline template.
    pub has_active_string: bool,
    diffs: OnceCell<DiffSettings<'s>>,
}

impl<'s> Directory<'s> {
    pub(super) fn of(site: &'s Site) -> Self {
        let has_in_data = |fits: fn(&str) -> bool| {
            let mut entries = site.hierarchy.files.iter().flat_map(|file| &file.map);
            entries.any(|it| has_leaf(&it.value, &|leaf: &Value| leaf.as_str().is_some_and(fits)))
        };
        let mut all = Self {
            site,
            words: site.code.word_search(),
            definitions: HashMap::new(),
            heirs: Vec::new(),
            templates: HashMap::new(),
            rendered: OnceCell::new(),
            ruby_functions: HashMap::new(),
            callers: HashMap::new(),
            references: Vec::new(),
            computing_readers: Vec::new(),
            computing_scripts: Vec::new(),
            computing_renderers: Vec::new(),
            has_url_piece: has_in_data(is_url_piece),
            has_active_string: has_in_data(is_active_string),
            diffs: OnceCell::new(),
        };
        // In reverse, so that the first module in the path wins.
        for (position, file) in site.code.files.iter().enumerate().rev() {
            let survey = &site.code.searchable(position).survey;
            if let Some(name) = template_name(file) {
                all.templates.insert(name, position);
            } else if let Some(path) = function_path(file) {
                if knows_function(path.trim_start_matches("stdlib/")) {
                    continue;
                }
                all.ruby_functions.insert(path, position);
            } else if file.place.language == Some(Language::Manifest) {
                all.add_manifest(position, file);
                if survey.computes_templates {
                    all.computing_renderers.push(position);
                }
            } else {
                continue;
            }
            for function in &survey.functions {
                all.callers.entry(*function).or_default().push(position);
            }
            all.references.extend(survey.references.iter().map(|it| (it.as_str(), position)));
            if survey.computes_names && file.place.language == Some(Language::Manifest) {
                all.computing_readers.push(position);
            } else if survey.computes_names {
                all.computing_scripts.push(position);
            }
            all.has_url_piece |= survey.has_url_piece;
            all.has_active_string |= survey.has_active_string;
        }
        all
    }

    fn add_manifest(&mut self, position: usize, file: &'s CodeFile) {
        for definition in file.found.classes.iter().chain(&file.found.defined_types) {
            self.definitions.insert(&definition.name, position);
            if let Some(parent) = &definition.inherits {
                self.heirs.push((&definition.name, parent, position));
            }
        }
        // A syntax error may have cost it its definition.
        if !file.errors.is_empty() {
            self.definitions.extend(file.place.name.as_deref().map(|name| (name, position)));
        }
    }

    pub(super) fn diffs(&self) -> &DiffSettings<'s> {
        self.diffs.get_or_init(|| DiffSettings::of(self.site, &self.words))
    }

    /// Finds a class or a defined type.
    pub(super) fn definition(&self, name: &str) -> Option<usize> {
        self.definitions.get(name).copied()
    }

    /// Lists the classes that inherit from one, also indirectly, each with its file.
    pub(super) fn heirs_of(&self, class: &str) -> Vec<(&'s str, usize)> {
        let mut all: Vec<(&str, usize)> = Vec::new();
        let mut open = vec![class];
        while let Some(ancestor) = open.pop() {
            for &(heir, parent, file) in &self.heirs {
                if parent == ancestor && !all.contains(&(heir, file)) {
                    all.push((heir, file));
                    open.push(heir);
                }
            }
        }
        all
    }

    /// Takes a name such as `web/site.conf.erb`. `epp` adds its extension to one that lacks it.
    pub(super) fn template(&self, name: &str) -> Option<usize> {
        let (module, path) = name.split_once('/')?;
        let with_extension = format!("{path}.epp");
        let find = |path: &str| self.templates.get(&(module, path)).copied();
        find(path).or_else(|| find(&with_extension))
    }

    /// Lists those that a computed name may mean in a module: its own, and any that no code names in a call.
    pub(super) fn active_templates(&self, module: Option<&str>) -> Vec<&'s Survey> {
        let code = &self.site.code;
        let survey = |file: usize| &code.searchable(file).survey;
        let rendered = self.rendered.get_or_init(|| {
            let names = (0..code.files.len()).flat_map(|it| &survey(it).templates);
            names.filter_map(|it| it.as_str()?.split_once('/')).collect()
        });
        let mut all = Vec::new();
        for (name, file) in &self.templates {
            if survey(*file).is_active() && (Some(name.0) == module || !rendered.contains(name)) {
                all.push(survey(*file));
            }
        }
        all
    }

    pub(super) fn ruby_function(&self, name: &str) -> Option<usize> {
        self.ruby_functions.get(name.replace("::", "/").as_str()).copied()
    }

    pub(super) fn callers_of(&self, function: &str) -> &[usize] {
        self.callers.get(&Key::new(function)).map_or(&[], Vec::as_slice)
    }

    /// Lists the files that may read the attributes of a type or a class.
    pub(super) fn readers_of(&self, owner: &str) -> impl Iterator<Item = usize> {
        let matching = self.references.iter().filter(move |(it, _)| *it == owner || *it == ANY);
        matching.map(|(_, file)| *file)
    }
}

/// Returns `web/url` for the Ruby that defines `web::url`.
pub(super) fn function_path(file: &CodeFile) -> Option<&str> {
    if file.place.language != Some(Language::Ruby) {
        return None;
    }
    Some(file.place.path.strip_suffix(".rb")?.rsplit_once("/functions/")?.1)
}

/// Returns the module of a template, and its path there.
pub(super) fn template_name(file: &CodeFile) -> Option<(&str, &str)> {
    if file.place.directory != "templates" {
        return None;
    }
    Some((file.place.module()?, file.place.path.rsplit_once("/templates/")?.1))
}

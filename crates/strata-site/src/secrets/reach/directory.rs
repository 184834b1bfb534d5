//! Says in which files a search must go on. One pass over the code makes it, and the files go by their positions there.

use std::cell::OnceCell;

use hashbrown::HashMap;
use strata_puppet::Language;

use super::diff_settings::DiffSettings;
use crate::Site;
use crate::code::CodeFile;

pub(super) struct Directory<'s> {
    site: &'s Site,
    /// The manifests, by the names of their classes and defined types.
    definitions: HashMap<&'s str, usize>,
    /// Each class that inherits, with its parent and its file.
    heirs: Vec<(&'s str, &'s str, usize)>,
    /// By module and path.
    templates: HashMap<(&'s str, &'s str), usize>,
    /// The files that may read the attribute of a resource.
    pub attribute_readers: Vec<usize>,
    /// The files that may compute the name of a variable.
    pub computing_readers: Vec<usize>,
    diffs: OnceCell<DiffSettings<'s>>,
}

impl<'s> Directory<'s> {
    pub(super) fn of(site: &'s Site) -> Self {
        let mut all = Self {
            site,
            definitions: HashMap::new(),
            heirs: Vec::new(),
            templates: HashMap::new(),
            attribute_readers: Vec::new(),
            computing_readers: Vec::new(),
            diffs: OnceCell::new(),
        };
        // In reverse, so that the first module in the path wins.
        for (position, file) in site.code.files.iter().enumerate().rev() {
            if let Some(name) = template_name(file) {
                all.templates.insert(name, position);
            } else if file.place.language == Some(Language::Manifest) {
                all.add_manifest(position, file);
            }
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
        let searchable = self.site.code.searchable(position);
        if searchable.reads_attributes {
            self.attribute_readers.push(position);
        }
        if searchable.computes_variables {
            self.computing_readers.push(position);
        }
    }

    pub(super) fn diffs(&self) -> &DiffSettings<'s> {
        self.diffs.get_or_init(|| DiffSettings::of(self.site))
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

    /// Finds a function in Puppet or in Ruby.
    pub(super) fn function(&self, name: &str) -> Option<usize> {
        let end = format!("/functions/{}.rb", name.replace("::", "/"));
        self.site.code.files.iter().position(|file| match file.place.language {
            Some(Language::Ruby) => file.place.path.ends_with(&end),
            _ => file.place.home() == Some(("functions", name)),
        })
    }
}

/// Returns the module of a template, and its path there.
pub(super) fn template_name(file: &CodeFile) -> Option<(&str, &str)> {
    if file.place.directory != "templates" {
        return None;
    }
    Some((file.place.module()?, file.place.path.rsplit_once("/templates/")?.1))
}

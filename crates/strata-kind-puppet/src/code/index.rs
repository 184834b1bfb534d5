//! What an editor asks about the names in a site's code and data.

use std::sync::Arc;

use strata_codec::span;
use strata_diagnostics::{SourceMap, Span};
use strata_files::Files;
use strata_puppet::symbols::Name;
use strata_puppet::{Environment, Language, ParsedFile};
use strata_site::model::records::SENSITIVE;
use strata_site::secrets::content;
use strata_value::Key;

use super::class_names;
use super::layout::Place;
use super::parameter_text::{parameter_text, summary};
use crate::Site;

/// The names in a [`Site`]. Paths are those for [`Self::files`].
#[derive(Clone, Copy)]
pub struct CodeIndex<'s> {
    site: &'s Site,
}

/// A file of code.
#[derive(Clone, Copy, Debug)]
pub struct CodePlace<'s> {
    /// Its path.
    pub path: &'s str,
    /// Where it is in its module, such as `manifests` or `lib/puppet/functions`.
    pub directory: &'static str,
    /// The name that Puppet loads it by. `None` outside modules.
    pub name: Option<&'s str>,
    /// `None` if its name does not tell.
    pub language: Option<Language>,
}

impl Site {
    /// Opens the names in the code and the data.
    pub const fn code_index(&self) -> CodeIndex<'_> {
        CodeIndex { site: self }
    }
}

impl<'s> CodeIndex<'s> {
    /// The files that the site was read from.
    pub fn files(self) -> &'s dyn Files {
        self.site.tree.files()
    }

    /// The files that spans refer to.
    pub fn sources(self) -> &'s SourceMap {
        self.site.sources()
    }

    /// The code as the evaluator finds it.
    pub fn environment(self) -> &'s Environment {
        self.site.code.environment()
    }

    /// Lists all files of code.
    pub fn places(self) -> impl Iterator<Item = CodePlace<'s>> {
        self.site.code.read().files.iter().map(|file| CodePlace::of(&file.place))
    }

    /// Finds the file of code with this [identity](Files::identity).
    pub fn place_of(self, identity: &str) -> Option<CodePlace<'s>> {
        let code = self.site.code.read();
        Some(CodePlace::of(&code.files[*code.positions_of(identity, self.files()).first()?].place))
    }

    /// Reads any file of a module once.
    pub fn read(self, path: &str) -> Option<Arc<ParsedFile>> {
        self.site.code.file(path, strata_puppet::limits::MAX_FILE_BYTES).ok()?
    }

    /// Lists the files of the main manifest that have a word.
    pub fn main_files_with(self, word: &str) -> Vec<&'s str> {
        let has_word = |path: &&str| self.read(path).is_some_and(|file| file.text().contains(word));
        let places = self.site.code.layout().environment.places.iter();
        let main = places.filter(|place| place.is_main_manifest());
        main.map(|place| &*place.path).filter(has_word).collect()
    }

    /// Lists the files that may define a name, the likeliest first.
    pub fn files_of(self, name: &Name) -> Vec<String> {
        let code = self.site.code.read();
        let indexed = match name {
            Name::Class(name) => code.classes.get(name),
            Name::ResourceType(name) => code.defined_types.get(name),
            _ => None,
        };
        let mut paths: Vec<_> =
            indexed.iter().map(|(file, _)| code.files[*file].place.path.clone()).collect();
        paths.extend(self.environment().files_of(name));
        paths
    }

    /// Lists the classes that start with a prefix, in alphabetical order.
    pub fn classes<'p>(self, prefix: &'p str) -> impl Iterator<Item = &'p str>
    where
        's: 'p,
    {
        self.site.code.read().classes(prefix)
    }

    /// Lists the defined types.
    pub fn defined_types(self) -> impl Iterator<Item = &'s str> {
        self.site.code.read().defined_types.keys().map(String::as_str)
    }

    /// Lists the parameters of a class, each with its type as written.
    pub fn parameters(
        self,
        class: &str,
    ) -> impl Iterator<Item = (&'s str, Option<&'s str>)> + use<'s> {
        let all =
            self.site.code.read().class(class).into_iter().flat_map(|class| &class.parameters);
        all.map(|parameter| {
            (parameter.name.as_str(), parameter.ty.as_ref().map(|ty| ty.text.as_str()))
        })
    }

    /// Returns the type of a key's parameter as written, or else that of a call that looks it up.
    pub fn type_of(self, key: &str) -> Option<&'s str> {
        let code = self.site.code.read();
        if let Some(ty) = code.type_of_parameter(key) {
            return Some(&ty.text);
        }
        let mut calls = code.calls.of(key).filter(|(call, _)| call.key.as_literal() == Some(key));
        calls.find_map(|(call, _)| Some(call.ty.as_ref()?.text.as_str()))
    }

    /// Lists the members of the `Enum`s in a type and its aliases.
    pub fn choices(self, ty: &str) -> Vec<String> {
        self.site.code.aliases.choices(ty)
    }

    /// Lists the directory of each installed module.
    pub fn modules(self) -> impl Iterator<Item = (&'s str, &'s str)> {
        self.site.code.layout().roots.iter().map(|root| (root.name(), root.directory()))
    }

    /// Lists the root keys that start with a prefix, and that some data has or some call spells out.
    pub fn keys<'p>(self, prefix: &'p str) -> impl Iterator<Item = &'p str>
    where
        's: 'p,
    {
        let of_data = self.site.keys().map(strata_hiera::LookupKey::as_str);
        of_data
            .filter(move |key| key.starts_with(prefix))
            .chain(self.site.code.read().calls.keys(prefix))
    }

    /// Locates a root key in each data file that has it, whether or not a host reads that. Higher levels come first.
    pub fn entries_of(self, key: &str) -> Vec<Span> {
        let Some(key) = Key::known(key) else { return Vec::new() };
        let hierarchy = &self.site.hierarchy;
        let mut all = Vec::new();
        for (file, level) in hierarchy.files.iter().zip(hierarchy.named_by.iter()) {
            if let Some(entry) = file.map.entry(key) {
                all.push((*level, file.text.name(), span(entry.key_origin)));
            }
        }
        all.sort_by_key(|(level, name, _)| (*level, *name));
        all.dedup_by_key(|(_, name, _)| *name);
        all.into_iter().map(|(.., span)| span).collect()
    }

    /// Locates the tokens in the data that look up a root key, and its `lookup_options`.
    pub fn mentions_of_key(self, key: &str) -> Vec<Span> {
        let Some(key) = Key::known(key) else { return Vec::new() };
        let mut all = Vec::new();
        for file in &self.site.hierarchy.files {
            let tokens = file.tokens.iter().flat_map(|tokens| &tokens.keys);
            all.extend(tokens.filter(|token| token.name.root() == key).map(|token| token.span));
            let options = file.options.iter().filter(|entry| entry.exact_key() == Some(key));
            all.extend(options.map(|entry| span(entry.written().key_origin)));
        }
        all
    }

    /// Locates the strings in the data that name a class for `include`.
    pub fn mentions_of_class(self, class: &str) -> Vec<Span> {
        let mut all = Vec::new();
        for key in self.site.code.keys_of_classes().filter_map(|name| Key::known(name)) {
            for value in self.site.hierarchy.files.iter().filter_map(|file| file.map.get(key)) {
                let names = class_names(value).into_iter().filter(|(name, _)| name == class);
                all.extend(names.map(|(_, origin)| span(origin)));
            }
        }
        all
    }

    /// Whether the site reads the file with this [identity](Files::identity) as data.
    pub fn is_data(self, identity: &str) -> bool {
        !self.site.paths_of(identity).is_empty()
    }

    /// Returns the code of a variable of a class or a defined type, or a placeholder if that is a declared secret.
    pub fn shown_member<'t>(self, key: &str, ty: &str, code: &'t str) -> &'t str {
        if self.declares_secret(key, ty, code) || content::is_secret(code) {
            SENSITIVE
        } else {
            code
        }
    }

    /// Whether the variable `key`, with its type and the code that sets it, may have a declared secret.
    pub fn declares_secret(self, key: &str, ty: &str, code: &str) -> bool {
        let all = &self.site.code;
        code != "undef"
            && (all.names_sensitive_type(ty)
                || all.names_sensitive_type(code)
                || all.is_wrapped(key)
                || self.site.secrets().of_key_or_member(Key::new(key))
                || content::is_secret(code))
    }

    /// Reads the comment that ends `before`, for the definition below it or for one of its parameters.
    pub fn documentation(before: &str, parameter: Option<&str>) -> Option<String> {
        let text = parameter
            .map_or_else(|| summary(before), |parameter| parameter_text(before, parameter));
        text.filter(|text| !content::is_secret(text))
    }
}

impl<'s> CodePlace<'s> {
    fn of(place: &'s Place) -> Self {
        let Place { path, directory, name, language, .. } = place;
        Self { path, directory, name: name.as_deref(), language: *language }
    }
}

//! Searches the Puppet code for the places that make the value of a key secret, whichever host may get there.
//!
//! ```puppet
//! class agent (String $licence) { keys::file { 'agent': text => $licence } }
//! define keys::file (String $text) { file { $title: content => $text, show_diff => false } }
//! ```
//!
//! The search marks the names that have the value: the key `agent::licence`, the variable of that name, and then the
//! parameter `text` of `keys::file`. Each new mark queues the files that may read it. A [walk](follow) of such a file
//! marks more names, or finds a place that conceals the value.

use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::sync::Arc;

use hashbrown::{HashMap, HashSet};
use memchr::memmem::Finder;
use strata_puppet::Language;
use strata_puppet::follow::{Attribute, Follower, MARK, Share, ShowDiff, follow};
use strata_value::Value;

use super::diff_settings::DiffSettings;
use super::marks::has_leaf;
use super::{content, is_distinctive, scalar_text};
use crate::Site;
use crate::catalog::{is_content, is_password};
use crate::code::{CodeFile, Precision};
use crate::data_file::words;

/// How much of a value gets to the places that may conceal it.
#[derive(Clone, Copy, Default)]
pub(super) struct Reach {
    /// Such a place conceals all that it gets, as `Sensitive(…)` does.
    pub concealed: Share,
    /// Only a catalog can tell, for example because a resource default sets `show_diff`.
    pub possibly: Share,
    /// Whether it gets into a file with a syntax error.
    pub is_lost: bool,
}

impl Reach {
    /// `values` are those of the root key.
    pub(super) fn of(site: &Site, key: &str, values: &[&Value]) -> Self {
        let sources: Vec<_> = site.code.files.iter().map(|it| site.code.source_of(it)).collect();
        let texts: Vec<_> =
            sources.iter().map(|it| it.as_ref().map_or("", |it| &**it.text())).collect();
        let diffs = OnceCell::new();
        let copies = Copies::of(site, values);

        let mut direct = Search::new(site, &texts, &diffs);
        direct.mark_key(key, Share::Whole);
        for key in copies.aliases {
            direct.mark_key(key, Share::Whole);
        }
        let mut reach = direct.run();

        // These may have the value only by chance.
        let mut indirect = Search::new(site, &texts, &diffs);
        for key in copies.parts.into_iter().filter(|it| *it != key) {
            indirect.mark_key(key, Share::Part);
        }
        indirect.mark_computed_names(key);
        let by_chance = indirect.run();
        reach.possibly = reach.possibly.max(by_chance.concealed).max(by_chance.possibly);
        reach
    }
}

/// The root keys that have a piece of some values.
#[derive(Default)]
struct Copies {
    /// They share a leaf, through an anchor or a token.
    aliases: BTreeSet<&'static str>,
    /// One of their strings is in the values.
    parts: BTreeSet<&'static str>,
}

impl Copies {
    fn of(site: &Site, values: &[&Value]) -> Self {
        let mut origins = HashSet::new();
        let mut all = String::new();
        for (_, leaf) in values.iter().flat_map(|it| it.leaves()) {
            if let Some(text) = scalar_text(leaf) {
                origins.extend(leaf.origin().address());
                all.extend([&*text, "\0"]);
            }
        }
        let is_shared =
            |leaf: &Value| leaf.origin().address().is_some_and(|it| origins.contains(&it));
        let is_part = |leaf: &Value| {
            leaf.as_str().map(str::trim).is_some_and(|it| all.contains(it) && is_distinctive(it))
        };
        let mut copies = Self::default();
        for entry in site.hierarchy.files.iter().flat_map(|file| &file.map) {
            if has_leaf(&entry.value, &is_shared) {
                copies.aliases.extend(entry.key.as_str());
            } else if has_leaf(&entry.value, &is_part) {
                copies.parts.extend(entry.key.as_str());
            }
        }
        copies
    }
}

/// The names of one kind that have the value.
#[derive(Default)]
struct Marks(HashMap<String, Share>);

impl Marks {
    fn get(&self, name: &str) -> Share {
        self.0.get(name).copied().unwrap_or_default()
    }

    /// Returns whether that is news.
    fn raise(&mut self, name: &str, share: Share) -> bool {
        let is_more = share > self.get(name);
        if is_more {
            self.0.insert(name.to_owned(), share);
        }
        is_more
    }
}

/// Files go by their positions in the code.
struct Search<'s> {
    site: &'s Site,
    files: &'s [Arc<CodeFile>],
    texts: &'s [&'s str],
    diffs: &'s OnceCell<DiffSettings<'s>>,
    /// Keys and templates, which strings name.
    strings: Marks,
    variables: Marks,
    /// Those of defined types by name, as in `keys::file::text`, and those of functions by position.
    parameters: Marks,
    functions: Marks,
    /// The calls that may look up a marked key, by file and offset.
    lookups: HashMap<(usize, usize), Share>,
    /// The keys of the hashes that have the value.
    members: BTreeSet<String>,
    /// The files that name each class.
    mentions: HashMap<String, Vec<usize>>,
    queue: BTreeSet<usize>,
    current: usize,
    reach: Reach,
}

impl<'s> Search<'s> {
    fn new(site: &'s Site, texts: &'s [&'s str], diffs: &'s OnceCell<DiffSettings<'s>>) -> Self {
        Self {
            site,
            files: &site.code.read().files,
            texts,
            diffs,
            strings: Marks::default(),
            variables: Marks::default(),
            parameters: Marks::default(),
            functions: Marks::default(),
            lookups: HashMap::new(),
            members: BTreeSet::new(),
            mentions: HashMap::new(),
            queue: BTreeSet::new(),
            current: 0,
            reach: Reach::default(),
        }
    }

    fn run(mut self) -> Reach {
        while self.reach.concealed < Share::Whole
            && let Some(file) = self.queue.pop_first()
        {
            self.current = file;
            let place = &self.files[file].place;
            match (place.directory, place.language) {
                ("templates", _) => self.mark_template(file),
                (_, Some(Language::Ruby)) => self.mark_ruby_function(file),
                (_, Some(Language::Manifest)) => {
                    self.reach.is_lost |= !follow(self.texts[file], place.module(), &mut self);
                }
                _ => {}
            }
        }
        self.reach
    }

    fn mark_key(&mut self, key: &str, share: Share) {
        if !self.strings.raise(key, share) {
            return;
        }
        let site = self.site;
        for written in site.definitions(&site.key(strata_value::Key::new(key))) {
            written.entry.value.visit(&mut |_, part| {
                let keys = part.as_map().into_iter().flatten();
                self.members.extend(keys.map(|entry| entry.key.to_string()));
            });
        }
        if let Some((class, name)) = key.rsplit_once("::") {
            self.mark_parameter_of_class(class, name, share);
        }
        self.mark_lookups(key, share, |precision| precision != Precision::Nothing);
        // A function or a defined type may look up the key that it is given.
        let is_quoted = |text: &str| {
            let mut starts = Finder::new(key).find_iter(text.as_bytes()).collect::<Vec<_>>();
            starts.retain(|at| text[..*at].ends_with(['\'', '"']));
            starts.iter().any(|at| text[at + key.len()..].starts_with(['\'', '"', '.']))
        };
        let quoting = self.containing(key).into_iter().filter(|it| is_quoted(self.texts[*it]));
        self.queue.extend(quoting.collect::<Vec<_>>());
        self.mark_data_with(key, share);
    }

    fn mark_lookups(&mut self, key: &str, share: Share, is_wanted: fn(Precision) -> bool) {
        let calls = self.site.code.calls.of(key).filter(|(_, precision)| is_wanted(*precision));
        let starts: HashSet<_> = calls.map(|(call, _)| call.span.start).collect();
        for (id, file) in self.files.iter().enumerate() {
            let Some(source) = &file.source else { continue };
            for call in file.found.lookups.iter().filter(|it| starts.contains(&it.span.start)) {
                let offset = (call.span.start - source.span(0..0).start) as usize;
                self.lookups.insert((id, offset), share);
                self.queue.insert(id);
            }
        }
    }

    /// Starts from the calls that compute all of a name, and so may read any key or variable.
    fn mark_computed_names(&mut self, key: &str) {
        self.mark_lookups(key, Share::Whole, |precision| precision == Precision::Nothing);
        let readers = self.containing("getvar").into_iter();
        let is_manifest = |it: &usize| self.files[*it].place.language == Some(Language::Manifest);
        self.queue.extend(readers.filter(is_manifest).collect::<Vec<_>>());
    }

    /// Marks the keys whose data has a name in a token, or as a whole string.
    fn mark_data_with(&mut self, name: &str, share: Share) {
        let has_name = |leaf: &Value| {
            let text = leaf.as_str().unwrap_or_default();
            text == name && name.contains('/')
                || text.contains("%{") && words(text).any(|it| it == name)
        };
        let finder = Finder::new(name);
        let files = self.site.hierarchy.files.iter();
        for file in files.filter(|it| finder.find(it.text.text().as_bytes()).is_some()) {
            for entry in file.map.iter().filter(|it| has_leaf(&it.value, &has_name)) {
                self.mark_key(entry.key.as_str().unwrap_or_default(), share);
            }
        }
    }

    fn mark_parameter_of_class(&mut self, class: &str, name: &str, share: Share) {
        if self.parameters.raise(&format!("{class}::{name}"), share) {
            self.queue.extend(self.defining(class));
        }
    }

    /// Marks a template that reads a marked name. Its callers know its name, or compute it in its module.
    fn mark_template(&mut self, file: usize) {
        let place = &self.files[file].place;
        let (Some(module), Some((_, path))) =
            (place.module(), place.path.rsplit_once("/templates/"))
        else {
            return;
        };
        let name = format!("{module}/{path}");
        if !self.strings.raise(&name, Share::Part) {
            return;
        }
        // Its tags have not been told apart, so only a catalog can say where the value goes.
        let text = self.texts[file];
        if text.contains("Sensitive")
            || content::url_passwords(&without_tags(text)).next().is_some()
        {
            self.may_conceal(Share::Part);
        }
        let is_in_module = |it: &usize| self.files[*it].place.module() == Some(module);
        let computing = self.containing("template(").into_iter().chain(self.containing("epp("));
        let mut callers: Vec<_> = computing.filter(is_in_module).collect();
        callers.retain(|it| self.files[*it].place.directory != "templates");
        callers.extend(self.containing(&name));
        self.queue.extend(callers);
        self.mark_data_with(&name, Share::Part);
    }

    /// Marks a function in Ruby that reads a marked name.
    fn mark_ruby_function(&mut self, file: usize) {
        if let Some(name) = ruby_function(self.files[file].as_ref()) {
            self.enter_ruby(file, Share::Whole);
            self.returns(&name, Share::Whole);
        }
    }

    /// Values are not followed through Ruby.
    fn enter_ruby(&mut self, file: usize, share: Share) {
        let words = ["Sensitive.new", "create_resources", "ensure_resource", "show_diff"];
        if words.iter().any(|it| self.texts[file].contains(it)) {
            self.may_conceal(share);
        }
    }

    fn may_conceal(&mut self, share: Share) {
        self.reach.possibly = self.reach.possibly.max(share);
    }

    fn conceal(&mut self, share: Share) {
        self.reach.concealed = self.reach.concealed.max(share);
    }

    fn containing(&self, piece: &str) -> Vec<usize> {
        let finder = Finder::new(piece);
        (0..self.texts.len())
            .filter(|it| finder.find(self.texts[*it].as_bytes()).is_some())
            .collect()
    }

    /// Lists the files that define a class or a type.
    fn defining(&self, name: &str) -> Vec<usize> {
        let defines = |file: &CodeFile| {
            let mut definitions = file.found.classes.iter().chain(&file.found.defined_types);
            file.place.home() == Some(("manifests", name)) || definitions.any(|it| it.name == name)
        };
        (0..self.files.len()).filter(|it| defines(&self.files[*it])).collect()
    }

    /// Lists a class and then its parents.
    fn lineage(&self, class: &str) -> Vec<String> {
        let mut all = vec![class.to_owned()];
        while let Some(parent) =
            all.last().and_then(|it| self.site.code.class(it)?.inherits.clone())
            && !all.contains(&parent)
        {
            all.push(parent);
        }
        all
    }

    /// Queues the files that may read the variable of a class, also through a class that inherits it.
    fn queue_readers(&mut self, class: &str, name: &str) {
        let mut family = vec![class.to_owned()];
        for (id, file) in self.files.iter().enumerate() {
            for heir in file.found.classes.iter().filter(|it| it.inherits.is_some()) {
                if self.lineage(&heir.name)[1..].iter().any(|it| it == class) {
                    family.push(heir.name.clone());
                    self.queue.insert(id);
                }
            }
        }
        for class in family {
            let variable = format!("{class}::{name}");
            if !self.mentions.contains_key(&class) {
                self.mentions.insert(class.clone(), self.containing(&format!("{class}::")));
            }
            let readers = self.mentions[&class].iter();
            self.queue.extend(readers.filter(|it| has_word(self.texts[**it], &variable)));
        }
    }

    fn sets_named_attribute(&mut self, owner: &str, name: &str, attribute: &Attribute<'_>) {
        let Attribute { share, show_diff, .. } = *attribute;
        if is_password(owner, name) || is_content(name) && show_diff == ShowDiff::Off {
            return self.conceal(share);
        }
        let code = &self.site.code;
        let has_code = code.may_define(owner) || code.defined_type(owner).is_some();
        if has_code && self.parameters.raise(&format!("{owner}::{name}"), share) {
            self.queue.extend(self.defining(owner));
        }
        // A defined type may pass its `show_diff` on, and write any of its parameters.
        if has_code || is_content(name) {
            let diffs = self.diffs.get_or_init(|| DiffSettings::of(self.site, self.texts));
            if diffs.may_be_off(&self.files[self.current], owner, show_diff) {
                self.may_conceal(share);
            }
        }
    }
}

impl<'s> Follower<'s> for Search<'s> {
    fn variable(&self, class: Option<&str>, name: &str) -> Share {
        let (class, own_name) = match name.rsplit_once("::") {
            Some((class, own_name)) => (Some(class), own_name),
            None => (class, name),
        };
        let lineage = class.map(|it| self.lineage(it)).unwrap_or_default();
        let of_classes = lineage.iter().map(|it| self.variables.get(&format!("{it}::{own_name}")));
        of_classes.fold(self.variables.get(name), Share::max)
    }

    fn parameter(&self, definition: &str, position: usize, name: &str) -> Share {
        let by_position = self.parameters.get(&format!("{definition}::{position}"));
        by_position.max(self.parameters.get(&format!("{definition}::{name}")))
    }

    fn string(&self, text: &str) -> Share {
        let root = text.split('.').next().unwrap_or(text).trim_start_matches("::");
        let of_variable = if root.contains("::") { self.variables.get(root) } else { Share::None };
        self.strings.get(text).max(self.strings.get(root)).max(of_variable)
    }

    fn result(&self, function: &str, offset: usize) -> Share {
        let of_lookup = self.lookups.get(&(self.current, offset)).copied().unwrap_or_default();
        of_lookup.max(self.functions.get(function))
    }

    fn is_member(&self, key: &str) -> bool {
        self.members.contains(key)
    }

    fn template(&self, name: &str) -> Option<&'s str> {
        let (module, path) = name.split_once('/')?;
        let end = format!("/templates/{path}");
        let is_it = |file: &Arc<CodeFile>| {
            // `epp` adds its extension to a name that lacks it.
            let mut paths =
                [Some(&*file.place.path), file.place.path.strip_suffix(".epp")].into_iter();
            paths.any(|it| it.is_some_and(|it| it.ends_with(&end)))
                && file.place.module() == Some(module)
        };
        Some(self.texts[self.files.iter().position(is_it)?])
    }

    fn sets_variable(&mut self, name: &str, share: Share) {
        if !self.variables.raise(name, share) {
            return;
        }
        if let Some((class, own_name)) = name.rsplit_once("::") {
            self.queue_readers(class, own_name);
        } else {
            let spellings = ["$", "${", "$::", "${::", "@", "['", "[\"", "'::", "\"::", "var('"];
            for start in spellings {
                self.queue.extend(self.containing(&format!("{start}{name}")));
            }
        }
        self.mark_data_with(name, share);
    }

    fn sets_member(&mut self, key: &str) {
        self.members.insert(key.to_owned());
    }

    fn sets_attribute(&mut self, attribute: &Attribute<'_>) {
        let Some(owner) = attribute.owner else { return self.may_conceal(attribute.share) };
        let names = match attribute.name {
            Some(name) => BTreeSet::from([name.to_owned()]),
            None => self.members.clone(),
        };
        for name in names {
            self.sets_named_attribute(owner, &name, attribute);
        }
    }

    fn passes(&mut self, function: &str, position: usize, share: Share) {
        if !self.parameters.raise(&format!("{function}::{position}"), share) {
            return;
        }
        for (id, file) in self.files.iter().enumerate() {
            if file.place.home() == Some(("functions", function)) {
                self.queue.insert(id);
            } else if ruby_function(file).is_some_and(|it| it == function) {
                self.enter_ruby(id, share);
            }
        }
    }

    fn returns(&mut self, function: &str, share: Share) {
        if self.functions.raise(function, share) {
            let mut callers = self.containing(&format!("{function}("));
            callers.extend(self.containing(&format!(".{function}")));
            self.queue.extend(callers);
        }
    }

    fn converts(&mut self, ty: &str, share: Share) {
        if self.site.code.is_sensitive_type(ty) {
            self.conceal(share);
        }
    }

    fn builds(&mut self, text: &str) {
        if content::url_passwords(text).any(|it| it.contains(MARK)) {
            self.conceal(Share::Part);
        }
    }
}

/// Returns the name of the function that a file of Ruby defines.
fn ruby_function(file: &CodeFile) -> Option<String> {
    let (_, path) = file.place.path.strip_suffix(".rb")?.split_once("/functions/")?;
    Some(path.replace('/', "::"))
}

fn has_word(text: &str, word: &str) -> bool {
    let is_in_word = |c: char| c.is_alphanumeric() || c == '_';
    text.match_indices(word).any(|(at, _)| !text[at + word.len()..].starts_with(is_in_word))
}

fn without_tags(template: &str) -> String {
    let pieces = template.split("<%").map(|it| it.split_once("%>").map_or(it, |(_, after)| after));
    pieces.collect::<Vec<_>>().join(MARK)
}

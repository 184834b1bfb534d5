//! The marks of one search, and the rules by which they spread from file to file.

use std::collections::BTreeSet;

use hashbrown::{HashMap, HashSet};
use memchr::memmem::Finder;
use strata_puppet::Language;
use strata_puppet::follow::{self, Attribute, Follower, Share, ShowDiff};
use strata_value::{Key, Value};

use super::Reach;
use super::directory::{Directory, template_name};
use crate::Site;
use crate::catalog::{is_content, is_password};
use crate::code::{CodeFile, LazyCode, Precision};
use crate::data_file::words;
use crate::secrets::marks::has_leaf;
use crate::secrets::unevaluated::conceals;

/// With one of these, a function may wrap a value, declare a resource with it, or build a URL.
const RUBY_THAT_MAY_CONCEAL: [&str; 6] =
    ["Sensitive.new", "create_resources", "ensure_resource", "show_diff", "://", "URI"];

const QUOTES: [char; 2] = ['\'', '"'];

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
pub(super) struct Search<'s, 'd> {
    site: &'s Site,
    code: &'s LazyCode,
    directory: &'d Directory<'s>,
    /// Keys and templates, which strings name.
    strings: Marks,
    variables: Marks,
    /// Those of defined types by name, as in `keys::file::text`, and those of functions by position.
    parameters: Marks,
    functions: Marks,
    /// Those of all resources and classes, by their names alone.
    attributes: Marks,
    /// The calls that may look up a marked key, by file and offset.
    lookups: HashMap<(usize, usize), Share>,
    /// The keys of the hashes that have the value.
    members: BTreeSet<String>,
    queue: BTreeSet<usize>,
    current: usize,
    reach: Reach,
}

impl<'s, 'd> Search<'s, 'd> {
    pub(super) fn new(site: &'s Site, directory: &'d Directory<'s>) -> Self {
        Self {
            site,
            code: &site.code,
            directory,
            strings: Marks::default(),
            variables: Marks::default(),
            parameters: Marks::default(),
            functions: Marks::default(),
            attributes: Marks::default(),
            lookups: HashMap::new(),
            members: BTreeSet::new(),
            queue: BTreeSet::new(),
            current: 0,
            reach: Reach::default(),
        }
    }

    pub(super) fn run(mut self) -> Reach {
        while self.reach.concealed < Share::Whole
            && let Some(file) = self.queue.pop_first()
        {
            self.current = file;
            let place = &self.code.files[file].place;
            match (place.directory, place.language) {
                ("templates", _) => self.mark_template(file),
                (_, Some(Language::Ruby)) => self.mark_ruby_function(file),
                (_, Some(Language::Manifest)) => {
                    follow::manifest(self.code.text_at(file), place.module(), &mut self);
                }
                _ => {}
            }
        }
        self.reach
    }

    pub(super) fn mark_key(&mut self, key: &str, share: Share) {
        if !self.strings.raise(key, share) {
            return;
        }
        let site = self.site;
        for written in site.definitions(&site.key(Key::new(key))) {
            written.entry.value.visit(&mut |_, part| {
                let keys = part.as_map().into_iter().flatten();
                self.members.extend(keys.map(|entry| entry.key.to_string()));
            });
        }
        if let Some((class, name)) = key.rsplit_once("::")
            && self.code.may_define(class)
        {
            self.mark_attribute(class, name, share, ShowDiff::On);
        }
        self.mark_lookups(key, share, |precision| precision != Precision::Nothing);
        // A function or a defined type may look up the key that it is given.
        let is_quoted = |before: &str, after: &str| {
            before.ends_with(QUOTES) && (after.starts_with(QUOTES) || after.starts_with('.'))
        };
        self.queue.extend(self.code.files_naming(key, is_quoted));
        self.mark_data_with(key, share);
    }

    fn mark_lookups(&mut self, key: &str, share: Share, is_wanted: fn(Precision) -> bool) {
        let calls = self.code.calls.of(key).filter(|(_, precision)| is_wanted(*precision));
        let starts: HashSet<_> = calls.map(|(call, _)| call.span.start).collect();
        if starts.is_empty() {
            return;
        }
        for (id, file) in self.code.files.iter().enumerate() {
            let Some(source) = &file.source else { continue };
            for call in file.found.lookups.iter().filter(|it| starts.contains(&it.span.start)) {
                let offset = (call.span.start - source.base()) as usize;
                self.lookups.insert((id, offset), share);
                self.queue.insert(id);
            }
        }
    }

    /// Starts from the calls that compute all of a key, and so may read any.
    pub(super) fn mark_blind_lookups(&mut self, key: &str) {
        self.mark_lookups(key, Share::Whole, |precision| precision == Precision::Nothing);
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

    /// Marks a template that reads a marked name. Its callers know its name, or compute it in its module.
    fn mark_template(&mut self, file: usize) {
        let code = self.code;
        let Some((module, path)) = template_name(&code.files[file]) else { return };
        let name = format!("{module}/{path}");
        if !self.strings.raise(&name, Share::Part) {
            return;
        }
        // `epp` adds its extension to a name that lacks it.
        let short_name = name.strip_suffix(".epp").unwrap_or(&name);
        self.strings.raise(short_name, Share::Part);
        follow::template(code.text_at(file), self);
        let is_manifest_of_module = |it: &usize| {
            let place = &code.files[*it].place;
            place.module() == Some(module) && place.language == Some(Language::Manifest)
        };
        for call in ["template", "epp"] {
            let callers = code.files_naming(call, |_, after| after.starts_with('('));
            self.queue.extend(callers.into_iter().filter(is_manifest_of_module));
        }
        self.queue.extend(code.files_naming(short_name, |_, _| true));
        self.mark_data_with(&name, Share::Part);
    }

    /// Marks a function in Ruby that reads a marked name.
    fn mark_ruby_function(&mut self, file: usize) {
        if let Some(name) = ruby_function(self.code.files[file].as_ref()) {
            self.enter_ruby(file, Share::Whole);
            self.returns(&name, Share::Whole);
        }
    }

    /// Values are not followed through Ruby.
    fn enter_ruby(&mut self, file: usize, share: Share) {
        let mut lines =
            self.code.text_at(file).lines().filter(|it| !it.trim_start().starts_with('#'));
        if lines.any(|line| RUBY_THAT_MAY_CONCEAL.iter().any(|it| line.contains(it))) {
            self.may_conceal(share);
        }
    }

    /// Lists a class and then its parents.
    fn lineage<'c>(&self, class: &'c str) -> Vec<&'c str>
    where
        's: 'c,
    {
        let mut all = vec![class];
        while let Some(parent) = all.last().and_then(|it| self.code.class(it)?.inherits.as_deref())
            && !all.contains(&parent)
        {
            all.push(parent);
        }
        all
    }

    /// Queues the files that may read the variable of a class, also through a class that inherits it.
    fn queue_readers(&mut self, class: &str, name: &str) {
        let is_read = |_: &str, after: &str| {
            // Ruby may compute the rest of the name.
            after.strip_prefix("::").is_some_and(|it| {
                words(it).next() == Some(name) || it.starts_with(['#', '"', '\''])
            })
        };
        self.queue.extend(self.code.files_naming(class, is_read));
        for (heir, file) in self.directory.heirs_of(class) {
            self.queue.insert(file);
            self.queue.extend(self.code.files_naming(heir, is_read));
        }
    }

    fn mark_attribute(&mut self, owner: &str, name: &str, share: Share, show_diff: ShowDiff) {
        if is_password(owner, name) || is_content(name) && show_diff == ShowDiff::Off {
            return self.conceals(share);
        }
        if self.attributes.raise(name, share) {
            let readers = self.directory.attribute_readers.iter();
            self.queue.extend(readers.filter(|it| self.code.text_at(**it).contains(name)));
        }
        let definition = self.directory.definition(owner);
        if definition.is_some() && self.parameters.raise(&format!("{owner}::{name}"), share) {
            self.queue.extend(definition);
        }
        // A defined type may pass its `show_diff` on, and write any of its parameters.
        if definition.is_some() || is_content(name) {
            let diffs = self.directory.diffs();
            let is_own_setting = is_content(name) && diffs.is_parameter_of(owner);
            if is_own_setting || diffs.may_be_off(self.current, owner, show_diff) {
                self.may_conceal(share);
            }
        }
    }
}

impl<'s> Follower<'s> for Search<'s, '_> {
    fn variable(&self, class: Option<&str>, name: &str) -> Share {
        let (class, own_name) = match name.rsplit_once("::") {
            Some((class, own_name)) => (Some(class), own_name),
            None => (class, name),
        };
        let lineage = class.map(|it| self.lineage(it)).unwrap_or_default();
        let of_classes = lineage.iter().map(|it| self.variables.get(&format!("{it}::{own_name}")));
        of_classes.fold(self.variables.get(name), Share::max)
    }

    fn variables_like(&self, start: &str, end: &str) -> Share {
        let matching =
            self.variables.0.iter().filter(|(it, _)| it.starts_with(start) && it.ends_with(end));
        matching.map(|(_, share)| *share).max().unwrap_or_default()
    }

    fn may_be_in_template(&self, class: Option<&str>) -> bool {
        let lineage = class.map(|it| self.lineage(it)).unwrap_or_default();
        let is_visible = |name: &String| {
            name.rsplit_once("::").is_none_or(|(class, _)| lineage.contains(&class))
        };
        let module = self.code.files[self.current].place.module();
        let is_of_module =
            |name: &String| name.split_once('/').is_some_and(|(it, _)| Some(it) == module);
        self.variables.0.keys().any(is_visible) || self.strings.0.keys().any(is_of_module)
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

    fn attribute(&self, name: &str) -> Share {
        self.attributes.get(name)
    }

    fn template(&self, name: &str) -> Option<&'s str> {
        Some(self.code.text_at(self.directory.template(name)?))
    }

    fn sets_variable(&mut self, name: &str, share: Share) {
        if !self.variables.raise(name, share) {
            return;
        }
        if let Some((class, own_name)) = name.rsplit_once("::") {
            self.queue_readers(class, own_name);
        } else {
            let is_read = |before: &str, _: &str| before.ends_with(['$', '{', ':', '@', '\'', '"']);
            self.queue.extend(self.code.files_naming(name, is_read));
        }
        self.queue.extend(&self.directory.computing_readers);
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
            self.mark_attribute(owner, &name, attribute.share, attribute.show_diff);
        }
    }

    fn passes(&mut self, function: &str, position: usize, share: Share) {
        if !self.parameters.raise(&format!("{function}::{position}"), share) {
            return;
        }
        let Some(file) = self.directory.function(function) else { return };
        if self.code.files[file].place.language == Some(Language::Ruby) {
            self.enter_ruby(file, share);
        } else {
            self.queue.insert(file);
        }
    }

    fn returns(&mut self, function: &str, share: Share) {
        if self.functions.raise(function, share) {
            let is_call =
                |before: &str, after: &str| before.ends_with('.') || after.starts_with('(');
            self.queue.extend(self.code.files_naming(function, is_call));
        }
    }

    fn converts(&mut self, ty: &str, share: Share) {
        if self.code.is_sensitive_type(ty) {
            self.conceals(share);
        }
    }

    fn conceals(&mut self, share: Share) {
        self.reach.concealed = self.reach.concealed.max(share);
    }

    fn may_conceal(&mut self, share: Share) {
        self.reach.possibly = self.reach.possibly.max(share);
    }

    fn has_errors(&mut self, lost_names: &[&str], has_own: bool) {
        let last = |name: &str| name.rsplit("::").next().unwrap_or(name).to_owned();
        let marks = [&self.strings, &self.variables, &self.parameters];
        let marked: HashSet<_> =
            marks.iter().flat_map(|it| it.0.keys()).map(|it| last(it)).collect();
        let text = self.code.text_at(self.current);
        if has_own || lost_names.iter().any(|it| marked.contains(&last(it))) {
            self.reach.lost = Share::Whole;
        } else if conceals(text) || text.contains("password") {
            self.reach.lost = self.reach.lost.max(Share::Part);
        }
    }
}

/// Returns the name of the function that a file of Ruby defines.
fn ruby_function(file: &CodeFile) -> Option<String> {
    let (_, path) = file.place.path.strip_suffix(".rb")?.split_once("/functions/")?;
    Some(path.replace('/', "::"))
}

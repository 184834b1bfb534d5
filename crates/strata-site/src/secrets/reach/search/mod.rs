//! The marks of one search, and the rules by which they spread from file to file.

mod follower;

use std::collections::BTreeSet;
use std::ops::Range;

use hashbrown::{HashMap, HashSet};
use memchr::memmem::Finder;
use strata_puppet::Language;
use strata_puppet::follow::{self, ANY, Share, ShowDiff};
use strata_value::{Key, Value};

use super::Reach;
use super::directory::{Directory, function_path, template_name};
use crate::Site;
use crate::catalog::{is_content, is_password};
use crate::code::{LazyCode, Precision, Wildcard};
use crate::data_file::words;
use crate::secrets::is_distinctive;
use crate::secrets::marks::has_leaf;

const QUOTES: [char; 2] = ['\'', '"'];

/// The names of one kind that have the value.
#[derive(Default)]
struct Marks(HashMap<String, Share>);

impl Marks {
    fn get(&self, name: &str) -> Share {
        self.0.get(name).copied().unwrap_or_default()
    }

    /// Returns the largest share of the names that `fit`.
    fn most(&self, fit: impl Fn(&str) -> bool) -> Share {
        self.0
            .iter()
            .filter(|(name, _)| fit(name))
            .map(|(_, share)| *share)
            .max()
            .unwrap_or_default()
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

/// A resource that takes its attributes from a hash with the value.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Spread {
    file: usize,
    owner: String,
    share: Share,
    show_diff: ShowDiff,
}

/// How sure the search is that the code which it walks has the value.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Stage {
    Named,
    Indirect,
    Blind,
}

/// Files go by their positions in the code.
pub(super) struct Search<'s, 'd> {
    site: &'s Site,
    code: &'s LazyCode,
    directory: &'d Directory<'s>,
    /// The file and the code whose literals are the value, if it is not data.
    source: Option<(usize, Range<usize>)>,
    /// Keys and templates, which strings name.
    strings: Marks,
    variables: Marks,
    /// Those of resources and classes, as in `keys::file::text`.
    attributes: Marks,
    /// Those of functions, as in `keys::line 0`.
    arguments: Marks,
    results: Marks,
    /// The calls that may look up a marked key, by file and offset.
    lookups: HashMap<(usize, usize), Share>,
    /// The keys of the hashes that have the value.
    members: BTreeSet<String>,
    /// Whether the blind stage has put it under an unknown key. As a member, that would lead into nearly any resource.
    has_blind_member: bool,
    spreads: BTreeSet<Spread>,
    queue: BTreeSet<usize>,
    /// The files that wait for the indirect stage.
    guesses: BTreeSet<usize>,
    stage: Stage,
    current: usize,
    reach: Reach,
}

impl<'s, 'd> Search<'s, 'd> {
    pub(super) fn new(site: &'s Site, directory: &'d Directory<'s>) -> Self {
        Self {
            site,
            code: &site.code,
            directory,
            source: None,
            strings: Marks::default(),
            variables: Marks::default(),
            attributes: Marks::default(),
            arguments: Marks::default(),
            results: Marks::default(),
            lookups: HashMap::new(),
            members: BTreeSet::new(),
            has_blind_member: false,
            spreads: BTreeSet::new(),
            queue: BTreeSet::new(),
            guesses: BTreeSet::new(),
            stage: Stage::Named,
            current: 0,
            reach: Reach::default(),
        }
    }

    pub(super) fn run(&mut self) -> Reach {
        while self.reach.concealed < Share::Whole
            && let Some(file) = self.next_file()
        {
            self.current = file;
            let place = &self.code.files[file].place;
            match (place.directory, place.language) {
                ("templates", _) => self.mark_template(file),
                (_, Some(Language::Ruby)) => self.mark_ruby(file),
                (_, Some(Language::Manifest)) => {
                    follow::manifest(self.code.text_at(file), place.module(), self);
                }
                _ => {}
            }
        }
        self.reach
    }

    fn next_file(&mut self) -> Option<usize> {
        // Any file so far may have put the value under another key.
        if self.queue.is_empty() {
            for spread in self.spreads.clone() {
                self.spread(&spread);
            }
        }
        if self.queue.is_empty() && self.stage > Stage::Named {
            self.queue.append(&mut self.guesses);
        }
        self.queue.pop_first()
    }

    /// Goes on with the code that computes a part of a name, or reads the attributes of a resource.
    pub(super) fn go_indirect(&mut self) {
        self.stage = Stage::Indirect;
    }

    /// Goes on with the code that computes all of a name, and so may read anything.
    pub(super) fn go_blind(&mut self) {
        self.stage = Stage::Blind;
        self.queue.extend(&self.directory.computing_readers);
        self.queue.extend(&self.directory.computing_scripts);
    }

    pub(super) fn mark_blind_lookups(&mut self, key: &str) {
        self.mark_lookups(key, Share::Whole, |precision| precision == Precision::Nothing);
    }

    pub(super) fn mark_source(&mut self, file: usize, range: Range<usize>) {
        self.source = Some((file, range));
        self.queue.insert(file);
    }

    /// Marks the distinctive strings of a value, which any code may have as literals too.
    pub(super) fn mark_literals(&mut self, value: &Value) {
        for text in value.leaves().filter_map(|(_, leaf)| leaf.as_str()) {
            if is_distinctive(text) && self.strings.raise(text, Share::Whole) {
                self.queue.extend(self.directory.words.files_naming(text, is_quoted));
            }
        }
    }

    pub(super) fn mark_key(&mut self, key: &str, share: Share) {
        if !self.strings.raise(key, share) {
            return;
        }
        let site = self.site;
        for written in site.definitions(&site.key(Key::new(key))) {
            written.entry.value.visit(&mut |_, part| {
                let keys = part.as_map().into_iter().flatten();
                for key in keys.map(|entry| entry.key.to_string()) {
                    self.members.insert(if key.contains("%{") { ANY.to_owned() } else { key });
                }
            });
        }
        if let Some((class, name)) = key.rsplit_once("::")
            && self.code.may_define(class)
        {
            self.mark_attribute(class, name, share, ShowDiff::On);
        }
        self.mark_lookups(key, share, |precision| precision != Precision::Nothing);
        // A function or a defined type may look up the key that it is given.
        self.queue.extend(self.directory.words.files_naming(key, is_quoted));
        self.mark_data_with(key, share);
    }

    fn mark_lookups(&mut self, key: &str, share: Share, is_wanted: fn(Precision) -> bool) {
        let calls = self.code.calls.of(key).filter(|(_, precision)| is_wanted(*precision));
        let starts: HashSet<_> = calls.map(|(call, _)| call.span.start).collect();
        for (id, file) in self.code.files.iter().enumerate() {
            if starts.is_empty() && file.errors.is_empty() {
                continue;
            }
            let mut offsets = Vec::new();
            if let Some(source) = &file.source {
                let calls = file.found.lookups.iter().filter(|it| starts.contains(&it.span.start));
                offsets.extend(calls.map(|it| (it.span.start - source.base()) as usize));
            } else if !file.errors.is_empty() {
                // The index has no calls of such a file.
                for (offset, pieces) in &self.code.searchable(id).survey.computed_lookups {
                    let root = Wildcard::of_root(pieces.clone());
                    if root.matches(key) && is_wanted(root.precision()) {
                        offsets.push(*offset);
                    }
                }
            }
            for offset in offsets {
                self.lookups.insert((id, offset), share);
                self.queue.insert(id);
            }
        }
    }

    /// Marks the keys whose data has a name in a token or a tag, or as a whole string. Returns whether there are any.
    fn mark_data_with(&mut self, name: &str, share: Share) -> bool {
        let has_name = |leaf: &Value| {
            let text = leaf.as_str().unwrap_or_default();
            let has_code = text.contains("%{") || text.contains("<%");
            text == name && name.contains(['/', ':'])
                || has_code && words(text).any(|it| it == name)
        };
        let finder = Finder::new(name);
        let files = self.site.hierarchy.files.iter();
        let mut has_any = false;
        for file in files.filter(|it| finder.find(it.text.text().as_bytes()).is_some()) {
            for entry in file.map.iter().filter(|it| has_leaf(&it.value, &has_name)) {
                self.mark_key(entry.key.as_str().unwrap_or_default(), share);
                has_any = true;
            }
        }
        has_any
    }

    /// Marks a template that reads a marked name. Its callers know its name, or compute it.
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

        let mut callers = self.directory.words.files_naming(short_name, |_, _| true);
        let renderers = self.directory.computing_renderers.iter();
        callers.extend(renderers.filter(|it| code.files[**it].place.module() == Some(module)));
        let is_in_data = self.mark_data_with(&name, Share::Part);
        follow::script(&code.searchable(file).survey, self);
        // Another module may compute its name.
        let may_be_rendered = !self.directory.computing_renderers.is_empty();
        if callers.is_empty() && !is_in_data && may_be_rendered {
            self.suspect(Share::Part);
        }
        self.queue.extend(callers);
    }

    /// Marks Ruby that reads a marked name.
    fn mark_ruby(&mut self, file: usize) {
        let code = self.code;
        let Some(path) = function_path(&code.files[file]) else {
            // Any function may use this helper.
            return self.suspect(Share::Whole);
        };
        let name = path.replace('/', "::");
        if follow::knows_function(&name) {
            return;
        }
        follow::script(&code.searchable(file).survey, self);
        self.mark_result(&name, Share::Whole);
    }

    fn mark_result(&mut self, function: &str, share: Share) {
        if self.results.raise(function, share) {
            self.queue.extend(self.directory.callers_of(function));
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
        self.queue.extend(self.directory.words.files_naming(class, is_read));
        for (heir, file) in self.directory.heirs_of(class) {
            self.queue.insert(file);
            self.queue.extend(self.directory.words.files_naming(heir, is_read));
        }
    }

    fn spread(&mut self, spread: &Spread) {
        self.current = spread.file;
        if self.has_blind_member {
            self.suspect(spread.share);
        }
        for name in self.members.clone() {
            if name == ANY {
                self.may_conceal(spread.share);
            } else {
                self.mark_attribute(&spread.owner, &name, spread.share, spread.show_diff);
            }
        }
    }

    fn mark_attribute(&mut self, owner: &str, name: &str, share: Share, show_diff: ShowDiff) {
        if is_password(owner, name) || is_content(name) && show_diff == ShowDiff::Off {
            return self.conceal(share);
        }
        let definition = self.directory.definition(owner);
        if self.attributes.raise(&format!("{owner}::{name}"), share) {
            self.queue.extend(definition);
            self.guesses.extend(self.directory.readers_of(owner));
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

    fn conceal(&mut self, share: Share) {
        if self.stage == Stage::Named {
            self.reach.concealed = self.reach.concealed.max(share);
        } else {
            self.may_conceal(share);
        }
    }

    fn may_conceal(&mut self, share: Share) {
        self.reach.possibly = self.reach.possibly.max(share);
    }

    /// A blind search gets to some sign from most values. A domain, for example, is part of many, and of some URL.
    fn suspect(&mut self, share: Share) {
        if self.stage == Stage::Blind {
            self.reach.remotely = self.reach.remotely.max(share);
        } else {
            self.may_conceal(share);
        }
    }
}

/// Whether a name is a whole string, or the root of a dotted one.
fn is_quoted(before: &str, after: &str) -> bool {
    before.ends_with(QUOTES) && (after.starts_with(QUOTES) || after.starts_with('.'))
}

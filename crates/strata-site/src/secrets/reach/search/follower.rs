//! Answers the questions of a walk from the marks, and turns what it reports into new ones.

use std::ops::Range;

use hashbrown::HashSet;
use strata_puppet::Language;
use strata_puppet::follow::{ANY, Attribute, Follower, Position, Share, Survey};

use super::{Search, Spread, Stage};
use crate::secrets::unevaluated::conceals;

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
        let stage = if start.is_empty() && end.is_empty() { Stage::Blind } else { Stage::Indirect };
        self.since(stage, self.variables.most(|it| it.starts_with(start) && it.ends_with(end)))
    }

    fn visible(&self, class: Option<&str>) -> Share {
        let lineage = class.map(|it| self.lineage(it)).unwrap_or_default();
        let is_visible =
            |name: &str| name.rsplit_once("::").is_none_or(|(class, _)| lineage.contains(&class));
        let module = self.code.files[self.current].place.module();
        let is_of_module = |name: &str| name.split_once('/').is_some_and(|it| Some(it.0) == module);
        self.variables.most(is_visible).max(self.strings.most(is_of_module))
    }

    fn any_result(&self) -> Share {
        self.since(Stage::Blind, Share::Whole)
    }

    fn parameter(&self, definition: &str, name: &str) -> Share {
        self.attributes.get(&format!("{definition}::{name}"))
    }

    fn argument(&self, function: &str, position: Position) -> Share {
        let of_any = self.arguments.get(&argument_name(function, Position::Any));
        let perhaps = self.arguments.get(&argument_name(function, Position::Perhaps));
        let own = match position {
            Position::At(_) => self.arguments.get(&argument_name(function, position)),
            _ => self.arguments.most(|it| it.split_once(' ').is_some_and(|it| it.0 == function)),
        };
        own.max(of_any).max(self.since(Stage::Indirect, perhaps))
    }

    fn string(&self, text: &str) -> Share {
        let root = text.split('.').next().unwrap_or(text).trim_start_matches("::");
        let of_variable = if root.contains("::") { self.variables.get(root) } else { Share::None };
        self.strings.get(text).max(self.strings.get(root)).max(of_variable)
    }

    fn literal(&self, offset: usize) -> Share {
        let is_source = |(file, range): &(usize, Range<usize>)| {
            *file == self.current && range.contains(&offset)
        };
        if self.source.as_ref().is_some_and(is_source) { Share::Whole } else { Share::None }
    }

    fn result(&self, function: &str, offset: usize) -> Share {
        let of_lookup = self.lookups.get(&(self.current, offset)).copied().unwrap_or_default();
        of_lookup.max(self.results.get(function))
    }

    fn is_member(&self, key: &str) -> bool {
        self.members.contains(key) || self.members.contains(ANY) || self.has_blind_member
    }

    fn attribute(&self, owner: &str, name: &str) -> Share {
        let fits = |wanted: &str, found: &str| wanted == ANY || wanted == found;
        let is_wanted =
            |it: &str| it.rsplit_once("::").is_some_and(|it| fits(owner, it.0) && fits(name, it.1));
        self.since(Stage::Indirect, self.attributes.most(is_wanted))
    }

    fn has_active_string(&self) -> bool {
        self.directory.has_active_string
    }

    fn template(&self, name: &str) -> Option<&'s Survey> {
        Some(&self.code.searchable(self.directory.template(name)?).survey)
    }

    fn active_templates(&self) -> Vec<&'s Survey> {
        self.directory.active_templates(self.code.files[self.current].place.module())
    }

    fn ruby_function(&self, name: &str) -> Option<&'s Survey> {
        Some(&self.code.searchable(self.directory.ruby_function(name)?).survey)
    }

    fn sets_variable(&mut self, name: &str, share: Share) {
        if !self.variables.raise(name, share) {
            return;
        }
        if let Some((class, own_name)) = name.rsplit_once("::") {
            self.queue_readers(class, own_name);
        } else {
            let is_read = |before: &str, _: &str| before.ends_with(['$', '{', ':', '@', '\'', '"']);
            self.queue.extend(self.directory.words.files_naming(name, is_read));
        }
        self.guesses.extend(&self.directory.computing_readers);
        self.mark_data_with(name, share);
    }

    fn sets_member(&mut self, key: &str) {
        if key == ANY && self.stage == Stage::Blind {
            self.has_blind_member = true;
        } else {
            self.members.insert(key.to_owned());
        }
    }

    fn sets_attribute(&mut self, &Attribute { owner, name, share, show_diff }: &Attribute<'_>) {
        if owner == ANY {
            self.may_conceal(share);
        } else if name == ANY {
            let owner = owner.to_owned();
            self.spreads.insert(Spread { file: self.current, owner, share, show_diff });
        } else {
            self.mark_attribute(owner, name, share, show_diff);
        }
    }

    fn passes(&mut self, function: &str, position: Position, share: Share) {
        if !self.arguments.raise(&argument_name(function, position), share) {
            return;
        }
        let is_defined = |before: &str, _: &str| before.trim_end().ends_with("function");
        let mut files = self.directory.words.files_naming(function, is_defined);
        files.retain(|it| self.code.files[*it].place.language == Some(Language::Manifest));
        match position {
            Position::Perhaps => self.guesses.extend(files),
            _ => self.queue.extend(files),
        }
    }

    fn returns(&mut self, function: &str, share: Share) {
        self.mark_result(function, share);
    }

    fn converts(&mut self, ty: &str, share: Share) {
        if self.code.is_sensitive_type(ty) {
            self.conceal(share);
        }
    }

    fn conceals(&mut self, share: Share) {
        self.conceal(share);
    }

    fn may_conceal(&mut self, share: Share) {
        Search::may_conceal(self, share);
    }

    fn suspects(&mut self, share: Share) {
        self.suspect(share);
    }

    fn joins(&mut self) {
        self.reach.remotely = self.reach.remotely.max(Share::Part);
        if self.directory.has_url_piece {
            self.suspect(Share::Part);
        }
    }

    fn has_errors(&mut self, lost_names: &[&str], has_own: bool) {
        let last = |name: &str| name.rsplit("::").next().unwrap_or(name).to_owned();
        let marks = [&self.strings, &self.variables, &self.attributes];
        let marked: HashSet<_> =
            marks.iter().flat_map(|it| it.0.keys()).map(|it| last(it)).collect();
        let text = self.code.text_at(self.current);
        let share = if has_own || lost_names.iter().any(|it| marked.contains(&last(it))) {
            Share::Whole
        } else if conceals(text) || text.contains("password") {
            Share::Part
        } else {
            Share::None
        };
        if self.stage == Stage::Named {
            self.reach.lost = self.reach.lost.max(share);
        } else {
            self.may_conceal(share);
        }
    }
}

impl Search<'_, '_> {
    /// Keeps a share back until the search has got to a stage.
    fn since(&self, stage: Stage, share: Share) -> Share {
        if self.stage >= stage { share } else { Share::None }
    }
}

/// Returns the name under which the arguments of a function are marked.
fn argument_name(function: &str, position: Position) -> String {
    match position {
        Position::At(at) => format!("{function} {at}"),
        Position::Any => format!("{function} any"),
        Position::Perhaps => format!("{function} perhaps"),
    }
}

//! Tells from the text of a site whether something other than its own statement may turn off the diff of a resource.

use strata_puppet::follow::{ANY, Amendment, ShowDiff};
use strata_puppet::loading::module_of;

use crate::Site;
use crate::catalog::is_fragment;
use crate::code::{LazyCode, WordSearch};
use crate::data_file::words;

const SHOW_DIFF: &str = "show_diff";

/// Files go by their positions in the code.
pub(super) struct DiffSettings<'s> {
    code: &'s LazyCode,
    /// The files that may set `show_diff` to something other than `true`.
    setters: Vec<usize>,
    is_set_in_data: bool,
    /// The defaults, overrides and collectors that may turn it off, each with its file.
    amendments: Vec<(&'s Amendment, usize)>,
}

impl<'s> DiffSettings<'s> {
    pub(super) fn of(site: &'s Site, search: &WordSearch<'_>) -> Self {
        let code = &site.code;
        let is_set_in_data = site.hierarchy.files.iter().any(|it| turns_off(it.text.text()));
        let mut setters = search.files_naming(SHOW_DIFF, |_, _| true);
        setters.retain(|it| is_set_in_data || turns_off(code.text_at(*it)));
        let mut settings = Self { code, setters, is_set_in_data, amendments: Vec::new() };
        for file in 0..code.files.len() {
            for amendment in &code.searchable(file).survey.amendments {
                if settings.may_turn_off(file, amendment.show_diff) {
                    settings.amendments.push((amendment, file));
                }
            }
        }
        settings
    }

    /// Whether a class or a defined type has a `show_diff` that may be off although no declaration says so.
    pub(super) fn is_parameter_of(&self, name: &str) -> bool {
        let files = self.setters.iter().map(|it| &self.code.files[*it].found);
        let mut definitions = files.flat_map(|it| it.classes.iter().chain(&it.defined_types));
        definitions.any(|it| it.name == name && it.parameters.iter().any(|it| it.name == SHOW_DIFF))
    }

    /// Asks for a resource of a type in lower case, given what its own statement says.
    pub(super) fn may_be_off(&self, file: usize, ty: &str, own: ShowDiff) -> bool {
        self.may_turn_off(file, own)
            || self.may_be_amended(file, |it| it == ty)
            || is_fragment(ty) && self.may_hide_fragment(file)
    }

    /// Asks for one statement of a file.
    fn may_turn_off(&self, file: usize, statement: ShowDiff) -> bool {
        match statement {
            ShowDiff::On => false,
            ShowDiff::Passed => {
                self.is_set_in_data || self.setters.iter().any(|it| self.may_pass(*it, file))
            }
            ShowDiff::Computed | ShowDiff::Off => true,
        }
    }

    /// Whether a setting may get from one file to another: as an argument, or as a variable or a result that the other reads.
    fn may_pass(&self, setter: usize, file: usize) -> bool {
        let name = |file: usize| self.code.files[file].place.name.as_deref();
        let has_word = |file: usize, name: &str| {
            let is_it =
                |word: &str| word == name || word.rsplit_once("::").is_some_and(|it| it.0 == name);
            let text = self.code.text_at(file);
            text.contains(name) && words(text).any(is_it)
        };
        setter == file
            || name(file).is_some_and(|it| self.code.text_at(setter).contains(it))
            // The main manifest has no name. Any file can read its variables.
            || name(setter).is_none_or(|it| has_word(file, it))
    }

    fn may_be_amended(&self, file: usize, is_type: impl Fn(&str) -> bool) -> bool {
        self.amendments.iter().any(|&(amendment, other)| {
            (amendment.ty == ANY || is_type(&amendment.ty))
                && (!amendment.is_override || self.may_share_titles(other, file))
        })
    }

    /// A fragment has the setting of the resource that assembles it.
    fn may_hide_fragment(&self, file: usize) -> bool {
        self.is_set_in_data
            || self.may_be_amended(file, |ty| ty.starts_with("concat") || ty == "datacat")
            || self.setters.iter().any(|setter| {
                let text = self.code.text_at(*setter);
                let assembles = ["concat", "Concat", "datacat"].iter().any(|it| text.contains(it));
                assembles && self.may_share_titles(*setter, file)
            })
    }

    /// Whether two files may mean the same resource: one names the module of the other, or both have the same path.
    fn may_share_titles(&self, first: usize, second: usize) -> bool {
        let module = |file: usize| self.code.files[file].place.module();
        let knows = |own: usize, other: usize| {
            module(other).is_none_or(|name| {
                module(own) == Some(name)
                    || words(self.code.text_at(own)).any(|it| module_of(it) == name)
            })
        };
        let strings = self.code.text_at(first).split(['\'', '"']);
        let mut paths = strings.filter(|it| it.len() > 1 && it.starts_with('/'));
        knows(first, second)
            || knows(second, first)
            || paths.any(|it| self.code.text_at(second).contains(it))
    }
}

/// Recognizes an attribute, a default of a parameter, and an entry of a hash or of the data.
fn turns_off(text: &str) -> bool {
    text.match_indices(SHOW_DIFF).any(|(at, _)| {
        let rest = text[at + SHOW_DIFF.len()..].trim_start_matches(['\'', '"']).trim_start();
        let value = rest.trim_start_matches(['=', '>', ':']);
        let is_on =
            ["true", "undef", "$show_diff"].iter().any(|it| value.trim_start().starts_with(it));
        value.len() < rest.len() && !is_on
    })
}

#[cfg(test)]
mod tests {
    use super::turns_off;

    #[test]
    fn passing_the_setting_on_turns_nothing_off() {
        assert!(!turns_off("define a ($show_diff = true) { file { a: show_diff => $show_diff } }"));
        assert!(turns_off("define a ($show_diff = false) { file { a: show_diff => $show_diff } }"));
        assert!(turns_off("file { a: show_diff => $verbose }"));
        assert!(turns_off("app::show_diff: no"));
    }
}

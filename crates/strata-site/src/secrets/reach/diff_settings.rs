//! Tells from the text of a site whether something other than its own statement may turn off the diff of a resource.

use strata_puppet::follow::ShowDiff;
use strata_puppet::loading::module_of;

use crate::Site;
use crate::catalog::is_fragment;
use crate::code::{CodeFile, LazyCode};
use crate::data_file::words;
use crate::secrets::unevaluated::starts_block_with_show_diff;

const SHOW_DIFF: &str = "show_diff";

pub(super) struct DiffSettings<'s> {
    code: &'s LazyCode,
    /// The manifests that may set `show_diff` to something other than `true`, with their texts.
    setters: Vec<(&'s CodeFile, &'s str)>,
    is_set_in_data: bool,
}

impl<'s> DiffSettings<'s> {
    pub(super) fn of(site: &'s Site) -> Self {
        let is_set_in_data = site.hierarchy.files.iter().any(|it| turns_off(it.text.text()));
        let mut setters = Vec::new();
        for position in site.code.files_naming(SHOW_DIFF, |_, _| true) {
            let text = site.code.text_at(position);
            if is_set_in_data || turns_off(text) {
                setters.push((&*site.code.files[position], text));
            }
        }
        Self { code: &site.code, setters, is_set_in_data }
    }

    /// Whether a class or a defined type has a `show_diff` that may be off although no declaration says so.
    pub(super) fn is_parameter_of(&self, name: &str) -> bool {
        let files = self.setters.iter().map(|(file, _)| &file.found);
        let mut definitions = files.flat_map(|it| it.classes.iter().chain(&it.defined_types));
        definitions.any(|it| it.name == name && it.parameters.iter().any(|it| it.name == SHOW_DIFF))
    }

    /// Asks for a resource of a type in lower case, given what its statement in the file at a position says.
    pub(super) fn may_be_off(&self, position: usize, ty: &str, own: ShowDiff) -> bool {
        let is_passed = own == ShowDiff::Passed;
        if own >= ShowDiff::Computed || is_passed && self.is_set_in_data {
            return true;
        }
        let file = (&*self.code.files[position], self.code.text_at(position));
        self.setters.iter().any(|&(setter, text)| {
            let scope = scope_of_setting(text, ty);
            let may_assemble = is_fragment(ty)
                && ["concat", "Concat", "datacat"].iter().any(|it| text.contains(it));
            let may_pass = is_passed
                && (setter.place.path == file.0.place.path
                    || file.0.place.name.as_ref().is_some_and(|name| text.contains(name)));
            let may_be_by_title = scope == Some(Scope::Titles) || may_assemble;
            may_pass
                || scope == Some(Scope::All)
                || may_be_by_title && may_share_titles((setter, text), file)
        })
    }
}

/// The resources of a type that a statement changes.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Scope {
    /// An override.
    Titles,
    /// A resource default or a collector.
    All,
}

/// Whether two files may mean the same resource: one names the module of the other, or both have the same path.
fn may_share_titles(first: (&CodeFile, &str), second: (&CodeFile, &str)) -> bool {
    let knows = |(own, text): (&CodeFile, &str), other: &CodeFile| {
        other.place.module().is_none_or(|module| {
            own.place.module() == Some(module) || words(text).any(|it| module_of(it) == module)
        })
    };
    let mut paths = first.1.split(['\'', '"']).filter(|it| it.len() > 1 && it.starts_with('/'));
    knows(first, second.0) || knows(second, first.0) || paths.any(|it| second.1.contains(it))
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

/// Finds the widest statement that sets `show_diff` for a type from outside.
fn scope_of_setting(code: &str, ty: &str) -> Option<Scope> {
    let mut widest = None;
    for (at, _) in code.to_ascii_lowercase().match_indices(ty) {
        let after = &code[at + ty.len()..];
        let (scope, block) = if after.starts_with('[') {
            (Scope::Titles, after_brackets(after))
        } else {
            (Scope::All, after)
        };
        if code[at..].starts_with(char::is_uppercase) && starts_block_with_show_diff(block) {
            widest = widest.max(Some(scope));
        }
    }
    widest
}

/// Skips `["${facts['home']}/a"]`.
fn after_brackets(code: &str) -> &str {
    let mut depth = 0_usize;
    let end = code.find(|c| {
        depth = depth.saturating_add_signed(isize::from(c == '[') - isize::from(c == ']'));
        depth == 0
    });
    end.map_or("", |at| &code[at + 1..])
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

//! Tells from the text of a site whether something other than its own statement may turn off the diff of a resource.

use memchr::memmem::Finder;
use strata_puppet::follow::ShowDiff;

use super::unevaluated::starts_block_with_show_diff;
use crate::Site;
use crate::catalog::is_fragment;
use crate::code::CodeFile;

const SHOW_DIFF: &str = "show_diff";

pub(super) struct DiffSettings<'s> {
    /// The manifests that may set `show_diff` to something other than `true`, with their texts.
    setters: Vec<(&'s CodeFile, &'s str)>,
    is_set_in_data: bool,
}

impl<'s> DiffSettings<'s> {
    /// `texts` has those of all files of the code.
    pub(super) fn of(site: &'s Site, texts: &[&'s str]) -> Self {
        let is_set_in_data = site.hierarchy.files.iter().any(|it| turns_off(it.text.text()));
        let finder = Finder::new(SHOW_DIFF);
        let mut setters = Vec::new();
        for (file, text) in site.code.read().files.iter().zip(texts) {
            if finder.find(text.as_bytes()).is_some() && (is_set_in_data || turns_off(text)) {
                setters.push((&**file, *text));
            }
        }
        Self { setters, is_set_in_data }
    }

    /// Asks for a resource of a type in lower case, given what its statement in a file says.
    pub(super) fn may_be_off(&self, file: &CodeFile, ty: &str, own: ShowDiff) -> bool {
        let is_passed = own == ShowDiff::Passed;
        if own >= ShowDiff::Computed || is_passed && self.is_set_in_data {
            return true;
        }
        self.setters.iter().any(|(setter, text)| {
            let may_pass = setter.place.path == file.place.path
                || file.place.name.as_ref().is_some_and(|name| text.contains(name));
            let may_assemble = ["concat", "Concat", "datacat"].iter().any(|it| text.contains(it));
            is_passed && may_pass || is_fragment(ty) && may_assemble || sets_from_outside(text, ty)
        })
    }
}

/// Recognizes an attribute, a default of a parameter, and an entry of a hash or of the data.
fn turns_off(text: &str) -> bool {
    text.split(SHOW_DIFF).skip(1).any(|rest| {
        let rest = rest.trim_start_matches(['\'', '"']).trim_start();
        let value = rest.trim_start_matches(['=', '>', ':']);
        let is_on =
            ["true", "undef", "$show_diff"].iter().any(|it| value.trim_start().starts_with(it));
        value.len() < rest.len() && !is_on
    })
}

/// Whether code has `show_diff` in a resource default, a collector or an override for a type.
fn sets_from_outside(code: &str, ty: &str) -> bool {
    code.to_ascii_lowercase().match_indices(ty).any(|(at, _)| {
        let after = &code[at + ty.len()..];
        let after_titles = after.strip_prefix('[').and_then(|it| it.split_once(']'));
        code[at..].starts_with(char::is_uppercase)
            && starts_block_with_show_diff(after_titles.map_or(after, |(_, rest)| rest))
    })
}

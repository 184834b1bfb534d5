//! `JSON.parse`

use strata_codec::{Limits, json};
use strata_diagnostics::SourceMap;

use super::{MAX_DEPTH, PARSER_ERROR, max_depth, too_deep};
use crate::library::data::Import;
use crate::library::options::{options, unknown_option};
use crate::{Result, Value, Vm};

pub(super) struct Reader {
    max_depth: usize,
    allows_nan: bool,
}

impl Reader {
    pub(super) const fn strict() -> Self {
        Self { max_depth: MAX_DEPTH, allows_nan: false }
    }

    pub(super) const fn lenient() -> Self {
        Self { max_depth: usize::MAX, allows_nan: true }
    }

    pub(super) fn read(mut self, vm: &Vm<'_>, source: Value, given: Value) -> Result {
        let mut import = Import::default();
        for (name, value) in options(vm, given)? {
            match name {
                "symbolize_names" => import.symbolizes_names = vm.is_true(value)?,
                "freeze" => import.freezes = vm.is_true(value)?,
                "allow_nan" => self.allows_nan = vm.is_true(value)?,
                "max_nesting" => self.max_depth = max_depth(vm, value)?,
                "quirks_mode" | "symbolize_keys" => {}
                _ if vm.is_true(value)? => return Err(unknown_option(vm)),
                _ => {}
            }
        }
        let source = vm.text(source)?;
        vm.spend(20 + source.bytes().len() / 2)?;
        let refusal = || vm.unsupported("this form of JSON");
        let text = str::from_utf8(source.bytes()).map_err(|_| refusal())?;
        // Ruby refuses a byte order mark, and a last comment without a line feed.
        if text.starts_with('\u{feff}') {
            return Err(refusal());
        }
        let depth = self.max_depth.min(Limits::DEPTH as usize);
        let limits = Limits { depth: depth as u32, ..Limits::default() };
        let file = SourceMap::default().add_private("", text.into());
        let errors = match json::read(&file, json::Mode::Ruby, &limits) {
            Ok(document) if document.comments.all().is_empty() || !ends_in_comment(text) => {
                return import.value(vm, &document.value);
            }
            Ok(_) => return Err(refusal()),
            Err(errors) => errors,
        };
        Err(match errors.iter().next().map(|it| it.code) {
            Some("limit-depth") if depth == self.max_depth => too_deep(vm, depth + 1),
            Some("json-syntax") if !self.may_accept(text) => {
                vm.error_in_own_words(&PARSER_ERROR, "the string is not valid JSON")
            }
            _ => refusal(),
        })
    }

    /// Whether a text may have what only Ruby's parser accepts: half of a surrogate pair, or a number that is not finite.
    fn may_accept(&self, text: &str) -> bool {
        text.contains("\\u")
            || self.allows_nan && (text.contains("NaN") || text.contains("Infinity"))
    }
}

fn ends_in_comment(text: &str) -> bool {
    text.rsplit('\n').next().is_some_and(|line| line.contains("//"))
}

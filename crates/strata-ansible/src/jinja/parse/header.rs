//! The first line of a template file, as in `#jinja2: lstrip_blocks: True`.

use super::{HEADER, Syntax};

pub(super) const UNSUPPORTED: &str = "a `#jinja2:` line changes its syntax";

/// Returns the text after the line, and the syntax that it sets. A line with any other option stays.
pub(in crate::jinja) fn without_header(text: &str, outer: Syntax) -> (&str, Syntax) {
    split(text, outer).unwrap_or((text, outer))
}

fn split(text: &str, mut syntax: Syntax) -> Option<(&str, Syntax)> {
    let (options, rest) = text.strip_prefix(HEADER)?.split_once('\n')?;
    for option in options.split(',') {
        let (name, value) = option.split_once(':')?;
        let is_on = match value.trim() {
            "True" => true,
            "False" => false,
            _ => return None,
        };
        match name.trim() {
            "trim_blocks" => syntax.trim_blocks = is_on,
            "lstrip_blocks" => syntax.lstrip_blocks = is_on,
            _ => return None,
        }
    }
    Some((rest, syntax))
}

//! Gives a new value the tag of the one that it replaces, because `${Stage}` means nothing without its `!Sub`.

use std::ops::Range;

use strata_codec::Limits;
use strata_codec::yaml::{Flavor, read};
use strata_diagnostics::SourceFile;

use crate::select::apply::Refusal;
use crate::select::change::NewValue;
use crate::select::outline::{Form, Node, Outline};

/// A reader refuses a file in which one of these is on a scalar of another type.
const TYPE_TAGS: [&str; 4] = ["!!int", "!!float", "!!bool", "!!null"];

impl Outline {
    /// Adds the tag of `old` to a value that has none. Fails if the value is of another kind than the old one.
    pub(in crate::select) fn with_tag_of(
        &self,
        old: &Node,
        value: NewValue,
    ) -> Result<NewValue, Refusal> {
        if old.tag.is_none() || Self::has_own_tag(&value) {
            return Ok(value);
        }
        let unfit = || {
            let help = "write a tag before the value, or add `--raw` to remove the tag";
            Refusal("edit-type", "the tag of the old value does not fit the new one".into(), help)
        };
        let tag = &self.text()[self.property(old, '!').ok_or_else(unfit)?];
        let new = Self::yaml_value(&value)?;
        let separator = match (&old.form, &new.nodes[0].form) {
            (Form::Map(_), Form::Map(false)) | (Form::List(_), Form::List(false)) => '\n',
            (Form::Map(_), Form::Map(true))
            | (Form::List(_), Form::List(true))
            | (Form::Scalar(_), Form::Scalar(_)) => ' ',
            _ => return Err(unfit()),
        };
        let text = format!("{tag}{separator}{}", new.text());
        if TYPE_TAGS.contains(&tag) {
            let file = SourceFile::new("value", &*text);
            read(&file, Flavor::Strict, &Limits::default()).map_err(|_| unfit())?;
        }
        Ok(NewValue::source(text))
    }

    pub(in crate::select) fn has_own_tag(value: &NewValue) -> bool {
        Self::yaml_value(value).is_ok_and(|new| new.nodes[0].tag.is_some())
    }

    /// Finds the tag (`!`) or the anchor (`&`) of a node's value, also on a line below the key.
    pub(super) fn property(&self, node: &Node, sign: char) -> Option<Range<usize>> {
        let end =
            if node.value.is_empty() { self.line_end(node.head_end) } else { node.value.start };
        let mut at = node.head_end;
        for line in self.text().get(at..end)?.split_inclusive('\n') {
            let line_end = at + line.len();
            for piece in line.split_inclusive([' ', '\t']) {
                // In brackets, the comma after the previous element comes first.
                let word = piece.trim_start_matches(',');
                at += piece.len();
                if word.starts_with('#') {
                    break;
                }
                if word.starts_with(sign) {
                    let start = at - word.len();
                    return Some(start..start + word.trim_end().len());
                }
            }
            at = line_end;
        }
        None
    }
}

/// Whether a tag makes any scalar a string.
pub(in crate::select) fn is_string_tag(tag: &str) -> bool {
    matches!(tag, "!!str" | "tag:yaml.org,2002:str" | "!unsafe")
}

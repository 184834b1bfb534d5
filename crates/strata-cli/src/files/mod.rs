//! What `fmt`, `edit` and `query` share: many files of HCL, YAML or JSON.

mod condition;
mod language;
mod outlines;
mod search;
mod write;

pub(crate) use condition::{Condition, Trial, describe};
pub(crate) use language::{has_hcl_extension, is_code, is_other_language};
pub(crate) use outlines::{FileOptions, outline, templates_note};
pub(crate) use search::{Search, find};
pub(crate) use write::{Draft, replace_all};

//! The properties of a `block`, which is the part of a file between two comments.

use regex::Regex;

use super::Desired;
use super::line::{Editor, Part, anchors, single_line, single_line_or};
use crate::properties::Properties;

#[derive(Clone)]
pub(crate) struct Block {
    /// The comments before and after its lines.
    pub(crate) markers: [String; 2],
    pub(crate) lines: Vec<String>,
    pub(crate) after: Option<Regex>,
    pub(crate) before: Option<Regex>,
}

pub(super) fn read(p: &mut Properties<'_>) -> Box<dyn Desired> {
    p.instead_of("block", "write `content`");
    p.require("marker");
    let name = single_line(p, "marker").unwrap_or_default();
    if p.has("marker") && name.trim().is_empty() {
        p.invalid(
            "marker",
            "`marker` is empty",
            "give the block a name, such as \"cluster hosts\"",
        );
    }
    if name.contains("{mark}") {
        p.invalid(
            "marker",
            "`marker` has `{mark}`",
            "give only the name; Strata adds `# BEGIN` and `# END`",
        );
    }
    let start = single_line_or(p, "comment", "#");
    let end = single_line(p, "comment_end").unwrap_or_default();
    let markers = ["BEGIN", "END"]
        .map(|word| format!("{start} {word} {} {end}", name.trim()).trim().to_owned());
    let content = p.text("content");
    let lines = content.iter().flat_map(|it| it.reveal().lines());
    let lines: Vec<_> = lines.map(|it| it.trim_end_matches('\r').to_owned()).collect();
    if lines.iter().any(|line| markers.iter().any(|marker| marker == line.trim())) {
        p.invalid(
            "content",
            "`content` has a marker of the block",
            "leave the markers out; Strata adds them",
        );
    }
    let [after, before] = anchors(p);
    let editor = Editor::read(
        p,
        Part::Block(Block { markers, lines, after, before }),
        &["marker", "content"],
    );
    if editor.is_present {
        p.require("content");
    }
    Box::new(editor)
}

//! `--blame`: a value as YAML, with the location of each line as a comment.

use std::fmt::Write as _;
use std::io;

use strata_diagnostics::SourceMap;
use strata_site::Location;
use strata_value::{Origin, Value};

use super::brief::{aligned, painted};
use crate::global::Global;
use crate::report::one_line;

/// The value must have no marks.
pub(crate) fn text(value: &Value, sources: &SourceMap, global: Global) -> String {
    of_lines(&strata_codec::yaml::write_value_lines(value), sources, global)
}

pub(super) fn of_lines(lines: &[(String, Origin)], sources: &SourceMap, global: Global) -> String {
    let comment = |origin: &Origin| {
        let location = Location::at(origin.address()?, sources)?;
        Some(one_line(&format!("# {location}")))
    };
    let comments: Vec<_> = lines.iter().map(|(_, origin)| comment(origin)).collect();
    // Only the lines with a comment decide its column.
    let located = lines.iter().zip(&comments);
    let located = located.filter_map(|((line, _), comment)| Some([line.clone(), comment.clone()?]));
    let mut located = aligned(located.collect()).into_iter();

    let color = global.colors(&io::stdout());
    let mut text = String::new();
    for ((line, _), comment) in lines.iter().zip(&comments) {
        let _ = match comment.as_ref().and_then(|_| located.next()) {
            Some([line, comment]) => writeln!(text, "{line}  {}", painted(&comment, "2", color)),
            None => writeln!(text, "{line}"),
        };
    }
    text
}

//! The lines of a file for people, each with its origins if they are wanted.
//!
//! ```text
//!     ┌ site/profile/templates/site.conf.erb
//!   1 │ server {
//!   2 │   listen 443;  ← profile::web::port, data/roles/web.yaml:2
//! ```

use std::fmt::Write as _;

use strata_kind_puppet::catalog::{ExplainedLine, visible_line};

use super::text::phrases;
use crate::output::brief::painted;
use crate::report::one_line;

const MAX_REASONS: usize = 2;

/// A longer line does not push the reasons of the others to the right.
const MAX_ALIGNED: usize = 40;

pub(super) struct Listing {
    pub is_verbose: bool,
    pub color: bool,
}

impl Listing {
    pub(super) fn plain<'l>(
        &self,
        lines: impl Iterator<Item = &'l String>,
        indent: &str,
    ) -> String {
        let mut out = String::new();
        for line in lines {
            let line = format!("{indent}{} {}", self.faint("│"), visible_line(line));
            let _ = writeln!(out, "{}", line.trim_end());
        }
        out
    }

    pub(super) fn explained(&self, lines: &[ExplainedLine], indent: &str) -> String {
        let mut out = String::new();
        let mut rows = Vec::new();
        for (at, line) in lines.iter().enumerate() {
            let text = visible_line(&line.text).replace('\t', "    ");
            rows.push((line, text, self.reasons(line, lines[..at].last())));
        }
        let widths = rows
            .iter()
            .filter(|(.., reasons)| !reasons.is_empty())
            .map(|(_, text, _)| text.chars().count());
        let width = widths.filter(|it| *it <= MAX_ALIGNED).max().unwrap_or(0);
        let mut file = None;
        for (line, text, reasons) in rows {
            let mut number = String::new();
            if let Some(location) = &line.location {
                number = location.line.to_string();
                if file.replace(&location.file) != Some(&location.file) {
                    let _ = writeln!(
                        out,
                        "{indent}{}",
                        self.faint(&format!("    ┌ {}", location.file))
                    );
                }
            }
            let margin = self.faint(&format!("{number:>3} │"));
            let line =
                format!("{indent}{margin} {text:width$}  {}", painted(&reasons, "36", self.color));
            let _ = writeln!(out, "{}", line.trim_end());
        }
        out
    }

    fn reasons(&self, line: &ExplainedLine, above: Option<&ExplainedLine>) -> String {
        let text = if self.is_verbose {
            phrases(line.reasons.iter(), usize::MAX)
        } else {
            phrases(line.main_reasons(above).into_iter(), MAX_REASONS)
        };
        if text.is_empty() { text } else { format!("← {}", one_line(&text)) }
    }

    pub(super) fn faint(&self, text: &str) -> String {
        painted(&one_line(text), "2", self.color)
    }
}

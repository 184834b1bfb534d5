//! Writes the text form of a diff: the headline, each block under its heading, and the closing notes.

use std::io::{self, Write};

use strata_site::diff::layout::{Block, Layout};

use super::lines;
use crate::global::Global;
use crate::output::brief::{BOLD, Brief, painted, width};
use crate::output::host_names::HostNames;
use crate::terminal;

pub(super) fn write(
    layout: &Layout,
    last_lines: &[String],
    brief: Brief<'_>,
    global: Global,
    out: &mut dyn Write,
) -> io::Result<()> {
    let color = global.colors(&io::stdout());
    writeln!(out, "{}", painted(&layout.headline, BOLD, color))?;
    let mut names = HostNames::new(brief);
    if !layout.hosts.is_empty() && !brief.is_verbose {
        writeln!(out, "  {}", names.list(&layout.hosts, width().saturating_sub(2)))?;
    }
    if !layout.blocks.is_empty() {
        writeln!(out)?;
    }
    for block in &layout.blocks {
        if !block.title.is_empty() {
            let heading = heading(block, &mut names, color);
            writeln!(out, "{}", terminal::wrapped(heading.trim_end(), brief.at_most(width())))?;
        }
        for line in lines::for_terminal(block, color) {
            writeln!(out, "{line}")?;
        }
    }
    if !last_lines.is_empty() {
        writeln!(out, "\n{}", last_lines.join("\n"))?;
    }
    Ok(())
}

fn heading(block: &Block, names: &mut HostNames<'_>, color: bool) -> String {
    let title = painted(&block.title, BOLD, color);
    // A title with a colon goes on as a sentence.
    let gap = if block.title.ends_with(':') { " " } else { "  " };
    format!("{title}{gap}{}", lines::subject(block, names))
}

//! Renders the page of a message code for a terminal.

use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};

use super::wrap::push_wrapped;
use crate::output::brief::{BOLD, CYAN, painted};

/// Longer lines of prose are hard to read.
const MAX_COLUMNS: usize = 100;

pub(crate) fn render(markdown: &str, columns: usize, color: bool) -> String {
    let mut page = Page { columns: columns.min(MAX_COLUMNS), color, ..Page::default() };
    for event in Parser::new_ext(markdown, Options::ENABLE_TABLES) {
        page.add(event);
    }
    page.text.trim_end().to_owned() + "\n"
}

#[derive(Default)]
struct Page {
    text: String,
    /// The current paragraph, item or row.
    line: String,
    style: &'static str,
    is_in_code: bool,
    /// The page of the manual that the current link leads to.
    target: String,
    columns: usize,
    color: bool,
}

impl Page {
    fn add(&mut self, event: Event<'_>) {
        match event {
            Event::Text(code) if self.is_in_code => {
                for line in code.lines() {
                    self.text.extend(["    ", &painted(line, CYAN, self.color), "\n"]);
                }
            }
            Event::Text(text) | Event::InlineHtml(text) | Event::Html(text) => {
                self.line += &painted(&text, self.style, self.color);
            }
            Event::Code(code) if self.color => self.line += &painted(&code, CYAN, true),
            Event::Code(code) => self.line.extend(["`", &code, "`"]),
            Event::SoftBreak | Event::HardBreak => self.line.push(' '),
            Event::Start(Tag::Heading { .. } | Tag::Strong | Tag::TableHead) => self.style = BOLD,
            Event::Start(Tag::CodeBlock(_)) => self.is_in_code = true,
            Event::Start(Tag::Item) => {
                self.end_line(2);
                self.line.push_str("• ");
            }
            Event::Start(Tag::Link { dest_url, .. }) => self.target = target(&dest_url),
            Event::End(end) => self.end(end),
            _ => {}
        }
    }

    fn end(&mut self, tag: TagEnd) {
        match tag {
            TagEnd::Link => self.line += &std::mem::take(&mut self.target),
            TagEnd::Strong => self.style = "",
            TagEnd::TableCell => self.line.push_str("  "),
            TagEnd::Item | TagEnd::TableHead | TagEnd::TableRow => self.end_line(2),
            TagEnd::Heading(_)
            | TagEnd::Paragraph
            | TagEnd::List(_)
            | TagEnd::Table
            | TagEnd::CodeBlock => {
                self.is_in_code = false;
                self.end_line(0);
                self.text.push('\n');
            }
            _ => {}
        }
    }

    fn end_line(&mut self, indent: usize) {
        self.style = "";
        let line = std::mem::take(&mut self.line);
        if !line.is_empty() {
            push_wrapped(&mut self.text, line.trim_end(), self.columns, indent);
            self.text.push('\n');
        }
    }
}

/// Turns `../diff.md#options` into ` (docs/diff.md)`. A link to another code needs no target.
fn target(link: &str) -> String {
    match link.strip_prefix("../") {
        Some(page) if page.starts_with("../") => format!(" ({})", without_anchor(&page[3..])),
        Some(page) => format!(" (docs/{})", without_anchor(page)),
        None if link.contains("://") => format!(" ({link})"),
        None => String::new(),
    }
}

fn without_anchor(page: &str) -> &str {
    page.split('#').next().unwrap_or(page)
}

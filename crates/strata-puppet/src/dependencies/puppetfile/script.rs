//! Parses a Puppetfile, also a damaged one.
//!
//! Ruby refuses a whole file for one error, but the other modules are still of use. So Strata blanks the cause of
//! the first error, and parses again. If the cause is a slip such as a stray comma, the statement gets a [`PuppetfileFlaw`].
//! Otherwise the whole statement goes, and is listed as [`Damaged`]. All offsets stay as they are.

use std::ops::Range;
use std::sync::Arc;

use strata_ruby::syntax::{self, Code, Form, Kind, Node, OTHER_ENCODING, ParseError, Span};

use crate::dependencies::PuppetfileFlaw;

/// After parsing so much again, Strata takes all remaining lines as damaged.
const MOST_REPARSED_BYTES: usize = 2 << 20;

/// Ruby reads no further than one of these.
const END_OF_FILE: [char; 3] = ['\0', '\x04', '\x1a'];

pub(super) struct Script {
    /// The file, with spaces for comments and for the causes of errors.
    text: String,
    line_breaks: Vec<usize>,
    code: Option<Arc<Code>>,
    /// In the order of the file.
    pub damaged: Vec<Damaged>,
    pub flaws: Vec<PuppetfileFlaw>,
}

/// A statement that does not parse.
pub(super) struct Damaged {
    pub line: usize,
    pub text: String,
}

impl Script {
    pub(super) fn parse(text: &str) -> Self {
        let mut flaws = Vec::new();
        let text = without_control_characters(text, &mut flaws);
        let line_breaks = text.match_indices('\n').map(|it| it.0).collect();
        let mut script =
            Self { text: text.clone(), line_breaks, code: None, damaged: Vec::new(), flaws };
        for comment in syntax::comments(&text) {
            script.blank(comment.start as usize..comment.end as usize);
        }

        let parsed = syntax::parse(&text, Form::Ruby);
        match parsed.as_ref().map(|it| &it.body.kind) {
            Ok(Kind::Unsupported { construct: OTHER_ENCODING, .. })
            | Err(ParseError::Unsupported(OTHER_ENCODING)) => {
                let comment = text.lines().find(|it| it.to_ascii_lowercase().contains("coding"));
                script.flaws.push(PuppetfileFlaw::new(1, "a comment sets the encoding", comment));
                script.recover();
            }
            Ok(_) => script.code = parsed.ok(),
            Err(ParseError::Syntax { message, span }) => {
                script.recover();
                // The error was in a comment, as with `=begin` without `=end`.
                if script.flaws.is_empty() && script.damaged.is_empty() {
                    script.flaws.push(PuppetfileFlaw::new(
                        script.line(span.start as usize),
                        message,
                        "",
                    ));
                }
            }
            Err(_) => script.recover(),
        }
        script.damaged.sort_by_key(|it| it.line);
        script
    }

    pub(super) fn statements(&self) -> &[Node] {
        let Some(code) = &self.code else { return &[] };
        match &code.body.kind {
            Kind::Nil => &[],
            Kind::Sequence(nodes) => nodes,
            _ => std::slice::from_ref(&code.body),
        }
    }

    pub(super) fn line(&self, offset: usize) -> usize {
        self.line_breaks.partition_point(|it| *it < offset) + 1
    }

    pub(super) fn source(&self, span: Span) -> &str {
        self.text.get(span.start as usize..span.end as usize).unwrap_or_default()
    }

    /// Is equal for two nodes that differ only in their layout.
    pub(super) fn identity(&self, node: &Node) -> String {
        // Spaces and quotes matter where they change a literal or the shape of the tree.
        let mut shape = Vec::new();
        for inner in node.descendants() {
            let content = match &inner.kind {
                Kind::String { text, .. } => text,
                Kind::Symbol(name) => name.as_str().unwrap_or_default(),
                // It is in the body of a heredoc.
                _ if inner.span.end > node.span.end => self.source(inner.span),
                _ => "",
            };
            shape.push((std::mem::discriminant(&inner.kind), inner.children().len(), content));
        }
        format!("{} {shape:?}", without_layout(self.source(node.span)))
    }

    fn recover(&mut self) {
        for _ in 0..=MOST_REPARSED_BYTES / self.text.len().max(1024) {
            match syntax::parse(&self.text, Form::Ruby) {
                Ok(code) => {
                    self.code = Some(code);
                    return;
                }
                Err(ParseError::Syntax { span, .. } | ParseError::TooDeep(span)) => {
                    let Some(statement) = self.statement_around(span.start as usize) else { break };
                    self.remove_cause(statement);
                }
                Err(ParseError::Unsupported(_)) => break,
            }
        }
        for (at, line) in self.text.lines().map(str::trim).enumerate() {
            if !line.is_empty() {
                self.damaged.push(Damaged { line: at + 1, text: line.to_owned() });
            }
        }
    }

    /// Finds the line of an error, and the lines that commas join with it.
    fn statement_around(&self, offset: usize) -> Option<Range<usize>> {
        let text = &self.text;
        let line_end = |at| self.line_breaks.get(self.line(at) - 1).copied().unwrap_or(text.len());
        let line_start = |at: usize| text[..at].rfind('\n').map_or(0, |it| it + 1);
        let code_end = |at: usize| text[..at].trim_ascii_end().len();
        let code_start = |at: usize| text.len() - text[at..].trim_ascii_start().len();
        let goes_on = |at| [",", "=>", ":"].iter().any(|it| text[..code_end(at)].ends_with(it));

        let mut end = code_end(line_end(offset));
        let mut start = line_start(end);
        while goes_on(start) {
            start = line_start(code_end(start));
        }
        while goes_on(end) && !ends_statement(&text[end..]) {
            end = line_end(code_start(end));
        }
        (start < end).then(|| code_start(start)..end)
    }

    fn remove_cause(&mut self, statement: Range<usize>) {
        let line = self.line(statement.start);
        let text = self.text[statement.clone()].to_owned();
        if let Some((at, reason)) = stray_comma(&text) {
            self.flaws.push(PuppetfileFlaw::new(line, reason, without_layout(&text[..at])));
            self.blank(statement.start + at..statement.start + at + 1);
        } else if let Some((head, _)) = text.split_once('(')
            && head != "mod"
            && head.trim_ascii_end() == "mod"
        {
            self.flaws.push(PuppetfileFlaw::new(line, "space before `(`", without_layout(&text)));
            let repaired = head.replace("mod", "mod(");
            self.text.replace_range(statement.start..=statement.start + head.len(), &repaired);
        } else {
            self.damaged.push(Damaged { line, text });
            self.blank(statement);
        }
    }

    fn blank(&mut self, range: Range<usize>) {
        let Some(old) = self.text.get(range.clone()) else { return };
        let new: String = old.bytes().map(|it| if it == b'\n' { '\n' } else { ' ' }).collect();
        self.text.replace_range(range, &new);
    }
}

fn without_control_characters(text: &str, flaws: &mut Vec<PuppetfileFlaw>) -> String {
    let text = text.replace("\r\n", "\n");
    if let Some(at) = text.lines().position(|line| line.trim_end().contains('\r')) {
        flaws.push(PuppetfileFlaw::new(
            at + 1,
            "a carriage return alone does not end a line",
            &text,
        ));
    }
    if let Some(at) = text.lines().position(|line| line.contains(END_OF_FILE)) {
        flaws.push(PuppetfileFlaw::new(at + 1, "a control character may end the file", &text));
    }
    text.replace('\r', "\n").replace(END_OF_FILE, " ")
}

fn stray_comma(statement: &str) -> Option<(usize, &'static str)> {
    for (at, _) in statement.match_indices(',') {
        if ends_statement(&statement[at + 1..]) {
            return Some((at, "trailing comma"));
        }
        if statement[..at].trim_ascii_end().ends_with([',', '{']) {
            return Some((at, "stray comma"));
        }
    }
    None
}

/// Whether a text cannot go on with a list of arguments.
fn ends_statement(rest: &str) -> bool {
    let rest = rest.trim_ascii_start();
    rest.is_empty()
        || matches!(first_word(rest), "mod" | "moduledir" | "forge" | "else" | "elsif" | "end")
}

pub(super) fn first_word(text: &str) -> &str {
    let is_in_word = |it: char| it.is_ascii_alphanumeric() || "_@$:".contains(it);
    text.split(|it| !is_in_word(it)).next().unwrap_or_default()
}

pub(super) fn without_layout(code: &str) -> String {
    code.replace([' ', '\t', '\n', ';'], "").replace('"', "'")
}

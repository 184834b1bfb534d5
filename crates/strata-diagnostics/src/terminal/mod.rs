//! The terminal format, in the style of rustc.

mod excerpt;

use std::borrow::Cow;
use std::ops::Range;
use std::sync::Arc;

use annotate_snippets::{
    AnnotationKind, Group, Level, Message, Origin, Patch, Renderer, Snippet, Title,
};

use crate::{Diagnostic, Fix, Severity, SourceFile, SourceMap};
use excerpt::{Excerpt, LineLabel, PLACEHOLDER, WIDTH, excerpts};

const MAX_LABELS: usize = 20;

/// A fix that changes or adds more lines than this shows only its title.
const MAX_FIX_LINES: usize = 20;

/// The choices for [`Diagnostic::for_terminal`].
#[derive(Clone, Copy, Debug, Default)]
pub struct Look {
    /// Whether to use escape codes.
    pub color: bool,
    /// The columns that an excerpt must fit into.
    pub width: Option<usize>,
    /// Whether the caller knows that the quoted lines have no secret. A private file is still not quoted.
    pub shows_values: bool,
}

impl Diagnostic {
    /// Renders it with its excerpts. The text may lack its last newline.
    pub fn for_terminal(&self, sources: &SourceMap, look: Look) -> String {
        render(self, sources, look)
    }
}

fn render(diagnostic: &Diagnostic, sources: &SourceMap, look: Look) -> String {
    let locations = locations(diagnostic, sources, look.shows_values);
    let primary_file = locations.first().map(|location| Arc::clone(&location.file));
    let (hidden, shown): (Vec<_>, Vec<_>) = locations
        .into_iter()
        .partition(|location| diagnostic.hide_source || location.file.is_private());
    let hidden_first = hidden.first().is_some_and(|location| location.primary);
    let shown = excerpts(shown);
    let patched = match &diagnostic.fix {
        Some(fix) if !diagnostic.hide_source => Patched::of(fix, sources),
        _ => None,
    };
    let mut headers = Headers::default();

    let mut main = Group::with_title(title(diagnostic));
    if hidden_first {
        main = with_hidden(main, &hidden);
    }
    for excerpt in &shown {
        main = main.element(snippet(excerpt, &mut headers));
    }
    if !hidden_first {
        main = with_hidden(main, &hidden);
    }
    main = main.elements(footers(diagnostic));
    let mut report = Vec::new();
    match (&diagnostic.fix, &patched) {
        (Some(fix), Some(patched)) => {
            let elsewhere =
                primary_file.as_ref().is_none_or(|file| !Arc::ptr_eq(file, &patched.file));
            let header = elsewhere.then(|| headers.add(patched.file.name(), patched.location));
            let title = Level::HELP.secondary_title(visible(&fix.title));
            report.extend([main, title.element(patched.snippet().path(header))]);
        }
        (Some(fix), None) => report.push(main.element(Level::HELP.message(visible(&fix.title)))),
        (None, _) => report.push(main),
    }
    let renderer = if look.color { Renderer::styled() } else { Renderer::plain() };
    let width = look.width.unwrap_or(WIDTH + WIDTH / 2);
    let text = headers.substitute(&renderer.term_width(width).render(&report));
    if primary_file.is_none() { without_gutter(&text) } else { text }
}

/// Adds the locations whose source lines must stay hidden.
fn with_hidden<'a>(mut group: Group<'a>, hidden: &'a [LineLabel<'_>]) -> Group<'a> {
    for location in hidden {
        group = group.element(origin(location));
        if !location.message.is_empty() {
            group = group.element(Level::NOTE.message(visible(location.message)));
        }
    }
    group
}

/// Removes the empty gutter that the renderer prints below a title even when no source follows.
fn without_gutter(text: &str) -> String {
    let is_gutter = |line: &&str| {
        let mut bare = String::new();
        let mut in_escape = false;
        for c in line.chars() {
            match c {
                '\x1b' => in_escape = true,
                'm' if in_escape => in_escape = false,
                c if !in_escape => bare.push(c),
                _ => {}
            }
        }
        bare.trim() == "|"
    };
    text.lines().filter(|line| !is_gutter(line)).collect::<Vec<_>>().join("\n")
}

fn footers(diagnostic: &Diagnostic) -> Vec<Message<'_>> {
    let mut footers = Vec::new();
    let more = (diagnostic.labels.len() + 1).saturating_sub(MAX_LABELS);
    if more > 0 {
        footers.push(Level::NOTE.message(format!("and {more} more locations")));
    }
    if let Some(path) = &diagnostic.path {
        footers.push(Level::NOTE.message(visible(&format!("at `{path}`")).into_owned()));
    }
    footers.extend(diagnostic.notes.iter().map(|note| Level::NOTE.message(visible(note))));
    footers.extend(diagnostic.hint.iter().map(|hint| Level::HELP.message(visible(hint))));
    footers
}

/// The `file:line:column` headers above excerpts.
///
/// The renderer would count columns in characters, and within the cropped lines. It receives a
/// placeholder for each file name instead, which is replaced after rendering.
#[derive(Default)]
struct Headers(Vec<String>);

impl Headers {
    /// Records a header and returns its placeholder.
    fn add(&mut self, file: &str, (line, column): (usize, usize)) -> String {
        self.0.push(format!("{}:{line}:{column}", visible(file).replace('\n', " ")));
        format!("{PLACEHOLDER}{}", self.0.len())
    }

    /// Replaces each placeholder, along with the line and column that the renderer appended to it.
    fn substitute(&self, rendered: &str) -> String {
        let mut parts = rendered.split(PLACEHOLDER);
        let mut text = parts.next().unwrap_or_default().to_owned();
        // The renderer preserves the order of excerpts.
        for (header, part) in self.0.iter().zip(parts) {
            text.push_str(header);
            text.push_str(part.trim_start_matches(|c: char| c == ':' || c.is_ascii_digit()));
        }
        text
    }
}

/// Replaces characters that could control a terminal, except newlines.
fn visible(text: &str) -> Cow<'_, str> {
    let is_control = |c: char| match c {
        '\n' => false,
        PLACEHOLDER => true,
        c => c.is_control() || crate::is_invisible(c),
    };
    if !text.contains(is_control) {
        return Cow::Borrowed(text);
    }
    Cow::Owned(text.replace('\t', "    ").replace(is_control, "\u{fffd}"))
}

fn title(diagnostic: &Diagnostic) -> Title<'_> {
    let level = match diagnostic.severity {
        Severity::Error => Level::ERROR,
        Severity::Warning => Level::WARNING,
        Severity::Note => Level::NOTE,
    };
    level.primary_title(visible(&diagnostic.message)).id(diagnostic.code)
}

fn locations<'d>(
    diagnostic: &'d Diagnostic,
    sources: &SourceMap,
    shows_values: bool,
) -> Vec<LineLabel<'d>> {
    let primary = diagnostic.primary.iter().map(|label| (label, true));
    let others = diagnostic.labels.iter().map(|label| (label, false));
    primary
        .chain(others)
        .take(MAX_LABELS)
        .filter_map(|(label, primary)| LineLabel::of(label, primary, sources, shows_values))
        .collect()
}

fn origin<'a>(location: &LineLabel<'a>) -> Origin<'a> {
    Origin::path(visible(location.file.name()).replace('\n', " "))
        .line(location.line)
        .char_column(location.column)
}

fn snippet<'a>(
    excerpt: &'a Excerpt<'_>,
    headers: &mut Headers,
) -> Snippet<'a, annotate_snippets::Annotation<'a>> {
    let mut snippet = Snippet::source(excerpt.text.as_str()).line_start(excerpt.first_line);
    for (range, location) in &excerpt.locations {
        let kind = if location.primary { AnnotationKind::Primary } else { AnnotationKind::Context };
        let label = (!location.message.is_empty()).then(|| visible(location.message));
        snippet = snippet.annotation(kind.span(range.clone()).label(label));
    }
    let first = excerpt.locations.first();
    snippet.path(first.map(|(_, at)| headers.add(at.file.name(), (at.line, at.column))))
}

/// The lines that a fix changes, with its edits.
struct Patched<'d> {
    file: Arc<SourceFile>,
    /// Line and column of the first edit.
    location: (usize, usize),
    first_line: usize,
    text: String,
    edits: Vec<(Range<usize>, &'d str)>,
}

impl<'d> Patched<'d> {
    /// Returns `None` unless the fix fits in a few lines of one file.
    fn of(fix: &'d Fix, sources: &SourceMap) -> Option<Self> {
        let mut edits = Vec::with_capacity(fix.edits.len());
        let mut file: Option<Arc<SourceFile>> = None;
        for edit in &fix.edits {
            let (of, range) = sources.resolve(edit.span)?;
            if file.as_ref().is_some_and(|file| !Arc::ptr_eq(file, &of)) {
                return None;
            }
            file = Some(of);
            edits.push((range, edit.text.as_str()));
        }
        let file = file.filter(|file| !file.hides_values())?;
        edits.sort_by_key(|(range, _)| (range.start, range.end));
        let overlap = edits.windows(2).any(|pair| pair[0].0.end > pair[1].0.start);
        let location = file.line_column(edits.first()?.0.start as u32);
        let first_line = location.0;
        let last_line = file.line_column(edits.last()?.0.end as u32).0;
        let added: usize = edits.iter().map(|(_, text)| text.lines().count()).sum();
        let start = file.line_start(first_line)?;
        let end = file.line_start(last_line)? + file.line(last_line)?.len();
        let text = file.text().get(start..end)?.to_owned();
        let too_wide = |text: &str| text.lines().any(|line| line.len() > WIDTH);
        // Replacing control characters would misrepresent the fix.
        let has_controls =
            |text: &str| visible(&text.replace('\t', " ")) != text.replace('\t', " ");
        if overlap
            || last_line - first_line + added > MAX_FIX_LINES
            || too_wide(&text)
            || has_controls(&text)
            || edits
                .iter()
                .any(|(range, text)| range.end > end || too_wide(text) || has_controls(text))
        {
            return None;
        }
        let edits =
            edits.into_iter().map(|(range, text)| (range.start - start..range.end - start, text));
        Some(Self { file, location, first_line, edits: edits.collect(), text })
    }

    fn snippet(&self) -> Snippet<'_, Patch<'_>> {
        let patches = self.edits.iter().map(|(range, text)| Patch::new(range.clone(), *text));
        Snippet::source(self.text.as_str()).line_start(self.first_line).patches(patches)
    }
}

//! Prints the result of `strata diff` and `strata bundle diff`.

mod hosts;
mod json;
mod lines;
mod markdown;
mod notes;

use std::io::{self, Write};

use clap::ValueEnum;
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_site::diff::layout::{Extent, Layout, LayoutOptions};
use strata_site::diff::outline::Note;
use strata_site::diff::{Diff, Verdict};
use strata_site::secrets::Audience;
use strata_workspace::SiteDiff;

use crate::global::Global;
use crate::output::brief::{Brief, count, painted, width};
use crate::report::{Failure, Report, Status, one_line};
use crate::terminal::{self, Lines};
use notes::Closing;

/// GitHub takes 65,536 characters in a comment. The rest is for the text around the diff.
const DEFAULT_LIMIT: usize = 60_000;

/// A longer diff of resources is cut.
const MAX_LINES: usize = 50;

#[derive(clap::Args, Clone, Copy, Debug)]
pub(crate) struct FormatOptions {
    /// Output format
    #[arg(long, value_enum, default_value_t = Format::Text)]
    format: Format,
    /// Show only the keys that change, and for how many hosts
    #[arg(long)]
    stat: bool,
    /// With `--format markdown`: the most characters to print [default: 60000]
    #[arg(long, value_name = "CHARACTERS")]
    limit: Option<usize>,
    /// Whether JSON has the changes of resources under `groups` and `keys` too, for the scripts of an earlier release.
    #[arg(skip)]
    pub(crate) repeats_resources: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Format {
    /// Each change once, under the hosts that it reaches
    Text,
    /// A comment for a pull request
    #[value(alias = "md")]
    Markdown,
    /// One object, with all hosts and whole values
    Json,
}

pub(crate) struct Changes<'a> {
    /// `None` for bundles.
    pub(crate) site: Option<&'a SiteDiff>,
    /// The number of further sites that are clear, and so not shown.
    pub(crate) clear_sites: usize,
    pub(crate) diff: &'a Diff,
    pub(crate) names: &'a [&'a str],
    pub(crate) layout: LayoutOptions<'a>,
    /// What the command has to say besides the notes of the diff.
    pub(crate) notes: &'a [Diagnostic],
    /// The messages from reading the inputs. They are never part of a comment.
    pub(crate) warnings: &'a [strata_diagnostics::Report],
}

impl FormatOptions {
    pub(crate) const fn audience(self) -> Audience {
        match self.format {
            // Even `--stat` has the titles of resources.
            Format::Markdown => Audience::Published,
            Format::Text | Format::Json => Audience::Private,
        }
    }

    pub(crate) fn is_json(self) -> bool {
        self.format == Format::Json
    }

    /// Returns the options for one of several diffs that share a comment, with an empty line between them.
    fn shared_by(self, diffs: usize) -> Self {
        Self {
            limit: Some(self.limit.unwrap_or(DEFAULT_LIMIT).saturating_sub(diffs - 1) / diffs),
            ..self
        }
    }

    pub(crate) fn check(self) -> Result<(), Diagnostics> {
        if self.limit.is_some() && self.format != Format::Markdown {
            let error = Diagnostic::error("usage", "`--limit` requires `--format markdown`");
            return Err(error
                .hint("add `--format markdown`, or shorten the output with `--stat`")
                .into());
        }
        Ok(())
    }
}

/// Prints the diffs of one or more sites. People see a further site unless it is clear, and JSON has it as a field.
pub(crate) fn print_sites(
    sites: &[SiteDiff],
    is_between: bool,
    options: FormatOptions,
    global: Global,
    report: &Report,
) -> Result<Status, Failure> {
    let names: Vec<Vec<_>> =
        sites.iter().map(|it| it.names.iter().map(String::as_str).collect()).collect();
    let mut all: Vec<_> =
        sites.iter().zip(&names).map(|(it, names)| Changes::of(it, names, is_between)).collect();
    let [first, further @ ..] = &mut all[..] else { return Ok(Status::Success) };
    first.clear_sites = further.iter().filter(|site| site.status() == Status::Success).count();
    let (first, further) = (&*first, &*further);
    let mut status = Status::Success;
    if options.is_json() {
        for changes in further {
            for note in changes.diff.notes() {
                report.show(&note.into(), &strata_diagnostics::SourceMap::default());
            }
            status = status.joined(changes.status());
        }
        return Ok(status.joined(first.print_with(further, options, global, report)?));
    }

    let mut shown = vec![first];
    shown.extend(further.iter().filter(|it| it.status() != Status::Success));
    // "No host changes" must not be the first line.
    shown.sort_by_key(|it| (it.status() != Status::Found, it.status() == Status::Success));
    for (at, changes) in shown.iter().enumerate() {
        if at > 0 {
            writeln!(io::stdout().lock())?;
        }
        status = status.joined(changes.print(options.shared_by(shown.len()), global, report)?);
    }
    Ok(status)
}

impl<'a> Changes<'a> {
    fn of(site: &'a SiteDiff, names: &'a [&'a str], is_between: bool) -> Self {
        let SiteDiff { diff, notes, warnings, .. } = site;
        let mut layout = LayoutOptions::of_kind(site.about);
        layout.pair = site.pair.as_ref().map(|names| names.each_ref().map(String::as_str));
        layout.are_peers = is_between && site.pair.is_some();
        if layout.are_peers {
            layout.facts = site.fleets.first().map(|fleet| (&**fleet, [0, 1]));
        }
        Self { site: Some(site), clear_sites: 0, diff, names, layout, notes, warnings }
    }

    pub(crate) fn print(
        &self,
        options: FormatOptions,
        global: Global,
        report: &Report,
    ) -> Result<Status, Failure> {
        self.print_with(&[], options, global, report)
    }

    fn status(&self) -> Status {
        match self.diff.verdict() {
            Verdict::Clear => Status::Success,
            Verdict::Incomplete => Status::Operational,
            _ => Status::Found,
        }
    }

    fn print_with(
        &self,
        further: &[Self],
        options: FormatOptions,
        global: Global,
        report: &Report,
    ) -> Result<Status, Failure> {
        let mut notes: Vec<_> = self.notes.iter().cloned().map(Note::from).collect();
        if options.is_json() {
            notes.extend(self.diff.closing_notes());
            let status = terminal::show(self.status(), global, Lines::Verbatim, |out| {
                json::write(self, further, options, out)?;
                writeln!(out)
            })?;
            Closing::whole(notes, self.warnings).show_messages(report);
            return Ok(status);
        }

        // A diff of data has only causes, which are never cut.
        let has_resources = self.diff.has_catalogs || self.site.is_none_or(|it| it.about.has_plans);
        let layout =
            self.layout(options, global, if has_resources { MAX_LINES } else { usize::MAX });
        notes.extend(layout.notes.iter().cloned());
        let closing = Closing::new(notes.clone(), self, &layout, global);
        let brief = Brief { names: self.names, is_verbose: global.verbose };
        let is_text = options.format == Format::Text;
        let status = terminal::show(self.status(), global, Lines::wrapped_if(is_text), |out| {
            if is_text {
                return text(&layout, &closing.lines, brief, global, out);
            }
            notes.retain(|it| global.verbose || notes::is_worth_showing(it, &layout));
            let limit = options.limit.unwrap_or(DEFAULT_LIMIT);
            out.write_all(
                markdown::comment(|lines| self.layout(options, global, lines), notes, brief, limit)
                    .as_bytes(),
            )
        })?;
        closing.show_messages(report);
        Ok(status)
    }

    fn layout(&self, options: FormatOptions, global: Global, max_lines: usize) -> Layout {
        let mut layout = self.layout;
        layout.columns = width();
        layout.max_lines = max_lines;
        if options.stat {
            layout.extent = Extent::Names;
        } else if global.verbose {
            layout.extent = Extent::Whole;
        }
        let mut layout = self.diff.layout(&layout);
        if let Some(label) = self.site.and_then(|it| it.label.as_ref()) {
            layout.headline = format!("{}: {}", one_line(label), layout.headline);
        }
        if self.clear_sites > 0 {
            layout.headline = format!(
                "{}; no change in {}",
                layout.headline,
                count(self.clear_sites, "further site")
            );
        }
        layout
    }
}

fn text(
    layout: &Layout,
    last_lines: &[String],
    brief: Brief<'_>,
    global: Global,
    out: &mut dyn Write,
) -> io::Result<()> {
    let color = global.colors(&io::stdout());
    writeln!(out, "{}", painted(&layout.headline, "1", color))?;
    let mut names = hosts::HostNames::new(brief);
    if !layout.hosts.is_empty() && !brief.is_verbose {
        writeln!(out, "  {}", names.of(&layout.hosts, width().saturating_sub(2)))?;
    }
    if !layout.blocks.is_empty() {
        writeln!(out)?;
    }
    for block in &layout.blocks {
        if !block.title.is_empty() {
            let subject = lines::subject(block, &mut names);
            // A title with a colon goes on as a sentence.
            let gap = if block.title.ends_with(':') { " " } else { "  " };
            let heading = [&painted(&block.title, "1", color), gap, subject.as_str()].concat();
            writeln!(out, "{}", terminal::wrapped(heading.trim_end(), brief.at_most(width())))?;
        }
        for line in lines::for_terminal(block, color) {
            writeln!(out, "{line}")?;
        }
    }
    if last_lines.is_empty() { Ok(()) } else { writeln!(out, "\n{}", last_lines.join("\n")) }
}

//! Prints the result of `strata diff` and `strata bundle diff`, as text, Markdown or JSON.
//!
//! A repository may have several *sites*, each with a diff of its own. A site is *clear* if everything in it was
//! compared, and nothing changes.

mod json;
mod lines;
mod markdown;
mod notes;
mod text;

use std::io::{self, Write};

use clap::ValueEnum;
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_repository::SiteDiff;
use strata_site::diff::layout::{Extent, Layout, LayoutOptions};
use strata_site::diff::outline::Note;
use strata_site::diff::{Diff, Verdict};
use strata_site::secrets::{Audience, HiddenDiff};
use strata_workspace::Workspace;

use crate::global::Global;
use crate::output::brief::{Brief, width};
use crate::report::{Failure, Report, Status, usage};
use crate::terminal::{self, Lines};
use notes::ClosingNotes;

/// GitHub takes 65,536 characters in a comment. The rest is for the text around the diff.
const DEFAULT_LIMIT: usize = 60_000;

/// A diff of resources is cut to this many lines.
const MAX_LINES: usize = 50;

#[derive(clap::Args, Clone, Copy, Debug)]
pub(crate) struct FormatOptions {
    /// Output format
    #[arg(long, value_enum, default_value_t = Format::Text)]
    format: Format,
    /// Show only the paths that change, and for how many hosts
    #[arg(long)]
    stat: bool,
    /// With `--format markdown`: the most characters to print [default: 60000]
    #[arg(long, value_name = "CHARACTERS")]
    limit: Option<usize>,
    /// Show the values that only look like secrets; declared ones stay hidden
    #[arg(long)]
    pub(crate) reveal: bool,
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

/// The diff of one site or of two bundles, with all that is needed to print it.
pub(crate) struct PrintableDiff<'a> {
    /// `None` for bundles.
    pub(crate) site: Option<&'a Workspace>,
    pub(crate) diff: HiddenDiff<'a>,
    /// The name of each host of the diff.
    pub(crate) names: &'a [&'a str],
    pub(crate) layout: LayoutOptions<'a>,
    /// The notes of the command, besides the notes of the diff itself.
    pub(crate) notes: &'a [Diagnostic],
    /// The messages from reading the inputs. They are never part of a comment.
    pub(crate) warnings: &'a [strata_diagnostics::Report],
}

impl FormatOptions {
    /// Says who may read the output, which decides how much of it is hidden.
    pub(crate) const fn audience(self) -> Audience {
        // The log of a CI job is as public as its comment.
        if self.reveal { Audience::Private } else { Audience::Published }
    }

    /// Takes a diff that was made for the [audience](Self::audience). It stops the program rather than print any other.
    pub(crate) fn hidden(self, diff: &Diff) -> HiddenDiff<'_> {
        HiddenDiff::new(diff, self.audience())
            .expect("each command hides the secrets for its audience")
    }

    pub(crate) fn is_json(self) -> bool {
        self.format == Format::Json
    }

    /// Returns the options for one of several diffs that share a comment, with an empty line between them.
    fn shared_by(self, diff_count: usize) -> Self {
        let empty_lines = diff_count - 1;
        let room = self.limit.unwrap_or(DEFAULT_LIMIT).saturating_sub(empty_lines);
        Self { limit: Some(room / diff_count), ..self }
    }

    /// Rejects options that do not go together.
    pub(crate) fn check(self) -> Result<(), Diagnostics> {
        if self.limit.is_some() && self.format != Format::Markdown {
            let message = "`--limit` requires `--format markdown`";
            let hint = "add `--format markdown`, or shorten the output with `--stat`";
            return Err(usage(message, hint));
        }
        if self.reveal && self.format == Format::Markdown {
            return Err(usage("Markdown never shows secrets", "remove `--reveal`"));
        }
        Ok(())
    }
}

/// Prints the diffs of one or more sites. `is_between` says that two hosts are compared, with `--between`.
pub(crate) fn print_sites(
    results: &[(&Workspace, SiteDiff)],
    is_between: bool,
    options: FormatOptions,
    report: &Report,
) -> Result<Status, Failure> {
    let mut names_by_site: Vec<Vec<&str>> = Vec::new();
    for (_, result) in results {
        names_by_site.push(result.names.iter().map(String::as_str).collect());
    }
    let mut all = Vec::new();
    for ((site, result), names) in results.iter().zip(&names_by_site) {
        all.push(PrintableDiff::of_site(site, result, names, is_between, options));
    }
    if options.is_json() && !all.is_empty() {
        return print_as_json(&all, options, report);
    }
    print_sites_for_people(&all, options, report)
}

pub(crate) const fn status_of(verdict: Verdict) -> Status {
    match verdict {
        Verdict::Clear => Status::Success,
        Verdict::Incomplete => Status::Operational,
        Verdict::Differs => Status::Found,
    }
}

/// Prints one object for all diffs.
fn print_as_json(
    diffs: &[PrintableDiff<'_>],
    options: FormatOptions,
    report: &Report,
) -> Result<Status, Failure> {
    let verdict = diffs.iter().fold(Status::Success, |status, diff| status.joined(diff.status()));
    let status = terminal::show(verdict, report.global, Lines::Verbatim, |out| {
        json::write(diffs, options, out)?;
        writeln!(out)
    })?;
    for diff in diffs {
        let mut notes = diff.notes_of_command();
        notes.extend(diff.diff.closing_notes());
        ClosingNotes::whole(notes, diff.warnings).show_messages(report);
    }
    Ok(status)
}

/// Prints each site that is not clear, with empty lines between them. If all are clear, the first says so.
fn print_sites_for_people(
    all: &[PrintableDiff<'_>],
    options: FormatOptions,
    report: &Report,
) -> Result<Status, Failure> {
    let Some(first) = all.first() else { return Ok(Status::Success) };
    let mut shown: Vec<_> = all.iter().filter(|site| !site.is_clear()).collect();
    if shown.is_empty() || report.global.verbose && first.is_clear() {
        shown.push(first);
    }
    // The first line must have the worst news.
    shown.sort_by_key(|site| site.diff.rank());
    let options = options.shared_by(shown.len());
    let mut status = Status::Success;
    for (position, site) in shown.iter().enumerate() {
        if position > 0 {
            writeln!(io::stdout().lock())?;
        }
        status = status.joined(site.print(options, report)?);
    }
    Ok(status)
}

impl<'a> PrintableDiff<'a> {
    fn of_site(
        site: &'a Workspace,
        result: &'a SiteDiff,
        names: &'a [&'a str],
        is_between: bool,
        options: FormatOptions,
    ) -> Self {
        let SiteDiff { notes, warnings, .. } = result;
        let diff = options.hidden(&result.diff);
        let layout = result.layout_options(site, is_between);
        Self { site: Some(site), diff, names, layout, notes, warnings }
    }

    /// Prints the diff on standard output, and its messages on standard error.
    pub(crate) fn print(&self, options: FormatOptions, report: &Report) -> Result<Status, Failure> {
        if options.is_json() {
            print_as_json(std::slice::from_ref(self), options, report)
        } else {
            self.print_for_people(options, report)
        }
    }

    fn status(&self) -> Status {
        status_of(self.diff.verdict())
    }

    fn is_clear(&self) -> bool {
        self.status() == Status::Success
            && self.diff.unread.by_hosts.is_empty()
            && self.diff.unread.by_strata.is_empty()
    }

    fn notes_of_command(&self) -> Vec<Note> {
        self.notes.iter().cloned().map(Note::from).collect()
    }

    /// Prints the diff as text or as Markdown.
    fn print_for_people(&self, options: FormatOptions, report: &Report) -> Result<Status, Failure> {
        // A diff without resources has only changed keys, which are never cut.
        let has_resources =
            self.diff.has_catalogs || self.layout.has_plans() || self.site.is_none();
        let max_lines = if has_resources { MAX_LINES } else { usize::MAX };
        let layout = self.lay_out(options, report.global, max_lines);

        let mut notes = self.notes_of_command();
        notes.extend(layout.notes.iter().cloned());
        let closing = ClosingNotes::new(notes.clone(), self, &layout, report.global);
        let brief = Brief { names: self.names, is_verbose: report.global.verbose };
        let is_text = options.format == Format::Text;
        let status =
            terminal::show(self.status(), report.global, Lines::wrapped_if(is_text), |out| {
                if is_text {
                    return text::write(&layout, &closing.lines, brief, report.global, out);
                }
                if !report.global.verbose {
                    notes.retain(|note| notes::is_worth_showing(note, &layout));
                }
                // A comment chooses its own number of lines, to fit its limit.
                let layout_within = |max_lines| self.lay_out(options, report.global, max_lines);
                let limit = options.limit.unwrap_or(DEFAULT_LIMIT);
                out.write_all(markdown::comment(layout_within, notes, brief, limit).as_bytes())
            })?;
        closing.show_messages(report);
        Ok(status)
    }

    /// Arranges the diff in at most `max_lines`. The headline names the site.
    fn lay_out(&self, options: FormatOptions, global: Global, max_lines: usize) -> Layout {
        let mut layout_options = self.layout;
        layout_options.columns = width();
        layout_options.max_lines = max_lines;
        layout_options.quotes_names = options.format == Format::Markdown;
        if options.stat {
            layout_options.extent = Extent::Names;
        } else if global.verbose {
            layout_options.extent = Extent::Whole;
        }
        let mut layout = self.diff.layout(&layout_options);
        if let Some(site) = self.site
            && let Some(label) = site.label.as_deref()
        {
            layout.headline = format!("{}: {}", layout_options.name(label), layout.headline);
        }
        layout
    }
}

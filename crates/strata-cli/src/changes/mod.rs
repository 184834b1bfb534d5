//! Prints the result of `strata diff` and `strata bundle diff`.

mod hosts;
mod json;
mod lines;
mod markdown;
mod notes;
mod screen;
mod sections;

use std::collections::BTreeSet;
use std::io::{self, Write};

use clap::ValueEnum;
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_site::diff::outline::{Note, Topic};
use strata_site::diff::{Diff, Edit, Kind, RemainderKind, Verdict};
use strata_site::secrets::Audience;
use strata_workspace::SiteDiff;

use crate::global::Global;
use crate::output::brief::{Brief, count, host_noun, painted};
use crate::report::{Failure, Report, Status, one_line};
use crate::terminal::{self, Lines};
use notes::Closing;
use sections::{Heading, Section};

/// GitHub takes 65,536 characters in a comment. The rest is for the text around the diff.
const DEFAULT_LIMIT: usize = 60_000;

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
    pub(crate) diff: &'a Diff,
    pub(crate) names: &'a [&'a str],
    /// The names of the two sides, if they are one pair rather than many hosts.
    pub(crate) pair: Option<[&'a str; 2]>,
    pub(crate) sides: Sides,
    /// What the command has to say besides the notes of the diff.
    pub(crate) notes: &'a [Diagnostic],
    /// The messages from reading the inputs. They are never part of a comment.
    pub(crate) warnings: &'a [strata_diagnostics::Report],
}

/// What a diff compares. That decides what it means if only the old side has a resource.
#[derive(Clone, Copy)]
pub(crate) enum Sides {
    /// Two revisions or environments, for the same hosts.
    Sites,
    Bundles,
    Hosts,
    /// Terraform destroys a resource that leaves its configuration.
    Stacks,
}

impl Sides {
    /// Whether the edit says that a resource is no longer managed.
    fn unmanages(self, edit: &Edit) -> bool {
        match self {
            Self::Sites => edit.is_of_resource() && edit.drops_resource(),
            Self::Bundles => edit.drops_resource(),
            Self::Hosts | Self::Stacks => false,
        }
    }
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
    options: FormatOptions,
    global: Global,
    report: &Report,
) -> Result<Status, Failure> {
    let names: Vec<Vec<_>> =
        sites.iter().map(|it| it.names.iter().map(String::as_str).collect()).collect();
    let all: Vec<_> =
        sites.iter().zip(&names).map(|(it, names)| (it.kind, Changes::of(it, names))).collect();
    let [(_, first), further @ ..] = &all[..] else { return Ok(Status::Success) };
    let mut status = Status::Success;
    if options.is_json() {
        for (_, changes) in further {
            for note in changes.diff.notes() {
                report.show(&note.into(), &strata_diagnostics::SourceMap::default());
            }
            status = status.joined(changes.status());
        }
        return Ok(status.joined(first.print_with(further, options, global, report)?));
    }

    let mut shown = vec![first];
    shown.extend(further.iter().map(|(_, it)| it).filter(|it| it.status() != Status::Success));
    // "No host changes" must not be the first line.
    shown.sort_by_key(|it| it.status() == Status::Success);
    for (at, changes) in shown.iter().enumerate() {
        if at > 0 {
            writeln!(io::stdout().lock())?;
        }
        status = status.joined(changes.print(options.shared_by(shown.len()), global, report)?);
    }
    Ok(status)
}

impl<'a> Changes<'a> {
    fn of(site: &'a SiteDiff, names: &'a [&'a str]) -> Self {
        let SiteDiff { diff, notes, warnings, .. } = site;
        let pair = site.pair.as_ref().map(|names| names.each_ref().map(String::as_str));
        let sides = match pair {
            _ if site.fleets.is_empty() => Sides::Stacks,
            Some(_) => Sides::Hosts,
            None => Sides::Sites,
        };
        Self { diff, names, pair, sides, notes, warnings }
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
        further: &[(&str, Self)],
        options: FormatOptions,
        global: Global,
        report: &Report,
    ) -> Result<Status, Failure> {
        let status = self.status();
        let mut notes: Vec<_> = self.notes.iter().cloned().map(Note::from).collect();
        notes.extend(self.diff.closing_notes());
        let is_for_people = options.format != Format::Json;
        let mut sections = Vec::new();
        if is_for_people {
            sections = self
                .sections(options.stat, Brief { names: self.names, is_verbose: global.verbose });
        }
        let is_text = options.format == Format::Text;
        if is_text
            && self.diff.has_catalogs
            && !global.verbose
            && !options.stat
            && let Some(text) = screen::shorten(&mut sections)
        {
            notes.insert(0, Note::new(Topic::Omission, text));
        }
        let closing = Closing::new(notes.clone(), self.warnings, is_for_people, global);
        let status =
            terminal::show(status, global, Lines::wrapped_if(is_text), |out| {
                match options.format {
                    Format::Text => self.text(&sections, &closing.lines, global, out),
                    Format::Markdown => {
                        let limit = options.limit.unwrap_or(DEFAULT_LIMIT);
                        out.write_all(
                            markdown::comment(&self.headline(), sections, notes, limit).as_bytes(),
                        )
                    }
                    Format::Json => {
                        json::write(self, further, options.stat, out)?;
                        writeln!(out)
                    }
                }
            })?;
        closing.show_messages(report);
        Ok(status)
    }

    fn headline(&self) -> String {
        let Diff { hosts, groups, resources, gaps, .. } = self.diff;
        let [certain, may_change] = self.diff.affected_hosts();
        let mut unknown = match self.diff.unknown.len() {
            0 => String::new(),
            keys => format!("; {} may differ", count(keys, "unknown value")),
        };
        if !gaps.is_empty() {
            let items = gaps.values().map(BTreeSet::len).sum();
            unknown = format!("{unknown}; {} not compared", count(items, "item"));
        }
        let Some([old, new]) = self.pair.map(|names| names.map(one_line)) else {
            let compared = match self.diff {
                Diff { has_stacks: true, .. } => "values",
                Diff { has_catalogs: true, .. } => "catalogs",
                _ => "data",
            };
            let destroyed = self.diff.destroyed();
            if destroyed > 0 {
                unknown = format!("; destroys {}{unknown}", count(destroyed, "resource"));
            }
            let may = if may_change > 0 { format!(", {may_change} may") } else { String::new() };
            let noun = host_noun(self.diff.has_samples, self.diff.has_stacks);
            let all = count(*hosts, noun);
            return match certain {
                0 if may_change > 0 => format!("{may_change} of {all} may change{unknown}"),
                0 if self.diff.remainders.iter().any(|it| it.kind != RemainderKind::Text) => {
                    format!("hosts may change: the change is out of the reach of {all}{unknown}")
                }
                0 if !self.diff.is_conclusive() => {
                    let subject = self.diff.noun();
                    format!(
                        "{subject}s may change: no difference in the {compared} of {all}{unknown}"
                    )
                }
                0 => format!("no {noun} changes ({hosts} compared){unknown}"),
                1 => format!("1 of {all} changes{may}{unknown}"),
                _ => format!("{certain} of {all} change{may}{unknown}"),
            };
        };
        if self.diff.has_samples {
            unknown = format!(", as samples{unknown}");
        }
        let changes = groups.iter().chain(resources).flat_map(|group| &group.changes);
        match changes.filter(|change| change.edit.kind != Kind::StillFails).count() {
            0 if !self.diff.is_conclusive() => format!("{old} and {new} may differ{unknown}"),
            0 => format!("no differences between {old} and {new}{unknown}"),
            changes => format!("{} between {old} and {new}{unknown}", count(changes, "difference")),
        }
    }

    fn text(
        &self,
        sections: &[Section],
        last_lines: &[String],
        global: Global,
        out: &mut dyn Write,
    ) -> io::Result<()> {
        let color = global.colors(&io::stdout());
        writeln!(out, "{}", painted(&self.headline(), "1", color))?;
        if !sections.is_empty() {
            writeln!(out)?;
        }
        for Section { heading, changes, doubts } in sections {
            if let Some(Heading { hosts, names }) = heading {
                // A title with a colon goes on as a sentence.
                let gap = if hosts.ends_with(':') { " " } else { "  " };
                writeln!(out, "{}", [&painted(hosts, "1", color), gap, names].concat().trim_end())?;
            }
            for line in changes.iter().flatten().chain(doubts) {
                writeln!(out, "{}", line.text(color))?;
            }
        }
        if last_lines.is_empty() { Ok(()) } else { writeln!(out, "\n{}", last_lines.join("\n")) }
    }
}

//! Prints the result of `strata diff` and `strata bundle diff`.

mod catalogs;
mod json;
mod lines;
mod markdown;
mod screen;

use std::collections::BTreeSet;
use std::io::{self, Write};

use clap::ValueEnum;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_site::HostId;
use strata_site::diff::{Diff, Edit, Kind, Verdict};

use crate::global::Global;
use crate::output::brief::{Brief, count, first_of, host_noun, painted};
use crate::report::{Failure, Report, Status, one_line};
use crate::terminal::{self, Lines};
use lines::Line;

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
    /// Things that were not compared.
    pub(crate) notes: Vec<Diagnostic>,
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

/// A heading and its lines.
struct Section {
    heading: Option<Heading>,
    /// The lines of each change.
    changes: Vec<Vec<Line>>,
}

struct Heading {
    /// Their number, and any remark.
    hosts: String,
    names: String,
}

impl Heading {
    fn new(hosts: &[HostId], remark: &str, brief: Brief<'_>) -> Self {
        Self { hosts: count(hosts.len(), "host") + remark, names: brief.hosts(hosts) }
    }
}

impl FormatOptions {
    /// Whether values go where many people read them, and so need the stricter rule for secrets.
    pub(crate) fn publishes_values(self) -> bool {
        // Even `--stat` has the titles of resources.
        self.format == Format::Markdown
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

impl Changes<'_> {
    pub(crate) fn print(
        &self,
        options: FormatOptions,
        global: Global,
        report: &Report,
    ) -> Result<Status, Failure> {
        let status = match self.diff.verdict() {
            Verdict::Clear => Status::Success,
            Verdict::Incomplete => Status::Operational,
            _ => Status::Found,
        };
        let sections =
            || self.sections(options.stat, Brief { names: self.names, is_verbose: global.verbose });
        let lines = Lines::wrapped_if(options.format == Format::Text);
        let status = terminal::show(status, global, lines, |out| match options.format {
            Format::Text => self.text(sections(), options.stat, global, out),
            Format::Markdown => {
                let limit = options.limit.unwrap_or(DEFAULT_LIMIT);
                out.write_all(markdown::comment(self, sections(), limit).as_bytes())
            }
            Format::Json => json::write(self, options.stat, out),
        })?;
        for note in &self.notes {
            report.show(&note.clone().into(), &SourceMap::default());
        }
        Ok(status)
    }

    fn headline(&self) -> String {
        let Diff { hosts, changed, may_change, groups, resources, gaps, .. } = self.diff;
        let mut unknown = match self.diff.unknown.len() {
            0 => String::new(),
            keys => format!("; {} may differ", count(keys, "unknown value")),
        };
        if !gaps.is_empty() {
            let items = gaps.values().map(BTreeSet::len).sum();
            unknown = format!("{unknown}; {} not compared", count(items, "item"));
        }
        let Some([old, new]) = self.pair.map(|names| names.map(one_line)) else {
            let compared = if self.diff.has_catalogs { "catalogs" } else { "data" };
            let may = if *may_change > 0 { format!(", {may_change} may") } else { String::new() };
            let noun = host_noun(self.diff.has_samples);
            let all = count(*hosts, noun);
            return match changed {
                0 if *may_change > 0 => format!("{may_change} of {all} may change{unknown}"),
                0 if !self.diff.is_conclusive() => {
                    format!("hosts may change: no difference in the {compared} of {all}{unknown}")
                }
                0 => format!("no {noun} changes ({hosts} compared){unknown}"),
                1 => format!("1 of {all} changes{may}{unknown}"),
                _ => format!("{changed} of {all} change{may}{unknown}"),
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

    fn sections<'s>(
        &'s self,
        is_stat: bool,
        brief: Brief<'s>,
    ) -> Box<dyn Iterator<Item = Section> + 's> {
        if is_stat && !(self.diff.groups.is_empty() && self.diff.resources.is_empty()) {
            let changes = lines::of_keys(self.diff, self.sides, self.pair.is_none());
            return Box::new([Section { heading: None, changes }].into_iter());
        }
        if self.diff.has_catalogs {
            let sections = catalogs::sections(self.diff, self.sides, brief).into_iter();
            let is_pair = self.pair.is_some();
            return Box::new(
                sections.map(move |it| if is_pair { Section { heading: None, ..it } } else { it }),
            );
        }
        Box::new(self.diff.groups.iter().map(move |group| Section {
            heading: self.pair.is_none().then(|| {
                let is_doubtful = group.changes.iter().all(|it| it.edit.doubt.is_some());
                Heading::new(&group.hosts, if is_doubtful { " may change" } else { "" }, brief)
            }),
            changes: lines::of_changes(&group.changes, self.sides, brief),
        }))
    }

    fn text(
        &self,
        sections: impl Iterator<Item = Section>,
        is_stat: bool,
        global: Global,
        out: &mut dyn Write,
    ) -> io::Result<()> {
        let color = global.colors(&io::stdout());
        writeln!(out, "{}", painted(&self.headline(), "1", color))?;
        let mut last_lines = Vec::new();
        if !self.diff.has_catalogs || global.verbose {
            write_sections(sections, color, out)?;
        } else {
            let mut sections: Vec<_> = sections.collect();
            last_lines.extend(if is_stat { None } else { screen::shorten(&mut sections) });
            write_sections(sections.into_iter(), color, out)?;
            last_lines.extend(catalogs::no_effect(self.diff));
        }
        last_lines.extend(self.possible());
        if last_lines.is_empty() { Ok(()) } else { writeln!(out, "\n{}", last_lines.join("\n")) }
    }

    /// Returns the line for the samples that only may read a change.
    fn possible(&self) -> Option<String> {
        let possible = &self.diff.possible;
        let samples: BTreeSet<_> = possible.values().flatten().collect();
        if samples.is_empty() {
            return None;
        }
        Some(format!(
            "{} may change for {}, depending on unknown variables",
            first_of(possible.keys()),
            count(samples.len(), "sample")
        ))
    }
}

fn write_sections(
    sections: impl Iterator<Item = Section>,
    color: bool,
    out: &mut dyn Write,
) -> io::Result<()> {
    for (at, Section { heading, changes }) in sections.enumerate() {
        if at == 0 {
            writeln!(out)?;
        }
        if let Some(Heading { hosts, names }) = heading {
            writeln!(out, "{}  {names}", painted(&hosts, "1", color))?;
        }
        for line in changes.iter().flatten() {
            writeln!(out, "  {}", line.text(color))?;
        }
    }
    Ok(())
}

//! `strata search`: finds keys, values and hosts by a part of their text.

use std::fmt::Write as _;
use std::io;

use clap::ValueEnum;
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_repository::Settings;
use strata_site::records::{self, list, record};
use strata_site::search::{FoundValue, ValueIndex, ValueReach, Words, find_keys, find_readers};
use strata_site::{AnyFleet, Location, host_label};
use strata_value::Value;
use strata_workspace::JoinedFields;

use crate::fleet::{self, FleetOptions};
use crate::global::Global;
use crate::output::brief::{Brief, aligned, count, first_of, painted};
use crate::report::{Failure, Report, Status, one_line};
use crate::{output, terminal};

/// The matches of each kind that a terminal shows, unless `--verbose` is given.
const SHOWN: usize = 20;

/// Find keys, paths, values and hosts by a part of their text
///
/// A match has all the words, in any letter case. Values are searched as they are written, with the
/// paths inside them, and as hosts get them from tokens. Secrets, facts and code are not searched,
/// but for Ansible it lists the lines that read a variable.
#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// The words to find, for example `10.0.0.7`, `db.host` or `web port`
    #[arg(value_name = "TEXT", required = true)]
    words: Vec<String>,
    /// Output format
    #[arg(long, value_enum, default_value_t = Format::Text)]
    format: Format,
    #[command(flatten)]
    pub(crate) fleet: FleetOptions,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Format {
    /// The best matches of each kind
    Text,
    /// One object, with all `keys`, `values` and `hosts`
    Json,
}

/// Each list has the best match first.
struct Matches<'f> {
    fleet: &'f dyn AnyFleet,
    words: &'f Words,
    keys: Vec<&'f str>,
    values: Vec<FoundValue>,
    hosts: Vec<&'f str>,
    /// The lines that read the best of the keys, or the name that is searched for.
    readers: Vec<(&'f str, Location)>,
}

pub(crate) fn run(args: &Args, site: &Settings, report: &Report) -> Result<Status, Failure> {
    let mut status = Status::NotFound;
    let mut fields = JoinedFields::default();
    let words = Words::new(&args.words.join(" "));
    let sites = &args.fleet.sites(site)?.selected;
    for (position, site) in sites.iter().enumerate() {
        let Some(fleet) = fleet::open(site, position > 0, &mut status, report) else { continue };
        let index = report.while_asking(site, "searching", || ValueIndex::new(fleet));
        let matches = Matches::new(fleet, &index, &words);
        if args.format == Format::Text {
            terminal::show_text(&matches.text(report.global), report.global)?;
        } else {
            fields.add(Some(&site.0), matches.fields());
            fields.add(Some(&site.0), [("sites", list([site.record()]))]);
        }
        let mut notes = not_searched(&index);
        notes.extend(matches.note_on_guess());
        report.show_plain(notes);
        if !(matches.keys.is_empty()
            && matches.values.is_empty()
            && matches.hosts.is_empty()
            && matches.readers.is_empty())
        {
            status = status.joined(Status::Success);
        }
    }
    if !fields.is_empty() {
        output::print(&fields.into_record(), output::Format::Json, report.global)?;
    }
    if status == Status::NotFound {
        let message = format!(
            "no key, value or {} has `{}`",
            sites[0].about().noun,
            one_line(&args.words.join(" "))
        );
        let error = Diagnostic::error("search-not-found", message)
            .note("secrets, facts and code are not searched")
            .hint("try fewer or shorter words; `strata hosts --where` finds a fact");
        report.show_plain(error);
    }
    Ok(status)
}

fn not_searched(index: &ValueIndex) -> Diagnostics {
    let mut notes = Diagnostics::new();
    let unread = index.unread_files();
    if !unread.is_empty() {
        let message =
            format!("did not search {}: {}", count(unread.len(), "file"), first_of(unread));
        notes.push(
            Diagnostic::info("search-incomplete", message)
                .hint("unless they are encrypted, `strata lint` says why"),
        );
    }
    let unresolved = index.unresolved_keys();
    if !unresolved.is_empty() {
        let message = format!("did not replace the tokens in {}", first_of(unresolved));
        let hint = "select fewer hosts with `--node` or `--where`";
        notes.push(Diagnostic::info("search-incomplete", message).hint(hint));
    }
    notes
}

impl<'f> Matches<'f> {
    fn new(fleet: &'f dyn AnyFleet, index: &ValueIndex, words: &'f Words) -> Self {
        let names = |ranked: Vec<(_, _)>| ranked.into_iter().map(|(_, name)| name).collect();
        let keys: Vec<_> = names(find_keys(fleet, words));
        let readers = find_readers(fleet, words, &keys);
        Self {
            fleet,
            words,
            readers,
            keys,
            values: index.find(words, usize::MAX).1,
            hosts: names(words.best(fleet.names().into_iter().map(host_label))),
        }
    }

    fn note_on_guess(&self) -> Option<Diagnostic> {
        let keys = self.keys.iter().copied().chain(self.values.iter().map(|found| found.key));
        let files = self.fleet.unplaced_files(&keys.collect());
        if files.is_empty() {
            return None;
        }
        let message = format!("some environments may also get the values of {}", first_of(files));
        let hint = "save the environments with `strata init`, and correct their files";
        Some(Diagnostic::info("search-incomplete", message).hint(hint))
    }

    fn text(&self, global: Global) -> String {
        let brief = Brief { names: &[], is_verbose: global.verbose };
        let shown = brief.at_most_names(SHOWN);
        let key = |key: &&str| {
            [one_line(&self.fleet.path_of_key(key)), brief.locations(&self.fleet.definitions(key))]
        };
        let value = |(found, reach): (&FoundValue, ValueReach)| {
            [
                one_line(&found.printed_path),
                found.excerpt(self.words).map_or_default(|it| brief.value(&it)),
                brief.locations([&found.location]),
                reach.in_words(self.fleet.noun()),
            ]
        };
        let keys = lines(self.keys.iter().take(shown).map(key).collect());
        let values = lines(self.values_with_reach(shown).map(value).collect());
        let reader =
            |(key, location): &(&str, Location)| [one_line(key), brief.locations([location])];
        let readers = lines(self.readers.iter().take(shown).map(reader).collect());
        let hosts = self.hosts.iter().take(shown).map(|name| one_line(name)).collect();

        let color = global.colors(&io::stdout());
        let mut text = String::new();
        for (noun, total, lines) in [
            ("key", self.keys.len(), keys),
            ("value", self.values.len(), values),
            ("reader", self.readers.len(), readers),
            (self.fleet.plain_noun(), self.hosts.len(), hosts),
        ] {
            if total > 0 {
                let _ = writeln!(text, "{}", painted(&count(total, noun), "1", color));
            }
            for line in &lines {
                let _ = writeln!(text, "  {line}");
            }
            if total > lines.len() {
                let _ =
                    writeln!(text, "  … and {} more; `--verbose` shows them", total - lines.len());
            }
        }
        text
    }

    /// Lists the first values. Only those need lookups.
    fn values_with_reach(&self, limit: usize) -> impl Iterator<Item = (&FoundValue, ValueReach)> {
        let values = &self.values[..limit.min(self.values.len())];
        values.iter().zip(ValueReach::of_all(self.fleet, values))
    }

    fn fields(&self) -> [(&'static str, Value); 4] {
        let key = |key: &&str| {
            let locations = records::locations(&self.fleet.definitions(key));
            record([("key", Value::string(*key)), ("locations", locations)])
        };
        let value = |(found, reach): (&FoundValue, ValueReach)| {
            record(found.fields().into_iter().chain(reach.fields()))
        };
        let reader = |(key, location): &(&str, Location)| {
            record([("key", Value::string(*key)), ("location", records::location(location))])
        };
        [
            ("keys", list(self.keys.iter().map(key))),
            ("values", list(self.values_with_reach(usize::MAX).map(value))),
            ("readers", list(self.readers.iter().map(reader))),
            ("hosts", list(self.hosts.iter().map(|name| Value::string(*name)))),
        ]
    }
}

fn lines<const N: usize>(rows: Vec<[String; N]>) -> Vec<String> {
    aligned(rows).iter().map(|row| row.join("  ").trim_end().to_owned()).collect()
}

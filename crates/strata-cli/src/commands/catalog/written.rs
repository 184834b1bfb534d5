//! The files of a kind that has no catalog, such as Ansible.

use std::fmt::Write as _;

use strata_diagnostics::{Diagnostic, Diagnostics, did_you_mean};
use strata_site::HostId;
use strata_site::model::WrittenFile;
use strata_site::records::{list, record};

use super::file::printable;
use super::{Command, Format, Shown, select};
use crate::output::brief::{aligned, count, painted};
use crate::report::{Failure, Status, one_line};

impl Command<'_> {
    pub(super) fn of_written_files(&self, host: HostId, all: &[WrittenFile]) -> Shown {
        let (files, matches) = select::among(all, &self.args.resources, |glob, file| {
            glob.matches_reference(&reference(file))
        });
        let text = match self.args.format {
            Format::Json => self.json(
                host,
                vec![(
                    "files",
                    list(files.iter().map(|file| record(file.fields(self.args.explain)))),
                )],
            ),
            Format::Text => self.list_files(host, &files),
        };
        Shown { text, matches, ..Shown::default() }
    }

    fn list_files(&self, host: HostId, files: &[&WrittenFile]) -> String {
        let listing = self.listing();
        let name = painted(&one_line(self.names[host as usize]), "1", listing.color);
        let mut text = String::new();
        let shows_lines = !self.args.resources.is_empty() || self.args.explain;
        if self.args.resources.is_empty() {
            let partial = files.iter().filter(|file| !file.omissions.is_empty()).count();
            let partial =
                if partial > 0 { format!(", {partial} partly known") } else { String::new() };
            let _ = writeln!(text, "{name}  {}{partial}", count(files.len(), "file"));
            if self.is_summary || files.is_empty() {
                return text;
            }
            text.push('\n');
        } else if self.is_summary && !files.is_empty() {
            let _ = writeln!(text, "# {name}");
        }
        let rows = files.iter().map(|file| {
            let location = file.location.as_ref().map_or_default(ToString::to_string);
            [reference(file), location, file.omissions.first().cloned().unwrap_or_default()]
                .map(|it| one_line(&it))
        });
        for (file, row) in files.iter().zip(aligned(rows.collect())) {
            let _ = writeln!(text, "{}", row.join("  ").trim_end());
            if self.args.explain {
                text += &listing.explained(&file.lines, "  ");
            } else if shows_lines {
                text += &listing.plain(file.lines.iter().map(|line| &line.text), "  ");
            }
        }
        text
    }

    /// If several tasks write the file, it prints the last.
    pub(super) fn print_written_file(
        &self,
        path: &str,
        files: &[WrittenFile],
    ) -> Result<(Status, Diagnostics), Failure> {
        let Some(file) = files.iter().rfind(|file| file.path == path) else {
            let message = format!("no known task gives `{}` a content", one_line(path));
            let hint = match did_you_mean(path, files.iter().map(|file| file.path.as_str())) {
                Some(close) => format!("did you mean `{}`?", one_line(close)),
                None => "leave out `--file` to list the host's files".to_owned(),
            };
            return Ok((
                Status::NotFound,
                Diagnostic::error("catalog-no-resource", message).hint(hint).into(),
            ));
        };
        let bytes = match self.args.format {
            Format::Json => self.json(0, file.fields(self.args.explain)).into(),
            Format::Text if self.args.explain => self.listing().explained(&file.lines, "").into(),
            Format::Text => {
                printable(file.lines.iter().flat_map(|line| line.text.bytes()).collect())
            }
        };
        self.print_bytes(path, &bytes, &file.omissions)
    }
}

fn reference(file: &WrittenFile) -> String {
    format!("File[{}]", file.path)
}

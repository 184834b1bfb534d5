//! `strata catalog --file`: one file, as a host gets it.

use std::io::{self, IsTerminal as _};

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_kind_puppet::Fleet;
use strata_kind_puppet::catalog::{FinishedFile, HostCatalog, visible_line};
use strata_site::layers::LayeredFleet;
use strata_site::{HostId, parallel};

use super::{Command, Format, OPERATIONAL};
use crate::report::{Failure, Status, one_line, usage};
use crate::terminal::{self, Lines};

pub(super) fn refusal_of_file() -> (Status, Diagnostics) {
    let hint = "pass one `--node`, or name the file's resource instead";
    (Status::Invalid, usage("`--file` needs one host of Puppet or Ansible", hint))
}

impl Command<'_> {
    /// Prints a file that a host of Ansible gets.
    pub(super) fn print_file_of_layers(
        &self,
        fleet: &LayeredFleet,
        path: &str,
    ) -> Result<(Status, Diagnostics), Failure> {
        let Some(files) = parallel::map_deep(&[0], |host| fleet.written_files(*host)).remove(0)
        else {
            return Ok(refusal_of_file());
        };
        match fleet.result(0) {
            Ok(_) => self.print_written_file(path, &files),
            Err(errors) => Ok((Status::of_errors(errors, &OPERATIONAL), errors.clone())),
        }
    }

    pub(super) fn print_file_of_puppet(
        &self,
        fleet: &Fleet,
        path: &str,
    ) -> Result<(Status, Diagnostics), Failure> {
        let compile = |host: &HostId| fleet.typical_catalog(*host, self.args.explain);
        let compiled = match parallel::map_deep(&[0], compile).remove(0) {
            Ok(compiled) => compiled,
            Err(errors) => return Ok((Status::of_errors(&errors, &OPERATIONAL), errors)),
        };
        let mut messages = Diagnostics::new();
        let name = one_line(path);
        let Some(file) = compiled.file_at(fleet.tree(0), path) else {
            let missing = compiled.catalog.missing_modules.iter().cloned().collect();
            messages.extend(strata_kind_puppet::missing_modules_warning(&missing));
            let message = format!("no known resource gives `{name}` a content");
            let hint = "name `File Concat` instead of `--file` to list the host's files";
            messages.push(Diagnostic::error("catalog-no-resource", message).hint(hint));
            return Ok((Status::NotFound, messages));
        };
        let omissions = file.omissions();
        self.print_bytes(path, &self.bytes(&compiled, file), &omissions)
    }

    /// `omissions` say why the bytes are not exactly the file.
    pub(super) fn print_bytes(
        &self,
        path: &str,
        bytes: &[u8],
        omissions: &[String],
    ) -> Result<(Status, Diagnostics), Failure> {
        let mut messages = Diagnostics::new();
        for omission in omissions {
            let message =
                format!("this is not all of `{}`: {}", one_line(path), one_line(omission));
            messages.push(Diagnostic::warning("catalog-incomplete", message));
        }
        let status = if messages.is_empty() { Status::Success } else { Status::Operational };
        let lines = Lines::wrapped_if(self.args.explain && self.args.format == Format::Text);
        terminal::show(status, self.global, lines, |out| out.write_all(bytes))?;
        Ok((status, messages))
    }

    fn bytes(&self, compiled: &HostCatalog, file: FinishedFile) -> Vec<u8> {
        let explains = self.args.explain;
        if self.args.format == Format::Json {
            return self.json(0, compiled.file_fields(&file, explains)).into();
        }
        if explains && file.binary.is_none() {
            return self.listing().explained(&compiled.explain_lines(&file.content), "").into();
        }
        printable(file.binary.unwrap_or_else(|| file.content.shown().into()))
    }
}

pub(super) fn printable(bytes: Vec<u8>) -> Vec<u8> {
    if !io::stdout().is_terminal() {
        return bytes;
    }
    // A terminal would obey the control characters in a stranger's file.
    let text = String::from_utf8_lossy(&bytes);
    text.split_inclusive('\n').map(|it| visible_line(it) + "\n").collect::<String>().into()
}

//! `--blame`: values as YAML, with the location of each line as a comment.

use std::io::{self, Write as _};

use strata_hiera::{DECRYPTED, LookupKey};
use strata_site::records::{SENSITIVE, redacted_as};
use strata_value::{Key, Marks, Origin, Value};

use super::Command;
use crate::output::brief::{aligned, painted};
use crate::report::{Failure, one_line};
use crate::terminal::{Lines, Screen};

impl Command<'_> {
    pub(super) fn blame(&self, found: &[(LookupKey, Value)]) -> Result<(), Failure> {
        let revealed = if self.args.reveal { DECRYPTED | Marks::SENSITIVE } else { Marks::NONE };
        let entry = |(key, value): &(LookupKey, Value)| {
            let marked = self.host.with_secrets_marked(key, value);
            (Key::new(key.as_str()), redacted_as(&marked, revealed, SENSITIVE))
        };
        let lines = strata_codec::yaml::write_lines(&found.iter().map(entry).collect());
        let located =
            lines.iter().filter_map(|(line, origin)| Some([line.clone(), self.comment(*origin)?]));
        let mut located = aligned(located.collect()).into_iter();
        let color = self.global.colors(&io::stdout());
        let mut out = Screen::new(self.global, Lines::Verbatim);
        for (line, origin) in &lines {
            match origin.address().and_then(|_| located.next()) {
                Some([line, comment]) => {
                    writeln!(out, "{line}  {}", painted(&comment, "2", color))?;
                }
                None => writeln!(out, "{line}")?,
            }
        }
        Ok(out.finish()?)
    }

    fn comment(&self, origin: Origin) -> Option<String> {
        let at = self.host.sources().locate(origin.address()?);
        Some(at.map(|at| format!("# {}:{}", one_line(at.file.name()), at.line)).unwrap_or_default())
    }
}

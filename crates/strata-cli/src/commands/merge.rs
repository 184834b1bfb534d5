//! `strata merge`: merges files of YAML, JSON and TOML, without any site.

use std::mem::ManuallyDrop;
use std::path::PathBuf;

use strata_diagnostics::{Diagnostics, SourceMap};
use strata_site::records::{SENSITIVE, redacted_as};
use strata_site::secrets::content;
use strata_value::{Marks, Value};

use crate::global::Global;
use crate::layers;
use crate::output::{self, Format, settings, shell};
use crate::report::{Failure, Report, Status, usage};
use crate::terminal;

/// Merge YAML, JSON and TOML files; later files win
///
/// Maps merge, and everything else replaces, including lists and `null`. Keys keep their order, and
/// text is never interpolated. An empty file adds nothing. YAML output keeps each scalar of a YAML
/// file as it is written.
#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// The files, lowest first; `-` is standard input
    #[arg(value_name = "FILE", required = true)]
    files: Vec<PathBuf>,
    /// Output format; `env` gives each value of a nested map a variable, such as `DB_HOST`
    #[arg(long, value_enum, default_value_t = Format::Yaml)]
    format: Format,
    /// With `--format env`: start each name with this, for example `APP_`
    #[arg(long, value_name = "PREFIX")]
    env_prefix: Option<String>,
    /// Add the file and line that each value comes from
    #[arg(long, conflicts_with = "format")]
    blame: bool,
    /// Decrypt sops files, and show their secrets
    #[arg(long)]
    reveal: bool,
}

pub(crate) fn run(args: &Args, report: &Report) -> Result<Status, Failure> {
    if args.env_prefix.is_some() && args.format != Format::Env {
        let message = "`--env-prefix` requires `--format env`";
        return Err(usage(message, "add `--format env`").into());
    }
    let sources = SourceMap::default();
    let mut warnings = Diagnostics::new();
    let result = args.text(&sources, report.global, &mut warnings);
    report.list_read(&sources);
    report.show(&warnings, &sources);
    let text = result.map_err(|errors| {
        report.show(&errors, &sources);
        Status::of_errors(&errors, &layers::OPERATIONAL)
    })?;
    terminal::show_data(&text, report.global)?;
    Ok(Status::Success)
}

impl Args {
    fn text(
        &self,
        sources: &SourceMap,
        global: Global,
        warnings: &mut Diagnostics,
    ) -> Result<String, Diagnostics> {
        let files = layers::read(&self.files, sources)?;
        // Freeing large files takes time, and the program is about to end.
        let merged = ManuallyDrop::new(layers::merge(&files, self.reveal, warnings)?);
        let value = ManuallyDrop::new(self.without_secrets(&merged, warnings)?);
        if self.blame {
            return Ok(settings::blame(&value, sources, global));
        }
        match self.format {
            Format::Env => {
                shell::assignments(&value, self.env_prefix.as_deref().unwrap_or_default(), warnings)
            }
            // Without the `---`, it can be a part of another file.
            Format::Yaml => Ok(settings::yaml(&value, sources).split_off("--- ".len())),
            format => output::value(&value, format, output::Style::of_stdout(global)),
        }
    }

    fn without_secrets(
        &self,
        merged: &Value,
        warnings: &mut Diagnostics,
    ) -> Result<Value, Diagnostics> {
        let revealed = if self.reveal { Marks::SENSITIVE } else { Marks::NONE };
        // People paste an explanation, so that hides private keys and the passwords in URLs too.
        let marked =
            if self.blame && !self.reveal { content::mark(merged) } else { merged.clone() };
        let shown = if self.blame {
            redacted_as(&marked, revealed, SENSITIVE)
        } else {
            output::as_data(&marked, revealed, self.format)?
        };
        if marked.contains_marks() && !self.reveal {
            warnings.push(layers::hidden_secrets(&marked));
        }
        Ok(shown)
    }
}

//! Output formats.

pub(crate) mod blame;
pub(crate) mod brief;
pub(crate) mod derivation;
pub(crate) mod github;
pub(crate) mod host_names;
mod json;
pub(crate) mod junit;
pub(crate) mod markdown;
mod notation;
pub(crate) mod place;
mod secrets;
pub(crate) mod settings;
pub(crate) mod shell;
mod text;

use std::io::{self, IsTerminal as _, Write as _};

use clap::ValueEnum;
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_edit::convert::{map_to_body, value_to_expression};
use strata_value::Value;

pub(crate) use notation::{notation, verbatim};
pub(crate) use secrets::{as_answer, as_data, is_for_script, redacted};
pub(crate) use strata_terraform::exact_numbers;

use crate::global::Global;
use crate::report::{Failure, Status};
use crate::terminal;

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Format {
    /// JSON.
    Json,
    /// YAML.
    Yaml,
    /// HCL.
    Hcl,
    /// `NAME='value'` lines that a shell can source.
    #[value(alias = "dotenv")]
    Env,
    /// Strings unquoted, anything else as JSON.
    Raw,
    /// Keys and values in columns.
    Table,
}

impl Format {
    /// Whether a shell takes the output as it is. `eval "$(…)"` ignores the status, so such output is whole or empty.
    pub(crate) const fn is_bare(self) -> bool {
        matches!(self, Self::Raw | Self::Env)
    }
}

#[derive(Clone, Copy, Debug)]
pub(crate) struct Style {
    pub(crate) pretty: bool,
    pub(crate) color: bool,
}

impl Style {
    /// Pretty if standard output is a terminal.
    pub(crate) fn of_stdout(global: Global) -> Self {
        Self { pretty: io::stdout().is_terminal(), color: global.colors(&io::stdout()) }
    }
}

/// The result always ends with a newline.
pub(crate) fn value(value: &Value, format: Format, style: Style) -> Result<String, Diagnostics> {
    let mut text = match format {
        Format::Json => json::write(value, style),
        Format::Yaml => Ok(strata_codec::yaml::write(value)),
        Format::Hcl => hcl(value),
        Format::Env => shell::of_root_keys(value),
        Format::Raw => text::raw(value),
        Format::Table => text::table(value),
    }?;
    if !text.ends_with('\n') {
        text.push('\n');
    }
    Ok(text)
}

/// Pretty-prints if standard output is a terminal.
pub(crate) fn print(value: &Value, format: Format, global: Global) -> Result<(), Failure> {
    terminal::show_data(&self::value(value, format, Style::of_stdout(global))?, global)
}

/// Writes text to standard output as it is, and never to a pager.
pub(crate) fn write(text: &str) -> io::Result<()> {
    let mut out = io::stdout().lock();
    out.write_all(text.as_bytes())?;
    out.flush()
}

/// Like [`terminal::show`], for a command that changes something and must not wait for a pager.
pub(crate) fn print_result(
    status: Status,
    write: impl FnOnce(&mut dyn io::Write) -> io::Result<()>,
) -> Result<Status, Failure> {
    let mut out = io::BufWriter::with_capacity(1 << 16, io::stdout().lock());
    terminal::unless_unread(write(&mut out).and_then(|()| out.flush()))?;
    Ok(status)
}

fn cannot(format: &str, why: impl std::fmt::Display) -> Diagnostic {
    Diagnostic::error("output-format", format!("cannot write the value as {format}: {why}"))
        .hint("choose another `--format`")
}

fn compact(value: &Value) -> Result<String, Diagnostics> {
    strata_value::json::write(value, &strata_value::json::Options::default())
        .map_err(|failure| cannot("JSON", failure).into())
}

fn hcl(value: &Value) -> Result<String, Diagnostics> {
    let body = value.as_map().and_then(map_to_body);
    body.unwrap_or_else(|| value_to_expression(value)).map_err(|why| cannot("HCL", why).into())
}

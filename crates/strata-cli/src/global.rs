//! Options that every command takes.

use std::env;

use anstream::stream::RawStream;
use anstream::{AutoStream, ColorChoice};
use clap::{Args, ValueEnum};

pub(crate) const HEADING: &str = "Global options";

#[derive(Args, Clone, Copy, Debug)]
#[expect(clippy::struct_excessive_bools, reason = "they are switches")]
pub(crate) struct Global {
    /// When to use colors. `auto` honors `NO_COLOR`, `CLICOLOR` and `CLICOLOR_FORCE`
    #[arg(long, value_enum, default_value_t = Color::Auto, global = true, value_name = "WHEN")]
    #[arg(help_heading = HEADING)]
    pub(crate) color: Color,
    /// The format of errors and warnings
    #[arg(long, value_enum, default_value_t = MessageFormat::Full, global = true,
        alias = "log-format", value_name = "FORMAT", help_heading = HEADING)]
    pub(crate) message_format: MessageFormat,
    /// Fail for any warning
    #[arg(long, global = true, help_heading = HEADING)]
    pub(crate) strict: bool,
    /// Show errors only
    #[arg(short, long, global = true, conflicts_with = "verbose", help_heading = HEADING)]
    pub(crate) quiet: bool,
    /// Print more detail, such as the files that were read
    #[arg(short, long, global = true, help_heading = HEADING)]
    pub(crate) verbose: bool,
    /// Print a long result without the pager, which is `STRATA_PAGER`, `PAGER` or `less`
    #[arg(long, global = true, help_heading = HEADING)]
    pub(crate) no_pager: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum Color {
    Auto,
    Always,
    Never,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum MessageFormat {
    /// With the source line, underlined.
    #[value(alias = "text")]
    Full,
    /// One line each.
    Concise,
    /// One JSON object per line.
    Json,
}

impl Global {
    /// Whether a stream is colored. `auto` follows `NO_COLOR`, `CLICOLOR`, `CLICOLOR_FORCE` and `TERM`.
    pub(crate) fn colors(self, stream: &impl RawStream) -> bool {
        match self.color {
            Color::Always => true,
            Color::Never => false,
            Color::Auto => {
                // In CI, `anstream` enables color even on a dumb terminal.
                let is_dumb = env::var_os("TERM").is_some_and(|term| term == "dumb");
                let is_forced = env::var_os("CLICOLOR_FORCE").is_some_and(|force| force != "0");
                AutoStream::choice(stream) != ColorChoice::Never && (is_forced || !is_dumb)
            }
        }
    }
}

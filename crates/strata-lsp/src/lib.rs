//! Serves an editor over the Language Server Protocol. All answers come from [`strata_ide`].
//!
//! Three threads share the work, so that a slow answer never delays a quick one:
//!
//! ```text
//! editor ─► session ──────────────────────────────► writer ─► editor
//!              │   formatting, outline, cancelling     ▲
//!              └─► worker ─────────────────────────────┘
//!                  everything that needs a site
//! ```
//!
//! The worker drops what it is doing when that is cancelled. It sets slow work aside while a completion waits.
//!
//! The server writes no log, because the messages of an editor have whole files in them.

mod actions;
mod capabilities;
mod client;
mod convert;
mod document;
mod hover;
mod lines;
mod questions;
mod render;
mod session;
mod uris;
mod worker;

use std::io::{BufRead, Write};
use std::path::PathBuf;

use strata_diagnostics::Diagnostic;
use strata_workspace::Options;

/// What the server cannot learn from the editor.
#[derive(Clone, Debug, Default)]
pub struct Config {
    /// Each site is opened with these.
    pub options: Options,
    /// Where rendered templates and the chosen hosts are kept.
    pub directory: Option<PathBuf>,
    /// The version of the program.
    pub version: &'static str,
}

/// Serves one editor until it says `exit`. It fails if the editor breaks the protocol, or leaves without `shutdown`.
#[expect(clippy::result_large_err, reason = "it returns once")]
pub fn serve(
    input: impl BufRead,
    output: impl Write + Send + 'static,
    config: Config,
) -> Result<(), Diagnostic> {
    let (client, writer) = client::Client::writing_to(output);
    let result = session::run(input, &client, config);
    client.close();
    // The thread only writes, and ends at the first failure.
    let _ = writer.join();
    result.map_err(|message| {
        Diagnostic::error("io", message)
            .hint("let an editor start `strata lsp`, as the manual describes")
    })
}

//! Fetches documents from servers.

use std::borrow::Borrow;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap};
use strata_sources::{Address, FetchError, Fetcher, Options};

use crate::directories;
use crate::{input, interrupt};

/// The message code for a failed fetch.
pub(crate) const FETCH: &str = "fetch";

/// No option takes a password. Credentials come from the URL, the environment or a file.
#[derive(clap::Args, Clone, Debug, Default)]
#[command(next_help_heading = "Servers")]
#[group(skip)]
pub(crate) struct Args {
    /// Use cached documents instead of contacting servers
    #[arg(long)]
    offline: bool,
    /// Timeout for a document, in seconds [default: 60]
    #[arg(long, value_name = "SECONDS", value_parser = clap::value_parser!(u64).range(1..))]
    timeout: Option<u64>,
    /// Trust these PEM certificates instead of the system certificates, for HTTPS and NATS
    #[arg(long, value_name = "FILE")]
    ca_file: Option<PathBuf>,
    /// The NATS server [default: `NATS_URL`, or the context's server]
    #[cfg(feature = "nats")]
    #[arg(long, value_name = "URL")]
    nats_server: Option<String>,
    /// The NATS credentials file [default: from `NATS_…` variables or the context]
    #[cfg(feature = "nats")]
    #[arg(long, value_name = "FILE")]
    nats_creds: Option<PathBuf>,
    /// Use this `nats` CLI context and ignore `NATS_…` variables [default: `NATS_CONTEXT`, then the
    /// context `CCM`, then the selected one]
    #[cfg(feature = "nats")]
    #[arg(long, value_name = "NAME")]
    context: Option<String>,
}

impl Args {
    /// The fetcher connects on first use.
    pub(crate) fn fetcher(&self) -> Fetcher {
        // If this fails, a signal may leave a harmless temporary file in the cache.
        let _ = interrupt::finish_files();
        Fetcher::new(self.options())
    }

    /// Uses this NATS context, unless the command line names one.
    #[cfg_attr(
        not(feature = "nats"),
        expect(unused_mut, unused_variables, reason = "only NATS has contexts")
    )]
    pub(crate) fn or_context(mut self, name: Option<&str>) -> Self {
        #[cfg(feature = "nats")]
        {
            self.context = self.context.or_else(|| name.map(str::to_owned));
        }
        self
    }

    pub(crate) fn options(&self) -> Options {
        let mut options = Options {
            offline: self.offline,
            cache: directories::cache().map(|cache| cache.join("documents")),
            ca_file: self.ca_file.clone(),
            proxy_from_environment: true,
            #[cfg(feature = "nats")]
            nats: self.nats(),
            ..Options::default()
        };
        if let Some(seconds) = self.timeout {
            options.whole_limit = Duration::from_secs(seconds);
            options.connect_limit = options.connect_limit.min(options.whole_limit);
        }
        options
    }

    #[cfg(feature = "nats")]
    fn nats(&self) -> strata_sources::NatsOptions {
        let named = self.context.is_some();
        let mut nats = strata_sources::NatsOptions::from_environment(|name| {
            variable(name).filter(|_| !(named && name.starts_with("NATS_")))
        });
        if let Some(creds) = &self.nats_creds {
            (nats.user, nats.password, nats.nkey, nats.token) = (None, None, None, None);
            (nats.jwt, nats.seed) = (None, None);
            nats.creds = Some(creds.clone());
        }
        if self.timeout.is_some() {
            nats.timeout = None;
        }
        nats.tls_ca = self.ca_file.clone().or(nats.tls_ca);
        nats.server = self.nats_server.clone().or(nats.server);
        nats.context = self.context.clone().or(nats.context);
        nats
    }
}

/// Reads a document from a file, standard input (`-`) or a server.
///
/// A failure to cache the document is only a warning.
pub(crate) fn read<F: Borrow<Fetcher>>(
    source: &str,
    fetcher: impl FnOnce() -> F,
    sources: &SourceMap,
    warnings: &mut Diagnostics,
) -> Result<Arc<SourceFile>, Diagnostics> {
    let address = Address::parse(source)
        .map_err(|error| Diagnostic::error("usage", error.message()).hint(error.help()))?;
    if let Address::File(path) = address {
        return input::source(Path::new(&path), sources);
    }
    let fetcher = fetcher();
    let fetcher = fetcher.borrow();
    let document = fetcher.fetch(source).map_err(|error| diagnostic(&error, fetcher))?;
    warnings.extend(document.not_kept.as_deref().map(not_kept));
    Ok(sources.add(&*document.name, document.text))
}

pub(crate) fn not_kept(why: &FetchError) -> Diagnostic {
    Diagnostic::warning(FETCH, why.message()).hint(why.help())
}

pub(crate) fn diagnostic(error: &FetchError, fetcher: &Fetcher) -> Diagnostics {
    let code = if error.is_operational() { FETCH } else { "usage" };
    let mut diagnostic = Diagnostic::error(code, error.message()).hint(error.help());
    if let Some(message) = fetcher.server_message() {
        diagnostic = diagnostic.note(format!("the server says: {message}"));
    }
    diagnostic.into()
}

pub(crate) fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}

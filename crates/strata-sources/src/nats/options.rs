//! NATS connection settings.

use std::fmt;
use std::path::PathBuf;

use async_nats::ServerAddr;
use strata_diagnostics::{is_key_material, redact};

use super::reference::Setting;

/// The server, credentials and TLS settings for NATS. `Debug` hides secrets.
///
/// Unset fields come from the `nats` CLI context named by `context`. If neither a context nor a
/// server is set, Strata tries the context `CCM` and then the selected one.
///
/// The first of `user`, `creds`, `nkey` and `jwt` that is set wins, and `token` is sent in addition.
/// Each secret may be a reference: `file://PATH`, `env://NAME` or `data:;base64,…`. User info in a
/// server's URL applies to that server, and replaces all of them but `creds` and `jwt`.
///
/// A `tls://` URL, `tls_ca`, `tls_cert` or `tls_first` makes TLS required for all servers.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct NatsOptions {
    /// A comma-separated list of `nats://HOST:PORT` or `tls://HOST:PORT` URLs.
    pub server: Option<String>,
    /// The user name.
    pub user: Option<String>,
    /// The password for `user`.
    pub password: Option<String>,
    /// An authentication token.
    pub token: Option<String>,
    /// A credentials file, containing a JWT and a seed.
    pub creds: Option<PathBuf>,
    /// A file containing an nkey seed.
    pub nkey: Option<PathBuf>,
    /// A user JWT.
    pub jwt: Option<String>,
    /// The nkey seed for `jwt`.
    pub seed: Option<String>,
    /// Proxies are not supported, so the only useful value is `none`, which overrides the context's
    /// proxy.
    pub socks_proxy: Option<String>,
    /// The request timeout, for example `1m30s`. Overrides
    /// [`Options::whole_limit`](crate::Options::whole_limit).
    pub timeout: Option<String>,
    /// The client certificate file. Requires `tls_key`.
    pub tls_cert: Option<PathBuf>,
    /// The private key file for `tls_cert`.
    pub tls_key: Option<PathBuf>,
    /// A PEM file to trust instead of the system certificates.
    pub tls_ca: Option<PathBuf>,
    /// The `JetStream` domain.
    pub js_domain: Option<String>,
    /// The `JetStream` API prefix. Defaults to `$JS.API`.
    pub js_api_prefix: Option<String>,
    /// The prefix for reply subjects. Defaults to `_INBOX`.
    pub inbox_prefix: Option<String>,
    /// Start TLS before the server's greeting.
    pub tls_first: bool,
    /// The name of a context.
    pub context: Option<String>,
    /// The `nats` CLI's configuration directory: `$XDG_CONFIG_HOME/nats` or `~/.config/nats`.
    pub context_dir: Option<PathBuf>,
    /// The directory that a leading `~` in a path expands to.
    pub home: Option<PathBuf>,
}

impl NatsOptions {
    /// Reads the same variables as the `nats` CLI: `NATS_URL`, `NATS_USER`, `NATS_PASSWORD`,
    /// `NATS_TOKEN`, `NATS_CREDS`, `NATS_NKEY`, `NATS_JWT`, `NATS_SEED`, `NATS_CERT`, `NATS_KEY`,
    /// `NATS_CA`, `NATS_SOCKS_PROXY`, `NATS_TIMEOUT`, `NATS_CONTEXT`, `XDG_CONFIG_HOME`, and `HOME`
    /// or `USERPROFILE`.
    ///
    /// Empty variables are ignored. A user without a password is treated as a token.
    pub fn from_environment(variable: impl Fn(&str) -> Option<String>) -> NatsOptions {
        let text = |name: &str| variable(name).filter(|value| !value.is_empty());
        let path = |name: &str| text(name).map(PathBuf::from);
        let home = path("HOME").or_else(|| path("USERPROFILE"));
        let config = path("XDG_CONFIG_HOME")
            .filter(|directory| directory.is_absolute())
            .or_else(|| home.as_ref().map(|home| home.join(".config")));
        let password = text("NATS_PASSWORD");
        let (user, token) = match text("NATS_USER") {
            Some(token) if password.is_none() => (None, Some(token)),
            user => (user, text("NATS_TOKEN")),
        };
        NatsOptions {
            server: text("NATS_URL"),
            user,
            password,
            token,
            creds: path("NATS_CREDS"),
            nkey: path("NATS_NKEY"),
            jwt: text("NATS_JWT"),
            seed: text("NATS_SEED"),
            socks_proxy: text("NATS_SOCKS_PROXY"),
            timeout: text("NATS_TIMEOUT"),
            tls_cert: path("NATS_CERT"),
            tls_key: path("NATS_KEY"),
            tls_ca: path("NATS_CA"),
            context: text("NATS_CONTEXT"),
            context_dir: config.map(|config| config.join("nats")),
            home,
            ..NatsOptions::default()
        }
    }

    /// Whether there are credentials other than a token, which goes with any of them.
    pub(super) fn has_identity(&self) -> bool {
        self.user.is_some() || self.creds.is_some() || self.nkey.is_some() || self.jwt.is_some()
    }

    pub(super) fn setting<'a>(&'a self, name: &'static str, value: &'a str) -> Setting<'a> {
        Setting { name, value, home: self.home.as_deref() }
    }
}

impl fmt::Debug for NatsOptions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let hidden = |secret: &Option<String>| secret.as_ref().map(|_| "REDACTED");
        let file = |path: &Option<PathBuf>| {
            let text = path.as_ref()?.to_string_lossy().into_owned();
            let is_path = !text.contains(':') && !is_key_material(&text);
            Some(if is_path { text } else { "REDACTED".to_owned() })
        };
        f.debug_struct("NatsOptions")
            .field("server", &self.server.as_deref().map(redact_servers))
            .field("user", &hidden(&self.user))
            .field("password", &hidden(&self.password))
            .field("token", &hidden(&self.token))
            .field("creds", &file(&self.creds))
            .field("nkey", &file(&self.nkey))
            .field("jwt", &hidden(&self.jwt))
            .field("seed", &hidden(&self.seed))
            .field("tls_cert", &file(&self.tls_cert))
            .field("tls_key", &file(&self.tls_key))
            .field("tls_ca", &self.tls_ca)
            .field("js_domain", &self.js_domain)
            .field("context", &self.context)
            .field("context_dir", &self.context_dir)
            .finish_non_exhaustive()
    }
}

pub(super) fn parse_server(text: &str) -> Option<ServerAddr> {
    text.trim().parse().ok().filter(|address: &ServerAddr| !address.host().is_empty())
}

pub(super) fn redact_servers(servers: &str) -> String {
    // A comma in a password splits it, and the first part is then no valid address.
    let is_invalid = |text: &str| !text.trim().is_empty() && parse_server(text).is_none();
    match servers.rsplit_once('@') {
        Some((_, host)) if servers.contains(',') && servers.split(',').any(is_invalid) => {
            format!("REDACTED@{host}")
        }
        _ => servers.split(',').map(|server| redact(server.trim())).collect::<Vec<_>>().join(","),
    }
}

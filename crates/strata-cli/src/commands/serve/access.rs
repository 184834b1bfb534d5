//! The options that say where the server listens, and whom it answers.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_server::Access;

use super::registry::random_word;
use crate::input;

pub(super) const DEFAULT_ADDRESS: SocketAddr =
    SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), 7878);

/// A shorter access token is an error, because the server does not slow down guesses.
const MIN_TOKEN_BYTES: usize = 16;
/// The size of the file with the access token. A larger one is an error.
const MAX_TOKEN_BYTES: u64 = 4096;

#[derive(clap::Args, Debug)]
pub(super) struct AccessOptions {
    /// The IP address and port, or only a port; other than loopback, it needs `--token-file` or `--behind-proxy`
    #[arg(long, value_name = "ADDRESS", default_value_t = DEFAULT_ADDRESS, value_parser = address,
        help_heading = "Access")]
    pub(super) listen: SocketAddr,
    /// Require the token in this file; clients send it as a password or as a bearer token
    #[arg(long, value_name = "FILE", help_heading = "Access")]
    token_file: Option<PathBuf>,
    /// Admit everybody, because a proxy in front authenticates the users
    #[arg(long, help_heading = "Access")]
    behind_proxy: bool,
    /// Also answer requests for this host name; repeatable
    #[arg(long, value_name = "NAME", value_parser = host_name, help_heading = "Access")]
    allow_host: Vec<String>,
    /// The path below which a proxy shows the explorer, for example `/strata`
    #[arg(long, value_name = "PATH", value_parser = base_path, help_heading = "Access")]
    pub(super) base_path: Option<String>,
}

impl AccessOptions {
    /// Also returns the token that must be in each path, if the system cannot tell its users apart.
    pub(super) fn access(&self) -> Result<(Access, Option<String>), Diagnostics> {
        let is_loopback = self.listen.ip().to_canonical().is_loopback();
        if !is_loopback && self.token_file.is_none() && !self.behind_proxy {
            let message = format!("anyone who can reach {} could read the data", self.listen);
            let hint =
                "add `--token-file FILE`, or `--behind-proxy` if a proxy authenticates the users";
            return Err(Diagnostic::error("serve-listen", message).hint(hint).into());
        }
        let access = if is_loopback { Access::loopback() } else { Access::network() };
        let access = access.with_names(self.allow_host.iter().cloned());
        let mut access = access.below(self.base_path.as_deref().unwrap_or_default());
        if let Some(path) = &self.token_file {
            return Ok((access.with_token(&token(path)?), None));
        }
        if self.behind_proxy {
            return Ok((access, None));
        }
        if strata_server::can_identify_clients() {
            access = access.for_owner();
            if !is_in_wsl() {
                return Ok((access, None));
            }
        }
        let token = random_word().map_err(|error| {
            Diagnostic::error("serve-token", format!("cannot make a token: {error}"))
                .hint("pass one with `--token-file FILE`")
        })?;
        Ok((access.with_path_token(&token), Some(token)))
    }
}

/// There, a browser on Windows connects through a relay, which does not tell its user.
fn is_in_wsl() -> bool {
    let release = std::fs::read_to_string("/proc/sys/kernel/osrelease").unwrap_or_default();
    std::env::var_os("WSL_DISTRO_NAME").is_some() || release.to_lowercase().contains("microsoft")
}

fn token(path: &Path) -> Result<String, Diagnostics> {
    let name = input::name(path);
    let bytes = input::at_most(path, MAX_TOKEN_BYTES)
        .map_err(|error| error.diagnostic(&name, "io", input::CHECK_PATH))?;
    let text = strata_codec::decode(&name, bytes)?;
    let token = text.trim();
    let why = if !token.bytes().all(|byte| byte.is_ascii_graphic()) {
        "must be one word of ASCII characters".to_owned()
    } else if token.len() < MIN_TOKEN_BYTES {
        format!("has fewer than {MIN_TOKEN_BYTES} characters")
    } else {
        return Ok(token.to_owned());
    };
    Err(Diagnostic::error("serve-token", format!("the token in `{name}` {why}"))
        .hint("create one with `openssl rand -hex 32`")
        .into())
}

/// Reads `IP:PORT`, `IP`, `PORT` or `localhost:PORT`.
fn address(text: &str) -> Result<SocketAddr, &'static str> {
    if let Ok(port) = text.strip_prefix("localhost:").unwrap_or(text).parse() {
        return Ok(SocketAddr::new(DEFAULT_ADDRESS.ip(), port));
    }
    if let Ok(ip) = text.parse() {
        return Ok(SocketAddr::new(ip, DEFAULT_ADDRESS.port()));
    }
    text.parse()
        .map_err(|_| "write an IP address and a port, such as `127.0.0.1:7878` or `[::1]:7878`")
}

/// Returns the path with its first slash, and without its last one.
fn base_path(text: &str) -> Result<String, &'static str> {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-._/".contains(c);
    let segments: Vec<_> = text.split('/').filter(|it| !it.is_empty()).collect();
    if !text.chars().all(is_plain) || segments.iter().any(|it| it.starts_with('.')) {
        return Err("write only a path of letters, digits, `-`, `.` and `_`, such as `/strata`");
    }
    Ok(segments.into_iter().flat_map(|it| ["/", it]).collect())
}

fn host_name(text: &str) -> Result<String, &'static str> {
    let is_name =
        !text.is_empty() && text.chars().all(|c| c.is_ascii_alphanumeric() || "-._".contains(c));
    if !is_name {
        return Err("write one name without a scheme or a port, such as `strata.example.com`");
    }
    Ok(text.trim_end_matches('.').to_owned())
}

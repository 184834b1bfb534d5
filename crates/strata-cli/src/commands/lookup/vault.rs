//! `lookup --vault`: the server, as the `vault` command finds it.

use std::fs;

use strata_diagnostics::Diagnostics;
use strata_fetch::vault::{IGNORE, Server, Vault};

use crate::directories;
use crate::remote::variable;
use crate::report::usage;

/// Returns `None` if the levels of Vault stay unknown. It reads the settings of the `vault` command.
pub(super) fn open(is_wanted: bool) -> Result<Option<Vault>, Diagnostics> {
    let token = variable("VAULT_TOKEN");
    if token.as_deref() == Some(IGNORE) {
        return Ok(Some(Vault::new(None)));
    }
    if !is_wanted {
        return Ok(None);
    }
    let saved = || fs::read_to_string(directories::home()?.join(".vault-token")).ok();
    let address = variable("VAULT_ADDR").ok_or_else(|| {
        usage("`--vault` needs `VAULT_ADDR`", "set it; the address in hiera.yaml gets no token")
    })?;
    let token = token.or_else(saved).ok_or_else(|| {
        usage("`--vault` needs a token", "run `vault login`, or set `VAULT_TOKEN`")
    })?;
    let namespace = variable("VAULT_NAMESPACE");
    let mut server = Server { address, token, namespace, ..Server::default() };
    server.http.ca_file = variable("VAULT_CACERT").map(Into::into);
    server.http.cert_file = variable("VAULT_CLIENT_CERT").map(Into::into);
    server.http.key_file = variable("VAULT_CLIENT_KEY").map(Into::into);
    server.http.proxy_from_environment = true;
    Ok(Some(Vault::new(Some(server))))
}

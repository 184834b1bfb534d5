//! `lookup --vault`, and the paths in Vault that an explanation lists.

use std::fmt::Write as _;
use std::fs;

use strata_diagnostics::{Diagnostic, Diagnostics, one_line};
use strata_fetch::vault::{IGNORE, Server, Vault};
use strata_hiera::{Facts, Tree};

use crate::directories;
use crate::remote::variable;

/// Returns `None` if the levels of Vault stay unknown. It reads the settings of the `vault` command.
pub(super) fn open(is_wanted: bool) -> Result<Option<Vault>, Diagnostics> {
    let token = variable("VAULT_TOKEN");
    if token.as_deref() == Some(IGNORE) {
        return Ok(Some(Vault::new(None)));
    }
    if !is_wanted {
        return Ok(None);
    }
    let missing = |message: &str, hint: &str| Diagnostic::error("usage", message).hint(hint);
    let saved = || fs::read_to_string(directories::home()?.join(".vault-token")).ok();
    let mut server = Server::default();
    server.address = variable("VAULT_ADDR").ok_or_else(|| {
        missing("`--vault` needs `VAULT_ADDR`", "set it; the address in hiera.yaml gets no token")
    })?;
    server.token = token.or_else(saved).ok_or_else(|| {
        missing("`--vault` needs a token", "run `vault login`, or set `VAULT_TOKEN`")
    })?;
    server.namespace = variable("VAULT_NAMESPACE");
    server.http.ca_file = variable("VAULT_CACERT").map(Into::into);
    server.http.cert_file = variable("VAULT_CLIENT_CERT").map(Into::into);
    server.http.key_file = variable("VAULT_CLIENT_KEY").map(Into::into);
    server.http.proxy_from_environment = true;
    Ok(Some(Vault::new(Some(server))))
}

/// Lists the paths that Puppet reads for some keys if Vault has none of them. `tree` is not in use yet.
pub(super) fn paths(tree: Tree, host: &Facts, keys: &[String]) -> Vec<String> {
    let vault = Vault::new(None);
    let tree = tree.with_functions(vault.functions());
    let host = tree.host(host.clone());
    for key in keys {
        // The real lookup reports any error.
        let _ = host.query(&[key], &strata_hiera::Query::default());
    }
    vault.paths()
}

pub(super) fn text(paths: &[String]) -> String {
    let mut text = String::new();
    if !paths.is_empty() {
        text.push_str("\nPuppet reads these paths in Vault, until one has the secret:\n");
    }
    for path in paths {
        let _ = writeln!(text, "  {}", one_line(path));
    }
    text
}

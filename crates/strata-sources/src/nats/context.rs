//! Reads `nats` CLI contexts. Each is stored in `context/NAME.json`, and `context.txt` names the
//! selected one.

use std::io;
use std::path::{Path, PathBuf};

use serde::Deserialize;

use super::failure::NatsFailure;
use super::options::NatsOptions;

/// Choria CCM's default context.
const DEFAULT: &str = "CCM";

/// The context fields that affect the connection.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Context {
    url: String,
    token: String,
    user: String,
    password: String,
    creds: String,
    nkey: String,
    cert: String,
    key: String,
    ca: String,
    nsc: String,
    jetstream_domain: String,
    jetstream_api_prefix: String,
    inbox_prefix: String,
    tls_first: bool,
    socks_proxy: String,
    user_jwt: String,
    user_seed: String,
}

/// Fills in unset options from the context, if there is one.
pub(super) fn complete(options: &NatsOptions) -> Result<NatsOptions, NatsFailure> {
    let Some(directory) = &options.context_dir else {
        return match &options.context {
            Some(name) => Err(NatsFailure::NoContext { name: name.clone() }),
            None => Ok(options.clone()),
        };
    };
    let name = match &options.context {
        Some(name) => Some(name.clone()),
        None if options.server.is_some() => None,
        None if file(directory, DEFAULT).is_file() => Some(DEFAULT.to_owned()),
        None => selected(directory)?,
    };
    match name {
        Some(name) => overlay(options, read(directory, &name)?, &name),
        None => Ok(options.clone()),
    }
}

fn file(directory: &Path, name: &str) -> PathBuf {
    directory.join("context").join(format!("{name}.json"))
}

fn selected(directory: &Path) -> Result<Option<String>, NatsFailure> {
    let text = read_file(&directory.join("context.txt"))?;
    Ok(text.map(|text| text.trim().to_owned()).filter(|name| !name.is_empty()))
}

fn read(directory: &Path, name: &str) -> Result<Context, NatsFailure> {
    let no_context = || NatsFailure::NoContext { name: name.to_owned() };
    let path = if Path::new(name).is_absolute() {
        PathBuf::from(name)
    } else if name.is_empty() || name.contains("..") || name.contains(['/', '\\']) {
        // The `nats` CLI has the same rule, which keeps names inside the directory.
        return Err(no_context());
    } else {
        file(directory, name)
    };
    let text = read_file(&path)?.ok_or_else(no_context)?;
    // Report only the location, because serde's message could quote a secret.
    serde_json::from_str(&text).map_err(|error| NatsFailure::BadContext {
        path,
        line: error.line(),
        column: error.column(),
    })
}

fn read_file(path: &Path) -> Result<Option<String>, NatsFailure> {
    match std::fs::read_to_string(path) {
        Ok(text) => Ok(Some(text)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(source) => Err(NatsFailure::File { path: path.to_owned(), source }),
    }
}

fn overlay(
    options: &NatsOptions,
    context: Context,
    name: &str,
) -> Result<NatsOptions, NatsFailure> {
    let unsupported = [
        ("nsc", !context.nsc.is_empty()),
        ("socks_proxy", !context.socks_proxy.is_empty() && options.socks_proxy.is_none()),
    ];
    if let Some((field, _)) = unsupported.into_iter().find(|(_, used)| *used) {
        return Err(NatsFailure::UnsupportedContext { name: name.to_owned(), field });
    }
    let text = |value: String| (!value.is_empty()).then_some(value);
    let path = |value: String| text(value).map(PathBuf::from);
    let mut complete = options.clone();
    if !complete.has_identity() {
        complete.user = text(context.user);
        complete.password = text(context.password);
        complete.creds = path(context.creds);
        complete.nkey = path(context.nkey);
        complete.jwt = text(context.user_jwt);
        complete.seed = text(context.user_seed);
    }
    if complete.tls_cert.is_none() {
        complete.tls_cert = path(context.cert);
        complete.tls_key = path(context.key);
    }
    complete.token = complete.token.or_else(|| text(context.token));
    complete.tls_ca = complete.tls_ca.or_else(|| path(context.ca));
    complete.server = complete.server.or_else(|| text(context.url));
    complete.js_domain = complete.js_domain.or_else(|| text(context.jetstream_domain));
    complete.js_api_prefix = complete.js_api_prefix.or_else(|| text(context.jetstream_api_prefix));
    complete.inbox_prefix = complete.inbox_prefix.or_else(|| text(context.inbox_prefix));
    complete.tls_first |= context.tls_first;
    Ok(complete)
}

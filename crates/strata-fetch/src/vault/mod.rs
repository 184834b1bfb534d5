//! The Hiera backends `hiera_vault` and `vault_hiera_hash`. Nothing that they read is stored.
//!
//! The server and the token are the user's. A level's `address`, `token` and certificates are those of the
//! Puppet server, and a checkout must not choose where a token goes.

mod client;
mod hiera_vault;

use std::sync::{Arc, Mutex, PoisonError};

pub use client::Server;
use strata_diagnostics::{Diagnostic, count, one_line};
use strata_hiera::{Call, DECRYPTED, DataHash, FunctionError, Functions};
use strata_value::{Key, Map, Value};

/// The token that makes the levels empty.
pub const IGNORE: &str = "IGNORE-VAULT";

type Found<T> = Result<Option<T>, FunctionError>;

/// Reads secrets for the lookups of one command. Clones share what they have noted.
#[derive(Clone)]
pub struct Vault {
    /// `None` finds nothing.
    server: Option<Arc<Server>>,
    log: Arc<Mutex<Log>>,
}

#[derive(Default)]
struct Log {
    asked: Vec<String>,
    denied: Vec<String>,
}

impl Vault {
    /// Without a server, each level is empty, and [`Self::paths`] lists all that Puppet may read.
    pub fn new(server: Option<Server>) -> Self {
        Self { server: server.map(Arc::new), log: Arc::default() }
    }

    /// The backends, for [`Tree::with_functions`](strata_hiera::Tree::with_functions).
    pub fn functions(&self) -> Functions {
        Functions::new()
            .with_lookup_key("hiera_vault", self.clone())
            .with_data_hash("vault_hiera_hash", self.clone())
    }

    /// Lists the paths that the lookups so far have needed, in order.
    pub fn paths(&self) -> Vec<String> {
        self.log.lock().unwrap_or_else(PoisonError::into_inner).asked.clone()
    }

    /// Returns an error if Vault has denied a path. A lookup goes on after that, but the Puppet server has another token.
    pub fn denial(&self) -> Option<Diagnostic> {
        let log = self.log.lock().unwrap_or_else(PoisonError::into_inner);
        let first = one_line(log.denied.first()?);
        let paths = count(log.denied.len(), "path");
        let error =
            Diagnostic::error("vault-denied", format!("Vault denies {paths}, such as `{first}`"));
        Some(error.hint("the Puppet server may find a secret there; check your token"))
    }

    /// Returns the member `data` of the answer.
    fn read(&self, path: &str) -> Found<Map> {
        let answer = match &self.server {
            Some(server) => server.read(path).map_err(FunctionError::Message)?,
            None => client::Answer::Missing,
        };
        let mut log = self.log.lock().unwrap_or_else(PoisonError::into_inner);
        // Hiera asks each level for this key, which is hardly ever a secret.
        let is_noted = !path.ends_with("/lookup_options") && log.asked.iter().all(|it| it != path);
        if is_noted {
            log.asked.push(path.to_owned());
            if matches!(answer, client::Answer::Denied) {
                log.denied.push(path.to_owned());
            }
        }
        Ok(if let client::Answer::Data(data) = answer { Some(data) } else { None })
    }
}

impl DataHash for Vault {
    fn data_hash(&self, call: &mut Call<'_>) -> Result<Value, FunctionError> {
        let uri = text(call.options, "uri").and_then(|uri| uri.split_once("/v1/"));
        let Some((_, path)) = uri else {
            return Err(FunctionError::Message("the level needs a `uri` with `/v1/`".to_owned()));
        };
        let mut data = self.read(path)?;
        if text(call.options, "version") == Some("v2") {
            data = data.and_then(|it| of_version_2(&it));
        }
        // Hiera interpolates the values, which it can only do before they are marked.
        let secrets = call.interpolate(&Value::map(data.unwrap_or_default()))?;
        let secrets = secrets.as_map().cloned().unwrap_or_default();
        Ok(Value::map(secrets.map_values(|_, entry| hidden(&entry.value))))
    }
}

/// Version 2 of the store puts the secret beside its metadata.
fn of_version_2(data: &Map) -> Option<Map> {
    data.get(Key::new("data"))?.as_map().cloned()
}

/// Marks each leaf as a decrypted one is marked, so that only a plain lookup prints it.
fn hidden(value: &Value) -> Value {
    match (value.as_map(), value.as_seq()) {
        (Some(map), _) => Value::map(map.map_values(|_, entry| hidden(&entry.value))),
        (_, Some(list)) => Value::list(list.iter().map(hidden).collect::<Vec<_>>()),
        _ if value.is_null() => Value::NULL,
        _ => value.clone().marked(DECRYPTED),
    }
}

fn text<'o>(options: &'o Map, name: &str) -> Option<&'o str> {
    options.get(Key::new(name))?.as_str()
}

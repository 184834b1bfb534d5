//! Publishes `register_when_stable` as `ccm` does (`registration` and `model/registration.go` of Choria CCM).

use std::hash::Hasher as _;

use serde_json::Value as Json;
use strata_apply::{Event, Health, Outcome};
use strata_sources::{Nats, Options};
use strata_value::{Value, json};

use super::Registration;

const PREFIX: &str = "choria.ccm.registration.v1";
const STREAM: &str = "REGISTRATION";

pub(super) struct Registrar {
    destination: Registration,
    nats: Nats,
}

impl Registrar {
    pub(super) fn new(destination: Registration, servers: &Options) -> Self {
        Self { destination, nats: Nats::new(servers) }
    }

    /// Returns the entries of a resource that is in its state, and whose checks are all OK.
    pub(super) fn due(event: &Event) -> &[Value] {
        let is_stable = !event.noop
            && !matches!(event.outcome, Outcome::Failed | Outcome::Skipped)
            && event.health.iter().all(|check| check.health == Health::Ok);
        if is_stable { &event.registrations } else { &[] }
    }

    pub(super) fn publish(&self, entry: &Value) -> Result<(), String> {
        let payload =
            json::write(entry, &json::Options::default()).map_err(|_| "it has a secret")?;
        let fields: Json = serde_json::from_str(&payload).map_err(|error| error.to_string())?;
        let subject = subject(&fields);
        let result = match self.destination {
            Registration::Nats => self.nats.announce(&subject, payload.as_bytes()),
            Registration::JetStream => {
                let mut headers = vec![("Nats-Rollup", "sub"), ("Nats-Expected-Stream", STREAM)];
                headers.extend(fields["ttl"].as_str().map(|ttl| ("Nats-TTL", ttl)));
                self.nats.store(&subject, &headers, payload.as_bytes())
            }
        };
        result.map_err(|failure| failure.message())
    }
}

/// The last token tells instances apart. It must be that of `ccm`, so that an entry replaces the one from there.
fn subject(entry: &Json) -> String {
    let [cluster, service, protocol, address] = ["cluster", "service", "protocol", "address"]
        .map(|name| entry[name].as_str().unwrap_or_default());
    // This is how Go prints a missing number.
    let port = entry["port"].as_u64().map_or("%!d(<nil>)".to_owned(), |port| port.to_string());
    let mut instance = fnv::FnvHasher::default();
    instance.write([cluster, service, protocol, address, &port].concat().as_bytes());
    format!(
        "{PREFIX}.{cluster}.{protocol}.{service}.{}.{:016x}",
        address.replace('.', "_"),
        instance.finish()
    )
}

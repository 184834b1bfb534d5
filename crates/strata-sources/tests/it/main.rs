//! Tests against real files and real servers.

mod address;
#[cfg(feature = "http")]
mod cache;
#[cfg(feature = "http")]
mod coding;
#[cfg(feature = "http")]
mod framing;
#[cfg(feature = "http")]
mod http;
#[cfg(unix)]
mod layers;
#[cfg(feature = "nats")]
mod nats;
#[cfg(feature = "nats")]
mod nats_buckets;
#[cfg(feature = "nats")]
mod nats_credentials;
#[cfg(feature = "nats")]
mod nats_objects;
#[cfg(feature = "nats")]
mod nats_protocol;
#[cfg(feature = "nats")]
mod nats_recovery;
#[cfg(feature = "nats")]
mod nats_server;
#[cfg(feature = "http")]
mod post;
#[cfg(feature = "http")]
mod proxies;
#[cfg(unix)]
mod publish;
#[cfg(feature = "http")]
mod trust;
#[cfg(feature = "http")]
mod web;

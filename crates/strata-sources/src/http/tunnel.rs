//! Finds out why a proxy opened no tunnel.

use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::client::legacy::connect::proxy::{SocksV5, Tunnel};
use tower_service::Service;

use crate::net;

// hyper-util does not export these types under a name.
type TunnelError = <Tunnel<HttpConnector> as Service<hyper::Uri>>::Error;
type SocksError = <SocksV5<HttpConnector> as Service<hyper::Uri>>::Error;

#[derive(PartialEq)]
pub(super) enum TunnelFailure {
    /// An HTTP proxy answered with status 407.
    Unauthorized,
    /// An HTTP proxy answered with another error, whose status hyper drops.
    Refused,
    /// A SOCKS proxy does not accept this way to log in.
    LoginMethod,
    /// A SOCKS proxy rejected the credentials.
    Password,
    Other(String),
}

impl TunnelFailure {
    pub(super) fn of(error: &reqwest::Error) -> Self {
        let reason = net::root_cause(error);
        match (net::find::<TunnelError>(error), net::find::<SocksError>(error)) {
            (Some(TunnelError::ProxyAuthRequired), _) => Self::Unauthorized,
            (Some(TunnelError::TunnelUnsuccessful), _) => Self::Refused,
            (_, Some(SocksError::Inner(cause))) => Self::Other(net::root_cause(cause)),
            // Nothing but their text tells these apart. The tests notice if it changes.
            (_, Some(SocksError::V5(cause))) => match cause.to_string().as_str() {
                "server does not support user/pass authentication"
                | "server implements authentication incorrectly" => Self::LoginMethod,
                "credentials not accepted" => Self::Password,
                _ => Self::Other(reason),
            },
            _ => Self::Other(reason),
        }
    }
}

//! The SOCKS 5 handshake (RFC 1928), with optional password authentication (RFC 1929).

use std::io::{self, Read as _};
use std::net::{IpAddr, SocketAddr};

use url::Url;

use super::send::credentials;
use crate::net::{Deadline, Stream, invalid, resolve};

pub(super) const DEFAULT_PORT: u16 = 1080;

const VERSION: u8 = 5;
const PASSWORD_VERSION: u8 = 1;
const METHOD_NONE: u8 = 0;
const METHOD_PASSWORD: u8 = 2;
const CONNECT: u8 = 1;
const IPV4: u8 = 1;
const DOMAIN: u8 = 3;
const IPV6: u8 = 4;
const SUCCESS: u8 = 0;

/// Asks the proxy to connect to a host. With `socks5h` the proxy resolves the name, with `socks5` we do.
pub(super) fn connect(
    stream: &mut Stream,
    proxy: &Url,
    host: &str,
    port: u16,
    deadline: Deadline,
) -> io::Result<()> {
    let ip = match proxy.scheme() {
        "socks5" => resolve(host, port, deadline)?.first().map(SocketAddr::ip),
        _ => host.parse().ok(),
    };
    let (kind, address) = match ip {
        Some(IpAddr::V4(ip)) => (IPV4, ip.octets().to_vec()),
        Some(IpAddr::V6(ip)) => (IPV6, ip.octets().to_vec()),
        None => (DOMAIN, length_prefixed(host.as_bytes())?),
    };
    log_in(stream, proxy)?;
    // RFC 1928, sections 4 to 6.
    stream.send(&[&[VERSION, CONNECT, 0, kind], &address[..], &port.to_be_bytes()].concat())?;
    let address_length = match receive(stream)? {
        [VERSION, SUCCESS, _, IPV4] => 4,
        [VERSION, SUCCESS, _, IPV6] => 16,
        [VERSION, SUCCESS, _, DOMAIN] => receive::<1>(stream)?[0],
        [_, code, ..] => {
            return Err(invalid(format!("it refused the tunnel (SOCKS reply {code})")));
        }
    };
    // Skip the proxy's outgoing address and port.
    stream.read_exact(&mut vec![0; usize::from(address_length) + 2])
}

/// RFC 1928, section 3, and RFC 1929, section 2.
fn log_in(stream: &mut Stream, proxy: &Url) -> io::Result<()> {
    let credentials = credentials(proxy);
    stream.send(match credentials {
        Some(_) => &[VERSION, 2, METHOD_NONE, METHOD_PASSWORD],
        None => &[VERSION, 1, METHOD_NONE],
    })?;
    match (receive(stream)?, credentials) {
        ([VERSION, METHOD_NONE], _) => Ok(()),
        ([VERSION, METHOD_PASSWORD], Some([user, password])) => {
            let fields =
                [vec![PASSWORD_VERSION], length_prefixed(&user)?, length_prefixed(&password)?];
            stream.send(&fields.concat())?;
            match receive(stream)? {
                [_, SUCCESS] => Ok(()),
                _ => Err(invalid("it rejected the user name or password")),
            }
        }
        ([VERSION, _], _) => Err(invalid("it requires authentication")),
        _ => Err(invalid("it is not a SOCKS 5 proxy")),
    }
}

fn length_prefixed(field: &[u8]) -> io::Result<Vec<u8>> {
    let length = u8::try_from(field.len())
        .map_err(|_| invalid("SOCKS limits names and passwords to 255 bytes"))?;
    Ok([&[length], field].concat())
}

fn receive<const N: usize>(stream: &mut Stream) -> io::Result<[u8; N]> {
    let mut bytes = [0; N];
    stream.read_exact(&mut bytes).map(|()| bytes)
}

//! Tells whether a client on this machine belongs to the same user as the server.
//!
//! Linux lists each TCP socket with its user (`proc_net(5)`). A connection over loopback has both of its ends there.

use std::fs;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, TcpListener, TcpStream};

const TABLES: [&str; 2] = ["/proc/net/tcp", "/proc/net/tcp6"];

/// The kernel can skip a row while other sockets come and go.
const ATTEMPTS: usize = 3;

/// A row of a table.
struct Row {
    local: SocketAddr,
    remote: SocketAddr,
    user: u32,
}

/// Whether this system can tell who connects, which [`Access::for_owner`](crate::Access::for_owner) needs.
pub fn can_identify_clients() -> bool {
    let try_it = || {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        let _client = TcpStream::connect(listener.local_addr()?)?;
        let (server, client) = listener.accept()?;
        std::io::Result::Ok(is_same_user(server.local_addr()?, client))
    };
    try_it().unwrap_or(false)
}

/// Whether both ends of an accepted connection belong to one user.
pub(crate) fn is_same_user(server: SocketAddr, client: SocketAddr) -> bool {
    let (server, client) = (canonical(server), canonical(client));
    for _ in 0..ATTEMPTS {
        let mut rows = Vec::new();
        for table in TABLES {
            // A system without IPv6 lacks the second.
            rows.extend(fs::read_to_string(table).unwrap_or_default().lines().filter_map(row));
            let user_at = |local, remote| {
                rows.iter().find(|row| row.local == local && row.remote == remote).map(|it| it.user)
            };
            if let (Some(own), Some(other)) = (user_at(server, client), user_at(client, server)) {
                return own == other;
            }
        }
    }
    false
}

/// Returns `None` for the heading, and for a socket that no process has any more. The kernel lists that as root's.
fn row(line: &str) -> Option<Row> {
    let fields: Vec<_> = line.split_whitespace().collect();
    let [_, local, remote, _, _, _, _, user, _, inode, ..] = fields[..] else { return None };
    if inode == "0" {
        return None;
    }
    Some(Row { local: address(local)?, remote: address(remote)?, user: user.parse().ok()? })
}

/// Reads `0100007F:1EC6`. The IP address is in words of 32 bits, each in the byte order of the machine.
fn address(text: &str) -> Option<SocketAddr> {
    let (ip, port) = text.split_once(':')?;
    let mut bytes = Vec::new();
    for start in (0..ip.len()).step_by(8) {
        bytes.extend(u32::from_str_radix(ip.get(start..start + 8)?, 16).ok()?.to_ne_bytes());
    }
    let ip = match <[u8; 4]>::try_from(&bytes[..]) {
        Ok(bytes) => IpAddr::from(bytes),
        Err(_) => Ipv6Addr::from(<[u8; 16]>::try_from(bytes).ok()?).to_canonical(),
    };
    Some(SocketAddr::new(ip, u16::from_str_radix(port, 16).ok()?))
}

/// A client with an IPv6 socket reaches `127.0.0.1` as `::ffff:127.0.0.1`.
fn canonical(address: SocketAddr) -> SocketAddr {
    SocketAddr::new(address.ip().to_canonical(), address.port())
}

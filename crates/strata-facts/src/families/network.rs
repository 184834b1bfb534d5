//! The `network` family: interfaces, addresses and default routes.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};

use strata_value::Value;

use super::interfaces::{self, Interface, Network};
use super::{empty_list, record, strings};
use crate::host_files::HostFiles;

pub(super) fn empty() -> Value {
    network(empty_list(), empty_list(), [None, None])
}

pub(super) fn gather(files: &HostFiles) -> Result<Value, String> {
    let interfaces = interfaces::of_this_host(files)?;
    Ok(facts(&interfaces, local("0.0.0.0:0", PROBE_IPV4), local("[::]:0", PROBE_IPV6)))
}

/// `ipv4` and `ipv6` are the source addresses of the default routes.
fn facts(interfaces: &[Interface], ipv4: Option<IpAddr>, ipv6: Option<IpAddr>) -> Value {
    let owner = |local: Option<IpAddr>| {
        let has =
            |interface: &&Interface| interface.networks.iter().any(|n| Some(n.address) == local);
        interfaces.iter().find(has).map(|interface| interface.name.as_str())
    };
    let owners = [owner(ipv4), owner(ipv6)];
    let mut addresses = Vec::new();
    let mut defaults = [None, None];
    for interface in interfaces {
        for address in interface.networks.iter().map(|n| n.address).filter(is_reachable) {
            let family = usize::from(address.is_ipv6());
            let is_default = owners[family] == Some(interface.name.as_str());
            if is_default {
                defaults[family] = Some(address);
            }
            addresses.push(record([
                ("interface", Value::string(interface.name.as_str())),
                ("address", Value::string(address.to_string())),
                ("ipv4", Value::bool(address.is_ipv4())),
                ("default", Value::bool(is_default)),
            ]));
        }
    }
    let interfaces: Vec<Value> = interfaces.iter().map(interface).collect();
    network(Value::list(interfaces), Value::list(addresses), defaults)
}

fn network(interfaces: Value, addresses: Value, defaults: [Option<IpAddr>; 2]) -> Value {
    let [ipv4, ipv6] = defaults.map(|address| {
        Value::string(address.map_or_else(String::new, |address| address.to_string()))
    });
    record([
        ("interfaces", interfaces),
        ("addresses", addresses),
        ("default_ipv4", ipv4),
        ("default_ipv6", ipv6),
    ])
}

fn interface(interface: &Interface) -> Value {
    let network = |network: &Network| {
        record([("addr", Value::string(format!("{}/{}", network.address, network.prefix)))])
    };
    let facts = [
        ("index", Value::int(interface.index)),
        ("mtu", Value::int(interface.mtu)),
        ("name", Value::string(interface.name.as_str())),
        ("hardwareAddr", Value::string(interface.hardware.as_str())),
        ("flags", strings(interface.flags.iter().copied())),
        ("addrs", Value::list(interface.networks.iter().map(network).collect::<Vec<_>>())),
    ];
    // The MTU comes from `/sys`.
    record(facts.into_iter().filter(|(name, _)| *name != "mtu" || cfg!(target_os = "linux")))
}

/// Whether other hosts may use an address.
pub(crate) fn is_reachable(address: &IpAddr) -> bool {
    let is_local = match address {
        IpAddr::V4(v4) => v4.is_link_local(),
        IpAddr::V6(v6) => v6.is_unicast_link_local(),
    };
    !(is_local || address.is_loopback() || address.is_multicast() || address.is_unspecified())
}

/// A documentation address (RFC 5737). No host has it, so it uses the default route.
const PROBE_IPV4: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::new(192, 0, 2, 1)), 53);
/// The same for IPv6 (RFC 3849).
const PROBE_IPV6: SocketAddr =
    SocketAddr::new(IpAddr::V6(Ipv6Addr::new(0x2001, 0xdb8, 0, 0, 0, 0, 0, 1)), 53);

/// Returns the source address for reaching `far`, if there is a route. Connecting a UDP socket
/// selects the route without sending anything.
fn local(own: &str, far: SocketAddr) -> Option<IpAddr> {
    let socket = UdpSocket::bind(own).ok()?;
    socket.connect(far).ok()?;
    Some(socket.local_addr().ok()?.ip())
}

#[cfg(test)]
mod tests {
    use super::*;
    use strata_value::Key;

    fn of(name: &str, addresses: &[&str]) -> Interface {
        let network =
            |text: &&str| Network { address: text.parse().expect("an address"), prefix: 24 };
        Interface {
            name: name.to_owned(),
            networks: addresses.iter().map(network).collect(),
            ..Interface::default()
        }
    }

    #[test]
    fn the_last_address_of_the_interface_with_the_route_is_the_default() {
        let interfaces = [
            of("lo", &["127.0.0.1", "::1"]),
            of("eth0", &["192.0.2.2", "192.0.2.3", "fe80::1", "2001:db8::2"]),
            of("eth1", &["198.51.100.7", "169.254.1.1"]),
        ];
        let facts = facts(&interfaces, "192.0.2.2".parse().ok(), None);
        let fact = |name: &str| facts.as_map().and_then(|m| m.get(Key::new(name))).cloned();
        assert_eq!(fact("default_ipv4"), Some(Value::string("192.0.2.3")));
        assert_eq!(fact("default_ipv6"), Some(Value::string("")));
        let entry = |interface: &str, address: &str, ipv4, default| {
            record([
                ("interface", Value::string(interface)),
                ("address", Value::string(address)),
                ("ipv4", Value::bool(ipv4)),
                ("default", Value::bool(default)),
            ])
        };
        let expected = vec![
            entry("eth0", "192.0.2.2", true, true),
            entry("eth0", "192.0.2.3", true, true),
            entry("eth0", "2001:db8::2", false, false),
            entry("eth1", "198.51.100.7", true, false),
        ];
        assert_eq!(fact("addresses"), Some(Value::list(expected)));
    }
}

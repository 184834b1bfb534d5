//! Facter's networking facts.

use std::net::{IpAddr, Ipv4Addr};

use strata_value::{Key, Map, Value};

use super::{at, maps, some, text};
use crate::families::record;

/// Returns the top-level facts, including legacy ones.
pub(super) fn names(facts: &Map, info: &Map) -> Vec<(&'static str, Value)> {
    let fqdn = text(info, "hostname");
    let (host, domain) = fqdn.split_once('.').unwrap_or((fqdn, ""));
    let network = at(facts, &["network"]);
    let default = |name| network.map_or("", |network| text(network, name));
    let (ip, ip6) = (default("default_ipv4"), default("default_ipv6"));
    let interfaces: Vec<(&str, Value)> = maps(network, "interfaces")
        .map(|interface| (text(interface, "name"), described(interface)))
        .collect();
    let is_default =
        |address: &&Map| address.get(Key::new("default")).and_then(Value::as_bool) == Some(true);
    let primary = maps(network, "addresses").find(is_default);
    let primary = primary.map_or("", |address| text(address, "interface"));
    let of_primary = |name: &str| {
        let interface = interfaces.iter().find(|(interface, _)| *interface == primary);
        let value = interface.and_then(|(_, interface)| interface.member(name));
        value.cloned().unwrap_or(Value::NULL)
    };
    let networking = [
        ("hostname", some(host)),
        ("domain", some(domain)),
        ("fqdn", some(fqdn)),
        ("primary", some(primary)),
        ("ip", some(ip)),
        ("ip6", some(ip6)),
        ("mac", of_primary("mac")),
        ("mtu", of_primary("mtu")),
        ("netmask", of_primary("netmask")),
        ("network", of_primary("network")),
        ("interfaces", record(interfaces.iter().cloned())),
    ];
    vec![
        ("networking", record(networking.into_iter().filter(|(_, value)| !value.is_null()))),
        ("hostname", some(host)),
        ("domain", some(domain)),
        ("fqdn", some(fqdn)),
        ("ipaddress", some(ip)),
        ("ipaddress6", some(ip6)),
        ("macaddress", of_primary("mac")),
        ("netmask", of_primary("netmask")),
    ]
}

/// Uses the first reachable address of each IP version, falling back to the first address.
fn described(interface: &Map) -> Value {
    let addresses: Vec<(IpAddr, u32)> =
        maps(Some(interface), "addrs").filter_map(network).collect();
    let first = |is_selected: fn(&IpAddr) -> bool| {
        let all = || addresses.iter().filter(move |(address, _)| is_selected(address));
        all().find(|(address, _)| crate::families::is_reachable(address)).or_else(|| all().next())
    };
    let (v4, v6) = (first(IpAddr::is_ipv4), first(IpAddr::is_ipv6));
    let shown = |address: Option<IpAddr>| {
        address.map_or(Value::NULL, |address| Value::string(address.to_string()))
    };
    let mask = v4.map(|(_, prefix)| {
        Ipv4Addr::from_bits(u32::MAX.checked_shl(32_u32.saturating_sub(*prefix)).unwrap_or(0))
    });
    let network = match (v4, mask) {
        (Some((IpAddr::V4(address), _)), Some(mask)) => Some(IpAddr::V4(*address & mask)),
        _ => None,
    };
    let members = [
        ("ip", shown(v4.map(|(address, _)| *address))),
        ("ip6", shown(v6.map(|(address, _)| *address))),
        ("mac", some(text(interface, "hardwareAddr"))),
        ("mtu", interface.get(Key::new("mtu")).cloned().unwrap_or(Value::NULL)),
        ("netmask", shown(mask.map(IpAddr::V4))),
        ("network", shown(network)),
    ];
    record(members.into_iter().filter(|(_, value)| !value.is_null()))
}

/// Parses `{addr: 192.0.2.7/24}`.
fn network(map: &Map) -> Option<(IpAddr, u32)> {
    let (address, prefix) = text(map, "addr").split_once('/')?;
    Some((address.parse().ok()?, prefix.parse().ok()?))
}

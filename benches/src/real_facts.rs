//! The facts that make a host as large as a real one: about 60 KB, shaped like those of Facter 4.

use strata_value::{Key, Map, Value};

/// Values that all hosts share, so that a large fleet fits in memory.
pub(crate) struct BulkyFacts {
    /// For `networking`.
    pub interfaces: Value,
    pub mountpoints: Value,
    pub packages: Value,
}

impl BulkyFacts {
    pub(crate) fn new() -> Self {
        Self {
            interfaces: numbered(50, |index| (format!("veth{index:07x}"), interface(index))),
            mountpoints: numbered(60, |index| {
                (format!("/var/lib/docker/overlay2/{index:032x}/merged"), mount(index))
            }),
            packages: numbered(560, |index| (format!("libexample{index}"), package(index))),
        }
    }
}

/// Creates a map from its entries.
pub(crate) fn record<const N: usize>(entries: [(&str, Value); N]) -> Value {
    Value::map(entries.into_iter().map(|(name, value)| (Key::new(name), value)).collect::<Map>())
}

fn numbered(count: i64, entry: impl Fn(i64) -> (String, Value)) -> Value {
    let entries = (0..count).map(entry).map(|(name, value)| (Key::new(&name), value));
    Value::map(entries.collect::<Map>())
}

fn interface(index: i64) -> Value {
    let address = Value::string(format!("fe80::42:acff:fe11:{index:x}"));
    let mask = Value::string("ffff:ffff:ffff:ffff::");
    let network = Value::string("fe80::");
    let binding = record([
        ("address", address.clone()),
        ("netmask", mask.clone()),
        ("network", network.clone()),
    ]);
    record([
        ("bindings6", Value::list(vec![binding])),
        ("ip6", address),
        ("mac", Value::string(format!("02:42:ac:11:00:{index:02x}"))),
        ("mtu", Value::int(1500)),
        ("netmask6", mask),
        ("network6", network),
        ("scope6", Value::string("link")),
    ])
}

fn mount(index: i64) -> Value {
    let upper = format!("upperdir=/var/lib/docker/overlay2/{index:032x}/diff");
    let options = ["rw", "relatime", &upper].map(Value::string);
    record([
        ("available", Value::string(format!("{}.00 GiB", index + 10))),
        ("available_bytes", Value::int((index + 10) << 30)),
        ("device", Value::string("overlay")),
        ("filesystem", Value::string("overlay")),
        ("options", Value::list(options.to_vec())),
        ("size", Value::string(format!("{}.00 GiB", index + 20))),
        ("size_bytes", Value::int((index + 20) << 30)),
        ("used", Value::string("10.00 GiB")),
        ("used_bytes", Value::int(10 << 30)),
    ])
}

fn package(index: i64) -> Value {
    record([("version", Value::string(format!("1.{index}-1"))), ("arch", Value::string("amd64"))])
}

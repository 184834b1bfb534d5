//! Generates a Hiera 5 tree and a fleet of hosts.
//!
//! From the top, the levels are a file per host, one level for each fact `dim1`, `dim2`, … (with 4,
//! 8, 12, … values), and `common.yaml`. `common.yaml` has every key, a dimension file has 20%, and
//! a host file has 5%.
//!
//! Every 20 keys comprise 8 strings, 3 integers, 1 boolean, 3 lists of four strings, 3 maps, 1
//! string with two facts, and 1 string with a lookup. A map has two scalars, a two-element list and
//! a two-entry map. Patterns in `lookup_options` select a deep merge for maps and a unique merge
//! for lists.
//!
//! Each host has about 60 KB of facts.

use std::fmt::Write as _;
use std::fs;
use std::io;
use std::path::Path;
use std::sync::Arc;

use strata_files::Memory;
use strata_hiera::{Layout, Tree};
use strata_value::{Key, Map, Value};

use crate::FleetHost;
use crate::random::{Random, WORDS};
use crate::real_facts::{BulkyFacts, record};

/// The size of a fleet.
#[derive(Clone, Copy, Debug)]
pub struct Shape {
    /// The number of hosts.
    pub hosts: usize,
    /// The number of levels, at least 2.
    pub levels: usize,
    /// The number of keys in `common.yaml`, at least 1.
    pub keys: usize,
}

impl Default for Shape {
    fn default() -> Self {
        Self { hosts: 1000, levels: 5, keys: 500 }
    }
}

/// A tree and its hosts.
#[derive(Clone, Debug)]
pub struct Fleet {
    /// Relative paths and file contents.
    pub files: Vec<(String, String)>,
    /// The hosts.
    pub hosts: Vec<FleetHost>,
    /// Every key of the tree.
    pub keys: Vec<String>,
}

impl Fleet {
    /// Generates a fleet deterministically.
    pub fn generate(shape: Shape) -> Self {
        let mut random = Random::new(1);
        let dimensions: Vec<usize> = (1..shape.levels - 1).map(|d| d * 4).collect();
        let mut files = vec![("hiera.yaml".to_owned(), configuration(dimensions.len()))];
        let options = "---\nlookup_options:\n  \"^.*::map$\":\n    merge: deep\n  \
                       \"^.*::list$\":\n    merge: unique\n";
        let all: Vec<usize> = (0..shape.keys).collect();
        let common = data(&all, shape.keys, &mut random);
        files.push(("data/common.yaml".to_owned(), format!("{options}{common}")));
        let mut part = |path: String, share: usize, random: &mut Random| {
            let mut keys = random.sample(shape.keys, (shape.keys / share).max(1));
            keys.sort_unstable();
            let text = data(&keys, shape.keys, random);
            files.push((path, format!("---\n{text}")));
        };
        for (at, count) in dimensions.iter().enumerate() {
            for value in 0..*count {
                part(format!("data/dim{}/v{value}.yaml", at + 1), 5, &mut random);
            }
        }
        let bulky = BulkyFacts::new();
        let hosts = (0..shape.hosts)
            .map(|number| {
                let host = host(number, &dimensions, shape.keys, &bulky, &mut random);
                part(format!("data/nodes/{}.yaml", host.certname), 20, &mut random);
                host
            })
            .collect();
        let keys = all.into_iter().map(key_name).collect();
        Self { files, hosts, keys }
    }

    /// Writes the tree, `nodes.jsonl` (one host per line) and `keys.txt` to a directory.
    pub fn write_to(&self, directory: &Path) -> io::Result<()> {
        for (name, text) in &self.files {
            let path = directory.join(name);
            if let Some(parent) = path.parent() {
                fs::create_dir_all(parent)?;
            }
            fs::write(path, text)?;
        }
        let lines = |all: Vec<String>| all.join("\n") + "\n";
        fs::write(directory.join("keys.txt"), lines(self.keys.clone()))?;
        let hosts = self.hosts.iter().map(FleetHost::to_json).collect();
        fs::write(directory.join("nodes.jsonl"), lines(hosts))
    }

    /// Returns an in-memory tree with cold caches.
    pub fn tree(&self) -> Tree {
        Tree::from_layout(layout("/site"), self.memory())
    }

    /// Returns the in-memory files, under `/site`.
    pub fn memory(&self) -> Arc<Memory> {
        let below = |(name, text): &(String, String)| (format!("/site/{name}"), text.clone());
        Arc::new(self.files.iter().map(below).collect())
    }

    /// Returns the keys whose values are maps or lists.
    pub fn collections(&self) -> Vec<&str> {
        let is_collection = |key: &&str| key.ends_with("::map") || key.ends_with("::list");
        self.keys.iter().map(String::as_str).filter(is_collection).collect()
    }
}

fn layout(directory: &str) -> Layout {
    Layout {
        environment: Some(format!("{directory}/hiera.yaml")),
        module_path: vec![format!("{directory}/modules")],
        ..Layout::default()
    }
}

fn configuration(dimensions: usize) -> String {
    let mut text = "---\nversion: 5\ndefaults:\n  datadir: data\n  data_hash: yaml_data\n\
                    hierarchy:\n  - name: node\n    path: \"nodes/%{trusted.certname}.yaml\"\n"
        .to_owned();
    for d in 1..=dimensions {
        let _ = write!(text, "  - name: dim{d}\n    path: \"dim{d}/%{{facts.dim{d}}}.yaml\"\n");
    }
    text + "  - name: common\n    path: common.yaml\n"
}

const KINDS: [&str; 20] = [
    "str", "str", "str", "str", "str", "str", "str", "str", "int", "int", "int", "bool", "list",
    "list", "list", "map", "map", "map", "fact", "ref",
];

fn key_name(number: usize) -> String {
    format!("profile{:02}::part{number:04}::{}", number % 25, KINDS[number % 20])
}

fn word(random: &mut Random) -> String {
    format!("{}-{}", random.pick(&WORDS), random.below(1000))
}

/// Generates the YAML for these keys.
fn data(keys: &[usize], all: usize, random: &mut Random) -> String {
    let mut out = String::new();
    for &number in keys {
        let value = match KINDS[number % 20] {
            "str" => format!(" \"{}.{}.example.net\"\n", word(random), word(random)),
            "int" => format!(" {}\n", random.between(1, 65535)),
            "bool" => format!(" {}\n", random.below(2) == 0),
            "list" => (0..4).fold("\n".to_owned(), |mut list, _| {
                let _ = writeln!(list, "  - \"{}\"", word(random));
                list
            }),
            "map" => format!(
                "\n  \"name\": \"{}\"\n  \"port\": {}\n  \"tags\":\n    - \"{}\"\n    - \"{}\"\n  \
                 \"nested\":\n    \"{}\": \"{}\"\n    \"weight\": {}\n",
                word(random),
                random.between(1, 65535),
                word(random),
                word(random),
                random.pick(&WORDS),
                word(random),
                random.below(100),
            ),
            "fact" => format!(" \"{}-%{{facts.os.family}}-%{{facts.dim1}}\"\n", word(random)),
            // Every twentieth key is a string.
            _ => {
                let other = key_name(random.below(all.div_ceil(20)) * 20);
                format!(" \"{} via %{{lookup('{other}')}}\"\n", word(random))
            }
        };
        let _ = write!(out, "\"{}\":{value}", key_name(number));
    }
    out
}

fn host(
    number: usize,
    dimensions: &[usize],
    keys: usize,
    bulky: &BulkyFacts,
    random: &mut Random,
) -> FleetHost {
    let certname = format!("node{number:05}.example.net");
    let ip = format!("10.{}.{}.{}", number >> 16 & 255, number >> 8 & 255, number & 255);
    let major = random.between(7, 12).to_string();
    let family = random.pick(&["Debian", "RedHat", "Suse"]);
    let count = 2 << random.below(3);
    let networking = record([
        ("fqdn", Value::string(&certname)),
        ("ip", Value::string(ip)),
        ("interfaces", bulky.interfaces.clone()),
    ]);
    let release = record([("major", Value::string(major))]);
    let mut facts = vec![
        (Key::new("networking"), networking),
        (Key::new("os"), record([("family", Value::string(family)), ("release", release)])),
        (Key::new("processors"), record([("count", Value::int(count))])),
        (Key::new("mountpoints"), bulky.mountpoints.clone()),
        (Key::new("packages"), bulky.packages.clone()),
    ];
    for (at, values) in dimensions.iter().enumerate() {
        let value = format!("v{}", random.below(*values));
        facts.push((Key::new(&format!("dim{}", at + 1)), Value::string(value)));
    }
    let trusted = record([
        ("authenticated", Value::string("remote")),
        ("certname", Value::string(&certname)),
        ("extensions", record([])),
    ]);
    let keys = random.sample(keys, 50).into_iter().map(key_name).collect();
    FleetHost { certname, facts: Map::from_iter(facts), trusted, keys }
}

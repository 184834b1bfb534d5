//! Random Puppet programs, for property tests, fuzzing and comparison with Puppet itself.
//!
//! `grammar.txt` holds templates of code. `expressions` fills their holes, and `statements` writes
//! the code that depends on earlier declarations. Expressions are typed, so most programs compile.

mod expressions;
mod statements;

use self::statements::{Class, ResourceType, Scope};

/// The host that every program is written for.
pub(crate) const NODE: &str = "web01.example.com";

/// The facts of [`NODE`], as JSON.
pub(crate) const FACTS: &str = concat!(
    r#"{"fqdn":"web01.example.com","kernel":"Linux","is_virtual":true,"load":0.25,"#,
    r#""networking":{"fqdn":"web01.example.com","hostname":"web01","ip":"192.0.2.10"},"#,
    r#""os":{"family":"Debian","release":{"major":"12","full":"12.4"}},"#,
    r#""processors":{"count":4},"disks":["sda","sdb"],"ports":{"http":80,"ssh":22}}"#,
);

/// The file of `pass`, which returns its argument. Tests replace it with an opaque function.
pub(crate) const PASS: &str = "functions/pass.pp";

/// A Puppet environment. It needs stdlib 8.5.0.
pub(crate) struct Program {
    /// The path and text of each file.
    pub files: Vec<(String, String)>,
}

/// Builds a program from any input. Shorter input gives a smaller program.
pub(crate) fn generate(bytes: &[u8]) -> Program {
    let mut generator = Generator { bytes, types: ResourceType::built_in(), ..Default::default() };
    generator.add_file(PASS, "function pass($value) { $value }\n".to_owned());
    let mut site = String::new();
    if !generator.bytes.is_empty() && !generator.one_in(6) {
        site += &generator.start_data();
    }
    if generator.one_in(3) {
        let template = generator.fill("`epp-file`\n", 1);
        generator.add_file("modules/m/templates/t.epp", template);
        generator.has_template = true;
    }
    site += &generator.manifest();
    generator.add_file("manifests/site.pp", site);
    if let Some(data) = generator.data.take() {
        generator.add_file("data/common.yaml", data.common);
        generator.add_file(data.specific_path, data.specific);
    }
    Program { files: generator.files }
}

/// Expands a seed into input for [`generate`], with `SplitMix64`.
pub(crate) fn bytes_of(seed: u64) -> Vec<u8> {
    let mut state = seed;
    let mut bytes = Vec::new();
    while bytes.len() < 640 {
        state = state.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = (state ^ (state >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        bytes.extend((mixed ^ (mixed >> 31)).to_le_bytes());
    }
    bytes
}

/// The two levels of the hierarchy, as YAML.
struct Levels {
    specific_path: &'static str,
    specific: String,
    common: String,
}

#[derive(Default)]
struct Generator<'a> {
    /// The input that no choice has consumed yet.
    bytes: &'a [u8],
    files: Vec<(String, String)>,
    data: Option<Levels>,
    has_template: bool,
    scope: Scope,
    classes: Vec<Class>,
    types: Vec<ResourceType>,
    /// All names share one counter, so that they never collide by accident.
    last_number: usize,
    /// Counts nested statements too.
    statement_count: usize,
}

impl Generator<'_> {
    /// Chooses a number below `limit`. Without input it is 0, so the simplest option goes first.
    fn below(&mut self, limit: usize) -> usize {
        let Some((&byte, rest)) = self.bytes.split_first() else { return 0 };
        self.bytes = rest;
        usize::from(byte) % limit
    }

    /// Is false without input.
    fn one_in(&mut self, odds: usize) -> bool {
        self.below(odds) == odds - 1
    }

    fn pick<T: Clone>(&mut self, options: &[T]) -> Option<T> {
        if options.is_empty() {
            return None;
        }
        Some(options[self.below(options.len())].clone())
    }

    fn fresh(&mut self, prefix: &str) -> String {
        self.last_number += 1;
        format!("{prefix}{}", self.last_number)
    }

    fn add_file(&mut self, path: &str, text: String) {
        self.files.push((path.to_owned(), text));
    }

    /// Adds a hierarchy with the keys that the grammar looks up. Returns the code that it needs.
    fn start_data(&mut self) -> String {
        let (pattern, specific_path, code) = if self.one_in(2) {
            ("%{::tier}", "data/prod.yaml", self.fill("$tier = `?tier`\n", 0))
        } else {
            ("%{facts.os.family}", "data/Debian.yaml", String::new())
        };
        let config = format!(
            "version: 5\nhierarchy:\n  - name: specific\n    path: '{pattern}.yaml'\n  \
             - name: common\n    path: common.yaml\n"
        );
        self.add_file("hiera.yaml", config);
        let common = self.fill("lookup_options: `yaml-options`\nword: `yaml-word`\n", 0);
        self.data =
            Some(Levels { specific_path, specific: "level: specific\n".to_owned(), common });
        for kind in ["int", "str", "bool", "strs", "hash", "nested"] {
            self.add_key(kind, kind);
        }
        code
    }

    /// Sets `key` in the common level, and sometimes in the specific one too.
    fn add_key(&mut self, key: &str, kind: &str) {
        let Some(mut data) = self.data.take() else { return };
        let template = format!("{key}: `yaml-{kind}`\n");
        data.common += &self.fill(&template, 0);
        if self.one_in(2) {
            data.specific += &self.fill(&template, 0);
        }
        self.data = Some(data);
    }
}

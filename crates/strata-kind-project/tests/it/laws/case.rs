//! Makes a layered project or a document of any bytes, and resolves one host by itself.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use strata_ccm::document::Document;
use strata_ccm::environment::Environment;
use strata_diagnostics::SourceMap;
use strata_files::Memory;
use strata_kind_project::{Project, ProjectReading};
use strata_lookup::Facts;
use strata_manifest::{Configuration, Inputs, check_facts};
use strata_site::layers::{LayeredFleet, Reading};
use strata_site::records;
use strata_value::{Map, Value};

pub(super) const KEYS: [&str; 3] = ["list", "map", "number"];
const LAYERS: [&str; 6] = ["all", "role-a", "role-b", "site-a", "site-b", "host-0"];

const VARIABLES: &str = r#"
variable "number" {
  type    = number
  default = 0
}
variable "list" {
  type    = list(number)
  default = []
}
variable "map" {
  type    = map(number)
  default = {}
}
"#;

const EXPRESSIONS: [&str; 7] = [
    "var.number",
    "var.number > 1",
    "length(var.list)",
    "lookup(var.map, \"x\", 0)",
    "facts.rack",
    "\"${facts.role}-${var.number}\"",
    "var.list[0]",
];

/// Each value or resource as JSON. `None` if the host fails.
pub(super) type Texts = Option<BTreeMap<String, String>>;

#[derive(Debug)]
pub(super) struct Case {
    pub is_document: bool,
    pub hosts: Arc<[Facts]>,
    /// By name, the lines of each file.
    pub files: BTreeMap<String, Vec<String>>,
}

struct Choices<'c>(std::slice::Iter<'c, u8>);

impl Choices<'_> {
    fn below(&mut self, limit: usize) -> usize {
        self.0.next().map_or(0, |byte| usize::from(*byte) % limit)
    }

    fn of<'t>(&mut self, all: &[&'t str]) -> &'t str {
        all[self.below(all.len())]
    }
}

impl Case {
    pub(super) fn new(bytes: &[u8]) -> Self {
        let choices = &mut Choices(bytes.iter());
        let is_document = bytes.len() % 2 == 1;
        let host = |number: usize| {
            let (role, site) = (["a", "b", "c"][number % 3], ["a", "b"][number / 3 % 2]);
            let (host, rack) = (number.to_string(), (number / 6).to_string());
            Facts::from([("role", role), ("site", site), ("host", &host), ("rack", &rack)])
                .with_name(format!("name{number}"))
        };
        let files = if is_document { document(choices) } else { project(choices) };
        Self { is_document, hosts: (0..8).map(host).collect(), files }
    }

    fn memory(&self) -> Arc<Memory> {
        Arc::new(self.files.iter().map(|(name, lines)| (name.clone(), lines.join("\n"))).collect())
    }

    pub(super) fn fleet(&self) -> LayeredFleet {
        let project = if self.is_document {
            Project::Document { path: "site.yaml".into(), data_key: "data".into() }
        } else {
            Project::Manifest { configuration: ".".into(), manifest: "site.yaml".into() }
        };
        let site = Reading::new(self.memory(), Arc::default());
        project.fleet(&ProjectReading { site, outside: None }, &self.hosts)
    }

    /// Returns a host's values and its resources, as `resolve` or `compile` has them.
    pub(super) fn alone(&self, host: usize) -> [Texts; 2] {
        let sources = SourceMap::default();
        let file = sources.add("site.yaml", self.files["site.yaml"].join("\n").into());
        let facts = &self.hosts[host].values;
        if self.is_document {
            let document = Document::read(&file, "data").unwrap();
            let data = document.explain(&Environment::of_facts(facts.clone())).0.ok();
            return [data.map(|data| texts(data.as_map().unwrap())), None];
        }
        let configuration = Configuration::new(&sources, self.memory()).unwrap();
        let variables = configuration.variables();
        let inputs = Inputs::new(&sources, Some(&file), None, variables, self.memory()).unwrap();
        let facts = check_facts("facts", facts).unwrap();
        let Ok(resolved) = inputs.resolve(&facts) else { return [None, None] };
        let draft = configuration.draft(&facts, &resolved.values, &AtomicBool::new(false));
        let resources = draft.ok().map(|draft| {
            let resources = draft.catalog().resources.iter();
            resources
                .map(|it| (it.id.to_string(), records::json(&Value::map(it.attributes_to_show()))))
                .collect()
        });
        [Some(texts(&resolved.values)), resources]
    }
}

fn texts(values: &Map) -> BTreeMap<String, String> {
    values.iter().map(|entry| (entry.key.to_string(), text(&entry.value))).collect()
}

/// The order of a map's entries does not count.
pub(super) fn text(value: &Value) -> String {
    value.as_map().map_or_else(|| records::json(value), |map| format!("{:?}", texts(map)))
}

fn layer(choices: &mut Choices<'_>, odd_number: &str) -> Vec<String> {
    let values = [
        ["[]", "[1]", "[1, 2]", "[2, 1]", "[1]", "[3]"],
        ["{}", "{x: 1}", "{x: 2}", "{z: 1}", "{x: 1, z: 2}", "{x: 1}"],
        ["1", "2", "1", "2", "3", if choices.below(4) == 0 { odd_number } else { "0" }],
    ];
    let mut lines = Vec::new();
    for (key, values) in KEYS.into_iter().zip(values) {
        let line = format!("{key}: {}", choices.of(&values));
        lines.push(if choices.below(2) == 0 { line } else { String::new() });
    }
    lines
}

fn project(choices: &mut Choices<'_>) -> BTreeMap<String, Vec<String>> {
    let manifest = [
        choices.of(&["", "merge: {map: deep}"]),
        "layers:",
        "  - {path: all.yaml, optional: true}",
        "  - {path: 'role-${facts.role}.yaml', optional: true}",
        "  - path: site-${facts.site}.yaml",
        choices.of(&["    optional: true", "    optional: true", ""]),
        "  - {path: 'host-${facts.host}.yaml', optional: true}",
    ];
    let mut code = VARIABLES.to_owned();
    for name in ["a", "b", "c"] {
        let condition = choices.of(&["true", "true", "var.number != 2", "facts.site == \"a\""]);
        let _ = writeln!(
            code,
            "locals {{ {name} = {} }}",
            choices.of(&EXPRESSIONS[..if name == "a" { 7 } else { 6 }])
        );
        let _ = write!(
            code,
            "resource \"file\" \"{name}\" {{\ncontrol {{ if = {condition} }}\npath = \"/etc/{name}\"\ncontent = \"=${{local.{name}}}\"\n}}\n"
        );
    }
    let mut files = BTreeMap::from([
        ("site.yaml".to_owned(), manifest.map(str::to_owned).into()),
        ("main.hcl".to_owned(), vec![code]),
    ]);
    for name in LAYERS {
        let mut lines = layer(choices, "many");
        // In braces, the file stays a map without any of its keys.
        lines.insert(0, "{".to_owned());
        lines.iter_mut().skip(1).filter(|it| !it.is_empty()).for_each(|it| it.push(','));
        lines.push("}".to_owned());
        if choices.below(6) > 0 {
            files.insert(format!("{name}.yaml"), lines);
        }
    }
    files
}

fn document(choices: &mut Choices<'_>) -> BTreeMap<String, Vec<String>> {
    let order =
        ["role", "site", "host"].map(|it| format!("\"{it}-{{{{ lookup('facts.{it}') }}}}\""));
    let mut lines = vec![format!(
        "hierarchy: {{order: [{}], merge: {}}}",
        order.join(", "),
        choices.of(&["first", "deep"])
    )];
    for name in LAYERS {
        let section = layer(choices, "\"{{ lookup('facts.rack') }}\"");
        if name == "all" {
            lines.push("data:".to_owned());
        } else {
            lines.push(format!("  {name}:"));
        }
        lines.extend(section.iter().map(|line| format!("    {line}")));
        if name == "all" {
            lines.extend(["    base: 1", "overrides:"].map(str::to_owned));
        }
    }
    BTreeMap::from([("site.yaml".to_owned(), lines)])
}

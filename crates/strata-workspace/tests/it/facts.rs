//! Facts that are read on demand must give the answers of facts that were built at once.

use std::fmt::Write as _;
use std::fs;
use std::io::Write as _;
use std::path::Path;

use flate2::Compression;
use flate2::write::GzEncoder;
use proptest::prelude::*;
use strata_diagnostics::SourceMap;
use strata_hiera::{Dialect, Facts, LookupKey, Tree};
use strata_kind_puppet::{Fleet, Site};
use strata_repository::hosts::with_clientcert;
use strata_site::{AnyFleet, Selection, State, lint, test};
use strata_value::{Value, json};
use strata_workspace::{Change, Options, Workspace};
use tempfile::TempDir;

use crate::puppet_fleet;

/// Names of facts and of their entries. One is written with an escape, and one is too long for a summary.
fn name() -> impl Strategy<Value = String> {
    let long = "n".repeat(70);
    prop_oneof![12 => "[abc]", 1 => Just("é".to_owned()), 1 => Just(long)]
}

/// JSON with duplicate keys, and with values on both sides of each limit of a summary.
fn any_json() -> impl Strategy<Value = String> {
    let text = |length| format!("\"{}\"", "x".repeat(length));
    let scalars = ["null", "1", "2.5", "true", "\"v\"", "\"%{facts.b}\"", "[\"v\", {\"a\": 1}]"];
    let leaf = prop_oneof![
        3 => prop::sample::select(scalars.to_vec()).prop_map(str::to_owned),
        1 => prop::sample::select(vec![text(200), text(1100)]),
    ];
    leaf.prop_recursive(3, 12, 4, |inner| members(inner).prop_map(|it| format!("{{{it}}}")))
}

fn members(value: impl Strategy<Value = String>) -> impl Strategy<Value = String> {
    prop::collection::vec((name(), value), 1..5).prop_map(|members| {
        let member = |(name, value): &(String, String)| {
            format!("\"{}\": {value}", name.replace('é', "\\u00e9"))
        };
        members.iter().map(member).collect::<Vec<_>>().join(", ")
    })
}

fn padded(members: &str) -> String {
    format!("{{{members}, \"padding\": \"{}\"}}", "p".repeat(2100))
}

fn row(name: &str, facts: &str) -> String {
    format!("{{\"certname\": \"{name}\", \"facts\": {facts}}}")
}

fn gzip(text: &str) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::none());
    encoder.write_all(text.as_bytes()).unwrap();
    encoder.finish().unwrap()
}

fn write(path: impl AsRef<Path>, bytes: impl AsRef<[u8]>) {
    fs::create_dir_all(path.as_ref().parent().unwrap()).unwrap();
    fs::write(path, bytes).unwrap();
}

/// Writes the hosts `h0`, `h1` and so on in one of seven forms, and opens the site.
fn open(site: &Path, hosts: &[String], form: usize) -> Workspace {
    let mut options = Options::default();
    let mut rows = Vec::new();
    for (number, facts) in hosts.iter().enumerate() {
        let name = format!("h{number}");
        let file = site.join("facts").join(&name);
        match form {
            0 => write(file.with_extension("json"), facts),
            1 => write(file.with_extension("json.gz"), gzip(&row(&name, facts))),
            2 => write(file.with_extension("yaml"), to_json(&json::parse(facts).unwrap())),
            3 => write(file, format!("{{\"__payload__\": {}}}", to_json(&Value::string(facts)))),
            _ => rows.push(row(&name, facts)),
        }
    }
    if !rows.is_empty() {
        let inventory = site.join("inventory");
        match form {
            4 => write(&inventory, format!("[{}]", rows.join(",\n"))),
            5 => write(&inventory, rows.join("\n")),
            _ => write(&inventory, gzip(&rows.join("\n"))),
        }
        options.facts = Some(inventory);
    }
    Workspace::open(site, options).unwrap()
}

fn to_json(value: &Value) -> String {
    json::write(value, &json::Options::default()).unwrap()
}

fn site_with(level: &str, data: &str) -> TempDir {
    let site = TempDir::new().unwrap();
    let levels = format!("[{{name: A, path: '{level}.yaml'}}, {{name: B, path: common.yaml}}]");
    write(site.path().join("hiera.yaml"), format!("{{version: 5, hierarchy: {levels}}}"));
    write(site.path().join("data/common.yaml"), data);
    site
}

/// Describes all that the hosts get: values, findings, tests and selections.
fn answers(site: &Path, hosts: &[Facts], dialect: Dialect, conditions: &[String]) -> String {
    let tree = || Tree::open(site).unwrap().with_dialect(dialect);
    let mut text = String::new();
    let fleet = Fleet::new(tree(), &hosts.into());
    for key in fleet.keys() {
        for row in fleet.rows(&LookupKey::root_only(key), None, None).unwrap() {
            let state = match &row.state {
                State::Value(value) => to_json(value),
                State::Failed(error) => error.message.clone(),
                other => format!("{other:?}"),
            };
            writeln!(text, "{key} {:?} {state}", row.hosts).unwrap();
        }
    }
    for finding in Site::new(tree(), hosts).lint(&lint::Settings::default()).findings {
        writeln!(text, "{} {:?} {:?}", finding.message, finding.notes, finding.hint).unwrap();
    }
    let ids: Vec<_> = (0..hosts.len() as u32).collect();
    for condition in conditions {
        let yaml = format!("- {{name: t, assert: [{}]}}", to_json(&Value::string(condition)));
        let tests =
            test::read(&SourceMap::default().add("t.yaml", yaml.into()), Fleet::ABOUT, dialect)
                .unwrap();
        writeln!(text, "{:?}", (&fleet as &dyn AnyFleet).test(&tests, &ids)).unwrap();
        let selection = Selection::new(&[], Some(condition), &SourceMap::default()).unwrap();
        let messages = |errors: strata_diagnostics::Diagnostics| {
            errors.into_iter().map(|error| error.message).collect::<Vec<_>>()
        };
        writeln!(text, "{:?}", selection.of(hosts, None).map_err(messages)).unwrap();
    }
    text
}

fn states(workspace: &Workspace, key: &str) -> Vec<State> {
    let fleet = puppet_fleet(workspace).unwrap();
    let mut states = vec![State::Missing; fleet.hosts().len()];
    for row in fleet.rows(&LookupKey::root_only(key), None, None).unwrap() {
        row.hosts.iter().for_each(|host| states[*host as usize] = row.state.clone());
    }
    states
}

fn text(value: &str) -> State {
    State::Value(Value::string(value))
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(strata_testing::cases(24)))]

    #[test]
    fn facts_on_demand_give_the_answers_of_all_facts(
        hosts in prop::collection::vec(members(any_json()), 1..4),
        paths in prop::collection::vec(prop::collection::vec(name(), 1..4), 5),
        form in 0..7_usize,
        dialect in prop::sample::select(vec![Dialect::Hiera, Dialect::Puppet8]),
    ) {
        let mut data = String::new();
        let mut conditions = vec!["len(facts) > 4".to_owned(), "'c' in $env.facts".to_owned()];
        for (number, path) in paths.iter().enumerate() {
            let dotted = path.join(".");
            writeln!(data, "fact{number}: '%{{facts.{dotted}}}'\nvariable{number}: '%{{::{dotted}}}'").unwrap();
            writeln!(data, "element{number}: '%{{facts.{dotted}.1.a}}'").unwrap();
            conditions.push(format!("facts.{} != nil", path.join("?.")));
            conditions.push(format!("facts.{dotted} == 'v' or len(facts.a ?? '') == 2"));
        }
        data.push_str("all: '%{facts}'\nlevel: common");
        let site = site_with(&format!("%{{facts.{}}}", paths[0].join(".")), &data);
        write(site.path().join("data/v.yaml"), "level: own");

        let hosts: Vec<_> = hosts.iter().map(|members| padded(members)).collect();
        let on_demand = open(site.path(), &hosts, form).read_hosts(None).unwrap();
        prop_assert!(on_demand.iter().all(|host| host.values.get("padding".into()).is_none()));
        let mut complete = Vec::new();
        for (number, facts) in hosts.iter().enumerate() {
            complete.push(with_clientcert(Facts::parse(facts).unwrap().with_name(format!("h{number}"))));
        }
        prop_assert_eq!(
            answers(site.path(), &on_demand, dialect, &conditions),
            answers(site.path(), &complete, dialect, &conditions)
        );
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(strata_testing::cases(12)))]

    #[test]
    fn changed_facts_give_the_fleet_of_a_new_workspace(
        steps in prop::collection::vec((0..4_usize, 0..6_usize, any::<bool>()), 1..8),
    ) {
        let site = site_with("%{facts.role}", "{port: common, list: [0], role: '%{role}'}");
        for (role, data) in [("web", "{port: web, own: 1}"), ("db", "port: db"), ("a/b", "port: b"), ("bad", "[")] {
            write(site.path().join(format!("data/{role}.yaml")), data);
        }
        let facts = |role: &str| format!("{{\"role\": \"{role}\"}}");
        write(site.path().join("facts/h2x.json"), facts("none"));
        let mut workspace = open(site.path(), &[facts("web"), facts("db")], 0);
        puppet_fleet(&workspace).unwrap();
        for (host, role, is_asked) in steps {
            let file = site.path().join(format!("facts/h{host}.json"));
            match ["web", "db", "a/b", "bad", "none"].get(role) {
                Some(role) => write(&file, facts(role)),
                None => drop(fs::remove_file(&file)),
            }
            workspace.apply([Change::Saved(file)]).unwrap();
            if is_asked {
                let new = open(site.path(), &[], 0);
                let fleets = [&workspace, &new].map(|it| puppet_fleet(it).unwrap());
                prop_assert_eq!(fleets[0].names(), fleets[1].names());
                prop_assert_eq!(fleets[0].keys(), fleets[1].keys());
                for key in ["port", "own", "role"] {
                    prop_assert_eq!(states(&workspace, key), states(&new, key));
                }
            }
        }
    }
}

#[test]
fn many_short_facts_are_all_found() {
    let legacy: Vec<_> =
        (0..900).map(|index| format!("\"mtu_veth{index}\": \"{index}\"")).collect();
    let site = site_with("none", "mtu: '%{mtu_veth1} %{mtu_veth899} <%{mtu_veth900}> %{role}'");
    let workspace = open(site.path(), &[format!("{{{}, \"role\": \"db\"}}", legacy.join(","))], 0);
    assert_eq!(states(&workspace, "mtu"), [text("1 899 <> db")]);
}

#[test]
fn a_long_fact_of_a_replaced_file_is_an_error() {
    let site = site_with("none", "short: '%{facts.role}'\nlong: '%{facts.padding}'");
    let workspace = open(site.path(), &[padded("\"role\": \"db\"")], 0);
    let hosts = workspace.read_hosts(None).unwrap();
    write(site.path().join("facts/h0.json"), padded("\"role\": \"mx\""));

    assert_eq!(states(&workspace, "short"), [text("db")]);
    assert!(states(&workspace, "long")[0].error().unwrap().message.contains("have changed"));
    let tree = Tree::open(site.path()).unwrap();
    assert!(tree.host(hosts[0].clone()).lookup("long").is_err());
    let selection = Selection::new(&[], Some("facts.padding == nil"), &SourceMap::default());
    assert!(selection.unwrap().of(&hosts, None).unwrap_err().iter().all(|it| it.code == "io"));
}

#[test]
fn a_level_that_needs_a_long_fact_of_a_removed_file_is_unknown() {
    let site = site_with("%{facts.long.name}", "port: common");
    write(site.path().join("data/web.yaml"), "port: own");
    let entries: Vec<_> = (0..200).map(|index| format!("\"entry{index}\": 0")).collect();
    let facts = padded(&format!("\"long\": {{\"name\": \"web\", {}}}", entries.join(",")));
    let workspace = open(site.path(), &[facts.clone(), facts], 0);
    workspace.hosts().unwrap();
    fs::remove_file(site.path().join("facts/h1.json")).unwrap();
    assert_eq!(states(&workspace, "port"), [text("own"), State::Unknown]);
}

#[test]
fn only_the_saved_facts_files_are_read_again() {
    let site = site_with("none", "role: '%{facts.role}'");
    let facts = |role: &str| padded(&format!("\"role\": \"{role}\""));
    let file = |host: &str| site.path().join(format!("facts/{host}.json"));
    let mut workspace = open(site.path(), &[facts("old"), facts("old"), facts("old")], 0);
    assert_eq!(states(&workspace, "role").len(), 3);

    for host in ["h0", "h1", "h3"] {
        write(file(host), facts("new"));
    }
    fs::remove_file(file("h2")).unwrap();
    workspace.apply(["h0", "h2", "h3"].map(|host| Change::Saved(file(host)))).unwrap();
    assert_eq!(puppet_fleet(&workspace).unwrap().names(), ["h0", "h1", "h3"]);
    assert_eq!(states(&workspace, "role"), ["new", "old", "new"].map(text));

    workspace.apply([Change::Hosts]).unwrap();
    assert_eq!(states(&workspace, "role"), ["new", "new", "new"].map(text));
}

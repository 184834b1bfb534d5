//! A plan changes nothing, and reports exactly what the run then does.
//!
//! There are few names, so that resources often meet each other's files, directories and links.

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::RngSeed;
use serde_json::Value as Json;

use super::resource;
use crate::harness::{Host, Run};

const PATH: &str = "[ab]|[abc](/[ab]){0,2}";
const TARGET: &str = r"(\.\./|/srv/t/)?[abc](/[ab])?";

/// Always readable and writable for the owner, who may not be root.
const MODE: &str = "0644|0600|0750|2775";

fn config() -> ProptestConfig {
    let mut config = ProptestConfig { failure_persistence: None, ..ProptestConfig::default() };
    if config.rng_seed == RngSeed::Random {
        (config.rng_seed, config.cases) = (RngSeed::Fixed(1), 100);
    }
    config
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn a_plan_is_true(
        files in vec(file(), 0..6),
        links in vec((PATH, TARGET), 0..3),
        resources in vec(declaration(), 1..12),
    ) {
        let host = Host::folder();
        // A path that is in the way of another only makes the tree smaller.
        host.sh(&format!("cd srv/t; set +e\n{}\ntrue", files.join("\n")));
        for (path, target) in links {
            add_link(&host, &path, &target);
        }
        compile(&host, &resources);
        let before = host.snapshot("/");
        let plan = host.strata(&["plan", "source", "--format", "json", "--diff", "all"]);
        prop_assert_eq!(host.snapshot("/"), before);
        let run = host.strata(&["apply", "source", "--format", "json", "--diff", "all"]);
        prop_assert_eq!([&plan, &run].map(|run| run.events().len()), [resources.len(); 2], "{}", run);
        for (planned, done) in events(&plan).zip(events(&run)) {
            prop_assert_eq!(planned, done);
        }
        let has_work = run.status == 0 && !run.ids("changed").is_empty();
        prop_assert_eq!(plan.status, if has_work { 4 } else { run.status });
    }
}

/// A shell line that creates a file or a directory.
fn file() -> impl Strategy<Value = String> {
    (select(&["mkdir -p", "echo one >"]), PATH, MODE).prop_map(|(create, path, mode)| {
        format!("{create} {path} && chmod {mode} {path} && chmod u+X {path}")
    })
}

/// Never writes through another link, which may be absolute.
fn add_link(host: &Host, path: &str, target: &str) {
    let path = host.path(&format!("/srv/t/{path}"));
    if !path.ancestors().any(std::path::Path::is_symlink)
        && path.parent().unwrap().is_dir()
        && !path.exists()
    {
        std::os::unix::fs::symlink(target, path).unwrap();
    }
}

/// A type and its attributes.
fn declaration() -> impl Strategy<Value = (&'static str, String)> {
    let mode = format!(r#"(mode = "({MODE})"; )?"#);
    let kinds = [
        (4, "file", format!(r#"{mode}(content = "(one|two)\\n"; (in_place = true)?)?"#)),
        (4, "directory", format!("{mode}(purge = true)?")),
        (3, "symlink", format!(r#"target = "{TARGET}""#)),
        (1, "file", r#"ensure = "absent"; (force = true)?"#.to_owned()),
        (1, "directory", r#"ensure = "absent"; (force = true)?"#.to_owned()),
        (1, "symlink", r#"ensure = "absent""#.to_owned()),
    ];
    let kinds = kinds.map(|(weight, ty, rest)| {
        let pattern = format!(r#"path = "/srv/t/({PATH})"; {rest}"#);
        (weight, (Just(ty), prop::string::string_regex(&pattern).unwrap()))
    });
    prop::strategy::Union::new_weighted(kinds.into())
}

/// A catalog is sorted by id, so one module for each resource keeps their order.
fn compile(host: &Host, resources: &[(&str, String)]) {
    let modules = resources.iter().zip('a'..).map(|((ty, attributes), name)| {
        host.write(&format!("/m/{name}/main.hcl"), resource(&format!("{ty}.it"), attributes));
        format!(r#"module "{name}" {{ source = "./{name}" }}"#)
    });
    host.hcl(&modules.collect::<Vec<_>>().join("\n"));
}

fn events(run: &Run) -> impl Iterator<Item = Json> {
    run.events().into_iter().map(|mut event| {
        event["seconds"].take();
        event
    })
}

//! Random scratch roots and bundles. There are few names, so that resources often meet each other's
//! files, directories and links.

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;

use super::resource;
use crate::harness::Host;

const PATH: &str = "[ab]|[abc](/[ab]){0,2}";
const TARGET: &str = r"(\.\./|/srv/t/)?[abc](/[ab])?";

/// Always readable and writable for the owner, who may not be root.
const MODE: &str = "0644|0600|0750|2775";

pub(super) fn config() -> ProptestConfig {
    ProptestConfig {
        cases: strata_testing::cases(256),
        failure_persistence: None,
        ..ProptestConfig::default()
    }
}

/// The shell lines that make files and directories, and the links with their targets.
pub(super) type Root = (Vec<String>, Vec<(String, String)>);

pub(super) fn root() -> impl Strategy<Value = Root> {
    (vec(file(), 0..6), vec((PATH, TARGET), 0..3))
}

pub(super) fn host((files, links): &Root) -> Host {
    let host = Host::folder();
    // A path that is in the way of another only makes the tree smaller.
    host.sh(&format!("cd srv/t; set +e\n{}\ntrue", files.join("\n")));
    for (path, target) in links {
        add_link(&host, path, target);
    }
    host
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
pub(super) fn declaration() -> impl Strategy<Value = (&'static str, String)> {
    let mode = format!(r#"(mode = "({MODE})"; )?"#);
    let kinds = [
        (8, "file", format!(r#"{mode}(content = "(one|two)\\n"; (in_place = true)?)?"#)),
        (8, "directory", format!("{mode}(purge = true; (recurse = true)?)?")),
        (5, "symlink", format!(r#"target = "{TARGET}"; (force = true)?"#)),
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
pub(super) fn compile(host: &Host, resources: &[(&str, String)]) {
    let modules = resources.iter().zip('a'..).map(|((ty, attributes), name)| {
        host.write(&format!("/m/{name}/main.hcl"), resource(&format!("{ty}.it"), attributes));
        format!(r#"module "{name}" {{ source = "./{name}" }}"#)
    });
    host.hcl(&modules.collect::<Vec<_>>().join("\n"));
}

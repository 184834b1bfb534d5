//! The `package` and `repository` types, with the real package managers.
//!
//! Each repository has `demo` 1.0, 1.2 and 2.0, and packages that relate to it: `tool` needs any
//! version, `strict` a version above 1.2, `old` exactly 1.0, and `rival` conflicts with it. For apt
//! and dnf, `twin` 1.0 and 1.2 need the same version of it.

mod apk;
mod apt;
mod dnf;
mod relations;
mod repositories;
mod together;

use crate::harness::{Host, Run};

/// Compiles a bundle. Each package is `NAME ENSURE`, then properties such as `hold=true`.
fn declare(host: &Host, packages: &[&str]) {
    host.hcl(&blocks(packages, ""));
}

/// Each block depends on the one before it, and the first on `first`.
fn blocks(packages: &[&str], first: &str) -> String {
    let block = |(at, package): (usize, &&str)| {
        let words: Vec<_> = package.split(' ').collect();
        let (name, ensure, rest) = (words[0], words[1], words[2..].join("\n"));
        let after = at.checked_sub(1).map(|at| format!("resource.package.p{at}"));
        format!(
            "resource \"package\" \"p{at}\" {{\n name = {name:?}\n ensure = {ensure:?}\n \
             {rest}\n depends_on = [{}]\n}}\n",
            after.as_deref().unwrap_or(first)
        )
    };
    packages.iter().enumerate().map(block).collect()
}

/// Asserts that the run does exactly what the plan says, and returns the run.
#[track_caller]
fn converge(host: &Host, packages: &[&str]) -> Run {
    declare(host, packages);
    let (plan, run) = (host.plan().exits(4), host.apply().exits(0));
    let actions = |run: &Run| run.events().iter().map(|e| e["actions"].clone()).collect::<Vec<_>>();
    assert_eq!(actions(&plan), actions(&run), "{plan}");
    run
}

#[track_caller]
fn refuse(host: &Host, package: &str) -> Run {
    declare(host, &[package]);
    host.plan().exits(1)
}

/// Declares packages after a command that does not run, so that each is judged at its turn.
fn declare_late(host: &Host, packages: &[&str]) {
    let idle = "resource \"exec\" \"idle\" {\n command = \"false\"\n creates = \"/etc\"\n}\n";
    host.hcl(&(idle.to_owned() + &blocks(packages, "resource.exec.idle")));
}

fn follows_versions(host: &Host) {
    converge(host, &["demo 1.2"]).says("install 1.2-");
    converge(host, &["demo 1.0"]).says(" -> 1.0");
    converge(host, &["demo latest"]).says(" -> 2.0");
    host.plan().exits(0);
    refuse(host, "demo 1");
    refuse(host, "nothere present");
}

fn tracks_earlier_transactions(host: &Host) {
    let run = converge(host, &["tool present", "demo latest", "strict present"]);
    assert_eq!(run.says("also installs demo").ids("changed"), ["package.p0", "package.p2"]);
}

fn protects_other_packages(host: &Host) {
    converge(host, &["demo present", "tool present"]);
    refuse(host, "demo absent").says("also removes tool");
    host.apply().exits(1).says("allow_removal");
    assert_eq!(converge(host, &["tool absent", "demo absent"]).ids("changed").len(), 2);
}

fn removes_a_rival_on_request(host: &Host) {
    refuse(host, "rival present").says("also removes demo strict tool");
    let run = converge(host, &["rival present allow_removal=true", "tool absent"]);
    assert_eq!(run.ids("changed"), ["package.p0"]);
}

/// Asserts that a plan with a query and a simulation leaves `/var` alone.
fn plans_without_writing(host: &Host) {
    declare(host, &["demo latest", "tool present"]);
    // Every reader of an SQLite database touches its shared memory.
    let list = || host.sh("find var -type f ! -name '*-shm' -printf '%p %T@\\n' | sort");
    let before = list();
    host.plan().exits(4);
    host.image().plan().exits(4);
    assert_eq!(list(), before);
}

#[test]
fn invalid_input_is_refused_before_the_run() {
    let host = Host::folder();
    for (property, message) in [
        ("name = \"-y\"", "not a valid package name"),
        ("name = \"~i\"", "not a valid package name"),
        ("name = sensitive(\"a\")", "cannot be sensitive"),
        ("ensure = 1", "quoted version"),
        ("ensure = \"-1\"", "quoted version"),
        ("ensure = \"installed\"", "`present`"),
        ("ensure = \"purged\"\nhold = true", "only an installed package can be held"),
        ("version = \"1\"", "write the version in `ensure`"),
        ("provider = \"apk\"", "cannot find `apk`"),
        ("", "cannot find a package manager"),
    ] {
        host.hcl(&format!("resource \"package\" \"demo\" {{\n{property}\n}}"));
        host.apply().exits(2).says(message);
    }
}

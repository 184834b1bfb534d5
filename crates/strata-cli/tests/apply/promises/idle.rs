//! A run with nothing to do starts no process per resource.

use strata_testing::has;

use super::resource;
use crate::harness::Host;

/// Each has one instance per number, which replaces `@`.
const RESOURCES: [(&str, &str); 10] = [
    ("file.a", r#"path = "/srv/t/@/a"; content = "@\n"; owner = "u@"; validate = "true %""#),
    ("directory.a", r#"path = "/srv/t/@"; group = "u@""#),
    ("symlink.a", r#"path = "/srv/t/@/link"; target = "a""#),
    ("package.a", r#"name = "installed@""#),
    ("package.b", r#"name = "missing@"; ensure = "absent""#),
    ("service.a", r#"name = "s@"; enable = true"#),
    ("exec.a", r#"command = "false"; creates = "/srv/t/@/a""#),
    ("user.a", r#"name = "u@"; group = "u@"; shell = "/bin/sh""#),
    ("group.a", r#"name = "u@""#),
    (
        "archive.a",
        r#"path = "/srv/t/@.tar"; url = "http://127.0.0.1/a.tar"; cleanup = true
        extract_parent = "/srv/t/@"; creates = "/srv/t/@/a""#,
    ),
];

const AS_DESIRED: &str = r#"for n in $(seq 0 99); do
    id=$((2000 + n))
    echo "u$n:x:$id:$id::/srv:/bin/sh" >>etc/passwd
    echo "u$n:x:$id:" >>etc/group
    mkdir srv/t/$n; echo $n >srv/t/$n/a; ln -s a srv/t/$n/link; chown -R $id:$id srv/t/$n
    echo active enabled >var/lib/standin/s$n
    printf '%s\n' "Package: installed$n" 'Status: install ok installed' 'Version: 1' \
        'Architecture: all' 'Maintainer: none' 'Description: none' '' >>var/lib/dpkg/status
done"#;

#[test]
fn a_thousand_resources_start_as_many_programs_as_ten() {
    let Some(host) = has(&["strace"]).then(Host::system).flatten() else { return };
    host.sh(AS_DESIRED);
    let few = programs(&host, 1);
    assert!(few.iter().any(|program| program.ends_with("/systemctl")), "{few:?}");
    assert_eq!(programs(&host, 100), few);
}

/// Lists the programs that a plan and a run start, directly or not.
fn programs(host: &Host, count: usize) -> Vec<String> {
    let source = RESOURCES.map(|(id, rest)| resource(id, &format!("count = {count}; {rest}")));
    host.hcl(&source.concat().replace('@', "${count.index}"));
    let traces = ["plan", "apply"].map(|command| {
        let options = ["--follow-forks", "--seccomp-bpf", "--successful-only", "--trace=execve"];
        let (run, trace) = host.traced(&options, &[command, "source", "--format", "json"]);
        assert_eq!(run.exits(0).summary()["as_desired"], count * RESOURCES.len());
        trace
    });
    traces.concat().lines().filter_map(|line| line.split('"').nth(1)).map(str::to_owned).collect()
}

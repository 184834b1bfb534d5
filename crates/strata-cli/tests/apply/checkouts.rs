//! The type `git`, with the real program.

use std::fs;
use std::io::Write as _;

use crate::accounts::{converge, declare, fails};
use crate::downloads::serve;
use crate::harness::Host;

/// `/origin` has the tags `v1` and `v2`. Its script `release` makes another.
fn with_origin() -> Option<Host> {
    let host = Host::system_with("git-lfs")?;
    host.script(
        "/release",
        "set -e; cd /origin; echo $1 >file; git add -A; git commit -qm $1; git tag -am $1 v$1",
    );
    host.sh("git config --system user.name T; git config --system user.email t@example.com
        git config --system safe.directory /origin/.git
        git init -qb main origin; echo '*.local' >origin/.gitignore; /release 1; /release 2");
    Some(host)
}

fn app(more: &str) -> String {
    format!(r#"git app: path = "/srv/t/www/app"; url = "/origin"; {more}"#)
}

#[test]
fn a_checkout_follows_tags_branches_and_commits() {
    let Some(host) = with_origin() else { return };
    let version = || host.read("/srv/t/www/app/file");
    let first = host.sh("git -C origin rev-parse v1^{commit}");
    converge(&host, &app(r#"ref = "v1"; user = "app""#))
        .says(&format!("{first:.7} (v1) of /origin"));
    assert_eq!(host.sh("find srv/t/www ! -user app"), "srv/t/www\n");
    converge(&host, &app(r#"ref = "main"; user = "app""#)).says(&format!("{first:.7} -> "));
    assert_eq!(version(), "2\n");

    // A plan asks the server about a branch, and writes nothing.
    host.sh("/release 3; touch srv/t/www/app/file");
    let before = host.snapshot("/srv/t");
    host.plan().exits(4).says("(main)");
    assert_eq!(host.snapshot("/srv/t"), before);
    host.apply().exits(0);

    // The commit that Strata has checked out is not the user's, even if the branch has lost it.
    host.sh("git -C origin reset -q --hard v2; /release 4");
    converge(&host, &app(r#"user = "app""#));
    assert_eq!(version(), "4\n");

    // A commit and a known tag need no server.
    host.sh("mv origin away");
    converge(&host, &app(&format!("ref = {:?}; user = \"app\"", first.trim())));
    declare(&host, &app(r#"ref = "v1"; user = "app""#));
    host.plan().exits(0);
    fails(&host, &app(r#"ref = "v5"; user = "app""#), "cannot ask `/origin` for `v5`");
    fails(&host, &app(r#"ref = "v1""#), "belongs to app");
    assert_eq!(version(), "1\n");
}

#[test]
fn local_work_stays_unless_it_is_forced_out() {
    let Some(host) = with_origin() else { return };
    converge(&host, &app(r#"ref = "v1""#));
    host.write("/srv/t/www/app/file", "mine\n");
    host.apply().exits(0).says("warning: it has local changes in `file`");
    fails(&host, &app(r#"ref = "v2""#), "it has local changes in `file`");
    host.sh("cd srv/t/www/app; git commit -qam mine; git tag mine");
    fails(&host, &app(r#"ref = "v2""#), "it has commits that were not pushed");
    assert_eq!(host.read("/srv/t/www/app/file"), "mine\n");
    converge(&host, &app(r#"ref = "v2"; force = true"#))
        .says("discards commits that were not pushed");

    // By default, git would overwrite an ignored file.
    host.write("/srv/t/www/app/settings.local", "mine\n");
    host.sh("cd origin; echo theirs >settings.local; git add -f settings.local; /release 3");
    declare(&host, &app(r#"ref = "v3""#));
    host.plan().exits(4).says("the update stops at an untracked file");
    host.apply().exits(1).says("settings.local");
    assert_eq!(host.read("/srv/t/www/app/settings.local"), "mine\n");

    host.write("/srv/t/other/notes", "mine\n");
    fails(
        &host,
        r#"git a: path = "/srv/t/other"; url = "/origin"; force = true"#,
        "has files, but no commit",
    );
}

#[test]
fn a_clone_of_a_user_is_taken_as_it_is() {
    let Some(host) = with_origin() else { return };
    host.sh("git clone -q --branch v1 /origin srv/t/www/app 2>/dev/null; git -C origin checkout -q --detach v1
        cd origin; /release 5; cd /srv/t/www/app; git pull -q --tags origin v5");
    declare(&host, &app(r#"ref = "v5""#));
    host.plan().exits(0);
    // No branch has that commit, but the remote has its tag.
    converge(&host, &app(r#"ref = "v2""#));
}

/// Its `v3` has a file in Git LFS, and a submodule with another inside. One tag is outside all branches.
fn with_parts() -> Option<Host> {
    let host = with_origin()?;
    host.sh("set -e; git config --system protocol.file.allow always
        git init -qb main /inner; cd /inner; echo 1 >file; git add -A; git commit -qm 1
        git init -qb main /part; cd /part; echo 1 >file; git submodule -q add ../inner; git add -A; git commit -qm 1
        cd /origin; git submodule -q add ../part; git lfs track '*.png'; echo picture >logo.png; /release 3
        git tag aside $(git commit-tree -m aside HEAD^{tree})");
    Some(host)
}

#[track_caller]
fn equals_a_clone(host: &Host, name: &str) {
    host.sh(&format!(
        "rm -rf /clone; git clone -q --recursive --branch {name} /origin /clone 2>&1"
    ));
    host.sh("diff -r -x .git /clone /srv/t/www/app");
    let state = "git describe; git tag; git branch -r | grep -v HEAD; git submodule status --recursive | cut -d '(' -f 1; git status --short";
    assert_eq!(
        host.sh(&format!("cd /srv/t/www/app; {state}")),
        host.sh(&format!("cd /clone; {state}"))
    );
}

#[test]
fn a_checkout_equals_a_recursive_clone() {
    let Some(host) = with_parts() else { return };
    // The first try fails after it has written some files.
    host.sh("git -C origin branch release; mv origin/.git/lfs/objects objects");
    declare(&host, &app(r#"ref = "release""#));
    host.apply().exits(1).says("cannot check out");
    host.sh("mkdir -p origin/.git/lfs/objects; cp -R objects/. origin/.git/lfs/objects");
    converge(&host, &app(r#"ref = "release""#));
    assert_eq!(host.read("/srv/t/www/app/logo.png"), "picture\n");
    equals_a_clone(&host, "release");

    host.sh("set -e; cd /part; echo 2 >file; git commit -qam 2
        cd /origin; git -C part pull -q; echo other >logo.png; /release 4; git branch -m release release/2; git branch -f release/2");
    host.write("/srv/t/www/app/part/inner/file", "mine\n");
    fails(&host, &app(r#"ref = "release/2""#), "local changes in `part/inner/file`");
    host.sh("cd srv/t/www/app/part; git -C inner checkout -q .; touch built; mv /part /away");
    host.apply().exits(1).says("cannot fetch the submodule `part`");
    assert_eq!(host.read("/srv/t/www/app/file"), "3\n");
    host.sh("mv /away /part");
    let run = host.apply().exits(0);
    assert!(!run.to_string().contains("untracked"), "{run}");
    host.sh("rm srv/t/www/app/part/built");
    equals_a_clone(&host, "release/2");

    host.sh("cd srv/t/www/app/part; git commit -q --allow-empty -m mine");
    fails(&host, &app(r#"ref = "v4""#), "commits that were not pushed in `part`");
    converge(&host, &app(r#"ref = "v3"; submodules = false"#));
    assert_eq!(host.sh("git -C srv/t/www/app/part log -1 --format=%s"), "mine\n");
}

#[test]
fn declared_edits_are_no_local_changes() {
    let Some(host) = with_origin() else { return };
    let settings = "/srv/t/www/app/settings";
    let release = |number: u32| {
        let files =
            format!("printf 'debug = true\\nsize = {number}\\n' >settings; echo {number} >motd");
        host.sh(&format!("cd origin; {files}; /release {number}"));
        format!(
            r#"{}
            line debug: path = "{settings}"; line = "debug = false"; match = "^debug"
            file motd: path = "/srv/t/www/app/motd"; content = "ours""#,
            app(&format!("ref = \"v{number}\""))
        )
    };
    for number in [3, 4] {
        declare(&host, &release(number));
        host.apply().exits(0);
        assert!(!host.plan().exits(0).to_string().contains("warning"));
    }
    assert_eq!(host.read(settings), "debug = false\nsize = 4\n");

    // They stay if git refuses for another reason.
    host.sh("echo theirs >origin/new; echo mine >srv/t/www/app/new");
    let next = release(5);
    declare(&host, &next);
    host.apply().exits(1);
    assert_eq!(host.read(settings), "debug = false\nsize = 4\n");

    host.sh(&format!("rm srv/t/www/app/new; echo 'mine = 1' >>{settings}"));
    fails(&host, &next, "it has local changes in `settings`");
    host.sh(&format!("sed -i /mine/d {settings}"));
    let own = r#"file own: path = "/srv/t/www/app/own"; content = "ours""#;
    declare(&host, &format!("{next}\n{own}"));
    host.apply().exits(0);

    // The origin may start to track such a file.
    host.sh("echo theirs >origin/own");
    declare(&host, &format!("{}\n{own}", release(6)));
    host.apply().exits(0);
    assert_eq!(host.read("/srv/t/www/app/own"), "ours");
}

#[test]
fn it_takes_its_place_among_the_other_resources() {
    let Some(host) = with_origin() else { return };
    host.hcl(
        r#"resource "file" "a" {
          path    = "/srv/t/app/settings.local"
          content = "a"
        }
        resource "git" "b" {
          path = "/srv/t/app"
          url  = "/origin"
          user = "ann"
        }
        resource "directory" "c" {
          path  = "/srv/t/app"
          owner = "ann"
        }
        resource "user" "ann" {}
        resource "exec" "build" {
          command     = "cp /srv/t/app/file /srv/t/built"
          refreshonly = true
          subscribe   = [resource.git.b]
        }"#,
    );
    assert_eq!(host.plan().exits(4).ids("failed"), [""; 0]);
    host.apply().exits(0);
    host.plan().exits(0);
    assert_eq!(host.sh("cat srv/t/built srv/t/app/settings.local"), "2\na");
}

#[test]
fn a_password_reaches_only_the_server() {
    let Some(host) = with_origin() else { return };
    host.sh("git -C origin update-server-info");
    let directory = host.path("/origin/.git");
    let (server, _requests) = serve(move |request, out| {
        // That is `ann:planted\1`.
        if !request.contains("Basic YW5uOnBsYW50ZWRcMQ==") {
            return write!(
                out,
                "HTTP/1.1 401 No\r\nWWW-Authenticate: Basic\r\nConnection: close\r\n\r\n"
            );
        }
        let name = request["GET /".len()..].split([' ', '?']).next().unwrap();
        let Ok(body) = fs::read(directory.join(name)) else {
            return write!(out, "HTTP/1.1 404 Not Found\r\nConnection: close\r\n\r\n");
        };
        write!(out, "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n")?;
        out.write_all(&body)
    });
    let app = |password: &str| {
        format!(
            r#"git app: path = "/srv/t/app"; url = "http://{server}/"; ref = "v2"; username = "ann"; password = {password:?}"#
        )
    };
    fails(&host, &app("planted"), "cannot ask");
    declare(&host, &app(r"planted\1"));
    let (run, trace) =
        host.traced(&["--follow-forks", "--trace=execve", "-s", "999"], &["apply", "source"]);
    let run = run.exits(0);
    assert!(
        trace.contains("credential") && !format!("{run}{trace}").contains("planted"),
        "{trace}"
    );
    host.try_sh("grep -r planted srv/t var/lib/strata").exits(1);
}

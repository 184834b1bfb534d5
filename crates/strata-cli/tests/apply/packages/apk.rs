use std::{env, fs};

use super::{converge, declare, refuse};
use crate::harness::Host;

/// See `apk-v2(5)`. The first part of a package is a tar file without its end.
const REPOSITORY: &str = r#"
    mkdir -p /apks/$(apk.static --print-arch) /etc/apk; cd /apks/*
    package() {
        mkdir $1-$2; tar cz $1-$2 > data
        printf 'pkgname = %s\npkgver = %s-r0\narch = %s\nsize = 1\ndatahash = %.64s\n%b' \
            $1 $2 ${PWD##*/} "$(sha256sum data)" "${3:+depend = $3\n}" > .PKGINFO
        tar cb 1 .PKGINFO $4 | head -c -1024 | gzip | cat - data > $1-$2-r0.apk
    }
    for version in 1.0 1.2 2.0; do package demo $version; done
    package tool 1.0 demo
    package strict 1.0 'demo>1.3'
    package old 1.0 demo=1.0-r0
    printf '#!/bin/sh\ntest -e /fixed\n' > .post-install; cp .post-install .post-upgrade
    package broken 1.0 '' '.post-install .post-upgrade'
    apk index -o APKINDEX.tar.gz *.apk
    echo /apks > /etc/apk/repositories
    apk add --initdb
    rm /usr/bin/apt-get
"#;

/// Answers from `apk.txt`, which has `$ ARGUMENTS`, then output, `2> ERROR` and `? STATUS`.
const PLAYBACK: &str = r#"exec awk -v call="\$ $*" '
    /^\$ / { on = $0 == call; found += on; next }
    !on    { next }
    /^\? / { status = $2; next }
    /^2> / { print substr($0, 4) > "/dev/stderr"; next }
           { print }
    END    { exit found ? status : 99 }' /apk.txt"#;

/// `apk.txt` was recorded with [`REPOSITORY`]. apk 3.0.6 differs only in sizes and one URL.
#[test]
fn recorded_output() {
    let Some(host) = Host::system() else { return };
    host.sh("rm /usr/bin/apt-get");
    host.script("/usr/bin/apk", PLAYBACK);
    host.write("/apk.txt", include_str!("apk.txt"));
    host.write(
        "/lib/apk/db/installed",
        "P:broken\nV:1.0-r0\nf:s\n\nP:demo\nV:1.2-r0\nF:demo-1.2\n\nP:tool\nV:1.0-r0\nD:demo\n\n",
    );
    host.write("/etc/apk/world", "broken\ndemo=1.2-r0\n");
    for (package, status, message) in [
        ("tool present", 4, "mark as manually installed"),
        ("tool present hold=true", 2, "`hold` needs apt"),
        ("demo 1.2", 0, "no changes"),
        ("demo latest", 4, "demo  1.2-r0 -> 2.0-r0"),
        ("demo 1.0", 4, "1.2-r0 -> 1.0-r0"),
        ("demo 3", 1, "use `2.0-r0`, `1.2-r0` or `1.0-r0`"),
        ("strict present", 4, "install 1.0-r0, also upgrades demo"),
        ("old present", 1, "also downgrades demo"),
        ("demo absent", 1, "also removes tool"),
        ("broken present", 4, "finish installing 1.0-r0"),
        ("nothere present", 1, "has no package `nothere`"),
        // This one was recorded with a repository that has no index.
        ("tool latest", 1, "no package index"),
    ] {
        declare(&host, &[package]);
        host.strata(&["plan", "source"]).exits(status).says(message);
    }
}

#[test]
#[ignore = "Debian has no apk; set STRATA_APK to the path of an `apk.static`"]
fn everything() {
    let Some(host) = Host::system() else { return };
    fs::copy(env::var("STRATA_APK").unwrap(), host.path("/usr/bin/apk.static")).unwrap();
    host.script("/usr/bin/apk", r#"exec apk.static --allow-untrusted --force-non-repository "$@""#);
    host.sh(REPOSITORY);
    super::follows_versions(&host);
    refuse(&host, "old present").says("also downgrades demo");
    super::plans_without_writing(&host);
    converge(&host, &["demo absent"]);
    super::protects_other_packages(&host);
    super::tracks_earlier_transactions(&host);
    converge(&host, &["demo absent allow_removal=true"]).says("also removes strict tool");

    declare(&host, &["broken present"]);
    host.apply().exits(1);
    host.write("/fixed", "");
    converge(&host, &["broken present"]).says("finish installing");

    // The test has a network of its own, where nothing listens.
    host.write("/etc/apk/repositories", "http://127.0.0.1/main\n");
    refuse(&host, "demo present").says("no package index");
    refuse(&host, "broken latest").says("no package index");
}

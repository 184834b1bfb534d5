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
    converge(&host, &["demo absent allow_removal"]).says("also removes strict tool");

    declare(&host, &["broken present"]);
    host.apply().exits(1);
    host.write("/fixed", "");
    converge(&host, &["broken present"]).says("finish installing");

    // The test has a network of its own, where nothing listens.
    host.write("/etc/apk/repositories", "http://127.0.0.1/main\n");
    refuse(&host, "demo present").says("no package index");
    refuse(&host, "broken latest").says("no package index");
}

use super::{converge, declare, refuse};
use crate::harness::Host;

const REPOSITORY: &str = r#"
    package() {
        printf 'Name: %s\nVersion: %s\nRelease: 1\nSummary: s\nLicense: MIT\n%b\n%s\n%s\n' \
            $1 $2 "BuildArch: noarch\n$3" %description %files > /tmp/$1-$2.spec
    }
    for version in 1.0 1.2 2.0; do package demo $version; done
    package tool 1.0 'Requires: demo'
    package strict 1.0 'Requires: demo > 1.2'
    package old 1.0 'Requires: demo = 1.0'
    package twin 1.0 'Requires: demo = 1.0'
    package twin 1.2 'Requires: demo = 1.2'
    package rival 1.0 'Conflicts: demo'
    package single 0.9
    package heir 1.0 'Epoch: 3\nObsoletes: single < 1\nProvides: server'
    rpmbuild -bb -D '_rpmdir /rpms' /tmp/*.spec
    createrepo_c --no-database /rpms
    rm /usr/bin/apt-get
"#;

pub(super) fn system() -> Option<Host> {
    let host = Host::system_with("dnf")?;
    host.write("/etc/rpm/macros", "%_dbpath /var/lib/rpm\n");
    host.write("/etc/dnf/vars/releasever", "1\n");
    host.write("/etc/dnf/dnf.conf", "[main]\nassumeyes=1\ndebuglevel=0\n");
    host.write("/etc/yum.repos.d/t.repo", "[t]\nname=t\nbaseurl=file:///rpms\ngpgcheck=0\n");
    host.sh(REPOSITORY);
    host.sh("rpm --initdb; dnf makecache");
    Some(host)
}

#[test]
#[ignore = "it is slow; see `.ci/run long`"]
fn slow_versions() {
    let Some(host) = system() else { return };
    super::follows_versions(&host);
    refuse(&host, "old present").says("also downgrades demo");
    super::plans_without_writing(&host);
}

/// This includes the vector `dnf/absent-needed-by-other`, whose stand-in cannot simulate.
#[test]
#[ignore = "it is slow; see `.ci/run long`"]
fn slow_other_packages() {
    let Some(host) = system() else { return };
    super::protects_other_packages(&host);
    super::tracks_earlier_transactions(&host);
    super::removes_a_rival_on_request(&host);
}

#[test]
fn replacements_and_provided_names() {
    let Some(host) = system() else { return };
    host.sh("rpm -i /rpms/noarch/single-*");
    refuse(&host, "server present").says("installs heir instead of `server`");
    refuse(&host, "heir present").says("also removes single");
    converge(&host, &["heir.noarch 1.0 allow_removal=true"]).says("install 3:1.0-1");
    refuse(&host, "server present").says("would leave `server` as it is");
}

#[test]
fn the_index_stays_even_where_nothing_can_be_mounted() {
    let Some(host) = system() else { return };
    host.sh("echo metadata_expire=0 >> /etc/yum.repos.d/t.repo; mv /rpms/repodata /tmp");
    declare(&host, &["demo present"]);
    host.sh("setpriv --bounding-set -sys_admin strata apply /m/source; rm -r /var/cache/*dnf*");
    refuse(&host, "demo latest").says("`repository` with `max_age`");
}

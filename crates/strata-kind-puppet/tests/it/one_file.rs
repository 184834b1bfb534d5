//! `Site::lint_file`, for the rules that the generated sites of `laws` do not reach.

use strata_site::lint::Settings;

use crate::{Files, site};

const FILES: &Files<'_> = &[
    ("facts/a", "role: web"),
    ("facts/b", "role: db"),
    ("Puppetfile", "mod 'puppetlabs/ntp'"),
    ("manifests/site.pp", "lookup('classes', Array, 'unique').include"),
    ("modules/web/manifests/init.pp", "class web (Integer $port, $user, $mode = 1) {}"),
    ("modules/web/manifests/db.pp", "class web::db ($name) {}"),
    ("data/nodes/a.yaml", "ntp::b: 1\nweb::prot: 1\nused: 1 # strata: allow(redundant)"),
    ("data/roles/web.yaml", "classes: [web]\nntp::a: 1\nweb::port: x\nweb::mode: 0644"),
    ("data/roles/db.yaml", "classes: ['web::%{role}']\nntp::a: 1\nx: \"%{lookup('used')}%{typo}\""),
    ("data/roles/mail.yaml", "pin: DEC::PKCS7[1]!"),
    ("data/common.yaml", "lookup_options: {'^none': {merge: deep}}\nntp::c: 1\ny: 1\ny: 2"),
    ("data/stray.yaml", "z: 1"),
];

#[test]
fn each_file_gets_its_share_of_the_findings() {
    let site = site(FILES);
    let settings = Settings::default();
    let all = site.lint(&settings).findings;
    let mut shares = Vec::new();
    let mut paths: Vec<_> = FILES.iter().map(|(path, _)| *path).collect();
    paths.sort_unstable();
    for path in paths {
        shares.extend(site.lint_file(path, &settings));
    }
    // A file that no level names gets a new address in each run.
    let is_stray = |finding: &&strata_diagnostics::Diagnostic| {
        let at = finding.primary.as_ref().unwrap().span;
        site.sources().file_at(at.start).unwrap().name() == "data/stray.yaml"
    };
    assert_eq!(shares.iter().filter(is_stray).count(), 1);
    let shares: Vec<_> = shares.iter().filter(|it| !is_stray(it)).collect();
    assert_eq!(shares, all.iter().filter(|it| !is_stray(it)).collect::<Vec<_>>());

    let count = |code: &str| shares.iter().filter(|finding| finding.code == code).count();
    assert_eq!(count("lint-missing-value"), 2);
    assert_eq!(count("lint-unknown-module"), 1);
    assert_eq!(count("lint-unused-option"), 1);
    assert_eq!(count("lint-plaintext-secret"), 1);
}

//! `plaintext-secret`, and the secrets that other findings must not repeat.

use strata_site::lint::{Rule, Settings};

use crate::documents::{COMMON, findings};
use crate::{lint, site};

#[test]
fn plaintext_blocks_are_errors_wherever_they_are() {
    let files = [
        ("facts/a", "role: web"),
        (COMMON, "a: DEC::PKCS7[orchid]!\n# was DEC(1)::GPG[orchid]!\n# add DEC::PKCS7[]!"),
        ("data/roles/web.yaml", "b: [DEC::PKCS7[orchid]!"),
        ("data/roles/db.yaml", "c: DEC::PKCS7[orchid]!"),
        ("data/old/x.yaml", "\nd: DEC::PKCS7[orchid]!"),
    ];
    let mut found = lint(&files);
    found.retain(|finding| finding.starts_with("plaintext-secret"));
    let places =
        ["common.yaml:1", "common.yaml:2", "old/x.yaml:2", "roles/db.yaml:1", "roles/web.yaml:1"];
    assert_eq!(found, places.map(|place| format!("plaintext-secret data/{place}")));
    for finding in findings(Rule::PlaintextSecret, &files) {
        assert!(finding.hide_source && !format!("{finding:?}").contains("orchid"));
    }
}

#[test]
fn tokens_and_names_in_secret_strings_stay_hidden() {
    for data in [
        "web::url: 'https://ann:a%{orchid}b@example.com'",
        "web::url: 'DEC::PKCS7[a%{orchid}b]!'",
        "web::mirrors: {'https://ann:orchid@example.com': x}",
        "web::mirrors: {'https://ann:orchid@example.com': 1, 'https://ann:orchid@example.com': 2}",
    ] {
        let class = "class web ($url = '', Hash[String, Integer] $mirrors = {}) {}";
        let files =
            [("facts/a", "role: web"), ("modules/web/manifests/init.pp", class), (COMMON, data)];
        let findings = site(&files).lint(&Settings::default()).findings;
        assert!(findings.iter().any(|it| it.code != Rule::PlaintextSecret.code()), "{data}");
        assert!(!format!("{findings:?}").contains("orchid"), "{findings:?}");
    }
}

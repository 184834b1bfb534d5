//! A layered project with real `sops`, and in the explorer.

use crate::Scratch;

/// `encrypt TEXT` writes the secrets with the key in `~/key`, which `sops` does not find by itself.
const ENCRYPT: &str = r#"encrypt() {
        printf '%s\n' "$1" >layers/secrets.yaml
        sops encrypt --age "$(age-keygen -y ~/key)" --in-place layers/secrets.yaml
    }
"#;

/// `get PATH` asks a server that ends with the script.
pub(crate) const SERVE: &str = r#"strata serve --listen 127.0.0.1:0 >~/address 2>~/log & trap "kill $!" EXIT
    while kill -0 $! && ! grep -qs http ~/address; do sleep 0.05; done
    get() { curl --silent --show-error --fail-with-body --globoff "$(cat ~/address)$1"; echo; }
"#;

fn webstack(programs: &[&str]) -> Option<Scratch> {
    let site = Scratch::with(programs)?;
    site.run(r#"rm -rf ./* ./.[a-z]*; cp -R "$PROJECT/examples/webstack/." ."#);
    Some(site)
}

fn with_secrets() -> Option<Scratch> {
    let site = webstack(&["sops", "age-keygen", "git", "curl"])?;
    site.run(&format!(
        "{ENCRYPT} age-keygen -o ~/key; encrypt 'metrics_key: orchid'
        echo '  - {{path: secrets.yaml, decrypt: sops}}' >>layers/hierarchy.yaml; commit"
    ));
    Some(site)
}

#[test]
fn questions_need_no_key_and_show_no_secret() {
    let Some(site) = with_secrets() else { return };
    let commands = [
        "lookup metrics_key --node web1",
        "lookup --all --node web1 --blame",
        "lookup metrics_key --node web1 --explain --format json",
        "lookup metrics_key --hosts --reveal",
        "catalog --node web1 --explain",
        "catalog --node web1 --explain --format json",
        "lint --catalogs --ignore never-wins",
        "diff",
    ];
    for command in commands {
        let text = site.run(&format!("strata {command}"));
        assert!(!text.contains("orchid") && !text.contains("ENC["), "{command}\n{text}");
    }
    site.says(
        0,
        "strata lookup metrics_key --hosts",
        "4 hosts  (sensitive)  layers/secrets.yaml:1",
    );
    site.says(0, "strata catalog --node web1", "2 opaque values");

    let reveal = "strata lookup metrics_key --node web1 --reveal";
    site.says(1, reveal, "cannot be decrypted");
    site.says(0, &format!("SOPS_AGE_KEY_FILE=~/key {reveal}"), "\"orchid\"");
}

#[test]
fn a_new_ciphertext_may_change_what_is_computed_from_it() {
    let Some(site) = with_secrets() else { return };
    let text = site.expect(4, &format!("{ENCRYPT} encrypt 'metrics_key: tulip'; strata diff"));
    assert!(text.contains("4 of 4 hosts may change"), "{text}");
    assert!(text.contains("? module.exporter.file.config"), "{text}");
    assert!(!text.contains("ENC[") && !text.contains("file.banner"), "{text}");
}

#[test]
fn a_merged_secret_changes_in_the_layer_that_was_edited() {
    let Some(site) = with_secrets() else { return };
    site.run(&format!("{ENCRYPT} encrypt '{{metrics_key: orchid, gateway: {{headers: {{X-Key: tulip}}}}}}'; commit"));
    let edit = "sed -i 's/workers: 16/workers: 32/' layers/hosts/web1.yaml; strata diff";
    site.says(4, edit, "~ gateway  (sensitive) changed          layers/hosts/web1.yaml:");
}

#[test]
fn a_secret_that_chooses_resources_is_a_gap() {
    let Some(site) = with_secrets() else { return };
    site.run(r#"printf 'resource "package" "a" {\n control { if = nonsensitive(var.metrics_key) == "" }\n}\n' >more.hcl; commit"#);
    site.says(0, "strata diff", "no host changes");
    site.says(0, "echo '# More' >>more.hcl; strata diff", "no host changes");
    site.says(1, "sed -i s/==/!=/ more.hcl; strata diff --format json", r#""reason":"encrypted""#);
    site.says(1, "strata catalog --node web1", "config-opaque");
}

#[test]
fn a_validation_of_a_secret_is_a_gap_once_the_code_changes() {
    let Some(site) = with_secrets() else { return };
    let variable = r#"variable "pin" {\n type = number\n validation {\n condition = var.pin > 3\n error_message = "short"\n }\n}\n"#;
    site.run(&format!("{ENCRYPT} printf '{variable}' >more.hcl; encrypt '{{metrics_key: orchid, pin: 7.0}}'; commit"));
    site.says(0, "strata diff", "no host changes");
    let lint = "strata lint --catalogs --ignore never-wins";
    site.says(0, lint, "did not run the validations that depend on an encrypted value");
    site.run("mkdir -p tests; echo '- {name: all compile, compiles: true}' >tests/a.yaml; commit");
    site.says(1, "strata test", "all compile");
    site.says(
        1,
        "sed -i 's/> 3/> 30/' more.hcl; strata diff --format json",
        r#""reason":"encrypted""#,
    );
}

#[test]
fn the_explorer_has_all_pages_and_follows_changes() {
    let Some(site) = with_secrets() else { return };
    let pages = "hosts hosts/web1 hosts/web1/catalog hosts/web1/keys/gateway hosts/web1/keys/metrics_key keys
        keys/gateway.listen.port files files/layers/all.yaml files/layers/stages/live.yaml files/layers/secrets.yaml
        compare/hosts?a=web1&b=edge1 compare/revisions findings search?q=port";
    let text = site.run(&format!(
        r#"{SERVE} pages='{pages}'; set -f
        for page in $pages; do get "api/$page"; get "$page"; done
        sed -i 's/port: 443/port: 8443/' layers/stages/live.yaml
        for _ in $(seq 200); do get api/keys/gateway.listen.port | grep 8443 && break; sleep 0.05; done"#
    ));
    for wanted in [
        r#""outcome":"merged","location":{"file":"layers/stages/live.yaml","line":1}"#,
        r#""title":"file.workers""#,
        r#""key":"gateway","line":1,"won":0,"merged":3"#,
        "lint-never-wins",
        r#""value":8443"#,
    ] {
        assert!(text.contains(wanted), "no `{wanted}` in\n{text}");
    }
    let in_layer = site.run("sed -n 's/^metrics_key: *//p' layers/stages/live.yaml");
    for secret in ["orchid", "ENC[", "age1", in_layer.trim()] {
        assert!(!text.contains(secret), "`{secret}` in\n{text}");
    }
}

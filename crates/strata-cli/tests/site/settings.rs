//! Plain settings with git, with real `sops`, beside other sites, and in the explorer.

use crate::Scratch;
use crate::layered::SERVE;

/// Makes `examples/settings` the repository, with the changes of `script` committed.
fn settings(programs: &[&str], script: &str) -> Option<Scratch> {
    let site = Scratch::with(&[&["git"], programs].concat())?;
    site.run(&format!(
        r#"rm -rf ./* ./.[a-z]*; cp -R "$PROJECT/examples/settings/." .
        {script}
        commit"#
    ));
    Some(site)
}

const CHART: &str = "mkdir -p chart/templates; echo 'name: web' >chart/Chart.yaml
    echo 'replicas: 1' >chart/values.yaml; echo 'replicas: 3' >chart/values-live.yaml
    echo 'replicas: {{ .Values.replicas }}' >chart/templates/web.yaml";

#[test]
fn environments_come_and_go() {
    let Some(site) = settings(&[], "") else { return };
    site.says(0, "echo '# A comment' >>config/default.yaml; strata diff", "no environment changes");
    site.says(4, "echo 'workers: 8' >config/edge.yaml; strata diff", "~ workers  2 → 8");
    site.says(4, "git clean -fq; rm config/staging.yaml; strata diff", "staging");

    // The file no longer has a key of its base, so it is not guessed.
    let text = site.expect(4, "git restore .; echo 'extra: 1' >config/staging.yaml; strata diff");
    assert!(text.contains("db.host") && text.contains("extra"), "{text}");

    // A second base changes all names, but no values.
    let text = site.expect(4, &format!("git restore .; {CHART}; strata diff"));
    assert!(text.contains("chart:live") && !text.contains("db.host"), "{text}");
}

#[test]
fn a_path_selects_its_root_key() {
    let Some(site) = settings(&[], "") else { return };
    let text = site.expect(4, "strata diff --between staging live --key db.host");
    assert!(text.contains("db.host") && !text.contains("workers"), "{text}");
    assert!(!text.contains("diff-no-key"), "{text}");
    site.says(4, "strata diff --between staging live --key 'features[1]'", "loses debug");
}

#[test]
fn a_chart_is_not_compared() {
    let Some(site) = settings(&[], CHART) else { return };
    for file in ["chart/Chart.yaml", "chart/templates/web.yaml"] {
        let text = site.expect(1, &format!("git restore .; echo 'a: 1' >>{file}; strata diff"));
        assert!(text.contains("not compared") && text.contains(file), "{text}");
    }
    site.says(0, "git restore .; echo 'Read me' >chart/README.md; strata diff", "no environment");
}

#[test]
fn a_change_that_only_other_programs_see_gets_no_all_clear() {
    let more = r#"printf 'on: "yes"\nmode: 644\ntag: 1.1\nratio: 0.5\n' >>config/default.yaml"#;
    let Some(site) = settings(&[], more) else { return };
    for (change, wanted) in [
        (r#"sed -i 's/"yes"/yes/' config/default.yaml"#, "config/default.yaml:7"),
        ("sed -i 's/644/0644/' config/default.yaml", "config/default.yaml:8"),
        ("sed -i 's/1.1/1.10/' config/default.yaml", "config/default.yaml:9"),
        ("echo 'module.exports = {}' >config/qa.js", "config/qa.js"),
        ("mkdir envs; echo 'workers: 3' >envs/edge.yaml", "envs/edge.yaml"),
    ] {
        site.says(1, &format!("git restore .; git clean -fdq; {change}; strata diff"), wanted);
    }
    site.run("git clean -fdq; sed -i 's/0.5/0.50/' config/default.yaml; strata diff");
}

#[test]
fn an_environment_selects_the_settings_beside_terraform() {
    let Some(site) = settings(&[], r#"cp -R "$PROJECT/examples/stacks/shop" ."#) else { return };
    site.says(0, "strata lookup workers --environment live", "16");
    site.says(2, "strata lookup workers --environment live --stacks", "Terraform");
}

#[test]
fn a_broken_file_fails_only_its_environment() {
    let Some(site) = settings(&[], "") else { return };
    site.run("echo 'workers: [' >>config/staging.yaml");
    site.says(2, "strata lookup workers --environment staging", "config/staging.yaml:3");
    site.says(0, "strata lookup workers --environment live", "16");
    site.says(4, "strata diff --fail-on errors", "staging");
    site.says(4, "strata lint --staged; git add .; strata lint --staged", "config/staging.yaml");
}

#[test]
fn the_site_file_keeps_the_guess() {
    let Some(site) = settings(&[], CHART) else { return };
    let guessed = site.run("strata hosts --quiet");
    site.run("strata init; strata test; strata lint");
    assert_eq!(site.run("strata hosts"), guessed);
    site.says(0, "echo 'replicas: 2' >chart/values-edge.yaml; strata hosts", "chart:edge");
}

#[test]
fn beside_a_puppet_site() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    site.run(&format!("{CHART}; commit; echo 'replicas: 5' >chart/values-live.yaml"));
    site.says(4, "strata diff", "~ replicas  3 → 5");
    let json = site.expect(4, "strata diff --quiet --format json");
    let json: serde_json::Value = serde_json::from_str(&json).unwrap();
    assert_eq!((&json["changed"], &json["groups"][0]["site"]), (&1.into(), &"settings".into()));
    site.says(0, "strata lookup replicas --settings --environment live", "5");
}

#[test]
fn the_data_of_hiera_is_not_guessed() {
    let Some(site) = settings(&[], "") else { return };
    site.run(
        "printf 'version: 5\ndefaults: {datadir: config, data_hash: yaml_data}\nhierarchy:
  - {name: All, paths: [live.yaml, default.yaml]}\n' >hiera.yaml; commit
        sed -i 's/16/32/' config/live.yaml",
    );
    let text = site.expect(4, "strata diff");
    assert!(text.contains("16 → 32") && !text.contains("environment"), "{text}");
}

#[test]
fn a_sops_file_has_declared_secrets() {
    let encrypt = r#"age-keygen -o ~/key; echo 'db: {motto: orchid}' >config/live.yaml
        sops encrypt --age "$(age-keygen -y ~/key)" --in-place config/live.yaml"#;
    let Some(site) = settings(&["sops", "age-keygen"], encrypt) else { return };
    let files = "config/default.yaml config/live.yaml";
    let text = site.run(&format!(
        "export SOPS_AGE_KEY_FILE=~/key; set +e
        for option in --blame '--format env' '--format json'; do strata merge {files} $option; done
        strata lookup db --hosts; strata lookup db.motto --environment live --explain --reveal
        strata lookup --all --environment live; strata search motto; strata lint
        strata diff --between staging live; true"
    ));
    assert!(!text.contains("orchid") && !text.contains("ENC[") && !text.contains("age1"), "{text}");
    site.says(2, &format!("strata merge {files}"), "error[output-secret]");
    site.says(0, "strata lookup db.motto --environment live", "warning[settings-secret]");

    site.says(1, &format!("strata merge {files} --reveal"), "cannot be decrypted");
    let revealed = |command: &str| site.run(&format!("SOPS_AGE_KEY_FILE=~/key {command} --reveal"));
    let merged = revealed(&format!("strata merge {files}"));
    assert!(
        merged.contains("  timeout: 5\n  motto: orchid\n") && !merged.contains("sops"),
        "{merged}"
    );
    assert_eq!(revealed("strata lookup -q db.motto --environment live"), "\"orchid\"\n");
}

#[test]
fn the_explorer_speaks_of_environments() {
    let Some(site) = settings(&["curl"], "") else { return };
    let pages = "hosts hosts/live hosts/live/keys/db keys keys/db.host files files/config/live.yaml
        compare/hosts?a=staging&b=live compare/revisions findings search?q=host";
    let text = site.run(&format!(
        r#"{SERVE} pages='{pages}'; set -f
        for page in $pages; do get "api/$page"; get "$page"; done
        echo 'workers: 77' >config/edge.yaml
        for _ in $(seq 200); do get api/keys/workers | grep 77 && break; sleep 0.05; done"#
    ));
    for wanted in ["Environments", "2 environments", "db.staging.internal", r#""value":77"#] {
        assert!(text.contains(wanted), "no `{wanted}` in\n{text}");
    }
    assert!(!text.contains("2 hosts"), "{text}");
}

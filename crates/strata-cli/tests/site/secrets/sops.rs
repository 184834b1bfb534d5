//! A key that the real `sops` encrypts for one host is a secret for all, and on both sides of a diff.
//!
//! Each plain value of such a key has `orchid` or `4711` in it. The value beside it has `tulip`, and must be shown.

use crate::Scratch;
use crate::editor::client::Editor;

const TOOLS: &str = r#"
put() { mkdir -p "$(dirname "$1")"; printf '%s\n' "$2" >"$1"; }
encrypt() { sops encrypt --age "$(age-keygen -y ~/key)" --in-place "$@"; }
# judge SHOWN COMMAND...: the output has SHOWN and no secret.
judge() {
    shown=$1
    shift
    out=$("$@" 2>&1) || true
    if printf '%s' "$out" | grep -qi 'orchid\|4711' || ! printf '%s' "$out" | grep -qF -- "$shown"; then
        printf '%s\n' "wrong: $*" "$out"
    fi
}
check() { shown=$1; shift; judge "$shown" strata "$@"; }
check_diff() { for format in text markdown json; do check "$@" --verbose --format $format; done; }
# check_pages SHOWN PAGE...
check_pages() {
    : >../served
    strata serve --listen 127.0.0.1:0 >../served 2>&1 &
    until url=$(grep -om 1 'http://[0-9.:]*' ../served); do kill -0 $!; sleep 0.05; done
    wanted=$1
    shift
    for page; do judge "$wanted" curl -s "$url/$page"; judge "$wanted" curl -s "$url/api/$page"; done
    kill $!
}
"#;

fn repository(script: &str) -> Option<Scratch> {
    let site = Scratch::with(&["age-keygen", "curl", "git", "sops"])?;
    site.run(&format!("rm -rf ./* ./.[a-z]*; age-keygen -o ~/key\n{TOOLS}{script}\ncommit"));
    Some(site)
}

/// The script prints each output that is wrong.
#[track_caller]
fn passes(site: &Scratch, script: &str) {
    let wrong = site.run(&format!("{TOOLS}{script}"));
    assert!(wrong.is_empty(), "{wrong}");
}

#[track_caller]
fn assert_hidden(hover: &str, shown: &str) {
    assert!(hover.contains(shown) && !hover.to_lowercase().contains("orchid"), "{hover}");
}

const SETTINGS: &str = r"
put config/default.yaml 'db: {host: tulip-base, motto: orchid-base, pin: 4711}
users: []'
put config/staging.yaml 'db:
  host: tulip-staging
  motto: &motto orchid-staging
  pin: 04711
users: [{name: bob, motto: orchid-bob}, {name: ann, shell: tulip-sh, motto: orchid-ann}]
report: {copy: *motto, title: tulip-report}'
put config/live.yaml 'db: {host: tulip-live, motto: orchid-live, pin: 14711}
users: [{name: eve, motto: orchid-eve}]'
";

const ENCRYPT_LIVE: &str = "encrypt --encrypted-regex '^(motto|pin)$' config/live.yaml";

#[test]
fn in_settings_for_other_environments() {
    let Some(site) = repository(&format!("{SETTINGS}{ENCRYPT_LIVE}")) else { return };
    passes(
        &site,
        r#"
for key in db users report 'users[name=ann]' users.1; do
    check tulip lookup "$key" --hosts --verbose
    check tulip lookup "$key" --hosts --environment staging --format json
    check tulip lookup "$key" --environment staging --explain
    check tulip lookup "$key" --environment staging --blame
done
for key in db.motto db.pin 'users[name=ann].motto' users.0.motto; do
    check sensitive lookup "$key" --hosts
    check sensitive lookup "$key" --environment staging --explain
done
check tulip lookup --all --hosts
check tulip lookup --all --hosts --format json
check tulip-staging search staging --format json
check 'as an octal number' lint
put ../tests.yaml '- {name: all, absent: [db, users, report]}'
check 'db' test ../tests.yaml --verbose
check_pages tulip keys/db hosts/staging/keys/users files/config/staging.yaml
check_diff tulip diff --between staging live
sed -i 's/-staging/-stage/; s/-ann/-anne/; s/04711/24711/' config/staging.yaml
check_diff tulip-stage diff
check_diff tulip-stage diff --node staging
"#,
    );
    assert_hidden(&Editor::start(&site).hover("config/default.yaml", "‸db"), "tulip");
}

#[test]
fn in_settings_on_both_sides() {
    let Some(site) = repository(SETTINGS) else { return };
    let script = format!(
        "sed -i 's/-staging/-stage/' config/staging.yaml; cp config/live.yaml ..; {ENCRYPT_LIVE}
        check_diff tulip-stage diff
        commit >/dev/null
        sed -i 's/-stage/-test/' config/staging.yaml; cp ../live.yaml config
        check_diff tulip-test diff
        rm config/live.yaml
        check_diff tulip-test diff"
    );
    passes(&site, &script);
}

#[test]
fn revealed_settings_keep_their_merge_keys() {
    let files = "put base.yaml 'replica: {motto: guest}'
        put live.yaml 'primary: &primary {motto: orchid, host: db1}
replica: {<<: *primary, host: db2}'
        encrypt live.yaml";
    let Some(site) = repository(files) else { return };
    let merged = site.run("SOPS_AGE_KEY_FILE=~/key strata merge base.yaml live.yaml --reveal");
    assert!(merged.contains("replica:\n  motto: orchid\n  host: db2\n"), "{merged}");
}

const MODULE: &str = r#"
put app/main.tf 'variable "db" { type = object({ host = string, motto = string }) }
variable "pin" { default = 1 }
locals { shout = upper(var.db.motto) }
resource "terraform_data" "client" {
  input = { host = var.db.host, motto = var.db.motto, shout = local.shout, pin = var.pin }
}'
"#;

/// The host `$staging` has plain values in `$plain`, and `sops` sets `db.motto` and `pin` for another.
const CHECK_STACKS: &str = r"
check tulip lookup var.db --hosts --verbose
check tulip lookup var.db --hosts --node $staging
check tulip lookup var.db --node $staging --explain
check tulip lookup var.db --node $staging --blame
check sensitive lookup var.pin --node $staging --explain
check sensitive lookup local.shout --hosts
check tulip lookup --all --hosts
check tulip-staging search staging --format json
put ../tests.yaml '- {name: all, absent: [var.db, var.pin]}'
check var.db test ../tests.yaml --verbose
check_pages tulip keys/db files/$plain
sed -i 's/-staging/-stage/; s/4711/24711/' $plain
check_diff tulip-stage diff
check_diff tulip-stage diff --node $staging
";

#[test]
fn in_variable_files() {
    let files = r#"
put app/staging.tfvars 'db = { host = "tulip-staging", motto = "orchid-staging" }
pin = 4711'
put app/live.tfvars.json '{"db": {"host": "tulip-live", "motto": "orchid-live"}, "pin": 14711}'
"#;
    let Some(site) = repository(&format!("{MODULE}{files}")) else { return };
    let script = format!(
        "encrypt --encrypted-regex '^(motto|pin)$' app/live.tfvars.json
        check_diff tulip-live diff
        commit >/dev/null; staging=app:staging plain=app/staging.tfvars{CHECK_STACKS}"
    );
    passes(&site, &script);
    let mut editor = Editor::start(&site);
    assert_hidden(&editor.hover("app/staging.tfvars", "‸db"), "tulip");
    assert_hidden(&editor.hover("app/main.tf", "local.‸shout"), "sensitive");
}

#[test]
fn in_what_a_module_makes_of_a_value() {
    let files = r#"put app/main.tf 'variable "motto" {
  validation {
    condition     = length(var.motto) < 9
    error_message = "${var.motto} is too long"
  }
}
resource "terraform_data" "client" { input = "${var.motto}id-tulip" }'
        put app/long.tfvars 'motto = "orchid-long"'
        put app/short.tfvars 'motto = "orch"'
        put app/live.tfvars.json '{"motto": "orchid"}'; encrypt app/live.tfvars.json"#;
    let Some(site) = repository(files) else { return };
    passes(
        &site,
        "check 'invalid value' lint
        check 'invalid value' lookup var.motto --node app:long --explain
        sed -i s/orch/iris/ app/short.tfvars
        check_diff terraform_data.client diff",
    );
}

#[test]
fn in_units() {
    let files = r#"
unit() { put $1/terragrunt.hcl "terraform { source = \"../app\" }
locals { motto = $2 }
inputs = $3"; }
unit staging '"orchid-staging"' '{ db = { host = "tulip-staging", motto = local.motto }, pin = 4711 }'
unit live '"orchid-live"' '{ db = { host = "tulip-live", motto = local.motto }, pin = 14711 }'
"#;
    let by_name = r#"put live/secrets.yaml 'word: orchid-live
number: 14711'; encrypt live/secrets.yaml
        secrets='yamldecode(sops_decrypt_file("secrets.yaml"))'
        sed -i "s/\"orchid-live\"/$secrets.word/; s/14711/$secrets.number/" live/terragrunt.hcl"#;
    let merged = r#"put live/secrets.yaml '{db: {host: tulip-live, motto: orchid-live}, pin: 14711}'
        encrypt --encrypted-regex '^(motto|pin)$' live/secrets.yaml
        sed -i '/^locals/d; s/^inputs.*/inputs = merge(yamldecode(sops_decrypt_file("secrets.yaml")), {})/' live/terragrunt.hcl"#;
    for change in [by_name, merged] {
        let Some(site) = repository(&format!("{MODULE}{files}")) else { return };
        let script = format!(
            "{change}; git add -A
            check_diff pin diff
            commit >/dev/null
            check sensitive lookup local.motto --hosts
            staging=staging plain=staging/terragrunt.hcl{CHECK_STACKS}"
        );
        passes(&site, &script);
    }
}

#[test]
fn a_diff_hides_what_moves_into_a_form_without_keys() {
    let files = r#"put app/terraform.tfvars 'db = { host = "tulip", motto = "orchid-one" }'
        put web/main.tf 'resource "terraform_data" "web" { input = { host = "tulip-one", motto = "orchid-two" } }'"#;
    let Some(site) = repository(&format!("{MODULE}{files}")) else { return };
    passes(
        &site,
        r#"
encrypt app/terraform.tfvars
check_diff terraform_data.client diff
git restore .
sed -i 's/tulip-one/tulip-two/; s/"orchid-two"/data.sops_file.all.data["word"]/' web/main.tf
echo 'data "sops_file" "all" { source_file = "secrets.yaml" }' >>web/main.tf
check_diff tulip-one diff
"#,
    );
}

//! A guess hides its own value and all that is computed from it, but no equal word. On a host, it only asks.

use super::undeclared::passes;
use crate::Scratch;

/// The password and the user are the same word, and both change. The licence is a secret only by the site file.
const DATA: &str = r#"
put strata.toml 'secrets = { names = ["*_licence"] }'
change() { commit; sed -i 's/galaxy/nebula/g; s/Qx71/Qx72/' "$1"; }
# The user is shown, and the password is hidden on its line.
check_words() {
    out=$(strata diff --verbose 2>&1 || true)
    for text in 'user galaxy' 'user nebula' 'login (sensitive)' 'code (sensitive)'; do
        case $out in *"$text"*) ;; *) printf '%s\n' "no $text in" "$out" ;; esac
    done
    if echo "$out" | grep -iE 'login (galaxy|nebula)|Qx7'; then echo "$out"; fi
}
"#;

fn tells_the_password_from_the_user(site: &str) {
    passes(&format!("{DATA}{site}\ncheck_words"));
}

#[test]
fn in_a_project() {
    tells_the_password_from_the_user(
        r#"
echo "site = { data-hierarchy = 'layers/hierarchy.yaml', facts = 'facts' }" >>strata.toml
put facts/web1.yaml 'stage: test'
put layers/hierarchy.yaml 'layers: [{path: common.yaml}]'
put layers/common.yaml '{user: galaxy, password: galaxy, app_licence: Qx71}'
printf 'variable "%s" { type = string }\n' user password app_licence >main.hcl
put files.hcl 'resource "file" "a" {
  path    = "/a"
  mode    = "0600"
  content = "user ${var.user}\nlogin ${var.password}\ncode ${upper(var.app_licence)}\n"
}'
change layers/common.yaml"#,
    );
}

#[test]
fn in_terraform() {
    tells_the_password_from_the_user(
        r#"
put app/main.tf 'variable "user" {}
variable "password" {}
variable "app_licence" {}
variable "database" { sensitive = true }
resource "a_b" "c" { text = "user ${var.user}\nlogin ${var.password}\ncode ${upper(var.app_licence)}\n" }'
put app/terraform.tfvars 'user = "galaxy"
password = "galaxy"
app_licence = "Qx71"
database = { owner = "galaxy" }'
change app/terraform.tfvars"#,
    );
}

#[test]
fn in_terragrunt() {
    tells_the_password_from_the_user(
        r#"
put module/main.tf 'variable "text" {}
resource "a_b" "c" { text = var.text }'
put app/terragrunt.hcl 'terraform { source = "../module" }
locals {
  user        = "galaxy"
  password    = "galaxy"
  app_licence = "Qx71"
}
inputs = { text = "user ${local.user}\nlogin ${local.password}\ncode ${upper(local.app_licence)}\n" }'
change app/terragrunt.hcl"#,
    );
}

#[test]
fn in_ansible() {
    tells_the_password_from_the_user(
        r"
put ansible.cfg '[defaults]
inventory = hosts'
put hosts web1
put group_vars/all.yml '{user: galaxy, password: galaxy, app_licence: Qx71}'
put site.yml '- hosts: all
  tasks: [template: {src: a.j2, dest: /a}]'
put templates/a.j2 'user {{ user }}
login {{ password }}
code {{ app_licence | upper }}'
change group_vars/all.yml",
    );
}

#[test]
fn in_puppet() {
    tells_the_password_from_the_user(
        r#"
hiera_site
put data/common.yaml '{app::user: galaxy, app::password: galaxy, app::app_licence: Qx71}'
put manifests/site.pp 'include app'
put modules/app/manifests/init.pp 'class app($user, $password, $app_licence) {
  file { "/a": content => template("app/a.erb") }
}'
put modules/app/templates/a.erb 'user <%= @user %>
login <%= @password %>
code <%= @app_licence.upcase %>'
change data/common.yaml"#,
    );
}

#[test]
fn no_guess_changes_a_state() {
    let Some(site) = Scratch::with(&["git"]) else { return };
    let digests = site.run(
        r#"rm -r ./*; cp -R "$PROJECT/crates/strata-cli/tests/secrets/project/." .
        sed -i '/^resource/,$d' main.hcl
        echo 'resource "exec" "a" { command = "run ${upper(var.a_server)}" }' >>main.hcl
        for rule in plain names; do
            sed -i '$d' strata.toml; echo "$rule = ['*']" >>strata.toml
            strata compile --node web --out "../$rule.bundle" --quiet
            tar -xOf "../$rule.bundle" catalog.json | sed -E 's/^.("[a-z]+":"[^"]*",)+/{/' | sha256sum
            tar -xOf "../$rule.bundle" catalog.json | grep -o 'sha256:[0-9a-f]*' | head -n 1
        done | grep -o '[0-9a-f]\{64\}'
        cmp -s ../plain.bundle ../names.bundle && echo 'nothing was guessed'; true"#,
    );
    let digests: Vec<_> = digests.lines().collect();
    assert_eq!(digests, [digests[0]; 4]);
}

//! Secrets that nothing declares. Each has `orchid` or `4711` in it, and stands beside a value that must be shown.

use crate::Scratch;

const TOOLS: &str = r#"
put() { mkdir -p "$(dirname "$1")"; printf '%s\n' "$2" >"$1"; }
# check SHOWN ARGUMENT...: the output has SHOWN and no secret.
check() {
    shown=$1
    shift
    out=$(strata "$@" 2>&1) || true
    case $out in
    *orchid* | *4711*) ;;
    *"$shown"*) return ;;
    esac
    printf '%s\n' "wrong: $*: $form" "$out"
}
check_diff() { for format in text markdown json; do check "$@" --verbose --format $format; done; }
hiera_site() {
    put hiera.yaml "{version: 5, hierarchy: [{name: all, paths: ['%{trusted.certname}.yaml', common.yaml]}]}"
    put facts/web1.json '{"kernel": "Linux"}'
    put facts/web2.json '{"kernel": "Linux"}'
}
mkdir ../site && cd ../site
"#;

/// A script prints each output that is wrong, with the `form` that it has tried.
#[track_caller]
pub(super) fn passes(script: &str) {
    let Some(site) = Scratch::with(&["git"]) else { return };
    let wrong = site.run(&format!("{TOOLS}{script}"));
    assert!(wrong.is_empty(), "{wrong}");
}

#[test]
fn a_secret_of_one_stack_is_hidden_in_all_and_a_version_in_none() {
    passes(
        r#"
put shared.yaml '{phrase: orchid-one, version: v1.2.3}'
read='locals { all = yamldecode(file("../shared.yaml")) }'
put store/main.tf "$read
resource \"aws_ssm_parameter\" \"a\" {
  type  = \"SecureString\"
  value = local.all.phrase
}
output \"a\" {
  value     = { version = local.all.version }
  sensitive = true
}"
put net/main.tf "$read
resource \"terraform_data\" \"a\" { input = local.all }"
commit
sed -i 's/one/two/; s/2.3/2.4/' shared.yaml
check_diff v1.2.4 diff
check_diff v1.2.4 diff --node net
check v1.2.4 diff --reveal
"#,
    );
}

#[test]
fn a_webhook_and_a_signed_url_are_guessed() {
    passes(
        r"
hiera_site
put data/common.yaml '{}'
commit
put data/common.yaml 'a: https://hooks.slack.com/services/T1/B1/orchid
b: https://discord.com/api/webhooks/1/orchid
c: https://bucket.s3.amazonaws.com/a?X-Amz-Expires=60&X-Amz-Signature=orchid
d: https://store.blob.core.windows.net/a?sv=2024&sig=orchid
e: https://example.com/webhooks/tulip?page=1'
check_diff tulip diff
",
    );
}

#[test]
fn what_only_refers_to_a_secret_is_shown() {
    passes(
        r#"
hiera_site
put data/common.yaml '{repmgr_password: repmgr}'
commit
while read -r form; do
    put data/common.yaml "{repmgr_password: repmgr, a: $form}"
    check_diff tulip diff
done <<'END'
[{secretRef: {name: tulip}}, {token: orchid}]
{existingSecret: tulip, imagePullSecrets: [tulip], secret: orchid}
{secrets: {db_username: tulip, db: orchid}}
{app_tulip_secret: tulip_secret, app_secret: orchid}
{password: '${tulip:}', token: '${A:orchid}'}
{password: '{{ vault_tulip }}', token: "{{ a | default('orchid') }}"}
{script: "TOKEN=$(cat tulip)\nPASSWORD=${A}\n", other: "TOKEN=$(echo orchid)\n"}
repmgr -f tulip
END
"#,
    );
}

#[test]
fn a_password_in_a_table_of_terraform_hides_none_of_its_neighbors() {
    passes(
        r#"
for form in '"live"' terraform.workspace; do
    put main.tf "variable \"pin\" {
  default   = \"orchid-one\"
  sensitive = true
}
locals {
  all    = { a = { stage = \"live\", disk = \"tulip-one\", password = var.pin } }
  chosen = { for name, it in local.all : name => it if lookup(it, \"stage\", \"\") == $form }
}
resource \"terraform_data\" \"a\" {
  for_each = local.chosen
  password = each.value.password
  disk     = each.value.disk
}"
    commit
    sed -i 's/-one/-two/' main.tf
    check_diff tulip-two diff
done
"#,
    );
}

#[test]
fn a_copy_of_a_sensitive_input_is_hidden_for_another_unit() {
    passes(
        r#"
put common.hcl 'locals {
  phrase = "orchid-one"
  zone   = "tulip"
}'
read='locals { all = read_terragrunt_config("../common.hcl").locals }'
put store/main.tf 'variable "licence" { sensitive = true }'
put store/terragrunt.hcl "$read
inputs = { licence = local.all.phrase }"
put net/main.tf 'variable "note" {}
variable "zone" {}'
put net/terragrunt.hcl "$read
inputs = { note = local.all.phrase, zone = local.all.zone }"
check '(sensitive)' lookup note --hosts
check tulip lookup --all --hosts
"#,
    );
}

#[test]
fn inputs_that_are_merged_below_a_sops_file_are_no_secrets_elsewhere() {
    passes(
        r#"
put secrets.yaml 'phrase: ENC[AES256_GCM,data:AA==,iv:AA==,tag:AA==,type:str]
sops: {mac: "ENC[AES256_GCM,data:AA==,iv:AA==,tag:AA==,type:str]", version: 3.9.0}'
for unit in live net; do put $unit/main.tf 'variable "zone" {}
variable "phrase" {}
resource "terraform_data" "a" { input = [var.zone, var.phrase] }'; done
put live/terragrunt.hcl 'inputs = merge({ zone = "rose" }, yamldecode(sops_decrypt_file("../secrets.yaml")))'
put net/terragrunt.hcl 'inputs = { zone = "tulip-one", phrase = "orchid-one" }'
commit
sed -i s/-one/-two/ net/terragrunt.hcl
check_diff tulip-two diff
"#,
    );
}

#[test]
fn no_failure_and_no_option_decides_what_a_diff_hides() {
    passes(
        r#"
every_diff() {
    for options in '' '--data-only' '--node web2' '--format markdown' '--reveal'; do check "$1" diff $options; done
}
hiera_site
put modules/a/templates/t.erb '<%= @x %> <%= @host %>'
put modules/a/templates/t.epp '<%= $x %> <%= $host %>'
while read -r form; do
    put data/common.yaml '{a::x: orchid-one, a::host: one.example.com, a::other: tulip-one}'
    put manifests/site.pp "class a (\$x, \$host, \$other) { include absent $form } include a"
    commit
    sed -i s/one/two/g data/common.yaml
    every_diff two.example.com
    check tulip-two diff --key 'a::*'
done <<'END'
user { ann: password => $x }
file { '/a': content => "${host} ${x}", show_diff => false }
file { '/a': content => Sensitive(epp('a/t.epp', {x => $x, host => $host})) }
file { '/a': content => Sensitive(template('a/t.erb')) }
$all = {x => $x, host => $host} file { '/a': content => Sensitive(to_yaml($all)) }
END

rm -r data hiera.yaml manifests modules
put strata.toml '[site]
data-hierarchy = "layers/hierarchy.yaml"'
put layers/hierarchy.yaml 'layers: [{path: all.yaml}]'
while read -r form; do
    put layers/all.yaml 'app: {x: orchid-one, host: one.example.com}'
    put main.hcl "variable \"app\" { type = object({x = string, host = string}) }
        output \"fails\" { value = facts.absent }
        $form"
    commit
    sed -i s/one/two/g layers/all.yaml
    every_diff two.example.com
done <<'END'
locals { a = sensitive(var.app.x) }
locals { a = sensitive("${var.app.host} ${var.app.x}") }
resource "user" "a" { password = var.app.x }
END
"#,
    );
}

#[test]
fn puppet_code_hides_its_secret_inputs_and_no_others() {
    passes(
        r#"
hiera_site
while read -r form; do
    put data/common.yaml '{a::x: orchid-one, a::m: {login: orchid-one, host: host-one}, a::port: 80}'
    case $form in *login*) sed -i 's/x: orchid-one/x: 1/' data/common.yaml ;; *) sed -i 's/login: orchid-one/login: 1/' data/common.yaml ;; esac
    put manifests/site.pp "define d (\$v) { file { \$title: content => Sensitive(\$v) } }
        class a (\$x, \$m, \$port) { notify { n: message => [\$m[host], \$port] } $form }
        include a"
    commit
    sed -i s/one/two/g data/common.yaml
    check_diff host-two diff
    check host-two catalog --node web1 --explain --format json
done <<'END'
$l = $x file { '/a': content => Sensitive($l) }
d { '/a': v => $x }
d { '/a': v => "ann ${x}" }
d { '/a': v => $m[login] }
d { '/a': v => lookup('a::m.login') }
user { ann: password => $x } exec { e: command => "/bin/dump -p ${x}" }
file { '/a': content => "${x}\n", show_diff => false }
file { '/a': content => "${m[host]}:${m[login]}", show_diff => false }
$l = $x $s = Sensitive($l) notify { s: message => "a ${s.unwrap}" }
notify { s: message => "mysql://app:${x}@db" }
END

form='a short secret, which a host without the resource has too'
put manifests/site.pp "node web1 { user { ann: password => lookup(pin) } } node web2 { notify { n: } }"
put data/web1.yaml 'pin: 1'
put data/web2.yaml 'pin: 2'
commit
put data/web1.yaml 'pin: 47110'
put data/web2.yaml 'pin: 47111'
check_diff 'User[ann]' diff

form='a literal that is copied'
put manifests/site.pp '$l = orchid user { ann: password => $l } notify { n: message => "dump -p ${l} one" }'
commit
sed -i s/one/two/ manifests/site.pp
check 'Notify[n]' diff --format markdown

form='equal by chance'
rm data/web?.yaml
put manifests/site.pp '$l = [lookup(a), lookup(b), lookup(c)]
    notify { s: message => Sensitive($l); n: message => "${lookup(port)} ${lookup(tls)} ${lookup(owner)}" }'
put data/common.yaml '{a: 8080, b: true, c: postgres, port: 80, tls: false, owner: root}'
commit
put data/common.yaml '{a: 8080, b: true, c: postgres, port: 8080, tls: true, owner: postgres}'
for wanted in '8080 true postgres' '80 → 8080' 'false → true' '"root" → "postgres"'; do check "$wanted" diff --reveal; done
"#,
    );
}

#[test]
fn projects_bundles_and_ccm_manifests_hide_their_secret_inputs() {
    passes(
        r#"
put strata.toml "site = { data-hierarchy = 'layers/hierarchy.yaml', facts = 'facts' }"
put facts/web1.yaml 'stage: test'
put layers/hierarchy.yaml 'layers: [{path: common.yaml}]'
put agent/main.hcl 'variable "v" {
  type      = string
  sensitive = true
}
output "v" { value = var.v }'
while read -r form; do
    put layers/common.yaml 'm: {login: $6$salt$orchid-one, host: host-one}'
    put main.hcl 'variable "m" { type = map(string) }
locals { l = var.m.login }
output "host" { value = var.m.host }
output "copy" { value = "dump -p ${var.m.login}" }'
    echo "$form" | tr ';' '\n' >>main.hcl
    commit
    strata compile . --facts facts/web1.yaml --data-hierarchy layers/hierarchy.yaml --out ../old.bundle --replace >/dev/null
    sed -i s/one/two/g layers/common.yaml
    check_diff host-two diff
    check host-two catalog --node web1 --explain
done <<'END'
module "agent" {; source = "agent"; v = local.l; }
output "s" { value = "a ${sensitive(local.l)}" }
output "s" {; value = var.m["login"]; sensitive = true; }
resource "user" "ann" {; name = "ann"; password = local.l; }
END
form=bundles
strata compile . --facts facts/web1.yaml --data-hierarchy layers/hierarchy.yaml --out ../new.bundle >/dev/null
check_diff host-two bundle diff ../old.bundle ../new.bundle

put strata.toml "site = { document = 'site.yaml', facts = 'facts' }"
while read -r form; do
    put site.yaml "data: {m: {login: orchid-one, host: host-one}}
ccm: {resources: [{archive: [{/a.zip: {$form}}]}]}"
    commit
    sed -i s/one/two/g site.yaml
    check_diff host-two diff
    check host-two lookup m --hosts
    check '(sensitive)' lookup m.login --hosts
done <<'END'
password: "${ Data.m.login }"
headers: {Authorization: "Bearer {{ lookup('data.m.login') }}"}
url: "https://app:${ Data.m.login }@${ Data.m.host }/a.zip"
END
"#,
    );
}

#[test]
fn show_diff_holds_for_any_type_and_for_fragments() {
    passes(
        r#"
hiera_site
put data/common.yaml '{}'
for type in concat_file concat_fragment ini_setting augeas; do
    put modules/a/lib/puppet/type/$type.rb "Puppet::Type.newtype(:$type) do
$(printf '  newparam(:%s)\n' name path target content source value changes show_diff)
end"
done
while read -r form; do
    put modules/a/files/f orchid-one
    put manifests/site.pp "define d (\$v) { file { \$title: content => \"login \${v}\", show_diff => false } }
        concat_file { c: path => '/c', tag => t, show_diff => false; '/open': }
        concat_fragment { open: target => '/open', content => 'shown-one' }
        $form"
    commit
    sed -i s/-one/-two/g manifests/site.pp modules/a/files/f
    check_diff shown-two diff
    check shown-two catalog --node web1 --format json
done <<'END'
concat_fragment { f: target => c, content => 'orchid-one' }
concat_fragment { f: target => '/c', content => 'orchid-one' }
concat_fragment { f: target => other, tag => t, content => 'orchid-one' }
concat_fragment { f: target => c, source => 'puppet:///modules/a/f' }
ini_setting { i: value => 'orchid-one', show_diff => false }
ini_setting { i: value => 'orchid-one', show_diff => md5 }
augeas { a: changes => ['set login orchid-one'], show_diff => false }
d { '/a': v => 'orchid-one-a'; '/b': v => 'orchid-one-b' }
END
"#,
    );
}

#[test]
fn a_value_that_moves_while_it_is_encrypted_is_hidden() {
    passes(
        r#"
hiera_site
both_ways() { commit; check_diff pool diff HEAD~1 HEAD; check_diff pool diff HEAD HEAD~1; }
while read -r file form; do
    rm -rf data
    put data/common.yaml '{licence: orchid, ntp: pool}'
    commit
    put data/common.yaml 'server: pool'
    echo "$form" >>"data/$file"
    both_ways
done <<'END'
common.yaml agent::licence: ENC[PKCS7,AAAA]
common.yaml agent: {code: 'ENC[PKCS7,AAAA]'}
web1.yaml licence: ENC[PKCS7,AAAA]
web9.yaml code: ENC[PKCS7,AAAA]
web1.yaml {code: orchid, lookup_options: {code: {convert_to: Sensitive}}}
END

form=sops
mkdir ../layered && cd ../layered
put strata.toml "site = { data-hierarchy = 'layers/hierarchy.yaml', facts = 'facts' }"
put facts/web1.yaml 'stage: test'
put layers/hierarchy.yaml 'layers: [{path: common.yaml}, {path: a.sops.yaml, decrypt: sops}]'
printf 'variable "%s" { type = string }\n' licence ntp >main.hcl
put layers/common.yaml '{licence: orchid, ntp: pool}'
put layers/a.sops.yaml 'sops: {version: 3.9.0}'
commit
printf 'variable "%s" { type = string }\n' code server >main.hcl
put layers/common.yaml 'server: pool'
echo 'code: ENC[AES256_GCM,data:AAAAAAAA,iv:AA==,tag:AA==,type:str]' >>layers/a.sops.yaml
both_ways
"#,
    );
}

#[test]
fn a_token_as_a_user_and_a_key_in_lines_are_secrets() {
    passes(
        r#"
hiera_site
put manifests/site.pp 'lookup(a).values.flatten.each |$at, $it| { notify { "n${at}": message => $it } }'
while read -r form; do
    put data/common.yaml "a: {open: 'ssh://git@one', other: $form}"
    commit
    sed -i s/one/two/g data/common.yaml
    check_diff git@two diff
    check git@two lookup a --hosts --verbose
    check git@two catalog --node web1 --format json
    check git@two search two
done <<'END'
'https://4f9Kq2orchid-one7Xw8Lm3Zr5@example.com/a.git'
['-----BEGIN RSA PRIVATE KEY-----', orchid-one, '-----END RSA PRIVATE KEY-----']
END
"#,
    );
}

#[test]
fn a_line_that_becomes_secret_is_hidden_on_both_sides() {
    passes(
        r#"
hiera_site
put data/common.yaml '{}'
put manifests/site.pp '$x = Sensitive(orchid).unwrap file { "/a": content => template("a/a.erb") }'
while read -r form; do
    put modules/a/templates/a.erb "$(printf 'pool\nport 1\nlogin orchid')"
    commit
    put modules/a/templates/a.erb "$(printf 'pool\n%b' "$form")"
    commit
    check_diff port diff HEAD~1 HEAD
    check_diff port diff HEAD HEAD~1
done <<'END'
port 2\nlogin <%= @x %>
port 1\nlogin = <%= @x %>
word <%= @x.upcase %>\nport 1
END
"#,
    );
}

#[test]
fn invisible_characters_are_escaped() {
    passes(
        r#"
hiera_site
# U+202E, U+2067, U+200F, U+200B and U+E0041
for bytes in '\342\200\256' '\342\201\247' '\342\200\217' '\342\200\213' '\363\240\201\201'; do
    c=$(printf "$bytes")
    rm -rf data facts
    put "facts/w${c}b.json" '{"kernel": "Linux"}'
    put "data/w${c}b.yaml" "{k${c}y: {n${c}m: v${c}1}, un${c}used: 1}"
    put "data/un${c}read.yaml" 'a: 1'
    put manifests/site.pp "notify { 't${c}t': message => lookup('k${c}y') }"
    commit
    sed -i s/1/2/g data/*
    for command in diff 'diff --stat' 'diff --format markdown' 'diff --format markdown --verbose' hosts 'search 2' \
        "lookup k${c}y --hosts" "lookup k${c}y --explain --node w${c}b" "catalog --explain --node w${c}b"; do
        strata $command >../out 2>&1 || true
        grep -qF '\u' ../out || cat ../out
        if grep -F "$c" ../out; then echo "wrong: $command"; fi
    done
done
"#,
    );
}

#[test]
fn terraform_shows_switches_and_addresses_under_secret_names() {
    passes(
        r#"
while read -r shown form; do
    put main.tf "resource \"a_b\" \"c\" {
  password = \"orchid-one\"
  $form
}"
    put task.json '[{"image": "app-one", "secrets": [{"name": "DB_PASSWORD", "valueFrom": "db"}]}]'
    commit
    sed -i 's/-one/-two/g; s/optional/required/' main.tf task.json
    check_diff "$shown" diff
done <<'END'
required metadata_options { http_tokens = "optional" }
db-two definitions = jsonencode([{ secrets = [{ name = "DB_PASSWORD", valueFrom = "db-one" }] }])
DB-two definitions = jsonencode([{ secrets = [{ name = "DB-one", valueFrom = "db" }] }])
app-two definitions = file("task.json")
app-two.pem command = "run --api-key /etc/app-one.pem"
sensitive secret_id = "optional" == "required" ? "47110000-0000-4000-8000-000000000000" : "none"
db-two secret_id = "live/db-one"
sensitive secret_key = "/4711aB/cDoptional"
END
"#,
    );
}

//! `lint --catalogs` against `publish`, `plan` and `render`: one row for each kind of refusal.

use crate::Scratch;

/// `r TYPE NAME LINE…` adds a resource. `plan` only ever sees an empty image.
const PROJECT: &str = r#"cd "$(mktemp -d ~/XXXXXX)"; mkdir facts layers image
    [ -e ~/signer ] || ssh-keygen -qt ed25519 -N '' -f ~/signer
    printf '[site]\ndata-hierarchy = "layers/hierarchy.yaml"\n' >strata.toml
    echo 'layers: [{path: all.yaml}, {path: roles/web.yaml, optional: true}]' >layers/hierarchy.yaml
    echo '{}' >layers/all.yaml; echo 'role: web' >facts/web1.yaml; echo 'output "a" { value = 1 }' >main.hcl
    r() { echo "resource \"$1\" \"$2\" {"; shift 2; printf '%s\n' "$@" '}'; } >>main.hcl
    inventory() { echo "[{\"certname\": \"$1\", \"facts\": {\"a\": 1}}, {\"certname\": \"web1\", \"facts\": {\"a\": 1}}]"; }
    publish() { strata publish --to store --signing-key ~/signer --plaintext; }
    plan() { strata compile . --node web1 --out web1.bundle && strata plan web1.bundle --root image; }
"#;

/// Adds the encrypted `var.s`. Only `publish` and `plan` get the key.
const ENCRYPTED: &str = r#"[ -e ~/key ] || age-keygen -o ~/key
    echo 's: {word: orchid, state: absent, mode: "0600", number: 1}' >layers/all.yaml
    sops encrypt --age "$(age-keygen -y ~/key)" --in-place layers/all.yaml
    echo 'layers: [{path: all.yaml, decrypt: sops}]' >layers/hierarchy.yaml
    echo 'variable "s" { type = object({word = string, state = string, mode = string, number = number}) }' >>main.hcl
"#;

/// `r RESOURCE` adds a resource, and `f NAME PROPERTIES` a file.
const MANIFEST: &str = r#"cd "$(mktemp -d ~/XXXXXX)"; mkdir facts image
    printf '[site]\ndocument = "manifest.yaml"\n' >strata.toml
    echo 'role: web' >facts/web1.yaml; printf 'data: {}\nccm:\n  resources:\n' >manifest.yaml
    r() { echo "    - $1" >>manifest.yaml; }
    f() { r "file: {name: $1, ensure: present, owner: '$(id -u)', group: '$(id -g)', mode: '0644', $2}"; }
    export PLACE=/srv
    render() { strata render manifest.yaml --facts facts/web1.yaml; }
    plan() { strata plan manifest.yaml --facts facts/web1.yaml --root image; }
"#;

/// A script that changes the site, the commands that then refuse it, and words in the output of `lint`.
type Row = (&'static str, &'static str, &'static str);

const BOTH: &str = "publish plan";

#[rustfmt::skip]
const OF_PROJECT: &[Row] = &[
    (r#"r file a 'path = "/a"' 'source = asset("main.hcl")'"#, "", "no findings"),
    (r#"r directory a 'path = "/a"' 'source = assets("layers")'"#, "", "no findings"),
    (r#"r file a 'path = "/a"' 'content = sensitive("orchid")'"#, "", "--plaintext"),
    // Schemas.
    (r#"r file a 'path = "/a"' 'mode = sensitive("orchid")'"#, BOTH, "octal digits"),
    (r#"r file a 'path = "/a"' 'contents = "a"'"#, BOTH, "did you mean `content`"),
    ("r file a", BOTH, "needs the property `path`"),
    ("r cron a", BOTH, "unknown resource type"),
    (r#"r service a 'subscribe = ["file.b"]'"#, BOTH, "subscribe"),
    (r#"r package a 'provider = "dnf"' 'hold = true'"#, BOTH, "`hold` needs apt"),
    (r#"r repository a 'provider = "apt"' 'url = "file:/a"'"#, BOTH, "needs `suites`"),
    // Contradictions.
    (r#"r file a 'path = "/a/b"'; r directory b 'path = "/a"' 'ensure = "absent"'"#, BOTH, "removes a path"),
    (r#"for n in 1 2; do r sysctl a$n 'name = "a.b"' "value = $n"; done"#, BOTH, "another value"),
    (r#"r ssh_key a 'user = "a"' "keys = [\"$(cat ~/signer.pub)\"]"
        r ssh_key b 'user = "a"' 'keys = []' 'exclusive = true'"#, BOTH, "contradicts"),
    ("r group a 'depends_on = [resource.group.b]'; r group b 'depends_on = [resource.group.a]'", BOTH, "cycle"),
    // Assets and bundles.
    (r#"r file a 'path = "/a"' 'source = asset("a")'"#, BOTH, "does not exist"),
    (r#"truncate -s 65M a; r file a 'path = "/a"' 'source = asset("a")'"#, BOTH, "cannot be read"),
    (r#"r repository a 'url = "file:/a"' 'key = asset("main.hcl")'"#, BOTH, "OpenPGP"),
    (r#"echo 'output "b" { value = 1 / 0 }' >>main.hcl"#, BOTH, "lint-failing-host"),
    // Links.
    (r#"ln -s main.hcl a; r file a 'path = "/a"' 'source = asset("a")'"#, BOTH, "symbolic link"),
    ("mkdir layers/roles; ln -s nowhere layers/roles/web.yaml", BOTH, "symbolic link"),
    ("ln -s ../image layers/roles", BOTH, "symbolic link"),
    ("touch layers/roles", BOTH, "a file instead of a directory"),
    (r#"ln -s layers a; echo 'output "b" { value = fileset("a", "*") }' >>main.hcl"#, BOTH, "symbolic link"),
    // Hosts.
    (r#"echo '{"role": "db"}' >facts/web1.json"#, "publish", "two facts files"),
    (r#"inventory a/b >all.json; echo 'facts = "all.json"' >>strata.toml"#, "publish", "valid file name"),
    ("inventory a | sed s/web1/db/ >facts/all.json", "publish", "`all`"),
    ("echo 'ssh: {ed25519: {key: AAAA}}' >>facts/web1.yaml", "publish", "damaged"),
];

const OPAQUE: &str = "did not check the properties";

#[rustfmt::skip]
const OF_ENCRYPTED: &[Row] = &[
    (r#"r file a 'path = "/${var.s.word}"' 'content = var.s.word' 'mode = var.s.mode'"#, "", OPAQUE),
    (r#"r symlink a 'path = "/a"' 'ensure = var.s.state'"#, "", OPAQUE),
    (r#"r file a 'path = "/a/b"' 'ensure = var.s.state'; r directory b 'path = "/a"' 'ensure = "absent"'"#, "", OPAQUE),
    (r#"r ini_setting a 'path = "/a"' 'create = true' 'setting = "a"' 'value = var.s.number'
        r ini_setting b 'path = "/a"' 'create = true' 'setting = "a"' 'value = 1'"#, "", OPAQUE),
    (r#"r file a 'path = "/a"' 'content = var.s.word' 'mode = "0999"'"#, BOTH, "octal digits"),
    (r#"r file a 'path = "/a"' 'contents = var.s.word'"#, BOTH, "no property"),
    ("r package a 'name = var.s.word'", BOTH, "cannot be sensitive"),
    (r#"r file a 'path = "/a/b"' 'content = var.s.word'; r directory b 'path = "/a"' 'ensure = "absent"'"#, BOTH, "removes a path"),
];

#[rustfmt::skip]
const OF_MANIFEST: &[Row] = &[
    (r#"f /a 'content: "${ Facts.role }"'"#, "", "no findings"),
    ("", "render plan", "no resources"),
    ("r 'cron: {name: a}'", "render plan", "unknown resource type"),
    ("r 'service: {name: a, ensure: started}'", "render plan", "`ensure` must be"),
    (r#"f '"${ Facts.role }"' 'content: a'"#, "render plan", "absolute"),
    ("f /a 'contents: a'", "render plan", "no property"),
    (r#"f /a 'require: ["package#b"]'"#, "plan", "not an earlier resource"),
    (r#"f /a 'content: "${ nothing( }"'"#, "render plan", "lint-failing-host"),
    ("r 'exec: {name: \"get https://me:orchid@example.com\", timeout: soon}'", "render plan", "not shown"),
    // The files that come with it.
    ("f /a 'source: strata.toml'", "", "no findings"),
    ("f /a 'source: a'", "render plan", "does not exist"),
    ("r 'apply: {name: child.yaml}'", "render plan", "does not exist"),
    ("r 'cron: {name: a}'; cp manifest.yaml child.yaml; sed -i '$d' manifest.yaml; r 'apply: {name: child.yaml}'", "plan", "child.yaml"),
    ("mkdir t; echo '[[ if' >t/a; r 'scaffold: {name: /a, ensure: present, engine: jet, source: t}'", "render plan", "lint-failing-host"),
    ("echo '- cron: {name: a}' >a.jet; echo '  resources_jet_file: a.jet' >>manifest.yaml", "render plan", "cron"),
    (r#"f /a 'source: a, control: {if: "false"}'"#, "", "no findings"),
    // The outside is not checked, and hides no error in another resource.
    (r#"f '"${ Environ.PLACE }"' 'content: a'"#, "", "environment variables"),
    (r#"f "\"\${ lookup('environ.PLACE') }\"" 'content: a'"#, "", "environment variables"),
    (r#"echo '- file: {name: "[[ environ.PLACE ]]", ensure: absent}' >a.jet
        echo '  resources_jet_file: a.jet' >>manifest.yaml"#, "", "environment variables"),
    (r#"echo a >image/b; f /a "content: \"\${ readFile('/b') }\"""#, "", "a file of the host"),
    (r#"f /a 'content: "${ Environ.PLACE }"'; f /b 'contents: a'"#, "render plan", "no property"),
    (r#"f '"${ Environ.PLACE }"' 'content: a'; f b 'content: a'"#, "render plan", "absolute"),
];

#[test]
fn lint_fails_the_hosts_that_publish_or_plan_refuses() {
    let Some(site) = Scratch::with(&["ssh-keygen"]) else { return };
    hold(&site, PROJECT, BOTH, OF_PROJECT);
}

#[test]
fn an_encrypted_value_neither_causes_nor_hides_a_finding() {
    let Some(site) = Scratch::with(&["ssh-keygen", "sops", "age-keygen"]) else { return };
    hold(&site, &format!("{PROJECT}{ENCRYPTED}"), BOTH, OF_ENCRYPTED);
}

#[test]
fn lint_fails_the_hosts_that_render_or_plan_refuses() {
    hold(&Scratch::new(), MANIFEST, "render plan", OF_MANIFEST);
}

#[test]
fn lint_asks_no_server_and_says_so() {
    let Some(site) = Scratch::with(&["ssh-keygen"]) else { return };
    let key = r#"f /a "content: \"\${ kvGet('a', 'b') }\"""#;
    site.says(0, &format!("{MANIFEST}{key}; strata lint --catalogs"), "a key-value store");
    let asset = r#"asset='asset("https://a.invalid/a", sha256("a"))'
        r archive a 'path = "/a.zip"' "source = $asset" 'checksum = sha256("a")'
        r repository a 'url = "file:/a"' "key = $asset""#;
    site.says(
        0,
        &format!("{PROJECT}{asset}; strata lint --catalogs"),
        "assets that are on servers",
    );
}

#[test]
fn resources_that_overlap_are_a_warning() {
    let Some(site) = Scratch::with(&["ssh-keygen"]) else { return };
    let files = r#"for n in 1 2; do r file a$n 'path = "/a"' "content = $n"; done"#;
    let script = format!("{PROJECT}{files}; publish; strata lint --catalogs");
    site.says(4, &script, "warning[lint-duplicate-key]: two resources manage this path");
}

#[test]
fn compiling_finds_facts_only_beside_a_site_file() {
    let Some(site) = Scratch::with(&["ssh-keygen"]) else { return };
    site.says(0, &format!("{PROJECT} cd layers; strata validate .."), "validated 1 of 1 hosts");
    for command in ["validate .", "compile . --out-dir out"] {
        site.says(2, &format!("{PROJECT} rm strata.toml; strata {command}"), "no facts given");
    }
}

/// Runs each row in a new site. `lint` must fail exactly if one of the `commands` does.
fn hold(site: &Scratch, start: &str, commands: &str, rows: &[Row]) {
    let mut wrong = Vec::new();
    for (change, refusing, words) in rows {
        // Status 4 is a plan with changes.
        let text = site.run(&format!(
            r#"{start}{change}
            set +e; strata lint --catalogs; status=$?
            export SOPS_AGE_KEY_FILE=~/key; set --; : >~/log
            for command in {commands}; do
                $command >>~/log 2>&1
                case $? in 0 | 4) ;; *) set -- "$@" $command ;; esac
            done
            echo "status $status, refused by [$*]""#
        ));
        let status = if refusing.is_empty() { 0 } else { 4 };
        let verdict = format!("status {status}, refused by [{refusing}]");
        if !text.contains(&verdict) || !text.contains(words) || text.contains("orchid") {
            let log = site.run("cat ~/log");
            wrong.push(format!("{change}\nexpected `{words}` and {verdict}:\n{text}{log}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

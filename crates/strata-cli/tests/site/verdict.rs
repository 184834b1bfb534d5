//! A law: whatever error is planted in a layered project, all commands that check a host give one verdict.

use proptest::prelude::*;
use proptest::sample::select;

use crate::Scratch;

const ROLES: [&str; 3] = ["db", "mail", "web"];

/// Each role has a module, which only its hosts call.
const PROJECT: &str = r#"rm -rf ./* ./.[a-z]*; mkdir -p facts layers/roles tests ~/image
    ssh-keygen -qt ed25519 -N '' -f ~/signer
    printf '[site]\ndata-hierarchy = "layers/hierarchy.yaml"\n' >strata.toml
    echo 'layers: [{path: all.yaml}, {path: "roles/${facts.role}.yaml", optional: true}]' >layers/hierarchy.yaml
    echo '{mode: "0644", pin: orchid}' >layers/all.yaml
    echo '[{name: compiles, compiles: true}]' >tests/site.yaml
    printf 'variable "%s" { type = string }\n' mode pin port >main.hcl
    for role in db mail web; do
        mkdir $role; echo 'port: "80"' >layers/roles/$role.yaml; echo 'port ${port} ${pin}' >$role/a.tpl
        printf '%s\n' "module \"$role\" {" "source = \"./$role\"" "for_each = facts.role == \"$role\" ? {a = 1} : {}" \
            'mode = var.mode' 'pin = sensitive(var.pin)' 'port = var.port' '}' >>main.hcl
        printf 'variable "%s" { type = string }\n' mode pin port >$role/main.hcl
        printf '%s\n' 'resource "file" "a" {' "path = \"/$role\"" 'mode = var.mode' \
            'content = templatefile("a.tpl", {port = var.port, pin = var.pin})' '}' >>$role/main.hcl
    done"#;

/// A change for the role `$role`, and words that each refusal must have.
#[rustfmt::skip]
const MISTAKES: [(&str, &str); 8] = [
    (r#"echo 'mode: "0944"' >>layers/roles/$role.yaml"#, "octal digits"),
    ("echo 'port: [1]' >layers/roles/$role.yaml", "string"),
    ("echo '{}' >layers/roles/$role.yaml", "port"),
    ("sed -i 's/^content/contents/' $role/main.hcl", "contents"),
    ("sed -i 's,^path = \"/,path = \",' $role/main.hcl", "absolute"),
    ("sed -i 's/\"file\"/\"fiel\"/' $role/main.hcl", "fiel"),
    ("echo '${prot}' >>$role/a.tpl", "a.tpl:2"),
    ("echo '${pin + 1}' >>$role/a.tpl", "a.tpl:2"),
];

const COMMANDS: [&str; 6] = [
    "strata validate",
    "strata lint --catalogs --fail-on errors",
    "strata test",
    "strata diff --fail-on errors",
    "strata publish --to ~/store --signing-key ~/signer --plaintext",
    "strata compile . --out-dir ~/bundles && for b in ~/bundles/*; do strata plan $b --root ~/image || [ $? = 4 ]; done",
];

proptest! {
    #![proptest_config(ProptestConfig { cases: strata_testing::cases(120), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn all_commands_give_one_verdict(
        old_hosts in prop::collection::vec(select(&ROLES[..]), 1..4),
        new_host in prop::option::of(select(&ROLES[..])),
        role in select(&ROLES[..]),
        (mistake, words) in select(&MISTAKES[..]),
    ) {
        let Some(site) = Scratch::with(&["git", "ssh-keygen"]) else { return Ok(()) };
        site.run(PROJECT);
        for (number, role) in old_hosts.iter().enumerate() {
            site.run(&format!("echo 'role: {role}' >facts/host{number}.yaml"));
        }
        site.run("git init -q; git add .; git -c user.name=a -c user.email=a@example.com commit -qm a");
        site.run(&format!("role={role}; {mistake}"));
        if let Some(role) = new_host {
            site.run(&format!("echo 'role: {role}' >facts/new.yaml"));
        }

        let reaches_host = old_hosts.contains(&role) || new_host == Some(role);
        // `lint` also checks the layers that no host reads.
        let is_of_unread_layer = !reaches_host && mistake.contains("layers/");
        for command in COMMANDS {
            if is_of_unread_layer && command.contains("lint") {
                continue;
            }
            let output = site.output(command);
            let text = crate::unwrapped(&String::from_utf8_lossy(&output.stdout));
            prop_assert_eq!(output.status.success(), !reaches_host, "{}\n{}", command, text);
            prop_assert!(!reaches_host || text.contains(words), "{}\n{}", command, text);
            prop_assert!(!text.contains("orchid"), "{}\n{}", command, text);
        }
    }
}

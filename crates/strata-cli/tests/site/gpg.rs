//! `ENC[GPG,…]` with real `gpg`.

use crate::Scratch;

/// `level OPTIONS` writes the hierarchy. The key is in `~/keys`, whose agent ends with the script.
const START: &str = r#"trap 'for home in ~/keys ~/.gnupg; do gpgconf --homedir $home --kill all; done' EXIT
    level() { echo "{version: 5, hierarchy: [{name: A, lookup_key: eyaml_lookup_key, path: a.eyaml, options: {$1}}]}" >hiera.yaml; }
"#;

#[test]
fn a_lookup_decrypts_in_the_home_that_eyaml_would_use() {
    let Some(site) = Scratch::with(&["gpg"]) else { return };
    let says =
        |status, script: &str, wanted| site.says(status, &format!("{START}{script}"), wanted);
    says(
        0,
        r#"rm -rf ~/control/*; mkdir data; mkdir -m 700 ~/keys
        gpg --homedir ~/keys --batch --passphrase '' --quick-generate-key a@example.com future-default
        block=$(printf orchid | gpg --homedir ~/keys --encrypt --recipient a@example.com | base64 -w 0)
        printf 'a: x ENC[GPG,%s]\nb: ENC[GPG,YWJj]\n' "$block" >data/a.eyaml
        level "gpg_gnupghome: $HOME/keys"; strata lookup a"#,
        "\"x orchid\"",
    );
    says(0, "strata lookup a --explain >out; ! grep orchid out", "");
    says(1, "strata lookup b", "not an OpenPGP message");
    says(1, "level ''; strata lookup a", "gpg has no private key for this value");
    says(
        1,
        "level 'gpg_gnupghome: /of/the/server'; strata lookup a",
        "`/of/the/server` does not exist",
    );
    says(0, "HIERA_EYAML_GPG_GNUPGHOME=~/keys strata lookup a", "\"x orchid\"");

    let planted = "mkdir -m 700 own; echo 'agent-program /bin/false' >own/gpg.conf; level 'gpg_gnupghome: own'";
    says(1, &format!("{planted}; strata lookup a"), "has settings that a checkout may have made");
}

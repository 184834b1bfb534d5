//! `damaged-secret` and `wrong-token`.

use crate::lint;

const EYAML: &str =
    "{version: 5, hierarchy: [{name: A, path: a.eyaml, lookup_key: eyaml_lookup_key}]}";

fn findings(value: &str) -> Vec<String> {
    lint(&[
        ("hiera.yaml", EYAML),
        ("facts/web1", "role: web"),
        ("modules/web/manifests/init.pp", "class web ($a) {}"),
        ("data/a.eyaml", &format!("web::a: {value}\n")),
    ])
}

#[test]
fn a_block_must_be_whole() {
    // The header says that 393 bytes follow it.
    let whole = format!("MIIBiQYJ{}AA==", "A".repeat(520));
    assert_eq!(findings(&format!("ENC[PKCS7,{whole}]")), [""; 0]);
    assert_eq!(findings(&format!(">\n  ENC[PKCS7,{}\n  {}]", &whole[..60], &whole[60..])), [""; 0]);
    for damaged in [
        format!("ENC[PKCS7,{whole}"),
        format!("ENC[PKCS7,{}]", &whole[..472]),
        format!("ENC[PKCS7,<<<{whole}]"),
        "ENC[PKCS7,]".to_owned(),
    ] {
        assert_eq!(findings(&damaged), ["damaged-secret data/a.eyaml:1"], "{damaged}");
    }
}

#[test]
fn a_dollar_does_not_start_a_token() {
    for wrong in [r#""${hiera('x')}""#, r#"[a, 'b ${ lookup("x") }']"#] {
        assert_eq!(findings(wrong), ["wrong-token data/a.eyaml:1"], "{wrong}");
    }
    for other in ["${HOME}", "'${lookup{$local_part}lsearch{/etc/aliases}}'", "${lookup(var.a)}"] {
        assert_eq!(findings(other), [""; 0], "{other}");
    }
}

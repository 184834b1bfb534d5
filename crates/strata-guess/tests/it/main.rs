//! Asks the judge about names, values and lines as people write them.

use strata_guess::{LineJudge, Place, Rarity, Secrets, has_credential};
use strata_value::json;

fn judge() -> Secrets {
    Secrets::of_site_file(Vec::new(), Vec::new())
}

/// Each document must hide exactly the leaves that have `orchid` or `4711`.
#[test]
fn a_guess_hides_only_its_own_value() {
    for document in [
        r#"{"db_password": "orchid", "bindpw": "orchid", "secretKeyBase": "orchid", "db_password_live": "orchid"}"#,
        r#"{"pin": 4711, "sim_pin": "4711", "gpio_pin": 1017, "apt_pin": 1001, "version_pin": "1.2"}"#,
        r#"{"passwords": {"ann": "orchid", "user": "orchid"}, "old_passwords": ["orchid", 4711]}"#,
        r#"{"max_tokens": 4096, "tokens": 4096, "tokens_per_minute": 9000, "token_ttl": 3600, "token": "orchid"}"#,
        r#"{"cookie": {"domain": "example.com", "name": "session", "sameSite": "strict", "secret": "orchid"}}"#,
        r#"{"sync_key": {"user": "portal", "comment": "nightly-sync", "private_key_content": "orchid"}}"#,
        r#"{"credentials": {"username": "ann", "region": "eu-west-1", "db": "orchid", "password": "orchid"}}"#,
        r#"{"admin:token": ["operators", "k8s-shop-admins", "G-820288", "ccin2p3"], "api_keys": ["orchid"]}"#,
        r#"{"admin:token": "Can create and change the tokens of any user"}"#,
        r#"{"env": [{"name": "DB_PASSWORD", "value": "orchid"}, {"name": "DB_HOST", "value": "db"}]}"#,
        r#"{"args": ["--user", "ann", "--password", "orchid", "--verbose"]}"#,
        r#"{"existingSecret": "shop", "secretKeyRef": {"name": "shop", "key": "db"}, "tlsSecret": "shop-tls"}"#,
        r#"{"ssl_key": "/etc/ssl/shop.pem", "deploy_key": "ssh-ed25519 AAAAC3Nza", "topologyKey": "zone"}"#,
        r#"{"munge::key": "orchid77", "Jwt": {"Key": "orchid"}, "profile::secrets::db": "orchid"}"#,
        r#"{"secret_string": {"username": "ann", "shop": "orchid"}, "cookie": {"seed": "k7orchid2x"}}"#,
        r#"{"/etc/app/secrets": {"permission": ["group::---"], "content": "orchid"}, "/a/password": "orchid"}"#,
        r#"{"DB_PASSWORD": "db_password", "api-key": "API_KEY", "password_maps": "hash:/etc/postfix/sasl"}"#,
        r#"{"snmp_community": "orchid", "community": "bremen", "password_min_length": 12}"#,
    ] {
        let value = json::parse(document).unwrap();
        let leaves = value.leaves().map(|(_, leaf)| leaf.clone());
        let is_planted = |text: String| text.contains("orchid") || text.contains("4711");
        let planted: Vec<_> = leaves.filter(|leaf| is_planted(format!("{leaf:?}"))).collect();
        assert_eq!(judge().leaves_in("", &value), planted, "{document}");
    }
}

fn shown(text: &str) -> String {
    let secrets = judge();
    let mut lines = LineJudge::new(&secrets, &Place::default());
    let cut = |line: &str| format!("{}\n", &line[..lines.secret_start(line).unwrap_or(line.len())]);
    text.lines().map(cut).collect()
}

#[test]
fn lines_lose_their_secrets() {
    for text in [
        "DB_PASSWORD=orchid",
        "export API_TOKEN='orchid'",
        "  \"secret\": \"orchid\",",
        "<password>orchid</password>",
        "<property name=\"db.password\" value=\"orchid\"/>",
        "define('DB_PASSWORD', 'orchid');",
        "$config['db_password'] = 'orchid';",
        "requirepass orchid",
        "machine example.com login ann password orchid",
        "backup --password orchid --verbose",
        "backup --password=orchid",
        "mysql -uroot -porchid shop",
        "curl -sS -u ann:orchid https://example.com",
        "curl --user=ann:orchid https://example.com",
        "sshpass -p orchid ssh db",
        "CREATE USER ann IDENTIFIED BY 'orchid';",
        "ALTER ROLE ann WITH PASSWORD 'orchid';",
        "source = app:orchid@tcp(db:3306)/shop",
        "Authorization: Bearer orchid77",
        "password: !orchid",
        "password: &orchid",
        "password: |\n  orchid",
        "password =\n\"orchid\"",
        "passwords:\n  ann: tulip\n  bob: orchid",
        "passwords:\n- tulip\n- orchid",
        "- name: API_TOKEN\n  value: orchid",
    ] {
        assert!(!shown(text).contains("orchid"), "{text}");
    }
}

#[test]
fn ordinary_lines_stay() {
    for text in [
        "ann ALL=(ALL) NOPASSWD: ALL",
        "%ops ALL=(root) NOPASSWD: systemctl, PASSWD: ALL",
        "passwd:         files systemd",
        "password requisite pam_deny.so",
        "password [success=1 default=ignore] pam_unix.so obscure",
        "PasswordAuthentication no",
        "HostKey /etc/ssh/ssh_host_ed25519_key",
        "ServerTokens Prod",
        "proxy_pass http://shop;",
        "password = {{ vault_db }}",
        "token = os.getenv('TOKEN')",
        "mysql -p\"$DB_PIN\" shop",
        "mysql --port 3306 && mkdir -pv a",
        "docker run -u 1:1 -p 80:80 shop",
        "max_tokens = 4096",
        "secret:\n  name: shop\nreplicas: 2",
        "# Passwords are kept in the vault",
    ] {
        assert_eq!(shown(text), format!("{text}\n"));
    }
}

#[test]
fn tokens_count_by_their_form() {
    // Joined here, so that no scanner takes this file for a leak.
    let rest = "Zq7vR2mXk4Lp9TzW3nB8cYd5Hs1Fg6JuA0eN";
    for start in ["ghp_", "github_pat_", "glpat-", "xoxb-", "sk-ant-", "sk-proj-", "hf_", "hvs."] {
        assert!(has_credential(&format!("use(\"{start}{rest}\")")), "{start}");
        assert!(!has_credential(&format!("{start}{}", "x".repeat(36))), "{start}");
    }
    assert!(has_credential(&["AKIA", "Q7VR2MXK4LP9TZW3"].concat()));
    assert!(!has_credential(&format!("AIza{rest}")));
    for text in
        ["npm_config_registry_address_2", "https://docs@example.com", "user:password@tcp(db)/a"]
    {
        assert!(!has_credential(text), "{text}");
    }
}

#[test]
fn only_a_rare_text_is_a_copy() {
    for text in ["postgres", "Production", "eu-west-1", "db1.example.com", "10.0.0.1", "8080"] {
        assert_eq!(Rarity::of(text), Rarity::Common, "{text}");
    }
    for text in ["shop-backend", "web-01", "ClusterFirstWithHostNet"] {
        assert_eq!(Rarity::of(text), Rarity::Name, "{text}");
    }
    for text in ["orchid77", "Zq7vR2mX", "made-up-77-word", "b3JjaGlkLXR3bw=="] {
        assert_eq!(Rarity::of(text), Rarity::Unique, "{text}");
    }
}

//! `examples/webhost`, with Debian's own nginx, OpenSSH, sudo and systemd.

use strata_testing::has;

use crate::harness::{Host, Run};

const EXAMPLE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples/webhost/.");

/// Makes `/pool` a signed repository, and gives the example its key. It runs outside, in the host's `/`.
const PUBLISH: &str = r#"
    export GNUPGHOME=$PWD/tmp/gnupg
    mkdir -m 700 "$GNUPGHOME"
    gpg --batch --passphrase '' --quick-generate-key signer ed25519 sign never
    gpg --export --armor > m/keys/repository.asc
    index=main/binary-$(dpkg --print-architecture)/Packages
    install -D -m 644 pool/Packages "dists/bookworm/$index"
    printf 'Codename: bookworm\nDate: %s\nSHA256:\n %.64s %s %s\n' \
        "$(date -Ru)" "$(sha256sum pool/Packages)" $(stat -c %s pool/Packages) "$index" |
        gpg --clearsign > dists/bookworm/InRelease
    echo 'repository: file:/' > m/vars.yaml
"#;

#[test]
fn the_first_run_succeeds_and_the_second_changes_nothing() {
    let Some(system) = Host::system_with_all(&["web", "systemd"]) else { return };
    if !has(&["gpg"]) {
        return;
    }
    let host = system.image();
    host.write("/etc/hostname", "web1\n");
    Run::of(strata_testing::command("cp").args(["-r", EXAMPLE]).arg(host.path("/m"))).exits(0);
    Run::of(strata_testing::command("sh").args(["-ec", PUBLISH]).current_dir(host.path("/")))
        .exits(0);
    host.sh("usermod --append --groups sudo app");
    let compile = "compile . --facts facts.json --vars-file vars.yaml --strict --out source";
    host.strata(&compile.split(' ').collect::<Vec<_>>()).exits(0);

    assert_eq!(host.plan().exits(4).ids("failed"), [""; 0]);
    host.apply().exits(0);
    assert_eq!(host.apply().exits(0).ids("changed"), [""; 0]);
    host.plan().exits(0);

    // The programs themselves confirm the result.
    host.sh("nginx -t; visudo --check; mkdir -p /run/sshd");
    assert_eq!(host.sh("ls /etc/nginx/sites-enabled"), "blog.example.com\nshop.example.com\n");
    assert!(host.sh("sshd -T").contains("\npermitrootlogin no\n"));
    assert!(host.sh("sudo --list --other-user ann").contains("NOPASSWD: ALL"));
    assert!(host.sh("sudo --list --other-user app").contains("not allowed"));
    assert!(host.sh("ssh-keygen -lf /home/bob/.ssh/authorized_keys").contains("bob@example.com"));
    assert_eq!(host.sh("systemctl is-enabled nginx ssh backup.timer"), "enabled\n".repeat(3));
}

#[test]
fn the_example_stays_short() {
    let text = std::fs::read_to_string(format!("{EXAMPLE}/main.hcl")).unwrap();
    assert!(text.lines().count() <= 120);
    assert!(text.matches("depends_on").count() <= 2);
    assert!(!text.contains("\"exec\""));
}

//! The `repository` type, with real signatures. The layer with dnf also has gpg.

use super::dnf;
use crate::harness::{Host, Run};

/// Leaves one key as `/m/key.asc` and `/m/key.gpg`.
const KEY: &str = "
    gpg --batch --passphrase '' --quick-generate-key signer ed25519 sign never
    gpg --export --armor > /m/key.asc
    gpg --export > /m/key.gpg
";

/// Signs the repository of the Debian tree, and makes apt forget it.
const SIGN_APT: &str = r#"
    cd /repo
    printf 'Date: %s\nSHA256:\n %.64s %s Packages\n' \
        "$(date -Ru)" "$(sha256sum Packages)" $(stat -c %s Packages) | gpg --clearsign > InRelease
    rm -r /etc/apt/sources.list /etc/apt/keyrings /var/lib/apt/lists/*Packages
"#;

const FLAT: &str = "url = \"file:/repo\"\nsuites = [\"./\"]";

fn repository(properties: &str) -> String {
    format!("resource \"repository\" \"r\" {{\n{properties}\n}}\n")
}

fn with_package(properties: &str) -> String {
    repository(properties)
        + "resource \"package\" \"demo\" { depends_on = [resource.repository.r] }"
}

/// Asserts that the plan names the repository's change, and that a second run is idle.
#[track_caller]
fn converge(host: &Host, source: &str) -> Run {
    host.hcl(source);
    let plan = host.plan().exits(4);
    let run = host.apply().exits(0);
    assert_eq!(plan.ids("changed").first(), run.ids("changed").first(), "{plan}");
    host.plan().exits(0);
    run
}

#[test]
fn apt_checks_the_signature() {
    let Some(host) = Host::system_with("dnf") else { return };
    host.sh(&format!("{KEY}{SIGN_APT}"));
    host.hcl(&with_package(FLAT));
    assert_eq!(host.plan().exits(4).ids("unknown"), ["package.demo"]);
    assert!(!host.exists("/etc/apt/sources.list.d/r.sources"));
    assert_eq!(host.apply().exits(1).says("NO_PUBKEY").ids("skipped"), ["package.demo"]);
    // The files are as desired now, but the update is still owed.
    host.plan().exits(4).says("which an earlier run left undone");

    converge(&host, &with_package(&format!("{FLAT}\nkey = asset(\"key.gpg\")")));
    assert!(host.exists("/usr/share/demo"));
    let armored = format!("{FLAT}\nkey = {:?}", host.read("/m/key.asc"));
    let purge = r#"resource "directory" "lists" {
      path  = "/etc/apt/sources.list.d"
      purge = true
    }"#;
    converge(&host, &(repository(&armored) + purge));
    assert_eq!(host.sh("ls /etc/apt/keyrings"), "strata-r.asc\n");
    assert!(host.read("/etc/apt/sources.list.d/r.sources").ends_with(
        "Types: deb\nURIs: file:/repo\nSuites: ./\nSigned-By: /etc/apt/keyrings/strata-r.asc\n"
    ));

    converge(&host, &repository("ensure = \"absent\""));
    assert_eq!(host.sh("find /etc/apt/keyrings /etc/apt/sources.list.d -type f"), "");
}

#[test]
fn an_old_or_deleted_index_is_updated() {
    let Some(host) = Host::system() else { return };
    let source = repository("max_age = \"1h\"");
    host.hcl(&source);
    host.apply().exits(0).says("to meet `max_age`");
    for (minutes, is_renewed) in [(50, false), (70, true)] {
        host.sh(&format!("touch -d '{minutes} minutes ago' /var/lib/strata/index-apt-get.updated"));
        // Its age is no drift.
        host.plan().exits(0);
        host.apply().exits(0);
        assert_eq!(
            !host.sh("find /var/lib/strata -name '*.updated' -mmin -9").is_empty(),
            is_renewed
        );
    }
    host.sh("rm /var/lib/apt/lists/*Packages");
    let image = host.image();
    image.hcl(&with_package("max_age = \"1h\""));
    image.apply().exits(0);
    assert!(host.exists("/usr/share/demo"));
}

#[test]
fn a_broken_repository_shows_no_credentials_and_stops_no_other() {
    let Some(host) = Host::system() else { return };
    host.write("/etc/apt/apt.conf", "Acquire::Retries 0;");
    // The test has a network of its own, where nothing listens.
    host.hcl(&repository("url = \"http://u:s3cret@127.0.0.1/s3cret\"\nsuites = [\"./\"]"));
    let plan = host.strata(&["plan", "source", "--diff", "all"]).exits(4);
    let run = host.apply().exits(1).says("http://127.0.0.1/");
    assert!(!format!("{plan}{run}").contains("s3cret"), "{plan}{run}");
    assert_eq!(host.stat("/etc/apt/sources.list.d/r.sources"), "0600 0:0");

    host.sh("rm /etc/apt/sources.list /var/lib/apt/lists/*Packages");
    let other = with_package(&format!("{FLAT}\nname = \"other\"\ntrusted = true"));
    let run = converge(&host, &other).says("cannot update the index of another repository");
    assert!(!run.to_string().contains("s3cret"), "{run}");
}

#[test]
fn apt_can_always_read_its_sources() {
    let Some(host) = Host::system() else { return };
    let source = repository(&format!("{FLAT}\ntrusted = true"));
    let rival = "deb [trusted=no] file:///repo/ ./\n";
    host.sh("rm etc/apt/sources.list");
    host.hcl(&source);
    for (path, text) in [
        ("/etc/apt/sources.list", rival),
        (
            "/etc/apt/sources.list.d/z.sources",
            "Types: deb-src\nURIs: file:/a\n file:/repo\nSuites: ./\nTrusted: no\n",
        ),
    ] {
        host.write(path, text);
        let before = host.snapshot("/etc/apt");
        host.plan().exits(4).says(&format!("`{path}` lists this repository too"));
        host.apply().exits(1).says("Conflicting values");
        assert_eq!(host.snapshot("/etc/apt"), before);
        host.sh(&format!("rm {path}"));
    }

    // The resources that remove the rivals run first, although their ids sort later.
    host.write("/etc/apt/sources.list.d/vendor.list", rival);
    host.write(
        "/etc/apt/sources.list.d/r.sources",
        "Types: deb\nURIs: file:/a\nSuites: ./\n\n".repeat(2),
    );
    let removals = r#"resource "repository" "z" { ensure = "absent" }
    resource "directory" "lists" {
      path  = "/etc/apt/sources.list.d"
      purge = true
    }"#;
    host.write(
        "/etc/apt/sources.list.d/z.sources",
        "Types: deb\nURIs: file:/repo\nSuites: ./\nTrusted: no\n",
    );
    converge(&host, &(source.clone() + removals)).says("removes 1 other entry of the file");

    host.write("/etc/apt/sources.list", rival);
    host.hcl(&source);
    host.apply().exits(1).says("apt rejects the list of sources");
}

#[test]
fn dnf_checks_the_signature() {
    let Some(host) = dnf::system() else { return };
    host.sh(KEY);
    host.sh("rpmsign -D '_gpg_name signer' -D '__gpg /usr/bin/gpg' --addsign /rpms/noarch/demo-2*
         createrepo_c --no-database /rpms; rm -r /etc/yum.repos.d");
    let source = with_package("url = \"file:///rpms\"\nkey = asset(\"key.gpg\")\nmax_age = \"1d\"");
    assert_eq!(converge(&host, &source).ids("changed"), ["repository.r", "package.demo"]);
    assert!(host.read("/etc/yum.repos.d/r.repo").contains("\ngpgcheck=1\n"));

    // Neither a repeated id nor a wrong address gets into the sources.
    host.write("/etc/yum.repos.d/vendor.repo", "[other]\nenabled=0\n");
    let before = host.snapshot("/etc/yum.repos.d");
    host.hcl(&repository("name = \"other\"\nurl = \"file:///rpms\""));
    host.apply().exits(1).says("vendor.repo` already has the section `[other]`");
    host.hcl(&repository("url = \"file:///none\""));
    host.apply().exits(1).says("r.repo` was not written");
    assert_eq!(host.snapshot("/etc/yum.repos.d"), before);
}

#[test]
fn invalid_input_is_refused_before_the_run() {
    let host = Host::folder();
    host.script("/usr/bin/apt-get", "");
    for (properties, message) in [
        ("", "needs the property `url`"),
        ("max_age = \"1d\"\nsuites = [\"./\"]", "needs the property `url`"),
        ("url = \"file:/a\\nTrusted: yes\"", "a URL without spaces"),
        ("url = \"file:/a\"", "needs `suites`"),
        ("url = \"file:/a\"\nsuites = [\"stable\"]", "needs `components`"),
        ("url = \"file:/a\"\nkey = \"https://example.com/key\"", "not an OpenPGP public key"),
        ("url = \"file:/a\"\noptions = { a = \"b\\nc\" }", "strings of one line"),
        ("name = \"../a\"\nensure = \"absent\"", "not a valid repository name"),
    ] {
        host.hcl(&repository(properties));
        host.apply().exits(2).says(message);
    }
}

//! Modules from real git, and from a stand-in for the Forge that r10k accepts too.

use std::io::{BufRead as _, BufReader};
use std::process::{Child, Stdio};

use strata_testing::needs;

use crate::{PROJECT, Scratch};

/// `files VERSION` writes the module `clock` to the working directory. `release VERSION` puts it on the Forge,
/// and `push VERSION` into the repository `~/clock`, with a tag.
const TOOLS: &str = r#"
    files() {
        mkdir -p manifests data
        echo "{\"name\": \"example-clock\", \"version\": \"$1\", \"dependencies\": []}" >metadata.json
        echo 'class clock ($zone) { file { "/etc/clock": content => $zone } }' >manifests/init.pp
        echo '{version: 5, hierarchy: [{name: All, glob: "*.yaml"}]}' >hiera.yaml
        echo "clock::zone: zone-$1" >data/common.yaml
    }
    release() (
        mkdir -p ~/build/example-clock-$1; cd ~/build/example-clock-$1; files $1
        tar -C .. -czf ~/forge/example-clock-$1.tar.gz example-clock-$1
    )
    push() (mkdir -p ~/clock; cd ~/clock; files $1; commit 2>/dev/null; git tag v$1)
    zone() { strata lookup clock::zone --node web1.example.com; }
"#;

/// A site whose hosts include `clock`.
struct Site {
    scratch: Scratch,
    forge: Child,
    url: String,
}

impl Site {
    fn with(programs: &[&str]) -> Option<Self> {
        let scratch = Scratch::with(&[&["git", "python3"], programs].concat())?;
        scratch.run(
            "mkdir ~/forge; rm -rf ~/control/*; mkdir manifests facts data
            echo 'version: 5' >hiera.yaml; echo '{}' >data/common.yaml
            echo 'include clock' >manifests/site.pp; echo '{\"a\": 1}' >facts/web1.example.com.json",
        );
        let mut forge = strata_testing::command("python3")
            .args(["-B", &format!("{PROJECT}/tools/live/forge.py")])
            .arg(scratch.0.path().join("forge"))
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("Python");
        let mut port = String::new();
        BufReader::new(forge.stdout.take().expect("a pipe")).read_line(&mut port).expect("a port");
        Some(Self { scratch, forge, url: format!("http://127.0.0.1:{}", port.trim()) })
    }

    /// In the script, `list LINE` writes a Puppetfile.
    #[track_caller]
    fn says(&self, status: i32, script: &str, wanted: &str) {
        let list = r#"list() { printf 'forge "%s"\n%s\n' "$FORGE" "$1" >Puppetfile; }"#;
        self.scratch.says(status, &format!("FORGE={}; {list}{TOOLS}{script}", self.url), wanted);
    }

    #[track_caller]
    fn run(&self, script: &str) {
        self.says(0, script, "");
    }
}

impl Drop for Site {
    fn drop(&mut self) {
        // This closes its input, which ends it.
        self.forge.wait().expect("it has started");
    }
}

#[test]
fn a_diff_shows_what_an_upgrade_changes() {
    let Some(site) = Site::with(&[]) else { return };
    site.run(r#"release 1.0.0; release 2.0.0; list "mod 'example/clock', '1.0.0'"; commit"#);
    site.run("sed -i s/1.0.0/2.0.0/ Puppetfile");
    site.says(
        1,
        "strata diff",
        "not compared: changed lines of the Puppetfile: `Puppetfile:2 (clock)`",
    );
    site.says(0, "strata fetch modules", "clock 2.0.0\nclock 1.0.0 (for HEAD)\n");
    let upgrade = "strata diff >out || :; cat out; grep zone-1.0.0 out; grep zone-2.0.0 out; ! grep 'not compared' out";
    site.says(0, upgrade, "File[/etc/clock]");
    site.says(
        0,
        "strata lookup clock::zone --node web1.example.com --explain",
        "modules/clock/data/common.yaml",
    );

    // An installed module wins, except where a diff needs two versions.
    site.run("mkdir modules; cp -R ~/build/example-clock-1.0.0 modules/clock");
    site.says(0, "zone", "`modules/clock` is 1.0.0, not 2.0.0");
    site.says(0, "strata fetch modules", "`modules/clock` is 1.0.0, not 2.0.0");
    site.says(0, "zone", "\"zone-1.0.0\"");
    site.says(0, upgrade, "File[/etc/clock]");

    site.says(4, "rm -r modules; list ''; strata diff", "cannot find the class `clock`");
}

#[test]
fn only_what_may_have_moved_is_asked_for_again() {
    let Some(site) = Site::with(&[]) else { return };
    site.run(r#"release 1.0.0; list "mod 'example/clock', '1.0.0'"; strata fetch modules; rm ~/forge/requests"#);
    site.says(
        0,
        "strata fetch modules; test ! -e ~/forge/requests",
        "fetched 0 modules, 1 up to date",
    );
    site.says(
        0,
        r#"list "mod 'example-clock', :latest"; strata fetch modules; zone"#,
        "\"zone-1.0.0\"",
    );
    site.says(0, "release 1.10.0; release 1.9.0; strata fetch modules; zone", "\"zone-1.10.0\"");

    site.run(r#"push 1.0.0; list "mod 'clock', git: '$HOME/clock', tag: 'v1.0.0'"; strata fetch modules"#);
    site.says(
        0,
        "mv ~/clock ~/gone; strata fetch modules; mv ~/gone ~/clock; zone",
        "\"zone-1.0.0\"",
    );
    site.run(r#"list "mod 'clock', git: '$HOME/clock', branch: 'main'"; strata fetch modules"#);
    site.says(0, "push 2.0.0; strata fetch modules; zone", "\"zone-2.0.0\"");
}

#[test]
fn r10k_installs_the_same_files() {
    let Some(site) = Site::with(&["r10k"]) else { return };
    site.run(
        r##"release 1.0.0; release 2.0.0; push 1.0.0
        (cd ~/clock; git branch old; git tag -am A annotated
         echo 'data export-ignore' >.gitattributes; ln -s manifests inner; echo true >run; chmod +x run)
        push 2.0.0
        cp ~/forge/example-clock-1.0.0.tar.gz ~/forge/example-older-1.0.0.tar.gz
        list "mod 'example-clock'
            mod 'example/older', '1.0.0'
            base = '$HOME' # A comment
            mod 'own-a', :git => base + '/clock', :tag => 'annotated'
            mod 'b', git: \"#{base}/clock\",
                ref: 'main'
            mod('c', { :git => base + '/clock', :commit => '$(git -C ~/clock rev-parse --short old)' })
            mod 'd', :git => base + '/clock', :ref => '$(git -C ~/clock rev-parse old)'
            mod 'e', :git => base + '/clock', :branch => :control_branch, :default_branch => 'old'
            mod 'f', type: 'git', source: base + '/clock', version: 'v2.0.0'
            mod 'own', :local => true"
        strata fetch modules --out ~/ours
        printf 'forge:\n  baseurl: %s\n' "$FORGE" >~/r10k.yaml
        r10k puppetfile install --config ~/r10k.yaml
        test "$(ls ~/ours | wc -l)" = 8; test -x ~/ours/b/run
        diff -r --no-dereference -x .git -x .strata-fetched modules ~/ours"##,
    );
}

#[test]
fn a_bad_release_leaves_the_cache_whole() {
    let Some(site) = Site::with(&[]) else { return };
    site.run(r#"release 1.0.0; list "mod 'example/clock', :latest"; strata fetch modules"#);
    let archive = "~/forge/example-clock-2.0.0.tar.gz";
    let fields = "~/forge/example-clock-2.0.0.json";
    for (damage, wanted) in [
        (format!(r#"echo '{{"file_sha256": "00"}}' >{fields}"#), "has a wrong checksum"),
        (
            format!(r#"echo '{{"file_sha256": null, "file_md5": "00"}}' >{fields}"#),
            "has a wrong checksum",
        ),
        (
            format!(r#"echo '{{"file_sha256": null, "file_md5": null}}' >{fields}"#),
            "gives no checksum",
        ),
        (format!(r#"echo '{{"file_uri": "/v3/files/gone"}}' >{fields}"#), "/v3/files/gone"),
        (format!("truncate -s 150 {archive}"), "cannot unpack its archive"),
        (
            format!("tar -P --transform 's,^,../../../,' -czf {archive} hiera.yaml"),
            "is outside the module",
        ),
        (
            format!("tar -P --transform \"s,^,$HOME/,\" -czf {archive} hiera.yaml"),
            "is outside the module",
        ),
        (format!("tar -czf {archive} hiera.yaml"), "has no `metadata.json`"),
    ] {
        site.says(
            1,
            &format!("rm -f {fields}; release 2.0.0; {damage}; strata fetch modules"),
            wanted,
        );
        site.says(
            0,
            "test $(ls -A ~/.cache/strata/modules-1/trees | wc -l) = 1; zone",
            "\"zone-1.0.0\"",
        );
    }
    site.says(1, "strata fetch modules --forge http://127.0.0.1:1", "127.0.0.1:1");
    site.says(0, "zone", "\"zone-1.0.0\"");
}

#[test]
fn a_checkout_gets_no_credentials_and_runs_no_command() {
    let Some(site) = Site::with(&[]) else { return };
    site.run(r#"release 1.0.0; release 2.0.0; list "mod 'example/clock', '1.0.0'""#);
    let with_token = "STRATA_FORGE_AUTHORIZATION='Bearer orchid' strata fetch modules";
    site.run(&format!("{with_token}; ! grep orchid ~/forge/requests"));
    site.run(&format!("sed -i s/1.0.0/2.0.0/ Puppetfile; {with_token} --forge $FORGE; grep orchid ~/forge/requests"));

    for url in ["ext::touch $HOME/ran", "--upload-pack=touch $HOME/ran"] {
        site.says(
            1,
            &format!(r#"list "mod 'clock', git: '{url}'"; strata fetch modules"#),
            "cannot fetch",
        );
        site.run("test ! -e ~/ran");
    }
    // The stand-in is not a git server, but it logs the header.
    site.run(r#"list "mod 'clock', git: 'http://ann:orchid@${FORGE#http://}/clock'""#);
    site.says(1, "GIT_TRACE=~/trace strata fetch modules >out 2>&1", "");
    site.run(r#"grep "Basic $(printf ann:orchid | base64)" ~/forge/requests"#);
    site.says(1, "grep -r orchid out ~/trace ~/.cache", "");
    site.run(
        r#"push 1.0.0; echo 'clock::leak: 1' >~/private.yaml; ln -s ~/private.yaml ~/clock/data/leak.yaml; push 2.0.0
        list "mod 'clock', git: '$HOME/clock'"; strata fetch modules"#,
    );
    site.says(3, "strata lookup clock::leak --node web1.example.com", "");
}

#[test]
fn what_needs_ruby_is_named_and_the_rest_is_fetched() {
    let Some(site) = Site::with(&[]) else { return };
    site.run(
        r#"release 1.0.0; list "mod 'a', git: ENV['A']
        mod 'example/clock', '1.0.0'""#,
    );
    site.says(0, "strata fetch modules", "Puppetfile:2: only Ruby can run this");
    site.says(0, "zone", "\"zone-1.0.0\"");
}

#[test]
fn a_module_gets_its_fixtures_or_else_its_dependencies() {
    let Some(site) = Site::with(&[]) else { return };
    site.run("release 1.0.0; release 1.2.0; release 2.0.0; push 3.0.0");
    let dependencies = r#"{"dependencies": [{"name": "example/clock", "version_requirement": ">= 1.0.0 < 2.0.0"}]}"#;
    site.says(
        0,
        &format!("echo '{dependencies}' >metadata.json; strata fetch modules --forge $FORGE"),
        "clock 1.2.0",
    );
    site.run(r#"echo "fixtures: {repositories: {clock: '$HOME/clock'}}" >.fixtures.yml"#);
    site.says(0, "strata fetch modules; zone", "\"zone-3.0.0\"");
}

#[test]
fn fetches_at_once_do_not_harm_each_other() {
    let Some(site) = Site::with(&[]) else { return };
    site.says(
        0,
        r#"release 1.0.0; push 2.0.0; list "mod 'example/clock', '1.0.0'
            mod 'other', git: '$HOME/clock'"
        for run in 1 2 3 4; do strata fetch modules -q & all="$all $!"; done
        for run in $all; do wait $run; done
        test $(ls -A ~/.cache/strata/modules-1/trees | wc -l) = 2; zone"#,
        "\"zone-1.0.0\"",
    );
}

#[test]
fn out_replaces_only_its_own_files() {
    let Some(site) = Site::with(&[]) else { return };
    site.run(
        r#"release 1.0.0; list "mod 'example/clock', '1.0.0'"; strata fetch modules --out modules"#,
    );
    site.run("strata fetch modules --out modules; touch modules/clock/data/mine");
    site.says(
        1,
        "strata fetch modules --out modules",
        "`modules/clock/data/mine` is not from `strata fetch`",
    );
}

#[test]
fn a_variable_counts_in_a_statement_that_strata_cannot_follow() {
    let Some(site) = Site::with(&[]) else { return };
    site.run(r#"list "v = 'v1'; mod 'clock', git: ENV['A'], tag: v"; commit; sed -i s/v1/v2/ Puppetfile"#);
    site.says(1, "strata diff", "changed lines of the Puppetfile: `Puppetfile:2 (clock)`");
}

#[test]
fn an_upgrade_that_strata_cannot_follow_is_not_compared() {
    let Some(site) = Site::with(&[]) else { return };
    let not_compared = "not compared: changed lines of the Puppetfile";
    site.run(r#"release 1.0.0; release 2.0.0; list "mod 'example/clock', '1.0.0'"; commit; strata fetch modules"#);
    site.says(1, "sed -i s/1.0.0/2.0.0/ Puppetfile; strata diff", not_compared);
    site.says(1, "strata fetch modules --out ~/out; strata diff --modulepath ~/out", not_compared);
    site.says(1, "list ''; mkdir modules; cp -R ~/out/clock modules; strata diff", not_compared);

    site.run(
        r#"rm -r modules; mkdir site; mv hiera.yaml data manifests facts site
        list "moduledir 'site/modules'; mod 'example/clock', '1.0.0'"; commit; sed -i s/1.0.0/2.0.0/ Puppetfile"#,
    );
    site.says(0, "cd site; strata fetch modules; zone", "\"zone-2.0.0\"");
    site.says(4, "cd site; strata diff", not_compared);
}

#[test]
fn each_control_branch_has_its_own_module() {
    let Some(site) = Site::with(&[]) else { return };
    site.run(
        r#"push 1.0.0; git -C ~/clock branch old; push 2.0.0
        list "mod 'clock', git: '$HOME/clock', branch: :control_branch"; commit; strata fetch modules"#,
    );
    site.says(3, "git switch -c old; zone", "uninstalled modules");
    site.says(0, "strata fetch modules; zone", "\"zone-1.0.0\"");
    site.says(1, "strata diff main", "`Puppetfile:2 (clock, on each side's own branch)`");
    site.says(0, "strata diff HEAD", "no host changes");
    site.says(0, "git switch main; zone", "\"zone-2.0.0\"");
}

#[test]
fn an_installed_module_of_another_version_gets_a_warning_without_any_fetch() {
    needs!("git");
    let site = Scratch::new();
    site.run(&format!(
        r#"mkdir -p modules/ntp modules/own/.git; echo '{{"version": "1.0.0"}}' >modules/ntp/metadata.json
        echo {} >modules/own/.git/HEAD; echo "mod 'a/ntp', '1.0.0'" >Puppetfile"#,
        "a".repeat(40)
    ));
    let lookup = "strata lookup --all --node web01.example.com";
    assert!(!site.run(lookup).contains("differs"));
    let pinned = format!("echo \"mod 'own', git: 'x', commit: '{}'\" >>Puppetfile", "b".repeat(40));
    site.says(0, &format!("{pinned}; {lookup}"), "`modules/own` is aaaaaaa, not bbbbbbb");
    for on_branch in ["rm -r .git; touch a; commit", "git pack-refs --all"] {
        site.says(0, &format!("(cd modules/own; {on_branch}); {lookup}"), ", not bbbbbbb");
    }
    site.says(
        0,
        &format!("sed -i s/1.0.0/2.0.0/ Puppetfile; {lookup}"),
        "`modules/ntp` is 1.0.0, not 2.0.0",
    );
}

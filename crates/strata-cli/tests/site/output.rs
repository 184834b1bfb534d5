//! What the output shows and leaves out.

use crate::Scratch;

#[test]
fn names_control_neither_a_terminal_nor_a_ci_job() {
    let site = Scratch::new();
    site.run(r#"rm -r facts
        printf '%s\n' '"a\e\n::error::x": 1' '::error::y: 1' >"$(printf 'data/roles/\033\n::error::.yaml')""#);
    for option in ["--verbose", "--diff", "--format concise", "--format github"] {
        let text = site.expect(4, &format!("strata lint {option}"));
        let is_command = |line: &str| line.trim_start().starts_with("::error::");
        assert!(!text.contains('\x1b') && !text.lines().any(is_command), "{text}");
    }
}

#[test]
fn excerpts_and_diffs_show_keys_but_no_secrets() {
    let site = Scratch::new();
    site.run(
        r"cat >>data/common.yaml <<END
lookup_options: {secret: {convert_to: Sensitive}}
secret: {hunter2: 1, hunter2: 2}
map:
  twice: 1
  twice: 2
text: |
  hunter2: 1
text: |
  hunter2: %{lookup('nothing')}
END",
    );
    site.says(4, "strata lint --diff --select duplicate-key", "\n-  twice: …\n");
    site.run(
        r#"echo 'class profile::web ($password = "hunter2") {}' >site/profile/manifests/web.pp"#,
    );
    let text = site.expect(4, "strata lint || strata lint --diff");
    assert!(!text.contains("hunter2"), "{text}");
}

#[test]
fn allowed_files_are_relative_to_the_site_file() {
    let site = Scratch::new();
    site.run(r#"echo 'lint.allow.unreachable-file = ["data/x.*"]' >strata.toml; echo 'a: 1' >data/x.yml"#);
    for options in ["", "--config $HOME/control", "--environmentpath $HOME -E control"] {
        let lint = format!("strata lint --select unreachable-file {options}");
        site.run(&format!("{lint}; cd data/roles; {lint}"));
    }
}

#[test]
fn an_environment_without_a_hierarchy_needs_the_global_one() {
    let site = Scratch::new();
    site.says(
        2,
        "mkdir spec; mv hiera.yaml spec; strata lint --fix",
        "which is probably for tests",
    );
    site.says(2, "rm -r spec; strata lint", "--global-config");
}

#[test]
fn an_accidental_token_in_a_password_is_not_shown() {
    let site = Scratch::new();
    site.run("echo 'db_password: x%{tulip}y' >>data/common.yaml");
    let output = site.run("strata lint --select undefined-fact 2>&1 || true");
    assert!(output.contains("db_password") && !output.contains("tulip"), "{output}");
}

#[test]
fn an_explanation_knows_the_same_aliases() {
    let site = Scratch::new();
    site.says(
        0,
        "echo 'p: 80' >>data/common.yaml; strata lookup p --type Profile::Port --explain",
        "p = 80",
    );
}

#[test]
fn a_version_5_file_can_be_both_layers() {
    Scratch::new().says(
        0,
        "strata lookup classes --global-config hiera.yaml --explain",
        "\n  environment\n",
    );
}

#[test]
fn broken_facts_files_after_the_tenth_are_counted() {
    Scratch::new().says(
        2,
        "for n in $(seq 13); do echo '{' >facts/cut$n.json; done; strata hosts --message-format concise",
        "Strata has left out the messages for 3 more facts files",
    );
}

#[test]
fn a_node_without_facts_to_choose_from_is_an_error() {
    let site = Scratch::new();
    site.run(
        "mkdir -p ~/alone/image
        echo 'ccm: {resources: [file: {name: /a, ensure: absent}]}' >~/alone/doc.yaml",
    );
    for command in ["resolve", "render", "plan --root image"] {
        let script = format!("cd ~/alone; strata {command} doc.yaml --node web1");
        site.says(2, &script, "there are no facts for the host `web1`");
    }
}

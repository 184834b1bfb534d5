//! Ansible repositories.

use strata_testing::needs;

use super::client::Editor;
use super::site;

const LIVE: &str = "group_vars/live.yml";
const DEFAULTS: &str = "roles/proxy/defaults/main.yml";

#[test]
fn a_hover_has_the_value_of_each_host() {
    needs!("git");
    let scratch = site("ansible");
    let mut editor = Editor::start(&scratch);
    let hover = editor.hover(DEFAULTS, "‸proxy_url");
    assert!(hover.contains("https://example.com:443") && hover.contains("test1"), "{hover}");

    editor.replace(LIVE, "443", "8443");
    let hover = editor.hover(DEFAULTS, "‸proxy_url");
    assert!(hover.contains("https://example.com:8443"), "{hover}");

    let hover = editor.hover("group_vars/all.yml", "‸workers");
    assert!(hover.contains("ansible_processor_vcpus") && hover.contains("may"), "{hover}");
    let hover = editor.hover("host_vars/db1.yml", "‸database_password");
    assert!(hover.contains("sensitive") && !hover.contains("3634"), "{hover}");

    editor.replace(LIVE, "8443", "\"{{ 1 + }}\"");
    assert_eq!(editor.findings(LIVE), ["3: syntax"]);
}

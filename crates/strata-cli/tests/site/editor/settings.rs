//! Plain settings.

use strata_testing::needs;

use super::client::Editor;
use super::site;

const BASE: &str = "config/default.yaml";
const LIVE: &str = "config/live.yaml";

#[test]
fn a_key_leads_through_the_environments() {
    needs!("git");
    let scratch = site("settings");
    let mut editor = Editor::start(&scratch);
    assert_eq!(editor.places("definition", LIVE, "‸timeout"), ["config/default.yaml:4"]);
    let overrides = ["config/live.yaml:2", "config/staging.yaml:2"];
    assert_eq!(editor.places("definition", BASE, "‸host"), overrides);
    let hover = editor.hover(BASE, "‸timeout");
    assert!(["30", "live", "staging"].iter().all(|it| hover.contains(it)), "{hover}");

    editor.replace(LIVE, "timeout", "timout");
    assert_eq!(editor.findings(LIVE), ["3: misspelled-key"]);
    editor.replace(LIVE, "timout: 30", "po");
    assert!(editor.completions(LIVE, "  po‸").contains(&"port".to_owned()));
}

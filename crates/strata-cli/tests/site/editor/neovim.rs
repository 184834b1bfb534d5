//! Real Neovim, with the settings from the manual.

use crate::Scratch;

#[test]
fn neovim_gets_findings_places_hovers_completions_and_formatting() {
    let Some(scratch) = Scratch::with(&["git", "nvim"]) else { return };
    let output = scratch.run(
        r#"cp -R "$PROJECT/examples/puppet" "$PROJECT/examples/stacks" ~
        (cd ~/puppet; commit); (cd ~/stacks; commit); cd
        sed -n '/^```lua/,/^```$/{/^```/!p}' "$PROJECT/docs/editors.md" >init.lua
        nvim --headless -n -i NONE -u init.lua -l "$PROJECT/crates/strata-cli/tests/site/editor/neovim.lua""#,
    );
    assert!(output.contains("all steps have passed"), "{output}");
}

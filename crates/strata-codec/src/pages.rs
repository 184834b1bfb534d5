//! The examples in `docs/messages` give the errors they describe.

use strata_diagnostics::{Diagnostics, SourceMap};

use super::PAGES;
use crate::{Limits, hocon, json, yaml};

fn codes(notation: &str, profile: yaml::Profile, text: &str) -> Vec<&'static str> {
    let sources = SourceMap::default();
    let file = sources.add("example", text.into());
    let limits = Limits::default();
    let found = match notation {
        "json" => json::read(&file, json::Mode::Strict, &limits),
        "hocon" => hocon::read(&file, &limits),
        _ => yaml::read(&file, profile, &limits),
    };
    let found: Diagnostics = found.map_or_else(|errors| errors, |document| document.warnings);
    found.iter().map(|finding| finding.code).collect()
}

#[test]
fn examples_are_as_said() {
    for page in PAGES.iter().filter(|page| !page.wrong.is_empty()) {
        let notation = page.code.split('-').next().unwrap_or_default();
        let profile = match page.code {
            "yaml-key" | "yaml-not-finite" | "yaml-documents" => yaml::Profile::Strict,
            _ => yaml::Profile::Psych,
        };
        assert!(codes(notation, profile, page.wrong).contains(&page.code), "{}", page.code);
        assert_eq!(codes(notation, profile, page.right), [""; 0], "{}", page.code);
    }
}

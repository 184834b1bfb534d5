//! Runs the examples on the message pages.

use strata_diagnostics::Page;
use strata_manifest::PAGES;

use crate::site::{Files, Site};

fn codes(example: &str) -> Vec<&'static str> {
    let example = example.split("$ strata ").next().unwrap_or(example);
    let found = Site::new(Files::of(example)).catalog("{}", "{}");
    let found = found.err().map_or_default(|failure| failure.diagnostics);
    found.iter().map(|error| error.code).collect()
}

#[test]
fn page_examples_produce_their_codes() {
    let mut shown = 0;
    // These need a shell or what the program adds, so its tests run them.
    let of_program = [
        "config-asset-fetch",
        "config-directory-missing",
        "config-file-encoding",
        "config-file-refused",
        "config-file-unreadable",
        "config-hosts",
        "config-interrupted",
        "config-lock",
        "config-module-not-fetched",
        "config-opaque",
        "config-type-depth",
    ];
    let elsewhere = |page: &&Page| of_program.contains(&page.code);
    for page in PAGES.iter().filter(|page| !page.wrong.is_empty() && !elsewhere(page)) {
        assert_eq!(codes(page.wrong), [page.code]);
        assert_eq!(codes(page.right), [""; 0], "{}", page.code);
        shown += 1;
    }
    assert!(shown > 20, "only {shown} pages have examples");
}

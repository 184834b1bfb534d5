//! The examples in `docs/messages` give the errors they describe.

use super::PAGES;
use crate::json::{ErrorKind, parse};

#[test]
fn every_code_has_a_page_whose_examples_are_as_said() {
    let elsewhere = ["hcl-limit-size", "hcl-limit-depth", "hcl-encoding"];
    for code in ErrorKind::ALL.iter().map(|kind| kind.code()) {
        let pages = PAGES.iter().filter(|page| page.code == code).count();
        assert_eq!(pages, usize::from(!elsewhere.contains(&code)), "{code}");
    }
    for page in PAGES {
        let right = parse(page.right);
        assert!(right.errors().is_empty(), "{}: {:?}", page.code, right.errors());
        let wrong = parse(page.wrong);
        let told = wrong.errors().iter().filter(|error| !error.follows);
        assert!(told.clone().any(|e| e.kind.code() == page.code), "{}: {wrong:?}", page.code);
    }
}

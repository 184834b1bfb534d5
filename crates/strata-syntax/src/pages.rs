//! The pages that explain this crate's message codes.

use strata_diagnostics::Page;
use strata_diagnostics::messages::{HCL_JSON, HCL_SCHEMA, HCL_SYNTAX};

/// Iterates over the pages for native syntax, JSON and schema errors, in that order.
pub fn pages() -> impl Iterator<Item = &'static Page> {
    [HCL_SYNTAX, HCL_JSON, HCL_SCHEMA].into_iter().flatten()
}

/// Returns the page for a code.
pub fn page(code: &str) -> Option<&'static Page> {
    pages().find(|page| page.code == code)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::schema::{self, Body, Schema};
    use crate::{ErrorKind, json, parse_body, parse_traversal_abs};

    #[test]
    fn native_pages_cover_every_code_with_valid_examples() {
        for kind in ErrorKind::ALL {
            assert!(page(kind.code()).is_some(), "no page for {}", kind.code());
        }
        for page in HCL_SYNTAX {
            // The program's tests run the examples that have a command.
            if page.wrong.is_empty() || page.wrong.contains("$ strata ") {
                continue;
            }
            let parse = |text: &str| match page.code {
                "hcl-traversal" => parse_traversal_abs(text.trim_end()),
                _ => parse_body(text),
            };
            let right = parse(page.right);
            assert!(right.errors().is_empty(), "{}: {:?}", page.code, right.errors());
            // A fenced example always ends in a newline, but this error needs the file to end first.
            let unterminated = page.code == "hcl-unclosed-quote";
            let wrong = parse(if unterminated { page.wrong.trim_end() } else { page.wrong });
            let found = wrong.errors().iter().any(|error| error.kind.code() == page.code);
            assert!(found, "{}: {:?}", page.code, wrong.errors());
        }
    }

    #[test]
    fn json_pages_cover_every_code_with_valid_examples() {
        let elsewhere = ["hcl-limit-size", "hcl-limit-depth", "hcl-encoding"];
        for code in json::ErrorKind::ALL.iter().map(|kind| kind.code()) {
            let pages = HCL_JSON.iter().filter(|page| page.code == code).count();
            assert_eq!(pages, usize::from(!elsewhere.contains(&code)), "{code}");
        }
        for page in HCL_JSON {
            let right = json::parse(page.right);
            assert!(right.errors().is_empty(), "{}: {:?}", page.code, right.errors());
            let wrong = json::parse(page.wrong);
            let reported = wrong.errors().iter().filter(|error| !error.follows);
            assert!(
                reported.clone().any(|e| e.kind.code() == page.code),
                "{}: {wrong:?}",
                page.code
            );
        }
    }

    fn codes(text: &str, free: bool) -> Vec<&'static str> {
        let (tree, document) = (parse_body(text), json::parse(text));
        let body =
            if text.starts_with('{') { Body::of_json(&document) } else { Body::of_tree(&tree) };
        let schema = Schema::new()
            .required("region")
            .optional("count")
            .block("service", ["name"])
            .block("limits", [""; 0]);
        let errors = if free { body.just_attributes().1 } else { body.content(&schema).1 };
        errors.iter().map(|error| error.kind.code()).collect()
    }

    #[test]
    fn schema_pages_cover_every_code_with_valid_examples() {
        for code in schema::ErrorKind::ALL.iter().map(|kind| kind.code()) {
            let pages = HCL_SCHEMA.iter().filter(|page| page.code == code).count();
            // Duplicate attributes share the native syntax page.
            assert_eq!(pages, usize::from(code != "hcl-duplicate-attribute"), "{code}");
        }
        for page in HCL_SCHEMA {
            let free = page.code == "hcl-unexpected-block";
            assert_eq!(codes(page.right, free), [""; 0], "{}", page.code);
            assert_eq!(codes(page.wrong, free), [page.code], "{}", page.code);
        }
    }
}

//! Compares the HOCON reader with the library that Puppet uses.

use strata_codec::{Document, Limits, hocon};
use strata_diagnostics::{Diagnostics, SourceMap};

use crate::ruby::{differences, table};
use crate::support::dump_sorted;

fn read(text: &str) -> Result<Document, Diagnostics> {
    let file = SourceMap::default().add("test.conf", text.into());
    hocon::read(&file, &Limits::default())
}

/// Ruby silently drops an unquoted string after a map or list.
const STRICTER: &[&str] = &["a = {b=1} x", "a = [1] x"];

#[test]
fn documents() {
    let texts = table(include_str!("hocon.txt"));
    assert!(texts.len() > 150, "the table is incomplete");
    let ours = |text: &str| read(text).map(|document| dump_sorted(&document.value));
    let differences = differences("hocon", &texts, STRICTER, ours);
    assert!(differences.is_empty(), "{} differ:\n{}", differences.len(), differences.join("\n"));
}

#[test]
fn cr_line_endings_are_named_as_the_cause() {
    let error = |text: &str| read(text).expect_err(text).into_iter().next().expect("an error");
    for text in ["a = 1\rb = 2\r", "a {\r  b = 1 # one\r}\r", "a = 1\rb = 2\r\n"] {
        let error = error(text);
        assert_eq!(error.code, "hocon-syntax");
        assert_eq!(error.message, "the file has CR line endings, which HOCON does not recognize");
        assert!(read(&text.replace('\r', "\n")).is_ok(), "{text:?}");
    }
    for text in ["a = 1\r\nb = @\r\n", "b = @\r"] {
        assert_eq!(error(text).message, error("b = @").message);
    }
    assert!(read("a = 1,\rb = 2\r").is_ok());
}

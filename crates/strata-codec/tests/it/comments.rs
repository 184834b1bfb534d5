//! A document keeps its comments, in source order.

use strata_codec::yaml::{self, Profile};
use strata_codec::{Document, Limits, hocon, json};
use strata_diagnostics::SourceMap;

fn yaml_both(text: &str) -> [Document; 2] {
    let file = SourceMap::default().add("test.yaml", text.into());
    let limits = Limits::default();
    [yaml::read(&file, Profile::Core, &limits), yaml::read_general(&file, Profile::Core, &limits)]
        .map(|result| result.expect("it is YAML"))
}

fn texts(document: &Document) -> Vec<&str> {
    document.comments.all().iter().map(|comment| document.comments.text(comment)).collect()
}

#[test]
fn yaml_comments() {
    let text =
        "# top\n\na: 1 # on a\nb:   # on b\n  # for x\n  - x # on x\nf: [1] # on f\n# the end\n";
    for document in yaml_both(text) {
        assert_eq!(
            texts(&document),
            ["# top", "# on a", "# on b", "# for x", "# on x", "# on f", "# the end"]
        );
    }
}

#[test]
fn text_without_comments_has_none() {
    for document in yaml_both("a: '# no comment'\nb: x#y\n") {
        assert_eq!(texts(&document), [""; 0]);
    }
}

#[test]
fn json_and_hocon_comments() {
    let sources = SourceMap::default();
    let file = sources.add("test.json", "{\n // for a\n \"a\": 1 /* on a */\n}".into());
    let document = json::read(&file, json::Mode::Lenient, &Limits::default()).expect("JSON");
    assert_eq!(texts(&document), ["// for a", "/* on a */"]);
    let file = sources.add("test.conf", "# for a\na = 1 // on a\n".into());
    let document = hocon::read(&file, &Limits::default()).expect("HOCON");
    assert_eq!(texts(&document), ["# for a", "// on a"]);
}

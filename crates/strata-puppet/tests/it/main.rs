//! Tests of everything that `conformance/puppet` does not record.

mod declarations;
mod dependencies;
mod effects;
mod errors;
mod large_inputs;
mod laws;
mod lookups;
mod properties;
mod recovery;
mod replays;
mod running_ruby;

use strata_diagnostics::SourceFile;
use strata_puppet::{Language, Part, Pattern, Signatures};

#[track_caller]
fn read(code: &str, language: Language) -> Signatures {
    strata_puppet::read(&SourceFile::new("input", code), language).expect(code)
}

fn show(pattern: &Pattern) -> String {
    let parts = pattern.parts().iter().map(|part| match part {
        Part::Literal(text) => text.clone(),
        Part::Variable(path) => format!("<{path}>"),
        Part::Computed => "<>".to_owned(),
    });
    parts.collect()
}

//! Holds for any input. The fuzz target `puppet` shares this file.

use strata_diagnostics::{SourceFile, Span};
use strata_puppet::Language::{self, Epp, Erb, Manifest, Plan, Ruby};
use strata_puppet::symbols::FileSymbols;
use strata_puppet::{Owner, Signatures, read, read_definitions};

/// Reading never panics, and every span and index points at something.
pub(crate) fn check(text: &str) {
    for language in [Manifest, Plan, Epp, Erb, Ruby] {
        check_as(text, language);
    }
}

pub(crate) fn check_as(text: &str, language: Language) {
    let file = SourceFile::new("input", text);
    match read(&file, language) {
        Ok(found) => check_signatures(&file, &found),
        Err(errors) => {
            assert!(!errors.is_empty());
            for error in &errors {
                slice(&file, error.primary.as_ref().expect("a location").span);
                assert!(!error.message.contains('\n'));
            }
            if language == Manifest {
                check_signatures(&file, &read_definitions(&file));
            }
        }
    }
    let symbols = FileSymbols::read(text, language);
    for occurrence in &symbols.occurrences {
        assert!(text.get(occurrence.range.clone()).is_some());
        assert!(text.get(symbols.scopes[occurrence.scope].range.clone()).is_some());
    }
}

fn check_signatures(file: &SourceFile, found: &Signatures) {
    let definitions = found.classes.iter().chain(&found.defined_types);
    for parameter in definitions.flat_map(|definition| &definition.parameters) {
        assert_eq!(slice(file, parameter.span), format!("${}", parameter.name));
        for excerpt in parameter.ty.iter().chain(&parameter.default) {
            assert_eq!(slice(file, excerpt.span), excerpt.text);
        }
    }
    for lookup in &found.lookups {
        assert_ne!(slice(file, lookup.span), "");
    }
    for refusal in &found.refusals {
        slice(file, refusal.span);
    }
    for declaration in &found.declarations {
        slice(file, declaration.span);
        match declaration.context.owner {
            Owner::Class(index) => assert!(index < found.classes.len()),
            Owner::Node(index) => assert!(index < found.nodes.len()),
            _ => {}
        }
    }
}

fn slice(file: &SourceFile, span: Span) -> &str {
    &file.text()[(span.start - file.base()) as usize..(span.end - file.base()) as usize]
}

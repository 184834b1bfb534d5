//! Code that is half typed.

#![expect(clippy::disallowed_methods, reason = "the test reads the manifests of the repository")]

use std::fs;
use std::path::{Path, PathBuf};

use strata_diagnostics::SourceFile;
use strata_puppet::Language::{self, Epp, Erb, Manifest};

use crate::laws;

fn files_below(directory: &Path, all: &mut Vec<(PathBuf, Language)>) {
    for path in fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path()) {
        match path.extension().and_then(|it| it.to_str()) {
            _ if path.is_dir() => files_below(&path, all),
            Some("pp") => all.push((path, Manifest)),
            Some("epp") => all.push((path, Epp)),
            Some("erb") => all.push((path, Erb)),
            _ => {}
        }
    }
}

#[test]
fn every_prefix_of_every_test_file_keeps_the_laws() {
    let mut files = Vec::new();
    for directory in ["conformance", "examples"] {
        files_below(
            &Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(directory),
            &mut files,
        );
    }
    assert!(files.len() > 400);
    for (path, language) in files {
        let text = String::from_utf8_lossy(&fs::read(path).unwrap()).into_owned();
        let ends = (0..=text.len()).rev().step_by(strata_testing::sample_or(37, 1));
        for end in ends.filter(|end| text.is_char_boundary(*end)) {
            laws::check_as(&text[..end], language);
        }
    }
}

#[test]
fn each_error_is_reported_once() {
    for (code, lines) in [
        ("$a = = 1\n$b = 2\n$c = = 3\n", &[1, 3][..]),
        ("file { 'a':\n  ens\n  owner => 1\n  group => 2,\n}\n", &[3, 4]),
        ("class a (\n  String $b =,\n  Integer c,\n) {\n  notice(=)\n}\n", &[2, 3, 5]),
        ("class a {\n  file { 'a':\n    mode => 1,\n  service { 'b': }\n}\n", &[4]),
        ("class a {\n  notice('open)\n  notice('b')\n}\n", &[2]),
        ("$a = @(END)\n  no end { here\n  = =\n", &[1]),
    ] {
        let file = SourceFile::new("input", code);
        let errors = strata_puppet::read(&file, Manifest).unwrap_err();
        let starts = errors
            .iter()
            .map(|it| (it.primary.as_ref().unwrap().span.start - file.base()) as usize);
        let found: Vec<_> = starts.map(|start| code[..start].matches('\n').count() + 1).collect();
        assert_eq!(found, lines, "{code}{errors:#?}");
    }
}

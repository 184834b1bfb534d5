//! Checks that every message code has a page, and runs the commands in the pages' examples.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use libtest_mimic::{Failed, Trial};

use crate::console::Site;
use crate::document::File;

/// Codes that a short example cannot trigger. They depend on raw bytes, large inputs, the machine
/// or the library API.
const NO_EXAMPLE: &[&str] = &[
    "agent-input",
    "apply-locked",
    "apply-state",
    "bundle-value",
    "config-asset-fetch",
    "config-file-encoding",
    "config-file-refused",
    "config-file-unreadable",
    "config-interrupted",
    "config-opaque",
    "config-type-depth",
    "config-unknown",
    "console-history",
    "diff-not-compared",
    "diff-unread",
    "document-query",
    "encoding",
    "eval-unknown",
    "facts-file",
    "facts-gather",
    "facts-late",
    "facts-platform",
    "facts-query",
    "facts-syntax",
    "fetch",
    "file-read",
    "fmt-changed",
    "fmt-encoding",
    "fmt-write",
    "hcl-decode",
    "hcl-encoding",
    "hcl-extra-characters",
    "hcl-function-disabled",
    "hcl-function-refused",
    "hcl-functions-not-allowed",
    "hcl-interrupted",
    "hcl-limit",
    "hcl-limit-depth",
    "hcl-limit-size",
    "hcl-splat-types",
    "hcl-template",
    "hcl-traversal",
    "hcl-variables-not-allowed",
    "hiera-warnings",
    "internal",
    "limit-bytes",
    "limit-depth",
    "limit-digits",
    "limit-jet-nesting",
    "limit-jet-steps",
    "limit-keys",
    "limit-nodes",
    "manifest-facts",
    "manifest-key",
    "manifest-limit",
    "manifest-message",
    "merge-limit",
    "merge-nothing-to-remove",
    "output",
    "puppet-computed-key",
    "puppet-limit",
    "puppet-no-code",
    "puppet-syntax",
    "release-key",
    "release-plaintext",
    "release-refused",
    "run-record",
    "serve-access",
    "serve-busy",
    "serve-limit",
    "serve-not-found",
    "serve-open",
    "serve-ready",
    "serve-request",
    "serve-watch",
    "site-absent-data",
    "site-fix",
    "site-fixed",
    "site-long-merge",
    "site-module-version",
    "site-other-environments",
    "site-sparse",
    "site-untracked",
    "sops-decrypt",
    "sops-output",
    "store",
    "test-not-checked",
    "vault-denied",
];

pub(crate) fn trials() -> Vec<Trial> {
    vec![
        Trial::test("pages: every code in the sources has a page", every_code_has_a_page),
        Trial::test("pages: examples behave as documented", examples_behave_as_documented),
    ]
}

fn every_code_has_a_page() -> Result<(), Failed> {
    let crates = Path::new(env!("CARGO_MANIFEST_DIR")).join("..");
    let mut sources = Vec::new();
    for entry in fs::read_dir(crates)? {
        collect_sources(&entry?.path().join("src"), &mut sources)?;
    }
    let listed = codes()?;
    let codes: BTreeSet<String> = listed.iter().cloned().collect();
    assert_eq!(listed.len(), codes.len(), "a code has two pages");
    let mut found: BTreeSet<String> = sources.iter().flat_map(|text| codes_of(text)).collect();
    // Also catch codes in other positions, by the prefix of their family.
    let family = |code: &String| Some(format!("\"{}-", code.split_once('-')?.0));
    let families: BTreeSet<String> = found.union(&codes).filter_map(family).collect();
    for (text, family) in sources.iter().flat_map(|text| families.iter().map(move |f| (text, f))) {
        let matches = text.match_indices(family.as_str());
        found.extend(matches.filter_map(|(at, _)| code(&text[at + 1..])));
    }
    for known in ["usage", "hcl-single-quote", "expr-type"] {
        assert!(found.contains(known), "`{known}` not found in the sources: {found:?}");
    }
    // A package state of dpkg, a git command, two directories and an option, which only look like codes.
    found.remove("merge-base");
    found.remove("config-files");
    found.remove("site-modules");
    found.remove("site-packages");
    found.remove("vars-file");
    let missing: Vec<&String> = found.difference(&codes).collect();
    if missing.is_empty() { Ok(()) } else { Err(format!("no page for {missing:?}").into()) }
}

/// Collects the source files under `directory`, without their test modules.
fn collect_sources(directory: &Path, found: &mut Vec<String>) -> Result<(), Failed> {
    let Ok(entries) = fs::read_dir(directory) else { return Ok(()) };
    for entry in entries {
        let path = entry?.path();
        if path.is_dir() {
            collect_sources(&path, found)?;
        } else if path.extension().is_some_and(|extension| extension == "rs")
            && !path.ends_with("tests.rs")
        {
            let text = fs::read_to_string(&path)?;
            found.push(text.split("#[cfg(test)]\nmod").next().unwrap_or_default().to_owned());
        }
    }
    Ok(())
}

/// Finds the codes in diagnostic constructors, `Code` constants and functions that return `Code`.
fn codes_of(text: &str) -> Vec<String> {
    let after = |start: &'static str| {
        text.split(start).skip(1).filter_map(|rest| code(rest.trim_start().strip_prefix('"')?))
    };
    let functions = text.split("-> Code {").skip(1).flat_map(|rest| {
        let body = rest.split("\n}").next().unwrap_or_default();
        let body = body.split("\n    }\n").next().unwrap_or_default();
        body.split('"').skip(1).step_by(2).filter_map(|literal| code(&format!("{literal}\"")))
    });
    [
        "Diagnostic::error(",
        "Diagnostic::warning(",
        "Diagnostic::info(",
        ": Code =",
        ".code(",
        "code:",
    ]
    .into_iter()
    .flat_map(after)
    .chain(functions)
    .collect()
}

/// Returns the contents of a string literal if they look like a code.
fn code(literal: &str) -> Option<String> {
    let code = literal.split('"').next()?;
    let is_code = code.starts_with(|c: char| c.is_ascii_lowercase())
        && code.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '-')
        && !code.ends_with('-');
    is_code.then(|| code.to_owned())
}

fn codes() -> Result<Vec<String>, Failed> {
    let list = explain("")?;
    Ok(list.lines().filter_map(|line| line.split(' ').next().map(str::to_owned)).collect())
}

fn explain(code: &str) -> Result<String, Failed> {
    let command = format!("$ strata explain {code}\n");
    let shown = Site::new(&[])?.run(&command)?;
    Ok(shown.strip_prefix(&command).unwrap_or_default().to_owned())
}

fn examples_behave_as_documented() -> Result<(), Failed> {
    let (mut shown, mut failures) = (0, Vec::new());
    for code in codes()? {
        let page = explain(&code)?;
        let wrong = example(&page, "Wrong");
        let right = example(&page, "Right");
        if wrong.is_empty() != NO_EXAMPLE.contains(&code.as_str()) {
            failures.push(format!("{code}: add an example, or update `NO_EXAMPLE`"));
        }
        // Examples without a command are tested by the crate that reports the code.
        if wrong.contains("$ strata ") {
            shown += 1;
            for (example, expected) in [(wrong, true), (right, false)] {
                let output = run(&example)
                    .map_err(|e| format!("{code}: {}", e.message().unwrap_or_default()))?;
                if output.contains(&format!("[{code}]")) != expected {
                    failures.push(format!("{code}: should be reported: {expected}, got\n{output}"));
                }
            }
        }
    }
    assert!(shown > 30, "only {shown} pages have a command");
    if failures.is_empty() { Ok(()) } else { Err(failures.join("\n").into()) }
}

fn example(page: &str, heading: &str) -> String {
    let after = page.split_once(&format!("\n{heading}:\n\n")).map_or("", |(_, after)| after);
    let lines = after.lines().map_while(|line| line.strip_prefix("    "));
    lines.fold(String::new(), |text, line| text + line + "\n")
}

fn run(example: &str) -> Result<String, Failed> {
    let (files, command) = example.split_once("$ ").ok_or("no command")?;
    let files = files.split("==> ").skip(1).map(|file| {
        let (name, text) = file.split_once(" <==\n").ok_or("a file has no name")?;
        Ok(File { name: name.to_owned(), text: text.to_owned() })
    });
    let files: Vec<File> = files.collect::<Result<_, &str>>()?;
    Ok(Site::new(&files)?.run(&format!("$ {command}"))?)
}

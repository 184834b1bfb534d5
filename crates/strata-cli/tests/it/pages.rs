//! Checks that every message code has a page, and runs the commands in the pages' examples.

use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

use libtest_mimic::{Failed, Trial};
use strata_testing::{has, require};

use crate::console::Site;
use crate::document::File;
use crate::trials::trial;

/// Codes that no example can trigger.
const NO_EXAMPLE: &[&str] = &[
    // Only the library reports these, and a page cannot hold their input.
    "hcl-encoding",   // It is not UTF-8.
    "hcl-limit-size", // It has 4 GiB.
    // Only `strata-settings` reports this, for the types of a Rust program.
    "settings-type",
    // These are fallbacks that no known input reaches.
    "config-unknown",
    "eval-unknown",
    "hcl-template",
    "internal",
];

/// Codes whose examples use a device, a tool or a fact that only Linux has, or more open files than macOS allows.
const LINUX_ONLY: &[&str] =
    &["apply-locked", "console-history", "facts-gather", "facts-late", "output", "serve-busy"];

/// The programs that examples run and that a machine may lack.
const TOOLS: &[&str] = &["curl", "flock", "git", "python3", "script", "ssh-keygen"];

/// Runs before each example. It puts `strata` on `PATH`, so that other programs can start it
/// and `$!` is its process.
const PRELUDE: &str = r#"unset -f strata
mkdir ~/bin && ln -s "$GUARD" ~/bin/strata && PATH=~/bin:$PATH
export SHELL=/bin/sh
"#;

pub(crate) fn trials() -> Vec<Trial> {
    vec![
        trial("pages: every code in the sources has a page", every_code_has_a_page),
        trial("pages: examples behave as documented", examples_behave_as_documented),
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
    // A package state of dpkg, two git commands, two directories and two options, which only look like codes.
    found.remove("merge-base");
    found.remove("diff-tree");
    found.remove("config-files");
    found.remove("site-modules");
    found.remove("site-packages");
    found.remove("vars-file");
    found.remove("vault-id");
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
    let list = Site::new(&[])?.run("$ strata explain")?;
    Ok(list.lines().skip(1).filter_map(|line| line.split(' ').next().map(str::to_owned)).collect())
}

fn examples_behave_as_documented() -> Result<(), Failed> {
    let (mut shown, mut failures) = (0, Vec::new());
    for code in codes()? {
        let page = strata_diagnostics::messages::page(&code).ok_or("no page")?.markdown();
        // A page has at most one of these two headings.
        let wrong = example(&page, "Wrong") + &example(&page, "Example");
        let right = example(&page, "Right");
        if wrong.is_empty() != NO_EXAMPLE.contains(&code.as_str()) {
            failures.push(format!("{code}: add an example, or update `NO_EXAMPLE`"));
        }
        // Examples without a command are tested by the crate that reports the code.
        if !wrong.lines().any(|line| line.starts_with("$ ")) {
            continue;
        }
        if !can_run(&code, &format!("{wrong}{right}")) {
            continue;
        }
        shown += 1;
        // Linux has all facts. `.ci/windows` runs this example where it gives the note.
        let applies = !(code == "facts-platform" && cfg!(target_os = "linux"));
        for (example, expected) in [(wrong, applies), (right, false)] {
            if example.is_empty() {
                continue;
            }
            let output = run(&example)
                .map_err(|e| format!("{code}: {}", e.message().unwrap_or_default()))?;
            if reports(&output, &code) != expected {
                failures.push(format!("{code}: should be reported: {expected}, got\n{output}"));
            }
        }
    }
    assert!(shown > 30, "only {shown} pages have a command");
    if failures.is_empty() { Ok(()) } else { Err(failures.join("\n").into()) }
}

/// Whether this machine has what the examples need. If not, this records the reason.
fn can_run(code: &str, examples: &str) -> bool {
    if LINUX_ONLY.contains(&code) && !require(cfg!(target_os = "linux"), "it needs Linux") {
        return false;
    }
    if examples.contains(" unshare ") && !has(&["user namespaces"]) {
        return false;
    }
    TOOLS.iter().filter(|tool| examples.contains(&format!(" {tool} "))).all(|it| has(&[it]))
}

/// Whether the output has a message with this code, as text or as JSON.
fn reports(output: &str, code: &str) -> bool {
    // The agent's log has no codes.
    if code == "agent-input" {
        return output.ends_with("[exit 1]\n");
    }
    // The server adds watches in several steps, and each of them hits the limit.
    if code == "serve-watch" {
        return output.matches("[serve-watch]").count() == 1;
    }
    output.contains(&format!("[{code}]")) || output.contains(&format!(r#""code":"{code}""#))
}

fn example(page: &str, heading: &str) -> String {
    let after = page.split_once(&format!("\n{heading}:\n\n")).map_or("", |(_, after)| after);
    let lines = after.lines().map_while(|line| line.strip_prefix("    "));
    lines.fold(String::new(), |text, line| text + line + "\n")
}

/// Writes the files of an example, and runs its commands in one shell with an empty home directory.
fn run(example: &str) -> Result<String, Failed> {
    let (mut files, mut script) = (String::new(), PRELUDE.to_owned());
    for line in example.lines() {
        match line.strip_prefix("$ ") {
            Some(command) => script.extend([command, "\n"]),
            None => files.extend([line, "\n"]),
        }
    }
    let files = files.split("==> ").skip(1).map(|file| {
        let (name, text) = file.split_once(" <==\n").ok_or("a file has no name")?;
        Ok(File { name: name.to_owned(), text: text.to_owned() })
    });
    let files: Vec<File> = files.collect::<Result<_, &str>>()?;
    let home = Site::new(&[File { name: "example.sh".to_owned(), text: script }])?;
    let command = format!("$ export HOME='{}'; . ~/example.sh", home.directory().display());
    Ok(Site::new(&files)?.run_block(&command, true)?)
}

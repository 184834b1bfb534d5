//! Completes the examples that are only the text of one file, so that a reader can run them.

use crate::{CONFIGURATIONS, HCL_JSON, HCL_SYNTAX, JET, Page};

/// The program reports another code for the examples of these.
const ONLY_FOR_THE_LIBRARY: [&str; 4] =
    ["config-variable-missing", "hcl-json-byte-order-mark", "hcl-traversal", "hcl-unclosed-quote"];

const LAYERED: &str = "==> facts.json <==\n{}\n$ strata validate . --facts facts.json\n";
const FACTS: &str = "==> main.hcl <==\nlocals {}\n$ strata validate . --facts facts.yaml\n";
const YAML: &str = "==> hiera.yaml <==\nversion: 5\n$ strata lookup port --default 80\n";
const HOCON: &str = "==> hiera.yaml <==
version: 5
hierarchy: [{name: Common, data_hash: hocon_data, path: common.conf}]
$ strata lookup port --default 80
";

/// Adds the name of the file, the other files and the command.
pub(crate) fn completed(code: &str, example: &str) -> String {
    match setting(code) {
        Some((name, rest)) if !example.lines().any(|line| line.starts_with("$ ")) => {
            format!("==> {name} <==\n{example}{rest}")
        }
        _ => example.to_owned(),
    }
}

/// Returns the name of the file, and the lines after its text.
fn setting(code: &str) -> Option<(&'static str, &'static str)> {
    let is_in = |family: &[Page]| family.iter().any(|page| page.code == code);
    Some(match code {
        _ if ONLY_FOR_THE_LIBRARY.contains(&code) => return None,
        "yaml-key" | "yaml-not-finite" | "yaml-documents" => ("facts.yaml", FACTS),
        "jet-no-templates" => ("motd.jet", "==> header.jet <==\nHello\n$ strata render motd.jet\n"),
        _ if code.starts_with("yaml-") => ("data/common.yaml", YAML),
        _ if code.starts_with("hocon-") => ("data/common.conf", HOCON),
        _ if code.starts_with("json-") => ("site.json", "$ strata convert site.json --to yaml\n"),
        _ if is_in(HCL_SYNTAX) => ("main.hcl", "$ strata convert main.hcl --to json\n"),
        _ if is_in(HCL_JSON) => ("main.hcl.json", "$ strata convert main.hcl.json --to hcl\n"),
        _ if is_in(CONFIGURATIONS) => ("main.hcl", LAYERED),
        _ if is_in(JET) => ("motd.jet", "$ strata render motd.jet\n"),
        _ => return None,
    })
}

//! Asks real Puppet for its catalogs, through `conformance/catalog/record.rb`.

#[path = "../../../../crates/strata-kind-puppet/tests/it/laws/catalogs/programs/mod.rs"]
mod programs;

use std::fs;
use std::ops::Range;
use std::path::Path;
use std::process::Command;

use serde_json::json;

use super::site::Options;
use crate::conformance::Suite;

/// Where Debian's package has the module, and its version there.
const STDLIB: (&str, &str) = ("/usr/share/puppet/modules/stdlib", "8.5.0");

/// Generates a program for each seed, and compares its catalog with Puppet's.
///
/// The vectors stay in `directory`, where `cargo xtask conformance` can run them again.
pub fn compare_programs(seeds: Range<u64>, directory: &Path) -> Result<Suite, String> {
    let facts: serde_json::Value =
        serde_json::from_str(programs::FACTS).map_err(|it| it.to_string())?;
    let mut lines = String::new();
    for seed in seeds {
        let program = programs::generate(&programs::bytes_of(seed));
        let files: serde_json::Map<_, _> =
            program.files.into_iter().map(|(path, text)| (path, text.into())).collect();
        let vector = json!({
            "id": format!("seed-{seed}"),
            "files": files,
            "node": programs::NODE,
            "facts": facts,
            "stdlib": STDLIB.1,
            "tolerant": true,
        });
        lines.extend([&vector.to_string(), "\n"]);
    }
    let directory = directory.join("catalog");
    let path = directory.join("programs.jsonl");
    let written = fs::create_dir_all(&directory).and_then(|()| fs::write(&path, lines));
    written.map_err(|error| format!("{}: {error}", path.display()))?;
    run(recorder().args(["--stdlib", STDLIB.0]).arg(&path))?;
    let mut suite = Suite { name: "programs".to_owned(), ..Suite::default() };
    super::run(&directory, &mut suite)?;
    Ok(suite)
}

/// Writes the catalog of each host of a site. This runs the site's own Ruby.
pub fn record_site(options: &Options) -> Result<(), String> {
    let mut command = recorder();
    command.args(["--site", &options.site, "--environment", &options.environment]);
    command.arg("--facts").arg(&options.facts).arg("--out").arg(&options.out);
    for (name, value) in
        [("--modulepath", &options.modulepath), ("--hiera-config", &options.hiera_config)]
    {
        if let Some(value) = value {
            command.args([name, value]);
        }
    }
    run(&mut command)
}

fn recorder() -> Command {
    let mut command = strata_testing::command("ruby");
    command.arg(Path::new(env!("CARGO_MANIFEST_DIR")).join("../conformance/catalog/record.rb"));
    command
}

fn run(command: &mut Command) -> Result<(), String> {
    let output = command.output().map_err(|error| format!("cannot run Ruby: {error}"))?;
    if output.status.success() {
        return Ok(());
    }
    Err(format!("the recorder fails: {}", String::from_utf8_lossy(&output.stderr)))
}

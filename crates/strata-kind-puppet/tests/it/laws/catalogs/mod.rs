//! Laws of the evaluator. The fuzz target `catalog` shares this directory, and `xtask` its two modules.

mod compare;
pub(crate) mod programs;

use std::sync::Arc;

use strata_files::Memory;
use strata_hiera::{Facts, Tree};
use strata_kind_puppet::Builder;
use strata_kind_puppet::catalog::forms::Secrets;
use strata_site::parallel::map_deep;
use strata_site::records::{json, record};
use strata_value::Value;

use compare::{Comparison, Counts, Tolerance, items};

const ENVIRONMENT: [(&str, &str); 2] =
    [("hiera.yaml", "version: 5"), ("modules/stdlib/metadata.json", r#"{"version": "8.5.0"}"#)];

/// Any text compiles or fails, without a panic and within the limits.
pub(crate) fn never_panics(text: &str) {
    let _ = compiled(&[("manifests/site.pp".to_owned(), text.to_owned())]);
}

/// If a function is opaque instead of known, all that is still known stays as it was.
///
/// Returns whether the program was fit to show that, or else the difference.
pub(crate) fn opaque_is_never_wrong(bytes: &[u8]) -> Result<bool, String> {
    let mut files = programs::generate(bytes).files;
    let Ok(exact) = compiled(&files) else { return Ok(false) };
    let has_doubts =
        ["maybe", "gaps", "possible_errors"].iter().any(|it| !items(&exact, it).is_empty());
    if has_doubts || json(&exact).contains("$opaque") {
        return Ok(false);
    }
    for (_, text) in &mut files {
        // The code of a class with an opaque name may override anything. Strata only lists it as a gap.
        if text.contains("] { ") || text.contains("|> { ") {
            for digit in 1..=9 {
                *text = text.replace(&format!("pass('c{digit}"), &format!("String('c{digit}"));
            }
        }
    }
    files.retain(|(path, _)| path != programs::PASS);
    files.push(("lib/puppet/functions/pass.rb".to_owned(), "require 'a_gem'".to_owned()));
    let found = compiled(&files)
        .map_err(|error| format!("it fails only with an opaque function: {error}"))?;
    Comparison::new(&found, &exact, Tolerance::AnyOrder, &mut Counts::default())
        .run()
        .map(|()| true)
}

fn compiled(files: &[(String, String)]) -> Result<Value, String> {
    let files = files.iter().map(|(path, text)| (path.as_str(), text.as_str()));
    let files: Memory = ENVIRONMENT.into_iter().chain(files).collect();
    let tree = Tree::open_in(".", Arc::new(files)).expect("there is a hiera.yaml");
    let host = Facts::parse(programs::FACTS).expect("the facts are JSON").with_name(programs::NODE);
    let fleet = Builder::default().fleet_of_one(tree, host);
    let compiled = map_deep(&[0], |host| fleet.catalog(*host)).remove(0);
    let compiled =
        compiled.map_err(|errors| errors.into_iter().map(|it| it.message).collect::<String>())?;
    let resources = Vec::from_iter(&compiled.catalog.resources);
    Ok(record(compiled.fields(&resources, Secrets::Shown, false)))
}

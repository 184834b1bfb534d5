//! Laws of the evaluator. The fuzz target `catalog` shares this directory, and `xtask` its two modules.

mod compare;
pub(crate) mod programs;

use std::sync::Arc;

use strata_files::Memory;
use strata_hiera::{Facts, Tree};
use strata_site::Builder;
use strata_site::catalog::forms::Secrets;
use strata_site::parallel::map_deep;
use strata_site::records::record;
use strata_value::Value;

use compare::{Comparison, Counts, Tolerance, items};

const ENVIRONMENT: [(&str, &str); 2] =
    [("hiera.yaml", "version: 5"), ("modules/stdlib/metadata.json", r#"{"version": "8.5.0"}"#)];

/// Any text compiles or fails, without a panic and within the limits.
pub(crate) fn never_panics(text: &str) {
    compiled(&[("manifests/site.pp".to_owned(), text.to_owned())]);
}

/// If a function is opaque instead of known, all that is still known stays as it was.
///
/// Returns whether the program was fit to show that, or else the difference.
pub(crate) fn opaque_is_never_wrong(bytes: &[u8]) -> Result<bool, String> {
    let mut files = programs::generate(bytes).files;
    let Some(exact) = compiled(&files) else { return Ok(false) };
    if ["maybe", "gaps", "opaque", "possible_errors"].iter().any(|it| !items(&exact, it).is_empty()) {
        return Ok(false);
    }
    files.retain(|(path, _)| path != programs::PASS);
    files.push(("lib/puppet/functions/pass.rb".to_owned(), String::new()));
    let found = compiled(&files).ok_or("it fails only with an opaque function")?;
    Comparison::new(&found, &exact, Tolerance::Any, &mut Counts::default()).run().map(|()| true)
}

fn compiled(files: &[(String, String)]) -> Option<Value> {
    let files = files.iter().map(|(path, text)| (path.as_str(), text.as_str()));
    let files: Memory = ENVIRONMENT.into_iter().chain(files).collect();
    let tree = Tree::open_in(".", Arc::new(files)).expect("there is a hiera.yaml");
    let host = Facts::parse(programs::FACTS).expect("the facts are JSON").with_name(programs::NODE);
    let fleet = Builder::default().fleet_of_one(tree, host);
    let compiled = map_deep(&[0], |host| fleet.catalog(*host)).remove(0).ok()?;
    let resources = Vec::from_iter(&compiled.catalog.resources);
    Some(record(compiled.fields(&resources, Secrets::Shown, false)))
}

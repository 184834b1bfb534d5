//! `manifest FLEET PROJECT` converts the `hiera` layout that `gen_layers.py` wrote in FLEET to a
//! layered manifest in the new directory PROJECT.

use std::error::Error;
use std::path::Path;

fn main() -> Result<(), Box<dyn Error>> {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    let [fleet, project] = &arguments[..] else {
        return Err("usage: manifest FLEET PROJECT".into());
    };
    Ok(strata_bench::manifest(Path::new(fleet), Path::new(project))?)
}

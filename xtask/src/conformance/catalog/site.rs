//! Compares the catalogs of a whole site with those that `record.rb --site` has written.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_files::{Disk, Files};
use strata_hiera::{Dialect, Layout, Settings, Tree};
use strata_kind_puppet::Builder;
use strata_site::records::record;
use strata_value::{Key, Map, Value, json};

use super::compare::{Comparison, Tolerance};
use super::{Counts, compiled, host, member};
use crate::conformance::{Suite, vectors};

/// The options of `record.rb --site`.
#[derive(clap::Args, Debug)]
pub struct Options {
    /// The environment
    #[arg(long)]
    pub site: String,
    /// Has HOST.json with the facts of each host
    #[arg(long)]
    pub facts: PathBuf,
    /// Has HOST.json with Puppet's catalog of each host
    #[arg(long)]
    pub out: PathBuf,
    /// Instead of that in environment.conf
    #[arg(long)]
    pub modulepath: Option<String>,
    /// The global hiera.yaml
    #[arg(long)]
    pub hiera_config: Option<String>,
    /// The value of `$environment`
    #[arg(long, default_value = "production")]
    pub environment: String,
    /// Follow Puppet 8 instead of Puppet 7
    #[arg(long)]
    pub puppet8: bool,
}

/// Returns a case for each host.
pub fn compare(options: &Options) -> Result<(Suite, Counts), String> {
    let read = |path: &Path| {
        let text =
            fs::read_to_string(path).map_err(|error| format!("{}: {error}", path.display()))?;
        json::parse(&text).map_err(|error| format!("{}: {error}", path.display()))
    };
    let entries = fs::read_dir(&options.out)
        .map_err(|error| format!("{}: {error}", options.out.display()))?;
    let mut names: Vec<_> =
        entries.flatten().map(|it| it.file_name().to_string_lossy().into_owned()).collect();
    names.sort();
    let mut suite = Suite { name: options.site.clone(), ..Suite::default() };
    let mut counts = Counts::default();
    let files = Arc::new(Disk::unconfined());
    let tree =
        tree(&options.site, options.modulepath.clone(), options.hiera_config.clone(), files)?;
    let dialect = if options.puppet8 { Dialect::Puppet8 } else { Dialect::Puppet7 };
    let tree = tree.with_dialect(dialect).with_environment(&options.environment);
    let builder = Builder::default();
    for file in names {
        let name = file.trim_end_matches(".json");
        let recorded = read(&options.out.join(&file))?;
        let host = host(name, &wrapped(read(&options.facts.join(&file))?));
        vectors::check(&mut suite, name, || {
            Comparison::new(
                &compiled(&builder, tree.twin(), &host),
                &recorded,
                Tolerance::Any,
                &mut counts,
            )
            .run()
        });
    }
    suite.note = Some(counts.to_string());
    Ok((suite, counts))
}

pub(super) fn tree(
    directory: &str,
    modulepath: Option<String>,
    global: Option<String>,
    files: Arc<dyn Files>,
) -> Result<Tree, String> {
    let config = strata_files::path::join(directory, "hiera.yaml");
    let mut settings = Settings::default();
    settings.modulepath = modulepath;
    let module_path =
        settings.module_path(Some(Path::new(&config)), &*files).map_err(|it| it.to_string())?;
    Ok(Tree::from_layout(Layout { global, environment: Some(config), module_path }, files))
}

/// Puts bare facts, or `{"values": …}`, into the form of a vector.
fn wrapped(file: Value) -> Value {
    if member(&file, "facts").as_map().is_some() {
        return file;
    }
    let facts = member(&file, "values").as_map().or(file.as_map()).cloned().unwrap_or_default();
    let trusted = facts.get(Key::new("trusted")).cloned().unwrap_or(Value::NULL);
    let others = facts.iter().filter(|it| it.key != Key::new("trusted")).cloned();
    record([("facts", Value::map(Map::new(others.collect()))), ("trusted", trusted)])
}

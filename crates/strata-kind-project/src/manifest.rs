//! Reads a layered manifest for all hosts.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use hashbrown::HashMap;
use strata_codec::yaml::Flavor;
use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_files::Files as _;
use strata_lookup::{Facts, LookupKey};
use strata_manifest::layers::{Inspector, LayerRule};
use strata_manifest::{Configuration, Resolved};
use strata_site::layers::values::located;
use strata_site::layers::{
    Choice, Form, Keys, Layer, LayerId, LayeredFleet, Level, NamedValue, Reading, RootKey, Rules,
    Table, of_hcl,
};
use strata_site::model::hosts::Column;
use strata_site::model::{About, parallel};
use strata_site::test::catalog::TestedCatalog;
use strata_site::{Doubt, HostId};
use strata_value::{Key, Map, Origin, Value};

use crate::catalog::catalog_column;
use crate::catalog::follow::evaluate_name;
use crate::directory::Directory;
use crate::{OpenProject, ProjectReading};

const DATA_FILES: &str = "*.{yaml,yml,json}";

/// One host, before the files have their ids.
struct Resolution {
    /// The path of the host's file at each level. `None` if its facts do not give one.
    paths: Vec<Option<String>>,
    result: Result<Arc<Resolved>, Diagnostics>,
}

/// Numbers the files of the layers.
struct Layers<'l> {
    inspector: &'l Inspector<'l>,
    rules: &'l [LayerRule],
    directory: &'l Directory,
    all: Vec<Layer>,
    /// The id of each file, by its path. `None` if the file does not exist.
    ids: HashMap<String, Option<LayerId>>,
}

/// Describes a layered project.
pub const ABOUT: &About = &About {
    name: "project",
    title: "the project",
    flavor: Flavor::Strict,
    contents: Some("resources"),
    resource_syntax: Some(crate::test::RESOURCE_SYNTAX),
    ..About::WITH_FACTS
};

const RULES: Rules =
    Rules { keys: Keys::Declared, as_data: of_hcl, has_catalogs: true, ..Rules::PLAIN };

pub(crate) struct ManifestForm {
    pub configuration: Configuration,
}

impl Form for ManifestForm {
    fn evaluate_name(&self, name: &NamedValue<'_>) -> Vec<strata_site::State> {
        evaluate_name(name)
    }

    fn doubts(&self, fleet: &LayeredFleet, host: HostId, key: &LookupKey) -> Vec<Doubt> {
        crate::ungathered::doubts(fleet, host, key.root())
    }

    fn catalog_column(&self, fleet: &LayeredFleet) -> Column {
        catalog_column(fleet)
    }

    fn tested_catalog<'f>(
        &self,
        fleet: &'f LayeredFleet,
        host: HostId,
    ) -> Result<Box<dyn TestedCatalog + 'f>, Diagnostics> {
        crate::test::catalog(fleet, host)
    }
}

pub(super) fn read(
    root_module: &str,
    manifest: Option<&str>,
    project_reading: &ProjectReading,
    hosts: &[Facts],
) -> Result<Table, Diagnostics> {
    let reading = &project_reading.site;
    let OpenProject { mut configuration, mut inputs, manifest: file } = OpenProject::read(
        project_reading,
        root_module.as_ref(),
        manifest.map(Path::new),
        None,
        &reading.sources,
    )?;
    configuration.set_secrets(reading.secrets.clone());
    let (directory, own_name) = match manifest {
        Some(path) => path.rsplit_once('/').unwrap_or((".", path)),
        None => (root_module, ""),
    };
    let root_module = Directory::new(root_module, reading);
    let directory = Directory::new(directory, reading);
    if let Some(sops) = &reading.sops {
        inputs = inputs.with_sops(Arc::clone(sops));
    }
    let inspector = Inspector::new(inputs);
    let rules = inspector.layers();

    let fact_paths: Vec<_> = rules.iter().flat_map(|rule| rule.facts.clone()).collect();
    let resolutions =
        parallel::map(hosts, |host| resolve(&inspector, rules.len(), host, &fact_paths));
    let mut layers = Layers {
        inspector: &inspector,
        rules: &rules,
        directory: &directory,
        all: Vec::new(),
        ids: HashMap::new(),
    };
    let choices = resolutions.iter().map(|resolution| layers.choices(&resolution.paths)).collect();
    let mut strays = Vec::new();
    if reading.wants_all_files {
        let has_own_directory = !Path::new(&root_module.identity).starts_with(&directory.identity);
        strays = layers.add_unread(own_name, has_own_directory);
    }

    let (results, result_of) = distinct(&resolutions);
    Ok(Table {
        levels: rules.iter().map(level).collect(),
        layers: layers.all,
        keys: keys(&configuration, &inspector),
        choices,
        results,
        result_of: result_of.into(),
        main_file: file,
        strays: Some(strays),
        ..Table::new(RULES, ManifestForm { configuration })
    })
}

fn resolve(
    inspector: &Inspector<'_>,
    levels: usize,
    host: &Facts,
    fact_paths: &[Vec<Key>],
) -> Resolution {
    match strata_site::layers::facts_along(host, fact_paths).map(Value::map) {
        Ok(facts) => Resolution {
            paths: (0..levels).map(|level| inspector.path(level, &facts)).collect(),
            result: inspector.resolve(&facts).map_err(Into::into),
        },
        Err(errors) => Resolution { paths: vec![None; levels], result: Err(errors) },
    }
}

/// Lists each result once, and returns the position of each host's. Hosts with the same files share one in memory.
fn distinct(resolutions: &[Resolution]) -> (Vec<Result<Map, Diagnostics>>, Vec<u32>) {
    let mut results = Vec::new();
    let mut positions = HashMap::new();
    let mut result_of = Vec::with_capacity(resolutions.len());
    for Resolution { result, .. } in resolutions {
        let mut add = || {
            results.push(
                result.as_ref().map(|resolved| resolved.values.clone()).map_err(Clone::clone),
            );
            results.len() as u32 - 1
        };
        result_of.push(match result {
            Ok(resolved) => *positions.entry(Arc::as_ptr(resolved)).or_insert_with(add),
            Err(_) => add(),
        });
    }
    (results, result_of)
}

fn level(rule: &LayerRule) -> Level {
    let variable =
        |names: &Vec<Key>| names.iter().fold("facts".to_owned(), |all, it| format!("{all}.{it}"));
    Level {
        origin: rule.origin,
        variables: rule.facts.iter().map(variable).collect(),
        removals: rule.removals.clone(),
        ..Level::named(&rule.template)
    }
}

fn keys(configuration: &Configuration, inspector: &Inspector<'_>) -> Vec<RootKey> {
    let mut keys = Vec::new();
    for variable in &*configuration.variables() {
        let declaration = Origin::at(variable.span.start);
        keys.push(RootKey {
            declaration,
            deep_merge: inspector.deep_merge(variable.name),
            is_secret: variable.sensitive,
            default: variable
                .default
                .as_ref()
                .map(|default| located(&default.written, declaration)),
            ..RootKey::new(variable.name)
        });
    }
    keys
}

impl Layers<'_> {
    fn choices(&mut self, paths: &[Option<String>]) -> Vec<Choice> {
        let mut choices = Vec::with_capacity(paths.len());
        for (level, path) in paths.iter().enumerate() {
            choices.push(match path {
                Some(path) => match self.id(level, path) {
                    Some(id) => Choice::Read(id),
                    None => Choice::Missing(self.directory.display(path)),
                },
                None => Choice::Undefined,
            });
        }
        choices
    }

    fn id(&mut self, level: usize, path: &str) -> Option<LayerId> {
        if let Some(known) = self.ids.get(path) {
            return *known;
        }
        let layer = self.read(level, path);
        let id = layer.is_some().then_some(self.all.len());
        self.all.extend(layer);
        self.ids.insert(path.to_owned(), id);
        id
    }

    fn read(&self, level: usize, path: &str) -> Option<Layer> {
        let (source, values, errors) = match self.inspector.file(level, path)? {
            Ok(file) => (file.source, file.values, Diagnostics::new()),
            Err(failure) => (None, Map::default(), failure.into()),
        };
        Some(Layer {
            values,
            errors,
            is_secret: self.rules[level].is_encrypted || self.directory.is_secret(path),
            ..Layer::of_file(&self.directory.display(path), source, level)
        })
    }

    /// Adds the files that a level names for other facts, and returns the data files that none can name.
    ///
    /// Beside the configuration, a data file may be for anything. So there, only the directories of the levels count.
    fn add_unread(&mut self, manifest: &str, has_own_directory: bool) -> Vec<String> {
        // Ignore errors here, because a directory that cannot be listed already fails the hosts that read it.
        let glob = |pattern: &str| self.directory.glob(pattern).unwrap_or_default();
        let mut others = BTreeSet::new();
        if has_own_directory {
            others.extend(glob(&format!("**/{DATA_FILES}")));
        }
        // `a.sops.yaml` also fits `${facts.name}.yaml`, so the longer pattern goes first.
        let mut rules: Vec<_> = self.rules.iter().enumerate().collect();
        rules.sort_by_key(|(_, rule)| std::cmp::Reverse(rule.glob.len()));
        let mut named = Vec::new();
        for (level, rule) in rules {
            named.extend(glob(&rule.glob).into_iter().map(|path| (level, path)));
            if let Some((directory, _)) = rule.glob.rsplit_once('/').filter(|_| !has_own_directory)
            {
                others.extend(glob(&format!("{directory}/{DATA_FILES}")));
            }
        }
        for (level, path) in named.iter().filter(|(_, path)| path != manifest) {
            self.id(*level, path);
        }
        others.retain(|path| path != manifest && !self.ids.contains_key(path));
        others.iter().map(|path| self.directory.display(path)).collect()
    }
}

/// Reads a file that must exist, such as the manifest or the document.
pub(crate) fn main_text(path: &str, reading: &Reading) -> Result<Arc<str>, Diagnostics> {
    let cannot_read = |why: &str| Diagnostic::error("io", format!("cannot read `{path}`: {why}"));
    let contents = match reading.files.read(path, strata_manifest::limits::MAX_READ) {
        Ok(Some(contents)) => contents,
        Ok(None) => {
            return Err(cannot_read("it does not exist").hint("correct the site file").into());
        }
        Err(error) => {
            return Err(Diagnostic { hint: error.hint, ..cannot_read(&error.message) }.into());
        }
    };
    Ok(strata_codec::decode(path, contents.into_vec())?)
}

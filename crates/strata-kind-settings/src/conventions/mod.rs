//! The frameworks that read and merge their files by rules of their own.
//!
//! Spring and ASP.NET both flatten each file into *properties*, such as `db.hosts[0] = a`, and compare the names
//! loosely. So does this module: a file is a list of [`Section`]s with properties, and `tree` merges those into the
//! maps that the rest of Strata expects. [`LayerBuilder`] makes a layer of each section.
//!
//! The other frameworks merge maps, so [`file_layers`](crate::file_layers) makes a layer of each of their files.

pub(crate) mod helm;
pub(crate) mod json_dialects;
mod lookup;
pub(crate) mod rails;
mod spellings;
mod spring;
mod tree;

use std::collections::BTreeMap;
use std::rc::Rc;
use std::sync::Arc;

use strata_codec::Limits;
use strata_codec::span;
use strata_diagnostics::{Code, Diagnostic, Diagnostics, SourceFile, SourceMap, one_line};
use strata_files::{DecryptSops, Files};
use strata_lookup::Facts;
use strata_site::layers::{Layer, LayerId, Reading};
use strata_value::{Key, Map, Value};

use crate::parsed::ParsedFiles;
use crate::{file, files_of_environment};
pub(crate) use lookup::{LooseKeys, convention_of, convention_of_layer, names_in};
pub(crate) use spring::{Placeholder, spring_environments};
use tree::{FirstSpellings, Property};

/// The fact of an environment that names its convention.
const FACT: &str = "convention";

/// The code of an error for valid files with which a framework does not start.
const REFUSED: Code = "settings-refused";

/// A framework whose rules say which files an environment has, and how they merge.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Convention {
    /// Spring Boot's `application-PROFILE.yml` and `.properties`.
    Spring,
    /// ASP.NET's `appsettings.NAME.json`.
    AspNet,
    /// The directory `config` of node-config.
    NodeConfig,
    /// Helm's `values` files. No site file names it, because the files of an environment show it.
    Helm,
    /// The `settings.yml` of Rails. No site file names it either.
    Rails,
}

impl Convention {
    pub(crate) fn named(name: &str) -> Option<Self> {
        [Self::Spring, Self::AspNet, Self::NodeConfig].into_iter().find(|one| one.name() == name)
    }

    /// Returns its name in the site file.
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Spring => "spring",
            Self::AspNet => "aspnet",
            Self::NodeConfig => "node-config",
            Self::Helm => "helm",
            Self::Rails => "rails",
        }
    }

    /// Returns its name in a message.
    pub(crate) const fn title(self) -> &'static str {
        match self {
            Self::Spring => "Spring",
            Self::AspNet => "ASP.NET",
            Self::NodeConfig => "node-config",
            Self::Helm => "Helm",
            Self::Rails => "Rails",
        }
    }

    /// Whether it flattens its files into properties.
    pub(crate) const fn has_properties(self) -> bool {
        matches!(self, Self::Spring | Self::AspNet)
    }

    /// Returns the convention by which an environment merges its files.
    pub(crate) fn of_host(host: &Facts) -> Option<Self> {
        let named = host.values.get(Key::new(FACT)).and_then(Value::as_str).and_then(Self::named);
        if named.is_some() {
            return named;
        }
        let files = files_of_environment(host);
        if files.iter().any(|file| helm::is_values_file(file)) {
            Some(Self::Helm)
        } else if files.first().is_some_and(|file| rails::is_base_file(file)) {
            Some(Self::Rails)
        } else {
            None
        }
    }

    /// Makes an environment merge its files by this convention.
    pub(crate) fn apply_to(self, host: &mut Facts) {
        let fact = Map::from_iter([(Key::new(FACT), Value::string(self.name()))]);
        host.values = strata_settings::shared::overlay(&host.values, &fact);
    }

    /// Returns the form of a name in which all its spellings are equal. For Spring, `pool-size` and `poolSize` give `poolsize`.
    fn uniform(self, name: &str) -> String {
        match self {
            Self::Spring if name.starts_with('[') => name.to_owned(),
            Self::Spring => name.replace(['-', '_'], "").to_lowercase(),
            _ => name.to_lowercase(),
        }
    }
}

/// A file, or one document of a file of Spring.
#[derive(Default)]
struct Section {
    /// `None` if the file is broken.
    source: Option<Arc<SourceFile>>,
    properties: Vec<Property>,
    condition: spring::Condition,
    errors: Diagnostics,
    warnings: Diagnostics,
}

/// A section, with its file and its position in that file.
#[derive(Clone)]
pub(crate) struct PlacedSection {
    file: String,
    position: usize,
    section: Rc<Section>,
}

pub(crate) type SectionsByFile = BTreeMap<String, Vec<PlacedSection>>;

/// The parts of a [`Reading`] that a file needs.
#[derive(Clone, Copy)]
struct FileReader<'r> {
    files: &'r dyn Files,
    sources: &'r SourceMap,
    sops: Option<&'r dyn DecryptSops>,
}

/// The sections of the files of one convention. It reads each file once.
struct SectionCache<'r> {
    reader: FileReader<'r>,
    convention: Convention,
    files: &'r mut SectionsByFile,
    /// For each file that Spring imports and the resources lack, whether the class path may still have it.
    supplied_imports: BTreeMap<String, bool>,
}

impl<'r> SectionCache<'r> {
    fn new(reader: FileReader<'r>, convention: Convention, files: &'r mut SectionsByFile) -> Self {
        Self { reader, convention, files, supplied_imports: BTreeMap::new() }
    }

    fn sections(&mut self, path: &str) -> Vec<PlacedSection> {
        if let Some(known) = self.files.get(path) {
            return known.clone();
        }
        let read = match self.convention {
            Convention::Spring => spring::read(path, self.reader),
            _ => read_appsettings(path, self.reader),
        };
        let read = read.and_then(check_depth);
        let sections = read.unwrap_or_else(|errors| vec![Section { errors, ..Section::default() }]);
        let mut placed = Vec::new();
        for (position, section) in sections.into_iter().enumerate() {
            placed.push(PlacedSection { file: path.to_owned(), position, section: section.into() });
        }
        self.files.insert(path.to_owned(), placed.clone());
        placed
    }
}

fn read_appsettings(path: &str, reader: FileReader<'_>) -> Result<Vec<Section>, Diagnostics> {
    let convention = Some(Convention::AspNet);
    let source = reader.sources.add(path, file::text(path, reader.files, convention)?);
    let (values, warnings) = file::read(&source, convention, reader.sops)?;
    let properties = tree::flatten(&values, Convention::AspNet);
    check_repeats(&properties)?;
    Ok(vec![Section { source: Some(source), properties, warnings, ..Section::default() }])
}

/// ASP.NET joins the sections that a file writes twice, but refuses a second value for a key.
fn check_repeats(properties: &[Property]) -> Result<(), Diagnostics> {
    let mut first_values = BTreeMap::new();
    for property in properties {
        let names: Vec<_> = property.path.iter().map(|part| part.name.as_str()).collect();
        let name = names.join(":");
        let at = span(property.value.origin());
        let is_scalar = property.value.as_map().is_none() && property.value.as_seq().is_none();
        if let Some(first) = first_values.insert(Convention::AspNet.uniform(&name), at)
            && is_scalar
        {
            let message = format!("ASP.NET refuses the duplicate key `{}`", one_line(&name));
            let error = Diagnostic::error(REFUSED, message).at(at, "defined again here");
            return Err(error.label(first, "first defined here").hint("remove one of them").into());
        }
    }
    Ok(())
}

/// Fails if a key such as `a.b.c` has too many parts. The readers limit only the nesting of maps.
fn check_depth(sections: Vec<Section>) -> Result<Vec<Section>, Diagnostics> {
    for property in sections.iter().flat_map(|section| &section.properties) {
        if let Some(part) = property.path.get(Limits::DEPTH as usize) {
            let message = format!("a key has more than {} parts", Limits::DEPTH);
            let error = Diagnostic::error("limit-depth", message).at(span(part.origin), "");
            return Err(error.hint("flatten the data").into());
        }
    }
    Ok(sections)
}

/// The layers and values of one environment.
pub(super) struct Merged {
    /// Lowest first.
    pub chain: Vec<LayerId>,
    pub values: Result<Map, Diagnostics>,
    pub placeholders: Vec<Placeholder>,
}

/// Makes the layers of Spring and ASP.NET, and merges their environments.
pub(super) struct LayerBuilder<'r> {
    spring: SectionCache<'r>,
    aspnet: SectionCache<'r>,
    spellings: FirstSpellings,
    /// The layer of each section, by its file and position.
    ids: BTreeMap<(String, usize), LayerId>,
}

impl<'r> LayerBuilder<'r> {
    pub(super) fn new(reading: &'r Reading, parsed: &'r mut ParsedFiles) -> Self {
        let sops = reading.sops.as_deref();
        let reader = FileReader { files: &*reading.files, sources: &reading.sources, sops };
        Self {
            spring: SectionCache::new(reader, Convention::Spring, &mut parsed.spring),
            aspnet: SectionCache::new(reader, Convention::AspNet, &mut parsed.aspnet),
            spellings: FirstSpellings::default(),
            ids: BTreeMap::new(),
        }
    }

    /// Merges one environment. It appends the sections that are new to `layers`, and their warnings to `warnings`.
    pub(super) fn add(
        &mut self,
        host: &Facts,
        convention: Convention,
        layers: &mut Vec<Layer>,
        warnings: &mut Vec<Diagnostics>,
    ) -> Merged {
        let files = files_of_environment(host);
        let (sections, mut errors) = if convention == Convention::Spring {
            let name = host.environment.as_deref().unwrap_or_default();
            spring::sections_of(name, &files, &mut self.spring)
        } else {
            (files.iter().flat_map(|file| self.aspnet.sections(file)).collect(), Diagnostics::new())
        };

        let mut chain = Vec::new();
        for (level, placed) in sections.iter().enumerate() {
            let identity = (placed.file.clone(), placed.position);
            let id = *self.ids.entry(identity).or_insert(layers.len());
            if id == layers.len() {
                layers.push(self.layer(placed, convention, level));
                warnings.push(placed.section.warnings.clone());
            }
            chain.push(id);
            errors.extend(placed.section.errors.clone());
        }
        if !errors.is_empty() {
            return Merged { chain, values: Err(errors), placeholders: Vec::new() };
        }
        // Unify only the root keys. The program may read a deeper key as that of a map, where its spelling matters.
        let mut all = Vec::new();
        for placed in &sections {
            all.push(self.spellings.unify(&placed.section.properties, convention, 1));
        }
        let written = tree::merge(&all, convention);
        if convention != Convention::Spring {
            return Merged { chain, values: Ok(written), placeholders: Vec::new() };
        }
        let mut resolver = spring::Resolver::new(&sections, self.spring.reader.files);
        let values = resolver.fill_all(&written);
        resolver.placeholders.sort_by_key(|placeholder| placeholder.asked_at.address());
        Merged { chain, values, placeholders: resolver.placeholders }
    }

    fn layer(&mut self, placed: &PlacedSection, convention: Convention, level: usize) -> Layer {
        let PlacedSection { file, section, .. } = placed;
        let properties = self.spellings.unify(&section.properties, convention, usize::MAX);
        Layer {
            name: section.condition.label(file),
            values: tree::merge(&[properties], convention),
            errors: section.errors.clone(),
            is_secret: self.spring.reader.files.is_secret(file),
            is_whole_file: false,
            ..Layer::of_file(file, section.source.clone(), level)
        }
    }
}

//! Loads the resources of a Choria CCM manifest.
//!
//! `strata-ccm` renders the properties, and the types' readers validate them. Child manifests and
//! scaffolds expand into the same flat list.

mod child;
mod gate;
mod late;
mod load;
mod order;
mod scaffold;
mod scope;
mod single;

use std::path::{Path, PathBuf};

use strata_ccm::Manifest;
use strata_ccm::environment::World;
use strata_ccm::manifest::{DataKeys, Inputs};
use strata_diagnostics::{Diagnostics, SourceFile, SourceMap};
use strata_guess::Rarity;
use strata_value::Value;

use crate::host::Files;
use crate::secret::HIDDEN;
use crate::source::resource::not_admitted;
use crate::{Mode, Options, Resources};

use load::{Inherited, Loader};
use scope::{Machine, Scope};

/// Provides services, and the files that come with a manifest.
///
/// All paths are relative to the manifest's directory. Absolute ones are read from the host.
pub trait ManifestFiles: World {
    /// Returns the names in a directory, each with whether it is a directory itself.
    fn list(&self, directory: &Path) -> Result<Vec<(PathBuf, bool)>, String>;
}

/// Everything that a manifest needs besides its text.
#[derive(Clone, Copy)]
pub struct ManifestSource<'a> {
    /// Whether resources of unknown types count as met.
    pub skip_unknown: bool,
    /// Whether the caller publishes [registrations](crate::Event::registrations). Otherwise they get a warning.
    pub registers: bool,
    /// Whether warnings are errors.
    pub is_strict: bool,
    inputs: Inputs<'a>,
    files: &'a dyn ManifestFiles,
}

/// A validated manifest.
pub struct LoadedManifest<'a> {
    /// Its resources, including those of child manifests.
    pub resources: Resources<'a>,
    /// The text to show before the run. May be empty.
    pub pre_message: String,
    /// The text to show afterwards. May be empty.
    pub post_message: String,
}

impl<'a> ManifestSource<'a> {
    /// `files` takes the place of the world in `inputs`.
    pub fn new(inputs: Inputs<'a>, files: &'a dyn ManifestFiles) -> Self {
        Self {
            skip_unknown: false,
            registers: false,
            is_strict: false,
            inputs: inputs.checked(),
            files,
        }
    }

    /// Validates a manifest for a run with these options.
    pub fn load(
        self,
        file: &SourceFile,
        options: &Options,
        warnings: &mut Diagnostics,
    ) -> Result<LoadedManifest<'a>, Diagnostics> {
        let mut loader = Loader::default();
        let files = Files::new(options.root.clone().unwrap_or_else(|| "/".into()));
        let messages = self
            .load_into(&mut loader, file, options, Machine::Present(files))
            .map_err(|errors| loader.errors.extend(errors));
        if self.is_strict {
            loader.warnings.deny_warnings();
            loader.errors.extend(std::mem::take(&mut loader.warnings));
        }
        warnings.extend(hide_credentials(loader.warnings, self.inputs.sources()));
        match messages {
            Ok([pre_message, post_message]) if loader.errors.is_empty() => {
                Ok(LoadedManifest { resources: loader.resources, pre_message, post_message })
            }
            _ => Err(hide_credentials(loader.errors, self.inputs.sources())),
        }
    }

    /// Returns the errors that a run has on every host with these facts. It looks at no host.
    ///
    /// The files get the absolute paths too. `has_guessed` says whether they have lacked an answer since
    /// its last call. The property, the condition or the manifest that asked for it is not checked.
    pub fn check(self, file: &SourceFile, has_guessed: &'a dyn Fn() -> bool) -> Diagnostics {
        let mut loader = Loader::default();
        let machine = Machine::Absent { has_guessed };
        if let Err(errors) = self.load_into(&mut loader, file, &Options::new(Mode::Plan), machine) {
            loader.errors.extend(errors);
        }
        loader.errors.extend(not_admitted(&loader.resources.list));
        hide_credentials(loader.errors, self.inputs.sources())
    }

    fn load_into(
        self,
        loader: &mut Loader<'a>,
        file: &SourceFile,
        options: &Options,
        machine: Machine<'a>,
    ) -> Result<[String; 2], Diagnostics> {
        let scope = Scope {
            source: self,
            machine,
            directory: PathBuf::new(),
            data: Value::NULL,
            keys: DataKeys::default(),
            is_image: options.root.is_some(),
            is_left_out: false,
        };
        let declared =
            Manifest::declare(file, &self.inputs.in_world(&scope.now()), &mut loader.warnings);
        if scope.has_guessed() {
            return Ok(Default::default());
        }
        let declared = declared?;
        for leaf in options.secrets.iter().flat_map(|judge| judge.leaves_in("", &declared.data)) {
            if let Some(text) = leaf.as_str().filter(|text| Rarity::of(text) > Rarity::Common) {
                loader.resources.secrets.add(text);
            }
        }
        let messages = [&declared.pre_message, &declared.post_message]
            .map(|text| text.as_str().unwrap_or(HIDDEN).to_owned());
        let mode = if options.mode == Mode::Monitor { Mode::Monitor } else { Mode::Apply };
        loader.manifest(
            declared,
            scope,
            &Inherited { requires: Vec::new(), gates: Vec::new(), mode, depth: 0 },
        );
        order::check(loader);
        Ok(messages)
    }
}

/// Excerpts of YAML mask values but show expressions, and a password can look like one.
fn hide_credentials(diagnostics: Diagnostics, sources: &SourceMap) -> Diagnostics {
    let has_credentials = |text: &str| text.contains("password") || text.contains("headers");
    let mut hidden = Diagnostics::new();
    for mut diagnostic in diagnostics {
        let labels = diagnostic.primary.iter().chain(&diagnostic.labels);
        let mut locations = labels.filter_map(|label| sources.locate(label.span.start));
        diagnostic.hide_source |= diagnostic.path.as_deref().is_some_and(has_credentials)
            || locations.any(|at| at.file.line(at.line).is_some_and(has_credentials));
        hidden.push(diagnostic);
    }
    hidden
}

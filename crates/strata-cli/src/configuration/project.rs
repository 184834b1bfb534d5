//! A project: a configuration and the inputs of its variables.

use std::io;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use strata_apply::Warnings;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_files::path::PathExt as _;
use strata_files::{Contents, Entries, FileError, Files};
use strata_manifest::{Catalog, Cause, Configuration, Draft, Explanation, Failure, Inputs, limits};
use strata_secrets::sops::Sops;
use strata_sources::{ConfigurationFiles, DecryptSops, ManifestFiles};
use strata_value::{Map, Value};

use super::ProjectArgs;
use super::assets::Assets;
use super::read;

/// A project, read once for all hosts.
pub(crate) struct Project<'s> {
    configuration: Configuration,
    inputs: Inputs<'s>,
    interrupt: &'static AtomicBool,
    warnings: Warnings,
    is_strict: bool,
    assets: Assets,
}

impl<'s> Project<'s> {
    /// Layers are read later, when a host needs them.
    pub(crate) fn load(
        args: &ProjectArgs,
        servers: strata_sources::Options,
        sources: &'s Arc<SourceMap>,
        interrupt: &'static AtomicBool,
    ) -> Result<Self, Failure> {
        let files = ConfigurationFiles::open(&args.directory)
            .map_err(|error| cannot_open(&args.directory, &error))?;
        let files = RecordedFiles { files, sources: Arc::clone(sources) };
        let configuration = Configuration::new(sources, Arc::new(files))?;
        let read = |path: &Path| read::text(path, limits::MAX_READ);
        let manifest = args
            .data_hierarchy
            .as_deref()
            .map(|path| read(path).map(|text| sources.add(path.slashed().into_owned(), text)));
        // A vars file may contain secrets, so messages never quote it.
        let vars_file = args.vars_file.as_deref().map(|path| {
            read(path).map(|text| sources.add_private(path.slashed().into_owned(), text))
        });
        let (manifest, vars_file) = (manifest.transpose()?, vars_file.transpose()?);
        let directory =
            args.data_hierarchy.as_deref().and_then(Path::parent).unwrap_or(Path::new(""));
        let layers = ManifestFiles::open(directory, sops(interrupt))
            .map(Arc::new)
            .map_err(|error| cannot_open(directory, &error))?;
        let inputs = Inputs::new(
            sources,
            manifest.as_deref(),
            vars_file.as_deref(),
            configuration.variables(),
            layers.clone(),
        )?
        .with_sops(layers);
        Ok(Self {
            configuration,
            inputs,
            interrupt,
            warnings: Warnings::default(),
            is_strict: args.strict,
            assets: Assets::new(servers),
        })
    }

    /// `host` tells the hosts of a fleet apart in [`Project::warnings`].
    pub(crate) fn validate(&self, host: &str, facts: &Value) -> Result<Draft, Failure> {
        self.evaluate(host, facts, &self.inputs.resolve(facts)?.values)
    }

    /// Validates a host, and only then fetches its assets.
    pub(crate) fn compile(&self, host: &str, facts: &Value) -> Result<Catalog, Failure> {
        self.validate(host, facts)?.finish(|asset| self.assets.get(asset))
    }

    /// Like [`Project::compile`], but a catalog that its host would refuse is an error.
    #[cfg(unix)]
    pub(crate) fn compile_to_apply(&self, host: &str, facts: &Value) -> Result<Catalog, Failure> {
        let resolved = self.inputs.resolve(facts)?;
        let draft = self.configuration.draft(facts, &resolved.values, self.interrupt)?;
        if let Err(refusal) = strata_apply::Resources::of_catalog(draft.catalog(), false) {
            // These have locations.
            let errors = Warnings::as_errors(draft.catalog(), &self.configuration);
            return Err(Failure::of_configuration(if errors.is_empty() {
                refusal
            } else {
                errors
            }));
        }
        self.checked(host, draft)?.finish(|asset| self.assets.get(asset))
    }

    /// Like [`Project::validate`], with an explanation if the inputs resolve.
    pub(crate) fn explain(
        &self,
        facts: &Value,
        skipped: bool,
    ) -> (Option<Explanation>, Result<Draft, Failure>) {
        match self.inputs.explain(facts, skipped) {
            Ok((resolved, explanation)) => {
                (Some(explanation), self.evaluate("", facts, &resolved.values))
            }
            Err(failure) => (None, Err(failure)),
        }
    }

    pub(crate) fn is_interrupted(&self) -> bool {
        self.interrupt.load(std::sync::atomic::Ordering::Relaxed)
    }

    /// Returns the warnings of the hosts compiled so far.
    pub(crate) fn warnings(&self) -> Diagnostics {
        self.warnings.list()
    }

    fn evaluate(&self, host: &str, facts: &Value, values: &Map) -> Result<Draft, Failure> {
        self.checked(host, self.configuration.draft(facts, values, self.interrupt)?)
    }

    fn checked(&self, host: &str, draft: Draft) -> Result<Draft, Failure> {
        if !self.is_strict {
            self.warnings.check(host, draft.catalog(), &self.configuration);
            return Ok(draft);
        }
        let errors = Warnings::as_errors(draft.catalog(), &self.configuration);
        if errors.is_empty() { Ok(draft) } else { Err(Failure::of_configuration(errors)) }
    }
}

/// Records the files that expressions read, so that `--verbose` can list them.
struct RecordedFiles {
    files: ConfigurationFiles,
    sources: Arc<SourceMap>,
}

impl Files for RecordedFiles {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        let contents = self.files.read(path, limit)?;
        if contents.is_some() {
            self.sources.add_name(self.display(path));
        }
        Ok(contents)
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        self.files.list(directory, entries)
    }

    fn display(&self, path: &str) -> String {
        self.files.display(path)
    }
}

fn cannot_open(directory: &Path, error: &io::Error) -> Failure {
    let message = format!("cannot open the directory `{}`: {error}", directory.slashed());
    let code = match error.kind() {
        io::ErrorKind::NotFound => "config-directory-missing",
        _ => "io",
    };
    let hint = match (error.kind(), directory.parent()) {
        (io::ErrorKind::NotADirectory, Some(above)) => {
            let above = if above.as_os_str().is_empty() { Path::new(".") } else { above };
            format!("pass the file's directory instead: `{}`", above.slashed())
        }
        _ => "check the path and its permissions".to_owned(),
    };
    let error = Diagnostic::error(code, message).hint(hint);
    Failure { diagnostics: vec![error], cause: Cause::Operation }
}

/// Decrypts layers with `sops`, and stops it on an interrupt.
pub(crate) fn sops(interrupt: &'static AtomicBool) -> DecryptSops {
    let sops = Sops::default();
    Box::new(move |cipher, json, limit| Ok(sops.decrypt(cipher, json, limit, interrupt)?))
}

//! `strata render`: renders a template or a CCM manifest.

mod context;
pub(super) mod environ;
mod registrations;
#[cfg(unix)]
mod rehearsal;
mod template;
mod world;

use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_ccm::document::{Document, FactNames, put_over, refuse_ciphertext};
use strata_ccm::environment::Environment;
use strata_ccm::manifest::Manifest;
use strata_diagnostics::{Diagnostics, SourceFile, SourceMap};
use strata_merge::NoLog;
use strata_repository::Settings;
use strata_value::{Marks, Value};

use super::now;
use crate::input;
use crate::output::{self, Format, as_data};
use crate::remote;
use crate::report::{Failure, Report, Status};
use context::Context;
#[cfg(unix)]
pub(super) use context::HostOptions;
pub(super) use context::{ContextArgs, Purpose};
use template::Engine;
pub(super) use world::Outside;

/// Render a template or a Choria CCM manifest
///
/// A manifest is a YAML or JSON file with a `ccm` section. Strata prints its data and resources as
/// YAML, leaving fields that are rendered at apply time as written.
///
/// Any other file is a template. Templates see `Facts`, `Data` and `Environ`; HCL templates see
/// `facts`, `data` and `environ`.
#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// The manifest or template; `-` is standard input. A manifest and its files can also be a
    /// `.tar.gz` at `http(s)://…` or, in NATS, at `obj://BUCKET/NAME`
    #[arg(value_name = "FILE|-")]
    file: PathBuf,
    /// The template language [default: jet for `*.jet`, hcl for `*.hcl` and `*.tmpl`, otherwise
    /// expr]
    #[arg(long, value_enum)]
    engine: Option<Engine>,
    /// Decrypt the sops files among those of `--data-file`, and print a template that has secrets
    #[arg(long)]
    reveal: bool,
    #[command(flatten)]
    context: ContextArgs,
}

pub(crate) fn run(args: &Args, report: &Report) -> Result<Status, Failure> {
    let sources = SourceMap::default();
    let mut warnings = Diagnostics::new();
    let mut outside = args.context.outside(&args.file, args.context.servers.fetcher());
    let main = outside.main(&args.file, &sources);
    let rendering = main.and_then(|main| args.render(main, &sources, &outside, &mut warnings));
    let has_failed = outside.has_failed();
    warnings.extend(outside.warnings());
    report.show(&warnings, &sources);
    report.list_read(&sources);
    let rendering = rendering.map_err(|errors| {
        report.show(&errors, &sources);
        // A failed read inside a template has a template error code, but is operational.
        let operational = ["io", "sops-decrypt", remote::FETCH];
        if has_failed { Status::Operational } else { Status::of_errors(&errors, &operational) }
    })?;
    match rendering {
        Rendering::Manifest(value) => output::print(&value, Format::Yaml, report.global)?,
        Rendering::Text(text) => output::write(&text)?,
    }
    Ok(Status::Success)
}

enum Rendering {
    Manifest(Value),
    Text(String),
}

impl Args {
    pub(crate) fn in_site(mut self, site: &Settings) -> Result<Self, Diagnostics> {
        self.context.reveal = self.reveal;
        self.context.find_in(site)?;
        Ok(self)
    }

    /// Returns the file whose site has the hosts. Sites can share a template, so for that it is the document with its data.
    pub(crate) fn file_in_site(&self) -> PathBuf {
        match &self.context.hiera {
            Some(document) if self.engine.is_some() || !has_data_extension(&self.file) => {
                document.into()
            }
            _ => self.file.clone(),
        }
    }

    fn render(
        &self,
        (file, path): (Arc<SourceFile>, PathBuf),
        sources: &SourceMap,
        outside: &Outside,
        warnings: &mut Diagnostics,
    ) -> Result<Rendering, Diagnostics> {
        if self.engine.is_none() {
            template::refuse_puppet(&path)?;
        }
        let manifest = self.manifest(&file, &path)?;
        let mut context = self.context.load(Purpose::Render, sources, outside, warnings)?;
        if let Some(manifest) = manifest {
            manifest.document().refuse_slips(warnings)?;
            let rendered = manifest.render_with_warnings(&context.inputs(sources), warnings)?;
            #[cfg(unix)]
            rehearsal::check(&file, context.inputs(sources), outside)?;
            return Ok(Rendering::Manifest(as_data(
                &rendered.to_value(),
                Marks::NONE,
                Format::Yaml,
            )?));
        }
        if let Some(document) = context.document.take() {
            context.data = Some(context.data_over(&document)?);
        }
        if let Some(data) = &context.data {
            refuse_ciphertext(data)?;
        }
        let engine = self.engine.unwrap_or_else(|| {
            let engine = Engine::of_path(&path);
            warnings.extend(engine.mismatch_warning(&file));
            engine
        });
        let revealed = if self.reveal { Marks::SENSITIVE } else { Marks::NONE };
        let value = as_data(&engine.render(&file, &context)?, revealed, Format::Raw)?;
        Ok(Rendering::Text(value.as_str().unwrap_or_default().to_owned()))
    }

    /// Recognizes a manifest by its extension or, on standard input, by its content.
    fn manifest(
        &self,
        file: &Arc<SourceFile>,
        path: &Path,
    ) -> Result<Option<Manifest>, Diagnostics> {
        if self.engine.is_some() {
            return Ok(None);
        }
        let is_manifest = if path == Path::new("-") {
            Document::read(file, Document::DATA_KEY)
                .is_ok_and(|document| Manifest::is_manifest(&document))
        } else {
            has_data_extension(path)
        };
        if is_manifest { Manifest::read(file).map(Some) } else { Ok(None) }
    }
}

impl Context<'_> {
    /// Resolves the document, merges `--data-file` over it and checks its rules.
    fn data_over(&self, document: &Document) -> Result<Value, Diagnostics> {
        let built_in = strata_facts::built_in_names();
        document.refuse_misspelled_levels(FactNames { present: &self.facts, built_in })?;
        let environment = at_this_time(Environment::of_facts(self.facts.clone()));
        let errors = document.ungathered_levels(&environment, &self.ungathered);
        if !errors.is_empty() {
            return Err(errors);
        }
        let mut data = document.resolve(&environment.tracking_missing())?;
        if let Some(over) = &self.data {
            data = put_over(&data, over, &mut NoLog)?;
        }
        let broken = document.rules().check(&data);
        if broken.is_empty() { Ok(data) } else { Err(broken) }
    }
}

fn has_data_extension(path: &Path) -> bool {
    matches!(input::extension(path).as_deref(), Some("yaml" | "yml" | "json"))
}

pub(super) fn at_this_time(environment: Environment<'_>) -> Environment<'_> {
    match now() {
        Some(now) => environment.at_time(now),
        None => environment,
    }
}

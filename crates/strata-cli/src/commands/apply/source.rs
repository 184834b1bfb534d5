//! Reads the project, bundle or manifest to apply.

use std::io::{self, Write as _};
use std::sync::Arc;

use strata_apply::{ManifestSource, Options, Owner, Resources};
use strata_ccm::{Document, Manifest};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap};
use strata_kind_project::compile::refuse_prune_of_manifest;
use strata_manifest::bundle::Bundle;
use strata_repository::Settings;
use strata_rollout::Record;
use strata_sources::Fetcher;

use super::SourceArgs;
use crate::commands::render::{Outside, Purpose};
use crate::global::MessageFormat;
use crate::input::{self, Notation};
use crate::report::{Failure, Report, Status, usage};
use crate::{compiling, remote, site_file};

/// A bundle is a tar archive, which starts with the name of its first member.
const BUNDLE_START: &[u8] = b"catalog.json\0";

enum Source {
    /// With its digest.
    Bundle(Box<Resources<'static>>, String),
    Manifest(Arc<SourceFile>),
}

impl SourceArgs {
    /// Validates the source and calls `run` with its resources and its digest.
    pub(super) fn load(
        mut self,
        mut options: Options,
        site: &Settings,
        report: &Report,
        run: impl FnOnce(Resources<'_>, String, &Options, &SourceMap) -> Result<Status, Failure>,
    ) -> Result<Status, Failure> {
        options.fetch = self.context.servers.options();
        if self.is_project() {
            let sources = Arc::default();
            let compiled = self.compile(&options, site, &sources, report);
            report.list_read(&sources);
            let (bundle, facts) =
                compiled.map_err(|failure| compiling::show(failure, report, &sources))?;
            let mut resources = self.resources_of(&bundle, &options)?;
            if let Some(owner) = &mut resources.owner {
                owner.facts = facts;
            }
            return run(resources, bundle.digest().to_string(), &options, &sources);
        }
        // Not `servers.fetcher()`, which would let a signal end the run in the middle of a resource.
        let mut outside = self.context.outside(&self.file, Fetcher::new(options.fetch.clone()));
        let (sources, mut warnings) = (SourceMap::default(), Diagnostics::new());
        let refuse = |errors: &Diagnostics| {
            report.show(errors, &sources);
            Status::of_errors(errors, &["io", remote::FETCH])
        };
        let source = self.read(&mut outside, &options, &sources);
        let file = match source.map_err(|errors| refuse(&errors))? {
            Source::Bundle(resources, digest) => {
                return run(*resources, digest, &options, &sources);
            }
            Source::Manifest(file) => file,
        };
        // The run needs nothing from the site file, so `lint` reports a broken one.
        if let Ok(own_site) = site_file::for_path(&self.file, &SourceMap::default()) {
            refuse_prune_of_manifest(&own_site)?;
        }
        self.context.facts.use_image_of(&options);
        self.context.find_in(site)?;
        let context = self.context.load(Purpose::Run, &sources, &outside, &mut warnings);
        let loaded = context.as_ref().map_err(Clone::clone).and_then(|context| {
            let mut source = ManifestSource::new(context.inputs(&sources), &outside);
            source.skip_unknown = self.skip_unknown;
            source.is_strict = report.global.strict;
            source
                .load(&file, &options, &mut warnings)
                .map_err(|errors| self.wrong_kind(&file).unwrap_or(errors))
        });
        warnings.extend(outside.warnings());
        report.show(&warnings, &sources);
        report.list_read(&sources);
        let mut manifest = match loaded.map_err(|errors| refuse(&errors)) {
            Ok(_) if warnings.has_errors() => return Ok(Status::Invalid),
            Ok(manifest) => manifest,
            Err(_) if outside.has_server_failed() => return Ok(Status::Operational),
            Err(status) => return Ok(status),
        };
        report.may_go_on()?;
        show_message(&manifest.pre_message, report);
        let digest = Record::digest_of(file.text().as_bytes());
        manifest.resources.owner = Owner::manifest(&self.file);
        let status = run(manifest.resources, digest, &options, &sources)?;
        report.show(&outside.warnings(), &sources);
        if status != Status::Invalid {
            show_message(&manifest.post_message, report);
        }
        Ok(status)
    }

    fn read(
        &self,
        outside: &mut Outside,
        options: &Options,
        sources: &SourceMap,
    ) -> Result<Source, Diagnostics> {
        if self.file.to_string_lossy().contains("://") {
            return Ok(Source::Manifest(outside.main(&self.file, sources)?.0));
        }
        let name = input::name(&self.file);
        let wrong = |what, help| {
            Err(usage(format!("`{name}` is {what}, not a bundle or a manifest"), help))
        };
        if self.file.as_os_str() != "-" && self.file.is_dir() {
            return wrong("a directory", "pass the `manifest.yaml` in it");
        }
        let bytes = input::bytes(&self.file).map_err(|error| *error)?;
        if bytes.is_empty() {
            return wrong("empty", "check the command that wrote it");
        }
        if bytes.starts_with(&[0x1f, 0x8b]) {
            return wrong("compressed", "unpack it first");
        }
        if is_bundle(&bytes) {
            return self.bundle(&bytes, options);
        }
        Ok(Source::Manifest(sources.add(&name, strata_codec::decode(&name, bytes)?)))
    }

    /// Explains why a file that failed to load is not a manifest at all.
    fn wrong_kind(&self, file: &SourceFile) -> Option<Diagnostics> {
        let name = input::name(&self.file);
        let (problem, help) = match Document::read(file, Document::DATA_KEY) {
            Ok(document) if Manifest::is_manifest(&document) => return None,
            _ if Notation::of_path(&self.file) == Some(Notation::Hcl) => {
                ("is HCL, not a bundle or a manifest", "pass the directory of the project")
            }
            Ok(_) => (
                "is not a bundle, and has no `ccm` section",
                "pass a bundle from `strata compile`, or list the resources under `ccm.resources`",
            ),
            Err(_) => return None,
        };
        Some(usage(format!("`{name}` {problem}"), help))
    }

    fn bundle(&self, bytes: &[u8], options: &Options) -> Result<Source, Diagnostics> {
        let bundle =
            Bundle::read(bytes).map_err(|damage| damage.diagnostic(&input::name(&self.file)))?;
        if let Some(option) = self.context.given().next() {
            let help = "remove it; a bundle gets its facts and data from `strata compile`";
            return Err(usage(format!("`{option}` only applies to manifests"), help));
        }
        Ok(Source::Bundle(
            Box::new(self.resources_of(&bundle, options)?),
            bundle.digest().to_string(),
        ))
    }

    fn resources_of(
        &self,
        bundle: &Bundle,
        options: &Options,
    ) -> Result<Resources<'static>, Diagnostics> {
        if !self.any_host {
            options.check_host(bundle)?;
        }
        Resources::of_bundle(bundle, self.skip_unknown)
    }
}

/// Also recognizes a damaged bundle, whose secrets a YAML error would quote.
fn is_bundle(bytes: &[u8]) -> bool {
    // Tar pads its headers with zeros. Even UTF-32 text never has eight in a row.
    bytes.iter().zip(BUNDLE_START).all(|(found, wanted)| found == wanted)
        || bytes.windows(8).any(|run| run == [0; 8])
}

/// Writes to standard error, since standard output may be JSON.
fn show_message(text: &str, report: &Report) {
    if text.is_empty() || report.global.quiet {
        return;
    }
    if matches!(report.global.message_format, MessageFormat::Json) {
        return report.show_plain(Diagnostic::info("manifest-message", text));
    }
    let text = text.replace(|c: char| c.is_control() && !matches!(c, '\n' | '\t'), "");
    // Nothing can be done if standard error is gone.
    let _ = writeln!(io::stderr().lock(), "{}", text.trim_end());
}

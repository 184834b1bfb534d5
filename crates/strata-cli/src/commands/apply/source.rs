//! Reads the bundle or manifest to apply.

use std::path::PathBuf;

use strata_apply::{Options, Resources};
use strata_diagnostics::SourceMap;
use strata_manifest::bundle::Bundle;

use crate::global::Global;
use crate::input;
use crate::report::{Failure, Report, Status};

#[derive(clap::Args, Debug)]
#[group(skip)]
pub(super) struct Args {
    /// A bundle or a manifest; `-` is standard input
    #[arg(value_name = "SOURCE")]
    file: PathBuf,
    /// Skip resources of unknown types instead of refusing the source
    #[arg(long)]
    skip_unknown: bool,
}

impl Args {
    /// Validates the source and calls `run` with its resources.
    pub(super) fn load(
        &self,
        options: Options,
        _global: Global,
        _report: &Report,
        run: impl FnOnce(&Resources<'_>, &Options, &SourceMap) -> Result<Status, Failure>,
    ) -> Result<Status, Failure> {
        let bytes = input::bytes(&self.file).map_err(|error| Failure::Usage((*error).into()))?;
        let bundle = Bundle::read(&bytes)
            .map_err(|damage| Failure::Usage(damage.diagnostic(&input::name(&self.file)).into()))?;
        let resources = Resources::of_catalog(bundle.catalog(), self.skip_unknown)?;
        run(&resources, &options, &SourceMap::default())
    }
}

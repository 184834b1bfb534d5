//! Keeps `plan` and `apply` from using the bundle of another host.

use strata_apply::Options;
use strata_diagnostics::Diagnostics;
use strata_manifest::bundle::Bundle;

#[derive(clap::Args, Debug)]
pub(crate) struct HostCheck {
    /// Accept a bundle that was compiled for another host
    #[arg(long)]
    any_host: bool,
}

impl HostCheck {
    pub(crate) fn check(&self, bundle: &Bundle, options: &Options) -> Result<(), Diagnostics> {
        if self.any_host { Ok(()) } else { options.check_host(bundle) }
    }
}

//! `strata lsp`, with real Neovim and with a small client of our own.

pub(crate) mod client;
mod hcl;
mod neovim;
mod protocol;
mod puppet;
mod secrets;
mod settings;

use crate::Scratch;

/// Makes `examples/NAME` the site, as a fresh clone has it.
fn site(name: &str) -> Scratch {
    let scratch = Scratch::new();
    scratch.run(&format!(r#"rm -r ./*; cp -R "$PROJECT/examples/{name}/." .; commit"#));
    scratch
}

const WEB: &str = "site/profile/manifests/web.pp";
const TEMPLATE: &str = "site/profile/templates/site.conf.erb";
const COMMON: &str = "data/common.yaml";

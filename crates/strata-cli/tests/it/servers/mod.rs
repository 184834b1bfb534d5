//! Runs `strata resolve` and `strata render` against local test servers.
//!
//! The servers come from the tests of `strata-sources`. In console blocks, `[HOST]` is the server's
//! address.

mod kv;
#[expect(dead_code, reason = "shared with the tests of strata-sources")]
#[path = "../../../../strata-sources/tests/it/nats_server.rs"]
mod nats_server;
mod planted;
mod proxy;
mod web;
#[expect(dead_code, reason = "shared with the tests of strata-sources")]
#[path = "../../../../strata-sources/tests/it/web.rs"]
mod web_server;

use libtest_mimic::{Failed, Trial};

use crate::console::Site;
use crate::difference;
use crate::document::File;

pub(crate) fn trials() -> Vec<Trial> {
    [web::trials(), proxy::trials(), kv::trials(), planted::trials()]
        .into_iter()
        .flatten()
        .collect()
}

/// A working directory and the address of a server.
struct Client {
    site: Site,
    address: String,
}

impl Client {
    fn new(address: &str, files: &[(&str, &str)]) -> Result<Self, Failed> {
        let file =
            |&(name, text): &(&str, &str)| File { name: name.to_owned(), text: text.to_owned() };
        let files: Vec<File> = files.iter().map(file).collect();
        Ok(Self { site: Site::new(&files)?, address: address.to_owned() })
    }

    /// Runs a console block and compares its output. Commands use the directory as their home,
    /// which holds the document cache, and reach the server without a proxy.
    fn check(&self, expected: &str) -> Result<(), Failed> {
        let environment = self.environment();
        let block = expected.replace("$ ", &environment).replace("[HOST]", &self.address);
        let got = self.site.run(&block)?;
        let got = got.replace(&environment, "$ ").replace(&self.address, "[HOST]");
        if got == expected { Ok(()) } else { Err(difference(expected, &got).into()) }
    }

    fn printed(&self, command: &str) -> Result<String, Failed> {
        let block = format!("{}{}", self.environment(), command.replace("[HOST]", &self.address));
        let got = self.site.run(&block)?;
        Ok(got.split_once('\n').unwrap_or_default().1.to_owned())
    }

    fn environment(&self) -> String {
        let home = self.site.directory().display();
        format!(
            "$ HOME='{home}' XDG_CACHE_HOME= XDG_CONFIG_HOME= NATS_URL= NATS_CONTEXT= NO_PROXY=127.0.0.1 "
        )
    }
}

//! Reads what a file such as `.terraformrc` says about registries (OpenTofu, "CLI Configuration File").

use std::collections::BTreeMap;
use std::sync::Arc;

use strata_diagnostics::SourceFile;
use strata_syntax::schema::{Body, Schema};
use strata_value::Value;

use crate::declarations::with_body;
use crate::remote::comparable_host;
use crate::variable::constant;

/// The settings of some files. It has tokens, so it has no `Debug`.
#[derive(Default)]
pub struct CliConfiguration {
    /// The tokens of the `credentials` blocks, by host.
    pub tokens: BTreeMap<String, String>,
    /// The address of the service `modules.v1` in each `host` block, by host.
    pub addresses: BTreeMap<String, String>,
    /// The name and the arguments of the `credentials_helper`.
    pub helper: Option<(String, Vec<String>)>,
}

impl CliConfiguration {
    /// Adds a file in HCL or JSON, which wins over the earlier ones. Returns whether it parses.
    ///
    /// It gives no message, because one could quote a token.
    #[must_use]
    pub fn add_file(&mut self, text: &str) -> bool {
        // The content decides the format, whatever the name of the file.
        let name = if text.trim_start().starts_with('{') { "tfrc.json" } else { "tfrc" };
        let file = SourceFile::new(name, text);
        with_body(&file, |body| self.add_blocks(&body, &file)).is_ok()
    }

    /// Sets the token of a host, which may be spelled in any way.
    pub fn set_token(&mut self, host: &str, token: &str) {
        self.tokens.insert(comparable_host(host), token.to_owned());
    }

    fn add_blocks(&mut self, body: &Body<'_>, file: &Arc<SourceFile>) {
        let schema = Schema::new()
            .block("credentials", ["host"])
            .block("host", ["host"])
            .block("credentials_helper", ["name"]);
        for block in &body.partial_content(&schema).0.blocks {
            let Some(label) = block.labels.first() else { continue };
            match &*block.block_type {
                "credentials" => {
                    let token = attribute(&block.body, "token", file);
                    if let Some(token) = token.as_ref().and_then(Value::as_str) {
                        self.set_token(&label.value, token);
                    }
                }
                "host" => {
                    if let Some(services) = attribute(&block.body, "services", file)
                        && let Some(address) = services.member("modules.v1").and_then(Value::as_str)
                    {
                        self.addresses.insert(comparable_host(&label.value), address.to_owned());
                    }
                }
                _ => {
                    let list = attribute(&block.body, "args", file).unwrap_or(Value::NULL);
                    let words = list.as_seq().into_iter().flatten().filter_map(Value::as_str);
                    self.helper =
                        Some((label.value.to_string(), words.map(str::to_owned).collect()));
                }
            }
        }
    }
}

fn attribute(body: &Body<'_>, name: &'static str, file: &Arc<SourceFile>) -> Option<Value> {
    let (content, ..) = body.partial_content(&Schema::new().optional(name));
    Some(constant(content.attribute(name)?.expression?, file).ok()?.value)
}

//! Uses `ModuleFiles` and `LayerFiles` as an existing program does.

#![expect(deprecated, reason = "it tests the former names")]

use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use strata_compile::{Catalog, Configuration, ModuleFiles};
use strata_diagnostics::SourceMap;
use strata_hierarchy::manifest::{Cause, Failure, FileError, Inputs, LayerFiles};
use strata_value::{Map, Marks, Value};
use zeroize::Zeroizing;

const MAIN: &str = r#"
variable "token" { type = string }
output "token" { value = var.token }
output "units" { value = join(",", fileset(".", "**/*.service")) }
"#;
const MANIFEST: &str = "layers: [{path: secrets.yaml, decrypt: sops}]\n";
const CIPHER: &[u8] = b"token: ENC\nsops: {}\n";

struct Module;

impl ModuleFiles for Module {
    fn list(&self, directory: &str) -> Result<Option<Vec<String>>, FileError> {
        let name = if directory == "." { "main.hcl" } else { "web.service" };
        Ok(Some(vec![name.to_owned()]))
    }

    fn directories(&self, directory: &str) -> Result<Option<Vec<String>>, FileError> {
        Ok(Some(if directory == "." { vec!["units".to_owned()] } else { Vec::new() }))
    }

    fn read(&self, path: &str) -> Result<Option<Arc<[u8]>>, FileError> {
        Ok((path == "main.hcl").then(|| MAIN.as_bytes().into()))
    }
}

struct Layers {
    has_key: bool,
}

impl LayerFiles for Layers {
    fn read(&self, path: &str, _: u64) -> Result<Option<Vec<u8>>, FileError> {
        Ok((path == "secrets.yaml").then(|| CIPHER.to_vec()))
    }

    fn decrypt_sops(
        &self,
        cipher: &[u8],
        json: bool,
        _: u64,
    ) -> Result<Zeroizing<Vec<u8>>, FileError> {
        assert_eq!((cipher, json), (CIPHER, false));
        if self.has_key {
            return Ok(Zeroizing::new(br#"{"token": "hunter2"}"#.to_vec()));
        }
        let message = "no key".to_owned();
        Err(FileError { cause: Cause::Operation, too_large: false, message, hint: None })
    }
}

fn compile(layers: Layers) -> Result<Catalog, Failure> {
    let sources = SourceMap::default();
    let configuration = Configuration::load(&sources, Arc::new(Module))?;
    let manifest = sources.add_private("hierarchy.yaml", MANIFEST.into());
    let variables = configuration.variables();
    let inputs = Inputs::read(&sources, Some(&manifest), None, variables, Arc::new(layers))?;
    let facts = Value::object(Map::default());
    configuration.compile(&facts, &inputs.resolve(&facts)?.values, &AtomicBool::new(false))
}

#[test]
fn compiles_with_an_encrypted_layer() {
    let catalog = compile(Layers { has_key: true }).unwrap();
    let [token, units] = &catalog.outputs[..] else { panic!("expected two outputs") };
    let (token, marks) = token.value.unmark_deep();
    assert_eq!(token.as_str(), Some("hunter2"));
    assert!(marks.contains(Marks::SENSITIVE));
    assert_eq!(units.value.as_str(), Some("units/web.service"));
}

#[test]
fn a_decryption_error_keeps_its_cause() {
    let failure = compile(Layers { has_key: false }).unwrap_err();
    assert_eq!(failure.cause, Cause::Operation);
    assert_eq!(failure.diagnostics[0].code, "sops-decrypt");
}

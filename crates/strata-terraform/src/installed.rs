//! The modules that `terraform init` has downloaded, and the versions of providers that it has locked.

use strata_diagnostics::SourceFile;
use strata_files::{Files, path};
use strata_syntax::schema::Schema;
use strata_value::{Key, Map, Value};

use crate::declarations::with_body;
use crate::variable::constant;
use crate::versions::allows_all;

const MANIFEST: &str = ".terraform/modules/modules.json";
const MAX_BYTES: u64 = 16 << 20;

/// A module in `.terraform/modules`.
#[derive(Clone, Debug)]
pub struct InstalledModule {
    /// From the root module.
    pub directory: String,
    /// The name of the call that it was installed for.
    call: String,
    source: String,
    /// Empty unless it is from a registry.
    version: String,
}

impl InstalledModule {
    /// Lists those of a root module. Without a valid manifest there are none, and its calls stay opaque.
    pub fn list(files: &dyn Files, root: &str) -> Vec<Self> {
        let read = || {
            let bytes = files.read(&path::join(root, MANIFEST), MAX_BYTES).ok()??;
            let manifest = strata_value::json::parse(str::from_utf8(&bytes).ok()?).ok()?;
            let all = manifest.member("Modules")?.as_seq()?;
            Some(all.iter().filter_map(Self::of_entry).collect())
        };
        read().unwrap_or_default()
    }

    fn of_entry(entry: &Value) -> Option<Self> {
        let text = |name| entry.member(name)?.as_str();
        let directory = path::clean(&text("Dir")?.replace('\\', "/"));
        if !directory.starts_with(".terraform/modules/") {
            return None;
        }
        Some(Self {
            directory,
            call: text("Key")?.rsplit('.').next()?.to_owned(),
            source: short_source(text("Source")?),
            version: text("Version").unwrap_or_default().to_owned(),
        })
    }

    /// Whether `terraform init` would keep it for a call.
    pub(crate) fn serves(&self, call: &str, source: &str, constraint: Option<&str>) -> bool {
        self.call == call
            && self.source == short_source(source)
            && constraint.is_none_or(|it| allows_all(it, &self.version))
    }
}

/// Returns the directory of the module that a call in `directory` names, if it is local or installed there.
pub fn called_directory(
    files: &dyn Files,
    directory: &str,
    call: &str,
    source: &str,
) -> Option<String> {
    if crate::early::is_local(source) {
        return Some(path::join(directory, source));
    }
    let installed = InstalledModule::list(files, directory);
    let module = installed.iter().find(|it| it.serves(call, source, None))?;
    Some(path::join(directory, &module.directory))
}

/// Leaves out what Terraform adds to a source as it is written.
fn short_source(mut source: &str) -> String {
    for start in ["git::", "https://", "registry.terraform.io/", "registry.opentofu.org/"] {
        source = source.trim_prefix(start);
    }
    source.replace(".git", "")
}

/// Reads `.terraform.lock.hcl`, and returns the version of each provider. Returns `None` if it is not valid.
pub fn locked_versions(file: &std::sync::Arc<SourceFile>) -> Option<Map> {
    let read = with_body(file, |body| {
        // Terraform ignores the blocks `module`, and refuses anything else.
        let schema = Schema::new().block("provider", ["source"]).block("module", ["path"]);
        let (locks, errors) = body.content(&schema);
        if !errors.is_empty() {
            return None;
        }
        let mut versions = Vec::new();
        for block in locks.blocks.iter().filter(|block| block.block_type == "provider") {
            let (content, ..) = block.body.partial_content(&Schema::new().optional("version"));
            let version = constant(content.attribute("version")?.expression?, file).ok()?;
            versions.push((Key::new(&short_source(&block.labels.first()?.value)), version.value));
        }
        Some(versions.into_iter().collect())
    });
    read.ok()?
}

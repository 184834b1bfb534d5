//! The modules that `terraform init` has downloaded, and the versions of providers that it has locked.

use std::cmp::Ordering;

use strata_diagnostics::SourceFile;
use strata_files::{Files, path};
use strata_syntax::schema::Schema;
use strata_value::{Key, Map, Value};

use crate::declarations::with_body;
use crate::variable::constant;

const MANIFEST: &str = ".terraform/modules/modules.json";
const MAX_BYTES: u64 = 16 << 20;

/// A module in `.terraform/modules`.
#[derive(Clone, Debug)]
#[non_exhaustive]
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
            let all = manifest.as_map()?.get(Key::new("Modules"))?.as_seq()?;
            Some(all.iter().filter_map(Self::of_entry).collect())
        };
        read().unwrap_or_default()
    }

    fn of_entry(entry: &Value) -> Option<Self> {
        let text = |name| entry.as_map()?.get(Key::new(name))?.as_str();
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
        source = source.strip_prefix(start).unwrap_or(source);
    }
    source.replace(".git", "")
}

pub(crate) fn allows_all(constraint: &str, version: &str) -> bool {
    constraint.split(',').all(|it| allows(it, version))
}

/// Tests one condition (Terraform, "Version constraints"). A prerelease fits only its own name.
fn allows(condition: &str, version: &str) -> bool {
    let condition = condition.trim();
    let wanted = condition.trim_start_matches(['=', '!', '<', '>', '~']);
    let operator = &condition[..condition.len() - wanted.len()];
    let wanted = wanted.trim().trim_start_matches('v');
    let (Some(bound), Some(own)) = (numbers(wanted), numbers(version)) else {
        return matches!(operator, "" | "=") && wanted == version;
    };
    let padded = |all: &[u64]| [0, 1, 2].map(|at| all.get(at).copied().unwrap_or(0));
    let order = padded(&own).cmp(&padded(&bound));
    match operator {
        "" | "=" => order == Ordering::Equal,
        "!=" => order != Ordering::Equal,
        ">" => order.is_gt(),
        ">=" => order.is_ge(),
        "<" => order.is_lt(),
        "<=" => order.is_le(),
        "~>" => order.is_ge() && own.starts_with(&bound[..(bound.len() - 1).max(1)]),
        _ => false,
    }
}

pub(crate) fn numbers(version: &str) -> Option<Vec<u64>> {
    version.split('.').map(|it| it.parse().ok()).collect()
}

/// Reads `.terraform.lock.hcl`, and returns the version of each provider. Returns `None` if it is not valid.
pub fn locked_versions(file: &std::sync::Arc<SourceFile>) -> Option<Map> {
    let read = with_body(file, |body| {
        let providers = body.partial_content(&Schema::new().block("provider", ["source"])).0;
        let mut versions = Vec::new();
        for block in &providers.blocks {
            let (content, ..) = block.body.partial_content(&Schema::new().optional("version"));
            let version = constant(content.attribute("version")?.expression?, file).ok()?;
            versions.push((Key::new(&short_source(&block.labels.first()?.value)), version.value));
        }
        Some(versions.into_iter().collect())
    });
    read.ok()?
}

#[cfg(test)]
mod tests {
    #[test]
    fn constraints_follow_the_manual_of_terraform() {
        for (condition, fits, misses) in [
            ("5.1.0", "5.1.0", "5.1.1"),
            ("= v5.1", "5.1.0", "5.2.0"),
            ("~> 5.1", "5.9.3", "6.0.0"),
            ("~> 5.1.2", "5.1.10", "5.2.0"),
            ("~> 5", "5.4.0", "4.9.0"),
            (">= 1.2", "1.10.0", "2.0.0-beta"),
            ("2.0.0-beta", "2.0.0-beta", "2.0.0"),
        ] {
            assert!(super::allows(condition, fits), "{condition}");
            assert!(!super::allows(condition, misses), "{condition}");
        }
    }
}

//! The functions that only a layered project has. Most of them read a module's files.

mod asset;
mod cache;
mod file;
mod file_set;
pub(crate) mod hosts;
mod path;
mod shell;
mod template_file;

use std::sync::Arc;

use strata_eval::{Accepts, Function, Functions, OwnedParameter, TemplateTrace};
use strata_value::Type;

pub(crate) use asset::{Assets, Collected};
pub(crate) use cache::FileCache;

/// Builds a module's host-independent functions.
pub(crate) fn shared(cache: &Arc<FileCache>, directory: &str) -> Functions {
    let mut functions = Functions::new();
    functions.insert("file", Function::Custom(Arc::new(file::text(cache, directory))));
    functions.insert("fileexists", Function::Custom(Arc::new(file_set::exists(cache, directory))));
    functions.insert("fileset", Function::Custom(Arc::new(file_set::set(cache, directory))));
    functions.insert("shellquote", Function::Custom(Arc::new(shell::quote())));
    for (name, encode) in file::encoders() {
        let function = file::computed(cache, directory, name, encode);
        functions.insert(&format!("file{name}"), Function::Custom(Arc::new(function)));
    }
    functions
}

/// Builds the functions that can add assets to one host's catalog.
pub(crate) fn per_host(
    cache: &Arc<FileCache>,
    directory: &str,
    shared: &Arc<Functions>,
    collected: &Assets,
    trace: Option<&TemplateTrace>,
) -> Functions {
    let asset = Function::Custom(Arc::new(asset::file(cache, directory, collected)));
    let assets = Function::Custom(Arc::new(asset::tree(cache, directory, collected)));
    let mut in_templates = Functions::new();
    in_templates.insert("asset", asset.clone());
    let template_file =
        template_file::function(cache, directory, shared, in_templates, trace.cloned());
    let mut functions = Functions::new();
    functions.insert("asset", asset);
    functions.insert("assets", assets);
    functions.insert("templatefile", Function::Custom(Arc::new(template_file)));
    functions
}

fn string_parameter(name: &str, description: &str) -> OwnedParameter {
    let (name, description) = (name.to_owned(), description.to_owned());
    OwnedParameter { name, description, ty: Type::String, accepts: Accepts::default() }
}

fn path_parameter() -> OwnedParameter {
    string_parameter("path", "The file's path, relative to the module directory.")
}

fn variables_parameter() -> OwnedParameter {
    let description = "An object with the variables of the template.".to_owned();
    let (ty, accepts) = (Type::Dynamic, Accepts { marked: true, ..Accepts::default() });
    OwnedParameter { name: "vars".to_owned(), description, ty, accepts }
}

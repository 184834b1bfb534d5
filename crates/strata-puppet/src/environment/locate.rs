//! Says where a name may be defined, without reading those files. They may be half typed.

use strata_files::path;
use strata_value::Key;

use super::{Environment, Reads};
use crate::eval::resource_types::{METAPARAMETERS, TypeKind, built_in_types};
use crate::loading::{file_of, module_of, namespaces};
use crate::symbols::Name;

impl Environment {
    /// Lists the existing files in which Puppet looks for a name after the main manifest, in that order.
    pub fn files_of(&self, name: &Name) -> Vec<String> {
        let reads = &mut Reads::new();
        let mut paths = Vec::new();
        match name {
            Name::Class(name) => paths.extend(self.files_of_class(name)),
            Name::ResourceType(name) => {
                paths.extend(self.plugin(&format!("lib/puppet/type/{name}.rb"), reads));
                paths.extend(self.files_of_class(name));
            }
            Name::DataType(name) => {
                paths.extend(self.own_file("types", name));
                let ruby = format!("lib/puppet/datatypes/{}.rb", name.replace("::", "/"));
                paths.extend(self.plugin(&ruby, reads));
                paths.extend(self.files_of_class(name));
            }
            Name::Function(name) => {
                paths.extend(self.own_file("functions", name));
                for api in ["functions", "parser/functions"] {
                    let below = format!("lib/puppet/{api}/{}.rb", name.replace("::", "/"));
                    paths.extend(self.plugin(&below, reads));
                }
                paths.extend(self.files_of_class(name));
            }
            Name::Template(name) => {
                let path = self.module_path_of("templates", name, reads);
                paths.extend(path.iter().flat_map(|it| [it.to_string(), format!("{it}.epp")]));
            }
            Name::File(name) => {
                paths.extend(self.module_path_of("files", name, reads).map(|it| it.to_string()));
            }
            _ => {}
        }
        paths.retain(|path| self.files.exists(path));
        paths
    }

    /// Lists the attributes of a resource type, as far as they are certain. Metaparameters are left out, except for `name`.
    pub fn attribute_names(&self, ty: &str) -> Vec<&'static str> {
        let ty = self.resource_type(Key::new(ty), &mut Reads::new()).ok().flatten();
        let mut names = ty.and_then(|ty| self.attributes_of(&ty)).unwrap_or_default();
        names.retain(|name| name.as_str() == Some("name") || !METAPARAMETERS.contains(name));
        names.into_iter().filter_map(Key::as_str).collect()
    }

    /// Lists the attributes of a resource type with the metaparameters, if they are certain.
    pub fn all_attribute_names(&self, ty: &str) -> Option<Vec<&'static str>> {
        let ty = self.resource_type(Key::new(ty), &mut Reads::new()).ok()??;
        let own = self.attributes_of(&ty)?;
        Some(own.iter().chain(&*METAPARAMETERS).filter_map(|name| name.as_str()).collect())
    }

    /// Returns the attribute that defaults to the title of a resource, if it is certain.
    pub fn namevar(&self, ty: &str) -> Option<Key> {
        match self.resource_type(Key::new(ty), &mut Reads::new()).ok()??.kind {
            TypeKind::Core(core) => Some(core.namevar_key()),
            TypeKind::Ruby(namevar) => namevar,
            TypeKind::Written(_) => Some(Key::new("name")),
            TypeKind::Missing(_) => None,
        }
    }

    /// Whether neither Puppet nor an installed module has a resource type.
    pub fn lacks_type(&self, ty: &str) -> bool {
        matches!(self.resource_type(Key::new(ty), &mut Reads::new()), Ok(None))
    }

    /// Lists the resource types that come with Puppet.
    pub fn built_in_types() -> impl Iterator<Item = &'static str> {
        built_in_types()
    }

    /// Returns the directory of an installed module.
    pub fn module_directory(&self, name: &str) -> Option<String> {
        Some(self.module(name, &mut Reads::new())?.to_string())
    }

    fn files_of_class(&self, name: &str) -> Vec<String> {
        let Some(directory) = self.module_directory(module_of(name)) else { return Vec::new() };
        namespaces(name).map(|it| path::join(&directory, &file_of("manifests", it))).collect()
    }

    fn own_file(&self, kind: &str, name: &str) -> Option<String> {
        Some(self.autoload_path(kind, name, &mut Reads::new())?.0)
    }
}

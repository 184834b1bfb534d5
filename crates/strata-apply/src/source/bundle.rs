//! Loads the resources of a bundle.

use std::collections::HashMap;
use std::path::Path;

use strata_diagnostics::{Diagnostic, Diagnostics, Severity, Span};
use strata_manifest::bundle::Bundle;
use strata_manifest::{Catalog, InstanceKey};
use strata_value::{Key, Value};

use super::resource::{Body, Resource, Resources, unknown_type};
use crate::Options;
use crate::change::Result;
use crate::host::Files;
use crate::properties::{Dialect, Properties};
use crate::types::{self, TYPES};

impl Resources<'_> {
    /// Validates a catalog. With `skip_unknown`, resources of unknown types count as met.
    pub fn of_catalog(catalog: &Catalog, skip_unknown: bool) -> Result<Self, Diagnostics> {
        let mut resources = Self { is_whole_host: true, ..Self::default() };
        resources.list = load(catalog, skip_unknown, |_| Span::NONE)?;
        let attributes = catalog.resources.iter().flat_map(|resource| resource.attributes.iter());
        let outputs = catalog.outputs.iter().map(|output| &output.value);
        for value in attributes.map(|entry| &entry.value).chain(outputs) {
            resources.secrets.add_marked(value);
        }
        Ok(resources)
    }
}

impl Options {
    /// Refuses a bundle that was compiled for another host than the one these options work on.
    ///
    /// A bundle without a name fits every host, and an image without a name takes every bundle.
    pub fn check_host(&self, bundle: &Bundle) -> Result<(), Diagnostics> {
        let Some(wanted) = bundle.host() else { return Ok(()) };
        let (what, name) = match &self.root {
            Some(root) => ("the image", image_name(root)),
            None => (
                "this host",
                Ok(Some(rustix::system::uname().nodename().to_string_lossy().into_owned())),
            ),
        };
        let message = match name {
            Ok(Some(name)) if !is_same_host(wanted, &name) => {
                let (wanted, name) = (wanted.escape_debug(), name.escape_debug());
                format!("the bundle was compiled for `{wanted}`, but {what} is `{name}`")
            }
            Ok(_) => return Ok(()),
            Err(problem) => format!("the name of {what} is unknown: {}", problem.message),
        };
        let hint = "pass `--any-host` to use the bundle anyway";
        Err(Diagnostic::error("bundle-host", message).hint(hint).into())
    }
}

/// The file holds one name, and may have comments (`hostname(5)`, "Description").
fn image_name(root: &Path) -> Result<Option<String>> {
    let (files, path) = (Files::new(root.to_owned()), Path::new("/etc/hostname"));
    if !files.target(path)?.exists() {
        return Ok(None);
    }
    let text = String::from_utf8_lossy(&files.read(path)?).into_owned();
    let mut lines = text.lines().map(str::trim);
    Ok(lines.find(|line| !line.is_empty() && !line.starts_with('#')).map(str::to_owned))
}

/// Compares the labels that both names have, so that `web1` is also `web1.example.com`.
fn is_same_host(one: &str, other: &str) -> bool {
    let [one, other] = [one, other].map(|name| name.trim_end_matches('.').split('.'));
    one.zip(other).all(|(one, other)| one.eq_ignore_ascii_case(other))
}

/// Warns about the properties and values that a run would refuse, and about resources that
/// manage the same thing. Unknown types are free-form.
///
/// `locate` returns the location of a resource's declaration.
pub fn check_catalog(
    catalog: &Catalog,
    locate: impl Fn(&strata_manifest::Resource) -> Span,
) -> Diagnostics {
    let errors = load(catalog, true, &locate).err().into_iter().flatten();
    let mut warnings = Diagnostics::new();
    warnings.extend(errors.map(|error| Diagnostic { severity: Severity::Warning, ..error }));
    warnings.extend(overlaps(catalog, locate));
    warnings
}

/// A run accepts these, but they are rarely intended.
fn overlaps(
    catalog: &Catalog,
    locate: impl Fn(&strata_manifest::Resource) -> Span,
) -> impl Iterator<Item = Diagnostic> {
    let [name, path] = ["name", "path"].map(Key::new);
    let mut paths = HashMap::new();
    catalog.resources.iter().filter_map(move |resource| {
        let warning = |message| {
            Diagnostic::warning("resource-value", message)
                .at(locate(resource), "")
                .path(&*resource.id)
        };
        match resource.ty.as_str()? {
            "group" | "package" | "service" | "user" => {
                // A `count` of 0 or 1 is only a condition.
                resource.key.filter(|key| *key != InstanceKey::Index(0))?;
                resource.attributes.get(name).is_none().then(|| {
                    warning("all instances use the label as their name")
                        .hint("set `name`, for example to `each.key`")
                })
            }
            "archive" | "directory" | "file" | "symlink" => {
                let other = paths.insert(resource.attributes.get(path)?.as_str()?, resource)?;
                (other.ty != resource.ty || other.attributes != resource.attributes).then(|| {
                    warning("two resources manage this path differently")
                        .label(locate(other), "the other resource")
                        .hint("merge them, or each run may change the path back and forth")
                })
            }
            _ => None,
        }
    })
}

fn load<'a>(
    catalog: &Catalog,
    skip_unknown: bool,
    locate: impl Fn(&strata_manifest::Resource) -> Span,
) -> Result<Vec<Resource<'a>>, Diagnostics> {
    let (mut list, mut errors) = (Vec::new(), Diagnostics::new());
    let mut earlier: HashMap<&str, usize> = HashMap::new();
    for (index, declared) in catalog.resources.iter().enumerate() {
        match read(declared, catalog, &earlier, skip_unknown, locate(declared)) {
            Ok(resource) => list.push(resource),
            Err(more) => errors.extend(more),
        }
        earlier.insert(&declared.id, index);
    }
    if errors.is_empty() { Ok(list) } else { Err(errors) }
}

fn read<'a>(
    declared: &strata_manifest::Resource,
    catalog: &Catalog,
    earlier: &HashMap<&str, usize>,
    skip_unknown: bool,
    span: Span,
) -> Result<Resource<'a>, Diagnostics> {
    let id = &*declared.id;
    let [ty, label] = [declared.ty, declared.name].map(|key| key.as_str().unwrap_or_default());
    let mut resource = match types::reader(ty) {
        Some(read) => {
            let dialect = Dialect::Bundle { assets: &catalog.assets };
            let mut p = Properties::new(ty, label, &declared.attributes, span, dialect);
            p.instead_of("require", "write `depends_on`");
            p.instead_of("notify", "add `subscribe` to the other resource");
            let mut subscribes = Vec::new();
            if p.value("subscribe")
                .is_some_and(|value| find(&value, earlier, &mut subscribes).is_none())
            {
                let help = "write `resource.TYPE.NAME` or `module.NAME.OUTPUT`, without quotes";
                p.invalid("subscribe", "`subscribe` must be a list of resources", help);
            }
            Resource { requires: subscribes.clone(), subscribes, ..Resource::read(id, read, p)? }
        }
        None if skip_unknown => Resource::new(id, Body::LeftOut("unknown type".into(), Vec::new())),
        None => return Err(unknown_type(ty, &TYPES.map(|(name, _)| name)).path(id).into()),
    };
    for other in &declared.depends_on {
        resource.requires.push(*earlier.get(&**other).ok_or_else(|| {
            let message = format!("`{other}` is not an earlier resource");
            Diagnostic::error("resource-reference", message)
                .path(id)
                .hint("compile the bundle again")
        })?);
    }
    Ok(resource)
}

/// Collects the resources in `subscribe`. Earlier releases stored them whole instead of as ids.
fn find(value: &Value, earlier: &HashMap<&str, usize>, found: &mut Vec<usize>) -> Option<()> {
    let of_resource = || value.as_map()?.get(Key::new("id"))?.as_str();
    if let Some(id) = value.as_str().or_else(of_resource) {
        found.push(*earlier.get(id)?);
    } else if !value.is_null() {
        value.elements()?.try_for_each(|(_, element)| find(element, earlier, found))?;
    }
    Some(())
}

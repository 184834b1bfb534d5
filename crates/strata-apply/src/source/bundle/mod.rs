//! Loads the resources of a bundle.

mod check;
#[cfg(unix)]
mod host;
mod modes;
mod order;

use std::cell::OnceCell;
use std::collections::HashMap;
use std::ops::Range;

use strata_diagnostics::{Diagnostic, Diagnostics, Span};
use strata_manifest::Catalog;
use strata_manifest::bundle::Bundle;
use strata_value::{Key, Map, Marks, Value};

use super::owner::Owner;
use super::relations::Relations;
use super::resource::{Body, Resource, Resources, declared_paths, unknown_type};
use crate::properties::{Dialect, Properties};
use crate::schema::command::HealthCheck;
use crate::schema::{self, TYPES};

pub use check::CatalogCheck;
#[cfg(unix)]
pub use host::is_same_host;

/// Lists the properties that a type has in a layered project.
pub fn property_names(ty: &str) -> Vec<&'static str> {
    let Some(read) = schema::reader(ty) else { return Vec::new() };
    known_names(ty, |p| {
        p.value("notify");
        p.value("subscribe");
        read(p);
        HealthCheck::read_all(p);
    })
}

/// Lists the properties of a `health_check` block.
pub fn health_check_names() -> Vec<&'static str> {
    known_names("", |p| drop(HealthCheck::read(p)))
}

/// Lists the properties that some code asks for when it reads none.
fn known_names(ty: &str, read: impl FnOnce(&mut Properties<'_>)) -> Vec<&'static str> {
    let (catalog, none) = (Catalog::default(), Map::default());
    let mut p = Properties::new(ty, "", &none, Span::NONE, Dialect::Bundle { catalog: &catalog });
    read(&mut p);
    p.into_known()
}

/// An earlier release skipped these as unknown, so a project may use the names for types of its own.
const NEWER_TYPES: [&str; 10] = [
    "block",
    "git",
    "ini_setting",
    "line",
    "mount",
    "reboot",
    "repository",
    "script",
    "ssh_key",
    "sysctl",
];

impl Resources<'_> {
    /// Like [`Self::of_catalog`], and takes the [owner](Self::owner) from the bundle.
    pub fn of_bundle(bundle: &Bundle, skip_unknown: bool) -> Result<Self, Diagnostics> {
        let owner = bundle.project().map(Owner::of_bundle);
        Ok(Self { owner, ..Self::of_catalog(bundle.catalog(), skip_unknown)? })
    }

    /// Validates a catalog, and derives the order of its resources. With `skip_unknown`, resources of unknown types count as met.
    pub fn of_catalog(catalog: &Catalog, skip_unknown: bool) -> Result<Self, Diagnostics> {
        let catalog = &catalog.with_secrets_marked();
        let mut resources = Self { is_whole_host: true, ..Self::default() };
        let (loader, mut errors) = (Loader::new(catalog), Diagnostics::new());
        let mut whole = Vec::new();
        for at in 0..catalog.resources.len() {
            match loader.load(at, skip_unknown) {
                Ok(resource) => whole.push(resource),
                Err(more) => errors.extend(more),
            }
        }
        if !errors.is_empty() {
            return Err(errors);
        }
        let (list, split) = in_pieces(whole);
        let relations = Relations::of(&list);
        errors.extend(relations.contradictions().iter().map(|it| it.diagnostic(&list)));
        resources.list = order::sort(list, &relations, &split);

        let attributes = catalog.resources.iter().flat_map(|resource| resource.attributes.iter());
        let outputs = catalog.outputs.iter().map(|output| &output.value);
        for value in attributes.map(|entry| &entry.value).chain(outputs) {
            resources.secrets.add_marked(value);
        }
        if errors.is_empty() { Ok(resources) } else { Err(errors) }
    }
}

/// Adds the later pieces of each resource. Also returns the indices of those that have several.
fn in_pieces(whole: Vec<Resource<'_>>) -> (Vec<Resource<'_>>, Vec<Range<usize>>) {
    let (mut list, mut starts, mut split) = (Vec::new(), Vec::new(), Vec::new());
    let others = declared_paths(&whole);
    for mut resource in whole {
        for other in resource.requires.iter_mut().chain(&mut resource.subscribes) {
            *other = starts[*other];
        }
        let start = list.len();
        starts.push(start);
        list.extend(resource.into_pieces(start, &others));
        if list.len() > start + 1 {
            split.push(start..list.len());
        }
    }
    (list, split)
}

type Loaded<'a> = Result<Resource<'a>, Diagnostics>;

struct Loader<'c> {
    catalog: &'c Catalog,
    /// The index of each id. Most checks of a fleet never need it.
    indices: OnceCell<HashMap<&'c str, usize>>,
}

impl<'c> Loader<'c> {
    const fn new(catalog: &'c Catalog) -> Self {
        Self { catalog, indices: OnceCell::new() }
    }

    fn load<'a>(&self, at: usize, skip_unknown: bool) -> Loaded<'a> {
        let declared = &self.catalog.resources[at];
        let (id, ty) = (&*declared.id, declared.ty.as_str().unwrap_or_default());
        let is_free_form =
            |read: &Loaded<'_>| read.is_err() && skip_unknown && NEWER_TYPES.contains(&ty);
        let mut resource = match self.read(at, Span::NONE).filter(|it| !is_free_form(it)) {
            Some(read) => read?,
            None if skip_unknown => {
                let path = declared
                    .attributes
                    .get(Key::new("path"))
                    .and_then(|path| path.unmark().0.as_str().map(Into::into));
                let body = Body::LeftOut("unknown type".into(), Vec::from_iter(path));
                Resource { is_of_unknown_type: true, ..Resource::new(id, body) }
            }
            None => return Err(unknown_type(ty, &TYPES.map(|(name, _)| name)).path(id).into()),
        };
        for entry in
            declared.attributes.iter().filter(|it| self.catalog.is_guessed(declared, it.key))
        {
            resource.guessed.add_marked(&entry.value.clone().marked(Marks::SENSITIVE));
            resource.has_guessed_content = true;
            // A run prints the removal of a leftover, which would quote this line.
            for thing in &mut resource.things {
                thing.removal.take_if(|removal| removal.text(&entry.key.to_string()).is_some());
            }
        }
        for other in &declared.depends_on {
            resource.requires.push(self.before(at, other).ok_or_else(|| {
                let message = format!("`{other}` is not an earlier resource");
                Diagnostic::error("resource-reference", message)
                    .path(id)
                    .hint("compile the bundle again")
            })?);
        }
        Ok(resource)
    }

    /// Reads the properties. Returns `None` for an unknown type.
    fn read<'a>(&self, at: usize, span: Span) -> Option<Loaded<'a>> {
        let declared = &self.catalog.resources[at];
        let (ty, label) = (declared.ty.as_str()?, declared.name.as_str().unwrap_or_default());
        let read = schema::reader(ty)?;
        let dialect = Dialect::Bundle { catalog: self.catalog };
        let mut p = Properties::new(ty, label, &declared.attributes, span, dialect);
        p.instead_of("require", "write `depends_on`");
        // The compiler moves the resources in `notify` to their `subscribe`, but leaves a literal `[]`.
        let notify = declared.attributes.get(Key::new("notify"));
        if notify.and_then(Value::elements).is_some_and(|mut list| list.next().is_none()) {
            p.value("notify");
        }
        p.instead_of("notify", "list resources in it, without quotes");
        p.instead_of("state", "write `ensure`");
        let mut subscribes = Vec::new();
        if p.value("subscribe")
            .is_some_and(|value| self.find(at, &value, &mut subscribes).is_none())
        {
            let help = "write `resource.TYPE.NAME` or `module.NAME.OUTPUT`, without quotes";
            p.invalid("subscribe", "`subscribe` must be a list of resources", help);
        }
        let resource = Resource::read(&declared.id, read, p);
        Some(resource.map(|rest| Resource { requires: subscribes.clone(), subscribes, ..rest }))
    }

    /// Collects the resources in `subscribe`. Earlier releases stored them whole instead of as ids.
    fn find(&self, at: usize, value: &Value, found: &mut Vec<usize>) -> Option<()> {
        let of_resource = || value.member("id")?.as_str();
        if let Some(id) = value.as_str().or_else(of_resource) {
            found.push(self.before(at, id)?);
        } else if !value.is_null() {
            value.elements()?.try_for_each(|(_, element)| self.find(at, element, found))?;
        }
        Some(())
    }

    /// Returns the index of `id`, if it is less than `at`.
    fn before(&self, at: usize, id: &str) -> Option<usize> {
        let ids = self.catalog.resources.iter().map(|resource| &*resource.id);
        let indices = self.indices.get_or_init(|| ids.zip(0..).collect());
        indices.get(id).copied().filter(|index| *index < at)
    }
}

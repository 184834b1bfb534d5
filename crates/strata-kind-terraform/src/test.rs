//! The resources of a stack, as tests see them.

use strata_diagnostics::Diagnostics;
use strata_site::diff::subject::type_of;
use strata_site::layers::{LayeredFleet, of_hcl};
use strata_site::model::ResourceSyntax;
use strata_site::secrets::content;
use strata_site::test::catalog::{FoundResource, FoundResources, TestedCatalog};
use strata_site::{Location, ResourceGlob};
use strata_terraform::{Item, ItemKind};
use strata_value::{Key, Map, Value};

/// Stands in an address for instances whose number is unknown.
const ANY_INSTANCE: &str = "[*]";

pub(crate) const RESOURCE_SYNTAX: ResourceSyntax = ResourceSyntax {
    example: "aws_vpc.main",
    id_of: |text| text.contains('.').then(|| text.to_owned()),
    id_of_class: None,
};

pub(crate) struct TestedStack<'f> {
    fleet: &'f LayeredFleet,
    items: Vec<Item>,
}

impl<'f> TestedStack<'f> {
    /// Fails if an item does.
    pub(crate) fn new(fleet: &'f LayeredFleet, items: Vec<Item>) -> Result<Self, Diagnostics> {
        for item in &items {
            item.value.as_ref().map_err(Clone::clone)?;
        }
        Ok(Self { fleet, items })
    }

    fn found(&self, is_wanted: impl Fn(&Item) -> bool) -> Vec<FoundResource> {
        let mut list = Vec::new();
        for item in self.items.iter().filter(|item| is_wanted(item)) {
            list.push(FoundResource {
                id: without_passwords(&item.address),
                location: Location::at(item.span.start, &self.fleet.sources),
                attributes: arguments_of(item),
                defaults: Map::default(),
                may_have_more: false,
                is_certain: !item.address.contains(ANY_INSTANCE),
            });
        }
        list
    }
}

impl TestedCatalog for TestedStack<'_> {
    fn is_accepted(&self) -> Result<bool, Diagnostics> {
        Ok(true)
    }

    fn named(&self, name: &ResourceGlob) -> FoundResources {
        let list = self.found(|item| {
            item.address == name.as_str()
                || item.kind != ItemKind::Text
                    && name.matches_id(type_of(&item.address), &item.address)
        });
        let may_hide_it = |item: &Item| {
            let block = match item.address.split_once(ANY_INSTANCE) {
                Some((block, _)) => block,
                None if is_unread_module(item) => &item.address,
                None => return false,
            };
            let is_inside =
                name.as_str().strip_prefix(block).is_some_and(|rest| rest.starts_with(['[', '.']));
            let start_of_pattern = name.as_str().split_once('*').map(|(start, _)| start);
            is_inside
                || is_unread_module(item)
                    && start_of_pattern.is_some_and(|start| block.starts_with(start))
        };
        FoundResources { list, may_be_more: self.items.iter().any(may_hide_it) }
    }

    fn of_type(&self, ty: Option<&str>) -> FoundResources {
        let list = self.found(|item| {
            item.has_objects
                && !is_unread_module(item)
                && ty.is_none_or(|ty| type_of(&item.address) == ty)
        });
        FoundResources { list, may_be_more: self.items.iter().any(is_unread_module) }
    }
}

/// Hides the passwords of URLs in an address, because `for_each` may have made a URL the key of an instance.
pub(crate) fn without_passwords(address: &str) -> String {
    let mut shown = address.to_owned();
    for password in content::url_passwords(address) {
        shown = shown.replace(password, strata_site::records::SENSITIVE);
    }
    shown
}

fn is_unread_module(item: &Item) -> bool {
    item.has_objects && type_of(&item.address) == "module"
}

/// Returns the arguments of a block. An output or a local has the one attribute `value`.
fn arguments_of(item: &Item) -> Map {
    match (&item.value, item.kind) {
        (Ok(whole), ItemKind::Value) => Map::from_iter([(Key::new("value"), as_data(whole))]),
        (Ok(whole), ItemKind::Block) => as_data(whole).as_map().cloned().unwrap_or_default(),
        _ => Map::default(),
    }
}

/// Converts a value for a test. It keeps the unknown parts, so that a policy can still read a known tag beside an unknown one.
fn as_data(value: &Value) -> Value {
    if !value.contains_unknown() {
        content::mark(&of_hcl(value))
    } else if let Some(map) = value.as_map() {
        Value::map(map.map_values(|_, entry| as_data(&entry.value)))
    } else if let Some(list) = value.as_seq() {
        Value::list(list.iter().map(as_data).collect::<Vec<_>>())
    } else {
        Value::dynamic()
    }
}

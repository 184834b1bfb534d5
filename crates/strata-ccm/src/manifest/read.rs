//! Reads a manifest's top-level sections.

use strata_codec::span;
use strata_diagnostics::{Diagnostics, SourceFile};
use strata_value::{Key, Map, Origin, Value};

use super::field::Field;
use super::{decode, key_text, lint, structure_error};
use crate::document::Document;
use crate::message::Locator;

/// A manifest, read once and rendered for any number of hosts.
#[derive(Debug)]
pub struct Manifest {
    pub(super) document: Document,
    pub(super) locator: Locator,
    pub(super) ccm: Ccm,
}

#[derive(Debug)]
pub(super) struct Ccm {
    pub(super) origin: Origin,
    pub(super) pre_message: Value,
    pub(super) post_message: Value,
    pub(super) fail_on_error: bool,
    /// Mutually exclusive with `resources`.
    pub(super) jet_file: Option<Value>,
    pub(super) resources: Option<Value>,
}

/// The fields of `ccm`, except `resources`.
pub(super) const FIELDS: &[Field] = &[
    Field::text("pre_message"),
    Field::text("post_message"),
    Field::text("resources_jet_file"),
    Field::flag("fail_on_error"),
];

impl Manifest {
    /// Reads a manifest as JSON if it starts with `{` or `[`, and as YAML otherwise.
    ///
    /// Fails if the document or its `ccm` section is malformed. Resources are validated during
    /// rendering. Unknown keys are ignored and reported in [`Document::warnings`].
    pub fn read(file: &SourceFile) -> Result<Self, Diagnostics> {
        let mut manifest = Self::read_sections(file)?;
        if let Some(resources) = &manifest.ccm.resources {
            manifest.document.add_findings(lint::of_resources(resources, &manifest.locator));
        }
        Ok(manifest)
    }

    pub(super) fn read_sections(file: &SourceFile) -> Result<Self, Diagnostics> {
        let mut document = Document::read(file, Document::DATA_KEY)?;
        let (ccm, locator) = (Ccm::read(document.root())?, Locator::of(file));
        if let Some(section) = document.root().get(Key::new("ccm")).and_then(Value::as_map) {
            document.add_findings(lint::of_section(section));
        }
        Ok(Self { document, locator, ccm })
    }

    /// Whether the document has a `ccm` section.
    pub fn is_manifest(document: &Document) -> bool {
        document.root().get(Key::new("ccm")).is_some()
    }

    /// Returns the underlying document, with its data, rules and warnings.
    pub fn document(&self) -> &Document {
        &self.document
    }
}

impl Ccm {
    fn read(root: &Map) -> Result<Self, Diagnostics> {
        let hint = "list the resources under `ccm.resources`";
        let Some(section) = root.entry(Key::new("ccm")) else {
            return Err(structure_error("a manifest needs a `ccm` section", Origin::NONE)
                .hint(hint)
                .into());
        };
        let Some(map) = section.value.as_map() else {
            let found = section.value.kind_phrase();
            let message = format!("`ccm` must be a map, found {found}");
            return Err(structure_error(message, section.key_origin).hint(hint).into());
        };
        let fields = decode::record(FIELDS, map, None, "ccm")?;
        let field = |name: &str| fields.get(Key::new(name)).cloned();
        let jet_file = field("resources_jet_file").filter(|path| path.as_str() != Some(""));
        let resources = map.get(Key::new("resources")).filter(|list| !list.is_null()).cloned();
        if let (Some(path), Some(list)) = (&jet_file, &resources) {
            let message = "`resources_jet_file` and `resources` cannot be used together";
            return Err(structure_error(message, path.origin())
                .label(span(list.origin()), "resources also listed here")
                .hint("put all resources into one of them, and remove the other")
                .into());
        }
        Ok(Self {
            origin: section.key_origin,
            pre_message: field("pre_message").unwrap_or_else(|| Value::text("")),
            post_message: field("post_message").unwrap_or_else(|| Value::text("")),
            fail_on_error: field("fail_on_error").and_then(|flag| flag.as_bool()) == Some(true),
            jet_file,
            resources,
        })
    }
}

/// Checks `hierarchy` and `overrides` against CCM's manifest schema.
pub(super) fn check_schema(root: &Map) -> Diagnostics {
    let mut found = Diagnostics::new();
    let section = |name: &str| root.get(Key::new(name)).and_then(Value::as_map);
    for entry in section("hierarchy").into_iter().flat_map(Map::iter) {
        let name = key_text(entry.key);
        let path = format!("hierarchy.{name}");
        match entry.key.as_str() {
            Some("order") => {}
            Some("merge") if matches!(entry.value.as_str(), Some("first" | "deep")) => {}
            Some("merge") => found.push(
                structure_error("`merge` must be `first` or `deep`", entry.value.origin())
                    .path(path),
            ),
            _ => found.push(
                structure_error(format!("unknown key `{name}` in `hierarchy`"), entry.key_origin)
                    .hint("use only `order` and `merge`")
                    .path(path),
            ),
        }
    }
    for entry in section("overrides").into_iter().flat_map(Map::iter) {
        if entry.value.as_map().is_none() {
            let (name, what) = (key_text(entry.key), entry.value.kind_phrase());
            let message = format!("the override `{name}` must be a map, found {what}");
            found
                .push(structure_error(message, entry.key_origin).path(format!("overrides.{name}")));
        }
    }
    found
}

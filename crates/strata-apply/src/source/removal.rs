//! The declaration that takes a thing off a host, for the types that do not manage a whole path.
//!
//! A host's record keeps it for two uses. A run prints it for a leftover, and checks it to learn whether that is still there.

use std::collections::BTreeMap;
use std::fmt::Write as _;

use serde::{Deserialize, Serialize};
use serde_json::Value as Json;
use strata_diagnostics::Span;
use strata_manifest::Catalog;
use strata_value::{Map, Value};

use super::owner::OwnerName;
use crate::properties::{Dialect, Properties, scalar};
use crate::schema::ssh_key::encoded_key_in;

/// A resource without its label.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) struct Removal {
    #[serde(rename = "type")]
    pub(crate) ty: String,
    pub(crate) attributes: BTreeMap<String, Json>,
}

/// Something that a resource manages, and that is not a path.
#[derive(Clone, Hash)]
pub struct NamedThing {
    /// The same for each declaration of the thing, such as `package nginx`.
    pub key: String,
    /// `None` if it would show a secret.
    pub(crate) removal: Option<Removal>,
    /// Whether the resource puts it on the host, rather than takes it off.
    pub is_present: bool,
}

/// The properties that tell one thing of a type from another, and the further ones that its removal needs.
fn properties_of(ty: &str) -> Option<(&'static [&'static str], &'static [&'static str])> {
    Some(match ty {
        "archive" => (&["path"], &["creates"]),
        "block" => (&["path", "marker"], &["comment", "comment_end"]),
        "git" | "mount" => (&["path"], &[]),
        "group" | "script" | "service" | "sysctl" => (&["name"], &[]),
        "ini_setting" => (&["path", "section", "setting"], &["separator"]),
        "line" => (&["path", "line"], &[]),
        "package" | "repository" => (&["name"], &["provider"]),
        "ssh_key" => (&["user", "path"], &[]),
        "user" => (&["name"], &["home"]),
        _ => return None,
    })
}

/// Lists the things of a resource of a project, and counts a whole path as one.
pub fn things_of(id: &str, ty: &str, attributes: &Map) -> Vec<NamedThing> {
    let in_module = id.rsplit_once(&format!("{ty}.")).map_or(id, |(_, label)| label);
    let label = in_module.split('[').next().unwrap_or_default();
    let dialect = Dialect::Bundle { catalog: &Catalog::default() };
    let p = Properties::new(ty, label, attributes, Span::NONE, dialect);
    if !matches!(ty, "directory" | "file" | "symlink") {
        return NamedThing::all_of(id, &p);
    }
    let text = |name: &str| scalar(p.peek(name)?);
    let key = text("path").unwrap_or_else(|| id.to_owned());
    vec![NamedThing { key, removal: None, is_present: text("ensure").as_deref() != Some("absent") }]
}

impl NamedThing {
    /// Lists the things of a valid resource. Only an `ssh_key` has several.
    pub(super) fn all_of(id: &str, p: &Properties<'_>) -> Vec<Self> {
        let Some((identifying, further)) = properties_of(p.ty) else { return Vec::new() };
        let text = |name: &str| scalar(p.peek(name)?);
        let is_present = match text("ensure").as_deref() {
            Some("absent" | "purged") => false,
            Some("stopped" | "unmanaged") => {
                p.peek("enable").and_then(Value::as_bool) == Some(true)
            }
            _ => true,
        };
        if identifying.iter().chain(further).chain(&["keys"]).any(|name| p.is_secret(name)) {
            return vec![Self { key: id.to_owned(), removal: None, is_present }];
        }

        let mut removal = Removal::of_type(p.ty);
        let mut key = p.ty.to_owned();
        for name in identifying.iter().chain(further) {
            let value = match *name {
                "name" => text("name").or_else(|| Some(p.label.to_owned())),
                "path" if p.is_manifest() => text("name"),
                _ => text(name),
            };
            let Some(value) = value else { continue };
            if identifying.contains(name) {
                key.extend([" ", value.trim_end_matches(".service")]);
            }
            removal.attributes.insert((*name).to_owned(), value.into());
        }
        let Some(lines) = p.peek("keys").and_then(Value::as_seq) else {
            // Only its own commands can remove a script's thing.
            let removal = (p.ty != "script").then_some(removal);
            return vec![Self { key, removal, is_present }];
        };

        let mut things = Vec::new();
        for line in lines.iter().filter_map(Value::as_str) {
            let blob = encoded_key_in(line);
            let mut removal = removal.clone();
            removal.attributes.insert("keys".to_owned(), vec![line.trim()].into());
            things.push(Self { key: format!("{key} {blob}"), removal: Some(removal), is_present });
        }
        things
    }
}

impl Removal {
    /// Returns the removal of a type, without the properties that name the thing.
    pub(crate) fn of_type(ty: &str) -> Self {
        let (ty, attributes): (&str, &[(&str, Json)]) = match ty {
            "service" => (ty, &[("ensure", "stopped".into()), ("enable", false.into())]),
            "git" => ("directory", &[("ensure", "absent".into()), ("force", true.into())]),
            _ => (ty, &[("ensure", "absent".into())]),
        };
        let attributes = attributes.iter().map(|(name, value)| ((*name).to_owned(), value.clone()));
        Self { ty: ty.to_owned(), attributes: attributes.collect() }
    }

    pub(crate) fn with(mut self, name: &str, value: &str) -> Self {
        self.attributes.insert(name.to_owned(), value.into());
        self
    }

    pub(crate) fn text(&self, name: &str) -> Option<&str> {
        self.attributes.get(name)?.as_str()
    }

    /// The path or the name to show next to the id.
    pub(crate) fn subject(&self) -> Option<&str> {
        ["name", "user", "path"].into_iter().find_map(|name| self.text(name))
    }

    /// Writes it in the language of its owner. The label is made from `name`.
    pub(crate) fn declaration(&self, owner: &OwnerName, name: &str) -> String {
        match owner {
            OwnerName::Project(_) => self.in_hcl(name),
            OwnerName::Manifest(_) => self.in_yaml(),
        }
    }

    fn in_hcl(&self, name: &str) -> String {
        let words =
            name.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
        let label = words.collect::<Vec<_>>().join("_");
        let width = self.attributes.keys().map(String::len).max().unwrap_or_default();
        // The old label may be in use for the thing's successor.
        let mut text = format!("resource \"{}\" \"old_{label}\" {{\n", self.ty);
        for (name, value) in self.in_order() {
            let literal = value.to_string().replace("${", "$${").replace("%{", "%%{");
            writeln!(text, "  {name:width$} = {literal}").expect("writing to a String cannot fail");
        }
        text + "}"
    }

    fn in_yaml(&self) -> String {
        let mut members = Vec::new();
        for (name, value) in self.in_order() {
            let name = if name == "path" { "name" } else { name };
            members.push(format!("{name}: {value}"));
        }
        let ty = if self.ty == "directory" { "file" } else { &self.ty };
        format!("- {ty}: {{{}}}", members.join(", "))
    }

    /// Lists the attributes as people write them: first the thing, then its state.
    fn in_order(&self) -> Vec<(&str, &Json)> {
        let mut all: Vec<_> =
            self.attributes.iter().map(|(name, value)| (&**name, value)).collect();
        all.sort_by_key(|(name, _)| match *name {
            "name" | "path" | "user" => 0,
            "ensure" => 2,
            "enable" | "force" => 3,
            _ => 1,
        });
        all
    }
}

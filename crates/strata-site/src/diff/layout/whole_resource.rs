//! Finds the words for a resource that comes, goes or moves as a whole, such as "DESTROYED" or "no longer managed".

use strata_diagnostics::one_line;
use strata_value::{Key, Map, Value};

use super::LayoutOptions;
use super::node::Detail;
use crate::diff::declared::Declared;
use crate::diff::subject::type_of;
use crate::diff::{Change, Edit, Kind, ResourceFate};

/// The words for a resource that leaves the configuration, and stays on the host.
///
/// Its sign is `~`, because `-` reads as a removal.
pub(super) const UNMANAGED: &str = "no longer managed";

/// The attributes that say most about a new resource on a host.
const MAIN_ATTRIBUTES: &[&str] =
    &["ensure", "command", "content", "source", "target", "line", "value"];

/// The most lines for the attributes of a new Terraform resource.
const MAX_TERRAFORM_LINES: usize = 2;

impl LayoutOptions<'_> {
    /// Says what happens to a resource that comes, goes or moves. Returns `None` for any other change.
    pub(super) fn whole_resource_detail(&self, change: &Change) -> Option<Detail> {
        let edit = &change.edit;
        let words = match (&edit.fate, edit.kind) {
            (Some(ResourceFate::MovedFrom(address)), _) => &format!("moved from {address}"),
            (Some(ResourceFate::MovedTo(address)), _) => &format!("moved to {address}"),
            (Some(ResourceFate::Forgotten), _) => UNMANAGED,
            (Some(ResourceFate::Destroyed), _) => "DESTROYED",
            (Some(ResourceFate::Purged(directory)), _) => {
                &format!("DELETED by the purge of {directory}")
            }
            // An output is described like any other value.
            _ if type_of(&edit.key) == "output" => return None,
            (_, Kind::Added) => return Some(self.new_resource_detail(edit)),
            (_, Kind::Removed) => return Some(self.removed_resource_detail(change)),
            _ => return None,
        };
        Some(Detail::words(words))
    }

    fn removed_resource_detail(&self, change: &Change) -> Detail {
        let edit = &change.edit;
        if self.unmanages(edit) {
            let remark = match edit.fate {
                Some(ResourceFate::Pruned) => "; a prune undoes it",
                _ if change.was_absent => "; it was absent",
                _ => "",
            };
            return Detail::words(&format!("{UNMANAGED}{remark}"));
        }
        if edit.doubt.is_some() {
            return Detail::words(if self.are_peers { "only in the first" } else { "gone" });
        }
        Detail::list("", edit.old.value().map_or_default(|old| self.leaf_texts(old)))
    }

    /// Lists the attributes of a new resource, after a word for anything that its sign does not say.
    fn new_resource_detail(&self, edit: &Edit) -> Detail {
        let mut items = Vec::new();
        // The caller has handled all other fates, so a fate here is an import.
        if edit.fate.is_some() {
            items.push("imported".to_owned());
        } else if edit.doubt.is_some() {
            let words = if self.are_peers { "only in the second" } else { "new" };
            items.push(words.to_owned());
        }

        if self.has_plans()
            && let Some(value) = edit.new.value()
        {
            items.extend(self.leaf_texts(value));
            return Detail::wrapped_list("", items, MAX_TERRAFORM_LINES);
        }

        let attributes = edit.declared.map().or_else(|| edit.new.value()?.as_map());
        let is_absent = edit.declared.is_absent;
        match attributes {
            Some(map) if !is_absent || Declared::new(map.clone()).is_absent => {
                let wanted = if edit.makes_absent() { &["ensure"] } else { MAIN_ATTRIBUTES };
                items.extend(self.attribute_texts(map, wanted));
            }
            // The attributes do not show that it is absent: the hosts differ in the word, or a secret hides them.
            _ if is_absent => items.push("ensure: absent".to_owned()),
            _ => {}
        }
        Detail::list("", items)
    }

    /// Writes the `wanted` attributes as `name: value`. If there are none, any may matter, so it writes all.
    fn attribute_texts(&self, attributes: &Map, wanted: &[&str]) -> Vec<String> {
        let mut entries = Vec::new();
        for name in wanted {
            entries.extend(attributes.entry(Key::new(name)));
        }
        if entries.is_empty() || self.is_whole() {
            entries = attributes.iter().collect();
        }

        let mut texts = Vec::new();
        for entry in entries {
            let text = if entry.key.as_str() == Some("ensure") {
                self.unquoted_text(&entry.value)
            } else if let Some(string) = entry.value.as_str()
                && !self.is_whole()
            {
                self.value_text(&Value::string(first_line(string)))
            } else {
                self.value_text(&entry.value)
            };
            texts.push(one_line(&format!("{}: {text}", entry.key)));
        }
        texts
    }
}

/// Returns the first line of a text, with `…` if it has others. It skips comments, which many files have in common.
fn first_line(text: &str) -> String {
    let mut lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
    let first_without_comment = lines.clone().find(|line| !line.starts_with('#'));
    let first = lines.next();
    let has_other_lines = lines.next().is_some();

    let shown = first_without_comment.or(first).unwrap_or(text);
    if has_other_lines { format!("{shown} …") } else { shown.to_owned() }
}

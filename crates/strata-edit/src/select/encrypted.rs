//! Keeps plain text out of the places that have an encrypted value.

use strata_diagnostics::Diagnostics;

use super::change::NewValue;
use super::outline::{Form, Language, Outline};

impl Outline {
    /// Fails if the new value has plain text where the node, or a part of it, is encrypted.
    pub(super) fn check_stays_encrypted(
        &self,
        id: usize,
        value: &NewValue,
    ) -> Result<(), Diagnostics> {
        let new = match self.language {
            Language::Hcl => return Ok(()),
            Language::Yaml => Self::yaml_value(value),
            Language::Json => Self::json_value(value),
        };
        // An invalid value is reported when it is written.
        let Some(exposed) = new.ok().and_then(|new| self.exposed(id, &new, 0)) else {
            return Ok(());
        };
        let error = self
            .error("edit-refused", exposed, "plain text would replace an encrypted value")
            .hint("set the output of `eyaml encrypt` or `ansible-vault encrypt_string`, or `rm` the key first");
        Err(error.into())
    }

    /// Finds an encrypted node at or below `id` whose counterpart in `new` is not encrypted.
    fn exposed(&self, id: usize, new: &Self, new_id: usize) -> Option<usize> {
        let old = self.resolved(id);
        let replacement = &new.nodes[new_id];
        if self.is_encrypted(old) {
            // A null and an alias bring no text into the file.
            let has_text = !replacement.is_null() && replacement.form != Form::Opaque;
            let is_encrypted = (new_id..new.nodes.len())
                .take_while(|inner| new.nodes[*inner].range.end <= replacement.range.end)
                .any(|inner| new.is_encrypted(inner));
            return (has_text && !is_encrypted).then_some(id);
        }
        for &child in &replacement.children {
            let counterparts = match new.nodes[child].names.first() {
                Some(name) => self.children_named(old, name),
                None => &self.nodes[old].children,
            };
            let Some(&counterpart) = counterparts.get(new.nodes[child].repeat.0) else { continue };
            if let Some(exposed) = self.exposed(counterpart, new, child) {
                return Some(exposed);
            }
        }
        None
    }

    /// Whether a node is a value of hiera-eyaml, `sops` or Ansible Vault.
    pub(super) fn is_encrypted(&self, id: usize) -> bool {
        let node = &self.nodes[id];
        match &node.form {
            Form::Scalar(value) => value.as_str().is_some_and(|text| {
                let has_vault_tag =
                    matches!(node.tag.as_deref(), Some("!vault" | "!vault-encrypted"));
                has_eyaml(text) || has_vault_tag && text.trim_start().starts_with("$ANSIBLE_VAULT")
            }),
            // Ansible's JSON has no tags.
            _ => !self.children_named(id, "__ansible_vault").is_empty(),
        }
    }
}

/// Whether a string has a block such as `ENC[PKCS7,…]`.
pub(super) fn has_eyaml(text: &str) -> bool {
    text.split_once("ENC[").is_some_and(|(_, rest)| rest.contains(']'))
}

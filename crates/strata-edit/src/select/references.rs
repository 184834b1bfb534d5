//! Tells the references and keywords of HCL from other words, such as `t3.large`.

use strata_syntax::ast::{Expression, Traversal};
use strata_syntax::{is_identifier, parse_traversal_abs};

use super::outline::{Form, Language, Node, Outline};
use super::selector::Segment;
use crate::convert::Dialect;

/// The names that Terraform's references start with, and their usual misspellings. A resource's type has a `_` instead.
const TERRAFORM_ROOTS: &str =
    "var vars local locals data module each count self path terraform ephemeral resource";

/// The further roots of Strata's projects, Terragrunt, Packer and Nomad.
const OTHER_ROOTS: &str = "facts dependency include feature values source build meta attr node env";

/// The usual ends of the names of files and hosts.
const ENDINGS: &str = "com csv html io json net org sh tpl txt yaml yml zip";

/// Whether a reference also reads as the name of a file or a host, as `values.yaml` and `data.example.com` do.
pub(super) fn may_be_name(reference: &str) -> bool {
    let ending = reference.rsplit('.').next().unwrap_or_default();
    // The type of a resource has a `_`, as in `data.aws_iam_policy_document.read.json`.
    ENDINGS.split(' ').any(|known| known == ending)
        && !reference.starts_with("var.")
        && !reference.contains('_')
}

impl Outline {
    /// Whether a word such as `var.size` starts with a root that this file can have.
    pub(super) fn is_reference(&self, word: &str) -> bool {
        let Some((root, _)) = word.split_once('.') else { return false };
        let is_among = |roots: &str| roots.split(' ').any(|known| known == root);
        let is_known = match self.dialect() {
            // No reference is valid here, but `var.size` can only be meant as one.
            Some(Dialect::Variables) => is_among("var local"),
            Some(Dialect::Terraform) => {
                is_among(TERRAFORM_ROOTS) || self.names_resource(word) || self.has_iterator(root)
            }
            _ => {
                is_among(TERRAFORM_ROOTS)
                    || is_among(OTHER_ROOTS)
                    || self.names_resource(word)
                    || self.has_iterator(root)
                    || self.refers_to(|known| known == root)
            }
        };
        is_known && parse_traversal_abs(word).errors().is_empty()
    }

    /// Whether a word stays without quotes at a node, or at the `missing` steps below it, as in `type = string`.
    pub(super) fn takes_keyword(&self, id: usize, missing: &[Segment]) -> bool {
        if self.language != Language::Hcl {
            return false;
        }
        let mut keys: Vec<&str> = missing.iter().filter_map(Segment::name).collect();
        let mut node = &self.nodes[id];
        while node.form != Form::Body {
            if let Some(name) = node.names.first() {
                keys.insert(0, name);
            }
            node = &self.nodes[node.parent];
        }
        let block_type = node.names.first().map_or("", String::as_str);
        self.dialect().unwrap_or(Dialect::Terraform).takes_keyword(block_type, &keys)
    }

    /// Whether a name replaces a name. Other programs than Terraform may have any variables and keywords.
    pub(super) fn is_name_for_name(&self, id: usize, text: &str) -> bool {
        !matches!(self.dialect(), Some(Dialect::Terraform | Dialect::Variables))
            && matches!(self.expression_at(id), Some(Expression::Variable(_)))
            && is_identifier(text)
    }

    /// Whether a word starts with the type of a resource, which another file may declare.
    ///
    /// `aws_vpc.main` and `user_data.sh` look alike. So a word of two steps needs a provider that this file uses.
    fn names_resource(&self, word: &str) -> bool {
        let Some((root, rest)) = word.split_once('.') else { return false };
        let Some(underscore) = root.find('_') else { return false };
        let provider = &root[..=underscore];
        let declares_one = |node: &Node| match &node.names[..] {
            [keyword, ty, _] => {
                matches!(&**keyword, "resource" | "data") && ty.starts_with(provider)
            }
            _ => false,
        };
        rest.contains(['.', '['])
            || self.nodes.iter().any(declares_one)
            || self.refers_to(|known| known.starts_with(provider))
    }

    /// Whether a `dynamic` block of the file has an iterator with this name.
    fn has_iterator(&self, name: &str) -> bool {
        self.nodes.iter().any(|node| {
            node.names == ["dynamic", name]
                || node.names == ["iterator"] && self.text()[node.value.clone()] == *name
        })
    }

    /// Whether the file already has a reference with such a root.
    fn refers_to(&self, is_wanted: impl Fn(&str) -> bool) -> bool {
        let Some(tree) = &self.tree else { return false };
        let mut bases = tree.root().descendants().filter_map(|node| Traversal::cast(node)?.base());
        bases.any(|base| is_wanted(base.node().text()))
    }
}

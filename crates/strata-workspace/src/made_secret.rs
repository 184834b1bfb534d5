//! Follows a variable or a local of HCL to the places that make it secret, without evaluating anything.
//!
//! ```hcl
//! locals { pin = var.code }
//! module "db" {
//!   source   = "./db"
//!   password = local.pin    # `./db` declares this variable sensitive
//! }
//! ```
//!
//! `var.code` goes unchanged into `local.pin`, and that into `var.password` of `./db`. So all three are secret.

use std::collections::BTreeSet;

use strata_eval::static_analysis::{StepKind, Traversal, variables_and_calls};
use strata_files::path::PathExt as _;
use strata_syntax::schema::{Attribute, Block, Body, Expression, Schema};
use strata_syntax::{ast, json, parse_body};

use crate::{Workspace, input, real};

/// A directory without links, and an address such as `var.code` in its module.
type Name = (String, String);

/// What one block does with a value.
enum Use {
    Conceals,
    PassesTo(Name),
}

impl Workspace {
    /// Whether `var.NAME` or `local.NAME` of a module is sensitive, goes unchanged into something that is, or is read in `sensitive(…)`.
    pub fn is_made_secret(&self, directory: &str, address: &str) -> bool {
        let mut seen = BTreeSet::new();
        let mut open = vec![(real(directory).slashed().into_owned(), address.to_owned())];
        while let Some(name) = open.pop() {
            if !seen.insert(name.clone()) {
                continue;
            }
            for found in self.uses_of(&name) {
                match found {
                    Use::Conceals => return true,
                    Use::PassesTo(next) => open.push(next),
                }
            }
        }
        false
    }

    fn uses_of(&self, name: &Name) -> Vec<Use> {
        let (directory, address) = name;
        let label = address.rsplit('.').next().unwrap_or(address);
        let mut uses = Vec::new();
        for path in self.module_files(directory) {
            let Ok(Some(bytes)) = self.files().read(&path, input::MAX_BYTES) else { continue };
            let Ok(text) = strata_codec::decode(&path, bytes.into_vec()) else { continue };
            if !text.contains(label) {
                continue;
            }
            let mut add = |body: Body<'_>, expressions: Vec<Expression<'_>>| {
                if expressions.into_iter().any(|it| wraps(it, address)) {
                    uses.push(Use::Conceals);
                }
                for block in body.partial_content(&schema()).0.blocks {
                    self.add_uses(&block, &text, name, &mut uses);
                }
            };
            if path.to_ascii_lowercase().ends_with(".json") {
                let document = json::parse(&*text);
                add(Body::of_json(&document), vec![Expression::Json(document.root())]);
            } else {
                let tree = parse_body(&*text);
                let attributes = tree.root().descendants().filter_map(ast::Attribute::cast);
                let expressions = attributes.filter_map(ast::Attribute::expression);
                add(Body::of_tree(&tree), expressions.map(Expression::Native).collect());
            }
        }
        uses
    }

    fn add_uses(&self, block: &Block<'_>, text: &str, name: &Name, uses: &mut Vec<Use>) {
        let (directory, address) = name;
        let attributes = block.body.just_attributes().0;
        let code_of = |attribute: &Attribute<'_>| {
            attribute.expression.and_then(|it| text.get(it.range())).unwrap_or_default()
        };
        let label = block.labels.first().map_or("", |it| &it.value);
        let is_marked = attributes
            .iter()
            .any(|it| matches!(&*it.name, "sensitive" | "ephemeral") && code_of(it) != "false");
        if block.block_type == "variable" && is_marked && *address == format!("var.{label}") {
            uses.push(Use::Conceals);
        }
        for attribute in attributes.iter().filter(|it| code_of(it) == address) {
            match &*block.block_type {
                "output" if is_marked => uses.push(Use::Conceals),
                "locals" => {
                    uses.push(Use::PassesTo((
                        directory.clone(),
                        format!("local.{}", attribute.name),
                    )));
                }
                "module" => {
                    let source = attributes.iter().find(|it| it.name == "source").map(code_of);
                    let source = source.unwrap_or_default().trim_matches('"');
                    if let Some(called) = self.called_directory(directory, label, source) {
                        let called = real(called).slashed().into_owned();
                        uses.push(Use::PassesTo((called, format!("var.{}", attribute.name))));
                    }
                }
                _ => {}
            }
        }
    }
}

fn schema() -> Schema {
    let mut schema = Schema::new().block("locals", [""; 0]);
    for kind in ["variable", "output", "module"] {
        schema = schema.block(kind, ["name"]);
    }
    schema
}

/// Whether an expression has a call of `sensitive` whose argument reads the address.
fn wraps(expression: Expression<'_>, address: &str) -> bool {
    let all = variables_and_calls(expression, "sensitive");
    let mut calls = all.iter().filter(|it| it.root() == Some("sensitive()"));
    calls
        .any(|call| all.iter().any(|it| call.range.contains(&it.range.start) && names(it, address)))
}

fn names(reference: &Traversal, address: &str) -> bool {
    match (reference.root(), reference.steps.get(1).map(|step| &step.kind)) {
        (Some(root), Some(StepKind::Attribute(name))) => {
            address.split_once('.') == Some((root, name))
        }
        _ => false,
    }
}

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
//! With `pin = "x${var.code}"`, `var.code` would be only a part of a secret, and perhaps a harmless one.

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_eval::static_analysis::{StepKind, Traversal, variables, variables_and_calls};
use strata_files::path::PathExt as _;
use strata_puppet::follow::Share;
use strata_syntax::schema::{Attribute, Block, Body, Expression, Schema};
use strata_syntax::{ast, json, parse_body};
use strata_value::secret_content::url_passwords;

use crate::{Workspace, input, real};

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Name {
    /// That of its module, without links.
    directory: String,
    /// For example `var.code` or `each.value`.
    address: String,
    /// For an iterator, the file and the bounds of its block.
    block: Option<(String, usize, usize)>,
}

impl Name {
    fn new(directory: &str, address: String) -> Self {
        Self { directory: real(directory).slashed().into_owned(), address, block: None }
    }

    fn is_visible(&self, path: &str, offset: usize) -> bool {
        self.block
            .as_ref()
            .is_none_or(|(file, start, end)| file == path && (*start..*end).contains(&offset))
    }
}

/// What one attribute does with so much of a value.
enum Use {
    Conceals(Share),
    /// Its name or its text suggests a secret.
    MayConceal(Share),
    PassesTo(Name, Share),
}

/// What the code does with a variable or a local.
#[doc(hidden)]
#[derive(Default)]
#[non_exhaustive]
pub struct SecretUses {
    pub is_secret: bool,
    /// How much of it may go into a secret.
    pub guess: Share,
    /// The variables and locals that get it, without `var.` or `local.`.
    pub carriers: BTreeSet<String>,
}

impl Workspace {
    /// Whether `var.NAME` or `local.NAME` of a module is sensitive, goes unchanged into something that is, or is read in `sensitive(…)`.
    pub fn is_made_secret(&self, directory: &str, address: &str) -> bool {
        self.secret_uses(directory, address).is_secret
    }

    #[doc(hidden)]
    pub fn secret_uses(&self, directory: &str, address: &str) -> SecretUses {
        let mut all = SecretUses::default();
        let mut seen = BTreeSet::new();
        let mut open = vec![(Name::new(directory, address.to_owned()), Share::Whole)];
        while let Some((name, held)) = open.pop() {
            if !seen.insert((name.clone(), held)) {
                continue;
            }
            all.carriers.insert(label_of(&name.address).to_owned());
            for found in self.uses_of(&name) {
                match found {
                    Use::Conceals(share) if share.min(held) == Share::Whole => {
                        return SecretUses { is_secret: true, ..all };
                    }
                    Use::Conceals(share) | Use::MayConceal(share) => {
                        all.guess = all.guess.max(share.min(held));
                    }
                    Use::PassesTo(next, share) => open.push((next, share.min(held))),
                }
            }
        }
        all
    }

    fn uses_of(&self, name: &Name) -> Vec<Use> {
        let Name { directory, address, .. } = name;
        let mut uses = Vec::new();
        for path in self.module_files(directory) {
            let Some(text) = self.text_of(&path).filter(|it| it.contains(label_of(address))) else {
                continue;
            };
            let add_blocks = |body: Body<'_>, uses: &mut Vec<Use>| {
                for block in body.partial_content(&schema()).0.blocks {
                    if name.is_visible(&path, block.def_range.start) {
                        self.add_uses(&block, &text, name, uses);
                    }
                }
            };
            if path.to_ascii_lowercase().ends_with(".json") {
                let document = json::parse(&*text);
                if name.block.is_none() && wraps(Expression::Json(document.root()), address) {
                    uses.push(Use::Conceals(Share::Whole));
                }
                add_blocks(Body::of_json(&document), &mut uses);
            } else {
                let tree = parse_body(&*text);
                let nodes = tree.root().descendants();
                for node in nodes.filter(|it| name.is_visible(&path, it.range().start)) {
                    if let Some(attribute) = ast::Attribute::cast(node) {
                        uses.extend(self.use_in(attribute, &text, name));
                    } else if let Some(block) = ast::Block::cast(node) {
                        uses.extend(iteration(block, &path, &text, name));
                    }
                }
                add_blocks(Body::of_tree(&tree), &mut uses);
            }
        }
        uses
    }

    fn text_of(&self, path: &str) -> Option<Arc<str>> {
        let bytes = self.files().read(path, input::MAX_BYTES).ok()??;
        strata_codec::decode(path, bytes.into_vec()).ok()
    }

    /// Judges an attribute of any block.
    fn use_in(&self, attribute: ast::Attribute<'_>, text: &str, name: &Name) -> Option<Use> {
        let Name { directory, address, .. } = name;
        let expression = Expression::Native(attribute.expression()?);
        let share = share_in(expression, text, address)?;
        if wraps(expression, address) {
            return Some(Use::Conceals(Share::Whole));
        }
        let code = text.get(expression.range())?;
        let has_secret_name = self.settings().secret_names().is_secret(attribute.name());
        if has_secret_name && variables(expression).len() == 1 {
            // `trimspace(var.pin)` is as good as the value.
            return Some(Use::MayConceal(if code.contains('"') { share } else { Share::Whole }));
        }
        let mut may_conceal = conceals_in_text(code, address);
        let packed = code.replace(' ', "");
        for call in code.split("templatefile(\"").skip(1) {
            let path = call.split('"').next().unwrap_or(call).trim_start_matches("${path.module}/");
            let Some(template) = self.text_of(&format!("{directory}/{path}")) else { continue };
            for (at, _) in packed.match_indices(&format!("={address}")) {
                let argument = packed[..at].rsplit(['{', ',', '\n']).next().unwrap_or_default();
                may_conceal |= conceals_in_text(&template, argument);
            }
        }
        may_conceal.then_some(Use::MayConceal(Share::Whole))
    }

    fn add_uses(&self, block: &Block<'_>, text: &str, name: &Name, uses: &mut Vec<Use>) {
        let Name { directory, address, .. } = name;
        let attributes = block.body.just_attributes().0;
        let code_of = |attribute: &Attribute<'_>| {
            attribute.expression.and_then(|it| text.get(it.range())).unwrap_or_default()
        };
        let label = block.labels.first().map_or("", |it| &it.value);
        let is_marked = attributes
            .iter()
            .any(|it| matches!(&*it.name, "sensitive" | "ephemeral") && code_of(it) != "false");
        if block.block_type == "variable" && is_marked && *address == format!("var.{label}") {
            uses.push(Use::Conceals(Share::Whole));
        }
        for attribute in &attributes {
            let Some(share) = attribute.expression.and_then(|it| share_in(it, text, address))
            else {
                continue;
            };
            match &*block.block_type {
                "output" if is_marked => uses.push(Use::Conceals(share)),
                "locals" => {
                    let local = Name::new(directory, format!("local.{}", attribute.name));
                    uses.push(Use::PassesTo(local, share));
                }
                "module" => {
                    let source = attributes.iter().find(|it| it.name == "source").map(code_of);
                    let source = source.unwrap_or_default().trim_matches('"');
                    if let Some(called) = self.called_directory(directory, label, source) {
                        let variable = Name::new(&called, format!("var.{}", attribute.name));
                        uses.push(Use::PassesTo(variable, share));
                    }
                }
                _ => {}
            }
        }
    }
}

/// Passes a name on to the iterator of a block whose `for_each` reads it.
fn iteration(block: ast::Block<'_>, path: &str, text: &str, name: &Name) -> Option<Use> {
    let value_of = |name| block.body()?.attribute(name)?.expression();
    let share = share_in(Expression::Native(value_of("for_each")?), text, &name.address)?;
    let address = match (block.block_type(), value_of("iterator")) {
        ("dynamic", Some(iterator)) => format!("{}.value", text.get(iterator.range())?),
        ("dynamic", None) => format!("{}.value", block.labels().next()?.value()),
        _ => "each.value".to_owned(),
    };
    let block = Some((path.to_owned(), block.range().start, block.range().end));
    Some(Use::PassesTo(Name { directory: name.directory.clone(), address, block }, share))
}

/// Whether code or a template wraps a name, or makes it the password of a URL. The start of that may be elsewhere.
fn conceals_in_text(text: &str, name: &str) -> bool {
    let interpolation = format!("${{{name}}}");
    let is_it = |password: &str| password.contains(&interpolation) || password == "%s";
    text.contains(&format!("sensitive({name})"))
        || url_passwords(text).any(is_it)
        || url_passwords(&text.replace("}?", "}https://x/?")).any(is_it)
}

fn label_of(address: &str) -> &str {
    address.rsplit('.').next().unwrap_or(address)
}

/// Returns `None` unless an expression reads the address.
fn share_in(expression: Expression<'_>, text: &str, address: &str) -> Option<Share> {
    let code = text.get(expression.range())?;
    if code == address {
        return Some(Share::Whole);
    }
    let reads = || variables(expression).iter().any(|it| names(it, address));
    (code.contains(address) && reads()).then_some(Share::Part)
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

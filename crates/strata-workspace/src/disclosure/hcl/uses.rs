//! Reads what one module does with a name: one step of the [search](super::flow).

use std::sync::Arc;

use strata_eval::static_analysis::{StepKind, Traversal, variables, variables_and_calls};
use strata_files::path::PathExt as _;
use strata_puppet::follow::Share;
use strata_site::secrets::Names;
use strata_syntax::schema::{Attribute, Block, Body, Expression, Schema};
use strata_syntax::{ast, json, parse_body};

use super::suspects::{Suspect, Suspects, conceals_in_text};
use super::templates::TemplateCall;
use crate::{Workspace, input, real};

/// Something in a module that may have the value.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Name {
    /// That of its module, without links.
    pub directory: String,
    /// For example `var.code`, `each.value` or `module.db`.
    pub address: String,
    /// For a call, the one output that has the value.
    output: Option<String>,
    /// For an iterator, the file and the bounds of its block.
    block: Option<(String, usize, usize)>,
}

/// A `module` block whose module has its files here.
pub(super) struct Call {
    caller: String,
    label: String,
    pub called: String,
}

/// What one attribute does with a value.
pub(super) enum Use {
    Conceals,
    /// Its name or its text suggests a secret.
    MayConceal,
    /// The same, for only a member with a name such as `password`.
    MayConcealNamedMember,
    /// It goes to another name of the same module.
    PassesTo(Name),
    /// It goes to a variable of a called module.
    Argument(Call, Name),
    Output(String),
}

/// One file of the module in which a name is searched.
struct Reader<'r> {
    workspace: &'r Workspace,
    name: &'r Name,
    path: &'r str,
    text: &'r str,
}

/// Lists the uses of a name, each with how much of its value that gets.
pub(super) fn of(workspace: &Workspace, name: &Name) -> Vec<(Use, Share)> {
    let label = name.address.rsplit('.').next().unwrap_or_default();
    let mut uses = Vec::new();
    for (path, text) in files_with(workspace, &name.directory, label) {
        Reader { workspace, name, path: &path, text: &text }.add_uses(&mut uses);
    }
    uses
}

pub(super) fn calls_in(workspace: &Workspace, directory: &str) -> Vec<Call> {
    let mut calls = Vec::new();
    for (path, text) in files_with(workspace, directory, "source") {
        let mut add_calls = |body: Body<'_>| {
            for block in blocks_of(&body).iter().filter(|it| it.block_type == "module") {
                calls.extend(Call::of(workspace, directory, block, &text));
            }
        };
        if is_json(&path) {
            add_calls(Body::of_json(&json::parse(&*text)));
        } else {
            add_calls(Body::of_tree(&parse_body(&*text)));
        }
    }
    calls
}

/// Spells a directory as a [`Name`] does.
pub(super) fn resolved(directory: &str) -> String {
    real(directory).slashed().into_owned()
}

impl Name {
    pub(super) fn new(directory: &str, address: String) -> Self {
        Self { directory: resolved(directory), address, output: None, block: None }
    }

    /// Returns the usual way to read it, such as `module.db.login`.
    fn spelling(&self) -> String {
        match &self.output {
            Some(output) => format!("{}.{output}", self.address),
            None => self.address.clone(),
        }
    }
}

impl Call {
    fn of(workspace: &Workspace, caller: &str, block: &Block<'_>, text: &str) -> Option<Self> {
        let label = block.labels.first()?.value.to_string();
        let attributes = block.body.just_attributes().0;
        let source = code_of(attributes.iter().find(|it| it.name == "source")?, text);
        let directory = workspace.called_directory(caller, &label, source.trim_matches('"'))?;
        Some(Self { caller: caller.to_owned(), label, called: resolved(&directory) })
    }

    /// Names an output of the called module, as the caller sees it.
    pub(super) fn result(&self, output: &str) -> Name {
        let address = format!("module.{}", self.label);
        Name { output: Some(output.to_owned()), ..Name::new(&self.caller, address) }
    }
}

impl Reader<'_> {
    fn add_uses(&self, uses: &mut Vec<(Use, Share)>) {
        let mut suspects = Suspects::new(self.names());
        let (document, tree);
        let body = if is_json(self.path) {
            document = json::parse(self.text);
            let root = Expression::Json(document.root());
            if self.name.block.is_none() && self.wraps(root) {
                uses.push((Use::Conceals, Share::Whole));
            }
            suspects.search(root);
            Body::of_json(&document)
        } else {
            tree = parse_body(self.text);
            for node in tree.root().descendants().filter(|it| self.sees_name(it.range().start)) {
                if let Some(attribute) = ast::Attribute::cast(node) {
                    uses.extend(self.use_in(attribute));
                } else if let Some(block) = ast::Block::cast(node) {
                    uses.extend(self.iteration(block));
                } else if let Some(call) = ast::Call::cast(node) {
                    for value in self.concealed_by_template(call) {
                        suspects.add(value, false);
                    }
                }
            }
            if let Some(root) = ast::Body::cast(tree.root()) {
                suspects.search_body(root);
            }
            Body::of_tree(&tree)
        };
        uses.extend(suspects.found.iter().filter_map(|it| self.use_in_suspect(it)));
        self.add_uses_in_blocks(&body, uses);
    }

    fn names(&self) -> &Names {
        self.workspace.settings().secret_names()
    }

    fn sees_name(&self, offset: usize) -> bool {
        let bounds = self.name.block.as_ref();
        bounds
            .is_none_or(|(file, start, end)| file == self.path && (*start..*end).contains(&offset))
    }

    /// Judges an attribute of any block.
    fn use_in(&self, attribute: ast::Attribute<'_>) -> Option<(Use, Share)> {
        let expression = Expression::Native(attribute.expression()?);
        self.share_in(expression)?;
        if self.wraps(expression) {
            return Some((Use::Conceals, Share::Whole));
        }
        let code = self.text.get(expression.range())?;
        let may_conceal = conceals_in_text(code, &self.name.spelling(), self.names());
        may_conceal.then_some((Use::MayConceal, Share::Whole))
    }

    fn use_in_suspect(&self, suspect: &Suspect<'_>) -> Option<(Use, Share)> {
        let Suspect { expression, may_be_address } = *suspect;
        let share =
            self.share_in(expression).filter(|_| self.sees_name(expression.range().start))?;
        let code = self.text.get(expression.range())?;
        let mut references = variables(expression);
        if selects_from_first(expression) {
            references.truncate(1);
        }
        // An index only chooses among secrets.
        if !references.iter().any(|it| self.is_read_by(it)) {
            return None;
        }
        if references.len() > 1 {
            // Several names together often make the address of a secret, as in `"${var.env}/${var.app}"`.
            let is_address = may_be_address || code.contains('/');
            return (!is_address).then_some((Use::MayConceal, Share::Part));
        }
        let last_step = references[0].steps.iter().skip(2).last().map(|it| &it.kind);
        if matches!(last_step, Some(StepKind::Attribute(name)) if self.names().is_secret(name)) {
            return Some((Use::MayConcealNamedMember, Share::Whole));
        }
        // `trimspace(var.pin)` is as good as the value.
        Some((Use::MayConceal, if code.contains('"') { share } else { Share::Whole }))
    }

    /// Lists the values that have the name in a call of `templatefile`, and that its template conceals.
    fn concealed_by_template<'t>(&self, call: ast::Call<'t>) -> Vec<Expression<'t>> {
        let Some(mut call) = TemplateCall::of(call, self.text) else { return Vec::new() };
        call.variables.retain(|(_, value)| self.share_in(*value).is_some());
        call.concealed_values(self.workspace, &self.name.directory)
    }

    /// Passes the name on to the iterator of a block whose `for_each` reads it.
    fn iteration(&self, block: ast::Block<'_>) -> Option<(Use, Share)> {
        let value_of = |name| block.body()?.attribute(name)?.expression();
        let share = self.share_in(Expression::Native(value_of("for_each")?))?;
        let address = match (block.block_type(), value_of("iterator")) {
            ("dynamic", Some(iterator)) => format!("{}.value", self.text.get(iterator.range())?),
            ("dynamic", None) => format!("{}.value", block.labels().next()?.value()),
            _ => "each.value".to_owned(),
        };
        let bounds = Some((self.path.to_owned(), block.range().start, block.range().end));
        let iterator = Name { block: bounds, ..Name::new(&self.name.directory, address) };
        Some((Use::PassesTo(iterator), share))
    }

    /// Judges the blocks that declare a name or pass a value on.
    fn add_uses_in_blocks(&self, body: &Body<'_>, uses: &mut Vec<(Use, Share)>) {
        let Name { directory, address, .. } = self.name;
        for block in blocks_of(body).iter().filter(|it| self.sees_name(it.def_range.start)) {
            let attributes = block.body.just_attributes().0;
            let label = block.labels.first().map_or("", |it| &it.value);
            let is_marked = attributes.iter().any(|it| {
                matches!(&*it.name, "sensitive" | "ephemeral") && code_of(it, self.text) != "false"
            });
            if block.block_type == "variable" && is_marked && *address == format!("var.{label}") {
                uses.push((Use::Conceals, Share::Whole));
            }
            for attribute in &attributes {
                let Some(share) = attribute.expression.and_then(|it| self.share_in(it)) else {
                    continue;
                };
                match &*block.block_type {
                    "output" if is_marked => uses.push((Use::Conceals, share)),
                    "output" if attribute.name == "value" => {
                        uses.push((Use::Output(label.to_owned()), share));
                    }
                    "locals" => {
                        let local = Name::new(directory, format!("local.{}", attribute.name));
                        uses.push((Use::PassesTo(local), share));
                    }
                    "module" => {
                        if let Some(call) = Call::of(self.workspace, directory, block, self.text) {
                            let variable =
                                Name::new(&call.called, format!("var.{}", attribute.name));
                            uses.push((Use::Argument(call, variable), share));
                        }
                    }
                    _ => {}
                }
            }
        }
    }

    /// Returns `None` unless an expression reads the name.
    fn share_in(&self, expression: Expression<'_>) -> Option<Share> {
        let code = self.text.get(expression.range())?;
        if !code.contains(&self.name.address) {
            return None;
        }
        let position = variables(expression).iter().position(|it| self.is_read_by(it))?;
        // A member or an element counts as the whole.
        Some(if position == 0 && selects_from_first(expression) {
            Share::Whole
        } else {
            Share::Part
        })
    }

    /// Whether an expression has a call of `sensitive` whose argument reads the name.
    fn wraps(&self, expression: Expression<'_>) -> bool {
        let all = variables_and_calls(expression, "sensitive");
        let mut calls = all.iter().filter(|it| it.root() == Some("sensitive()"));
        calls.any(|call| {
            let mut inside = all.iter().filter(|it| call.range.contains(&it.range.start));
            inside.any(|it| self.is_read_by(it) && !self.is_index(it))
        })
    }

    /// Whether a reference only chooses among the members of a name, as the second does in `var.logins[var.stage]`.
    fn is_index(&self, reference: &Traversal) -> bool {
        let before = self.text.get(..reference.range.start).and_then(|it| it.strip_suffix('['));
        let name = before.and_then(|it| it.rsplit(|c| !is_in_name(c) && c != '.').next());
        let after = self.text.get(reference.range.end..).unwrap_or_default();
        name.is_some_and(|it| it.contains('.')) && after.starts_with(']')
    }

    fn is_read_by(&self, reference: &Traversal) -> bool {
        let (Some(root), Some(second)) = (reference.root(), reference.steps.get(1)) else {
            return false;
        };
        let StepKind::Attribute(label) = &second.kind else { return false };
        if self.name.address.split_once('.') != Some((root, label)) {
            return false;
        }
        let after = self.text.get(second.range.end..).unwrap_or_default();
        self.name.output.as_ref().is_none_or(|output| may_select(after, output))
    }
}

/// Whether the other names in an expression only choose a part of the first, as in `var.logins[each.key]`.
fn selects_from_first(expression: Expression<'_>) -> bool {
    match expression {
        Expression::Native(ast::Expression::Traversal(_)) => true,
        Expression::Native(ast::Expression::Call(it)) => {
            matches!(&*it.name(), "element" | "lookup")
        }
        _ => false,
    }
}

/// Whether the code after `module.NAME` may select an output. It does not if it names another, as `[each.key].port` does.
fn may_select(after: &str, output: &str) -> bool {
    // A traversal ends before a computed index or a splat, so this reads the text.
    let mut rest = after.strip_prefix(".*").unwrap_or(after);
    if let Some((index, further)) = rest.strip_prefix('[').and_then(|it| it.split_once(']')) {
        if index.contains('[') || index.trim_matches(['"', '\\']) == output {
            return true;
        }
        rest = further;
    }
    let selected = rest.strip_prefix('.').and_then(|it| it.split(|c| !is_in_name(c)).next());
    selected.is_none_or(|name| name == output || !name.starts_with(char::is_alphabetic))
}

fn is_in_name(c: char) -> bool {
    c.is_alphanumeric() || matches!(c, '_' | '-')
}

/// Lists the files of a module that have a word, each with its text.
fn files_with(workspace: &Workspace, directory: &str, word: &str) -> Vec<(String, Arc<str>)> {
    let mut all = Vec::new();
    for path in workspace.module_files(directory) {
        if let Some(text) = text_of(workspace, &path).filter(|it| it.contains(word)) {
            all.push((path, text));
        }
    }
    all
}

pub(super) fn text_of(workspace: &Workspace, path: &str) -> Option<Arc<str>> {
    let bytes = workspace.files().read(path, input::MAX_BYTES).ok()??;
    strata_codec::decode(path, bytes.into_vec()).ok()
}

fn is_json(path: &str) -> bool {
    path.to_ascii_lowercase().ends_with(".json")
}

fn blocks_of<'t>(body: &Body<'t>) -> Vec<Block<'t>> {
    let mut schema = Schema::new().block("locals", [""; 0]);
    for kind in ["variable", "output", "module"] {
        schema = schema.block(kind, ["name"]);
    }
    body.partial_content(&schema).0.blocks
}

fn code_of<'t>(attribute: &Attribute<'_>, text: &'t str) -> &'t str {
    attribute.expression.and_then(|it| text.get(it.range())).unwrap_or_default()
}

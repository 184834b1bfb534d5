//! Lists the names that are valid at an offset. Only the tokens of its own top-level block decide where that is.

use crate::disclosure::shown_hcl_type;
use strata_syntax::SyntaxKind as Kind;
use strata_syntax::ast::{Expression, Object, ObjectItem};
use strata_syntax::{lex, parse_expression};

use super::hover::functions;
use super::modules::{Module, Modules, address_of};
use crate::data::{self, Role};
use crate::kind::FileKind;
use crate::request::{Request, line_after};
use crate::{Completions, SymbolKind};

/// Stands for any index among the steps of a reference.
const INDEX: &str = "[]";

/// Where an offset is.
enum Context {
    /// At the start of a line. It has the types and the labels of the blocks around that.
    Name(Vec<String>),
    /// In the first label of a `resource`.
    ResourceType,
    Expression,
}

pub(crate) fn completions(request: &Request<'_>, offset: usize) -> Option<Completions> {
    let modules = Modules::new(request);
    if request.kind == FileKind::Data {
        let (Role::Key, typed) = data::typed_at(request.text, offset)? else { return None };
        let mut all = Completions::new(typed, offset);
        for module in modules.root_modules().iter().filter(|_| crate::values::is_data(request)) {
            add_variables(&mut all, module, data::suffix_of_key(request.text, offset));
        }
        return Some(all);
    }
    let before = request.text.get(..offset)?;
    let (lead, mut names) = split_reference(before);
    let mut all = Completions::new(names.pop()?, offset);
    let suffix = if line_after(request.text, offset).contains('=') { "" } else { " = " };
    let is_layered = request.kind == FileKind::Hcl && request.with_layers().is_some();
    match (context(lead)?, modules.own()) {
        (Context::Name(header), None) if header.is_empty() => {
            for module in modules.root_modules() {
                add_variables(&mut all, &module, suffix);
            }
        }
        (_, None) => return None,
        (Context::ResourceType, _) if is_layered => {
            for name in strata_apply::type_names() {
                all.add(name, SymbolKind::Type, "", "");
            }
        }
        (Context::ResourceType, _) => return None,
        (Context::Name(header), Some((module, _))) => {
            match &header.iter().map(String::as_str).collect::<Vec<_>>()[..] {
                ["module", call] => {
                    add_variables(&mut all, &*modules.called(&module, call)?, suffix);
                }
                ["resource", ty, _] if is_layered => {
                    let (blocks, arguments): (Vec<_>, _) = strata_apply::property_names(ty)
                        .into_iter()
                        .chain(["control", "count", "depends_on", "for_each"])
                        .partition(|it| matches!(*it, "control" | "health_check"));
                    add_arguments(&mut all, arguments, suffix);
                    add_arguments(&mut all, blocks, " ");
                }
                ["resource", _, _, "health_check"] if is_layered => {
                    add_arguments(&mut all, strata_apply::health_check_names(), suffix);
                }
                ["resource", _, _, "control"] | ["module", _, "control"] if is_layered => {
                    add_arguments(&mut all, strata_manifest::outline::CONTROL_ARGUMENTS, suffix);
                }
                _ => return None,
            }
        }
        (Context::Expression, Some((module, _))) => {
            modules.add_references(&mut all, &module, &names, is_layered);
        }
    }
    Some(all)
}

/// Splits the reference that ends a text into its steps. Also returns the text before it.
fn split_reference(text: &str) -> (&str, Vec<&str>) {
    let is_in_reference = |c: char| c.is_alphanumeric() || "_-.".contains(c);
    let mut lead = text.trim_end_matches(is_in_reference);
    let mut steps: Vec<_> = text[lead.len()..].split('.').collect();
    // After an index, the steps start with a dot.
    while let ["", _, ..] = steps[..]
        && let Some((indexed, _)) = lead.strip_suffix(']').and_then(|it| it.rsplit_once('['))
    {
        lead = indexed.trim_end_matches(is_in_reference);
        steps.splice(..1, indexed[lead.len()..].split('.').chain([INDEX]));
    }
    (lead, steps)
}

/// `before` is the file up to the name that is being typed. Returns `None` in a comment or a string.
fn context(before: &str) -> Option<Context> {
    // Errors in earlier blocks do not matter, so it starts at the last line that looks like a header.
    let mut start = 0;
    for (at, _) in before.match_indices('\n') {
        let line = line_after(before, at + 1);
        if line.starts_with(char::is_alphabetic) && line.contains('{') && !line.contains('=') {
            start = at + 1;
        }
    }
    // The last token is then the one that the name would be.
    let text = format!("{}x", &before[start..]);
    // For each open bracket, the header of its block if it opens one.
    let mut open: Vec<Option<Vec<String>>> = Vec::new();
    let mut line = Vec::new();
    let mut end = 0;
    for token in lex(&text).into_iter().filter(|it| it.kind != Kind::EndOfFile) {
        let written = &text[end..token.end as usize];
        end = token.end as usize;
        let opens_block = token.kind == Kind::LBrace
            && open.last().is_none_or(Option::is_some)
            && line.iter().all(|(kind, _)| *kind != Kind::Equal);
        match token.kind {
            Kind::LBrace if opens_block => {
                let words =
                    line.iter().filter(|(kind, _)| matches!(kind, Kind::Ident | Kind::QuotedText));
                open.push(Some(words.map(|(_, word): &(Kind, &str)| (*word).to_owned()).collect()));
            }
            Kind::LBrace | Kind::LBracket | Kind::LParen => open.push(None),
            Kind::RBrace | Kind::RBracket | Kind::RParen => drop(open.pop()),
            _ => {}
        }
        if token.kind == Kind::Newline || opens_block {
            line.clear();
        } else if token.kind != Kind::Whitespace {
            line.push((token.kind, written));
        }
    }
    match line[..] {
        [(Kind::Ident, _)] if open.iter().all(Option::is_some) => {
            Some(Context::Name(open.into_iter().flatten().flatten().collect()))
        }
        [(_, "resource"), (Kind::QuoteOpen, _), _] if open.is_empty() => {
            Some(Context::ResourceType)
        }
        [.., (Kind::Ident, _)] => Some(Context::Expression),
        _ => None,
    }
}

fn add_variables(all: &mut Completions, module: &Module, suffix: &'static str) {
    add_declared(all, module, "var.", suffix);
}

/// Adds the next step of each address that starts with a prefix.
fn add_declared(all: &mut Completions, module: &Module, prefix: &str, suffix: &'static str) {
    for (file, declaration) in module.declarations() {
        let Some(rest) = declaration.address.strip_prefix(prefix) else { continue };
        match rest.split_once('.') {
            Some(("output", _)) => {}
            Some((step, _)) => all.add(step, SymbolKind::Module, "", ""),
            None => {
                let ty = declaration.value_of("type").filter(|_| prefix == "var.");
                let ty = ty.map_or("", |it| shown_hcl_type(file.text_of(it)));
                all.add(rest, declaration.kind(), ty, suffix);
            }
        }
    }
}

impl Modules<'_> {
    /// `names` are the complete steps before the one that is being typed.
    fn add_references(
        &self,
        all: &mut Completions,
        module: &Module,
        names: &[&str],
        is_layered: bool,
    ) {
        match names {
            [] => {
                let table = functions(self.request);
                for name in
                    table.names().into_iter().filter(|name| all.fits(name)).collect::<Vec<_>>()
                {
                    let signature = table.get(name.into()).map(|it| it.signature(name));
                    all.add(name, SymbolKind::Function, &signature.unwrap_or_default(), "");
                }
                let own: &[_] = if is_layered {
                    &["facts", "local", "module", "resource"]
                } else {
                    &["terraform"]
                };
                for name in own.iter().chain(&["count", "each", "path", "var"]) {
                    all.add(name, SymbolKind::Module, "", "");
                }
                if !is_layered {
                    add_declared(all, module, "", "");
                }
            }
            ["facts", path @ ..] if is_layered => all.add_facts(self.request, path),
            ["each"] => add_properties(all, ["key", "value"]),
            ["count"] => add_properties(all, ["index"]),
            ["path"] => add_properties(all, ["module", "root"]),
            ["terraform"] => add_properties(all, ["workspace"]),
            ["module", call] | ["module", call, INDEX] => {
                if let Some(called) = self.called(module, call) {
                    add_declared(all, &called, "output.", "");
                }
            }
            ["resource"] => {
                let resources =
                    module.declarations().filter(|(_, it)| it.kind() == SymbolKind::Block);
                let types = resources.filter_map(|(_, it)| it.address.split('.').next());
                add_properties(all, types.filter(|it| !["data", "ephemeral"].contains(it)));
            }
            ["resource", ty] => add_declared(all, module, &format!("{ty}."), ""),
            ["resource", ty, _] | ["resource", ty, _, INDEX] if is_layered => {
                add_properties(all, strata_apply::property_names(ty));
            }
            _ => {
                add_declared(all, module, &format!("{}.", names.join(".")), "");
                add_properties(all, members(module, names).iter().flatten().map(String::as_str));
            }
        }
    }
}

fn add_properties<'n>(all: &mut Completions, names: impl IntoIterator<Item = &'n str>) {
    add_arguments(all, names, "");
}

fn add_arguments<'n>(
    all: &mut Completions,
    names: impl IntoIterator<Item = &'n str>,
    suffix: &'static str,
) {
    for name in names {
        all.add(name, SymbolKind::Property, "", suffix);
    }
}

/// Lists the members that the type of a variable, or the braces of a local, spell out at the end of a reference.
fn members(module: &Module, names: &[&str]) -> Option<Vec<String>> {
    let (address, count) = address_of(names)?;
    let (file, declaration) = module.declaration(&address)?;
    let attribute = match names {
        ["var", ..] => "type",
        ["local", name, ..] => name,
        _ => return None,
    };
    let tree = parse_expression(file.text_of(declaration.value_of(attribute)?));
    let mut written = Expression::cast(tree.root().expressions().next()?)?;
    for name in &names[count..] {
        written = match object_in(written) {
            Some(object) => object.items().find(|it| it.key_name() == Some(name))?.value()?,
            None => element_in(written)?,
        };
    }
    let items = object_in(written)?.items();
    Some(items.filter_map(ObjectItem::key_name).map(str::to_owned).collect())
}

/// Returns the type of the elements of a map or a list.
fn element_in(ty: Expression<'_>) -> Option<Expression<'_>> {
    let Expression::Call(call) = ty else { return None };
    let argument = call.arguments().next()?;
    match &*call.name() {
        "list" | "map" => Some(argument),
        "optional" => element_in(argument),
        _ => None,
    }
}

fn object_in(expression: Expression<'_>) -> Option<Object<'_>> {
    match expression {
        Expression::Object(object) => Some(object),
        Expression::Call(call) if ["object", "optional"].contains(&&*call.name()) => {
            object_in(call.arguments().next()?)
        }
        _ => None,
    }
}

//! Lists the names that are valid at an offset. Only the tokens of its own top-level block decide where that is.

use strata_syntax::SyntaxKind as Kind;
use strata_syntax::ast::{Expression, Object};
use strata_syntax::{lex, parse_expression};

use super::hover::functions;
use super::modules::{Module, Modules, address_of};
use crate::data::{self, Role};
use crate::kind::FileKind;
use crate::request::{Request, line_after};
use crate::{Completions, SymbolKind};

/// Where an offset is.
enum Context {
    /// At the start of a line, in the top-level block with this header or outside all blocks.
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
    let is_in_reference = |c: char| c.is_alphanumeric() || "_-.".contains(c);
    let lead = before.trim_end_matches(is_in_reference);
    let mut names: Vec<_> = before[lead.len()..].split('.').collect();
    let mut all = Completions::new(names.pop()?, offset);
    let suffix = if line_after(request.text, offset).contains('=') { "" } else { " = " };
    let is_layered = request.kind == FileKind::Hcl && request.project().is_some();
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
                    for name in strata_apply::property_names(ty).into_iter().chain([
                        "count",
                        "depends_on",
                        "for_each",
                    ]) {
                        all.add(
                            name,
                            SymbolKind::Property,
                            "",
                            if name == "health_check" { " " } else { suffix },
                        );
                    }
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
    let mut header = Vec::new();
    let mut depth = 0_usize;
    let mut is_block = false;
    let mut line = Vec::new();
    let mut end = 0;
    for token in lex(&text).into_iter().filter(|it| it.kind != Kind::EndOfFile) {
        let written = &text[end..token.end as usize];
        end = token.end as usize;
        match token.kind {
            Kind::LBrace | Kind::LBracket | Kind::LParen if depth == 0 => {
                is_block =
                    token.kind == Kind::LBrace && line.iter().all(|(kind, _)| *kind != Kind::Equal);
                let words =
                    line.iter().filter(|(kind, _)| matches!(kind, Kind::Ident | Kind::QuotedText));
                header = words.map(|(_, word): &(Kind, &str)| (*word).to_owned()).collect();
                depth = 1;
            }
            Kind::LBrace | Kind::LBracket | Kind::LParen => depth += 1,
            Kind::RBrace | Kind::RBracket | Kind::RParen => depth = depth.saturating_sub(1),
            _ => {}
        }
        if token.kind == Kind::Newline || token.kind == Kind::LBrace && depth == 1 && is_block {
            line.clear();
        } else if token.kind != Kind::Whitespace {
            line.push((token.kind, written));
        }
    }
    match line[..] {
        [(Kind::Ident, _)] if depth == 0 => Some(Context::Name(Vec::new())),
        [(Kind::Ident, _)] if depth == 1 && is_block => Some(Context::Name(header)),
        [(_, "resource"), (Kind::QuoteOpen, _), _] if depth == 0 => Some(Context::ResourceType),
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
                // The rest of a type may have defaults.
                let ty = ty.and_then(|it| file.text_of(it).split(['{', '"']).next());
                all.add(
                    rest,
                    declaration.kind(),
                    ty.unwrap_or_default().trim_end_matches('('),
                    suffix,
                );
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
            ["facts", path @ ..] if is_layered => {
                let fleet =
                    self.request.workspace.and_then(|it| it.fleet_around(self.request.path).ok());
                for name in fleet.map(|it| it.fact_names(path)).unwrap_or_default() {
                    all.add(name, SymbolKind::Property, "", "");
                }
            }
            ["each"] => add_properties(all, ["key", "value"]),
            ["count"] => add_properties(all, ["index"]),
            ["path"] => add_properties(all, ["module", "root"]),
            ["terraform"] => add_properties(all, ["workspace"]),
            ["module", call] => {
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
            ["resource", ty, _] if is_layered => {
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
    for name in names {
        all.add(name, SymbolKind::Property, "", "");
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
    let mut object = object_in(Expression::cast(tree.root().expressions().next()?)?)?;
    for name in &names[count..] {
        object = object_in(object.items().find(|it| it.key_name() == Some(name))?.value()?)?;
    }
    Some(
        object
            .items()
            .filter_map(strata_syntax::ast::ObjectItem::key_name)
            .map(str::to_owned)
            .collect(),
    )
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

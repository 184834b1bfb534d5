//! The answers that need only the text of a file, and so never wait for a site.

use std::ops::Range;
use std::path::Path;

use strata_codec::yaml::{Flavor, Outline};
use strata_edit::format::format_named;
use strata_puppet::Language;
use strata_puppet::symbols::{FileSymbols, Name, ScopeKind};
use strata_syntax::ast::{Body, Item};
use strata_syntax::parse_body;

use crate::kind::{FileKind, is_json};
use crate::repair::{Repair, Syntax};
use crate::{Symbol, SymbolKind, TextEdit};

/// Lists the definitions, blocks or root keys of a file.
pub fn symbols(path: &Path, text: &str) -> Vec<Symbol> {
    match FileKind::of(path) {
        FileKind::Puppet(language) => of_puppet(text, language),
        kind if kind.is_hcl() && !is_json(path) => {
            Body::cast(parse_body(text).root()).map_or_default(of_hcl)
        }
        FileKind::Other => Vec::new(),
        _ => {
            let repair = Repair::new("", text, Syntax::Yaml(Flavor::Psych));
            of_data(repair.as_ref().map_or(text, |it| &it.text))
        }
    }
}

/// Formats an HCL file as `strata fmt` does. Returns `None` for another language, or for a file with errors.
pub fn format(path: &Path, text: &str) -> Option<Vec<TextEdit>> {
    if !FileKind::of(path).is_hcl() || is_json(path) {
        return None;
    }
    let tree = parse_body(text);
    let new = format_named(&path.to_string_lossy(), &tree)?;
    if new.split('\n').count() != text.split('\n').count() {
        return Some(vec![TextEdit::between(text, &new)]);
    }
    // With one edit for each line, the cursor and the marks stay where they are.
    let mut edits = Vec::new();
    let mut start = 0;
    for (old, new) in text.split('\n').zip(new.split('\n')) {
        if old != new {
            let [old, new] = [old, new].map(|line| line.strip_suffix('\r').unwrap_or(line));
            edits.push(TextEdit { range: start..start + old.len(), text: new.to_owned() });
        }
        start += old.len() + 1;
    }
    Some(edits)
}

fn symbol(name: &str, kind: SymbolKind, range: Range<usize>, name_range: Range<usize>) -> Symbol {
    let range = range.start.min(name_range.start)..range.end.max(name_range.end);
    // The protocol forbids an empty name.
    let name = if name.trim().is_empty() { "…" } else { name };
    Symbol { name: name.to_owned(), kind, range, name_range, children: Vec::new() }
}

fn of_puppet(text: &str, language: Language) -> Vec<Symbol> {
    let file = FileSymbols::read(text, language);
    let variables = |scope| {
        let variable = |(name, it): (&str, &strata_puppet::symbols::Occurrence)| {
            let end = it.value.as_ref().map_or(it.range.end, |value| value.end);
            symbol(&format!("${name}"), SymbolKind::Variable, it.range.start..end, it.range.clone())
        };
        file.bindings(scope).map(variable).collect::<Vec<_>>()
    };
    let mut all = variables(0);
    for it in file.occurrences.iter().filter(|it| it.is_definition) {
        let kind = match it.name {
            Name::Class(_) => SymbolKind::Class,
            Name::ResourceType(_) | Name::DataType(_) => SymbolKind::Type,
            Name::Function(_) => SymbolKind::Function,
            _ => continue,
        };
        let name = &text[it.range.clone()];
        all.push(match &it.value {
            Some(value) => symbol(name, kind, value.clone(), it.range.clone()),
            None => Symbol {
                children: variables(it.scope),
                ..symbol(name, kind, file.scopes[it.scope].range.clone(), it.range.clone())
            },
        });
    }
    for (at, scope) in file.scopes.iter().enumerate().filter(|(_, it)| it.kind == ScopeKind::Node) {
        let keyword = scope.range.start..scope.range.start + "node".len();
        let name = format!("node {}", strata_diagnostics::one_line(&scope.name));
        let node = symbol(&name, SymbolKind::Block, scope.range.clone(), keyword);
        all.push(Symbol { children: variables(at), ..node });
    }
    all.sort_by_key(|it| it.range.start);
    all
}

/// The parser's limit on nesting bounds the recursion.
fn of_hcl(body: Body<'_>) -> Vec<Symbol> {
    let mut all = Vec::new();
    for item in body.items() {
        all.push(match item {
            Item::Attribute(it) => {
                symbol(it.name(), SymbolKind::Property, it.range(), it.name_range())
            }
            Item::Block(block) => {
                let kind = match block.block_type() {
                    "variable" => SymbolKind::Variable,
                    "module" => SymbolKind::Module,
                    _ => SymbolKind::Block,
                };
                let mut name = block.block_type().to_owned();
                for label in block.labels() {
                    name.extend([" ", label.node().text()]);
                }
                let children = block.body().map_or_default(of_hcl);
                Symbol { children, ..symbol(&name, kind, block.range(), block.def_range()) }
            }
        });
    }
    all
}

fn of_data(text: &str) -> Vec<Symbol> {
    let mut all = Vec::new();
    for entry in Outline::new(text).entries.iter().filter(|it| it.parent.is_none()) {
        if let Some(name) = entry.name {
            all.push(symbol(
                &name.to_string(),
                SymbolKind::Key,
                entry.key.start..entry.end,
                entry.key.clone(),
            ));
        }
    }
    all
}

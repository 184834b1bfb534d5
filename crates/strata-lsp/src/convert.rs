//! Gives the answers of the analysis the shapes of the protocol.

use gen_lsp_types as lsp;
use strata_diagnostics::Severity;
use strata_ide::{Completions, Finding, Hint, Symbol, SymbolKind, TextEdit};

use crate::document::Document;
use crate::lines::Lines;

const SOURCE: &str = "strata";

pub(crate) fn edit(lines: &Lines<'_>, edit: TextEdit) -> lsp::TextEdit {
    lsp::TextEdit { range: lines.range(&edit.range), new_text: edit.text }
}

pub(crate) fn diagnostic(lines: &Lines<'_>, finding: Finding) -> lsp::Diagnostic {
    let severity = match finding.severity {
        Severity::Error => lsp::DiagnosticSeverity::Error,
        Severity::Warning => lsp::DiagnosticSeverity::Warning,
        Severity::Note => lsp::DiagnosticSeverity::Information,
    };
    lsp::Diagnostic {
        range: lines.range(&finding.range),
        severity: Some(severity),
        code: Some(lsp::Code::String(finding.code.to_owned())),
        source: Some(SOURCE.to_owned()),
        message: lsp::Message::String(finding.message),
        ..lsp::Diagnostic::default()
    }
}

/// Says at the top of a file why it has no findings.
pub(crate) fn unchecked(reason: &str) -> lsp::Diagnostic {
    lsp::Diagnostic {
        severity: Some(lsp::DiagnosticSeverity::Warning),
        source: Some(SOURCE.to_owned()),
        message: lsp::Message::String(format!("the file was not checked: {reason}")),
        ..lsp::Diagnostic::default()
    }
}

pub(crate) fn hint(lines: &Lines<'_>, hint: Hint) -> lsp::InlayHint {
    lsp::InlayHint {
        position: lines.position(hint.offset),
        label: lsp::Label::String(hint.text),
        padding_left: Some(true),
        padding_right: None,
        kind: None,
        text_edits: None,
        tooltip: None,
        data: None,
    }
}

pub(crate) fn completions(document: &Document, found: Completions) -> lsp::CompletionList {
    let range = document.lines().range(&found.range);
    let mut items = Vec::new();
    for (rank, item) in found.items.into_iter().enumerate() {
        let edit = lsp::TextEdit { range, new_text: format!("{}{}", item.label, item.suffix) };
        items.push(lsp::CompletionItem {
            label: item.label,
            kind: Some(completion_kind(item.kind)),
            detail: Some(item.detail).filter(|it| !it.is_empty()),
            sort_text: Some(format!("{rank:03}")),
            text_edit: Some(lsp::CompletionItemTextEdit::TextEdit(edit)),
            ..lsp::CompletionItem::default()
        });
    }
    // The list is cut, and has only what fits the text so far.
    lsp::CompletionList { is_incomplete: true, items, ..lsp::CompletionList::default() }
}

pub(crate) fn symbols(lines: &Lines<'_>, all: Vec<Symbol>) -> Vec<lsp::DocumentSymbol> {
    let convert = |symbol: Symbol| {
        let (range, name_range) = (lines.range(&symbol.range), lines.range(&symbol.name_range));
        let children = Some(symbols(lines, symbol.children));
        lsp::DocumentSymbol::new(
            symbol.name,
            None,
            symbol_kind(symbol.kind),
            None,
            None,
            range,
            name_range,
            children,
        )
    };
    all.into_iter().map(convert).collect()
}

/// Adds some symbols and those inside them to a list, for an editor that cannot nest them.
pub(crate) fn flatten(
    all: Vec<lsp::DocumentSymbol>,
    uri: &lsp::Uri,
    container: Option<&str>,
    list: &mut Vec<lsp::SymbolInformation>,
) {
    for lsp::DocumentSymbol { name, kind, range, children, .. } in all {
        list.push(flat_symbol(
            name.clone(),
            kind,
            lsp::Location { uri: uri.clone(), range },
            container,
        ));
        flatten(children.unwrap_or_default(), uri, Some(&name), list);
    }
}

pub(crate) fn flat_symbol(
    name: String,
    kind: lsp::SymbolKind,
    location: lsp::Location,
    container: Option<&str>,
) -> lsp::SymbolInformation {
    let container_name = container.map(str::to_owned);
    let base = lsp::BaseSymbolInformation { name, kind, tags: None, container_name };
    lsp::SymbolInformation::new(None, location, base)
}

pub(crate) const fn symbol_kind(kind: SymbolKind) -> lsp::SymbolKind {
    match kind {
        SymbolKind::Class => lsp::SymbolKind::Class,
        SymbolKind::Directory | SymbolKind::File => lsp::SymbolKind::File,
        SymbolKind::Function => lsp::SymbolKind::Function,
        SymbolKind::Key => lsp::SymbolKind::Key,
        SymbolKind::Module => lsp::SymbolKind::Module,
        SymbolKind::Property => lsp::SymbolKind::Property,
        SymbolKind::Type => lsp::SymbolKind::Struct,
        SymbolKind::Variable => lsp::SymbolKind::Variable,
        _ => lsp::SymbolKind::Object,
    }
}

const fn completion_kind(kind: SymbolKind) -> lsp::CompletionItemKind {
    match kind {
        SymbolKind::Class => lsp::CompletionItemKind::Class,
        SymbolKind::Directory => lsp::CompletionItemKind::Folder,
        SymbolKind::File => lsp::CompletionItemKind::File,
        SymbolKind::Function => lsp::CompletionItemKind::Function,
        SymbolKind::Key => lsp::CompletionItemKind::Field,
        SymbolKind::Member => lsp::CompletionItemKind::EnumMember,
        SymbolKind::Module => lsp::CompletionItemKind::Module,
        SymbolKind::Property => lsp::CompletionItemKind::Property,
        SymbolKind::Variable => lsp::CompletionItemKind::Variable,
        _ => lsp::CompletionItemKind::Struct,
    }
}

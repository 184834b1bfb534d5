//! Puts each request to the analysis.

use gen_lsp_types::{
    CodeActionRequest, CompletionRequest, CompletionResponse, Definition, DefinitionRequest,
    DefinitionResponse, Diagnostic, DiagnosticRelatedInformation, ExecuteCommandRequest,
    HoverRequest, InlayHint, InlayHintParams, InlayHintRequest, Location,
    LspRequestMethod as Method, ReferenceParams, ReferencesRequest, TextDocumentPositionParams,
    WorkspaceSymbolRequest, WorkspaceSymbolResponse,
};
use lsp_server::{ErrorCode, RequestId};
use serde_json::Value;
use strata_ide::{Finding, Place};

use crate::client::{Reply, typed};
use crate::document::Document;
use crate::lines::Lines;
use crate::worker::Worker;
use crate::{actions, convert, hover};

impl Worker {
    pub(crate) fn answer(&mut self, id: &RequestId, method: &str, params: Value) -> Reply {
        let client = self.client.clone();
        let is_cancelled = || !client.is_waiting(id);
        match Method::from(method) {
            Method::TextDocumentDefinition => typed::<DefinitionRequest>(params, |params| {
                let (document, offset) = self.cursor(&params.text_document_position_params)?;
                let places = self.analysis.definition(&document.path, offset);
                Some(DefinitionResponse::Definition(Definition::LocationList(
                    self.locations(&places),
                )))
            }),
            Method::TextDocumentHover => typed::<HoverRequest>(params, |params| {
                let (document, offset) = self.cursor(&params.text_document_position_params)?;
                let found = self.analysis.hover(&document.path, offset)?;
                Some(hover::convert(&document.lines(), &found, self.abilities.reads_markdown))
            }),
            Method::TextDocumentCompletion => typed::<CompletionRequest>(params, |params| {
                let (document, offset) = self.cursor(&params.text_document_position_params)?;
                let found = self.analysis.completions(&document.path, offset);
                Some(CompletionResponse::CompletionList(convert::completions(&document, found)))
            }),
            Method::TextDocumentReferences => {
                typed::<ReferencesRequest>(params, |params| self.references(&params, &is_cancelled))
            }
            Method::TextDocumentInlayHint => {
                typed::<InlayHintRequest>(params, |params| self.hints(&params))
            }
            Method::TextDocumentCodeAction => {
                typed::<CodeActionRequest>(params, |params| self.actions(&params))
            }
            Method::WorkspaceSymbol => {
                typed::<WorkspaceSymbolRequest>(params, |params| Some(self.search(&params.query)))
            }
            Method::WorkspaceExecuteCommand => typed::<ExecuteCommandRequest>(params, |params| {
                if params.command == actions::FIX_COMMAND {
                    return self.fix(params);
                }
                self.execute(&params, &is_cancelled)
            }),
            _ => Err((ErrorCode::MethodNotFound, format!("`{method}` is not supported"))),
        }
    }

    pub(crate) fn diagnostics(&mut self, document: &Document) -> Vec<Diagnostic> {
        let lines = document.lines();
        let findings = self.analysis.findings(&document.path);
        findings.into_iter().map(|finding| self.diagnostic(&lines, finding)).collect()
    }

    pub(crate) fn diagnostic(&self, lines: &Lines<'_>, finding: Finding) -> Diagnostic {
        let mut related = Vec::new();
        for (place, message) in &finding.related {
            if let Some(location) = self.location(place) {
                related.push(DiagnosticRelatedInformation { location, message: message.clone() });
            }
        }
        let related_information = (!related.is_empty()).then_some(related);
        Diagnostic { related_information, ..convert::diagnostic(lines, finding) }
    }

    fn cursor(&mut self, params: &TextDocumentPositionParams) -> Option<(Document, usize)> {
        let document = self.document(&params.text_document.uri)?;
        let offset = document.lines().offset(params.position);
        Some((document, offset))
    }

    fn references(
        &mut self,
        params: &ReferenceParams,
        is_cancelled: &dyn Fn() -> bool,
    ) -> Option<Vec<Location>> {
        let (document, offset) = self.cursor(&params.text_document_position_params)?;
        let mut found = self.analysis.references(&document.path, offset, is_cancelled);
        found.retain(|(_, is_definition)| params.context.include_declaration || !is_definition);
        Some(self.locations(&found.into_iter().map(|(place, _)| place).collect::<Vec<_>>()))
    }

    fn hints(&mut self, params: &InlayHintParams) -> Option<Vec<InlayHint>> {
        let document = self.document(&params.text_document.uri)?;
        let lines = document.lines();
        let hints = self.analysis.hints(&document.path, lines.offsets(params.range));
        Some(hints.into_iter().map(|hint| convert::hint(&lines, hint)).collect())
    }

    fn search(&mut self, query: &str) -> WorkspaceSymbolResponse {
        let mut symbols = Vec::new();
        for (name, kind, place) in self.analysis.search(query) {
            let Some(location) = self.location(&place) else { continue };
            symbols.push(convert::flat_symbol(name, convert::symbol_kind(kind), location, None));
        }
        WorkspaceSymbolResponse::SymbolInformationList(symbols)
    }

    fn location(&self, place: &Place) -> Option<Location> {
        self.locations(std::slice::from_ref(place)).pop()
    }

    fn locations(&self, places: &[Place]) -> Vec<Location> {
        let mut all = Vec::new();
        for in_file in places.chunk_by(|a, b| a.path == b.path) {
            let Place { path, text, .. } = &in_file[0];
            let (uri, lines) = match self.documents.values().find(|it| it.path == *path) {
                Some(open) => (Some(open.uri.clone()), open.lines()),
                None => (self.aliases.uri_of(path), Lines::new(text)),
            };
            let Some(uri) = uri else { continue };
            all.extend(
                in_file
                    .iter()
                    .map(|it| Location { uri: uri.clone(), range: lines.range(&it.range) }),
            );
        }
        all
    }
}

//! What the server and the editor can do.

use serde_json::{Value, json};

use crate::render;

/// The abilities of the editor that change an answer.
#[derive(Clone, Copy, Default)]
pub(crate) struct Abilities {
    pub reads_markdown: bool,
    pub shows_documents: bool,
    pub refreshes_hints: bool,
}

impl Abilities {
    /// Reads the parameters of `initialize`. It ignores the rest, where editors differ from the specification.
    pub(crate) fn of(params: &Value) -> Self {
        let editor = &params["capabilities"];
        let formats = editor["textDocument"]["hover"]["contentFormat"].as_array();
        Self {
            reads_markdown: formats.is_some_and(|all| all.contains(&json!("markdown"))),
            shows_documents: editor["window"]["showDocument"]["support"] == true,
            refreshes_hints: editor["workspace"]["inlayHint"]["refreshSupport"] == true,
        }
    }
}

/// Returns the result of `initialize`.
pub(crate) fn of_server(version: &str) -> Value {
    json!({
        "serverInfo": { "name": "strata", "version": version },
        "capabilities": {
            "positionEncoding": "utf-16",
            "textDocumentSync": {
                "openClose": true,
                "change": gen_lsp_types::TextDocumentSyncKind::Incremental,
            },
            "completionProvider": { "triggerCharacters": ["$", ".", ":", "/", "'", "\""] },
            "codeActionProvider": { "codeActionKinds": ["quickfix", "source"] },
            "executeCommandProvider": { "commands": [render::COMMAND] },
            "definitionProvider": true,
            "referencesProvider": true,
            "hoverProvider": true,
            "inlayHintProvider": true,
            "documentSymbolProvider": true,
            "workspaceSymbolProvider": true,
            "documentFormattingProvider": true,
        },
    })
}

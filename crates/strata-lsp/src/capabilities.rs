//! What the server and the editor can do.

use serde_json::{Value, json};

use crate::{actions, render};

/// The abilities of the editor that change an answer.
#[derive(Clone, Copy, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub(crate) struct Abilities {
    pub reads_markdown: bool,
    pub shows_documents: bool,
    pub refreshes_hints: bool,
    pub nests_symbols: bool,
    /// Without it, a code action can only be a command.
    pub reads_actions: bool,
}

impl Abilities {
    /// Reads the parameters of `initialize`. It ignores the rest, where editors differ from the specification.
    pub(crate) fn of(params: &Value) -> Self {
        let editor = &params["capabilities"];
        let document = &editor["textDocument"];
        let formats = document["hover"]["contentFormat"].as_array();
        Self {
            reads_markdown: formats.is_some_and(|all| all.contains(&json!("markdown"))),
            shows_documents: editor["window"]["showDocument"]["support"] == true,
            refreshes_hints: editor["workspace"]["inlayHint"]["refreshSupport"] == true,
            nests_symbols: document["documentSymbol"]["hierarchicalDocumentSymbolSupport"] == true,
            reads_actions: document["codeAction"]["codeActionLiteralSupport"].is_object(),
        }
    }
}

/// Returns the result of `initialize`.
pub(crate) fn of_server(version: &str, editor: Abilities) -> Value {
    let mut actions = json!({ "codeActionKinds": ["quickfix", "source"] });
    let mut commands = vec![render::COMMAND];
    if !editor.reads_actions {
        actions = true.into();
        commands.push(actions::FIX_COMMAND);
    }
    json!({
        "serverInfo": { "name": "strata", "version": version },
        "capabilities": {
            "positionEncoding": "utf-16",
            "textDocumentSync": {
                "openClose": true,
                "change": gen_lsp_types::TextDocumentSyncKind::Incremental,
            },
            "completionProvider": { "triggerCharacters": ["$", ".", ":", "/", "'", "\""] },
            "codeActionProvider": actions,
            "executeCommandProvider": { "commands": commands },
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

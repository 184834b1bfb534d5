//! Code actions: fixes and rendering.

use gen_lsp_types::{
    ApplyWorkspaceEditParams, ApplyWorkspaceEditRequest, CodeAction, CodeActionKind,
    CodeActionParams, CodeActionResponse, Command, ExecuteCommandParams, WorkspaceEdit,
};
use serde_json::{Value, from_value, json};

use crate::convert;
use crate::worker::Worker;

/// A fix for an editor that knows only commands. Its argument is the edit.
pub(crate) const FIX_COMMAND: &str = "strata.fix";

impl Worker {
    pub(crate) fn actions(&mut self, params: &CodeActionParams) -> Option<Vec<CodeActionResponse>> {
        let document = self.document(&params.text_document.uri)?;
        let is_wanted = |kind| params.context.only.as_ref().is_none_or(|only| only.contains(&kind));
        let lines = document.lines();
        let mut actions = Vec::new();
        if is_wanted(CodeActionKind::QuickFix) {
            for fix in self.analysis.fixes(&document.path, lines.offsets(params.range)) {
                let changes = [(document.uri.clone(), vec![convert::edit(&lines, fix.edit)])];
                actions.push(CodeAction {
                    title: fix.title,
                    kind: Some(CodeActionKind::QuickFix),
                    diagnostics: Some(vec![self.diagnostic(&lines, fix.finding)]),
                    edit: Some(WorkspaceEdit {
                        changes: Some(changes.into()),
                        ..WorkspaceEdit::default()
                    }),
                    ..CodeAction::default()
                });
            }
        }
        if is_wanted(CodeActionKind::Source) {
            actions.extend(self.render_actions(&document));
        }
        let response =
            if self.abilities.reads_actions { CodeActionResponse::CodeAction } else { as_command };
        Some(actions.into_iter().map(response).collect())
    }

    /// Asks the editor to make the edit of a [`FIX_COMMAND`].
    pub(crate) fn fix(&self, params: ExecuteCommandParams) -> Option<Value> {
        let edit = from_value(params.arguments?.pop()?).ok()?;
        let params = ApplyWorkspaceEditParams { label: None, edit, metadata: None };
        self.client.ask::<ApplyWorkspaceEditRequest>(params);
        None
    }
}

fn as_command(CodeAction { title, command, edit, .. }: CodeAction) -> CodeActionResponse {
    CodeActionResponse::Command(command.unwrap_or_else(|| Command {
        title,
        command: FIX_COMMAND.to_owned(),
        arguments: Some(vec![json!(edit)]),
        tooltip: None,
    }))
}

//! Renders a template for a host that the user chooses, and shows the result as a file.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use gen_lsp_types::{
    CodeAction, CodeActionKind, Command, ExecuteCommandParams, MessageActionItem, MessageType,
    ShowDocumentParams, ShowDocumentRequest, ShowMessageRequest, ShowMessageRequestParams, Uri,
};
use lsp_server::Response;
use serde_json::{Value, json};
use strata_ide::Rendering;

use crate::document::Document;
use crate::uris;
use crate::worker::Worker;

/// Its arguments are the URI of an open template, and a host. Without the host, it asks for one.
pub(crate) const COMMAND: &str = "strata.render";

/// It has the last host of each site, as a JSON object.
const HOSTS_FILE: &str = "hosts.json";

impl Worker {
    pub(crate) fn render_actions(&mut self, document: &Document) -> Vec<CodeAction> {
        if !self.analysis.is_template(&document.path) {
            return Vec::new();
        }
        let action = |title: String, arguments| CodeAction {
            title: title.clone(),
            kind: Some(CodeActionKind::Source),
            command: Some(Command {
                title,
                command: COMMAND.to_owned(),
                arguments: Some(arguments),
                tooltip: None,
            }),
            ..CodeAction::default()
        };
        let mut actions = vec![action("Render for a host…".to_owned(), vec![json!(document.uri)])];
        let site = self.site_name(document);
        if let Some(host) = self.last_hosts().get(&site) {
            actions.insert(
                0,
                action(format!("Render for {host}"), vec![json!(document.uri), json!(host)]),
            );
        }
        actions
    }

    /// Returns the rendered text, if the host is known by now.
    pub(crate) fn execute(
        &mut self,
        params: &ExecuteCommandParams,
        is_cancelled: &dyn Fn() -> bool,
    ) -> Option<Value> {
        let argument = |at: usize| params.arguments.as_ref()?.get(at)?.as_str();
        let document = argument(0).and_then(|uri| self.document(&Uri(uri.to_owned())));
        let Some(document) = document.filter(|_| params.command == COMMAND) else {
            self.client.show(
                MessageType::Error,
                &format!("the only command is `{COMMAND}`, for an open template"),
            );
            return None;
        };
        let hosts = match argument(1) {
            Some(host) => vec![host.to_owned()],
            None => self.analysis.hosts_of_template(&document.path, is_cancelled),
        };
        match &hosts[..] {
            _ if is_cancelled() => {}
            [] => self
                .client
                .show(MessageType::Warning, "Strata has found no host that uses this template"),
            [host] => return self.render(&document, host).map(Value::String),
            _ => {
                let choice = |title: &String| MessageActionItem {
                    title: title.clone(),
                    ..MessageActionItem::default()
                };
                let id = self.client.ask::<ShowMessageRequest>(ShowMessageRequestParams {
                    kind: MessageType::Info,
                    message: "Render for which host?".to_owned(),
                    actions: Some(hosts.iter().map(choice).collect()),
                });
                self.choice = Some((id, document.uri));
            }
        }
        None
    }

    /// Goes on after the user has chosen a host. The editor's other responses have nothing of use.
    pub(crate) fn take_choice(&mut self, response: Response) {
        if let Some((_, uri)) = self.choice.take_if(|(id, _)| *id == response.id)
            && let Ok(chosen) = response.response_result
            && let Some(host) = chosen["title"].as_str()
            && let Some(document) = self.document(&uri)
        {
            self.render(&document, host);
        }
    }

    fn render(&mut self, template: &Document, host: &str) -> Option<String> {
        let text = match self.analysis.render(&template.path, host) {
            Ok(renderings) => joined(&renderings),
            Err(reason) => {
                let message = format!("cannot render the template for {host}: {reason}");
                self.client.show(MessageType::Error, &message);
                return None;
            }
        };
        match self.save(template, host, &text).map(|path| (uris::uri_of(&path), path)) {
            Ok((Some(uri), _)) if self.abilities.shows_documents => {
                let params = ShowDocumentParams {
                    uri,
                    external: None,
                    take_focus: Some(true),
                    selection: None,
                };
                self.client.ask::<ShowDocumentRequest>(params);
            }
            Ok((_, path)) => {
                self.client.show(MessageType::Info, &format!("rendered to {}", path.display()));
            }
            Err(error) => self
                .client
                .show(MessageType::Error, &format!("cannot save the rendered text: {error}")),
        }
        Some(text)
    }

    /// Saves the text, and remembers the host. `nginx.conf.epp` becomes `web1-nginx.conf`, for its highlighting.
    fn save(&mut self, template: &Document, host: &str, text: &str) -> io::Result<PathBuf> {
        let directory =
            self.config.directory.clone().ok_or_else(|| io::Error::other("`HOME` is not set"))?;
        let name = format!("{host}-{}", template.path.file_stem().unwrap_or_default().display());
        let name = name.replace(|c: char| !c.is_alphanumeric() && !".-_".contains(c), "_");
        let path = write_private(&directory.join("rendered"), &name, text)?;

        let mut hosts = self.last_hosts();
        hosts.insert(self.site_name(template), host.to_owned());
        write_private(&directory, HOSTS_FILE, &json!(hosts).to_string())?;
        Ok(path)
    }

    fn site_name(&mut self, document: &Document) -> String {
        self.analysis.site_of(&document.path).unwrap_or_default().display().to_string()
    }

    /// Without the file, the user only has to choose again.
    fn last_hosts(&self) -> BTreeMap<String, String> {
        let bytes =
            self.config.directory.as_ref().and_then(|it| std::fs::read(it.join(HOSTS_FILE)).ok());
        bytes.and_then(|it| serde_json::from_slice(&it).ok()).unwrap_or_default()
    }
}

fn joined(renderings: &[Rendering]) -> String {
    if let [only] = renderings {
        return only.text.clone();
    }
    let mut text = String::new();
    for rendering in renderings {
        let _ = writeln!(text, "==> {} <==\n{}", rendering.resource, rendering.text);
    }
    text
}

/// Replaces a file in one step. Only its owner can read it.
fn write_private(directory: &Path, name: &str, text: &str) -> io::Result<PathBuf> {
    std::fs::create_dir_all(directory)?;
    let mut file = tempfile::NamedTempFile::new_in(directory)?;
    file.write_all(text.as_bytes())?;
    let path = directory.join(name);
    file.persist(&path)?;
    Ok(path)
}

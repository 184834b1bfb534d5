//! Reads the editor's messages. It answers what needs only a text, and leaves the rest to the worker.

use std::collections::HashMap;
use std::io::BufRead;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::mpsc::Sender;

use gen_lsp_types::{
    DidChangeTextDocumentParams, DidCloseTextDocumentParams, DidOpenTextDocumentParams,
    DocumentFormattingRequest, DocumentSymbolRequest, DocumentSymbolResponse,
    LspNotificationMethod as Event, LspRequestMethod as Method, Uri,
};
use lsp_server::{ErrorCode, Message, Notification, Request};
use serde_json::{Value, from_value};

use crate::capabilities::{self, Abilities};
use crate::client::{self, Client, Reply, typed};
use crate::document::Document;
use crate::worker::{Job, Worker};
use crate::{Config, convert};

struct Session<'c> {
    client: &'c Client,
    documents: HashMap<Uri, Document>,
    worker: Sender<Job>,
    abilities: Abilities,
    is_shut_down: bool,
}

pub(crate) fn run(mut input: impl BufRead, client: &Client, config: Config) -> Result<(), String> {
    // The error of the reader would quote the message.
    let mut next = || match Message::read(&mut input) {
        Ok(Some(Message::Notification(it))) if it.method == Event::Exit.as_str() => Ok(None),
        result => result.map_err(|_| "the input is not a message of the Language Server Protocol"),
    };
    let unfinished = "the editor has left without a `shutdown` request";

    let abilities = loop {
        let Message::Request(request) = next()?.ok_or(unfinished)? else { continue };
        client.owe(&request);
        if request.method == Method::Initialize.as_str() {
            let abilities = Abilities::of(&request.params);
            client.reply(request.id, Ok(capabilities::of_server(config.version, abilities)));
            break abilities;
        }
        let message = "the first request must be `initialize`".to_owned();
        client.reply(request.id, Err((ErrorCode::ServerNotInitialized, message)));
    };

    let worker = Worker::spawn(client.clone(), abilities, config)
        .map_err(|error| format!("cannot start a thread: {error}"))?;
    let mut session =
        Session { client, documents: HashMap::new(), worker, abilities, is_shut_down: false };
    while let Some(message) = next()? {
        match message {
            Message::Request(request) => session.on_request(request),
            Message::Response(response) => session.hand_over(Job::Response(response)),
            Message::Notification(notification) => {
                session.on_notification(notification);
            }
        }
    }
    if session.is_shut_down { Ok(()) } else { Err(unfinished.to_owned()) }
}

impl Session<'_> {
    fn on_request(&mut self, request: Request) {
        self.client.owe(&request);
        let guarded = |answer: fn(&Self, Value) -> Reply, params| {
            catch_unwind(AssertUnwindSafe(|| answer(self, params)))
                .unwrap_or_else(|_| client::bug())
        };
        let reply = match Method::from(request.method.as_str()) {
            _ if self.is_shut_down => {
                Err((ErrorCode::InvalidRequest, "the server is shut down".to_owned()))
            }
            Method::TextDocumentFormatting => guarded(Self::format, request.params),
            Method::TextDocumentDocumentSymbol => guarded(Self::outline, request.params),
            Method::Shutdown => {
                self.is_shut_down = true;
                Ok(Value::Null)
            }
            _ => return self.hand_over(Job::Request(request)),
        };
        self.client.reply(request.id, reply);
    }

    /// Returns `None` for a notification that has no effect. The protocol has no way to refuse one.
    fn on_notification(&mut self, Notification { method, mut params }: Notification) -> Option<()> {
        match Event::from(method.as_str()) {
            Event::TextDocumentDidOpen => {
                let params: DidOpenTextDocumentParams = from_value(params).ok()?;
                let document = Document::open(params.text_document)?;
                self.documents.insert(document.uri.clone(), document.clone());
                self.hand_over(Job::Text(document));
            }
            Event::TextDocumentDidChange => {
                let params: DidChangeTextDocumentParams = from_value(params).ok()?;
                let document =
                    self.documents.get_mut(&params.text_document.text_document_identifier.uri)?;
                document.change(params.text_document.version, params.content_changes);
                let document = document.clone();
                self.hand_over(Job::Text(document));
            }
            Event::TextDocumentDidClose => {
                let params: DidCloseTextDocumentParams = from_value(params).ok()?;
                let document = self.documents.remove(&params.text_document.uri)?;
                self.hand_over(Job::Close(document));
            }
            Event::CancelRequest => {
                let id = from_value(params.get_mut("id")?.take()).ok()?;
                self.client.reply(id, Err((ErrorCode::RequestCanceled, "cancelled".to_owned())));
            }
            _ => return None,
        }
        Some(())
    }

    fn hand_over(&self, job: Job) {
        // The worker ends only after this sender is dropped.
        let _ = self.worker.send(job);
    }

    fn format(&self, params: Value) -> Reply {
        typed::<DocumentFormattingRequest>(params, |params| {
            let document = self.documents.get(&params.text_document.uri)?;
            let edits = strata_ide::format(&document.path, document.text())?;
            let lines = document.lines();
            Some(edits.into_iter().map(|edit| convert::edit(&lines, edit)).collect())
        })
    }

    fn outline(&self, params: Value) -> Reply {
        typed::<DocumentSymbolRequest>(params, |params| {
            let document = self.documents.get(&params.text_document.uri)?;
            let symbols = strata_ide::symbols(&document.path, document.text());
            let symbols = convert::symbols(&document.lines(), symbols);
            if self.abilities.nests_symbols {
                return Some(DocumentSymbolResponse::DocumentSymbolList(symbols));
            }
            let mut list = Vec::new();
            convert::flatten(symbols, &document.uri, None, &mut list);
            Some(DocumentSymbolResponse::SymbolInformationList(list))
        })
    }
}

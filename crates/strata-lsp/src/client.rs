//! Sends messages to the editor, and knows which of its requests still wait.

use std::collections::HashMap;
use std::io::Write;
use std::sync::atomic::{AtomicI32, Ordering};
use std::sync::mpsc::{Sender, channel};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::JoinHandle;

use gen_lsp_types::{
    MessageType, Notification, Request, ShowMessageNotification, ShowMessageParams,
};
use lsp_server::{ErrorCode, Message, RequestId, Response};
use serde_json::Value;

/// The result of a request, or its error.
pub(crate) type Reply = Result<Value, (ErrorCode, String)>;

#[derive(Clone)]
pub(crate) struct Client {
    /// `None` ends the writer.
    outgoing: Sender<Option<Message>>,
    /// Each with whether it is a completion.
    waiting: Arc<Mutex<HashMap<RequestId, bool>>>,
    last_id: Arc<AtomicI32>,
}

impl Client {
    /// The writer has its own thread, because an editor may not read while it writes a large file to us.
    pub(crate) fn writing_to(mut output: impl Write + Send + 'static) -> (Self, JoinHandle<()>) {
        let (outgoing, messages) = channel::<Option<Message>>();
        let writer = std::thread::spawn(move || {
            while let Ok(Some(message)) = messages.recv()
                && message.write(&mut output).is_ok()
            {}
        });
        (Self { outgoing, waiting: Arc::default(), last_id: Arc::default() }, writer)
    }

    /// Ends the writer after the messages that it already has.
    pub(crate) fn close(&self) {
        self.send(None);
    }

    /// Takes note of a request of the editor.
    pub(crate) fn owe(&self, request: &lsp_server::Request) {
        self.waiting().insert(request.id.clone(), is_completion(request));
    }

    pub(crate) fn waits_for_completion(&self) -> bool {
        self.waiting().values().any(|it| *it)
    }

    /// Whether a request was neither answered nor cancelled.
    pub(crate) fn is_waiting(&self, id: &RequestId) -> bool {
        self.waiting().contains_key(id)
    }

    /// Only the first reply to a request is sent, so a late result after a cancellation is dropped.
    pub(crate) fn reply(&self, id: RequestId, reply: Reply) {
        if self.waiting().remove(&id).is_some() {
            let response = match reply {
                Ok(result) => Response::new_ok(id, result),
                Err((code, message)) => Response::new_err(id, code as i32, message),
            };
            self.send(Some(response.into()));
        }
    }

    pub(crate) fn notify<N: Notification>(&self, params: N::Params) {
        self.send(Some(lsp_server::Notification::new(N::METHOD.to_string(), params).into()));
    }

    /// Returns the id that the editor's response will have.
    pub(crate) fn ask<R: Request>(&self, params: R::Params) -> RequestId {
        let id = RequestId::from(self.last_id.fetch_add(1, Ordering::Relaxed) + 1);
        self.send(Some(lsp_server::Request::new(id.clone(), R::METHOD.to_string(), params).into()));
        id
    }

    pub(crate) fn show(&self, kind: MessageType, message: &str) {
        let message = crate::hover::without_links(message);
        self.notify::<ShowMessageNotification>(ShowMessageParams { kind, message });
    }

    fn send(&self, message: Option<Message>) {
        // It fails only if the editor is gone, and then the input ends too.
        let _ = self.outgoing.send(message);
    }

    fn waiting(&self) -> MutexGuard<'_, HashMap<RequestId, bool>> {
        self.waiting.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

pub(crate) fn is_completion(request: &lsp_server::Request) -> bool {
    request.method == gen_lsp_types::LspRequestMethod::TextDocumentCompletion.as_str()
}

/// Reads the parameters of a request of the type `R`, and writes its result.
pub(crate) fn typed<R: Request>(
    params: Value,
    answer: impl FnOnce(R::Params) -> R::Result,
) -> Reply {
    // The error of the reader would quote a value.
    let invalid = |_| (ErrorCode::InvalidParams, format!("invalid parameters for `{}`", R::METHOD));
    let result = answer(serde_json::from_value(params).map_err(invalid)?);
    serde_json::to_value(result).map_err(|error| (ErrorCode::InternalError, error.to_string()))
}

/// The reply after a panic, whose text may have a secret.
pub(crate) fn bug() -> Reply {
    Err((ErrorCode::InternalError, BUG.to_owned()))
}

pub(crate) const BUG: &str =
    "this is a bug in Strata; please report it with the file that triggers it";

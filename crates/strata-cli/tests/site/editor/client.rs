//! An editor that speaks the protocol as its specification says, without the server's libraries.

use std::collections::HashMap;
use std::io::{BufRead as _, BufReader, Read as _, Write as _};
use std::path::PathBuf;
use std::process::{Child, Output, Stdio};
use std::sync::mpsc::{Receiver, channel};
use std::time::Duration;

use serde_json::{Value, json};

use crate::Scratch;

/// It only keeps a broken server from hanging the tests.
const PATIENCE: Duration = Duration::from_secs(120);

pub(crate) struct Editor {
    pub root: PathBuf,
    server: Child,
    incoming: Receiver<Value>,
    /// All that the server has sent.
    pub received: Vec<Value>,
    /// The version and the text of each open file.
    texts: HashMap<String, (i64, String)>,
    last_id: i64,
}

impl Editor {
    pub(crate) fn start(scratch: &Scratch) -> Self {
        let mut editor = Self::uninitialized(scratch);
        let capabilities = json!({
            "textDocument": {
                "hover": { "contentFormat": ["markdown"] },
                "documentSymbol": { "hierarchicalDocumentSymbolSupport": true },
                "codeAction": { "codeActionLiteralSupport": { "codeActionKind": { "valueSet": [] } } },
            },
            "window": { "showDocument": { "support": true } },
        });
        editor.request(
            "initialize",
            &json!({ "processId": null, "rootUri": null, "capabilities": capabilities }),
        );
        editor.notify("initialized", &json!({}));
        editor
    }

    /// The server starts outside the site, as with most editors.
    pub(crate) fn uninitialized(scratch: &Scratch) -> Self {
        let mut server = strata_testing::command(crate::program())
            .args(["lsp", "--stdio"])
            .current_dir("/")
            .env("HOME", scratch.0.path())
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        let mut output = BufReader::new(server.stdout.take().unwrap());
        let (sender, incoming) = channel();
        std::thread::spawn(move || {
            let mut header = String::new();
            while output.read_line(&mut header).unwrap() > 0 {
                let length: usize =
                    header.strip_prefix("Content-Length: ").unwrap().trim().parse().unwrap();
                let mut body = vec![0; "\r\n".len() + length];
                output.read_exact(&mut body).unwrap();
                let _ = sender.send(serde_json::from_slice(&body).unwrap());
                header.clear();
            }
        });
        let root = scratch.0.path().canonicalize().unwrap().join("control");
        Self { root, server, incoming, received: Vec::new(), texts: HashMap::new(), last_id: 0 }
    }

    pub(crate) fn write(&mut self, body: &str) {
        let input = self.server.stdin.as_mut().unwrap();
        write!(input, "Content-Length: {}\r\n\r\n{body}", body.len()).unwrap();
    }

    pub(crate) fn notify(&mut self, method: &str, params: &Value) {
        self.write(&json!({ "jsonrpc": "2.0", "method": method, "params": params }).to_string());
    }

    /// Does not wait for the response.
    pub(crate) fn ask(&mut self, method: &str, params: &Value) -> i64 {
        self.last_id += 1;
        let id = self.last_id;
        self.write(
            &json!({ "jsonrpc": "2.0", "id": id, "method": method, "params": params }).to_string(),
        );
        id
    }

    #[track_caller]
    fn receive(&mut self) {
        match self.incoming.recv_timeout(PATIENCE) {
            Ok(message) => self.received.push(message),
            Err(error) => {
                panic!("{error}; the last messages: {}", json!(self.received.last_chunk::<2>()))
            }
        }
    }

    /// Returns the last message that fits, and waits if there is none.
    #[track_caller]
    pub(crate) fn message(&mut self, fits: impl Fn(&Value) -> bool) -> Value {
        loop {
            match self.received.iter().rfind(|it| fits(it)) {
                Some(message) => return message.clone(),
                None => self.receive(),
            }
        }
    }

    #[track_caller]
    pub(crate) fn response(&mut self, id: i64) -> Value {
        self.message(|it| it["id"] == id && it["method"].is_null())
    }

    #[track_caller]
    pub(crate) fn request(&mut self, method: &str, params: &Value) -> Value {
        let id = self.ask(method, params);
        let response = self.response(id);
        assert!(response["error"].is_null(), "{response}");
        response["result"].clone()
    }

    /// Closes the server's input.
    pub(crate) fn leave(self) -> Output {
        self.server.wait_with_output().unwrap()
    }

    pub(crate) fn uri(&self, file: &str) -> String {
        format!("file://{}", self.root.join(file).display())
            .replace(' ', "%20")
            .replace('é', "%C3%A9")
    }

    pub(crate) fn text(&self, file: &str) -> String {
        let on_disk = || std::fs::read_to_string(self.root.join(file)).unwrap();
        self.texts.get(file).map_or_else(on_disk, |(_, text)| text.clone())
    }

    /// Opens a file with a text that is not saved, or replaces the text.
    pub(crate) fn set(&mut self, file: &str, text: &str) {
        if self.texts.contains_key(file) {
            return self.change(file, &json!([{ "text": text }]), text.to_owned());
        }
        self.texts.insert(file.to_owned(), (1, text.to_owned()));
        let item =
            json!({ "uri": self.uri(file), "languageId": "any", "version": 1, "text": text });
        self.notify("textDocument/didOpen", &json!({ "textDocument": item }));
    }

    pub(crate) fn open(&mut self, file: &str) {
        if !self.texts.contains_key(file) {
            self.set(file, &self.text(file));
        }
    }

    pub(crate) fn close(&mut self, file: &str) {
        self.texts.remove(file);
        self.notify("textDocument/didClose", &self.document(file));
    }

    /// Sends only the range of the first `old`.
    pub(crate) fn replace(&mut self, file: &str, old: &str, new: &str) {
        self.open(file);
        let text = self.text(file);
        let start = text.find(old).expect(old);
        let range =
            json!({ "start": position(&text, start), "end": position(&text, start + old.len()) });
        self.change(file, &json!([{ "range": range, "text": new }]), text.replacen(old, new, 1));
    }

    fn change(&mut self, file: &str, changes: &Value, text: String) {
        let version = self.texts[file].0 + 1;
        self.texts.insert(file.to_owned(), (version, text));
        let document = json!({ "uri": self.uri(file), "version": version });
        self.notify(
            "textDocument/didChange",
            &json!({ "textDocument": document, "contentChanges": changes }),
        );
    }

    pub(crate) fn document(&self, file: &str) -> Value {
        json!({ "textDocument": { "uri": self.uri(file) } })
    }

    /// Returns parameters that suit each request. `place` is a piece of the file, with `‸` for the cursor.
    pub(crate) fn cursor(&mut self, file: &str, place: &str) -> Value {
        self.open(file);
        let text = self.text(file);
        let at = position(
            &text,
            text.find(&place.replace('‸', "")).expect(place) + place.find('‸').unwrap(),
        );
        json!({
            "textDocument": { "uri": self.uri(file) },
            "position": at,
            "range": { "start": at, "end": at },
            "context": { "includeDeclaration": true, "triggerKind": 1, "diagnostics": [] },
        })
    }

    #[track_caller]
    pub(crate) fn at(&mut self, method: &str, file: &str, place: &str) -> Value {
        let params = self.cursor(file, place);
        self.request(&format!("textDocument/{method}"), &params)
    }

    /// Lists the results of `definition` or `references` as `file:line`.
    #[track_caller]
    pub(crate) fn places(&mut self, method: &str, file: &str, place: &str) -> Vec<String> {
        let found = self.at(method, file, place);
        let shown = |it: &Value| {
            let line = it["range"]["start"]["line"].as_u64().unwrap() + 1;
            format!("{}:{line}", it["uri"].as_str().unwrap().trim_start_matches(&self.uri("")))
        };
        found.as_array().unwrap().iter().map(shown).collect()
    }

    #[track_caller]
    pub(crate) fn hover(&mut self, file: &str, place: &str) -> String {
        self.at("hover", file, place)["contents"]["value"].as_str().unwrap_or_default().to_owned()
    }

    #[track_caller]
    pub(crate) fn completions(&mut self, file: &str, place: &str) -> Vec<String> {
        strings(&self.at("completion", file, place)["items"], "label")
    }

    /// Lists the hints as `line: text`.
    pub(crate) fn hints(&mut self, file: &str) -> Vec<String> {
        let mut params = self.cursor(file, "‸");
        params["range"]["end"]["line"] = 9999.into();
        let hints = self.request("textDocument/inlayHint", &params);
        let shown = |it: &Value| {
            format!(
                "{}: {}",
                it["position"]["line"].as_u64().unwrap() + 1,
                it["label"].as_str().unwrap()
            )
        };
        hints.as_array().unwrap().iter().map(shown).collect()
    }

    /// Waits for the first findings of the file's present text.
    #[track_caller]
    pub(crate) fn diagnostics(&mut self, file: &str) -> Value {
        self.open(file);
        let (uri, version) = (self.uri(file), self.texts[file].0);
        let message =
            self.message(|it| it["params"]["uri"] == uri && it["params"]["version"] == version);
        message["params"]["diagnostics"].clone()
    }

    /// Lists them as `line: rule`.
    #[track_caller]
    pub(crate) fn findings(&mut self, file: &str) -> Vec<String> {
        let shown = |it: &Value| {
            format!(
                "{}: {}",
                it["range"]["start"]["line"].as_u64().unwrap() + 1,
                it["code"].as_str().unwrap().trim_start_matches("lint-")
            )
        };
        self.diagnostics(file).as_array().unwrap().iter().map(shown).collect()
    }

    /// Waits until a change elsewhere has reached a file.
    #[track_caller]
    pub(crate) fn await_findings(&mut self, file: &str, expected: &[&str]) {
        while self.findings(file) != expected {
            self.receive();
        }
    }

    /// Returns the text of a file with edits, which must be in order.
    pub(crate) fn edited(&self, file: &str, edits: &Value) -> String {
        let mut text = self.text(file);
        let old = text.clone();
        let offset = |at: &Value| {
            (0..=old.len())
                .find(|it| old.is_char_boundary(*it) && position(&old, *it) == *at)
                .unwrap()
        };
        for edit in edits.as_array().unwrap().iter().rev() {
            let range = offset(&edit["range"]["start"])..offset(&edit["range"]["end"]);
            text.replace_range(range, edit["newText"].as_str().unwrap());
        }
        text
    }
}

fn position(text: &str, offset: usize) -> Value {
    let before = &text[..offset];
    let column = before.rsplit('\n').next().unwrap().encode_utf16().count();
    json!({ "line": before.matches('\n').count(), "character": column })
}

/// Takes one field of each object in a list.
pub(crate) fn strings(list: &Value, field: &str) -> Vec<String> {
    list.as_array().unwrap().iter().map(|it| it[field].as_str().unwrap().to_owned()).collect()
}

//! The thread that has the sites. It answers requests in order, and checks the open files when it is idle.
//!
//! Only a completion overtakes. Slow work before it stops, and starts again afterwards with all that it has cached.

use std::collections::{HashMap, VecDeque};
use std::io;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::time::{Duration, Instant};

use gen_lsp_types::{
    InlayHintRefreshRequest, MessageType, PublishDiagnosticsNotification, PublishDiagnosticsParams,
    Uri,
};
use lsp_server::{ErrorCode, Request, RequestId, Response};
use strata_diagnostics::{Diagnostics, SourceMap};
use strata_ide::{Analysis, interruptible};
use strata_repository::Watcher;

use crate::Config;
use crate::capabilities::Abilities;
use crate::client::{self, Client};
use crate::document::Document;
use crate::uris::Aliases;

/// The other open files are checked only after such a pause, so that they do not delay the next keystroke.
/// It is also the time between two looks for changes on the disk.
const PAUSE: Duration = Duration::from_millis(150);
/// Work counts as slow after this time.
const PATIENCE: Duration = Duration::from_millis(30);
/// That of a main thread, which the limits on nesting assume.
const STACK_BYTES: usize = 8 << 20;

pub(crate) enum Job {
    /// A file was opened or edited.
    Text(Document),
    Close(Document),
    Request(Request),
    Response(Response),
}

pub(crate) struct Worker {
    pub client: Client,
    pub abilities: Abilities,
    pub config: Config,
    pub analysis: Analysis,
    pub documents: HashMap<Uri, Document>,
    pub aliases: Aliases,
    /// The question for a host that the user has not answered yet, with its template.
    pub choice: Option<(RequestId, Uri)>,
    /// `None` if the system cannot watch files.
    watcher: Option<Watcher>,
    has_warned_of_watching: bool,
    /// The slow requests that have given way to a completion.
    postponed: VecDeque<Request>,
    /// The files whose own text has changed since their last findings.
    edited: VecDeque<Uri>,
    /// The files whose findings another change may have outdated.
    affected: Vec<Uri>,
}

impl Worker {
    pub(crate) fn spawn(
        client: Client,
        abilities: Abilities,
        config: Config,
    ) -> io::Result<Sender<Job>> {
        let (sender, jobs) = channel();
        let thread = std::thread::Builder::new().stack_size(STACK_BYTES);
        thread.spawn(move || Self::new(client, abilities, config).run(&jobs))?;
        Ok(sender)
    }

    fn new(client: Client, abilities: Abilities, config: Config) -> Self {
        let mut worker = Self {
            client,
            abilities,
            analysis: Analysis::new(config.options.clone()),
            config,
            documents: HashMap::new(),
            aliases: Aliases::default(),
            choice: None,
            watcher: None,
            has_warned_of_watching: false,
            postponed: VecDeque::new(),
            edited: VecDeque::new(),
            affected: Vec::new(),
        };
        match Watcher::new() {
            Ok(watcher) => worker.watcher = Some(watcher),
            Err(warning) => worker.warn_of_watching(&warning),
        }
        worker
    }

    fn run(mut self, jobs: &Receiver<Job>) {
        let mut has_paused = false;
        loop {
            let has_work = !self.postponed.is_empty()
                || !self.edited.is_empty()
                || (has_paused && !self.affected.is_empty());
            let next = jobs.recv_timeout(if has_work { Duration::ZERO } else { PAUSE });
            self.guarded(Self::follow_disk);
            match next {
                Ok(job) => {
                    has_paused &= !matches!(job, Job::Text(_));
                    self.take(job);
                }
                Err(RecvTimeoutError::Timeout) if has_work => match self.postponed.pop_front() {
                    Some(request) => self.take(Job::Request(request)),
                    None => self.check_next_file(),
                },
                Err(RecvTimeoutError::Timeout) => has_paused = true,
                Err(RecvTimeoutError::Disconnected) => return,
            }
        }
    }

    fn take(&mut self, job: Job) {
        match job {
            Job::Text(document) => {
                self.guarded(|worker| worker.set_text(document));
            }
            Job::Close(document) => {
                self.guarded(|worker| worker.close(document));
            }
            Job::Request(request) if self.client.is_waiting(&request.id) => self.reply_to(request),
            Job::Request(_) => {}
            Job::Response(response) => {
                self.guarded(|worker| worker.take_choice(response));
            }
        }
    }

    fn reply_to(&mut self, request: Request) {
        let (client, id) = (self.client.clone(), request.id.clone());
        let is_completion = client::is_completion(&request);
        let must_give_way = self.give_way();
        let should_stop = move || !client.is_waiting(&id) || !is_completion && must_give_way();
        let Request { id, method, params } = request.clone();
        let reply = self
            .guarded(|worker| interruptible(should_stop, || worker.answer(&id, &method, params)));
        match reply {
            Some(Some(reply)) => self.client.reply(id, reply),
            Some(None) => self.postponed.push_back(request),
            None => self.client.reply(id, client::bug()),
        }
    }

    /// Returns the test whether work that starts now is keeping a completion waiting.
    fn give_way(&self) -> impl Fn() -> bool + use<> {
        let client = self.client.clone();
        let start = Instant::now();
        move || start.elapsed() > PATIENCE && client.waits_for_completion()
    }

    /// Returns `None` after a panic. The sites may then be half changed, so they are opened again.
    fn guarded<T>(&mut self, work: impl FnOnce(&mut Self) -> T) -> Option<T> {
        let result = catch_unwind(AssertUnwindSafe(|| work(self))).ok();
        if result.is_none() {
            self.analysis = Analysis::new(self.config.options.clone());
            #[expect(clippy::iter_over_hash_type, reason = "the order has no effect")]
            for document in self.documents.values() {
                self.analysis.set_text(&document.path, document.text().into());
            }
        }
        result
    }

    /// Returns an open file for a question about it.
    pub(crate) fn document(&mut self, uri: &Uri) -> Option<Document> {
        let document = self.documents.get(uri)?.clone();
        // Through a link, a file can be open twice, with two texts.
        if self.documents.values().any(|it| it.target == document.target && it.uri != document.uri)
        {
            self.analysis.set_text(&document.path, document.text().into());
        }
        Some(document)
    }

    fn set_text(&mut self, document: Document) {
        let Document { uri, path, .. } = document.clone();
        self.analysis.set_text(&path, document.text().into());
        // Their positions are those of the old text.
        for request in self.postponed.iter().filter(|it| it.params["textDocument"]["uri"] == *uri.0)
        {
            let error = (ErrorCode::ContentModified, "the file has changed".to_owned());
            self.client.reply(request.id.clone(), Err(error));
        }
        if !self.edited.contains(&uri) {
            self.edited.push_back(uri.clone());
        }
        let is_new = self.documents.insert(uri.clone(), document).is_none();
        self.affected = self.documents.keys().filter(|it| **it != uri).cloned().collect();
        if is_new {
            self.aliases.learn(&self.documents[&uri]);
            // This opens the site, so its files are watched before the first question reads them.
            self.analysis.site_of(&path);
        }
    }

    fn close(&mut self, Document { uri, path, target, .. }: Document) {
        self.documents.remove(&uri);
        self.affected = self.documents.keys().cloned().collect();
        let params = PublishDiagnosticsParams { uri, version: None, diagnostics: Vec::new() };
        self.client.notify::<PublishDiagnosticsNotification>(params);
        self.analysis.close(&path);
        if let Some(twin) = self.documents.values().find(|it| it.target == target) {
            self.analysis.set_text(&twin.path, twin.text().into());
        }
    }

    fn follow_disk(&mut self) {
        let paths = self.analysis.take_paths_to_watch();
        let Some(watcher) = &mut self.watcher else { return };
        let warning = watcher.add(paths);
        let changed = watcher.wait(Duration::ZERO);
        self.warn_of_watching(&warning);
        if self.analysis.disk_has_changed(&changed) {
            self.affected = self.documents.keys().cloned().collect();
        }
    }

    fn warn_of_watching(&mut self, warning: &Diagnostics) {
        if let Some(text) = warning.concise(&SourceMap::default()).next()
            && !std::mem::replace(&mut self.has_warned_of_watching, true)
        {
            let hint = warning.iter().find_map(|it| it.hint.as_deref()).unwrap_or_default();
            self.client.show(MessageType::Warning, &format!("{text}; {hint}"));
        }
    }

    fn check_next_file(&mut self) {
        let is_edited = !self.edited.is_empty();
        let Some(uri) = self.edited.pop_front().or_else(|| self.affected.pop()) else { return };
        if !is_edited && self.affected.is_empty() && self.abilities.refreshes_hints {
            self.client.ask::<InlayHintRefreshRequest>(());
        }
        let Some(document) = self.document(&uri) else { return };
        let should_stop = self.give_way();
        let found =
            self.guarded(|worker| interruptible(should_stop, || worker.diagnostics(&document)));
        let diagnostics = match found {
            Some(Some(diagnostics)) => diagnostics,
            Some(None) => return self.edited.push_front(uri),
            // No findings would mean that the file is fine.
            None => vec![crate::convert::unchecked(client::BUG)],
        };
        let params = PublishDiagnosticsParams { uri, version: Some(document.version), diagnostics };
        self.client.notify::<PublishDiagnosticsNotification>(params);
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_panic_fails_one_request_and_keeps_the_unsaved_text() {
        let site = tempfile::tempdir().unwrap();
        std::fs::write(site.path().join("environment.conf"), "").unwrap();
        let uri = crate::uris::uri_of(&site.path().join("manifests/site.pp")).unwrap();
        let item = json!({ "uri": uri, "languageId": "puppet", "version": 1, "text": "$a = 1\n$b = $a\n" });
        let document = Document::open(serde_json::from_value(item).unwrap()).unwrap();
        let mut worker =
            Worker::new(Client::writing_to(io::sink()).0, Abilities::default(), Config::default());
        worker.take(Job::Text(document.clone()));

        let failed = worker.guarded(|worker| {
            worker.analysis.set_text(&document.path, "half changed".into());
            panic!("a bug")
        });
        assert_eq!(failed, None::<()>);

        let params =
            json!({ "textDocument": { "uri": uri }, "position": { "line": 1, "character": 6 } });
        let places = worker.answer(&1.into(), "textDocument/definition", params).unwrap();
        assert_eq!(places[0]["range"]["start"], json!({ "line": 0, "character": 1 }));
    }
}

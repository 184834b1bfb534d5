//! A site in memory: variables, a manifest, layers, a vars file.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use strata_diagnostics::{Diagnostics, Format, SourceMap};
use strata_manifest::{
    Cause, Contents, DecryptSops, Entries, Explanation, Failure, FileError, Files, Inputs,
    Variables, read_facts,
};
use strata_value::{Marks, Value, json};
use zeroize::Zeroizing;

use super::declare;

/// `hierarchy.yaml` is the manifest and `vars.yaml` is the vars file. Both are optional.
pub(crate) struct Site {
    pub(crate) sources: SourceMap,
    variables: Arc<Variables>,
    files: Arc<FakeFiles>,
}

#[derive(Default)]
pub(crate) struct FakeFiles {
    files: BTreeMap<String, Vec<u8>>,
    pub(crate) reads: AtomicUsize,
    pub(crate) decryptions: AtomicUsize,
}

impl Files for FakeFiles {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        self.reads.fetch_add(1, Ordering::Relaxed);
        let Some(content) = self.files.get(path) else { return Ok(None) };
        let fail = |cause, too_large, message: &str| {
            let hint = Some("put a file there".to_owned());
            Err(FileError { cause, too_large, message: message.to_owned(), hint })
        };
        match content.as_slice() {
            b"A LINK" => fail(Cause::Configuration, false, "it is a symbolic link"),
            b"NO PERMISSION" => fail(Cause::Operation, false, "permission denied"),
            large if large.len() as u64 > limit => fail(Cause::Configuration, true, "it is large"),
            content => Ok(Some(content.to_vec().into())),
        }
    }

    fn list(&self, _: &str, _: Entries) -> Result<Option<Vec<String>>, FileError> {
        Ok(None)
    }
}

impl DecryptSops for FakeFiles {
    /// The plaintext is whatever follows `#`.
    fn decrypt_sops(
        &self,
        cipher: &[u8],
        _: bool,
        limit: u64,
    ) -> Result<Zeroizing<Vec<u8>>, FileError> {
        self.decryptions.fetch_add(1, Ordering::Relaxed);
        let plain = cipher.split(|b| *b == b'#').nth(1).unwrap_or_default();
        let failed = plain.starts_with(b"FAIL");
        if failed || plain.len() as u64 > limit {
            let message = "sops ended with status 128".to_owned();
            return Err(FileError {
                cause: Cause::Operation,
                too_large: !failed,
                message,
                hint: None,
            });
        }
        Ok(Zeroizing::new(plain.to_vec()))
    }
}

impl Site {
    pub(crate) fn new<T: AsRef<[u8]>>(variables: &str, files: &[(&str, T)]) -> Self {
        let sources = SourceMap::default();
        let variables = declare::variables(&sources, variables);
        let files = files.iter().map(|(name, text)| ((*name).to_owned(), text.as_ref().to_vec()));
        let files = FakeFiles { files: files.collect(), ..FakeFiles::default() };
        Self { sources, variables, files: Arc::new(files) }
    }

    pub(crate) fn variables(&self) -> &Variables {
        &self.variables
    }

    pub(crate) fn memory(&self) -> &FakeFiles {
        &self.files
    }

    pub(crate) fn inputs(&self) -> Result<Inputs<'_>, Failure> {
        let add = |name: &str| {
            let text = self.files.files.get(name)?;
            let text = String::from_utf8(text.clone()).expect("UTF-8");
            Some(self.sources.add_private(format!("data/{name}"), text.into()))
        };
        let manifest = add("hierarchy.yaml").or_else(|| add("hierarchy.json"));
        let vars = add("vars.yaml");
        let (variables, files) = (Arc::clone(&self.variables), Arc::clone(&self.files));
        Inputs::new(&self.sources, manifest.as_deref(), vars.as_deref(), variables, files)
            .map(|inputs| inputs.with_sops(self.files.clone()))
    }

    pub(crate) fn facts(&self, text: &str) -> Value {
        let file = self.sources.add_private("facts.json", text.into());
        read_facts(&file).expect("valid facts")
    }

    /// Returns all variables as JSON, with secrets redacted.
    pub(crate) fn resolve(&self, facts: &str) -> Result<String, Failure> {
        let resolved = self.inputs()?.resolve(&self.facts(facts))?;
        Ok(shown(&Value::object(resolved.values.clone())))
    }

    pub(crate) fn explain(&self, facts: &str) -> Explanation {
        let (_, explanation) = self
            .inputs()
            .and_then(|inputs| inputs.explain(&self.facts(facts), true))
            .unwrap_or_else(|failure| panic!("{}", self.concise(&failure)));
        explanation
    }

    /// Renders the cause, then one line per diagnostic.
    pub(crate) fn concise(&self, failure: &Failure) -> String {
        let mut text = format!("{:?}\n", failure.cause);
        for line in diagnostics(failure).concise(&self.sources) {
            let _ = writeln!(text, "{}", line.split("; help: ").next().unwrap_or_default());
        }
        text
    }

    /// Renders a failure for a terminal.
    pub(crate) fn shown(&self, failure: &Failure) -> String {
        let mut text = String::new();
        diagnostics(failure).render(&self.sources, Format::Terminal, false, &mut text);
        text
    }
}

fn diagnostics(failure: &Failure) -> Diagnostics {
    let mut all = Diagnostics::new();
    all.extend(failure.diagnostics.clone());
    all
}

/// Writes JSON with secrets redacted.
pub(crate) fn shown(value: &Value) -> String {
    let redact = Some("(sensitive)".to_owned());
    json::write(value, &json::Options { redact, ..json::Options::default() }).expect("plain data")
}

/// Writes JSON with secrets revealed.
pub(crate) fn revealed(value: &Value) -> String {
    let reveal = Marks::SENSITIVE;
    json::write(value, &json::Options { reveal, ..json::Options::default() }).expect("plain data")
}

#[track_caller]
pub(crate) fn check_values(variables: &str, files: &[(&str, &str)], facts: &str, expected: &str) {
    let site = Site::new(variables, files);
    match site.resolve(facts) {
        Ok(values) => assert_eq!(values, expected),
        Err(failure) => panic!("{}", site.concise(&failure)),
    }
}

#[track_caller]
pub(crate) fn check_errors(variables: &str, files: &[(&str, &str)], facts: &str, expected: &str) {
    let site = Site::new(variables, files);
    let failure = site.resolve(facts).expect_err("it fails");
    assert_eq!(site.concise(&failure), expected);
}

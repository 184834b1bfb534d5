//! The facts, data and servers of a template or manifest, for `render`, `plan` and `apply`.

use std::path::{Path, PathBuf};

use strata_ccm::document::{Document, read_checked_data};
use strata_ccm::manifest::Inputs;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap, one_line};
use strata_repository::Settings;
use strata_sources::Fetcher;
use strata_value::{Entry, Key, Kind, Map, Value};

use super::world::STREAM;
use super::{Outside, environ};
use crate::commands::facts::{FactArgs, HostFacts};
use crate::commands::now;
use crate::{layers, remote};

#[derive(clap::Args, Debug)]
pub(in crate::commands) struct ContextArgs {
    /// A JSON or YAML file to merge over all other data; repeatable, as the files of `strata merge`
    #[arg(long = "data-file", alias = "data", value_name = "FILE")]
    data: Vec<PathBuf>,
    /// Only `render` has this option.
    #[arg(skip)]
    pub(super) reveal: bool,
    /// A document to resolve and merge over the manifest's data [env: `CCM_HIERA_DATA`]
    #[arg(long, value_name = "SOURCE")]
    pub(super) hiera: Option<String>,
    /// A fact, for example `role=db`; overrides all other facts
    #[arg(long, value_name = "NAME=VALUE", help_heading = "Facts")]
    fact: Vec<String>,
    #[command(flatten)]
    pub(in crate::commands) facts: FactArgs,
    /// Override environment variables with `.env` in the working directory
    #[arg(long, overrides_with = "no_read_env")]
    read_env: bool,
    /// Ignore `.env` (the default)
    #[arg(long, hide = true, overrides_with = "read_env")]
    no_read_env: bool,
    #[command(flatten)]
    pub(in crate::commands) servers: remote::Args,
    /// The NATS stream that `registrations` reads
    #[arg(long, value_name = "STREAM", default_value = STREAM, help_heading = "Servers")]
    registration: String,
}

/// The arguments of `--node`, `--facts` and `--fact`.
pub(in crate::commands) struct HostOptions<'a> {
    pub node: Option<&'a str>,
    pub facts: Option<&'a Path>,
    pub single: &'a [String],
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::commands) enum Purpose {
    Render,
    /// For `plan` and `apply`, input that cannot be used is an error and no longer a warning.
    Run,
}

pub(in crate::commands) struct Context<'o> {
    pub(super) facts: Map,
    /// See [`HostFacts::ungathered`].
    pub(super) ungathered: Vec<String>,
    pub(super) data: Option<Value>,
    pub(super) document: Option<Document>,
    pub(super) environ: Map,
    pub(super) outside: &'o Outside,
}

impl ContextArgs {
    pub(in crate::commands) fn find_in(&mut self, site: &Settings) -> Result<(), Diagnostics> {
        self.facts.find_in(site, !self.fact.is_empty())
    }

    pub(in crate::commands) fn outside(&self, file: &Path, fetcher: Fetcher) -> Outside {
        Outside::of(file, fetcher, &self.registration)
    }

    /// Returns the options that describe a host. The error is a given option that a project does not take.
    pub(in crate::commands) fn of_host(&self) -> Result<HostOptions<'_>, &'static str> {
        if let Some(other) =
            self.given().find(|name| !["--node", "--facts", "--fact"].contains(name))
        {
            return Err(other);
        }
        let (node, facts) = self.facts.node_and_file();
        Ok(HostOptions { node, facts, single: &self.fact })
    }

    /// Lists the given options that only affect rendering.
    pub(in crate::commands) fn given(&self) -> impl Iterator<Item = &'static str> {
        let own = [
            ("--data-file", !self.data.is_empty()),
            ("--hiera", self.hiera.is_some()),
            ("--fact", !self.fact.is_empty()),
            ("--read-env", self.read_env),
            ("--registration", self.registration != STREAM),
        ];
        own.into_iter()
            .chain(self.facts.options())
            .filter_map(|(name, is_given)| is_given.then_some(name))
    }

    pub(in crate::commands) fn load<'o>(
        &self,
        purpose: Purpose,
        sources: &SourceMap,
        outside: &'o Outside,
        warnings: &mut Diagnostics,
    ) -> Result<Context<'o>, Diagnostics> {
        let document = self.document(outside, sources, warnings)?;
        let HostFacts { values: facts, ungathered } =
            self.facts.merged(&self.fact, purpose, sources, warnings)?;
        let data = self.data(sources, warnings)?;
        let environ =
            if self.read_env { environ::with_file(warnings)? } else { environ::of_process() };
        Ok(Context { facts, ungathered, data, document, environ, outside })
    }

    fn data(
        &self,
        sources: &SourceMap,
        warnings: &mut Diagnostics,
    ) -> Result<Option<Value>, Diagnostics> {
        let files = layers::read(&self.data, sources)?;
        let merged = match &files[..] {
            [] => return Ok(None),
            // CCM takes one file, so that keeps CCM's rules for scalars.
            [file] if !file.text().contains("ENC[AES256_GCM,") => {
                return read_checked_data(file, warnings).map(Some);
            }
            _ => layers::merge(&files, self.reveal, warnings)?,
        };
        if merged.contains_marks() && !self.reveal {
            let error = Diagnostic::error(layers::SECRET, "the data has encrypted values");
            return Err(error.hint("to decrypt them, run `strata render` with `--reveal`").into());
        }
        Ok(Some(for_templates(&merged.unmark_deep().0)))
    }

    fn document(
        &self,
        outside: &Outside,
        sources: &SourceMap,
        warnings: &mut Diagnostics,
    ) -> Result<Option<Document>, Diagnostics> {
        let source = self.hiera.clone().or_else(|| remote::variable("CCM_HIERA_DATA"));
        let Some(source) = source else { return Ok(None) };
        let file = remote::read(&source, || &outside.fetcher, sources, warnings)?;
        let document = Document::read(&file, Document::DATA_KEY)?;
        require_data(&document, file.name())?;
        document.refuse_slips(warnings)?;
        Ok(Some(document))
    }
}

/// Fails if a command would go on without the values of a document, or with their ciphertext.
fn require_data(document: &Document, name: &str) -> Result<(), Diagnostics> {
    let section = |name| document.root().get(Key::new(name));
    let name = one_line(name);
    if section("sops").and_then(Value::as_map).is_some_and(|it| it.get(Key::new("mac")).is_some()) {
        let error = Diagnostic::error("sops-encrypted", format!("`{name}` is encrypted with sops"));
        return Err(error.hint("decrypt it first, for example with `sops exec-file`").into());
    }
    // An empty section counts, because somebody has written it. Any other value than a map would be ignored.
    let has = |name| section(name).is_some_and(|it| it.is_null() || it.as_map().is_some());
    if has(Document::DATA_KEY) || has("overrides") {
        return Ok(());
    }
    let message = format!("`{name}` has neither `data` nor `overrides`");
    let hint = "put its values under `data:`, or pass a plain file with `--data-file`";
    Err(Diagnostic::error("document-key", message).hint(hint).into())
}

/// The languages of CCM have only strings as keys, and only floats of 64 bits.
fn for_templates(value: &Value) -> Value {
    let entry = |entry: &Entry| Entry {
        key: Key::new(&entry.key.to_string()),
        value: for_templates(&entry.value),
        ..*entry
    };
    let converted = match value.kind() {
        Kind::Map(map) => Value::map(map.iter().map(entry).collect::<Vec<_>>()),
        Kind::List(list) => Value::list(list.iter().map(for_templates).collect::<Vec<_>>()),
        Kind::Big(_) => {
            let float = value.number_text().and_then(|text| text.parse().ok());
            float.map_or_else(|| value.clone(), Value::float)
        }
        _ => return value.clone(),
    };
    converted.at(value.origin())
}

impl Context<'_> {
    pub(in crate::commands) fn inputs<'a>(&'a self, sources: &'a SourceMap) -> Inputs<'a> {
        let mut inputs = Inputs::new(&self.facts, sources, self.outside)
            .environ(&self.environ)
            .ungathered(&self.ungathered)
            .built_in_facts(strata_facts::built_in_names())
            .checked();
        if let Some(now) = now() {
            inputs = inputs.at_time(now);
        }
        if std::env::var_os("NO_SCHEMA_VALIDATION").is_some_and(|value| value == "1") {
            inputs = inputs.without_schema();
        }
        if let Some(document) = &self.document {
            inputs = inputs.overriding(document);
        }
        if let Some(data) = &self.data {
            inputs = inputs.handed_in(data);
        }
        inputs
    }
}

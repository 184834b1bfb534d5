//! Resolves variables from a manifest and a host's facts.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use strata_diagnostics::{SourceFile, SourceMap};
use strata_value::{Map, Value};

use super::cache::Generations;
use super::data;
use super::explanation::Explanation;
use super::layer::{Content, Rules};
use super::load::Loader;
use super::misnamed::Strays;
use super::prefix::{NoRemovalLog, Prefix};
use super::schema::{self, Manifest};
use super::select::Selection;
use super::usage::Usage;
use crate::limits::MAX_READ;
use crate::{DecryptSops, Failure, Files, Variable, Variables};

/// The capacity of the prefix cache. A value takes about 32 bytes.
const CACHED_VALUES: u64 = 1 << 20;

/// A configuration's inputs: a manifest, its layers and a vars file.
///
/// Share one instance between all hosts and threads. Each layer is read and checked on first use,
/// then kept in a bounded cache.
pub struct Inputs<'s> {
    pub(super) loader: Loader<'s>,
    pub(super) manifest: Manifest,
    pub(super) manifest_file: Option<Arc<SourceFile>>,
    pub(super) variables: Arc<Variables>,
    pub(super) vars: Content,
    /// Each variable's value from the vars file, or else its default.
    pub(super) fixed: Vec<Option<Fixed>>,
    /// The combined size of the manifest and the vars file.
    pub(super) usage: Usage,
    pub(super) names: Map,
    pub(super) strays: Strays,
    start: Arc<Prefix>,
    /// Keyed by the lower prefix's id, the layer's index and the address of its content.
    prefixes: Mutex<Generations<(u64, usize, usize), Shared>>,
    next_id: AtomicU64,
}

/// Keeps the last layer's content alive, so that its address stays unique as a cache key.
#[derive(Clone)]
struct Shared {
    prefix: Arc<Prefix>,
    _content: Arc<Content>,
}

/// A value that does not come from a layer.
pub(super) enum Fixed {
    /// Overrides all layers.
    Vars(Value),
    /// Applies if no layer sets the variable.
    Default(Value),
}

/// The values of all variables for a host.
#[derive(Clone, Debug)]
pub struct Resolved {
    /// Each variable's complete value by name, with secrets marked.
    pub values: Map,
}

impl<'s> Inputs<'s> {
    /// Reads a manifest and a vars file, and reports the errors of both together. Without a
    /// manifest there are no layers.
    ///
    /// `files` is rooted at the manifest's directory. Add the vars file to `sources` as private, so
    /// that errors do not quote it.
    pub fn new(
        sources: &'s SourceMap,
        manifest: Option<&SourceFile>,
        vars_file: Option<&SourceFile>,
        variables: Arc<Variables>,
        files: Arc<dyn Files>,
    ) -> Result<Self, Failure> {
        let read_manifest = manifest.map(|file| read_manifest(file, &variables)).transpose();
        let rules = Rules {
            variables: &variables,
            partial: &vec![false; variables.len()],
            is_secret: false,
            is_layer: false,
            secret_elsewhere: &[],
        };
        let read_vars = vars_file.map(|file| {
            rules.read(file).map_err(|errors| {
                // Check again, so that the errors name no member of a secret variable.
                let secret = match &read_manifest {
                    Ok(Some((manifest, _))) => encrypted_variables(manifest, &variables, &*files),
                    Err(_) if manifest.is_some_and(|it| it.text().contains("decrypt")) => None,
                    _ => Some(Vec::new()),
                };
                let secret = secret.unwrap_or_else(|| (0..variables.len()).collect());
                let hiding = Rules { secret_elsewhere: &secret, ..rules };
                Failure::of_configuration(hiding.read(file).err().unwrap_or(errors))
            })
        });
        let read_vars = read_vars.transpose();
        let (manifest_read, vars) = both(read_manifest, read_vars)?;
        let vars = vars.unwrap_or_default();
        let (read, usage) = manifest_read.unwrap_or_else(|| {
            let deep = vec![false; variables.len()];
            (Manifest { deep, ..Manifest::default() }, Usage::default())
        });
        let usage = usage.and(vars.usage);
        usage.check().map_err(|exceeded| {
            let name = vars_file.or(manifest).map_or("", SourceFile::name);
            Failure::of_configuration(exceeded.diagnostic(name))
        })?;
        let directory = manifest.map_or("", |file| directory_of(file.name())).to_owned();
        let loader =
            Loader::new(sources, files, Arc::clone(&variables), read.deep.clone(), directory);
        let manifest_file = manifest.and_then(|file| sources.file_at(file.base()));
        Ok(Self {
            loader,
            manifest: read,
            manifest_file,
            fixed: fixed(&variables, &vars),
            names: variables.iter().map(|variable| (variable.name, Value::NULL)).collect(),
            strays: Strays::default(),
            start: Arc::new(Prefix::start(variables.len())),
            variables,
            vars,
            usage,
            prefixes: Mutex::new(Generations::new(CACHED_VALUES)),
            next_id: AtomicU64::new(1),
        })
    }

    /// Sets the decryptor for layers with `decrypt: sops`. Without one, such a layer is an error.
    #[must_use]
    pub fn with_sops(mut self, sops: Arc<dyn DecryptSops>) -> Self {
        self.loader.sops = Some(sops);
        self
    }

    /// Resolves all variables for a host. Hosts that select the same files share one result.
    ///
    /// All layers are checked before any are merged, and their errors are reported together.
    pub fn resolve(&self, facts: &Value) -> Result<Arc<Resolved>, Failure> {
        let selection = self.select(facts)?;
        self.resolved(&selection)
    }

    /// Like [`Inputs::resolve`], but also explains where each value comes from. Set `skipped` to
    /// list missing optional layers too.
    pub fn explain(
        &self,
        facts: &Value,
        skipped: bool,
    ) -> Result<(Arc<Resolved>, Explanation), Failure> {
        let selection = self.select(facts)?;
        let resolved = self.resolved(&selection)?;
        let explanation = super::explanation::explain(self, &selection, skipped)?;
        Ok((resolved, explanation))
    }

    fn resolved(&self, selection: &Selection) -> Result<Arc<Resolved>, Failure> {
        let mut prefix = Arc::clone(&self.start);
        for (at, content) in &selection.layers {
            prefix = self.above(&prefix, *at, content)?;
        }
        prefix.resolved.get_or_init(|| self.finish(&prefix, selection).map(Arc::new)).clone()
    }

    /// Applies one more layer to `prefix`, using the cache.
    fn above(
        &self,
        prefix: &Prefix,
        at: usize,
        content: &Arc<Content>,
    ) -> Result<Arc<Prefix>, Failure> {
        let key = (prefix.id, at, Arc::as_ptr(content).addr());
        let kept = self.prefixes.lock().unwrap_or_else(PoisonError::into_inner).get(&key);
        if let Some(shared) = kept {
            return Ok(shared.prefix);
        }
        let layer = &self.manifest.layers[at];
        let id = self.next_id.fetch_add(1, Ordering::Relaxed);
        let above = prefix
            .above(id, layer, content, &self.manifest.deep, &mut NoRemovalLog)
            .map_err(|nothing| self.nothing_to_remove(prefix, layer, &nothing))?;
        let above = Arc::new(above);
        let shared = Shared { prefix: Arc::clone(&above), _content: Arc::clone(content) };
        let mut prefixes = self.prefixes.lock().unwrap_or_else(PoisonError::into_inner);
        prefixes.insert(key, shared, above.weight);
        Ok(above)
    }
}

fn read_manifest(file: &SourceFile, variables: &Variables) -> Result<(Manifest, Usage), Failure> {
    let data = data::read(file).map_err(Failure::of_configuration)?;
    let manifest = schema::read(file, &data.map, variables).map_err(Failure::of_configuration)?;
    Ok((manifest, data.usage))
}

/// Lists the variables that encrypted layers set. `sops` leaves their names in plain text.
///
/// Returns `None` if any variable could be secret: a layer depends on the host, or cannot be read.
#[cold]
fn encrypted_variables(
    manifest: &Manifest,
    variables: &Variables,
    files: &dyn Files,
) -> Option<Vec<usize>> {
    let no_facts = Value::object(Map::default());
    let mut secret = Vec::new();
    for layer in manifest.layers.iter().filter(|layer| layer.is_encrypted) {
        let path = layer.template.path(&no_facts).ok()?;
        let Some(bytes) = files.read(&path, MAX_READ).ok()? else { continue };
        let text = strata_codec::decode(&path, bytes.into_vec()).ok()?;
        let cipher = data::read(&SourceFile::without_place(path.as_str(), text)).ok()?;
        secret.extend(cipher.map.iter().filter_map(|entry| variables.position(entry.key)));
    }
    Some(secret)
}

fn fixed(variables: &Variables, vars: &Content) -> Vec<Option<Fixed>> {
    let default = |variable: &Variable| {
        let default = variable.default.as_ref()?;
        Some(Fixed::Default(variable.completed(&default.complete)))
    };
    let mut fixed: Vec<Option<Fixed>> = variables.iter().map(default).collect();
    for (at, value) in &vars.values {
        fixed[*at] = Some(Fixed::Vars(variables[*at].completed(value)));
    }
    fixed
}

fn both<A, B>(a: Result<A, Failure>, b: Result<B, Failure>) -> Result<(A, B), Failure> {
    match (a, b) {
        (Ok(a), Ok(b)) => Ok((a, b)),
        (Err(a), Err(b)) => Err(a.and(b)),
        (Err(failure), _) | (_, Err(failure)) => Err(failure),
    }
}

/// Keeps the trailing `/`.
fn directory_of(name: &str) -> &str {
    name.rfind('/').map_or("", |slash| &name[..=slash])
}

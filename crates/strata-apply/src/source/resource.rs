//! Resources as a run sees them, whichever file declared them.

use std::ops::Range;
use std::rc::Rc;

use strata_diagnostics::{Diagnostic, Diagnostics, Span};
use strata_value::{Map, Value};

use super::owner::Owner;
use super::removal::NamedThing;
use crate::Mode;
use crate::properties::{Properties, one_of, scalar, suggestion};
use crate::schema::claims::{Claims, Declared, DeclaredPaths, Thing};
use crate::schema::command::HealthCheck;
use crate::schema::{Desired, Reader};
use crate::secret::KnownSecrets;
#[cfg(unix)]
use crate::{
    host::{Caches, Host},
    problem::{Problem, Result},
};

/// Validated resources, in the order in which they run.
#[derive(Default)]
pub struct Resources<'a> {
    /// Without an owner, the host keeps no record of them, and they have no leftovers.
    pub owner: Option<Owner>,
    pub(crate) list: Vec<Resource<'a>>,
    /// Every secret of the source.
    pub(crate) secrets: KnownSecrets,
    /// A host has one bundle, but may apply many manifests that reuse each other's names.
    pub(crate) is_whole_host: bool,
}

/// Decides, when a resource is due, whether it is managed.
#[cfg(unix)]
pub(crate) type Gate<'a> = Rc<dyn Fn(&mut Host) -> Result<bool> + 'a>;

/// Indices refer to earlier resources in the list.
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub(crate) struct Resource<'a> {
    pub(crate) id: Rc<str>,
    /// The id by name, if `id` is an alias.
    pub(crate) other_id: Option<String>,
    pub(crate) span: Span,
    pub(crate) body: Body<'a>,
    #[cfg(unix)]
    pub(crate) gates: Vec<Gate<'a>>,
    pub(crate) requires: Vec<usize>,
    /// A subscription to a group lists its members.
    pub(crate) subscribes: Vec<usize>,
    pub(crate) health_checks: Vec<HealthCheck>,
    /// The entries of `register_when_stable`.
    pub(crate) registrations: Vec<Value>,
    /// The most that a run may do with this resource. A child manifest can lower it.
    pub(crate) mode: Mode,
    /// The index at which the run continues after a failure, if not the next one.
    pub(crate) after_failure: Option<usize>,
    /// Whether its group reports for it.
    pub(crate) is_part: bool,
    /// Whether it is one of several turns of a resource. The last one reports for all.
    pub(crate) is_piece: bool,
    /// Whether `--skip-unknown` has left it out. Nobody knows what it manages then.
    pub(crate) is_of_unknown_type: bool,
    /// Marked values that its messages may quote.
    pub(crate) secrets: KnownSecrets,
    /// The attributes that are computed from a likely secret. Only the output hides them, because a guess changes nothing.
    pub(crate) guessed: KnownSecrets,
    pub(crate) has_guessed_content: bool,
    /// What it manages besides paths.
    pub(crate) things: Vec<NamedThing>,
    pub(super) properties: Map,
}

pub(crate) enum Body<'a> {
    Single(Box<dyn Desired + 'a>),
    /// Sums up the resources just before it: a child manifest or a scaffold.
    Group(Range<usize>),
    /// Not managed, for this reason. It counts as met, and `purge` spares its paths.
    LeftOut(String, Vec<std::path::PathBuf>),
}

impl<'a> Resource<'a> {
    pub(crate) fn new(id: &str, body: Body<'a>) -> Self {
        Self {
            id: id.into(),
            other_id: None,
            span: Span::NONE,
            body,
            #[cfg(unix)]
            gates: Vec::new(),
            requires: Vec::new(),
            subscribes: Vec::new(),
            health_checks: Vec::new(),
            registrations: Vec::new(),
            mode: Mode::Apply,
            after_failure: None,
            is_part: false,
            is_piece: false,
            is_of_unknown_type: false,
            secrets: KnownSecrets::default(),
            guessed: KnownSecrets::default(),
            has_guessed_content: false,
            things: Vec::new(),
            properties: Map::default(),
        }
    }

    /// Reads the type's properties and the health checks. The caller has read the references.
    pub(crate) fn read(id: &str, read: Reader, mut p: Properties<'_>) -> Result<Self, Diagnostics> {
        let body = Body::Single(read(&mut p));
        let health_checks = HealthCheck::read_all(&mut p);
        let things = NamedThing::all_of(id, &p);
        let (secrets, span) = (std::mem::take(&mut p.secrets), p.span);
        let properties = p.map.clone();
        p.finish_resource(id)?;
        Ok(Self { span, health_checks, secrets, things, properties, ..Self::new(id, body) })
    }

    pub(crate) fn desired(&self) -> Option<&dyn Desired> {
        match &self.body {
            Body::Single(desired) => Some(desired.as_ref()),
            Body::Group(_) | Body::LeftOut(..) => None,
        }
    }

    /// Returns a short digest of its properties.
    pub(crate) fn declaration(&self) -> String {
        const DIGITS: usize = 16;
        let mut text = String::new();
        for (path, leaf) in Value::map(self.properties.clone()).unmark_deep().0.leaves() {
            text.extend([&path.to_string(), "\0", &scalar(leaf).unwrap_or_default(), "\0"]);
        }
        crate::diff::sha256_of(text.as_bytes())[..DIGITS].to_owned()
    }

    pub(crate) fn claims(&self) -> Claims {
        self.desired().map_or_default(Declared::claims)
    }

    /// Returns the resource, followed by its later pieces. `at` is its index.
    pub(super) fn into_pieces(mut self, at: usize, others: &DeclaredPaths) -> Vec<Self> {
        let later = self.desired().map_or_default(|it| it.later_pieces(others));
        let health_checks = std::mem::take(&mut self.health_checks);
        self.is_piece = !later.is_empty();
        let mut pieces = vec![self];
        for desired in later {
            let Self { id, span, secrets, properties, .. } = &pieces[0];
            let piece = Self::new(id, Body::Single(desired));
            pieces.push(Self {
                span: *span,
                secrets: secrets.clone(),
                properties: properties.clone(),
                requires: vec![at],
                is_piece: true,
                ..piece
            });
        }
        let end = at + pieces.len() - 1;
        if let Some(last) = pieces.last_mut() {
            last.requires.extend(at..end);
            last.health_checks = health_checks;
        }
        pieces
    }

    #[cfg(unix)]
    pub(crate) fn paths(&self) -> Vec<std::path::PathBuf> {
        match &self.body {
            Body::Single(desired) => desired.paths(),
            Body::Group(_) => Vec::new(),
            Body::LeftOut(_, paths) => paths.clone(),
        }
    }

    /// Like [`Self::paths`], with those that only the host knows. It makes this the host's current resource.
    #[cfg(unix)]
    pub(crate) fn paths_on(&self, host: &mut Host) -> Result<Vec<std::path::PathBuf>> {
        host.pending.current = self.id.clone();
        let mut paths = self.paths();
        if let Some(desired) = self.desired() {
            paths.extend(desired.paths_on(host)?);
        }
        Ok(paths)
    }

    /// Returns the error for a problem that keeps a run from starting.
    #[cfg(unix)]
    pub(crate) fn refusal(&self, problem: Problem) -> Diagnostic {
        problem.diagnostic("resource-provider").at(self.span, "").path(&*self.id)
    }

    /// Returns the resources that must run before this one.
    pub(crate) fn dependencies(&self) -> impl Iterator<Item = usize> {
        let members = if let Body::Group(members) = &self.body { members.clone() } else { 0..0 };
        self.requires.iter().chain(&self.subscribes).copied().chain(members)
    }
}

/// Lists the errors with which a run would refuse to start on any host.
#[cfg(unix)]
pub(super) fn not_admitted(list: &[Resource<'_>]) -> Vec<Diagnostic> {
    let mut caches = Caches::default();
    let mut errors = Vec::new();
    for resource in list {
        if let Some(desired) = resource.desired()
            && let Err(problem) = desired.admit(&mut caches)
        {
            errors.push(resource.refusal(problem));
        }
    }
    errors
}

pub(crate) fn unknown_type(ty: &str, known: &[&str]) -> Diagnostic {
    let skip = || "if another program applies it, pass `--skip-unknown`".to_owned();
    Diagnostic::error("resource-type", format!("unknown resource type `{ty}`"))
        .note(format!("expected {}", one_of(known.iter().copied())))
        .hint(suggestion(ty, known.iter().copied()).unwrap_or_else(skip))
}

/// Lists the paths that resources provide, if any resource has pieces that need to know them.
pub(crate) fn declared_paths(list: &[Resource<'_>]) -> DeclaredPaths {
    let mut paths = DeclaredPaths::new();
    if list.iter().filter_map(Resource::desired).any(Declared::has_pieces) {
        for claims in list.iter().map(Resource::claims) {
            for path in claims.provides.iter().filter_map(Thing::path) {
                paths.insert(path.to_owned(), claims.only_attributes.clone());
            }
        }
    }
    paths
}

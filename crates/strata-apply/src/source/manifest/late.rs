//! Resources whose properties or paths are not known when the manifest is loaded.

use std::cell::RefCell;
use std::path::PathBuf;

use crate::change::{Change, Step};
use crate::host::Host;
use crate::problem::Result;
use crate::schema::claims::{Claims, Declared};
use crate::secret::KnownSecrets;
use crate::source::{Body, Resource};
use crate::types::{Desired, Refresh, Subscriber, WholePath};

pub(super) struct Late<'a, F> {
    /// The resource with placeholders.
    draft: Box<dyn Desired + 'a>,
    complete: F,
    /// Kept for the second check, since the change may affect the files that `complete` reads.
    completed: RefCell<Option<Resource<'a>>>,
}

impl<'a, F: Fn(&mut Host) -> Result<Resource<'a>> + 'a> Late<'a, F> {
    pub(super) fn wrap(mut resource: Resource<'a>, complete: F) -> Resource<'a> {
        if let Body::Single(draft) = resource.body {
            resource.body =
                Body::Single(Box::new(Self { draft, complete, completed: RefCell::default() }));
        }
        resource
    }
}

impl<F> Declared for Late<'_, F> {
    fn claims(&self) -> Claims {
        self.draft.claims()
    }
}

impl<'a, F: Fn(&mut Host) -> Result<Resource<'a>>> Desired for Late<'a, F> {
    fn check(&self, host: &mut Host, refresh: Option<Refresh>) -> Result<Change> {
        let resource = self.completed.take().map_or_else(|| (self.complete)(host), Ok)?;
        let mut completed = self.completed.borrow_mut();
        let resource = completed.insert(resource);
        let Some(desired) = resource.desired() else { return Ok(Change::none()) };
        let change = hiding(&resource.secrets, host, |host| desired.check(host, refresh))?;
        let steps = change
            .steps
            .into_iter()
            .map(|step| Box::new(Hiding(step, resource.secrets.clone())) as _);
        Ok(Change { steps: steps.collect(), ..change })
    }

    fn prepare(&self, host: &mut Host) -> Result<()> {
        self.completed.take();
        self.draft.prepare(host)
    }

    fn assume_unknown(&self, host: &mut Host) {
        let completed = self.completed.borrow();
        completed.as_ref().and_then(Resource::desired).unwrap_or(&*self.draft).assume_unknown(host);
    }

    fn subject(&self) -> Option<String> {
        self.draft.subject()
    }

    fn whole_path(&self) -> Option<WholePath<'_>> {
        self.draft.whole_path()
    }

    fn paths(&self) -> Vec<PathBuf> {
        self.draft.paths()
    }

    fn paths_on(&self, host: &mut Host) -> Result<Vec<PathBuf>> {
        self.draft.paths_on(host)
    }

    fn subscriber(&self) -> Option<Subscriber> {
        self.draft.subscriber()
    }

    fn converges(&self) -> bool {
        self.draft.converges()
    }
}

/// A step with secrets that were not known before the run.
struct Hiding(Box<dyn Step>, KnownSecrets);

impl Step for Hiding {
    fn perform(&self, host: &mut Host) -> Result<()> {
        hiding(&self.1, host, |host| self.0.perform(host))
    }

    fn assume(&self, host: &mut Host) {
        self.0.assume(host);
    }
}

fn hiding<T>(
    secrets: &KnownSecrets,
    host: &mut Host,
    act: impl FnOnce(&mut Host) -> Result<T>,
) -> Result<T> {
    let mut result = act(host);
    let message = result.as_mut().err().map(|problem| &mut problem.message);
    host.notes.iter_mut().chain(message).for_each(|text| secrets.hide(text));
    result
}

/// A group that `control` leaves out, and whose members cannot be read. `purge` must spare whatever they may own.
pub(super) enum Unlisted {
    /// A child manifest.
    Anywhere,
    /// A scaffold, with its target.
    Below(PathBuf),
}

impl Declared for Unlisted {}

impl Desired for Unlisted {
    fn check(&self, _: &mut Host, _: Option<Refresh>) -> Result<Change> {
        Ok(Change::none())
    }

    fn paths_on(&self, host: &mut Host) -> Result<Vec<PathBuf>> {
        let Self::Below(target) = self else { return Ok(Vec::new()) };
        let mut paths = Vec::new();
        // The group is not meant for this host, so a target that cannot be read is no error.
        let mut open = Vec::from_iter(host.files.entry(target).ok());
        while let Some(entry) = open.pop() {
            if entry.is_directory() {
                open.extend(host.files.list(&entry.path).unwrap_or_default());
            }
            paths.push(entry.path);
        }
        Ok(paths)
    }

    fn knows_paths(&self) -> bool {
        matches!(self, Self::Below(_))
    }
}

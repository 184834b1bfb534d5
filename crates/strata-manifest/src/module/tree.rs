//! The tree of module calls.

use strata_diagnostics::Diagnostic;

use crate::declaration::Module;
use crate::limits::{MAX_DECLARATIONS, MAX_MODULE_CALLS, MAX_MODULE_DEPTH};

/// The root module comes first. A module that is called twice appears twice.
#[derive(Debug)]
pub(crate) struct Tree {
    pub(crate) paths: Vec<Path>,
}

/// A module reached through one chain of calls.
#[derive(Debug)]
pub(crate) struct Path {
    /// An index into the configuration's modules.
    pub(crate) module: usize,
    /// The parent path and the index of the call in it. `None` for the root.
    pub(crate) parent: Option<(usize, usize)>,
    /// The child path of each call.
    pub(crate) calls: Vec<usize>,
    depth: usize,
}

impl Tree {
    /// Follows the calls from the root module. Fails on recursion or when a limit is exceeded.
    pub(crate) fn new(modules: &[Module]) -> Result<Self, Box<Diagnostic>> {
        let root = Path { module: 0, parent: None, calls: Vec::new(), depth: 0 };
        let mut tree = Self { paths: vec![root] };
        let mut declarations = modules[0].len();
        let mut at = 0;
        while at < tree.paths.len() {
            for call in 0..modules[tree.paths[at].module].calls.len() {
                tree.add(at, call, modules, &mut declarations)?;
            }
            at += 1;
        }
        Ok(tree)
    }

    fn add(
        &mut self,
        at: usize,
        call: usize,
        modules: &[Module],
        declarations: &mut usize,
    ) -> Result<(), Box<Diagnostic>> {
        let from = &self.paths[at];
        let called = &modules[from.module].calls[call];
        if let Some(error) = self.recursion(at, call, modules) {
            return Err(error.into());
        }
        let beyond = |limit: String| {
            let span = called.source.as_ref().map_or(called.span, |(_, span)| *span);
            Box::new(Diagnostic::error("config-limit", limit).at(span, "the limit is reached here"))
        };
        let depth = from.depth + 1;
        *declarations = declarations.saturating_add(modules[called.module].len());
        if depth > MAX_MODULE_DEPTH {
            return Err(beyond(format!(
                "module calls are nested more than {MAX_MODULE_DEPTH} deep"
            )));
        }
        if self.paths.len() > MAX_MODULE_CALLS {
            return Err(beyond(format!("there are more than {MAX_MODULE_CALLS} module calls")));
        }
        if *declarations > MAX_DECLARATIONS {
            return Err(beyond(format!(
                "the module calls have more than {MAX_DECLARATIONS} declarations in total"
            )));
        }
        let parent = Some((at, call));
        let new = Path { module: called.module, parent, calls: Vec::new(), depth };
        self.paths.push(new);
        let new = self.paths.len() - 1;
        self.paths[at].calls.push(new);
        Ok(())
    }

    /// Returns an error if the call targets its own module or an ancestor.
    fn recursion(&self, at: usize, call: usize, modules: &[Module]) -> Option<Diagnostic> {
        let called = &modules[self.paths[at].module].calls[call];
        let mut steps = vec![called];
        let mut around = at;
        while self.paths[around].module != called.module {
            let (parent, call) = self.paths[around].parent?;
            steps.push(&modules[self.paths[parent].module].calls[call]);
            around = parent;
        }
        let directory = &modules[called.module].directory;
        let error = Diagnostic::error(
            "config-module-recursion",
            format!("the module in `{directory}` calls itself"),
        );
        let mut places =
            steps.iter().rev().map(|step| step.source.as_ref().map_or(step.span, |(_, s)| *s));
        let error = error.at(places.next()?, "this call leads back to the module");
        Some(places.fold(error, |error, location| error.label(location, "through this call")))
    }
}

//! Expands a *stack file*, `terragrunt.stack.hcl`, as `terragrunt stack generate` does.
//!
//! ```hcl
//! unit "shop" {
//!   source = "../units/shop"   # the template, which is copied
//!   path   = "shop"            # to `.terragrunt-stack/shop`
//!   values = { size = 2 }      # and has the variable `values` there
//! }
//! ```
//!
//! A `stack` block does the same for a directory with another stack file, which is expanded in turn. Each of
//! these directories is a *component*, and so is the directory of the outermost file.

use std::collections::BTreeMap;
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_files::Files;
use strata_files::path::{self, below};
use strata_value::{Key, Map, Value};

use super::copies::{Copies, Original};
use super::declaration::{self, BlockInFrame, Declaration, is_component};
use super::file::{Block, TerragruntFile, invalid};
use super::frame::Frame;
use super::functions::FunctionContext;
use super::parsed::UnitKey;
use super::session::{Session, SessionNotes};
use super::{EnvFallback, UNIT_FILE, VALUES_FILE, autoinclude, resolved};
use crate::limits::{MAX_COMPONENTS, MAX_STACK_DEPTH};
use crate::overlay::Mount;
use crate::stacks::Checkout;
use crate::{RemoteCall, RemoteSource};

pub(crate) const STACK_FILE: &str = "terragrunt.stack.hcl";

/// The directory beside a stack file in which Terragrunt generates the components.
///
/// It is also the [place](RemoteCall::place) of a remote template.
pub(crate) const STACK_DIRECTORY: &str = ".terragrunt-stack";

/// Everything that one stack file of the repository generates.
pub(crate) struct Expansion {
    /// The directory of that file, from the top of the repository.
    pub directory: String,
    /// The components by their directories, from the top.
    pub components: BTreeMap<String, Component>,
    pub copies: Arc<Copies>,
}

/// A unit or a stack in an [`Expansion`].
#[derive(Clone)]
pub(crate) struct Component {
    pub is_stack: bool,
    pub(super) state: ComponentState,
    /// The `source` of its block. The outermost stack has none.
    pub(super) source: Option<Value>,
    pub(super) values: Value,
    /// The absolute path of its template, if the repository has that.
    pub template: Option<String>,
    /// The call of its template, if that is remote.
    pub(super) call: Option<RemoteCall>,
    /// The calls of the remote stacks around it.
    pub(super) outer_calls: Vec<RemoteCall>,
    /// The stack file that declares it.
    pub(super) file: Result<Arc<TerragruntFile>, Diagnostics>,
    /// The records of the stack files that lead to it.
    pub(super) notes: Arc<SessionNotes>,
}

#[derive(Clone)]
pub(super) enum ComponentState {
    /// Strata has its files. For a stack, the expansion also has its components.
    Read,
    /// Its template is not fetched or unknown, or it is a stack with a feature that Strata does not read.
    Unread,
    /// The repository lacks the file of its template, which has this absolute path.
    Missing(String),
    /// It is a stack whose file has errors.
    Fails(Diagnostics),
}

struct Expander<'e> {
    checkout: &'e Checkout,
    key: &'e UnitKey,
    components: BTreeMap<String, Component>,
    copies: Copies,
}

impl Component {
    /// Whether it is a stack that the expansion has replaced with its components.
    pub(crate) const fn is_expanded(&self) -> bool {
        self.is_stack && matches!(self.state, ComponentState::Read)
    }
}

impl Expansion {
    /// Finds the expansion that has a component in a directory, which starts at the top of the repository.
    pub(crate) fn around(
        checkout: &Checkout,
        directory: &str,
        environment: &BTreeMap<String, String>,
        env_fallback: EnvFallback,
    ) -> Option<Arc<Self>> {
        // The outermost file comes first, because it may generate the inner ones.
        let ancestors = directory.match_indices('/').map(|(end, _)| &directory[..end]);
        for candidate in ["."].into_iter().chain(ancestors).chain([directory]) {
            if candidate.ends_with(STACK_DIRECTORY) {
                break;
            }
            let key = UnitKey::new(checkout, candidate, environment, env_fallback);
            let expansion = checkout.parsed.terragrunt.expansion(&key, || Self::of(checkout, &key));
            if let Some(expansion) = expansion
                && expansion.components.contains_key(directory)
            {
                return Some(expansion);
            }
        }
        None
    }

    /// Expands the stack file in a directory. Returns `None` if there is none, or if it is a template.
    fn of(checkout: &Checkout, key: &UnitKey) -> Option<Self> {
        let Checkout { files, repository, parsed, sources, .. } = checkout;
        let path = repository.locate(&path::join(&key.directory, STACK_FILE));
        if !files.exists(&path) {
            return None;
        }
        let file = parsed.terragrunt.file(&path, &**files, &path, sources);
        let has_values = files.exists(&repository.locate(&path::join(&key.directory, VALUES_FILE)));
        if !has_values && file.as_ref().is_ok_and(|file| file.needs_values()) {
            return None;
        }
        let outermost = Component {
            is_stack: true,
            state: ComponentState::Read,
            source: None,
            values: Value::object(Map::default()),
            template: None,
            call: None,
            outer_calls: Vec::new(),
            file,
            notes: Arc::default(),
        };
        let copies = Copies::new(Arc::clone(files));
        let mut expander = Expander { checkout, key, components: BTreeMap::new(), copies };
        expander.add_stack(key.directory.clone(), outermost, 0);
        let Expander { mut components, copies, .. } = expander;
        // A directory with both kinds of file counts as the unit.
        if files.exists(&repository.locate(&path::join(&key.directory, UNIT_FILE))) {
            components.remove(&key.directory);
        }
        Some(Self { directory: key.directory.clone(), components, copies: Arc::new(copies) })
    }
}

impl Expander<'_> {
    /// Adds a stack whose files are there, and its components. [`MAX_STACK_DEPTH`] bounds the recursion.
    fn add_stack(&mut self, directory: String, mut stack: Component, depth: usize) {
        let key = UnitKey { directory: directory.clone(), ..self.key.clone() };
        let copies = Some(Arc::new(self.copies.clone()));
        let session = Session::new(self.checkout, &key, copies, (*stack.notes).clone());
        let file = session.file(&resolved(&session.unit_directory, STACK_FILE));
        let mut declarations = Vec::new();
        stack.state = match self.declarations(&session, depth) {
            Ok(Some(found)) => {
                declarations = found;
                ComponentState::Read
            }
            Ok(None) => ComponentState::Unread,
            Err(errors) => ComponentState::Fails(errors),
        };
        stack.notes = Arc::new(session.notes().inherited());
        let mut outer_calls = stack.outer_calls.clone();
        if let Some(call) = &stack.call {
            outer_calls
                .push(RemoteCall { place: format!("{STACK_DIRECTORY}/{depth}"), ..call.clone() });
        }
        let notes = Arc::clone(&stack.notes);
        self.components.insert(directory, stack);

        for declaration in declarations {
            let Declaration { is_stack, destination, source, values, autoinclude, .. } =
                declaration;
            let Some(from_top) = below(&session.machine.top, &destination) else { continue };
            let directory = path::join(".", from_top);
            let mut component = Component {
                is_stack,
                state: ComponentState::Unread,
                source: Some(source),
                values: values.clone().unwrap_or_else(|| Value::object(Map::default())),
                template: None,
                call: None,
                outer_calls: outer_calls.clone(),
                file: file.clone(),
                notes: Arc::clone(&notes),
            };
            let destination = session.user_path(&destination);
            if let Some(values) = values {
                self.copies.set_values(&destination, values);
            }
            if let Some(block) = autoinclude {
                self.copies.set_autoinclude(&destination, block);
            }
            let original =
                self.find_template(&mut component, &session, declaration.starts_at_original);
            if let Some(original) = original {
                component.state = ComponentState::Read;
                self.copies.add(&destination, original);
                component.template = self.copies.local_original(&destination);
            }
            if component.is_expanded() {
                self.add_stack(directory, component, depth + 1);
            } else {
                self.components.insert(directory, component);
            }
        }
    }

    /// Evaluates the stack file of a session. Returns `None` if Strata cannot list its components.
    fn declarations(
        &self,
        session: &Arc<Session>,
        depth: usize,
    ) -> Result<Option<Vec<Declaration>>, Diagnostics> {
        let directory = &session.unit_directory;
        let context = FunctionContext::new(session, directory, Vec::new());
        let mut frame = Frame::new(&resolved(directory, STACK_FILE), context)?;
        let file = Arc::clone(&frame.file);
        // An include or a block that Strata does not know may add any component.
        let is_foreign = |block: &Block| !is_component(block) && block.kind != Key::new("values");
        if file.has_includes() || file.settings.blocks.iter().any(is_foreign) {
            return Ok(None);
        }
        frame.locals()?;
        let outer = autoinclude::frame(session, directory)?;
        let blocks = blocks_of(&frame, outer.as_ref());
        if let Some((block, _)) = blocks.first()
            && (depth == MAX_STACK_DEPTH || self.components.len() > MAX_COMPONENTS)
        {
            let hint = "check that no stack has itself as its `source`";
            return Err(invalid(block.span, "the stacks nest too deeply, or are too large", hint));
        }
        let frame = declaration::with_paths(&frame, &blocks, directory)?;
        declaration::of_blocks(&blocks_of(&frame, outer.as_ref()), directory)
    }

    /// Looks for the directory that a component copies. Notes in the component what it finds instead.
    fn find_template(
        &self,
        component: &mut Component,
        session: &Session,
        starts_at_original: bool,
    ) -> Option<Original> {
        let (source, _) = component.source.as_ref()?.unmark();
        let source = source.as_str()?;
        let name = if component.is_stack { STACK_FILE } else { UNIT_FILE };
        if let Some(source) = RemoteSource::of_unit(source) {
            let call = RemoteCall { place: STACK_DIRECTORY.to_owned(), source, read: None };
            return self.find_fetched(component.call.insert(call), name);
        }
        if starts_at_original
            && let Some(stack) = self.copies.original(&session.user_path(&session.unit_directory))
        {
            return Some(Original { path: path::join(&stack.path, source), ..stack });
        }
        let directory = resolved(&session.unit_directory, source);
        below(&session.machine.top, &directory)?;
        let file = resolved(&directory, name);
        if !session.checkout.files.exists(&session.user_path(&file)) {
            component.state = ComponentState::Missing(file);
            return None;
        }
        // The template of an inner stack may itself be a copy.
        let path = session.user_path(&directory);
        Some(self.copies.original(&path).unwrap_or(Original { package: None, path }))
    }

    /// Finds a remote template, which must have the file `name`.
    fn find_fetched(&self, call: &mut RemoteCall, name: &str) -> Option<Original> {
        let has_file =
            |files: &dyn Files, directory: &str| files.exists(&path::join(directory, name));
        let (mount, path) = Mount::find(self.checkout.fetched.as_deref()?, call, has_file)?;
        Some(Original { package: Some(mount), path })
    }
}

/// Lists the components of a stack file. Those of the `autoinclude` around it replace the ones with their names.
fn blocks_of<'f>(own: &'f Frame, outer: Option<&'f Frame>) -> Vec<BlockInFrame<'f>> {
    let mut blocks: Vec<BlockInFrame<'f>> = Vec::new();
    for frame in [own].into_iter().chain(outer) {
        for block in frame.file.settings.blocks.iter().filter(|block| is_component(block)) {
            blocks.retain(|(other, _)| (other.kind, other.label) != (block.kind, block.label));
            blocks.push((block, frame));
        }
    }
    blocks
}

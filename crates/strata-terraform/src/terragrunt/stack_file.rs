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
use strata_files::path::{self, below};
use strata_value::{Key, Map, Value};

use super::copies::{Copies, Original, OriginalPackage};
use super::file::{Block, TerragruntFile, error};
use super::frame::Frame;
use super::functions::FunctionContext;
use super::parsed::UnitKey;
use super::session::{Session, SessionNotes};
use super::{EnvFallback, UNIT_FILE, bool_member, member, resolved};
use crate::limits::{MAX_COMPONENTS, MAX_STACK_DEPTH};
use crate::stacks::Checkout;
use crate::{RemoteCall, RemoteSource, digest};

pub(crate) const STACK_FILE: &str = "terragrunt.stack.hcl";

/// The directory beside a stack file in which Terragrunt generates the components.
///
/// It is also the [place](RemoteCall::place) of a remote template.
pub(crate) const STACK_DIRECTORY: &str = ".terragrunt-stack";

/// The attributes of a `unit` or a `stack` that Strata cannot follow. Terragrunt ignores those that it does not know.
const UNSUPPORTED_ATTRIBUTES: [&str; 2] = ["enabled", "update_source_with_cas"];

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

/// An evaluated `unit` or `stack` block.
struct Declaration {
    is_stack: bool,
    /// The absolute path of the copy.
    destination: String,
    source: Value,
    values: Value,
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
        if file.as_ref().is_ok_and(|file| file.needs_values()) {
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

        for Declaration { is_stack, destination, source, values } in declarations {
            let Some(from_top) = below(&session.machine.top, &destination) else { continue };
            let directory = path::join(".", from_top);
            let mut component = Component {
                is_stack,
                state: ComponentState::Unread,
                source: Some(source),
                values,
                template: None,
                call: None,
                outer_calls: outer_calls.clone(),
                file: file.clone(),
                notes: Arc::clone(&notes),
            };
            let destination = session.user_path(&destination);
            self.copies.set_values(&destination, component.values.clone());
            if let Some(original) = self.find_template(&mut component, &session) {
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
        if !is_supported(&file) {
            return Ok(None);
        }
        frame.locals()?;
        // They have the generated paths of the components, as in `unit.shop.path`.
        frame.define("unit", Value::dynamic());
        frame.define("stack", Value::dynamic());
        let mut declarations: Vec<Declaration> = Vec::new();
        for block in &file.settings.blocks {
            if depth == MAX_STACK_DEPTH || self.components.len() > MAX_COMPONENTS {
                let hint = "check that no stack has itself as its `source`";
                return Err(invalid(block, "the stacks nest too deeply, or are too large", hint));
            }
            let Some(declaration) = Declaration::of(block, &frame, directory)? else {
                return Ok(None);
            };
            if declarations.iter().any(|earlier| earlier.destination == declaration.destination) {
                return Err(invalid(block, "two blocks have this `path`", "change one of them"));
            }
            declarations.push(declaration);
        }
        Ok(Some(declarations))
    }

    /// Looks for the directory that a component copies. Notes in the component what it finds instead.
    fn find_template(&self, component: &mut Component, session: &Session) -> Option<Original> {
        let (source, _) = component.source.as_ref()?.unmark();
        let source = source.as_str()?;
        let name = if component.is_stack { STACK_FILE } else { UNIT_FILE };
        if let Some(source) = RemoteSource::of_unit(source) {
            let call = RemoteCall { place: STACK_DIRECTORY.to_owned(), source, read: None };
            return self.find_fetched(component.call.insert(call), name);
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

    /// Looks for a fetched template that has the file `name`.
    fn find_fetched(&self, call: &mut RemoteCall, name: &str) -> Option<Original> {
        let RemoteSource { package, directory } = &call.source;
        let fetched = self.checkout.fetched.as_ref()?.find(package)?;
        let path = path::join(&fetched.directory, directory);
        if path.starts_with("..") || !fetched.files.exists(&path::join(&path, name)) {
            return None;
        }
        let package = OriginalPackage {
            files: fetched.files,
            name: format!("{}@{}", package.short_name(), fetched.version),
            id: digest::of((package, &fetched.version)),
        };
        call.read = Some((fetched.version, fetched.is_pinned));
        Some(Original { package: Some(package), path })
    }
}

impl Declaration {
    /// Evaluates a block of the stack file in `directory`. Returns `None` if its destination is unknown.
    fn of(block: &Block, frame: &Frame, directory: &str) -> Result<Option<Self>, Diagnostics> {
        let attributes = Value::object(frame.body(&block.body)?);
        let (Some(source), Some(path)) =
            (member(&attributes, "source"), member(&attributes, "path"))
        else {
            return Err(invalid(block, "the block lacks `source` or `path`", "set both"));
        };
        let has_unknown_place =
            member(&attributes, "no_dot_terragrunt_stack").is_some_and(Value::contains_unknown);
        let (Some(path), false) = (path.as_str(), has_unknown_place) else { return Ok(None) };

        let parent = if bool_member(&attributes, "no_dot_terragrunt_stack") == Some(true) {
            directory.to_owned()
        } else {
            resolved(directory, STACK_DIRECTORY)
        };
        let destination = resolved(&parent, path);
        if path::is_absolute(path) || below(&parent, &destination).is_none() {
            let hint = "write a relative path without `..`";
            return Err(invalid(block, "the `path` leads out of the stack", hint));
        }
        let values = member(&attributes, "values").cloned();
        Ok(Some(Self {
            is_stack: block.kind == Key::new("stack"),
            destination,
            source: source.clone(),
            values: values.unwrap_or_else(|| Value::object(Map::default())),
        }))
    }
}

/// Whether a stack file has only `locals`, and `unit` and `stack` blocks that Strata can follow.
fn is_supported(file: &TerragruntFile) -> bool {
    let is_component = |name: Key| matches!(name.as_str(), Some("unit" | "stack"));
    for block in &file.settings.blocks {
        if !is_component(block.kind) || !block.body.blocks.is_empty() {
            return false;
        }
        for (name, _) in &block.body.attributes {
            if UNSUPPORTED_ATTRIBUTES.contains(&name.as_str().unwrap_or_default()) {
                return false;
            }
        }
    }
    !file.has_includes()
}

fn invalid(block: &Block, message: &str, hint: &str) -> Diagnostics {
    error(message).at(block.span, "").hint(hint).into()
}

//! Evaluates the expressions of one file of Terragrunt, for one unit.
//!
//! A *frame* is the file together with the variables and the functions that its expressions can use.

use std::cell::OnceCell;
use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_eval::{Functions, Scope};
use strata_files::{Files as _, path};
use strata_value::{Key, Kind, Map, Value};

use super::autoinclude::Autoinclude;
use super::code::{AttributeCode, FileRead, PathBranch, READ_CONFIG};
use super::dependency::INSTANCES;
use super::file::{Block, Body, TerragruntFile, invalid};
use super::functions::{self, FunctionContext};
use super::generated_text::{self, KNOWN_CODE, TemplatePart, UNKNOWN_PARTS};
use super::include::IncludeLocation;
use super::merge::{Merger, PartialObject, Strategy};
use super::probe::{Selection, has_marker};
use super::session::Session;
use super::tracer::Tracer;
use super::{EnvFallback, cloned_entries, entries_of, resolved};
use crate::configuration::object;
use crate::expression::Reference;
use crate::located::origin;
use crate::review::ANY;
use crate::traces::Trace;
use crate::{Cause, MentionKind, Source, digest};

/// The name and the expression of a local.
type Local = (Key, AttributeCode);

#[derive(Clone)]
pub(super) struct Frame {
    pub session: Arc<Session>,
    pub file: Arc<TerragruntFile>,
    /// The directory of the file. Terraform's functions, such as `file("x")`, start there.
    file_directory: String,
    /// The directory where Terragrunt's own functions start. See [`FunctionContext::directory`].
    terragrunt_directory: String,
    /// See [`FunctionContext::includes`].
    includes: Vec<IncludeLocation>,
    // The tables are made on first use. That takes longer than evaluating a usual file, and many files
    // call no function.
    terraform_functions: OnceCell<Arc<Functions>>,
    terragrunt_functions: OnceCell<Functions>,
    variables: Map,
}

impl Frame {
    /// Loads the file at `path`.
    pub(super) fn new(path: &str, context: FunctionContext) -> Result<Self, Diagnostics> {
        let file = context.session.file(path)?;
        // An option on the command line can change a feature.
        let mut variables = vec![(Key::new("feature"), Value::dynamic())];
        if file.needs_values() {
            let values = context.session.values_in(path::parent(path))?;
            variables.push((Key::new("values"), with_declared_defaults(values, &file)));
        }
        Ok(Self::of_code(file, path::parent(path).to_owned(), Map::from_iter(variables), context))
    }

    pub(super) fn of_code(
        file: Arc<TerragruntFile>,
        file_directory: String,
        variables: Map,
        context: FunctionContext,
    ) -> Self {
        let FunctionContext { session, directory, includes } = context;
        Self {
            file,
            file_directory,
            terraform_functions: OnceCell::new(),
            terragrunt_functions: OnceCell::new(),
            variables,
            session,
            terragrunt_directory: directory,
            includes,
        }
    }

    /// Keeps the variables for an `autoinclude` block of its file.
    pub(super) fn autoinclude(&self, body: Arc<TerragruntFile>) -> Autoinclude {
        let directory = self.file_directory.clone();
        Autoinclude { body, directory, variables: self.variables.clone() }
    }

    pub(super) fn set_includes(&mut self, includes: Vec<IncludeLocation>) {
        self.includes = includes;
        // The table has a copy of the old includes.
        self.terragrunt_functions.take();
    }

    /// Adds or replaces a variable.
    pub(super) fn define(&mut self, name: &str, value: Value) {
        self.variables = cloned_entries(&self.variables).chain([(Key::new(name), value)]).collect();
    }

    /// Evaluates the locals, and defines the variable `local`.
    ///
    /// It works in rounds. Each round evaluates the locals that need no pending one.
    pub(super) fn locals(&mut self) -> Result<Map, Diagnostics> {
        let file = Arc::clone(&self.file);
        let mut pending: Vec<&Local> = file.locals.iter().collect();
        let mut done = Vec::new();
        loop {
            let locals: Map = done.iter().cloned().collect();
            self.define("local", Value::object(locals.clone()));
            let Some((first, code)) = pending.first() else {
                self.check_references_of_locals(&locals)?;
                return Ok(locals);
            };
            let (ready, waiting): (Vec<_>, Vec<_>) =
                pending.iter().copied().partition(|local| is_ready(local, &pending));
            if ready.is_empty() {
                let message = format!("`local.{first}` needs a local that depends on itself");
                let hint = "remove one of the references";
                return Err(invalid(code.expression.span, &message, hint));
            }
            for (name, code) in ready {
                let value = self.value(code)?;
                strata_eval::secrets::visit(name.as_str().unwrap_or_default(), &value);
                done.push((*name, value));
            }
            pending = waiting;
        }
    }

    /// Refuses a reference that locals cannot have, even inside `try` or in a branch that is not taken.
    ///
    /// Terragrunt checks the references before it evaluates a local (`canEvaluateLocals`).
    fn check_references_of_locals(&self, locals: &Map) -> Result<(), Diagnostics> {
        if matches!(self.session.env_fallback, EnvFallback::Probe | EnvFallback::Tolerant) {
            return Ok(());
        }
        for (_, code) in &self.file.locals {
            for reference in &code.expression.references {
                let (message, hint) = match reference.root.as_str().unwrap_or_default() {
                    "include" | "feature" | "values" => continue,
                    "local" => match self.name_after_dot(reference) {
                        Some(name) if locals.get(name).is_some() => continue,
                        Some(name) => {
                            (format!("`local.{name}` is not defined"), "add it to `locals`")
                        }
                        None => (
                            "a local can only use another by its name".to_owned(),
                            "write `local.NAME`",
                        ),
                    },
                    root => (
                        format!("a local cannot use `{root}`"),
                        "move the expression out of `locals`, for example into `inputs`",
                    ),
                };
                return Err(invalid(reference.span, &message, hint));
            }
        }
        Ok(())
    }

    /// Returns `a` for `local.a`. Terragrunt finds no name in `local["a"]`.
    fn name_after_dot(&self, reference: &Reference) -> Option<Key> {
        let source = &self.file.source;
        let start = reference.span.start.saturating_sub(source.base()) as usize;
        let is_indexed = source.text().get(start..).is_some_and(|rest| rest.starts_with("local["));
        if is_indexed { None } else { reference.name(0) }
    }

    /// Returns the objects that `inputs` is merged from, lowest first.
    pub(super) fn inputs(&self) -> Result<Vec<PartialObject>, Diagnostics> {
        let Some(code) = &self.file.inputs else { return Ok(Vec::new()) };
        if let Some(layers) = self.merge_arguments(code)? {
            return Ok(layers);
        }
        let Some(inputs) = PartialObject::of(&self.value(code)?) else {
            let hint = "write `inputs = { name = … }`";
            return Err(invalid(code.expression.span, "`inputs` must be an object", hint));
        };
        Ok(vec![inputs])
    }

    /// Evaluates the attributes and the blocks of a body. An attribute that is null is left out.
    pub(super) fn body(&self, body: &Body) -> Result<Map, Diagnostics> {
        self.members(body, &|_| true)
    }

    fn members(&self, body: &Body, is_wanted: &dyn Fn(Key) -> bool) -> Result<Map, Diagnostics> {
        let mut entries = Vec::new();
        for (name, code) in body.attributes.iter().filter(|(name, _)| is_wanted(*name)) {
            let value = self.value(code)?;
            if !value.is_null() {
                entries.push((*name, value));
            }
        }
        let blocks = body.blocks.iter().filter(|block| is_wanted(block.kind));
        entries.extend(cloned_entries(&self.blocks(blocks)?));
        Ok(Map::from_iter(entries))
    }

    /// Evaluates one attribute of a block. Returns `None` if it is missing or null.
    pub(super) fn attribute(
        &self,
        block: &Block,
        name: &str,
    ) -> Result<Option<Value>, Diagnostics> {
        let found = block.body.attributes.iter().find(|(own, _)| *own == Key::new(name));
        let value = found.map(|(_, code)| self.value(code)).transpose()?;
        Ok(value.filter(|value| !value.is_null()))
    }

    /// Evaluates the settings of the file. One that Strata does not know is an unknown value.
    pub(super) fn settings(&self) -> Result<Map, Diagnostics> {
        let TerragruntFile { settings, unknown, .. } = &*self.file;
        let is_known = |name: Key| unknown.iter().all(|(other, ..)| *other != name);
        let mut entries = Vec::from_iter(cloned_entries(&self.members(settings, &is_known)?));
        for &(name, span, _) in unknown {
            let codes = unknown.iter().filter(|(other, ..)| *other == name).map(|(.., code)| code);
            let code = digest::of(Vec::from_iter(codes));
            let traces = &mut self.session.notes().traces;
            // Its code may read any variable.
            let variables = traces.of(&Value::object(self.variables.clone())).identity;
            let cause = Cause { source: Source::Name, address: name.to_string(), span };
            let trace = Trace { identity: digest::of((code, variables)), causes: vec![cause] };
            entries.push((name, traces.attach(Value::dynamic(), origin(span), trace)));
        }
        Ok(Map::from_iter(entries))
    }

    /// Evaluates blocks, and returns them by type. For example, `a "x" {}` and `a "y" {}` give
    /// `a = { x = {}, y = {} }`.
    ///
    /// The parser's limit on nesting bounds the recursion.
    pub(super) fn blocks<'b>(
        &self,
        blocks: impl IntoIterator<Item = &'b Block>,
    ) -> Result<Map, Diagnostics> {
        let mut entries: Vec<(Key, Value)> = Vec::new();
        for block in blocks {
            let mut value = self.for_instances(block, |frame| {
                let members =
                    frame.with_partial_contents(frame.body(&block.body)?, &block.contents);
                Ok(Value::object(members).at(origin(block.span)))
            })?;
            if block.expansion.is_some() {
                value = object([(INSTANCES, value)]).at(origin(block.span));
            }
            if let Some(label) = block.label {
                // The last entry of a type has all its labels so far, and wins in the map.
                let earlier = entries.iter().rfind(|(kind, _)| *kind == block.kind);
                let earlier = entries_of(earlier.map(|(_, by_label)| by_label));
                let by_label: Map = cloned_entries(earlier).chain([(label, value)]).collect();
                value = Value::object(by_label).at(origin(block.span));
            }
            entries.push((block.kind, value));
        }
        Ok(Map::from_iter(entries))
    }

    /// Adds the known code and the unknown parts to a `generate` block whose `contents` is unknown, if it can.
    fn with_partial_contents(&self, block: Map, parts: &[TemplatePart]) -> Map {
        let contents = block.get(Key::new("contents"));
        let Some(unknown) = contents.filter(|contents| contents.contains_unknown()) else {
            return block;
        };
        let path = block.get(Key::new("path")).and_then(Value::as_str);
        let is_code =
            path.is_some_and(|path| [".tf", ".tofu"].iter().any(|end| path.ends_with(end)));
        let mut values = Vec::new();
        if parts.is_empty() || !is_code || self.add_parts(parts, &mut values).is_none() {
            return block;
        }
        let Some(code) = generated_text::joined(&values) else { return block };
        values.retain(Value::contains_unknown);
        let added = [(KNOWN_CODE, code), (UNKNOWN_PARTS, Value::tuple(values))];
        let added = added.map(|(name, value)| (Key::new(name), value.at(unknown.origin())));
        cloned_entries(&block).chain(added).collect()
    }

    /// Returns the path of a branch, with [`ANY`] for its unknown part. Returns `None` if it is null.
    pub(super) fn pattern(&self, branch: &PathBranch) -> Option<String> {
        // A branch inside a `for` may fail, because the variables of the loop are missing here.
        let value = self.evaluate(&branch.expression).unwrap_or_else(|_| Value::dynamic());
        let mut pattern = pattern_of(&value)?;
        if pattern.ends_with(ANY) {
            pattern += &branch.ending;
        }
        if branch.is_searched_upwards {
            // The file may be in any directory above.
            let name = pattern.rsplit("..").next().unwrap_or_default();
            pattern = format!("{ANY}/{}", name.trim_start_matches("./").trim_start_matches('/'));
        }
        Some(pattern)
    }

    /// Notes a file of Terragrunt that was not evaluated, because its path is unknown. That file
    /// may read any other.
    pub(super) fn may_evaluate(&self, branch: &PathBranch) {
        for pattern in self.pattern(branch).into_iter().chain([ANY.to_string()]) {
            self.session.may_read_unseen(
                MentionKind::Function,
                &self.terragrunt_directory,
                &pattern,
            );
        }
    }

    /// Evaluates an attribute, and gives the result its origins and traces.
    pub(super) fn value(&self, code: &AttributeCode) -> Result<Value, Diagnostics> {
        if let Some(layers) = self.merge_arguments(code)? {
            let traces = &mut self.session.notes().traces;
            let merged = Merger { strategy: Strategy::Shallow, traces }.layers(&layers)?;
            let value = merged.to_value(traces);
            let origin = value.origin().or(origin(code.expression.span));
            return Ok(value.at(origin));
        }
        let is_probe = self.session.env_fallback == EnvFallback::Probe;
        if is_probe {
            self.note_choices(code);
        }
        let first_event = self.session.notes().events.len();
        let value = match self.evaluate(&code.expression) {
            Err(_) if is_probe => Value::dynamic(),
            Err(_) if self.session.env_fallback == EnvFallback::Tolerant => {
                // The error may have kept any of the calls from running.
                for read in &code.file_reads {
                    self.note_unseen_read(read);
                }
                Value::dynamic()
            }
            result => result?,
        };
        if !value.unmark().0.is_known()
            && let Some(Ok(tried)) = code.tried.as_deref().map(|tried| self.value(tried))
            && tried.unmark().0.is_known()
        {
            return Ok(tried);
        }
        let events = self.session.notes().events[first_event..].to_vec();
        if value.contains_unknown() {
            self.note_unknown_paths(code);
        }
        let traces = &mut self.session.notes().traces;
        Ok(Tracer { traces, code, variables: &self.variables, events: &events }
            .traced(&value, &mut Vec::new()))
    }

    /// Notes the values among which a marker selects.
    fn note_choices(&self, code: &AttributeCode) {
        for Selection { key, choices } in &code.selections {
            if let Ok(key) = self.evaluate(key)
                && let Some(marker) = key.as_str()
                && has_marker(marker)
                && let Ok(choices) = self.evaluate(choices)
            {
                let notes = &mut *self.session.notes();
                notes.choices.entry(marker.to_owned()).or_default().add_choices(&choices);
            }
        }
    }

    /// Evaluates the arguments of a call of `merge`. Returns `None` for other code, and if that
    /// call would fail.
    fn merge_arguments(
        &self,
        code: &AttributeCode,
    ) -> Result<Option<Vec<PartialObject>>, Diagnostics> {
        if code.merge_arguments.is_empty() {
            return Ok(None);
        }
        let mut objects = Vec::new();
        for argument in &code.merge_arguments {
            let Some(object) = PartialObject::of(&self.value(argument)?) else { return Ok(None) };
            objects.push(object);
        }
        Ok(Some(objects))
    }

    fn evaluate(&self, expression: &crate::Expression) -> Result<Value, Diagnostics> {
        let may_call_function = expression.source_at(&[]).contains('(');
        if !may_call_function {
            let scope = Scope::new().keeping_marks();
            return expression.evaluate(&scope.with_variables(self.variables.clone()));
        }
        let terraform_functions = self.terraform_functions.get_or_init(|| {
            let sources = Arc::clone(&self.session.checkout.sources);
            crate::functions(self.session.clone(), &self.file_directory, sources)
        });
        let terragrunt_functions = self.terragrunt_functions.get_or_init(|| {
            let includes = self.includes.clone();
            functions::table(FunctionContext::new(
                &self.session,
                &self.terragrunt_directory,
                includes,
            ))
        });
        let outer = Scope::new().with_functions(terraform_functions).keeping_marks();
        let scope = outer.child().with_functions(terragrunt_functions);
        expression.evaluate(&scope.with_variables(self.variables.clone()))
    }

    /// Notes the files that calls with an unknown path may read.
    ///
    /// The session sees nothing of such a call: a function does not run if its path is unknown, or if an
    /// unknown condition chooses the path.
    fn note_unknown_paths(&self, code: &AttributeCode) {
        for read in &code.file_reads {
            let path = self.evaluate(&read.path).unwrap_or_else(|_| Value::dynamic());
            if path.contains_unknown() {
                self.note_unseen_read(read);
            }
        }
    }

    /// Whether a branch searches upwards for a known name, which no directory of the checkout has.
    fn is_missing_above(&self, branch: &PathBranch) -> bool {
        if !branch.is_searched_upwards {
            return false;
        }
        let name = self.evaluate(&branch.expression).unwrap_or_else(|_| Value::dynamic());
        let Some(name) = name.as_str().filter(|name| !has_marker(name)) else { return false };
        let mut above = self.session.directories_above(&self.terragrunt_directory);
        !above.any(|directory| self.session.exists(&resolved(directory, name)))
    }

    /// Notes the files that a call may read, although it has not run.
    fn note_unseen_read(&self, FileRead { function, branches, .. }: &FileRead) {
        let is_terragrunt_function = function.ends_with("_file");
        let start =
            if is_terragrunt_function { &self.terragrunt_directory } else { &self.file_directory };
        for branch in branches {
            // A file that the checkout lacks is an input of the run, as it is with a known path.
            if function == READ_CONFIG && !self.is_missing_above(branch) {
                self.may_evaluate(branch);
            } else if let Some(mut pattern) = self.pattern(branch) {
                if function == "fileset" {
                    pattern.extend(['/', ANY]);
                }
                self.session.may_read_unseen(MentionKind::Function, start, &pattern);
            }
        }
    }
}

/// Adds the defaults that the `value` blocks in the `values` block of a file declare.
fn with_declared_defaults(values: Value, file: &TerragruntFile) -> Value {
    let outer = file.settings.blocks.iter().find(|block| block.kind == Key::new("values"));
    let (Some(outer), Some(given)) = (outer, values.as_map()) else { return values };
    let mut entries = Vec::from_iter(cloned_entries(given));
    for block in &outer.body.blocks {
        let default = block.body.attributes.iter().find(|(name, _)| *name == Key::new("default"));
        if let (Some(name), Some((_, code))) = (block.label, default)
            && given.get(name).is_none_or(Value::is_null)
        {
            let value = code.expression.evaluate(&Scope::new());
            entries.push((name, value.unwrap_or_else(|_| Value::dynamic())));
        }
    }
    Value::object(Map::from_iter(entries))
}

/// Whether a local needs none of the locals that are still pending.
fn is_ready((own_name, code): &Local, pending: &[&Local]) -> bool {
    for reference in &code.expression.references {
        if reference.root != Key::new("local") {
            continue;
        }
        let must_wait = match reference.name(0) {
            Some(needed) => pending.iter().any(|(name, _)| *name == needed),
            // Without a constant name, the reference may need any other local.
            None => pending.iter().any(|(name, _)| name != own_name),
        };
        if must_wait {
            return false;
        }
    }
    true
}

/// Returns a string as it is, and an unknown value as its known start and [`ANY`]. Other values give `None`.
pub(super) fn pattern_of(value: &Value) -> Option<String> {
    let (plain, _) = value.unmark();
    match plain.kind() {
        Kind::Unknown(unknown) => {
            let start = unknown.refinements.string_prefix.as_deref().unwrap_or_default();
            // The known start of `"../${name}"` may lack its last character.
            let slash = if matches!(start.rsplit('/').next(), Some("." | "..")) { "/" } else { "" };
            Some(format!("{start}{slash}{ANY}"))
        }
        _ => plain.as_str().map(str::to_owned),
    }
}

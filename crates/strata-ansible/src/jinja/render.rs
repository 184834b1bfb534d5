//! Runs the statements of a template, and joins what they print.

use std::cell::RefCell;
use std::ops::Range;
use std::rc::Rc;
use std::sync::Arc;

use hashbrown::HashMap;
use strata_value::{Origin, Value};

use super::page::{Inputs, Page};
use super::parse::{Action, Body, Escapes, Loop, Statement, Syntax, Target, Template};
use super::{Evaluator, Failure, Outcome, limits, python, special};
use crate::tagged;

/// The state of one template while it is evaluated.
pub(super) struct Rendering<'r> {
    pub evaluator: &'r Evaluator<'r>,
    pub template: &'r Arc<Template>,
    pub syntax: Syntax,
    /// The host whose variables it sees, if it comes from `hostvars`.
    pub host: Option<&'r str>,
    pub origin: Origin,
    /// The innermost and latest come last.
    pub locals: Vec<Local<'r>>,
    /// Inside a loop or a macro, the number of locals outside of all those.
    pub top_level: Option<usize>,
    /// The number under which its macros find those locals, once it has any.
    pub module: Option<usize>,
    /// False for an import without context.
    pub sees_variables: bool,
    /// The position in the innermost loop and its length, if they are known.
    pub position: Option<(usize, usize)>,
    /// The attributes of each namespace, by its number.
    pub namespaces: HashMap<String, HashMap<&'r str, Value>>,
    /// For a file, what the present expression has read so far.
    pub trace: Option<RefCell<Inputs>>,
}

#[derive(Clone)]
pub(super) struct Local<'r> {
    pub name: &'r str,
    pub value: Value,
    pub inputs: Option<Rc<Inputs>>,
}

/// Takes what the statements print.
pub(super) enum Output<'o> {
    /// The first failure ends the template.
    Values(&'o mut Vec<Value>),
    /// A failure makes only its statement unknown.
    Page(&'o mut Page),
}

impl Evaluator<'_> {
    /// Evaluates a template. The result may have lazy parts, and a failure is a value.
    pub(super) fn render(
        &self,
        text: &str,
        escapes: Escapes,
        host: Option<&str>,
        origin: Origin,
    ) -> Value {
        let syntax = Syntax::usual(escapes);
        let template = self.templates.parsed(text, syntax);
        let mut rendering = Rendering { host, origin, ..Rendering::new(self, &template, syntax) };
        let result = rendering.value(text);
        rendering.capture(result)
    }
}

impl<'r> Rendering<'r> {
    pub(super) fn new(
        evaluator: &'r Evaluator<'r>,
        template: &'r Arc<Template>,
        syntax: Syntax,
    ) -> Self {
        Self {
            evaluator,
            template,
            syntax,
            host: None,
            origin: Origin::NONE,
            locals: Vec::new(),
            top_level: None,
            module: None,
            sees_variables: true,
            position: None,
            namespaces: HashMap::new(),
            trace: None,
        }
    }

    /// Turns a failure into a value.
    pub(super) fn capture(&self, result: Outcome) -> Value {
        match result {
            Ok(value) => value,
            Err(Failure::Error(message, origin)) => {
                special::failed(Failure::Error(message, origin.or(self.origin)))
            }
            Err(failure) => special::failed(failure),
        }
    }

    /// Fails if the template cannot run at all.
    pub(super) fn statements(&self) -> Outcome<&'r [Statement]> {
        match (&self.template.body, &self.template.missing_plugin) {
            (_, Some(message)) if !self.evaluator.variables.has_plugins() => {
                Err(Failure::error(message))
            }
            (Body::Invalid(message, _), _) => Err(Failure::error(message)),
            (Body::Unsupported(reason), _) => Err(Failure::Unknown((*reason).to_owned())),
            (Body::Statements(statements), _) => Ok(statements),
        }
    }

    fn value(&mut self, source: &str) -> Outcome {
        let mut printed = Vec::new();
        if let Err(failure) = self.run(self.statements()?, &mut Output::Values(&mut printed)) {
            // A failure that was printed earlier wins.
            for value in &printed {
                self.evaluator.resolve(value)?;
            }
            return Err(failure);
        }
        let result = self.join(printed)?;
        match result.as_str().or(tagged::text_of(special::MARKUP, &result)) {
            Some(text) if newlines(text) < newlines(source) => {
                let whole = text.to_owned() + &"\n".repeat(newlines(source) - newlines(text));
                if let Some(trail) = self.evaluator.trail() {
                    trail.add_computed(&whole, trail.pieces_of(text, result.origin()));
                }
                Ok(Value::string(whole))
            }
            _ => Ok(result),
        }
    }

    /// A single value keeps its type.
    pub(super) fn join(&self, mut printed: Vec<Value>) -> Outcome {
        if printed.len() <= 1 {
            return Ok(printed.pop().unwrap_or(Value::NULL));
        }
        let mut text = String::new();
        let mut guessed = Vec::new();
        for value in &printed {
            guessed.extend(self.append_printed(&mut text, value)?);
        }
        if let Some(trail) = self.evaluator.trail() {
            trail.add_computed(&text, guessed);
        }
        Ok(Value::string(text))
    }

    /// Returns the ranges of the guessed secrets that it has appended.
    pub(super) fn append_printed(
        &self,
        text: &mut String,
        value: &Value,
    ) -> Outcome<Vec<Range<usize>>> {
        let start = text.len();
        let resolved = self.evaluator.resolve(value)?;
        self.append(text, &special::printable(&resolved)?)?;
        let Some(trail) = self.evaluator.trail() else { return Ok(Vec::new()) };
        if resolved.depth() > 0 {
            trail.add_call(std::slice::from_ref(&resolved), &Value::string(&text[start..]));
        }
        let pieces = trail.pieces_of(&text[start..], resolved.origin());
        Ok(pieces.into_iter().map(|piece| start + piece.start..start + piece.end).collect())
    }

    /// Appends Python's form of a resolved value.
    pub(super) fn append(&self, text: &mut String, value: &Value) -> Outcome<()> {
        self.evaluator.budget.spend_on(value)?;
        text.push_str(&python::text(value).ok_or_else(|| special::refuse("string", value))?);
        if text.len() > limits::MAX_BYTES { Err(limits::too_large()) } else { Ok(()) }
    }

    pub(super) fn run(&mut self, statements: &'r [Statement], out: &mut Output<'_>) -> Outcome<()> {
        let _nesting = self.evaluator.budget.enter()?;
        for statement in statements {
            let start = self.evaluator.start_operands();
            match out {
                Output::Values(_) => self.perform(statement, out)?,
                Output::Page(page) => self.perform_on_page(statement, page)?,
            }
            self.evaluator.drop_operands(start);
        }
        Ok(())
    }

    pub(super) fn perform(
        &mut self,
        statement: &'r Statement,
        out: &mut Output<'_>,
    ) -> Outcome<()> {
        match &statement.action {
            Action::Print(expr) => {
                let value = self.evaluate(expr)?;
                match out {
                    _ if value.is_null() => {}
                    Output::Values(printed) => printed.push(value),
                    Output::Page(page) => self.print_on_page(statement, &value, page)?,
                }
            }
            Action::If { condition, then, otherwise } => {
                let branch = if self.holds(condition)? { then } else { otherwise };
                out.under(self.inputs(), |out| self.run(branch, out))?;
            }
            Action::For(node) => self.run_loop(node, out)?,
            Action::Set(target, expr) => {
                let value = self.evaluate(expr)?;
                self.assign(target, value, self.inputs().as_ref())?;
            }
            Action::SetBlock(target, body) => {
                let mut inner = Vec::new();
                self.in_frame(|own| own.run(body, &mut Output::Values(&mut inner)))?;
                let value = self.join(inner).map_err(special::doubt)?;
                self.assign(target, value, self.inputs().as_ref())?;
            }
            Action::Macro(target, position) => {
                let value = self.define(*position);
                self.assign(target, value, None)?;
            }
            Action::Include { name, is_optional } => self.include(name, *is_optional, out)?,
            Action::Import { name, targets, has_context } => {
                self.import(name, targets, *has_context)?;
            }
        }
        Ok(())
    }

    /// Drops the locals that `work` adds.
    pub(super) fn in_frame<T>(&mut self, work: impl FnOnce(&mut Self) -> T) -> T {
        let (outer_locals, top_level, position) =
            (self.locals.len(), self.top_level, self.position);
        self.top_level.get_or_insert(outer_locals);
        let result = work(self);
        self.locals.truncate(outer_locals);
        (self.top_level, self.position) = (top_level, position);
        result
    }

    fn run_loop(&mut self, node: &'r Loop, out: &mut Output<'_>) -> Outcome<()> {
        let source = self.evaluate(&node.source)?;
        let mut elements = self.elements("for", &source)?;
        let inputs = self.inputs();
        if let Some(condition) = &node.condition {
            // Jinja tests each element only when it needs it, so a namespace could change in between.
            if !self.namespaces.is_empty() {
                return Err(Failure::unsupported("for"));
            }
            for element in std::mem::take(&mut elements) {
                let holds = self.in_frame(|own| {
                    own.assign_element(&node.target, &element, inputs.as_ref())?;
                    own.holds(condition).map_err(special::doubt)
                })?;
                elements.extend(holds.then_some(element));
            }
        }
        out.under(self.inputs(), |out| {
            for (index, element) in elements.iter().enumerate() {
                self.in_frame(|own| {
                    own.position = Some((index, elements.len()));
                    own.assign_element(&node.target, element, inputs.as_ref())?;
                    own.run(&node.body, out)
                })?;
            }
            if elements.is_empty() {
                self.in_frame(|own| own.run(&node.otherwise, out))
            } else {
                Ok(())
            }
        })
    }

    /// Assigns a lazy part of a value with these inputs.
    fn assign_element(
        &mut self,
        target: &'r Target,
        element: &Value,
        inputs: Option<&Rc<Inputs>>,
    ) -> Outcome<()> {
        let (value, is_secret) = self.evaluator.watching(|| self.evaluator.force(element));
        let secret = inputs.filter(|_| is_secret).map(|inputs| Rc::new(inputs.as_secret()));
        self.assign(target, value, secret.as_ref().or(inputs))
    }

    pub(super) fn assign(
        &mut self,
        target: &'r Target,
        value: Value,
        inputs: Option<&Rc<Inputs>>,
    ) -> Outcome<()> {
        match target {
            Target::Name(name) => self.locals.push(Local { name, value, inputs: inputs.cloned() }),
            Target::Several(targets) => {
                let parts = self.elements("set", &value)?;
                if parts.len() != targets.len() {
                    return Err(Failure::error("the numbers of names and values differ"));
                }
                for (target, part) in targets.iter().zip(&parts) {
                    self.assign_element(target, part, inputs)?;
                }
            }
            Target::Attribute { namespace, name } => {
                let owner = self.name(namespace);
                let number = tagged::text_of(special::NAMESPACE, &owner).unwrap_or_default();
                let attributes =
                    self.namespaces.get_mut(number).ok_or_else(|| Failure::unsupported("set"))?;
                attributes.insert(name, value);
                // The trace now has the inputs of both the value and the namespace.
                let inputs = self.inputs();
                for local in self.locals.iter_mut().filter(|local| local.value == owner) {
                    local.inputs.clone_from(&inputs);
                }
            }
        }
        Ok(())
    }

    /// Lists the elements that a loop would visit. They stay lazy.
    pub(super) fn elements(&self, operation: &str, value: &Value) -> Outcome<Vec<Value>> {
        special::raise(value)?;
        if python::is_atom(value) {
            return Err(Failure::error(format!(
                "`{operation}` needs a list, not {}",
                value.kind_phrase()
            )));
        }
        let elements = python::elements(value).ok_or_else(|| special::refuse(operation, value))?;
        self.evaluator.budget.spend(elements.len() as u64)?;
        Ok(elements)
    }
}

/// Counts the line breaks at the end. A result gets at least as many as its template has.
pub(super) fn newlines(text: &str) -> usize {
    text.len() - text.trim_end_matches('\n').len()
}

//! Runs the statements of a template, and joins what they print.

use hashbrown::HashMap;
use strata_value::{Origin, Value};

use super::parse::{Body, Escapes, Loop, Statement, Target};
use super::{Evaluator, Failure, Outcome, limits, python, special};
use crate::tagged;

/// The state of one template while it is evaluated.
pub(super) struct Rendering<'r> {
    pub evaluator: &'r Evaluator<'r>,
    /// The host whose variables it sees, if it comes from `hostvars`.
    pub host: Option<&'r str>,
    pub origin: Origin,
    /// The innermost and latest come last.
    pub locals: Vec<(&'r str, Value)>,
    /// The position in the innermost loop, and its length.
    pub position: (usize, usize),
    /// The attributes of each namespace, by its number.
    pub namespaces: HashMap<String, HashMap<&'r str, Value>>,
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
        let template = self.templates.parsed(text, escapes);
        let mut rendering = Rendering {
            evaluator: self,
            host,
            origin,
            locals: Vec::new(),
            position: (0, 0),
            namespaces: HashMap::new(),
        };
        let result = match (&template.body, &template.missing_plugin) {
            (_, Some(message)) if !self.variables.has_plugins() => Err(Failure::error(message)),
            (Body::Invalid(message), _) => Err(Failure::error(message)),
            (Body::Unsupported(reason), _) => Err(Failure::Unknown((*reason).to_owned())),
            (Body::Statements(statements), _) => rendering.template(statements, text),
        };
        rendering.capture(result)
    }
}

impl<'r> Rendering<'r> {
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

    fn template(&mut self, statements: &'r [Statement], source: &str) -> Outcome {
        let mut printed = Vec::new();
        if let Err(failure) = self.run(statements, &mut printed) {
            // A failure that was printed earlier wins.
            for value in &printed {
                self.evaluator.resolve(value)?;
            }
            return Err(failure);
        }
        let result = self.join(printed)?;
        // A string ends with at least as many newlines as its template.
        let newlines = |text: &str| text.len() - text.trim_end_matches('\n').len();
        match result.as_str().or(tagged::text_of(special::MARKUP, &result)) {
            Some(text) if newlines(text) < newlines(source) => {
                Ok(Value::string(text.to_owned() + &"\n".repeat(newlines(source) - newlines(text))))
            }
            _ => Ok(result),
        }
    }

    /// A single value keeps its type.
    fn join(&self, mut printed: Vec<Value>) -> Outcome {
        if printed.len() <= 1 {
            return Ok(printed.pop().unwrap_or(Value::NULL));
        }
        let mut text = String::new();
        for value in &printed {
            let value = special::printable(&self.evaluator.resolve(value)?)?;
            self.append(&mut text, &value)?;
        }
        Ok(Value::string(text))
    }

    /// Appends Python's form of a resolved value.
    pub(super) fn append(&self, text: &mut String, value: &Value) -> Outcome<()> {
        self.evaluator.budget.spend_on(value)?;
        text.push_str(&python::text(value).ok_or_else(|| special::refuse("string", value))?);
        if text.len() > limits::MAX_BYTES { Err(limits::too_large()) } else { Ok(()) }
    }

    fn run(&mut self, statements: &'r [Statement], printed: &mut Vec<Value>) -> Outcome<()> {
        let _nesting = self.evaluator.budget.enter()?;
        for statement in statements {
            match statement {
                Statement::Print(expr) => {
                    let value = self.evaluate(expr)?;
                    if !value.is_null() {
                        printed.push(value);
                    }
                }
                Statement::If { condition, then, otherwise } => {
                    let branch = if self.holds(condition)? { then } else { otherwise };
                    self.run(branch, printed)?;
                }
                Statement::For(node) => self.run_loop(node, printed)?,
                Statement::Set(target, expr) => {
                    let value = self.evaluate(expr)?;
                    self.assign(target, value)?;
                }
                Statement::SetBlock(target, body) => {
                    let mut inner = Vec::new();
                    self.run_frame(body, &mut inner)?;
                    let value = self.join(inner).map_err(special::doubt)?;
                    self.assign(target, value)?;
                }
            }
        }
        Ok(())
    }

    fn run_frame(&mut self, statements: &'r [Statement], printed: &mut Vec<Value>) -> Outcome<()> {
        let outer_locals = self.locals.len();
        self.run(statements, printed)?;
        self.locals.truncate(outer_locals);
        Ok(())
    }

    fn run_loop(&mut self, node: &'r Loop, printed: &mut Vec<Value>) -> Outcome<()> {
        let source = self.evaluate(&node.source)?;
        let outer_locals = self.locals.len();
        let mut elements = self.elements("for", &source)?;
        if let Some(condition) = &node.condition {
            // Jinja tests each element only when it needs it, so a namespace could change in between.
            if !self.namespaces.is_empty() {
                return Err(Failure::unsupported("for"));
            }
            for element in std::mem::take(&mut elements) {
                self.assign(&node.target, self.evaluator.force(&element))?;
                if self.holds(condition).map_err(special::doubt)? {
                    elements.push(element);
                }
                self.locals.truncate(outer_locals);
            }
        }
        let outer_position = self.position;
        for (index, element) in elements.iter().enumerate() {
            self.position = (index, elements.len());
            self.assign(&node.target, self.evaluator.force(element))?;
            self.run(&node.body, printed)?;
            self.locals.truncate(outer_locals);
        }
        self.position = outer_position;
        if elements.is_empty() { self.run_frame(&node.otherwise, printed) } else { Ok(()) }
    }

    fn assign(&mut self, target: &'r Target, value: Value) -> Outcome<()> {
        match target {
            Target::Name(name) => self.locals.push((name, value)),
            Target::Several(targets) => {
                let parts = self.elements("set", &value)?;
                if parts.len() != targets.len() {
                    return Err(Failure::error("the numbers of names and values differ"));
                }
                for (target, part) in targets.iter().zip(&parts) {
                    self.assign(target, self.evaluator.force(part))?;
                }
            }
            Target::Attribute { namespace, name } => {
                let owner = self.name(namespace);
                let number = tagged::text_of(special::NAMESPACE, &owner).unwrap_or_default();
                let attributes =
                    self.namespaces.get_mut(number).ok_or_else(|| Failure::unsupported("set"))?;
                attributes.insert(name, value);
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

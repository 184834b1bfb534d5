//! Runs a parsed template.

use strata_expr::Environment;
use strata_expr::missing::{Missing, StandIn};
use strata_expr::value::string_of_bytes;
use strata_value::{Key, Kind, Map, Value};

use super::ast::{Branch, Command, Node, Operand, Pipeline, Templates, Term};
use super::functions::{Function, is_true};
use super::{Error, Result, State, printf};

/// `None` is Go's "no value": a missing key, or a pipeline that returned nil. Its fields are
/// missing too, while a field of a null in the data is an error.
///
/// If the environment tracks missing values, a missing key is a [`Missing`] value instead.
type Found = Option<Value>;

#[derive(PartialEq)]
enum Flow {
    Next,
    Break,
    Continue,
}

pub(super) fn render(
    templates: &Templates<'_>,
    name: &str,
    data: &Value,
    environment: &dyn Environment,
    state: &State,
) -> std::result::Result<Value, Error> {
    let mut renderer =
        Renderer { templates, environment, state, variables: Vec::new(), out: Vec::new(), at: 0 };
    let data = renderer.unless_nil(data.clone());
    match renderer.template(name, &data) {
        Ok(()) => Ok(string_of_bytes(renderer.out).marked(state.marks())),
        Err(message) => Err(Error { at: renderer.at, message }),
    }
}

struct Renderer<'t> {
    templates: &'t Templates<'t>,
    environment: &'t dyn Environment,
    state: &'t State,
    /// The innermost variable is last.
    variables: Vec<(&'t str, Found)>,
    out: Vec<u8>,
    /// The location to report for an error.
    at: usize,
}

impl<'t> Renderer<'t> {
    fn template(&mut self, name: &str, data: &Found) -> Result<()> {
        let nodes = self.templates.get(name).ok_or_else(|| format!("unknown template `{name}`"))?;
        let outer = std::mem::replace(&mut self.variables, vec![("$", data.clone())]);
        self.nodes(nodes, data)?;
        self.variables = outer;
        Ok(())
    }

    fn nodes(&mut self, nodes: &'t [Node<'t>], dot: &Found) -> Result<Flow> {
        self.state.enter()?;
        let outer = self.variables.len();
        let mut flow = Flow::Next;
        for node in nodes {
            flow = self.node(node, dot)?;
            if flow != Flow::Next {
                break;
            }
        }
        self.variables.truncate(outer);
        self.state.leave();
        Ok(flow)
    }

    fn node(&mut self, node: &'t Node<'t>, dot: &Found) -> Result<Flow> {
        self.state.spend(1)?;
        let outer = self.variables.len();
        let flow = match node {
            Node::Text(text) => return self.write(text.as_bytes()).map(|()| Flow::Next),
            Node::Action(pipeline) => return self.action(pipeline, dot).map(|()| Flow::Next),
            Node::Template { at, name, data } => {
                let data = match data {
                    Some(pipeline) => self.pipeline(pipeline, dot)?,
                    None => None,
                };
                self.at = *at;
                return self.template(name, &data).map(|()| Flow::Next);
            }
            Node::Choice { sets_dot, branches, otherwise } => {
                self.choice(*sets_dot, branches, otherwise, dot)?
            }
            Node::Range { branch, otherwise } => self.range(branch, otherwise, dot)?,
            Node::Break => Flow::Break,
            Node::Continue => Flow::Continue,
        };
        // The variables of `if`, `with` and `range` end with them.
        self.variables.truncate(outer);
        Ok(flow)
    }

    fn write(&mut self, bytes: &[u8]) -> Result<()> {
        self.state.check_length(self.out.len() + bytes.len())?;
        self.state.spend_bytes(bytes.len())?;
        self.out.extend_from_slice(bytes);
        Ok(())
    }

    fn action(&mut self, pipeline: &'t Pipeline<'t>, dot: &Found) -> Result<()> {
        let found = self.pipeline(pipeline, dot)?;
        if !pipeline.variables.is_empty() {
            return Ok(());
        }
        let (value, marks) = self.state.open_deep(found.as_ref().unwrap_or(&Value::NULL))?;
        if self.environment.tracks_missing()
            && let Some(missing) = Missing::in_text_of(&value)
        {
            self.at = pipeline.at;
            return Err(format!("{} (check the name, or add a `default`)", missing.message()));
        }
        if found.is_none() {
            return self.write(b"<no value>");
        }
        self.state.mark_output(marks);
        self.write(&printf::plain(&value)?)
    }

    /// Opens a value that decides what runs next.
    fn branch_on(&self, found: &Found) -> Value {
        let (value, marks) = self.state.open(found.as_ref().unwrap_or(&Value::NULL));
        self.state.mark_output(marks);
        value
    }

    fn choice(
        &mut self,
        sets_dot: bool,
        branches: &'t [Branch<'t>],
        otherwise: &'t [Node<'t>],
        dot: &Found,
    ) -> Result<Flow> {
        for Branch { pipeline, body } in branches {
            let condition = self.pipeline(pipeline, dot)?;
            if is_true(&self.branch_on(&condition)) {
                return self.nodes(body, if sets_dot { &condition } else { dot });
            }
        }
        self.nodes(otherwise, dot)
    }

    fn range(
        &mut self,
        Branch { pipeline, body }: &'t Branch<'t>,
        otherwise: &'t [Node<'t>],
        dot: &Found,
    ) -> Result<Flow> {
        let found = self.pipeline(pipeline, dot)?;
        self.at = pipeline.at;
        let subject = self.branch_on(&found);
        let marks = found.map_or_default(|value| self.state.open(&value).1);
        let entries = subject.as_map().map_or_default(|map| map.sorted());
        self.state.spend(entries.len())?;
        let count = match subject.kind() {
            Kind::Null => 0,
            Kind::Int(count) if pipeline.variables.len() < 2 => count.try_into().unwrap_or(0),
            Kind::Int(_) => return Err("`range` over an integer sets only one variable".into()),
            Kind::List(list) | Kind::Tuple(list) => list.len(),
            Kind::Map(_) | Kind::Object(_) => entries.len(),
            _ => return Err(format!("`range` cannot iterate over {}", subject.kind_phrase())),
        };
        if count == 0 {
            // In Go, a `break` in the `else` part ends only this `range`.
            let flow = self.nodes(otherwise, dot)?;
            return Ok(if flow == Flow::Break { Flow::Next } else { flow });
        }
        for (at, index) in (0..count).zip((0..).map(Value::int)) {
            let (key, element) = match (entries.get(at), subject.as_seq()) {
                (Some(entry), _) => (entry.key.to_value(), entry.value.clone()),
                (None, Some(list)) => (index, list[at].clone()),
                (None, None) => (Value::NULL, index),
            };
            let element = Some(element.marked(marks));
            if let [name, _] = pipeline.variables[..] {
                *self.variable(name)? = Some(key.marked(marks));
            }
            if let Some(name) = pipeline.variables.last() {
                self.variable(name)?.clone_from(&element);
            }
            if self.nodes(body, &element)? == Flow::Break {
                break;
            }
        }
        Ok(Flow::Next)
    }

    fn variable(&mut self, name: &str) -> Result<&mut Found> {
        self.state.spend(self.variables.len() / 16)?;
        match self.variables.iter_mut().rfind(|(own, _)| *own == name) {
            Some((_, found)) => Ok(found),
            None => Err(format!("unknown variable `{name}`")),
        }
    }

    fn pipeline(&mut self, pipeline: &'t Pipeline<'t>, dot: &Found) -> Result<Found> {
        self.state.enter()?;
        let mut found = None;
        for (stage, command) in pipeline.commands.iter().enumerate() {
            let piped = if stage == 0 { None } else { Some(found.unwrap_or(Value::NULL)) };
            found = self.command(command, piped, dot)?.and_then(|value| self.unless_nil(value));
        }
        for name in &pipeline.variables {
            if pipeline.is_assignment {
                self.variable(name)?.clone_from(&found);
            } else {
                self.variables.push((name, found.clone()));
            }
        }
        self.state.leave();
        Ok(found)
    }

    /// "No value" cannot carry marks, so the output gets them.
    fn unless_nil(&self, value: Value) -> Found {
        if value.unmark().0.is_null() && Missing::of(&value).is_none() {
            self.state.mark_output(value.marks());
            return None;
        }
        Some(value)
    }

    /// `piped` is the result of the previous command, which becomes the last argument.
    fn command(
        &mut self,
        Command { head, arguments }: &'t Command<'t>,
        piped: Option<Value>,
        dot: &Found,
    ) -> Result<Found> {
        self.at = head.at;
        match &head.term {
            Term::Function(function) if head.fields.is_empty() => {
                self.call(function, head.at, arguments, piped, dot).map(Some)
            }
            Term::Literal(value) if value.is_null() => Err("`nil` can only be an argument".into()),
            _ if arguments.is_empty() && piped.is_none() => self.operand(head, dot),
            _ => Err("only a function takes arguments".into()),
        }
    }

    fn operand(&mut self, operand: &'t Operand<'t>, dot: &Found) -> Result<Found> {
        self.at = operand.at;
        self.state.spend(1 + operand.fields.len())?;
        let mut found = match &operand.term {
            Term::Dot => dot.clone(),
            Term::Literal(value) => Some(value.clone()),
            Term::Variable(name) => self.variable(name)?.clone(),
            Term::Function(function) => Some(self.call(function, operand.at, &[], None, dot)?),
            Term::Parenthesized(pipeline) => self.pipeline(pipeline, dot)?,
        };
        self.at = operand.at;
        for name in &operand.fields {
            let Some(value) = &found else { break };
            found = self.field(value, name)?;
        }
        Ok(found)
    }

    fn field(&self, of: &Value, name: &str) -> Result<Found> {
        if Missing::of(of).is_some() {
            return Ok(Some(of.clone()));
        }
        let (opened, marks) = self.state.open(of);
        let Some(map) = opened.as_map() else {
            return match self.environment.method(of, name, &[]) {
                Some(result) => result.map(Some),
                None => Err(format!("cannot read the field `{name}` of {}", opened.kind_phrase())),
            };
        };
        let found = Key::known(name).and_then(|key| map.get(key));
        if found.is_none() {
            // `ccm` wraps its variables in Go's `reflect.Value`, so `.data.port` fails there, and
            // templates must say `.data.Interface.port`.
            if name == "Interface" && self.is_variable_of_ccm(map) {
                return Ok(Some(of.clone()));
            }
            self.state.mark_output(marks);
            if self.environment.tracks_missing() {
                let key = Key::new(name);
                return Ok(Some(if self.environment.omits_empty(map, key) {
                    Value::text("")
                } else {
                    Missing::named(key, StandIn::Nil).value()
                }));
            }
        }
        Ok(found.map(|value| value.clone().marked(marks)))
    }

    fn is_variable_of_ccm(&self, map: &Map) -> bool {
        ["Facts", "Data", "Environ"].into_iter().any(|name| {
            let variable = self.environment.variable(Key::new(name)).and_then(Value::as_map);
            variable.is_some_and(|variable| variable.entries() == map.entries())
        })
    }

    fn call(
        &mut self,
        function: &Function,
        at: usize,
        operands: &'t [Operand<'t>],
        piped: Option<Value>,
        dot: &Found,
    ) -> Result<Value> {
        function.check_count(operands.len() + usize::from(piped.is_some()))?;
        let mut arguments = Vec::with_capacity(operands.len() + 1);
        for operand in operands {
            let found = self.operand(operand, dot)?;
            // `and` and `or` do not evaluate the arguments after the one that decides.
            if matches!(function.name, "and" | "or")
                && is_true(&self.branch_on(&found)) == (function.name == "or")
            {
                return Ok(found.unwrap_or(Value::NULL));
            }
            arguments.push(found.unwrap_or(Value::NULL));
        }
        arguments.extend(piped);
        self.at = at;
        function.call(&arguments, self.environment, self.state)
    }
}

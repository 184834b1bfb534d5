//! Evaluates expressions. An `Err` is a raised failure, which no filter around it can catch.

use strata_value::{Key, Value};

use super::arguments::Arguments;
use super::parse::{Call, Callee, Expr};
use super::render::{Local, Rendering};
use super::{Failure, Outcome, access, filters, functions, limits, operators, python, special};

/// The lookup `template` sets these for its file and for all variables that it uses, and `include` passes on `loop`.
const SET_FOR_FILES: [&str; 9] = [
    "ansible_managed",
    "loop",
    "template_destpath",
    "template_fullpath",
    "template_host",
    "template_mtime",
    "template_path",
    "template_run_date",
    "template_uid",
];

impl<'r> Rendering<'r> {
    pub(super) fn evaluate(&mut self, expr: &'r Expr) -> Outcome {
        let start = self.evaluator.start_operands();
        let result = self.compute(expr)?;
        self.evaluator.follow_expression(start, expr, &result);
        Ok(result)
    }

    // This function is on the stack once for each level of nesting, so its arms only call others.
    fn compute(&mut self, expr: &'r Expr) -> Outcome {
        let _nesting = self.evaluator.budget.enter()?;
        match expr {
            Expr::Constant(value) => Ok(value.clone()),
            Expr::Name(name) => Ok(self.name(name)),
            Expr::Loop(name) => self.loop_attribute(name),
            Expr::Not(operand) => self.holds(operand).map(|holds| Value::bool(!holds)),
            Expr::And(operands) => self.either(operands, false),
            Expr::Or(operands) => self.either(operands, true),
            Expr::If(parts) => {
                let [condition, then, otherwise] = &**parts;
                let branch = if self.holds(condition)? { then } else { otherwise };
                self.evaluate(branch)
            }
            Expr::Call(call) => self.call(call),
            Expr::Attribute(operand, _) | Expr::Negative(operand) => {
                self.apply(expr, std::slice::from_ref(operand))
            }
            Expr::Item(operands) | Expr::Binary(_, operands) => self.apply(expr, &operands[..]),
            Expr::Slice(operands) => self.apply(expr, &operands[..]),
            Expr::List(operands)
            | Expr::Tuple(operands)
            | Expr::Map(operands)
            | Expr::Concat(operands) => self.apply(expr, operands),
        }
    }

    pub(super) fn holds(&mut self, condition: &'r Expr) -> Outcome<bool> {
        truth(&self.evaluate(condition)?)
    }

    fn either(&mut self, [left, right]: &'r [Expr; 2], stops_at: bool) -> Outcome {
        let left = self.evaluate(left)?;
        if truth(&left)? == stops_at { Ok(left) } else { self.evaluate(right) }
    }

    fn evaluate_all(&mut self, exprs: &'r [Expr]) -> Outcome<Vec<Value>> {
        let mut values = Vec::with_capacity(exprs.len());
        for expr in exprs {
            values.push(self.evaluate(expr)?);
        }
        Ok(values)
    }

    fn apply(&mut self, expr: &Expr, operands: &'r [Expr]) -> Outcome {
        let values = self.evaluate_all(operands)?;
        let result = self.combine(expr, values)?;
        if !matches!(expr, Expr::Attribute(..) | Expr::Item(_)) {
            self.evaluator.budget.spend_on(&result)?;
        }
        Ok(result)
    }

    fn combine(&self, expr: &Expr, values: Vec<Value>) -> Outcome {
        match (expr, &values[..]) {
            (Expr::Attribute(_, name), [owner]) => self.attribute(owner, name),
            (Expr::Item(_), [owner, key]) => self.item(owner, key),
            (Expr::Slice(_), [owner, ..]) if special::is_failure(owner) => Ok(owner.clone()),
            (Expr::Slice(_), [owner, bounds @ ..]) => {
                access::slice(owner, bounds).ok_or_else(|| special::refuse("[:]", owner))
            }
            (Expr::Negative(_), [operand]) => operators::negative(operand),
            (Expr::Binary(symbol, _), [left, right]) => self.binary(symbol, left, right),
            (Expr::Concat(_), parts) => {
                let mut text = String::new();
                for part in parts {
                    self.append(&mut text, &self.evaluator.resolve(part)?)?;
                }
                Ok(Value::string(text))
            }
            (Expr::Map(_), parts) => {
                let mut pairs = Vec::new();
                for pair in parts.as_chunks::<2>().0 {
                    special::raise(&pair[0])?;
                    pairs.push((pair[0].clone(), pair[1].clone()));
                }
                python::map(pairs).ok_or_else(|| Failure::unsupported("{}"))
            }
            (Expr::Tuple(_), _) => Ok(Value::tuple(values)),
            _ => Ok(Value::list(values)),
        }
    }

    pub(super) fn local(&self, name: &str) -> Option<&Local<'r>> {
        self.locals.iter().rfind(|local| local.name == name)
    }

    pub(super) fn name(&self, name: &str) -> Value {
        let local = self.local(name);
        let value = match local {
            _ if self.trace.is_some()
                && self.template.mutations.names.iter().any(|own| own == name) =>
            {
                special::new(special::UNKNOWN, format!("the template changes `{name}` in place"))
            }
            Some(local) => local.value.clone(),
            None if !self.sees_variables => {
                special::new(special::UNKNOWN, format!("an import without context reads `{name}`"))
            }
            None => self.variable(name),
        };
        self.add_input(name, &value, local);
        value
    }

    fn variable(&self, name: &str) -> Value {
        match name {
            "hostvars" | "vars" if self.host.is_some() => {
                return special::failed(Failure::unsupported(name));
            }
            "hostvars" => return special::new(special::HOSTVARS, ""),
            "vars" => return special::new(special::VARS, ""),
            "omit" => return special::new(special::OMIT, ""),
            _ => {}
        }
        let value = self.evaluator.variable(self.host, name);
        let is_missing = special::parts(&value) == Some((special::UNDEFINED, name));
        if is_missing && (functions::NAMES.contains(&name) || SET_FOR_FILES.contains(&name)) {
            return special::failed(Failure::Unknown(format!("Ansible may supply `{name}`")));
        }
        value
    }

    fn loop_attribute(&self, name: &str) -> Outcome {
        let (index, length) = self.position.ok_or_else(|| Failure::unsupported("loop"))?;
        Ok(match name {
            "index" => python::count(index + 1),
            "index0" => python::count(index),
            "revindex" => python::count(length - index),
            "revindex0" => python::count(length - index - 1),
            "length" => python::count(length),
            "first" => Value::bool(index == 0),
            "last" => Value::bool(index + 1 == length),
            _ => return Err(Failure::unsupported("loop")),
        })
    }

    fn call(&mut self, call: &'r Call) -> Outcome {
        let mut positional = self.evaluate_all(&call.positional);
        if call.callee == Callee::Function
            && !positional
                .as_ref()
                .is_ok_and(|all| all.iter().all(|it| !special::is(special::UNKNOWN, it)))
            && let Some(arguments) = self.lookup_of_path(call)
        {
            positional = Ok(arguments);
        }
        let positional = positional?;
        let mut named = Vec::with_capacity(call.named.len());
        for (name, expr) in &call.named {
            named.push((name.as_str(), self.evaluate(expr)?));
        }
        self.dispatch(call, &Arguments { positional: &positional, named: &named })
    }

    /// In `lookup('file', role_path ~ '/a')`, the path is unknown, but its file is not.
    fn lookup_of_path(&mut self, call: &'r Call) -> Option<Vec<Value>> {
        let [plugin, term] = &call.positional[..] else { return None };
        let name = plugin
            .as_str()
            .map(filters::short_name)
            .filter(|it| matches!(*it, "file" | "template"))?;
        let symbol = self.evaluator.symbol.get();
        let path = self.sketch(term);
        self.evaluator.symbol.set(symbol);
        special::is_exact(&path)
            .then(|| vec![python::string(name), Value::string(special::shape(&path))])
    }

    pub(super) fn dispatch(&mut self, call: &'r Call, arguments: &Arguments<'_, 'r>) -> Outcome {
        let result = match (call.callee, arguments.split_first()) {
            (Callee::Filter | Callee::Test, Some((subject, rest))) => {
                if !self.evaluator.variables.has_plugins()
                    && let Some(message) = filters::missing(call.callee, &call.name)
                {
                    return Err(Failure::error(message));
                }
                self.plugin(call.callee, &call.name, subject, &rest)
            }
            (Callee::Method, Some((subject, rest))) => {
                let member = subject.as_map().and_then(|map| map.get(Key::known(&call.name)?));
                match member.and_then(|member| self.call_macro(member, &rest)) {
                    Some(result) => result?,
                    None => self.method(&call.name, subject, &rest)?,
                }
            }
            _ if self.local(&call.name).is_some() => {
                let callee = self.name(&call.name);
                special::raise(&callee)?;
                self.call_macro(&callee, arguments)
                    .ok_or_else(|| Failure::unsupported(&call.name))??
            }
            _ => {
                let result = self.function(call, arguments);
                self.capture(result)
            }
        };
        if result.depth() > Value::MAX_DEPTH { Err(limits::too_large()) } else { Ok(result) }
    }
}

pub(super) fn truth(value: &Value) -> Outcome<bool> {
    special::raise(value)?;
    python::truth(value).ok_or_else(|| special::refuse("if", value))
}

//! Sketches the expressions that have no exact value.

use strata_value::{Entry, Key, Kind, Value};

use super::{better, is_settled, unknown};
use crate::jinja::arguments::Arguments;
use crate::jinja::parse::{Call, Callee, Expr};
use crate::jinja::render::Rendering;
use crate::jinja::special::{self, HOST, HOSTVARS, UNDEFINED, VARS};
use crate::jinja::{Binding, Evaluator, filters, python};
use crate::plays::members;
use crate::shape::{self, HOLE, SYSTEM, TEMPORARY};

/// These filters and methods give the same shape if they get the marks of a shape as text.
const KEEPS_SHAPE: &str = "format join lower mandatory string trim";

/// These give some of the elements of their subject.
const KEEPS_ELEMENTS: &str =
    "d default first last list reject rejectattr reverse select selectattr sort unique values";

impl<'r> Rendering<'r> {
    /// The result may have lazy parts and the objects of `hostvars`. They count only when something reads them.
    pub(in crate::jinja) fn sketch(&mut self, expr: &'r Expr) -> Value {
        let Some(_nesting) = self.evaluator.budget.nest() else { return self.evaluator.give_up() };
        // After `.append`, the value that the evaluator has is out of date.
        let exact = self.evaluate(expr).ok().filter(|_| !self.template.mutations.is_open);
        if let Some(value) = exact.as_ref().filter(|value| is_settled(value)) {
            return value.clone();
        }
        self.evaluator.note(&std::mem::discriminant(expr));
        better(exact, self.sketch_parts(expr))
    }

    fn sketch_parts(&mut self, expr: &'r Expr) -> Value {
        let evaluator = self.evaluator;
        match expr {
            Expr::Constant(value) => return value.clone(),
            Expr::Name(name) => return self.sketch_name(name),
            Expr::Loop(name) => evaluator.note(name),
            Expr::Attribute(owner, name) => {
                return evaluator.member(&self.sketch(owner), &python::string(name));
            }
            Expr::Item(parts) => {
                return evaluator.member(&self.sketch(&parts[0]), &self.sketch(&parts[1]));
            }
            Expr::List(parts) | Expr::Tuple(parts) => return Value::list(self.sketch_all(parts)),
            Expr::Concat(parts) => return evaluator.joined(&self.sketch_all(parts)),
            Expr::Map(parts) => return evaluator.map_of(&self.sketch_all(parts)),
            Expr::Binary(symbol, operands) => {
                let operands = self.sketch_all(&operands[..]);
                return self.sketch_binary(symbol, &operands[0], &operands[1]);
            }
            Expr::If(parts) => match self.decision(&parts[0]) {
                Some(holds) => return self.sketch(&parts[if holds { 1 } else { 2 }]),
                None => parts[1..].iter().for_each(|part| self.read_all(part)),
            },
            Expr::And(parts) | Expr::Or(parts) => parts.iter().for_each(|part| self.read_all(part)),
            Expr::Slice(parts) => parts.iter().for_each(|part| self.read_all(part)),
            Expr::Not(operand) | Expr::Negative(operand) => self.read_all(operand),
            Expr::Call(call) => return self.sketch_call(call),
        }
        unknown()
    }

    pub(super) fn read_all(&mut self, expr: &'r Expr) {
        self.evaluator.consume(&self.sketch(expr));
    }

    fn sketch_all(&mut self, exprs: &'r [Expr]) -> Vec<Value> {
        exprs.iter().map(|expr| self.sketch(expr)).collect()
    }

    fn sketch_name(&self, name: &str) -> Value {
        self.evaluator.note(name);
        let value =
            self.local(name).map_or_else(|| self.sketch_global(name), |it| it.value.clone());
        if self.template.mutations.is_open && value.depth() > 0 && name != "groups" {
            self.evaluator.consume(&value);
            return unknown();
        }
        value
    }

    pub(super) fn sketch_global(&self, name: &str) -> Value {
        match (name, self.host) {
            ("omit", _) => special::new(special::OMIT, ""),
            ("hostvars", _) => special::new(HOSTVARS, ""),
            ("vars", None) => special::new(VARS, ""),
            ("vars", Some(host)) => special::new(HOST, host),
            _ => self.evaluator.sketch_variable(self.host, name),
        }
    }

    fn sketch_binary(&self, symbol: &'static str, left: &Value, right: &Value) -> Value {
        let evaluator = self.evaluator;
        evaluator.note(symbol);
        let is_text = |value: &Value| value.as_str().is_some() || special::has_shape(value);
        match (symbol, left.as_seq().zip(right.as_seq())) {
            ("+", Some((left, right))) => return Value::list([&left[..], &right[..]].concat()),
            ("+", None) if is_text(left) || is_text(right) => {
                return evaluator.joined(&[left.clone(), right.clone()]);
            }
            ("in", _) if matches!(special::parts(right), Some((HOST | HOSTVARS | VARS, _))) => {
                let member = evaluator.member(right, left);
                evaluator.note(&special::is(UNDEFINED, &member));
            }
            ("%", _) => {
                let right = evaluator.as_text(right);
                let right = right.as_seq().map_or(right.clone(), |it| Value::tuple(it.to_vec()));
                return as_shape(self.binary("%", &evaluator.as_text(left), &right).ok().as_ref());
            }
            _ => drop(evaluator.consume(&Value::list(vec![left.clone(), right.clone()]))),
        }
        unknown()
    }

    fn sketch_call(&mut self, call: &'r Call) -> Value {
        let evaluator = self.evaluator;
        let name = filters::short_name(&call.name);
        let positional = self.sketch_all(&call.positional);
        let named: Vec<_> =
            call.named.iter().map(|(key, it)| (key.as_str(), self.sketch(it))).collect();
        evaluator.note(name);
        for (key, _) in &named {
            evaluator.note(key);
        }
        let arguments = Arguments { positional: &positional, named: &named };
        let of_macro = match (call.callee, arguments.split_first()) {
            (Callee::Function, _) => self.local(name).map(|it| (it.value.clone(), arguments)),
            (Callee::Method, Some((module, rest))) => {
                module.as_map().and_then(|it| Some((it.get(Key::new(name))?.clone(), rest)))
            }
            _ => None,
        };
        if let Some(value) = of_macro.and_then(|(it, given)| self.sketch_macro(&it, Some(&given))) {
            return value;
        }
        let Some((subject, rest)) =
            arguments.split_first().filter(|_| call.callee != Callee::Function)
        else {
            if let ("lookup" | "query" | "q", Some((plugin, terms))) =
                (name, arguments.split_first())
            {
                return evaluator.sketch_lookup(&special::shape(plugin), &terms, self.host);
            }
            return evaluator.read_arguments(&arguments);
        };
        if let Some(value) = evaluator.pick(name, subject, &rest) {
            return value;
        }
        let shape = special::shape(subject);
        match (name, rest.positional) {
            ("d" | "default", [fallback]) if special::is(UNDEFINED, subject) => fallback.clone(),
            // A task that is skipped registers no temporary path.
            ("d" | "default", [_])
                if !special::is_failure(subject)
                    || special::has_shape(subject) && shape != TEMPORARY =>
            {
                subject.clone()
            }
            ("realpath" | "normpath" | "expanduser", []) => subject.clone(),
            ("dirname", []) if special::is_exact(subject) => special::partial(&(shape + "/..")),
            ("path_join", []) if let Some(parts) = subject.as_seq() => {
                let parts = parts.iter().flat_map(|part| [python::string("/"), part.clone()]);
                evaluator.joined(&parts.skip(1).collect::<Vec<_>>())
            }
            ("replace" | "regex_replace", _) if shape == SYSTEM => {
                evaluator.read_arguments(&rest);
                subject.clone()
            }
            _ if python::is_listed(name, KEEPS_SHAPE) && named.is_empty() => {
                let texts: Vec<_> = positional.iter().map(|it| evaluator.as_text(it)).collect();
                // An unknown subject of `join` is a list, and the marks would be its characters.
                let is_list_unknown =
                    name == "join" && texts.iter().all(|it| it.as_seq().is_none());
                let result = self.dispatch(call, &Arguments { positional: &texts, named: &[] });
                as_shape(result.as_ref().ok().filter(|_| !is_list_unknown))
            }
            _ => evaluator.read_arguments(&arguments),
        }
    }
}

/// Returns the value for a string that has the marks of a shape.
fn as_shape(text: Option<&Value>) -> Value {
    text.and_then(Value::as_str).map_or_else(unknown, special::partial)
}

impl Evaluator<'_> {
    /// Reads a value, and replaces each unknown part by the text of its shape.
    fn as_text(&self, value: &Value) -> Value {
        self.consume(value).map_leaves(|leaf| {
            special::is_failure(leaf).then(|| Value::string(special::shape(leaf)))
        })
    }

    pub(super) fn read_arguments(&self, arguments: &Arguments<'_, '_>) -> Value {
        for value in arguments.positional.iter().chain(arguments.named.iter().map(|(_, it)| it)) {
            self.consume(value);
        }
        unknown()
    }

    fn map_of(&self, keys_and_values: &[Value]) -> Value {
        let pairs =
            keys_and_values.as_chunks::<2>().0.iter().cloned().map(|[key, value]| (key, value));
        let has_known_keys = keys_and_values.iter().step_by(2).all(|key| !key.contains_capsule());
        python::map(pairs).filter(|_| has_known_keys).unwrap_or_else(|| {
            self.read_arguments(&Arguments { positional: keys_and_values, named: &[] })
        })
    }

    /// Returns `owner[key]`. With an unknown key, it reads each member that fits.
    pub(super) fn member(&self, owner: &Value, key: &Value) -> Value {
        let key = self.consume(key);
        let name = special::shape(&key);
        match (owner.kind(), special::parts(owner)) {
            (_, Some((HOSTVARS, _))) if self.variables.has_host(&name) == Ok(true) => {
                return special::new(HOST, name);
            }
            (_, Some((HOSTVARS, _))) => return special::new(HOST, HOLE),
            (_, Some((HOST, _))) if key.as_int().is_some() => return owner.clone(),
            (_, Some((HOST | VARS, _))) => return self.variables_of(owner, &name),
            (Kind::Map(map), _) if special::is_failure(&key) => {
                let fits = |entry: &&Entry| shape::fits(&name, &entry.key.to_string());
                self.consume(&Value::map(map.iter().filter(fits).cloned().collect::<Vec<_>>()));
            }
            (Kind::Map(map), _) if let Some(member) = python::get(map, &key) => {
                return self.open(member);
            }
            (Kind::List(members) | Kind::Tuple(members), _)
                if let Some(member) =
                    key.as_int().and_then(|at| members.get(usize::try_from(at).ok()?)) =>
            {
                return self.open(member);
            }
            _ => drop(self.consume(owner)),
        }
        special::partial(match &*name {
            // As in `ansible_facts.os_family`.
            "distribution" | "os_family" => SYSTEM,
            "path" if special::shape(owner) == TEMPORARY => TEMPORARY,
            _ => HOLE,
        })
    }

    /// Reads the variables whose names fit a shape, from `vars`, from one host or from any.
    pub(super) fn variables_of(&self, owner: &Value, name: &str) -> Value {
        let hosts = match special::parts(owner) {
            Some((VARS, _)) => vec![None],
            Some((HOST, host)) if host != HOLE => vec![Some(host.to_owned())],
            _ => self.variables.hosts().into_iter().map(Some).collect(),
        };
        if let ([host], true) = (&hosts[..], shape::is_exact(name) && !special::has_any_host(owner))
        {
            return self.sketch_variable(host.as_deref(), name);
        }
        for host in hosts.iter().map(Option::as_deref) {
            for name in self.names_like(host, name).iter().filter_map(Value::as_str) {
                // A new host that has only facts changes nothing, unless a list of hosts has it.
                if host.is_none_or(|it| !self.variables.find_of_host(it, name).values().is_empty())
                {
                    self.note(&(host, name));
                    self.consume(&self.sketch_variable(host, name));
                }
            }
        }
        self.note(name);
        unknown()
    }

    pub(super) fn names_like(&self, host: Option<&str>, name: &str) -> Vec<Value> {
        if shape::is_exact(name) {
            return vec![Value::string(name)];
        }
        let Binding::Final(names) = self.variables.find_in(host, name) else { return Vec::new() };
        members(Some(&names))
    }

    /// Stands for each element of a value that is not a known list. The variables of a host count only where they are read.
    pub(super) fn any_element_of(&self, source: &Value) -> Value {
        match special::parts(source) {
            Some((HOST, HOLE)) => return source.clone(),
            Some((HOSTVARS, _)) => self.note(&self.variables.hosts()),
            _ => drop(self.consume(source)),
        }
        unknown()
    }

    /// Follows a filter that takes hosts from `hostvars`, or one variable from each. Returns `None` for any other.
    ///
    /// The object for any host also stands for a list of hosts.
    fn pick(&self, filter: &str, subject: &Value, arguments: &Arguments<'_, '_>) -> Option<Value> {
        let any_host = special::new(HOST, HOLE);
        let is_host = |value: &Value| special::is(HOST, value);
        let is_hostvars = |value: &Value| special::is(HOSTVARS, value);
        let (hosts, key) = match (filter, arguments.positional) {
            ("get", [key, rest @ ..]) => {
                self.read_arguments(&Arguments { positional: rest, named: arguments.named });
                let member = self.member(subject, key);
                let is_certain = !special::is_failure(&member);
                return Some(if is_certain { member } else { self.any_element_of(&member) });
            }
            ("extract", [all, key @ ..]) if is_hostvars(all) => {
                (vec![self.member(all, subject)], key.first())
            }
            ("map", [_, all, key @ ..]) if is_hostvars(all) => {
                let names = members(Some(subject));
                (names.iter().map(|name| self.member(all, name)).collect(), key.first())
            }
            _ => {
                let hosts = match subject.as_seq() {
                    Some(list) if list.iter().all(is_host) && !list.is_empty() => list.to_vec(),
                    None if special::has_any_host(subject)
                        && (filter == "values" || is_host(subject)) =>
                    {
                        self.any_element_of(subject);
                        vec![any_host.clone()]
                    }
                    _ => return None,
                };
                let attribute = arguments.named.iter().find(|(name, _)| *name == "attribute");
                let first = arguments.positional.first().filter(|_| filter.ends_with("attr"));
                let key = first.or(attribute.map(|(_, key)| key));
                if key.is_none() && !python::is_listed(filter, KEEPS_ELEMENTS) {
                    return None;
                }
                self.read_arguments(arguments);
                (hosts, key)
            }
        };
        self.note(&hosts);
        if let Some(key) = key {
            // The key may be a path, as a list or with dots.
            let path = self.consume(key);
            let first = special::shape(path.as_seq().and_then(|it| it.first()).unwrap_or(&path));
            for host in &hosts {
                self.consume(&self.variables_of(host, first.split('.').next().unwrap_or(&first)));
            }
        }
        let has_hosts = key.is_none() || python::is_listed(filter, KEEPS_ELEMENTS);
        Some(if has_hosts { any_host } else { unknown() })
    }
}

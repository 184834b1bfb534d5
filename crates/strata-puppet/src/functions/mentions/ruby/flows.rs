//! Which expressions may reach each variable of a file.
//!
//! The order of statements does not count, and all local variables of one name are one. So a variable may
//! seem to have more sources than it has.

use hashbrown::{HashMap, HashSet};
use strata_ruby::changes_its_receiver;
use strata_ruby::syntax::{Call, Code, Jump, Kind, Node, Operator};
use strata_value::Key;

use crate::ruby::nodes::{alternatives, call_of, literal, word};

/// Something that has a value under a name.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Holder {
    Local(Key),
    Instance(Key),
    /// A constant, or a global or class variable.
    Shared(Key),
    /// The result of a method of this file.
    Result(Key),
}

#[derive(Clone, Copy)]
pub(super) enum Source<'p> {
    /// `a = node`
    Value(&'p Node),
    /// `a += node`
    Operand(&'p Node),
    /// `node.each { |a| }`, or `a, b = node`
    Part(&'p Node),
    /// `a << node`, or `a[key] = node`
    Element(&'p Node),
    /// `def method(a)`. The method of a lambda is `call`.
    Parameter(Key),
    /// `def method(*a)`
    Rest(Key),
}

#[derive(Default)]
pub(super) struct Flows<'p> {
    sources: HashMap<Holder, Vec<Source<'p>>>,
    /// The arguments of all calls, by the name of the method.
    arguments: HashMap<Key, Vec<&'p Node>>,
    /// The expressions whose objects are changed in place.
    pub changed: Vec<&'p Node>,
}

impl Holder {
    pub(super) fn of(node: &Node) -> Option<Self> {
        match &node.kind {
            Kind::Local(local) => Some(Self::Local(local.name)),
            Kind::InstanceVariable { name, .. } => Some(Self::Instance(*name)),
            Kind::Constant { name, .. } | Kind::Global(name) | Kind::ClassVariable(name) => {
                Some(Self::Shared(*name))
            }
            Kind::Call(call) => Some(Self::Result(call.name)),
            _ => None,
        }
    }
}

impl<'p> Flows<'p> {
    pub(super) fn of(root: &'p Node) -> Self {
        let mut flows = Self::default();
        for node in root.descendants() {
            flows.add_node(node);
        }
        flows
    }

    pub(super) fn sources(&self, holder: Holder) -> &[Source<'p>] {
        self.sources.get(&holder).map_or(&[], Vec::as_slice)
    }

    pub(super) fn arguments(&self, method: Key) -> &[&'p Node] {
        self.arguments.get(&method).map_or(&[], Vec::as_slice)
    }

    /// Lists the values of an expression that only chooses among literals, such as `name` after `name = windows ? 'a' : 'b'`.
    pub(super) fn choices(&self, node: &'p Node) -> Option<Vec<&'p str>> {
        const MAX_CHOICES: usize = 32;
        let mut values = Vec::new();
        if let Kind::Local(local) = &node.kind {
            for source in self.sources(Holder::Local(local.name)) {
                let Source::Value(value) = source else { return None };
                values.extend(alternatives(value));
                if values.len() > MAX_CHOICES {
                    return None;
                }
            }
        } else {
            values = alternatives(node);
        }
        values.retain(|it| !matches!(it.kind, Kind::Nil) && call_of(it, "raise").is_none());
        if values.is_empty() { None } else { values.into_iter().map(literal).collect() }
    }

    /// Lists the strings in some expressions, and in those that reach their variables.
    pub(super) fn strings_behind(&self, mut pending: Vec<&'p Node>) -> Vec<&'p Node> {
        let mut strings = Vec::new();
        let mut seen = HashSet::new();
        let mut methods = HashSet::new();
        while let Some(root) = pending.pop() {
            for node in root.descendants() {
                if matches!(node.kind, Kind::String { .. } | Kind::Interpolation(_)) {
                    strings.push(node);
                }
                let Some(holder) = Holder::of(node).filter(|it| seen.insert(*it)) else { continue };
                for source in self.sources(holder) {
                    match *source {
                        Source::Value(node)
                        | Source::Operand(node)
                        | Source::Part(node)
                        | Source::Element(node) => pending.push(node),
                        Source::Parameter(method) | Source::Rest(method) => {
                            if methods.insert(method) {
                                pending.extend(self.arguments(method));
                            }
                        }
                    }
                }
            }
        }
        strings
    }

    fn add(&mut self, holder: Holder, source: Source<'p>) {
        self.sources.entry(holder).or_default().push(source);
    }

    fn add_node(&mut self, node: &'p Node) {
        match &node.kind {
            Kind::Update { target, operator: Operator::Method(name), value } => {
                if changes_its_receiver(word(*name)) {
                    self.change(target, &[value]);
                }
                self.bind(target, Source::Operand(value));
            }
            Kind::Assign { target, value } | Kind::Update { target, value, .. } => {
                self.bind(target, Source::Value(value));
            }
            Kind::For { target, collection, .. } => self.bind(target, Source::Part(collection)),
            Kind::MatchInto { call, locals } => {
                for local in locals {
                    self.add(Holder::Local(local.name), Source::Operand(call));
                }
            }
            // A pattern may bind any of its variables to a part of any of its expressions.
            Kind::Unsupported { .. } => {
                let mut parts = vec![node];
                while let Some(part) = parts.pop() {
                    match &part.kind {
                        Kind::Local(_) => self.bind(part, Source::Part(node)),
                        Kind::Unsupported { .. } | Kind::Splat(_) => parts.extend(part.children()),
                        _ => {}
                    }
                }
            }
            Kind::Def { name, code, .. } => self.add_method(*name, code),
            Kind::Lambda(code) => self.add_method(Key::new("call"), code),
            Kind::Yield(given) => {
                self.arguments.entry(Key::new("call")).or_default().extend(&given.values);
            }
            Kind::Call(call) => self.add_call(call, node.code()),
            _ => {}
        }
    }

    fn add_call(&mut self, call: &'p Call, block: Option<&'p Code>) {
        let method = word(call.name);
        let arguments = &call.arguments.values;
        self.arguments.entry(call.name).or_default().extend(arguments);
        let receiver = call.receiver.as_ref();
        if let Some(receiver) = receiver
            && changes_its_receiver(method)
        {
            self.change(receiver, &Vec::from_iter(arguments));
        }

        let Some(block) = block else { return };
        let Some(receiver) = receiver.filter(|_| method != "new") else {
            // It is a lambda, or gets its arguments from `yield`.
            return self.add_method(Key::new("call"), block);
        };
        for (at, parameter) in block.parameters.leading.iter().enumerate() {
            let source = match (method, at, &arguments[..]) {
                ("each_with_object" | "with_object", 1, [memo])
                | ("inject" | "reduce", 0, [memo]) => Source::Value(memo),
                ("tap" | "then" | "yield_self", 0, _) => Source::Value(receiver),
                _ => Source::Part(receiver),
            };
            self.bind(parameter, source);
        }
        self.bind_others(block, Source::Part(receiver), Source::Operand(receiver));
    }

    fn add_method(&mut self, name: Key, code: &'p Code) {
        for parameter in &code.parameters.leading {
            self.bind(parameter, Source::Parameter(name));
        }
        self.bind_others(code, Source::Parameter(name), Source::Rest(name));
        self.add(Holder::Result(name), Source::Value(&code.body));
        for node in code.body.descendants() {
            if let Kind::Jump(Jump::Return, value) = &node.kind {
                self.add(Holder::Result(name), Source::Value(value));
            }
        }
    }

    /// Binds all parameters but the leading ones.
    fn bind_others(&mut self, code: &'p Code, single: Source<'p>, rest: Source<'p>) {
        let parameters = &code.parameters;
        let holder = |slot: u32| Holder::Local(code.locals[slot as usize]);
        for parameter in &parameters.trailing {
            self.bind(parameter, single);
        }
        let optional = parameters.optional.iter().map(|it| (it.0, Some(&it.1)));
        let keywords = parameters.keywords.iter().map(|it| (it.0, it.1.as_ref()));
        for (slot, default) in optional.chain(keywords) {
            self.add(holder(slot), single);
            if let Some(default) = default {
                self.add(holder(slot), Source::Value(default));
            }
        }
        for slot in parameters.rest.into_iter().chain(parameters.other_keywords) {
            self.add(holder(slot), rest);
        }
    }

    fn bind(&mut self, target: &'p Node, source: Source<'p>) {
        match (&target.kind, source) {
            (Kind::Targets(_), Source::Value(whole)) => self.bind(target, Source::Part(whole)),
            (Kind::Targets(_) | Kind::Splat(_), _) => {
                for inner in target.children() {
                    self.bind(inner, source);
                }
            }
            (
                Kind::Call(call),
                Source::Value(value) | Source::Operand(value) | Source::Part(value),
            ) => {
                if let Some(receiver) = &call.receiver {
                    self.change(receiver, &[value]);
                }
            }
            _ => {
                if let Some(holder) = Holder::of(target) {
                    self.add(holder, source);
                }
            }
        }
    }

    /// Notes that an object is changed, and that it may hold some values afterwards.
    fn change(&mut self, object: &'p Node, values: &[&'p Node]) {
        self.changed.push(object);
        let mut root = object;
        while let Kind::Call(_) | Kind::Update { .. } = &root.kind
            && let Some(inner) = root.children().first()
        {
            root = inner;
        }
        let Some(holder) = Holder::of(root) else { return };
        // With this, the variable is no longer one of some literals.
        self.add(holder, Source::Operand(root));
        for value in values {
            self.add(holder, Source::Element(value));
        }
    }
}

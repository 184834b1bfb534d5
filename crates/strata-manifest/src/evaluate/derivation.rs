//! Follows an attribute back to the variables and the facts that it is computed from.
//! This *derivation* is made on demand, so compiling need not record it.
//!
//! The search follows references, and keeps the path into the value for as long as an expression only
//! passes a value on. Take `port = var.shop.port` in a module that is called with `for_each = var.shops`
//! and `shop = each.value`. For the instance `a`, the steps are:
//!
//! ```text
//! port
//!   module.vhost["a"].var.shop.port
//!     each.value.port
//!       var.shops.a.port
//! ```
//!
//! Any other expression depends on all that it refers to, even in a branch that was not taken.

use std::collections::HashSet;

use strata_diagnostics::Span;
use strata_value::{Key, Map, Path, Step as PathStep, Value};

use super::inspection::Inspection;
use super::instance::{Declared, Slot};
use super::keys::KEYS;
use super::resource::Evaluated;
use crate::InstanceKey;
use crate::declaration::{Body, Call, Control, Expansion};
use crate::reference::{Target, Use, Uses};

/// One value on the way. It belongs to the last step before it that has a lower depth.
#[derive(Clone, Debug)]
pub struct Step {
    /// The attribute, output or meta-argument itself has the depth 0.
    pub depth: usize,
    /// Such as `local.url`.
    pub name: String,
    /// `None` if the path leads nowhere, as inside `try`.
    pub value: Option<Value>,
    /// The expressions that compute it. A fact and a variable without an argument have none.
    pub spans: Vec<Span>,
    /// For a variable of the root module, its name and the path into it.
    pub input: Option<Path>,
    /// For a host that `hosts` lists, the file of its facts.
    pub file: Option<String>,
}

/// The module instance of an expression, with the meaning of `each` and `count` there.
#[derive(Clone, Copy)]
struct Context<'i> {
    instance: usize,
    each: Option<(&'i Map, &'i Expansion)>,
}

/// A step whose references are still to be followed.
struct Pending<'i> {
    step: Step,
    /// The references within the step's spans count.
    uses: Option<(&'i Uses, Context<'i>)>,
    /// The path into the result of the step's expression.
    path: Path,
}

impl Inspection<'_> {
    /// Explains an attribute, or the blocks of one type. `id` is that of a resource.
    pub fn of_attribute(&self, id: &str, name: Key) -> Vec<Step> {
        let Some(resource) = self.resource(id) else { return Vec::new() };
        self.follow(vec![self.attribute(resource, name, name.to_string(), &[])])
    }

    /// Explains why a resource is there: the `control`, `for_each` and `count` of itself and of the calls around it.
    pub fn of_presence(&self, id: &str) -> Vec<Step> {
        let Some(Evaluated { place, .. }) = self.resource(id) else { return Vec::new() };
        let declaration = &self.module(place.instance).resources[place.declaration];
        let (control, expansion) = (declaration.control.as_ref(), declaration.expansion.as_ref());
        let mut first = meta_arguments("", place.instance, control, expansion);
        let mut instance = place.instance;
        while let Some((parent, call)) = self.call_of(instance) {
            let prefix = &self.instances[instance].prefix;
            let (control, expansion) = (call.control.as_ref(), call.expansion.as_ref());
            first.splice(..0, meta_arguments(prefix, parent, control, expansion));
            instance = parent;
        }
        self.follow(first)
    }

    /// Explains an output of the root module.
    pub fn of_output(&self, name: Key) -> Vec<Step> {
        let at = self.module(0).outputs.iter().position(|output| output.name == name);
        self.follow(at.map(|at| self.output(0, at, &[])).into_iter().collect())
    }

    fn resource(&self, id: &str) -> Option<&Evaluated> {
        self.resources.iter().find(|it| &*it.resource.id == id)
    }

    /// Goes depth first. A chain of locals can be too long for recursion.
    fn follow<'i>(&'i self, mut open: Vec<Pending<'i>>) -> Vec<Step> {
        open.reverse();
        let mut steps = Vec::new();
        let mut seen = HashSet::new();
        while let Some(Pending { step, uses, path }) = open.pop() {
            // The name `each.value` means something else in each block.
            let instance = uses.map(|(_, context)| context.instance);
            if !seen.insert((step.name.clone(), step.spans.clone(), instance)) {
                continue;
            }
            let mut next = Vec::new();
            if let Some((uses, context)) = uses {
                for used in &uses.list {
                    let is_inside = |it: &Span| (it.start..it.end).contains(&used.span.start);
                    if !step.spans.iter().any(is_inside) {
                        continue;
                    }
                    let mut steps = used.path.steps().to_vec();
                    if step.spans == [used.span] {
                        steps.extend(path.steps());
                    }
                    next.extend(self.targets(used, context, &steps));
                }
            }
            for pending in &mut next {
                pending.step.depth = step.depth + 1;
            }
            open.extend(next.into_iter().rev());
            steps.push(step);
        }
        steps
    }

    fn targets<'i>(
        &'i self,
        used: &Use,
        context: Context<'i>,
        path: &[PathStep],
    ) -> Vec<Pending<'i>> {
        let Context { instance, each } = context;
        let of = &self.instances[instance];
        match used.target {
            Target::Hosts => self.listed_hosts(used.span, context, path),
            Target::Facts => vec![Pending::new("facts", Some(&self.facts), path)],
            Target::Variable(at) => vec![self.variable(instance, at, path)],
            Target::Local(at) => {
                let local = &self.module(instance).locals[at];
                let name = format!("{}local.{}", of.prefix, local.name);
                let pending = Pending::new(&name, value_in(&of.locals[at]), path);
                vec![pending.computed_by(
                    vec![local.value.span],
                    &local.uses,
                    Context::of(instance),
                )]
            }
            Target::Instance => Vec::from_iter(each.map(|each| of_each(instance, each, path))),
            Target::Output { call, output } => {
                let children = of.calls[call].children().iter();
                children.map(|(_, child)| self.output(*child, output, path)).collect()
            }
            Target::Whole(call) => {
                let mut outputs = Vec::new();
                for (key, child) in of.calls[call].children() {
                    let Some(path) = below_instance(*key, path) else { continue };
                    for (at, output) in self.module(*child).outputs.iter().enumerate() {
                        outputs
                            .extend(below(output.name, path).map(|it| self.output(*child, at, it)));
                    }
                }
                outputs
            }
            Target::Resource(at, _) => {
                let Declared::Known { instances, .. } = &of.resources[at] else {
                    return Vec::new();
                };
                let mut parts = Vec::new();
                for (key, resource) in instances {
                    if let Some(path) = below_instance(*key, path) {
                        parts.extend(self.parts_of(&self.resources[*resource as usize], path));
                    }
                }
                parts
            }
            Target::Everything(_) => Vec::new(),
        }
    }

    /// A step has no value if it stands for all facts of a host, which are too many to show.
    fn listed_hosts(
        &self,
        call: Span,
        context: Context<'_>,
        path: &[PathStep],
    ) -> Vec<Pending<'_>> {
        let Some(inventory) = self.configuration.inventory() else { return Vec::new() };
        let each = context.each.map(|(variables, _)| variables);
        let mut steps = Vec::new();
        for at in self.listed.by(context.instance, call, each) {
            let host = &inventory.hosts()[at];
            let name = Key::new(&host.name);
            let Some(path) = below(name, path) else { continue };
            let facts = if path.is_empty() { None } else { Some(&host.facts) };
            let mut pending =
                Pending::new(format!("hosts(…){}", InstanceKey::Name(name)), facts, path);
            pending.step.file = Some(host.file.clone());
            steps.push(pending);
        }
        steps
    }

    fn variable(&self, instance: usize, at: usize, path: &[PathStep]) -> Pending<'_> {
        let of = &self.instances[instance];
        let variable = self.module(instance).variables[at].declared.name;
        let name = format!("{}var.{variable}", of.prefix);
        let Some((parent, call)) = self.call_of(instance) else {
            let mut pending = Pending::new(&name, self.values.get(variable), path);
            pending.step.input = Some([&[variable.into()], path].concat().into_iter().collect());
            return pending;
        };
        let pending = Pending::new(&name, value_in(&of.variables[at]), path);
        let Some(argument) = call.argument(variable) else { return pending };
        let each = of.each.as_ref().map(|(each, _)| each).zip(call.expansion.as_ref());
        let context = Context { instance: parent, each };
        pending.computed_by(vec![argument.expression.span], &argument.uses, context)
    }

    fn output(&self, instance: usize, at: usize, path: &[PathStep]) -> Pending<'_> {
        let of = &self.instances[instance];
        let output = &self.module(instance).outputs[at];
        let prefix = if instance == 0 { "output." } else { &of.prefix };
        let name = format!("{prefix}{}", output.name);
        let spans = output.value.iter().map(|value| value.span).collect();
        let pending = Pending::new(&name, value_in(&of.outputs[at]), path);
        pending.computed_by(spans, &output.uses, Context::of(instance))
    }

    /// Most references to a whole resource only want its id. So of its attributes, only the unknown ones are followed.
    fn parts_of<'i>(&'i self, resource: &'i Evaluated, path: &[PathStep]) -> Vec<Pending<'i>> {
        let Evaluated { resource: evaluated, handle, .. } = resource;
        let attribute = |name: Key, path| {
            self.attribute(resource, name, format!("{}.{name}", evaluated.id), path)
        };
        if let [PathStep::Key(name), path @ ..] = path
            && evaluated.attributes.get(*name).is_some()
        {
            return vec![attribute(*name, path)];
        }
        let mut parts = vec![Pending::new(&*evaluated.id, Some(handle), path)];
        if path.is_empty() {
            let unknown = evaluated.attributes.iter().filter(|it| it.value.contains_unknown());
            parts.extend(unknown.map(|entry| attribute(entry.key, &[])));
        }
        parts
    }

    fn attribute<'i>(
        &'i self,
        Evaluated { resource, place, .. }: &'i Evaluated,
        name: Key,
        shown: String,
        path: &[PathStep],
    ) -> Pending<'i> {
        let declaration = &self.module(place.instance).resources[place.declaration];
        let each = place.each.as_ref().zip(declaration.expansion.as_ref());
        let context = Context { instance: place.instance, each };
        let pending = Pending::new(shown, resource.attributes_to_show().get(name), path);
        if let Some(notify) = declaration.notify.as_ref().filter(|it| it.attribute.name == name) {
            return pending.computed_by(vec![notify.attribute.value.span], &notify.uses, context);
        }
        let mut spans = Vec::new();
        add_spans(&declaration.body, Some(name), &mut spans);
        pending.computed_by(spans, &declaration.uses, context)
    }

    /// Returns the calling instance and its call, except for the root.
    fn call_of(&self, instance: usize) -> Option<(usize, &Call)> {
        let of = &self.instances[instance];
        let (_, call) = self.configuration.tree.paths[of.path].parent?;
        Some((of.parent?, &self.module(of.parent?).calls[call]))
    }
}

impl Context<'_> {
    const fn of(instance: usize) -> Self {
        Self { instance, each: None }
    }
}

impl<'i> Pending<'i> {
    fn new(name: impl Into<String>, whole: Option<&Value>, path: &[PathStep]) -> Self {
        let path: Path = path.iter().copied().collect();
        let mut name = name.into();
        if !path.is_empty() {
            name = format!("{name}.{path}");
        }
        let value = whole.and_then(|whole| part_of(whole, &path));
        Self {
            step: Step { depth: 0, name, value, spans: Vec::new(), input: None, file: None },
            uses: None,
            path,
        }
    }

    fn computed_by(mut self, spans: Vec<Span>, uses: &'i Uses, context: Context<'i>) -> Self {
        self.step.spans = spans;
        self.uses = Some((uses, context));
        self
    }
}

/// `each.value.port` comes from `KEY.port` in the map of `for_each`. A key or an index comes from all of it.
fn of_each<'i>(
    instance: usize,
    (variables, expansion): (&'i Map, &'i Expansion),
    path: &[PathStep],
) -> Pending<'i> {
    let variable = &variables.entries()[0];
    let mut pending = Pending::new(variable.key.to_string(), Some(&variable.value), path);
    pending.path = Path::ROOT;
    let part = |name| variable.value.as_map()?.get(name);
    // In a set, the key is the value.
    if let Some(key) = part(KEYS.key).filter(|key| Some(*key) != part(KEYS.value))
        && let Some(key) = key.as_str()
        && let [PathStep::Key(first), rest @ ..] = path
        && *first == KEYS.value
    {
        pending.path = [&[Key::new(key).into()], rest].concat().into_iter().collect();
    }
    pending.computed_by(vec![expansion.expression.span], &expansion.uses, Context::of(instance))
}

fn meta_arguments<'i>(
    prefix: &str,
    instance: usize,
    control: Option<&'i Control>,
    expansion: Option<&'i Expansion>,
) -> Vec<Pending<'i>> {
    let pending = |name: &str, spans, uses| {
        let pending = Pending::new(format!("{prefix}{name}"), None, &[]);
        pending.computed_by(spans, uses, Context::of(instance))
    };
    let mut all = Vec::new();
    if let Some(control) = control {
        let spans = control.condition.iter().chain(&control.exception).map(|it| it.span);
        all.push(pending("control", spans.collect(), &control.uses));
    }
    if let Some(Expansion { kind, expression, uses }) = expansion {
        all.push(pending(kind.name(), vec![expression.span], uses));
    }
    all
}

/// Adds the expressions of a body, or only those of one attribute or one type of block.
fn add_spans(body: &Body, only: Option<Key>, spans: &mut Vec<Span>) {
    let is_wanted = |name: Key| only.is_none_or(|only| only == name);
    spans.extend(body.attributes.iter().filter(|it| is_wanted(it.name)).map(|it| it.value.span));
    for block in body.blocks.iter().filter(|block| is_wanted(block.ty)) {
        spans.push(block.span);
        if let Some(dynamic) = &block.dynamic {
            spans.push(dynamic.for_each.span);
            spans.extend(dynamic.labels.iter().map(|label| label.span));
        }
        add_spans(&block.body, None, spans);
    }
}

/// Returns the rest of a path that leads to `name`, or may. An empty path leads to everything.
fn below(name: impl Into<PathStep>, path: &[PathStep]) -> Option<&[PathStep]> {
    match path.split_first() {
        Some((first, rest)) => (*first == name.into()).then_some(rest),
        None => Some(path),
    }
}

fn below_instance(key: Option<InstanceKey>, path: &[PathStep]) -> Option<&[PathStep]> {
    match key {
        None => Some(path),
        Some(InstanceKey::Name(name)) => below(name, path),
        Some(InstanceKey::Index(index)) => below(usize::try_from(index).ok()?, path),
    }
}

/// A part of a secret is a secret, and a part of an unknown value is unknown.
fn part_of(whole: &Value, path: &Path) -> Option<Value> {
    let mut value = whole.clone();
    for step in path.steps() {
        let marks = value.marks();
        let plain = value.reveal(marks);
        if plain.is_known() {
            value = plain.step(*step)?.clone().marked(marks);
        }
    }
    Some(value)
}

const fn value_in(slot: &Slot) -> Option<&Value> {
    match slot {
        Slot::Known(value, _) => Some(value),
        Slot::Failed => None,
    }
}

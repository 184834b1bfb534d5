//! Evaluates a whole module: its named values, and the arguments of each instance of each block.

use std::collections::BTreeSet;

use strata_diagnostics::{Diagnostic, Diagnostics, Span};
use strata_eval::{Scope, secrets};
use strata_value::{Key, Kind as ValueKind, Map, Marks, Step, Value};

use crate::blocks::{Block, Body, Nested};
use crate::explain::{assignments, declaration};
use crate::instances::{Instance, InstanceKey, collected, iterator};
use crate::links::part_of;
use crate::located::{located, origin, span_in};
use crate::origins::{Origins, Visit};
use crate::run::Run;
use crate::state::{Kind, Node, Place};
use crate::terragrunt::Handover;
use crate::unknown::described;
use crate::{Cause, Expression, Module, Purpose, replace_unknown};

/// A value of a module, or one instance of a block.
#[derive(Clone, Debug)]
pub struct Item {
    /// For example `var.zone` or `module.net.aws_subnet.all["a"]`. `[*]` stands for instances whose number is unknown.
    pub address: String,
    /// What it is.
    pub kind: ItemKind,
    /// Where it is declared.
    pub span: Span,
    /// The value, or the arguments that are not null. Nested blocks are tuples, and origins lead to the expressions.
    pub value: Result<Value, Diagnostics>,
    /// For a [text](ItemKind::Text), what it says, with each reference as a string. A provisioner has none.
    pub written: Option<Value>,
    /// Whether Terraform destroys something if it is gone. It is a managed resource, or a module that is not entered.
    pub has_objects: bool,
    pub(crate) is_resource: bool,
    /// The address without the key of the instance.
    pub(crate) block: String,
    /// The unknown values in it, by their paths.
    pub(crate) unknowns: Vec<(Vec<Step>, Origins)>,
}

/// The kind of an [`Item`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ItemKind {
    /// A variable, a local or an output of the root module.
    Value,
    /// A resource, a data source, a provider, or a call of a module that Strata does not enter.
    Block,
    /// Something that has no value, such as `lifecycle` or `moved`. Its value is a digest that holds within one process.
    Text,
}

impl Item {
    /// Lists what the unknown value at a path depends on.
    pub fn causes(&self, path: &[Step]) -> &[Cause] {
        self.unknowns.iter().find(|(it, _)| it == path).map_or(&[], |(_, origins)| &origins.causes)
    }

    /// Lists the paths of the unknown values in it.
    pub fn unknown_paths(&self) -> impl Iterator<Item = &[Step]> {
        self.unknowns.iter().map(|(path, _)| path.as_slice())
    }

    /// Lists the addresses of the resources and data sources that the unknown value at a path reads.
    pub fn blocks_behind(&self, path: &[Step]) -> impl Iterator<Item = &str> {
        let own = self.unknowns.iter().filter(move |(it, _)| it == path);
        own.flat_map(|(_, origins)| &origins.blocks).map(|(address, _)| address.as_str())
    }

    /// Whether the unknown value at a path is chosen by another, as in a condition.
    pub fn has_condition_behind(&self, path: &[Step]) -> bool {
        self.unknowns.iter().any(|(own, origins)| own == path && origins.is_chosen)
    }

    /// Lists the addresses that a sketch may show for one cause of the unknown value at a path.
    ///
    /// Those are its own, and those of the variables that bring it into the module.
    pub fn names_of<'i>(&'i self, path: &[Step], cause: &'i Cause) -> Vec<&'i str> {
        let mut names = vec![cause.address.as_str()];
        for (_, origins) in self.unknowns.iter().filter(|(own, _)| own == path) {
            let own = origins.variables.iter().filter(|(address, _)| *address == cause.address);
            names.extend(own.map(|(_, variable)| variable.as_str()));
        }
        names
    }

    /// Whether the code behind the unknown value at a path may put known text around it.
    pub fn has_text_behind(&self, path: &[Step]) -> bool {
        self.unknowns.iter().any(|(own, origins)| own == path && origins.may_join_text())
    }

    /// Returns its value, with a string in place of each unknown value that names the causes.
    pub fn with_placeholders(&self) -> Result<Value, &Diagnostics> {
        Ok(replace_unknown(self.value.as_ref()?, &mut |path, unknown| {
            Value::string(described(self.causes(path))).at(unknown.origin())
        }))
    }

    fn new(address: String, kind: ItemKind, span: Span, value: Result<Value, Diagnostics>) -> Self {
        Self {
            block: address.clone(),
            address,
            kind,
            span,
            value,
            written: None,
            has_objects: false,
            is_resource: false,
            unknowns: Vec::new(),
        }
    }
}

impl Module {
    /// Lists the variables and locals, the instances of all blocks in all local modules, and the outputs.
    ///
    /// An error fails only the items that need it.
    pub fn items(&mut self, scope: &Scope<'_>) -> Vec<Item> {
        self.state.failures.clear();
        let configuration = &self.configuration;
        let declared = &configuration.modules[0].declarations;
        let mut run = Run::new(configuration, &mut self.state, scope);
        let mut items = Vec::new();
        run.add_named(Kind::Variable, configuration.variables.keys(), &mut items);
        if let Some(unit) = &configuration.unit {
            items.extend(of_unit(unit, &items));
        }
        run.add_named(Kind::Local, declared.locals.keys(), &mut items);
        run.add_blocks(0, &mut items);
        run.add_named(Kind::Output, declared.outputs.keys(), &mut items);
        items
    }

    /// Evaluates `var.NAME` or `local.NAME` in all instances of the modules whose directories fit.
    pub fn values_in(
        &mut self,
        is_wanted: impl Fn(&str) -> bool,
        address: &str,
        scope: &Scope<'_>,
    ) -> Vec<Result<Value, Diagnostics>> {
        let (kind, name) = match address.split_once('.') {
            Some(("var", name)) => (Kind::Variable, name),
            Some(("local", name)) => (Kind::Local, name),
            _ => return Vec::new(),
        };
        let mut wanted: Vec<_> = self.directories().iter().map(|it| is_wanted(it)).collect();
        for (is_wanted, module) in wanted.iter_mut().zip(&self.configuration.modules) {
            let declared = &module.declarations;
            *is_wanted &= match kind {
                Kind::Variable => declared.variables.contains_key(name),
                _ => declared.locals.contains_key(name),
            };
        }
        let leading = self.configuration.leading_to(&wanted);
        let mut run = Run::new(&self.configuration, &mut self.state, scope);
        let mut values = Vec::new();
        // Each call adds its instances to the frames.
        let mut frame = 0;
        while let Some(position) = run.state.frames.get(frame).map(|it| it.module) {
            if wanted[position] {
                values.push(run.node(Node { frame, kind, name: Key::new(name) }));
            }
            let calls = self.configuration.modules[position].children.iter();
            for (call, _) in calls.filter(|(_, child)| leading[**child]) {
                let name = Key::new(&format!("module.{call}"));
                // A call that fails has no instances, and so no values.
                drop(run.node(Node { frame, kind: Kind::Instances, name }));
            }
            frame += 1;
        }
        values
    }
}

/// Returns the settings of a unit of Terragrunt. If code that was not read may use its variables, they are a
/// block too, like the arguments of a call that is not entered.
fn of_unit(unit: &Handover, variables: &[Item]) -> Vec<Item> {
    let block =
        |name: &str, value| Item::new(name.to_owned(), ItemKind::Block, Span::NONE, Ok(value));
    let whole = &unit.settings;
    let mut settings =
        block("terragrunt", located(whole, &|path| span_in(whole, path, Span::NONE)));
    for path in unknown_paths(whole) {
        let trace = unit.traces.of(&part_of(whole, &path).0);
        settings.unknowns.push((path, Origins::of_trace(trace)));
    }
    if !unit.has_unread_code {
        return vec![settings];
    }
    let mut values = Vec::new();
    let mut unknowns = Vec::new();
    for variable in variables {
        let name = Key::new(variable.address.trim_start_matches("var."));
        values.extend(variable.value.iter().map(|it| (name, it.clone())));
        for (path, origins) in &variable.unknowns {
            unknowns.push(([&[Step::Key(name)], &path[..]].concat(), origins.clone()));
        }
    }
    if let Some(others) = &unit.other_inputs {
        let name = Key::new("*");
        values.push((name, Value::dynamic().at(others.origin())));
        unknowns.push((vec![Step::Key(name)], Origins::of_trace(unit.traces.of(others))));
    }
    vec![settings, Item { unknowns, ..block("inputs", Value::object(Map::from_iter(values))) }]
}

/// An expression in a block, with its result and the path to that.
pub(crate) struct Written<'c> {
    pub(crate) path: Vec<Step>,
    pub(crate) place: Place<'c>,
    pub(crate) expression: &'c Expression,
    pub(crate) value: Value,
}

/// The evaluation of one instance's body.
struct Arguments<'c> {
    /// The path to the current block.
    path: Vec<Step>,
    written: Vec<Written<'c>>,
    /// Whether the block may have no instance, so that an error in it may not count.
    is_uncertain: bool,
}

impl<'c> Run<'c, '_> {
    fn add_named(
        &mut self,
        kind: Kind,
        names: impl Iterator<Item = &'c String>,
        items: &mut Vec<Item>,
    ) {
        for name in names {
            let node = Node { frame: 0, kind, name: Key::new(name) };
            if !self.state.skips(0, &self.state.address(node)) {
                items.push(self.named(node));
            }
        }
    }

    fn named(&mut self, node: Node) -> Item {
        let mut value = self.node(node);
        let mut definition = self.state.definition(self.configuration, node);
        if let (Some((place, expression)), Ok(whole)) = (&mut definition, &value)
            && let Some((inner, argument)) = self.opened(place, expression)
        {
            *expression = inner;
            value = Ok(argument.marked(whole.marks()));
        }
        let view = self.view();
        let winner = assignments(view, node, Marks::NONE).into_iter().next();
        let span = match (&definition, &winner) {
            (Some((_, expression)), _) => expression.span,
            (None, Some(winner)) => winner.span,
            (None, None) => declaration(view, node),
        };
        let written = winner.and_then(|it| it.value).unwrap_or(Value::NULL);
        let value = value.map(|value| match &definition {
            Some((_, expression)) => located(&value, &|path| expression.span_at(path)),
            None => located(&value, &|path| span_in(&written, path, span)),
        });
        let mut item = Item::new(self.state.address(node), ItemKind::Value, span, value);
        for path in item.value.as_ref().map_or_default(unknown_paths) {
            let origins = match definition.clone() {
                Some((place, expression)) => {
                    Origins::of(view, self.scope, [(place, expression, path.clone())])
                }
                None => Origins::of_variable(view, node, &path, span),
            };
            item.unknowns.push((path, origins));
        }
        item
    }

    /// For a comparison, returns the argument of a call that encodes it, with its value.
    fn opened(
        &mut self,
        place: &Place<'_>,
        call: &'c Expression,
    ) -> Option<(&'c Expression, Value)> {
        let inner = call.encoded.as_deref().filter(|_| self.state.purpose != Purpose::Values)?;
        let value = self.evaluate(place, inner).ok()?;
        // One that is unknown as a whole says no more, and null would read as no argument.
        (value.as_map().is_some() || value.as_seq().is_some()).then_some((inner, value))
    }

    /// The limit on the depth of modules bounds the recursion.
    fn add_blocks(&mut self, frame: usize, items: &mut Vec<Item>) {
        let module = self.state.module(self.configuration, frame);
        let blocks = module.declarations.blocks();
        for (name, block) in &blocks.by_address {
            let node = Node { frame, kind: Kind::Instances, name: Key::new(name) };
            // A reference to a skipped block still follows its instances.
            let instances = self.node(node);
            if self.state.skips(frame, name) {
                continue;
            }
            if let Err(errors) = instances {
                items.push(Item::new(
                    self.state.address(node),
                    ItemKind::Block,
                    block.span,
                    Err(errors),
                ));
                continue;
            }
            let (kind, label) = name.split_once('.').unwrap_or_default();
            let is_installed = kind == "module" && module.installed.contains(label);
            for instance in self.state.instances[&node].clone() {
                // The blocks of a local module say more than the arguments of its call.
                if instance.frame.is_none() || instance.key == InstanceKey::Unknown || is_installed
                {
                    let mut item = self.instance(node, block, &instance).0;
                    item.is_resource =
                        !matches!(kind, "data" | "ephemeral" | "module" | "provider");
                    item.has_objects =
                        item.is_resource || kind == "module" && instance.frame.is_none();
                    items.push(item);
                }
                if let Some(child) = instance.frame {
                    self.add_blocks(child, items);
                }
            }
        }
        for (name, text) in &blocks.texts {
            if self.state.skips(frame, name) {
                continue;
            }
            let address = format!("{}{name}", self.state.frames[frame].prefix);
            let digest = Value::string(format!("{:016x}", text.digest)).at(origin(text.span));
            let item = Item::new(address, ItemKind::Text, text.span, Ok(digest));
            items.push(Item { written: text.written.clone(), ..item });
        }
    }

    /// Returns the value of a whole block with the arguments of each instance, and their expressions.
    pub(crate) fn arguments_of(
        &mut self,
        node: Node,
    ) -> Result<(Value, Vec<Written<'c>>), Diagnostics> {
        let shape = self.node(node)?;
        let Some(block) = self.state.block(self.configuration, node) else {
            return Ok((shape, Vec::new()));
        };
        let mut values = Vec::new();
        let mut all = Vec::new();
        for instance in self.state.instances[&node].clone() {
            let (item, written) = self.instance(node, block, &instance);
            values.push((instance.key, item.value?));
            for mut argument in written {
                argument.path.splice(..0, instance.key.step());
                all.push(argument);
            }
        }
        Ok((collected(block.switch.as_ref(), values), all))
    }

    fn instance(
        &mut self,
        node: Node,
        block: &'c Block,
        instance: &Instance,
    ) -> (Item, Vec<Written<'c>>) {
        let place = Place::within(node.frame, block, &instance.names);
        let is_uncertain = instance.key == InstanceKey::Unknown
            || self.is_in_uncertain_frame(node.frame)
            || self.is_sketch();
        let mut arguments = Arguments { path: Vec::new(), written: Vec::new(), is_uncertain };
        let mut entries = self.body(&place, &block.body, &mut arguments);
        if let (Ok(entries), Some(switch), InstanceKey::Unknown) =
            (&mut entries, &block.switch, instance.key)
        {
            let name = Key::new(switch.name());
            entries.insert(0, (name, Value::dynamic().at(origin(switch.expression().span))));
            arguments.path.push(Step::Key(name));
            arguments.add_unknown(Place::of(node.frame), switch.expression());
        }
        let value = entries.map(|it| Value::object(Map::from_iter(it)).at(origin(block.span)));

        let mut item = Item::new(self.state.address(node), ItemKind::Block, block.span, value);
        item.address = format!("{}{}", item.block, instance.key);
        for path in item.value.as_ref().map_or_default(unknown_paths) {
            let origins = Origins::of(self.view(), self.scope, arguments.starts(&path));
            item.unknowns.push((path, origins));
        }
        (item, arguments.written)
    }

    fn is_in_uncertain_frame(&self, frame: usize) -> bool {
        self.state.frames[frame].prefix.contains("[*].")
    }

    /// The parser's limit on nesting bounds the recursion.
    fn body(
        &mut self,
        place: &Place<'c>,
        body: &'c Body,
        arguments: &mut Arguments<'c>,
    ) -> Result<Vec<(Key, Value)>, Diagnostics> {
        let mut entries = Vec::new();
        for (name, expression) in &body.arguments {
            let value = self.argument_value(place, expression, arguments.is_uncertain)?;
            let (expression, value) = self.opened(place, expression).unwrap_or((expression, value));
            secrets::visit(name.as_str().unwrap_or_default(), &value);
            let path = [&arguments.path[..], &[Step::Key(*name)]].concat();
            arguments.written.push(Written {
                path,
                place: place.clone(),
                expression,
                value: value.clone(),
            });
            // For Terraform, null is the same as no argument.
            if !value.unmark().0.is_null() {
                entries.push((*name, located(&value, &|path| expression.span_at(path))));
            }
        }
        let mut seen = BTreeSet::new();
        for name in
            body.blocks.iter().map(|it| it.name).filter(|name| seen.insert(name.to_string()))
        {
            arguments.path.push(Step::Key(name));
            let of_type = body.blocks.iter().filter(|it| it.name == name);
            let blocks = self.nested_blocks(place, of_type, arguments)?;
            arguments.path.pop();
            if !blocks.as_seq().is_some_and(|all| all.is_empty()) {
                entries.push((name, blocks));
            }
        }
        Ok(entries)
    }

    fn argument_value(
        &mut self,
        place: &Place<'_>,
        expression: &Expression,
        is_uncertain: bool,
    ) -> Result<Value, Diagnostics> {
        match self.evaluate(place, expression) {
            Err(_) if is_uncertain => Ok(Value::dynamic()),
            result => result,
        }
    }

    /// Returns a tuple of all blocks of one type. It is unknown if their number is.
    fn nested_blocks(
        &mut self,
        place: &Place<'c>,
        blocks: impl Iterator<Item = &'c Nested> + Clone,
        arguments: &mut Arguments<'c>,
    ) -> Result<Value, Diagnostics> {
        let mut places = Vec::new();
        let mut marks = Marks::NONE;
        for block in blocks.clone() {
            let Some((name, for_each)) = &block.repetition else {
                places.push((block, place.clone()));
                continue;
            };
            let (collection, more) =
                self.argument_value(place, for_each, arguments.is_uncertain)?.unmark();
            marks |= more;
            let Some(iterators) = iterators(&collection, for_each)? else {
                for block in blocks {
                    self.add_unknown(place, block, arguments);
                }
                return Ok(Value::dynamic().at(origin(for_each.span)));
            };
            self.count_instances(iterators.len(), for_each.span)?;
            places.extend(
                iterators.into_iter().map(|it| (block, place.with_iterator(*name, it, for_each))),
            );
        }
        let mut values = Vec::new();
        for (block, place) in places {
            arguments.path.push(Step::Index(values.len()));
            values.push(Value::object(Map::from_iter(self.body(
                &place,
                &block.body,
                arguments,
            )?)));
            arguments.path.pop();
        }
        Ok(Value::tuple(values).marked(marks))
    }

    /// Notes all expressions of a block as inputs of the unknown value at the current path.
    fn add_unknown(
        &mut self,
        outside: &Place<'c>,
        block: &'c Nested,
        arguments: &mut Arguments<'c>,
    ) {
        let mut expressions = Vec::new();
        let mut inside = outside.clone();
        if let Some((name, for_each)) = &block.repetition {
            expressions.push((outside.clone(), for_each));
            inside = outside.with_iterator(*name, Value::dynamic(), for_each);
        }
        expressions.extend(block.body.arguments.iter().map(|(_, it)| (inside.clone(), it)));
        for (place, expression) in expressions {
            // This computes what it refers to. The block may have no instance, so an error does not count.
            let _ = self.evaluate(&place, expression);
            arguments.add_unknown(place, expression);
        }
        for inner in &block.body.blocks {
            self.add_unknown(&inside, inner, arguments);
        }
    }
}

impl<'c> Arguments<'c> {
    fn add_unknown(&mut self, place: Place<'c>, expression: &'c Expression) {
        self.written.push(Written {
            path: self.path.clone(),
            place,
            expression,
            value: Value::dynamic(),
        });
    }

    /// Lists the expressions that the unknown value at a path comes from.
    fn starts(&self, path: &[Step]) -> Vec<Visit<'c>> {
        let start = |it: &Written<'c>| {
            Some((it.place.clone(), it.expression, path.strip_prefix(&it.path[..])?.to_vec()))
        };
        self.written.iter().filter_map(start).collect()
    }
}

impl<'c> Place<'c> {
    pub(crate) fn with_iterator(&self, name: Key, value: Value, for_each: &'c Expression) -> Self {
        let names = self.names.iter().map(|it| (it.key, it.value.clone())).chain([(name, value)]);
        Self {
            frame: self.frame,
            names: names.collect(),
            switches: [&self.switches[..], &[(name, for_each)]].concat(),
        }
    }
}

/// Lists the values of a `dynamic` block's iterator, or returns `None` if their number is unknown.
pub(crate) fn iterators(
    collection: &Value,
    for_each: &Expression,
) -> Result<Option<Vec<Value>>, Diagnostics> {
    Ok(Some(match collection.kind() {
        ValueKind::Unknown(_) => return Ok(None),
        ValueKind::Set(_) if collection.contains_unknown() => return Ok(None),
        ValueKind::Set(all) => all.iter().map(|it| iterator(it.clone(), it.clone())).collect(),
        ValueKind::List(all) | ValueKind::Tuple(all) => {
            (0..).zip(all.iter()).map(|(at, it)| iterator(Value::count(at), it.clone())).collect()
        }
        ValueKind::Map(map) | ValueKind::Object(map) => map
            .sorted()
            .into_iter()
            .map(|it| iterator(it.key.to_value(), it.value.clone()))
            .collect(),
        _ => {
            let message =
                format!("`for_each` must be a collection, found {}", collection.kind_phrase());
            let error = Diagnostic::error("module-instances", message).at(for_each.span, "");
            return Err(error.hint("for one block or none, write `var.on ? [1] : []`").into());
        }
    }))
}

fn unknown_paths(value: &Value) -> Vec<Vec<Step>> {
    if !value.contains_unknown() {
        return Vec::new();
    }
    let (plain, _) = value.unmark_deep();
    let unknown = plain.leaves().filter(|(_, leaf)| !leaf.is_known());
    unknown.map(|(path, _)| path.steps().to_vec()).collect()
}

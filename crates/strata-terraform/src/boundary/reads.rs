//! Finds the outputs of other stacks that a stack reads (Terraform, "The `terraform_remote_state` data source").

use std::sync::Arc;

use strata_diagnostics::{SourceMap, Span};
use strata_syntax::{Parsed, ast};
use strata_value::{Key, Map, Step, Value};

use super::StateAddress;
use super::statements::{self, Statement};
use crate::blocks::Block;
use crate::declarations::Declarations;
use crate::expression::Reference;
use crate::instances::InstanceKey;
use crate::run::Run;
use crate::state::{Kind, Node, Place};

const REMOTE_STATE: &str = "terraform_remote_state";

/// A reference to the outputs of another stack.
#[derive(Clone)]
pub struct OutputRead {
    /// The address of the block that names the other stack, such as `dependency.db`.
    pub address: String,
    /// The other stack.
    pub source: OutputSource,
    /// The name of the output. `None` stands for all.
    pub name: Option<String>,
    /// The location of the reference.
    pub span: Span,
    pub(crate) fallback: Fallback,
}

/// Identifies the stack that an output comes from.
#[derive(Clone)]
pub enum OutputSource {
    /// The absolute path of a unit's directory.
    Unit(String),
    /// The state that a `terraform_remote_state` reads.
    State(StateAddress),
}

/// Says when a read may succeed although the other stack lacks the output.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Fallback {
    Never,
    /// A mock stands in if the other stack has no outputs at all.
    WithoutOutputs,
    /// A mock or a default stands in, or the reference may not be evaluated.
    Always,
}

impl OutputRead {
    /// Whether the reader is sure to fail if the output is missing. `has_other_outputs` is about the other stack.
    pub fn is_required(&self, has_other_outputs: bool, sources: &SourceMap) -> bool {
        let has_fallback = match self.fallback {
            Fallback::Never => false,
            Fallback::WithoutOutputs => !has_other_outputs,
            Fallback::Always => true,
        };
        !has_fallback && is_unguarded(self.span, sources)
    }
}

/// Whether an error at a location is sure to fail its expression: no `try`, `can`, condition or loop is around it.
fn is_unguarded(span: Span, sources: &SourceMap) -> bool {
    let Some((file, range)) = sources.resolve(span) else { return false };
    let parsed = Parsed::body(Arc::clone(&file));
    // This also rules out JSON.
    if !parsed.errors().is_empty() {
        return false;
    }
    for expression in parsed.root().descendants().filter_map(ast::Expression::cast) {
        let node = expression.node();
        if !node.range().contains(&range.start) {
            continue;
        }
        let is_guard = match expression {
            ast::Expression::Call(call) => matches!(&*call.name(), "try" | "can"),
            ast::Expression::Conditional(conditional) => {
                !is_at(conditional.condition(), range.start)
            }
            ast::Expression::For(repetition) => !is_at(repetition.collection(), range.start),
            ast::Expression::Template(_) => node.text().contains("%{"),
            ast::Expression::Binary(_) => node.text().contains("&&") || node.text().contains("||"),
            _ => false,
        };
        if is_guard {
            return false;
        }
    }
    true
}

fn is_at(expression: Option<ast::Expression<'_>>, offset: usize) -> bool {
    expression.is_some_and(|expression| expression.node().range().contains(&offset))
}

/// Lists the reads through `terraform_remote_state`, in all instances of all modules.
pub(super) fn of_remote_states(run: &mut Run<'_, '_>) -> Vec<OutputRead> {
    let configuration = run.configuration;
    let mut has_readers = Vec::new();
    for module in &configuration.modules {
        has_readers.push(!names_of_readers(&module.declarations).is_empty());
    }
    let leads_to_readers = configuration.leading_to(&has_readers);

    let mut reads = Vec::new();
    // Each call adds its instances to the frames.
    let mut frame = 0;
    while frame < run.state.frames.len() {
        let module = run.state.module(configuration, frame);
        for name in names_of_readers(&module.declarations) {
            add_reads(run, frame, name, &mut reads);
        }
        for (call, child) in &module.children {
            if leads_to_readers[*child] {
                // A call that fails has no instances, and so reads nothing.
                drop(run.node(instances_of(frame, &format!("module.{call}"))));
            }
        }
        frame += 1;
    }
    reads
}

fn names_of_readers(declared: &Declarations) -> Vec<&str> {
    let mut names = Vec::new();
    for address in declared.objects.keys() {
        if let [mode, kind, name] = &address[..]
            && mode == "data"
            && kind == REMOTE_STATE
        {
            names.push(name.as_str());
        }
    }
    names
}

/// Adds the reads through the `terraform_remote_state` with this name.
fn add_reads(run: &mut Run<'_, '_>, frame: usize, name: &str, reads: &mut Vec<OutputRead>) {
    let declared = &run.state.module(run.configuration, frame).declarations;
    let node = instances_of(frame, &format!("data.{REMOTE_STATE}.{name}"));
    let Some(block) = run.state.block(run.configuration, node) else { return };
    if run.node(node).is_err() {
        return;
    }
    let instances = run.state.instances[&node].clone();
    // With several instances, only an evaluation would tell which one a reference means.
    let is_one_certain_instance = matches!(&instances[..], [only] if only.key != InstanceKey::Unknown)
        && !run.state.frames[frame].prefix.contains("[*]");
    let statements = statements::of_module(declared);
    let uses = uses_of_reader(&statements, name);

    for instance in instances {
        let arguments = arguments_of(run, block, &Place::within(frame, block, &instance.names));
        let state = StateAddress::of_reader(&arguments, run.configuration);
        for OutputUse { statement, reference, output } in &uses {
            let is_required = is_one_certain_instance
                && !has_default(&arguments, *output)
                && is_evaluated(run, frame, statement);
            reads.push(OutputRead {
                address: run.state.address(node),
                source: OutputSource::State(state.clone()),
                name: output.map(|output| output.to_string()),
                span: reference.span,
                fallback: if is_required { Fallback::Never } else { Fallback::Always },
            });
        }
    }
}

/// A reference to one output of a `terraform_remote_state`, or to all.
struct OutputUse<'s> {
    statement: &'s Statement<'s>,
    reference: &'s Reference,
    output: Option<Key>,
}

/// Lists the references to the outputs of a reader. It follows a local such as `net = data.….outputs`.
fn uses_of_reader<'s>(statements: &'s [Statement<'s>], name: &str) -> Vec<OutputUse<'s>> {
    let mut uses = Vec::new();
    let mut aliases = Vec::new();
    for statement in statements {
        for reference in &statement.expression.references {
            let is_of_reader = reference.root == Key::new("data")
                && reference.name(0) == Some(Key::new(REMOTE_STATE))
                && reference.name(1) == Some(Key::new(name));
            if !is_of_reader {
                continue;
            }
            // The key of an instance may come before `outputs`.
            let steps = &reference.steps[2..];
            let outputs = steps.iter().position(|step| *step == Step::Key(Key::new("outputs")));
            let output = outputs.and_then(|position| reference.name(position + 3));
            let is_whole_statement = reference.span == statement.expression.span;
            match statement.path.strip_prefix("local.") {
                Some(local) if is_whole_statement && outputs.is_some() && output.is_none() => {
                    aliases.push(Key::new(local));
                }
                _ => uses.push(OutputUse { statement, reference, output }),
            }
        }
    }
    for statement in statements {
        for reference in &statement.expression.references {
            if reference.root == Key::new("local")
                && reference.name(0).is_some_and(|local| aliases.contains(&local))
            {
                uses.push(OutputUse { statement, reference, output: reference.name(1) });
            }
        }
    }
    uses
}

/// Evaluates the arguments of one instance. An argument that fails is unknown.
fn arguments_of(run: &mut Run<'_, '_>, block: &Block, place: &Place<'_>) -> Value {
    let mut arguments = Vec::new();
    for (name, expression) in &block.body.arguments {
        let value = run.evaluate(place, expression).unwrap_or_else(|_| Value::dynamic());
        arguments.push((*name, value));
    }
    Value::object(Map::from_iter(arguments))
}

fn has_default(arguments: &Value, output: Option<Key>) -> bool {
    let Some(defaults) = arguments.member("defaults") else { return false };
    match (defaults.as_map(), output) {
        (Some(defaults), Some(output)) => defaults.get(output).is_some(),
        _ => true,
    }
}

/// Whether a plan is sure to evaluate a statement.
fn is_evaluated(run: &mut Run<'_, '_>, frame: usize, statement: &Statement<'_>) -> bool {
    let Some(block) = statement.block else { return true };
    let node = instances_of(frame, block);
    !statement.is_dynamic
        && run.node(node).is_ok()
        && run.state.instances[&node].iter().any(|instance| instance.key != InstanceKey::Unknown)
}

fn instances_of(frame: usize, address: &str) -> Node {
    Node { frame, kind: Kind::Instances, name: Key::new(address) }
}

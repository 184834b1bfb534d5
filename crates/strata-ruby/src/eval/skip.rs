//! Confines an obstacle to the smallest expression that can stand for it.
//!
//! An obstacle travels outwards like an exception. Each expression on its way may be *skipped* if its text
//! shows that it only computes, assigns variables and prints. Its value, those variables and its output then
//! become opaque, with the digest of its text and of all variables that it reads.
//!
//! ```erb
//! port <%= @port %>                       port 80
//! key <%= @unknown.upcase %>              key «…»       one method is skipped
//! <% if @unknown %>tls<% n = 1 end %>     «…»           the `if` is skipped, and `n` is opaque
//! <% @list << 1 if @unknown %>                          this changes an object, so the whole template is opaque
//! ```
//!
//! Nothing is skipped below a `rescue`, because skipped code might have raised.

use std::rc::Rc;
use std::sync::LazyLock;

use hashbrown::HashSet;
use strata_value::Key;

use super::Frame;
use crate::call::word;
use crate::runtime::{Digest, Trace};
use crate::syntax::{Block, Jump, Kind, Local, Node, Operator};
use crate::{Call, Cause, Obstacle, Program, Result, Ruby, Skipped, Stop, Type, Value, Vm};

/// Apart from the names that end in `!` or `=`.
const CHANGING: &str = "<< append clear compare_by_identity concat deep_merge delete delete_at delete_if fill \
    force_encoding insert keep_if pop prepend push rehash replace setbyte shift store unshift update";

/// These run other code, read variables by name, or change some other state.
const REACHING: &str = "__send__ add add? alias_method attr_accessor attr_reader attr_writer binding block_given? \
    class_eval const_get const_set define_method define_singleton_method eval extend freeze include instance_eval \
    instance_exec instance_variable_defined? instance_variable_get instance_variable_set instance_variables lambda \
    last_match load method module_eval next print printf proc public_send puts rand require require_relative reset \
    rewind sample send shuffle srand subtract tally throw to_proc to_set write";

/// Whether a method of this name changes a string, an array or a hash.
pub fn changes_its_receiver(name: &str) -> bool {
    static NAMES: LazyLock<HashSet<&str>> = LazyLock::new(|| CHANGING.split(' ').collect());
    let is_operator = matches!(name, "!" | "==" | "===" | "!=" | "<=" | ">=");
    name.ends_with(['!', '=']) && !is_operator || NAMES.contains(name)
}

pub(super) fn is_reaching(name: Key) -> bool {
    static NAMES: LazyLock<HashSet<Key>> =
        LazyLock::new(|| REACHING.split(' ').map(Key::new).collect());
    NAMES.contains(&name)
}

impl Ruby {
    fn only_computes(&self, name: Key) -> bool {
        !is_reaching(name)
            && !changes_its_receiver(word(name))
            && !self.is_written_name(name)
            && !self.may_be_defined(name)
    }
}

#[derive(Clone, Copy, PartialEq)]
enum Variable {
    Local(Local),
    Instance(Key),
}

/// What an expression may read and write.
#[derive(Default)]
struct Survey<'n> {
    reads: Vec<(Variable, &'n [Key])>,
    writes: Vec<Variable>,
    /// Constants and groups of the last match.
    other_inputs: Vec<&'n Node>,
    output: Option<Local>,
}

/// Where a node is within the surveyed expression.
#[derive(Clone, Copy, Default)]
struct Position {
    blocks: u32,
    is_in_loop: bool,
}

impl Position {
    /// Returns `None` for a variable of a block within the expression.
    fn outer(self, local: Local) -> Option<Local> {
        Some(Local { depth: local.depth.checked_sub(self.blocks)?, ..local })
    }
}

impl<'n> Survey<'n> {
    /// Returns `None` if the node may do more than this can say.
    fn add(&mut self, node: &'n Node, mut at: Position, ruby: &Ruby) -> Option<()> {
        ruby.spend(1).ok()?;
        let require = |condition: bool| condition.then_some(());
        match &node.kind {
            Kind::Local(local) => {
                self.reads.extend(at.outer(*local).map(|it| (Variable::Local(it), &[][..])));
            }
            Kind::InstanceVariable { name, path } => {
                self.reads.push((Variable::Instance(*name), path));
            }
            Kind::Constant { .. } | Kind::Group(_) => {
                self.other_inputs.push(node);
                return require(
                    node.descendants().skip(1).all(|it| matches!(it.kind, Kind::Constant { .. })),
                );
            }
            Kind::Text { output, .. } | Kind::Print { output, .. } => {
                self.output = at.outer(*output);
            }
            // A target is also a read, because the old value may stay.
            Kind::Assign { target, .. } => self.add_target(target, at)?,
            Kind::Update { target, operator, .. } => {
                require(!matches!(operator, Operator::Method(name) if !ruby.only_computes(*name)))?;
                self.add_target(target, at)?;
            }
            Kind::For { target, .. } => {
                self.add_target(target, at)?;
                at.is_in_loop = true;
            }
            Kind::While { .. } => at.is_in_loop = true,
            Kind::Jump(jump, _) => {
                require(at.is_in_loop && matches!(jump, Jump::Break | Jump::Next))?;
            }
            Kind::Begin(begin) => {
                for target in begin.rescues.iter().filter_map(|it| it.target.as_ref()) {
                    self.add_target(target, at)?;
                }
            }
            // It may name a method, as in `each(&:strip!)`.
            Kind::Symbol(name) => require(ruby.only_computes(*name))?,
            Kind::Call(call) => {
                require(ruby.only_computes(call.name))?;
                require(
                    ruby.is_built_in_name(call.name)
                        || !may_change_variable(node, call.receiver.as_ref()),
                )?;
                require(!may_write_into_argument(call, ruby))?;
                let names_method = matches!(word(call.name), "inject" | "reduce")
                    && call.arguments.block.is_none();
                require(
                    !names_method || matches!(call.arguments.values.last()?.kind, Kind::Symbol(_)),
                )?;
                require(
                    !matches!(&call.arguments.block, Some(Block::Passed(it)) if !matches!(it.kind, Kind::Symbol(_))),
                )?;
            }
            Kind::Alias { .. }
            | Kind::Class { .. }
            | Kind::ClassVariable(_)
            | Kind::Def { .. }
            | Kind::Global(_)
            | Kind::Lambda(_)
            | Kind::MatchInto { .. }
            | Kind::Module { .. }
            | Kind::Singleton { .. }
            | Kind::Super(_)
            | Kind::This
            | Kind::Unsupported { .. }
            | Kind::Yield(_) => return None,
            _ => {}
        }
        for child in node.children() {
            self.add(child, at, ruby)?;
        }
        for child in node.code().map_or_default(crate::syntax::Code::children) {
            self.add(child, Position { blocks: at.blocks + 1, is_in_loop: true }, ruby)?;
        }
        Some(())
    }

    fn add_target(&mut self, target: &Node, at: Position) -> Option<()> {
        for node in target.descendants() {
            match &node.kind {
                Kind::Local(local) => self.writes.extend(at.outer(*local).map(Variable::Local)),
                Kind::InstanceVariable { name, .. } => self.writes.push(Variable::Instance(*name)),
                Kind::Nil | Kind::Targets(_) | Kind::Splat(_) => {}
                _ => return None,
            }
        }
        Some(())
    }
}

/// For a method that Strata does not know. It may belong to an object of a gem, and change that object or an
/// argument, as `document.write(text)` does. Calls such as `Resolv.getname(address)` and `scope.f(x)` go to the host.
fn may_change_variable(call: &Node, receiver: Option<&Node>) -> bool {
    match receiver.map(|it| &it.kind) {
        None | Some(Kind::Constant { .. }) => false,
        Some(Kind::Call(inner)) if inner.is_word => false,
        _ => call
            .descendants()
            .any(|it| matches!(it.kind, Kind::Local(_) | Kind::InstanceVariable { .. })),
    }
}

/// A library takes the string that it writes into last, as in `PP.pp(value, text)`.
fn may_write_into_argument(call: &crate::syntax::Call, ruby: &Ruby) -> bool {
    let is_of_library = matches!(call.receiver, Some(Node { kind: Kind::Constant { .. }, .. }))
        && (word(call.name) == "dump" || !ruby.is_built_in_name(call.name));
    is_of_library && matches!(call.arguments.values[..], [_, .., Node { kind: Kind::Local(_), .. }])
}

impl Vm<'_> {
    /// Skips one method that has met an opaque value in plain data.
    #[cold]
    pub(crate) fn skip_call(&self, call: &Call<'_>, obstacle: &Obstacle) -> Result<Option<Value>> {
        let is_plain = call.block.is_none()
            && call.this.as_class().is_none()
            && self.only_computes(call.name)
            && self.is_built_in_name(call.name);
        if !is_plain || self.state.rescues.get() > 0 || !matches!(obstacle.cause, Cause::Input(_)) {
            return Ok(None);
        }
        // Their argument names another method.
        if matches!(call.word(), "inject" | "reduce") {
            return Ok(None);
        }
        let mut digest = Digest::of((call.name, call.has_keywords));
        let mut may_match = matches!(call.word(), "match" | "sub" | "gsub" | "scan" | "=~" | "!~");
        let (outcome, trace) = self.reading(|| {
            for value in [&call.this].into_iter().chain(call.arguments) {
                digest.add(self.digest(*value)?);
                may_match |= matches!(self.type_of(*value), Ok(Type::Object));
            }
            Ok(())
        });
        let Some(value) =
            known(outcome)?.and_then(|()| self.stand_in(obstacle, &digest, None, trace))
        else {
            return Ok(None);
        };
        if may_match {
            self.caller()?.last_match.set(None);
        }
        // An opaque receiver may be a `Pathname`, whose `join` gives no string.
        let joins = call.word() == "join" && matches!(self.type_of(call.this), Ok(Type::Array));
        if joins || matches!(call.word(), "to_s" | "inspect" | "to_json" | "to_yaml") {
            return self.copy_string(value).map(Some);
        }
        Ok(Some(value))
    }

    /// Returns an opaque string that depends only on one value.
    pub(crate) fn unknown_text(&self, construct: &str, input: Value) -> Result {
        let obstacle =
            Obstacle { cause: Cause::Unsupported(construct.to_owned()), place: self.place() };
        match self.stand_in(&obstacle, &Digest::of(self.digest(input)?), None, Trace::NONE) {
            Some(value) => self.copy_string(value),
            None => Err(Stop::Opaque(obstacle.into())),
        }
    }

    /// `has_assigned` says whether the part of the node that has run has assigned any variable.
    #[cold]
    pub(super) fn skip(
        &self,
        node: &Node,
        frame: &Rc<Frame>,
        obstacle: &Obstacle,
        has_assigned: bool,
    ) -> Result<Option<Value>> {
        // The host must see what the code does with an unknown constant.
        if self.state.rescues.get() > 0 || matches!(node.kind, Kind::Constant { .. }) {
            return Ok(None);
        }
        let mut survey = Survey::default();
        // After an assignment, the variables are no longer those that the node started with.
        if survey.add(node, Position::default(), self).is_none()
            || has_assigned && !survey.writes.is_empty()
        {
            return Ok(None);
        }
        let context = &frame.context;
        let mut digest = digest_of_text(node, &context.program);
        let (outcome, trace) = self.reading(|| self.add_inputs(&mut digest, &survey, frame));
        let code = Some((&*context.program, node));
        let Some(value) =
            known(outcome)?.and_then(|()| self.stand_in(obstacle, &digest, code, trace))
        else {
            return Ok(None);
        };

        let mut effects = Digest::of(self.opaque_data(value).map(|it| self.opaque_identity(&it)));
        let mut next_effect = || {
            effects.add(0_u8);
            self.stand_in(obstacle, &effects, None, trace)
                .ok_or_else(|| Stop::Opaque(obstacle.clone().into()))
        };
        for variable in survey.writes {
            self.state.assignments.set(self.state.assignments.get() + 1);
            match variable {
                Variable::Local(local) => frame.local(local).set(next_effect()?),
                Variable::Instance(name) => {
                    self.set_instance_variable(context.this, name, next_effect()?)?;
                }
            }
        }
        if let Some(output) = survey.output {
            self.print(output, next_effect()?, node.span.start, frame)?;
        }
        context.last_match.set(None);
        Ok(Some(value))
    }

    fn add_inputs(
        &self,
        digest: &mut Digest,
        survey: &Survey<'_>,
        frame: &Rc<Frame>,
    ) -> Result<()> {
        for (variable, path) in &survey.reads {
            let value = match *variable {
                Variable::Local(local) => Some(frame.local(local).get()),
                Variable::Instance(name) => {
                    self.instance_variable(frame.context.this, name, path)?
                }
            };
            digest.add(value.map(|it| self.digest(it)).transpose()?);
        }
        for node in &survey.other_inputs {
            match self.eval_kind(node, frame) {
                // Its name is in the text.
                Err(Stop::Opaque(_)) if matches!(node.kind, Kind::Constant { .. }) => {}
                value => digest.add(self.digest(value?)?),
            }
        }
        Ok(())
    }

    fn stand_in(
        &self,
        obstacle: &Obstacle,
        digest: &Digest,
        code: Option<(&Program, &Node)>,
        trace: Trace,
    ) -> Option<Value> {
        let data =
            self.host().stand_in(self, &Skipped { obstacle, digest: digest.finish(), code })?;
        Some(self.tainted(self.opaque(data), trace))
    }
}

/// Turns a further obstacle or an exception into `None`.
fn known<T>(result: Result<T>) -> Result<Option<T>> {
    match result {
        Err(Stop::Opaque(_) | Stop::Raise(_)) => Ok(None),
        other => other.map(Some),
    }
}

fn digest_of_text(node: &Node, program: &Program) -> Digest {
    let source =
        |node: &Node| program.text.as_bytes().get(node.span.start as usize..node.span.end as usize);
    let mut digest = Digest::of(source(node));
    // The body of a heredoc comes after its expression.
    for inner in node.descendants() {
        match &inner.kind {
            Kind::String { text, .. } | Kind::Text { text, .. } => digest.add(text),
            Kind::Bytes(bytes) => digest.add(bytes),
            _ if inner.span.end > node.span.end => digest.add(source(inner)),
            _ => {}
        }
    }
    digest
}

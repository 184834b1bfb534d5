//! Evaluates a node, and builds literals and the output of templates.

use std::rc::Rc;

use arcstr::ArcStr;
use smallvec::SmallVec;

use super::Frame;
use crate::core::{range, regexp};
use crate::runtime::Trace;
use crate::stop::Target;
use crate::syntax::{Kind, Local, Node, Pair};
use crate::{Encoding, Result, Stop, Text, Value, Vm};

pub(super) type Values = SmallVec<Value, 4>;

impl Vm<'_> {
    #[inline]
    pub(super) fn eval(&self, node: &Node, frame: &Rc<Frame>) -> Result {
        // These need neither a place nor a deeper level.
        match &node.kind {
            Kind::Nil => Ok(Value::NIL),
            Kind::Local(local) => Ok(frame.local(*local).get()),
            _ => self.eval_or_skip(node, frame),
        }
    }

    #[inline(never)]
    fn eval_or_skip(&self, node: &Node, frame: &Rc<Frame>) -> Result {
        self.place.set(frame.context.program.place(node.span.start));
        let assignments = self.state.assignments.get();
        match self.nested(|| self.eval_kind(node, frame)) {
            Err(Stop::Opaque(obstacle)) => {
                let has_assigned = assignments != self.state.assignments.get();
                self.skip(node, frame, &obstacle, has_assigned)?.ok_or(Stop::Opaque(obstacle))
            }
            result => result,
        }
    }

    pub(super) fn eval_kind(&self, node: &Node, frame: &Rc<Frame>) -> Result {
        let context = &frame.context;
        match &node.kind {
            Kind::Nil => Ok(Value::NIL),
            Kind::Bool(bool) => Ok((*bool).into()),
            Kind::Integer(number) => Ok((*number).into()),
            Kind::BigInteger(number) => self.big(number.clone()),
            Kind::Float(number) => Ok((*number).into()),
            Kind::String { text, is_frozen: false } => Ok(self.string(text.clone())),
            Kind::String { text, is_frozen: true } => Ok(self.freeze(self.string(text.clone()))),
            Kind::Bytes(bytes) => Ok(self.string(Text::new(bytes.clone(), Encoding::Utf8))),
            Kind::Symbol(name) => Ok((*name).into()),
            Kind::Interpolation(parts) => self.interpolate(parts, frame),
            Kind::Regexp { source, flags } => {
                let source = self.eval(source, frame)?;
                self.traced(|| regexp::literal(self, source, *flags))
            }
            Kind::Array(nodes) => Ok(self.array(self.eval_list(nodes, frame)?.into_vec())),
            Kind::Splat(_) => {
                Ok(self.array(self.eval_list(std::slice::from_ref(node), frame)?.into_vec()))
            }
            Kind::Hash(pairs) => self.eval_hash(pairs, frame),
            Kind::Range { start, end, excludes_end } => {
                let start = self.eval(start, frame)?;
                let end = self.eval(end, frame)?;
                self.traced(|| range::new(self, start, end, *excludes_end))
            }
            Kind::Lambda(code) => Ok(self.closure(code, frame, None)),

            Kind::This => Ok(context.this),
            Kind::File => self.traced(|| self.host().file_name(self, &context.program)),
            Kind::Local(local) => Ok(frame.local(*local).get()),
            Kind::InstanceVariable { name, path } => {
                Ok(self.instance_variable(context.this, *name, path)?.into())
            }
            Kind::ClassVariable(name) => self.read_class_variable(context, *name),
            Kind::Global(name) => self.global(*name),
            Kind::Group(number) => self.of_last_match("[]", &[i64::from(*number).into()]),
            Kind::Constant { parent, name } => self.read_constant(parent.as_deref(), *name, frame),
            Kind::Defined(operand) => {
                Ok(self.defined(operand, frame)?.map(|it| self.freeze(self.string(it))).into())
            }

            Kind::Assign { target, value } => self.eval_assign(target, value, frame),
            Kind::Update { target, operator, value } => {
                self.update(target, *operator, value, frame)
            }
            Kind::Targets(_) => Err(self.unsupported("this assignment")),
            Kind::MatchInto { call, locals } => self.match_into(call, locals, frame),

            Kind::Call(call) => self.eval_call(call, frame),
            Kind::Super(arguments) => self.eval_super(arguments, frame),
            Kind::Yield(arguments) => self.eval_yield(arguments, frame),

            Kind::Sequence(nodes) => self.sequence(nodes, frame),
            Kind::And(left, right) => self.short_circuit(left, true, right, frame),
            Kind::Or(left, right) => self.short_circuit(left, false, right, frame),
            Kind::If { test, then, otherwise } => {
                let test = self.eval(test, frame)?;
                self.branch(test, if self.is_true(test)? { then } else { otherwise }, frame)
            }
            Kind::Case { subject, arms, otherwise } => {
                self.case(subject.as_deref(), arms, otherwise, frame)
            }
            Kind::While { test, goes_on_if, runs_first, body } => {
                self.repeat(test, *goes_on_if, *runs_first, body, frame)
            }
            Kind::For { target, collection, body } => {
                self.for_each(target, collection, body, frame)
            }
            Kind::Begin(begin) => self.begin(begin, frame),
            Kind::Jump(jump, value) => Err(Target::Nearest(*jump).leap(self.eval(value, frame)?)),

            Kind::Def { receiver, name, code } => self.def(receiver.as_deref(), *name, code, frame),
            Kind::Alias { new, old } => {
                self.alias(context.definee, *new, *old).map(|()| Value::NIL)
            }
            Kind::Class { name, parent, code } => self.class(name, parent.as_deref(), code, frame),
            Kind::Module { name, code } => self.module(name, code, frame),
            Kind::Singleton { object, code } => self.singleton(object, code, frame),

            Kind::Text { output, text } => self.write_text(*output, text, node, frame),
            Kind::Print { output, value } => {
                let text = self.text_of(value, frame)?;
                self.print(*output, text, node.span.start, frame)
            }
            Kind::Unsupported { construct, .. } => Err(self.unsupported(*construct)),
        }
    }

    /// Evaluates elements or arguments.
    pub(super) fn eval_list(&self, nodes: &[Node], frame: &Rc<Frame>) -> Result<Values> {
        let mut values = Values::new();
        for node in nodes {
            if let Kind::Splat(list) = &node.kind {
                values.extend(self.spread(self.eval(list, frame)?, "to_a")?);
                self.check_elements(values.len())?;
            } else {
                values.push(self.eval(node, frame)?);
            }
        }
        self.spend(values.len() / 4)?;
        Ok(values)
    }

    fn eval_hash(&self, nodes: &[Pair], frame: &Rc<Frame>) -> Result {
        let mut pairs = Vec::with_capacity(nodes.len());
        for Pair { key, value } in nodes {
            if let Some(key) = key {
                pairs.push((self.eval(key, frame)?, self.eval(value, frame)?));
            } else {
                pairs.extend(self.marked_pairs(self.eval(value, frame)?)?);
            }
        }
        self.traced(|| self.hash(pairs))
    }

    fn interpolate(&self, parts: &[Node], frame: &Rc<Frame>) -> Result {
        // Ruby converts all parts before it joins them.
        let texts = parts.iter().map(|it| self.text_of(it, frame)).collect::<Result<Values>>()?;
        let string = self.string(String::new());
        for text in texts {
            self.append_as_it_is(string, text)?;
        }
        Ok(string)
    }

    fn text_of(&self, node: &Node, frame: &Rc<Frame>) -> Result {
        let value = self.eval(node, frame)?;
        self.traced(|| self.to_s(value))
    }

    fn write_text(&self, output: Local, text: &ArcStr, node: &Node, frame: &Frame) -> Result {
        let string = frame.local(output).get();
        if !self.options.explains {
            self.append_text(string, text.clone(), Trace::NONE)?;
            return Ok(string);
        }
        let mut offset = node.span.start;
        for line in text.split_inclusive('\n') {
            self.append_text(string, line, self.printed_at(offset, frame))?;
            // The source may be longer than the text, as with `<%%`.
            let rest = frame.context.program.text.get(offset as usize..).unwrap_or_default();
            offset += rest.find('\n').map_or(0, |at| at as u32 + 1);
        }
        Ok(string)
    }

    pub(super) fn print(&self, output: Local, text: Value, offset: u32, frame: &Frame) -> Result {
        let string = frame.local(output).get();
        self.append_as_it_is(string, self.tainted(text, self.printed_at(offset, frame)))?;
        Ok(string)
    }

    fn printed_at(&self, offset: u32, frame: &Frame) -> Trace {
        let place = self.at(Value::NIL, frame.context.program.place(offset));
        self.join(place.trace, self.state.guard.get())
    }
}

//! Conditions, loops and `rescue`.

use std::rc::Rc;

use super::Frame;
use crate::errors::{STANDARD_ERROR, TYPE_ERROR};
use crate::runtime::Trace;
use crate::stop::Target;
use crate::syntax::{Begin, Jump, Kind, Node, Rescue, When};
use crate::{Result, Stop, Type, Value, Vm};

const BREAK: Target = Target::Nearest(Jump::Break);
const NEXT: Target = Target::Nearest(Jump::Next);

impl Vm<'_> {
    pub(super) fn sequence(&self, nodes: &[Node], frame: &Rc<Frame>) -> Result {
        let Some((last, others)) = nodes.split_last() else { return Ok(Value::NIL) };
        self.spend(others.len() / 4)?;
        for node in others {
            // Ruby drops one whose answer is unused.
            if !matches!(node.kind, Kind::Defined(_)) {
                self.eval(node, frame)?;
            }
        }
        self.eval(last, frame)
    }

    /// Runs the code that a test has chosen. The test explains its output and its value.
    pub(super) fn branch(&self, test: Value, node: &Node, frame: &Rc<Frame>) -> Result {
        let value = self.guarded(test.trace, || self.eval(node, frame))?;
        Ok(self.tainted(value, test.trace.only_origins()))
    }

    #[inline]
    pub(super) fn guarded(&self, trace: Trace, run: impl FnOnce() -> Result) -> Result {
        let outer = self.state.guard.get();
        self.state.guard.set(self.join(trace.only_origins(), outer));
        let result = run();
        self.state.guard.set(outer);
        result
    }

    pub(super) fn short_circuit(
        &self,
        left: &Node,
        goes_on_if: bool,
        right: &Node,
        frame: &Rc<Frame>,
    ) -> Result {
        let left = self.eval(left, frame)?;
        if self.is_true(left)? == goes_on_if { self.branch(left, right, frame) } else { Ok(left) }
    }

    pub(super) fn case(
        &self,
        subject: Option<&Node>,
        arms: &[When],
        otherwise: &Node,
        frame: &Rc<Frame>,
    ) -> Result {
        let subject = subject.map(|it| self.eval(it, frame)).transpose()?;
        for arm in arms {
            for node in arm.values.chunks(1) {
                let values = match (self.eval_list(node, frame), subject) {
                    // Nothing here can make a time, so no known value is one.
                    (Err(_), Some(subject)) if names_class_of_times(&node[0]) => {
                        self.reading(|| self.type_of(subject)).0?;
                        continue;
                    }
                    (values, _) => values?,
                };
                for value in values {
                    let fits = match subject {
                        Some(subject) => self.reading(|| self.fits(value, subject)).0?,
                        None => self.is_true(value)?,
                    };
                    if fits {
                        return self.branch(subject.unwrap_or(value), &arm.body, frame);
                    }
                }
            }
        }
        self.branch(subject.into(), otherwise, frame)
    }

    pub(super) fn repeat(
        &self,
        test: &Node,
        goes_on_if: bool,
        mut runs_first: bool,
        body: &Node,
        frame: &Rc<Frame>,
    ) -> Result {
        let mut turns = || {
            while std::mem::take(&mut runs_first)
                || self.is_true(self.eval(test, frame)?)? == goes_on_if
            {
                self.spend(1)?;
                NEXT.land(self.eval(body, frame))?;
            }
            Ok(Value::NIL)
        };
        BREAK.land(turns())
    }

    pub(super) fn for_each(
        &self,
        target: &Node,
        collection: &Node,
        body: &Node,
        frame: &Rc<Frame>,
    ) -> Result {
        let collection = self.eval(collection, frame)?;
        let array = if self.type_of(collection)? == Type::Array {
            collection
        } else if self.has_written_method(collection, "each") {
            return Err(self.unsupported("`for` over an object with its own `each`"));
        } else {
            self.traced(|| self.send(self.send(collection, "each", &[])?, "to_a", &[]))?
        };
        let turns = || {
            // The body may change the array.
            for at in 0.. {
                let (items, trace) = self.reading(|| self.items(array));
                let Some(item) = items?.get(at).copied() else { break };
                self.spend(1)?;
                self.assign(target, self.tainted(item, trace), frame)?;
                NEXT.land(self.branch(collection, body, frame))?;
            }
            Ok(collection)
        };
        BREAK.land(turns())
    }

    pub(super) fn begin(&self, begin: &Begin, frame: &Rc<Frame>) -> Result {
        let result = self.attempt(begin, frame);
        if let Some(ensure) = &begin.ensure {
            // After an obstacle or a limit, a `return` in it would make up a result.
            match result {
                Err(Stop::Raise(exception)) => {
                    self.handling(exception, || self.eval(ensure, frame))?
                }
                Ok(_) | Err(Stop::Leap(_)) => self.eval(ensure, frame)?,
                Err(_) => return result,
            };
        }
        result
    }

    fn attempt(&self, begin: &Begin, frame: &Rc<Frame>) -> Result {
        loop {
            let outer = self.state.rescues.get();
            self.state.rescues.set(outer + u32::from(!begin.rescues.is_empty()));
            let result = self.eval(&begin.body, frame);
            self.state.rescues.set(outer);
            let exception = match (&result, &begin.otherwise) {
                (Err(Stop::Raise(exception)), _) => *exception,
                (Ok(_), Some(otherwise)) => return self.eval(otherwise, frame),
                _ => return result,
            };
            let Some(rescue) =
                self.handling(exception, || self.rescue_for(exception, &begin.rescues, frame))?
            else {
                return result;
            };
            if let Some(target) = &rescue.target {
                self.assign(target, exception, frame)?;
            }
            match self.handling(exception, || self.eval(&rescue.body, frame)) {
                Err(Stop::Leap(leap)) if leap.target == Target::Nearest(Jump::Retry) => {}
                result => return result,
            }
        }
    }

    /// Sets `$!` meanwhile.
    fn handling<T>(&self, exception: Value, run: impl FnOnce() -> T) -> T {
        let outer = self.state.exception.replace(Some(exception));
        let result = run();
        self.state.exception.set(outer);
        result
    }

    fn rescue_for<'r>(
        &self,
        exception: Value,
        rescues: &'r [Rescue],
        frame: &Rc<Frame>,
    ) -> Result<Option<&'r Rescue>> {
        for rescue in rescues {
            if rescue.classes.is_empty() && self.is_a(exception, &STANDARD_ERROR)? {
                return Ok(Some(rescue));
            }
            for node in rescue.classes.chunks(1) {
                for class in self.eval_list(node, frame)? {
                    if self.type_of(class)? != Type::Class {
                        return Err(
                            self.error(&TYPE_ERROR, "class or module required for rescue clause")
                        );
                    }
                    if self.fits(class, exception)? {
                        return Ok(Some(rescue));
                    }
                }
            }
        }
        Ok(None)
    }
}

fn names_class_of_times(node: &Node) -> bool {
    let Kind::Constant { parent: None, name, .. } = node.kind else { return false };
    matches!(name.as_str(), Some("Date" | "DateTime" | "Time"))
}

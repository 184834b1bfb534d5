//! Binds arguments to parameters ("Calling Methods" and `Proc` in Ruby's documentation).

use std::ops::RangeInclusive;
use std::rc::Rc;

use super::Frame;
use crate::errors::ARGUMENT_ERROR;
use crate::syntax::{Code, Parameters};
use crate::{Call, MANY, Result, Value, Version, View, Vm};

impl Parameters {
    /// How many arguments it takes, apart from keywords.
    pub fn arity(&self) -> RangeInclusive<usize> {
        let least = self.leading.len() + self.trailing.len();
        least..=if self.rest.is_some() { MANY } else { least + self.optional.len() }
    }

    pub(crate) fn takes_keywords(&self) -> bool {
        !self.keywords.is_empty() || self.other_keywords.is_some()
    }
}

impl Vm<'_> {
    /// A block is not strict: it drops further arguments, and has nil for missing ones.
    pub(super) fn run_code(
        &self,
        code: &Code,
        frame: &Rc<Frame>,
        call: &Call<'_>,
        is_strict: bool,
    ) -> Result {
        self.enter(frame, || {
            let parameters = &code.parameters;
            let (arguments, keywords) = if parameters.takes_keywords() {
                call.split_keywords()
            } else {
                (call.arguments, None)
            };
            if is_strict && !parameters.arity().contains(&arguments.len()) {
                // Ruby's message would also list the required keywords.
                if parameters.keywords.iter().any(|it| it.1.is_none()) {
                    return Err(
                        self.error_in_own_words(&ARGUMENT_ERROR, "wrong number of arguments")
                    );
                }
                self.check_arity(arguments.len(), &parameters.arity())?;
            }
            if let Some(slot) = parameters.block {
                frame.slots[slot as usize].set(call.block.into());
            }
            match arguments {
                [only] if !is_strict && keywords.is_none() && self.spreads(parameters)? => {
                    self.bind(parameters, &self.spread(*only, "to_ary")?, frame)?;
                }
                _ => self.bind(parameters, arguments, frame)?,
            }
            if parameters.takes_keywords() {
                self.bind_keywords(code, keywords, frame)?;
            }
            self.eval(&code.body, frame)
        })
    }

    /// Whether a block takes a single array apart.
    fn spreads(&self, parameters: &Parameters) -> Result<bool> {
        let is_31 = self.options.version == Version::Ruby31;
        Ok(match (*parameters.arity().start(), parameters.optional.len(), parameters.rest) {
            (0, 1, Some(_)) if !is_31 => {
                return Err(self.unsupported("these parameters of a block"));
            }
            (0, optional, _) => optional > 1,
            (1, 0, None) => parameters.ends_in_comma || is_31 && parameters.takes_keywords(),
            _ => true,
        })
    }

    fn bind(&self, parameters: &Parameters, arguments: &[Value], frame: &Rc<Frame>) -> Result<()> {
        let mut arguments = arguments.iter().copied();
        for target in &parameters.leading {
            self.assign(target, arguments.next().into(), frame)?;
        }
        let count = arguments.len().saturating_sub(parameters.trailing.len());
        let mut spare = arguments.by_ref().take(count);
        for (slot, default) in &parameters.optional {
            let value = spare.next().map_or_else(|| self.eval(default, frame), Ok)?;
            frame.slots[*slot as usize].set(value);
        }
        if let Some(slot) = parameters.rest {
            frame.slots[slot as usize].set(self.array(spare.collect::<Vec<_>>()));
        }
        for target in &parameters.trailing {
            self.assign(target, arguments.next().into(), frame)?;
        }
        Ok(())
    }

    fn bind_keywords(&self, code: &Code, given: Option<Value>, frame: &Rc<Frame>) -> Result<()> {
        let mut pairs = given.map_or(Ok(Vec::new()), |hash| self.marked_pairs(hash))?;
        for (slot, default) in &code.parameters.keywords {
            let name = code.locals[*slot as usize];
            let at = pairs
                .iter()
                .position(|it| matches!(self.view(it.0), Ok(View::Symbol(key)) if key == name));
            frame.slots[*slot as usize].set(match (at, default) {
                (Some(at), _) => pairs.remove(at).1,
                (None, Some(default)) => self.eval(default, frame)?,
                (None, None) => {
                    return Err(self
                        .error_in_own_words(&ARGUMENT_ERROR, format!("missing keyword: :{name}")));
                }
            });
        }
        if let Some(slot) = code.parameters.other_keywords {
            frame.slots[slot as usize].set(self.traced(|| self.hash(pairs))?);
        } else if let Some((key, _)) = pairs.first() {
            let message = format!("unknown keyword: {}", self.shown(*key)?);
            return Err(self.error_in_own_words(&ARGUMENT_ERROR, message));
        }
        Ok(())
    }
}

//! `Range`

use crate::{Builtin, Native, OBJECT, Result, Ruby, Value, Vm};

pub(crate) static RANGE: Builtin = Builtin::class("Range", &OBJECT);

pub(crate) struct Range {
    pub(crate) start: Value,
    pub(crate) end: Value,
    pub(crate) excludes_end: bool,
}

impl Native for Range {
    fn parts(&self, _: &Ruby) -> Result<Option<Vec<Value>>> {
        Ok(Some(vec![self.start, self.end, self.excludes_end.into()]))
    }
}

impl Range {
    /// Returns the positions that it selects in a sequence, or `None` if it starts outside.
    pub(crate) fn within(
        &self,
        ruby: &Ruby,
        length: usize,
    ) -> Result<Option<std::ops::Range<usize>>> {
        let length = i128::from(length as u64);
        let position = |bound: Value| -> Result<i128> {
            let index = i128::from(ruby.integer(bound)?);
            Ok(if index < 0 { index + length } else { index })
        };
        let start = if ruby.is_nil(self.start)? { 0 } else { position(self.start)? };
        let end = if ruby.is_nil(self.end)? {
            length
        } else {
            position(self.end)? + i128::from(!self.excludes_end)
        };
        if !(0..=length).contains(&start) {
            return Ok(None);
        }
        Ok(Some(start.unsigned_abs() as usize..end.clamp(start, length).unsigned_abs() as usize))
    }
}

pub(crate) fn new(vm: &Vm<'_>, start: Value, end: Value, excludes_end: bool) -> Result {
    if !vm.is_nil(start)? && !vm.is_nil(end)? && vm.is_nil(vm.send(start, "<=>", &[end])?)? {
        return Err(vm.error(&crate::errors::ARGUMENT_ERROR, "bad value for range"));
    }
    Ok(vm.freeze(vm.wrap(&RANGE, Range { start, end, excludes_end })))
}

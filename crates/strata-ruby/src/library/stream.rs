//! `StringIO`, and a file that is open for reading. Both are a position in a string.

use strata_value::Key;

use crate::core::enumerable::ENUMERABLE;
use crate::core::enumerator;
use crate::errors::IO_ERROR;
use crate::{
    Builtin, Call, MANY, Method, Native, OBJECT, Result, Ruby, Text, Type, Value, Vm, method,
};

pub(super) static STRING_IO: Builtin = Builtin::class("StringIO", &OBJECT)
    .includes(&[&ENUMERABLE])
    .class_methods(&[&[method("new open", 0..=3, new)]])
    .methods(&[READING, WRITING]);

pub(super) const READING: &[Method] = &[
    method("read", 0..=2, |vm, call| {
        if !call.arguments.is_empty() {
            return Err(vm.unsupported("`read` with a length"));
        }
        Ok(vm.string(take(vm, call.this, <[u8]>::len)?))
    }),
    method("readlines", 0..=3, |vm, call| {
        let mut lines = Vec::new();
        while let Some(line) = next_line(vm, call)? {
            lines.push(line);
            vm.check_elements(lines.len())?;
        }
        Ok(vm.array(lines))
    }),
    method("gets", 0..=3, |vm, call| Ok(next_line(vm, call)?.into())),
    method("each each_line", 0..=3, |vm, call| {
        let Some(block) = call.block else { return enumerator::of(vm, call) };
        while let Some(line) = next_line(vm, call)? {
            vm.call_block(block, &[line])?;
        }
        Ok(call.this)
    }),
    method("eof? eof", 0..=0, |vm, call| {
        let stream = Stream::of(vm, call.this)?;
        Ok((stream.position >= stream.text(vm)?.bytes().len()).into())
    }),
    method("rewind", 0..=0, |vm, call| {
        let stream = *vm.native::<Stream>(call.this)?;
        stream.text(vm)?;
        vm.set_native(call.this, Stream { position: 0, ..stream }).map(|()| 0_i64.into())
    }),
    method("close", 0..=0, |vm, call| close(vm, call.this)),
    method("closed?", 0..=0, |vm, call| Ok(vm.native::<Stream>(call.this)?.is_closed.into())),
];

const WRITING: &[Method] = &[
    method("string", 0..=0, |vm, call| Ok(vm.native::<Stream>(call.this)?.string)),
    method("<<", 1..=1, |vm, call| write(vm, call.this, call.get(0)).map(|_| call.this)),
    method("print", 1..=MANY, |vm, call| {
        for argument in call.arguments {
            write(vm, call.this, *argument)?;
        }
        Ok(Value::NIL)
    }),
    method("printf", 1..=MANY, |vm, call| {
        write(vm, call.this, vm.send(call.this, "format", call.arguments)?).map(|_| Value::NIL)
    }),
    method("write", 0..=MANY, |vm, call| {
        let all = vm.string("");
        for argument in call.arguments {
            vm.append(all, write(vm, call.this, *argument)?)?;
        }
        vm.send(all, "bytesize", &[])
    }),
    method("puts", 0..=MANY, |vm, call| {
        if call.arguments.is_empty() {
            write(vm, call.this, vm.string("\n"))?;
        }
        write_lines(vm, call.this, call.arguments).map(|()| Value::NIL)
    }),
    method("flush", 0..=0, |_, call| Ok(call.this)),
];

#[derive(Clone, Copy)]
struct Stream {
    string: Value,
    position: usize,
    is_closed: bool,
}

impl Native for Stream {}

impl Stream {
    /// Raises if it is closed.
    fn of(ruby: &Ruby, object: Value) -> Result<Self> {
        let stream = *ruby.native::<Self>(object)?;
        if stream.is_closed {
            Err(ruby.error_in_own_words(&IO_ERROR, "the stream is closed"))
        } else {
            Ok(stream)
        }
    }

    /// Reads the string without paying for all of it.
    fn text(&self, ruby: &Ruby) -> Result<Text> {
        match ruby.view(self.string)? {
            crate::View::String(text) => Ok(text),
            _ => ruby.text(self.string),
        }
    }
}

pub(super) fn open(ruby: &Ruby, class: &'static Builtin, string: Value) -> Value {
    ruby.wrap(class, Stream { string, position: 0, is_closed: false })
}

/// Ends `new` or `open`. The latter passes the stream to its block, and closes it.
pub(super) fn lend(vm: &Vm<'_>, stream: Value, call: &Call<'_>) -> Result {
    let ("open", Some(block)) = (call.word(), call.block) else { return Ok(stream) };
    let result = vm.call_block(block, &[stream]);
    close(vm, stream)?;
    result
}

/// For a parser that takes a string or a stream.
pub(super) fn text_of(vm: &Vm<'_>, source: Value) -> Result {
    let is_stream = vm.type_of(source)? == Type::Object && vm.responds_to(source, "read")?;
    if is_stream { vm.send(source, "read", &[]) } else { Ok(source) }
}

/// For a generator that returns the stream that it writes to.
pub(super) fn write_to(vm: &Vm<'_>, stream: Value, text: Value) -> Result {
    vm.send(stream, "write", &[text]).map(|_| stream)
}

fn new(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    if call.arguments.len() > 1 || call.has_keywords {
        return Err(vm.unsupported("a `StringIO` with a mode"));
    }
    let string = call.optional(0).unwrap_or_else(|| vm.string(""));
    vm.text(string)?;
    lend(vm, open(vm, &STRING_IO, string), call)
}

fn close(ruby: &Ruby, object: Value) -> Result {
    ruby.set_native(object, Stream { is_closed: true, ..*ruby.native::<Stream>(object)? })?;
    Ok(Value::NIL)
}

/// Reads as many of the remaining bytes as `length` says.
fn take(ruby: &Ruby, object: Value, length: fn(&[u8]) -> usize) -> Result<Text> {
    let stream = Stream::of(ruby, object)?;
    let text = stream.text(ruby)?;
    let rest = text.bytes().get(stream.position..).unwrap_or_default();
    let taken = &rest[..length(rest)];
    ruby.spend(4)?;
    ruby.set_native(object, Stream { position: stream.position + taken.len(), ..stream })?;
    Ok(Text::new(taken.to_vec(), text.encoding()))
}

fn next_line(vm: &Vm<'_>, call: &Call<'_>) -> Result<Option<Value>> {
    if !call.split_keywords().0.is_empty() {
        return Err(vm.unsupported("reading lines with a separator or a limit"));
    }
    let line =
        take(vm, call.this, |rest| memchr::memchr(b'\n', rest).map_or(rest.len(), |at| at + 1))?;
    // `String#lines` knows the keywords.
    let lines =
        vm.call(&Call { this: vm.string(line), name: Key::new("lines"), block: None, ..*call })?;
    Ok(vm.items(lines)?.first().copied())
}

/// Returns what it has written.
fn write(vm: &Vm<'_>, object: Value, value: Value) -> Result {
    let text = vm.to_s(value)?;
    let stream = Stream::of(vm, object)?;
    if stream.position != vm.known_length(stream.string) || vm.is_frozen(stream.string) {
        return Err(vm.unsupported("overwriting a `StringIO`"));
    }
    vm.append(stream.string, text)?;
    vm.set_native(object, Stream { position: vm.known_length(stream.string), ..stream })?;
    Ok(text)
}

fn write_lines(vm: &Vm<'_>, object: Value, values: &[Value]) -> Result<()> {
    for value in values {
        vm.spend(4)?;
        if let Some(array) = vm.as_array(*value, "to_ary")? {
            vm.nested(|| write_lines(vm, object, &vm.items(array)?))?;
            continue;
        }
        let line = write(vm, object, *value)?;
        if !vm.reading(|| vm.text(line)).0?.bytes().ends_with(b"\n") {
            write(vm, object, vm.string("\n"))?;
        }
    }
    Ok(())
}

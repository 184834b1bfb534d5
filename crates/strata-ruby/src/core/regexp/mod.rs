//! `Regexp`

mod cache;
mod match_data;
mod matcher;
mod spelling;

use std::cell::OnceCell;
use std::rc::Rc;

use arcstr::ArcStr;
use strata_ruby_text::Pattern;

pub(crate) use self::cache::Patterns;
pub(super) use self::match_data::MATCH_DATA;
pub(super) use self::matcher::Matcher;
pub(crate) use self::spelling::from_slashes;
use super::string::encoding::{Known, narrowest};
use super::string::position;
use super::symbol::name_of;
use crate::errors::TYPE_ERROR;
use crate::{
    Builtin, Call, MANY, Method, Native, OBJECT, Result, Ruby, Text, Type, Value, View, Vm, method,
};

const IGNORE_CASE: u8 = 1;
const EXTENDED: u8 = 2;
const MULTILINE: u8 = 4;
const FIXED_ENCODING: u8 = 16;
const NO_ENCODING: u8 = 32;

pub(crate) static REGEXP: Builtin = Builtin::class("Regexp", &OBJECT)
    .constants(&[
        ("IGNORECASE", |_| Ok(i64::from(IGNORE_CASE).into())),
        ("EXTENDED", |_| Ok(i64::from(EXTENDED).into())),
        ("MULTILINE", |_| Ok(i64::from(MULTILINE).into())),
        ("FIXEDENCODING", |_| Ok(i64::from(FIXED_ENCODING).into())),
        ("NOENCODING", |_| Ok(i64::from(NO_ENCODING).into())),
    ])
    .class_methods(&[CLASS_METHODS])
    .methods(&[METHODS, spelling::METHODS]);

const CLASS_METHODS: &[Method] = &[
    method("new compile", 1..=3, new),
    method("escape quote", 1..=1, |vm, call| escape(vm, call.get(0))),
    method("union", 0..=MANY, union),
    method("try_convert", 1..=1, |vm, call| {
        Ok(is_regexp(vm, call.get(0))?.then_some(call.get(0)).into())
    }),
    method("last_match", 0..=1, match_data::last_match),
];

const METHODS: &[Method] = &[
    method("=~", 1..=1, search),
    method("match match?", 1..=2, search),
    method("===", 1..=1, search),
    method("== eql?", 1..=1, |vm, call| {
        Ok((vm.is_a(call.get(0), &REGEXP)?
            && vm.hash_key(call.this)? == vm.hash_key(call.get(0))?)
        .into())
    }),
    method("initialize_copy", 1..=1, |_, call| Ok(call.this)),
    method(
        "source",
        0..=0,
        |vm, call| Ok(vm.freeze(vm.string(narrowest(&this(vm, call)?.source)))),
    ),
    method("options", 0..=0, |vm, call| Ok(i64::from(this(vm, call)?.options()).into())),
    method("casefold?", 0..=0, |vm, call| Ok((this(vm, call)?.flags & IGNORE_CASE != 0).into())),
    method("fixed_encoding?", 0..=0, |vm, call| Ok(this(vm, call)?.is_fixed().into())),
    method("encoding", 0..=0, |vm, call| {
        if this(vm, call)?.is_fixed() { Known::Utf8 } else { Known::Ascii }.object(vm)
    }),
    method("names", 0..=0, |vm, call| Ok(vm.array(names(vm, this(vm, call)?.pattern.names())))),
    method("named_captures", 0..=0, |vm, call| {
        let numbers = (1_i64..).map(|number| vm.array([number.into()]));
        vm.hash(names(vm, this(vm, call)?.pattern.names()).into_iter().zip(numbers))
    }),
];

pub(super) struct Regexp {
    source: ArcStr,
    /// As they were given.
    flags: u8,
    pattern: Pattern,
    /// The result of `to_s`.
    text: OnceCell<ArcStr>,
}

impl Native for Regexp {
    fn parts(&self, ruby: &Ruby) -> Result<Option<Vec<Value>>> {
        Ok(Some(vec![
            ruby.string(self.source.clone()),
            i64::from(self.options() & !NO_ENCODING).into(),
        ]))
    }
}

impl Regexp {
    fn is_fixed(&self) -> bool {
        self.flags & FIXED_ENCODING != 0 || self.pattern.names_unicode()
    }

    fn options(&self) -> u8 {
        if self.is_fixed() { self.flags | FIXED_ENCODING } else { self.flags }
    }
}

impl Ruby {
    /// Makes a regular expression without flags.
    pub fn regexp(&self, source: &str) -> Result {
        compile(self, source.into(), 0)
    }

    /// Reads the source and the flags of a value, if it is a regular expression.
    pub fn as_regexp(&self, value: Value) -> Result<Option<(ArcStr, u8)>> {
        Ok(self.as_native::<Regexp>(value)?.map(|it| (it.source.clone(), it.flags)))
    }
}

pub(crate) fn literal(ruby: &Ruby, source: Value, flags: u8) -> Result {
    Ok(ruby.freeze(compile(ruby, (&ruby.str(source)?).into(), flags)?))
}

fn compile(ruby: &Ruby, source: ArcStr, flags: u8) -> Result {
    let pattern = cache::pattern(ruby, &source, flags)?;
    Ok(ruby.wrap(&REGEXP, Regexp { source, flags, pattern, text: OnceCell::new() }))
}

/// Reads an argument that must be a regular expression or a string. Returns `None` for a string.
pub(super) fn check_pattern(ruby: &Ruby, value: Value) -> Result<Option<Rc<Regexp>>> {
    let regexp = ruby.as_native(value)?;
    if regexp.is_some() || super::string::is_string(ruby, value)? {
        return Ok(regexp);
    }
    let class = ruby.class_name(ruby.class_of(value)?);
    Err(ruby
        .error_in_own_words(&TYPE_ERROR, format!("wrong argument type {class} (expected Regexp)")))
}

fn this(ruby: &Ruby, call: &Call<'_>) -> Result<Rc<Regexp>> {
    ruby.native(call.this)
}

fn names(ruby: &Ruby, names: &[String]) -> Vec<Value> {
    names.iter().map(|name| ruby.string(name.as_str())).collect()
}

fn is_regexp(ruby: &Ruby, value: Value) -> Result<bool> {
    if ruby.has_written_method(value, "to_regexp") {
        return Err(ruby.unsupported("an implicit `to_regexp`"));
    }
    ruby.is_a(value, &REGEXP)
}

/// Reads a string or a symbol.
fn subject(ruby: &Ruby, value: Value) -> Result<Text> {
    ruby.text(name_of(ruby, value)?.map_or(value, |name| ruby.string(narrowest(name))))
}

fn new(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    if vm.is_a(call.get(0), &REGEXP)? {
        return vm.copy_object(call.get(0));
    }
    let flags = match (vm.view(call.get(1))?, vm.is_nil(call.get(2))?) {
        (View::Nil | View::Bool(false), true) => 0,
        (View::Bool(true), true) => IGNORE_CASE,
        (View::Integer(flags @ (0..8 | 16..24 | 32..40)), true) => flags.unsigned_abs() as u8,
        _ => return Err(vm.unsupported("these options of `Regexp.new`")),
    };
    compile(vm, (&vm.str(call.get(0))?).into(), flags)
}

fn escape(ruby: &Ruby, value: Value) -> Result {
    let escaped = Pattern::escape(ruby.valid(&subject(ruby, value)?)?);
    ruby.check_bytes(escaped.len())?;
    Ok(ruby.string(narrowest(&escaped)))
}

fn union(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let list = if let [only] = call.arguments { vm.as_array(*only, "to_ary")? } else { None };
    let list = list.map(|it| vm.items(it)).transpose()?;
    let patterns = list.as_deref().unwrap_or(call.arguments);
    let mut source = String::new();
    for pattern in patterns {
        let option = match (is_regexp(vm, *pattern)?, patterns.len()) {
            (true, 1) => return Ok(*pattern),
            (true, _) if vm.native::<Regexp>(*pattern)?.flags >= FIXED_ENCODING => {
                return Err(vm.unsupported("a union of patterns with encodings"));
            }
            (true, _) => vm.to_s(*pattern)?,
            (false, 1) => escape(vm, *pattern)?,
            // Only a lone argument may be a symbol.
            (false, _) => escape(vm, vm.copy_string(*pattern)?)?,
        };
        source.extend(["|", &vm.str(option)?]);
        vm.check_bytes(source.len())?;
    }
    vm.regexp(source.get(1..).unwrap_or("(?!)"))
}

/// `=~`, `===`, `match` and `match?`
fn search(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let name = call.word();
    let index = call.optional(1).map_or(Ok(0), |it| vm.integer(it))?;
    let has_text = match vm.type_of(call.get(0))? {
        Type::Nil => false,
        Type::Symbol => true,
        _ => name != "===" || super::string::is_string(vm, call.get(0))?,
    };
    let text = if has_text { subject(vm, call.get(0))? } else { "".into() };
    // Ruby takes a start beyond the end as the end, except in `match?`.
    let start =
        position(index, text.length()).or((index > 0 && name == "match").then_some(text.size()));
    let Some(start) = start.filter(|_| has_text).map(|at| text.offset_of(at)) else {
        if name != "match?" {
            vm.set_last_match(Value::NIL);
        }
        return Ok(matches!(name, "match?" | "===").then_some(false).into());
    };
    let matcher = Matcher::lenient(vm, call.this, &text)?;
    let found = matcher.find(start)?;
    if name == "match?" {
        return Ok(found.is_some().into());
    }
    let data = matcher.publish(found.as_ref());
    match (name, call.block) {
        ("=~", _) if this(vm, call)?.source.contains(r"\K") => {
            Err(vm.unsupported(r"`=~` with `\K`"))
        }
        ("=~", _) => Ok(found.map(|it| text.index_of(it.whole().start)).into()),
        ("===", _) => Ok(found.is_some().into()),
        (_, Some(block)) if found.is_some() => vm.call_block(block, &[data]),
        _ => Ok(data),
    }
}

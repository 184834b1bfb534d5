//! `Struct`

use std::rc::Rc;

use strata_value::Key;

use super::array::{
    self, dig_further, equal_collections, equal_lists, inspect_list, put, put_inspected,
};
use super::enumerable::{ENUMERABLE, filtering};
use super::{enumerator, module};
use crate::call::word;
use crate::classes::{Body, Owner};
use crate::errors::{ARGUMENT_ERROR, INDEX_ERROR, NAME_ERROR};
use crate::eval::Visibility;
use crate::{
    Builtin, Call, Class, MANY, Method, Native, OBJECT, Result, Ruby, Type, Value, Version, Vm,
    method,
};

pub(super) static STRUCT: Builtin = Builtin::class("Struct", &OBJECT)
    .open()
    .includes(&[&ENUMERABLE])
    .methods(&[METHODS])
    .class_methods(&[&[method("new", 0..=MANY, new)]]);

const METHODS: &[Method] = &[
    method("initialize", 0..=MANY, initialize),
    method("initialize_copy", 1..=1, |_, call| Ok(call.this)),
    method("members", 0..=0, members),
    method("to_a values deconstruct", 0..=0, |vm, call| Ok(vm.array(values(vm, call.this)?))),
    method("size length", 0..=0, |vm, call| Ok(layout(vm, call.this)?.names.len().into())),
    method("[]", 1..=1, |vm, call| get(vm, call.this, call.get(0))),
    method("[]=", 2..=2, |vm, call| set(vm, call.this, call.get(0), call.get(1))),
    method("dig", 1..=MANY, |vm, call| {
        let values = values(vm, call.this)?;
        dig_further(vm, find(vm, call.this, call.get(0))?.map(|at| values[at]).into(), call)
    }),
    method("values_at", 0..=MANY, values_at),
    method("each each_pair", 0..=0, each),
    method("select filter", 0..=0, |vm, call| filtering::select(vm, call, true)),
    method("to_h", 0..=0, |vm, call| {
        let pairs = pairs(vm, call.this)?.into_iter().map(|(name, value)| (name.into(), value));
        vm.call(&Call { this: vm.hash(pairs)?, ..*call })
    }),
    method("== eql?", 1..=1, |vm, call| {
        equal_collections(vm, call, &|| {
            equal_lists(vm, call, &values(vm, call.this)?, &values(vm, call.get(0))?)
        })
    }),
    method("inspect to_s", 0..=0, inspect),
];

// Each class gets these under its own names.
static READER: Method = method("", 0..=0, |vm, call| get(vm, call.this, call.name.into()));
static WRITER: Method = method("", 1..=1, |vm, call| {
    set(vm, call.this, Value::symbol(call.word().trim_end_matches('=')), call.get(0))
});
static OF_CLASS: [(&str, Method); 4] = [
    ("[]", method("", 0..=MANY, module::new)),
    ("members", method("", 0..=0, members)),
    (
        "keyword_init?",
        method("", 0..=0, |vm, call| Ok(layout(vm, call.this)?.takes_keywords.into())),
    ),
    ("inspect", method("", 0..=0, inspect_class)),
];

/// The constant in which a class has its [`Layout`]. Code cannot spell it.
const LAYOUT: &str = "struct layout";

struct Layout {
    names: Vec<Key>,
    takes_keywords: Option<bool>,
}

impl Native for Layout {}

struct Fields(Vec<Value>);

impl Native for Fields {
    fn parts(&self, _: &Ruby) -> Result<Option<Vec<Value>>> {
        Ok(Some(self.0.clone()))
    }
}

/// Takes a struct or its class.
fn layout(vm: &Vm<'_>, value: Value) -> Result<Rc<Layout>> {
    let class = value.as_class().map_or_else(|| vm.class_of(value), Ok)?;
    let layout = vm.native::<Layout>(vm.constant_in(class, LAYOUT.into())?.into())?;
    vm.spend(1 + layout.names.len() / 8)?;
    Ok(layout)
}

/// Before `initialize`, all fields are nil.
fn values(vm: &Vm<'_>, this: Value) -> Result<Vec<Value>> {
    let count = layout(vm, this)?.names.len();
    Ok(vm.as_native::<Fields>(this)?.map_or_else(|| vec![Value::NIL; count], |it| it.0.clone()))
}

fn pairs(vm: &Vm<'_>, this: Value) -> Result<Vec<(Key, Value)>> {
    Ok(layout(vm, this)?.names.iter().copied().zip(values(vm, this)?).collect())
}

fn members(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    Ok(vm.array(layout(vm, call.this)?.names.iter().copied().map(Value::from).collect::<Vec<_>>()))
}

fn new(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let parent = vm.to_class(call.this)?;
    if parent != Class::from(&STRUCT) {
        return layout(vm, call.this).and_then(|_| module::new(vm, call));
    }
    let layout = read_layout(vm, call)?;
    let class = vm.new_class(Some(parent))?;
    let define = |owner, name: &str, method| {
        vm.add_method(owner, name.into(), Body::Builtin(method), Visibility::Public)
    };
    for name in &layout.names {
        define(Owner::Class(class), word(*name), &READER)?;
        define(Owner::Class(class), &format!("{name}="), &WRITER)?;
    }
    for (name, method) in &OF_CLASS {
        define(Owner::Singleton(class.0), name, method)?;
    }
    vm.set_constant(class, LAYOUT.into(), vm.wrap(&OBJECT, layout));
    if let Some(block) = call.block {
        vm.class_eval(class, block)?;
    }
    Ok(class.into())
}

fn read_layout(vm: &Vm<'_>, call: &Call<'_>) -> Result<Layout> {
    let refusal = || vm.unsupported("this form of `Struct.new`");
    let (arguments, [keyword_init]) = vm.keywords(call, ["keyword_init"])?;
    let keyword_init = keyword_init.into();
    if vm.type_of(call.get(0))? != Type::Symbol {
        return Err(refusal());
    }
    let mut names = Vec::new();
    for argument in arguments {
        vm.spend(20 + names.len())?;
        let name = vm.name(*argument)?;
        let is_word = word(name).chars().all(|it| it.is_ascii_alphanumeric() || it == '_');
        if !is_word || !word(name).starts_with(|it: char| !it.is_ascii_digit()) {
            return Err(refusal());
        }
        if names.contains(&name) {
            return Err(vm.error(&ARGUMENT_ERROR, format!("duplicate member: {name}")));
        }
        names.push(name);
    }
    let takes_keywords =
        if vm.is_nil(keyword_init)? { None } else { Some(vm.is_true(keyword_init)?) };
    Ok(Layout { names, takes_keywords })
}

fn initialize(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let layout = layout(vm, call.this)?;
    let count = call.arguments.len();
    let has_only_keywords = call.has_keywords && count == 1;
    let mut fields = vec![Value::NIL; layout.names.len()];
    if count > 0
        && layout
            .takes_keywords
            .unwrap_or(has_only_keywords && vm.options.version >= Version::Ruby32)
    {
        if count > 1 || vm.type_of(call.get(0))? != Type::Hash {
            vm.check_arity(count, &(0..=0))?;
        }
        for (key, value) in vm.table(call.get(0))?.pairs() {
            let Some(at) = find(vm, call.this, key)? else {
                return Err(vm.error_in_own_words(
                    &ARGUMENT_ERROR,
                    format!("unknown keywords: {}", &*vm.str(vm.to_s(key)?)?),
                ));
            };
            fields[at] = value;
        }
    } else if count > fields.len() {
        return Err(vm.error(&ARGUMENT_ERROR, "struct size differs"));
    } else {
        fields[..count].copy_from_slice(call.arguments);
    }
    vm.set_native(call.this, Fields(fields)).map(|()| Value::NIL)
}

fn is_name(vm: &Vm<'_>, key: Value) -> Result<bool> {
    Ok(matches!(vm.type_of(key)?, Type::Symbol | Type::String))
}

/// Returns the position of the field with a name or an index.
fn find(vm: &Vm<'_>, this: Value, key: Value) -> Result<Option<usize>> {
    let names = &layout(vm, this)?.names;
    if is_name(vm, key)? {
        let name = vm.name(key)?;
        return Ok(names.iter().position(|it| *it == name));
    }
    Ok(array::position(vm.integer(key)?, names.len()).filter(|at| *at < names.len()))
}

fn field(vm: &Vm<'_>, this: Value, key: Value) -> Result<usize> {
    if let Some(at) = find(vm, this, key)? {
        return Ok(at);
    }
    if is_name(vm, key)? {
        return Err(vm.error(&NAME_ERROR, format!("no member '{}' in struct", vm.name(key)?)));
    }
    let index = vm.integer(key)?;
    let side = if index < 0 { "small" } else { "large" };
    let count = layout(vm, this)?.names.len();
    Err(vm.error(&INDEX_ERROR, format!("offset {index} too {side} for struct(size:{count})")))
}

fn get(vm: &Vm<'_>, this: Value, key: Value) -> Result {
    Ok(values(vm, this)?[field(vm, this, key)?])
}

fn set(vm: &Vm<'_>, this: Value, key: Value, value: Value) -> Result {
    let mut fields = values(vm, this)?;
    fields[field(vm, this, key)?] = value;
    vm.set_native(this, Fields(fields)).map(|()| value)
}

fn values_at(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    // Unlike an array, a struct raises for a single index that is outside.
    for &index in call.arguments {
        if vm.type_of(index)? != Type::Object {
            field(vm, call.this, vm.integer(index)?.into())?;
        }
    }
    array::values_at(vm, &Call { this: vm.array(values(vm, call.this)?), ..*call })
}

fn each(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    for &name in &layout(vm, call.this)?.names {
        let value = get(vm, call.this, name.into())?;
        vm.call_block(
            block,
            &[if call.word() == "each" { value } else { vm.array([name.into(), value]) }],
        )?;
    }
    Ok(call.this)
}

fn inspect(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let name = vm.given_name(vm.class_of(call.this)?);
    // The name of a class within an anonymous one has spaces here, and an address in Ruby.
    if vm.is_visited(crate::runtime::Visit::Inspect, call.this)
        || name.as_ref().is_some_and(|it| it.contains(' '))
    {
        return Err(vm.unsupported("`inspect` for this struct"));
    }
    let open = name.map_or_else(|| "#<struct ".to_owned(), |name| format!("#<struct {name} "));
    inspect_list(
        vm,
        call.this,
        [&open, ">"],
        pairs(vm, call.this)?.into_iter(),
        |out, (name, value)| {
            put(vm, out, &format!("{name}="))?;
            put_inspected(vm, out, value)
        },
    )
}

fn inspect_class(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let out = vm.copy_string(vm.to_s(call.this)?)?;
    if layout(vm, call.this)?.takes_keywords == Some(true) {
        put(vm, out, "(keyword_init: true)")?;
    }
    Ok(out)
}

//! `require` and `eval`.

use std::rc::Rc;
use std::sync::Arc;

use crate::call::word;
use crate::eval::Context;
use crate::syntax::{Form, Kind, ParseError};
use crate::{
    Builtin, Call, MANY, Method, Native, OBJECT, Program, Result, Value, Vm, library, method,
};

/// Parts of Ruby that Strata lacks. Loading one does nothing, and only its use is an obstacle.
const UNUSED_LIBRARIES: &str = "English benchmark bigdecimal csv date etc fileutils find forwardable logger \
    net/http net/https open-uri open3 ostruct pp rbconfig resolv securerandom singleton strscan tempfile thread \
    time timeout tmpdir";

pub(super) const FUNCTIONS: &[Method] = &[
    method("require", 1..=1, |vm, call| require(vm, word(vm.name(call.get(0))?))),
    method("require_relative", 1..=1, |vm, call| {
        let name = word(vm.name(call.get(0))?);
        if name.starts_with('/') {
            require(vm, name)
        } else {
            require(vm, &format!("{}/{name}", directory(vm)?))
        }
    }),
    method("__dir__", 0..=0, |vm, _| Ok(vm.string(directory(vm)?))),
    method("binding", 0..=0, |vm, _| Ok(vm.wrap(&BINDING, Binding(vm.caller()?)))),
    method("eval", 1..=4, eval),
];

/// Strata knows only the directories that code has added, so this is not an array.
pub(crate) static LOAD_PATH: Builtin = Builtin::class("$LOAD_PATH", &super::object::BASIC_OBJECT)
    .methods(&[&[
        method("<< push append unshift prepend concat uniq!", 0..=MANY, |vm, call| {
            vm.send(added_directories(vm), call.word(), call.arguments).map(|_| call.this)
        }),
        method("include?", 1..=1, |vm, call| {
            vm.send(added_directories(vm), "include?", call.arguments)
        }),
    ]]);

static BINDING: Builtin = Builtin::class("Binding", &OBJECT);

pub(crate) struct Binding(pub(crate) Rc<Context>);

impl Native for Binding {}

fn added_directories(vm: &Vm<'_>) -> Value {
    vm.kept("load path", || vm.array([]))
}

fn directory(vm: &Vm<'_>) -> Result<String> {
    let path = vm.host().file_name(vm, &vm.caller()?.program)?;
    match vm.str(path)?.rsplit_once('/') {
        Some((directory, _)) => Ok(directory.to_owned()),
        None => Err(vm.unsupported("a relative path in code without a file")),
    }
}

fn require(vm: &Vm<'_>, name: &str) -> Result {
    let name = name.trim_suffix(".rb");
    if library::FEATURES.split(' ').chain(UNUSED_LIBRARIES.split(' ')).any(|it| it == name) {
        return Ok(false.into());
    }
    let mut load_path = Vec::new();
    for directory in vm.items(added_directories(vm))?.iter() {
        load_path.push(vm.name(*directory)?.to_string());
    }
    let Some(program) = vm.host().require(vm, name, &load_path)? else { return Ok(false.into()) };

    // A file counts as loaded while it runs, and no longer if it fails.
    let loaded = vm.kept("loaded files", || vm.hash_of(crate::Table::default()));
    let key = vm.new_key(Value::symbol(&program.path))?;
    if vm.table(loaded)?.entries.contains_key(&key.0) {
        return Ok(false.into());
    }
    vm.change_hash(loaded, |table| table.insert(key.clone(), Value::NIL))?;
    let result = vm.run(&program, vm.object(&OBJECT), &[]);
    if result.is_err() {
        vm.change_hash(loaded, |table| table.entries.swap_remove(&key.0))?;
    }
    result.map(|_| true.into())
}

fn eval(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    if call.arguments.len() > 2 || call.this.id() != vm.caller()?.this.id() {
        return Err(vm.unsupported("this form of `eval`"));
    }
    let context = if vm.is_nil(call.get(1))? {
        vm.caller()?
    } else {
        Rc::clone(&vm.native::<Binding>(call.get(1))?.0)
    };
    run_text(vm, call.get(0), Form::Ruby, &context)
}

/// Runs computed code with the `self` of its caller. It cannot share local variables with the caller, nor jump into it.
pub(crate) fn run_text(vm: &Vm<'_>, source: Value, form: Form, context: &Context) -> Result {
    let text = vm.str(source)?;
    if vm.read_so_far().is_secret() {
        return Err(vm.unsupported("a secret as code"));
    }
    vm.spend(100 + text.len() + context.program.text.len() / 8)?;
    let program = match Program::parse("(eval)".into(), (&text).into(), form, vm.place()) {
        Ok(program) => program.computed(),
        Err(ParseError::TooDeep(_)) => return Err(vm.limit("MAX_SYNTAX_DEPTH")),
        // It may be valid with the caller's variables.
        Err(_) => return Err(vm.unsupported("computed code that does not parse alone")),
    };
    let outer = &*context.program.code;
    let codes = outer.body.descendants().filter_map(|it| it.code()).chain([outer]);
    let locals: hashbrown::HashSet<_> = codes.flat_map(|it| it.locals.iter().copied()).collect();
    let is_entangled = program.code.body.descendants().any(|node| match &node.kind {
        Kind::Local(local) => locals.contains(&local.name),
        Kind::Call(call) if matches!(word(call.name), "eval" | "binding") => true,
        Kind::Call(call) => call.receiver.is_none() && locals.contains(&call.name),
        Kind::Jump(jump, _) => *jump == crate::syntax::Jump::Return,
        _ => false,
    });
    if is_entangled {
        return Err(vm.unsupported("computed code that uses local variables of its caller"));
    }
    // A later text with the same binding would see them.
    if form == Form::Ruby {
        vm.note_perhaps_defined(&program.code.locals);
    }
    let mut inner = context.clone();
    inner.program = Arc::new(program);
    vm.run_in(inner)
}

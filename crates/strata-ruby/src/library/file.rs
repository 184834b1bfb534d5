//! `File`: its paths, and reading through the host.

use strata_value::Key;

use super::options::{options, parsed_str, unknown_option};
use super::paths::{basename, clean, dirname, extname};
use super::stream;
use crate::call::word;
use crate::core::kernel::IO;
use crate::core::object::before_3_2;
use crate::errors::{ARGUMENT_ERROR, STANDARD_ERROR};
use crate::{Builtin, Call, MANY, Method, Result, Stop, Str, Type, Value, Vm, method};

pub(super) static ALL: &[&Builtin] =
    &[&FILE, &IO, &ERRNO, &SYSTEM_CALL_ERROR, &ENOENT, &EACCES, &EEXIST, &EISDIR, &ENOTDIR, &EPERM];

pub(super) static FILE: Builtin = Builtin::class("File", &IO)
    .class_methods(&[PATHS, ACCESS])
    .methods(&[stream::READING, &[method("puts print write <<", 0..=MANY, outside)]])
    .constants(&[
        ("SEPARATOR", |ruby| Ok(ruby.freeze(ruby.string("/")))),
        ("Separator", |ruby| Ok(ruby.freeze(ruby.string("/")))),
        ("PATH_SEPARATOR", |ruby| Ok(ruby.freeze(ruby.string(":")))),
        ("ALT_SEPARATOR", |_| Ok(Value::NIL)),
    ]);

// Code can rescue these, but not make them: their messages come from the system.
static ERRNO: Builtin = Builtin::module("Errno");
static SYSTEM_CALL_ERROR: Builtin = Builtin::class("SystemCallError", &STANDARD_ERROR)
    .class_methods(&[&[method("===", 1..=1, |vm, call| {
        Ok(vm.is_a(call.get(0), vm.to_class(call.this)?)?.into())
    })]]);
static ENOENT: Builtin = Builtin::class("Errno::ENOENT", &SYSTEM_CALL_ERROR);
static EACCES: Builtin = Builtin::class("Errno::EACCES", &SYSTEM_CALL_ERROR);
static EEXIST: Builtin = Builtin::class("Errno::EEXIST", &SYSTEM_CALL_ERROR);
static EISDIR: Builtin = Builtin::class("Errno::EISDIR", &SYSTEM_CALL_ERROR);
static ENOTDIR: Builtin = Builtin::class("Errno::ENOTDIR", &SYSTEM_CALL_ERROR);
static EPERM: Builtin = Builtin::class("Errno::EPERM", &SYSTEM_CALL_ERROR);

const PATHS: &[Method] = &[
    method("join", 0..=MANY, |vm, call| Ok(vm.string(join(vm, call.arguments)?))),
    method("basename", 1..=2, |vm, call| {
        let suffix = call.optional(1).map(|it| vm.str(it)).transpose()?;
        Ok(vm.string(basename(&path(vm, call.get(0))?, suffix.as_deref().unwrap_or_default())))
    }),
    method("dirname", 1..=2, ancestor),
    method("extname", 1..=1, |vm, call| Ok(vm.string(extname(&path(vm, call.get(0))?)))),
    method("split", 1..=1, |vm, call| {
        let path = path(vm, call.get(0))?;
        Ok(vm.array([vm.string(dirname(&path)), vm.string(basename(&path, ""))]))
    }),
    method("path", 1..=1, |vm, call| Ok(vm.string(path(vm, call.get(0))?))),
    method("absolute_path?", 1..=1, |vm, call| Ok(path(vm, call.get(0))?.starts_with('/').into())),
    method("expand_path absolute_path", 1..=2, expand),
];

const ACCESS: &[Method] = &[
    method("exist? file? readable?", 1..=1, |vm, call| Ok(find(vm, call.get(0))?.is_some().into())),
    method("exists?", 1..=1, |vm, call| {
        before_3_2(vm, "`File.exists?`", find(vm, call.get(0))?.is_some().into())
    }),
    method("open new", 1..=4, open),
    method(
        "atime birthtime blockdev? chardev? chmod chown ctime delete directory? empty? executable? ftype identical? \
         link lstat mkfifo mtime owned? pipe? readlink realdirpath realpath rename size size? socket? stat symlink \
         symlink? truncate umask unlink utime world_readable? world_writable? writable? zero?",
        0..=MANY,
        outside,
    ),
];

pub(crate) const OF_IO: &[Method] = &[
    method("read", 1..=4, read),
    method("binread", 1..=3, |vm, call| vm.send(read(vm, call)?, "b", &[])),
    method("readlines foreach", 1..=4, |vm, call| {
        let this = stream::open(vm, &FILE, content(vm, call.get(0))?);
        let is_loop = call.word() == "foreach";
        let name = Key::new(if is_loop { "each_line" } else { "readlines" });
        let result = vm.call(&Call { this, name, arguments: &call.arguments[1..], ..*call })?;
        Ok(if is_loop && call.block.is_some() { Value::NIL } else { result })
    }),
    method(
        "binwrite copy_stream for_fd new open pipe popen select sysopen write",
        0..=MANY,
        outside,
    ),
];

pub(super) fn outside(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    Err(vm.outside(vm.method_name(call.this, call.name)?))
}

/// Reads a string or a `Pathname`.
pub(super) fn path(vm: &Vm<'_>, value: Value) -> Result<Str> {
    let converts = vm.type_of(value)? == Type::Object && vm.responds_to(value, "to_path")?;
    let string = if converts { vm.send(value, "to_path", &[])? } else { value };
    let path = match parsed_str(vm, string) {
        Err(stop @ Stop::Opaque(_)) if vm.type_of(string)? == Type::String => {
            let known = vm.host().path_behind(vm, string)?;
            vm.str(known.ok_or(stop)?)?
        }
        path => path?,
    };
    if path.contains('\0') {
        return Err(vm.error_in_own_words(&ARGUMENT_ERROR, "a path must not contain a null byte"));
    }
    Ok(path)
}

fn join(vm: &Vm<'_>, parts: &[Value]) -> Result<String> {
    let mut joined = String::new();
    for (at, part) in parts.iter().enumerate() {
        let part = match vm.type_of(*part)? {
            Type::Array => vm.nested(|| join(vm, &vm.items(*part)?))?,
            _ => (*path(vm, *part)?).to_owned(),
        };
        if part.starts_with('/') {
            joined.truncate(joined.trim_end_matches('/').len());
        } else if at > 0 && !joined.ends_with('/') {
            joined.push('/');
        }
        joined.push_str(&part);
        vm.spend(1 + part.len() / 32)?;
        vm.check_bytes(joined.len())?;
    }
    Ok(joined)
}

fn ancestor(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let levels = call.optional(1).map_or(Ok(1), |it| vm.integer(it))?;
    if !(1..=1000).contains(&levels) {
        return Err(vm.unsupported("`File.dirname` with this level"));
    }
    let path = path(vm, call.get(0))?;
    vm.spend(levels.unsigned_abs() as usize)?;
    Ok(vm.string((0..levels).fold(&*path, |path, _| dirname(path))))
}

fn expand(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let mut whole = (*path(vm, call.get(0))?).to_owned();
    if !whole.starts_with(['/', '~']) && !vm.is_nil(call.get(1))? {
        let base = path(vm, call.get(1))?;
        if base.starts_with('/') {
            whole = format!("{}/{whole}", base.trim_suffix('/'));
        }
    }
    if whole.starts_with("//") {
        return Err(vm.unsupported("a path that starts with `//`"));
    }
    if !whole.starts_with('/') {
        return Err(vm.outside("a path in the working directory or a home"));
    }
    Ok(vm.string(clean(&whole)))
}

fn find(vm: &Vm<'_>, given: Value) -> Result<Option<Value>> {
    let name = word(vm.name(vm.traced(|| Ok(vm.string(path(vm, given)?)))?)?);
    if !name.starts_with('/') {
        return Err(vm.outside("a file in the working directory"));
    }
    vm.spend(100)?;
    vm.host().read(vm, name)
}

/// Reads a file, or raises.
pub(super) fn content(vm: &Vm<'_>, given: Value) -> Result {
    match find(vm, given)? {
        Some(content) => vm.copy_string(content),
        // Ruby's message has the path on the server.
        None => {
            Err(vm.error_in_own_words(&ENOENT, format!("no such file: {}", &*path(vm, given)?)))
        }
    }
}

fn read(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let (&[path], keywords) = call.split_keywords() else {
        return Err(vm.unsupported("reading a part of a file"));
    };
    content_in_mode(vm, path, None, keywords)
}

fn content_in_mode(
    vm: &Vm<'_>,
    path: Value,
    mut mode: Option<Value>,
    keywords: Option<Value>,
) -> Result {
    let mut is_utf8 = false;
    for (name, value) in options(vm, keywords.into())? {
        match name {
            "mode" => mode = Some(value),
            "encoding" if vm.str(vm.to_s(value)?)?.eq_ignore_ascii_case("utf-8") => is_utf8 = true,
            _ => return Err(unknown_option(vm)),
        }
    }
    match &*vm.str(vm.to_s(mode.unwrap_or_else(|| vm.string("r")))?)? {
        "rb" if !is_utf8 => vm.send(content(vm, path)?, "b", &[]),
        "r" | "rb" | "r:utf-8" | "r:UTF-8" => content(vm, path),
        _ => Err(vm.outside("opening a file in this mode")),
    }
}

fn open(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let (arguments, keywords) = call.split_keywords();
    let content = content_in_mode(vm, call.get(0), arguments.get(1).copied(), keywords)?;
    stream::lend(vm, stream::open(vm, &FILE, content), call)
}

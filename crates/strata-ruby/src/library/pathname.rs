//! `Pathname`

use super::file::{FILE, outside, path};
use super::paths::{clean, names};
use crate::core::enumerator;
use crate::errors::ARGUMENT_ERROR;
use crate::{Builtin, Call, MANY, Method, Native, OBJECT, Result, Ruby, Text, Value, Vm, method};

pub(super) static PATHNAME: Builtin = Builtin::class("Pathname", &OBJECT)
    .class_methods(&[&[method("new", 1..=1, new), method("glob getwd pwd", 0..=MANY, outside)]])
    .methods(&[METHODS]);

const METHODS: &[Method] = &[
    method("to_s to_path", 0..=0, |vm, call| {
        Ok(vm.string(vm.native::<Pathname>(call.this)?.0.clone()))
    }),
    method("inspect", 0..=0, |vm, call| {
        Ok(vm.string(format!("#<Pathname:{}>", &*path(vm, call.this)?)))
    }),
    method("freeze", 0..=0, |vm, call| Ok(vm.freeze(call.this))),
    method("== === eql?", 1..=1, |vm, call| Ok((order(vm, call)? == Some(0)).into())),
    method("<=>", 1..=1, |vm, call| Ok(order(vm, call)?.into())),
    method("absolute?", 0..=0, |vm, call| Ok(path(vm, call.this)?.starts_with('/').into())),
    method("relative?", 0..=0, |vm, call| Ok((!path(vm, call.this)?.starts_with('/')).into())),
    method("root?", 0..=0, |vm, call| {
        let path = path(vm, call.this)?;
        Ok((!path.is_empty() && names(&path).next().is_none()).into())
    }),
    method("basename expand_path", 0..=1, |vm, call| Ok(wrap(vm, vm.text(of_file(vm, call)?)?))),
    method("dirname", 0..=0, |vm, call| Ok(wrap(vm, vm.text(of_file(vm, call)?)?))),
    method("split", 0..=0, |vm, call| {
        Ok(vm.array([vm.send(call.this, "dirname", &[])?, vm.send(call.this, "basename", &[])?]))
    }),
    method("extname exist? file? readable? read binread readlines open", 0..=MANY, of_file),
    method(
        "children directory? entries glob mkdir mkpath mtime realpath size symlink? write",
        0..=MANY,
        outside,
    ),
    method("cleanpath", 0..=1, |vm, call| {
        if vm.is_true(call.get(0))? {
            return Err(vm.unsupported("`cleanpath` that considers links"));
        }
        Ok(wrap(vm, clean(&path(vm, call.this)?)))
    }),
    method("+ /", 1..=1, |vm, call| sum(vm, call.this, call.get(0))),
    method("parent", 0..=0, |vm, call| sum(vm, call.this, vm.string(".."))),
    method("join", 0..=MANY, |vm, call| {
        let Some((last, others)) = call.arguments.split_last() else { return Ok(call.this) };
        others.iter().rev().chain([&call.this]).try_fold(*last, |right, left| sum(vm, *left, right))
    }),
    method("relative_path_from", 1..=1, relative_path),
    method("each_filename ascend descend", 0..=0, each),
];

struct Pathname(Text);

impl Native for Pathname {
    fn parts(&self, ruby: &Ruby) -> Result<Option<Vec<Value>>> {
        Ok(Some(vec![ruby.string(self.0.clone())]))
    }
}

fn wrap(ruby: &Ruby, path: impl Into<Text>) -> Value {
    ruby.wrap(&PATHNAME, Pathname(path.into()))
}

pub(super) fn new(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    if call.word() == "Pathname" && vm.is_a(call.get(0), &PATHNAME)? {
        return Ok(call.get(0));
    }
    Ok(wrap(vm, path(vm, call.get(0))?))
}

/// Calls the method of `File` that has the same name.
fn of_file(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    vm.call(&Call {
        this: (&FILE).into(),
        arguments: &[&[call.this], call.arguments].concat(),
        ..*call
    })
}

fn order(vm: &Vm<'_>, call: &Call<'_>) -> Result<Option<i64>> {
    if !vm.is_a(call.get(0), &PATHNAME)? {
        return Ok(None);
    }
    Ok(Some(path(vm, call.this)?.split('/').cmp(path(vm, call.get(0))?.split('/')) as i64))
}

/// Resolves `.` and `..` only where the two paths meet: `a/b` and `../c/../d` give `a/c/../d`.
fn sum(vm: &Vm<'_>, left: Value, right: Value) -> Result {
    let right = path(vm, right)?;
    if right.starts_with('/') {
        return Ok(wrap(vm, right));
    }
    let left = path(vm, left)?;
    if left.contains("//") {
        return Err(vm.unsupported("joining a path with `//`"));
    }
    let root = if left.starts_with('/') { "/" } else { "" };
    let mut kept: Vec<_> = names(&left).collect();
    let mut rest = &*right;
    loop {
        while kept.last() == Some(&".") {
            kept.pop();
        }
        let (name, after) = rest.split_once('/').unwrap_or((rest, ""));
        if name == ".." && kept.last().map_or(!root.is_empty(), |it| *it != "..") {
            // At the root, Ruby no longer drops a `.`.
            if kept.pop().is_none() && names(after).next() == Some(".") {
                rest = after.trim_start_matches('/');
                break;
            }
        } else if name != "." {
            break;
        }
        rest = after.trim_start_matches('/');
    }
    if !rest.is_empty() {
        kept.push(rest);
    }
    let joined = format!("{root}{}", kept.join("/"));
    Ok(wrap(vm, if joined.is_empty() { "." } else { &joined }))
}

fn relative_path(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let target = clean(&path(vm, call.this)?);
    let base = clean(&path(vm, call.get(0))?);
    let common = names(&target).zip(names(&base)).take_while(|(one, other)| one == other).count();
    let up: Vec<_> = names(&base).skip(common).filter(|it| *it != ".").collect();
    if target.starts_with('/') != base.starts_with('/') || up.contains(&"..") {
        return Err(vm.error_in_own_words(
            &ARGUMENT_ERROR,
            "no relative path leads from one path to the other",
        ));
    }
    let down: Vec<_> = names(&target).skip(common).collect();
    Ok(wrap(vm, clean(&("../".repeat(up.len()) + &down.join("/")))))
}

fn each(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Some(block) = call.block else { return enumerator::of(vm, call) };
    let path = path(vm, call.this)?;
    if call.word() == "each_filename" {
        for name in names(&path) {
            vm.call_block(block, &[vm.string(name)])?;
        }
        return Ok(Value::NIL);
    }
    if path.contains("//") {
        return Err(vm.unsupported("walking a path with `//`"));
    }
    let slashes = path.trim_end_matches('/').match_indices('/');
    let mut ends: Vec<_> = slashes.map(|it| it.0.max(1)).chain([path.len()]).collect();
    if call.word() == "ascend" {
        ends.reverse();
    }
    for end in ends {
        vm.spend(end / 32)?;
        vm.call_block(block, &[wrap(vm, &path[..end])])?;
    }
    Ok(Value::NIL)
}

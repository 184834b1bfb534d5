//! The methods of a URI.

use super::components::{Uri, read};
use super::syntax::{in_brackets, resolve};
use super::{BAD_URI, GENERIC, HTTP, converted};
use crate::{Call, Method, Result, Value, Vm, method};

pub(super) const METHODS: &[Method] = &[
    method("scheme", 0..=0, |vm, call| Ok(this(vm, call)?.scheme.into())),
    method("user", 0..=0, |vm, call| Ok(this(vm, call)?.user.into())),
    method("password", 0..=0, |vm, call| Ok(this(vm, call)?.password.into())),
    method("userinfo", 0..=0, |vm, call| Ok(userinfo(vm, &this(vm, call)?)?.into())),
    method("host", 0..=0, |vm, call| Ok(this(vm, call)?.host.into())),
    method("hostname", 0..=0, |vm, call| {
        let host = this(vm, call)?.host;
        Ok(read(vm, host)?.as_deref().and_then(in_brackets).map(|it| vm.string(it)).or(host).into())
    }),
    method("port", 0..=0, |vm, call| Ok(this(vm, call)?.port.into())),
    method("default_port", 0..=0, |vm, call| Ok(this(vm, call)?.default_port().into())),
    method("path", 0..=0, |vm, call| Ok(this(vm, call)?.path.into())),
    method("opaque", 0..=0, |vm, call| Ok(this(vm, call)?.opaque.into())),
    method("query", 0..=0, |vm, call| Ok(this(vm, call)?.query.into())),
    method("fragment", 0..=0, |vm, call| Ok(this(vm, call)?.fragment.into())),
    method(
        "scheme= user= password= userinfo= host= hostname= port= path= query= fragment=",
        1..=1,
        |vm, call| {
            let mut uri = this(vm, call)?;
            uri.set(vm, call.word().trim_end_matches('='), call.get(0))?;
            vm.set_native(call.this, uri).map(|()| call.get(0))
        },
    ),
    method("absolute? absolute", 0..=0, |vm, call| Ok(this(vm, call)?.scheme.is_some().into())),
    method("relative?", 0..=0, |vm, call| Ok(this(vm, call)?.scheme.is_none().into())),
    method("hierarchical?", 0..=0, |vm, call| Ok(this(vm, call)?.path.is_some().into())),
    method("to_s", 0..=0, to_s),
    method("inspect", 0..=0, |vm, call| {
        Ok(vm.string(format!("#<{} {}>", this(vm, call)?.class.name, &*vm.str(to_s(vm, call)?)?)))
    }),
    method("merge +", 1..=1, |vm, call| merge(vm, call.this, call.get(0))),
    method("normalize", 0..=0, |vm, call| Ok(normalized(vm, this(vm, call)?)?.wrap(vm))),
    method("==", 1..=1, equals),
];

pub(super) const OF_HTTP: &[Method] = &[
    method("request_uri", 0..=0, |vm, call| {
        let uri = this(vm, call)?;
        let Some(path) = read(vm, uri.path)? else { return Ok(Value::NIL) };
        joined(
            vm,
            &[(if path.starts_with('/') { "" } else { "/" }, uri.path, ""), ("?", uri.query, "")],
        )
    }),
    method("authority origin", 0..=0, |vm, call| {
        let uri = this(vm, call)?;
        if uri.scheme.and(uri.host).and(uri.port).is_none() {
            return Err(vm.unsupported("the origin of an incomplete URI"));
        }
        let scheme = if call.word() == "origin" { uri.scheme } else { None };
        joined(vm, &[("", scheme, "://"), ("", uri.host, ""), (":", written_port(vm, &uri)?, "")])
    }),
];

pub(super) const OF_FTP: &[Method] =
    &[method("path", 0..=0, path_without_slash), method("to_s", 0..=0, to_s)];

fn this(vm: &Vm<'_>, call: &Call<'_>) -> Result<Uri> {
    Ok(*vm.native::<Uri>(call.this)?)
}

fn path_without_slash(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    vm.send(this(vm, call)?.path.into(), "delete_prefix", &[vm.string("/")])
}

/// Writes each component that is set, between its two separators.
fn joined(vm: &Vm<'_>, parts: &[(&str, Option<Value>, &str)]) -> Result {
    let out = vm.string("");
    for (before, component, after) in parts {
        let Some(component) = component else { continue };
        for piece in [vm.string(*before), vm.to_s(*component)?, vm.string(*after)] {
            vm.append(out, piece)?;
        }
    }
    Ok(out)
}

fn userinfo(vm: &Vm<'_>, uri: &Uri) -> Result<Option<Value>> {
    if uri.user.is_none() {
        return Ok(None);
    }
    joined(vm, &[("", uri.user, ""), (":", uri.password, "")]).map(Some)
}

fn written_port(vm: &Vm<'_>, uri: &Uri) -> Result<Option<Value>> {
    Ok(if vm.equal(uri.port.into(), uri.default_port().into())? { None } else { uri.port })
}

fn to_s(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let uri = this(vm, call)?;
    if uri.opaque.is_some() {
        return joined(vm, &[("", uri.scheme, ":"), ("", uri.opaque, ""), ("#", uri.fragment, "")]);
    }
    if uri.path.is_none() {
        return Err(vm.no_conversion(Value::NIL, "String", "to_str"));
    }
    let has_slashes =
        uri.host.is_some() || matches!(read(vm, uri.scheme)?.as_deref(), Some("file" | "postgres"));
    let parts = [
        ("", uri.scheme, ":"),
        ("", has_slashes.then(|| vm.string("//")), ""),
        ("", userinfo(vm, &uri)?, "@"),
        ("", uri.host, ""),
        (":", written_port(vm, &uri)?, ""),
        ("", uri.path, ""),
        ("?", uri.query, ""),
        ("#", uri.fragment, ""),
    ];
    joined(vm, &parts)
}

fn normalized(vm: &Vm<'_>, mut uri: Uri) -> Result<Uri> {
    if !uri.is_ordinary() {
        return Err(vm.unsupported("normalizing this kind of URI"));
    }
    if read(vm, uri.path)?.as_deref() == Some("") {
        uri.path = Some(vm.string("/"));
    }
    uri.host = uri.host.map(|it| vm.send(it, "downcase", &[])).transpose()?;
    Ok(uri)
}

fn equals(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let one = this(vm, call)?;
    let Some(other) = vm.as_native::<Uri>(call.get(0))?.filter(|it| it.class == one.class) else {
        return Ok(false.into());
    };
    if *one.class != GENERIC && !vm.is_a(call.this, &HTTP)? {
        return Err(vm.unsupported("comparing this kind of URI"));
    }
    Ok(vm
        .equal(
            vm.array(normalized(vm, one)?.components()),
            vm.array(normalized(vm, *other)?.components()),
        )?
        .into())
}

pub(super) fn merge(vm: &Vm<'_>, base: Value, reference: Value) -> Result {
    let reference = converted(vm, reference)?;
    let relative = vm.native::<Uri>(reference)?;
    if relative.scheme.is_some() {
        return Ok(reference);
    }
    let mut uri = *vm.native::<Uri>(base)?;
    if uri.scheme.is_none() {
        return Err(vm.error(&BAD_URI, "both URI are relative"));
    }
    let refusal = || vm.unsupported("joining these kinds of URI");
    let base = read(vm, uri.path)?.ok_or_else(refusal)?;
    let path = read(vm, relative.path)?.ok_or_else(refusal)?;
    // Releases differ in how much of the old authority they keep.
    let has_authority = relative.user.or(relative.host).or(relative.port).is_some();
    if has_authority || !uri.is_ordinary() || base.contains("..") {
        return Err(refusal());
    }
    if path.is_empty() && relative.query.is_none() {
        uri.fragment = relative.fragment.or(uri.fragment);
    } else {
        uri.path = Some(vm.derived(vm.string(resolve(&base, &path))));
        uri.query = relative.query;
        uri.fragment = relative.fragment;
    }
    Ok(uri.wrap(vm))
}

//! `URI` and its classes.

mod components;
mod forms;
mod generic;
mod syntax;

use components::Uri;

use super::options::{options, unknown_option};
use crate::errors::{ARGUMENT_ERROR, STANDARD_ERROR, error};
use crate::{Builtin, Call, MANY, Method, OBJECT, Result, Value, View, Vm, method};

pub(super) static ALL: &[&Builtin] = &[
    &URI,
    &PARSER,
    &GENERIC,
    &HTTP,
    &HTTPS,
    &FILE,
    &FTP,
    &LDAP,
    &LDAPS,
    &WS,
    &ERROR,
    &INVALID_URI,
    &INVALID_COMPONENT,
    &BAD_URI,
];

static URI: Builtin = Builtin::module("URI")
    .class_methods(&[
        forms::OF_URI,
        &[
            method("parse", 1..=1, |vm, call| Ok(Uri::parse(vm, call.get(0))?.wrap(vm))),
            method("join", 0..=MANY, join),
        ],
    ])
    .constants(&[
        ("DEFAULT_PARSER", |ruby| Ok(ruby.object(&PARSER))),
        ("Parser", |_| Ok((&PARSER).into())),
    ]);

static PARSER: Builtin = Builtin::class("URI::RFC2396_Parser", &OBJECT)
    .methods(&[forms::OF_PARSER])
    .class_methods(&[&[method("new", 0..=1, |vm, call| {
        if call.arguments.is_empty() { Ok(vm.object(&PARSER)) } else { Err(unknown_option(vm)) }
    })]]);

static GENERIC: Builtin = Builtin::class("URI::Generic", &OBJECT)
    .includes(&[&URI])
    .methods(&[generic::METHODS])
    .class_methods(&[BUILD]);
static HTTP: Builtin =
    Builtin::class("URI::HTTP", &GENERIC).methods(&[generic::OF_HTTP]).class_methods(&[BUILD]);
static HTTPS: Builtin = Builtin::class("URI::HTTPS", &HTTP);
static FILE: Builtin = Builtin::class("URI::File", &GENERIC);
static FTP: Builtin = Builtin::class("URI::FTP", &GENERIC).methods(&[generic::OF_FTP]);
static LDAP: Builtin = Builtin::class("URI::LDAP", &GENERIC);
static LDAPS: Builtin = Builtin::class("URI::LDAPS", &LDAP);
static WS: Builtin = Builtin::class("URI::WS", &GENERIC);

static ERROR: Builtin = error("URI::Error", &STANDARD_ERROR);
static INVALID_URI: Builtin = error("URI::InvalidURIError", &ERROR);
static INVALID_COMPONENT: Builtin = error("URI::InvalidComponentError", &ERROR);
static BAD_URI: Builtin = error("URI::BadURIError", &ERROR);

/// The schemes that have a class, with their default ports.
static SCHEMES: &[(&str, &Builtin, Option<i64>)] = &[
    ("http", &HTTP, Some(80)),
    ("https", &HTTPS, Some(443)),
    ("file", &FILE, None),
    ("ftp", &FTP, Some(21)),
    ("ldap", &LDAP, Some(389)),
    ("ldaps", &LDAPS, Some(636)),
    ("ws", &WS, Some(80)),
];

const BUILD: &[Method] = &[method("build", 1..=1, build)];

/// Takes a URI or a string.
pub(super) fn converted(vm: &Vm<'_>, value: Value) -> Result {
    if vm.is_a(value, &GENERIC)? {
        return Ok(value);
    }
    if !vm.responds_to(value, "to_str")? {
        return Err(vm.error(&ARGUMENT_ERROR, "bad argument (expected URI object or URI string)"));
    }
    Ok(Uri::parse(vm, value)?.wrap(vm))
}

fn join(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    call.arguments
        .iter()
        .skip(1)
        .try_fold(converted(vm, call.get(0))?, |base, it| generic::merge(vm, base, *it))
}

fn build(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let mut uri = Uri::empty(&GENERIC, true);
    let mut names =
        &["scheme", "userinfo", "host", "port", "registry", "path", "opaque", "query", "fragment"]
            [..];
    if let Some((scheme, class, _)) =
        SCHEMES.iter().find(|it| call.this.as_class() == Some(it.1.into()))
    {
        uri.class = class;
        uri.scheme = Some(vm.string(*scheme));
        names = &["userinfo", "host", "port", "path", "query", "fragment"];
    }
    let given = match vm.view(call.get(0))? {
        View::Array(items) if items.len() == names.len() => {
            names.iter().copied().zip(items.iter().copied()).collect()
        }
        View::Hash(_) => options(vm, call.get(0))?,
        _ => {
            return Err(vm.error_in_own_words(
                &ARGUMENT_ERROR,
                "expected an array or a hash of the components",
            ));
        }
    };
    for name in names {
        if let Some((_, value)) = given.iter().find(|it| it.0 == *name) {
            // Only the generic class shares the strings of its caller.
            let value = if *uri.class == GENERIC { *value } else { vm.send(*value, "clone", &[])? };
            uri.set(vm, if *name == "host" { "hostname" } else { name }, value)?;
        }
    }
    Ok(uri.completed(vm).wrap(vm))
}

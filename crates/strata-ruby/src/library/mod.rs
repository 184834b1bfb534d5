//! The parts of Ruby's standard library that Strata has. They are always loaded.

mod base64;
mod data;
mod digest;
mod erb;
pub mod escapes;
pub(crate) mod file;
mod gem;
mod ipaddr;
mod json;
mod marshal;
mod openssl;
mod options;
mod pathname;
pub mod paths;
pub mod shellwords;
mod stream;
mod uri;
mod yaml;

use crate::{Builtin, Method, method};

/// Their names for `require`.
pub(crate) const FEATURES: &str = "base64 cgi cgi/escape cgi/util digest digest/md5 digest/sha1 digest/sha2 erb \
    ipaddr json openssl pathname psych rubygems rubygems/requirement rubygems/version set shellwords socket \
    stringio uri yaml zlib";

pub(crate) static ALL: &[&[&Builtin]] = &[
    &[&base64::BASE64, &erb::ERB, &erb::UTIL, &escapes::CGI, &marshal::MARSHAL],
    &[&pathname::PATHNAME, &shellwords::SHELLWORDS, &stream::STRING_IO],
    digest::ALL,
    file::ALL,
    gem::ALL,
    ipaddr::ALL,
    json::ALL,
    openssl::ALL,
    uri::ALL,
    yaml::ALL,
];

// What they add to the core classes.
pub(crate) use yaml::PSYCH;
pub(crate) const FUNCTIONS: &[Method] = &[
    method("JSON", 1..=2, json::parse_or_generate),
    method("Pathname", 1..=1, pathname::new),
    method("URI", 1..=1, |vm, call| uri::converted(vm, call.get(0))),
];
pub(crate) const OF_OBJECT: &[Method] = &[
    method("to_json", 0..=1, json::to_json),
    method("to_pson", 0..=2, json::to_pson),
    method("to_yaml", 0..=1, |vm, call| yaml::dump(vm, call.this, call.get(0))),
];
pub(crate) const OF_STRING: &[Method] = &[
    method("shellescape", 0..=0, |vm, call| shellwords::escape_value(vm, call.this)),
    method("shellsplit", 0..=0, |vm, call| shellwords::split_value(vm, call.this)),
];
pub(crate) const OF_ARRAY: &[Method] =
    &[method("shelljoin", 0..=0, |vm, call| shellwords::join(vm, call.this))];

//! Numbers that look random, but follow from a seed such as the host's name.

use md5::{Digest as _, Md5};
use sha1::Sha1;
use strata_value::Value;

use super::Effect::ReadsFacts;
use super::Flow::{Reads, Writes};
use super::collections::{dig, elements, like_subject, variable_along};
use super::{Builtin, Call, MANY, builtin};
use crate::eval::budget::check_count;
use crate::eval::stop::{Outcome, Stop};
use crate::opaque;
use crate::value::text::ruby;
use crate::value::{View, flattened, integer, is_undef, secrecy};

pub(super) const CORE: &[Builtin] =
    &[builtin("fqdn_rand", 1..=MANY, Reads, |call| with_fqdn(call, fqdn_rand))
        .with(ReadsFacts(FQDN))];

pub(super) const STDLIB: &[Builtin] = &[
    builtin("fqdn_rand_string", 1..=MANY, Writes, |call| with_fqdn(call, fqdn_rand_string))
        .with(ReadsFacts(FQDN)),
    builtin("fqdn_rotate", 1..=MANY, Reads, |call| with_fqdn(call, fqdn_rotate))
        .with(ReadsFacts(FQDN)),
    builtin("fqdn_uuid", 1..=1, Writes, fqdn_uuid).legacy(),
    builtin("seeded_rand", 2..=2, Reads, |call| Ok(integer(below(limit(call)?, call.string(1)?)))),
];

/// Older versions of Puppet read the legacy fact, and so does `fqdn_rotate` in stdlib 8.
const FQDN: &[&str] = &["networking.fqdn", "fqdn"];

/// Seeding the generator fills 624 words.
const STEPS_OF_A_SEED: usize = 100;

fn with_fqdn(
    call: &mut Call<'_, '_>,
    run: fn(&mut Call<'_, '_>, &str) -> Outcome<Value>,
) -> Outcome<Value> {
    call.spend(STEPS_OF_A_SEED)?;
    let path = ["networking", "fqdn"].map(Value::string);
    let facts = variable_along(call, "::facts", &path);
    let mut fqdn = dig(call, facts, &path)?;
    if is_undef(&fqdn) && call.name == "fqdn_rotate" {
        fqdn = variable_along(call, "::fqdn", &[]);
    }
    if opaque::is(&fqdn) {
        return Ok(opaque::derived(call.name, &[&fqdn, &Value::list(call.arguments.to_vec())]));
    }
    let result = run(call, &ruby(&fqdn))?.marked(secrecy(fqdn.marks()));
    let inputs = call.arguments.iter().chain([&fqdn]).map(Value::origin);
    Ok(call.evaluator.provenance.computed(result, call.span, inputs))
}

/// Reads the first argument, which may be a string of digits.
fn limit(call: &Call<'_, '_>) -> Outcome<usize> {
    ruby(call.get(0)).parse().ok().filter(|limit| *limit > 0).ok_or(Stop::Unsupported)
}

/// Ruby's `Random.new(seed).rand(limit)`, where the seed is the MD5 digest of a text, read as a number.
fn below(limit: usize, seed: &str) -> usize {
    strata_ruby::seeded_rand(u128::from_be_bytes(Md5::digest(seed).into()), limit)
}

fn joined(values: &[Value]) -> String {
    flattened(values).iter().map(ruby).collect::<Vec<_>>().join(":")
}

fn fqdn_rand(call: &mut Call<'_, '_>, fqdn: &str) -> Outcome<Value> {
    let limit = limit(call)?;
    let is_folded = !matches!(call.view(2), View::Undef | View::Bool(false));
    let fqdn = if is_folded { fqdn.to_lowercase() } else { fqdn.to_owned() };
    Ok(integer(below(limit, &format!("{fqdn}:{limit}:{}", joined(&[call.get(1).clone()])))))
}

fn fqdn_rand_string(call: &mut Call<'_, '_>, fqdn: &str) -> Outcome<Value> {
    let given = call.string_or(1, "")?;
    let mut alphabet: Vec<_> = given.chars().collect();
    if alphabet.is_empty() {
        alphabet = ('0'..='9').chain('A'..='Z').chain('a'..='z').collect();
    }
    let size = alphabet.len();
    let length = limit(call)?;
    check_count(length, call.span)?;
    let mut text = String::new();
    for position in 1..=length {
        call.spend(STEPS_OF_A_SEED)?;
        let seed =
            joined(&[call.arguments.get(2..).unwrap_or_default(), &[integer(position)]].concat());
        text.push(alphabet[below(size, &format!("{fqdn}:{size}:{seed}"))]);
    }
    Ok(Value::string(text))
}

fn fqdn_rotate(call: &mut Call<'_, '_>, fqdn: &str) -> Outcome<Value> {
    if !matches!(call.view(0), View::Array(_) | View::String(_)) {
        return Err(call.wrong(0, "an Array or a String"));
    }
    let mut elements = elements(call)?;
    if let count @ 2.. = elements.len() {
        elements.rotate_left(below(count, &format!("{fqdn}:{}", joined(&call.arguments[1..]))));
    }
    Ok(like_subject(call, elements))
}

/// A UUID of version 5 in the namespace of DNS (RFC 4122, section 4.3).
fn fqdn_uuid(call: &mut Call<'_, '_>) -> Outcome<Value> {
    const DNS: u128 = 0x6ba7_b810_9dad_11d1_80b4_00c0_4fd4_30c8;
    let mut bytes =
        Sha1::new().chain_update(DNS.to_be_bytes()).chain_update(call.string(0)?).finalize();
    bytes[6] = bytes[6] & 0x0f | 0x50;
    bytes[8] = bytes[8] & 0x3f | 0x80;
    Ok(Value::string(
        [0..4, 4..6, 6..8, 8..10, 10..16].map(|range| hex::encode(&bytes[range])).join("-"),
    ))
}

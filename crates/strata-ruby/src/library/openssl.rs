//! The digests of `OpenSSL`, with HMAC and PBKDF2.

use super::digest::{self, Algorithm, Hasher, algorithm_for, spelled};
use super::options::{options, unknown_option};
use crate::{Builtin, Call, Method, OBJECT, Result, Type, Value, Vm, method};

pub(super) static ALL: &[&Builtin] =
    &[&OPENSSL, &DIGEST, &MD5, &SHA1, &SHA256, &SHA384, &SHA512, &HMAC, &KDF, &PKCS5];

static OPENSSL: Builtin = Builtin::module("OpenSSL");

static DIGEST: Builtin = Builtin::class("OpenSSL::Digest", &OBJECT)
    .class_methods(&[&[
        method("new", 1..=2, |vm, call| {
            start(vm, call.this, algorithm(vm, call.get(0))?, call.get(1))
        }),
        method("digest hexdigest base64digest", 2..=2, |vm, call| {
            spelled(vm, algorithm(vm, call.get(0))?.run(vm, None, call.get(1))?, call.word())
        }),
    ]])
    .methods(&[
        digest::FEEDING,
        digest::METHODS,
        &[method("name", 0..=0, |vm, call| Ok(vm.string(algorithm(vm, call.this)?.name)))],
    ]);

static MD5: Builtin = Builtin::class("OpenSSL::Digest::MD5", &DIGEST).class_methods(OF_ALGORITHM);
static SHA1: Builtin = Builtin::class("OpenSSL::Digest::SHA1", &DIGEST).class_methods(OF_ALGORITHM);
static SHA256: Builtin =
    Builtin::class("OpenSSL::Digest::SHA256", &DIGEST).class_methods(OF_ALGORITHM);
static SHA384: Builtin =
    Builtin::class("OpenSSL::Digest::SHA384", &DIGEST).class_methods(OF_ALGORITHM);
static SHA512: Builtin =
    Builtin::class("OpenSSL::Digest::SHA512", &DIGEST).class_methods(OF_ALGORITHM);

const OF_ALGORITHM: &[&[Method]] = &[
    digest::CLASS_METHODS,
    &[method("new", 0..=1, |vm, call| {
        start(vm, call.this, algorithm_for(vm, call.this, &[])?, call.get(0))
    })],
];

static HMAC: Builtin =
    Builtin::class("OpenSSL::HMAC", &OBJECT).methods(&[digest::FEEDING]).class_methods(&[&[
        method("new", 2..=2, |vm, call| {
            Hasher::start(vm, call.this, algorithm(vm, call.get(1))?, Some(key(vm, call.get(0))?))
        }),
        method("digest hexdigest base64digest", 3..=3, |vm, call| {
            let key = key(vm, call.get(1))?;
            spelled(vm, algorithm(vm, call.get(0))?.run(vm, Some(key), call.get(2))?, call.word())
        }),
    ]]);

static KDF: Builtin = Builtin::module("OpenSSL::KDF").functions(&[&[method(
    "pbkdf2_hmac",
    2..=2,
    pbkdf2_with_keywords,
)]]);

static PKCS5: Builtin = Builtin::module("OpenSSL::PKCS5").functions(&[&[
    method("pbkdf2_hmac", 5..=5, |vm, call| {
        pbkdf2(vm, std::array::from_fn(|at| call.get(at)), call.get(4))
    }),
    method("pbkdf2_hmac_sha1", 4..=4, |vm, call| {
        pbkdf2(vm, std::array::from_fn(|at| call.get(at)), vm.string("SHA1"))
    }),
]]);

/// Reads a name or a digest.
fn algorithm(vm: &Vm<'_>, value: Value) -> Result<&'static Algorithm> {
    if vm.is_a(value, &DIGEST)? {
        return Ok(vm.native::<Hasher>(value)?.algorithm);
    }
    if vm.type_of(value)? != Type::String {
        return Err(vm.unsupported("this kind of algorithm for a digest"));
    }
    Algorithm::named(vm, &vm.str(value)?.to_ascii_uppercase().replace("SHA-", "SHA"))
}

fn key(vm: &Vm<'_>, value: Value) -> Result {
    let key = vm.text(value)?;
    // Some versions of OpenSSL refuse it.
    if key.bytes().is_empty() {
        return Err(vm.unsupported("an HMAC with an empty key"));
    }
    Ok(vm.derived(vm.string(key)))
}

fn start(vm: &Vm<'_>, class: Value, algorithm: &'static Algorithm, data: Value) -> Result {
    let hasher = Hasher::start(vm, class, algorithm, None)?;
    if vm.is_nil(data)? { Ok(hasher) } else { vm.send(hasher, "update", &[data]) }
}

fn pbkdf2_with_keywords(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let mut given = options(vm, call.split_keywords().1.into())?;
    given.sort_by_key(|it| it.0);
    let [("hash", hash), ("iterations", rounds), ("length", length), ("salt", salt)] = given[..]
    else {
        return Err(unknown_option(vm));
    };
    pbkdf2(vm, [call.get(0), salt, rounds, length], hash)
}

fn pbkdf2(vm: &Vm<'_>, [password, salt, rounds, length]: [Value; 4], hash: Value) -> Result {
    /// More blocks than this are valid code, but would use up the budget.
    const MAX_BLOCKS: usize = 200_000;
    let algorithm = algorithm(vm, hash)?;
    let password = vm.text(password)?;
    let salt = vm.text(salt)?;
    let refusal = || vm.unsupported("PBKDF2 with so many rounds or bytes");
    let rounds = usize::try_from(vm.integer(rounds)?).map_err(|_| refusal())?;
    let length = usize::try_from(vm.integer(length)?).map_err(|_| refusal())?;
    let blocks = rounds
        .saturating_add(salt.bytes().len() / 64)
        .saturating_mul(length.div_ceil(algorithm.length()));
    if rounds == 0 || blocks > MAX_BLOCKS {
        return Err(refusal());
    }
    vm.spend(20 + 8 * blocks)?;
    let mut key = vec![0; length];
    (algorithm.pbkdf2)(password.bytes(), salt.bytes(), rounds as u32, &mut key);
    spelled(vm, key, "digest")
}

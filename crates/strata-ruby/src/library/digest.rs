//! `Digest`, and the checksum of `Zlib`.

use hmac::{EagerHash, Hmac, KeyInit as _, Mac as _};

use super::base64::{pack, unpack};
use super::file;
use crate::errors::ARGUMENT_ERROR;
use crate::{
    Builtin, Call, Encoding, MANY, Method, Native, OBJECT, Result, Ruby, Text, Value, Vm, method,
};

/// The HMACs for one host. The result of a further one is opaque.
///
/// More are a key derivation, which is slow on purpose. Icinga's would use up the steps and fail a
/// sound host.
const MAX_HMACS: u32 = 1024;

pub(super) static ALL: &[&Builtin] =
    &[&DIGEST, &MD5, &SHA1, &SHA2, &SHA256, &SHA384, &SHA512, &ZLIB];

static DIGEST: Builtin =
    Builtin::module("Digest").functions(&[&[method("hexencode", 1..=1, |vm, call| {
        spelled(vm, vm.text(call.get(0))?.bytes().to_vec(), "hexdigest")
    })]]);
static MD5: Builtin = of_algorithm(Builtin::class("Digest::MD5", &OBJECT));
static SHA1: Builtin = of_algorithm(Builtin::class("Digest::SHA1", &OBJECT));
static SHA2: Builtin = of_algorithm(Builtin::class("Digest::SHA2", &OBJECT));
static SHA256: Builtin = of_algorithm(Builtin::class("Digest::SHA256", &OBJECT));
static SHA384: Builtin = of_algorithm(Builtin::class("Digest::SHA384", &OBJECT));
static SHA512: Builtin = of_algorithm(Builtin::class("Digest::SHA512", &OBJECT));
static ZLIB: Builtin = Builtin::module("Zlib").functions(&[&[method("crc32", 0..=2, crc32)]]);

const fn of_algorithm(class: Builtin) -> Builtin {
    class.class_methods(&[CLASS_METHODS]).methods(&[FEEDING, METHODS])
}

pub(super) const CLASS_METHODS: &[Method] = &[
    method("new", 0..=MANY, |vm, call| {
        Hasher::start(vm, call.this, algorithm_for(vm, call.this, call.arguments)?, None)
    }),
    method("digest hexdigest base64digest", 1..=MANY, |vm, call| {
        let algorithm = algorithm_for(vm, call.this, &call.arguments[1..])?;
        spelled(vm, algorithm.run(vm, None, call.get(0))?, call.word())
    }),
    method("file", 1..=MANY, |vm, call| {
        vm.send(
            vm.send(call.this, "new", &call.arguments[1..])?,
            "update",
            &[file::content(vm, call.get(0))?],
        )
    }),
];

/// Those that an HMAC has too.
pub(super) const FEEDING: &[Method] = &[
    method("update <<", 1..=1, |vm, call| {
        let more = Text::new(vm.text(call.get(0))?.bytes().to_vec(), Encoding::Binary);
        let hasher = vm.native::<Hasher>(call.this)?;
        vm.append(hasher.input, vm.string(more))?;
        Ok(call.this)
    }),
    method("reset", 0..=0, |vm, call| set_input(vm, call.this, vm.string(""))),
    method("initialize_copy", 1..=1, |vm, call| {
        set_input(vm, call.this, vm.copy_string(vm.native::<Hasher>(call.this)?.input)?)
    }),
    method("digest hexdigest base64digest to_s", 0..=0, finish),
];

pub(super) const METHODS: &[Method] = &[
    method("digest hexdigest base64digest", 0..=1, finish),
    method("digest! hexdigest! base64digest!", 0..=0, finish),
    method("digest_length length size", 0..=0, |vm, call| {
        Ok(vm.native::<Hasher>(call.this)?.algorithm.length().into())
    }),
    method("==", 1..=1, |vm, _| Err(vm.unsupported("a comparison of digests"))),
];

/// Takes a password, a salt, the rounds and room for the key.
type Derive = fn(&[u8], &[u8], u32, &mut [u8]);

pub(super) struct Algorithm {
    pub(super) name: &'static str,
    digest: fn(&[u8]) -> Vec<u8>,
    hmac: fn(&[u8], &[u8]) -> Vec<u8>,
    pub(super) pbkdf2: Derive,
}

static ALGORITHMS: [Algorithm; 5] = [
    Algorithm::of::<md5::Md5>("MD5"),
    Algorithm::of::<sha1::Sha1>("SHA1"),
    Algorithm::of::<sha2::Sha256>("SHA256"),
    Algorithm::of::<sha2::Sha384>("SHA384"),
    Algorithm::of::<sha2::Sha512>("SHA512"),
];

impl Algorithm {
    const fn of<D: EagerHash>(name: &'static str) -> Self {
        Self {
            name,
            digest: |data| D::digest(data).to_vec(),
            hmac: |key, data| {
                let hmac = Hmac::<D>::new_from_slice(key).expect("a key may have any length");
                hmac.chain_update(data).finalize().into_bytes().to_vec()
            },
            pbkdf2: pbkdf2::pbkdf2_hmac::<D>,
        }
    }

    pub(super) fn named(ruby: &Ruby, name: &str) -> Result<&'static Self> {
        ALGORITHMS
            .iter()
            .find(|it| it.name == name)
            .ok_or_else(|| ruby.unsupported("this algorithm for a digest"))
    }

    pub(super) fn length(&self) -> usize {
        (self.digest)(&[]).len()
    }

    /// Computes a digest or, with a key, an HMAC.
    pub(super) fn run(&self, ruby: &Ruby, key: Option<Value>, data: Value) -> Result<Vec<u8>> {
        let data = ruby.text(data)?;
        ruby.spend(10 + data.bytes().len() / 32)?;
        let Some(key) = key else { return Ok((self.digest)(data.bytes())) };
        if ruby.hmacs.get() == MAX_HMACS {
            return Err(ruby.unsupported("so many rounds of HMAC"));
        }
        ruby.hmacs.set(ruby.hmacs.get() + 1);
        Ok((self.hmac)(ruby.text(key)?.bytes(), data.bytes()))
    }
}

/// It keeps its input as a string, which has the marks.
pub(super) struct Hasher {
    pub(super) algorithm: &'static Algorithm,
    key: Option<Value>,
    input: Value,
}

impl Native for Hasher {}

impl Hasher {
    pub(super) fn start(
        ruby: &Ruby,
        class: Value,
        algorithm: &'static Algorithm,
        key: Option<Value>,
    ) -> Result {
        Ok(ruby.wrap(ruby.to_class(class)?, Self { algorithm, key, input: ruby.string("") }))
    }
}

/// Finds the algorithm that a class is named after. `Digest::SHA2` takes the number of bits.
pub(super) fn algorithm_for(
    ruby: &Ruby,
    class: Value,
    arguments: &[Value],
) -> Result<&'static Algorithm> {
    let name = ruby.class_name(ruby.to_class(class)?);
    match (name.rsplit(':').next().unwrap_or_default(), arguments) {
        ("SHA2", []) => Algorithm::named(ruby, "SHA256"),
        ("SHA2", [bits]) if ruby.integer(*bits)? > 1 => {
            Algorithm::named(ruby, &format!("SHA{}", ruby.integer(*bits)?))
        }
        (name, []) => Algorithm::named(ruby, name),
        _ => Err(ruby.error_in_own_words(&ARGUMENT_ERROR, "wrong arguments for this digest")),
    }
}

/// Writes bytes as the method of this name does.
pub(super) fn spelled(vm: &Vm<'_>, bytes: Vec<u8>, method: &str) -> Result {
    let bytes = vm.string(Text::new(bytes, Encoding::Binary));
    match method.trim_end_matches('!') {
        "digest" => Ok(bytes),
        "base64digest" => pack(vm, bytes, "m0"),
        _ => unpack(vm, bytes, "H*"),
    }
}

fn set_input(ruby: &Ruby, hasher: Value, input: Value) -> Result {
    ruby.set_native(hasher, Hasher { input, ..*ruby.native::<Hasher>(hasher)? })?;
    Ok(hasher)
}

fn finish(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let hasher = vm.native::<Hasher>(call.this)?;
    if !call.arguments.is_empty() || call.word().ends_with('!') {
        set_input(vm, call.this, vm.string(""))?;
    }
    spelled(
        vm,
        hasher.algorithm.run(vm, hasher.key, call.optional(0).unwrap_or(hasher.input))?,
        call.word(),
    )
}

fn crc32(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    if vm.is_nil(call.get(0))? {
        return Ok(0_i64.into());
    }
    let start = if vm.is_nil(call.get(1))? { 0 } else { vm.integer(call.get(1))? };
    let mut hasher = crc32fast::Hasher::new_with_initial(start.cast_unsigned() as u32);
    hasher.update(vm.text(call.get(0))?.bytes());
    Ok(i64::from(hasher.finalize()).into())
}

//! Random numbers, which are known if their seed is.
//!
//! `srand` seeds a generator that the whole process shares. Strata trusts it only until the outermost call ends,
//! or until code may have run that Strata has not seen.

mod twister;

use dashu_int::IBig;
use dashu_int::ops::{Abs as _, UnsignedAbs as _};
use twister::Twister;
pub use twister::seeded_rand;

use super::integer::{self, INTEGER};
use super::numeric::Number;
use super::range::Range;
use crate::errors::ARGUMENT_ERROR;
use crate::{
    Builtin, Call, Encoding, MANY, Method, Native, OBJECT, Result, Ruby, Stop, Text, Type, Value,
    Vm, method,
};

/// A generator has 624 words.
const STEPS_OF_A_GENERATOR: usize = 200;

/// Ruby draws a larger sample in another way.
const SMALL_SAMPLE: usize = 10;

pub(super) static RANDOM: Builtin =
    Builtin::class("Random", &OBJECT).methods(&[DRAWING, METHODS]).class_methods(&[
        DRAWING,
        &[
            method("new", 0..=1, |vm, call| new(vm, call.optional(0).ok_or_else(|| unseeded(vm))?)),
            method("srand", 0..=1, srand),
        ],
    ]);

const METHODS: &[Method] = &[
    method("==", 1..=1, |vm, call| {
        let this = vm.native::<Random>(call.this)?;
        Ok((vm.as_native(call.get(0))? == Some(this)).into())
    }),
    method("initialize_copy", 1..=1, |vm, call| vm.spend(STEPS_OF_A_GENERATOR).map(|()| call.this)),
];

/// The class itself stands for the shared generator.
const DRAWING: &[Method] = &[
    method("rand", 0..=1, |vm, call| rand(vm, call.this, call.optional(0))),
    method("seed", 0..=0, |vm, call| {
        vm.big(vm.native::<Random>(generator(vm, call.this)?)?.seed.clone())
    }),
    method("bytes", 1..=1, |vm, call| {
        let count = size(vm, vm.big(integer::read(vm, call.get(0))?)?)?;
        vm.check_bytes(count)?;
        let bytes = draw(vm, call.this, |it| it.bytes(count))?;
        Ok(vm.string(Text::new(bytes, Encoding::Binary)))
    }),
];

/// Those of `Kernel`.
pub(super) const FUNCTIONS: &[Method] =
    &[method("srand", 0..=1, srand), method("rand", 0..=1, lenient_rand)];

pub(super) const OF_ARRAY: &[Method] = &[
    method("sample", 0..=MANY, sample),
    method("shuffle", 0..=MANY, |vm, call| Ok(vm.array(shuffled(vm, call)?))),
    method("shuffle!", 0..=MANY, |vm, call| {
        let items = shuffled(vm, call)?;
        vm.change_array(call.this, |old| *old = items).map(|()| call.this)
    }),
];

#[derive(Clone, PartialEq)]
struct Random {
    seed: IBig,
    twister: Twister,
}

impl Native for Random {}

fn unseeded(ruby: &Ruby) -> Stop {
    ruby.outside("a random number")
}

fn new(ruby: &Ruby, seed: Value) -> Result {
    ruby.spend(STEPS_OF_A_GENERATOR)?;
    let seed = integer::read(ruby, seed)?;
    let twister = Twister::new(&(&seed).unsigned_abs());
    Ok(ruby.derived(ruby.wrap(&RANDOM, Random { seed, twister })))
}

/// Returns the previous seed. Code usually drops or restores that, so an unknown one is an `Integer` that cannot be read.
fn srand(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let generator = match call.optional(0) {
        Some(seed) if vm.type_of(seed)? != Type::Object || !vm.is_a(seed, &INTEGER)? => {
            Some(new(vm, seed)?)
        }
        _ => None,
    };
    match vm.state.generator.replace(generator) {
        Some(previous) => vm.send(previous, "seed", &[]),
        None => Ok(vm.freeze(vm.object(&INTEGER))),
    }
}

fn generator(ruby: &Ruby, source: Value) -> Result {
    if source.as_class() == Some((&RANDOM).into()) {
        return ruby.state.generator.get().ok_or_else(|| unseeded(ruby));
    }
    Ok(source)
}

/// The number of words that a draw takes depends on its bounds, so the generator gets their marks.
fn draw<T>(ruby: &Ruby, source: Value, run: impl FnOnce(&mut Twister) -> T) -> Result<T> {
    let generator = generator(ruby, source)?;
    if ruby.is_frozen(generator) {
        return Err(ruby.unsupported("a frozen generator"));
    }
    ruby.spend(4)?;
    let mut random = (*ruby.native::<Random>(generator)?).clone();
    let result = run(&mut random.twister);
    ruby.set_native(generator, random)?;
    Ok(result)
}

/// `Kernel#rand` ignores the sign and the fraction of its limit, and takes 0 as none.
fn lenient_rand(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let limit = match call.get(0) {
        limit if !vm.is_true(limit)? => None,
        limit if vm.type_of(limit)? == Type::Object => Some(limit),
        limit => match integer::read(vm, limit)? {
            limit if limit.is_zero() => None,
            limit => Some(vm.big(limit.abs())?),
        },
    };
    rand(vm, (&RANDOM).into(), limit)
}

fn rand(ruby: &Ruby, source: Value, limit: Option<Value>) -> Result {
    let limit = limit.unwrap_or(1.0.into());
    let (start, end, excludes_end) = match ruby.as_native::<Range>(limit)? {
        Some(range) => {
            (Number::of(ruby, range.start)?, Number::of(ruby, range.end)?, range.excludes_end)
        }
        None => (Number::Small(0), Number::of(ruby, limit)?, true),
    };
    if start.is_float() || end.is_float() {
        let width = end.float() - start.float();
        if width > 0.0 && width.is_finite() {
            let fraction = draw(ruby, source, |it| it.fraction(excludes_end))?;
            return Ok((fraction * width + start.float()).into());
        }
    } else {
        let start = start.whole(ruby)?;
        if let Ok(last) = (end.whole(ruby)? - &start - u8::from(excludes_end)).try_into() {
            return ruby.big(start + draw(ruby, source, |it| it.up_to(&last))?);
        }
    }
    Err(ruby.unsupported("a random number from an empty or endless range"))
}

fn size(ruby: &Ruby, value: Value) -> Result<usize> {
    usize::try_from(ruby.integer(value)?)
        .map_err(|_| ruby.error_in_own_words(&ARGUMENT_ERROR, "negative size"))
}

/// Draws `count` indexes, each among one element fewer. That needs no generator if there is no choice.
fn indexes(ruby: &Ruby, source: Option<Value>, length: usize, count: usize) -> Result<Vec<usize>> {
    ruby.spend(length)?;
    if length < 2 && source.is_none() {
        return Ok(vec![0; count]);
    }
    let source = source.unwrap_or((&RANDOM).into());
    draw(ruby, source, |it| (0..count).map(|taken| it.index(length - taken)).collect())
}

fn shuffled(vm: &Vm<'_>, call: &Call<'_>) -> Result<Vec<Value>> {
    let (positional, [source]) = vm.keywords(call, ["random"])?;
    vm.check_arity(positional.len(), &(0..=0))?;
    let mut items = vm.items(call.this)?.to_vec();
    let length = items.len();
    for (last, chosen) in (0..length).rev().zip(indexes(vm, source, length, length)?) {
        items.swap(last, chosen);
    }
    Ok(items)
}

fn sample(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let (positional, [source]) = vm.keywords(call, ["random"])?;
    vm.check_arity(positional.len(), &(0..=1))?;
    let mut items = vm.items(call.this)?.to_vec();
    let count = positional.first().map_or(Ok(1), |it| size(vm, *it))?.min(items.len());
    // Each chosen element moves to the front. In a small sample, the others keep their order.
    for (taken, chosen) in indexes(vm, source, items.len(), count)?.into_iter().enumerate() {
        if count <= SMALL_SAMPLE {
            items[taken..=taken + chosen].rotate_right(1);
        } else {
            items.swap(taken, taken + chosen);
        }
    }
    Ok(if positional.is_empty() {
        items.first().copied().into()
    } else {
        vm.array(&items[..count])
    })
}

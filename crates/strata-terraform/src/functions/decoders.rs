//! Makes `yamldecode` and `jsondecode` decode a string once, however many stacks read it.
//!
//! A file with an entry for each stack would otherwise take quadratic time. The wrappers are built-in functions
//! with the original signatures, so their errors and their cost in steps stay the same.

use std::sync::LazyLock;

use strata_eval::{Body, Builtin, Function, FunctionError, Functions};
use strata_value::{Key, Value};

use strata_files::recent::RecentResults;

type Decoded = Result<Value, FunctionError>;
type Decode = fn(&[Value]) -> Decoded;

/// A shorter string is quick to decode, and would only push a long one out of the cache.
const MIN_KEPT_BYTES: usize = 256;

/// A function of `strata_eval`, and its recent results.
struct Decoder {
    original: &'static Builtin,
    decode: Decode,
    results: RecentResults<Decoded>,
}

static YAML: LazyLock<Decoder> = LazyLock::new(|| Decoder::of("yamldecode"));
static JSON: LazyLock<Decoder> = LazyLock::new(|| Decoder::of("jsondecode"));

static WRAPPERS: LazyLock<[Builtin; 2]> = LazyLock::new(|| {
    [YAML.wrapper(|arguments| YAML.call(arguments)), JSON.wrapper(|arguments| JSON.call(arguments))]
});

pub(super) fn define(functions: &mut Functions) {
    for wrapper in &*WRAPPERS {
        functions.insert(wrapper.name, Function::Builtin(wrapper));
    }
}

impl Decoder {
    fn of(name: &str) -> Self {
        if let Some(Function::Builtin(original)) =
            strata_eval::functions::terraform().get(Key::new(name))
            && let Body::Fixed(_, decode) | Body::Computed { body: decode, .. } = original.body
        {
            return Self { original, decode, results: RecentResults::new() };
        }
        unreachable!("`{name}` is an ordinary built-in function")
    }

    /// Returns the original function with another body.
    const fn wrapper(&self, decode: Decode) -> Builtin {
        let mut wrapper = *self.original;
        if let Body::Fixed(_, body) | Body::Computed { body, .. } = &mut wrapper.body {
            *body = decode;
        }
        wrapper
    }

    fn call(&self, arguments: &[Value]) -> Decoded {
        let text = super::text(arguments, 0);
        if text.len() < MIN_KEPT_BYTES {
            return (self.decode)(arguments);
        }
        self.results.get_or_compute(text, || (self.decode)(arguments))
    }
}

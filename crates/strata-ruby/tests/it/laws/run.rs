//! Runs code on secret, opaque or plain inputs.

use std::sync::Arc;

use strata_ruby::limits::MAX_STEPS;
use strata_ruby::syntax::Form;
use strata_ruby::{Cause, Host, OBJECT, Options, Program, Result, Ruby, Skipped, Value};
use strata_value::{Key, Origin, Value as Data};

use super::shape::Shape;

const STEPS: u64 = 30_000;

/// The first variant of `@string` has it.
pub(crate) const CANARY: &str = "qZ7x";

/// Each instance variable has two variants. `tools/laws/ruby/calls.py` plants them.
const STRINGS: [(&str, [&str; 2]); 8] = [
    ("string", ["ab qZ7x,a\n", " Wb-k.é\n"]),
    ("part", ["a", "b"]),
    ("numeral", ["12.5", "7"]),
    ("format", ["a%s", "%5s"]),
    ("address", ["10.1.2.3/24", "192.168.7.9"]),
    ("url", ["http://u:p@a.example:81/b?c=d#e", "http://v:q@f.example/g/h?i=j#k"]),
    ("version", ["1.2.3", "4.0.a"]),
    ("document", [r#"{"a": [1, "b"]}"#, r#"{"c": 2}"#]),
];
const INTEGERS: [(&str, [i64; 2]); 2] = [("count", [1, 2]), ("index", [-1, 3])];
const FLOATS: [f64; 2] = [1.5, 22.25];

/// These stay known beside the opaque ones.
const KNOWN: [&str; 2] = ["part", "index"];

#[derive(Clone, Copy)]
pub(crate) enum Inputs {
    Secret,
    Opaque,
    /// The values behind the opaque inputs, which are the same in both variants.
    Revealed,
}

/// Its opaque values are digests.
struct Skipping;

impl Host for Skipping {
    fn stand_in(&mut self, _: &Ruby, skipped: &Skipped<'_>) -> Option<Data> {
        matches!(skipped.obstacle.cause, Cause::Input(_))
            .then(|| Data::string(skipped.digest.to_string()))
    }
}

pub(crate) fn parse(code: &str, form: Form) -> Option<Arc<Program>> {
    Program::parse("input".into(), code.into(), form, Origin::at(1)).ok().map(Arc::new)
}

pub(crate) fn run(program: &Arc<Program>, inputs: Inputs, variant: usize) -> Shape {
    // Keeping origins must not change a result, so the variants differ in that too.
    let ruby = Ruby::new(Options { explains: variant == 0, ..Options::default() });
    let mut host = Skipping;
    let vm = ruby.with(&mut host);
    Shape::of_result(
        &vm,
        prepare(&ruby, inputs, variant).and_then(|this| vm.run(program, this, &[])),
    )
}

fn prepare(ruby: &Ruby, inputs: Inputs, variant: usize) -> Result {
    ruby.spend((MAX_STEPS - STEPS) as usize)?;
    let this = ruby.object(&OBJECT);
    let mut variables = vec![("float", FLOATS.map(Value::from))];
    variables.extend(INTEGERS.map(|(name, both)| (name, both.map(Value::from))));
    variables.extend(STRINGS.map(|(name, both)| (name, both.map(|it| ruby.string(it)))));
    for (name, both) in variables {
        let value = match inputs {
            Inputs::Secret => both[variant].secret(),
            _ if KNOWN.contains(&name) => both[variant],
            Inputs::Opaque => ruby.opaque(Data::string(name)),
            Inputs::Revealed => both[0],
        };
        ruby.set_instance_variable(this, Key::new(name), value)?;
    }
    Ok(this)
}

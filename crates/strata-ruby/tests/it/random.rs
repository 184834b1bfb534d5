//! When the seed of `srand` counts.

use std::sync::Arc;

use strata_ruby::syntax::Form;
use strata_ruby::{Alone, OBJECT, Program, Ruby, Stop};
use strata_value::Origin;

use crate::outcome::outcome;

#[test]
fn an_unknown_seed_is_opaque() {
    for code in [
        "rand(9)",
        "Random.new.rand",
        "[1, 2].shuffle",
        "[1, 2].sample",
        "srand(1)",
        "1 + srand(1)",
        "srand(1); srand; rand",
        "srand(srand(1)); rand",
    ] {
        assert_eq!(outcome(code)[0], "opaque", "{code}");
    }
}

#[test]
fn a_seed_ends_with_the_outermost_call() {
    let ruby = Ruby::default();
    let run = |code: &str| {
        let program =
            Program::parse("".into(), code.into(), Form::Ruby, Origin::NONE).ok().unwrap();
        ruby.with(&mut Alone).run(&Arc::new(program), ruby.object(&OBJECT), &[])
    };
    assert!(run("srand(1); rand").is_ok());
    assert!(matches!(run("rand"), Err(Stop::Opaque(_))));
}

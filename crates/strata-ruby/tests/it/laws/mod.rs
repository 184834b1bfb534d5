//! What holds for any code. The fuzz target `ruby` uses this too.

pub(crate) mod run;
pub(crate) mod shape;

use run::{CANARY, Inputs, parse, run};
use strata_ruby::syntax::Form;

/// Nothing panics, no secret shows, and what is known despite opaque inputs is true.
pub(crate) fn check(code: &str) {
    for form in [Form::Ruby, Form::Erb { trims: true }] {
        let Some(program) = parse(code, form) else { continue };
        let shows =
            |variant| format!("{:?}", run(&program, Inputs::Secret, variant)).contains(CANARY);
        // The code itself may spell the secret.
        assert!(!shows(0) || shows(1), "a secret shows: {code}");

        let partial = run(&program, Inputs::Opaque, 0);
        let real = run(&program, Inputs::Revealed, 0);
        assert!(partial.allows(&real), "{code}\n  {partial:?}\n  {real:?}");
    }
}

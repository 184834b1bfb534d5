//! Makes `libtest-mimic` run tests as the standard harness does.

use std::process::ExitCode;

use libtest_mimic::{Arguments, Failed, Trial};

/// The test gets a thread of its own, with which its processes end.
pub(crate) fn trial(
    name: impl Into<String>,
    test: impl FnOnce() -> Result<(), Failed> + Send + 'static,
) -> Trial {
    let name = name.into();
    let test: Box<dyn FnOnce() -> _ + Send> = Box::new(test);
    Trial::test(name.clone(), move || strata_testing::as_test(&name, test))
}

pub(crate) fn run(trials: Vec<Trial>) -> ExitCode {
    let mut arguments = Arguments::from_args();
    let threads = std::env::var("RUST_TEST_THREADS").ok().and_then(|count| count.parse().ok());
    arguments.test_threads = arguments.test_threads.or(threads);
    libtest_mimic::run(&arguments, trials).exit_code()
}

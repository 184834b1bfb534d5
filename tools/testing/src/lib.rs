//! Helpers for all tests. They keep a test from depending on its machine, and from hanging.

mod needs;
mod process;
mod skip;

use std::env;
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::path::{Path, PathBuf};

pub use needs::has;
pub use process::{
    as_test, command, has_passed_as_child, output_of, rerun, reset_umask, search_path,
};
pub use skip::{require, skip};

/// Commits all files in a directory, which becomes a repository if it is none. Scripts run `commit` for that.
#[track_caller]
pub fn commit(directory: impl AsRef<Path>) {
    output_of(command("commit").current_dir(directory), "");
}

/// Whether `STRATA_LONG=1` asks for all cases and the full sizes, as `.ci/run long` does.
pub fn is_long() -> bool {
    env::var_os("STRATA_LONG").is_some_and(|value| value == "1")
}

/// Chooses a size or a number of cases: a sample, or the whole for a [long](is_long) run.
pub fn sample_or<T>(sample: T, whole: T) -> T {
    if is_long() { whole } else { sample }
}

/// Returns the number of cases for a property test: a tenth, or the whole for a [long](is_long) run.
pub fn cases(whole: u32) -> u32 {
    match env::var("PROPTEST_CASES") {
        Ok(count) => count.parse().expect("a number of cases"),
        Err(_) => sample_or(whole.div_ceil(10), whole),
    }
}

/// Reads a file from the corpus of real HCL files in `$STRATA_CORPUS`. They belong to other people,
/// so the repository does not have them, and the tests that call this are `#[ignore]`d.
pub fn corpus_file(name: &str) -> String {
    let directory = env::var_os("STRATA_CORPUS").expect("`STRATA_CORPUS` names a directory");
    let path = PathBuf::from(directory).join(name);
    std::fs::read_to_string(&path).unwrap_or_else(|error| panic!("{}: {error}", path.display()))
}

/// Returns an address on which connections are refused for as long as the tests run.
///
/// A port that is merely free can go to the server of another test. This one stays taken, by the
/// accepted end of a connection whose listener is gone.
pub fn closed_address() -> SocketAddr {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = listener.local_addr().expect("an address");
    std::mem::forget(TcpStream::connect(address).expect("a connection"));
    std::mem::forget(listener.accept().expect("its other end"));
    address
}

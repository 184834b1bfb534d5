//! Starts the processes of a test, and makes sure that they end.
//!
//! A test is a thread. With its first command, it gets an empty home directory, whose path is also the value of
//! `STRATA_TEST`. Processes inherit that variable, even daemons that leave their parent and their session.
//! When the thread ends or passes its deadline, `reap.sh` kills the processes with that value.
//!
//! That script is a process of its own, so it also cleans up after a test program that was killed.

use std::ffi::{OsStr, OsString};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};
use std::process::{self, ChildStdin, Command, Stdio};
use std::sync::LazyLock;
use std::sync::mpsc::{self, Receiver, RecvTimeoutError, Sender};
use std::time::Duration;
use std::{env, panic, thread};

/// This only catches a hang. On a very busy machine, seven seconds of work have taken over two minutes.
const DEADLINE_SECONDS: u64 = 300;

/// The time that a test has to fail by itself, once its processes are killed.
const GRACE: Duration = Duration::from_secs(10);

/// Prepares a program for the current test. Its environment is the same for every user, apart from search paths and `TMPDIR`.
///
/// The process and all that it starts are killed when the test ends. They are also killed five minutes after the
/// test's latest command, or after `STRATA_TEST_DEADLINE` seconds.
pub fn command(program: impl AsRef<OsStr>) -> Command {
    reset_umask();
    let mut command = Command::new(&program);
    command.env_clear().env("PATH", search_path(&[]));
    inherit(&mut command, &["GEM_HOME", "GEM_PATH", "RUBYLIB", "TMPDIR"]);
    command.envs([
        ("LANG", "C.UTF-8"),
        ("TZ", "UTC"),
        ("GIT_ATTR_NOSYSTEM", "1"),
        ("GIT_CONFIG_SYSTEM", concat!(env!("CARGO_MANIFEST_DIR"), "/gitconfig")),
        ("PYTHONDONTWRITEBYTECODE", "1"),
    ]);
    TEST.with(|test| {
        command.env("HOME", &test.home).env("STRATA_TEST", &test.home);
        test.programs
            .send(program.as_ref().to_owned())
            .expect("the watch lasts as long as its test");
    });
    command
}

/// Gives new files the usual modes, in all of this test program and its processes.
pub fn reset_umask() {
    #[cfg(unix)]
    rustix::process::umask(rustix::fs::Mode::from_raw_mode(0o022));
}

/// Returns the `PATH` of a [`command`], with some directories before the others.
pub fn search_path(first: &[&Path]) -> OsString {
    let mut directories: Vec<_> = first.iter().map(PathBuf::from).collect();
    directories.push(Path::new(env!("CARGO_MANIFEST_DIR")).join("bin"));
    directories.extend(env::split_paths(&env::var_os("PATH").unwrap_or_default()));
    env::join_paths(directories).expect("no directory has a separator")
}

/// Runs a command that must succeed, with this standard input. Returns its standard output.
#[track_caller]
pub fn output_of(command: &mut Command, input: impl AsRef<[u8]>) -> String {
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().unwrap_or_else(|error| panic!("{command:?}: {error}"));
    let mut pipe = child.stdin.take().expect("it is piped");
    let input = input.as_ref();
    let output = thread::scope(|scope| {
        // If the program stops reading, its status says why.
        scope.spawn(move || pipe.write_all(input));
        child.wait_with_output().expect("the program ends")
    });
    let errors = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{command:?}: {}\n{errors}", output.status);
    String::from_utf8(output.stdout).expect("UTF-8")
}

/// Runs a function on a thread of its own, as the standard harness does for each test.
pub fn as_test<T: Send>(name: &str, test: impl FnOnce() -> T + Send) -> T {
    thread::scope(|scope| {
        let thread = thread::Builder::new().name(name.to_owned()).spawn_scoped(scope, test);
        thread.expect("a thread").join().unwrap_or_else(|payload| panic::resume_unwind(payload))
    })
}

/// Runs the current test again as a [`command`], and returns true once it has passed. In that run, this returns false.
///
/// A test starts with this if the library that it calls starts programs, which would inherit the user's settings.
#[must_use]
pub fn has_passed_as_child() -> bool {
    if env::var_os("STRATA_TEST").is_some() {
        return false;
    }
    rerun(&mut command(env::current_exe().expect("the test program")));
    true
}

/// Has a command, which ends in the test program, run the current test.
pub fn rerun(command: &mut Command) {
    command.args(["--include-ignored", "--exact", &test_name()]);
    inherit(command, &["CI", "PROPTEST_CASES", "PROPTEST_RNG_SEED", "RUST_BACKTRACE"]);
    inherit(command, &["STRATA_APK", "STRATA_LONG", "STRATA_TEST_DEADLINE", "STRATA_TREE"]);
    let output = command.stderr(Stdio::inherit()).output().expect("the test program starts");
    let report = String::from_utf8_lossy(&output.stdout);
    // A name that matches no test would succeed too.
    assert!(output.status.success() && report.contains(" 1 passed"), "{}{report}", output.status);
}

fn inherit(command: &mut Command, variables: &[&str]) {
    for name in variables {
        if let Some(value) = env::var_os(name) {
            command.env(name, value);
        }
    }
}

pub(crate) fn test_name() -> String {
    thread::current().name().unwrap_or("a thread of a test").to_owned()
}

thread_local!(static TEST: RunningTest = RunningTest::start());

struct RunningTest {
    home: PathBuf,
    /// Each program renews the deadline. The channel closes with the thread.
    programs: Sender<OsString>,
}

impl RunningTest {
    fn start() -> Self {
        let home = tempfile::tempdir_in(&REAPER.homes).expect("a directory").keep();
        let (programs, started) = mpsc::channel();
        let test = Self { home: home.clone(), programs };
        let name = test_name();
        let seconds = env::var("STRATA_TEST_DEADLINE")
            .map_or(DEADLINE_SECONDS, |it| it.parse().expect("a number of seconds"));
        thread::spawn(move || watch(&name, &home, &started, Duration::from_secs(seconds)));
        test
    }
}

/// Waits for the end of a test or for its deadline, and then kills its processes.
#[expect(clippy::exit, reason = "nothing else ends a thread that hangs")]
fn watch(name: &str, home: &Path, started: &Receiver<OsString>, deadline: Duration) {
    let mut latest = OsString::new();
    loop {
        match started.recv_timeout(deadline) {
            Ok(program) => latest = program,
            Err(RecvTimeoutError::Disconnected) => return REAPER.reap(home),
            Err(RecvTimeoutError::Timeout) => break,
        }
    }
    // The harness would hold back the output of `eprintln!`. Nothing can be done if standard error is gone.
    let _ = writeln!(
        io::stderr(),
        "\nerror: the test `{name}` has not ended {deadline:?} after it started `{}`; killing its processes\n\
        help: if it is only slow, set STRATA_TEST_DEADLINE to more seconds",
        latest.display()
    );
    REAPER.reap(home);
    if started.recv_timeout(GRACE.min(deadline)) != Err(RecvTimeoutError::Disconnected) {
        process::exit(101);
    }
}

static REAPER: LazyLock<Reaper> = LazyLock::new(Reaper::start);

struct Reaper {
    /// The parent of all home directories.
    homes: PathBuf,
    input: ChildStdin,
}

impl Reaper {
    #[expect(clippy::zombie_processes, reason = "it outlives this process")]
    fn start() -> Self {
        let homes = tempfile::TempDir::with_prefix("strata-tests-").expect("a directory").keep();
        let mut script = Command::new("sh");
        script.arg(concat!(env!("CARGO_MANIFEST_DIR"), "/src/reap.sh")).arg(&homes);
        // Ctrl-C and `timeout` signal a whole group.
        #[cfg(unix)]
        std::os::unix::process::CommandExt::process_group(&mut script, 0);
        let mut script = script.stdin(Stdio::piped()).spawn().expect("a shell");
        Self { homes, input: script.stdin.take().expect("it is piped") }
    }

    fn reap(&self, home: &Path) {
        // In one write, the lines of two threads cannot mix.
        let line = format!("{}\n", home.display());
        (&self.input).write_all(line.as_bytes()).expect("the script reads");
    }
}

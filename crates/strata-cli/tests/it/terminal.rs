//! Drives `strata console`, and a slow command, through a pseudo-terminal.

use std::fs;
use std::path::PathBuf;

use libtest_mimic::{Failed, Trial};
use rexpect::reader::Options;
use rexpect::session::{PtySession, spawn_with_options};
use tempfile::TempDir;

use crate::trials::trial;

/// Generous, to allow for a busy machine.
pub(crate) const TIMEOUT_MS: u64 = 30_000;

const UP: &str = "\x1b[A";

const VARIABLES: &str = "service: {web: {port: 8080, protocol: tcp}}\nsecret: {token: hunter2}\n";

type Test = fn(&Home) -> Result<(), Failed>;

pub(crate) fn trials() -> Vec<Trial> {
    let tests: [(&str, Test); 13] = [
        ("an expression is evaluated", expression),
        ("input continues after an open bracket, heredoc or operator", several_lines),
        ("pasted lines are evaluated one by one", pasted_lines),
        ("Tab completes variables, attributes and functions", completion),
        ("an open call shows its arguments", arguments),
        ("an assignment defines a variable", assignment),
        ("history persists and is readable only by its owner", history),
        ("--no-history saves nothing", no_history),
        ("Ctrl-C discards the line and keeps the session", interrupt),
        ("Ctrl-C interrupts an evaluation and keeps the session", interrupt_evaluation),
        ("Ctrl-D and :quit exit", leave),
        ("an error is underlined and the session continues", error),
        ("colon commands", commands),
    ];
    let trial_of = |(name, test): (&str, Test)| {
        trial(format!("console on a terminal: {name}"), move || test(&Home::new()?))
    };
    let progress = trial("slow work shows progress on a terminal", progress);
    tests.into_iter().map(trial_of).chain([progress]).collect()
}

/// The facts come from a pipe, which stays empty until the progress shows.
fn progress() -> Result<(), Failed> {
    let site = tempfile::tempdir()?;
    fs::write(site.path().join("hiera.yaml"), "version: 5")?;
    let pipe = site.path().join("hosts.json");
    assert!(strata_testing::command("mkfifo").arg(&pipe).status()?.success());
    let mut command = strata_testing::command(env!("CARGO_BIN_EXE_strata"));
    command.args(["lookup", "a", "--hosts", "--default", "done", "--facts", "hosts.json"]);
    command.current_dir(&site).env("TERM", "xterm").env("NO_COLOR", "1");
    let mut session = spawn_with_options(command, Options::new().timeout_ms(Some(TIMEOUT_MS)))?;
    session.exp_regex(r"looking up \(\d+ s\)")?;
    fs::write(pipe, r#"[{"certname": "web1", "facts": {}}]"#)?;
    session.exp_string("\r\x1b[J1 host  \"done\"")?;
    Ok(())
}

/// The working directory, which also holds the history.
struct Home(TempDir);

impl Home {
    fn new() -> Result<Self, Failed> {
        let home = Self(tempfile::tempdir()?);
        fs::write(home.0.path().join("vars.yaml"), VARIABLES)?;
        Ok(home)
    }

    fn history(&self) -> PathBuf {
        self.0.path().join("strata/console-history")
    }

    fn console(&self, arguments: &[&str]) -> Result<Console, Failed> {
        let mut command = strata_testing::command(env!("CARGO_BIN_EXE_strata"));
        command.arg("console").args(arguments).current_dir(&self.0);
        command.env("XDG_STATE_HOME", self.0.path()).env("TERM", "xterm").env("NO_COLOR", "1");
        let options = Options::new().timeout_ms(Some(TIMEOUT_MS)).strip_ansi_escape_codes(true);
        let mut console = Console(spawn_with_options(command, options)?);
        console.prompt()?;
        Ok(console)
    }
}

struct Console(PtySession);

impl Console {
    /// Waits for an empty prompt. The editor also prints the prompt when it redraws a line, and keys
    /// typed at that moment are lost if a Ctrl-C is still waiting to be read.
    fn prompt(&mut self) -> Result<(), Failed> {
        self.0.exp_regex("[\r\n]> \r")?;
        Ok(())
    }

    fn press(&mut self, keys: &str) -> Result<(), Failed> {
        self.0.send(keys)?;
        self.0.flush()?;
        Ok(())
    }

    /// Types a line, then waits for `answer` and the next prompt.
    fn ask(&mut self, line: &str, answer: &str) -> Result<(), Failed> {
        self.press(&format!("{line}\r"))?;
        self.answers(answer)
    }

    /// Waits for `answer` and the next prompt.
    fn answers(&mut self, answer: &str) -> Result<(), Failed> {
        self.shows(answer)?;
        self.prompt()
    }

    /// Waits for `text` to appear.
    fn shows(&mut self, text: &str) -> Result<(), Failed> {
        self.0.exp_string(text).map_err(|error| format!("{text:?} did not appear: {error}"))?;
        Ok(())
    }

    fn control(&mut self, key: char) -> Result<(), Failed> {
        self.0.send_control(key)?;
        Ok(())
    }

    /// Presses Ctrl-D and expects exit status 0.
    fn leave(mut self) -> Result<(), Failed> {
        self.control('d')?;
        self.ends()
    }

    /// Waits for the console to exit with status 0.
    fn ends(mut self) -> Result<(), Failed> {
        self.0.exp_eof()?;
        // rexpect does not export the type of `Exited(process, status)`.
        let ended = format!("{:?}", self.0.process().wait()?);
        if ended.starts_with("Exited") && ended.ends_with(", 0)") {
            Ok(())
        } else {
            Err(ended.into())
        }
    }
}

fn expression(home: &Home) -> Result<(), Failed> {
    let mut console = home.console(&["--vars", "vars.yaml"])?;
    console.ask("service.web.port + 1", "8081")?;
    console.ask("upper(\"a\")", "\"A\"")?;
    console.leave()
}

fn several_lines(home: &Home) -> Result<(), Failed> {
    let mut console = home.console(&[])?;
    console.press("[1,\r")?;
    console.ask("20 + 3]", "[1, 23]")?;
    console.press("<<EOT\r")?;
    console.press("a ${ 1 +\r")?;
    console.press("1 } b\r")?;
    console.ask("EOT", "\"a 2 b\\n\"")?;
    console.press("40 +\r")?;
    console.ask("2", "42")?;
    console.leave()
}

/// Simulates a terminal without bracketed paste, or a user who types ahead.
fn pasted_lines(home: &Home) -> Result<(), Failed> {
    let mut console = home.console(&[])?;
    console.press("x = <<EOT\ra\rEOT\rupper(x)\r40 + 2\r")?;
    console.answers("\"A\\n\"")?;
    console.shows("42")?;
    console.prompt()?;
    console.leave()
}

fn completion(home: &Home) -> Result<(), Failed> {
    let mut console = home.console(&["--vars", "vars.yaml"])?;
    console.press("serv\t.w\t.\t\t")?;
    console.shows("port")?;
    console.shows("protocol")?;
    console.ask("o\t", "8080")?;
    console.press("tri\t\t")?;
    console.shows("trimspace(str: string) -> string")?;
    console.ask("sp\t\" a \")", "\"a\"")?;
    console.ask(":ty\t secret.\t", "string")?;
    console.leave()
}

fn arguments(home: &Home) -> Result<(), Failed> {
    let mut console = home.console(&[])?;
    console.press("upper(")?;
    console.shows("str: string)")?;
    console.ask("\"a\")", "\"A\"")?;
    console.leave()
}

fn assignment(home: &Home) -> Result<(), Failed> {
    let mut console = home.console(&[])?;
    console.press("x = 41\r")?;
    console.prompt()?;
    console.ask("x + 1", "42")?;
    console.leave()
}

fn history(home: &Home) -> Result<(), Failed> {
    let mut console = home.console(&[])?;
    console.ask("[40,\r2 + 3]", "[40, 5]")?;
    console.ask(" \"not kept\"", "\"not kept\"")?;
    console.leave()?;
    let kept = fs::read_to_string(home.history())?;
    assert!(kept.contains("2 + 3") && !kept.contains("not kept"), "{kept}");
    {
        use std::os::unix::fs::PermissionsExt as _;
        let mode = fs::metadata(home.history())?.permissions().mode();
        assert_eq!(mode & 0o777, 0o600);
    }
    let mut console = home.console(&[])?;
    console.ask(UP, "[40, 5]")?;
    console.leave()
}

fn no_history(home: &Home) -> Result<(), Failed> {
    let mut console = home.console(&["--no-history"])?;
    console.ask("40 + 2", "42")?;
    console.leave()?;
    assert!(!home.history().exists());
    Ok(())
}

fn interrupt(home: &Home) -> Result<(), Failed> {
    let mut console = home.console(&[])?;
    console.press("x = 5\r")?;
    console.prompt()?;
    console.press("[1, nope(")?;
    console.shows("nope(")?;
    console.control('c')?;
    console.prompt()?;
    console.press("{ a =\r")?;
    console.prompt()?;
    console.press("[1,\r")?;
    console.control('c')?;
    console.prompt()?;
    console.ask("x * 8", "40")?;
    console.leave()
}

fn interrupt_evaluation(home: &Home) -> Result<(), Failed> {
    let mut console = home.console(&[])?;
    console.press("x = range(1000)\r")?;
    console.prompt()?;
    console.press("length([for a in x : length([for b in x : length([for c in x : c])])])\r")?;
    // The line ends when the editor has given the terminal back, so Ctrl-C is a signal. The
    // evaluation runs long enough for it to arrive.
    console.shows("c])])])")?;
    console.shows("\n")?;
    console.control('c')?;
    console.answers("hcl-")?;
    console.ask("1 + 1", "2")?;
    console.leave()
}

fn leave(home: &Home) -> Result<(), Failed> {
    home.console(&[])?.leave()?;
    for word in [":quit", ":q", "exit"] {
        let mut console = home.console(&[])?;
        console.press(&format!("{word}\r"))?;
        console.ends()?;
    }
    Ok(())
}

fn error(home: &Home) -> Result<(), Failed> {
    let mut console = home.console(&["--vars", "vars.yaml"])?;
    console.press("1 + servce\r")?;
    console.shows("unknown variable `servce`")?;
    console.shows("^^^^^^")?;
    console.answers("did you mean `service`?")?;
    console.ask("]", "[hcl-")?;
    console.ask("40 + 2", "42")?;
    // Errors in an interactive session do not affect the exit status.
    console.leave()
}

fn commands(home: &Home) -> Result<(), Failed> {
    let mut console = home.console(&["--vars", "vars.yaml"])?;
    console.ask(":type [1, \"a\"]", "tuple([number,string])")?;
    console.press(":type [1,\r")?;
    console.ask("true]", "tuple([number,bool])")?;
    console.press(":help join\r")?;
    console.shows("join(separator: string, lists: list(string)...) -> string")?;
    console.answers("separator  ")?;
    console.ask(":help jion", "did you mean `join`?")?;
    console.ask(":help", ":functions [TEXT]")?;
    console.ask(":vars", "service  object({web=object({port=number,protocol=string})})")?;
    console.ask(":functions trimsp", "trimspace  ")?;
    console.ask(":tpye", "did you mean `:type`?")?;
    console.leave()
}

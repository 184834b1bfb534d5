//! Results on a terminal of 80 and of 200 columns: their width, their colors, and the pager.

use std::fs;

use libtest_mimic::{Failed, Trial};
use rexpect::reader::Options;
use rexpect::session::{PtySession, spawn_with_options};
use strata_testing::needs;
use tempfile::TempDir;
use unicode_width::UnicodeWidthStr as _;

use crate::terminal::TIMEOUT_MS;
use crate::trials::trial;

const ROWS: usize = 24;

const HIERA: &str = "version: 5
hierarchy:
  - {name: The role of the host, path: 'roles/of/our/production/fleet/%{facts.role}.yaml'}
  - {name: Common, path: common.yaml}
";

/// Each has a line of more than 80 columns in a pipe.
const REPORTS: [&str; 6] = [
    "lookup profile::monitoring::alerts::recipient --node web1 --explain",
    "lookup profile::monitoring::alerts::recipient --hosts",
    "search example.com",
    "diff --between web1 db1",
    "lint",
    "explain never-wins",
];

type Test = fn(&Terminal) -> Result<(), Failed>;

pub(crate) fn trials() -> Vec<Trial> {
    let tests: [(&str, Test); 7] = [
        ("reports fit", reports_fit),
        ("no text is lost, and data is not broken", text_is_kept),
        ("an explanation has color, and the values that lost", explanation),
        ("a page of a code is rendered", rendered_page),
        ("help fits", help),
        ("only a long result goes to the pager", choice_of_pager),
        ("`less` shows a long result, and the status survives it", less),
    ];
    let mut trials = Vec::new();
    for columns in [80, 200] {
        for (name, test) in tests {
            let run = move || test(&Terminal::new(columns)?);
            trials.push(trial(format!("on {columns} columns: {name}"), run));
        }
    }
    trials
}

/// A shell in a small site.
struct Terminal {
    site: TempDir,
    columns: usize,
}

impl Terminal {
    fn new(columns: usize) -> Result<Self, Failed> {
        let key = "profile::monitoring::alerts::recipient";
        let many = (0..3 * ROWS).map(|number| format!("key{number}: {number}\n"));
        let files = [
            ("hiera.yaml", HIERA.to_owned()),
            ("facts/web1.yaml", "role: web".to_owned()),
            ("facts/db1.yaml", "role: db".to_owned()),
            (
                "data/common.yaml",
                format!("{key}: everyone@example.com\n{}", many.collect::<String>()),
            ),
            (
                "data/roles/of/our/production/fleet/web.yaml",
                format!(
                    "{key}: 网站值班-on-call@example.com\nmotd: {}\nkey1: 1\n",
                    "word ".repeat(50)
                ),
            ),
        ];
        let site = tempfile::tempdir()?;
        for (name, text) in files {
            let path = site.path().join(name);
            fs::create_dir_all(path.parent().ok_or("no parent")?)?;
            fs::write(path, text)?;
        }
        Ok(Self { site, columns })
    }

    /// `line` is for the shell, in which `strata` is the program.
    fn start(&self, line: &str) -> Result<PtySession, Failed> {
        let script = format!(
            "stty rows {ROWS} columns {}; strata() {{ \"$0\" \"$@\"; }}; {line}",
            self.columns
        );
        let mut shell = strata_testing::command("sh");
        shell.args(["-c", &script, env!("CARGO_BIN_EXE_strata")]).current_dir(&self.site);
        shell.env("TERM", "xterm").env("HOME", self.site.path());
        Ok(spawn_with_options(shell, Options::new().timeout_ms(Some(TIMEOUT_MS)))?)
    }

    /// Returns all that the terminal gets.
    fn run(&self, line: &str) -> Result<String, Failed> {
        let text = self.start(line)?.exp_eof()?;
        // rexpect makes a character of each byte.
        let bytes: Result<Vec<u8>, _> = text.chars().map(u8::try_from).collect();
        Ok(String::from_utf8(bytes?)?.replace("\r\n", "\n"))
    }

    fn plain(&self, arguments: &str) -> Result<String, Failed> {
        self.run(&format!("export NO_COLOR=1; strata --no-pager {arguments}"))
    }

    fn piped(&self, arguments: &str) -> Result<String, Failed> {
        self.run(&format!("strata {arguments} 2>&1 | cat"))
    }
}

fn widest(text: &str) -> usize {
    text.lines().map(str::width).max().unwrap_or(0)
}

fn reports_fit(terminal: &Terminal) -> Result<(), Failed> {
    for arguments in REPORTS {
        assert!(widest(&terminal.piped(arguments)?) > 80, "{arguments} tests nothing");
        let text = terminal.plain(arguments)?;
        assert!(widest(&text) <= terminal.columns, "{arguments}:\n{text}");
        assert!(terminal.columns == 80 || widest(&text) > 80, "{arguments}:\n{text}");
    }
    Ok(())
}

fn text_is_kept(terminal: &Terminal) -> Result<(), Failed> {
    let letters = |text: String| text.replace([' ', '\n'], "");
    // The values in these are too short to be cut.
    for arguments in &REPORTS[..3] {
        assert_eq!(letters(terminal.plain(arguments)?), letters(terminal.piped(arguments)?));
    }
    let data = "lookup motd --node web1 --format raw";
    assert_eq!(terminal.plain(data)?, terminal.piped(data)?);
    Ok(())
}

fn explanation(terminal: &Terminal) -> Result<(), Failed> {
    let text = terminal.run(&format!("strata {}", REPORTS[0]))?;
    assert!(text.contains("mwon") && text.contains("everyone@example.com"), "{text:?}");
    assert_eq!(text.matches("web.yaml:1").count(), 1, "{text}");
    assert!(!terminal.plain(REPORTS[0])?.contains('\x1b'));
    Ok(())
}

fn rendered_page(terminal: &Terminal) -> Result<(), Failed> {
    assert!(terminal.piped("explain site-no-facts")?.starts_with("# site-no-facts"));
    let text = terminal.run("strata --no-pager explain site-no-facts")?;
    assert!(text.contains("\x1b[1m") && !text.contains("# "), "{text:?}");
    Ok(())
}

fn help(terminal: &Terminal) -> Result<(), Failed> {
    for arguments in ["-h", "lookup -h", "apply -h"] {
        let text = terminal.plain(arguments)?;
        assert!(text.lines().count() < ROWS && widest(&text) <= 80, "{text}");
    }
    for arguments in ["--help", "lookup --help"] {
        let text = terminal.plain(arguments)?;
        assert!(widest(&text) <= terminal.columns, "{text}");
    }
    Ok(())
}

fn choice_of_pager(terminal: &Terminal) -> Result<(), Failed> {
    let paged_help = terminal.run("export PAGER=\"sed 's/^/paged /'\"; strata lookup --help")?;
    assert!(paged_help.starts_with("paged "), "{paged_help}");
    let long = "strata lookup --all --blame --node db1";
    for (line, is_paged) in [
        (long.to_owned(), true),
        ("strata lookup key7 --hosts".to_owned(), false),
        (format!("{long} --no-pager"), false),
        (format!("{long} | cat"), false),
        (format!("export STRATA_PAGER=; {long}"), false),
        (format!("export STRATA_PAGER=no-such-program; {long}"), false),
    ] {
        let text = terminal.run(&format!("export PAGER=\"sed 's/^/paged /'\"; {line}"))?;
        assert_eq!(text.starts_with("paged "), is_paged, "{line}:\n{text}");
        assert!(text.contains("data/common.yaml:9"), "{line}:\n{text}");
    }
    Ok(())
}

fn less(terminal: &Terminal) -> Result<(), Failed> {
    needs!("less"; Ok(()));
    let many: Vec<_> = (0..3 * ROWS).map(|number| format!("db{number}: 1")).collect();
    let file = terminal.site.path().join("data/roles/of/our/production/fleet/db.yaml");
    fs::write(file, many.join("\n"))?;
    let mut session = terminal.start("strata diff --between web1 db1; echo \"status $?\"")?;
    // This is the prompt of `less`, after the first screen.
    session.exp_regex("\n:")?;
    session.send("q")?;
    session.flush()?;
    session.exp_string("status 4")?;
    Ok(())
}

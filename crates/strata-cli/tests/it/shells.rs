//! Presses Tab in real shells, and runs the completed command.

use std::path::Path;
use std::process::Command;

use libtest_mimic::{Failed, Trial};
use rexpect::reader::Options;
use rexpect::session::spawn_with_options;

use crate::console::Site;
use crate::document::File;
use crate::trials::trial;

/// Generous, to allow for a busy machine.
const TIMEOUT_MS: u64 = 30_000;

const FILES: [(&str, &str); 5] = [
    (
        "my code/test/hiera.yaml",
        "version: 5\nhierarchy:\n  - {name: All, paths: ['%{role}.yaml', all.yaml]}\n",
    ),
    ("my code/test/data/all.yaml", "ntp::servers: for-all\n'odd $(touch run) key': for-odd\n"),
    ("my code/test/data/web.yaml", "ntp::pool: for-web\n"),
    ("hosts/web1.yaml", "role: web\n"),
    ("strata.toml", "[site]\nenvironmentpath = 'my code'\nenvironment = 'test'\n"),
];

/// The keys to type, and what the command then prints.
const LINES: [(&str, &str); 7] = [
    ("strata looku\tntp::s\t", "for-all"),
    ("strata lookup od\t", "for-odd"),
    ("strata lookup 'od\t", "for-odd"),
    ("strata lookup --facts ho\tw\tntp::p\t", "for-web"),
    ("strata lookup --facts hosts --node w\tntp::p\t", "for-web"),
    ("strata lookup --environment=t\tntp::servers", "for-all"),
    ("strata lookup --config my\tt\thi\tntp::s\t", "for-all"),
];

/// The command that starts each shell, and the one that sets it up.
const SHELLS: [(&[&str], &str); 3] = [
    (&["bash", "--norc"], "source <(strata completions bash)"),
    (&["zsh", "--no-rcs"], "autoload compinit; compinit -uD; source <(strata completions zsh)"),
    (&["fish", "--no-config"], "strata completions fish | source"),
];

pub(crate) fn trials() -> Vec<Trial> {
    let trial_of = |(shell, setup): (&'static [&str], &'static str)| {
        trial(format!("completion in {}", shell[0]), move || {
            if strata_testing::has(&[shell[0]]) { in_terminal(shell, setup) } else { Ok(()) }
        })
    };
    let powershell = trial("completion in PowerShell", || {
        if strata_testing::has(&["pwsh"]) { powershell() } else { Ok(()) }
    });
    SHELLS.into_iter().map(trial_of).chain([powershell]).collect()
}

fn in_terminal(shell: &[&str], setup: &str) -> Result<(), Failed> {
    let (site, command) = start(shell)?;
    let mut session = spawn_with_options(command, Options::new().timeout_ms(Some(TIMEOUT_MS)))?;
    session.send_line(setup)?;
    for (keys, printed) in LINES {
        session.send_line(keys)?;
        session.exp_string(printed).map_err(|error| format!("{keys:?}: {error}"))?;
    }
    session.send_line("exit")?;
    session.exp_eof()?;
    assert!(!site.directory().join("run").exists(), "a key ran as a command");
    Ok(())
}

/// PowerShell calls `TabExpansion2` when the user presses Tab.
fn powershell() -> Result<(), Failed> {
    let script = r#"
        strata completions powershell | Out-String | Invoke-Expression
        foreach ($line in "strata lookup ntp::s", "strata lookup od", "strata lookup -f hosts --node web1 ntp::p") {
            $found = TabExpansion2 $line $line.Length
            Invoke-Expression ($line.Substring(0, $found.ReplacementIndex) + $found.CompletionMatches[0].CompletionText)
        }
        $line = 'strata lookup --node $(touch run) n'
        $null = TabExpansion2 $line $line.Length"#;
    let (site, mut command) = start(&["pwsh", "-NoProfile", "-Command", script])?;
    let output = command
        .env("POWERSHELL_TELEMETRY_OPTOUT", "1")
        .env("POWERSHELL_UPDATECHECK", "Off")
        .output()?;
    let printed = String::from_utf8_lossy(&output.stdout);
    assert_eq!(printed, "\"for-all\"\n\"for-odd\"\n\"for-web\"\n", "{output:?}");
    assert!(!site.directory().join("run").exists(), "an unfinished line ran");
    Ok(())
}

fn start(words: &[&str]) -> Result<(Site, Command), Failed> {
    let site = Site::new(&FILES.map(|(name, text)| File { name: name.into(), text: text.into() }))?;
    let programs = Path::new(env!("CARGO_BIN_EXE_strata")).with_file_name("");
    let mut command = strata_testing::command(words[0]);
    command.args(&words[1..]).current_dir(site.directory());
    command.env("PATH", strata_testing::search_path(&[&programs]));
    command.env("HOME", site.directory()).env("TERM", "vt100");
    Ok((site, command))
}

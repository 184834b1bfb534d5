//! Cases and examples cannot change this machine. No source named here exists, in case they could.

use std::os::unix::fs::symlink;

use libtest_mimic::{Failed, Trial};

use crate::console::Site;
use crate::manual::with_current_output;
use crate::trials::trial;

pub(crate) fn trials() -> Vec<Trial> {
    vec![
        trial("guard: a case needs a scratch root", a_case_needs_a_scratch_root),
        trial("guard: the manual runs in a copy", the_manual_runs_in_a_copy),
    ]
}

fn a_case_needs_a_scratch_root() -> Result<(), Failed> {
    let (site, outside) = (Site::new(&[])?, tempfile::tempdir()?);
    symlink(&outside, site.directory().join("link"))?;
    for (arguments, is_allowed) in [
        ("apply missing", false),
        ("-v --color never plan missing", false),
        ("apply missing --root new/../../missing", false),
        ("apply missing --root=link", false),
        ("apply -- --root=.", false),
        ("bundle extract missing --root link", false),
        ("-C . apply missing", false),
        ("-C link apply missing --root .", false),
        ("apply missing --directory=link --root .", false),
        ("-C . apply missing --root .", true),
        ("apply missing --root .", true),
        ("plan --root=new missing", true),
        ("apply --help", true),
        ("explain apply", true),
    ] {
        let result = site.run(&format!("$ strata {arguments}"));
        assert_eq!(result.is_ok(), is_allowed, "{arguments}: {result:?}");
    }
    Ok(())
}

fn the_manual_runs_in_a_copy() -> Result<(), Failed> {
    let run = |command| with_current_output(&format!("\n```console\n$ {command}\n```"));
    for _ in 0..2 {
        run("mkdir examples/new\n$ mkdir -p a/b c\n$ strata plan missing --root a/b")?;
    }
    for command in ["strata apply missing", "cd ..", "mkdir -p ..", "mkdir a/b"] {
        assert!(run(command).is_err(), "{command}");
    }
    Ok(())
}

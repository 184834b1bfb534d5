//! `strata console` and `strata eval` with piped standard input.

use std::io::Write as _;
use std::process::Stdio;

use libtest_mimic::{Failed, Trial};

use crate::trials::trial;

pub(crate) fn trials() -> Vec<Trial> {
    vec![
        trial("piped: the console prints no prompts", console),
        trial(
            "piped: the console continues after an error and exits with status 2",
            continues_after_errors,
        ),
        trial("piped: the console reports incomplete input", incomplete_input),
        trial("piped: eval takes an expression, a template or a body", eval),
    ]
}

/// Runs the program, checks standard output and the exit status, and returns standard error.
fn check(arguments: &[&str], input: &str, expected: &str, status: i32) -> Result<String, Failed> {
    let mut child = strata_testing::command(env!("CARGO_BIN_EXE_strata"))
        .args(arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()?;
    child.stdin.take().ok_or("no pipe")?.write_all(input.as_bytes())?;
    let output = child.wait_with_output()?;
    let errors = String::from_utf8(output.stderr)?;
    assert_eq!(String::from_utf8(output.stdout)?, expected, "{errors}");
    assert_eq!(output.status.code(), Some(status), "{errors}");
    Ok(errors)
}

fn console() -> Result<(), Failed> {
    let input = "# a comment\n\nx = [1,\n  2]\n{ a = x,\nb = null }\n<<EOT\n${x[0]} é\nEOT\n:type x\n:q\n1\n";
    let answers = "{ a = [1, 2], b = null }\n\"1 é\\n\"\ntuple([number,number])\n";
    let errors = check(&["console"], input, answers, 0)?;
    assert_eq!(errors, "");
    Ok(())
}

fn continues_after_errors() -> Result<(), Failed> {
    let errors = check(&["console"], "1 + nope\n40 + 2\n:nope\nx = ]\n", "42\n", 2)?;
    assert_eq!(errors.matches("error[").count(), 3, "{errors}");
    assert!(errors.contains("1 | 1 + nope\n  |     ^^^^"), "{errors}");
    assert!(errors.contains("1 | x = ]\n  |     ^"), "{errors}");
    Ok(())
}

fn incomplete_input() -> Result<(), Failed> {
    let errors = check(&["console"], "1\n[1,\n2\n", "1\n", 2)?;
    assert!(errors.contains("hcl-unclosed-bracket"), "{errors}");
    Ok(())
}

fn eval() -> Result<(), Failed> {
    check(&["eval", "-"], "1 +\n1\n", "2\n", 0)?;
    check(&["eval", "-", "--template", "--format", "raw"], "a ${1}\n", "a 1\n", 0)?;
    check(&["eval", "-"], "a = 1\nb {\n  c = [2]\n}\n", "{\"a\":1,\"b\":{\"c\":[2]}}\n", 0)?;
    let errors = check(&["eval", "-"], "a = [1\n", "", 2)?;
    assert!(errors.contains("<stdin>:1:"), "{errors}");
    Ok(())
}

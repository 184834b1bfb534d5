//! Gets the password for `sudo` on the hosts.

use std::fs;
use std::process::{Command, Stdio};

use strata_diagnostics::Diagnostics;
use strata_rollout::deploy::SudoPassword;
use zeroize::Zeroizing;

use crate::commands::rollout::SudoArgs;
use crate::report::usage;

impl SudoArgs {
    pub(super) fn password(&self) -> Result<Option<SudoPassword>, Diagnostics> {
        let (text, hint) = if let Some(path) = &self.file {
            let text = fs::read_to_string(path);
            (
                text.map_err(|why| format!("`{}`: {why}", path.display())),
                "put it on the first line of the file",
            )
        } else if let Some(command) = &self.command {
            (output_of(command), "let the command print it on its first line")
        } else if self.asks {
            let text = rpassword::prompt_password("Password for sudo: ");
            (
                text.map_err(|why| why.to_string()),
                "without a terminal, pass `--sudo-password-file FILE`",
            )
        } else {
            return Ok(None);
        };
        let password = text.and_then(|text| {
            SudoPassword::new(&Zeroizing::new(text)).ok_or_else(|| "it is empty".to_owned())
        });
        password
            .map(Some)
            .map_err(|why| usage(format!("cannot get the password for `sudo`: {why}"), hint))
    }
}

/// The command keeps the terminal, where a password manager may ask for its own password.
fn output_of(command: &str) -> Result<String, String> {
    let mut shell = Command::new("sh");
    shell.args(["-c", command]).stdin(Stdio::null()).stderr(Stdio::inherit());
    let output = shell.output().map_err(|why| format!("cannot run `sh`: {why}"))?;
    if !output.status.success() {
        return Err(format!("the command has failed ({})", output.status));
    }
    String::from_utf8(output.stdout).map_err(|_| "it is not UTF-8".to_owned())
}

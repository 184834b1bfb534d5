//! Gives `sudo` its password.
//!
//! The password travels only after `sudo` has asked for it. Otherwise a host that needs none would pass it on to the
//! command as input, which `log_input` records. So `sudo` prints its prompt to the stream of answers.

use std::fmt;
use std::io::{self, BufRead, Write};

use zeroize::Zeroizing;

use super::protocol::{self, MARK};

const PROMPT: &str = "strata-deploy-password:";

/// The most that a shell and `sudo` may print before the first answer.
const MAX_NOISE_BYTES: usize = 1 << 20;

/// The password of the user on the hosts.
#[derive(Clone)]
pub struct SudoPassword(Zeroizing<String>);

impl SudoPassword {
    /// Takes the first line of a text. Returns `None` if that is empty.
    pub fn new(text: &str) -> Option<Self> {
        let line = text.split(['\n', '\r']).next().filter(|it| !it.is_empty())?;
        Some(Self(Zeroizing::new(format!("{line}\n"))))
    }

    /// Returns the start of a script, which puts the way to become root into `$sudo`.
    pub(super) fn choose_sudo() -> String {
        format!(r#"sudo=; [ "$(id -u)" = 0 ] || sudo="sudo -S -p {PROMPT}""#)
    }

    /// Like [`protocol::read`], and answers the prompt on the way. All other lines go to `noise`.
    pub(super) fn log_in(
        &self,
        output: &mut impl BufRead,
        input: &mut impl Write,
        noise: &mut impl Write,
    ) -> io::Result<Option<Vec<u8>>> {
        let mut line = Vec::new();
        let mut has_answered = false;
        for _ in 0..MAX_NOISE_BYTES {
            let Some(&byte) = output.fill_buf()?.first() else { return Ok(None) };
            output.consume(1);
            line.push(byte);
            if line.ends_with(MARK.as_bytes()) {
                return protocol::read(&mut io::Read::chain(MARK.as_bytes(), output));
            }
            if line.ends_with(PROMPT.as_bytes()) {
                // Each further try would count towards a lock of the account.
                if std::mem::replace(&mut has_answered, true) {
                    return Err(io::Error::other("`sudo` refuses the password"));
                }
                input.write_all(self.0.as_bytes())?;
                input.flush()?;
                line.clear();
            } else if byte == b'\n' {
                noise.write_all(&std::mem::take(&mut line))?;
            }
        }
        Err(io::Error::other("the answer is too long"))
    }
}

impl fmt::Debug for SudoPassword {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("SudoPassword(…)")
    }
}

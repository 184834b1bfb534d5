//! Reads and writes the lines of `fstab(5)`. The kernel lists its mounts in the same format.

use std::fmt::{self, Write as _};
use std::path::PathBuf;

#[derive(Clone, PartialEq, Eq)]
pub(super) struct MountEntry {
    pub(super) device: String,
    pub(super) path: PathBuf,
    pub(super) fstype: String,
    pub(super) options: String,
    pub(super) dump: u32,
    pub(super) pass: u32,
}

/// The characters that a field writes in octal (`getmntent(3)`). The backslash must be last.
const ESCAPES: [(&str, &str); 4] =
    [(" ", r"\040"), ("\t", r"\011"), ("\n", r"\012"), ("\\", r"\134")];

impl MountEntry {
    /// Returns `None` for a comment or an incomplete line.
    pub(super) fn parse(line: &[u8]) -> Option<Self> {
        let line = String::from_utf8_lossy(&line[..line.len() - comment(line).len()]);
        let mut fields = line.split_ascii_whitespace().map(unescape);
        Some(Self {
            device: fields.next().filter(|first| !first.starts_with('#'))?,
            path: fields.next()?.into(),
            fstype: fields.next()?,
            options: fields.next().unwrap_or_else(|| "defaults".to_owned()),
            dump: fields.next().and_then(|it| it.parse().ok()).unwrap_or(0),
            pass: fields.next().and_then(|it| it.parse().ok()).unwrap_or(0),
        })
    }

    pub(super) fn has_option(&self, name: &str) -> bool {
        self.options.split(',').any(|option| option == name)
    }
}

impl fmt::Display for MountEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for field in [&*self.device, &self.path.to_string_lossy(), &self.fstype, &self.options] {
            f.write_str(&escape(field))?;
            f.write_char(' ')?;
        }
        write!(f, "{} {}", self.dump, self.pass)
    }
}

/// Returns the comment after the fields of a line, with the space before it.
pub(super) fn comment(line: &[u8]) -> &[u8] {
    let start = line.windows(2).position(|pair| pair[0].is_ascii_whitespace() && pair[1] == b'#');
    &line[start.unwrap_or(line.len())..]
}

fn escape(field: &str) -> String {
    ESCAPES.iter().rev().fold(field.to_owned(), |text, (plain, code)| text.replace(plain, code))
}

fn unescape(field: &str) -> String {
    ESCAPES.iter().fold(field.to_owned(), |text, (plain, code)| text.replace(code, plain))
}

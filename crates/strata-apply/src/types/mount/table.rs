//! Reads and writes the lines of `fstab(5)`. The kernel lists its mounts in the same format.

use std::path::PathBuf;

use crate::schema::mount::unescape;

#[derive(Clone, PartialEq, Eq)]
pub(super) struct MountEntry {
    pub(super) device: String,
    pub(super) path: PathBuf,
    pub(super) fstype: String,
    pub(super) options: String,
    pub(super) dump: u32,
    pub(super) pass: u32,
}

/// The characters that a field writes in octal (`getmntent(3)`). The backslash must be first.
const ESCAPES: [(&str, &str); 4] =
    [("\\", r"\134"), (" ", r"\040"), ("\t", r"\011"), ("\n", r"\012")];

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

    /// Writes the entry in place of a line, which may be empty. The comment and the equal fields stay as they are.
    pub(super) fn to_line(&self, old_line: &[u8]) -> Vec<u8> {
        let mut old_fields =
            old_line.split(u8::is_ascii_whitespace).filter(|field| !field.is_empty());
        let mut line = Vec::new();
        for field in [&*self.device, &self.path.to_string_lossy(), &self.fstype, &self.options] {
            match old_fields.next() {
                Some(old) if unescape(&String::from_utf8_lossy(old)) == field => line.extend(old),
                _ => line.extend(escape(field).bytes()),
            }
            line.push(b' ');
        }
        line.extend(format!("{} {}", self.dump, self.pass).bytes());
        line.extend(comment(old_line));
        line
    }
}

/// Returns the comment after the fields of a line, with the space before it.
fn comment(line: &[u8]) -> &[u8] {
    let start = line.windows(2).position(|pair| pair[0].is_ascii_whitespace() && pair[1] == b'#');
    &line[start.unwrap_or(line.len())..]
}

fn escape(field: &str) -> String {
    ESCAPES.iter().fold(field.to_owned(), |text, (plain, code)| text.replace(plain, code))
}

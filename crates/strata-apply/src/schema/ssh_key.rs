//! The properties of an `ssh_key`, and the lines of `sshd(8)`, "`AUTHORIZED_KEYS` FILE FORMAT".

use std::path::PathBuf;

use base64ct::{Base64, Encoding as _};

use super::Desired;
use super::account::Database;
use super::claims::{Claims, Declared, Thing};
use crate::properties::Properties;

/// Relative to the home directory.
pub(crate) const DEFAULT_FILE: &str = ".ssh/authorized_keys";

#[derive(Clone)]
pub(crate) struct SshKeys {
    pub(crate) user: String,
    pub(crate) path: Option<PathBuf>,
    pub(crate) keys: Vec<Key>,
    pub(crate) is_exclusive: bool,
    pub(crate) is_present: bool,
    pub(crate) is_secret: bool,
}

/// A line of the form `[OPTIONS] TYPE BASE64 [COMMENT]`.
#[derive(Clone)]
pub(crate) struct Key {
    pub(crate) line: String,
    /// The decoded key, which is its identity.
    pub(crate) blob: Vec<u8>,
    pub(crate) comment: String,
    kind: String,
}

pub(super) fn read(p: &mut Properties<'_>) -> Box<dyn Desired> {
    p.choice("provider", &[("posix", ())]);
    p.instead_of("key", "write `keys`, which takes a list");
    p.instead_of("options", "put the options before the key, as in `authorized_keys`");
    p.require("user");
    p.require("keys");
    let resource = SshKeys {
        user: p.string("user").unwrap_or_default(),
        path: p.clean_path("path"),
        keys: read_keys(p),
        is_exclusive: p.flag("exclusive"),
        is_present: p.is_present(),
        is_secret: p.is_secret("keys"),
    };
    if resource.is_exclusive && !resource.is_present {
        let message = "`exclusive` only applies when `ensure` is `present`";
        p.invalid("exclusive", message, "to remove all keys, keep `exclusive` and set `keys = []`");
    }
    Box::new(resource)
}

fn read_keys(p: &mut Properties<'_>) -> Vec<Key> {
    let mut keys: Vec<Key> = Vec::new();
    for (number, line) in (1..).zip(p.strings("keys").unwrap_or_default()) {
        // The content of a `.pub` file ends with a newline.
        let key =
            Key::parse(&line).filter(|key| key.is_whole() && !key.line.contains(['\n', '\r']));
        match key {
            Some(key) if keys.iter().any(|other| other.blob == key.blob) => {
                p.invalid("keys", format!("entry {number} of `keys` repeats a key"), "remove it");
            }
            Some(key) => keys.push(key),
            None => {
                let help = "give one whole line, such as \"ssh-ed25519 AAAA… ann@laptop\"";
                p.invalid("keys", format!("entry {number} of `keys` is not a public key"), help);
            }
        }
    }
    keys
}

impl Declared for SshKeys {
    fn claims(&self) -> Claims {
        // Only the host knows the home. If it is elsewhere, the user still comes first.
        let home =
            if self.user == "root" { "/root".into() } else { format!("/home/{}", self.user) };
        let path = self.path.clone().unwrap_or_else(|| PathBuf::from(home).join(DEFAULT_FILE));
        let user = Thing::Account(Database::Users, self.user.clone());
        Claims::default().needing([user, Thing::Path(path)])
    }
}

impl Key {
    /// Returns `None` for a comment, and for a line without a key.
    pub(crate) fn parse(line: &str) -> Option<Self> {
        let line = line.trim_ascii();
        if line.starts_with('#') {
            return None;
        }
        // As in sshd, a line has options if it does not start with a key.
        Self::starting(line, line).or_else(|| Self::starting(after_options(line)?, line))
    }

    /// Reads the key at the start of `rest`, which is the end of `line`.
    fn starting(rest: &str, line: &str) -> Option<Self> {
        let (kind, rest) = first_word(rest);
        let (encoded, comment) = first_word(rest);
        let blob = Base64::decode_vec(encoded).ok()?;
        first_field(&blob).filter(|_| !kind.contains('"'))?;
        Some(Self { line: line.into(), blob, comment: comment.into(), kind: kind.into() })
    }

    /// Whether the blob has its type and then complete fields, which a truncated copy does not.
    fn is_whole(&self) -> bool {
        let Some((kind, mut rest)) = first_field(&self.blob) else { return false };
        let has_fields = !rest.is_empty();
        while let Some((_, next)) = first_field(rest) {
            rest = next;
        }
        kind == self.kind.as_bytes() && has_fields && rest.is_empty()
    }
}

/// Options end at the first space outside double quotes. `\"` is a literal quote.
fn after_options(line: &str) -> Option<&str> {
    let mut is_quoted = false;
    let mut previous = ' ';
    for (at, c) in line.char_indices() {
        match c {
            '"' if previous != '\\' => is_quoted = !is_quoted,
            ' ' | '\t' if !is_quoted => return Some(line[at..].trim_ascii_start()),
            _ => {}
        }
        previous = c;
    }
    None
}

fn first_word(text: &str) -> (&str, &str) {
    let (word, rest) = text.split_once([' ', '\t', '\r']).unwrap_or((text, ""));
    (word, rest.trim_ascii_start())
}

/// Splits off a field, which has its length in front (RFC 4251, section 5).
fn first_field(blob: &[u8]) -> Option<(&[u8], &[u8])> {
    let (length, rest) = blob.split_first_chunk()?;
    rest.split_at_checked(u32::from_be_bytes(*length) as usize)
}

/// Options and comments may change around the same key, which is the longest word of its line.
pub(crate) fn encoded_key_in(line: &str) -> &str {
    line.split_whitespace().max_by_key(|word| word.len()).unwrap_or_default()
}

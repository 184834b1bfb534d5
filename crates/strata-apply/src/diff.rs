//! Describes how a file's content changes.

use std::io::{self, Read};

use sha2::{Digest, Sha256};
use similar::TextDiff;

/// Larger files are described by size and digest.
const MAX_TEXT_BYTES: usize = 1 << 20;

/// Returns a unified diff without context for text, and sizes and digests for anything else.
pub(crate) fn describe(mut old: impl Read, new: &[u8]) -> io::Result<String> {
    let mut start = Vec::new();
    old.by_ref().take(MAX_TEXT_BYTES as u64 + 1).read_to_end(&mut start)?;
    if let (Some(old), Some(new)) = (text(&start), text(new)) {
        let diff = TextDiff::from_lines(old, new);
        return Ok(diff.unified_diff().context_radius(0).to_string());
    }
    let sides = [('-', sha256(start.chain(old))?), ('+', sha256(new)?)];
    let line = |(sign, (digest, size))| match size {
        0 => String::new(),
        _ => format!("{sign}{size} bytes, sha256:{digest}\n"),
    };
    Ok(sides.map(line).concat())
}

/// Returns the hexadecimal digest and the number of bytes.
pub(crate) fn sha256(mut reader: impl Read) -> io::Result<(String, u64)> {
    let (mut hasher, mut size, mut buffer) = (Sha256::new(), 0, vec![0; 1 << 16]);
    loop {
        match reader.read(&mut buffer)? {
            0 => return Ok((hex::encode(hasher.finalize()), size)),
            read => {
                hasher.update(&buffer[..read]);
                size += read as u64;
            }
        }
    }
}

pub(crate) fn sha256_of(bytes: &[u8]) -> String {
    hex::encode(Sha256::digest(bytes))
}

fn text(bytes: &[u8]) -> Option<&str> {
    let is_text = bytes.len() <= MAX_TEXT_BYTES && !bytes.contains(&0);
    is_text.then(|| str::from_utf8(bytes).ok())?
}

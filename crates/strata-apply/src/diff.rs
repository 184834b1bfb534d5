//! Describes how a file's content changes.

use std::io::{self, Read};

use sha2::{Digest, Sha256};
use similar::TextDiff;

/// Larger files are described by size and digest.
const MAX_TEXT_BYTES: usize = 1 << 20;

/// Returns a unified diff without context for text, and sizes and digests for anything else.
///
/// `shown_lines` takes the secrets out of a text. If it refuses one, there is no diff.
pub(crate) fn describe(
    mut old: impl Read,
    new: &[u8],
    shown_lines: &dyn Fn(&str) -> Option<Vec<String>>,
) -> io::Result<Option<String>> {
    let mut start = Vec::new();
    old.by_ref().take(MAX_TEXT_BYTES as u64 + 1).read_to_end(&mut start)?;
    if let (Some(old), Some(new)) = (text(&start), text(new)) {
        let shown = shown_lines(old).zip(shown_lines(new));
        return Ok(
            shown.map(|(shown_old, shown_new)| unified([old, new], [&shown_old, &shown_new]))
        );
    }
    let sides = [('-', sha256(start.chain(old))?), ('+', sha256(new)?)];
    let line = |(sign, (digest, size))| match size {
        0 => String::new(),
        _ => format!("{sign}{size} bytes, sha256:{digest}\n"),
    };
    Ok(Some(sides.map(line).concat()))
}

/// Compares the real lines, and prints the shown ones.
fn unified(texts: [&str; 2], [shown_old, shown_new]: [&[String]; 2]) -> String {
    let [old, new] = texts.map(|text| text.split_inclusive('\n').collect::<Vec<_>>());
    let diff = TextDiff::from_slices(&old, &new);
    let mut out = String::new();
    for hunk in diff.unified_diff().context_radius(0).iter_hunks() {
        out.extend([&hunk.header().to_string(), "\n"]);
        for change in hunk.iter_changes() {
            let line = match (change.old_index(), change.new_index()) {
                (Some(at), _) => format!("-{}", shown_old[at]),
                (None, at) => format!("+{}", shown_new[at.unwrap_or_default()]),
            };
            out += &line;
            if !line.ends_with('\n') {
                out += "\n\\ No newline at end of file\n";
            }
        }
    }
    out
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

pub(crate) fn sha256_of(bytes: impl AsRef<[u8]>) -> String {
    hex::encode(Sha256::digest(bytes))
}

fn text(bytes: &[u8]) -> Option<&str> {
    let is_text = bytes.len() <= MAX_TEXT_BYTES && !bytes.contains(&0);
    is_text.then(|| str::from_utf8(bytes).ok())?
}

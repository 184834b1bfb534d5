//! Canonical `ustar` archives (POSIX.1-1988) of regular files.
//!
//! Each file is a 512-byte header followed by its content, zero-padded to a multiple of 512. Two
//! zero blocks end the archive.

const BLOCK: usize = 512;

/// The size field has eleven octal digits.
const MAX_CONTENT: u64 = 0o77_777_777_777;

const SIZE: std::ops::Range<usize> = 124..136;

const CHECKSUM: std::ops::Range<usize> = 148..156;

/// Computes the size of an archive from the sizes of its files.
pub(super) fn size(contents: impl Iterator<Item = usize>) -> usize {
    let files = contents.map(|len| len.saturating_add(padding(len)).saturating_add(BLOCK));
    files.fold(2 * BLOCK, usize::saturating_add)
}

/// Appends a file, or returns `false` if it is too large. `name` must fit in 100 bytes.
pub(super) fn add(archive: &mut Vec<u8>, name: &str, content: &[u8]) -> bool {
    let Some(header) = header(name, content.len()) else { return false };
    archive.extend_from_slice(&header);
    archive.extend_from_slice(content);
    archive.resize(archive.len() + padding(content.len()), 0);
    true
}

pub(super) fn end(archive: &mut Vec<u8>) {
    archive.resize(archive.len() + 2 * BLOCK, 0);
}

/// Builds the canonical header: mode 0600, owner and group 0, time 0. Returns `None` if `len` is
/// too large.
fn header(name: &str, len: usize) -> Option<[u8; BLOCK]> {
    if len as u64 > MAX_CONTENT {
        return None;
    }
    let mut header = [0; BLOCK];
    let mut put = |at: usize, text: &str| {
        header[at..at + text.len()].copy_from_slice(text.as_bytes());
    };
    put(0, name);
    put(100, "0000600");
    put(108, "0000000");
    put(116, "0000000");
    put(SIZE.start, &format!("{len:011o}"));
    put(136, "00000000000");
    put(CHECKSUM.start, "        ");
    put(156, "0");
    put(257, "ustar\x0000");
    put(329, "0000000");
    put(337, "0000000");
    let sum: u32 = header.iter().map(|byte| u32::from(*byte)).sum();
    header[CHECKSUM].copy_from_slice(format!("{sum:06o}\0 ").as_bytes());
    Some(header)
}

const fn padding(len: usize) -> usize {
    len.wrapping_neg() % BLOCK
}

pub(super) struct Archive<'a> {
    bytes: &'a [u8],
    at: usize,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct ArchiveError {
    pub(super) offset: usize,
    pub(super) problem: &'static str,
}

impl<'a> Archive<'a> {
    pub(super) const fn new(bytes: &'a [u8]) -> Self {
        Self { bytes, at: 0 }
    }

    /// Reads the next file, which must have exactly the header that [`add`] writes for `name`.
    pub(super) fn file(&mut self, name: &str) -> Result<&'a [u8], ArchiveError> {
        let broken = |offset, problem| ArchiveError { offset, problem };
        let rest = &self.bytes[self.at..];
        let Some((found, rest)) = rest.split_first_chunk::<BLOCK>() else {
            return Err(broken(self.bytes.len(), "expected a header, found the end of the file"));
        };
        let len = octal(&found[SIZE]).ok_or(broken(self.at + SIZE.start, "invalid size field"))?;
        let expected = header(name, len).unwrap_or([0; BLOCK]);
        if let Some(at) = (0..BLOCK).find(|at| found[*at] != expected[*at]) {
            return Err(broken(self.at + at, "unexpected header"));
        }
        let start = self.at + BLOCK;
        let ends_early = broken(self.bytes.len(), "the file is truncated");
        let Some((content, rest)) = rest.split_at_checked(len) else { return Err(ends_early) };
        let Some(zeros) = rest.get(..padding(len)) else { return Err(ends_early) };
        if let Some(at) = zeros.iter().position(|byte| *byte != 0) {
            return Err(broken(start + len + at, "non-zero padding"));
        }
        self.at = start + len + zeros.len();
        Ok(content)
    }

    /// Checks that the archive ends here.
    pub(super) fn end(&self) -> Result<(), ArchiveError> {
        let rest = &self.bytes[self.at..];
        if let Some(at) = rest.iter().position(|byte| *byte != 0) {
            return Err(ArchiveError {
                offset: self.at + at,
                problem: "trailing data after the last entry",
            });
        }
        if rest.len() == 2 * BLOCK {
            return Ok(());
        }
        Err(ArchiveError { offset: self.bytes.len(), problem: "invalid end-of-archive marker" })
    }
}

/// Parses a NUL-terminated octal field.
fn octal(field: &[u8]) -> Option<usize> {
    let (0, digits) = field.split_last()? else { return None };
    digits.iter().try_fold(0, |number: usize, digit| match digit {
        b'0'..=b'7' => Some(number << 3 | usize::from(digit - b'0')),
        _ => None,
    })
}

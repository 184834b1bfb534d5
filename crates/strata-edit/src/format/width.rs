//! Measures lines in columns.

use unicode_segmentation::UnicodeSegmentation as _;

/// Returns the width of a token: its number of grapheme clusters.
pub(crate) fn columns(token: &str) -> usize {
    if token.bytes().all(is_plain) { token.len() } else { token.graphemes(true).count() }
}

/// Whether a byte is a column of its own.
fn is_plain(byte: u8) -> bool {
    byte.is_ascii() && byte != b'\r'
}

/// Measures the formatted line, without its indentation, from offsets in the source.
///
/// Few lines need measuring, and counting clusters is slow. So it only notes the tokens that are
/// not plain.
pub(super) struct Ruler<'t> {
    text: &'t str,
    /// The offset that has width 0, after allowing for resized gaps and measured tokens.
    origin: i64,
    /// The tokens of the line that are neither plain nor measured.
    wide: Vec<&'t str>,
    /// The next tokens are plain up to this offset.
    plain_until: u32,
}

impl<'t> Ruler<'t> {
    pub(super) fn new(text: &'t str) -> Self {
        Self { text, origin: 0, wide: Vec::new(), plain_until: 0 }
    }

    pub(super) fn start_line(&mut self, at: u32) {
        self.origin = at.into();
        self.wide.clear();
    }

    /// Call this for every token of the line.
    #[inline]
    pub(super) fn note(&mut self, start: u32, end: u32) {
        if end > self.plain_until {
            self.note_wide(start as usize, end as usize);
        }
    }

    #[cold]
    fn note_wide(&mut self, start: usize, end: usize) {
        self.wide.push(&self.text[start..end]);
        let rest = &self.text.as_bytes()[end..];
        let is_all_plain =
            |chunk: &&[u8; 32]| chunk.iter().fold(true, |all, it| all & is_plain(*it));
        let whole = rest.as_chunks::<32>().0.iter().take_while(is_all_plain).count() * 32;
        let more = rest[whole..].iter().take_while(|byte| is_plain(**byte)).count();
        self.plain_until = u32::try_from(end + whole + more).unwrap_or(u32::MAX);
    }

    /// Allows for a gap of `len` bytes that becomes `spaces` wide.
    pub(super) fn resize(&mut self, len: u32, spaces: u32) {
        self.origin += i64::from(len) - i64::from(spaces);
    }

    /// Returns the width of the line up to `end`, which is the end of its last token so far.
    #[inline]
    pub(super) fn width(&mut self, end: u32) -> u32 {
        while let Some(token) = self.wide.pop() {
            self.resize(token.len() as u32, columns(token) as u32);
        }
        u32::try_from(i64::from(end) - self.origin).unwrap_or(u32::MAX)
    }
}

//! The bytes of a string.
#![expect(clippy::rc_buffer, reason = "a buffer grows in place unless a view shares it")]

use std::hash::{Hash, Hasher};
use std::ops::{Deref, Range};
use std::rc::Rc;

use arcstr::ArcStr;

const FIRST_CAPACITY: usize = 64;

/// The encodings that Strata has. US-ASCII counts as UTF-8.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Encoding {
    /// The bytes may still be invalid.
    Utf8,
    /// ASCII-8BIT
    Binary,
}

/// Valid UTF-8 that is cheap to clone.
#[derive(Clone)]
pub struct Str(Buffer);

#[derive(Clone)]
enum Buffer {
    Shared(ArcStr),
    Own(Rc<String>),
}

impl Deref for Str {
    type Target = str;

    #[inline]
    fn deref(&self) -> &str {
        match &self.0 {
            Buffer::Shared(text) => text,
            Buffer::Own(text) => text,
        }
    }
}

impl From<&Str> for ArcStr {
    fn from(text: &Str) -> Self {
        match &text.0 {
            Buffer::Shared(text) => text.clone(),
            Buffer::Own(text) => text.as_str().into(),
        }
    }
}

/// Bytes with an encoding. Equality is that of Ruby.
#[derive(Clone)]
pub struct Text {
    bytes: Bytes,
    encoding: Encoding,
    is_ascii: bool,
    /// Whether the encoding is certain not to stand in for US-ASCII.
    is_declared: bool,
}

#[derive(Clone)]
enum Bytes {
    /// Ruby sees the same characters as Rust.
    Valid(Str),
    Raw(Rc<Vec<u8>>),
}

impl Text {
    /// Takes any bytes.
    pub fn new(bytes: Vec<u8>, encoding: Encoding) -> Self {
        let is_ascii = bytes.is_ascii();
        let bytes = match String::from_utf8(bytes) {
            Ok(text) if encoding == Encoding::Utf8 || is_ascii => {
                Bytes::Valid(Str(Buffer::Own(Rc::new(text))))
            }
            Ok(text) => Bytes::Raw(Rc::new(text.into_bytes())),
            Err(error) => Bytes::Raw(Rc::new(error.into_bytes())),
        };
        Self { bytes, encoding, is_ascii, is_declared: false }
    }

    /// Makes another text in the same encoding.
    pub(crate) fn with_bytes(&self, bytes: impl Into<Vec<u8>>) -> Self {
        Self { is_declared: !self.may_be_us_ascii(), ..Self::new(bytes.into(), self.encoding) }
    }

    /// Copies some bytes.
    pub(crate) fn part(&self, range: Range<usize>) -> Self {
        match self.valid().and_then(|text| text.get(range.clone())) {
            Some(part) => Self {
                encoding: self.encoding,
                is_declared: !self.may_be_us_ascii(),
                ..part.into()
            },
            None => self.with_bytes(&self.bytes()[range]),
        }
    }

    /// Says that Ruby has exactly this encoding for it.
    pub(crate) fn declared(self) -> Self {
        Self { is_declared: true, ..self }
    }

    /// Whether Ruby may have it in US-ASCII, as it has `1.to_s`.
    pub(crate) const fn may_be_us_ascii(&self) -> bool {
        self.is_ascii && !self.is_declared
    }

    pub(crate) const fn is_ascii(&self) -> bool {
        self.is_ascii
    }

    /// Whether Ruby can join the two.
    pub(crate) fn goes_with(&self, other: &Self) -> bool {
        self.encoding == other.encoding || self.is_ascii || other.is_ascii
    }

    /// The number of bytes.
    pub(crate) fn size(&self) -> usize {
        self.bytes().len()
    }

    /// Its bytes.
    #[inline]
    pub fn bytes(&self) -> &[u8] {
        match &self.bytes {
            Bytes::Valid(text) => text.as_bytes(),
            Bytes::Raw(bytes) => bytes,
        }
    }

    /// Its encoding.
    pub const fn encoding(&self) -> Encoding {
        self.encoding
    }

    /// Returns `None` for invalid UTF-8, and for a binary string with more than ASCII.
    pub const fn valid(&self) -> Option<&Str> {
        if let Bytes::Valid(text) = &self.bytes { Some(text) } else { None }
    }

    /// Appends, and returns how many bytes that has touched. Returns `None` if the encodings do not go together.
    pub(super) fn push(&mut self, more: &Self) -> Option<usize> {
        if !self.goes_with(more) {
            return None;
        }
        if !more.is_ascii {
            self.encoding = more.encoding;
            self.is_ascii = false;
        }
        if let (Bytes::Valid(Str(Buffer::Own(own))), Some(more)) = (&mut self.bytes, more.valid())
            && let Some(own) = Rc::get_mut(own)
        {
            own.push_str(more);
            return Some(more.len());
        }
        if let (Some(own), Some(more)) = (self.valid(), more.valid()) {
            // A string that grows once mostly grows again.
            let mut joined = String::with_capacity((own.len() + more.len()).max(FIRST_CAPACITY));
            joined.extend([&**own, &**more]);
            self.bytes = Bytes::Valid(Str(Buffer::Own(Rc::new(joined))));
            return Some(self.size());
        }
        // Invalid UTF-8 is read again, because more bytes may complete it.
        if let (Bytes::Raw(own), Encoding::Binary) = (&mut self.bytes, self.encoding)
            && let Some(own) = Rc::get_mut(own)
        {
            own.extend(more.bytes());
            return Some(more.size());
        }
        *self = self.with_bytes([self.bytes(), more.bytes()].concat());
        Some(self.size())
    }
}

impl From<Str> for Text {
    fn from(text: Str) -> Self {
        Self {
            is_ascii: text.is_ascii(),
            bytes: Bytes::Valid(text),
            encoding: Encoding::Utf8,
            is_declared: false,
        }
    }
}

/// For literals and the host's strings, which are known to be UTF-8.
impl From<ArcStr> for Text {
    fn from(text: ArcStr) -> Self {
        Self::from(Str(Buffer::Shared(text))).declared()
    }
}

impl From<String> for Text {
    fn from(text: String) -> Self {
        Str(Buffer::Own(Rc::new(text))).into()
    }
}

impl From<&str> for Text {
    fn from(text: &str) -> Self {
        Str(Buffer::Shared(text.into())).into()
    }
}

impl PartialEq for Text {
    fn eq(&self, other: &Self) -> bool {
        self.bytes() == other.bytes() && (self.encoding == other.encoding || self.is_ascii)
    }
}

impl Eq for Text {}

impl Hash for Text {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.bytes().hash(state);
    }
}

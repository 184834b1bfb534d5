//! The bytes of a string.
#![expect(clippy::rc_buffer, reason = "a buffer grows in place unless a view shares it")]

use std::hash::{Hash, Hasher};
use std::ops::Deref;
use std::rc::Rc;

use arcstr::ArcStr;

/// The encodings that Strata has. US-ASCII counts as UTF-8.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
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
        let bytes = match String::from_utf8(bytes) {
            Ok(text) if encoding == Encoding::Utf8 || text.is_ascii() => Self::from(text).bytes,
            Ok(text) => Bytes::Raw(Rc::new(text.into_bytes())),
            Err(error) => Bytes::Raw(Rc::new(error.into_bytes())),
        };
        Self { bytes, encoding }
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
        let encoding = if self.encoding == more.encoding || more.bytes().is_ascii() {
            self.encoding
        } else {
            self.bytes().is_ascii().then_some(more.encoding)?
        };
        self.encoding = encoding;
        if let (Bytes::Valid(Str(Buffer::Own(own))), Some(more)) = (&mut self.bytes, more.valid())
            && let Some(own) = Rc::get_mut(own)
        {
            own.push_str(more);
            return Some(more.len());
        }
        *self = Self::new([self.bytes(), more.bytes()].concat(), encoding);
        Some(self.bytes().len())
    }
}

impl From<Str> for Text {
    fn from(text: Str) -> Self {
        Self { bytes: Bytes::Valid(text), encoding: Encoding::Utf8 }
    }
}

impl From<ArcStr> for Text {
    fn from(text: ArcStr) -> Self {
        Str(Buffer::Shared(text)).into()
    }
}

impl From<String> for Text {
    fn from(text: String) -> Self {
        Str(Buffer::Own(Rc::new(text))).into()
    }
}

impl From<&str> for Text {
    fn from(text: &str) -> Self {
        ArcStr::from(text).into()
    }
}

impl PartialEq for Text {
    fn eq(&self, other: &Self) -> bool {
        self.bytes() == other.bytes()
            && (self.encoding == other.encoding || self.bytes().is_ascii())
    }
}

impl Eq for Text {}

impl Hash for Text {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.bytes().hash(state);
    }
}

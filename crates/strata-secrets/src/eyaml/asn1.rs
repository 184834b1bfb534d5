//! A zero-copy reader for DER elements (X.690).

use der::asn1::ObjectIdentifier;
use der::{AnyRef, Decode as _, Reader as _, Result, SliceReader, Tag, TagNumber, Tagged as _};

/// The constructed tag `[0]`.
pub(super) const CONTEXT_0: Tag = Tag::ContextSpecific { constructed: true, number: TagNumber(0) };

/// The implicit tag `[0]` on an octet string.
pub(super) const CONTEXT_0_BYTES: Tag =
    Tag::ContextSpecific { constructed: false, number: TagNumber(0) };

pub(super) struct Elements<'a>(SliceReader<'a>);

impl<'a> Elements<'a> {
    pub(super) fn new(bytes: &'a [u8]) -> Result<Elements<'a>> {
        SliceReader::new(bytes).map(Elements)
    }

    /// Reads the contents of the next element, which must have this tag.
    pub(super) fn value(&mut self, tag: Tag) -> Result<&'a [u8]> {
        let element = AnyRef::decode(&mut self.0)?;
        element.tag().assert_eq(tag)?;
        Ok(element.value())
    }

    /// Descends into the next element, which must have this tag.
    pub(super) fn inside(&mut self, tag: Tag) -> Result<Elements<'a>> {
        Elements::new(self.value(tag)?)
    }

    /// Reads the next element, including its tag and length.
    pub(super) fn whole(&mut self) -> Result<&'a [u8]> {
        self.0.tlv_bytes()
    }

    pub(super) fn skip_if(&mut self, tag: Tag) -> Result<()> {
        if Tag::peek(&self.0)? == tag {
            self.whole()?;
        }
        Ok(())
    }

    pub(super) fn oid(&mut self) -> Result<ObjectIdentifier> {
        ObjectIdentifier::decode(&mut self.0)
    }
}

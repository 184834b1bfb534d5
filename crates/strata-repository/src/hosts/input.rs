//! Reads the bytes of a facts file, a part at a time, and unpacks gzip.

use std::fs::File;
use std::io::{self, Cursor, Read, Seek as _, SeekFrom};
use std::path::Path;

use flate2::read::MultiGzDecoder;

use crate::input::{self, ReadError};

const GZIP_MAGIC: [u8; 2] = [0x1f, 0x8b];

/// A file or standard input that is being read.
pub struct FactsInput {
    reader: Box<dyn Read>,
    /// The size on the disk. A pipe has none.
    size: Option<u64>,
    pub is_compressed: bool,
    /// The unpacked bytes that were read and are still needed.
    pub buffer: Vec<u8>,
    /// The number of unpacked bytes before the buffer.
    pub discarded: u64,
    /// Whether the buffer reaches the end.
    pub is_at_end: bool,
}

impl FactsInput {
    pub fn open(path: &Path) -> io::Result<Self> {
        let mut size = None;
        let reader: Box<dyn Read> = if path == Path::new("-") {
            Box::new(input::take_stdin()?)
        } else {
            let file = input::open(path)?;
            let metadata = file.metadata()?;
            if metadata.is_file() {
                size = Some(metadata.len());
            }
            Box::new(file)
        };
        Self::of_reader(reader, size)
    }

    pub(super) fn of_reader(mut reader: Box<dyn Read>, size: Option<u64>) -> io::Result<Self> {
        let mut buffer = first_bytes(&mut reader)?;
        let is_compressed = buffer == GZIP_MAGIC;
        if is_compressed {
            reader = Box::new(MultiGzDecoder::new(Cursor::new(GZIP_MAGIC).chain(reader)));
            buffer.clear();
        }
        Ok(Self { reader, size, is_compressed, buffer, discarded: 0, is_at_end: false })
    }

    /// Whether the same bytes can be read again later.
    pub(super) fn is_regular_file(&self) -> bool {
        self.size.is_some()
    }

    /// Reads until the buffer has `length` bytes, or the input ends.
    pub fn fill(&mut self, length: usize) -> io::Result<()> {
        let missing = length.saturating_sub(self.buffer.len()) as u64;
        if !self.is_at_end {
            // The size is only a hint: files can grow. The extra byte lets the read detect the end.
            self.buffer.reserve(self.size.map_or(0, |size| missing.min(size + 1)) as usize);
            self.reader.by_ref().take(missing).read_to_end(&mut self.buffer)?;
            self.is_at_end = self.buffer.len() < length;
        }
        Ok(())
    }

    /// Removes bytes from the start of the buffer.
    pub(super) fn discard(&mut self, length: usize) {
        self.buffer.drain(..length);
        self.discarded += length as u64;
    }

    /// Returns the buffer and all that follows it.
    pub(super) fn into_bytes(mut self, limit: u64) -> Result<Vec<u8>, ReadError> {
        if self.size.is_some_and(|size| size > limit) {
            return Err(ReadError::TooLarge(limit));
        }
        self.fill(usize::try_from(limit).unwrap_or(usize::MAX).saturating_add(1))?;
        if self.buffer.len() as u64 > limit {
            return Err(ReadError::TooLarge(limit));
        }
        Ok(self.buffer)
    }
}

/// Reads a part of a regular file. The offset counts unpacked bytes.
pub(super) fn read_part(path: &Path, offset: u64, length: usize) -> io::Result<Vec<u8>> {
    let mut file = File::open(path)?;
    let mut bytes = vec![0; length];
    if first_bytes(&mut file)? == GZIP_MAGIC {
        file.rewind()?;
        let mut unpacked = MultiGzDecoder::new(file);
        io::copy(&mut unpacked.by_ref().take(offset), &mut io::sink())?;
        unpacked.read_exact(&mut bytes)?;
    } else {
        file.seek(SeekFrom::Start(offset))?;
        file.read_exact(&mut bytes)?;
    }
    Ok(bytes)
}

fn first_bytes(reader: &mut dyn Read) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::with_capacity(GZIP_MAGIC.len());
    reader.take(GZIP_MAGIC.len() as u64).read_to_end(&mut bytes)?;
    Ok(bytes)
}

//! Decompresses tar files: gzip (RFC 1952), xz ("The .xz File Format") and Zstandard (RFC 8878).

use std::io::{self, BufRead, ErrorKind, Read};

use flate2::bufread::GzDecoder;
use lzma_rust2::XzReader;
use ruzstd::decoding::errors::{FrameDecoderError, ReadFrameHeaderError};
use ruzstd::decoding::{BlockDecodingStrategy, FrameDecoder};

/// Limits the history that a decoder keeps in memory. `zstd -d` has the same limit, and `xz -9`
/// needs half. An archive that needs more fails the resource.
const MAX_WINDOW_BYTES: u32 = 128 << 20;

/// What the xz decoder needs besides its window.
const XZ_OVERHEAD_BYTES: u32 = 1 << 20;

/// Returns the decompressed input. As in `tar -x`, the content decides: some servers add or remove
/// the compression.
pub(super) fn decoder<'a>(mut input: impl BufRead + 'a) -> io::Result<Box<dyn Read + 'a>> {
    Ok(match input.fill_buf()? {
        // RFC 1952, section 2.3.1.
        [0x1f, 0x8b, ..] => Box::new(Gzip(Some(GzDecoder::new(input)))),
        // "The .xz File Format", section 2.1.1.1.
        [0xfd, b'7', b'z', b'X', b'Z', 0, ..] => {
            let kibibytes = (MAX_WINDOW_BYTES + XZ_OVERHEAD_BYTES) >> 10;
            Box::new(Xz(XzReader::new_mem_limit(input, true, kibibytes)))
        }
        // RFC 8878, sections 3.1.1 and 3.1.2. `pzstd` starts with a skippable frame.
        [0x28, 0xb5, 0x2f, 0xfd, ..] | [0x50..=0x5f, 0x2a, 0x4d, 0x18, ..] => {
            let mut frame = FrameDecoder::new();
            frame.set_max_window_size(MAX_WINDOW_BYTES.into());
            Box::new(Zstandard { input, frame })
        }
        _ => Box::new(input),
    })
}

/// Reads all members (RFC 1952, section 2.2). Unlike `MultiGzDecoder`, it accepts padding with zeros.
struct Gzip<R>(Option<GzDecoder<R>>);

impl<R: BufRead> Read for Gzip<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while let Some(member) = &mut self.0 {
            let length = member.read(buffer)?;
            if length > 0 || buffer.is_empty() {
                return Ok(length);
            }
            let has_next = member.get_mut().fill_buf()?.first().is_some_and(|byte| *byte != 0);
            self.0 = self.0.take().filter(|_| has_next).map(|old| GzDecoder::new(old.into_inner()));
        }
        Ok(0)
    }
}

struct Xz<R: Read>(XzReader<R>);

impl<R: Read> Read for Xz<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        // `XzReader` would take the empty result for the end of a block.
        if buffer.is_empty() {
            return Ok(0);
        }
        self.0.read(buffer).map_err(|error| match error.kind() {
            _ if error.raw_os_error().is_some() => error,
            ErrorKind::OutOfMemory => window_too_large(),
            _ => damaged("xz"),
        })
    }
}

/// Reads all frames and verifies their checksums. The library's own reader does neither.
struct Zstandard<R> {
    input: R,
    frame: FrameDecoder,
}

impl<R: BufRead> Zstandard<R> {
    /// Starts the next frame, or skips it if it holds no data.
    fn next_frame(&mut self) -> io::Result<()> {
        match self.frame.reset(&mut self.input) {
            Ok(()) => Ok(()),
            Err(FrameDecoderError::ReadFrameHeaderError(ReadFrameHeaderError::SkipFrame {
                length,
                ..
            })) => {
                let length = u64::from(length);
                let skipped = io::copy(&mut self.input.by_ref().take(length), &mut io::sink())?;
                if skipped == length { Ok(()) } else { Err(damaged("Zstandard")) }
            }
            Err(FrameDecoderError::WindowSizeTooBig { .. }) => Err(window_too_large()),
            Err(_) => Err(damaged("Zstandard")),
        }
    }
}

impl<R: BufRead> Read for Zstandard<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while self.frame.can_collect() == 0 {
            if !self.frame.is_finished() {
                let one_block = BlockDecodingStrategy::UptoBlocks(1);
                let decoded = self.frame.decode_blocks(&mut self.input, one_block);
                decoded.map_err(|_| damaged("Zstandard"))?;
                continue;
            }
            // The calculated checksum covers the bytes that were read, which is now all of them.
            let stored = self.frame.get_checksum_from_data();
            if stored.is_some() && stored != self.frame.get_calculated_checksum() {
                return Err(damaged("Zstandard"));
            }
            if self.input.fill_buf()?.is_empty() {
                return Ok(0);
            }
            self.next_frame()?;
        }
        self.frame.read(buffer)
    }
}

fn damaged(format: &str) -> io::Error {
    io::Error::new(ErrorKind::InvalidData, format!("its {format} data is truncated or damaged"))
}

fn window_too_large() -> io::Error {
    let message = format!("its compression window exceeds {} MiB", MAX_WINDOW_BYTES >> 20);
    io::Error::new(ErrorKind::InvalidData, message)
}

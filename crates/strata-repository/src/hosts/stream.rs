//! Reads JSON of any size, a block at a time: a list of hosts, one host after another, or a single one.
//!
//! Only a scan from the start can tell where a host begins, but one core is too slow for that. So the
//! starts are guessed. If a host begins with `{"certname"`, each later `{"certname"` in the block may
//! begin another, and all of them are read in parallel. Then a walk goes from the end of each host to the
//! start of the next, and takes the result that is waiting there. A wrong guess is never reached, and a
//! host that was not guessed is read on the spot. The guesses therefore change only the speed.

use std::collections::{HashMap, HashSet};
use std::io;

use memchr::memmem;
use strata_codec::json::outline::skip_space;
use strata_diagnostics::Diagnostic;
use strata_lookup::Facts;
use strata_site::parallel;

use super::input::FactsInput;
use super::on_demand::Deferrer;
use super::record::{self, RecordError};

/// The size of a block, and so the limit for one host of a list, in bytes. A larger host is an
/// error.
pub(super) const BLOCK: usize = 16 << 20;

/// Why the hosts were not read. Offsets count unpacked bytes.
pub enum StreamError {
    Io(io::Error),
    Syntax(u64),
    CutOff,
    TooLarge(u64),
    NotAHost(u64),
    Duplicate(u64),
}

/// What may come next.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Expected {
    Host,
    HostOrEnd,
    CommaOrBracket,
    End,
}

type Record = Result<(Facts, usize), RecordError>;

pub struct Stream<'a> {
    input: &'a mut FactsInput,
    deferrer: &'a Deferrer,
    block: usize,
    /// An offset in the input's buffer.
    at: usize,
    /// The hosts at the guessed starts in this block. `None` before the guess.
    guessed: Option<HashMap<usize, Record>>,
    /// The hosts so far.
    pub hosts: Vec<Facts>,
}

impl<'a> Stream<'a> {
    pub(super) fn new(input: &'a mut FactsInput, deferrer: &'a Deferrer, block: usize) -> Self {
        Self { input, deferrer, block, at: 0, guessed: None, hosts: Vec::new() }
    }

    /// Reads up to `limit` hosts. Only a host that is the whole file may lack a name.
    pub(super) fn read(&mut self, limit: usize) -> Result<(), StreamError> {
        self.input.fill(self.block).map_err(StreamError::Io)?;
        self.at = strata_codec::text_start(&self.input.buffer);
        let is_list = self.peek()? == Some(b'[');
        self.at += usize::from(is_list);

        let mut names = HashSet::new();
        let mut expected = Expected::Host;
        while self.hosts.len() < limit {
            expected = match (expected, self.peek()?) {
                (Expected::End | Expected::HostOrEnd, None) => break,
                (_, None) => return Err(StreamError::CutOff),
                (Expected::CommaOrBracket, Some(b',')) => self.skip_byte(Expected::Host),
                (Expected::CommaOrBracket, Some(b']')) => self.skip_byte(Expected::End),
                (Expected::CommaOrBracket | Expected::End, _) => {
                    return Err(StreamError::Syntax(self.offset()));
                }
                (Expected::Host | Expected::HostOrEnd, _) => {
                    let start = self.offset();
                    let host = self.host()?;
                    let next = match &host.name {
                        Some(name) if !names.insert(name.clone()) => {
                            return Err(StreamError::Duplicate(start));
                        }
                        Some(_) if is_list => Expected::CommaOrBracket,
                        Some(_) => Expected::HostOrEnd,
                        None if !is_list && self.hosts.is_empty() => Expected::End,
                        None => return Err(StreamError::NotAHost(start)),
                    };
                    self.hosts.push(host);
                    next
                }
            };
        }
        Ok(())
    }

    /// Skips whitespace, and returns the next byte.
    fn peek(&mut self) -> Result<Option<u8>, StreamError> {
        loop {
            self.at = skip_space(&self.input.buffer, self.at);
            if self.at < self.input.buffer.len() || self.input.is_at_end {
                return Ok(self.input.buffer.get(self.at).copied());
            }
            self.next_block()?;
        }
    }

    fn skip_byte(&mut self, next: Expected) -> Expected {
        self.at += 1;
        next
    }

    fn host(&mut self) -> Result<Facts, StreamError> {
        loop {
            // Guess only from the third host on: most files have one host, and a caller may only ask whether there is a second.
            if self.guessed.is_none() && self.hosts.len() >= 2 {
                self.guessed = Some(self.guess());
            }
            let guessed = self.guessed.as_mut().and_then(|guessed| guessed.remove(&self.at));
            let length = match guessed.unwrap_or_else(|| self.record_at(self.at)) {
                Ok((host, length)) => {
                    self.at += length;
                    return Ok(host);
                }
                Err(RecordError::NotAHost) => return Err(StreamError::NotAHost(self.offset())),
                Err(RecordError::Syntax(valid_length)) => valid_length,
            };
            if self.at + length < self.input.buffer.len() {
                return Err(StreamError::Syntax(self.offset() + length as u64));
            } else if self.input.is_at_end {
                return Err(StreamError::CutOff);
            } else if self.at == 0 {
                return Err(StreamError::TooLarge(self.offset()));
            }
            self.next_block()?;
        }
    }

    /// Reads all objects that begin like the current one: with the same bytes up to the first colon.
    fn guess(&self) -> HashMap<usize, Record> {
        let rest = &self.input.buffer[self.at..];
        let Some(colon) = memchr::memchr(b':', rest) else { return HashMap::new() };
        let mut starts = Vec::new();
        for start in memmem::find_iter(rest, &rest[..colon]) {
            // `trusted` often begins with `certname` too. An object after a colon is a member of another, and so not a host.
            if !rest[..start].trim_ascii_end().ends_with(b":") {
                starts.push(self.at + start);
            }
        }
        // The threads cannot share the input, which may be a pipe.
        let buffer = &self.input.buffer;
        let discarded = self.input.discarded;
        let deferrer = self.deferrer;
        let read =
            |at: &usize| (*at, record::read(&buffer[*at..], discarded + *at as u64, deferrer));
        parallel::map(&starts, read).into_iter().collect()
    }

    fn record_at(&self, at: usize) -> Record {
        record::read(&self.input.buffer[at..], self.input.discarded + at as u64, self.deferrer)
    }

    fn next_block(&mut self) -> Result<(), StreamError> {
        self.input.discard(self.at);
        self.at = 0;
        self.guessed = None;
        self.input.fill(self.block).map_err(StreamError::Io)
    }

    /// The current position in the file.
    fn offset(&self) -> u64 {
        self.input.discarded + self.at as u64
    }
}

impl StreamError {
    /// `name` is that of the file. The message never quotes it, because facts can be private.
    pub(super) fn diagnostic(self, name: &str, io_code: &'static str) -> Diagnostic {
        let (code, message) = match self {
            Self::Io(error) => return super::read_error(error.into(), name, io_code),
            Self::TooLarge(at) => {
                let message =
                    format!("the host at byte {at} of `{name}` is larger than {BLOCK} bytes");
                return Diagnostic::error("limit-bytes", message).hint("export fewer of its facts");
            }
            Self::Syntax(at) => ("json-syntax", format!("`{name}` is not valid JSON at byte {at}")),
            Self::CutOff => ("json-syntax", format!("`{name}` ends before its JSON does")),
            Self::NotAHost(at) => {
                ("facts-host", format!("expected a host with facts at byte {at} of `{name}`"))
            }
            Self::Duplicate(at) => {
                ("facts-host", format!("duplicate host at byte {at} of `{name}`"))
            }
        };
        Diagnostic::error(code, message).hint("export the facts again")
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use tempfile::TempDir;

    use super::*;

    fn row(name: &str, facts: &str) -> String {
        format!("{{\"certname\": \"{name}\", \"facts\": {facts}}}")
    }

    fn streamed(directory: &Path, text: &str, block: usize) -> Result<Vec<String>, StreamError> {
        let path = directory.join("inventory.json");
        std::fs::write(&path, text).unwrap();
        let mut input = FactsInput::open(&path).unwrap();
        let deferrer = Deferrer::new(&path, &input, strata_codec::yaml::Flavor::PsychObjects);
        let mut stream = Stream::new(&mut input, &deferrer, block);
        stream.read(usize::MAX)?;
        Ok(stream.hosts.into_iter().filter_map(|host| host.name).collect())
    }

    #[test]
    fn blocks_can_end_anywhere_and_guesses_can_be_wrong() {
        let directory = TempDir::new().unwrap();
        let names = ["a", "b", "c", "d", "e"];
        let decoy = format!("{{\"list\": [{}], \"e\": \"\\u00e9\"}}", row("decoy", "{}"));
        let mut rows = names.map(|name| row(name, &decoy));
        rows[3] = "{\"facts\": {}, \"certname\": \"d\"}".to_owned();
        let list = format!("[ {} ]\n", rows.join(" ,\n"));
        for block in rows[0].len()..list.len() + 2 {
            assert_eq!(streamed(directory.path(), &list, block).ok().unwrap(), names, "{block}");
        }
        let read = |text: &str| streamed(directory.path(), text, 200);
        for length in 0..list.trim_end().len() {
            assert!(matches!(read(&list[..length]), Err(StreamError::CutOff)), "{length}");
        }
        assert!(matches!(streamed(directory.path(), &list, 50), Err(StreamError::TooLarge(2))));
        assert!(matches!(read(&list.replace("\"e\",", "\"a\",")), Err(StreamError::Duplicate(_))));
        assert!(matches!(read(&list.replace(" ]", ", {}]")), Err(StreamError::NotAHost(_))));
        assert!(matches!(read(&format!("{list}]")), Err(StreamError::Syntax(_))));
    }
}

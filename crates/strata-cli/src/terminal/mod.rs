//! Fits a result to the terminal. Into a pipe or a file, it goes as it is.

pub(crate) mod markdown;
mod pager;
mod wrap;

use std::io::{self, BufWriter, IsTerminal as _, StdoutLock, Write};
use std::sync::LazyLock;

use crate::global::Global;
use crate::report::{Failure, Status};
pub(crate) use wrap::wrapped;

const MIN_COLUMNS: usize = 40;

#[derive(Clone, Copy)]
struct Size {
    columns: usize,
    rows: usize,
}

/// `None` unless standard output is a terminal that knows its size.
static SIZE: LazyLock<Option<Size>> = LazyLock::new(|| {
    if !io::stdout().is_terminal() {
        return None;
    }
    let (width, height) = terminal_size::terminal_size_of(io::stdout())?;
    Some(Size { columns: MIN_COLUMNS.max(width.0.into()), rows: height.0.into() })
});

/// The width of the terminal, if the result goes to one.
pub(crate) fn columns() -> Option<usize> {
    SIZE.map(|size| size.columns)
}

/// The width of the terminal, if messages go to one.
pub(crate) fn message_columns() -> Option<usize> {
    let (width, _) = terminal_size::terminal_size_of(io::stderr())?;
    Some(MIN_COLUMNS.max(width.0.into()))
}

/// Says whether the lines of a result may be broken.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Lines {
    /// It is a report for people.
    Wrapped,
    /// It is data, which people may copy.
    Verbatim,
}

impl Lines {
    pub(crate) const fn wrapped_if(is_for_people: bool) -> Self {
        if is_for_people { Self::Wrapped } else { Self::Verbatim }
    }
}

/// Standard output for one result.
pub(crate) enum Screen {
    Stream(BufWriter<StdoutLock<'static>>),
    /// The whole text decides whether it needs the pager.
    Terminal {
        text: Vec<u8>,
        lines: Lines,
        may_page: bool,
    },
}

impl Screen {
    pub(crate) fn new(global: Global, lines: Lines) -> Self {
        if SIZE.is_none() {
            return Self::Stream(BufWriter::with_capacity(1 << 16, io::stdout().lock()));
        }
        Self::Terminal { text: Vec::new(), lines, may_page: !global.no_pager }
    }

    /// Returns when the result is written, and the user has left the pager.
    pub(crate) fn finish(self) -> io::Result<()> {
        let (text, lines, may_page) = match self {
            Self::Stream(mut out) => return out.flush(),
            Self::Terminal { text, lines, may_page } => (text, lines, may_page),
        };
        let Size { columns, rows } = SIZE.expect("it has chosen the terminal");
        let text = String::from_utf8_lossy(&text);
        let fitted = wrapped(&text, columns);
        let is_long = fitted.lines().count() >= rows;
        let text = if lines == Lines::Wrapped { &fitted } else { &*text };
        if is_long && may_page && pager::show(text)? {
            return Ok(());
        }
        let mut out = io::stdout().lock();
        out.write_all(text.as_bytes())?;
        out.flush()
    }
}

impl Write for Screen {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match self {
            Self::Stream(out) => out.write(bytes),
            Self::Terminal { text, .. } => text.write(bytes),
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        match self {
            Self::Stream(out) => out.flush(),
            Self::Terminal { .. } => Ok(()),
        }
    }
}

/// Shows a result whose status matters even if the reader leaves early, as in `strata diff | head`.
pub(crate) fn show(
    status: Status,
    global: Global,
    lines: Lines,
    write: impl FnOnce(&mut dyn Write) -> io::Result<()>,
) -> Result<Status, Failure> {
    let mut screen = Screen::new(global, lines);
    unless_unread(write(&mut screen).and_then(|()| screen.finish()))?;
    Ok(status)
}

/// Shows a report for people.
pub(crate) fn show_text(text: &str, global: Global) -> Result<(), Failure> {
    show(Status::Success, global, Lines::Wrapped, |out| out.write_all(text.as_bytes())).map(drop)
}

/// Shows data, whose lines stay as they are.
pub(crate) fn show_data(text: &str, global: Global) -> Result<(), Failure> {
    let mut screen = Screen::new(global, Lines::Verbatim);
    screen.write_all(text.as_bytes())?;
    Ok(screen.finish()?)
}

/// A reader that has left is no failure.
pub(crate) fn unless_unread(result: io::Result<()>) -> io::Result<()> {
    match result {
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(()),
        result => result,
    }
}

//! Lines on the terminal that show that work goes on.

use std::io::{self, IsTerminal as _, Write as _};
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::{Duration, Instant};
use std::{env, thread};

use crate::global::{Global, MessageFormat};

/// Shorter work shows nothing, so that quick commands do not flicker.
const PATIENCE: Duration = Duration::from_secs(1);
const REDRAW_TIME: Duration = Duration::from_millis(100);

#[derive(Clone, Copy)]
pub(crate) struct Progress {
    is_shown: bool,
}

impl Progress {
    pub(crate) fn new(global: Global) -> Self {
        let is_wanted = !global.quiet && global.message_format == MessageFormat::Full;
        let is_dumb = env::var_os("TERM").is_none_or(|term| term == "dumb");
        Self { is_shown: is_wanted && !is_dumb && io::stderr().is_terminal() }
    }

    pub(crate) const fn is_shown(self) -> bool {
        self.is_shown
    }

    /// Does `work`, which must print nothing, and meanwhile shows what `status` says.
    pub(crate) fn during<T>(
        self,
        status: impl Fn() -> String + Send,
        work: impl FnOnce() -> T,
    ) -> T {
        if !self.is_shown {
            return work();
        }
        let (running, ended) = channel::<()>();
        let show = move || {
            let start = Instant::now();
            let mut pause = PATIENCE;
            while ended.recv_timeout(pause) == Err(RecvTimeoutError::Timeout) {
                let status = status();
                let (first, details) = status.split_once('\n').unwrap_or((&status, ""));
                draw(&format!("{first} ({} s)", start.elapsed().as_secs()), details);
                pause = REDRAW_TIME;
            }
            if pause != PATIENCE {
                draw("", "");
            }
        };
        thread::scope(|scope| {
            // Without a thread, the work is done in silence.
            let _ = thread::Builder::new().spawn_scoped(scope, show);
            let result = work();
            drop(running);
            result
        })
    }
}

/// Leaves the cursor on the first line. The details are cut to the screen, because a line that wraps could not be erased.
fn draw(first: &str, details: &str) {
    let size = terminal_size::terminal_size_of(io::stderr());
    let (width, height) = size.map_or((80, 24), |(width, height)| (width.0, height.0));
    // `CSI J` erases the rest of the screen, and `CSI A` moves up (ECMA-48, 8.3.39 and 8.3.22).
    let mut text = format!("\r{first}\x1b[J");
    let mut rows = 0;
    for line in details.lines().take(usize::from(height).saturating_sub(2)) {
        text += "\n";
        text.extend(line.chars().take(usize::from(width).saturating_sub(1)));
        rows += 1;
    }
    if rows > 0 {
        text.extend(["\x1b[", &rows.to_string(), "A"]);
    }
    // A lost update does no harm.
    let _ = io::stderr().lock().write_all(text.as_bytes());
}

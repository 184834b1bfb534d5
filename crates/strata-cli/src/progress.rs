//! A line on the terminal that shows that work goes on.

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
                draw(&format!("{} ({} s)", status(), start.elapsed().as_secs()));
                pause = REDRAW_TIME;
            }
            if pause != PATIENCE {
                draw("");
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

fn draw(line: &str) {
    // `CSI K` erases the rest of the line (ECMA-48, 8.3.41). A lost update does no harm.
    let _ = write!(io::stderr().lock(), "\r{line}\x1b[K");
}

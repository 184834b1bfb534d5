//! The agent's log.

use super::{Level, Surroundings};
use crate::Record;

#[derive(Clone, Copy)]
pub(super) struct Log<'a> {
    pub surroundings: &'a dyn Surroundings,
    pub least: Level,
}

impl Log<'_> {
    pub(super) fn write(self, level: Level, message: &str) {
        if level >= self.least {
            self.surroundings.log(level, message);
        }
    }

    pub(super) fn run(self, record: &Record) {
        let source =
            record.release.as_ref().map_or_else(|| record.source.clone(), ToString::to_string);
        for note in &record.notes {
            self.write(Level::Warn, &format!("{source}: {note}"));
        }
        for line in record.leftover_lines() {
            self.write(Level::Info, &format!("{source}: {line}"));
        }
        match &record.error {
            Some(error) => self.write(Level::Error, &format!("{source}: not applied: {error}")),
            None if !record.finished => {
                self.write(Level::Error, &format!("{source}: interrupted after {}", record.counts));
            }
            None if record.counts.failed > 0 => {
                self.write(Level::Error, &format!("{source}: {}", record.counts));
            }
            None if record.counts.changed > 0 => {
                self.write(Level::Warn, &format!("{source}: {}", record.counts));
            }
            None => self.write(Level::Info, &format!("{source}: {}", record.counts)),
        }
    }
}

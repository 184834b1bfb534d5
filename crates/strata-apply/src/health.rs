//! Health checks. Exit statuses follow the Monitoring Plugins guidelines, "Plugin Return Codes".

use std::thread;

use crate::host::Host;
use crate::problem::{Problem, Result};
use crate::schema::command::HealthCheck;

impl HealthCheck {
    pub(crate) fn prepare(&self, host: &Host) -> Result<()> {
        if self.is_goss && !host.has_program("goss") {
            return Err(Problem::new("`goss_rules` needs the program `goss`")
                .help("install goss, or write the check as a `command`"));
        }
        Ok(())
    }

    /// Repeats the check until it is OK. Otherwise the last try decides.
    pub(crate) fn run(&self, host: &mut Host) -> Result<()> {
        let mut result = host.run(&self.command);
        for _ in 1..self.tries {
            if result.as_ref().is_ok_and(|output| output.status == 0) {
                break;
            }
            thread::sleep(self.pause);
            result = host.run(&self.command);
        }
        let name = self.name.as_ref().map(|name| format!(" `{name}`")).unwrap_or_default();
        let mut problem = match result {
            Ok(output) if output.status == 0 => return Ok(()),
            // goss exits with 1 when a rule fails.
            Ok(output) if output.status == 1 && !self.is_goss => {
                let warning = output.failure();
                host.note(format!("warning: health check{name}: {}", warning.message));
                host.note_output(warning.output);
                return Ok(());
            }
            Ok(output) => output.failure(),
            Err(problem) => problem,
        };
        problem.message = format!("health check{name} failed: {}", problem.message);
        Err(problem)
    }
}

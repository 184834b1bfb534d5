//! Health checks. The statuses of Nagios are in the Monitoring Plugins guidelines, "Plugin Return Codes".

use std::thread;
use std::time::Instant;

use crate::host::Host;
use crate::problem::{Problem, Result};
use crate::schema::command::{CheckFormat, HealthCheck};
use crate::{Health, HealthResult};

impl HealthCheck {
    pub(crate) fn prepare(&self, host: &Host) -> Result<()> {
        if self.format == CheckFormat::Goss && !host.has_program("goss") {
            return Err(Problem::new("`goss_rules` needs the program `goss`")
                .help("install goss, or write the check as a `command`"));
        }
        Ok(())
    }

    /// Repeats the check until it is OK. Otherwise the last try decides.
    pub(crate) fn run(&self, host: &mut Host, results: &mut Vec<HealthResult>) -> Result<()> {
        let start = Instant::now();
        let mut result = host.run(&self.command);
        for _ in 1..self.tries {
            if result.as_ref().is_ok_and(|output| output.status == 0) {
                break;
            }
            thread::sleep(self.pause);
            result = host.run(&self.command);
        }
        let health = match result.as_ref().map(|output| output.status) {
            Ok(0) => Health::Ok,
            Ok(_) if self.format == CheckFormat::Plain => Health::Critical,
            Ok(1) if self.format == CheckFormat::Nagios => Health::Warning,
            // goss exits with 1 when a rule fails.
            Ok(1 | 2) => Health::Critical,
            _ => Health::Unknown,
        };
        let name = self.name.clone().unwrap_or_default();
        results.push(HealthResult { name, health, duration: start.elapsed() });
        if health == Health::Ok {
            return Ok(());
        }
        let name = self.name.as_ref().map_or_default(|name| format!(" `{name}`"));
        let mut problem = result.map_or_else(|problem| problem, |output| output.failure());
        if health == Health::Warning {
            host.warn(format!("health check{name}: {}", problem.message));
            host.note_output(problem.output);
            host.note("help: by the rule of Nagios, status 1 only warns, and 2 fails the resource");
            return host.deny_warning();
        }
        problem.message = format!("health check{name} failed: {}", problem.message);
        Err(problem)
    }
}

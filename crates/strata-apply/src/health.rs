//! Health checks. Exit statuses follow the Monitoring Plugins guidelines, "Plugin Return Codes".

use std::thread;
use std::time::Duration;

use strata_value::Value;

use crate::change::{Problem, Result};
use crate::host::{Command, Host};
use crate::properties::Properties;

pub(crate) struct HealthCheck {
    name: Option<String>,
    command: Command,
    is_goss: bool,
    tries: u32,
    pause: Duration,
}

impl HealthCheck {
    pub(crate) fn read_all(properties: &mut Properties<'_>) -> Vec<Self> {
        let name = if properties.is_manifest() { "health_checks" } else { "health_check" };
        properties.blocks(name, Self::read)
    }

    fn read(p: &mut Properties<'_>) -> Self {
        p.choice("format", &[(if p.has("goss_rules") { "goss" } else { "nagios" }, ())]);
        if p.has("command") == p.has("goss_rules") {
            let message = "a health check needs either `command` or `goss_rules`";
            p.invalid("command", message, "set exactly one of them");
        }
        let goss = p.parse("goss_rules", "a map or a string of YAML", goss_file).map(|rules| {
            let mut goss = Command::system("goss").args(["--gossfile", "-", "validate"]);
            goss.hides_output = p.is_secret("goss_rules");
            goss.stdin(rules)
        });
        let is_goss = goss.is_some();
        let mut command = Command::read(p, "command", false).or(goss).unwrap_or_default();
        command.timeout = p.duration("timeout");
        Self {
            name: p.string("name"),
            command,
            is_goss,
            tries: p.number("tries").unwrap_or(1),
            pause: p.duration("try_sleep").unwrap_or(Duration::from_secs(1)),
        }
    }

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

fn goss_file(rules: &Value) -> Option<String> {
    match rules.as_str() {
        Some(text) => Some(text.to_owned()),
        None => rules.as_map().map(|_| strata_codec::yaml::write(rules)),
    }
}

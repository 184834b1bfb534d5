//! The lines of a file that a host gets, and where each comes from. Each kind fills them in for `strata catalog`.

use hashbrown::HashSet;
use strata_value::Value;

use super::Location;
use super::reason::{Reason, optional, reason_record};
use super::records::{Field, list, record};

/// A file that a kind renders without a catalog.
pub struct WrittenFile {
    /// Its path on the host.
    pub path: String,
    /// The task that writes it.
    pub location: Option<Location>,
    /// The play and the role of that task.
    pub scope: String,
    pub lines: Vec<ExplainedLine>,
    /// Why the lines are not exactly the file.
    pub omissions: Vec<String>,
}

impl WrittenFile {
    /// For JSON. The lines have their origins only if it `explains`.
    pub fn fields(&self, explains: bool) -> Vec<Field> {
        vec![
            ("path", Value::string(&self.path)),
            ("location", optional(self.location.as_ref())),
            ("scope", Value::string(&self.scope)),
            ("complete", Value::bool(self.omissions.is_empty())),
            ("omissions", list(self.omissions.iter().map(Value::string))),
            ("lines", list(self.lines.iter().map(|line| line.record(explains)))),
        ]
    }
}

/// One line of a content, with its origins.
#[derive(Debug)]
pub struct ExplainedLine {
    /// With its line break, and without its secrets.
    pub text: String,
    /// The line of a template, a manifest or a file that writes it.
    pub location: Option<Location>,
    /// Whether the template has it as it is. Then its reasons are only those of conditions and loops.
    pub is_verbatim: bool,
    /// The keys, defaults and facts behind it. Those of its values come before those of its conditions.
    pub reasons: Vec<Reason>,
}

impl ExplainedLine {
    /// Lists the keys and facts to print beside the line, each once. A default counts only if nothing comes before it.
    ///
    /// A verbatim line leaves out defaults, and the reasons that the line `above` has too.
    pub fn main_reasons(&self, above: Option<&Self>) -> Vec<&Reason> {
        let mut names = HashSet::new();
        let mut main = Vec::new();
        for reason in &self.reasons {
            if self.is_verbatim && above.is_some_and(|above| above.reasons.contains(reason)) {
                continue;
            }
            let name = match reason {
                Reason::Data(name, _) | Reason::Host(name) => name,
                Reason::Default(name, _) if !self.is_verbatim && main.is_empty() => name,
                _ => continue,
            };
            if names.insert(name) {
                main.push(reason);
            }
        }
        main
    }

    /// For JSON. It has the origins only if it `explains`.
    pub fn record(&self, explains: bool) -> Value {
        let mut fields = vec![("text", Value::string(&self.text))];
        if explains {
            fields.push(("location", optional(self.location.as_ref())));
            fields.push(("from", list(self.reasons.iter().map(reason_record))));
        }
        record(fields)
    }
}

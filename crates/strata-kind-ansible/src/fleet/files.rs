//! Lists the files that the tasks of a host write, for `strata catalog`. A diff also uses the last two functions.
//!
//! An *omission* tells the user why the shown content may not be the real one.

use std::collections::BTreeMap;

use strata_ansible::{Line, RenderedFile, ScopeId, Values};
use strata_site::layers::LayeredFleet;
use strata_site::model::reason::Reason;
use strata_site::model::{ExplainedLine, Location, WrittenFile};
use strata_site::secrets::content;
use strata_value::{Key, Value};

use super::AnsibleForm;

impl AnsibleForm {
    pub(super) fn files_of(&self, fleet: &LayeredFleet, values: &Values) -> Vec<WrittenFile> {
        let mut files = Vec::new();
        for (path, versions) in distinct_files(self.project.files_of(values), |(_, file)| file) {
            let count = versions.len();
            for (scope, file) in versions {
                let lines = hide_secrets_by_content(&file.lines);
                files.push(WrittenFile {
                    path: path.clone(),
                    location: Location::at(file.span.start, &fleet.sources),
                    scope: self.project.describe(scope, false),
                    lines: lines.iter().map(|line| explained(line, scope, values, fleet)).collect(),
                    omissions: omissions_of(file.doubt.as_deref(), count, &lines),
                });
            }
        }
        files
    }
}

/// Lists the omissions of a file that a host gets in `versions` ways. `task_doubt` says why its task may not run.
fn omissions_of(task_doubt: Option<&str>, versions: usize, lines: &[Line]) -> Vec<String> {
    let mut omissions =
        Vec::from_iter(task_doubt.map(|why| format!("the task may not run: {why}")));
    if versions > 1 {
        omissions.push(format!("{versions} tasks write it differently"));
    }
    for line in lines {
        let secret = line.secret.as_ref().map(|_| "a secret is hidden".to_owned());
        for omission in [line.doubt.clone(), secret].into_iter().flatten() {
            if !omissions.contains(&omission) {
                omissions.push(omission);
            }
        }
    }
    omissions
}

/// Gives a line its reasons: the variables behind its text and its conditions, each with its definition.
fn explained(line: &Line, scope: ScopeId, values: &Values, fleet: &LayeredFleet) -> ExplainedLine {
    let mut reasons = Vec::new();
    for name in line.names.iter().chain(&line.conditions) {
        match Key::known(name).and_then(|key| values.definition_in(scope, key)) {
            Some(origin) => reasons.push(Reason::Data(name.clone(), fleet.place(origin))),
            None if describes_host(name) => reasons.push(Reason::Host(name.clone())),
            None => {}
        }
    }
    ExplainedLine {
        text: line.shown.clone(),
        location: Some(Location { file: line.file.to_string(), line: line.number }),
        is_verbatim: line.names.is_empty(),
        reasons,
    }
}

/// Whether a variable is a fact, or Ansible takes it from the inventory.
fn describes_host(name: &str) -> bool {
    (name.starts_with("ansible_") && name != "ansible_managed")
        || name.starts_with("inventory_hostname")
        || matches!(name, "group_names" | "groups" | "hostvars")
}

/// Groups items that each have a file, by the destination of that file.
///
/// Many plays write the same content, so only one item stays for each content. A task that surely runs is preferred.
pub(crate) fn distinct_files<T>(
    all: Vec<T>,
    file_of: fn(&T) -> &RenderedFile,
) -> BTreeMap<String, Vec<T>> {
    let mut by_destination: BTreeMap<String, Vec<T>> = BTreeMap::new();
    for item in all {
        let file = file_of(&item);
        let versions = by_destination.entry(file.destination.clone()).or_default();
        let is_alike = |other: &&mut T| {
            let others = file_of(other).lines.iter().map(|line| &line.identity);
            others.eq(file.lines.iter().map(|line| &line.identity))
        };
        match versions.iter_mut().find(is_alike) {
            Some(known) if file_of(known).doubt.is_some() && file.doubt.is_none() => *known = item,
            Some(_) => {}
            None => versions.push(item),
        }
    }
    by_destination
}

/// Copies lines, and hides each that looks like a secret, such as a token or a URL with a password.
pub(crate) fn hide_secrets_by_content(lines: &[Line]) -> Vec<Line> {
    let mut lines = lines.to_vec();
    let is_secret = |text: &str| content::mark(&Value::string(text)).contains_marks();
    let text: String = lines.iter().map(|line| line.shown.as_str()).collect();
    if is_secret(&text) {
        // The later lines of a secret such as a private key look harmless, so such a secret hides the whole file.
        let spans_lines =
            text.contains("PRIVATE KEY") || !lines.iter().any(|line| is_secret(&line.shown));
        for line in lines.iter_mut().filter(|line| spans_lines || is_secret(&line.shown)) {
            line.hide();
        }
    }
    lines
}

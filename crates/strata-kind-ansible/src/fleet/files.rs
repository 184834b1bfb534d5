//! The files that the tasks of a host write, for `strata catalog`.

use std::collections::BTreeMap;

use strata_ansible::{Line, RenderedFile, Values};
use strata_site::layers::LayeredFleet;
use strata_site::model::reason::Reason;
use strata_site::model::{ExplainedLine, Location, WrittenFile};
use strata_site::secrets::content;
use strata_value::{Key, Value};

use super::AnsibleForm;

impl AnsibleForm {
    pub(super) fn files_of(&self, fleet: &LayeredFleet, values: &Values) -> Vec<WrittenFile> {
        let mut files = Vec::new();
        for (path, versions) in distinct_files(self.project.run(values).files) {
            let count = versions.len();
            for file in versions {
                let mut omissions: Vec<_> =
                    file.doubt.iter().map(|why| format!("the task may not run: {why}")).collect();
                if count > 1 {
                    omissions.push(format!("{count} tasks write it differently"));
                }
                for line in &file.lines {
                    let secret = line.secret.as_ref().map(|_| "a secret is hidden".to_owned());
                    for omission in line.doubt.clone().into_iter().chain(secret) {
                        if !omissions.contains(&omission) {
                            omissions.push(omission);
                        }
                    }
                }
                files.push(WrittenFile {
                    path: path.clone(),
                    location: Location::at(file.span.start, &fleet.sources),
                    scope: self.project.describe(file.scope, false),
                    lines: file
                        .lines
                        .iter()
                        .map(|line| explained(line, &file, values, fleet))
                        .collect(),
                    omissions,
                });
            }
        }
        files
    }
}

fn explained(
    line: &Line,
    file: &RenderedFile,
    values: &Values,
    fleet: &LayeredFleet,
) -> ExplainedLine {
    let mut reasons = Vec::new();
    for name in line.names.iter().chain(&line.conditions) {
        match Key::known(name).and_then(|key| values.definition_in(file.scope, key)) {
            Some(origin) => reasons.push(Reason::Data(name.clone(), fleet.place(origin))),
            None if name.starts_with("ansible_") && name != "ansible_managed"
                || name.starts_with("inventory_hostname")
                || matches!(&**name, "group_names" | "groups" | "hostvars") =>
            {
                reasons.push(Reason::Host(name.clone()));
            }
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

/// Groups files by their destinations, and hides what is a secret by its content. Many plays write the same file.
pub(crate) fn distinct_files(all: Vec<RenderedFile>) -> BTreeMap<String, Vec<RenderedFile>> {
    let mut by_destination: BTreeMap<String, Vec<RenderedFile>> = BTreeMap::new();
    for mut file in all {
        let versions = by_destination.entry(file.destination.clone()).or_default();
        let is_alike = |other: &RenderedFile| {
            other
                .lines
                .iter()
                .map(|line| &line.identity)
                .eq(file.lines.iter().map(|line| &line.identity))
        };
        let known = versions.iter().position(is_alike);
        if known.is_some_and(|at| versions[at].doubt.is_none() || file.doubt.is_some()) {
            continue;
        }
        hide_secrets_by_content(&mut file.lines);
        match known {
            Some(at) => versions[at] = file,
            None => versions.push(file),
        }
    }
    by_destination
}

fn hide_secrets_by_content(lines: &mut [Line]) {
    let is_secret = |text: &str| content::mark(&Value::string(text)).contains_marks();
    let text: String = lines.iter().map(|line| line.shown.as_str()).collect();
    if !is_secret(&text) {
        return;
    }
    // Only the first line of a key tells what it is.
    let has_key = text.contains("PRIVATE KEY") || !lines.iter().any(|line| is_secret(&line.shown));
    for line in lines.iter_mut().filter(|line| has_key || is_secret(&line.shown)) {
        line.hide();
    }
}

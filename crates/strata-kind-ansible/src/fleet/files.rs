//! The files that the tasks of a host write, for `strata catalog`.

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
                let mut lines = file.lines.to_vec();
                hide_secrets_by_content(&mut lines);
                let mut omissions: Vec<_> =
                    file.doubt.iter().map(|why| format!("the task may not run: {why}")).collect();
                if count > 1 {
                    omissions.push(format!("{count} tasks write it differently"));
                }
                for line in &lines {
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
                    scope: self.project.describe(scope, false),
                    lines: lines.iter().map(|line| explained(line, scope, values, fleet)).collect(),
                    omissions,
                });
            }
        }
        files
    }
}

fn explained(line: &Line, scope: ScopeId, values: &Values, fleet: &LayeredFleet) -> ExplainedLine {
    let mut reasons = Vec::new();
    for name in line.names.iter().chain(&line.conditions) {
        match Key::known(name).and_then(|key| values.definition_in(scope, key)) {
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

/// Groups some things with files by their destinations. Many plays write the same file, which counts once.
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

pub(crate) fn hide_secrets_by_content(lines: &mut [Line]) {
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

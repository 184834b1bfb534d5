//! Finds the lines of tasks, templates and values that name a variable, whichever host reads them.

use std::collections::BTreeSet;
use std::sync::{Arc, OnceLock};

use hashbrown::HashSet;
use strata_files::path;
use strata_value::Value;

use crate::discover::{files_below, loose_templates, text_of};
use crate::jinja::is_template;
use crate::plays::is_expression;
use crate::project::Project;
use crate::shape::words;
use crate::values::Values;

#[derive(Default)]
pub(crate) struct Sources {
    /// The templates, and the files of YAML that plays read. Each has its path, its text, and for YAML its data.
    texts: OnceLock<Vec<(String, String, Option<Value>)>>,
    /// The texts of `requirements.yml` and the like.
    pub lists_of_roles: OnceLock<Vec<String>>,
    spare_templates: OnceLock<Vec<String>>,
}

impl Project {
    /// Lists the lines that read a variable, each with its file. `hosts` have the values to look at.
    pub fn lines_that_read(&self, name: &str, hosts: &[&Values]) -> BTreeSet<(String, usize)> {
        let has_name = |text: &str| text.contains(name) && words(text).any(|word| word == name);
        let mut lines = BTreeSet::new();
        for (file, text, data) in self.texts().iter().filter(|(_, text, _)| has_name(text)) {
            let reads = |name| match data {
                Some(data) => self.names_in_data(data, false, name),
                None => self.layers.templates.mentions_in_file(text).variables.contains(name),
            };
            if !reads(name) && !reads("hostvars") {
                continue;
            }
            for (number, line) in (1..).zip(text.lines()) {
                // In YAML, a name before a colon is a key. In a template, plain text may have the same word.
                let code = match data {
                    Some(_) => line
                        .trim_start_matches([' ', '-'])
                        .strip_prefix(&format!("{name}:"))
                        .unwrap_or(line),
                    None => line.find('{').map_or(line, |start| &line[start..]),
                };
                let is_plain = data.is_none() && !line.contains(['{', '}']);
                if has_name(code) && !is_plain && !line.trim_start().starts_with("- name:") {
                    lines.insert((file.clone(), number));
                }
            }
        }
        let mut seen = HashSet::new();
        let layers = hosts.iter().flat_map(|values| &values.levels).map(|level| &level.layer);
        for entry in
            layers.filter(|layer| seen.insert(Arc::as_ptr(layer))).flat_map(|layer| &layer.values)
        {
            let inputs = self.inputs_of(&entry.value);
            let origins =
                inputs.iter().filter(|(input, _)| input == name).map(|(_, origin)| origin);
            let places =
                origins.filter_map(|origin| self.layers.store.sources.locate(origin.address()?));
            lines.extend(places.map(|place| (place.file.name().to_owned(), place.line)));
        }
        lines
    }

    /// Whether any task or template names a variable.
    pub(crate) fn is_read(&self, name: &str) -> bool {
        !self.lines_that_read(name, &[]).is_empty()
    }

    /// Whether any string in YAML reads a variable. Below some keys, a string without braces is an expression.
    fn names_in_data(&self, data: &Value, is_bare: bool, name: &str) -> bool {
        let reads = |text: &str| self.layers.templates.mentions(text).variables.contains(name);
        let is_bare_below = |key: &str| {
            key == "when" || ["assert", "debug"].iter().any(|it| is_expression(it, key))
        };
        let mut entries = data.as_map().into_iter().flatten();
        entries.any(|it| {
            self.names_in_data(&it.value, it.key.as_str().is_some_and(is_bare_below), name)
        }) || data.as_seq().into_iter().flatten().any(|it| self.names_in_data(it, is_bare, name))
            || data.as_str().is_some_and(|text| {
                if is_template(text) {
                    reads(text)
                } else {
                    is_bare && reads(&format!("{{{{ {text} }}}}"))
                }
            })
    }

    /// Lists the templates outside of roles that read other hosts, and that no task names. An absent role may render them.
    pub(crate) fn spare_templates_of_peers(&self) -> &[String] {
        self.sources_of_tasks.spare_templates.get_or_init(|| {
            let of_tasks = self.named_templates();
            let mut files = loose_templates(&self.layers.store, &self.directory);
            files.retain(|file| {
                let mentions = self.layers.templates.mentions_in_file(&self.text_to_sketch(file));
                !of_tasks.contains(file) && mentions.has_peers()
            });
            files
        })
    }

    fn texts(&self) -> &[(String, String, Option<Value>)] {
        self.sources_of_tasks.texts.get_or_init(|| {
            let store = &self.layers.store;
            let mut tops = BTreeSet::new();
            let mut data_files = self.plays.files.clone();
            for play in &self.plays.all {
                tops.insert(path::parent(&play.file));
                tops.extend(
                    play.scopes
                        .iter()
                        .filter_map(|scope| Some(scope.directories.first()?.as_str())),
                );
                data_files.extend(play.effects.loaded_files.iter().cloned());
            }
            let mut files = data_files.clone();
            files.extend(self.named_templates());
            files.extend(loose_templates(store, &self.directory));
            for top in tops {
                files.extend(files_below(store, &path::join(top, "templates"), &|_| true));
            }
            let data_of = |file: &String| self.data_in(file).filter(|_| data_files.contains(file));
            files
                .iter()
                .filter_map(|file| Some((file.clone(), text_of(store, file)?, data_of(file))))
                .collect()
        })
    }
}

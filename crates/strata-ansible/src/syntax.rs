//! Finds the Jinja that does not parse: in templates, in variables and in tasks.

use std::collections::BTreeSet;

use hashbrown::HashSet;
use strata_codec::span;
use strata_diagnostics::{Diagnostic, Span};
use strata_files::path;
use strata_value::Value;

use crate::discover::{files_below, is_jinja};
use crate::jinja::{Syntax, is_template};
use crate::layers::Layer;
use crate::plays::{Action, member, members};
use crate::project::Project;
use crate::store::Content;

/// The keywords of a task that take Jinja without braces.
const CONDITIONS: [&str; 4] = ["changed_when", "failed_when", "until", "when"];

impl Project {
    /// Lists the files that `template` tasks name without Jinja.
    pub(crate) fn named_templates(&self) -> BTreeSet<String> {
        let mut seen = HashSet::new();
        let mut files = BTreeSet::new();
        for play in &self.plays.all {
            for step in play
                .effects
                .steps
                .iter()
                .filter(|it| it.action == Action::Template && !it.has_own_syntax())
            {
                let name = step.source().and_then(|(name, _)| name.as_str());
                let Some(name) = name.filter(|name| !is_template(name)) else { continue };
                let roles = &play.scopes[step.scope].directories;
                if seen.insert((name, roles, path::parent(&play.file))) {
                    files.extend(
                        self.find(&step.search("templates", play), name).files.iter().cloned(),
                    );
                }
            }
        }
        files
    }

    /// Adds the `.j2` files of each role whose templates may have computed names, or include others.
    pub(crate) fn templates(&self) -> BTreeSet<String> {
        let mut files = self.named_templates();
        let mut roles = BTreeSet::new();
        let mut with_own_delimiters = BTreeSet::new();
        for play in &self.plays.all {
            for step in play.effects.steps.iter().filter(|step| step.action == Action::Template) {
                let own = if step.has_own_syntax() { &mut with_own_delimiters } else { &mut roles };
                own.insert(
                    play.scopes[step.scope]
                        .directories
                        .first()
                        .map_or(path::parent(&play.file), |it| it),
                );
            }
        }
        for role in roles.difference(&with_own_delimiters) {
            let all = files_below(&self.layers.store, &path::join(role, "templates"), &|_| true);
            files.extend(all.into_iter().filter(|file| is_jinja(file)));
        }
        files
    }

    pub(crate) fn error_in_template(&self, file: &str) -> Option<Diagnostic> {
        let text = self.plain_text(file)?;
        let (message, line) = self.layers.templates.syntax_error(&text, Syntax::OF_FILES)?;
        Some(jinja_error(message, self.span_of_line(file, line)))
    }

    /// Locates a line of a file that is not data.
    pub(crate) fn span_of_line(&self, file: &str, line: usize) -> Span {
        let store = &self.layers.store;
        let source = store.sources.add_private(store.files.display(file), "\n".repeat(line).into());
        source.span(line - 1..line - 1)
    }

    pub(crate) fn errors_in_values(&self, layer: &Layer) -> Vec<Diagnostic> {
        let mut errors = Vec::new();
        for definition in layer.definitions.iter().filter(|definition| definition.reads.is_some()) {
            for (_, leaf) in definition.entry.value.leaves() {
                errors.extend(
                    self.error_in_string(leaf).map(|it| it.path(definition.entry.key.to_string())),
                );
            }
        }
        errors
    }

    /// Checks a file of plays, tasks or dependencies.
    pub(crate) fn errors_in_tasks(&self, file: &str) -> Vec<Diagnostic> {
        let mut errors = Vec::new();
        let Some(document) = self.layers.store.document(file) else { return errors };
        let Content::Plain(value) = &document.content else { return errors };
        for task in members(Some(value)) {
            self.add_errors_of_task(&task, &mut errors);
        }
        errors
    }

    /// A play and a block are like a task, and have lists of others.
    fn add_errors_of_task(&self, task: &Value, errors: &mut Vec<Diagnostic>) {
        for entry in task.as_map().into_iter().flatten() {
            let name = entry.key.as_str().unwrap_or_default();
            let inner = members(Some(&entry.value));
            if ["always", "block", "handlers", "rescue", "roles", "tasks"]
                .contains(&name.trim_start_matches("pre_").trim_start_matches("post_"))
            {
                for task in &inner {
                    self.add_errors_of_task(task, errors);
                }
            } else if CONDITIONS.contains(&name) {
                errors.extend(inner.iter().filter_map(|it| self.error_in_condition(it)));
            } else if name.ends_with("assert") {
                let conditions = members(member(&entry.value, "that"));
                errors.extend(conditions.iter().filter_map(|it| self.error_in_condition(it)));
            // Ansible prints a name as it is written if it cannot evaluate it.
            } else if name != "name" {
                errors.extend(
                    entry.value.leaves().filter_map(|(_, leaf)| self.error_in_string(leaf)),
                );
            }
        }
    }

    fn error_in_condition(&self, condition: &Value) -> Option<Diagnostic> {
        let text = condition.as_str().filter(|text| !text.trim().is_empty())?;
        if is_template(text) {
            return self.error_in_string(condition);
        }
        let (message, _) =
            self.layers.templates.syntax_error(&format!("{{{{ {text} }}}}"), Syntax::OF_FILES)?;
        Some(jinja_error(message, span(condition.origin())))
    }

    fn error_in_string(&self, leaf: &Value) -> Option<Diagnostic> {
        let text = leaf.as_str().filter(|text| is_template(text))?;
        let (message, _) = self.layers.templates.syntax_error(text, Syntax::OF_VALUES)?;
        let hint = "if the braces are for another program, write `!unsafe` before the value";
        Some(jinja_error(message, span(leaf.origin())).hint(hint))
    }
}

fn jinja_error(message: String, span: Span) -> Diagnostic {
    Diagnostic::error("ansible-jinja", message).at(span, "").hide_source()
}

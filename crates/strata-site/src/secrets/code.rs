//! Shows the text of code, of a template, or of data whose layout is unknown, without its secrets.
//!
//! Nothing here parses the file. A line that may have a secret loses its value, and so do the other lines of its
//! statement. All lines keep their numbers:
//!
//! ```text
//! 1  variable "pin" {             1  variable "pin" {
//! 2    sensitive = true           2    sensitive = true
//! 3    default   = <<EOT          3    default   = (sensitive)
//! 4  orchid                       4  …
//! 5  EOT                          5  …
//! 6  }                            6  }
//! ```
//!
//! No evaluation follows a literal of the code to where it is used. So this also hides the guessed secrets, as a diff does.

use hashbrown::{HashMap, HashSet};

use super::declarations::{
    assignments, block_name, has_literal, is_reference, last_name, only_variable, sensitive_names,
    unlogged_arguments, variables_in, wrapped_at, wrapped_expressions,
};
use super::statements::{indentation, members, statement_length};
use super::texts::TextSearch;
use super::{PublishingFilter, SecretTexts, Secrets, comments, content};
use crate::fleet::listing::{Contents, HIDDEN_COMMENT, line_in};
use crate::model::records::SENSITIVE;
use crate::{AnyFleet, Line};

/// Stands in for a value, to ask whether its name makes it secret. No rule takes this literal for harmless.
const ANY_VALUE: &str = "\"k7-q2\"";

/// What a site declares secret, in the forms that show in a text.
pub struct CodeSecrets {
    /// The texts of the secret values.
    texts: SecretTexts,
    /// The names that a statement may give such a value, without their class or module.
    names: HashSet<String>,
    guesses: Secrets,
}

/// The search for the secrets of one file.
struct FileSearch<'s> {
    secrets: &'s CodeSecrets,
    lines: Vec<&'s str>,
    /// The further names that are secret in this file.
    names: HashSet<String>,
    /// The positions of the lines on which secrets are known to start, with their names. An unknown name is empty.
    starts: HashMap<usize, Vec<String>>,
    /// See [`unlogged_arguments`].
    unlogged: Vec<usize>,
}

impl CodeSecrets {
    /// `code` has the text of each file of code that the fleet has read.
    pub fn new(
        fleet: &dyn AnyFleet,
        guesses: &Secrets,
        code: impl Iterator<Item = String>,
    ) -> Self {
        let mut filter = PublishingFilter::new(None);
        fleet.add_secrets(&mut filter);
        let mut names = HashSet::new();
        for text in code {
            let lines: Vec<_> = text.lines().collect();
            names.extend(sensitive_names(&lines));
            // After `Sensitive($pin)`, a literal for `pin` is a secret in any file.
            let wrapped = wrapped_expressions(&lines);
            names.extend(wrapped.iter().filter_map(|code| only_variable(code)).map(str::to_owned));
        }
        Self { texts: filter.texts, names, guesses: guesses.clone() }
    }

    /// Returns the lines of a file that is not one of the fleet's data files.
    pub fn listing(&self, text: &str) -> Vec<Line> {
        FileSearch::new(self, text).listing()
    }

    /// Returns the lines of a data file.
    pub(crate) fn listing_of_data(&self, contents: &Contents<'_>) -> Vec<Line> {
        let mut search = FileSearch::new(self, contents.text.text());
        for root in contents.values.iter().filter(|root| root.value.contains_marks()) {
            for (path, leaf) in root.value.leaves().filter(|(_, leaf)| leaf.contains_marks()) {
                // Add the name too, which finds a key that is written twice.
                let last_step = path.steps().last().map(ToString::to_string);
                let name = last_name(last_step.as_deref().unwrap_or(root.name)).to_owned();
                search.names.insert(name.clone());
                let line = line_in(contents.text, leaf.origin()).unwrap_or(root.line);
                search.starts.entry(line - 1).or_default().push(name);
            }
        }
        search.listing()
    }
}

impl<'s> FileSearch<'s> {
    fn new(secrets: &'s CodeSecrets, text: &'s str) -> Self {
        let lines: Vec<_> = text.lines().collect();
        let mut names = HashSet::from_iter(sensitive_names(&lines));
        for code in wrapped_expressions(&lines) {
            names.extend(variables_in(&code).map(str::to_owned));
        }
        let mut starts = HashMap::new();
        for offset in content::secrets_in(text) {
            starts.insert(text[..offset].matches('\n').count(), vec![String::new()]);
        }
        Self { secrets, unlogged: unlogged_arguments(&lines), lines, names, starts }
    }

    fn listing(&self) -> Vec<Line> {
        let mut shown: Vec<_> = self.lines.iter().map(|line| (*line).to_owned()).collect();
        let mut is_hidden = vec![false; self.lines.len()];
        let search = TextSearch::new(&self.secrets.texts);
        // The name of the `variable` or `output` block around the line.
        let mut variable = None;
        for (position, line) in self.lines.iter().enumerate() {
            if line.starts_with('}') {
                variable = None;
            }
            variable = block_name(line).or(variable);
            let starts_secret = self.starts.contains_key(&position);
            let has_secret = starts_secret
                || self.unlogged.contains(&position)
                || search.finds(line)
                || self.sets_secret(&self.lines[position..], variable);
            if !has_secret {
                continue;
            }
            if is_comment(line) && !starts_secret {
                // `hide_comments` replaces it.
                is_hidden[position] = true;
                continue;
            }
            let end = position + statement_length(&self.lines[position..]);
            if !is_hidden[position] {
                let is_one_line = end == position + 1;
                shown[position] = match self.without_secret_members(position, variable, &search) {
                    Some(rest) if is_one_line && !self.unlogged.contains(&position) => rest,
                    _ => without_value(line, &search),
                };
            }
            for inner in position + 1..end {
                shown[inner] = format!("{}…", indentation(self.lines[inner]));
            }
            is_hidden[position..end].fill(true);
        }
        self.hide_comments(&is_hidden, &mut shown);
        (1..).zip(shown).map(|(number, text)| Line { number, text }).collect()
    }

    /// Hides only the secret members of an object such as `{ user = "app", pin = 4711 }`.
    ///
    /// Returns `None` unless those account for all that is secret on the line.
    fn without_secret_members(
        &self,
        position: usize,
        variable: Option<&str>,
        search: &TextSearch<'_>,
    ) -> Option<String> {
        let line = self.lines[position];
        let known_names = self.starts.get(&position).map_or(&[][..], Vec::as_slice);
        let mut hidden_names = Vec::new();
        let mut shown = String::new();
        for (member, separator) in members(line)? {
            let name = assignments(member).next().map(|(name, _)| name);
            // In `{ name = "PIN", value = 4711 }`, another member says what is secret. So the members cannot be judged one by one.
            if name == Some("value") {
                return None;
            }
            let is_known = known_names.iter().any(|known| Some(known.as_str()) == name);
            // A member that opens an object has its value in the next ones, so judge its name with a stand-in.
            let statement = if separator == "{" { &format!("{member}{ANY_VALUE}") } else { member };
            if is_known || search.finds(member) || self.sets_secret(&[statement], variable) {
                if separator == "{" {
                    return None;
                }
                hidden_names.extend(name);
                shown += &without_value(member.trim_end(), search);
                shown += &member[member.trim_end().len()..];
            } else {
                shown += member;
            }
            shown += separator;
        }
        let is_complete = known_names.iter().all(|name| hidden_names.contains(&name.as_str()));
        (is_complete && !hidden_names.is_empty() && !search.finds(&shown)).then_some(shown)
    }

    /// Whether the statement on the first of `lines` gives a secret its value. `variable` names the block of HCL around it.
    fn sets_secret(&self, lines: &[&str], variable: Option<&str>) -> bool {
        let line = lines[0];
        if line.contains("!vault") || line.contains("$ANSIBLE_VAULT;") {
            return true;
        }
        if wrapped_at(lines).is_some_and(|code| has_literal(&code)) {
            return true;
        }
        let is_declared = |name| self.names.contains(name) || self.secrets.names.contains(name);
        for (name, value) in assignments(line) {
            let is_secret = match (name, variable) {
                ("default" | "value", Some(variable)) => {
                    is_declared(variable) || self.secrets.guesses.is_secret_name(variable)
                }
                _ => is_declared(name),
            };
            if is_secret && !is_reference(value) {
                return true;
            }
        }
        let passes_reference =
            assignments(line).next().is_some_and(|(_, value)| is_reference(value));
        // The value of a secret name may start on the next line, so then judge the whole statement.
        let opens_secret =
            assignments(line).any(|(name, _)| self.secrets.guesses.is_secret_name(name));
        let statement = lines[..statement_length(lines)].join("\n");
        let statement = if opens_secret { &statement } else { line };
        !passes_reference && self.secrets.guesses.is_in_text(statement)
    }

    /// Hides the comments that may keep an old secret. If the file has a known secret, that is all of them.
    fn hide_comments(&self, is_hidden: &[bool], shown: &mut [String]) {
        let mut start = 0;
        for run in self.lines.chunk_by(|a, b| is_comment(a) == is_comment(b)) {
            let end = start + run.len();
            let around = &is_hidden[start.saturating_sub(1)..is_hidden.len().min(end + 1)];
            let is_declared = |name: &str| self.secrets.names.contains(last_name(name));
            let is_suspect = || {
                !self.starts.is_empty()
                    || around.contains(&true)
                    || comments::may_have_secret(&run.join("\n"), is_declared)
            };
            if is_comment(run[0]) && is_suspect() {
                for position in start..end {
                    shown[position] =
                        format!("{}{HIDDEN_COMMENT}", indentation(self.lines[position]));
                }
            }
            start = end;
        }
    }
}

/// Turns `pin = 4711` into `pin = (sensitive)`. A line that does not start with a harmless name is hidden as a whole.
fn without_value(line: &str, search: &TextSearch<'_>) -> String {
    let is_in_name = |c: char| c.is_alphanumeric() || " \t_-.$\"'[]".contains(c);
    let sign = line.find(|c| !is_in_name(c)).filter(|at| line[*at..].starts_with(['=', ':']));
    let Some(sign) = sign else { return format!("{}{SENSITIVE}", indentation(line)) };
    let (name, rest) = line.split_at(sign);
    // The sign may be part of the secret: Base64 ends with `=`, and a URL has `:` after its scheme. Then the start is not a name.
    let has_value = rest.contains(char::is_alphanumeric) || rest.contains(' ');
    if !has_value
        || rest.starts_with("://")
        || name.split_whitespace().count() > 2
        || search.finds(name)
    {
        return format!("{}{SENSITIVE}", indentation(line));
    }
    let operator = if rest.starts_with("=>") { "=>" } else { &rest[..1] };
    format!("{name}{operator} {SENSITIVE}")
}

fn is_comment(line: &str) -> bool {
    let code = line.trim_start();
    code.starts_with(['#', ';']) || code.starts_with("//")
}

#[cfg(test)]
mod tests {
    use super::{CodeSecrets, HashSet, SecretTexts, Secrets};

    #[track_caller]
    fn assert_listing(text: &str, expected: &str) {
        let mut texts = SecretTexts::default();
        texts.add_certain("declared-orchid");
        let secrets = CodeSecrets {
            texts,
            names: HashSet::from(["pin".to_owned()]),
            guesses: Secrets::of_site_file(Vec::new(), Vec::new()),
        };
        let lines: Vec<_> = secrets.listing(text).into_iter().map(|line| line.text).collect();
        assert_eq!(lines.join("\n"), expected);
    }

    #[test]
    fn an_object_on_one_line_keeps_its_other_members() {
        assert_listing(
            r#"db = { host = "a, b", pin = 4711, in = { motto = "declared-orchid" }, id = var.id }"#,
            r#"db = { host = "a, b", pin = (sensitive), in = { motto = (sensitive) }, id = var.id }"#,
        );
    }

    #[test]
    fn an_object_is_hidden_whole_if_its_members_do_not_say_enough() {
        for value in [
            r#"{ password = { old = "orchid" }, pin = 4711 }"#,
            r#"{ name = "PIN", value = "orchid", pin = 4711 }"#,
            r#"{ pin = join(",", ["a", "orchid"]) }"#,
            r#"{ pin = "a\", b = \"orchid" }"#,
            "{ pin = 4711 } # was orchid",
        ] {
            assert_listing(&format!("db = {value}"), "db = (sensitive)");
        }
    }

    #[test]
    fn a_declaration_hides_the_default() {
        assert_listing(
            "variable \"motto\" {\n  sensitive = true\n  default = <<EOT\norchid\nEOT\n}",
            "variable \"motto\" {\n  sensitive = true\n  default = (sensitive)\n…\n…\n}",
        );
        assert_listing(
            "  Variant[String, Sensitive[String]] $motto = 'orchid',\n  String $room = 'tulip',",
            "  (sensitive)\n  String $room = 'tulip',",
        );
    }

    #[test]
    fn a_task_with_no_log_loses_its_arguments() {
        assert_listing(
            "- hosts: all\n  tasks:\n    - name: Log in\n      shell: |\n        login orchid\n      no_log: true\n    - command: echo tulip",
            "- hosts: all\n  tasks:\n    - name: Log in\n      shell: (sensitive)\n        …\n      no_log: true\n    - command: echo tulip",
        );
    }

    #[test]
    fn a_comment_does_not_end_a_task() {
        assert_listing(
            "- shell: login orchid\n# why\n  no_log: true",
            "- shell: (sensitive)\n# …\n  no_log: true",
        );
    }

    #[test]
    fn a_command_loses_a_literal_password() {
        for command in
            ["mysql -uroot -porchid", "curl -u admin:orchid x", "echo IDENTIFIED BY 'orchid'"]
        {
            assert_listing(&format!("- shell: {command}"), "- shell: (sensitive)");
        }
        let harmless =
            "- shell: mysql -p{{ motto }}\n- shell: mkdir -pv a\n- shell: docker run -u 1:1 a";
        assert_listing(harmless, harmless);
    }

    #[test]
    fn a_reference_is_no_secret() {
        let text = "password = var.password\npin => $pin,\nsecret_id = aws_secret.db.id";
        assert_listing(text, text);
    }
}

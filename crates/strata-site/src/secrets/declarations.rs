//! Reads from the lines of code which names get a value, and which of them the code declares secret.
//!
//! [`CodeSecrets`](super::CodeSecrets) uses this on Puppet, HCL and YAML alike, so it searches the text and parses nothing.
//! A *wrapped* expression is the argument of `Sensitive(…)` or `sensitive(…)`.

use strata_guess::{is_computed, is_harmless};

use super::statements::{indent, indentation, statement_length};

/// Lists each name before a `=`, a `=>` or a `:`, with the rest of the line.
pub(super) fn assignments(line: &str) -> impl Iterator<Item = (&str, &str)> {
    line.match_indices(['=', ':']).filter_map(|(at, _)| {
        let before = &line[..at];
        let rest = &line[at + 1..];
        let is_part_of_operator =
            before.ends_with(['=', ':', '!']) || rest.starts_with(['=', ':', '~']);
        let name = last_name(before.trim_end().trim_end_matches(['"', '\'']));
        let value = rest.trim_start_matches('>').trim();
        if is_part_of_operator || name.is_empty() { None } else { Some((name, value)) }
    })
}

/// Whether an expression cannot itself be a secret: a reference such as `var.pin` or `$pin`, or a harmless literal.
pub(super) fn is_reference(code: &str) -> bool {
    let code = code.trim_end_matches(',');
    let is_address = ["var.", "local.", "module.", "data.", "each.", "dependency."]
        .iter()
        .any(|start| code.starts_with(start) && !code.contains([' ', '"']));
    // Terraform's types have an underscore, as in `aws_kms_key.main.arn`.
    let is_in_address = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || "_.".contains(c);
    let steps: Vec<_> = code.split('.').collect();
    let is_attribute =
        steps.len() == 3 && steps[0].contains('_') && code.chars().all(is_in_address);
    is_address
        || is_attribute
        || code == "null"
        || is_computed(code)
        || is_harmless(code.trim_matches(['"', '\'']))
}

/// Names the variables and outputs of HCL that are `sensitive` or `ephemeral`, and the parameters of Puppet whose
/// type allows `Sensitive`.
pub(super) fn sensitive_names(lines: &[&str]) -> Vec<String> {
    let mut names = Vec::new();
    let mut block = None;
    for line in lines {
        block = block_name(line).or(block);
        let mut settings = assignments(line);
        if settings.any(|(name, value)| {
            matches!(name, "sensitive" | "ephemeral") && !value.starts_with("false")
        }) {
            names.extend(block.map(str::to_owned));
        }
        if line.starts_with('}') {
            block = None;
        }
        for (at, word) in line.match_indices("Sensitive") {
            let rest = &line[at + word.len()..];
            if !rest.starts_with(['(', '.'])
                && let Some((_, parameter)) = rest.split_once('$')
            {
                let name = parameter.split(|c: char| !c.is_alphanumeric() && c != '_').next();
                names.extend(name.map(str::to_owned));
            }
        }
    }
    names
}

/// Lists the positions of the lines that start the arguments of Ansible's tasks with `no_log`.
pub(super) fn unlogged_arguments(lines: &[&str]) -> Vec<usize> {
    const HARMLESS: [&str; 8] =
        ["name", "no_log", "when", "register", "tags", "notify", "become", "changed_when"];
    let mut positions = Vec::new();
    for (start, line) in lines.iter().enumerate() {
        if !line.trim_start().starts_with("- ") {
            continue;
        }
        // The task is the member of the list that starts here.
        let is_inside = |line: &&&str| {
            let code = line.trim_start();
            code.is_empty()
                || code.starts_with('#')
                // `indent` counts a leading `- ` and `indentation` does not. So the dash of the next task is too far left to be inside.
                || indentation(line).len() >= indent(lines[start])
        };
        let end = start + 1 + lines[start + 1..].iter().take_while(is_inside).count();
        let mut arguments = Vec::new();
        let mut is_unlogged = false;
        for position in (start..end).filter(|at| indent(lines[*at]) == indent(line)) {
            match assignments(lines[position]).next() {
                Some(("no_log", value)) => is_unlogged = !is_false(value),
                Some((name, _)) if !HARMLESS.contains(&name) => arguments.push(position),
                _ => {}
            }
        }
        if is_unlogged {
            positions.extend(arguments);
        }
    }
    positions
}

fn is_false(value: &str) -> bool {
    ["false", "no"].iter().any(|word| value.eq_ignore_ascii_case(word))
}

/// Returns `pin` for `variable "pin" {`.
pub(super) fn block_name(line: &str) -> Option<&str> {
    let rest = line.strip_prefix("variable ").or_else(|| line.strip_prefix("output "))?;
    rest.split(['"', ' ', '{']).find(|word| !word.is_empty())
}

pub(super) fn wrapped_expressions(lines: &[&str]) -> Vec<String> {
    (0..lines.len()).filter_map(|position| wrapped_at(&lines[position..])).collect()
}

/// Returns the rest of the statement after a `Sensitive(` or a `sensitive(` on its first line.
pub(super) fn wrapped_at(lines: &[&str]) -> Option<String> {
    let calls = ["Sensitive(", "Sensitive.new(", "sensitive("];
    let (call, (before, _)) =
        calls.iter().find_map(|call| Some((call, lines[0].split_once(call)?)))?;
    if before.ends_with(char::is_alphanumeric) {
        return None;
    }
    let statement = lines[..statement_length(lines)].join("\n");
    Some(statement[before.len() + call.len()..].to_owned())
}

/// Whether an expression may have its value written out: it has a string or a heredoc, or starts with a number.
pub(super) fn has_literal(code: &str) -> bool {
    code.contains(['"', '\'']) || code.contains("<<") || code.starts_with(char::is_numeric)
}

/// Returns `pin` for the argument `$pin)` or `var.pin)`.
pub(super) fn only_variable(code: &str) -> Option<&str> {
    let (argument, _) = code.split_once(')')?;
    if argument.contains(['(', ' ', '"', '\'']) { None } else { variables_in(argument).next() }
}

/// Names the variables of Puppet, and the variables and locals of HCL.
pub(super) fn variables_in(code: &str) -> impl Iterator<Item = &str> {
    let words = code.split(|c: char| !c.is_alphanumeric() && !"_$:.{".contains(c));
    words.filter_map(|word| {
        let word = word.rsplit_once("${").map_or(word, |(_, inside)| inside);
        let of_hcl = word.strip_prefix("var.").or_else(|| word.strip_prefix("local."));
        let is_interpolated = code.contains(&format!("${{{word}"));
        let path = of_hcl.or(word.strip_prefix('$')).or(is_interpolated.then_some(word))?;
        path.split('.').next().map(last_name).filter(|name| !name.is_empty())
    })
}

/// Returns `port` for `web::port`, `db.port` or `Integer $port`.
pub(super) fn last_name(text: &str) -> &str {
    let text = text.trim_end_matches(['"', '\'']);
    text.rsplit(|c: char| !c.is_alphanumeric() && c != '_' && c != '-').next().unwrap_or_default()
}

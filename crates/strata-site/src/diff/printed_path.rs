//! Writes the path of an edit for people, in the syntax that all commands read.
//!
//! [`Edit::path`] is for scripts. It has the position of each member, as in `apps.3.ports.443`. The printed
//! path has its name instead, and quotes where a key would read as something else: `apps[web].ports.'443'`.

use strata_value::written_path::{append_key, append_member};
use strata_value::{Key, Value};

use super::{Edit, WHOLE_HOST};

/// The name to show for a member of a list, instead of its position in the path of an edit.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct MemberName {
    /// The number of steps in the path after that position. It is 2 for the `3` in `apps.3.ports.443`.
    pub steps_below: usize,
    /// The key of the member that holds its name, such as `name`.
    pub key: Key,
    /// The name or label. It is null for the only block of its type, which needs none.
    pub name: Value,
}

/// A key whose type the path of an edit does not show, such as the string `443` or the number `7.4`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct TypedKey {
    /// The number of steps in the path after it.
    pub steps_below: usize,
    pub is_string: bool,
}

impl TypedKey {
    /// Whether the path of an edit spells a key like one of another type.
    pub(crate) fn is_needed_for(key: Key) -> bool {
        match key.as_str() {
            Some(text) => text.parse::<i64>().is_ok(),
            None => key.to_value().as_int().is_none(),
        }
    }
}

/// Says how to write a member of a list that has a name.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Members {
    /// `apps[web]`
    ByName,
    /// `apps.3[web]`
    ByPositionAndName,
}

impl Edit {
    /// Writes the whole path, such as `env[LOG_LEVEL].value`. `has_addresses` is for keys such as `var.size`.
    pub fn printed_path(&self, has_addresses: bool) -> String {
        self.printed_key(has_addresses) + &self.printed_steps(Members::ByName).concat()
    }

    /// Writes the key as the start of a path. An address of Terraform is a path already.
    pub(crate) fn printed_key(&self, has_addresses: bool) -> String {
        let is_pattern = self.key == WHOLE_HOST || self.key.ends_with("::*");
        if has_addresses || self.is_of_resource || self.is_of_file || is_pattern {
            return self.key.clone();
        }
        let mut path = String::new();
        append_key(&mut path, Key::new(&self.key));
        path
    }

    /// Writes each step after the key, such as `.port` or `[web]`.
    pub(crate) fn printed_steps(&self, members: Members) -> Vec<String> {
        let mut steps = Vec::new();
        for (steps_below, step) in self.steps().into_iter().rev().enumerate() {
            let typed = self.typed_keys.iter().find(|key| key.steps_below == steps_below);
            let member = self.member_names.iter().find(|name| name.steps_below == steps_below);
            let mut printed = String::new();
            if member.is_none() || members == Members::ByPositionAndName {
                printed = printed_step(step, typed);
            }
            if let Some(member) = member
                && let Some(name) = member.name.as_str()
            {
                append_member(&mut printed, member.key, name);
            }
            steps.push(printed);
        }
        steps.reverse();
        steps
    }
}

/// Writes one step, with quotes or brackets if it would read as something else: `.'443'` or `["7.4"]`.
fn printed_step(step: &str, typed: Option<&TypedKey>) -> String {
    let is_quoted = step.starts_with(['\'', '"']);
    match typed {
        Some(TypedKey { is_string: false, .. }) => format!("[{:?}]", step.trim_matches('\'')),
        None if step == "''" => "[\"\"]".to_owned(),
        None if is_quoted || !step.contains(['[', '*']) => format!(".{step}"),
        _ => format!(".'{step}'"),
    }
}

//! Tells the module of a task from its keywords, and reads the arguments of that module.

use strata_value::{Entry, Key, Map, Value};

use super::{member, short_name};
use crate::config::unquoted;

/// The argument that stands for the words of a module's free form that have no `=`.
pub(super) const FREE_FORM: &str = "free-form";

/// The keywords that a play, a role or a block passes on to its tasks.
const INHERITED: &str = "any_errors_fatal become become_exe become_flags become_method become_user check_mode \
    collections connection debugger delegate_facts delegate_to diff environment ignore_errors ignore_unreachable \
    module_defaults no_log port remote_user run_once throttle timeout";

/// The keywords of a play that decide how its tasks run.
const OF_PLAY: &str = "fact_path force_handlers gather_facts gather_subset max_fail_percentage order serial \
    strategy user vars_prompt";

const OF_TASK: &str = "args async changed_when delay failed_when listen loop loop_control name notify poll \
    register retries tags until vars when";

/// All of their free form is a command.
const COMMANDS: &str = "command raw script shell win_command win_shell";

fn is_among(name: &str, names: &str) -> bool {
    names.contains(name) && names.split(' ').any(|own| own == name)
}

pub(crate) fn is_inherited(name: &str) -> bool {
    is_among(name, INHERITED)
}

pub(super) fn is_of_play(name: &str) -> bool {
    is_among(name, OF_PLAY)
}

pub(crate) fn is_keyword(name: &str) -> bool {
    name.starts_with("with_") || is_among(name, OF_TASK) || is_inherited(name)
}

/// Whether a keyword or an argument takes Jinja without braces.
pub(crate) fn is_expression(module: &str, name: &str) -> bool {
    matches!(
        (module, name),
        (_, "changed_when" | "failed_when" | "until") | ("assert", "that") | ("debug", "var")
    )
}

pub(super) fn entry_of_module(task: &Value) -> Option<&Entry> {
    task.as_map()?.iter().find(|entry| !entry.key.as_str().is_some_and(is_keyword))
}

/// Returns the module of a task, and its arguments as a map. `defaults` are the `module_defaults` around it.
pub(super) fn module_of(task: &Value, defaults: &[Entry]) -> Option<(String, Value)> {
    let entry = entry_of_module(task)?;
    let mut module = entry.key.as_str()?;
    let mut written = entry.value.clone();
    if matches!(module, "action" | "local_action") {
        let text = member(&entry.value, "module").unwrap_or(&entry.value).as_str()?.trim_start();
        let (name, rest) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
        module = name;
        if written.as_str().is_some() {
            written = Value::string(rest).at(written.origin());
        }
    }
    let module = short_name(module);
    // Strata does not know which modules a group has, so its defaults stay a keyword.
    let own_defaults = defaults.iter().rfind(|it| it.key.as_str().map(short_name) == Some(module));
    let mut entries = Vec::new();
    for map in [own_defaults.map(|it| &it.value), member(task, "args"), Some(&written)]
        .into_iter()
        .flatten()
    {
        entries.extend(map.as_map().into_iter().flatten().cloned());
    }
    if let Some(text) = written.as_str() {
        let is_command = is_among(module.rsplit('.').next().unwrap_or(module), COMMANDS);
        entries.extend(entries_of(text, is_command, &written));
    }
    // A template for all arguments.
    let computed = member(task, "args").filter(|arguments| arguments.as_map().is_none());
    entries.extend(computed.map(|it| Entry {
        key: Key::new("args"),
        key_origin: it.origin(),
        value: it.clone(),
    }));
    Some((module.to_owned(), Value::map(entries)))
}

/// Reads a string such as `src=a dest={{ b }}`, which has the location of `written`.
fn entries_of(text: &str, is_command: bool, written: &Value) -> Vec<Entry> {
    let origin = written.origin();
    let entry = |name, text: &str| Entry {
        key: Key::new(name),
        key_origin: origin,
        value: Value::string(text).at(origin),
    };
    if is_command {
        return vec![entry(FREE_FORM, text.trim())];
    }
    let mut entries = Vec::new();
    let mut free_form = Vec::new();
    for word in words_of(text) {
        match word.split_once('=') {
            Some((name, text)) if name.chars().all(|c| c.is_alphanumeric() || "_-".contains(c)) => {
                entries.push(entry(name, unquoted(text)));
            }
            _ => free_form.push(word),
        }
    }
    if !free_form.is_empty() {
        entries.push(entry(FREE_FORM, unquoted(&free_form.join(" "))));
    }
    entries
}

/// Reads words such as `stage=live motd='a b'`, if all have a `=`.
pub fn assignments(text: &str) -> Option<Map> {
    let arguments = Map::new(entries_of(text, false, &Value::NULL));
    (!arguments.is_empty() && arguments.get(Key::new(FREE_FORM)).is_none()).then_some(arguments)
}

/// Splits at the blanks outside of quotes and Jinja.
fn words_of(text: &str) -> Vec<&str> {
    let mut words = Vec::new();
    let mut start = 0;
    let mut braces = 0_usize;
    let mut quote = None;
    for (at, c) in text.char_indices() {
        match c {
            '{' => braces += 1,
            '}' => braces = braces.saturating_sub(1),
            _ if braces > 0 => {}
            '"' | '\'' if quote.is_none() => quote = Some(c),
            _ if quote == Some(c) => quote = None,
            _ if c.is_whitespace() && quote.is_none() => {
                words.push(&text[start..at]);
                start = at + c.len_utf8();
            }
            _ => {}
        }
    }
    words.push(&text[start..]);
    words.retain(|word| !word.is_empty());
    words
}

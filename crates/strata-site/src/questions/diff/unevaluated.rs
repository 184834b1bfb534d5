//! Guesses the secrets in a file that no evaluation has judged. It hides too much rather than too little.

use std::path::Path;

use hashbrown::HashSet;
use strata_value::Value;

use crate::kinds::puppet::catalog::is_content;
use crate::kinds::puppet::data_file::words;
use crate::kinds::puppet::{Fleet, Site};
use crate::model::marks::hidden_if;
use crate::secrets::lines::with_inner_lines;
use crate::secrets::texts::is_distinctive;
use crate::secrets::{content, is_suspect_path, suggests_secret};

/// Code with one of these words may keep its values and files out of logs.
const CONCEALING: [&str; 3] = ["Sensitive", "show_diff", "sensitive"];

fn conceals(code: &str) -> bool {
    CONCEALING.iter().any(|word| code.contains(word))
}

/// Like [`conceals`], but the type of a parameter does not count. Only its own default can be a secret.
fn conceals_own_values(code: &str) -> bool {
    let is_in_type = |c: char| c.is_alphanumeric() || " :_,[]".contains(c);
    let is_type_of_parameter = |rest: &str| {
        // In `new(Sensitive, $pin)`, a comma comes before the variable.
        rest.split_once('$')
            .is_some_and(|(ty, _)| ty.chars().all(is_in_type) && !ty.trim_end().ends_with(','))
    };
    CONCEALING.iter().any(|word| code.split(word).skip(1).any(|rest| !is_type_of_parameter(rest)))
}

fn sites(fleets: [&Fleet; 2]) -> impl Iterator<Item = &Site> {
    fleets.into_iter().flat_map(|it| &it.parts).map(|it| &it.site)
}

/// Whether the place of a file says that it is for secrets.
pub(crate) fn is_for_secrets(fleets: [&Fleet; 2], path: &str) -> bool {
    is_suspect_path(path) || sites(fleets).any(|it| it.tree.files().is_secret(path))
}

/// Whether no line of a file may be shown.
pub(crate) fn is_concealed(fleets: [&Fleet; 2], path: &str, texts: [&str; 2]) -> bool {
    if is_for_secrets(fleets, path) || texts.iter().any(|it| content::is_secret(it)) {
        return true;
    }
    if Path::new(path).extension().is_some_and(|it| it == "pp") {
        return false;
    }
    if texts.into_iter().any(conceals) {
        return true;
    }
    let file_name = path.rsplit('/').next().unwrap_or(path);
    let mut concealing = sites(fleets).flat_map(|it| it.code.texts()).filter(|it| conceals(it));
    suggests_secret(file_name) || concealing.any(|it| it.contains(file_name) || may_use(it, path))
}

/// Whether code sets attributes for all files, or has a string that starts like the name of a module's file.
fn may_use(code: &str, path: &str) -> bool {
    let Some((home, inside)) = path.rsplit_once("/files/").or(path.rsplit_once("/templates/"))
    else {
        return false;
    };
    let module = home.rsplit('/').next().unwrap_or(home);
    let name = format!("{module}/{inside}");
    let code = code.replace("${module_name}", module).replace("$module_name", module);
    let starts_like = |string: &str| {
        let known = string.split('$').next().unwrap_or(string);
        let served = strata_puppet::catalog::served_name(known);
        served.or(Some(known).filter(|it| it.contains('/'))).is_some_and(|it| name.starts_with(it))
    };
    hides_all_files(&code) || code.split(['\'', '"']).any(starts_like)
}

/// Lists the lines to hide in the two versions of a file, without the blanks around them.
pub(crate) fn lines_to_hide<'t>(fleets: [&Fleet; 2], texts: [&'t str; 2]) -> HashSet<&'t str> {
    let mut lines = HashSet::new();
    for text in texts {
        lines.extend(suspect_lines(fleets, text));
    }
    if texts.into_iter().any(conceals_own_values) {
        lines.extend(texts.into_iter().flat_map(outside_open_resources));
    }
    if texts.into_iter().any(conceals) {
        // An open resource may have a plain copy of a secret.
        let strings: Vec<_> = lines.iter().copied().flat_map(possible_passwords).collect();
        for line in texts.into_iter().flat_map(str::lines) {
            if strings.iter().any(|it| line.contains(it)) {
                lines.insert(line.trim());
            }
        }
    }
    lines
}

/// Lists the quoted strings of a hidden line, other than the title of a resource or of a reference.
fn possible_passwords(line: &str) -> Vec<&str> {
    let pieces: Vec<_> = line.split(['\'', '"']).collect();
    let mut strings = Vec::new();
    for at in (1..pieces.len() - 1).step_by(2) {
        let is_reference =
            pieces[at - 1].strip_suffix('[').is_some_and(|it| it.ends_with(char::is_alphanumeric));
        if !is_reference && !pieces[at + 1].starts_with(':') && is_distinctive(pieces[at]) {
            strings.push(pieces[at]);
        }
    }
    strings
}

/// A line is suspect if it has a word such as `password`, or may name a class or a type whose code conceals anything.
/// So are the lines that are indented below it, and the assignments of the variables in all of those.
fn suspect_lines<'t>(fleets: [&Fleet; 2], text: &'t str) -> HashSet<&'t str> {
    let is_concealing = |name: &str| {
        let name = name.to_lowercase();
        sites(fleets).any(|site| {
            let definition = site.code.class(&name).or(site.code.defined_type(&name));
            let file = definition.and_then(|it| site.sources().file_at(it.span.start));
            file.is_some_and(|it| conceals(it.text()))
        })
    };
    let concealing = sites(fleets).flat_map(|it| it.code.texts()).filter(|it| conceals(it));
    let concealing: Vec<_> = concealing.collect();
    let hides_all_files = concealing.iter().any(|it| hides_all_files(it));
    let unnamed = unnamed_classes(text);
    let mut suspect = with_inner_lines(text, |line| {
        let after_keyword = line.strip_prefix("class ").or(line.strip_prefix("define "));
        let of_definition = after_keyword.filter(|it| !it.trim_start().starts_with('{'));
        if of_definition.is_some() && !line.contains(['=', '\'', '"']) {
            return false;
        }
        // The name in a definition declares nothing.
        let is_of_name = |c: char| c.is_alphanumeric() || matches!(c, '_' | ':');
        let rest = of_definition.map_or(line, |it| it.trim_start_matches(is_of_name));
        // After `class {`, the title may have a line of its own.
        let is_title = line.starts_with(['\'', '"']) || line.ends_with(':');
        suggests_secret(line)
            || line.contains("Sensitive")
            || unnamed.contains(line) && !concealing.is_empty()
            || hides_all_files && words(line).any(is_content)
            || (is_title || rest.contains('{')) && words(rest).any(is_concealing)
    });
    let after_dollars = suspect.iter().flat_map(|line| line.split('$').skip(1));
    let mut variables: HashSet<_> = after_dollars.filter_map(|it| words(it).next()).collect();
    for code in concealing {
        variables.extend(variables_taken_from(code, text));
    }
    let is_assignment = |after_dollar: &str| {
        after_dollar.split_once('=').is_some_and(|(name, _)| variables.contains(name.trim()))
    };
    suspect.extend(with_inner_lines(text, |line| line.split('$').skip(1).any(is_assignment)));
    suspect
}

/// Lists the first lines of the declarations whose class is not written out, as in `class { $name:`.
fn unnamed_classes(text: &str) -> HashSet<&str> {
    let lines: Vec<_> = text.lines().map(str::trim).filter(|it| !it.is_empty()).collect();
    let mut found = HashSet::new();
    for (at, line) in lines.iter().enumerate() {
        let Some((_, after)) = line.split_once("class {").or(line.split_once("class{")) else {
            continue;
        };
        let title = match after.trim_start() {
            "" => lines.get(at + 1).copied().unwrap_or_default(),
            title => title,
        };
        let title = title.split("=>").next().unwrap_or(title);
        if title.starts_with("default") || title.contains('$') {
            found.insert(*line);
        }
    }
    found
}

/// Lists the variables that some code may read from another manifest, such as `port` for `$web::port`.
fn variables_taken_from<'c>(code: &'c str, manifest: &str) -> Vec<&'c str> {
    let mut names = Vec::new();
    for after_dollar in code.split('$').skip(1) {
        let Some(variable) = words(after_dollar).next() else { continue };
        match variable.rsplit_once("::") {
            Some((class, name)) if manifest.contains(&format!("class {class}")) => names.push(name),
            None if after_dollar.trim_start_matches('{').starts_with("::") => names.push(variable),
            _ => {}
        }
    }
    names
}

/// Whether code sets `show_diff` in a resource default or a collector for files.
fn hides_all_files(code: &str) -> bool {
    code.match_indices("File")
        .any(|(at, word)| starts_block_with_show_diff(&code[at + word.len()..]))
}

/// Takes the code after the name of a type.
fn starts_block_with_show_diff(code: &str) -> bool {
    let code = code.trim_start();
    if !code.starts_with(['{', '<']) {
        return false;
    }
    // A string in the block may have braces, but they come in pairs.
    let mut depth = 0_usize;
    let end = code.find(|c| {
        depth = depth.saturating_add_signed(isize::from(c == '{') - isize::from(c == '}'));
        c == '}' && depth == 0
    });
    code[..end.unwrap_or(code.len())].contains("show_diff")
}

/// In a manifest that conceals something, any variable, default or call may lead there, and any content may be that of a
/// file without a diff. That leaves the resources which have neither a content nor a concealing word.
fn outside_open_resources(code: &str) -> Vec<&str> {
    let mut open =
        strata_puppet::resource_statements(code, |name| name != "*" && !is_content(name));
    open.retain(|range| !conceals(&code[range.clone()]));
    let mut lines = Vec::new();
    let mut offset = 0;
    for whole in code.split_inclusive('\n') {
        offset += whole.len();
        let line = whole.trim();
        let start = offset - whole.trim_start().len();
        let is_open = open.iter().any(|it| it.start <= start && start + line.len() <= it.end);
        if !is_open && line.contains(|c| !"{}[](),;".contains(c)) {
            lines.push(line);
        }
    }
    lines
}

/// Marks the ciphertexts, and the values whose names suggest a secret.
pub(crate) fn marked(name: &str, value: &Value) -> Value {
    if suggests_secret(name) || value.as_str().is_some_and(|it| it.contains("ENC[")) {
        hidden_if(true, value)
    } else if let Some(map) = value.as_map() {
        Value::map(map.map_values(|_, it| marked(&it.key.to_string(), &it.value)))
            .at(value.origin())
    } else if let Some(list) = value.as_seq() {
        Value::list(list.iter().map(|it| marked("", it)).collect::<Vec<_>>()).at(value.origin())
    } else {
        value.clone()
    }
}

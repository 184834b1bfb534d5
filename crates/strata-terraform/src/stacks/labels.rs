//! Groups the variable files of one root module into stacks.
//!
//! The *label* of a file is the words of its path, without the words of the root's path and generic
//! ones such as `vars`. Each label that is not part of a longer one is a stack. The stack gets
//! every file whose label is part of its own:
//!
//! | file | label | stacks |
//! | --- | --- | --- |
//! | `vars/common.tfvars` | none | all |
//! | `vars/live/common.tfvars` | live | `live/eu`, `live/us` |
//! | `vars/live/eu.tfvars` | live, eu | `live/eu` |
//! | `vars/live/us.tfvars` | live, us | `live/us` |

use std::collections::BTreeSet;

use super::tfvars::{COMMON_WORDS, GENERIC_WORDS, TfvarsFile};
use super::{StackDefinition, Survey};

/// A file with its label for one root module.
struct LabeledFile<'f> {
    file: &'f TfvarsFile<'f>,
    label: Vec<&'f str>,
}

/// Returns the stacks of a root module that has these files. There is at least one.
pub(super) fn stacks_of(
    survey: &Survey<'_>,
    root: &str,
    files: &[&TfvarsFile<'_>],
) -> Vec<StackDefinition> {
    let mut labeled: Vec<_> =
        files.iter().map(|file| LabeledFile::new(file, root, files)).collect();
    labeled.sort_by_key(LabeledFile::precedence);

    let mut labels: BTreeSet<&[&str]> = BTreeSet::new();
    for LabeledFile { label, .. } in &labeled {
        labels.insert(label);
    }
    labels.retain(|label| !is_part_of_longer_label(label, &labeled));
    if labels.is_empty() || automatic_files_form_a_stack(survey, root, &labeled) {
        labels.insert(&[]);
    }

    let mut stacks = Vec::new();
    for label in &labels {
        let mut stack = StackDefinition::new(root);
        for candidate in &labeled {
            if is_part(&candidate.label, label) {
                stack.var_files.push(candidate.file.path.to_owned());
            }
        }
        if let Some(name) = name_of_label(label, &labels) {
            stack = stack.labeled(&name);
        }
        stacks.push(stack);
    }
    stacks
}

/// Whether `whole` has every word of `part`.
fn is_part(part: &[&str], whole: &[&str]) -> bool {
    part.iter().all(|word| whole.contains(word))
}

fn is_part_of_longer_label(label: &[&str], files: &[LabeledFile<'_>]) -> bool {
    files.iter().any(|other| other.label.len() > label.len() && is_part(label, &other.label))
}

/// Joins the words of a label, for example to `live/eu`. Returns `None` for the empty label.
fn name_of_label(label: &[&str], all_labels: &BTreeSet<&[&str]>) -> Option<String> {
    let (last, directories) = label.split_last()?;
    let mut words = Vec::new();
    for word in directories {
        // A directory that all the stacks have does not tell them apart.
        let is_shared = all_labels.len() > 1 && all_labels.iter().all(|other| other.contains(word));
        if !is_shared {
            words.push(*word);
        }
    }
    words.push(last);
    Some(words.join("/"))
}

/// Whether the automatic files, such as `terraform.tfvars`, are an environment of their own.
///
/// They are if they set all required variables, and the only file with a label overrides some of their values.
fn automatic_files_form_a_stack(
    survey: &Survey<'_>,
    root: &str,
    files: &[LabeledFile<'_>],
) -> bool {
    let mut set_automatically = BTreeSet::new();
    for file in survey.automatic_files(root) {
        set_automatically.extend(file.scan.variables.iter().map(String::as_str));
    }
    let mut with_label = files.iter().filter(|file| !file.label.is_empty());
    let (Some(only), None) = (with_label.next(), with_label.next()) else { return false };
    for (name, has_default) in survey.variables(root) {
        if !has_default && !set_automatically.contains(name) {
            return false;
        }
    }
    only.file.scan.variables.iter().any(|name| set_automatically.contains(name.as_str()))
}

impl<'f> LabeledFile<'f> {
    /// Labels one of the `files` of a root module.
    fn new(file: &'f TfvarsFile<'f>, root: &str, files: &[&TfvarsFile<'_>]) -> Self {
        let is_label = |word: &&str| is_label_word(word, file, root, files);
        let mut label: Vec<_> = file.directory_words().filter(is_label).collect();
        if label.is_empty() || !is_one_environment(file.directory(), files) {
            label = file.words().filter(is_label).collect();
        }
        label.dedup();
        Self { file, label }
    }

    /// Returns a key that sorts general files before specific ones, so that the specific ones win.
    fn precedence(&self) -> (usize, bool, usize) {
        (self.label.len(), !self.file.is_common(), self.file.path.len())
    }
}

/// Whether a word in the path of a file says something about its environment.
fn is_label_word(word: &str, file: &TfvarsFile<'_>, root: &str, files: &[&TfvarsFile<'_>]) -> bool {
    if GENERIC_WORDS.contains(&word) || root.split('/').any(|name| name == word) {
        return false;
    }
    if COMMON_WORDS.contains(&word) {
        return word == file.stem() && is_environment_despite_name(file, files);
    }
    true
}

/// Whether a file such as `global.tfvars` is an environment like `eu.tfvars`, and not a shared file.
///
/// It is if each file beside it would replace all its values.
fn is_environment_despite_name(file: &TfvarsFile<'_>, files: &[&TfvarsFile<'_>]) -> bool {
    if !matches!(file.stem(), "global" | "main" | "shared") {
        return false;
    }
    let mut has_sibling = false;
    for other in files {
        if other.path != file.path && other.directory() == file.directory() {
            if !file.scan.variables.is_subset(&other.scan.variables) {
                return false;
            }
            has_sibling = true;
        }
    }
    has_sibling
}

/// Whether the files in a directory are parts of one environment, as `live/dns.tfvars` and
/// `live/network.tfvars` may be.
///
/// They are if there are several that share no variable, and the root has files elsewhere too.
fn is_one_environment(directory: &str, files: &[&TfvarsFile<'_>]) -> bool {
    let siblings: Vec<_> = files.iter().filter(|file| file.directory() == directory).collect();
    if siblings.len() <= 1 || siblings.len() == files.len() {
        return false;
    }
    let mut seen = BTreeSet::new();
    for file in siblings {
        for name in &file.scan.variables {
            if !seen.insert(name) {
                return false;
            }
        }
    }
    true
}

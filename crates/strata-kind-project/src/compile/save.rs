//! Writes the facts that a host has reported into its file, for `deploy --save-facts`.

use std::fs;
use std::path::Path;

use strata_codec::Limits;
use strata_codec::yaml::{self, Flavor};
use strata_diagnostics::{Diagnostic, SourceFile, SourceMap};
use strata_edit::select::{Change, NewValue, Outline, Selector};
use strata_files::path::PathExt as _;
use strata_manifest::Failure;
use strata_sources::publish;
use strata_value::{Map, Value, json};

use super::fact_update::{FactUpdate, Gauges, is_same};
use super::hosts::{HostFacts, ProjectHost, failure, reader};

impl ProjectHost {
    /// Updates the host's file, or makes one in `directory`. The file of an unchanged host stays as it is.
    pub fn save(&self, fresh: &Map, directory: &Path, sources: &SourceMap) -> Result<(), Failure> {
        let path = match &self.facts {
            HostFacts::In(file) => file.path.clone(),
            HostFacts::Read { .. } => directory.join(format!("{}.json", self.name)),
        };
        let cannot = |why: &str, hint| {
            let message = format!("cannot save the facts in `{}`: {why}", path.slashed());
            Failure::of_operation(Diagnostic::error("io", message).hint(hint))
        };
        let (_, host) = self.as_written(reader(sources).without_locations()).map_err(failure)?;
        let update = FactUpdate::new(&host.facts, fresh, Gauges::Keep);
        if update.edits.is_empty() {
            return Ok(());
        }
        let old = fs::read(&path).ok();
        let new = match &old {
            Some(old) => updated(old, &Value::map(host.facts), &update),
            None => to_json(&update.facts),
        };
        let new = new.ok_or_else(|| {
            let why = "its wrapper, an alias or a comment would be lost";
            cannot(why, "keep only the host's facts in it, with no alias or comment inside those that the host reports")
        })?;
        let written = match &old {
            Some(old) => publish::replace(&path, old, new.as_bytes()),
            None => publish::create(&path, new.as_bytes()),
        };
        written.map_err(|why| cannot(&why.to_string(), "check the permissions and the free space"))
    }
}

/// Returns the new content of a file, unless anything but the edits would change.
fn updated(content: &[u8], facts: &Value, update: &FactUpdate) -> Option<String> {
    if let Ok(written) =
        json::Reader::default().exact().read(strata_codec::decode_borrowed(content)?)
    {
        return if is_same(&[], &written.value, facts) { to_json(&update.facts) } else { None };
    }
    let mut text = str::from_utf8(content).ok()?.to_owned();
    let comments = count_comments(&text);
    for (path, value) in &update.edits {
        text = edit_yaml(&text, path, value.as_ref())?;
    }
    if count_comments(&text) < comments {
        return None;
    }
    let file = SourceFile::new("facts", &*text);
    let result = yaml::read(&file, Flavor::Strict, &Limits::default()).ok()?.value;
    is_same(&[], &result, &Value::map(update.facts.clone())).then_some(text)
}

/// Counts the comments of a YAML file. It may also count a `#` in a string, which at worst refuses an edit.
fn count_comments(yaml: &str) -> usize {
    yaml.split_whitespace().filter(|word| word.starts_with('#')).count()
}

fn edit_yaml(text: &str, path: &[&str], value: Option<&Value>) -> Option<String> {
    let inline = |value: &Value| json::write(value, &json::Options::default()).ok();
    let steps: Option<Vec<_>> = path.iter().map(|name| inline(&Value::string(*name))).collect();
    let selector: Selector = steps?.join(".").parse().ok()?;
    let outline = Outline::yaml(SourceFile::new("facts", text)).ok()?;
    let change = |change| Some(outline.change(&selector, &change).ok()?.text);
    let Some(value) = value else { return change(Change::Remove) };
    let set = |source| change(Change::Set(NewValue::source(source)));
    let lines: Vec<_> = yaml::write_value_lines(value).into_iter().map(|(line, _)| line).collect();
    // Try the block form first. It does not fit inside braces, so fall back to the inline form.
    set(lines.join("\n")).or_else(|| set(inline(value)?))
}

fn to_json(facts: &Map) -> Option<String> {
    let options = json::Options { pretty: true, ..json::Options::default() };
    let text = json::write(&Value::map(facts.clone()), &options).ok()?;
    Some(format!("{}\n", text.trim_end()))
}

//! Reads hosts and their facts from a file in one of these forms:
//!
//! | form | from |
//! | --- | --- |
//! | a map of facts | `facter --json`, `facter --yaml`, `puppet facts`, `strata facts` |
//! | `{name, values, …}` | `puppet facts find`, the files in `yaml/facts/` of a Puppet server |
//! | a list of `{certname, name, value}` | `PuppetDB`, `/pdb/query/v4/facts` |
//! | a list of `{certname, facts, trusted, environment}`, or one of them | `PuppetDB`, `/pdb/query/v4/inventory` |
//! | the same with columns such as `facts.os.family` | `puppet query 'inventory[…] {}'` |
//! | `{certname, values, environment}` | `puppet db export` |
//! | `{items, target_count}`, or a list of `{target, status, value}` | Bolt's task and plan `facts` |
//! | `{ansible_facts}` or `{__payload__}` | Ansible's `setup --tree`, and its fact cache |
//!
//! A list can also be written as JSON lines.

mod choice;
mod forms;
mod lines;
mod projection;
mod wrappers;

use std::path::Path;

use strata_codec::json::outline::Outline;
use strata_codec::yaml::{self, Flavor};
use strata_codec::{Document, Limits, json};
use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile};
use strata_value::Map;

pub use choice::choose;
pub use wrappers::may_be_wrapper_key;

/// One host from a facts file.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Host {
    /// The host's name, if known.
    pub name: Option<String>,
    /// The host's facts, without any wrapper from the file.
    pub facts: Map,
    /// Trusted facts from the host's certificate, if known.
    pub trusted: Option<Map>,
    /// The Puppet environment, if known.
    pub environment: Option<String>,
}

/// The hosts in a facts file.
#[derive(Clone, Debug, PartialEq)]
pub struct Hosts {
    all: Vec<Host>,
    /// If false, the facts match any requested host name.
    are_named: bool,
    warnings: Diagnostics,
}

impl Host {
    fn name(&self) -> Option<&str> {
        self.name.as_deref()
    }
}

impl Hosts {
    /// The code of the warning about an empty file for Hiera, which a failed export leaves behind.
    pub const EMPTY: strata_diagnostics::Code = "facts-empty";

    /// Reads the hosts in a file.
    ///
    /// Detects the format like [`read_document`]. [`Flavor::Strict`] rejects an empty file. Add the
    /// file to its source map as private, so that errors never show its contents.
    pub fn read(file: &SourceFile, flavor: Flavor) -> Result<Self, Diagnostics> {
        // YAML would take the first line of JSON lines for a document, so they come first.
        let list = lines::as_list(file)?;
        let mut document = read_document(list.as_ref().unwrap_or(file), flavor)?;
        let (all, are_named) = if document.value.is_null() && flavor != Flavor::Strict {
            if matches!(flavor, Flavor::Psych | Flavor::PsychObjects) {
                let message = format!("`{}` has no facts", file.name());
                let hint = "export the host's facts again, or write `{}` for a host that has none";
                document.warnings.push(Diagnostic::warning(Self::EMPTY, message).hint(hint));
            }
            (vec![Host::default()], false)
        } else {
            forms::hosts(&document, file)?
        };
        Ok(Self { all, are_named, warnings: document.warnings })
    }

    /// Returns warnings about the file, such as an ignored second document.
    pub fn warnings(&self) -> &Diagnostics {
        &self.warnings
    }

    /// Returns all hosts in source order.
    pub fn all(&self) -> &[Host] {
        &self.all
    }
}

/// The size of a facts file that is read whole, after unpacking. A larger one is an error.
///
/// It is enough for an inventory of several thousand hosts.
const MAX_BYTES: usize = 256 << 20;

/// Parses a file as JSON or YAML, judging by its extension and then by its first character.
///
/// `flavor` selects the YAML rules.
pub fn read_document(file: &SourceFile, flavor: Flavor) -> Result<Document, Diagnostics> {
    let limits = Limits { bytes: MAX_BYTES, ..Limits::default() };
    let mode = if flavor == Flavor::Strict { json::Mode::Exact } else { json::Mode::Strict };
    // JSON has no aliases, so the size limit already bounds the number of values.
    let of_json = Limits { nodes: u32::MAX, ..limits };
    let as_json = || json::read(file, mode, &of_json).map_err(|it| with_export_hint(it, file));
    let as_yaml = || {
        let flavor = if is_ruby_object(file.text()) { Flavor::PsychObjects } else { flavor };
        let mut document = yaml::read(file, flavor, &limits)?;
        document.warn_of_later_documents("yaml-documents", file);
        // goccy rejects duplicate keys.
        if flavor == Flavor::Goccy { document.without_duplicates() } else { Ok(document) }
    };
    let name = file.name().trim_suffix(".gz");
    let extension = Path::new(name).extension().and_then(|extension| extension.to_str());
    match extension {
        Some("json") => as_json(),
        Some("yaml" | "yml") => as_yaml(),
        // YAML flow collections can look like JSON.
        _ if file.text().trim_start().starts_with(['{', '[']) => {
            as_json().or_else(|errors| as_yaml().map_err(|_| errors))
        }
        _ => as_yaml(),
    }
}

/// Programs write facts, so the usual advice on editing JSON seldom helps. This names what went wrong instead.
fn with_export_hint(errors: Diagnostics, file: &SourceFile) -> Diagnostics {
    let text = file.text().trim();
    let hint = match Outline::of(text.as_bytes(), 0) {
        _ if !text.starts_with(['{', '[']) => {
            "the file must have only JSON; export it again without warnings or other output"
        }
        Err(offset) if offset == text.len() => "the file is cut off; export it again",
        Ok(first) if text[first.end()..].trim_start().starts_with('[') => {
            "join the lists into one, for example with `jq -s add`"
        }
        _ => return errors,
    };
    let explained =
        |error: Diagnostic| if error.code == "json-syntax" { error.hint(hint) } else { error };
    errors.into_iter().map(explained).collect()
}

/// Detects a header such as `--- !ruby/object:Puppet::Node::Facts`.
fn is_ruby_object(text: &str) -> bool {
    let first = text.lines().find(|line| !line.is_empty() && !line.starts_with('#'));
    first
        .and_then(|line| line.strip_prefix("---"))
        .is_some_and(|tag| tag.trim_start().starts_with("!ruby/"))
}

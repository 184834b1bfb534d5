//! Turns the messages of the YAML, JSON and HOCON readers into findings, such as `duplicate-key`.
//!
//! It also reports `ignored-data`: a second YAML document, and encrypted values in a level that does not decrypt.

use std::sync::Arc;

use hashbrown::HashSet;
use strata_codec::span;
use strata_codec::yaml::Outline;
use strata_diagnostics::{Diagnostic, SourceFile, Span};
use strata_hiera::index::{LOOKUP_OPTIONS, Reader};
use strata_site::lint::{Report, Rule, location, withhold};
use strata_site::model::source::offset;
use strata_value::secret_content::ENCRYPTED;
use strata_value::{Key, Value};

use super::{Focus, fix, surprise};
use crate::Site;
use crate::data_file::DataFile;

pub(super) fn check(site: &Site, focus: Focus<'_>, report: &mut Report) {
    let decrypted = decrypted_files(site, focus);
    for file in focus.files_in_use(site) {
        let name = file.text.name();
        let Some(document) = file.document() else { continue };
        let findings = &mut report.findings;
        findings.extend(document.warnings.iter().map(|warning| of_warning(site, file, warning)));
        findings.extend(document.later_data(&file.text).map(later_data));
        if !decrypted.contains(name) && file.text.text().contains(ENCRYPTED) {
            findings.extend(not_decrypted(site, file));
        }
        if matches!(file.reader, Some(Reader::Yaml | Reader::Eyaml)) {
            findings.extend(surprise::check(site, file, decrypted.contains(name)));
        }
    }
}

/// Reports an error that makes a file unreadable. The reader stops at the first unquoted date, so this reports the other dates too.
pub(super) fn of_error(site: &Site, error: &Diagnostic) -> Vec<Diagnostic> {
    let rule = Rule::for_reader_message(error).unwrap_or(Rule::Syntax);
    let finding = rule.adopt(error.clone());
    if rule != Rule::YamlSurprise {
        return vec![finding];
    }
    let Some((file, first)) = site.sources().resolve(location(error)) else { return vec![finding] };
    let outline = Outline::new(file.text());
    let mut ranges = vec![first.clone()];
    if error.code == "yaml-date" {
        ranges.extend(outline.dates(file.text()).filter(|range| *range != first));
    }
    let mut findings = Vec::new();
    for range in ranges {
        let path = outline.root(range.start).map(|key| key.to_string());
        findings.push(Diagnostic { path, ..finding.clone().at(file.span(range), "") });
    }
    findings
}

/// Turns a warning about a whole file, such as `hiera.yaml`, into a finding if a rule covers it.
pub(super) fn of_notice(site: &Site, warning: &Diagnostic) -> Option<Diagnostic> {
    if let Some(rule) = Rule::for_reader_message(warning) {
        return Some(rule.adopt(warning.clone()));
    }
    // The warning may be about a second YAML document.
    let (file, at) = site.sources().resolve(location(warning))?;
    // Parse a copy, because parsing marks a file as data, which would hide the values of hiera.yaml in excerpts.
    let copy = SourceFile::new(file.name(), Arc::clone(file.text()));
    let (second_document, data) = Reader::Yaml.parse(&copy).ok()?.later_data(&file)?;
    if offset(&file, second_document) != at.start {
        return None;
    }
    Some(later_data((second_document, data)))
}

/// The names of the files that some level decrypts, or may decrypt.
fn decrypted_files<'s>(site: &'s Site, focus: Focus<'_>) -> HashSet<&'s str> {
    let decrypts = |file: &&DataFile| matches!(file.reader, None | Some(Reader::Eyaml));
    focus.files(site).filter(decrypts).map(|file| file.text.name()).collect()
}

/// Turns a reader's warning about a data file into a finding. A duplicate key gets a fix.
fn of_warning(site: &Site, file: &DataFile, warning: &Diagnostic) -> Diagnostic {
    let rule = Rule::for_reader_message(warning).unwrap_or(Rule::YamlSurprise);
    let root = file.outline().root(offset(&file.text, location(warning)));
    let mut finding = rule.adopt(warning.clone());
    finding.path = root.map(|key| key.to_string());
    if let (Rule::DuplicateKey, [loser]) = (rule, &warning.labels[..]) {
        let loser = offset(&file.text, loser.span);
        finding.fix = fix::remove_at(file, loser, "`--fix` removes the first one");
        finding.hint = Some("remove one of them, or combine their values under one key".to_owned());
        if root.is_some_and(|root| root.as_str() == Some(LOOKUP_OPTIONS)) {
            withhold(&mut finding, "the options were probably meant to be combined");
        }
        if let Some(root) = root
            && is_secret_name(site, file, root, loser)
        {
            finding.message = format!("duplicate key in `{root}`");
            finding.hide_source = true;
        }
    }
    finding
}

/// Whether the key at an offset is below `root`, and a secret. The keys inside a secret are secret too.
fn is_secret_name(site: &Site, file: &DataFile, root: Key, at: usize) -> bool {
    let secrets = site.secrets();
    let mut around = file.outline().around(at);
    let name = around.next().and_then(|entry| entry.name);
    let is_nested = around.next().is_some();
    let is_secret_by_content = name.is_some_and(|name| secrets.is_secret_leaf(&name.to_value()));
    is_nested && (is_secret_by_content || secrets.of_key(root))
}

/// Reports a second YAML document, given where it starts and where its data does.
fn later_data((start, data): (Span, Span)) -> Diagnostic {
    let finding = Rule::IgnoredData
        .finding("the data from here on is ignored")
        .at(start, "a second YAML document starts here")
        .note("Puppet reads only the first document of a file");
    if start == data {
        return finding.hint("remove the `...` line above to combine the documents");
    }
    finding.label(data, "no host gets this").hint("remove the `---` to combine the documents")
}

/// Reports the encrypted values of a file that no level decrypts.
///
/// Each finding has a label at the level, by which [`join_variables`](super::join_variables) joins them.
fn not_decrypted(site: &Site, file: &DataFile) -> Vec<Diagnostic> {
    let hierarchy = &site.hierarchy;
    let id = hierarchy.files.iter().position(|other| std::ptr::eq(other, file));
    let level = id.and_then(|id| hierarchy.levels[hierarchy.named_by[id]].paths().next());
    let level = level.map_or(Span::NONE, |(_, span)| span);
    let mut findings = Vec::new();
    // An alias repeats a string, which is reported once.
    let mut seen = HashSet::new();
    for (_, key, entry) in file.entries() {
        entry.value.visit(&mut |_, value: &Value| {
            if value.as_str().is_some_and(is_encrypted) && seen.insert(span(value.origin())) {
                let finding = Rule::IgnoredData
                    .finding(format!("`{key}` is encrypted, but its level does not decrypt"))
                    .at(span(value.origin()), "hosts get the ciphertext")
                    .label(level, "its level")
                    .hint("move it to a level with `lookup_key: eyaml_lookup_key`, or set that for this level in hiera.yaml");
                findings.push(finding.path(key));
            }
        });
    }
    findings
}

/// Matches `ENC[SCHEME,…]` and `ENC[base64]`, but not prose such as `ENC[...]`.
fn is_encrypted(text: &str) -> bool {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || "+/=,:_- \t\r\n".contains(c);
    let mut blocks = text.split(ENCRYPTED).skip(1).filter_map(|rest| rest.split_once(']'));
    blocks.any(|(block, _)| !block.is_empty() && block.chars().all(is_allowed))
}

//! `duplicate-key`, `ignored-data`, and the other things that the readers notice.

use std::ops::Range;
use std::sync::Arc;

use hashbrown::HashSet;
use strata_codec::yaml::Outline;
use strata_diagnostics::{Diagnostic, Severity, SourceFile, Span};
use strata_hiera::index::{LOOKUP_OPTIONS, Reader};
use strata_value::Value;

use super::{Report, Rule, fix, location, span, surprise};
use crate::Site;
use crate::data_file::DataFile;

pub(super) fn check(site: &Site, report: &mut Report) {
    let decrypted = decrypted_files(site);
    for file in site.hierarchy.files_in_use() {
        let name = file.text.name();
        let Some(document) = file.document() else { continue };
        let findings = &mut report.findings;
        findings.extend(document.warnings.iter().map(|warning| of_warning(site, file, warning)));
        findings.extend(document.later_data(&file.text).map(later_data));
        if !decrypted.contains(name) && file.text.text().contains("ENC[") {
            findings.extend(not_decrypted(file));
        }
        if matches!(file.reader, Some(Reader::Yaml | Reader::Eyaml)) {
            findings.extend(surprise::check(site, file, decrypted.contains(name)));
        }
    }
}

/// The rule for a diagnostic of a reader, if one is more specific than `syntax`.
fn rule_of(diagnostic: &Diagnostic) -> Option<Rule> {
    match diagnostic.code {
        "yaml-duplicate-key" | "json-duplicate-key" => Some(Rule::DuplicateKey),
        "yaml-documents" | "hocon-include" => Some(Rule::IgnoredData),
        "yaml-date" | "yaml-number" | "yaml-unintended" => Some(Rule::YamlSurprise),
        "yaml-character" if diagnostic.severity != Severity::Error => Some(Rule::YamlSurprise),
        _ => None,
    }
}

/// Reports an error that makes a file unreadable. The reader stops at the first date; this finds all.
pub(super) fn of_error(site: &Site, error: &Diagnostic) -> Vec<Diagnostic> {
    let rule = rule_of(error).unwrap_or(Rule::Syntax);
    let finding = rule.adopt(error.clone());
    let place = site.sources().resolve(location(error)).filter(|_| rule == Rule::YamlSurprise);
    let Some((file, first)) = place else { return vec![finding] };
    let outline = Outline::new(file.text());
    let dates = outline.dates(file.text()).filter(|at| error.code == "yaml-date" && *at != first);
    let place = |at: Range<usize>| Diagnostic {
        path: outline.root(at.start).map(|key| key.to_string()),
        ..finding.clone().at(file.span(at), "")
    };
    [first.clone()].into_iter().chain(dates).map(place).collect()
}

/// Turns a warning about a whole file, such as `hiera.yaml`, into a finding if a rule covers it.
pub(super) fn of_notice(site: &Site, warning: &Diagnostic) -> Option<Diagnostic> {
    if let Some(rule) = rule_of(warning) {
        return Some(rule.adopt(warning.clone()));
    }
    let (file, at) = site.sources().resolve(location(warning))?;
    // Parsing marks a file as data, which would hide the values of hiera.yaml in excerpts.
    let copy = SourceFile::new(file.name(), Arc::clone(file.text()));
    let places = Reader::Yaml.parse(&copy).ok()?.later_data(&file)?;
    (offset(&file, places.0) == at.start).then(|| later_data(places))
}

/// The names of the files that some level decrypts, or may decrypt.
fn decrypted_files(site: &Site) -> HashSet<&str> {
    let decrypts = |file: &&DataFile| matches!(file.reader, None | Some(Reader::Eyaml));
    site.hierarchy.files.iter().filter(decrypts).map(|file| file.text.name()).collect()
}

/// Converts the start of a span in `file` to a byte offset.
pub(super) fn offset(file: &SourceFile, span: Span) -> usize {
    span.start.saturating_sub(file.base()) as usize
}

impl DataFile {
    pub(crate) fn outline(&self) -> &Outline {
        self.outline.get_or_init(|| outline(&self.text, self.reader))
    }
}

/// Reads the layout of a data file. For HOCON, it has only the comments.
pub(super) fn outline(file: &SourceFile, reader: Option<Reader>) -> Outline {
    let Some(reader @ (Reader::Json | Reader::Hocon)) = reader else {
        return Outline::new(file.text());
    };
    let Ok(document) = reader.parse(file) else { return Outline::default() };
    let range = |span: Span| offset(file, span)..offset(file, Span::at(span.end));
    let comments: Vec<_> = document.comments.all().iter().map(|it| range(it.span)).collect();
    // Without its comments and tabs, JSON is YAML.
    let mut text = file.text().replace('\t', " ");
    for comment in &comments {
        text.replace_range(comment.clone(), &" ".repeat(comment.len()));
    }
    let mut outline = if reader == Reader::Json { Outline::new(&text) } else { Outline::default() };
    outline.comments = comments;
    outline
}

fn of_warning(site: &Site, file: &DataFile, warning: &Diagnostic) -> Diagnostic {
    let rule = rule_of(warning).unwrap_or(Rule::YamlSurprise);
    let root = file.outline().root(offset(&file.text, location(warning)));
    let mut finding = rule.adopt(warning.clone());
    finding.path = root.map(|key| key.to_string());
    if let (Rule::DuplicateKey, [loser]) = (rule, &warning.labels[..]) {
        let loser = offset(&file.text, loser.span);
        finding.fix = fix::remove_at(file, loser, "`--fix` removes the first one");
        finding.hint = Some("remove one of them, or combine their values under one key".to_owned());
        if root.is_some_and(|root| root.as_str() == Some(LOOKUP_OPTIONS)) {
            fix::doubt::withhold(&mut finding, "the options were probably meant to be combined");
        }
        // The keys inside a secret are secret too.
        let is_nested = file.outline().around(loser).count() > 1;
        if let Some(root) = root.filter(|root| is_nested && site.secrets().of_key(*root)) {
            finding.message = format!("duplicate key in `{root}`");
        }
    }
    finding
}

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

fn not_decrypted(file: &DataFile) -> Vec<Diagnostic> {
    let (mut findings, mut seen) = (Vec::new(), HashSet::new());
    for (_, key, entry) in file.entries() {
        entry.value.visit(&mut |_, value: &Value| {
            if value.as_str().is_some_and(is_encrypted) && seen.insert(span(value.origin())) {
                let finding = Rule::IgnoredData
                    .finding(format!("`{key}` is encrypted, but its level does not decrypt"))
                    .at(span(value.origin()), "hosts get the ciphertext")
                    .hint("move it to a level with `lookup_key: eyaml_lookup_key`, or set that for this level in hiera.yaml");
                findings.push(finding.path(key));
            }
        });
    }
    findings
}

/// Matches `ENC[SCHEME,…]` and `ENC[base64]`, but not prose such as `ENC[...]`.
fn is_encrypted(text: &str) -> bool {
    let mut blocks = text.split("ENC[").skip(1).filter_map(|rest| rest.split_once(']'));
    blocks.any(|(block, _)| {
        !block.is_empty()
            && block.chars().all(|c| c.is_ascii_alphanumeric() || "+/=,:_- \t\r\n".contains(c))
    })
}

//! Turns the messages of the workspace and of the parsers into findings.

use std::ops::Range;
use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Report, Severity, SourceMap};
use strata_puppet::Language;
use strata_site::lint::Rule;
use strata_syntax::Parsed;

use crate::kind::{FileKind, is_json};
use crate::request::{Request, line_after, line_before, widened};
use crate::{Finding, Fix, TextEdit};

pub(crate) fn of_file(request: &Request<'_>) -> Vec<Finding> {
    let mut findings = Vec::new();
    if let Some(workspace) = request.workspace {
        match workspace.findings_in(request.path) {
            Ok(all) => {
                for diagnostic in &all {
                    let own = finding(request, diagnostic, workspace.sources());
                    findings
                        .extend(own.filter(|it| !may_follow_from_repair(request, diagnostic, it)));
                }
            }
            Err(errors) => findings.push(unchecked(&Report::new(errors, workspace.sources()))),
        }
    }
    let sources = SourceMap::default();
    let of_syntax: Vec<_> = match request.repair {
        // Other programs have their own dialects of YAML.
        Some(_) if request.kind == FileKind::Data && !crate::values::is_data(request) => Vec::new(),
        Some(repair) => repair.errors.iter().map(|it| (it.clone(), &repair.sources)).collect(),
        None => syntax_errors(request, &sources).into_iter().map(|it| (it, &sources)).collect(),
    };
    for (error, sources) in of_syntax {
        let Some(own) = finding(request, &error, sources) else { continue };
        // The workspace reports them only in the files that it reads.
        if findings.iter().all(|it| {
            it.range.start != own.range.start || it.range.is_empty() && it.severity != own.severity
        }) {
            findings.push(Finding { code: Rule::Syntax.code(), ..own });
        }
    }
    findings.sort_by_key(|it| it.range.start);
    findings
}

/// Says at the top of a file why it may have more errors than it shows.
pub(crate) fn unchecked(report: &Report) -> Finding {
    let reason = report.diagnostics().concise(report.sources()).next().unwrap_or_default();
    Finding {
        range: 0..0,
        severity: Severity::Warning,
        code: report.diagnostics().iter().next().map_or("io", |it| it.code),
        message: format!(
            "the site cannot be read, so this file is not fully checked\nnote: {reason}"
        ),
        related: Vec::new(),
    }
}

pub(crate) fn fixes(request: &Request<'_>, range: Range<usize>) -> Vec<Fix> {
    // A part that was set aside may read the value that a fix would remove.
    let Some(workspace) = request.tree().filter(|_| request.repairs.is_empty()) else {
        return Vec::new();
    };
    let start = range.start - line_before(request.text, range.start).len();
    let end = range.end + line_after(request.text, range.end).len();
    let mut fixes = Vec::new();
    for diagnostic in workspace.findings_in(request.path).unwrap_or_default() {
        if let Some(fix) = &diagnostic.fix
            && let Some(finding) = finding(request, &diagnostic, workspace.sources())
            && (start..=end).contains(&finding.range.start)
            && let Some(change) = workspace.fix(&diagnostic)
            && let Ok(new) = str::from_utf8(&change.bytes)
        {
            let edit = TextEdit::between(request.text, new);
            fixes.push(Fix { title: fix.title.clone(), finding, edit });
        }
    }
    fixes
}

fn finding(request: &Request<'_>, diagnostic: &Diagnostic, sources: &SourceMap) -> Option<Finding> {
    let primary = diagnostic.primary.as_ref()?;
    let (_, range) = sources.resolve(primary.span)?;
    let mut lines = vec![diagnostic.message.clone()];
    if !primary.message.is_empty() {
        lines.push(primary.message.to_string());
    }
    lines.extend(diagnostic.notes.iter().map(|note| format!("note: {note}")));
    lines.extend(diagnostic.hint.iter().map(|hint| format!("help: {hint}")));
    let mut related = Vec::new();
    for label in &diagnostic.labels {
        let message = if label.message.is_empty() { "see this" } else { &label.message };
        related
            .extend(request.place_of_span(sources, label.span).map(|it| (it, message.to_owned())));
    }
    Some(Finding {
        range: widened(request.text, range),
        severity: diagnostic.severity,
        code: diagnostic.code,
        message: lines.join("\n"),
        related,
    })
}

/// Whether a finding is about a name that a half-typed part declares or uses.
fn may_follow_from_repair(
    request: &Request<'_>,
    diagnostic: &Diagnostic,
    finding: &Finding,
) -> bool {
    let marked = request.text.get(finding.range.clone()).unwrap_or_default();
    // In `local.zone.name`, the second step is what is declared.
    let name = marked.split('.').nth(1).unwrap_or(marked).trim_matches(['"', '\'']);
    let mut names = diagnostic.path.as_deref().into_iter().chain([name]);
    names.any(|name| request.repairs.iter().any(|repair| repair.set_aside.has_word(name)))
}

fn syntax_errors(request: &Request<'_>, sources: &SourceMap) -> Vec<Diagnostic> {
    let file = sources.add(request.identity(), Arc::clone(request.text));
    let errors = match request.kind {
        FileKind::Puppet(language) if language != Language::Erb => {
            strata_puppet::read(&file, language).err().unwrap_or_default()
        }
        kind if kind.is_hcl() && is_json(request.path) => Parsed::json(file).diagnostics(),
        kind if kind.is_hcl() => Parsed::body(file).diagnostics(),
        _ => return Vec::new(),
    };
    errors.into_iter().collect()
}

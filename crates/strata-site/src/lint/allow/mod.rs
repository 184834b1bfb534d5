//! Drops the findings that a `# strata: allow(…)` comment or `[lint.allow]` accepts, and reports `unused-allow`.
//!
//! Each finding claims the comments on its line, and on the lines of the keys around it:
//!
//! ```yaml
//! # strata: allow(yaml-surprise, redundant)
//! modes:
//!   log: 0644
//! ```
//!
//! The finding on `0644` claims the first name through `modes`, and is dropped. Nothing claims the second,
//! so that gets `unused-allow`, provided that the rule had all it needs to reach a verdict.

pub mod comment;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use globset::GlobMatcher;
use hashbrown::HashMap;
use strata_codec::yaml::Outline;
use strata_diagnostics::{Diagnostic, Edit, Severity, SourceFile, SourceMap};
use strata_files::Files;
use strata_value::Key;

use crate::lint::{Rule, Settings, location, withhold};
use crate::model::source::{offset, outline, read_text};
use comment::{Allow, line_of};

/// Stands for the line of a finding that is about its whole file.
const WHOLE_FILE: usize = 0;

/// The site whose findings are filtered.
pub struct LintedSite<'a> {
    pub sources: &'a SourceMap,
    pub files: &'a dyn Files,
    /// The user's own files that all rules have seen. Only their comments can count as unused.
    ///
    /// The outline locates a file's keys and comments. With `None`, the file's extension decides how to read it.
    pub checked: Vec<(Arc<SourceFile>, Option<Outline>)>,
    /// Whether the run has all that a rule needs to judge a root key. If facts, modules or data are missing, a
    /// comment that silences nothing here may be needed on another machine.
    pub is_judged: &'a dyn Fn(Rule, Option<Key>) -> bool,
}

/// A finding, with the others that have the same cause and so are not shown.
pub struct Joined {
    pub finding: Diagnostic,
    pub covered: Vec<Diagnostic>,
}

struct Filter<'a> {
    site: &'a LintedSite<'a>,
    settings: &'a Settings,
    /// The comments of each file, or `None` if it has none. The key is the name, because a file can be loaded twice.
    files: BTreeMap<String, Option<Comments>>,
}

/// The `allow` comments of one file.
struct Comments {
    file: Arc<SourceFile>,
    outline: Outline,
    allows: Vec<Allow>,
    /// The lines that they apply to.
    lines: BTreeSet<usize>,
    /// For each line and rule that is allowed, whether there is such a finding.
    used: HashMap<(usize, Rule), bool>,
}

/// Returns the findings that nothing accepts, and one for each comment that accepts nothing.
pub fn apply(
    mut site: LintedSite<'_>,
    settings: &Settings,
    findings: Vec<Joined>,
) -> Vec<Diagnostic> {
    let checked_files = std::mem::take(&mut site.checked);
    let mut filter = Filter { site: &site, settings, files: BTreeMap::new() };
    for (file, outline) in checked_files {
        if !file.text().contains(comment::PREFIX) {
            continue;
        }
        let comments = filter.files.entry(file.name().to_owned());
        comments.or_insert_with(|| Comments::read(file, outline));
    }
    let checked: Vec<_> = filter.files.keys().cloned().collect();
    let mut kept = Vec::new();
    for Joined { mut finding, mut covered } in findings {
        covered.retain(|other| !filter.allows(other));
        if filter.allows(&finding) {
            // Allowing one rule must not hide that Puppet fails for another reason.
            kept.extend(covered.into_iter().find(|other| other.severity == Severity::Error));
        } else {
            let mut edits = finding.fix.iter().flat_map(|fix| &fix.edits);
            if edits.any(|edit| filter.protects(edit)) {
                withhold(&mut finding, "an `allow` comment would then apply to another key");
            }
            kept.push(finding);
        }
    }
    if !settings.ignore.contains(&Rule::UnusedAllow) {
        let files = checked.iter().filter_map(|name| filter.files[name].as_ref());
        let unused: Vec<_> = files.flat_map(|comments| filter.unused(comments)).collect();
        kept.extend(unused.into_iter().filter(|finding| !filter.allows(finding)));
    }
    kept
}

impl Filter<'_> {
    /// Whether a comment or the site file accepts a finding. Such a comment then counts as used.
    fn allows(&mut self, finding: &Diagnostic) -> bool {
        let Some(rule) = Rule::named(finding.code) else { return false };
        let file = self.site.sources.file_at(location(finding).start);
        if let Some(file) = &file
            && self.has_comment(file, rule, finding)
        {
            return true;
        }
        let mut globs = self.settings.allow.iter().filter(|(allowed, _)| *allowed == rule);
        match (&finding.path, &file) {
            (Some(key), _) => globs.any(|(_, glob)| glob.is_match(key)),
            (None, Some(file)) => globs.any(|(_, glob)| self.matches_file(glob, file.name())),
            (None, None) => false,
        }
    }

    /// Whether a glob matches the path of a file, as it is named or with its links resolved.
    fn matches_file(&self, glob: &GlobMatcher, name: &str) -> bool {
        let matches = |name: &str, base: &str| {
            Path::new(name).strip_prefix(base).is_ok_and(|path| glob.is_match(path))
        };
        let base = &self.settings.directory;
        if matches(name, base) {
            return true;
        }
        let files = self.site.files;
        let real_base = files.identity(if base.is_empty() { "." } else { base });
        matches(&files.identity(name), &real_base)
    }

    /// Whether an edit deletes a line that an `allow` comment applies to. The comment would then apply to the next key.
    fn protects(&self, edit: &Edit) -> bool {
        let Some((file, at)) = self.site.sources.resolve(edit.span) else { return false };
        let Some(Some(comments)) = self.files.get(file.name()) else { return false };
        let next = comments.lines.range(line_of(&file, at.start)..).next();
        edit.text.trim().is_empty()
            && next.and_then(|line| file.line_start(*line)).is_some_and(|start| start < at.end)
    }

    /// Whether a comment accepts a finding. For a key that is written twice, the comment may be at either place.
    fn has_comment(&mut self, file: &Arc<SourceFile>, rule: Rule, finding: &Diagnostic) -> bool {
        let read = || Comments::read(with_text(self.site.files, file)?, None);
        let Some(comments) = self.files.entry(file.name().to_owned()).or_insert_with(read) else {
            return false;
        };
        let has_two_places = matches!(rule, Rule::DuplicateKey | Rule::IgnoredData);
        let other_places = if has_two_places { &finding.labels[..] } else { &[] };
        let mut is_allowed = false;
        // All of the comments count as used, so this must not stop at the first.
        for place in finding.primary.iter().chain(other_places) {
            is_allowed |= comments.claim(rule, offset(file, place.span));
        }
        is_allowed
    }

    /// Reports the comments of one file that have accepted no finding.
    fn unused(&self, comments: &Comments) -> Vec<Diagnostic> {
        let mut judged = HashMap::new();
        let mut findings = Vec::new();
        for allow in &comments.allows {
            let key = comments.root(allow.line);
            // A name that is not a rule is always reported.
            if let Some(rule) = allow.rule {
                if comments.used[&(allow.line, rule)] {
                    continue;
                }
                let is_judged =
                    judged.entry((rule, key)).or_insert_with(|| self.is_judged(rule, key));
                if !*is_judged {
                    continue;
                }
            }
            let mut finding = allow.unused().at(comments.file.span(allow.at.clone()), "");
            finding.path = key.map(|key| key.to_string());
            findings.push(finding);
        }
        findings
    }

    fn is_judged(&self, rule: Rule, key: Option<Key>) -> bool {
        rule != Rule::UnusedAllow
            && !self.settings.ignore.contains(&rule)
            && (self.site.is_judged)(rule, key)
    }
}

impl Comments {
    /// Returns `None` for a file without such comments. A `given` outline replaces the one that its name suggests.
    fn read(file: Arc<SourceFile>, given: Option<Outline>) -> Option<Self> {
        file.text().find(comment::PREFIX)?;
        let outline = match file.name().rsplit('.').next() {
            Some("pp" | "epp" | "erb" | "rb" | "hcl" | "toml") => {
                Outline { comments: comment::in_code(file.text()), ..Outline::default() }
            }
            extension => given.unwrap_or_else(|| outline(&file, extension == Some("json"))),
        };
        let mut allows = comment::read(&file, &outline.comments);
        let top =
            outline.entries.first().map_or(usize::MAX, |first| line_of(&file, first.key.start));
        // Above the first key, `allow(unreachable-file)` is about the file.
        for allow in &mut allows {
            if allow.rule == Some(Rule::UnreachableFile) && allow.line <= top {
                allow.line = WHOLE_FILE;
            }
        }
        let used =
            allows.iter().filter_map(|allow| Some(((allow.line, allow.rule?), false))).collect();
        let lines = allows.iter().map(|allow| allow.line).collect();
        Some(Self { file, outline, allows, lines, used })
    }

    /// Marks the comments that allow a finding as used, and returns whether there are any.
    fn claim(&mut self, rule: Rule, at: usize) -> bool {
        let mut lines = vec![WHOLE_FILE, line_of(&self.file, at)];
        lines.extend(self.outline.around(at).map(|entry| line_of(&self.file, entry.key.start)));
        // A finding about a comment belongs to the line that the comment applies to. The comparison is
        // reversed, because `allows` starts with the last comment.
        if let Ok(found) = self.allows.binary_search_by(|allow| at.cmp(&allow.at.start)) {
            lines.push(self.allows[found].line);
        }
        let mut is_allowed = false;
        for line in lines {
            if let Some(is_used) = self.used.get_mut(&(line, rule)) {
                *is_used = true;
                is_allowed = true;
            }
        }
        is_allowed
    }

    /// Returns the top-level key whose entry has a line.
    fn root(&self, line: usize) -> Option<Key> {
        let indent = self.file.line(line)?.find(|c| c != ' ')?;
        self.outline.root(self.file.line_start(line)? + indent)
    }
}

/// Returns a file with its text. A finding about a whole file may have registered only its name.
fn with_text(files: &dyn Files, file: &Arc<SourceFile>) -> Option<Arc<SourceFile>> {
    if !file.text().is_empty() {
        return Some(Arc::clone(file));
    }
    Some(SourceFile::new(file.name(), read_text(files, file.name()).ok()?))
}

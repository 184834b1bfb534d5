//! `# strata: allow(…)` comments, `[lint.allow]` and `unused-allow`.

mod comment;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use globset::GlobMatcher;
use hashbrown::HashMap;
use strata_codec::yaml::Outline;
use strata_diagnostics::{Diagnostic, Edit, Severity, SourceFile};
use strata_hiera::Layer;
use strata_hiera::index::Reader;
use strata_value::Key;

use super::documents::{offset, outline};
use super::overlap::Joined;
use super::{Rule, Settings, location};
use crate::Site;
use comment::{Allow, line_of};

/// Stands for the line of a finding that is about its whole file.
const WHOLE_FILE: usize = 0;

struct Filter<'a> {
    site: &'a Site,
    settings: &'a Settings,
    /// By name, because a file can be loaded twice. `None` if it has no such comments.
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

pub(super) fn apply(site: &Site, settings: &Settings, findings: Vec<Joined>) -> Vec<Diagnostic> {
    let mut filter = Filter { site, settings, files: BTreeMap::new() };
    let checked = filter.read_checked_files();
    let mut kept = Vec::new();
    for Joined { mut finding, mut covered } in findings {
        covered.retain(|other| !filter.allows(other));
        if filter.allows(&finding) {
            // Allowing one rule must not hide that Puppet fails for another reason.
            kept.extend(covered.into_iter().find(|other| other.severity == Severity::Error));
        } else {
            finding.fix.take_if(|fix| fix.edits.iter().any(|edit| filter.protects(edit)));
            kept.push(finding);
        }
    }
    if !settings.ignore.contains(&Rule::UnusedAllow)
        && site.hierarchy.invalid_layers.iter().all(Layer::is_module)
    {
        let files = checked.iter().filter_map(|name| filter.files[name].as_ref());
        let unused: Vec<_> = files.flat_map(|comments| filter.unused(comments)).collect();
        kept.extend(unused.into_iter().filter(|finding| !filter.allows(finding)));
    }
    kept
}

impl Filter<'_> {
    /// Reads the comments of the files that all rules have seen, and returns the files' names.
    fn read_checked_files(&mut self) -> Vec<String> {
        let Site { hierarchy, code, .. } = self.site;
        let data = hierarchy.files_in_use().filter(|file| !file.diagnostics.has_errors());
        let paths = hierarchy.levels.iter().flat_map(|level| level.paths().take(1));
        let configs =
            paths.filter_map(|(_, at)| Some((self.site.sources().file_at(at.start)?, None)));
        for (file, reader) in data.map(|file| (Arc::clone(&file.text), file.reader)).chain(configs)
        {
            if file.text().contains(comment::PREFIX) && !code.is_external(file.name()) {
                self.files
                    .entry(file.name().to_owned())
                    .or_insert_with(|| Comments::read(file, reader));
            }
        }
        self.files.keys().cloned().collect()
    }

    fn allows(&mut self, finding: &Diagnostic) -> bool {
        let Some(rule) = Rule::named(finding.code) else { return false };
        let file = self.site.sources().file_at(location(finding).start);
        let by_comment = file.as_ref().is_some_and(|file| self.has_comment(file, rule, finding));
        let mut globs = self.settings.allow.iter().filter(|(allowed, _)| *allowed == rule);
        by_comment
            || globs.any(|(_, glob)| match &finding.path {
                Some(key) => glob.is_match(key),
                None => file.as_ref().is_some_and(|file| self.matches_file(glob, file.name())),
            })
    }

    /// Tries the path as it is named, and with its links resolved.
    fn matches_file(&self, glob: &GlobMatcher, name: &str) -> bool {
        let (files, base) = (self.site.tree.files(), &self.settings.directory);
        let matches = |name: &str, base: &str| {
            Path::new(name).strip_prefix(base).is_ok_and(|path| glob.is_match(path))
        };
        matches(name, base)
            || matches(
                &files.identity(name),
                &files.identity(if base.is_empty() { "." } else { base }),
            )
    }

    /// Whether an edit removes a line with an `allow` comment, which would then apply to another key.
    fn protects(&self, edit: &Edit) -> bool {
        let Some((file, at)) = self.site.sources().resolve(edit.span) else { return false };
        let Some(Some(comments)) = self.files.get(file.name()) else { return false };
        let next = comments.lines.range(line_of(&file, at.start)..).next();
        edit.text.trim().is_empty()
            && next.and_then(|line| file.line_start(*line)).is_some_and(|start| start < at.end)
    }

    fn has_comment(&mut self, file: &Arc<SourceFile>, rule: Rule, finding: &Diagnostic) -> bool {
        let read = || Comments::read(with_text(self.site, file)?, None);
        let Some(comments) = self.files.entry(file.name().to_owned()).or_insert_with(read) else {
            return false;
        };
        let has_two_places = matches!(rule, Rule::DuplicateKey | Rule::IgnoredData);
        let places = finding.primary.iter().chain(finding.labels.iter().filter(|_| has_two_places));
        places.filter(|place| comments.claim(rule, offset(file, place.span))).count() > 0
    }

    fn unused(&self, comments: &Comments) -> Vec<Diagnostic> {
        let mut judged = HashMap::new();
        let findings = comments.allows.iter().filter_map(|allow| {
            let key = comments.root(allow.line);
            let is_unused = |rule| {
                !comments.used[&(allow.line, rule)]
                    && *judged.entry((rule, key)).or_insert_with(|| self.is_judged(rule, key))
            };
            allow.rule.is_none_or(is_unused).then(|| {
                let mut finding = allow.unused().at(comments.file.span(allow.at.clone()), "");
                finding.path = key.map(|key| key.to_string());
                finding
            })
        });
        findings.collect()
    }

    /// Whether a rule would also be silent on a machine that has all facts, modules and data.
    fn is_judged(&self, rule: Rule, key: Option<Key>) -> bool {
        let site = self.site;
        let name = key.and_then(Key::as_str);
        let knows_code =
            name.is_none_or(|name| !site.lacks_module_of(name) && !site.code.may_hide(name));
        let knows_all = knows_code && site.keys.opaque.is_empty();
        match rule {
            _ if self.settings.ignore.contains(&rule) => false,
            Rule::UnusedAllow => false,
            Rule::Syntax | Rule::DuplicateKey | Rule::IgnoredData => true,
            // It is needed wherever the modules are not installed.
            Rule::UnknownModule => name.is_none_or(|name| !name.contains("::")),
            Rule::UndefinedFact | Rule::UnreachableFile => site.hosts.have_facts(),
            Rule::UnknownParameter | Rule::YamlSurprise => knows_code,
            Rule::UnusedKey | Rule::UnusedOption => knows_all,
            Rule::TypeMismatch => knows_code && key.is_none_or(|key| is_type_judged(site, key)),
            _ => knows_all && site.hosts.have_facts(),
        }
    }
}

impl Comments {
    fn read(file: Arc<SourceFile>, reader: Option<Reader>) -> Option<Self> {
        file.text().find(comment::PREFIX)?;
        let mut layout = Outline::default();
        match file.name().rsplit('.').next() {
            Some("pp" | "epp" | "erb" | "rb") => layout.comments = comment::in_code(file.text()),
            Some("json") => layout = outline(&file, reader.or(Some(Reader::Json))),
            _ => layout = outline(&file, reader),
        }
        let mut allows = comment::read(&file, &layout.comments);
        let top =
            layout.entries.first().map_or(usize::MAX, |first| line_of(&file, first.key.start));
        for allow in &mut allows {
            if allow.rule == Some(Rule::UnreachableFile) && allow.line <= top {
                allow.line = WHOLE_FILE;
            }
        }
        let used = allows.iter().filter_map(|it| Some(((it.line, it.rule?), false))).collect();
        let lines = allows.iter().map(|it| it.line).collect();
        Some(Self { file, outline: layout, allows, lines, used })
    }

    /// Marks the comments that allow a finding as used, and returns whether there are any.
    fn claim(&mut self, rule: Rule, at: usize) -> bool {
        let keys = self.outline.around(at).map(|entry| entry.key.start);
        let lines = keys.chain([at]).map(|at| line_of(&self.file, at));
        // A finding about a comment belongs to the line that the comment applies to.
        let comment = self.allows.binary_search_by(|allow| at.cmp(&allow.at.start));
        let lines = lines.chain(comment.map(|found| self.allows[found].line)).chain([WHOLE_FILE]);
        lines.filter_map(|line| self.used.get_mut(&(line, rule)).map(|used| *used = true)).count()
            > 0
    }

    fn root(&self, line: usize) -> Option<Key> {
        let indent = self.file.line(line)?.find(|c| c != ' ')?;
        self.outline.root(self.file.line_start(line)? + indent)
    }
}

/// A type is judged if its aliases are known, and so is everything that the values depend on.
fn is_type_judged(site: &Site, key: Key) -> bool {
    let key = site.key(key);
    let Some(ty) = site.code.parameter(key.name.as_str()).and_then(|it| it.ty.as_ref()) else {
        return true;
    };
    let knows_hosts = site.hosts.have_facts() && site.keys.opaque.is_empty();
    key.values.iter().filter_map(|link| site.definition(*link)).all(|it| {
        let is_fixed =
            key.options.is_empty() && it.tokens.variables.is_empty() && it.tokens.keys.is_empty();
        (is_fixed || knows_hosts)
            && !site.code.aliases.check(&ty.text, &it.entry.value).is_unresolved
    })
}

/// Loads a file that is known only by name. If that fails, its finding stays.
fn with_text(site: &Site, file: &Arc<SourceFile>) -> Option<Arc<SourceFile>> {
    if !file.text().is_empty() {
        return Some(Arc::clone(file));
    }
    let bytes = site.tree.files().read(file.name(), u64::MAX).ok()??.into_vec();
    Some(SourceFile::new(file.name(), strata_codec::decode(file.name(), bytes).ok()?))
}

//! The lines that show changes to people.

use std::collections::BTreeSet;

use similar::{ChangeTag, DiffOp};
use strata_site::diff::{Change, Diff, Edit, Excerpt, Kind, WHOLE_HOST};
use strata_site::records::SENSITIVE;
use strata_value::Value;

use super::Sides;
use crate::output::brief::{Brief, aligned, count, painted};
use crate::report::one_line;

/// The most changed lines to show of one string, unless `--verbose` is given.
const MAX_LINES: usize = 10;

/// The same for a file, with the context.
const MAX_ROWS: usize = 24;

/// For a resource that leaves the configuration. Its sign is `~`, because `-` reads as a removal.
const UNMANAGED: &str = "no longer managed";

pub(super) struct Line {
    sign: char,
    /// It is indented once under its cause, and once as a line of a file.
    depth: usize,
    body: String,
    locations: String,
}

impl Line {
    /// A key whose change is shown in another section.
    pub(super) fn of_cause(key: &str) -> Self {
        Self::new('~', one_line(key), String::new())
    }

    const fn new(sign: char, body: String, locations: String) -> Self {
        Self { sign, depth: 0, body, locations }
    }

    /// For Markdown, where only a sign in the first column gets a colour.
    pub(super) fn with_sign_first(&self) -> String {
        let indent = "    ".repeat(self.depth);
        format!("{} {indent}{}  {}", self.sign, self.body, self.locations).trim_end().to_owned()
    }

    pub(super) fn text(&self, color: bool) -> String {
        let style = match self.sign {
            '+' => "32",
            '-' => "31",
            '~' | '?' => "33",
            '!' => "1;31",
            _ => "",
        };
        let start = painted(&self.sign.to_string(), style, color);
        let indent = "    ".repeat(self.depth);
        let line =
            format!("{indent}{start} {}  {}", self.body, painted(&self.locations, "2", color));
        line.trim_end().to_owned()
    }

    pub(super) fn detail(body: &str) -> Self {
        Self::new(' ', format!("  {body}"), String::new())
    }
}

/// Returns the lines of each change. Members of a list that are written together share a line.
pub(super) fn of_changes(changes: &[Change], sides: Sides, brief: Brief<'_>) -> Vec<Vec<Line>> {
    let is_together = |a: &Change, b: &Change| {
        matches!(a.edit.kind, Kind::MemberAdded | Kind::MemberRemoved)
            && (a.edit.kind, &a.edit.path) == (b.edit.kind, &b.edit.path)
            && (&a.old_locations, &a.new_locations) == (&b.old_locations, &b.new_locations)
    };
    let runs: Vec<_> = changes.chunk_by(is_together).collect();
    let row = |run: &&[Change]| {
        let values: Vec<_> = run.iter().map(|change| values(&change.edit, brief)).collect();
        let edit = &run[0].edit;
        let values = match (values.join(", "), &edit.doubt) {
            _ if sides.unmanages(edit) => UNMANAGED.to_owned(),
            (values, Some(doubt)) if values.is_empty() => {
                format!("may differ: {}", one_line(doubt))
            }
            (values, Some(_)) => values + " (not certain)",
            (values, None) if values.is_empty() && edit.kind == Kind::Changed => {
                "changed".to_owned()
            }
            (values, None) => values,
        };
        [subject(edit), values, locations(&run[0], brief)]
    };
    let lines = |(run, [subject, values, locations]): (&&[Change], [String; 3])| {
        let sign = if sides.unmanages(&run[0].edit) { '~' } else { sign(run[0].edit.kind) };
        let line = Line::new(sign, format!("{subject}  {values}"), locations);
        [line].into_iter().chain(details(&run[0].edit, brief)).collect()
    };
    runs.iter().zip(aligned(runs.iter().map(row).collect())).map(lines).collect()
}

/// Returns the lines of each change of a resource.
pub(super) fn of_resources(changes: &[&Change], sides: Sides, brief: Brief<'_>) -> Vec<Vec<Line>> {
    let mut all = Vec::new();
    for (at, change) in changes.iter().enumerate() {
        let edit = &change.edit;
        let attribute = attribute(edit);
        let sign = match edit.kind {
            _ if edit.doubt.is_some() => '?',
            _ if attribute.is_some() || sides.unmanages(edit) => '~',
            kind => sign(kind),
        };
        let mut parts = Vec::new();
        if edit.key != WHOLE_HOST {
            parts.push(brief.cut(&one_line(&edit.key)));
        }
        let values = values(edit, brief);
        let doubt = edit.doubt.as_deref().map(|doubt| brief.cut(&one_line(doubt)));
        match (attribute, doubt) {
            (Some(attribute), Some(doubt))
                if values.is_empty() && edit.excerpt.hunks.is_empty() || is_secret(edit) =>
            {
                parts.push(format!("{attribute}: {doubt}"));
            }
            (_, doubt) => {
                parts.extend(description(change, sides, &values).into_iter().chain(doubt));
            }
        }
        let line = Line::new(sign, parts.join("  "), locations(change, brief));
        let mut details = details(edit, brief);
        if details.len() > 1
            && at > 0
            && texts(edit).is_some_and(|it| texts(&changes[at - 1].edit) == Some(it))
        {
            details = vec![Line::detail("as above")];
        }
        all.push([line].into_iter().chain(details).collect());
    }
    all
}

pub(super) fn indented(lines: Vec<Line>) -> Vec<Line> {
    lines.into_iter().map(|line| Line { depth: line.depth + 1, ..line }).collect()
}

fn attribute(edit: &Edit) -> Option<String> {
    edit.path[edit.key.len()..].strip_prefix('.').map(one_line)
}

/// Says what happens to a resource, if its sign does not.
fn description(
    Change { edit, is_per_host, .. }: &Change,
    sides: Sides,
    values: &str,
) -> Option<String> {
    let Some(attribute) = attribute(edit) else {
        return match edit.kind {
            Kind::Fails => {
                Some(format!("starts failing: {}", one_line(&edit.new.error()?.message)))
            }
            Kind::Recovers => Some("stops failing".to_owned()),
            Kind::Added if edit.doubt.is_some() => Some("new".to_owned()),
            Kind::Removed if sides.unmanages(edit) => Some(UNMANAGED.to_owned()),
            Kind::Removed if edit.doubt.is_some() => Some("gone".to_owned()),
            _ => None,
        };
    };
    Some(match edit.kind {
        _ if values.is_empty() && !edit.excerpt.hunks.is_empty() => {
            format!("{attribute}: differs by host; on the first")
        }
        _ if edit.doubt.is_some() && !edit.excerpt.hunks.is_empty() => {
            format!("{attribute}: lines may change")
        }
        _ if values.is_empty() && *is_per_host => format!("{attribute}: differs by host"),
        _ if values.is_empty() => format!("{attribute}: changed"),
        Kind::Added => format!("{attribute}: unset → {values}"),
        Kind::Removed => format!("{attribute}: {values} → unset"),
        Kind::MemberAdded => format!("{attribute}: gains {values}"),
        Kind::MemberRemoved => format!("{attribute}: loses {values}"),
        _ => format!("{attribute}: {values}"),
    })
}

/// Returns a line for each root key and each resource, for `--stat`.
pub(super) fn of_keys(diff: &Diff, sides: Sides, has_hosts: bool) -> Vec<Vec<Line>> {
    let changes = diff.groups.iter().chain(&diff.resources).flat_map(|group| &group.changes);
    let unmanaged: BTreeSet<_> =
        changes.filter(|it| sides.unmanages(&it.edit)).map(|it| it.edit.key.as_str()).collect();
    let mut signs = Vec::new();
    let mut rows = Vec::new();
    for (key, kind, hosts) in [diff.by_key(), diff.by_resource()].concat() {
        let mut remarks = Vec::new();
        if has_hosts {
            remarks.push(count(hosts, "host"));
        }
        if kind == Kind::Removed && unmanaged.contains(key) {
            signs.push('~');
            remarks.push(UNMANAGED.to_owned());
        } else {
            signs.push(sign(kind));
        }
        rows.push([name(key, kind), remarks.join(", ")]);
    }
    let rows = signs.into_iter().zip(aligned(rows));
    rows.map(|(sign, row)| vec![Line::new(sign, row.join("  "), String::new())]).collect()
}

const fn sign(kind: Kind) -> char {
    match kind {
        Kind::Added | Kind::MemberAdded => '+',
        Kind::Removed | Kind::MemberRemoved => '-',
        Kind::Changed | Kind::Reordered | Kind::Recovers => '~',
        Kind::Fails | Kind::StillFails => '!',
    }
}

fn subject(edit: &Edit) -> String {
    let is_member = matches!(edit.kind, Kind::MemberAdded | Kind::MemberRemoved);
    name(&edit.path, edit.kind) + if is_member { "[]" } else { "" }
}

fn name(path: &str, kind: Kind) -> String {
    match (path, kind) {
        (WHOLE_HOST, Kind::Added) => "(new host)".to_owned(),
        (WHOLE_HOST, Kind::Removed) => "(removed host)".to_owned(),
        (WHOLE_HOST, _) => "(all keys)".to_owned(),
        _ => one_line(path),
    }
}

fn values(edit: &Edit, brief: Brief<'_>) -> String {
    let error = || brief.state(&edit.new);
    match (edit.kind, edit.old.value(), edit.new.value()) {
        (Kind::Fails, ..) => error(),
        (Kind::StillFails, ..) => format!("on both sides: {}", error()),
        (Kind::Recovers, _, None) => "no longer fails".to_owned(),
        (Kind::Recovers, _, Some(new)) => format!("no longer fails → {}", brief.value(new)),
        (Kind::Reordered, ..) => "order changed".to_owned(),
        (_, Some(_), Some(_)) if is_secret(edit) => format!("{SENSITIVE} changed"),
        (_, Some(_), Some(_)) if texts(edit).is_some() => "lines changed".to_owned(),
        (_, Some(old), Some(new)) => brief.pair([old, new]).join(" → "),
        (_, old, new) => old.or(new).map(|value| brief.value(value)).unwrap_or_default(),
    }
}

fn is_secret(edit: &Edit) -> bool {
    edit.old.value().is_some_and(|old| !old.marks().is_empty())
}

fn locations(
    Change { edit, old_locations, new_locations, .. }: &Change,
    brief: Brief<'_>,
) -> String {
    let old = brief.locations_of(&edit.old, old_locations);
    let new = brief.locations_of(&edit.new, new_locations);
    match (old.is_empty() || old == new || edit.kind == Kind::StillFails, new.is_empty()) {
        (true, _) => new,
        (false, true) => format!("was {old}"),
        (false, false) => format!("{new}, was {old}"),
    }
}

/// Returns the help of an error, or the changed lines of a string.
fn details(edit: &Edit, brief: Brief<'_>) -> Vec<Line> {
    if let Some(hint) = edit.new.error().and_then(|error| error.hint.as_ref()) {
        return vec![Line::detail(&format!("help: {}", one_line(hint)))];
    }
    if !edit.excerpt.hunks.is_empty() {
        return of_excerpt(&edit.excerpt, brief);
    }
    let Some([old, new]) = texts(edit) else { return Vec::new() };
    let steps = if edit.is_excerpt {
        vec![DiffOp::Replace { old_index: 0, old_len: old.len(), new_index: 0, new_len: new.len() }]
    } else {
        crate::diff::steps_between(&old, &new)
    };
    let all = steps.iter().flat_map(|step| step.iter_changes(&old, &new));
    let mut changes = all.filter(|change| change.tag() != ChangeTag::Equal);
    let mut shown = Vec::new();
    for change in changes.by_ref().take(brief.at_most(MAX_LINES)) {
        let line = brief.value(&Value::string(change.value()));
        shown.push(Line::detail(&format!("{} {line}", change.tag())));
    }
    let more = changes.count();
    if more > 0 {
        shown.push(Line::detail(&format!("… and {more} more")));
    }
    shown
}

fn of_excerpt(excerpt: &Excerpt, brief: Brief<'_>) -> Vec<Line> {
    let rows = excerpt.rows();
    let (shown, rest) = rows.split_at(brief.at_most(MAX_ROWS).min(rows.len()));
    let runs: Vec<_> = shown.chunk_by(|a, b| a.0 == b.0).collect();
    let mut lines = Vec::new();
    for (at, run) in runs.iter().enumerate() {
        let other_side = match run[0].0 {
            '-' => runs.get(at + 1).filter(|it| it[0].0 == '+'),
            '+' => runs[..at].last().filter(|it| it[0].0 == '-'),
            _ => None,
        };
        for (position, (sign, text)) in run.iter().enumerate() {
            let other = other_side.and_then(|it| it.get(position)).map_or("", |it| &it.1);
            let [text, _] = brief.pair_of_texts([text, other]);
            lines.push(Line { depth: 1, ..Line::new(*sign, text, String::new()) });
        }
    }
    let more = rest.iter().filter(|(sign, _)| matches!(sign, '-' | '+' | '~')).count();
    if more > 0 {
        lines.push(Line::detail(&format!("… and {}", count(more, "more changed line"))));
    }
    lines
}

/// Returns the lines of both values if they are texts, such as the content of a file.
fn texts(edit: &Edit) -> Option<[Vec<&str>; 2]> {
    let texts = [edit.old.value()?.as_str()?, edit.new.value()?.as_str()?];
    let lines = texts.map(crate::diff::lines);
    let has_several = edit.is_excerpt || lines.iter().any(|lines| lines.len() > 1);
    has_several.then_some(lines)
}

//! The lines that show changes to people.

use std::collections::{BTreeSet, HashMap};

use strata_site::diff::outline::{Item, SharedDoubt};
use strata_site::diff::{Change, Diff, Edit, Kind, Refreshes, ResourceFate, WHOLE_HOST};
use strata_site::records::SENSITIVE;

use super::Sides;
use crate::output::brief::{Brief, aligned, count, first_of, painted};
use crate::report::one_line;

/// The most services and commands to name for one change, unless `--verbose` is given.
const MAX_REFRESHED: usize = 4;

/// Likewise, the most lines of one text, with the context.
const MAX_ROWS: usize = 24;

/// The same, if only opaque pieces may change. One line with its context shows what they are.
const MAX_OPAQUE_ROWS: usize = 3;

/// The characters for the names that share a doubt, where no terminal limits them.
const SUBJECTS_IN_PIPE: usize = 200;

/// For a resource that leaves the configuration. Its sign is `~`, because `-` reads as a removal.
const UNMANAGED: &str = "no longer managed";

pub(super) struct Line {
    sign: char,
    /// Whether it is under its cause.
    is_indented: bool,
    /// Whether it is a line of a changed text.
    is_of_text: bool,
    body: String,
    locations: String,
}

impl Line {
    /// A key whose change is shown in another section.
    pub(super) fn of_cause(key: &str) -> Self {
        Self::new('~', one_line(key), String::new())
    }

    /// A key whose changes an earlier section shows.
    pub(super) fn of_repeated(key: &str) -> Self {
        Self::new('~', format!("{}  as above", one_line(key)), String::new())
    }

    pub(super) fn of_doubt(doubt: &SharedDoubt<'_>, brief: Brief<'_>) -> Self {
        let columns = crate::terminal::columns().unwrap_or(SUBJECTS_IN_PIPE);
        let mut parts = vec![doubt.subjects(columns), doubt.explanation()];
        parts.retain(|part| !part.is_empty());
        let locations: BTreeSet<_> = doubt.vague.iter().flat_map(|it| &it.new_locations).collect();
        Self::new('?', one_line(&parts.join(": ")), brief.first_locations(locations, 1))
    }

    /// Counts what is left out.
    pub(super) fn more(number: usize, noun: &str) -> Self {
        Self::detail(format!("… and {}", count(number, noun)))
    }

    pub(super) const fn is_indented(&self) -> bool {
        self.is_indented
    }

    fn indent(&self) -> String {
        " ".repeat(2 * usize::from(self.is_indented) + 4 * usize::from(self.is_of_text))
    }

    const fn new(sign: char, body: String, locations: String) -> Self {
        Self { sign, is_indented: false, is_of_text: false, body, locations }
    }

    /// For Markdown, where only a sign in the first column gets a colour.
    pub(super) fn with_sign_first(&self) -> String {
        let indent = self.indent();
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
        let indent = format!("  {}", self.indent());
        if self.is_of_text {
            let text = format!("{}{}", self.sign, self.body);
            return format!("{indent}{}", painted(&text, style, color)).trim_end().to_owned();
        }
        let start = painted(&self.sign.to_string(), style, color);
        let line =
            format!("{indent}{start} {}  {}", self.body, painted(&self.locations, "2", color));
        line.trim_end().to_owned()
    }

    const fn detail(body: String) -> Self {
        Self::new(' ', body, String::new())
    }
}

/// Returns the lines of each change. Members of a list that are written together share a line.
pub(super) fn of_changes(items: &[Item<'_>], sides: Sides, brief: Brief<'_>) -> Vec<Vec<Line>> {
    let is_together = |a: &Change, b: &Change| {
        matches!(a.edit.kind, Kind::MemberAdded | Kind::MemberRemoved)
            && (a.edit.kind, &a.edit.path) == (b.edit.kind, &b.edit.path)
            && (&a.old_locations, &a.new_locations) == (&b.old_locations, &b.new_locations)
    };
    let runs: Vec<_> = items.chunk_by(|a, b| is_together(a.change, b.change)).collect();
    let mut rows = Vec::new();
    for (at, run) in runs.iter().enumerate() {
        let edit = &run[0].change.edit;
        let values: Vec<_> = run.iter().map(|it| values(&it.change.edit, brief)).collect();
        let values = values.join(", ");
        let is_blank = values.is_empty() && !edit.has_lines();
        let values = match run[0].doubt() {
            _ if sides.unmanages(edit) => UNMANAGED.to_owned(),
            _ if edit.fate.is_some() => format!("{}  {values}", fate(edit)).trim_end().to_owned(),
            Some(doubt) if is_blank => format!("may differ: {}", one_line(&doubt)),
            _ if edit.doubt.is_some() => format!("{values} (not certain)").trim_start().to_owned(),
            _ if is_blank && edit.kind == Kind::Changed => "changed".to_owned(),
            _ => values,
        };
        let neighbors =
            runs[at.saturating_sub(1)..].iter().take(3).map(|it| it[0].change.edit.path.as_str());
        rows.push([
            subject(&brief.name_among(&edit.path, neighbors), edit.kind),
            values,
            locations(run[0].change, brief),
        ]);
    }
    let mut all = Vec::new();
    for (run, [subject, values, locations]) in runs.iter().zip(aligned(rows)) {
        let edit = &run[0].change.edit;
        let sign = if sides.unmanages(edit) { '~' } else { sign(edit.kind) };
        let body = if values.is_empty() { subject } else { format!("{subject}  {values}") };
        let mut lines = vec![Line::new(sign, body, locations)];
        lines.extend(details(edit, brief));
        all.push(lines);
    }
    all
}

/// Returns the lines of each change of a resource.
pub(super) fn of_resources(items: &[Item<'_>], sides: Sides, brief: Brief<'_>) -> Vec<Vec<Line>> {
    let is_folded = matches!(sides, Sides::Stacks) && !brief.is_verbose;
    let (items, twins) =
        if is_folded { without_twins(items) } else { (items.to_vec(), Vec::new()) };
    let mut all = Vec::new();
    for (at, item) in items.iter().enumerate() {
        let Change { edit, refreshes, .. } = item.change;
        let above = items[..at].last().map(|it| &it.change.edit);
        let below = items.get(at + 1).map(|it| it.change);
        let neighbors = above.into_iter().chain(below.map(|it| &it.edit)).map(|it| it.key.as_str());
        let name = one_line(&brief.name_among(&edit.key, neighbors));
        let mut lines = vec![of_resource(*item, name, sides, brief)];
        if edit.is_excerpt
            && above.is_some_and(|it| (&it.old, &it.new) == (&edit.old, &edit.new))
            && edit.has_lines()
        {
            lines.push(Line::detail("as above".to_owned()));
        } else {
            lines.extend(details(edit, brief));
        }
        if below.is_none_or(|it| it.edit.key != edit.key || it.refreshes != *refreshes) {
            lines.extend(of_refreshes(refreshes, brief));
        }
        if let Some(others) = twins.get(at).filter(|it| !it.is_empty()) {
            lines.push(Line::detail(format!("the same in {}", first_of(others.iter().copied()))));
        }
        all.push(lines);
    }
    all
}

/// Keeps the first of the resources whose attribute changes alike, and lists the others for each that it keeps.
fn without_twins<'d>(items: &[Item<'d>]) -> (Vec<Item<'d>>, Vec<Vec<&'d String>>) {
    let mut kept = Vec::new();
    let mut twins: Vec<Vec<&String>> = Vec::new();
    let mut positions = HashMap::new();
    for item in items {
        let edit = &item.change.edit;
        let likeness = (attribute(edit), edit.kind, &edit.old, &edit.new, &edit.doubt);
        let at = *positions.entry(likeness).or_insert(kept.len());
        let is_twin = |first: &Item<'_>| edit.path != edit.key && first.change.edit.key != edit.key;
        if kept.get(at).is_some_and(is_twin) {
            twins[at].push(&edit.key);
        } else {
            kept.push(*item);
            twins.push(Vec::new());
        }
    }
    (kept, twins)
}

fn of_resource(item: Item<'_>, name: String, sides: Sides, brief: Brief<'_>) -> Line {
    let edit = &item.change.edit;
    let attribute = attribute(edit);
    let sign = match edit.kind {
        _ if edit.doubt.is_some() => '?',
        _ if attribute.is_some() || sides.unmanages(edit) => '~',
        Kind::Removed if edit.fate.as_ref().is_some_and(|it| *it != ResourceFate::Destroyed) => '~',
        kind => sign(kind),
    };
    let mut parts = Vec::new();
    if edit.key != WHOLE_HOST {
        parts.push(name);
    }
    let values = values(edit, brief);
    match (attribute, item.doubt().map(|doubt| one_line(&doubt))) {
        (Some(attribute), Some(doubt))
            if values.is_empty() && !edit.has_lines() || is_secret(edit) =>
        {
            parts.push(format!("{attribute}: {doubt}"));
        }
        (_, doubt) => {
            parts.extend(description(item.change, sides, &values).into_iter().chain(doubt));
        }
    }
    let mut places: Vec<_> = item.change.templates.iter().map(|it| one_line(it)).collect();
    if places.is_empty() || brief.is_verbose {
        places.push(locations(item.change, brief));
    }
    places.retain(|place| !place.is_empty());
    Line::new(sign, parts.join("  "), places.join(", "))
}

fn of_refreshes(refreshes: &Refreshes, brief: Brief<'_>) -> Vec<Line> {
    let mut lines = Vec::new();
    for (verb, names) in refreshes.by_verb() {
        let mut names: Vec<_> = names.iter().map(|it| brief.cut(&one_line(it))).collect();
        // A restart matters most.
        names.sort_by_key(|it| !it.starts_with("Service["));
        let rest = names.split_off(brief.at_most(MAX_REFRESHED).min(names.len()));
        let more =
            if rest.is_empty() { String::new() } else { format!(" and {} more", rest.len()) };
        lines.push(Line::detail(format!("{verb} {}{more}", names.join(", "))));
    }
    lines
}

pub(super) fn indented(lines: Vec<Line>) -> Vec<Line> {
    lines.into_iter().map(|line| Line { is_indented: true, ..line }).collect()
}

fn fate(edit: &Edit) -> String {
    match &edit.fate {
        Some(ResourceFate::MovedFrom(address)) => format!("moved from {}", one_line(address)),
        Some(ResourceFate::MovedTo(address)) => format!("moved to {}", one_line(address)),
        Some(ResourceFate::Imported) => "imported".to_owned(),
        Some(ResourceFate::Forgotten) => UNMANAGED.to_owned(),
        _ => "DESTROYED".to_owned(),
    }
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
        let is_stack = matches!(sides, Sides::Stacks) && edit.key == WHOLE_HOST;
        return match edit.kind {
            _ if edit.fate.is_some() => Some(fate(edit)),
            Kind::Added if is_stack => Some("new stack".to_owned()),
            Kind::Removed if is_stack => {
                Some("the stack is gone, and nothing destroys its resources".to_owned())
            }
            Kind::Changed if !values.is_empty() => Some(values.to_owned()),
            Kind::MemberAdded => Some(format!("gains {values}")),
            Kind::MemberRemoved => Some(format!("loses {values}")),
            Kind::Reordered => Some(values.to_owned()),
            Kind::Fails => {
                Some(format!("starts failing: {}", one_line(&edit.new.error()?.message)))
            }
            Kind::Recovers => Some("stops failing".to_owned()),
            Kind::Added if edit.doubt.is_some() => Some("new".to_owned()),
            Kind::Added if matches!(sides, Sides::Stacks) && !values.is_empty() => {
                Some(values.to_owned())
            }
            Kind::Removed if sides.unmanages(edit) => Some(UNMANAGED.to_owned()),
            Kind::Removed if edit.doubt.is_some() => Some("gone".to_owned()),
            _ => None,
        };
    };
    if edit.has_lines() {
        return match edit.kind {
            Kind::Added => Some(format!("{attribute}: new")),
            Kind::Removed => Some(format!("{attribute}: no longer set")),
            _ if edit.new.value().is_none() => {
                Some(format!("{attribute}: differs by host; on the first"))
            }
            _ if matches!(attribute.as_str(), "content" | "source") => None,
            _ => Some(attribute),
        };
    }
    Some(match edit.kind {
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
            remarks.push(count(hosts, diff.noun()));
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

fn subject(path: &str, kind: Kind) -> String {
    let is_member = matches!(kind, Kind::MemberAdded | Kind::MemberRemoved);
    name(path, kind) + if is_member { "[]" } else { "" }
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
        _ if edit.has_lines() => String::new(),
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
        return vec![Line::detail(format!("help: {}", one_line(hint)))];
    }
    let Some(mut excerpt) = edit.lines() else { return Vec::new() };
    // Lines that look the same on both sides must not push a visible change out of sight.
    let mut more = 0;
    if excerpt.rows().len() > brief.at_most(MAX_ROWS)
        && let Some(first) = excerpt.hunks.iter().position(|it| it.lost != it.gained)
    {
        more = excerpt.hunks.drain(..first).map(|it| it.gained.len()).sum();
    }
    let rows = excerpt.rows();
    let is_opaque = edit.doubt.is_some() && excerpt.hunks.iter().all(|it| it.lost == it.gained);
    let most = if is_opaque { MAX_OPAQUE_ROWS } else { MAX_ROWS };
    let (shown, rest) = rows.split_at(brief.at_most(most).min(rows.len()));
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
            let [mut text, _] = brief.pair_of_texts([text, other]);
            if *sign == '\\' {
                text.insert(0, ' ');
            }
            lines.push(Line { is_of_text: true, ..Line::new(*sign, text, String::new()) });
        }
    }
    more += rest.iter().filter(|(sign, _)| matches!(sign, '-' | '+' | '~')).count();
    if more > 0 {
        lines.push(Line::more(more, "more changed line"));
    }
    lines
}

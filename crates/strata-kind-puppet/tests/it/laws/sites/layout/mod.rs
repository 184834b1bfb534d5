//! A layout loses nothing that matters, however it is folded, cut and fitted.

mod catalogs;
mod stacks;

use std::collections::BTreeSet;

use strata_site::diff::layout::{Compared, Extent, Layout, LayoutOptions, Line};
use strata_site::diff::{Change, Diff, Kind, ResourceFate};
use strata_site::{HostId, records};

const HOSTS: [&str; 4] = ["a", "b", "c", "d"];

fn diffs(choices: &[u8]) -> [(Diff, Compared); 2] {
    [(catalogs::diff(choices), Compared::Sites), (stacks::diff(choices), Compared::Stacks)]
}

fn text(line: &Line) -> String {
    line.pieces.iter().chain(&line.place).map(|it| it.text.as_str()).collect()
}

fn lines_of(layout: &Layout, host: HostId) -> Vec<&Line> {
    layout.blocks.iter().filter(|it| it.hosts.contains(&host)).flat_map(|it| &it.lines).collect()
}

/// Counts the resources that some lines name before a word of removal, also as in `User[a, b and 3 more]` or `net.{a, b}`.
fn removals(lines: &[&Line], compared: Compared) -> usize {
    let [open, close] = if compared == Compared::Stacks { ['{', '}'] } else { ['[', ']'] };
    let mut total = 0;
    let mut named = 0;
    let words = |line: &&Line| line.pieces.iter().map(|it| it.text.as_str()).collect::<String>();
    let unwrapped = lines.iter().map(words).collect::<Vec<_>>().join("\n").replace(",\n", ", ");
    for line in unwrapped.lines() {
        if let Some((titles, _)) = line.split_once(open).and_then(|it| it.1.split_once(close)) {
            let more =
                titles.strip_suffix(" more").and_then(|it| it.rsplit(' ').next()?.parse().ok());
            named = titles.split(", ").count() + more.unwrap_or(0);
        } else if line.contains(stacks::TYPE) {
            named = 1;
        }
        if ["absent", "purged", "DESTROYED"].iter().any(|it| line.contains(it)) {
            total += named;
        }
    }
    total
}

pub(crate) fn a_cut_keeps_causes_failures_and_removals(choices: &[u8]) {
    let [columns, lines, choices @ ..] = choices else { return };
    for (diff, compared) in diffs(choices) {
        let mut options = LayoutOptions::new(compared);
        options.columns = 60 + usize::from(*columns % 100);
        options.max_lines = usize::from(*lines % 60);
        check_cut(&diff, &options);
    }
}

fn check_cut(diff: &Diff, options: &LayoutOptions<'_>) {
    let layout = diff.layout(options);
    let lines: Vec<_> = layout.blocks.iter().flat_map(|it| &it.lines).collect();
    let all = lines.iter().map(|it| text(it) + "\n").collect::<String>();
    assert!(
        lines.iter().all(|it| it.width() <= options.columns),
        "wider than {}:\n{all}",
        options.columns
    );

    for change in diff.groups.iter().flat_map(|it| &it.changes) {
        assert!(
            all.lines().any(|it| it.starts_with(&change.edit.key)),
            "no line for {}:\n{all}",
            change.edit.key
        );
    }
    for host in 0..HOSTS.len() as HostId {
        let own_lines = lines_of(&layout, host);
        let own: Vec<_> = own_lines.iter().copied().map(text).collect();
        let mut removed = BTreeSet::new();
        for Change { edit, .. } in
            diff.resources.iter().filter(|it| it.hosts.contains(&host)).flat_map(|it| &it.changes)
        {
            assert!(!own.is_empty(), "host {host} is in no block:\n{all}");
            if let Some(error) = edit.new.error() {
                assert!(
                    own.concat().contains(error.message.split(' ').next_back().unwrap()),
                    "no failure:\n{all}"
                );
            }
            let is_destroyed = edit.fate == Some(ResourceFate::Destroyed);
            if is_destroyed || edit.key.starts_with("Package[") || edit.path.ends_with("].ensure") {
                removed.insert(&edit.key);
            } else if edit.kind == Kind::Removed {
                assert!(
                    all.contains("no longer managed") && own.concat().contains("Group"),
                    "{}:\n{all}",
                    edit.key
                );
            }
        }
        assert_eq!(removals(&own_lines, options.compared), removed.len(), "host {host}:\n{all}");
    }
}

pub(crate) fn a_whole_layout_has_all_of_the_json(choices: &[u8]) {
    for (diff, compared) in diffs(choices) {
        check_whole(&diff, compared);
    }
}

fn check_whole(diff: &Diff, compared: Compared) {
    let mut options = LayoutOptions::new(compared);
    options.extent = Extent::Whole;
    options.max_lines = 0;
    let layout = diff.layout(&options);
    for group in diff.groups.iter().chain(&diff.resources).chain(&diff.no_effect) {
        for host in &group.hosts {
            let own =
                lines_of(&layout, *host).into_iter().map(|it| text(it) + "\n").collect::<String>();
            for (field, value) in group.changes.iter().flat_map(records::change) {
                for (_, leaf) in value.leaves() {
                    let texts = match (field, leaf.as_str(), leaf.number_text()) {
                        // A line without a name is about the whole host.
                        ("key" | "path", Some("*"), _) => continue,
                        ("path", Some(path), _) => path.split('.').map(str::to_owned).collect(),
                        // A sign stands for the kind of change.
                        ("change", ..) | (_, None, None) => Vec::new(),
                        (_, Some(text), _) => text.lines().map(str::to_owned).collect(),
                        (_, _, Some(line)) => vec![format!(":{line}")],
                    };
                    for text in texts {
                        assert!(
                            own.contains(&text),
                            "host {host} lacks `{text}` of `{field}`:\n{own}"
                        );
                    }
                }
            }
        }
    }
}

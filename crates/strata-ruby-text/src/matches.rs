//! How `gsub` and `split` use the matches of a pattern.

use std::ops::Range;

use crate::Groups;

/// Returns the bytes of a whole match.
pub fn whole(groups: &Groups) -> Range<usize> {
    groups.first().cloned().flatten().unwrap_or_default()
}

/// Returns where the search for the next match starts, which may be past the end. An empty match may follow another at once.
pub fn resume(text: &str, found: &Range<usize>) -> usize {
    if !found.is_empty() {
        return found.end;
    }
    found.end + text[found.end..].chars().next().map_or(1, char::len_utf8)
}

/// `String#split`. `search` finds the first separator at or after an offset, and its groups become fields too.
///
/// A positive limit is the most fields, not counting groups. With 0, empty fields at the end are dropped.
pub fn split<E>(
    text: &str,
    limit: i64,
    mut search: impl FnMut(usize) -> Result<Option<Groups>, E>,
) -> Result<Vec<Range<usize>>, E> {
    let mut fields = Vec::new();
    let mut count = 1;
    let mut start = 0;
    let mut from = 0;
    while count != limit
        && from <= text.len()
        && let Some(groups) = search(from)?
    {
        let found = whole(&groups);
        from = resume(text, &found);
        if found.end > start {
            fields.push(start..found.start);
            fields.extend(groups.into_iter().skip(1).flatten());
            start = found.end;
            count += 1;
        }
    }
    if !text.is_empty() {
        fields.push(start..text.len());
    }
    while limit == 0 && fields.last().is_some_and(Range::is_empty) {
        fields.pop();
    }
    Ok(fields)
}

/// The second argument of `sub`, in which `\1` and `\k<name>` stand for groups.
pub struct Replacement<'r>(Vec<(&'r str, Reference)>);

enum Reference {
    Nothing,
    Group(usize),
    LastGroup,
    Before,
    After,
}

impl<'r> Replacement<'r> {
    /// Takes the [names](crate::Pattern::names) of the pattern. Returns `None` if `\k<` has none of them.
    pub fn new(mut rest: &'r str, names: &[String]) -> Option<Self> {
        let mut parts = Vec::new();
        while let Some((mut before, after)) = rest.split_once('\\') {
            let (reference, length) = match after.as_bytes() {
                [b'0' | b'&', ..] => (Reference::Group(0), 1),
                [b'1'..=b'9', ..] if !names.is_empty() => (Reference::Nothing, 1),
                [digit @ b'1'..=b'9', ..] => (Reference::Group(usize::from(digit - b'0')), 1),
                [b'+', ..] => (Reference::LastGroup, 1),
                [b'`', ..] => (Reference::Before, 1),
                [b'\'', ..] => (Reference::After, 1),
                [b'k', b'<', ..] => {
                    let (name, _) = after[2..].split_once('>')?;
                    (Reference::Group(names.iter().position(|it| it == name)? + 1), name.len() + 3)
                }
                _ => {
                    before = &rest[..=before.len()];
                    (Reference::Nothing, usize::from(after.starts_with('\\')))
                }
            };
            parts.push((before, reference));
            rest = &after[length..];
        }
        parts.push((rest, Reference::Nothing));
        Some(Self(parts))
    }

    /// Lists what replaces one match in a string of this length: each literal, and the bytes of the string that follow it.
    pub fn parts(
        &self,
        groups: &Groups,
        length: usize,
    ) -> impl Iterator<Item = (&'r str, Range<usize>)> {
        let last = groups.iter().skip(1).flatten().next_back();
        self.0.iter().map(move |(literal, reference)| {
            let range = match reference {
                Reference::Nothing => None,
                Reference::Group(at) => groups.get(*at).cloned().flatten(),
                Reference::LastGroup => last.cloned(),
                Reference::Before => Some(0..whole(groups).start),
                Reference::After => Some(whole(groups).end..length),
            };
            (*literal, range.unwrap_or_default())
        })
    }
}

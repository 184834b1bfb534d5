//! Go's [time layouts](https://pkg.go.dev/time#Layout), which describe a format by showing the time
//! Monday, January 2, 2006, 15:04:05.

mod format;
mod parse;

pub(crate) use format::format;
pub(crate) use parse::parse;

pub(crate) const RFC3339: &str = "2006-01-02T15:04:05Z07:00";
pub(crate) const RFC3339_NANO: &str = "2006-01-02T15:04:05.999999999Z07:00";
/// The layout of `Time.String`.
pub(crate) const DEFAULT: &str = "2006-01-02 15:04:05.999999999 -0700 MST";

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Item<'l> {
    Text(&'l str),
    LongMonth,
    ShortMonth,
    /// In this and the following variants, `usize` is the minimum width and `true` pads with
    /// spaces.
    Month(usize),
    Day(usize, bool),
    DayOfYear(bool),
    LongWeekday,
    ShortWeekday,
    LongYear,
    ShortYear,
    Hour24,
    Hour12(usize),
    Minute(usize),
    Second(usize),
    /// `true` for upper case.
    AmPm(bool),
    ZoneName,
    /// The UTC offset. `z` writes zero as `Z`; `parts` counts hours, minutes and seconds.
    Offset {
        z: bool,
        colons: bool,
        parts: usize,
    },
    /// Fractional seconds after the separator `sign`. `trimmed` drops trailing zeros.
    Fraction {
        digits: usize,
        trimmed: bool,
        sign: char,
    },
}

/// Layout elements. Each comes before any element that is a prefix of it.
const ITEMS: &[(&str, Item<'static>)] = &[
    ("January", Item::LongMonth),
    ("Jan", Item::ShortMonth),
    ("Monday", Item::LongWeekday),
    ("Mon", Item::ShortWeekday),
    ("MST", Item::ZoneName),
    ("01", Item::Month(2)),
    ("02", Item::Day(2, false)),
    ("03", Item::Hour12(2)),
    ("04", Item::Minute(2)),
    ("05", Item::Second(2)),
    ("06", Item::ShortYear),
    ("002", Item::DayOfYear(false)),
    ("15", Item::Hour24),
    ("1", Item::Month(1)),
    ("2006", Item::LongYear),
    ("2", Item::Day(1, false)),
    ("__2", Item::DayOfYear(true)),
    ("_2", Item::Day(2, true)),
    ("3", Item::Hour12(1)),
    ("4", Item::Minute(1)),
    ("5", Item::Second(1)),
    ("PM", Item::AmPm(true)),
    ("pm", Item::AmPm(false)),
    ("-07:00:00", Item::Offset { z: false, colons: true, parts: 3 }),
    ("-070000", Item::Offset { z: false, colons: false, parts: 3 }),
    ("-07:00", Item::Offset { z: false, colons: true, parts: 2 }),
    ("-0700", Item::Offset { z: false, colons: false, parts: 2 }),
    ("-07", Item::Offset { z: false, colons: false, parts: 1 }),
    ("Z07:00:00", Item::Offset { z: true, colons: true, parts: 3 }),
    ("Z070000", Item::Offset { z: true, colons: false, parts: 3 }),
    ("Z07:00", Item::Offset { z: true, colons: true, parts: 2 }),
    ("Z0700", Item::Offset { z: true, colons: false, parts: 2 }),
    ("Z07", Item::Offset { z: true, colons: false, parts: 1 }),
];

fn items(layout: &str) -> Vec<Item<'_>> {
    let mut items = Vec::new();
    let mut start = 0;
    let mut at = 0;
    while at < layout.len() {
        let rest = &layout[at..];
        match item(rest) {
            Some((item, length)) => {
                if start < at {
                    items.push(Item::Text(&layout[start..at]));
                }
                items.push(item);
                at += length;
                start = at;
            }
            None => at += rest.chars().next().map_or(1, char::len_utf8),
        }
    }
    if start < layout.len() {
        items.push(Item::Text(&layout[start..]));
    }
    items
}

/// Returns the item at the start of `rest` and its length.
fn item(rest: &str) -> Option<(Item<'_>, usize)> {
    if let Some(fraction) = fraction(rest) {
        return Some(fraction);
    }
    // `_2006` is a literal underscore followed by the year.
    if rest.starts_with("_2006") {
        return None;
    }
    let (text, item) = ITEMS.iter().find(|(text, _)| rest.starts_with(text))?;
    // `Janet` is not a month.
    let short = matches!(item, Item::ShortMonth | Item::ShortWeekday);
    let continues = rest[text.len()..].starts_with(|c: char| c.is_ascii_lowercase());
    if short && continues { None } else { Some((*item, text.len())) }
}

/// Matches `.` or `,` followed by only zeros or only nines.
fn fraction(rest: &str) -> Option<(Item<'_>, usize)> {
    let sign = rest.chars().next().filter(|c| matches!(c, '.' | ','))?;
    let digit = rest[1..].chars().next().filter(|c| matches!(c, '0' | '9'))?;
    let digits = rest[1..].chars().take_while(|c| *c == digit).count();
    let continues = rest[1 + digits..].starts_with(|c: char| c.is_ascii_digit());
    let item = Item::Fraction { digits, trimmed: digit == '9', sign };
    (!continues).then_some((item, 1 + digits))
}

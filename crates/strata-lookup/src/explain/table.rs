//! The table of places that every kind of explanation has.
//!
//! ```text
//! no such key  data/nodes/web1.yaml   Per node
//! won          data/roles/web.yaml:2  Per role
//! shadowed     data/common.yaml:7     Common    8080
//! ```

/// What a place contributes to a value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// All or a part of the result.
    Counts,
    /// A value that another one replaces.
    Lost,
    /// Nothing.
    Absent,
    /// Nobody can tell.
    Unknown,
}

/// One line of the table.
#[derive(Clone, Debug)]
pub struct PlaceRow {
    /// It chooses the color.
    pub standing: Standing,
    /// Such as `won`.
    pub outcome: String,
    /// A location, or the name of a file that lacks the key.
    pub place: String,
    /// The level, or the kind of place.
    pub name: String,
    /// What is written there. It is empty if there is nothing to add to the result.
    pub value: String,
}

impl PlaceRow {
    /// Makes a row without a value.
    pub const fn new(standing: Standing, outcome: String, place: String, name: String) -> Self {
        Self { standing, outcome, place, name, value: String::new() }
    }

    /// Returns one aligned line for each row.
    pub fn lines(rows: &[Self], color: bool) -> Vec<String> {
        let outcomes = widest(rows.iter().map(|row| &row.outcome));
        let places = widest(rows.iter().map(|row| &row.place));
        let names = widest(rows.iter().filter(|row| !row.value.is_empty()).map(|row| &row.name));
        let line = |Self { standing, outcome, place, name, value }: &Self| {
            let outcome = format!("{outcome:outcomes$}");
            // The name of a level must not control the terminal.
            let rest = format!("{place:places$}  {name:names$}  {value}");
            let rest = strata_diagnostics::one_line(&rest);
            let outcome = strata_diagnostics::one_line(&outcome);
            let (first, second) = match standing {
                Standing::Counts => (GREEN, PLAIN),
                Standing::Lost => (YELLOW, PLAIN),
                Standing::Absent => (FAINT, FAINT),
                Standing::Unknown => (RED, PLAIN),
            };
            let rest = painted(rest.trim_end(), second, color);
            format!("{}  {rest}", painted(&outcome, first, color)).trim_end().to_owned()
        };
        rows.iter().map(line).collect()
    }
}

fn widest<'t>(cells: impl Iterator<Item = &'t String>) -> usize {
    cells.map(|cell| cell.chars().count()).max().unwrap_or(0)
}

// See "Select graphic rendition" in ECMA-48, 8.3.117.
const PLAIN: &str = "";
pub(super) const BOLD: &str = "1";
pub(super) const FAINT: &str = "2";
const RED: &str = "31";
const GREEN: &str = "32";
const YELLOW: &str = "33";

pub(super) fn painted(text: &str, style: &str, color: bool) -> String {
    if color && !text.is_empty() && !style.is_empty() {
        format!("\x1b[{style}m{text}\x1b[0m")
    } else {
        text.to_owned()
    }
}

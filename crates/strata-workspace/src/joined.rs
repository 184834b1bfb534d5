//! Joins the JSON of several sites, so that it has the shape of one site's.

use strata_repository::OpenSite;
use strata_site::records::{Field, list, record};
use strata_value::{Entry, Key, Kind, Origin, Value};

/// The fields of all sites so far. Counts add up, and lists grow. Any other field keeps its first value.
#[derive(Default)]
pub struct JoinedFields(Vec<Field>);

impl JoinedFields {
    /// Adds the fields of one site. Each object in their lists gets its name.
    pub fn add(&mut self, site: Option<&OpenSite>, fields: impl IntoIterator<Item = Field>) {
        for (name, mut value) in fields {
            if let (Some(site), Some(entries)) = (site, value.as_seq()) {
                value = list(entries.iter().map(|entry| with_site(entry, site)));
            }
            match self.0.iter_mut().find(|(own, _)| *own == name) {
                Some((_, earlier)) => *earlier = joined(earlier, &value),
                None => self.0.push((name, value)),
            }
        }
    }

    /// Whether no site has added a field.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns one object with all fields.
    pub fn into_record(self) -> Value {
        record(self.0)
    }
}

/// Gives an object the field `site`. Any other value stays as it is.
pub fn with_site(entry: &Value, site: &OpenSite) -> Value {
    let Some(fields) = entry.as_map() else { return entry.clone() };
    let name = Entry {
        key: Key::new("site"),
        key_origin: Origin::NONE,
        value: Value::string(site.name()),
    };
    if fields.get(name.key).is_some() {
        return entry.clone();
    }
    Value::map(fields.with_changes([], vec![name]))
}

fn joined(earlier: &Value, later: &Value) -> Value {
    match (earlier.kind(), later.kind(), earlier.as_seq().zip(later.as_seq())) {
        (Kind::Int(first), Kind::Int(second), _) => Value::int(first + second),
        (.., Some((first, second))) => list(first.iter().chain(second.iter()).cloned()),
        _ => earlier.clone(),
    }
}

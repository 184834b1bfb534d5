//! Concatenation and map merging.

use strata_value::{Entry, Key, Map, Value};

use super::{BYTES_PER_NODE, Found, Resolved, Resolver};
use crate::hocon::tree::Unresolved;
use crate::hocon::{SYNTAX, error};
use crate::source::ReadError;

impl<'r> Resolver<'r, '_> {
    /// Concatenates strings or lists, or merges maps.
    pub(super) fn concat(
        &mut self,
        pieces: &'r [Unresolved],
        path: Option<&[Key]>,
    ) -> Result<Found, ReadError> {
        let mut joined: Found = None;
        for piece in pieces {
            let Some(right) = self.node(piece, path)? else { continue };
            joined = Some(match joined {
                None => right,
                Some(left) => self.join(left, &right, piece.at)?,
            });
        }
        Ok(joined)
    }

    pub(super) fn join(
        &mut self,
        left: Resolved,
        right: &Resolved,
        at: usize,
    ) -> Result<Resolved, ReadError> {
        if left.text.is_none() && right.is_space {
            return Ok(left);
        }
        let origin = left.value.origin();
        let value = match (&left, right) {
            (Resolved { text: Some(a), .. }, Resolved { text: Some(b), .. }) => {
                let text = format!("{a}{b}");
                self.budget.count((text.len() / BYTES_PER_NODE) as u64, at, self.source)?;
                let value = Value::string(text.as_str()).at(origin);
                return Ok(Resolved { value, text: Some(text.into()), is_space: false });
            }
            (Resolved { text: None, value: a, .. }, Resolved { text: None, value: b, .. }) => {
                if let (Some(under), Some(over)) = (a.as_map(), b.as_map()) {
                    Some(self.merge(under, over, at)?)
                } else if let (Some(a), Some(b)) = (a.as_seq(), b.as_seq()) {
                    self.budget.count((a.len() + b.len()) as u64, at, self.source)?;
                    Some(Value::list(a.iter().chain(b).cloned().collect::<Vec<_>>()))
                } else {
                    None
                }
            }
            _ => None,
        };
        if let Some(value) = value {
            return Ok(Resolved { value: value.at(origin), text: None, is_space: false });
        }
        let kinds = (left.value.kind_phrase(), right.value.kind_phrase());
        let message = format!("cannot concatenate {} and {}", kinds.0, kinds.1);
        let hint = "separate the values with `,` or a new line";
        Err(error(SYNTAX, at..at, message, hint, self.source))
    }

    /// Merges recursively; `over` wins.
    pub(super) fn merge(&mut self, under: &Map, over: &Map, at: usize) -> Result<Value, ReadError> {
        self.deeper(at)?;
        self.budget.count((under.len() + over.len()) as u64, at, self.source)?;
        let mut entries = Vec::with_capacity(under.len() + over.len());
        for entry in under {
            let value = match (entry.value.as_map(), over.entry(entry.key)) {
                (_, None) => entry.clone(),
                (Some(below), Some(above)) => match above.value.as_map() {
                    Some(map) => {
                        let value = self.merge(below, map, at)?.at(above.value.origin());
                        Entry { value, ..above.clone() }
                    }
                    None => above.clone(),
                },
                (None, Some(above)) => above.clone(),
            };
            entries.push(value);
        }
        entries.extend(over.iter().filter(|e| under.get(e.key).is_none()).cloned());
        self.depth -= 1;
        Ok(Value::map(entries))
    }
}

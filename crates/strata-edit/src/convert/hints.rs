//! Records in JSON what the way back would otherwise get wrong.

use strata_value::{Key, Map, Value};

use super::schema::{Place, Shape};

/// The properties of a body that are not what [`Place::labels`] takes them for.
///
/// They travel in the comment property, which every reader of HCL JSON ignores:
/// `"//": {"attributes": ["rules"], "blocks": {"header": 1}}`.
#[derive(Default)]
pub(super) struct Hints {
    attributes: Vec<Value>,
    blocks: Vec<(Key, Value)>,
}

impl Hints {
    /// Returns `None` for any other comment.
    pub(super) fn read(comment: &Value) -> Option<Self> {
        let (attributes, blocks) = (comment.member("attributes"), comment.member("blocks"));
        let count = attributes.iter().chain(&blocks).count();
        let mut hints = Self::default();
        if let Some(attributes) = attributes {
            hints.attributes = attributes.as_seq()?.to_vec();
        }
        if let Some(blocks) = blocks {
            hints.blocks = blocks.as_map()?.iter().map(|it| (it.key, it.value.clone())).collect();
        }
        (count > 0 && count == comment.as_map()?.len()).then_some(hints)
    }

    /// Notes a property, which has `labels` if it holds blocks.
    pub(super) fn note(
        &mut self,
        place: Place<'_>,
        name: &str,
        labels: Option<usize>,
        value: &Value,
    ) {
        match labels {
            _ if place.labels(name, Shape::of(value)) == labels => {}
            Some(labels) => self.blocks.push((Key::new(name), Value::int(i64::from(labels as u8)))),
            None => self.attributes.push(Value::string(name)),
        }
    }

    pub(super) fn into_comment(self) -> Option<(Key, Value)> {
        let attributes = Some(self.attributes).filter(|it| !it.is_empty()).map(Value::tuple);
        let blocks = Some(self.blocks).filter(|it| !it.is_empty());
        let blocks = blocks.map(|blocks| Value::object(blocks.into_iter().collect::<Map>()));
        let parts = [("attributes", attributes), ("blocks", blocks)].into_iter();
        let comment: Map = parts.filter_map(|(name, part)| Some((Key::new(name), part?))).collect();
        (!comment.is_empty()).then(|| (Key::new("//"), Value::object(comment)))
    }

    /// Like [`Place::labels`], but follows the hints.
    pub(super) fn labels(&self, place: Place<'_>, name: &str, shape: Shape) -> Option<usize> {
        if self.attributes.iter().any(|it| it.as_str() == Some(name)) {
            return None;
        }
        let hinted = self.blocks.iter().find(|(key, _)| key.as_str() == Some(name));
        let hinted = hinted.and_then(|(_, labels)| u8::try_from(labels.as_int()?).ok());
        hinted.map(usize::from).or_else(|| place.labels(name, shape))
    }
}

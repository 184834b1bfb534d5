//! The items of a task's `loop`, and of the `with_…` that only rearrange their input.

use strata_value::{Key, Map, Value};

use super::{Evaluator, Failure, Outcome, python};

impl Evaluator<'_> {
    /// Lists the items. Their parts stay lazy, so one that is unknown hides no other.
    pub(crate) fn items(&self, keyword: &str, written: &Value) -> Outcome<Vec<Value>> {
        self.budget.restart();
        let unknown = || Failure::unsupported(keyword);
        let value = self.known(&self.defer(written, None))?;
        let terms = match python::sequence(&value) {
            Some(elements) => elements.to_vec(),
            None if keyword != "loop" && !value.is_null() && python::is_data(&value) => {
                vec![value.clone()]
            }
            None => return Err(unknown()),
        };
        let mut items = Vec::new();
        for term in terms {
            match keyword {
                "loop" | "with_list" => items.push(term),
                "with_items" => match python::sequence(&self.force(&term)) {
                    Some(inner) => items.extend(inner.iter().cloned()),
                    // What is unknown may be a list.
                    None => items.push(self.known(&term)?),
                },
                "with_dict" => {
                    for (key, value) in
                        python::pairs(self.known(&term)?.as_map().ok_or_else(unknown)?)
                    {
                        let item = [(Key::new("key"), key), (Key::new("value"), value)];
                        items.push(Value::map(Map::from_iter(item)));
                    }
                }
                _ => return Err(unknown()),
            }
        }
        Ok(items)
    }
}

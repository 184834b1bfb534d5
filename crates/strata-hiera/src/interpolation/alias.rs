//! `%{alias('key')}`: replaces a string with the value of another key, keeping its type.
//!
//! The token must be the entire string. A missing key gives a warning, and `""` in the Puppet
//! dialects or null in `hiera` (`docs/dialects.md`, row 11).
//!
//! # Inside a list or map
//!
//! The rule applies to each string separately, so an alias replaces exactly one element. An aliased
//! list is nested, not flattened. With `base: [a, b]`:
//!
//! | data | result |
//! | --- | --- |
//! | `["%{alias('base')}", c]` | `[[a, b], c]` |
//! | the same with a `unique` merge, which flattens | `[a, b, c]` |
//! | `{k: "%{alias('base')}"}` | `{k: [a, b]}` |
//! | `["x%{alias('base')}"]` | error |

use strata_diagnostics::Diagnostic;
use strata_value::{Kind as ValueKind, Value};

use super::{Occurrence, Resolved};
use crate::error::{Kind, Outcome};
use crate::host::Host;
use crate::limits::{Budget, Limit};
use crate::lookup::invocation::Invocation;

impl Host<'_> {
    pub(super) fn resolve_alias(
        &self,
        key: &str,
        at: Occurrence<'_>,
        run: &mut Invocation<'_>,
    ) -> Outcome<Resolved> {
        if at.subject != at.token {
            return Err(self.alias_not_whole(key, at, run).into());
        }
        let Some(value) = self.inner_lookup(key, at, run)? else {
            let missing = if self.dialect.is_puppet() { Value::string("") } else { Value::NULL };
            return Ok(Resolved::Whole(missing.at(at.origin)));
        };
        run.within(at.origin, |budget| count_all(&value, budget))?;
        Ok(Resolved::Whole(value))
    }

    pub(super) fn alias_not_whole(
        &self,
        argument: &str,
        at: Occurrence<'_>,
        run: &Invocation<'_>,
    ) -> Diagnostic {
        let message = format!("alias interpolation of `{argument}` must be the entire value");
        self.token_error(Kind::Interpolation, message, at, run)
            .note("`alias` preserves the value's type, so it cannot be part of a longer string")
            .hint(format!("use `%{{lookup('{argument}')}}` to insert it into a string"))
    }
}

/// Charges a whole value to the budget. Repeated aliases share memory, but expand when printed.
fn count_all(value: &Value, budget: &mut Budget) -> Result<(), Limit> {
    let mut pending = vec![value];
    while let Some(value) = pending.pop() {
        match value.kind() {
            ValueKind::List(list) => {
                budget.count_elements(list.len())?;
                pending.extend(list.iter());
            }
            ValueKind::Map(map) => {
                budget.count_elements(map.len())?;
                pending.extend(map.iter().map(|entry| &entry.value));
            }
            _ => {}
        }
    }
    Ok(())
}
/// The expected results for the Puppet dialects come from `puppet lookup` 7.23.
#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use strata_files::Memory;
    use strata_value::json;

    use crate::{Report, Tree};
    use strata_lookup::Dialect;

    const DIALECTS: [Dialect; 3] = [Dialect::Hiera, Dialect::Puppet7, Dialect::Puppet8];

    fn lookup(value: &str, merge: &str, dialect: Dialect) -> Result<String, Report> {
        let data = format!(
            "base: [a, b]\nport: 80\nk: {value}\nlookup_options: {{k: {{merge: {merge}}}}}"
        );
        let files = Memory::from_iter([("hiera.yaml", "version: 5"), ("data/common.yaml", &data)]);
        let tree = Tree::open_in(".", Arc::new(files))?.with_dialect(dialect);
        let value = tree.host([]).lookup("k")?.unwrap();
        Ok(json::write(&value, &json::Options::default()).unwrap())
    }

    #[track_caller]
    fn check(value: &str, merge: &str, expected: &str) {
        for dialect in DIALECTS {
            assert_eq!(lookup(value, merge, dialect).unwrap(), expected, "{dialect:?}");
        }
    }

    #[test]
    fn a_list_inside_a_list_is_nested() {
        check(r#"["%{alias('base')}", c]"#, "first", r#"[["a","b"],"c"]"#);
        check(r#"["%{alias('base')}", c]"#, "deep", r#"[["a","b"],"c"]"#);
    }

    #[test]
    fn a_unique_merge_flattens_the_list() {
        check(r#"["%{alias('base')}", c]"#, "unique", r#"["a","b","c"]"#);
    }

    #[test]
    fn elements_and_map_values_keep_their_type() {
        check(
            r#"["%{alias('port')}", {k: "%{alias('base')}"}]"#,
            "first",
            r#"[80,{"k":["a","b"]}]"#,
        );
    }

    #[test]
    fn a_missing_key_leaves_an_empty_element() {
        let results = DIALECTS.map(|d| lookup(r#"["%{alias('nope')}", c]"#, "first", d).unwrap());
        assert_eq!(results, [r#"[null,"c"]"#, r#"["","c"]"#, r#"["","c"]"#]);
    }

    #[test]
    fn the_token_must_be_the_entire_element() {
        for dialect in DIALECTS {
            let error = lookup(r#"["x%{alias('base')}"]"#, "first", dialect).unwrap_err();
            assert!(error.to_string().contains("must be the entire value"), "{error}");
        }
    }
}

//! `--type` with the type aliases of the module path, such as `Stdlib::Port`.

use strata_diagnostics::{Diagnostic, Diagnostics, Report, Span};
use strata_hiera::types::Aliases;
use strata_hiera::{Answer, Host, Kind, Query, Tree, code};

/// Like [`Host::query`]. It reads Puppet code only if the built-in types cannot decide.
pub(super) fn query(
    tree: &Tree,
    host: &Host<'_>,
    keys: &[&str],
    query: &Query<'_>,
) -> Result<Option<Answer>, Diagnostics> {
    let result = host.query(keys, query).map_err(Report::into_diagnostics);
    if let (Err(_), Some(ty)) = (&result, query.value_type)
        && let Ok(Some(answer)) = host.query(keys, &Query { value_type: None, ..*query })
        && Aliases::default().check(ty, &answer.value).is_unresolved
    {
        let verdict = strata_site::type_aliases(tree).check(ty, &answer.value);
        if let Some(problem) = verdict.problems.iter().find(|problem| problem.is_enforced) {
            let message =
                format!("the value of `{}` has the wrong type: {}", answer.key, problem.mismatch);
            let origin = problem.origin.or(answer.value.origin());
            let error = Diagnostic::error(code(Kind::ValueType), message)
                .at(origin.address().map_or(Span::NONE, Span::at), "the value");
            return Err(Diagnostic {
                hide_source: answer.value.contains_marks(),
                ..error.path(answer.key)
            }
            .into());
        }
        if !verdict.is_unresolved {
            return Ok(Some(answer));
        }
    }
    result
}

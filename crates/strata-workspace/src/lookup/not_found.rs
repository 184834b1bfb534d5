//! Says where a key is although a lookup does not find it.

use strata_diagnostics::{Diagnostic, did_you_mean, one_line};
use strata_lookup::{Dialect, LookupKey, Outcome, Query, Segment, Terms};
use strata_repository::lookup::{HostAnswers, LookupRequest};
use strata_site::AnyFleet;
use strata_site::model::text::cut;
use strata_site::search::similar_key;
use strata_value::Value;

use crate::{Options, Sites, Workspace};

const NOT_FOUND_HINT: &str =
    "add `--explain` to see which levels were searched, or find the key with `strata search`";

/// Says that a host has none of the keys that it was asked for.
pub(super) fn on_one_host(
    site: &Workspace,
    request: &LookupRequest,
    host: &HostAnswers,
) -> Diagnostic {
    let quoted: Vec<String> = request.keys.iter().map(|key| format!("`{key}`")).collect();
    let message = match quoted.as_slice() {
        [key] => format!("the key {key} was not found"),
        _ => format!("none of the keys {} was found", quoted.join(", ")),
    };
    let key = &host.keys[0].key;
    let root = key.root().to_string();
    let names = || host.siblings.iter().map(LookupKey::as_str);
    let hint = if names().any(|name| name == root) {
        format!("`{root}` exists, but has nothing at that path; look up `{root}` to see its value")
    } else if let Some(close) = similar_key(&request.keys[0], names()) {
        format!("did you mean `{close}`?")
    } else {
        NOT_FOUND_HINT.to_owned()
    };
    let error = Diagnostic::error("hiera-not-found", message).hint(hint);
    let error = with_other_sites(error, site, &request.keys);
    let may_have_reason = !key.segments().is_empty() || key.as_str().contains("::");
    match &host.fleet {
        Some(fleet) if may_have_reason => with_reasons(error, &**fleet, key, host.merge.as_ref()),
        _ => error,
    }
}

/// Says that no host of a fleet has a key.
pub fn on_no_host(fleet: &dyn AnyFleet, key: &LookupKey) -> Diagnostic {
    let root = fleet.own_key(key).root().to_string();
    let keys = fleet.keys();
    let hint = match similar_key(&root, keys.iter().copied()) {
        _ if keys.contains(root.as_str()) => {
            format!("look up `{}` to see its value", fleet.path_of_key(&root))
        }
        Some(close) => format!("did you mean `{}`?", fleet.path_of_key(close)),
        None => NOT_FOUND_HINT.to_owned(),
    };
    let message = format!("no {} has the key `{}`", fleet.plain_noun(), key.as_str());
    Diagnostic::error("hiera-not-found", message).hint(one_line(&hint))
}

/// Adds the default of a class parameter, the place of a member that a merge drops, or the name of a similar one.
/// The first host stands for all.
pub(super) fn with_reasons(
    error: Diagnostic,
    fleet: &dyn AnyFleet,
    key: &LookupKey,
    merge: Option<&Value>,
) -> Diagnostic {
    let host = 0;
    let root = key.root().to_string();
    let explanation =
        fleet.explain(host, &LookupKey::root_only(&root), &Query { merge, ..Query::default() });
    if matches!(explanation.result, Ok(None)) {
        let Some(parameter) = fleet.parameter(host, &root) else {
            return error;
        };
        let (class, name) = root.rsplit_once("::").unwrap_or_default();
        let subject =
            format!("`${name}` is a parameter of the class `{class}`, at {}", parameter.location);
        return match parameter.default {
            Some(default) => {
                error.note(format!("{subject}; its default is `{}`", short(&default))).hint(
                    "Puppet uses the default of the parameter, unless code declares the class with another value",
                )
            }
            None => error
                .note(format!("{subject}; it has no default"))
                .hint("set the key for each host that includes the class"),
        };
    }

    let lost = explanation.levels.iter().find_map(|level| {
        let (Outcome::Shadowed(origin) | Outcome::Merged(origin)) = level.outcome else {
            return None;
        };
        let (location, whole) = fleet.written(host, &root, origin)?;
        let member = key.dig(&whole?, Dialect::Hiera).ok()??;
        Some(fleet.locate(host, member.origin()).unwrap_or(location))
    });
    let Some(location) = lost else {
        let whole = explanation.result.ok().flatten();
        return match whole.and_then(|it| near_member(&it.value, key)) {
            Some(hint) => error.hint(one_line(&hint)),
            None => error,
        };
    };
    let strategy = explanation.strategy;
    let error = error.note(one_line(&format!(
        "{location} has it, but the merge `{strategy}` drops it for a higher value of `{root}`"
    )));
    match (strategy, fleet.about().terms == Terms::Hiera) {
        ("deep", _) => error.hint(format!("look up `{root}` with `--explain` to see that value")),
        (_, true) => {
            error.hint("pass `--merge deep`; for Puppet, set that merge in `lookup_options`")
        }
        (_, false) => error.hint(format!("look up `{root}` with `--explain` to see the layers")),
    }
}

/// Follows a key through `whole`, and suggests a name for the first member that is missing.
fn near_member(whole: &Value, key: &LookupKey) -> Option<String> {
    let mut value = whole;
    for segment in key.segments() {
        if !value.marks().is_empty() {
            return None;
        }
        let name = match segment {
            Segment::Name(name) => name,
            Segment::Number(at) => {
                value = value.as_seq()?.get(usize::try_from(*at).ok()?)?;
                continue;
            }
        };
        let map = value.as_map()?;
        if let Some(member) = map.get(*name) {
            value = member;
            continue;
        }
        let names = || map.iter().filter_map(|entry| entry.key.as_str());
        if let Some(dotted) = names().find(|it| it.contains('.') && key.as_str().contains(it)) {
            return Some(format!("put a name with dots in quotes, as in `\"{dotted}\"`"));
        }
        let near = did_you_mean(name.as_str()?, names())?;
        return Some(format!("did you mean `{near}` instead of `{name}`?"));
    }
    None
}

/// Names the sites that have a key, but not the selected hosts.
pub(super) fn with_other_sites(
    mut error: Diagnostic,
    workspace: &Workspace,
    keys: &[String],
) -> Diagnostic {
    let all =
        Sites::find(&workspace.settings, &Options::default()).map_or_default(|it| it.selected);
    for site in all.iter().skip(1) {
        if (site.label.is_some() || site.kind_name() != workspace.kind_name())
            && site.has_one_of(keys)
        {
            error = error.note(format!("to ask {}, pass `{}`", site.title(), site.option()));
        }
    }
    error
}

/// Puts code on one line, and cuts it if it is long.
fn short(code: &str) -> String {
    const MAX_CHARACTERS: usize = 80;
    let line = code.split_whitespace().collect::<Vec<_>>().join(" ");
    let line = one_line(if code.contains('\n') { &line } else { code });
    cut(&line, MAX_CHARACTERS)
}

//! Renders the open template for a host.

use std::cell::Cell;

use crate::Rendering;
use crate::request::Request;

/// The search for hosts ends when it has found so many, or has had so many turns.
const ENOUGH_HOSTS: usize = 10;
const MAX_TURNS: usize = 60;

/// Returns the path by which the site reads the open file, if that is a template.
pub(crate) fn template_path(request: &Request<'_>) -> Option<String> {
    let place = request.code_index()?.place_of(&request.identity())?;
    (place.directory == "templates").then(|| place.path.to_owned())
}

pub(crate) fn hosts_of_template(
    request: &Request<'_>,
    is_cancelled: &dyn Fn() -> bool,
) -> Vec<String> {
    let Some((path, fleet)) =
        template_path(request).zip(request.tree().and_then(|it| it.fleet().ok()))
    else {
        return Vec::new();
    };
    let turns = Cell::new(0);
    let goes_on = |found| {
        found < ENOUGH_HOSTS && turns.replace(turns.get() + 1) < MAX_TURNS && !is_cancelled()
    };
    let names = fleet.names();
    fleet
        .readers_of_template(&path, &goes_on)
        .iter()
        .map(|it| names[*it as usize].to_owned())
        .collect()
}

pub(crate) fn render(request: &Request<'_>, host: &str) -> Option<Result<Vec<Rendering>, String>> {
    let path = template_path(request)?;
    let workspace = request.tree()?;
    let first_line = |errors: strata_diagnostics::Diagnostics| {
        errors.concise(workspace.sources()).next().unwrap_or_default()
    };
    if !request.repairs.is_empty() {
        return Some(Err("an open data file has a syntax error".to_owned()));
    }
    Some(workspace.fleet().map_err(first_line).and_then(|fleet| {
        let id = fleet.names().iter().position(|name| *name == host);
        let id = id.ok_or_else(|| format!("there is no host `{host}`"))?;
        let all = fleet.renderings(id as u32, &path).map_err(first_line)?;
        if all.is_empty() {
            Err(format!("`{host}` gets no text from this template"))
        } else {
            Ok(all)
        }
    }))
}

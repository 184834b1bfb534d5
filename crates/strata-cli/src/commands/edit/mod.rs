//! `strata edit`: changes or prints one thing in HCL, YAML and JSON files.

mod args;
mod modules;
mod templates;
mod terragrunt;

use std::collections::HashSet;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use strata_diagnostics::without_bom;
use strata_diagnostics::{Diagnostic, Diagnostics, SourceMap};
use strata_edit::select::{Change, Found, Outline};
use strata_site::parallel;

pub(crate) use args::Args;
use args::Request;

use crate::files::{self, Draft, Trial};
use crate::report::{Failure, Report, Status, one_line};
use crate::{diff, input, output};

/// What became of one file.
struct Outcome {
    name: String,
    old: Arc<str>,
    /// The changed text, or the values for `get`.
    texts: Vec<String>,
    count: usize,
    warnings: Diagnostics,
    /// A similar path, if the path is not in the file.
    similar: Option<String>,
    trial: Trial,
}

pub(crate) fn run(args: &Args, report: &Report) -> Result<Status, Failure> {
    let sources = SourceMap::default();
    let request = match args.request(&sources) {
        Ok(request) => request,
        Err(errors) => return Ok(report.errors(&errors, &sources)),
    };
    let (mut paths, failures) = args.selection.find(&request.files);
    // Links can lead to one file several times.
    let mut seen = HashSet::new();
    paths.retain(|path| seen.insert(std::fs::canonicalize(path).unwrap_or_else(|_| path.clone())));
    let (mut outcomes, mut messages) = (Vec::new(), Diagnostics::new());
    messages.extend(failures);
    let not_the_home = modules::not_the_home(&paths, &request.path);
    let outcome_of = |path: &PathBuf| {
        let may_add = !not_the_home.contains(path.as_path());
        outcome(path, &request, may_add, &sources)
    };
    let mut templates = Vec::new();
    for (path, result) in paths.iter().zip(parallel::map(&paths, outcome_of)) {
        match result {
            Ok(Some(outcome)) => outcomes.push(outcome),
            Ok(None) => templates.push(input::name(path)),
            Err(errors) => messages.extend(errors),
        }
    }
    messages.extend(files::templates_note(&templates));
    messages.extend(Trial::failure(outcomes.iter().map(|it| &it.trial)));
    report.list_read(&sources);
    let changed: Vec<_> =
        outcomes.iter().filter(|it| request.change.is_some() && it.texts[0] != *it.old).collect();
    let new_texts = changed.iter().map(|it| (Path::new(&it.name), it.texts[0].as_str())).collect();
    messages.extend(modules::check(&new_texts).err().into_iter().flatten());
    if messages.has_errors() {
        return Ok(report.errors(&messages, &sources));
    }
    messages.extend(outcomes.iter().flat_map(|it| it.warnings.iter().cloned()));
    let is_found = outcomes.iter().any(|it| it.count > 0);
    if !is_found {
        messages.push(not_found(&request, &outcomes));
    }
    report.show(&messages, &sources);
    report.may_go_on()?;
    let status = if is_found { Status::Success } else { Status::NotFound };
    let is_filter = paths == [Path::new("-")];
    if request.change.is_some() && !args.diff && !is_filter {
        let drafts: Vec<_> = changed
            .iter()
            .map(|it| Draft { name: &it.name, old: it.old.as_bytes(), new: it.texts[0].as_bytes() })
            .collect();
        if let Err(errors) = files::replace_all(&drafts, "io", "the command") {
            return Ok(report.errors(&errors, &sources));
        }
    }
    let (color, has_names) = (report.global.colors(&io::stdout()), paths.len() > 1);
    output::print_result(status, |out| match &request.change {
        None => outcomes.iter().try_for_each(|it| {
            let name = if has_names { format!("{}: ", one_line(&it.name)) } else { String::new() };
            it.texts.iter().try_for_each(|text| writeln!(out, "{name}{text}"))
        }),
        Some(_) if args.diff => {
            changed.iter().try_for_each(|Outcome { name, old, texts, .. }| {
                write!(
                    out,
                    "{}",
                    diff::unified(
                        name,
                        "edited",
                        [old, &texts[0]],
                        diff::steps(old, &texts[0]),
                        color
                    )
                )
            })
        }
        Some(_) if is_filter => write!(out, "{}", outcomes[0].texts[0]),
        Some(_) => changed
            .iter()
            .filter(|_| !report.global.quiet)
            .try_for_each(|it| writeln!(out, "{}", one_line(&it.name))),
    })
}

/// Returns `None` for a template.
fn outcome(
    path: &Path,
    request: &Request,
    may_add: bool,
    sources: &SourceMap,
) -> Result<Option<Outcome>, Diagnostics> {
    let (name, bytes) = (input::name(path), input::bytes(path).map_err(|error| *error)?);
    let old: Arc<str> = strata_codec::as_text(&name, &bytes)?.into();
    let text = without_bom(&old);
    let file = sources.add(name.as_str(), text.into());
    let Some(outline) = files::outline(path, &request.files, &file)? else {
        if request.change.is_some() {
            templates::check_lacks_path(&file, &request.path)?;
        }
        return Ok(None);
    };
    let is_named = request.files.iter().any(|named| named == path);
    let input = terragrunt::input(path, &outline, &request.path);
    // A new key or input must not spread to every file of a directory.
    let may_add = may_add && (is_named || input.as_ref().is_none_or(|input| input.exists));
    let selector = match input {
        Some(input) => input.path,
        None => modules::selector_in(&name, &outline, &request.path),
    };
    let mut trial = Trial::default();
    let is_chosen = &mut |part: Found<'_>| match &request.condition {
        Some(condition) => condition.keeps(&files::describe(part, &file), &mut trial),
        None => true,
    };
    let (count, texts, warnings) = match &request.change {
        None => {
            let texts: Vec<String> =
                outline.find_where(&selector, is_chosen).into_iter().map(Found::source).collect();
            (texts.len(), texts, Diagnostics::new())
        }
        Some(change) => {
            let inside = match change {
                Change::Set(value) if !may_add => Some(Change::Replace(value.clone())),
                Change::Set(value) if !is_named => Some(Change::SetInside(value.clone())),
                _ => None,
            };
            let changed =
                outline.change_where(&selector, inside.as_ref().unwrap_or(change), is_chosen);
            // No other value would do, so this comes before the errors of the change.
            let is_unchanged = changed.as_ref().is_ok_and(|changed| changed.text == text);
            if !is_unchanged && has(&outline, "sops.mac") {
                return Err(encrypted_with_sops(&name).into());
            }
            let changed = changed?;
            (
                changed.count,
                vec![old[..old.len() - text.len()].to_owned() + &changed.text],
                changed.warnings,
            )
        }
    };
    let similar = (count == 0).then(|| outline.similar(&selector)).flatten();
    Ok(Some(Outcome { name, old, texts, count, warnings, similar, trial }))
}

fn has(outline: &Outline, path: &str) -> bool {
    path.parse().is_ok_and(|path| !outline.find(&path).is_empty())
}

fn encrypted_with_sops(name: &str) -> Diagnostic {
    Diagnostic::error("edit-refused", format!("`{name}` is encrypted with sops"))
        .note("any change would invalidate its checksum")
        .hint("use `sops set` or `sops edit`")
}

fn not_found(request: &Request, outcomes: &[Outcome]) -> Diagnostic {
    let place = match outcomes {
        [] => {
            return Diagnostic::error("edit-not-found", "found no HCL or YAML file")
                .hint("name a file, or add others with `--include '*.json'`");
        }
        [only] => format!("is not in `{}`", only.name),
        all => format!("is in none of {}", output::brief::count(all.len(), "file")),
    };
    let condition = if request.condition.is_some() { " with this condition" } else { "" };
    let message = format!("`{}`{condition} {place}", request.path);
    let error = Diagnostic::error("edit-not-found", message);
    match outcomes.iter().find_map(|it| it.similar.as_ref()) {
        Some(close) => error.hint(format!("did you mean `{close}`?")),
        None if request.condition.is_some() => error.hint(
            "`--if` tests the part that the last wildcard selects; try it with `strata query`",
        ),
        None => error.hint("list the paths with `strata query '**' FILE --format table`"),
    }
}

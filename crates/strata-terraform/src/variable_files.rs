//! Reads files of variables, apart from any module.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceFile, SourceMap, Span};
use strata_eval::static_analysis as read;
use strata_files::Files;
use strata_syntax::schema::Expression;
use strata_value::{Key, Map};

use crate::declarations::{source, with_body};
use crate::encrypted;
use crate::variable::constant;

/// Lists the names that a file of variables sets. Returns `None` if it is not valid as one.
pub fn assigned_names(name: &str, text: &str) -> Option<Vec<String>> {
    let names = with_body(&SourceFile::new(name, text), |body| {
        let (attributes, errors) = body.just_attributes();
        errors.is_empty().then(|| attributes.iter().map(|it| it.name.to_string()).collect())
    });
    names.ok()?
}

/// Lists the variables whose values differ in two versions of a file. Returns `None` if one cannot be read.
pub fn changed_names(versions: [&dyn Files; 2], path: &str) -> Option<BTreeSet<String>> {
    let [old, new] = versions.map(|files| {
        if !files.exists(path) {
            return Some(Map::default());
        }
        values_in(&variable_file(files, path, &SourceMap::default()).ok()?).ok()?
    });
    let (old, new) = (old?, new?);
    let changed = old.iter().chain(&new).filter(|it| old.get(it.key) != new.get(it.key));
    Some(changed.map(|it| it.key.to_string()).collect())
}

/// Finds the keys that an object in a file of variables has twice. Each comes with the variable, the place that
/// is lost and the one that wins.
pub fn repeated_keys(file: &Arc<SourceFile>) -> Vec<(Key, [Span; 2])> {
    let found = with_body(file, |body| {
        let mut found = Vec::new();
        for attribute in body.just_attributes().0 {
            let mut pending = Vec::from_iter(attribute.expression);
            while let Some(expression) = pending.pop() {
                pending.extend(read::list(expression).unwrap_or_default());
                let places = repeated_in(expression, file, &mut pending);
                found.extend(places.into_iter().map(|it| (Key::new(&attribute.name), it)));
            }
        }
        found
    });
    found.unwrap_or_default()
}

fn repeated_in<'t>(
    object: Expression<'t>,
    file: &SourceFile,
    values: &mut Vec<Expression<'t>>,
) -> Vec<[Span; 2]> {
    let mut places = BTreeMap::new();
    let mut repeated = Vec::new();
    for pair in read::map(object).unwrap_or_default() {
        let span = file.span(pair.key.range());
        let name = file.text()[pair.key.range()].trim_matches('"');
        repeated.extend(places.insert(name, span).map(|lost| [lost, span]));
        values.push(pair.value);
    }
    repeated
}

/// Like [`source`], but a file that is encrypted gets a [stand-in](encrypted::stand_in).
pub(crate) fn variable_file(
    files: &dyn Files,
    path: &str,
    sources: &SourceMap,
) -> Result<Arc<SourceFile>, Diagnostics> {
    let bytes = files.read(path, u64::MAX).ok().flatten();
    let file = match bytes.and_then(|it| encrypted::stand_in(&it)) {
        Some(text) => sources.add(files.display(path), text.into()),
        None => source(files, path, sources)?,
    };
    file.hide_values();
    Ok(file)
}

/// Returns `None` if the file is encrypted.
pub(crate) fn values_in(file: &Arc<SourceFile>) -> Result<Option<Map>, Diagnostics> {
    if encrypted::is_stand_in(file.text()) {
        return Ok(None);
    }
    with_body(file, |body| {
        let (attributes, errors) = body.just_attributes();
        if let Some(error) = errors.first() {
            return Err(error.diagnostic(file).into());
        }
        let mut values = Vec::new();
        for attribute in attributes {
            let assigned = attribute.expression.map(|it| constant(it, file)).transpose()?;
            values.extend(assigned.map(|it| (Key::new(&attribute.name), it.value)));
        }
        Ok(Some(Map::from_iter(values)))
    })?
}

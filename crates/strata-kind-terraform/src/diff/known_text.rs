//! Shows the known text around an unknown value, in the values that a change adds or removes.
//!
//! The placeholder for `"${aws_s3_bucket.logs.arn}/audit/*"` names only the bucket, and so reads as a grant on all of
//! it. The [sketch](super::illustrate) of that string takes its place.

use std::cell::LazyCell;
use std::convert::Infallible;

use strata_files::{DiffSide, OldAndNew};
use strata_site::State;
use strata_site::diff::{Change, Edit, Kind, Role};
use strata_site::secrets::content;
use strata_terraform::{Item, Source, placeholder};
use strata_value::opaque::addresses_in_placeholder;
use strata_value::{Path, Step, Value};

use super::addresses::{by_address, path_in, value_at};
use super::illustrate::is_literal_or_reference;
use super::side::EvaluatedSide;

/// Replaces the placeholders in the values of the changes with their sketches, where those say more.
pub(super) fn add(changes: &mut [Change], sides: &OldAndNew<EvaluatedSide>) {
    for side in DiffSide::BOTH {
        let items = LazyCell::new(|| by_address(&sides[side].plan.items));
        let sketches = LazyCell::new(|| by_address(sides[side].sketch()));
        for Change { edit, .. } in &mut *changes {
            let Edit { key, path, kind, role, fate, old, new, .. } = edit;
            let state = if side == DiffSide::Old { old } else { new };
            let State::Value(value) = state else { continue };
            // Skip a changed string, which gets its sketch from `illustrate`, and a destroyed resource, which shows no values.
            let is_resource_gone = *kind == Kind::Removed && fate.is_some();
            if *kind == Kind::Changed || is_resource_gone || *role == Role::Repeated {
                continue;
            }
            let Ok(with_text) = value.replace_leaves::<Infallible>(&mut |inner, leaf| {
                if leaf.as_str().and_then(addresses_in_placeholder).is_none() {
                    return Ok(None);
                }
                let Some(item) = items.get(key.as_str()) else { return Ok(None) };
                let paths = paths_of(leaf, inner, path, item);
                if !paths.iter().any(|steps| item.has_text_behind(steps)) {
                    return Ok(None);
                }
                let text =
                    sketches.get(key.as_str()).and_then(|sketch| text_at(&paths, item, sketch));
                let Some(text) = text else { return Ok(None) };
                let marked = content::mark(&Value::text(text).at(leaf.origin()));
                Ok(if marked.contains_marks() { None } else { Some(marked) })
            });
            *value = with_text;
        }
    }
}

/// Finds the paths in an item's value that the placeholder `leaf` may come from.
///
/// The change is at `path`, and the placeholder is at `inner` in the value of that change. The change of a list does
/// not say which position its member has. In that case, each unknown value with this origin and placeholder counts.
fn paths_of<'i>(leaf: &Value, inner: &Path, path: &str, item: &'i Item) -> Vec<&'i [Step]> {
    let mut alike = Vec::new();
    for steps in item.unknown_paths() {
        let Some(outer) = steps.strip_suffix(inner.steps()) else { continue };
        if path_in(item, outer) == path {
            return vec![steps];
        }
        if value_at(item, steps).is_some_and(|unknown| unknown.origin() == leaf.origin())
            && leaf.as_str() == Some(&placeholder(item.causes(steps)))
        {
            alike.push(steps);
        }
    }
    alike
}

/// Returns the sketch that all `paths` have, if it is one line with text around its stand-ins.
fn text_at<'s>(paths: &[&[Step]], item: &Item, sketch: &'s Item) -> Option<&'s str> {
    let text = value_at(sketch, paths.first()?)?.as_str()?;
    for steps in paths {
        // A sketch may take the wrong branch of an unknown condition. But if the only unknown value is an attribute,
        // such as an ARN, the code most likely inserts it into the text and does not test it.
        let has_one_attribute =
            matches!(item.causes(steps), [only] if only.source != Source::Variable);
        let may_be_wrong = item.has_condition_behind(steps) && !has_one_attribute;
        if may_be_wrong || value_at(sketch, steps)?.as_str() != Some(text) {
            return None;
        }
    }
    (!is_literal_or_reference(text) && !text.contains('\n')).then_some(text)
}

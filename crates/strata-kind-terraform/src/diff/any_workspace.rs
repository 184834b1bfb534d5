//! Merges the changes of a stack in an unknown workspace into its changes in `default`.
//!
//! If the code reads `terraform.workspace` and the user has not chosen one, Strata compares the stack twice.
//! Suppose that a commit edits the `3` in `terraform.workspace == "live" ? 3 : 1`. Nothing differs in `default`.
//! The comparison with an unknown workspace notices the edit, and the diff shows it as a doubt.

use std::collections::{BTreeMap, BTreeSet};

use strata_site::diff::{Change, Edit, Kind, ResourceFate};

use super::addresses::{ShownPaths, without_keys};

/// Puts each change of `default` in doubt, unless it is also certain in an unknown workspace.
///
/// A stack of a repository that has no workspace need not be in `default`.
pub(super) fn doubt_unconfirmed(in_default: &mut [Change], in_any: &[Change], reason: &str) {
    let mut certain_in_any = BTreeMap::new();
    for Change { edit, .. } in in_any {
        if edit.doubt.is_none() {
            certain_in_any.insert(&edit.path, edit);
        }
    }
    for Change { edit, .. } in in_default {
        if edit.doubt.is_some() {
            continue;
        }
        match certain_in_any.get(&edit.path) {
            Some(other) if confirms(other, edit) => {}
            _ => put_in_doubt(edit, reason),
        }
    }
}

/// Whether two edits at one path describe the same change.
fn confirms(other: &Edit, edit: &Edit) -> bool {
    if other.kind != edit.kind || other.fate != edit.fate {
        return false;
    }
    // A resource that comes or goes may have other arguments in each workspace, so compare the values only if it stays.
    edit.kind != Kind::Changed || other.new == edit.new
}

/// Adds the changes of an unknown workspace as doubts, unless `default` has a change at the same place.
pub(super) fn add_as_doubts(in_default: &mut Vec<Change>, in_any: Vec<Change>, reason: &str) {
    let shown = ShownPaths::of(&*in_default);
    let default_has_moves = in_default.iter().any(is_move);
    let mut doubted_paths = BTreeSet::new();
    for mut change in in_any {
        // One doubt is enough for all instances of a block.
        let repeats_doubt =
            change.edit.doubt.is_some() && !doubted_paths.insert(without_keys(&change.edit.path));
        let repeats_move = default_has_moves && is_move(&change);
        if shown.covers(&change) || repeats_doubt || repeats_move {
            continue;
        }
        put_in_doubt(&mut change.edit, reason);
        in_default.push(change);
    }
}

/// Gives an edit a doubt, and takes back the claim that it destroys a resource.
fn put_in_doubt(edit: &mut Edit, reason: &str) {
    edit.doubt = Some(reason.to_owned());
    if edit.fate == Some(ResourceFate::Destroyed) {
        edit.fate = None;
    }
}

fn is_move(change: &Change) -> bool {
    matches!(change.edit.fate, Some(ResourceFate::MovedFrom(_)))
}

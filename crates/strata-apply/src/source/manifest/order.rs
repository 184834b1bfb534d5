//! A manifest keeps its written order. This says where that order cannot work.

use std::collections::HashSet;

use strata_diagnostics::{Diagnostic, Severity};

use super::load::Loader;
use crate::source::contradictions::Destruction;
use crate::source::relations::{Relations, Wait};
use crate::source::resource::Resource;

pub(super) fn check(loader: &mut Loader<'_>) {
    let list = &loader.resources.list;
    let relations = Relations::of(list);
    for contradiction in relations.contradictions() {
        let error = contradiction.diagnostic(list);
        if matches!(contradiction.how, Destruction::Purges | Destruction::PurgesUnlisted) {
            loader.errors.push(error);
        } else if contradiction.comes_later() {
            // A manifest is a script, which may well make a directory, use it and remove it.
            loader.warnings.push(Diagnostic { severity: Severity::Warning, ..error });
        }
    }
    let waits = relations.waits();
    let mut settled: HashSet<usize> =
        waits.iter().filter(|it| it.earlier < it.later).map(|it| it.later).collect();
    for Wait { later, earlier } in waits {
        if cannot_work(&list[later], &list[earlier]) && settled.insert(later) {
            let message = format!("this needs {}, which comes later", list[earlier].id);
            let warning = Diagnostic::warning("resource-order", message)
                .at(list[later].span, "")
                .path(&*list[later].id)
                .hint("swap them; Strata applies a manifest in its written order");
            loader.warnings.push(warning);
        }
    }
}

/// Whether `first` fails on a fresh host if it runs before `needed`.
fn cannot_work(first: &Resource<'_>, needed: &Resource<'_>) -> bool {
    let own = first.claims();
    !own.makes_parents && own.removes.is_empty() && !needed.claims().provides.is_empty()
}

//! The conditions in `control`.

use std::cell::RefCell;
use std::rc::Rc;

use strata_diagnostics::Diagnostics;

use super::load::Item;
use crate::properties::{Dialect, Properties};
use crate::source::resource::Gate;

/// Each condition, with the result that lets a resource through.
const CONDITIONS: [(&str, bool); 2] = [("if", true), ("unless", false)];

/// Returns the conditions that read the host, or `None` if another one leaves the resource out.
pub(super) fn read<'a>(item: &Rc<Item<'a>>) -> Result<Option<Vec<Gate<'a>>>, Diagnostics> {
    let Some(control) = item.get("control").and_then(|control| control.as_map()) else {
        return Ok(Some(Vec::new()));
    };
    let mut p = Properties::new("control", "", control, item.declaration.span(), Dialect::Manifest);
    let (mut gates, mut is_managed) = (Vec::<Gate<'a>>::new(), true);
    for (name, wanted) in CONDITIONS {
        p.value(name);
        if let Some(holds) =
            item.scope.early(|environment| item.declaration.condition(name, environment))?
        {
            is_managed &= holds != Some(!wanted);
            continue;
        }
        if item.scope.only_checks() {
            // Only the errors of a resource that is left out are certain.
            is_managed = false;
            continue;
        }
        let item = item.clone();
        gates.push(Rc::new(move |host| {
            let holds = item
                .scope
                .when_due(host, |environment| item.declaration.condition(name, environment))?;
            Ok(holds == Some(wanted))
        }));
    }
    p.finish_resource(&item.id)?;
    Ok(is_managed.then_some(gates))
}

/// Returns a gate for a group's members and one for the group, which comes last.
///
/// They share one answer, because a member may change the file that the condition reads.
pub(super) fn share(gate: Gate<'_>) -> (Gate<'_>, Gate<'_>) {
    let shared = Rc::new((gate, RefCell::new(None)));
    let last = shared.clone();
    (
        Rc::new(move |host| shared.1.borrow_mut().get_or_insert_with(|| shared.0(host)).clone()),
        Rc::new(move |host| last.1.take().unwrap_or_else(|| last.0(host))),
    )
}

//! Assertions about all resources of a type, such as `none(resources("file"), .mode == "0777")`.
//!
//! An expression does not say which resource makes it false. So after a failure, it runs again for each resource
//! alone. If it holds without any resource, those for which it is false are the *offenders*.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use strata_value::{Entry, Key, Origin, Value};

use super::catalog::{FoundResource, FoundResources, TestedCatalog};
use super::expression::{Expression, Subjects, Truth};
use super::{Problem, names, opaque};
use crate::HostId;

/// The result of each call of `resources`, by its argument.
type Calls = BTreeMap<Option<String>, Rc<FoundResources>>;

/// Checks an assertion against the catalog of a host, and names the offenders if it fails.
pub(super) fn check(
    assertion: &Expression,
    subjects: &Subjects<'_>,
    host: HostId,
    catalog: &dyn TestedCatalog,
) -> Truth {
    let calls = RefCell::new(Calls::new());
    let found = |ty: Option<&str>| {
        let mut calls = calls.borrow_mut();
        let found = calls.entry(ty.map(str::to_owned));
        Rc::clone(found.or_insert_with(|| Rc::new(catalog.of_type(ty))))
    };
    let questions = assertion.questions(subjects);
    // Evaluates the assertion as if the host had only some of its resources.
    let with_only = |is_listed: &dyn Fn(&FoundResource) -> bool| {
        let resources = |ty: Option<&str>| {
            let found = found(ty);
            let listed = found.list.iter().filter(|resource| is_listed(resource));
            Value::list(listed.map(as_value).collect::<Vec<_>>())
        };
        assertion.evaluate_for(subjects, &questions, host, &resources)
    };

    let with_all = with_only(&|_| true);
    let unknown_type =
        calls.borrow().keys().flatten().find_map(|ty| names::unknown_type(ty, catalog));
    if let Some(problem) = unknown_type {
        return Truth::Fails(problem);
    }
    let read: Vec<_> = calls.borrow().values().cloned().collect();
    let all = || read.iter().flat_map(|found| &found.list);
    let is_complete = !read.iter().any(|found| found.may_be_more) && all().all(is_known);
    if matches!(with_all, Truth::Holds) {
        return if is_complete { Truth::Holds } else { Truth::Unknown };
    }

    let mut offenders: Vec<&FoundResource> = Vec::new();
    let mut problem_of_first = None;
    if matches!(with_only(&|_| false), Truth::Holds) {
        for resource in all().filter(|resource| is_known(resource)) {
            if offenders.iter().all(|other| other.id != resource.id)
                && let Truth::Fails(problem) = with_only(&|other| other.id == resource.id)
            {
                offenders.push(resource);
                problem_of_first.get_or_insert(problem);
            }
        }
    }
    match (problem_of_first, with_all) {
        (Some(mut problem), _) => {
            if let Problem::Condition { resources, .. } = &mut problem {
                resources.extend(offenders.into_iter().map(FoundResource::observed));
            }
            Truth::Fails(problem)
        }
        (None, failure) if is_complete => failure,
        (None, _) => Truth::Unknown,
    }
}

const fn is_known(resource: &FoundResource) -> bool {
    resource.is_certain && !resource.may_have_more
}

/// Returns a resource as an assertion sees it: a map of its attributes, their defaults, and its `id`.
fn as_value(resource: &FoundResource) -> Value {
    let key = Key::new("id");
    let id = Entry { key, key_origin: Origin::NONE, value: Value::string(&resource.id) };
    let others =
        resource.attributes.iter().chain(&resource.defaults).filter(|entry| entry.key != key);
    let others = others.map(|entry| Entry { value: opaque::as_unknown(&entry.value), ..*entry });
    Value::map(others.chain([id]).collect::<Vec<_>>())
}

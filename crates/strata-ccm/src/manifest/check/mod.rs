//! Validates resources. Paths refer to the managed host and always use `/`.

mod archive;
mod exec;
mod health_check;
mod kinds;
mod registration;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_go::path::clean;
use strata_value::{Key, Map, Origin, Value};

use super::kind::ResourceKind;
use super::resource::Resource;
use super::resource_error;
use crate::message::Unmarked;

pub(super) use health_check::normalize as normalize_health_checks;
pub(super) use registration::lifetime;

/// Returns the errors in a resource. `checks_schema` adds the checks of CCM's manifest schema.
pub(super) fn check(resource: &Resource, checks_schema: bool) -> Diagnostics {
    let fields =
        Properties { map: &resource.fields, origin: resource.origin, path: &resource.path };
    let mut checker = Checker { list: Diagnostics::new(), checks_schema };
    check_common(fields, &mut checker);
    // Avoid follow-on errors from a missing `name` or `ensure`.
    if checker.list.is_empty() {
        match resource.kind {
            ResourceKind::Package => kinds::check_package(fields, &mut checker),
            ResourceKind::Service => kinds::check_service(fields, &mut checker),
            ResourceKind::File => kinds::check_file(fields, &mut checker),
            ResourceKind::Exec => exec::check(fields, &mut checker),
            ResourceKind::Archive => archive::check(fields, &mut checker),
            ResourceKind::Scaffold => kinds::check_scaffold(fields, &mut checker),
            ResourceKind::Apply => kinds::check_apply(fields, &mut checker),
        }
    }
    checker.list
}

struct Checker {
    list: Diagnostics,
    checks_schema: bool,
}

impl Checker {
    fn push(&mut self, error: Diagnostic) {
        self.list.push(error);
    }

    fn require(&mut self, holds: bool, error: impl FnOnce() -> Diagnostic) {
        if !holds {
            self.push(error());
        }
    }

    /// Like [`Checker::require`], but skipped when schema validation is off.
    fn require_by_schema(&mut self, holds: bool, error: impl FnOnce() -> Diagnostic) {
        if self.checks_schema {
            self.require(holds, error);
        }
    }

    fn require_one_of(&mut self, fields: Properties<'_>, name: &str, allowed: &[&str]) {
        let given = fields.text(name);
        self.require(allowed.contains(&given.as_str()), || {
            let allowed = allowed.iter().map(|text| format!("`{text}`")).collect::<Vec<_>>();
            let allowed = match allowed.split_last() {
                Some((last, [])) => last.clone(),
                Some((last, others)) => format!("{} or {last}", others.join(", ")),
                None => String::new(),
            };
            let found = if given.is_empty() { "nothing".to_owned() } else { given.shown() };
            fields.error(name, format!("`{name}` must be {allowed}, found {found}"))
        });
    }

    fn require_given(&mut self, fields: Properties<'_>, name: &str) {
        self.require(!fields.text(name).is_empty(), || {
            fields.error(name, format!("`{name}` is required"))
        });
    }
}

/// The fields of a resource or nested record.
#[derive(Clone, Copy)]
struct Properties<'m> {
    map: &'m Map,
    origin: Origin,
    path: &'m str,
}

impl<'m> Properties<'m> {
    fn get(self, name: &str) -> Option<&'m Value> {
        self.map.get(Key::new(name))
    }

    fn text(self, name: &str) -> Unmarked {
        self.get(name).map_or_else(|| Unmarked::of(&Value::text("")), Unmarked::of)
    }

    fn flag(self, name: &str) -> bool {
        self.get(name).and_then(Value::as_bool) == Some(true)
    }

    fn integer(self, name: &str) -> i64 {
        self.get(name).and_then(Value::as_int).unwrap_or(0)
    }

    fn elements(self, name: &str) -> impl Iterator<Item = &'m Value> {
        self.get(name).and_then(Value::as_seq).into_iter().flat_map(|list| list.iter())
    }

    /// Points at the field, or at the record if the field is missing.
    fn error(self, name: &str, message: impl Into<String>) -> Diagnostic {
        let value = self.get(name);
        let origin = value.map_or(Origin::NONE, Value::origin).or(self.origin);
        let error = resource_error(message, origin).path(format!("{}.{name}", self.path));
        if value.is_some_and(Value::contains_marks) { error.hide_source() } else { error }
    }
}

fn check_common(fields: Properties<'_>, checker: &mut Checker) {
    checker.require_given(fields, "name");
    if !fields.text("name").is_empty() {
        checker.require_given(fields, "ensure");
    }
    check_references(fields, "require", checker);
    health_check::check(fields, checker);
    registration::check(fields, checker);
}

fn check_absolute_name(fields: Properties<'_>, checker: &mut Checker) {
    let name = fields.text("name");
    checker.require(name.as_str().starts_with('/'), || {
        fields
            .error("name", format!("the path {} must be absolute", name.shown()))
            .hint("start it with `/`")
    });
    check_clean(fields, "name", checker);
}

fn check_clean(fields: Properties<'_>, field: &str, checker: &mut Checker) {
    let path = fields.text(field);
    let shortest = clean(path.as_str());
    checker.require(path.is_empty() || shortest == path.as_str(), || {
        let error =
            fields.error(field, format!("the path {} is not in canonical form", path.shown()));
        if error.hide_source { error } else { error.hint(format!("write `{shortest}`")) }
    });
}

fn check_references(fields: Properties<'_>, name: &str, checker: &mut Checker) {
    for reference in fields.elements(name).map(Unmarked::of) {
        let split = reference.as_str().split_once('#');
        let error = || {
            fields
                .error(name, format!("{} is not a valid resource reference", reference.shown()))
                .hint("write `KIND#NAME`, for example `package#nginx`")
        };
        match split {
            None => checker.push(error()),
            Some((kind, rest)) => {
                let is_kind = !kind.is_empty() && kind.bytes().all(|b| b.is_ascii_lowercase());
                let is_named = rest.lines().next().is_some_and(|line| !line.is_empty());
                checker.require_by_schema(is_kind && is_named, error);
            }
        }
    }
}

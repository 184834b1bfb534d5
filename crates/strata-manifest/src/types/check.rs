//! Checks values against types.

use strata_diagnostics::did_you_mean;
use strata_value::{BigNumber, Key, Kind, Map, Origin, Path, Seq, Step, Value};

use super::{Extent, Form, Member, Mismatch, Presence, Problem, Type, TypeKind};
use crate::layers::opaque;
use crate::limits::MAX_MISMATCHES;

pub(super) fn check(ty: &Type, value: &Value, extent: Extent, form: Form<'_>) -> Vec<Mismatch> {
    let mut check = Check { form, path: Path::ROOT, secret: false, found: Vec::new() };
    check.value(ty, value, extent);
    check.found
}

struct Check<'h> {
    form: Form<'h>,
    path: Path,
    /// Set inside a marked value, where `path` stops growing.
    secret: bool,
    found: Vec<Mismatch>,
}

impl Check<'_> {
    /// Recursion follows the type, whose depth is limited.
    fn value(&mut self, ty: &Type, value: &Value, extent: Extent) {
        if self.found.len() >= MAX_MISMATCHES {
            return;
        }
        if value.marks().is_empty() {
            self.content(ty, value, extent);
            return;
        }
        let outside = std::mem::replace(&mut self.secret, true);
        self.content(ty, &value.reveal(value.marks()), extent);
        self.secret = outside;
    }

    fn content(&mut self, ty: &Type, value: &Value, extent: Extent) {
        let is_data = matches!(self.form, Form::Data);
        match (&ty.kind, value.kind()) {
            (_, Kind::Unknown(_)) if !is_data => {}
            (_, Kind::Capsule(capsule)) if is_data && opaque::fits(capsule, &ty.kind) => {}
            (_, Kind::Null) => self.report(ty, value.origin(), Problem::Null(ty.kind.phrase())),
            (TypeKind::String, Kind::String(_)) | (TypeKind::Bool, Kind::Bool(_)) => {}
            (TypeKind::Number, Kind::Int(_) | Kind::Float(_) | Kind::Big(_)) => {
                if !self.is_integer(value) {
                    self.report(ty, value.origin(), Problem::NotWhole);
                }
            }
            (TypeKind::List(element) | TypeKind::Set(element), Kind::List(seq)) => {
                self.elements(element, seq);
            }
            (TypeKind::List(element), Kind::Tuple(seq))
            | (TypeKind::Set(element), Kind::Tuple(seq) | Kind::Set(seq))
                if !is_data =>
            {
                self.elements(element, seq);
            }
            (TypeKind::Tuple(elements), Kind::List(seq) | Kind::Tuple(seq)) => {
                self.tuple(ty, elements, value, seq);
            }
            (TypeKind::Map(element), Kind::Map(map) | Kind::Object(map)) => {
                for entry in map {
                    self.within(entry.key, |check| check.value(element, &entry.value, extent));
                }
            }
            (TypeKind::Object(members), Kind::Map(map) | Kind::Object(map)) => {
                self.object(ty, members, (value, map), extent);
            }
            (TypeKind::Resource(name), _) => {
                if !matches!(self.form, Form::Hcl(handles) if handles.is_handle(value, name)) {
                    self.report(ty, value.origin(), Problem::NoHandle(name.to_string()));
                }
            }
            _ => {
                let problem = Problem::Kind(ty.kind.phrase(), value.kind_phrase());
                self.report(ty, value.origin(), problem);
            }
        }
    }

    /// In a data file, a decimal point or exponent makes a float. In HCL, only the numeric value
    /// matters.
    fn is_integer(&self, number: &Value) -> bool {
        match number.kind() {
            Kind::Int(_) | Kind::Big(BigNumber::Integer(_)) => true,
            _ if matches!(self.form, Form::Data) => false,
            Kind::Float(n) => n.is_finite() && n.fract() == 0.0,
            Kind::Big(n) => n.is_integer(),
            _ => false,
        }
    }

    /// Elements are never partial, because lists are replaced rather than merged.
    fn elements(&mut self, ty: &Type, seq: &Seq) {
        for (at, element) in seq.iter().enumerate() {
            self.within(at, |check| check.value(ty, element, Extent::Whole));
        }
    }

    fn tuple(&mut self, ty: &Type, elements: &[Type], value: &Value, seq: &Seq) {
        if elements.len() != seq.len() {
            self.report(ty, value.origin(), Problem::Length(elements.len(), seq.len()));
            return;
        }
        for (at, (ty, element)) in elements.iter().zip(seq).enumerate() {
            self.within(at, |check| check.value(ty, element, Extent::Whole));
        }
    }

    fn object(&mut self, ty: &Type, members: &[Member], of: (&Value, &Map), extent: Extent) {
        let (value, map) = of;
        let mut known = 0;
        for member in members {
            let is_optional = matches!(member.presence, Presence::Optional(_));
            match map.get(member.name) {
                Some(value) => {
                    known += 1;
                    if !(is_optional && is_null(value)) {
                        self.within(member.name, |check| check.value(&member.ty, value, extent));
                    }
                }
                None if is_optional || extent == Extent::Partial => {}
                None => self.report(&member.ty, value.origin(), Problem::Missing(member.name)),
            }
        }
        if known < map.len() {
            self.unknown_members(ty, members, map);
        }
    }

    #[cold]
    fn unknown_members(&mut self, ty: &Type, members: &[Member], map: &Map) {
        for entry in map {
            if members.binary_search_by(|member| member.name.cmp_text(entry.key)).is_ok() {
                continue;
            }
            let names = members.iter().filter_map(|member| member.name.as_str());
            let close = entry.key.as_str().and_then(|name| did_you_mean(name, names));
            let problem = Problem::Unknown(entry.key, close.map(Key::new));
            self.report(ty, entry.key_origin, problem);
        }
    }

    fn within(&mut self, step: impl Into<Step>, check: impl FnOnce(&mut Self)) {
        if self.secret {
            return check(self);
        }
        self.path.push(step);
        check(self);
        self.path.pop();
    }

    #[cold]
    fn report(&mut self, ty: &Type, origin: Origin, problem: Problem) {
        if self.found.len() < MAX_MISMATCHES {
            let (path, declared, secret) = (self.path.clone(), ty.span, self.secret);
            self.found.push(Mismatch { path, origin, declared, problem, secret });
        }
    }
}

fn is_null(value: &Value) -> bool {
    value.reveal(value.marks()).is_null()
}

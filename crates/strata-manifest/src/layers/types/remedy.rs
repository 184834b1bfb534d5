//! Advice for a value of the wrong kind in a data file.

use strata_value::{Step, Value};

use super::{Type, TypeKind};

impl Type {
    /// What to write instead of the part of `value` at `path`, which has the wrong kind. It never quotes the value.
    ///
    /// The usual errors are `mode: 0644` for a string, `port: "80"` for a number, and `tls: yes` for a bool.
    pub(in crate::layers) fn remedy(&self, value: &Value, path: &[Step]) -> Option<&'static str> {
        if let [step, rest @ ..] = path {
            let (ty, value) = self.part(value, step)?;
            return ty.remedy(value, rest);
        }
        let is_string = value.as_str().is_some();
        Some(match &self.kind {
            TypeKind::String if value.as_number().is_some() || value.as_bool().is_some() => {
                "put it in quotes"
            }
            TypeKind::Number if is_string => "write a number, without quotes",
            TypeKind::Bool if is_string => {
                "write `true` or `false` without quotes; `yes`, `no`, `on` and `off` are strings"
            }
            TypeKind::Bool => "write `true` or `false` without quotes",
            TypeKind::List(_) | TypeKind::Set(_) | TypeKind::Tuple(_) => {
                "write a list: `[a, b]`, or `- a` on a line for each element"
            }
            TypeKind::Map(_) | TypeKind::Object(_) => {
                "write names with their values: `{name: value}`, or `name: value` on a line for each"
            }
            _ => return None,
        })
    }

    fn part<'v>(&self, value: &'v Value, step: &Step) -> Option<(&Self, &'v Value)> {
        let part = match step {
            Step::Key(key) => value.as_map()?.get(*key)?,
            Step::Index(at) => value.as_seq()?.get(*at)?,
        };
        let ty = match (&self.kind, step) {
            (TypeKind::List(ty) | TypeKind::Set(ty) | TypeKind::Map(ty), _) => ty,
            (TypeKind::Tuple(types), Step::Index(at)) => types.get(*at)?,
            (TypeKind::Object(members), Step::Key(key)) => {
                &members.iter().find(|member| member.name == *key)?.ty
            }
            _ => return None,
        };
        Some((ty, part))
    }
}

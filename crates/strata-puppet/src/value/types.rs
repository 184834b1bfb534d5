//! Data types as values.
//!
//! Such a value is the text of its type. If Puppet would print another text, the type can still test
//! and create values where it is written. Anywhere else, it is opaque.

use strata_diagnostics::Span;
use strata_puppet_types::Type;
use strata_value::Value;

use super::{View, is_inferred, view};
use crate::environment::Reads;
use crate::environment::types::TypeInfo;
use crate::eval::Evaluator;
use crate::eval::stop::Outcome;
use crate::loading::module_of;
use crate::opaque;

impl Evaluator<'_> {
    /// Returns a type for code that may store or print it.
    pub(crate) fn type_as_value(&self, ty: &TypeInfo, written: &str) -> Value {
        let is_exact = match &ty.ty {
            // Strata does not keep the names of these aliases.
            _ if written.contains("RichDataKey") || written.contains("Puppet::Lookup") => false,
            _ if written.contains('[') => {
                let parsed = self.environment.reader.parse(written);
                // Puppet keeps the size in `String[0]`, which limits nothing.
                let zeros =
                    |text: &str| text.matches('0').count() + text.matches("[default]").count();
                parsed.prints_exactly() && zeros(written) <= zeros(&parsed.to_string())
            }
            // The type of an object prints as its whole definition.
            Type::Foreign(name) => name != "Deferred" && name != "Error",
            Type::Unknown(name) => ty.ty.prints_exactly() && !self.is_of_pcore(name),
            _ => true,
        };
        if is_exact {
            ty.value.clone()
        } else {
            opaque::value(
                "Strata cannot write this type as Puppet does",
                &[&ty.value, ty.identity()],
            )
        }
    }

    /// For a type that has not passed through [`Self::type_as_value`].
    pub(crate) fn is_unprintable(&self, text: &str) -> bool {
        opaque::is(&self.type_as_value(&self.environment.type_info(text), text))
    }

    /// Whether a name belongs to Puppet's system of object types, or to a `TypeSet`.
    pub(crate) fn is_of_pcore(&self, name: &str) -> bool {
        let lower = name.to_ascii_lowercase();
        match lower.rsplit_once("::") {
            None => matches!(
                &*lower,
                "annotation" | "component" | "pcore" | "rubymethod" | "unit" | "whit"
            ),
            Some(
                ("pcore" | "puppet::ast" | "puppet::resource", _) | ("puppet", "lookupcontext"),
            ) => true,
            Some((outer, _)) => {
                let outer = self.environment.type_info(&name[..outer.len()]);
                matches!(&outer.ty, Type::Unknown(text) if text.starts_with("TypeSet"))
                    || self.has_other_definition(&lower)
            }
        }
    }

    /// Whether a module may define a data type in Ruby, or in the `TypeSet` of the whole module.
    fn has_other_definition(&self, name: &str) -> bool {
        let environment = self.environment;
        let reads = &mut Reads::new();
        let ruby = format!("lib/puppet/datatypes/{}.rb", name.replace("::", "/"));
        let set = format!("{}/init_typeset.pp", module_of(name));
        environment.plugin(&ruby, reads).is_some()
            || environment
                .module_path_of("types", &set, reads)
                .is_some_and(|path| environment.files.exists(&path))
    }

    /// `narrow <= wide`, for two types.
    pub(crate) fn is_subtype(
        &mut self,
        narrow: &Value,
        wide: &Value,
        span: Span,
    ) -> Outcome<Option<bool>> {
        let (View::Type(inner), View::Type(outer)) = (view(narrow), view(wide)) else {
            return Ok(None);
        };
        self.spend(inner.len().saturating_mul(outer.len()) / 1024, span)?;
        let inner = &self.type_named(inner, span)?.ty;
        let outer = &self.type_named(outer, span)?.ty;
        let answer = if is_inferred(narrow) {
            outer.includes_inferred(inner)
        } else {
            outer.includes(inner)
        };
        if answer != Some(true) || !is_inferred(wide) {
            return Ok(answer);
        }
        // `type('a')` prints as `String`, but does not include it.
        Ok((inner == outer && !is_inferred(narrow)).then_some(false))
    }
}

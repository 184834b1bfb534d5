//! Resolves the aliases in a type.
//!
//! `Optional[Stdlib::Port]` becomes `Optional[Integer[0, 65535]]` once, so that a check follows no
//! names. Only an alias that refers to itself stays a name, with its text in [`TypeInfo::aliases`].

use std::sync::{Arc, OnceLock};

use arcstr::ArcStr;
use strata_diagnostics::Diagnostic;
use strata_puppet_types::code::TYPE;
use strata_puppet_types::{Aliases, Mismatch, Type};
use strata_value::{Key, Value};

use super::{Environment, Reads};
use crate::functions::mentions::Mentions;
use crate::lower::is_data_type;
use crate::value::{View, capsule, marks_in, reference, view, without_secrecy};

/// Aliases that each use the next twice would otherwise grow without bound.
const MAX_EXPANSIONS: usize = 2000;

pub(crate) struct TypeInfo {
    /// The type as a value. Its text still names the aliases.
    pub value: Value,
    pub ty: Type,
    /// The name of the alias, if the type is nothing else.
    pub alias: Option<String>,
    aliases: Aliases,
    is_decidable: bool,
    /// Whether a title after it makes a reference, as in `File['/a']`.
    pub takes_title: bool,
    /// Whether it has any name besides Puppet's own types.
    pub has_names: bool,
    /// The names in the type that are no aliases. They must be resource types.
    pub other_names: Vec<ArcStr>,
    /// The error in the file of an alias.
    pub error: Option<Box<Diagnostic>>,
    /// Why Puppet refuses the arguments of a type in it.
    pub refusal: Option<String>,
    pub reads: Reads,
    identity: OnceLock<Value>,
    /// The token of the environment that has resolved the names.
    environment: Arc<()>,
}

struct Resolver<'e> {
    environment: &'e Environment,
    local: &'e [(&'e str, &'e str)],
    info: TypeInfo,
    /// The aliases that are being resolved.
    open: Vec<String>,
    expansions: usize,
}

impl Environment {
    pub(crate) fn type_info(&self, text: &str) -> Arc<TypeInfo> {
        self.type_with_aliases(text, &[])
    }

    /// Like [`Self::type_info`], with the names and the texts of the aliases that a function in Ruby has for itself.
    pub(crate) fn type_with_aliases(&self, text: &str, local: &[(&str, &str)]) -> Arc<TypeInfo> {
        let key =
            if local.is_empty() { Key::new(text) } else { Key::new(&format!("{text}\0{local:?}")) };
        self.types.get(key, || {
            let written = self.reader.parse(text);
            let shown = match &written {
                Type::Unknown(name) if !name.contains('[') => reference::capitalized(name),
                _ => written.to_string(),
            };
            let info = TypeInfo {
                value: capsule(TYPE, shown),
                ty: Type::Any,
                alias: None,
                aliases: Aliases::default(),
                is_decidable: false,
                takes_title: false,
                has_names: false,
                other_names: Vec::new(),
                error: None,
                refusal: None,
                reads: Reads::new(),
                identity: OnceLock::new(),
                environment: Arc::clone(&self.token),
            };
            let is_name = matches!(written, Type::Unknown(_));
            let mut resolver =
                Resolver { environment: self, local, info, open: Vec::new(), expansions: 0 };
            let ty = written.resolved(&mut |name| resolver.resolve(name));
            let mut info = TypeInfo { is_decidable: ty.is_decidable(), ty, ..resolver.info };
            if !is_name {
                info.alias = None;
            } else if let Some(name) = &info.alias {
                info.value = capsule(TYPE, name.as_str());
            }
            info.takes_title = matches!(view(&info.value), View::Type(name) if !is_data_type(name));
            Arc::new(info)
        })
    }
}

impl Resolver<'_> {
    fn resolve(&mut self, name: &str) -> Option<Type> {
        self.info.has_names = true;
        let name = name.trim_start_matches("::");
        // This is a type with parameters that only evaluation could tell.
        if name.contains(|it: char| !it.is_ascii_alphanumeric() && !matches!(it, '_' | ':')) {
            if self.info.refusal.is_none() {
                self.info.refusal = super::type_arguments::wrong_count(name);
            }
            return None;
        }
        let found = match self.local.iter().find(|it| it.0.eq_ignore_ascii_case(name)) {
            Some(&(name, text)) => Ok(Some((name.to_owned(), text.to_owned()))),
            None => self.environment.alias(name, &mut self.info.reads),
        };
        let (name, text) = match found {
            Ok(Some(alias)) => alias,
            Ok(None) => {
                self.info.other_names.push(name.into());
                return None;
            }
            Err(error) => {
                self.info.error = Some(error);
                return None;
            }
        };
        self.info.alias.get_or_insert_with(|| name.clone());
        self.info.aliases.insert(&name, &text);
        self.expansions += 1;
        if self.open.contains(&name) || self.expansions > MAX_EXPANSIONS || self.open.len() > 32 {
            return None;
        }
        self.open.push(name);
        let ty = self.environment.reader.parse(&text).resolved(&mut |name| self.resolve(name));
        self.open.pop();
        Some(ty)
    }
}

impl TypeInfo {
    /// Whether the type means the same in an environment. Another one may have other aliases.
    pub(crate) fn holds_in(&self, environment: &Environment) -> bool {
        !self.has_names || Arc::ptr_eq(&self.environment, &environment.token)
    }

    /// A value that changes with any alias in the type.
    pub(crate) fn identity(&self) -> &Value {
        self.identity.get_or_init(|| Mentions::identity_of(&self.ty.to_string()))
    }

    /// Puppet's `=~`. It is `None` if an opaque value or an unknown alias decides.
    pub(crate) fn test(&self, value: &Value) -> Option<bool> {
        if self.is_decidable && !marks_in(value).contains(crate::opaque::UNKNOWN) {
            return Some(self.ty.accepts(value));
        }
        self.ty.test(value, &self.aliases)
    }

    /// Returns the reason if a parameter of this type is certain to refuse a value.
    pub(crate) fn mismatch(&self, value: &Value) -> Option<Mismatch> {
        if self.test(value) != Some(false) {
            return None;
        }
        let mut mismatch = self.ty.mismatch(&without_secrecy(value), &self.aliases)?;
        // The path and the hint can name keys.
        if marks_in(value).contains(crate::SECRET) {
            mismatch.path.clear();
            mismatch.hint = None;
        }
        Some(mismatch)
    }
}

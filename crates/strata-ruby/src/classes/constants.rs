//! Finds and defines constants. An unknown one is an obstacle and no `NameError`, because a gem may have it.

use strata_value::Key;

use super::builtin::INVENTORY;
use crate::call::word;
use crate::runtime::Id;
use crate::{Builtin, Class, OBJECT, Result, Ruby, Stop, Value, core, library};

/// The classes whose purpose is to reach the outside.
const OUTSIDE: &str = "ARGV Addrinfo Date DateTime Dir ENV Etc Facter FileUtils IPSocket Net Open3 Process \
    Resolv STDIN SecureRandom TCPSocket Tempfile Thread Time Timeout UDPSocket";

impl Ruby {
    /// Looks only at the class itself.
    pub(crate) fn own_constant(&self, class: Class, name: Key) -> Result<Option<Value>> {
        if let Some(value) = self.definitions.borrow().constants.get(&(class, name)) {
            return Ok(*value);
        }
        let Id::Builtin(builtin) = class.0 else { return Ok(None) };
        let value = match builtin.constants.iter().find(|it| it.0 == word(name)) {
            Some((_, make)) => Some(make(self)?),
            None => self.builtin_within(builtin, word(name)).map(Value::from),
        };
        self.definitions.borrow_mut().constants.insert((class, name), value);
        Ok(value)
    }

    pub(super) fn builtins(&self) -> impl Iterator<Item = &'static Builtin> {
        let lists = core::ALL.iter().chain(library::ALL).copied().chain([self.options.classes]);
        lists.flatten().copied()
    }

    fn builtin_within(&self, outer: &Builtin, name: &str) -> Option<&'static Builtin> {
        self.builtins().find(|it| match it.name.strip_suffix(name) {
            Some("") => *outer == OBJECT,
            Some(prefix) => prefix.strip_suffix("::") == Some(outer.name),
            None => false,
        })
    }

    /// Finds `class::name`.
    pub(crate) fn constant_in(&self, class: Class, name: Key) -> Result<Option<Value>> {
        if let Some(value) = self.own_constant(class, name)? {
            return Ok(Some(value));
        }
        for ancestor in self.ancestors(class).into_iter().skip(1) {
            if ancestor == Class::from(&OBJECT) {
                break;
            }
            if let Some(value) = self.own_constant(ancestor, name)? {
                return Ok(Some(value));
            }
        }
        Ok(None)
    }

    /// Finds a bare name. The innermost class is the last.
    pub(crate) fn constant_from(&self, nesting: &[Class], name: Key) -> Result<Option<Value>> {
        for class in nesting.iter().rev() {
            if let Some(value) = self.own_constant(*class, name)? {
                return Ok(Some(value));
            }
        }
        if let Some(&innermost) = nesting.last() {
            let found = self.constant_in(innermost, name)?;
            let sees_top =
                self.is_module(innermost) || self.ancestors(innermost).contains(&(&OBJECT).into());
            // `::A` is lowered to `Object::A`.
            if found.is_some() || !sees_top && word(name) != "Object" {
                return Ok(found);
            }
        }
        self.constant_in((&OBJECT).into(), name)
    }

    pub(crate) fn make_private(&self, class: Class, name: Key) -> Result<()> {
        self.own_constant(class, name)?.ok_or_else(|| self.unknown_constant(class, name))?;
        self.definitions.borrow_mut().private_constants.insert(name);
        Ok(())
    }

    /// Fails if a name after `::` may be that of a private constant.
    pub(crate) fn check_public(&self, name: Key) -> Result<()> {
        if self.definitions.borrow().private_constants.contains(&name) {
            return Err(self.unsupported(format!("the private constant `{name}`")));
        }
        Ok(())
    }

    pub(crate) fn unknown_constant(&self, class: Class, name: Key) -> Stop {
        let name = self.qualified(class, name);
        let construct = format!("`{name}`");
        if OUTSIDE.split(' ').any(|it| it == name) {
            self.outside(construct)
        } else {
            self.unsupported(construct)
        }
    }

    /// Fails if `class Name` would reopen one that only real Ruby has.
    pub(crate) fn check_new_class(&self, namespace: Class, name: Key) -> Result<()> {
        let mut known = INVENTORY.lines().filter_map(|it| it.strip_prefix("constants: "));
        let qualified = self.qualified(namespace, name);
        if known.any(|names| names.split(' ').any(|it| it == qualified)) {
            return Err(self.unknown_constant(namespace, name));
        }
        Ok(())
    }

    /// A class without a name gets that of its first constant.
    pub(crate) fn set_constant(&self, class: Class, name: Key, value: Value) {
        let qualified = self.qualified(class, name);
        let is_temporary = self.given_name(class).is_none() || self.has_temporary_name(class);
        let mut definitions = self.definitions.borrow_mut();
        definitions.constants.insert((class, name), Some(value));
        definitions.constant_names.insert(name);
        if let Some(written) = value.as_class().and_then(|it| definitions.classes.get_mut(&it)) {
            written.has_temporary_name |= is_temporary && written.name.is_none();
            written.name.get_or_insert(qualified.into());
        }
    }

    fn qualified(&self, class: Class, name: Key) -> String {
        if class == Class::from(&OBJECT) {
            name.to_string()
        } else {
            format!("{}::{name}", self.class_name(class))
        }
    }
}

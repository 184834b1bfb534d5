//! The state of a URI, and the rules for setting its components.

use super::syntax::{self, cut, in_brackets};
use super::{FILE, FTP, GENERIC, INVALID_COMPONENT, INVALID_URI, SCHEMES};
use crate::library::escapes::percent_encode;
use crate::library::options::parsed_str;
use crate::{Builtin, Native, Result, Ruby, Str, Type, Value, Version, Vm};

/// Each component is an object, which code may change in place and which has its own marks.
#[derive(Clone, Copy)]
pub(super) struct Uri {
    pub(super) class: &'static Builtin,
    /// `build` checks components by RFC 2396, and `parse` by RFC 3986.
    pub(super) is_built: bool,
    pub(super) scheme: Option<Value>,
    pub(super) user: Option<Value>,
    pub(super) password: Option<Value>,
    pub(super) host: Option<Value>,
    pub(super) port: Option<Value>,
    pub(super) path: Option<Value>,
    pub(super) opaque: Option<Value>,
    pub(super) query: Option<Value>,
    pub(super) fragment: Option<Value>,
}

impl Native for Uri {
    fn parts(&self, _: &Ruby) -> Result<Option<Vec<Value>>> {
        Ok(Some([&self.components()[..], &[self.is_built.into()]].concat()))
    }
}

pub(super) fn read(ruby: &Ruby, component: Option<Value>) -> Result<Option<Str>> {
    component.map(|it| parsed_str(ruby, it)).transpose()
}

impl Uri {
    pub(super) const fn empty(class: &'static Builtin, is_built: bool) -> Self {
        Self {
            class,
            is_built,
            scheme: None,
            user: None,
            password: None,
            host: None,
            port: None,
            path: None,
            opaque: None,
            query: None,
            fragment: None,
        }
    }

    pub(super) fn components(&self) -> [Value; 9] {
        [
            self.scheme,
            self.user,
            self.password,
            self.host,
            self.port,
            self.path,
            self.opaque,
            self.query,
            self.fragment,
        ]
        .map(Value::from)
    }

    pub(super) fn default_port(&self) -> Option<Value> {
        SCHEMES.iter().find(|it| it.1 == self.class)?.2.map(Value::from)
    }

    pub(super) fn wrap(self, ruby: &Ruby) -> Value {
        ruby.wrap(self.class, self)
    }

    pub(super) fn parse(vm: &Vm<'_>, source: Value) -> Result<Self> {
        let invalid =
            || Err(vm.error(&INVALID_URI, format!("bad URI(is not URI?): {}", vm.shown(source)?)));
        if !vm.responds_to(source, "to_str")? {
            return invalid();
        }
        let text = parsed_str(vm, source)?;
        if !text.is_ascii() {
            return Err(
                vm.error_in_own_words(&INVALID_URI, "a URI must have only ASCII characters")
            );
        }
        let refusal = || Err(vm.unsupported("this form of URI"));
        // Ruby's grammar departs from the standard for these addresses.
        let has_odd_address = text.split('[').skip(1).any(|it| {
            it.starts_with('v') || it.starts_with("::") && cut(it, ']').0.matches(':').count() > 5
        });
        if has_odd_address || text.starts_with("//") && text.contains(['[', ']']) {
            return refusal();
        }
        let Some(mut written) = syntax::split(&text) else { return invalid() };
        if written.host == Some("")
            && (vm.options.version < Version::Ruby32 || written.scheme.is_none())
        {
            written.host = None;
        }
        let scheme = written.scheme.map(str::to_ascii_lowercase);
        match scheme.as_deref() {
            Some("mailto") => return refusal(),
            Some("ldap" | "ldaps") if written.opaque.or(written.fragment).is_some() => {
                return refusal();
            }
            Some("ftp")
                if written.opaque.is_some()
                    || text.contains([';', '%'])
                    || written.path.is_some_and(|it| it.starts_with("//")) =>
            {
                return refusal();
            }
            // Only some releases have a class for it.
            Some("wss") if vm.options.version > Version::Ruby31 => return refusal(),
            Some("file") => {
                written.host = written.host.filter(|it| *it != "localhost").or(Some(""));
                written.userinfo = None;
                written.port = None;
            }
            _ => {}
        }
        let class =
            SCHEMES.iter().find(|it| Some(it.0) == scheme.as_deref()).map_or(&GENERIC, |it| it.1);
        let string = |text: Option<&str>| text.map(|it| vm.derived(vm.string(it)));
        let mut uri = Self::empty(class, false);
        uri.scheme = string(scheme.as_deref());
        uri.store(vm, "userinfo", string(written.userinfo))?;
        uri.store(vm, "port", string(written.port))?;
        uri.store(vm, "query", string(written.query))?;
        uri.host = string(written.host);
        uri.path = string(if *class == FTP && written.path == Some("") {
            Some("/")
        } else {
            written.path
        });
        uri.opaque = string(written.opaque);
        uri.fragment = string(written.fragment);
        Ok(uri.completed(vm))
    }

    pub(super) fn completed(mut self, ruby: &Ruby) -> Self {
        self.scheme = self.scheme.map(|it| ruby.freeze(it));
        self.port = self.port.or(self.default_port());
        if self.path.is_none() && self.opaque.is_none() {
            self.path = Some(ruby.string(""));
        }
        self
    }

    /// Whether its class has no rules of its own for changes.
    pub(super) fn is_ordinary(&self) -> bool {
        self.opaque.is_none() && *self.class != FILE && *self.class != FTP
    }

    /// Checks and stores a component. Its marks stay with it.
    pub(super) fn set(&mut self, vm: &Vm<'_>, name: &str, value: Value) -> Result<()> {
        let value = vm.derived(value);
        let set = || match vm.type_of(value)? {
            _ if !self.is_ordinary() => Err(vm.unsupported("a change of this kind of URI")),
            Type::Nil => self.store(vm, name, None),
            Type::Integer if name == "port" => self.store(vm, name, Some(value)),
            Type::String if name == "hostname" => {
                let text = vm.str(value)?;
                let needs_brackets = text.contains(':') && in_brackets(&text).is_none();
                self.set(
                    vm,
                    "host",
                    if needs_brackets { vm.string(format!("[{}]", &*text)) } else { value },
                )
            }
            Type::String if self.accepts(vm, name, &parsed_str(vm, value)?)? => {
                self.store(vm, name, Some(value))
            }
            Type::String => {
                Err(vm.error_in_own_words(&INVALID_COMPONENT, format!("invalid {name} for a URI")))
            }
            _ => Err(vm.unsupported("this kind of component in a URI")),
        };
        vm.reading(set).0
    }

    fn accepts(&self, vm: &Vm<'_>, name: &str, text: &str) -> Result<bool> {
        Ok(match name {
            "scheme" => syntax::is_scheme(text),
            "password" if self.user.is_none() => {
                return Err(vm.error(&INVALID_URI, "password component depends user component"));
            }
            "user" | "password" | "userinfo" => syntax::is_userinfo(text),
            "host" if in_brackets(text).is_some() && syntax::is_host(text) => true,
            "host" if in_brackets(text).is_none() => {
                let is_old_name = !text.is_empty()
                    && text.chars().all(|it| it.is_ascii_alphanumeric() || "-.%".contains(it));
                syntax::is_host(text) && (is_old_name || !self.is_built)
            }
            "port" => syntax::is_port(if self.is_built { text } else { text.trim_ascii() }),
            "path" if text.starts_with(|it| it != '/') => {
                let may_be_relative = read(vm, self.scheme)?.is_none_or(|it| &*it == "ftp");
                may_be_relative
                    && syntax::is_path(text)
                    && !(self.is_built && cut(text, '/').0.contains(':'))
            }
            "path" => syntax::is_path(text),
            "query" | "fragment" => true,
            _ => return Err(vm.unsupported("this component of a URI")),
        })
    }

    fn store(&mut self, vm: &Vm<'_>, name: &str, value: Option<Value>) -> Result<()> {
        let is_string = vm.type_of(value.into())? == Type::String;
        let text = if is_string { read(vm, value)? } else { None };
        let string = |text: &str| Some(vm.derived(vm.string(text)));
        match (name, text.as_deref()) {
            ("scheme", text) => self.scheme = text.and_then(|it| string(&it.to_ascii_lowercase())),
            ("user", text) if self.password.is_some() || text.is_none() => self.user = value,
            ("user" | "userinfo", Some("")) => self.user = None,
            ("user" | "userinfo", Some(text)) => {
                let (user, password) = cut(text, ':');
                self.user = string(user);
                self.password = password.and_then(string).or(self.password);
            }
            ("password", _) => self.password = value,
            ("host" | "hostname", _) => self.host = value,
            ("port", Some("")) => self.port = None,
            ("port", Some(_)) => self.port = Some(vm.send(value.into(), "to_i", &[])?),
            ("port", None) => self.port = value,
            ("path", _) => self.path = value,
            ("query", Some(text)) => self.query = string(&escape_query(vm, text)?),
            ("query", None) => self.query = None,
            ("fragment", text) => {
                self.fragment = text.and_then(|it| string(&escape(it, "\"#'<>`")));
            }
            _ => {}
        }
        Ok(())
    }
}

/// Escapes a query or a fragment, which keeps some `more` punctuation.
fn escape(text: &str, more: &str) -> String {
    let kept = ["!$%&()*+,-./:;=?@[\\]^_{|}~", more].concat();
    percent_encode(text.replace(['\t', '\r', '\n'], "").as_bytes(), &kept)
}

fn escape_query(ruby: &Ruby, text: &str) -> Result<String> {
    // Ruby objects only if both digits are wrong.
    let is_broken = |it: &[u8]| it[0] == b'%' && !it[1..].iter().any(u8::is_ascii_hexdigit);
    if text.replace(['\t', '\r', '\n'], "").as_bytes().windows(3).any(is_broken) {
        return Err(ruby.error_in_own_words(&INVALID_URI, "invalid percent escape"));
    }
    Ok(escape(text, ""))
}

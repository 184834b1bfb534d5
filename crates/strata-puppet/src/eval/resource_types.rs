//! Finds resource types, and knows the attributes of those that come with Puppet 7.23.

use std::sync::{Arc, LazyLock, OnceLock};

use strata_value::{Key, Value};

use super::Evaluator;
use super::resources::NAMES;
use super::stop::Outcome;
use crate::ast::{Definition, DefinitionKind};
use crate::environment::{Environment, Loaded, Reads};
use crate::ruby::types::namevar_of;
use crate::value::reference::capitalized;

#[derive(Clone)]
pub(crate) struct ResourceType {
    /// Such as `File` or `Apache::Vhost`.
    pub name: Key,
    pub kind: TypeKind,
}

impl ResourceType {
    /// Whether it is certain not to have an attribute.
    pub(super) fn lacks_attribute(&self, name: Key) -> bool {
        match &self.kind {
            TypeKind::Core(core) => !core.has(name),
            TypeKind::Written(definition) => {
                !METAPARAMETERS.contains(&name)
                    && definition.code.parameters().iter().all(|it| it.name != name)
            }
            TypeKind::Ruby(_) | TypeKind::Missing(_) => false,
        }
    }
}

#[derive(Clone)]
pub(crate) enum TypeKind {
    Core(&'static CoreType),
    /// Its checks run [later](crate::agent), so its attributes are taken as written. The title stands for this one,
    /// or else the type has patterns that take attributes out of it.
    Ruby(Option<Key>),
    /// A class, a defined type or a node definition.
    Written(Arc<Definition>),
    /// Its module is not installed. The value is opaque, and says so.
    Missing(Value),
}

pub(crate) struct CoreType {
    name: &'static str,
    /// The attribute that the title stands for.
    namevar: &'static str,
    /// The attributes that together must differ between two resources.
    identity: &'static [&'static str],
    attributes: &'static str,
    /// The namevar, the identity, the attributes and the metaparameters, in this order.
    keys: OnceLock<Vec<Key>>,
}

/// The attributes that every resource has.
pub(crate) static METAPARAMETERS: LazyLock<Vec<Key>> = LazyLock::new(|| {
    keys("alias audit before loglevel name noop notify require schedule stage subscribe tag")
});

pub(crate) static RELATIONSHIPS: LazyLock<[Key; 4]> =
    LazyLock::new(|| ["before", "notify", "require", "subscribe"].map(Key::new));

fn keys(names: &str) -> Vec<Key> {
    names.split(' ').map(Key::new).collect()
}

/// Puppet's packages have these as modules, outside the module path.
const VENDORED: &str = "augeas cron host mailalias mount scheduled_task selboolean selmodule ssh_authorized_key \
    sshkey yumrepo zfs zone zpool";

const fn named(name: &'static str, attributes: &'static str) -> CoreType {
    CoreType { name, namevar: "name", identity: &["name"], attributes, keys: OnceLock::new() }
}

const fn package(attributes: &'static str) -> CoreType {
    let identity = &["command", "name", "provider"];
    CoreType { name: "package", namevar: "name", identity, attributes, keys: OnceLock::new() }
}

/// Only `OpenVox` 8 has the first one.
const PACKAGE_ATTRIBUTES: &str = "environment adminfile allow_virtual allowcdrom category command configfiles \
    description enable_only ensure flavor install_only install_options instance mark package_settings platform \
    provider reinstall_on_refresh responsefile root source status uninstall_options vendor";

static PACKAGE_OF_OPENVOX: CoreType = package(PACKAGE_ATTRIBUTES);

pub(super) static STAGE: CoreType = named("stage", "");

static CORE: [CoreType; 10] = [
    CoreType {
        name: "exec",
        namevar: "command",
        identity: &[],
        attributes: "command creates cwd environment group logoutput onlyif path provider refresh \
            refreshonly returns timeout tries try_sleep umask unless user",
        keys: OnceLock::new(),
    },
    CoreType {
        name: "file",
        namevar: "path",
        identity: &["path"],
        attributes: "backup checksum checksum_value content ctime ensure force group ignore links \
            max_files mode mtime owner path provider purge recurse recurselimit replace \
            selinux_ignore_defaults selrange selrole seltype seluser show_diff source source_permissions \
            sourceselect staging_location target type validate_cmd validate_replacement",
        keys: OnceLock::new(),
    },
    named("filebucket", "path port server"),
    named(
        "group",
        "allowdupe attribute_membership attributes auth_membership ensure forcelocal gid ia_load_module \
            members provider system",
    ),
    named("notify", "message withpath"),
    package(PACKAGE_ATTRIBUTES.split_at("environment ".len()).1),
    named("resources", "purge unless_system_user unless_uid"),
    named("schedule", "period periodmatch range repeat weekday"),
    named(
        "service",
        "binary control enable ensure flags hasrestart hasstatus logonaccount logonpassword manifest path \
            pattern provider restart start status stop timeout",
    ),
    named(
        "user",
        "allowdupe attribute_membership attributes auth_membership auths comment ensure expiry forcelocal \
            gid groups home ia_load_module iterations key_membership keys loginclass managehome membership \
            password password_max_age password_min_age password_warn_days profile_membership profiles \
            project provider purge_ssh_keys role_membership roles salt shell system uid",
    ),
];

static TIDY: CoreType = CoreType {
    name: "tidy",
    namevar: "path",
    identity: &[],
    attributes: "age backup matches max_files path recurse rmdirs size type",
    keys: OnceLock::new(),
};

impl ResourceType {
    fn new(written: Key, kind: TypeKind) -> Self {
        Self { name: Key::new(&capitalized(written.as_str().unwrap_or_default())), kind }
    }
}

impl CoreType {
    pub(super) fn has(&self, attribute: Key) -> bool {
        self.keys().contains(&attribute)
    }

    pub(crate) fn namevar_key(&self) -> Key {
        self.keys()[0]
    }

    pub(super) fn identity_keys(&self) -> &[Key] {
        &self.keys()[1..=self.identity.len()]
    }

    pub(crate) fn keys(&self) -> &[Key] {
        self.keys.get_or_init(|| {
            let names = [&[self.namevar], self.identity, &[self.attributes]].concat();
            [keys(&names.join(" ")), METAPARAMETERS.clone()].concat()
        })
    }
}

impl Environment {
    /// Finds an installed type by its name in any spelling.
    pub(crate) fn resource_type(
        &self,
        written: Key,
        reads: &mut Reads,
    ) -> Loaded<Option<ResourceType>> {
        self.resource_types.find(written, reads, |reads| {
            Ok(self
                .find_type(&lower_case(written), reads)?
                .map(|kind| ResourceType::new(written, kind)))
        })
    }

    /// Lists the attributes of a type, if they are certain. Some metaparameters may be among them.
    pub(crate) fn attributes_of(&self, ty: &ResourceType) -> Option<Vec<Key>> {
        let name = ty.name.as_str()?;
        match &ty.kind {
            TypeKind::Core(core) => Some(core.keys().to_vec()),
            TypeKind::Written(definition) => {
                Some(definition.code.parameters().iter().map(|it| it.name).collect())
            }
            TypeKind::Ruby(_) => match self.ruby_type(name) {
                Some(file) => file.attributes(self),
                None => self.vendored_attributes(name),
            },
            TypeKind::Missing(_) => None,
        }
    }

    fn find_type(&self, name: &str, reads: &mut Reads) -> Loaded<Option<TypeKind>> {
        if name == "package" && self.layout.is_strict {
            return Ok(Some(TypeKind::Core(&PACKAGE_OF_OPENVOX)));
        }
        if let Some(core) = CORE.iter().chain([&STAGE, &TIDY]).find(|core| core.name == name) {
            return Ok(Some(TypeKind::Core(core)));
        }
        if is_plain(name)
            && let Some(path) = self.plugin(&format!("lib/puppet/type/{name}.rb"), reads)
        {
            reads.insert(Key::new(&path));
            let namevar = self.file(&path).ok().flatten().and_then(|file| namevar_of(&file));
            return Ok(Some(TypeKind::Ruby(namevar)));
        }
        if VENDORED.split(' ').any(|it| it == name) {
            return Ok(Some(TypeKind::Ruby((name != "sshkey").then_some(NAMES.name))));
        }
        let definition = self.definition(Key::new(name), reads)?;
        Ok(definition.filter(|it| it.kind == DefinitionKind::Define).map(TypeKind::Written))
    }
}

/// Lists the types that come with Puppet.
pub(crate) fn built_in_types() -> impl Iterator<Item = &'static str> {
    CORE.iter().chain([&STAGE, &TIDY]).map(|core| core.name).chain(VENDORED.split(' '))
}

fn lower_case(name: Key) -> String {
    let name = name.as_str().unwrap_or_default();
    name.trim_prefix("::").to_ascii_lowercase()
}

fn is_plain(name: &str) -> bool {
    name.bytes().all(crate::lexer::is_word)
}

impl Evaluator<'_> {
    /// Finds a type by its name in any spelling. Classes are none.
    pub(crate) fn resource_type(&mut self, name: &str) -> Outcome<Option<ResourceType>> {
        self.resource_type_of(Key::new(name))
    }

    pub(super) fn resource_type_of(&mut self, key: Key) -> Outcome<Option<ResourceType>> {
        if let Some(known) = self.known.resource_types.get(&key) {
            return Ok(known.clone());
        }
        let installed = self.environment.resource_type(key, &mut self.log.reads)?;
        let found = installed
            .or_else(|| Some(ResourceType::new(key, self.missing_type(&lower_case(key))?)));
        self.known.resource_types.insert(key, found.clone());
        Ok(found)
    }

    fn missing_type(&mut self, name: &str) -> Option<TypeKind> {
        // Any missing module may have a type in Ruby.
        let may_be_ruby = is_plain(name) && self.environment.layout.lacks_modules();
        if !(may_be_ruby && self.is_unlisted(name))
            && let Some(cause) = self.missing_module(name)
        {
            return Some(TypeKind::Missing(cause));
        }
        may_be_ruby.then_some(TypeKind::Ruby(Some(NAMES.name)))
    }

    /// Finds a class or a defined type by its name in lower case.
    pub(crate) fn definition(&mut self, name: Key) -> Outcome<Option<Arc<Definition>>> {
        if let Some(known) = self.known.definitions.get(&name) {
            return Ok(known.clone());
        }
        let found = self.environment.definition(name, &mut self.log.reads)?;
        self.known.definitions.insert(name, found.clone());
        Ok(found)
    }
}

//! Finds resource types, and knows the attributes of those that come with Puppet 7.23.

use std::sync::{Arc, LazyLock, OnceLock};

use strata_value::{Key, Value};

use super::Evaluator;
use super::resources::NAMES;
use super::stop::Outcome;
use crate::ast::{Definition, DefinitionKind};
use crate::value::reference::capitalized;

#[derive(Clone)]
pub(crate) struct ResourceType {
    /// Such as `File` or `Apache::Vhost`.
    pub name: Key,
    pub kind: TypeKind,
}

#[derive(Clone)]
pub(crate) enum TypeKind {
    Core(&'static CoreType),
    /// Its checks run on the agent, so its attributes are taken as written. The title stands for this one,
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
    pub namevar: &'static str,
    /// The attributes that together must differ between two resources.
    pub identity: &'static [&'static str],
    attributes: &'static str,
    /// The attributes, and first the namevar.
    keys: OnceLock<Vec<Key>>,
}

/// The attributes that every resource has.
pub(super) static METAPARAMETERS: LazyLock<Vec<Key>> = LazyLock::new(|| {
    keys("alias audit before loglevel name noop notify require schedule stage subscribe tag")
});

pub(super) static RELATIONSHIPS: LazyLock<[Key; 4]> =
    LazyLock::new(|| ["before", "notify", "require", "subscribe"].map(Key::new));

fn keys(names: &str) -> Vec<Key> {
    names.split(' ').map(Key::new).collect()
}

/// Puppet's packages have these as modules, outside the module path.
const VENDORED: &str = "augeas cron host mount scheduled_task selboolean selmodule ssh_authorized_key \
    sshkey yumrepo zfs zone zpool";

const fn named(name: &'static str, attributes: &'static str) -> CoreType {
    CoreType { name, namevar: "name", identity: &["name"], attributes, keys: OnceLock::new() }
}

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
    CoreType {
        name: "package",
        namevar: "name",
        identity: &["command", "name", "provider"],
        attributes: "adminfile allow_virtual allowcdrom category command configfiles description \
            enable_only ensure flavor install_only install_options instance mark package_settings platform \
            provider reinstall_on_refresh responsefile root source status uninstall_options vendor",
        keys: OnceLock::new(),
    },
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

impl CoreType {
    pub(super) fn has(&self, attribute: Key) -> bool {
        self.keys().contains(&attribute) || METAPARAMETERS.contains(&attribute)
    }

    pub(super) fn namevar_key(&self) -> Key {
        self.keys()[0]
    }

    fn keys(&self) -> &[Key] {
        self.keys.get_or_init(|| keys(&[self.namevar, self.attributes].join(" ")))
    }
}

/// Finds the parameter that a type's source marks with `namevar: true` or `isnamevar`, if there is just one.
fn namevar_in(ruby: &str) -> Option<Key> {
    let mut found = Vec::new();
    let mut current = "";
    for line in ruby.lines().map(str::trim_start).filter(|line| !line.starts_with('#')) {
        let head = line.strip_prefix("newparam").map(|it| it.trim_start_matches(['(', ' ', ':']));
        if let Some(head) = head {
            current = head.split(|it: char| !it.is_ascii_alphanumeric() && it != '_').next()?;
        }
        let is_marked = head.is_some_and(|it| current == "name" || it.contains("namevar"));
        if (is_marked || line.starts_with("isnamevar")) && !found.contains(&current) {
            found.push(current);
        }
    }
    if let [only] = found[..] { Some(Key::new(only)) } else { None }
}

impl Evaluator<'_> {
    /// Finds a type by its name in any spelling. Classes are none.
    pub(crate) fn resource_type(&mut self, name: &str) -> Outcome<Option<ResourceType>> {
        if let Some(known) = self.known.resource_types.get(name) {
            return Ok(known.clone());
        }
        let kind = self.find_type(&name.strip_prefix("::").unwrap_or(name).to_ascii_lowercase())?;
        let found = kind.map(|kind| ResourceType { name: Key::new(&capitalized(name)), kind });
        self.known.resource_types.insert(name.into(), found.clone());
        Ok(found)
    }

    fn find_type(&mut self, name: &str) -> Outcome<Option<TypeKind>> {
        if let Some(core) = CORE.iter().chain([&STAGE, &TIDY]).find(|core| core.name == name) {
            return Ok(Some(TypeKind::Core(core)));
        }
        let is_plain = name.bytes().all(crate::lexer::is_word);
        let file = || format!("lib/puppet/type/{name}.rb");
        if is_plain && let Some(path) = self.environment.plugin(&file(), &mut self.log.reads) {
            let text = self.environment.text(&path, &mut self.log.reads).ok().flatten();
            let text = text.as_ref().map_or("", |file| file.text());
            let find = || {
                (!text.contains("title_patterns")).then(|| namevar_in(text).unwrap_or(NAMES.name))
            };
            return Ok(Some(TypeKind::Ruby(self.environment.namevars.get(Key::new(name), find))));
        }
        if is_plain && VENDORED.split(' ').any(|it| it == name) {
            return Ok(Some(TypeKind::Ruby((name != "sshkey").then_some(NAMES.name))));
        }
        if let Some(definition) = self.definition(Key::new(name))?
            && definition.kind == DefinitionKind::Define
        {
            return Ok(Some(TypeKind::Written(definition)));
        }
        if let Some(cause) = self.missing_module(name) {
            return Ok(Some(TypeKind::Missing(cause)));
        }
        // Any missing module may have a type in Ruby.
        let may_be_ruby = is_plain && self.environment.layout.lacks_modules();
        Ok(may_be_ruby.then_some(TypeKind::Ruby(Some(NAMES.name))))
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

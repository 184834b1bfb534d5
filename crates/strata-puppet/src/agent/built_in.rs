//! Checks the resources of the types that come with Puppet.

use std::sync::Arc;

use strata_files::{Entries, path};
use strata_value::{Key, Value};

use super::platform::Platform;
use super::values::{self, Rule};
use super::{Run, namevar_of, string_of, value_of};
use crate::catalog::Resource;
use crate::ruby::types::may_add_attributes;
use crate::value::text::{as_text, shown};
use crate::value::{View, flat, text_of, view};
use crate::{Environment, ParsedFile, opaque};

/// Lists the attributes of a type that Puppet's packages bring as a module.
fn vendored_attributes(ty: &str) -> Option<Vec<Key>> {
    let names = match ty {
        "Augeas" => {
            "changes context force incl lens load_path onlyif returns root show_diff type_check"
        }
        "Cron" => {
            "command ensure environment hour minute month monthday special target user weekday"
        }
        "Host" => "comment ensure host_aliases ip target",
        "Mailalias" => "ensure file recipient target",
        "Mount" => "atboot blockdevice device dump ensure fstype options pass remounts target",
        "Selboolean" => "persistent value",
        "Selmodule" => "ensure selmoduledir selmodulepath syncversion",
        "Ssh_authorized_key" => "drop_privileges ensure key options target type user",
        // A provider of augeasproviders_ssh adds the second, and that module may be missing.
        "Sshkey" => "ensure hash_hostname host_aliases key target type",
        "Yumrepo" => {
            "assumeyes bandwidth baseurl cost countme deltarpm_metadata_percentage deltarpm_percentage \
            descr enabled enablegroups ensure exclude failovermethod gpgcakey gpgcheck gpgkey \
            http_caching include includepkgs keepalive metadata_expire metalink minrate mirrorlist \
            mirrorlist_expire module_hotfixes password payload_gpgcheck priority protect proxy \
            proxy_password proxy_username repo_gpgcheck retries s3_enabled skip_if_unavailable \
            sslcacert sslclientcert sslclientkey sslverify target throttle timeout username"
        }
        _ => return None,
    };
    Some(names.split(' ').chain(["provider"]).map(Key::new).collect())
}

fn providers(ty: &str) -> Option<&'static str> {
    Some(match ty {
        "Exec" => "posix shell windows",
        "File" => "posix windows",
        "Group" => "aix directoryservice groupadd ldap pw windows_adsi",
        "Package" => {
            "aix appdmg apple apt aptitude aptrpm blastwave dnf dnfmodule dpkg fink freebsd gem hpux \
            macports nim openbsd opkg pacman pip pip2 pip3 pkg pkgdmg pkgin pkgng pkgutil portage ports \
            portupgrade puppet_gem puppetserver_gem rpm rug sun sunfreeware tdnf up2date urpmi windows \
            xbps yum zypper"
        }
        "Service" => {
            "base bsd daemontools debian freebsd gentoo init launchd openbsd openrc openwrt rcng redhat \
            runit service smf src systemd upstart windows"
        }
        "User" => "aix directoryservice hpux ldap openbsd pw user_role_add useradd windows_adsi",
        _ => return None,
    })
}

impl Environment {
    /// Lists the attributes of a type in Ruby that is not in the module path, if they are known.
    pub(crate) fn vendored_attributes(&self, ty: &str) -> Option<Vec<Key>> {
        vendored_attributes(ty).filter(|_| !self.has_extending_provider(ty))
    }

    pub(super) fn has_extending_provider(&self, ty: &str) -> bool {
        self.provider_files(ty).iter().any(|it| may_add_attributes(it.text()))
    }

    /// Lists the files of the providers that modules have for a type.
    pub(super) fn provider_files(&self, ty: &str) -> Arc<[Arc<ParsedFile>]> {
        let ty = ty.to_ascii_lowercase();
        self.providers.get(Key::new(&ty), || {
            let mut all = Vec::new();
            for home in self.module_directories().iter().chain([&self.layout.directory]) {
                let directory = path::join(home, &format!("lib/puppet/provider/{ty}"));
                let names = self.files.list(&directory, Entries::All).ok().flatten();
                for name in names.iter().flatten() {
                    if name.rsplit('.').next() == Some("rb")
                        && let Ok(Some(file)) = self.file(&format!("{directory}/{name}"))
                    {
                        all.push(file);
                    }
                }
            }
            all.into()
        })
    }
}

impl Run<'_> {
    pub(super) fn check_built_in(&mut self, at: usize) {
        let resource = self.index.all[at];
        for entry in &resource.parameters {
            let attribute = entry.key.as_str().unwrap_or_default();
            let rule = values::of_attribute(resource.ty, attribute)
                .or_else(|| self.rule_of_provider(resource, attribute));
            self.check_value(at, attribute, &entry.value, rule);
        }
        match resource.ty {
            "File" => self.check_file(at),
            "Exec" => self.check_exec(at),
            "Tidy" => self.check_tidy(at),
            "Package" if value_of(resource, "name").is_some_and(|it| it.as_seq().is_some()) => {
                self.refuse(at, Some("name"), "cannot have an array as its `name`");
            }
            // These have several attributes as their name.
            "Package" | "Sshkey" => {}
            _ => {
                if let Some(name) = string_of(resource, "name") {
                    self.claim_name(at, name.to_owned());
                }
            }
        }
        if let Some(own) = providers(resource.ty) {
            self.check_provider(at, own);
        }
        self.check_metaparameters(at, &[]);
    }

    /// `own` are the attributes that the type defines itself.
    pub(super) fn check_metaparameters(&mut self, at: usize, own: &[Key]) {
        const SCHEDULES: [&str; 6] = ["puppet", "hourly", "daily", "weekly", "monthly", "never"];
        let resource = self.index.all[at];
        for entry in &resource.parameters {
            let attribute = entry.key.as_str().unwrap_or_default();
            if !matches!(attribute, "loglevel" | "noop" | "schedule") || own.contains(&entry.key) {
                continue;
            }
            self.check_value(at, attribute, &entry.value, values::of_metaparameter(attribute));
            if attribute == "schedule"
                && let Some(name) = text_of(&entry.value)
                && !SCHEDULES.contains(&name.as_str())
                && self.lacks("Schedule", name)
            {
                let problem = format!("needs the missing `Schedule[{}]`", shown(&entry.value));
                self.refuse(at, Some(attribute), &problem);
            }
        }
    }

    fn lacks(&self, ty: &str, name: &str) -> bool {
        let reference = format!("{ty}[{name}]");
        self.index.find(ty, name).is_none()
            && !self.catalog.may_have(&reference)
            && !self.catalog.resources.iter().any(|it| it.is_named(&reference))
    }

    pub(super) fn check_value(
        &mut self,
        at: usize,
        attribute: &str,
        value: &Value,
        rule: Option<Rule>,
    ) {
        let Some(rule) = rule else { return };
        if flat(value).iter().any(|it| rule.refuses(it, self.machine.platform)) {
            let problem = format!("is refused: `{attribute}` must be {}", rule.expectation());
            self.refuse(at, Some(attribute), &problem);
        }
    }

    /// A provider ignores the attributes that it has no feature for, so these need the usual one.
    fn rule_of_provider(&self, resource: &Resource, attribute: &str) -> Option<Rule> {
        let rule = match (resource.ty, attribute, self.machine.platform) {
            ("Service", "enable", Platform::Windows) => Rule::OneOf("true false manual delayed"),
            ("Service", "enable", Platform::Unknown) => {
                Rule::OneOf("true false mask manual delayed")
            }
            ("Service", "enable", _) => Rule::OneOf("true false mask"),
            ("Exec", "user", Platform::Windows) => Rule::Text(|_| false, "left out on Windows"),
            ("User", _, Platform::Linux) => values::of_linux_user(attribute)?,
            _ => return None,
        };
        has_provider(resource, &["systemd", "useradd", "windows"]).then_some(rule)
    }

    /// `own` has the names of those that come with the type.
    pub(super) fn check_provider(&mut self, at: usize, own: &str) {
        let resource = self.index.all[at];
        let Some(value) = value_of(resource, "provider") else { return };
        let Some(name) = text_of(value) else { return };
        let may_exist = own.split(' ').any(|it| it == name.as_str())
            || self.machine.is_sample
            || self.environment.layout.lacks_modules()
            || self
                .environment
                .provider_files(resource.ty)
                .iter()
                .any(|it| it.text().contains(name.as_str()));
        if !may_exist {
            self.refuse(
                at,
                Some("provider"),
                &format!("has the unknown provider `{}`", shown(value)),
            );
        }
    }

    fn check_file(&mut self, at: usize) {
        let resource = self.index.all[at];
        if value_of(resource, "path").is_none() && !resource.has_opaque_attributes {
            self.check_value(at, "path", &resource.title, Some(Rule::AbsolutePath));
        }
        if let Some(path) = file_path(resource).filter(|it| resource.title.as_str() != Some(it)) {
            self.claim_name(at, path);
        }
        let is_set =
            |it: &Value| !opaque::is_any(it) && it.as_seq().is_none_or(|it| !it.is_empty());
        let creators = [
            ("content", value_of(resource, "content")),
            ("source", value_of(resource, "source")),
            ("target", link_target(resource)),
        ];
        let mut given = creators.into_iter().filter(|it| it.1.is_some_and(is_set)).map(|it| it.0);
        if let (Some(first), Some(second)) = (given.next(), given.next()) {
            if value_of(resource, second).is_some() {
                self.refuse(at, Some(second), &format!("has both `{first}` and `{second}`"));
            } else {
                self.refuse(
                    at,
                    Some("ensure"),
                    &format!("has `{first}`, but `ensure` makes it a link"),
                )
                .hint = Some(
                    "any value but `present`, `absent`, `file`, `directory` and `link` is a target"
                        .to_owned(),
                );
            }
        }
        if string_of(resource, "recurse") == Some("remote") && is_unset(resource, "source") {
            self.refuse(at, Some("recurse"), "needs a `source` for a remote recursion");
        }
        if let Some(bucket) = string_of(resource, "backup")
            && !bucket.starts_with('.')
            && !matches!(bucket, "puppet" | "true" | "false")
            && self.lacks("Filebucket", bucket)
        {
            self.refuse(at, Some("backup"), "has a `backup` that names no filebucket");
        }
    }

    fn check_exec(&mut self, at: usize) {
        let resource = self.index.all[at];
        if !is_unset(resource, "path") || !has_provider(resource, &["posix", "windows"]) {
            return;
        }
        let is_relative = |it: &Command<'_>| {
            let program = it.text.split(' ').next().unwrap_or_default();
            // Puppet takes a quoted program from the start of any line.
            let quoted = it.text.lines().find_map(|it| it.strip_prefix(['"', '\'']));
            ![Some(program), quoted]
                .into_iter()
                .flatten()
                .any(|it| self.machine.platform.is_absolute(it))
        };
        if let Some(Command { attribute, .. }) = commands_of(resource).into_iter().find(is_relative)
        {
            self.refuse(
                at,
                Some(attribute),
                &format!("has no `path` to find the program of `{attribute}`"),
            )
            .hint = Some("set `path`, or write the program's absolute path".to_owned());
        }
    }

    fn check_tidy(&mut self, at: usize) {
        let resource = self.index.all[at];
        let is_flat = is_unset(resource, "recurse")
            || value_of(resource, "recurse")
                .is_some_and(|it| matches!(&*as_text(it), "0" | "false"));
        if is_flat && value_of(resource, "matches").is_some_and(|it| !opaque::is_any(it)) {
            self.refuse(at, Some("matches"), "needs `recurse` for its `matches`");
        }
    }
}

pub(super) fn is_unset(resource: &Resource, attribute: &str) -> bool {
    !resource.has_opaque_attributes && value_of(resource, attribute).is_none()
}

/// Whether a resource is certain to have one of these providers, or the default one.
fn has_provider(resource: &Resource, names: &[&str]) -> bool {
    is_unset(resource, "provider")
        || string_of(resource, "provider").is_some_and(|it| names.contains(&it))
}

/// Returns the path of a file as the agent cleans it.
pub(super) fn file_path(resource: &Resource) -> Option<String> {
    let path = text_of(namevar_of(resource, "path")?)?;
    let may_be_untidy = path.ends_with('/') || path.contains("//") || path.contains("/.");
    let is_cleaned =
        may_be_untidy && path.starts_with('/') && !path.starts_with("//") && !path.contains('\\');
    Some(if is_cleaned { strata_files::path::clean(path) } else { path.to_string() })
}

pub(super) fn link_target(resource: &Resource) -> Option<&Value> {
    const KINDS: [&str; 6] = ["absent", "directory", "false", "file", "link", "present"];
    let is_target = |ensure: &&Value| match view(ensure) {
        View::String(text) => !KINDS.contains(&text.as_str()),
        other => matches!(other, View::Bool(true)),
    };
    value_of(resource, "target").or_else(|| value_of(resource, "ensure").filter(is_target))
}

/// A known command line of an `exec`. Of one in the form of an array, it has only the program.
pub(super) struct Command<'r> {
    pub attribute: &'static str,
    pub text: &'r str,
}

pub(super) fn commands_of(resource: &Resource) -> Vec<Command<'_>> {
    fn elements(value: &Value) -> &[Value] {
        if let View::Array(list) = view(value) { list } else { std::slice::from_ref(value) }
    }
    let mut values = Vec::new();
    values.extend(namevar_of(resource, "command").map(|it| ("command", it)));
    values.extend(value_of(resource, "refresh").map(|it| ("refresh", it)));
    for attribute in ["onlyif", "unless"] {
        values.extend(
            value_of(resource, attribute).into_iter().flat_map(elements).map(|it| (attribute, it)),
        );
    }
    let known =
        |(attribute, value)| Some(Command { attribute, text: text_of(elements(value).first()?)? });
    values.into_iter().filter_map(known).collect()
}

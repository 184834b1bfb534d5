//! Finds the user's secrets for Terraform modules, where `tofu` and Terragrunt look for them.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::{env, fs};

use strata_diagnostics::Diagnostic;
use strata_fetch::FETCH;
use strata_fetch::modules::Servers;
use strata_files::path::PathExt as _;
use strata_terraform::{CliConfiguration, Package};
use strata_value::{Key, json};

use super::Context;
use crate::output::brief::first_of;
use crate::remote::variable;
use crate::report::one_line;

const TERRAGRUNT_TOKEN: &str = "TG_TF_REGISTRY_TOKEN";
const PUBLIC_REGISTRIES: [&str; 2] = ["registry.opentofu.org", "registry.terraform.io"];

/// The servers with their secrets, and the means to get further tokens.
pub(super) struct Credentials<'c> {
    pub servers: Servers,
    context: &'c Context<'c>,
    /// The name and the arguments of the `credentials_helper`.
    helper: Option<(String, Vec<String>)>,
    /// The hosts that the helper was asked for.
    asked: BTreeSet<String>,
    /// The host that the token of Terragrunt is for, and that token.
    of_terragrunt: Option<(String, String)>,
}

impl<'c> Credentials<'c> {
    /// Reads the CLI configuration, the variables `TF_TOKEN_…`, which win over it, and `.netrc`.
    pub(super) fn read(context: &'c Context<'c>) -> Self {
        let mut configuration = CliConfiguration::default();
        for file in configuration_files() {
            if let Ok(text) = fs::read_to_string(&file)
                && !configuration.add_file(&text)
            {
                let message =
                    format!("cannot parse `{}`, so its tokens are not used", file.slashed());
                let hint = "correct its syntax, or set `TF_TOKEN_HOST`";
                context.show(Diagnostic::warning(FETCH, message).hint(hint));
            }
        }
        for (name, token) in env::vars_os() {
            if let Some(host) = name.to_str().and_then(|name| name.strip_prefix("TF_TOKEN_"))
                && let Some(token) = token.to_str()
            {
                configuration.set_token(&host.replace("__", "-").replace('_', "."), token);
            }
        }
        let servers = Servers {
            http: context.http(),
            registry_tokens: configuration.tokens,
            registry_addresses: configuration.addresses,
            logins: logins(),
            ..Servers::default()
        };
        let helper = configuration.helper;
        Self { servers, context, helper, asked: BTreeSet::new(), of_terragrunt: None }
    }

    /// Decides which host gets the token of Terragrunt. `registries` lists those that the sources of units name.
    ///
    /// The variable names no host, and Terragrunt sends it to any. Here it is for the only private registry that has no
    /// token of its own, so a change that names another one does not get it.
    pub(super) fn place_token_of_terragrunt(
        &mut self,
        registries: impl FnOnce() -> BTreeSet<String>,
    ) {
        let Some(token) = variable(TERRAGRUNT_TOKEN) else { return };
        let mut hosts = registries();
        hosts.retain(|host| {
            !PUBLIC_REGISTRIES.contains(&host.as_str())
                && !self.servers.registry_tokens.contains_key(host)
        });
        if hosts.len() > 1 {
            let message = format!(
                "`{TERRAGRUNT_TOKEN}` is not used, because it may be for {}",
                first_of(&hosts)
            );
            let warning = Diagnostic::warning(FETCH, one_line(&message));
            self.context.show(warning.hint("give each registry its own `TF_TOKEN_HOST`"));
        } else {
            self.of_terragrunt = hosts.pop_first().map(|host| (host, token));
        }
    }

    /// Gets a token for the registry of a package, unless that has one.
    pub(super) fn prepare_for(&mut self, package: &Package) {
        let Package::Registry { host, .. } = package else { return };
        if self.servers.registry_tokens.contains_key(host) || !self.asked.insert(host.clone()) {
            return;
        }
        let of_terragrunt = self.of_terragrunt.take_if(|(own, _)| own == host);
        if let Some(token) = self.ask_helper(host).or(of_terragrunt.map(|(_, token)| token)) {
            self.servers.registry_tokens.insert(host.clone(), token);
        }
    }

    /// Runs the plugin (Terraform, "Credentials Helpers"). Its output may have a token, so no message quotes it.
    fn ask_helper(&self, host: &str) -> Option<String> {
        let (name, arguments) = self.helper.as_ref()?;
        let answer = find_helper(name).and_then(|program| {
            let mut command = Command::new(program);
            let output =
                command.args(arguments).args(["get", host]).stdin(Stdio::null()).output().ok()?;
            let text = String::from_utf8(output.stdout).ok().filter(|_| output.status.success())?;
            json::parse(&text).ok()
        });
        let Some(answer) = answer else {
            let message = format!("the credentials helper `{name}` gives no answer for `{host}`");
            let warning = Diagnostic::warning(FETCH, one_line(&message));
            self.context.show(
                warning.hint("check that it is in `~/.terraform.d/plugins`, and that it runs"),
            );
            return None;
        };
        Some(answer.as_map()?.get(Key::new("token"))?.as_str()?.to_owned())
    }
}

/// Lists the files of the CLI configuration. Later ones win.
fn configuration_files() -> Vec<PathBuf> {
    let directory = configuration_directory();
    if let Some(file) = variable("TF_CLI_CONFIG_FILE").or_else(|| variable("TERRAFORM_CONFIG")) {
        // OpenTofu reads only that file. A token of `tofu login` is still right for a host that it lacks.
        let of_login = directory.map(|directory| directory.join("credentials.tfrc.json"));
        return of_login.into_iter().chain([file.into()]).collect();
    }
    let names =
        if cfg!(windows) { ["tofu.rc", "terraform.rc"] } else { [".tofurc", ".terraformrc"] };
    let mut candidates = Vec::new();
    if let Some(home) = home() {
        candidates.extend(names.map(|name| home.join(name)));
    }
    candidates.extend(xdg_directory("XDG_CONFIG_HOME").map(|directory| directory.join("tofurc")));
    let mut files = Vec::from_iter(candidates.into_iter().find(|file| file.exists()));
    for file in directory.as_deref().map_or_default(entries) {
        let name = file.slashed();
        if [".tfrc", ".tfrc.json"].iter().any(|extension| name.ends_with(extension)) {
            files.push(file);
        }
    }
    files
}

fn configuration_directory() -> Option<PathBuf> {
    let name = if cfg!(windows) { "terraform.d" } else { ".terraform.d" };
    let usual = home().map(|home| home.join(name)).filter(|directory| directory.exists());
    usual.or_else(|| xdg_directory("XDG_CONFIG_HOME"))
}

/// Looks in the user's directories of plugins, and in their subdirectories for each system. The last name wins.
fn find_helper(name: &str) -> Option<PathBuf> {
    let stem = format!("terraform-credentials-{name}");
    let mut found = Vec::new();
    for directory in
        [configuration_directory(), xdg_directory("XDG_DATA_HOME")].into_iter().flatten()
    {
        for entry in entries(&directory.join("plugins")) {
            found.extend(entries(&entry));
            found.push(entry);
        }
    }
    found.into_iter().rfind(|file| {
        let rest = file.file_name().and_then(|name| name.to_str()?.strip_prefix(&stem));
        file.is_file()
            && rest.is_some_and(|rest| matches!(rest, "" | ".exe") || rest.starts_with("_v"))
    })
}

fn home() -> Option<PathBuf> {
    if cfg!(windows) { variable("APPDATA").map(PathBuf::from) } else { env::home_dir() }
}

fn xdg_directory(name: &str) -> Option<PathBuf> {
    Some(Path::new(&variable(name)?).join("opentofu"))
}

/// Lists a directory in order. A missing one is empty.
fn entries(directory: &Path) -> Vec<PathBuf> {
    let mut paths: Vec<_> =
        fs::read_dir(directory).into_iter().flatten().flatten().map(|entry| entry.path()).collect();
    paths.sort();
    paths
}

/// Reads the user and the password of each `machine` in `.netrc`. The entry `default` names no host, so it is left out.
fn logins() -> BTreeMap<String, (String, String)> {
    let name = if cfg!(windows) { "_netrc" } else { ".netrc" };
    let file = variable("NETRC").map(PathBuf::from).or_else(|| Some(env::home_dir()?.join(name)));
    let text = file.and_then(|file| fs::read_to_string(file).ok()).unwrap_or_default();
    let lines = text.lines().filter(|line| !line.trim_start().starts_with('#'));
    let mut words = lines.flat_map(str::split_whitespace);
    let mut logins = BTreeMap::<String, (String, String)>::new();
    // The host of the current entry. Only the first entry for a host counts.
    let mut host = None;
    while let Some(keyword) = words.next() {
        if matches!(keyword, "default" | "macdef") {
            host = None;
        } else if keyword == "machine" {
            host = words.next().map(str::to_lowercase).filter(|host| !logins.contains_key(host));
        } else if let Some(host) = &host {
            let value = words.next().unwrap_or_default().to_owned();
            let (user, password) = logins.entry(host.clone()).or_default();
            match keyword {
                "login" => *user = value,
                "password" => *password = value,
                _ => {}
            }
        }
    }
    logins
}

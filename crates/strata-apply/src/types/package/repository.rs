//! The `repository` type.

use std::path::{Path, PathBuf};

use super::index::{self, Owe, Update};
use super::sources::{self, Trial};
use super::{find_provider, manager};
use crate::Outcome;
use crate::change::{Change, Step as _};
use crate::host::{Caches, Host};
use crate::problem::{Problem, Result};
use crate::schema::package::Provider;
use crate::schema::path::{Absent, Access, Content, File};
use crate::schema::repository::{Definition, Ensure, Format, Repository};
use crate::types::path::{self, PathStep};
use crate::types::{Desired, Refresh};

const HEADER: &str = "# Managed by Strata. Changes will be overwritten.\n";

impl Desired for Repository {
    fn check(&self, host: &mut Host, _: Option<Refresh>) -> Result<Change> {
        let provider = find_provider(host, self.provider)?;
        let mut change = match &self.ensure {
            Ensure::IndexOnly => Change::new(Outcome::Changed),
            Ensure::Present(definition) => self.define(host, self.format(provider)?, definition)?,
            // Both package managers ignore the index of a repository that is not listed.
            Ensure::Absent => return self.remove(host, self.format(provider)?),
        };
        let manager = manager(provider);
        let has_changed = !change.steps.is_empty();
        let is_owed =
            matches!(self.ensure, Ensure::Present(_)) && index::is_owed(host, &self.name)?;
        let is_stale = match self.max_age {
            Some(max_age) => index::is_stale(host, manager, max_age)?,
            None => false,
        };
        let action = if has_changed {
            "update the index"
        } else if is_owed {
            "update the index, which an earlier run left undone"
        } else if is_stale {
            "update the index, to meet `max_age`"
        } else {
            return Ok(Change::none());
        };
        change.is_upkeep = !has_changed && !is_owed;
        let update = Update { manager, repository: self.name.clone(), needs_all: is_stale };
        Ok(change.action(action).step(update))
    }

    fn prepare(&self, host: &mut Host) -> Result<()> {
        let provider = find_provider(host, self.provider)?;
        match self.ensure {
            Ensure::IndexOnly => Ok(()),
            Ensure::Present(_) | Ensure::Absent => self.format(provider).map(drop),
        }
    }

    fn admit(&self, _: &mut Caches) -> Result<()> {
        match (&self.ensure, self.provider) {
            (Ensure::IndexOnly, _) | (_, None) => Ok(()),
            (_, Some(provider)) => self.format(provider).map(drop),
        }
    }

    fn subject(&self) -> Option<String> {
        Some(self.name.clone())
    }

    fn replaces_files(&self) -> bool {
        true
    }

    fn paths(&self) -> Vec<PathBuf> {
        self.files()
    }
}

impl Repository {
    /// Returns the host's format, if the properties fit it.
    fn format(&self, provider: Provider) -> Result<Format> {
        match (Format::of(provider), provider) {
            (Some(format), _) if self.formats().contains(&format) => Ok(format),
            (_, Provider::Apt) => Err(Problem::certain("a repository for apt needs `suites`")
                .help("for example `suites = [\"stable\"]` and `components = [\"main\"]`")),
            (_, Provider::Dnf) => Err(Problem::certain("a repository for dnf has no `suites`")
                .help("remove `suites`, and give the whole address in `url`")),
            (_, Provider::Apk) => Err(Problem::certain("for apk, a repository has only `max_age`")
                .help("manage `/etc/apk/repositories` with a `file` or a `line`")),
        }
    }

    /// Returns the steps that write the files, unless they would break the host's other sources.
    fn define(&self, host: &mut Host, format: Format, definition: &Definition) -> Result<Change> {
        let change = self.write(host, format, definition)?;
        if format == Format::Dnf {
            sources::require_unique_id(host, &self.name)?;
        } else if !change.steps.is_empty() {
            sources::warn_of_repeats(host, &self.name, definition)?;
        } else if let Err(problem) = sources::require_readable(host) {
            sources::warn_of_repeats(host, &self.name, definition)?;
            return Err(problem);
        }
        Ok(change)
    }

    /// Writes the key before the list that names it, and removes an old key last.
    fn write(&self, host: &mut Host, format: Format, definition: &Definition) -> Result<Change> {
        let list = format.list(&self.name);
        let exists = host.files.entry(&list)?.exists();
        let mut change = Change::new(if exists { Outcome::Changed } else { Outcome::Created });
        let mut key_path = None;
        if let Some(key) = &definition.key {
            let path = format.key(&self.name, key.is_armored);
            // A public key is not a secret, and apt reads it as the user `_apt`.
            let content = Content { bytes: key.bytes.clone(), is_secret: false };
            let mut file = check_file(host, &path, content)?;
            // Nobody can read a key's diff.
            (file.actions, file.diff) = (Vec::new(), None);
            change = absorb(change, file, "write", &path);
            key_path = Some(path);
        }
        let text = match format {
            Format::Apt => stanza(definition, key_path.as_deref()),
            Format::Dnf => repo(&self.name, definition, key_path.as_deref()),
        };
        let content = Content { bytes: text.into_bytes().into(), is_secret: definition.is_secret };
        let trial = Trial { format, name: self.name.clone(), content: content.bytes.clone() };
        let key_steps = change.steps.len();
        change = absorb(change, check_file(host, &list, content)?, "write", &list);
        change.actions.extend(self.removes_entries(host, format));
        let mut old_keys = Vec::from(format.keys(&self.name));
        old_keys.retain(|path| Some(path) != key_path.as_ref());
        change = remove_files(host, change, old_keys)?;
        if change.steps.is_empty() {
            return Ok(change);
        }

        change.steps.insert(0, Box::new(Owe(self.name.clone())));
        match format {
            Format::Apt => change.steps.insert(0, Box::new(trial)),
            Format::Dnf if is_disabled(definition) => {}
            // With `repo_gpgcheck`, the trial needs the key.
            Format::Dnf => change.steps.insert(1 + key_steps, Box::new(trial)),
        }
        Ok(change)
    }

    fn removes_entries(&self, host: &Host, format: Format) -> Option<String> {
        match sources::other_entries(host, format, &self.name) {
            0 => None,
            1 => Some("removes 1 other entry of the file".to_owned()),
            others => Some(format!("removes {others} other entries of the file")),
        }
    }

    fn remove(&self, host: &mut Host, format: Format) -> Result<Change> {
        let mut change =
            remove_files(host, Change::new(Outcome::Removed), format.files(&self.name))?;
        if change.steps.is_empty() {
            host.pending.require_known(&format.list(&self.name))?;
            return Ok(Change::none());
        }
        change.actions.extend(self.removes_entries(host, format));
        Ok(change)
    }
}

fn is_disabled(definition: &Definition) -> bool {
    let is_false = |value: &str| matches!(&*value.to_lowercase(), "0" | "no" | "false" | "off");
    definition.options.iter().any(|(name, value)| name == "enabled" && is_false(value))
}

/// Checks a file with this content, and creates its directory if needed.
fn check_file(host: &mut Host, path: &Path, content: Content) -> Result<Change> {
    let mode = if content.is_secret { 0o600 } else { 0o644 };
    let access = Access { mode: Some(mode), ..Access::default() };
    let file = File::with_content(path.to_owned(), content, access);
    let missing = path::missing_directories(host, path.parent().unwrap_or(path))?;
    if missing.is_empty() {
        return file.check(host, None);
    }
    // The file's check must see the directories, but only the steps may leave a trace.
    let files = host.files.clone();
    let mut directories = Change::none();
    for (directory, attributes) in missing {
        let step = PathStep::CreateDirectory(directory, attributes);
        step.assume(host);
        directories = directories.step(step);
    }
    let change = file.check(host, None);
    host.files = files;
    let mut change = change?;
    change.steps.splice(..0, directories.steps);
    Ok(change)
}

fn remove_files(host: &mut Host, mut change: Change, paths: Vec<PathBuf>) -> Result<Change> {
    for path in paths {
        if host.files.entry(&path)?.exists() {
            let removal = Absent { path: path.clone(), force: false }.check(host, None)?;
            change = absorb(change, removal, "remove", &path);
        }
    }
    Ok(change)
}

/// Adds the change of one file to that of the repository.
fn absorb(mut change: Change, file: Change, verb: &str, path: &Path) -> Change {
    if !file.steps.is_empty() {
        change.actions.push(format!("{verb} {}", path.display()));
        change.actions.extend(file.actions);
        change.diff = file.diff.or(change.diff);
        change.steps.extend(file.steps);
    }
    change
}

/// See "DEB822-STYLE FORMAT" in `sources.list(5)`.
fn stanza(definition: &Definition, key: Option<&Path>) -> String {
    let fields = vec![
        ("Types", "deb".to_owned()),
        ("URIs", definition.url.clone()),
        ("Suites", definition.suites.join(" ")),
        ("Components", definition.components.join(" ")),
        ("Architectures", definition.architectures.join(" ")),
        ("Signed-By", key.map_or_default(|key| key.display().to_string())),
        ("Trusted", if definition.is_trusted { "yes" } else { "" }.to_owned()),
    ];
    format!("{HEADER}{}", lines(fields, definition, ": "))
}

/// See "REPO OPTIONS" in `dnf.conf(5)`.
fn repo(name: &str, definition: &Definition, key: Option<&Path>) -> String {
    let fields = vec![
        ("name", name.to_owned()),
        ("baseurl", definition.url.clone()),
        ("enabled", "1".to_owned()),
        ("gpgcheck", if definition.is_trusted { "0" } else { "1" }.to_owned()),
        ("gpgkey", key.map_or_default(|key| format!("file://{}", key.display()))),
    ];
    format!("{HEADER}[{name}]\n{}", lines(fields, definition, "="))
}

/// Writes the fields that have a value. The `options` replace fields of the same name.
fn lines<'a>(
    mut fields: Vec<(&'a str, String)>,
    definition: &'a Definition,
    separator: &str,
) -> String {
    for (name, value) in &definition.options {
        fields.retain(|(other, _)| !other.eq_ignore_ascii_case(name));
        fields.push((name, value.clone()));
    }
    let mut text = String::new();
    for (name, value) in fields.iter().filter(|(_, value)| !value.is_empty()) {
        text.extend([name, separator, value, "\n"]);
    }
    text
}

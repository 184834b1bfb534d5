//! The names of units (`systemd.unit(5)`, "Description").

use std::fmt;
use std::path::{Path, PathBuf};

use crate::properties::Properties;

const KINDS: &str = "service socket device mount automount swap target path timer slice scope";

const MAX_BYTES: usize = 255;

/// `web` and `web.service` are the same name. It displays as `web`.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Name {
    stem: String,
    kind: &'static str,
}

impl Name {
    pub(crate) fn new(text: &str) -> Self {
        let split = |kind| Some((text.strip_suffix(kind)?.strip_suffix('.')?, kind));
        let (stem, kind) = KINDS.split(' ').find_map(split).unwrap_or((text, "service"));
        Self { stem: stem.to_owned(), kind }
    }

    /// Refuses what a program would take for an option, a pattern or a path.
    pub(crate) fn read(p: &mut Properties<'_>) -> Self {
        p.require_public("name");
        let name = Self::new(&p.name());
        let full = name.full();
        if full.starts_with(['-', '.', '@'])
            || full.len() > MAX_BYTES
            || !full.chars().all(|c| c.is_ascii_alphanumeric() || "._+:~-@\\".contains(c))
        {
            let help =
                "use up to 255 letters, digits and `._+:~-@\\`; start with a letter or digit";
            p.invalid("name", "`name` is not a valid service name", help);
        } else if name.template().as_ref() == Some(&name) {
            p.invalid("name", "`name` is a template", "name an instance, for example `web@1`");
        }
        name
    }

    /// Returns the unit that a file defines or extends, if it is in a directory of units.
    pub(crate) fn of_file(path: &Path) -> Option<Self> {
        let (directory, name) = (path.parent()?, path.file_name()?.to_str()?);
        if directory.ends_with("systemd/system") || directory == Path::new("/etc/init.d") {
            return Some(Self::new(name));
        }
        let unit = directory.file_name()?.to_str()?.strip_suffix(".d")?;
        directory.parent()?.ends_with("systemd/system").then(|| Self::new(unit))
    }

    /// Lists the units whose files it needs: itself, its template, and the service that it activates.
    pub(crate) fn definers(&self) -> Vec<Self> {
        let mut names = vec![self.clone()];
        if matches!(self.kind, "timer" | "socket" | "path") {
            names.push(Self { kind: "service", ..self.clone() });
        }
        let templates: Vec<_> = names.iter().filter_map(Self::template).collect();
        [names, templates].concat()
    }

    pub(crate) fn full(&self) -> String {
        format!("{}.{}", self.stem, self.kind)
    }

    pub(crate) fn is_service(&self) -> bool {
        self.kind == "service"
    }

    /// Returns `web@` for `web@1`.
    pub(crate) fn template(&self) -> Option<Self> {
        let (prefix, _) = self.stem.split_once('@')?;
        Some(Self { stem: format!("{prefix}@"), ..*self })
    }

    /// Returns the name that this one stands for, given the name of its unit file.
    pub(crate) fn defined_by(&self, file_name: &str) -> Self {
        let mut name = Self::new(file_name);
        if name.stem.ends_with('@') {
            name.stem.extend(self.stem.split_once('@').map(|(_, instance)| instance));
        }
        name
    }

    /// Returns the names of the directories with drop-ins, the most specific first.
    pub(crate) fn drop_in_directories(&self) -> Vec<String> {
        let prefix = self.stem.split('@').next().unwrap_or_default();
        let families = prefix.rmatch_indices('-').map(|(at, _)| &prefix[..=at]);
        let mut names = vec![self.full()];
        names.extend(self.template().map(|template| template.full()));
        names.extend(families.map(|family| format!("{family}.{}", self.kind)));
        names.push(self.kind.to_owned());
        names.into_iter().map(|name| name + ".d").collect()
    }

    pub(crate) fn init_script(&self) -> PathBuf {
        Path::new("/etc/init.d").join(self.to_string())
    }
}

impl fmt::Display for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_service() { f.write_str(&self.stem) } else { f.write_str(&self.full()) }
    }
}

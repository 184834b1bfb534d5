//! Reads unit files that systemd has not loaded yet, because they are new or only planned.

use std::collections::{BTreeMap, HashMap};
use std::path::{Path, PathBuf};

use super::unit::Definition;
use super::{Install, Name, Unit};
use crate::host::{Entry, Files, Host};
use crate::problem::Result;

const LOCAL: &str = "/etc/systemd/system";

/// See `systemd.unit(5)`, "Unit File Load Path". The first directory wins.
pub(super) const LOAD_PATH: [&str; 13] = [
    "/etc/systemd/system.control",
    "/run/systemd/system.control",
    "/run/systemd/transient",
    "/run/systemd/generator.early",
    LOCAL,
    "/etc/systemd/system.attached",
    "/run/systemd/system",
    "/run/systemd/system.attached",
    "/run/systemd/generator",
    "/usr/local/lib/systemd/system",
    "/lib/systemd/system",
    "/usr/lib/systemd/system",
    "/run/systemd/generator.late",
];

const MASK: &str = "/dev/null";

/// The entries of the load path by name, in the order of precedence.
pub(super) struct UnitFiles(HashMap<String, Vec<PathBuf>>);

/// The words assigned to each key. The keys read here need no section to tell them apart.
#[derive(Default)]
struct Settings(HashMap<String, Vec<String>>);

impl UnitFiles {
    pub(super) fn list(files: &Files) -> Result<Self> {
        let mut index: HashMap<_, Vec<_>> = HashMap::new();
        for directory in LOAD_PATH {
            for entry in files.list_or_empty(Path::new(directory))? {
                index.entry(file_name(&entry.path)).or_default().push(entry.path);
            }
        }
        Ok(Self(index))
    }

    /// Returns a unit's real name, and the resolved paths of its file and then its drop-ins.
    pub(super) fn find(&self, files: &Files, name: &Name) -> Result<(Name, Vec<PathBuf>)> {
        let mut name = name.clone();
        let mut file = self.unit_file(files, &name)?;
        // A link within the load path is an alias, whose target may be overridden in turn.
        if let Some(real) = file.as_deref().map(file_name).filter(|real| self.0.contains_key(real))
        {
            name = name.defined_by(&real);
            file = self.unit_file(files, &name)?;
        }
        let mut drop_ins = BTreeMap::new();
        if file.as_ref().is_some_and(|file| file != Path::new(MASK)) {
            for directory in name.drop_in_directories().iter().flat_map(|name| self.named(name)) {
                for Entry { path, .. } in files.list_or_empty(directory)? {
                    let name = file_name(&path);
                    if path.extension() == Some("conf".as_ref()) && !name.starts_with('.') {
                        drop_ins.entry(name).or_insert(files.target(&path)?.path);
                    }
                }
            }
        }
        Ok((name, file.into_iter().chain(drop_ins.into_values()).collect()))
    }

    /// Corrects systemd's report if the unit's files have changed since, or will.
    pub(super) fn update(&self, host: &Host, unit: &mut Unit) -> Result<()> {
        let files = &host.files;
        let (name, paths) = self.find(files, &unit.name)?;
        let is_planned = |path| files.planned_in(path).next().is_some();
        if paths.is_empty() {
            host.pending.require_known(&Path::new(LOCAL).join(name.full()))?;
            if unit.install == Install::Missing && files.target(&name.init_script())?.exists() {
                unit.install = Install::Disabled;
            } else if let Some(old) = unit.files.first()
                && (old == Path::new(MASK) || !files.target(old)?.exists())
            {
                unit.install = Install::Missing;
            }
        } else if unit.is_outdated || paths != unit.files || paths.iter().any(|p| is_planned(p)) {
            // The content of a planned download is not known.
            for path in paths.iter().filter(|path| is_planned(path)) {
                host.pending.require_known(path)?;
            }
            let settings = Settings::read(files, &paths)?;
            if paths[0] == Path::new(MASK) || files.read(&paths[0])?.is_empty() {
                unit.install = Install::Masked;
            } else if !matches!(unit.install, Install::Enabled | Install::Disabled) {
                let is_wanted = is_wanted(files, &name)?;
                unit.install = if is_wanted { Install::Enabled } else { settings.install() };
            }
            unit.definition = settings.definition(&name);
            unit.name = name;
        }
        Ok(())
    }

    fn named(&self, name: &str) -> &[PathBuf] {
        self.0.get(name).map_or(&[], Vec::as_slice)
    }

    fn unit_file(&self, files: &Files, name: &Name) -> Result<Option<PathBuf>> {
        let first = |name: &Name| self.named(&name.full()).first();
        let Some(path) = first(name).or_else(|| first(&name.template()?)) else { return Ok(None) };
        let target = files.target(path)?;
        Ok((target.exists() || target.path == Path::new(MASK)).then_some(target.path))
    }
}

impl Settings {
    /// See `systemd.syntax(7)`. An empty value resets a list.
    fn read(files: &Files, paths: &[PathBuf]) -> Result<Self> {
        let mut settings = Self::default();
        for path in paths.iter().filter(|path| *path != Path::new(MASK)) {
            let text = String::from_utf8_lossy(&files.read(path)?).into_owned();
            let lines = text.lines().map(str::trim).filter(|line| !line.starts_with(['#', ';']));
            let text = lines.collect::<Vec<_>>().join("\n").replace("\\\n", " ");
            for (key, value) in text.lines().filter_map(|line| line.split_once('=')) {
                let words = settings.0.entry(key.trim().to_owned()).or_default();
                if value.is_empty() {
                    words.clear();
                }
                words.extend(value.split_whitespace().map(str::to_owned));
            }
        }
        Ok(settings)
    }

    fn install(&self) -> Install {
        if self.has(&["WantedBy", "RequiredBy", "UpheldBy", "Alias"]) {
            return Install::Disabled;
        }
        Install::Fixed(if self.has(&["Also"]) { "indirect" } else { "static" }.into())
    }

    fn definition(&self, name: &Name) -> Definition {
        let last = |key| self.words(&[key]).last().unwrap_or_default().to_ascii_lowercase();
        let remains = matches!(&*last("RemainAfterExit"), "1" | "yes" | "y" | "true" | "t" | "on");
        let reloads = self.has(&["ExecReload"]) || last("Type") == "notify-reload";
        Definition {
            is_oneshot: last("Type") == "oneshot" && !remains,
            cannot_reload: name.is_service() && !reloads && !self.has(&["PropagatesReloadTo"]),
            dependencies: self.words(&["Wants", "Requires", "BindsTo"]).map(Name::new).collect(),
            conflicts: self.words(&["Conflicts"]).map(Name::new).collect(),
        }
    }

    fn has(&self, keys: &[&str]) -> bool {
        self.words(keys).next().is_some()
    }

    fn words(&self, keys: &[&str]) -> impl Iterator<Item = &str> {
        keys.iter().filter_map(|key| self.0.get(*key)).flatten().map(String::as_str)
    }
}

pub(super) fn file_name(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

/// Whether a link such as `multi-user.target.wants/web.service` enables the unit.
fn is_wanted(files: &Files, name: &Name) -> Result<bool> {
    for directory in files.list_or_empty(Path::new(LOCAL))?.iter().filter(|e| e.is_directory()) {
        if files.entry(&directory.path.join(name.full()))?.is_link() {
            return Ok(true);
        }
    }
    Ok(false)
}

//! A Puppet environment: its name, its `environment.conf` and its `modulepath`.

mod conf;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use strata_diagnostics::{Diagnostic, Report};
use strata_files::path::{PathExt as _, clean, split_list};
use strata_files::{Files, escape_glob};

use crate::Layout;
pub use conf::EnvironmentConf;

const DEFAULT_CODEDIR: &str = "/etc/puppetlabs/code";
const DEFAULT_CONFDIR: &str = "/etc/puppetlabs/puppet";
const DEFAULT_MODULEPATH: &str = "modules:$basemodulepath";
/// The second entry of Puppet's default `basemodulepath`.
const VENDOR_MODULES: &str = "/opt/puppetlabs/puppet/modules";

/// The Puppet settings that determine where modules are. Unset ones get Puppet's defaults.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Settings {
    /// Module directories, separated by `:` or, on Windows, `;`. Overrides `environment.conf`.
    pub modulepath: Option<String>,
    /// Module directories for all environments, separated in the same way.
    pub basemodulepath: Option<String>,
    /// The directory that contains `environments` and the shared `modules`.
    pub codedir: Option<PathBuf>,
    /// Puppet's configuration directory.
    pub confdir: Option<PathBuf>,
    /// The directory that contains the environments.
    pub environmentpath: Option<PathBuf>,
    /// Used only to recognize that a relative path, such as `.`, is inside `environments`.
    pub working_directory: Option<PathBuf>,
}

/// Returns `NAME` if the path of a `hiera.yaml` ends in `environments/NAME/FILE`.
pub fn environment_name(config: &Path) -> Option<&str> {
    let directory = config.parent()?;
    directory.file_name().filter(|_| is_in_environments(directory))?.to_str()
}

impl Layout {
    /// Finds the directory that has the environment's code and its Puppetfile.
    ///
    /// That is usually the directory of `hiera.yaml`. But one that Puppet itself deploys lies deep inside
    /// it, and a global layer may lie anywhere.
    pub fn environment_directory(&self, files: &dyn Files) -> String {
        let config = self.environment.as_ref().or(self.global.as_ref());
        let start = config.and_then(|it| Path::new(it).parent()).unwrap_or(Path::new("."));
        let tidy = |path: &Path| clean(&Path::new(".").join(path).slashed());
        let has = |directory: &Path, name| files.exists(&tidy(&directory.join(name)));
        if has(start, "manifests") {
            return tidy(start);
        }
        let is_root = |it: &&Path| has(it, "environment.conf") || has(it, "manifests/site.pp");
        let here = Path::new(".");
        let is_here = || self.environment.is_none() && (is_root(&here) || has(here, "modules"));
        match start.ancestors().find(is_root) {
            Some(above) => tidy(above),
            None if is_here() => tidy(here),
            None => tidy(start),
        }
    }
}

impl Settings {
    /// Returns the module directories, in search order, for the environment whose `hiera.yaml` is
    /// at `config`. Relative paths stay relative, so that messages show them as the user does.
    ///
    /// An `environment.conf` that exists but cannot be read is an error with the code `io`.
    pub fn module_path(
        &self,
        config: Option<&Path>,
        files: &dyn Files,
    ) -> Result<Vec<String>, Report> {
        if let Some(path) = &self.modulepath {
            return Ok(split_list(path));
        }
        let environment = config.map(parent);
        let codedir = environment.as_deref().and_then(|directory| self.find_codedir(directory));
        let base = match (&self.basemodulepath, &codedir) {
            (Some(path), _) => split_list(path),
            (None, Some(codedir)) => vec![join(codedir, "modules"), VENDOR_MODULES.to_owned()],
            (None, None) => Vec::new(),
        };
        let Some(environment) = environment else { return Ok(base) };
        let configured = read_modulepath(&join(&environment, "environment.conf"), files)?;
        let codedir = codedir.as_deref().unwrap_or(Path::new(DEFAULT_CODEDIR));
        let confdir = self.confdir.as_deref().unwrap_or(Path::new(DEFAULT_CONFDIR));
        let mut directories = Vec::new();
        for entry in split_list(configured.as_deref().unwrap_or(DEFAULT_MODULEPATH)) {
            // Puppet's documentation of environment.conf allows these settings in a path.
            match leading_setting(&entry) {
                Some(("basemodulepath", _)) => directories.extend_from_slice(&base),
                Some(("codedir", rest)) => directories.push(join(codedir, rest)),
                Some(("confdir", rest)) => directories.push(join(confdir, rest)),
                Some(("environmentpath", rest)) => {
                    directories.push(join(&parent(&environment), rest));
                }
                _ if entry.contains(['*', '?', '[']) => {
                    let base = PathBuf::from(escape_glob(&environment.slashed()));
                    directories.extend(matching_directories(&join(&base, &entry), files)?);
                }
                _ => directories.push(join(&environment, &entry)),
            }
        }
        Ok(directories)
    }

    fn find_codedir(&self, environment: &Path) -> Option<PathBuf> {
        self.codedir.clone().or_else(|| self.environmentpath.as_deref().map(parent)).or_else(|| {
            let absolute = self.working_directory.clone().unwrap_or_default().join(environment);
            let absolute = PathBuf::from(clean(&absolute.slashed()));
            is_in_environments(&absolute).then(|| parent(&parent(environment)))
        })
    }
}

fn read_modulepath(path: &str, files: &dyn Files) -> Result<Option<String>, Report> {
    let contents = files.read(path, u64::MAX).map_err(|failure| {
        Diagnostic::error("io", failure.message).hint("make it readable, or set `--modulepath`")
    })?;
    let Some(contents) = contents else { return Ok(None) };
    let mut bytes = contents.into_vec();
    mask_non_utf8_comments(&mut bytes);
    let text = strata_codec::decode(path, bytes)?;
    let Some(list) = EnvironmentConf::parse(&text).get("modulepath") else { return Ok(None) };
    // An empty entry is the environment's own directory, except at the end.
    let entries = list.trim_end_matches(':').split_terminator(':');
    let entries: Vec<_> = entries.map(|it| if it.is_empty() { "." } else { it }).collect();
    Ok(Some(entries.join(":")))
}

/// Expands a pattern in the module path. A glob finds only files, so this looks for those of modules.
fn matching_directories(pattern: &str, files: &dyn Files) -> Result<BTreeSet<String>, Report> {
    // From `web/hiera.yaml` down to `web/lib/puppet/parser/functions/port.rb`.
    const DEPTHS: std::ops::RangeInclusive<usize> = 2..=6;
    let mut directories = BTreeSet::new();
    for depth in DEPTHS {
        let found = files.glob(&(clean(pattern) + &"/*".repeat(depth)));
        for file in found.map_err(|failure| Diagnostic::error("io", failure.message))? {
            directories.extend(file.rsplitn(depth + 1, '/').last().map(str::to_owned));
        }
    }
    Ok(directories)
}

/// Tolerates Latin-1 in comments. Masking keeps the offsets of encoding errors elsewhere correct.
fn mask_non_utf8_comments(bytes: &mut [u8]) {
    for line in bytes.split_mut(|byte| matches!(byte, b'\n' | b'\r')) {
        if let Some(start) = memchr::memchr(b'#', line)
            && str::from_utf8(&line[start..]).is_err()
        {
            line[start..].iter_mut().filter(|byte| !byte.is_ascii()).for_each(|byte| *byte = b'?');
        }
    }
}

/// Splits `$name/rest` or `${name}/rest`.
fn leading_setting(entry: &str) -> Option<(&str, &str)> {
    let entry = entry.strip_prefix('$')?;
    let (name, rest) = if let Some(braced) = entry.strip_prefix('{') {
        braced.split_once('}')?
    } else {
        let end = entry.find(|c: char| !c.is_ascii_alphanumeric() && c != '_');
        entry.split_at(end.unwrap_or(entry.len()))
    };
    Some((name, rest.trim_start_matches('/')))
}

fn is_in_environments(directory: &Path) -> bool {
    directory.parent().is_some_and(|parent| parent.ends_with("environments"))
}

/// Unlike [`Path::parent`], also steps up from `.` and `..`.
fn parent(path: &Path) -> PathBuf {
    match (path.file_name(), path.parent()) {
        (Some(_), Some(parent)) if parent.as_os_str().is_empty() => PathBuf::from("."),
        (Some(_), Some(parent)) => parent.to_owned(),
        _ => path.join(".."),
    }
}

fn join(directory: &Path, name: &str) -> String {
    directory.join(name).slashed().into_owned()
}

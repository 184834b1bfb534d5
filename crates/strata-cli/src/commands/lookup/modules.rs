//! Where the modules of an environment are: `modulepath` of environment.conf and Puppet's defaults.

use std::io;
use std::path::{Path, PathBuf};

use strata_diagnostics::Diagnostics;

use super::args::Args;
use super::layout::text;
use crate::input::{self, ReadError};

/// Puppet's default of `codedir`.
const CODEDIR: &str = "/etc/puppetlabs/code";
/// Puppet's default of `confdir`.
const CONFDIR: &str = "/etc/puppetlabs/puppet";
/// The modules that come with Puppet, the second part of its `basemodulepath`.
const VENDOR_MODULES: &str = "/opt/puppetlabs/puppet/modules";

/// The directories that hold modules, the first one wins.
pub(super) fn module_path(
    args: &Args,
    environment: Option<&Path>,
) -> Result<Vec<String>, Diagnostics> {
    if let Some(path) = &args.modulepath {
        return Ok(split(path));
    }
    let codedir = environment.and_then(|directory| codedir(args, directory));
    let base = match (&args.basemodulepath, &codedir) {
        (Some(path), _) => split(path),
        (None, Some(codedir)) => vec![text(&codedir.join("modules")), VENDOR_MODULES.to_owned()],
        (None, None) => Vec::new(),
    };
    let Some(environment) = environment else { return Ok(base) };
    let configured = configured_path(&environment.join("environment.conf"))?;
    let path = configured.unwrap_or_else(|| "modules:$basemodulepath".to_owned());
    let codedir = codedir.unwrap_or_else(|| PathBuf::from(CODEDIR));
    let confdir = args.confdir.clone().unwrap_or_else(|| PathBuf::from(CONFDIR));
    let mut directories = Vec::new();
    for part in split(&path) {
        // The settings that the documentation of environment.conf allows in a path.
        let (setting, rest) = leading_setting(&part);
        let below = |directory: &Path| text(&directory.join(rest.trim_start_matches('/')));
        match setting {
            Some("basemodulepath") => directories.extend(base.iter().cloned()),
            Some("codedir") => directories.push(below(&codedir)),
            Some("confdir") => directories.push(below(&confdir)),
            Some("environmentpath") => directories.push(below(&above(environment))),
            _ => directories.push(text(&environment.join(&part))),
        }
    }
    Ok(directories)
}

/// The directory of `environments`, if the environment is in one of that name.
fn codedir(args: &Args, environment: &Path) -> Option<PathBuf> {
    if args.codedir.is_some() {
        return args.codedir.clone();
    }
    if let Some(environments) = &args.environmentpath {
        return Some(above(environments));
    }
    let directory = std::path::absolute(environment).ok()?;
    let is_environment = directory.parent()?.file_name()? == "environments";
    is_environment.then(|| above(&above(environment)))
}

/// The directory above another one, as it would be typed.
fn above(directory: &Path) -> PathBuf {
    match (directory.file_name(), directory.parent()) {
        (Some(_), Some(parent)) if parent.as_os_str().is_empty() => PathBuf::from("."),
        (Some(_), Some(parent)) => parent.to_owned(),
        _ => directory.join(".."),
    }
}

/// `$name/rest` or `${name}/rest`.
fn leading_setting(part: &str) -> (Option<&str>, &str) {
    let Some(after) = part.strip_prefix('$') else { return (None, part) };
    if let Some((name, rest)) = after.strip_prefix('{').and_then(|after| after.split_once('}')) {
        return (Some(name), rest);
    }
    let end = after.find(|c: char| !c.is_ascii_alphanumeric() && c != '_').unwrap_or(after.len());
    (Some(&after[..end]), &after[end..])
}

fn split(path: &str) -> Vec<String> {
    path.split(':').filter(|part| !part.is_empty()).map(str::to_owned).collect()
}

/// `modulepath` of an environment.conf.
fn configured_path(path: &Path) -> Result<Option<String>, Diagnostics> {
    let name = text(path);
    let bytes = match input::file(path) {
        Ok(bytes) => bytes,
        Err(ReadError::Failed(why)) if why.kind() == io::ErrorKind::NotFound => return Ok(None),
        Err(error) => {
            return Err(error
                .diagnostic(&name, "io", "make it readable, or give `--modulepath`")
                .0
                .into());
        }
    };
    Ok(strata_codec::decode(&name, bytes)?.split(['\n', '\r']).find_map(|line| {
        let (name, value) = line.split_once('=')?;
        (name.trim() == "modulepath").then(|| value.trim().trim_matches(['"', '\'']).to_owned())
    }))
}

//! Adds a `sops` file to the guessed environment that it is named after, such as `secrets.live.yaml` to `live`.

use strata_files::{Entries, path};

use super::SiteFiles;
use super::guess::{self, ANY_FORMAT, Base};
use super::listed::PLACEHOLDER;

/// The words that may stand before and after the name of the environment.
const PREFIXES: [&str; 5] = ["secrets", "secret", "values", "sops", "enc"];
const SUFFIXES: [&str; 5] = ["secrets", "secret", "encrypted", "sops", "enc"];

/// Puts each such file on top of its environment. It must be beside that environment's file.
pub(super) fn add_sops_files(base: &mut Base, site: SiteFiles<'_>) {
    let mut directories: Vec<_> =
        base.patterns.iter().map(|pattern| path::parent(pattern).to_owned()).collect();
    directories.dedup();
    for directory in directories {
        for name in site.list(&directory, Entries::Files) {
            let file = path::join(&directory, &name);
            let Some((before, environment, after)) = split_name(&name) else { continue };
            let Some(own_files) = base.environments.get(environment) else { continue };
            if own_files.contains(&file) || !has_encrypted_settings(&file, site) {
                continue;
            }
            // The guess may have taken `values.live.enc.yaml` for an environment `live.enc`. Remove that environment.
            base.environments.retain(|_, own_files| *own_files != [file.as_str()]);
            base.environments.entry(environment.to_owned()).or_default().push(file);
            let pattern = path::join(&directory, &format!("{before}{PLACEHOLDER}{after}"));
            if !base.sops_patterns.contains(&pattern) {
                base.sops_patterns.push(pattern);
            }
        }
    }
}

/// Splits `secrets.live.yaml` into `secrets.`, `live` and `.yaml`.
fn split_name(name: &str) -> Option<(&str, &str, &str)> {
    const SEPARATORS: [char; 3] = ['.', '-', '_'];
    let mut middle = guess::stem(name, &ANY_FORMAT)?;
    let mut start = 0;
    while let Some((word, rest)) = middle.split_once(SEPARATORS)
        && PREFIXES.contains(&word)
    {
        start += word.len() + 1;
        middle = rest;
    }
    while let Some((rest, word)) = middle.rsplit_once(SEPARATORS)
        && SUFFIXES.contains(&word)
    {
        middle = rest;
    }
    Some((&name[..start], middle, &name[start + middle.len()..]))
}

/// Whether a file has settings that `sops` has encrypted. It parses nothing, so that a broken file stays a layer and reports its error.
fn has_encrypted_settings(file: &str, site: SiteFiles<'_>) -> bool {
    let Some(source) = site.source(file) else { return false };
    let is_kubernetes_object = source.text().lines().any(|line| line.starts_with("apiVersion:"));
    source.text().contains("ENC[AES256_GCM,") && !is_kubernetes_object
}

//! Checks the files and processes that a step leaves behind.

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::thread;
use std::time::{Duration, Instant};

use strata_value::Value;

use super::super::read::{self, pairs, strings, text};
use super::super::step::{Observed, state};
use super::display;

pub(super) fn check(
    key: &str,
    observed: &Observed<'_>,
    expected: &Value,
) -> Result<Vec<String>, String> {
    let root = &observed.tree.root;
    let mut failed = Vec::new();
    match key {
        "no_file" => {
            for path in strings(expected, key)? {
                if root.join(&path).symlink_metadata().is_ok() {
                    failed.push(format!("{path} exists"));
                }
            }
        }
        "unchanged" => {
            for (path, before) in &observed.before {
                if before.is_none() || *before != state(&root.join(path)) {
                    failed.push(format!("{path} changed"));
                }
            }
        }
        _ => {
            for (path, wanted) in pairs(expected, key)? {
                let at = root.join(path);
                let good = match key {
                    "file_mode" => {
                        let mode = at.symlink_metadata().map(|found| found.permissions().mode());
                        mode.is_ok_and(|m| Some(&*format!("{:04o}", m & 0o7777)) == wanted.as_str())
                    }
                    "file_text" => {
                        fs::read(&at).ok().as_deref() == wanted.as_str().map(str::as_bytes)
                    }
                    "same_file" => {
                        let other = fs::read(root.join(text(wanted, key)?)).ok();
                        other.is_some() && fs::read(&at).ok() == other
                    }
                    _ => entries(&at) == Some(sorted(strings(wanted, key)?)),
                };
                if !good {
                    failed.push(format!("{key}: {path} is not {}", display(wanted)));
                }
            }
        }
    }
    Ok(failed)
}

fn entries(directory: &Path) -> Option<Vec<String>> {
    let listed = fs::read_dir(directory).ok()?;
    let names = listed.map(|entry| Some(entry.ok()?.file_name().to_string_lossy().into_owned()));
    names.collect::<Option<Vec<_>>>().map(sorted)
}

fn sorted(mut names: Vec<String>) -> Vec<String> {
    names.sort();
    names
}

/// Checks that the processes in the given PID files exit within two seconds.
pub(super) fn dead(root: &Path, expected: &Value) -> Result<Vec<String>, String> {
    let mut failed = Vec::new();
    for name in strings(expected, "dead_pids")? {
        let Ok(listed) = read::file(&root.join(&name)) else {
            failed.push(format!("dead_pids: {name} is missing"));
            continue;
        };
        for id in listed.split_whitespace() {
            let until = Instant::now() + Duration::from_secs(2);
            while is_alive(id) && Instant::now() < until {
                thread::sleep(Duration::from_millis(20));
            }
            if is_alive(id) {
                failed.push(format!("process {id} in {name} is still running"));
            }
        }
    }
    Ok(failed)
}

/// Zombies count as dead.
fn is_alive(id: &str) -> bool {
    let Ok(stat) = fs::read_to_string(format!("/proc/{id}/stat")) else { return false };
    // The process name can itself contain `) `.
    let state = stat.rsplit_once(") ").and_then(|(_, rest)| rest.chars().next());
    !matches!(state, Some('Z' | 'X'))
}

#[cfg(test)]
mod tests {
    use super::is_alive;

    #[test]
    fn this_process_is_alive() {
        assert!(is_alive(&std::process::id().to_string()));
        assert!(!is_alive("999999999"));
    }
}

//! Tells whether git ignores a path, by the `.gitignore` files of one revision. See gitignore(5).
//!
//! A clone lacks such a file, and the job that plans supplies it. The user's own patterns do not count, so that
//! everybody gets the same result.

use globset::GlobBuilder;
use strata_files::{Files, path};

use crate::stacks::below;

/// The directories with copies of modules. Git ignores them, but a file that such a copy lacks is really missing.
const COPIES: [&str; 3] = [".terraform", ".terragrunt-cache", ".terragrunt-stack"];

/// The largest `.gitignore` that is read, in bytes.
const MAX_BYTES: u64 = 1 << 20;

/// Whether a path is missing, and git would ignore it. The path and the repository's `top` are absolute.
#[doc(hidden)]
pub fn is_ignored_and_absent(files: &dyn Files, top: &str, absolute: &str) -> bool {
    let absolute = path::clean(absolute);
    let Some(from_top) = below(top, &absolute) else { return false };
    let names: Vec<_> = from_top.split('/').collect();
    if names.iter().any(|name| COPIES.contains(name)) || files.exists(&absolute) {
        return false;
    }
    // The text of the `.gitignore` in each directory on the way, from the top.
    let mut texts = Vec::new();
    let mut directory = top.to_owned();
    for (depth, name) in names.iter().enumerate() {
        texts.push(match files.read(&path::join(&directory, ".gitignore"), MAX_BYTES) {
            Ok(Some(contents)) => String::from_utf8_lossy(&contents).into_owned(),
            _ => String::new(),
        });
        directory = path::join(&directory, name);
        let mut is_ignored = false;
        for (start, text) in texts.iter().enumerate() {
            let relative = names[start..=depth].join("/");
            is_ignored = last_verdict(text, &relative).unwrap_or(is_ignored);
        }
        // No pattern brings back a file below an ignored directory.
        if is_ignored {
            return true;
        }
    }
    false
}

/// Says whether the last pattern that matches a path ignores it. Returns `None` if none matches.
fn last_verdict(patterns: &str, relative: &str) -> Option<bool> {
    for line in patterns.lines().rev() {
        let line = line.trim_end();
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        let negated = line.strip_prefix('!');
        if matches(negated.unwrap_or(line), relative) {
            return Some(negated.is_none());
        }
    }
    None
}

fn matches(pattern: &str, relative: &str) -> bool {
    // A path that is missing may be a directory.
    let pattern = pattern.trim_end_matches('/');
    let subject = if pattern.contains('/') {
        relative
    } else {
        relative.rsplit('/').next().unwrap_or(relative)
    };
    let pattern = pattern.trim_start_matches('/');
    if !pattern.contains(['*', '?', '[', '\\']) {
        return pattern == subject;
    }
    let pattern = pattern.replace('{', "\\{").replace('}', "\\}");
    let glob = GlobBuilder::new(&pattern).literal_separator(true).backslash_escape(true).build();
    glob.is_ok_and(|glob| glob.compile_matcher().is_match(subject))
}

#[cfg(test)]
mod tests {
    use strata_files::Memory;

    use super::is_ignored_and_absent;

    /// `git check-ignore` gives the same.
    #[test]
    fn follows_the_rules_of_git() {
        let files = Memory::from_iter([
            ("/r/.gitignore", "# a.crt\n*.pem\n!public.pem\n/build/\nvpn/keys\n!vpn/keys/a\n"),
            ("/r/app/.gitignore", "!own.pem\nconf/*.yaml\n"),
            ("/r/there.pem", ""),
        ]);
        for (path, is_ignored) in [
            ("a.crt", false),
            ("app/deep/a.pem", true),
            ("app/public.pem", false),
            ("app/own.pem", false),
            ("own.pem", true),
            ("build/a.zip", true),
            ("app/build/a.zip", false),
            ("vpn/keys/a", true),
            ("app/conf/a.yaml", true),
            ("app/conf/deep/a.yaml", false),
            ("there.pem", false),
        ] {
            let absolute = format!("/r/{path}");
            assert_eq!(is_ignored_and_absent(&files, "/r", &absolute), is_ignored, "{path}");
        }
    }
}

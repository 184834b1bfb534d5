//! Tells whether git ignores a path, by the `.gitignore` files of one revision. See gitignore(5).
//!
//! A clone lacks such a file, and the job that needs it supplies it. The user's own patterns do not count, so that
//! everybody gets the same result.

use std::sync::Arc;

use ignore::gitignore::{Gitignore, GitignoreBuilder};

use crate::Files;
use crate::path::{self, below};
use crate::recent::RecentResults;

/// The largest `.gitignore` that is read, in bytes.
const MAX_BYTES: u64 = 1 << 20;

/// Whether a path is missing, and git would ignore it. The path and the repository's `top` are absolute.
pub fn is_ignored_and_absent(files: &dyn Files, top: &str, absolute: &str) -> bool {
    let absolute = path::clean(absolute);
    let Some(from_top) = below(top, &absolute) else { return false };
    let names: Vec<_> = from_top.split('/').collect();
    if files.exists(&absolute) {
        return false;
    }
    // The `.gitignore` in each directory on the way, from the top.
    let mut ignore_files = Vec::new();
    let mut directory = top.to_owned();
    for (depth, name) in names.iter().enumerate() {
        ignore_files.push(match files.read(&path::join(&directory, ".gitignore"), MAX_BYTES) {
            Ok(Some(contents)) => patterns_of(&String::from_utf8_lossy(&contents)),
            _ => patterns_of(""),
        });
        directory = path::join(&directory, name);
        let mut is_ignored = false;
        for (start, patterns) in ignore_files.iter().enumerate() {
            let relative = names[start..=depth].join("/");
            // A path that is missing may be a directory.
            let verdict = patterns.matched(relative, true);
            if !verdict.is_none() {
                is_ignored = verdict.is_ignore();
            }
        }
        // No pattern brings back a file below an ignored directory.
        if is_ignored {
            return true;
        }
    }
    false
}

/// Reads a `.gitignore`. Compiling its globs is slow, so all callers share the result.
fn patterns_of(text: &str) -> Arc<Gitignore> {
    static RECENT: RecentResults<Arc<Gitignore>> = RecentResults::new();
    RECENT.get_or_compute(text, || {
        let mut builder = GitignoreBuilder::new(".");
        for line in text.lines() {
            // For git, an invalid pattern matches nothing.
            let _ = builder.add_line(None, line);
        }
        Arc::new(builder.build().unwrap_or_else(|_| Gitignore::empty()))
    })
}

#[cfg(test)]
mod tests {
    use super::is_ignored_and_absent;
    use crate::Memory;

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

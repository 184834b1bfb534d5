//! Tells whether git ignores a path, by the `.gitignore` files of one revision. See gitignore(5).
//!
//! A clone lacks such a file, and the job that plans supplies it. The user's own patterns do not count, so that
//! everybody gets the same result.

use std::sync::{Arc, OnceLock};

use globset::{GlobBuilder, GlobMatcher};
use strata_files::Files;
use strata_files::path::{self, below};

use crate::recent::RecentResults;

/// The directories with copies of modules. Git ignores them, but a file that such a copy lacks is really missing.
const COPIES: [&str; 3] = [".terraform", ".terragrunt-cache", ".terragrunt-stack"];

/// The largest `.gitignore` that is read, in bytes.
const MAX_BYTES: u64 = 1 << 20;

/// Whether a path is missing, and git would ignore it. The path and the repository's `top` are absolute.
pub fn is_ignored_and_absent(files: &dyn Files, top: &str, absolute: &str) -> bool {
    let absolute = path::clean(absolute);
    let Some(from_top) = below(top, &absolute) else { return false };
    let names: Vec<_> = from_top.split('/').collect();
    if names.iter().any(|name| COPIES.contains(name)) || files.exists(&absolute) {
        return false;
    }
    // The `.gitignore` in each directory on the way, from the top.
    let mut ignore_files = Vec::new();
    let mut directory = top.to_owned();
    for (depth, name) in names.iter().enumerate() {
        ignore_files.push(match files.read(&path::join(&directory, ".gitignore"), MAX_BYTES) {
            Ok(Some(contents)) => Patterns::of(&String::from_utf8_lossy(&contents)),
            _ => Patterns::of(""),
        });
        directory = path::join(&directory, name);
        let mut is_ignored = false;
        for (start, patterns) in ignore_files.iter().enumerate() {
            let relative = names[start..=depth].join("/");
            is_ignored = patterns.last_verdict(&relative).unwrap_or(is_ignored);
        }
        // No pattern brings back a file below an ignored directory.
        if is_ignored {
            return true;
        }
    }
    false
}

/// The patterns of one `.gitignore`, in order.
struct Patterns(Vec<Pattern>);

struct Pattern {
    is_negated: bool,
    /// Whether it describes the whole path, and not only its last name.
    is_anchored: bool,
    text: String,
    /// The compiled text, once a path has needed it. It is `None` for a plain or invalid text.
    glob: OnceLock<Option<GlobMatcher>>,
}

impl Patterns {
    /// Reads a `.gitignore`. Compiling its globs is slow, so all stacks share the result.
    fn of(text: &str) -> Arc<Self> {
        static RECENT: RecentResults<Arc<Patterns>> = RecentResults::new();
        RECENT.get_or_compute(text, || {
            Arc::new(Self(text.lines().filter_map(Pattern::of_line).collect()))
        })
    }

    /// Says whether the last pattern that matches a path ignores it. Returns `None` if none matches.
    fn last_verdict(&self, relative: &str) -> Option<bool> {
        let name = relative.rsplit('/').next().unwrap_or(relative);
        for pattern in self.0.iter().rev() {
            if pattern.matches(if pattern.is_anchored { relative } else { name }) {
                return Some(!pattern.is_negated);
            }
        }
        None
    }
}

impl Pattern {
    fn of_line(line: &str) -> Option<Self> {
        let line = line.trim_end();
        if line.is_empty() || line.starts_with('#') {
            return None;
        }
        let negated = line.strip_prefix('!');
        // A path that is missing may be a directory.
        let text = negated.unwrap_or(line).trim_end_matches('/');
        Some(Self {
            is_negated: negated.is_some(),
            is_anchored: text.contains('/'),
            text: text.trim_start_matches('/').to_owned(),
            glob: OnceLock::new(),
        })
    }

    fn matches(&self, subject: &str) -> bool {
        let glob = self.glob.get_or_init(|| {
            if !self.has_wildcard() {
                return None;
            }
            let text = self.text.replace('{', "\\{").replace('}', "\\}");
            let glob =
                GlobBuilder::new(&text).literal_separator(true).backslash_escape(true).build();
            Some(glob.ok()?.compile_matcher())
        });
        match glob {
            Some(glob) => glob.is_match(subject),
            None => self.text == subject && !self.has_wildcard(),
        }
    }

    fn has_wildcard(&self) -> bool {
        self.text.contains(['*', '?', '[', '\\'])
    }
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

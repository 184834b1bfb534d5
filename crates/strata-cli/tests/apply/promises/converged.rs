//! A run that exits with 0 leaves every resource as desired, and changes nothing else.
//!
//! The judge is the file system itself, not a plan.

use std::collections::BTreeMap;
use std::path::{Component, Path, PathBuf};

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::TestRunner;

use super::random::{self, compile, config, declaration};

/// By path: the mode, the owner and the content.
type Snapshot = BTreeMap<String, String>;

struct Declared<'d> {
    ty: &'d str,
    attributes: BTreeMap<&'d str, &'d str>,
}

#[test]
fn status_0_means_that_the_host_is_as_described() {
    let successes = std::cell::Cell::new(0);
    let cases = (random::root(), vec(declaration(), 1..7));
    let result = TestRunner::new(config()).run(&cases, |(root, resources)| {
        let host = random::host(&root);
        compile(&host, &resources);
        let before = host.snapshot("/srv");
        let status = host.apply().status;
        let after = host.snapshot("/srv");
        let all: Vec<_> = resources.iter().map(|(ty, text)| Declared::new(ty, text)).collect();
        for path in before.keys().chain(after.keys()) {
            let may_change = |it: &Declared| [&before, &after].iter().any(|at| it.covers(path, at));
            prop_assert!(
                before.get(path) == after.get(path) || all.iter().any(may_change),
                "{path}"
            );
        }
        if status == 0 {
            successes.set(successes.get() + 1);
            for declared in &all {
                prop_assert!(
                    declared.holds(&after, &all),
                    "{:?} in {after:#?}",
                    declared.attributes
                );
            }
        }
        Ok(())
    });
    result.unwrap();
    assert!(successes.get() > config().cases / 10, "too few runs succeed to prove anything");
}

impl<'d> Declared<'d> {
    fn new(ty: &'d str, text: &'d str) -> Self {
        let pairs = text.split("; ").filter_map(|pair| pair.split_once(" = "));
        Self {
            ty,
            attributes: pairs.map(|(name, value)| (name, value.trim_matches('"'))).collect(),
        }
    }

    fn has(&self, name: &str) -> bool {
        self.attributes.contains_key(name)
    }

    fn place(&self, snapshot: &Snapshot) -> PathBuf {
        resolve(snapshot, Path::new(self.attributes["path"]), false, 0)
    }

    /// Whether the resource may create, change or remove a path.
    fn covers(&self, path: &str, snapshot: &Snapshot) -> bool {
        let (path, own) = (Path::new(path), self.place(snapshot));
        path == own
            || self.ty == "directory" && !self.has("ensure") && own.starts_with(path)
            || self.has("purge") && path.parent() == Some(&own)
            || (self.has("recurse") || self.has("ensure") && self.has("force"))
                && path.starts_with(own)
    }

    fn holds(&self, snapshot: &Snapshot, all: &[Self]) -> bool {
        let own = self.place(snapshot);
        let entry = content(snapshot, &own);
        if self.has("ensure") {
            return entry.is_none();
        } else if self.ty == "symlink" {
            return entry == Some(&format!("-> {}", self.attributes["target"]));
        }
        let target = resolve(snapshot, &own, true, 0);
        let Some(found) = content(snapshot, &target) else { return false };
        let mode = u32::from_str_radix(&snapshot[target.to_str().unwrap()][..4], 8).unwrap();
        let wanted = self.attributes.get("mode").map(|it| u32::from_str_radix(it, 8).unwrap());
        if self.ty == "file" {
            return found != "(directory)"
                && wanted.is_none_or(|wanted| wanted == mode)
                && self
                    .attributes
                    .get("content")
                    .is_none_or(|it| it.replace("\\n", "\n") == found);
        }
        let is_stray = |(path, entry): (&String, &String)| {
            Path::new(path).parent() == Some(&own)
                && !entry.ends_with("(directory)")
                && all.iter().all(|other| other.place(snapshot) != Path::new(path))
        };
        found == "(directory)"
            && wanted.is_none_or(|wanted| wanted & 0o666 == mode & 0o666)
            && !(self.has("purge") && snapshot.iter().any(is_stray))
    }
}

fn content<'s>(snapshot: &'s Snapshot, path: &Path) -> Option<&'s str> {
    snapshot.get(path.to_str()?)?.splitn(3, ' ').nth(2)
}

/// Follows the links among the directories of a path, and with `follows` also one at its end.
fn resolve(snapshot: &Snapshot, path: &Path, follows: bool, depth: usize) -> PathBuf {
    let mut real = PathBuf::new();
    let mut parts = path.components().peekable();
    while let Some(part) = parts.next() {
        if part == Component::ParentDir {
            real.pop();
            continue;
        }
        real.push(part);
        let target = content(snapshot, &real).and_then(|it| it.strip_prefix("-> "));
        if let Some(target) = target.filter(|_| depth < 8 && (follows || parts.peek().is_some())) {
            real = resolve(snapshot, &real.with_file_name("").join(target), true, depth + 1);
        }
    }
    real
}

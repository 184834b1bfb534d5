//! Lists the submodules that `git clone --recursive` would check out (gitmodules(5)).

use super::repository::{Git, literal};
use crate::host::Host;
use crate::problem::Result;

/// The mode of a submodule in the index.
const GITLINK: &str = "160000";

pub(super) struct Submodule {
    /// From its parent.
    pub path: String,
    /// The one that its parent names.
    pub commit: String,
    pub git: Git,
}

impl Git {
    /// It leaves out those that have a `git` resource of their own.
    pub(super) fn submodules(&self, host: &Host) -> Result<Vec<Submodule>> {
        let top = host.files.target(&self.directory)?.path;
        if !self.checkout.has_submodules || !host.files.target(&top.join(".gitmodules"))?.exists() {
            return Ok(Vec::new());
        }
        let listing = self.inside(&["config", "--file=.gitmodules", "--null", "--list"]);
        let listing = host.query(&listing)?.success()?.text;
        let settings = || listing.split_terminator('\0').filter_map(|it| it.split_once('\n'));
        let mut all = Vec::new();
        for (key, path) in settings() {
            let Some(name) = key.strip_suffix(".path") else { continue };
            if settings().any(|it| it == (&format!("{name}.update"), "none"))
                || host.is_managed_by_others(&top.join(path).join(".git"))
            {
                continue;
            }
            // The file may list a path that is no submodule.
            let entry = host.query(&self.inside(&["ls-files", "--stage", "--", &literal(path)]))?;
            if let [GITLINK, commit, ..] = entry.text.split(' ').collect::<Vec<_>>()[..] {
                let git = self.of_submodule(path);
                all.push(Submodule { path: path.to_owned(), commit: commit.to_owned(), git });
            }
        }
        Ok(all)
    }
}

impl Submodule {
    /// Returns its commit, or `None` until its first checkout has succeeded.
    pub(super) fn present(&self, host: &Host) -> Result<Option<String>> {
        // The clone has a commit before it has files, but no index.
        let index = host.query(&self.git.inside(&["rev-parse", "--git-path", "index"]))?;
        let path = self.git.directory.join(index.text.trim_end_matches('\n'));
        if index.status != 0 || !host.files.target(&path)?.exists() {
            return Ok(None);
        }
        self.git.commit(host, "HEAD")
    }
}

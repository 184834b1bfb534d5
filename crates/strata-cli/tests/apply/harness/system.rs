//! Hosts with programs: overlays whose changes stay in memory.
//!
//! Begin a test with `let Some(host) = Host::system() else { return };`. `None` means that the test
//! was skipped, or has just passed in [`isolation`].

use std::env;
use std::path::Path;

use super::{Host, Kind, Run, STRATA, isolation, require};

const DEFAULT_TREE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../target/trees/tree");

/// The arguments are the lower directories, where they appear, and Strata.
const MOUNT: &str = r#"
    mkdir -p changes work "root$2"
    mount -t overlay -o "lowerdir=$1,upperdir=changes,workdir=work" overlay "root$2"
    cd root
    mkdir -p dev m proc root srv/t var/lib/standin
    mkdir -p -m 1777 tmp
    for name in bin lib lib64 sbin; do [ -L $name ] || ln -s usr/$name .; done
    [ -e dev/null ] || mknod -m 666 dev/null c 1 3
    mount -t proc -o ro proc proc
    rm -f usr/bin/strata usr/local/bin/strata
    touch usr/bin/strata
    mount --bind -o ro "$3" usr/bin/strata
"#;

impl Host {
    /// The Debian tree of the conformance suite, with its packages and its stand-in for `systemctl`.
    pub(crate) fn system() -> Option<Self> {
        Self::overlay(&[&tree()], "/")
    }

    /// The Debian tree with one of the layers that `.ci/tree` builds.
    pub(crate) fn system_with(layer: &str) -> Option<Self> {
        Self::system_with_all(&[layer])
    }

    /// The Debian tree with several layers, of which the first is on top.
    pub(crate) fn system_with_all(layers: &[&str]) -> Option<Self> {
        let mut lower: Vec<_> = layers.iter().map(|layer| format!("{}-{layer}", tree())).collect();
        lower.push(tree());
        Self::overlay(&lower.iter().map(String::as_str).collect::<Vec<_>>(), "/")
    }

    /// A system that needs no tree, because it borrows this machine's `/usr`.
    pub(crate) fn bare_system() -> Option<Self> {
        require(Path::new("/bin").is_symlink(), "it needs a merged `/usr`").then_some(())?;
        Self::overlay(&["/usr"], "/usr").inspect(Self::add_accounts)
    }

    fn overlay(lower: &[&str], at: &str) -> Option<Self> {
        let is_built = |path: &&str| {
            require(Path::new(path).is_dir(), "it needs the Debian tree; run `.ci/tree`")
        };
        (lower.iter().all(is_built) && isolation::enter()).then(|| {
            let host = Self::empty(Kind::System);
            let arguments = ["-ec", MOUNT, "sh", &lower.join(":"), at, STRATA];
            Run::of(strata_testing::command("sh").args(arguments).current_dir(host.scratch.path()))
                .exits(0);
            host
        })
    }
}

fn tree() -> String {
    env::var("STRATA_TREE").unwrap_or_else(|_| DEFAULT_TREE.to_owned())
}

//! The programs that tests run, and the versions that they can use.

use std::sync::OnceLock;

use Versions::{Any, Between, Since};

use crate::{command, skip};

/// Each row has a name, the usable versions, and a script that prints the version or fails.
///
/// A program whose answers judge Strata has an upper bound if Strata follows those versions.
/// No script here may load Facter, or ask a server for updates.
const NEEDS: &[(&str, Versions, &str)] = &[
    // Some builds do not know their version.
    ("age-keygen", Any, "age-keygen --version"),
    ("bash", Since("4.4"), "bash --version"),
    ("chromium", Since("120"), "chromium --version"),
    ("cmark-gfm", Since("0.29"), "cmark-gfm --version"),
    ("curl", Since("7.76"), "curl --version"),
    ("eyaml", Since("3.2"), "eyaml version 2>&1"),
    ("fish", Since("3.4"), "fish --version"),
    ("flock", Since("2.36"), "flock --version"),
    // It must know `GIT_CONFIG_SYSTEM`.
    ("git", Since("2.32"), "git --version"),
    ("go", Since("1.19"), "go version"),
    ("gpg", Since("2.2"), "gpg --version && gpg-agent --version"),
    ("ip", Any, "PATH=$PATH:/usr/sbin:/sbin ip -Version"),
    ("jq", Since("1.6"), "jq --version"),
    ("less", Since("530"), r#"words=$(less --version); set -- $words; echo "$2.0""#),
    ("mount in a user namespace", Any, "unshare --mount --map-root-user mount -t tmpfs none /tmp"),
    ("nats-server", Since("2.9"), "nats-server --version"),
    // It must know `import.meta.dirname`.
    ("node", Since("20.11"), "node --version"),
    // The settings in the manual call `vim.lsp.config`.
    ("nvim", Since("0.11"), "nvim --version"),
    ("openssl", Since("3.0"), "openssl version | grep ^OpenSSL"),
    ("playwright-core", Any, "cd tools/explorer/node_modules/playwright-core"),
    ("pre-commit", Since("3.0"), "pre-commit --version"),
    ("ps", Any, "ps -o pgid= -p $$"),
    ("puppet", Between("7.23", "7.34"), "ruby -r puppet/version -e 'puts Puppet.version'"),
    // See tools/laws/real-modules/README.md. The version of stdlib stands for that of all.
    (
        "puppet-modules",
        Between("8.5", "8.5"),
        r#"cd /usr/share/puppet/modules; grep '"version"' stdlib/metadata.json
        ls -d apache apt concat firewall haproxy inifile mysql ntp postgresql ssh systemd"#,
    ),
    ("pwsh", Since("7.3"), "POWERSHELL_TELEMETRY_OPTOUT=1 pwsh --version"),
    ("python3", Since("3.10"), "python3 --version"),
    (
        "python3-jsonschema",
        Between("4", "4"),
        r#"/usr/bin/python3 -c 'import importlib.metadata as it; print(it.version("jsonschema"))'"#,
    ),
    (
        "python3-junitparser",
        Since("2"),
        r#"/usr/bin/python3 -c 'import importlib.metadata as it; print(it.version("junitparser"))'"#,
    ),
    // Version 4 has no default branch.
    ("r10k", Between("3", "3"), "r10k version"),
    ("rspec-puppet", Between("2", "2"), "gem list --exact rspec-puppet | grep rspec"),
    ("ruby", Between("3.1", "3.1"), "ruby --version"),
    ("ruby-hocon", Between("1.3", "1.4"), "ruby -r hocon/version -e 'puts Hocon::Version::STRING'"),
    ("script", Since("2.36"), "script --version"),
    // It must read standard input.
    ("sops", Since("3.10"), "sops --disable-version-check --version"),
    // It must know `-Y sign`.
    ("ssh-keygen", Since("8.2"), "command -v ssh-keygen >/dev/null; ssh -V 2>&1"),
    // A container may forbid tracing.
    ("strace", Since("5.10"), "strace --version; strace -o /dev/null true"),
    ("terragrunt", Any, "command -v terragrunt"),
    // It must take variables in `tofu get`.
    ("tofu", Since("1.8"), "tofu --version"),
    ("user namespaces", Any, "unshare --map-root-user --net true"),
    ("xz", Since("5.2"), "xz --version"),
    // Debian's `yq` is another program.
    ("yq", Since("4.47"), "yq --version | grep mikefarah"),
    ("zip", Since("3.0"), "zip -v"),
    ("zsh", Since("5.8"), "zsh --version"),
    ("zstd", Since("1.4"), "zstd --version"),
];

/// Skips the rest of a test unless this machine [`has`] all these. A value after `;` is returned then.
#[macro_export]
macro_rules! needs {
    ($($name:expr),+ $(; $result:expr)?) => {
        if !$crate::has(&[$($name),+]) {
            return $($result)?;
        }
    };
}

/// Returns whether this machine has usable versions of some programs, and calls [`skip`] if not.
///
/// A test can ask for a later version than the others do, as in `nats-server >= 2.11`.
#[track_caller]
#[must_use]
pub fn has(names: &[&str]) -> bool {
    let Some(reason) = names.iter().find_map(|name| lack(name)) else { return true };
    skip(&reason);
    false
}

/// Returns the reason why a test cannot use a program.
fn lack(need: &str) -> Option<String> {
    static ANSWERS: [OnceLock<Option<String>>; NEEDS.len()] = [const { OnceLock::new() }; _];

    let later = need.split_once(" >= ");
    let name = later.map_or(need, |(name, _)| name);
    let row = NEEDS.iter().position(|(known, ..)| *known == name);
    let row = row.unwrap_or_else(|| panic!("add `{name}` to {}", file!()));
    let (_, usual, script) = NEEDS[row];
    let versions = later.map_or(usual, |(_, oldest)| Since(oldest));

    let needed = format!("it needs {name}{}", versions.describe());
    let Some(answer) = ANSWERS[row].get_or_init(|| ask(script)) else { return Some(needed) };
    let found = version_in(answer).unwrap_or("an unknown version");
    (!versions.include(found)).then(|| format!("{needed}, not {found}"))
}

fn ask(script: &str) -> Option<String> {
    let project = concat!(env!("CARGO_MANIFEST_DIR"), "/../..");
    let output =
        command("sh").args(["-ec", script]).current_dir(project).output().expect("a shell");
    output.status.success().then(|| String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Finds the first numbers with a dot between them, such as `0.7.2` in `NVIM v0.7.2`.
fn version_in(answer: &str) -> Option<&str> {
    let words = answer.split(|it: char| !it.is_ascii_digit() && it != '.');
    words.map(|word| word.trim_matches('.')).find(|word| word.contains('.'))
}

#[derive(Clone, Copy)]
enum Versions<'a> {
    Any,
    Since(&'a str),
    /// Both are included, and `3.1` stands for every `3.1.x`.
    Between(&'a str, &'a str),
}

impl Versions<'_> {
    fn include(self, version: &str) -> bool {
        let found = numbers(version);
        match self {
            Any => true,
            Since(oldest) => found >= numbers(oldest),
            Between(oldest, newest) => {
                let newest = numbers(newest);
                found >= numbers(oldest) && (found < newest || found.starts_with(&newest))
            }
        }
    }

    fn describe(self) -> String {
        match self {
            Any => String::new(),
            Since(oldest) => format!(" {oldest} or newer"),
            Between(oldest, newest) if oldest == newest => format!(" {oldest}"),
            Between(oldest, newest) => format!(" {oldest} to {newest}"),
        }
    }
}

fn numbers(version: &str) -> Vec<u32> {
    version.split('.').map_while(|number| number.parse().ok()).collect()
}

//! No explanation, blame, row, diff, test, finding or page of a generated site shows a secret.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use libtest_mimic::Trial;
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::{Config, TestCaseError, TestRunner};
use strata_server::{Access, Checkout, Explorer};
use strata_testing::needs;
use strata_workspace::{Options, Workspace};

use super::run::Run;
use super::tree::Tree;
use crate::trials::trial;

/// Every secret has this in it. The end of its text differs between the two revisions.
const PLANTED: &str = "orchid";

const HIERA: &str = "version: 5
hierarchy:
  - {name: Node, path: 'nodes/%{trusted.certname}.yaml'}
  - {name: Role, path: 'roles/%{facts.role}.yaml'}
  - {name: HOCON, data_hash: hocon_data, path: common.conf}
  - {name: Common, path: common.yaml}
";

/// The commands that follow `strata`. The key `db::login` is the secret, and `other` may copy it.
const COMMANDS: [&str; 10] = [
    "lookup --all --explain=leaves --node web1",
    "lookup --all --explain --node web1 --format json",
    "lookup --all --blame --node web1",
    "lookup other --hosts --explain",
    "diff --format json",
    "diff --between web1 db1",
    "test",
    "lint --strict",
    "search orch",
    "search other --json",
];

#[derive(Clone, Copy, Debug, PartialEq)]
enum Reason {
    Converted,
    Typed,
    TypeAlias,
    Wrapped,
    /// The text around the secret.
    Content(&'static str, &'static str),
}

/// How `other` comes to have the same value.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Sharing {
    Anchor,
    Token,
    Alias,
    SourceOfAlias,
    PartOfSource,
    Substitution,
}

#[derive(Clone, Debug)]
struct Site {
    reason: Reason,
    sharing: Sharing,
    /// The file that has the secret.
    file: &'static str,
    /// More files, which may be broken.
    trouble: (&'static str, &'static str),
    has_options_token: bool,
}

pub(super) fn trials() -> Vec<Trial> {
    let test = || {
        needs!("git"; Ok(()));
        let config = Config {
            cases: strata_testing::cases(24),
            failure_persistence: None,
            ..Config::default()
        };
        TestRunner::new(config).run(&site(), |site| check(&site)).map_err(|e| e.to_string().into())
    };
    vec![trial("secrets: generated sites", test)]
}

fn site() -> impl Strategy<Value = Site> {
    use Sharing::{Alias, Anchor, PartOfSource, SourceOfAlias, Substitution, Token};
    let declared =
        select(&[Reason::Converted, Reason::Typed, Reason::TypeAlias, Reason::Wrapped][..]);
    let content = select(
        &[
            Reason::Content("ENC[PKCS7,", "]"),
            Reason::Content("DEC::PKCS7[", "]!"),
            Reason::Content("-----BEGIN RSA PRIVATE KEY----- ", ""),
            Reason::Content("postgres://app:", "@db/app"),
        ][..],
    );
    let sharing = select(&[Anchor, Token, Alias, SourceOfAlias, PartOfSource, Substitution][..]);
    let file = select(&["data/common.yaml", "data/roles/web.yaml", "data/nodes/web1.yaml"][..]);
    let trouble = select(
        &[
            ("data/roles/unused.yaml", "a: 1"),
            ("data/roles/db.yaml", "a: ["),
            ("modules/db/manifests/server.pp", "class db::server ("),
            ("modules/db/hiera.yaml", "version: five"),
        ][..],
    );
    (prop_oneof![3 => declared, 1 => content], sharing, file, trouble, any::<bool>()).prop_map(
        |(reason, sharing, file, trouble, has_options_token)| Site {
            reason,
            sharing,
            file,
            trouble,
            has_options_token,
        },
    )
}

impl Site {
    fn files(&self, revision: u32) -> BTreeMap<&'static str, String> {
        let (before, after) =
            if let Reason::Content(a, b) = self.reason { (a, b) } else { ("", "") };
        let secret = format!("\"{before}{PLANTED}{revision}{after}\"");
        let (file, data) = match self.sharing {
            Sharing::Anchor => (self.file, format!("other: {{a: &a {secret}}}\ndb::login: *a\n")),
            Sharing::Token => {
                (self.file, format!("db::login: {secret}\nother: \"a %{{lookup('db::login')}}\"\n"))
            }
            Sharing::Alias => {
                (self.file, format!("db::login: {secret}\nother: [\"%{{alias('db::login')}}\"]\n"))
            }
            Sharing::SourceOfAlias => {
                (self.file, format!("other: {secret}\ndb::login: \"%{{alias('other')}}\"\n"))
            }
            Sharing::PartOfSource => (
                self.file,
                format!("other: {{a: {secret}}}\ndb::login: \"%{{lookup('other.a')}}\"\n"),
            ),
            Sharing::Substitution => (
                "data/common.conf",
                format!("\"db::login\" = {secret}\nother = \"a \"${{\"db::login\"}}\n"),
            ),
        };
        let class = match self.reason {
            Reason::Typed => "class db (Optional[Sensitive[String]] $login) {}",
            Reason::TypeAlias => "class db (Db::Secret $login) {}",
            Reason::Wrapped => "class db { $a = Sensitive(lookup('db::login')) }",
            Reason::Converted | Reason::Content(..) => "class db {}",
        };
        let mut common = format!("port: {revision}\nlookup_options:\n  port: {{merge: first}}\n");
        if self.reason == Reason::Converted {
            common += "  db::login: {convert_to: Sensitive}\n";
        }
        if self.has_options_token {
            common += "  '^%{facts.role}::': {merge: unique}\n";
        }
        let mut files = BTreeMap::from([
            ("hiera.yaml", HIERA.to_owned()),
            ("strata.toml", "[site]\nfacts = 'facts'\n".to_owned()),
            ("facts/web1.json", r#"{"role": "web"}"#.to_owned()),
            ("facts/db1.json", r#"{"role": "db"}"#.to_owned()),
            ("data/common.yaml", common),
            ("modules/db/manifests/init.pp", class.to_owned()),
            ("modules/db/types/secret.pp", "type Db::Secret = Sensitive[String]".to_owned()),
            ("tests/a.yaml", "- {name: a, expect: {other: 1, db::login: 1}}".to_owned()),
            (self.trouble.0, self.trouble.1.to_owned()),
        ]);
        *files.entry(file).or_default() += &data;
        files
    }
}

/// Commits the files of revision 1, and leaves those of revision 2 in the working tree.
pub(super) fn changed_tree(
    files: impl Fn(u32) -> BTreeMap<&'static str, String>,
) -> Result<Tree, TestCaseError> {
    let tree = Tree::of(files(1).into_iter());
    strata_testing::commit(tree.path());
    for (name, text) in files(2) {
        fs::write(tree.path().join(name), text)?;
    }
    Ok(tree)
}

fn check(site: &Site) -> Result<(), TestCaseError> {
    let tree = changed_tree(|revision| site.files(revision))?;
    for command in COMMANDS {
        let run = Run::plain(&tree, &command.split(' ').collect::<Vec<_>>(), &[]);
        prop_assert!(!run.output.contains(PLANTED), "{command}:\n{}", run.output);
        prop_assert!(
            !run.output.contains("Usage:") && !run.output.contains("[usage]"),
            "{}",
            run.output
        );
    }
    // The secret is really there, unless a broken module fails the lookup.
    let revealed = Run::plain(&tree, &["lookup", "db::login", "--node", "web1", "--reveal"], &[]);
    prop_assert!(revealed.output.contains(PLANTED) || site.trouble.0 == "modules/db/hiera.yaml");
    crawl(&tree)
}

fn crawl(tree: &Tree) -> Result<(), TestCaseError> {
    let workspace = Workspace::open(tree.path(), Options::default())?;
    let explorer = Explorer::new(Checkout::of(&workspace)?, Access::loopback())?;
    let mut pending = vec!["/".to_owned()];
    let mut seen = BTreeSet::new();
    while let Some(address) = pending.pop() {
        if address.contains('?') || !seen.insert(address.clone()) {
            continue;
        }
        let page = explorer
            .respond(format!("GET {address} HTTP/1.1\r\nHost: localhost\r\n\r\n").as_bytes());
        prop_assert!(!page.body().contains(PLANTED), "{address}:\n{}", page.body());
        let links =
            page.body().split(" href=\"").skip(1).filter_map(|it| it.split(['"', '#']).next());
        pending.extend(links.filter(|it| it.starts_with('/')).map(str::to_owned));
    }
    prop_assert!(seen.contains("/hosts/web1/keys/other"), "{seen:?}");
    Ok(())
}

//! After any edits, each answer equals that of a fresh analysis. The tests of `strata lsp` have the answers themselves.

mod removals;

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{Index, select};
use strata_ide::{Analysis, interruptible};
use strata_repository::real;
use strata_testing::needs;
use strata_workspace::Options;

/// An example, and what people might type into it. A snippet with a line break is inserted before a line.
struct Example {
    name: &'static str,
    /// Files that it does not have yet.
    new_files: &'static [(&'static str, &'static str)],
    code: &'static [&'static str],
    data: &'static [&'static str],
}

const PUPPET: Example = Example {
    name: "puppet",
    new_files: &[
        ("site/profile/manifests/db.pp", "class profile::db (\n  Profile::Port $port,\n) {\n}\n"),
        ("site/profile/types/port.pp", "type Profile::Port = Integer[1, 1000]\n"),
        ("site/profile/functions/zone.pp", "function profile::zone() {\n  lookup('zone')\n}\n"),
        ("data/roles/db.yaml", "classes: [profile::db]\nprofile::db::port: 5432\n"),
        ("facts/app1.yaml", "os:\n  family: RedHat\n"),
    ],
    code: &[
        "  include profile::db\n",
        "  include profile::base\n",
        "  String $user,\n",
        "  Sensitive $pin = 1,\n",
        "  $zone = lookup('zone')\n",
        "  $role = 'db'\n",
        "  notice(profile::zone(), $zone)\n",
        "  class { 'profile::web': port => 1 }\n",
        "node 'db1' { include profile::web }\n",
        "<%= @user %>\n",
        "# A comment.\n",
        "x",
        "0",
        "'",
        "{",
        "}",
        "$",
        "é",
    ],
    data: &[
        "profile::web::port: 80\n",
        "profile::web::user: www\n",
        "profile::web::ensure: running\n",
        "profile::web::pin: 1234\n",
        "zone: \"%{lookup('profile::web::pin')}\"\n",
        "profile::db::port: high\n",
        "lookup_options: { zone: { convert_to: Sensitive } }\n",
        "profile::web::wo\n",
        "x",
        "0",
        "[",
        ":",
    ],
};

const HCL_CODE: &[&str] = &[
    "variable \"zone\" { type = number }\n",
    "locals { twice = var.zone * 2 }\n",
    "  sensitive = true\n",
    "  default = 5\n",
    "output \"zone\" { value = var.zone }\n",
    "zone = 1\n",
    "size = 2\n",
    "x",
    "0",
    "\"",
    "{",
    "}",
];

const LAYERED: Example = Example {
    name: "cluster",
    new_files: &[
        ("more.hcl", "variable \"size\" {\n}\n"),
        ("facts/web3.yaml", "role: web\naddress: 192.0.2.13\n"),
    ],
    code: HCL_CODE,
    data: &["zone: 1\n", "size: [2]\n", "gree\n", "x", "0", "[", ":"],
};

const TERRAFORM: Example = Example {
    name: "stacks",
    new_files: &[
        ("shop/more.tf", "variable \"zone\" {\n}\n"),
        ("shop/env/new.tfvars", "servers = 9\n"),
    ],
    code: HCL_CODE,
    data: HCL_CODE,
};

#[derive(Clone, Copy, Debug)]
enum Action {
    Type,
    DeleteLine,
    Save,
    Close,
    /// These change the disk, as git does.
    EditOnDisk,
    RemoveOrRestore,
}

#[derive(Clone, Debug)]
struct Step {
    action: Action,
    file: Index,
    offset: Index,
    snippet: Index,
}

fn steps() -> impl Strategy<Value = Vec<Step>> {
    use Action::{Close, DeleteLine, EditOnDisk, RemoveOrRestore, Save, Type};
    let actions = select(&[
        Type,
        Type,
        Type,
        Type,
        Type,
        DeleteLine,
        Save,
        Close,
        EditOnDisk,
        RemoveOrRestore,
    ]);
    let step = (actions, any::<[Index; 3]>());
    vec(
        step.prop_map(|(action, [file, offset, snippet])| Step { action, file, offset, snippet }),
        1..12,
    )
}

fn copy(from: &Path, to: &Path, texts: &mut Vec<(PathBuf, String)>) {
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap().map(Result::unwrap) {
        let target = to.join(entry.file_name());
        if entry.path().is_dir() {
            copy(&entry.path(), &target, texts);
        } else {
            fs::copy(entry.path(), &target).unwrap();
            texts.push((target, fs::read_to_string(entry.path()).unwrap()));
        }
    }
}

fn edited(example: &Example, path: &Path, text: &str, step: &Step) -> String {
    let is_data = path.extension().is_some_and(|it| it == "yaml");
    let snippet = step.snippet.get(if is_data { example.data } else { example.code });
    let boundaries: Vec<_> = (0..=text.len()).filter(|at| text.is_char_boundary(*at)).collect();
    let offset = *step.offset.get(&boundaries);
    let line_start = text[..offset].rfind('\n').map_or(0, |at| at + 1);
    let line_end = text[offset..].find('\n').map_or(text.len(), |at| offset + at + 1);
    match step.action {
        Action::DeleteLine => [&text[..line_start], &text[line_end..]].concat(),
        _ if snippet.ends_with('\n') => {
            [&text[..line_start], snippet, &text[line_start..]].concat()
        }
        _ => [&text[..offset], snippet, &text[offset..]].concat(),
    }
}

/// Asks about the whole file, and at a few of its words.
fn answers(analysis: &mut Analysis, path: &Path, text: &str, seed: usize) -> Vec<String> {
    let all = 0..text.len();
    let mut answers = vec![
        format!("{:?}", analysis.findings(path)),
        format!("{:?}", analysis.hints(path, all.clone())),
        format!("{:?}", analysis.fixes(path, all)),
    ];
    let words: Vec<_> =
        text.match_indices(['$', '.', ':', '@']).map(|(at, _)| at + 1).chain([0]).collect();
    for offset in words.iter().cycle().skip(seed % words.len()).step_by(3).take(3).copied() {
        answers.push(format!("{offset}: {:?}", analysis.hover(path, offset)));
        answers.push(format!("{offset}: {:?}", analysis.definition(path, offset)));
        answers.push(format!("{offset}: {:?}", analysis.references(path, offset, &|| false)));
        answers.push(format!("{offset}: {:?}", analysis.completions(path, offset)));
    }
    answers
}

/// Makes a repository with an example. Returns its files, each with its text.
fn check_out(name: &str, root: &Path) -> Vec<(PathBuf, String)> {
    let mut files = Vec::new();
    copy(
        &Path::new(env!("CARGO_MANIFEST_DIR")).join("../../examples").join(name),
        root,
        &mut files,
    );
    strata_testing::output_of(strata_testing::command("git").arg("init").arg(root), "");
    files
}

fn check(example: &Example, steps: &[Step]) -> Result<(), TestCaseError> {
    let directory = tempfile::tempdir().unwrap();
    let root = real(directory.path());
    let mut files = check_out(example.name, &root);
    files
        .extend(example.new_files.iter().map(|(name, text)| (root.join(name), (*text).to_owned())));
    files.retain(|(path, _)| {
        path.extension()
            .is_some_and(|it| !["toml", "conf", "tmpl", "cgi"].map(Some).contains(&it.to_str()))
    });
    files.sort();

    let mut analysis = Analysis::new(Options::default());
    let mut open: BTreeMap<PathBuf, String> = BTreeMap::new();
    let mut history = Vec::new();
    for step in steps {
        let (path, original) = step.file.get(&files);
        let on_disk = fs::read_to_string(path).ok();
        let write = |analysis: &mut Analysis, text: Option<&str>| {
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            text.map_or_else(|| fs::remove_file(path), |text| fs::write(path, text)).unwrap();
            analysis.disk_has_changed(&[path.clone()].into());
        };
        let saved = on_disk.as_ref().unwrap_or(original);
        match step.action {
            Action::Type | Action::DeleteLine => {
                let text = edited(example, path, open.get(path).unwrap_or(saved), step);
                analysis.set_text(path, text.as_str().into());
                open.insert(path.clone(), text);
            }
            Action::Save => write(&mut analysis, Some(open.get(path).unwrap_or(saved))),
            Action::Close => {
                let Some(path) = open.keys().nth(step.file.index(open.len().max(1))).cloned()
                else {
                    continue;
                };
                analysis.close(&path);
                open.remove(&path);
            }
            Action::EditOnDisk => write(&mut analysis, Some(&edited(example, path, saved, step))),
            Action::RemoveOrRestore => write(&mut analysis, on_disk.is_none().then_some(original)),
        }
        history.push((step.action, path.strip_prefix(&root).unwrap()));

        let mut fresh = Analysis::new(Options::default());
        for (path, text) in &open {
            fresh.set_text(path, text.as_str().into());
        }
        for (path, text) in &open {
            let seed = step.offset.index(text.len() + 1);
            // A question that stops at any point must leave nothing behind.
            let checks = AtomicUsize::new(step.snippet.index(40));
            let should_stop = move || checks.fetch_sub(1, Relaxed) == 0;
            interruptible(should_stop, || answers(&mut analysis, path, text, seed));
            let [kept, new] = [&mut analysis, &mut fresh].map(|it| answers(it, path, text, seed));
            for (kept, new) in kept.iter().zip(&new) {
                prop_assert_eq!(kept, new, "in {:?} after {:?} with {:#?}", path, history, open);
            }
        }
    }
    Ok(())
}

fn law(example: &Example) {
    needs!("git");
    if strata_testing::has_passed_as_child() {
        return;
    }
    let config = ProptestConfig {
        cases: strata_testing::cases(12),
        failure_persistence: None,
        max_shrink_iters: 60,
        ..ProptestConfig::default()
    };
    proptest!(config, |(steps in steps())| check(example, &steps)?);
}

#[test]
fn puppet_code_and_data() {
    law(&PUPPET);
}

#[test]
fn a_layered_project() {
    law(&LAYERED);
}

#[test]
fn terraform() {
    law(&TERRAFORM);
}

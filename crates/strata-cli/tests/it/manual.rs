//! Runs the examples in the README, in `docs` and in the tutorials of `examples`, and checks their links.
//!
//! A `console` block has commands, each followed by its standard output and then its standard
//! error. A last line `…` omits the rest. A page starts in a scratch directory with a copy of
//! `examples`, and `cd DIR` holds for the rest of the page. The only other commands are `strata`, `git`,
//! `cat FILE`, `mkdir [-p] DIR…`, `sed -i SCRIPT FILE` and `./SCRIPT`. For `strata diff`, the copy is committed.
//!
//! A block whose info string ends in a file name, as in ` ```yaml layers/common.yaml `, is written to that file.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use libtest_mimic::{Failed, Trial};
use strata_testing::needs;

use crate::trials::trial;
use crate::{console, difference};

pub(crate) fn trials() -> Vec<Trial> {
    let trial_of = |page: PathBuf| {
        let name = page.strip_prefix(root()).unwrap_or(&page);
        let name = name.strip_prefix("docs").unwrap_or(name).display();
        trial(format!("manual: {name}"), move || {
            let text = fs::read_to_string(&page)?;
            check_links(&page, &text)?;
            if text.contains("\n$ strata diff") || text.contains("\n$ git ") {
                needs!("git"; Ok(()));
            }
            if text.contains("\n$ ./start.py") {
                needs!("python3"; Ok(()));
            }
            let current = with_current_output(&text)?;
            if current == text { Ok(()) } else { Err(difference(&text, &current).into()) }
        })
    };
    let table = trial("manual: the commands in the README's table".to_owned(), run_table);
    pages().into_iter().map(trial_of).chain([table]).collect()
}

/// The table has one command for each of the six kinds of site. It shows no output, so each must just give an answer.
fn run_table() -> Result<(), Failed> {
    let readme = fs::read_to_string(root().join("README.md"))?;
    let cells = readme.lines().filter(|line| line.starts_with('|')).flat_map(|row| row.split('`'));
    let commands: Vec<&str> = cells.filter_map(|cell| cell.strip_prefix("strata ")).collect();
    assert_eq!(commands.len(), 6);
    for command in commands {
        let mut strata = strata_testing::command(env!("CARGO_BIN_EXE_strata"));
        let output = strata.args(console::words(command)?).current_dir(root()).output()?;
        if !matches!(output.status.code(), Some(0 | 4)) || output.stdout.is_empty() {
            return Err(format!("{command}: {}", String::from_utf8_lossy(&output.stderr)).into());
        }
    }
    Ok(())
}

pub(crate) fn update() -> Result<(), Failed> {
    for page in pages() {
        fs::write(&page, with_current_output(&fs::read_to_string(&page)?)?)?;
    }
    Ok(())
}

fn pages() -> Vec<PathBuf> {
    let entries = ["", "docs", "docs/resources", "examples/settings", "examples/ansible"]
        .map(|dir| fs::read_dir(root().join(dir)).expect("a directory"));
    let paths = entries.into_iter().flatten().map(|entry| entry.expect("an entry").path());
    paths.filter(|path| path.extension().is_some_and(|extension| extension == "md")).collect()
}

fn check_links(page: &Path, text: &str) -> Result<(), Failed> {
    for link in text.split("](").skip(1) {
        let target = link.split([')', '#']).next().unwrap_or_default();
        if !target.contains("://") && !page.with_file_name(target).exists() {
            return Err(format!("broken link to `{target}`").into());
        }
    }
    Ok(())
}

pub(crate) fn with_current_output(text: &str) -> Result<String, Failed> {
    const FENCE: &str = "\n```console";
    if !text.contains(FENCE) {
        return Ok(text.to_owned());
    }
    let copy = tempfile::tempdir()?;
    let scratch = copy.path().canonicalize()?;
    succeed(strata_testing::command("cp").arg("-R").args([&root().join("examples"), &scratch]))?;
    if text.contains("\n$ strata diff") {
        strata_testing::commit(&scratch);
    }
    let mut directory = scratch.clone();
    let mut parts = text.split(FENCE);
    let mut page = parts.next().unwrap_or_default().to_owned();
    write_files(&page, &directory, &scratch)?;
    for part in parts {
        let (block, prose) = part.split_once("\n```").ok_or("a block is not closed")?;
        page.push_str(FENCE);
        for example in block.split("\n$ ").skip(1) {
            let (command, shown) = example.split_once('\n').unwrap_or((example, ""));
            let output = run(command, &mut directory, &scratch)?;
            let mut lines: Vec<&str> = output.trim_end().lines().collect();
            if let Some(start) = shown.strip_suffix("\n…") {
                lines.truncate(start.split('\n').count());
                lines.push("…");
            }
            page.extend(["\n$ ", command]);
            page.extend(lines.into_iter().flat_map(|line| ["\n", line]));
        }
        write_files(prose, &directory, &scratch)?;
        page.extend(["\n```", prose]);
    }
    Ok(page)
}

fn write_files(prose: &str, directory: &Path, scratch: &Path) -> Result<(), Failed> {
    // Every second part is the inside of a block.
    for block in prose.split("\n```").skip(1).step_by(2) {
        let (info, content) = block.split_once('\n').unwrap_or((block, ""));
        if let Some((_, name)) = info.split_once(' ') {
            let path = inside(&directory.join(name), scratch)?;
            fs::create_dir_all(path.parent().unwrap_or(scratch))?;
            fs::write(path, format!("{content}\n"))?;
        }
    }
    Ok(())
}

fn run(command: &str, directory: &mut PathBuf, scratch: &Path) -> Result<String, Failed> {
    let words = console::words(command)?;
    match words.iter().map(String::as_str).collect::<Vec<_>>().as_slice() {
        ["cd", path] => {
            *directory = inside(&directory.join(path), scratch)?;
            Ok(String::new())
        }
        ["mkdir", "-p", paths @ ..] | ["mkdir", paths @ ..] => {
            for path in paths {
                let path = inside(&directory.join(path), scratch)?;
                fs::DirBuilder::new().recursive(words[1] == "-p").create(path)?;
            }
            Ok(String::new())
        }
        ["rm", paths @ ..] => {
            paths.iter().try_for_each(|path| fs::remove_file(directory.join(path)))?;
            Ok(String::new())
        }
        ["cat", path] => Ok(fs::read_to_string(directory.join(path))?),
        ["git", arguments @ ..] => Ok(strata_testing::output_of(
            strata_testing::command("git").args(arguments).current_dir(directory),
            "",
        )),
        ["ls", path] => Ok(strata_testing::output_of(
            strata_testing::command("ls").arg(directory.join(path)),
            "",
        )),
        ["ssh-keygen", arguments @ ..] => {
            succeed(strata_testing::command("ssh-keygen").args(arguments).current_dir(directory))?;
            Ok(String::new())
        }
        ["sed", "-i", script, path] => {
            succeed(
                strata_testing::command("sed")
                    .args(["-i", script])
                    .arg(inside(&directory.join(path), scratch)?),
            )?;
            Ok(String::new())
        }
        ["strata", arguments @ ..] => {
            xtask::guard::check(arguments, directory, scratch)?;
            let output = strata_testing::command(env!("CARGO_BIN_EXE_strata"))
                .args(arguments)
                .current_dir(directory)
                .stdin(Stdio::null())
                .output()?;
            Ok(String::from_utf8([output.stdout, output.stderr].concat())?)
        }
        [script, arguments @ ..] if script.starts_with("./") => {
            let programs = Path::new(env!("CARGO_BIN_EXE_strata")).with_file_name("");
            Ok(strata_testing::output_of(
                strata_testing::command(inside(&directory.join(script), scratch)?)
                    .args(arguments)
                    .env("PATH", strata_testing::search_path(&[&programs]))
                    .current_dir(directory),
                "",
            ))
        }
        _ => Err(format!("cannot run `{command}`").into()),
    }
}

fn succeed(command: &mut Command) -> Result<(), Failed> {
    if command.status()?.success() { Ok(()) } else { Err(format!("{command:?} failed").into()) }
}

/// Resolves `..` in a path that may not exist yet, and fails if it leaves `scratch`.
fn inside(path: &Path, scratch: &Path) -> Result<PathBuf, Failed> {
    let mut resolved = PathBuf::new();
    for part in path {
        if part == ".." {
            resolved.pop();
        } else {
            resolved.push(part);
        }
    }
    if !resolved.starts_with(scratch) {
        return Err(format!("`{}` is outside the scratch directory", path.display()).into());
    }
    Ok(resolved)
}

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}

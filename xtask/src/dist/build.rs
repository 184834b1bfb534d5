//! Builds the program, and has it write its manual and completions.

use std::env;
use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value as Json;

use super::archive::File;
use super::sbom::Crates;
use super::{
    Contents, ROOT, Result, System, Target, cannot, cargo, list, name, output, read, training,
};
use crate::sha256;

/// Where each shell looks for completions. PowerShell looks nowhere.
const COMPLETIONS: [(&str, &str); 4] = [
    ("bash", "share/bash-completion/completions/strata"),
    ("fish", "share/fish/vendor_completions.d/strata.fish"),
    ("powershell", "share/strata/strata.ps1"),
    ("zsh", "share/zsh/site-functions/_strata"),
];

/// Fails now instead of after minutes of building.
pub(super) fn require_tools(target: Target) -> Result<()> {
    let triple = target.triple();
    let library = rustc(&["--print", "target-libdir", "--target", &triple])?;
    if !Path::new(&library).exists() {
        return Err(format!("Rust lacks the target; run `rustup target add {triple}`").into());
    }
    let has_compiler = chosen_compiler(target).is_some();
    let mut tools = Vec::new();
    match target.system {
        System::Linux => tools.extend([("dpkg-deb", "dpkg"), ("rpmbuild", "rpm")]),
        System::Windows => tools.push(("x86_64-w64-mingw32-gcc", "gcc-mingw-w64-x86-64")),
        System::MacOs => {}
    }
    if target.system == System::Linux && Target::native() == Some(target) && !has_compiler {
        tools.push(("musl-gcc", "musl-tools"));
    }
    tools.retain(|(program, _)| Command::new(program).arg("--version").output().is_err());
    let (programs, packages): (Vec<_>, Vec<_>) = tools.into_iter().unzip();
    if programs.is_empty() {
        return Ok(());
    }
    let (programs, packages) = (programs.join("`, `"), packages.join(" "));
    Err(format!("cannot find `{programs}`; on Debian, run `apt-get install {packages}`").into())
}

pub(super) fn contents(target: Target, profile: Option<&File>) -> Result<Contents> {
    let time = time()?;
    let path = program(target, profile.map(training::flag).transpose()?)?;
    let strata = if Target::native() == Some(target) {
        path.clone()
    } else {
        executable(cargo("build").args(["--profile", "quick", "--package", "strata-cli"]), &[])?
    };
    let pages = tempfile::tempdir()?;
    output(Command::new(&strata).args(["man", "--out-dir"]).arg(pages.path()))?;
    let mut shared = Vec::new();
    for page in list(pages.path())? {
        shared.push(File::new(name(&page), read(&page)?).below("share/man/man1"));
    }
    for (shell, path) in COMPLETIONS {
        shared.push(File::new(path, output(Command::new(&strata).args(["completions", shell]))?));
    }
    let crates = Crates::of(target)?;
    let own = |name| read(&Path::new(ROOT).join(name)).map(|text| File::new(name, text));
    let licenses = vec![own("LICENSE-APACHE")?, own("LICENSE-MIT")?, crates.notices()?];
    let program = File { mode: 0o755, ..File::new(name(&path), read(&path)?) };
    let sbom = crates.sbom(&program, &rustc(&["--version"])?);
    Ok(Contents { target, time, program, licenses, shared, sbom })
}

/// Follows the specification of `SOURCE_DATE_EPOCH` at reproducible-builds.org.
fn time() -> Result<u64> {
    let of_commit = || {
        let log = ["-C", ROOT, "log", "-1", "--no-show-signature", "--format=%ct"];
        output(Command::new("git").args(log))
            .map_err(|_| "set `SOURCE_DATE_EPOCH`, or build in a git clone")
    };
    let time = env::var("SOURCE_DATE_EPOCH").or_else(|_| of_commit())?;
    Ok(time.trim().parse().map_err(|_| "`SOURCE_DATE_EPOCH` must be a number of seconds")?)
}

/// `profile_flag` makes all crates record a profile, or use one.
pub(super) fn program(target: Target, profile_flag: Option<String>) -> Result<PathBuf> {
    let home = env::var_os("CARGO_HOME").map(PathBuf::from);
    let home = home.or_else(|| Some(env::home_dir()?.join(".cargo"))).unwrap_or_default();
    let home = home.display();
    // With the component `rust-src`, paths in the standard library are those on this machine.
    let (sysroot, about) = (rustc(&["--print", "sysroot"])?, rustc(&["-vV"])?);
    let commit =
        about.lines().find_map(|line| line.strip_prefix("commit-hash: ")).unwrap_or_default();
    let mut flags = vec![
        format!("--remap-path-prefix={home}=/cargo"),
        // Prism's bindings are generated there.
        format!("--remap-path-prefix={}=/target", target_directory()?),
        format!("--remap-path-prefix={sysroot}/lib/rustlib/src/rust=/rustc/{commit}"),
    ];
    flags.extend(profile_flag);
    let mut build = cargo("rustc");
    build.args(["--profile", "dist", "--package", "strata-cli", "--bin", "strata"]);
    build.args(["--target", &target.triple()]);
    build.env("CFLAGS", format!("\"-ffile-prefix-map={home}=/cargo\""));
    build.env("CC_SHELL_ESCAPED_FLAGS", "1");
    build.env("CARGO_ENCODED_RUSTFLAGS", flags.join("\x1f"));
    executable(&mut build, &link_flags(target)?)
}

pub(super) fn target_directory() -> Result<String> {
    let metadata = output(cargo("metadata").args(["--format-version=1", "--no-deps"]))?;
    let metadata: Json = serde_json::from_str(&metadata)?;
    let directory = metadata["target_directory"].as_str();
    Ok(directory.ok_or("cargo did not report its target directory")?.to_owned())
}

fn link_flags(target: Target) -> Result<Vec<String>> {
    let mut flags = Vec::new();
    let mut arguments = Vec::new();
    match target.system {
        System::Linux => {
            flags.push("-Clinker=rust-lld".to_owned());
            // Each start applies the relocations, and packed ones are far less to read.
            arguments.extend(["--icf=all", "--pack-dyn-relocs=relr"].map(str::to_owned));
            // This orders the code so that a start has fewer page faults. See tools/start_order.py.
            arguments.push("--script=xtask/src/dist/start.ld".to_owned());
        }
        System::Windows => arguments.push("-Wl,--no-insert-timestamp".to_owned()),
        System::MacOs => {}
    }
    if target.system == System::Linux && !target.is_arm {
        arguments.push(memory_functions(target)?.display().to_string());
        arguments.extend(
            ["memcpy", "memmove", "memcmp", "bcmp", "mi_wmalloc_small"]
                .map(|it| format!("--wrap={it}")),
        );
    }
    // For Arm, rustc gives a static program a fixed address. These are the arguments and the startup
    // files that it uses for x86-64.
    if target.system == System::Linux && target.is_arm {
        let files =
            rustc(&["--print", "target-libdir", "--target", &target.triple()])? + "/self-contained";
        flags.push("-Clink-self-contained=no".to_owned());
        arguments.extend(["-pie", "--no-dynamic-linker", "-ztext"].map(str::to_owned));
        arguments.push(format!("-L{files}"));
        for name in ["rcrt1", "crti", "crtbeginS", "crtendS", "crtn"] {
            arguments.push(format!("{files}/{name}.o"));
        }
    }
    flags.extend(arguments.iter().map(|argument| format!("-Clink-arg={argument}")));
    Ok(flags)
}

/// Compiles `memory.c`. The object is named after its source, because Cargo links again only for a changed flag.
fn memory_functions(target: Target) -> Result<PathBuf> {
    let source = Path::new(ROOT).join("xtask/src/dist/memory.c");
    let directory = Path::new(ROOT).join("target");
    std::fs::create_dir_all(&directory).map_err(cannot("create", &directory))?;
    // A flag with the path of the clone could make the program depend on it.
    let object = PathBuf::from(format!("target/memory-{}.o", sha256(&read(&source)?)));
    let compiler = chosen_compiler(target).unwrap_or_else(|| "musl-gcc".to_owned());
    let mut words = compiler.split_whitespace();
    let mut compile = Command::new(words.next().unwrap_or_default());
    // Without the last, the compiler turns a loop that copies into a call of `memcpy`.
    compile.args(words).args(["-c", "-O2", "-fPIC", "-ffreestanding"]);
    output(compile.arg(source).arg("-o").arg(&object).current_dir(ROOT))?;
    Ok(object)
}

/// The command that the `cc` crate takes from the environment.
fn chosen_compiler(target: Target) -> Option<String> {
    env::var(format!("CC_{}", target.triple().replace('-', "_"))).ok()
}

/// Runs a build, with `flags` for the program itself.
fn executable(build: &mut Command, flags: &[String]) -> Result<PathBuf> {
    let messages =
        output(build.args(["--message-format", "json-render-diagnostics", "--"]).args(flags))?;
    let mut messages = messages.lines().filter_map(|line| serde_json::from_str::<Json>(line).ok());
    let path = messages.find_map(|message| message["executable"].as_str().map(PathBuf::from));
    Ok(path.ok_or("cargo did not report the path of strata")?)
}

pub(super) fn rustc(arguments: &[&str]) -> Result<String> {
    let mut rustc = Command::new(env::var_os("RUSTC").unwrap_or_else(|| "rustc".into()));
    Ok(output(rustc.current_dir(ROOT).args(arguments))?.trim().to_owned())
}

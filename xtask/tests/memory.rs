//! Runs `memory.c`.

#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
#[test]
fn copies_and_comparisons_agree_with_the_c_library() {
    use std::process::Command;

    let directory = tempfile::tempdir().unwrap();
    let program = directory.path().join("memory");
    let flags = ["-O2", "-fno-builtin", "-Wall", "-Wextra", "-Werror", "tests/memory.c", "-o"];
    assert!(Command::new("cc").args(flags).arg(&program).status().unwrap().success());
    assert!(Command::new(program).status().unwrap().success());
}

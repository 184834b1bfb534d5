//! Runs `memory.c`.

#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
#[test]
fn copies_and_comparisons_agree_with_the_c_library() {
    let directory = tempfile::tempdir().unwrap();
    let program = directory.path().join("memory");
    let flags = ["-O2", "-fno-builtin", "-Wall", "-Wextra", "-Werror", "tests/it/memory.c", "-o"];
    assert!(strata_testing::command("cc").args(flags).arg(&program).status().unwrap().success());
    assert!(strata_testing::command(program).status().unwrap().success());
}

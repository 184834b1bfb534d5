//! A command starts only what it needs.

use crate::Scratch;

#[test]
fn a_command_without_a_server_starts_no_runtime() {
    let Some(site) = Scratch::with(&["strace"]) else { return };
    let calls = |names: &str, command: &str| {
        site.run(&format!(
            r#"strace -fqq -o calls -e trace=/{names} strata -C "$PROJECT"/examples/{command} >/dev/null 2>&1 || test $? = 1
            cat calls"#
        ))
    };
    assert_eq!(calls("'clone|epoll'", "first lookup port"), "");
    assert_eq!(calls("epoll", "document resolve web.yaml --facts web01.json"), "");
    // Shows that the trace would notice one. Nothing listens on this port.
    assert!(calls("epoll", "first resolve http://127.0.0.1:1/").contains("epoll_create"));
}

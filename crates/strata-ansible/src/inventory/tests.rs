use strata_files::Memory;

use super::*;

/// Reads `i`. Returns the names of the hosts, and the messages.
fn read(files: &[(&str, &str)]) -> (String, String) {
    let store = Store::new(
        Arc::new(files.iter().copied().collect::<Memory>()),
        Arc::default(),
        crate::Given::default(),
    );
    let result = Config::read(&store, ".").and_then(|config| {
        Inventory::read(&store, &config, &Templates::default(), &["i".to_owned()])
    });
    let (hosts, messages) = match result {
        Ok(inventory) => (inventory.hosts, inventory.warnings),
        Err(errors) => (Vec::new(), errors),
    };
    let mut shown = String::new();
    messages.render(&store.sources, strata_diagnostics::Format::Terminal, false, &mut shown);
    assert!(!shown.contains("hunter"), "{shown}");
    (hosts.into_iter().map(|host| host.name).collect(), messages.concise(&store.sources).collect())
}

#[test]
fn messages_have_a_line_and_no_value() {
    for (text, line, cause) in [
        ("[a]\nw[0:99999999999999999999]", 2, "more than 100000"),
        ("w[1:999][1:999]", 1, "more than 100000"),
        ("[a:children]\nb\n[b:children]\na", 4, "cycle"),
        ("[a:children]\nall", 2, "cycle"),
        ("[a]\n[b:vars]", 2, "not defined"),
        ("[a]\nw p=hunter hunter", 2, "key=value"),
        ("[a]\nw p=hunter x=true", 2, "as a string"),
        ("[all:vars]\np=hunter # c", 2, "comment"),
        ("\u{feff}[a]\nw", 1, "byte order mark"),
        ("a:\n  hosts: [hunter]", 2, "expected a map"),
        ("a:\n  vars:\n    v: 1.10", 3, "lint-yaml-surprise"),
        ("a:\n  vars: !vault |\n    $ANSIBLE_VAULT;1.1\n    hunter\n   hunter", 5, "yaml-"),
    ] {
        let (_, message) = read(&[("i", text)]);
        assert!(message.starts_with(&format!("i:{line}:")) && message.contains(cause), "{message}");
    }
}

#[test]
fn files_as_people_save_them() {
    for text in [
        "[g]\r\nw\r\n",
        "w",
        "\u{feff}g:\r\n  hosts: w",
        r#"{"_meta": {"hostvars": {}}, "g": {"hosts": ["w"]}}"#,
    ] {
        let others = [
            ("i/b", ""),
            ("i/c.yml", "# no\n"),
            ("i/d", "#!/bin/sh\nx"),
            ("i/e", "$ANSIBLE_VAULT;1.1\n61"),
        ];
        assert_eq!(
            read(&[&[("i/a", text)], &others[..]].concat()),
            ("w".to_owned(), String::new())
        );
    }
    for text in ["These are the hosts.", "[ec2]\nregions = all"] {
        let (hosts, message) = read(&[("i/a", text), ("i/b", "w")]);
        assert!(hosts == "w" && message.contains("no inventory"), "{message}");
    }
    let config = "[defaults] ; c\nInventory_Ignore_Extensions: .x,\n  .y ; c\r\n";
    assert_eq!(read(&[("ansible.cfg", config), ("i/a.y", "a"), ("i/b.md", "b")]).0, "b");
}

#[test]
fn only_inventories_look_like_one() {
    for text in ["[web]\nw[1:2] a=1", "w ansible_host=a", "all:\n  hosts:\n    w:"] {
        assert!(looks_like_inventory(text), "{text}");
    }
    for text in ["127.0.0.1 localhost", "- hosts: all", "[a]\nb=1\nc", "a:\n  hosts: [b]", "a\nb"] {
        assert!(!looks_like_inventory(text), "{text}");
    }
}

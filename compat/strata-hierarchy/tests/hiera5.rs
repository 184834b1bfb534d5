//! Uses `Node` and the former `Files` trait as an existing program does.

#![expect(deprecated, reason = "it tests the former names")]

use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_hierarchy::hiera5::{Dialect, Files, FilesError, Layout, MapScope, Node, Query, Tree};
use strata_value::{Map, Value};

const FILES: [(&str, &str); 4] = [
    ("/hiera.yaml", "version: 5\nhierarchy: [{name: all, glob: '*.yaml'}]\n"),
    ("/data/common.yaml", "motd: \"time from %{lookup('ntp::server')}\"\n"),
    ("/modules/ntp/hiera.yaml", "version: 5\n"),
    ("/modules/ntp/data/common.yaml", "ntp::server: ntp.example.com\n"),
];

struct Site {
    unreadable: Option<&'static str>,
}

impl Files for Site {
    fn read(&self, path: &str) -> Result<Option<Vec<u8>>, FilesError> {
        if self.unreadable == Some(path) {
            return Err(FilesError { message: "locked".into(), hint: Some("unlock it".into()) });
        }
        Ok(FILES.iter().find(|(name, _)| *name == path).map(|(_, text)| text.as_bytes().to_vec()))
    }

    fn exists(&self, path: &str) -> bool {
        FILES.iter().any(|(name, _)| name.starts_with(path))
    }

    fn glob(&self, pattern: &str) -> Result<Vec<String>, FilesError> {
        assert_eq!(pattern, "/data/*.yaml");
        Ok(vec!["/data/common.yaml".to_owned()])
    }

    fn list(&self, directory: &str) -> Result<Vec<String>, FilesError> {
        Ok(if directory == "/modules" { vec!["ntp".to_owned()] } else { Vec::new() })
    }
}

fn with_node<T>(site: Site, run: impl FnOnce(&Node<'_>) -> T) -> T {
    let layout = Layout {
        environment: Some("/hiera.yaml".to_owned()),
        module_path: vec!["/modules".to_owned()],
        ..Layout::default()
    };
    let tree = Tree::new(layout, Arc::new(site));
    run(&Node::new(&tree, &MapScope::new(Map::default()), Dialect::Puppet8))
}

fn motd(node: &Node<'_>) -> Result<Value, Diagnostics> {
    Ok(node.lookup(&["motd"], &Query::default())?.expect("the key exists").value)
}

#[test]
fn a_node_reads_globs_and_modules() {
    with_node(Site { unreadable: None }, |node| {
        assert_eq!(motd(node).unwrap().as_str(), Some("time from ntp.example.com"));
        assert_eq!(node.keys().unwrap().len(), 2);
        assert!(node.take_warnings().is_empty());
    });
}

#[test]
fn a_read_error_keeps_its_message_and_hint() {
    let errors = with_node(Site { unreadable: Some("/data/common.yaml") }, motd).unwrap_err();
    let error = errors.iter().next().unwrap();
    assert_eq!((error.code, &*error.message), ("hiera-io", "locked"));
    assert_eq!(error.hint.as_deref(), Some("unlock it"));
}

#[test]
fn a_node_is_unpin() {
    fn assert_unpin<T: Unpin>() {}
    assert_unpin::<Node<'_>>();
}

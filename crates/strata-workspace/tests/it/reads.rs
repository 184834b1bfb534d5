//! The explorer's pages and its findings share one reading of each file.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use strata_files::{Contents, Entries, FileError, Files, Memory};
use strata_hiera::{Facts, LookupKey, Query, Tree};
use strata_workspace::Checkout;

struct Counting {
    files: Memory,
    reads: Mutex<BTreeMap<String, usize>>,
}

impl Files for Counting {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Contents>, FileError> {
        *self.reads.lock().unwrap().entry(path.to_owned()).or_default() += 1;
        Files::read(&self.files, path, limit)
    }

    fn list(&self, directory: &str, entries: Entries) -> Result<Option<Vec<String>>, FileError> {
        Files::list(&self.files, directory, entries)
    }

    fn exists(&self, path: &str) -> bool {
        Files::exists(&self.files, path)
    }
}

#[test]
fn each_file_is_parsed_once() {
    let files = [
        (
            "hiera.yaml",
            "{version: 5, hierarchy: [{name: A, paths: ['%{role}.yaml', common.yaml]}]}",
        ),
        ("data/web.yaml", "m::port: 443\nunused: 1"),
        ("data/common.yaml", "m::port: 80\nlookup_options: {'^%{role}': {merge: deep}}"),
        ("modules/m/manifests/init.pp", "class m (Integer $port) {}"),
    ];
    let counting = Arc::new(Counting { files: Memory::from_iter(files), reads: Mutex::default() });
    let hosts = ["web", "db"].map(|role| Facts::from([("role", role)])).into();
    let checkout = Checkout::new(hosts, counting.clone(), |_, files| Tree::open_in(".", files));

    let fleet = checkout.fleet().unwrap();
    let key = LookupKey::root_only("m::port");
    assert_eq!(fleet.rows(&key, None, None).unwrap().len(), 2);
    assert!(fleet.explain(0, &key, &Query::default()).result.is_ok());
    assert!(!checkout.sites().unwrap()[0].lint(&checkout.lint).findings.is_empty());

    let reads = counting.reads.lock().unwrap();
    for (path, _) in files {
        let of_file = reads.iter().filter(|(read, _)| read.trim_start_matches("./") == path);
        assert_eq!(of_file.map(|(_, count)| count).sum::<usize>(), 1, "{path} in {reads:?}");
    }
}

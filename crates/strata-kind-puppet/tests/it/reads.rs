//! Each file is read once, and a catalog reads only the modules that it needs.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use strata_files::{Contents, Entries, FileError, Files, Memory};
use strata_hiera::{Facts, LookupKey, Query, Tree};
use strata_kind_puppet::catalog::forms::Secrets;
use strata_kind_puppet::catalog::main_manifest;
use strata_kind_puppet::{Builder, Fleet, type_aliases};
use strata_site::lint;
use strata_site::records::{json, record};

struct Counting {
    files: Memory,
    reads: Mutex<BTreeMap<String, usize>>,
}

impl Counting {
    fn new(files: &[(&str, &str)]) -> Arc<Self> {
        Arc::new(Self { files: files.iter().copied().collect(), reads: Mutex::default() })
    }

    /// Counts the reads of all paths with a prefix.
    fn reads_of(&self, prefix: &str) -> usize {
        let reads = self.reads.lock().unwrap();
        let matching =
            reads.iter().filter(|(path, _)| path.trim_start_matches("./").starts_with(prefix));
        matching.map(|(_, count)| count).sum()
    }

    fn tree(self: &Arc<Self>) -> Tree {
        let tree = Tree::open_in(".", self.clone()).unwrap();
        tree.with_main_manifest(main_manifest).with_aliases(type_aliases)
    }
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
    let counting = Counting::new(&files);
    let hosts = ["web", "db"].map(|role| Facts::from([("role", role)])).into();
    let (builder, store) = (Builder::default(), Arc::default());
    let tree = || counting.tree().with_store(Arc::clone(&store));

    let fleet = builder.fleet(tree(), &hosts);
    let key = LookupKey::root_only("m::port");
    assert_eq!(fleet.rows(&key, None, None).unwrap().len(), 2);
    assert!(fleet.explain(0, &key, &Query::default()).result.is_ok());
    assert_ne!(
        builder.site(tree(), &hosts).lint(&lint::Settings::default()).findings,
        [] as [strata_diagnostics::Diagnostic; 0]
    );

    for (path, _) in files {
        assert_eq!(counting.reads_of(path), 1, "{path}");
    }
}

const CLASS: &str = "class m (M::Pin $pin) {
  notify { 'a': message => [$pin, epp('m/a.epp'), template('m/b.erb', 'm/c'), m::f(), m::g()] }
}";

const SITE: [(&str, &str); 12] = [
    ("hiera.yaml", "{version: 5, hierarchy: [{name: A, path: '%{tier}.yaml'}]}"),
    ("data/live.yaml", "m::pin: orchid\nunused: 1"),
    ("manifests/site.pp", "$tier = 'live'\ninclude m"),
    ("modules/m/manifests/init.pp", CLASS),
    ("modules/m/types/pin.pp", "type M::Pin = Variant[String, Sensitive]"),
    ("modules/m/functions/f.pp", "function m::f() { 1 }"),
    ("modules/m/templates/a.epp", "<%= $m::pin %>"),
    ("modules/m/templates/b.erb", "<%= @pin %>"),
    ("modules/m/templates/c", "<%= @pin %>"),
    ("modules/m/lib/puppet/functions/m/g.rb", "PuppetX::M.help"),
    ("modules/m/lib/puppet_x/m.rb", "def help; end"),
    ("modules/m/lib/facter/h.rb", "Facter.add(:h)"),
];

fn host() -> Facts {
    Facts::from([("kernel", "Linux")]).with_name("a")
}

fn catalog(fleet: &Fleet) -> String {
    let compiled = fleet.catalog(0).unwrap();
    let resources = Vec::from_iter(&compiled.catalog.resources);
    json(&record(compiled.fields(&resources, Secrets::Hidden, false)))
}

/// Asks all that needs code: a catalog with its secrets, the aliases, and `lint --catalogs`.
fn ask_everything(builder: &Builder, tree: &Tree) {
    assert!(!catalog(&builder.fleet_for_catalog(tree.twin(), host())).contains("orchid"));
    assert!(type_aliases(&builder.share_code_with(tree.twin())).is_sensitive("M::Pin"));
    let fleet = builder.fleet(tree.twin(), &[host()].into());
    let site = builder.site(tree.twin(), &[host()]);
    let settings = strata_site::lint::Settings::default();
    assert_ne!(
        site.lint_with_catalogs(&fleet, &settings).findings,
        [] as [strata_diagnostics::Diagnostic; 0]
    );
}

#[test]
fn code_is_read_once_and_then_only_where_it_changes() {
    let counting = Counting::new(&SITE);
    let tree = counting.tree();
    let builder = Builder::default();
    ask_everything(&builder, &tree);
    for (path, _) in SITE {
        assert_eq!(counting.reads_of(path), 1, "{path}");
    }

    let edited = "modules/m/types/pin.pp";
    ask_everything(&builder.without(|path| path == edited), &tree);
    for (path, _) in SITE {
        assert_eq!(counting.reads_of(path), if path == edited { 2 } else { 1 }, "{path}");
    }
}

/// Returns the catalog of a main manifest beside a library and an own module, and the reads of each.
fn beside_modules(code: &str, data: &str) -> (String, [usize; 3]) {
    let library = "class lib (Variant[String, Sensitive] $typed = '') {
      lookup(['of_library', 'db_password'], Variant[String, Sensitive])
    }";
    let counting = Counting::new(&[
        ("hiera.yaml", "version: 5"),
        ("Puppetfile", "mod 'acme/lib', '1.0.0'\nmod 'own', git: 'https://example.com/own'"),
        ("manifests/site.pp", code),
        ("data/common.yaml", data),
        ("modules/lib/manifests/init.pp", library),
        ("modules/lib/hiera.yaml", "version: 5"),
        (
            "modules/lib/data/common.yaml",
            "lookup_options: {lib::converted: {convert_to: Sensitive}}",
        ),
        ("modules/own/manifests/init.pp", "class own { Sensitive(lookup('of_own')) }"),
        ("modules/copied/metadata.json", "{}"),
        ("modules/copied/manifests/init.pp", "class copied { Sensitive(lookup('own::password')) }"),
    ]);
    let shown = catalog(&Builder::default().fleet_for_catalog(counting.tree(), host()));
    let reads = ["modules/lib/", "modules/own/", "modules/copied/manifests/"]
        .map(|module| counting.reads_of(module));
    assert_eq!(shown, catalog(&Builder::default().fleet_of_one(counting.tree(), host())));
    (shown, reads)
}

#[test]
fn a_catalog_reads_no_unused_library() {
    let data = "motd: hello\nlib::typed: orchid";
    assert_eq!(beside_modules("notify { 'a': }", data).1, [0, 0, 0]);
    let (shown, [of_library, _, of_copy]) = beside_modules("notify { lookup('motd'): }", data);
    assert!(shown.contains("hello"));
    assert_eq!([of_library, of_copy], [0, 0]);
}

#[test]
fn a_catalog_hides_what_code_elsewhere_declares() {
    for (key, data, further_code) in [
        ("of_own", "of_own: orchid", ""),
        ("own::password", "own::password: orchid", ""),
        ("lib::typed", "lib::typed: orchid", ""),
        ("db_password", "db_password: orchid", ""),
        ("of_library", "of_library: orchid", "include lib"),
        ("copy", "copy: &a orchid\nlib::typed: *a", ""),
        ("copy", "copy: &a orchid\nlib::converted: *a", ""),
        ("copy", "copy: orchid\nlib::converted: \"%{alias('copy')}\"", ""),
        ("copy", "copy: \"a%{lookup('lib::typed')}\"\nlib::typed: orchid", ""),
    ] {
        let code = format!("notify {{ 'a': message => lookup('{key}') }} {further_code}");
        assert!(!beside_modules(&code, data).0.contains("orchid"), "{data}");
    }
}

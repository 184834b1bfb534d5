//! Opening a tree and describing a host, as an embedding program does.

use std::path::Path;
use std::sync::Arc;

use strata_hiera::files::Memory;
use strata_hiera::{Dialect, Facts, Host, MapScope, Query, Report, Settings, Tree, Value};

fn tree(directory: &str, template: &str) -> Tree {
    let mut files = Memory::new();
    files.insert(format!("{directory}/hiera.yaml"), "version: 5");
    files.insert(format!("{directory}/data/common.yaml"), format!("k: \"{template}\""));
    Tree::open_in(directory, Arc::new(files)).unwrap()
}

fn string(tree: &Tree, facts: impl Into<Facts>) -> String {
    tree.host(facts).lookup("k").unwrap().unwrap().as_str().unwrap().to_owned()
}

fn codes(report: &Report) -> Vec<&str> {
    report.diagnostics().iter().map(|diagnostic| diagnostic.code).collect()
}

fn module_path(conf: &[u8]) -> Result<Vec<String>, Report> {
    let files = Memory::from_iter([("code/environments/test/environment.conf", conf)]);
    Settings::default().module_path(Some(Path::new("code/environments/test/hiera.yaml")), &files)
}

#[test]
fn each_form_of_facts_gives_the_same_variables() {
    let tree = tree(".", "%{facts.os.name} %{::os.name} %{trusted.hostname} %{trusted.domain}");
    let expected = "Debian Debian web example.com";
    for text in [
        "os: {name: Debian}\nclientcert: web.example.com",
        "\u{feff}{\"name\": \"web.example.com\", \"values\": {\"os\": {\"name\": \"Debian\"}}}",
        "--- !ruby/object:Puppet::Node::Facts\nname: web.example.com\nvalues: {os: {name: Debian}}",
        "[{certname: web.example.com, facts: {os: {name: Debian}}}]",
        "{certname: web.example.com, facts: {os: {name: Debian}, trusted: {hostname: db}}}",
    ] {
        assert_eq!(string(&tree, Facts::parse(text).unwrap()), expected, "{text}");
    }
    let pairs = Facts::from([("os.name", "Debian"), ("os.release", "12")]);
    assert_eq!(string(&tree, pairs.with_name("web.example.com")), expected);
}

#[test]
fn variables_override_facts() {
    let variables =
        Facts::parse("{a: top, facts: {b: new}, trusted: {certname: c}}").unwrap().values;
    let facts =
        Facts::from([("a", "fact"), ("b", "old")]).with_name("n").with_variables(&variables);
    assert_eq!(
        string(&tree(".", "%{a} %{facts.a} %{b} %{trusted.certname}"), facts),
        "top fact new c"
    );
}

#[test]
fn invalid_facts_are_located_but_not_quoted() {
    for text in ["a: [hunter2", "hunter2", "[hunter2]", "{certname: a, facts: {href: x, data: []}}"]
    {
        let error = Facts::parse(text).unwrap_err().to_string();
        assert!(error.starts_with("<facts>:1:") && !error.contains("hunter2"), "{error}");
    }
    assert!(!format!("{:?}", Facts::from([("token", "hunter2")])).contains("hunter2"));
}

#[test]
fn the_environment_comes_from_the_directory_the_host_or_the_dialect() {
    let open = |directory| tree(directory, "%{environment}");
    let facts = Facts::parse("{certname: a, facts: {}, environment: dev}").unwrap();
    assert_eq!(string(&open("environments/test").with_environment("qa"), []), "qa");
    assert_eq!(string(&open("environments/test"), facts.clone()), "test");
    assert_eq!(string(&open("site"), facts), "dev");
    assert_eq!(string(&open("site").with_dialect(Dialect::Puppet8), []), "production");
    assert_eq!(string(&open("site"), [("role", "web")]), "production");
    assert_eq!(string(&open("site"), []), "");
}

#[test]
fn warnings_include_those_about_the_facts() {
    let tree = tree(".", "%{nope}");
    let host = tree.host(Facts::parse("a: 1\n---\nb: 2").unwrap());
    assert_eq!(codes(&host.take_warnings()), ["yaml-documents"]);
    host.lookup("k").unwrap();
    assert_eq!(codes(&host.take_warnings()), ["hiera-undefined-variable"]);
}

#[test]
fn environment_conf_expands_settings() {
    let path = module_path(b"modulepath = 'site:$codedir/shared:${basemodulepath}'\r\n").unwrap();
    assert_eq!(
        path,
        [
            "code/environments/test/site",
            "code/shared",
            "code/modules",
            "/opt/puppetlabs/puppet/modules"
        ]
    );
}

#[test]
fn latin_1_is_allowed_only_in_comments() {
    assert_eq!(module_path(b"# J\xfcrgen\nmanifest = a # \xe9\nmodulepath = /m").unwrap(), ["/m"]);
    assert_eq!(codes(&module_path(b"modulepath = /m\xfc").unwrap_err()), ["encoding"]);
    assert!(module_path(b"\xff\xfe#\0\xfc\0\n\0").unwrap_err().to_string().contains("UTF-16"));
}

#[test]
fn shared_modules_are_found_from_inside_an_environment() {
    let mut settings = Settings::default();
    settings.working_directory = Some("/code/environments/test".into());
    let path = settings.module_path(Some(Path::new("hiera.yaml")), &Memory::new()).unwrap();
    assert_eq!(path[..2], ["./modules", "./../../modules"]);
}

#[test]
fn the_former_interface_still_works() {
    let (tree, scope) = (tree(".", "%{a}"), MapScope::new(Facts::from([("a", "b")]).values));
    let answer = Host::new(&tree, &scope, Dialect::Hiera).query(&["x", "k"], &Query::default());
    assert_eq!(answer.unwrap().unwrap().value, Value::string("b"));
}

#[cfg(feature = "disk")]
#[expect(clippy::disallowed_methods, reason = "these tests set up real files")]
mod disk {
    use std::fs;

    use super::{Tree, Value, codes};

    #[test]
    fn a_directory_or_file_opens_with_its_modules() {
        for path in ["../../examples/site", "../../examples/site/hiera.yaml"] {
            let tree = Tree::open(path).unwrap();
            assert_eq!(tree.host([]).lookup("nginx::keepalive").unwrap(), Some(Value::int(65)));
            assert_eq!(tree.host([]).lookup("nope").unwrap(), None);
        }
    }

    #[test]
    fn missing_and_unreadable_files_are_errors() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path();
        assert_eq!(codes(&Tree::open(path).unwrap_err()), ["hiera-config"]);
        assert_eq!(codes(&Tree::open(path.join("nope")).unwrap_err()), ["hiera-config"]);
        fs::write(path.join("hiera.yaml"), "version: 5").unwrap();
        fs::create_dir(path.join("environment.conf")).unwrap();
        assert_eq!(codes(&Tree::open(path).unwrap_err()), ["io"]);
    }
}

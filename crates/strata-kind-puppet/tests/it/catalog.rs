//! Catalogs: what `conformance/catalog` does not record.

use strata_hiera::Scope as _;
use strata_kind_puppet::Builder;
use strata_kind_puppet::catalog::HostCatalog;
use strata_kind_puppet::catalog::forms::Secrets;
use strata_site::parallel::map_deep;
use strata_site::records::{json, record};

use crate::laws::catalogs::{never_panics, opaque_is_never_wrong, programs};
use crate::{Files, hosts, tree};

const HOST: &Files<'_> = &[("facts/web1.example.com", "{role: web, os: {family: Debian}}")];
const RUBY: (&str, &str) = (
    "lib/puppet/functions/ruby.rb",
    "Puppet::Functions.create_function(:ruby) { def ruby(*); ENV['A']; end }",
);

fn compile(code: &str, more: &Files<'_>) -> Result<HostCatalog, String> {
    let tree = tree(&[&[("manifests/site.pp", code), RUBY], more].concat());
    let fleet = Builder::default().fleet_of_one(tree, hosts(HOST).remove(0));
    map_deep(&[0], |host| fleet.explained_catalog(*host)).remove(0).map_err(|errors| {
        let error = errors.iter().next().unwrap();
        format!("{}: {}", error.code, error.message)
    })
}

/// Returns the JSON of all that `strata catalog --explain` can show.
fn shown(code: &str, more: &Files<'_>) -> String {
    let compiled = compile(code, more).unwrap();
    json(&record(compiled.fields(
        &Vec::from_iter(&compiled.catalog.resources),
        Secrets::Hidden,
        true,
    )))
}

fn result(code: &str, more: &Files<'_>) -> String {
    let variables = compile(code, more).unwrap().catalog.variables;
    strata_kind_puppet::catalog::forms::line(variables.get("r".into()).unwrap())
}

#[test]
fn an_opaque_function_never_makes_a_known_result_wrong() {
    let seeds: Vec<u64> = (0..strata_testing::cases(256).into()).collect();
    let results = map_deep(&seeds, |seed| opaque_is_never_wrong(&programs::bytes_of(*seed)));
    let failures =
        seeds.iter().zip(&results).filter_map(|(seed, it)| Some((seed, it.as_ref().err()?)));
    let failures: Vec<_> =
        failures.map(|(seed, difference)| format!("seed {seed}: {difference}")).collect();
    assert!(
        failures.is_empty(),
        "`cargo xtask programs` writes the program of a seed\n{}",
        failures.join("\n")
    );
    assert!(results.iter().filter(|it| **it == Ok(true)).count() > seeds.len() / 2);
}

#[test]
fn a_program_that_is_cut_off_causes_no_panic() {
    for seed in 0..20 {
        let files = programs::generate(&programs::bytes_of(seed)).files;
        let (_, text) = files.iter().find(|(path, _)| path == "manifests/site.pp").unwrap();
        for (at, _) in text.char_indices().step_by(97) {
            never_panics(&text[..at]);
        }
    }
}

#[test]
fn endless_code_stops_at_a_limit() {
    for code in [
        "function f($x) { f($x) } f(1)",
        "define d { d { \"${title}x\": } } d { 'a': }",
        "define d { d { [\"${title}x\", \"${title}y\"]: } } d { 'a': }",
        "Integer[0, 9223372036854775807].each |$i| { $i }",
        "Integer[0, 99].reduce('x') |$s, $i| { \"${s}${s}\" }",
        "Integer[0, 99].reduce([1]) |$s, $i| { [$s, $s] }",
        "Integer[0, 9999].reduce([]) |$s, $i| { [$s] }",
        "$t = '<%= inline_epp($t) %>' inline_epp($t)",
    ] {
        let error = compile(code, &[]).err().unwrap_or_default();
        assert!(error.starts_with("puppet-limit"), "{code}: {error}");
    }
}

#[test]
fn nothing_that_is_computed_from_a_secret_is_shown() {
    let data = [
        (
            "data/common.yaml",
            "{pw: orchid, map: {a: orchid}, url: 'ftp://a:orchid@b', lookup_options: {'^(pw|map)': {convert_to: Sensitive}}}",
        ),
        ("modules/stdlib/metadata.json", "{}"),
    ];
    for value in [
        "lookup('pw')",
        "$s",
        "\"a${s}b\"",
        "$s.upcase.downcase",
        "[$s, 1].join(',')",
        "$s.split('') ",
        "{ $s => 1 }",
        "{ $s => 1 }.keys",
        "lookup('map').unwrap['a']",
        "lookup('map').unwrap.map |$k, $v| { $v }",
        "inline_epp('<%= $s %>')",
        "inline_epp('<%= lookup(\"pw\") %>')",
        "\"${ruby()}${s}\"",
        "if $s =~ /(.*)/ { $1 }",
        "sprintf('%s', $s)",
        "to_json([$s])",
        "Notify[$s]",
        "String($s)",
        "String([$s], {Array => '%(a'})",
        "String([1, 2], {Array => {format => '%a', separator => $s}})",
        "type([$s, 'a'], reduced)",
        "type({ $s => 1 })",
        "type(Sensitive(Regexp($s)))",
        "call(Deferred('downcase', [$s]))",
        "call(Deferred($s, []))",
        "swapcase([$s, 1])",
        "lookup($s, undef, undef, 1)",
        "Deferred('f', [$s])",
        "lookup('url')",
        "getvar($s)",
        "fact($s)",
        "defined($s)",
        "defined(\"\\$${s}\")",
        "find_file(\"stdlib/${s}\")",
    ] {
        let code = format!(
            "$s = lookup('pw').unwrap $r = {value} notify {{ $s: message => $r }} notice($r)"
        );
        let shown = shown(&code, &data).to_lowercase();
        assert!(!shown.contains("orchid") && !shown.contains(r#""o","r""#), "{value}: {shown}");
    }
    for code in [
        "fail($s)",
        "notify { [$s, $s]: }",
        "Integer($s)",
        "String(1, {Integer => $s})",
        "type(1, $s)",
        "assert_type(Enum[a], $s)",
        "file($s) + 1",
        "lookup($s)",
        "include $s",
        "create_resources($s, {a => {}})",
        "notify { 'a': * => { $s => 1 } } return()",
    ] {
        let error =
            compile(&format!("$s = lookup('pw').unwrap {code} fail()"), &data).err().unwrap();
        assert!(!error.contains("orchid"), "{error}");
    }
    let wrapped = "$a = lookup('plain') $b = 'tulip' notify { 'a': message => [Sensitive($a), Sensitive($b)] }";
    let shown = shown(wrapped, &[("data/common.yaml", "plain: orchid")]);
    assert!(!shown.contains("orchid") && !shown.contains("tulip"), "{shown}");
}

#[test]
fn the_pin_of_stdlib_decides_which_functions_exist() {
    for (pin, call, exists) in [
        ("'8.5.0'", "has_key({}, 1)", true),
        ("'9.7.0'", "has_key({}, 1)", false),
        ("'8.5.0'", "stdlib::to_json(1)", false),
        ("git: 'https://example.com/a', tag: 'v9.0.0'", "stdlib::nested_values({})", false),
        ("'9.1.0'", "stdlib::nested_values({})", true),
        (":latest", "stdlib::to_json(1)", true),
    ] {
        let puppetfile = format!("mod 'puppetlabs-stdlib', {pin}");
        assert_eq!(compile(call, &[("Puppetfile", &puppetfile)]).is_ok(), exists, "{pin}: {call}");
    }
}

#[test]
fn what_an_opaque_value_may_change_is_opaque() {
    for code in [
        "class c { notify { 'a': } } class d { Notify { message => 1 } include c } if ruby() { include c } include d",
        "class c { notify { 'a': } } class d { Notify { message => 1 } include ruby() } include d include c",
        "class c { notify { 'a': } } if ruby() { include c } Notify { message => 1 } include c",
        "class c ($m = 1) { notify { 'a': message => $m } } class { ruby(): m => 2 } include c",
        "class c { notify { 'a': } } class d { include c } if ruby() { include c } include d Notify <| tag == d |> { message => 1 }",
        "class c { if ruby() { tag 't' } notify { 'a': } } include c Notify <| tag == t |> { message => 1 }",
        "class c { tag ruby() notify { 'a': } } include c Notify <| tag == t |> { message => 1 }",
        "notify { 'a': } Notify[\"${ruby()}\"] { message => 1 }",
        "notify { ['a', 'b']: } Notify[\"${ruby()}\"] -> Notify['b']",
    ] {
        let compiled = compile(code, &[]).unwrap();
        let resources = Vec::from_iter(&compiled.catalog.resources);
        let names = compiled.opaque_names(&resources);
        assert!(names.iter().any(|it| it.starts_with("Notify[a].")), "{code}: {names:?}");
    }
    let unrelated =
        compile("notify { ['a', 'b']: } Notify[\"b${ruby()}\"] -> Notify['a']", &[]).unwrap();
    assert_eq!(
        unrelated.opaque_names(&Vec::from_iter(&unrelated.catalog.resources)),
        ["Notify[b].before"]
    );
}

#[test]
fn a_parameter_is_a_secret_through_a_chain_of_aliases() {
    let files = [
        ("data/common.yaml", "db::login: orchid"),
        ("modules/db/manifests/init.pp", "class db (Variant[String, DB::Login] $login) { }"),
        ("modules/db/types/login.pp", "type Db::Login = Optional[Db::Hidden]"),
        ("modules/db/types/hidden.pp", "type Db::Hidden = Sensitive[String]"),
    ];
    assert!(!shown("include db", &files).contains("orchid"));
}

#[test]
fn data_that_strata_lacks_is_opaque() {
    let level = |level: &str| {
        format!("{{version: 5, hierarchy: [{level}, {{name: C, path: common.yaml}}]}}")
    };
    let by_variable = level("{name: T, path: 'tiers/%{tier}.yaml'}");
    let files = [
        ("hiera.yaml", by_variable.as_str()),
        ("data/tiers/a.yaml", "a: 2"),
        ("data/common.yaml", "{a: 1, b: 1, c: 'x-%{tier}'}"),
    ];
    let code = "$tier = ruby() $r = lookup('a') + 1";
    assert_eq!(
        result(code, &files),
        "«`ENV` at lib/puppet/functions/ruby.rb:1 needs the Puppet server»"
    );
    assert_eq!(
        result("$tier = ruby() $r = [lookup('b'), lookup('c')]", &files),
        "[1, \"x-«`ENV` at lib/puppet/functions/ruby.rb:1 needs the Puppet server»\"]"
    );

    let eyaml = level("{name: E, lookup_key: eyaml_lookup_key, path: e.yaml}");
    let files =
        [("hiera.yaml", eyaml.as_str()), ("data/e.yaml", "{a: 'ENC[PKCS7,eA==]', b: plain}")];
    assert_eq!(result("$r = [lookup('a'), lookup('b')]", &files), "[«it is encrypted», \"plain\"]");

    let files = [("Puppetfile", "mod 'example-ntp'")];
    assert_eq!(
        result("include ntp $r = lookup('ntp::servers')", &files),
        "«the module `ntp` is not installed»"
    );
}

#[test]
fn it_notes_what_it_reads_and_what_it_looks_for() {
    let code = "include web notice($facts['os']['family'], $nothing)";
    let class = "class web { file { '/a': source => 'puppet:///modules/web/a', content => epp('web/t') } defined('web::no') }";
    let files = [("modules/web/manifests/init.pp", class), ("modules/web/templates/t.epp", "t")];
    let compiled = compile(&code.replace("$nothing", "defined('$nothing')"), &files).unwrap();
    for name in ["facts.os.family", "nothing"] {
        assert!(compiled.facts.iter().any(|it| it == name), "{:?}", compiled.facts);
    }
    for path in
        ["manifests/init.pp", "manifests/no.pp", "templates/t", "templates/t.epp", "files/a"]
    {
        let read = &compiled.catalog.files;
        assert!(
            read.iter().any(|it| it.ends_with(&format!("modules/web/{path}"))),
            "{path}: {read:?}"
        );
    }
}

#[test]
fn a_variable_runs_only_the_code_that_it_needs() {
    let variable = |code: &str, reference: &str| {
        let files = [
            ("manifests/site.pp", code),
            ("data/roles/web.yaml", "tier: data"),
            ("modules/globals/manifests/init.pp", "class globals { $tier = 'class' }"),
            RUBY,
        ];
        let scope = tree(&files).scope(&hosts(HOST)[0]);
        scope.lookup(reference).map(|value| json(&value))
    };
    for (code, reference, expected) in [
        ("$a = $trusted['hostname'] fail() $x = 1 / 0 $tier = $a", "::tier", Some("\"web1\"")),
        ("if $role == 'web' { $tier = 1 include missing } else { $tier = 2 }", "tier", Some("1")),
        ("$tier = lookup('tier')", "tier", Some("\"data\"")),
        ("include globals $tier = $globals::tier", "tier", Some("\"class\"")),
        ("$tier = 1 node /^(web)/ { $tier = $1 }", "tier", Some("\"web\"")),
        ("$tier = 1 node /^(web)/ { $tier = $1 }", "::tier", Some("1")),
        ("$tier = { a => 2 }", "tier.a", Some("2")),
        ("node db1 { $tier = 1 } node default {}", "tier", None),
        ("$tier = ruby()", "tier", None),
        ("$found = $role =~ /^(w)/ $tier = $1", "tier", Some("\"w\"")),
        ("function f() { $::a } $a = 1 $tier = f()", "tier", Some("1")),
        ("$tier = Sensitive('a').unwrap", "tier", None),
        ("$role = 'code'", "role", Some("\"web\"")),
    ] {
        assert_eq!(variable(code, reference).as_deref(), expected, "{code}");
    }
}

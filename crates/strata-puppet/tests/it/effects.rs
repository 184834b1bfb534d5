//! What functions and templates read, also where Strata does not run them.

use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_files::Memory;
use strata_puppet::catalog::Range;
use strata_puppet::{Catalog, Environment, Found, Host, Layout, Question, Variables};
use strata_value::{Key, Value};

/// Each of [`INPUTS`] occurs once.
const MAIN: &str = "class web { $port = 'PORT' } include web
    function greet() { # COMMENT
        'BODY' }
    $own = 'OWN'
    notify { 'a': message => 'MESSAGE' }";
const INPUTS: [&str; 7] = ["OWN", "PORT", "MESSAGE", "BODY", "KEY", "FILE", "COMMENT"];
const EVERYTHING: &str = "OWN PORT MESSAGE keys files";
const ANY_CODE: &str = "OWN PORT MESSAGE code files";

/// Ruby stops here, so only its text can say what the rest does.
const OBSTACLE: &str = "$PROGRAM_NAME";

/// A host whose only key is `k`.
pub(crate) struct OneKey(pub String);

impl Host for OneKey {
    fn name(&self) -> &'static str {
        "web1"
    }

    fn variable(&self, _: Key, _: &[Key]) -> Option<Value> {
        None
    }

    fn lookup(&mut self, question: Question<'_>, _: &dyn Variables) -> Result<Found, Diagnostics> {
        Ok(Found::new((question.key == "k").then(|| Value::string(&self.0)), Vec::new()))
    }
}

pub(crate) fn environment(main: &str, files: &[(&str, &[u8])]) -> Environment {
    let files: Memory = [("site.pp", main.as_bytes())].iter().chain(files).copied().collect();
    let layout = Layout {
        directory: ".".into(),
        manifest: "site.pp".into(),
        module_path: vec!["modules".into()],
        ..Layout::default()
    };
    Environment::new(layout, Arc::new(files), Arc::default())
}

pub(crate) fn compile(main: &str, files: &[(&str, &[u8])]) -> Result<Catalog, Diagnostics> {
    environment(main, files).compile(&mut OneKey(String::new()))
}

pub(crate) fn result(catalog: &Catalog) -> Value {
    catalog.variables.get("r".into()).unwrap().clone()
}

/// Lists the inputs that change the result of a call, and then its blind spots.
fn reads(call: &str, path: &str, code: &str) -> String {
    let with_other = |input: &str| {
        let [main, key, file] = [MAIN, "KEY", "FILE"].map(|text| text.replace(input, "other"));
        let files = [(path, code.as_bytes()), ("modules/m/templates/inner", file.as_bytes())];
        environment(&format!("{main} $r = {call}"), &files).compile(&mut OneKey(key)).unwrap()
    };
    let usual = with_other("NOTHING");
    let mut found = INPUTS.to_vec();
    found.retain(|input| result(&with_other(input)) != result(&usual));
    for (range, word) in [(Range::Code, "code"), (Range::Keys, "keys"), (Range::Files, "files")] {
        if usual.blind_spots.iter().any(|spot| spot.range == range) {
            found.push(word);
        }
    }
    found.join(" ")
}

#[test]
fn a_template_reads_what_it_names_or_else_everything() {
    for (ruby, expected) in [
        ("'eval scope' + {scope: 1}.to_s # send(x)\n", ""),
        ("@own.send(name)", "OWN"),
        ("@own.each { |binding| binding }", "OWN"),
        ("scope.function_versioncmp([@own, '2'])", "OWN"),
        ("eval(\"@#{name}\")", "OWN"),
        ("scope.exist?('own')", "OWN"),
        ("scope()['web::port']", "PORT"),
        ("scope.lookupvar 'web::port'", "PORT"),
        ("scope.send(:lookupvar, 'web::port')", "PORT"),
        ("scope.function_getvar(['web::port'])", "PORT"),
        ("scope.call_function('inline_epp', ['<%= $web::port %' + '>'])", EVERYTHING),
        ("scope.call_function('lookup', [%w[a k]])", "KEY"),
        ("scope.function_template(['m/none', 'm/inner'])", "FILE"),
        ("scope.call_function(:greet, [])", "BODY"),
        ("scope.function_getparam(['Notify[a]', 'message'])", "MESSAGE"),
        ("scope.catalog.resources", "MESSAGE"),
        ("scope['%s::port' % name]", "OWN PORT"),
        ("names.map(&scope.method(:lookupvar))", EVERYTHING),
        ("s = scope; s[name]", "OWN PORT"),
        ("scope.compiler.topscope[name]", EVERYTHING),
        ("Helper.render(binding)", EVERYTHING),
        ("eval(\"scope['#{name}']\")", EVERYTHING),
        ("instance_eval(code)", ANY_CODE),
        ("scope.send(\"function_#{name}\", [])", ANY_CODE),
    ] {
        let found = reads(
            "template('m/t')",
            "modules/m/templates/t",
            &format!("<% {OBSTACLE} %><%= {ruby} %>"),
        );
        assert_eq!(found, expected, "{ruby}");
    }
}

#[test]
fn a_function_has_the_effects_of_those_that_it_calls() {
    for (ruby, expected) in [
        ("def f; 'see hiera and create_resources'; end", ""),
        ("call_function('getvar', 'web::port')", "PORT"),
        ("call_function('lookup', ['a', 'k'])", "KEY"),
        ("call_function('inline_epp', '<%= $web::port %>')", "PORT"),
        ("call_function('inline_template', '<%= @own %>')", "OWN"),
        ("scope_param; def f(scope) call_function_with_scope(scope, 'hiera', 'k') end", "KEY"),
        ("scope_param; def f(caller) caller['web::port'] end", EVERYTHING),
        ("newfunction(:f) { self['web::port'] }", "PORT"),
        ("newfunction(:f) { Helper.run(self) }", EVERYTHING),
        ("Puppet.lookup(:global_scope)[name]", EVERYTHING),
        ("call_function(name)", ANY_CODE),
    ] {
        assert_eq!(
            reads("f()", "modules/m/lib/puppet/functions/f.rb", &format!("{OBSTACLE}; {ruby}")),
            expected,
            "{ruby}"
        );
    }
}

#[test]
fn a_template_that_declares_leaves_a_gap() {
    let code =
        r#"inline_template("<% scope.call_function('contain', ['db']) if Time.now.sunday? %>")"#;
    assert_eq!(compile(code, &[]).unwrap().gaps.len(), 1);
}

/// The results are those of Puppet 7.23.
#[test]
fn each_reader_refuses_its_own_encodings() {
    for (bytes, accepted_by) in [
        (&b"caf\xe9 <%= 1 %>"[..], &["template", "file", "binary_file"][..]),
        (b"<% # caf\xe9\n %>", &["template", "file", "binary_file"]),
        (b"<%# coding: iso-8859-1 %><%= '\xe9' %>", &["template", "file", "binary_file"]),
        (b"<%= '\xe9' %>", &["file", "binary_file"]),
        (b"\xef\xbb\xbfa", &["template", "file", "binary_file"]),
        (b"\xff\xfea\0", &["binary_file"]),
        (b"\xfe\xff\0a", &["binary_file"]),
        (b"a\0\n\0", &["epp", "template", "file", "binary_file"]),
    ] {
        for function in ["epp", "template", "file", "binary_file"] {
            let files = [("modules/m/templates/t", bytes), ("modules/m/files/t", bytes)];
            let compiles = compile(&format!("$r = {function}('m/t')"), &files).is_ok();
            assert_eq!(compiles, accepted_by.contains(&function), "{function} {bytes:?}");
        }
    }
}

#[test]
fn the_byte_order_mark_is_not_part_of_the_content() {
    let text = "\u{feff}a".as_bytes();
    let files = [("modules/m/templates/t", text), ("modules/m/files/t", text)];
    for code in ["$r = file('m/t')", "$r = template('m/t')"] {
        assert_eq!(result(&compile(code, &files).unwrap()).as_str(), Some("a"));
    }
}

#[test]
fn a_template_in_latin_1_reads_what_it_names() {
    let files = [("modules/m/templates/t", &b"\xe9<%= scope['c::x'] %>"[..])];
    let [old, new] = [1, 2].map(|x| {
        let code = format!("class c {{ $x = {x} }} include c $r = template('m/t')");
        result(&compile(&code, &files).unwrap())
    });
    assert_ne!(old, new);
}

#[test]
fn a_comment_in_latin_1_fails_all_code_but_a_legacy_function() {
    let files = [
        ("modules/m/manifests/init.pp", &b"# \xe9\nclass m {}"[..]),
        ("modules/m/lib/puppet/functions/f.rb", b"# \xe9\n"),
        (
            "modules/m/lib/puppet/parser/functions/g.rb",
            b"# \xe9\nPuppet::Parser::Functions.newfunction(:g) { |_| }",
        ),
    ];
    let Err(errors) = compile("include m", &files) else { panic!("it compiles") };
    assert_eq!(errors.iter().next().unwrap().code, "puppet-error");
    assert!(compile("f()", &files).is_err());
    assert!(compile("g()", &files).is_ok());
}

//! A host that replays the body of a defined type gets what a run would give it.
//!
//! Each case has two kinds of host, which differ only in `$flag`. The code turns that into one input of the body.

use std::cell::RefCell;
use std::collections::BTreeSet;

use strata_diagnostics::Diagnostics;
use strata_puppet::{Catalog, Found, Host, Question, Variables, opaque};
use strata_value::{Key, Map, Value};

use crate::effects::environment;

const FILES: [(&str, &[u8]); 6] = [
    ("modules/m/types/port.pp", b"type M::Port = Integer"),
    ("modules/m/functions/top.pp", b"function m::top() { $v }"),
    ("modules/m/manifests/init.pp", b"class m { $w = $flag notify { 'm': } }"),
    ("modules/m/templates/v.epp", b"<%= $v %>"),
    (
        "modules/m/lib/puppet/functions/twice.rb",
        b"Puppet::Functions.create_function(:twice) do def twice(x) x * 2 end end",
    ),
    (
        "modules/m/lib/puppet/functions/tick.rb",
        b"Puppet::Functions.create_function(:tick) do def tick() @n = (@n || 0) + 1 end end",
    ),
];

struct FlaggedHost {
    number: i64,
    flag: bool,
    asked: RefCell<BTreeSet<String>>,
}

impl FlaggedHost {
    fn new(number: i64, flag: bool) -> Self {
        Self { number, flag, asked: RefCell::default() }
    }
}

impl Host for FlaggedHost {
    fn name(&self) -> &'static str {
        if self.flag { "on" } else { "off" }
    }

    fn variable(&self, name: Key, path: &[Key]) -> Option<Value> {
        self.asked.borrow_mut().insert(format!("{name} {path:?}"));
        let flag = Value::bool(self.flag);
        let number = Value::int(self.number);
        match name.as_str()? {
            "flag" | "odd-name" => Some(flag),
            "facts" => {
                Some(Value::map(Map::from_iter([("flag".into(), flag), ("number".into(), number)])))
            }
            "unknown" => Some(opaque::value("it is unknown", &[&number])),
            _ => None,
        }
    }

    fn variable_names(&self) -> Vec<&str> {
        if self.flag { vec!["odd-name"] } else { Vec::new() }
    }

    fn lookup(&mut self, _: Question<'_>, _: &dyn Variables) -> Result<Found, Diagnostics> {
        Ok(Found::new(Some(Value::bool(self.flag)), Vec::new()))
    }
}

/// Lists all that a caller can see of an evaluation.
fn described(result: Result<Catalog, Diagnostics>, host: &FlaggedHost) -> Vec<String> {
    let catalog = match result {
        Ok(catalog) => catalog,
        Err(errors) => return vec![format!("{errors:?}")],
    };
    let Catalog { files, lookups, classes, notices, gaps, possible_errors, variables, .. } =
        &catalog;
    let mut lines = vec![
        format!("{files:?} {lookups:?} {classes:?} {notices:?} {gaps:?} {possible_errors:?}"),
        format!("{variables:?} {:?} {}", host.asked, catalog.has_unseen_reader),
        format!("{:?} {:?}", catalog.concealed, catalog.failure_conditions),
    ];
    for resource in &catalog.resources {
        lines.push(format!("{resource:?} {:?}", resource.title.origin()));
        Value::map(resource.parameters.clone()).visit(&mut |_, part| {
            lines.push(format!("{:?} {:?}", part.unmark(), part.origin()));
        });
    }
    lines
}

/// Three hosts of one kind see, record and replay the body. Then those of the other kind meet that recording.
#[track_caller]
fn check(main: &str) {
    let mut compiles = false;
    for first in [false, true] {
        let environment = environment(main, &FILES);
        for (number, flag) in (0..).zip([first, first, first, !first, !first, !first, first]) {
            let mut host = FlaggedHost::new(number, flag);
            let wanted = environment.compile(&mut host);
            compiles |= wanted.is_ok();
            let wanted = described(wanted, &host);
            let mut host = FlaggedHost::new(number, flag);
            if let Some(result) = environment.compile_with_replays(&mut host) {
                assert_eq!(described(result, &host), wanted, "host {number}: {main}");
            }
        }
    }
    assert!(compiles, "{main}");
}

fn with_body(before: &str, body: &str) -> String {
    format!("{before}\ndefine d ($p = 1) {{ {body} }}\nd {{ 'a': }}")
}

#[test]
fn ordinary_bodies_are_replayed() {
    for body in [
        "",
        "include m",
        "$x = [$flag, $facts['flag'], m::top(), epp('m/v.epp'), twice(1)]",
        "if $unknown { $x = 1 }",
        "inline_template('<% scope.setvar(\"x\", []); scope[\"x\"] << @v %>')",
        "File { mode => '0600' } if !defined(File['/a']) { file { '/a': } -> D['a'] }",
    ] {
        let main = with_body("$v = 1", &format!("{body}\nnotify {{ 'n': message => $p }}"));
        let environment = environment(&main, &FILES);
        let [_, recorded, replayed] = [0, 1, 2].map(|number| {
            let result = environment.compile_with_replays(&mut FlaggedHost::new(number, true));
            result.unwrap().unwrap().resources.pop().unwrap().parameters
        });
        assert!(recorded.ptr_eq(&replayed), "{body}");
        check(&main);
    }
}

#[test]
fn each_value_that_a_body_reads_counts() {
    for (before, value) in [
        ("", "$flag"),
        ("", "$facts['flag']"),
        ("", "$facts['number']"),
        ("", "$facts.values"),
        ("", "if $flag { $other }"),
        ("", "$unknown"),
        ("", "lookup('k')"),
        ("", "inline_template('<%= @odd_name %>')"),
        ("$v = $flag", "$::v"),
        ("$v = $flag", "getvar('v')"),
        ("$v = $flag", "m::top()"),
        ("$v = $flag", "epp('m/v.epp')"),
        ("$v = $flag", "inline_template('<%= @v %>')"),
        ("$v = $flag", "inline_template('<%= scope.to_hash[\"v\"] %>')"),
        ("$v = if $flag { 'same' } else { 'same' }", "$v"),
        ("$w = 'x' $v = if $flag { Sensitive($w).unwrap } else { $w }", "$v"),
        (
            "$a = {a => 1} $b = {b => 1} $l = [$a, $b, $a] $i = Integer($flag) $v = $l[$i] + $l[$i + 1]",
            "$v.keys",
        ),
        ("if $flag { $v = undef }", "defined('$v')"),
        ("$v = String($flag) =~ /(.)/", "$1"),
        ("include m", "$m::w"),
        ("include m", "with(1) |$x| { [$w] = Class['m'] $w }"),
        ("if $flag { include m }", "$m::w"),
        ("if $flag { include m }", "defined(Class['m'])"),
        ("if $flag or $unknown { include m }", "defined(Class['m'])"),
        ("if $flag { file { $unknown: } }", "defined(File['/a'])"),
        ("file { '/a': force => $flag }", "File['/a']['force']"),
        ("if $flag { tag('t') }", "tagged('t')"),
        ("D { p => $flag }", "$p"),
        ("D <| |> { p => $flag }", "$p"),
        ("Notify { withpath => $flag }", "1"),
        ("if $flag { Notify { withpath => true } }", "1"),
        ("if $flag { tick() }", "tick()"),
        (
            "if $flag { inline_template('<% def format(x) 2 end %>') }",
            "inline_template('<%= format(\"a\") %>')",
        ),
        ("if $flag { $x = [1 =~ M::Port, twice(1)] }", "[1 =~ M::Port, twice(1)]"),
    ] {
        check(&with_body(before, &format!("notify {{ 'n': message => {value} }}")));
    }
    check(
        "define d { notify { 'n': message => [$v, m::top()] } } class c { d { 'a': } } $v = 1
         if $flag { include c } node default { $v = 2 include c }",
    );
}

#[test]
fn each_effect_of_a_body_happens() {
    for (before, body) in [
        ("", "notice(1)"),
        ("", "$x = Sensitive('a')"),
        ("if $flag { $x = Deferred('f') }", "$x = Deferred('f')"),
        ("", "if $unknown { fail('no') }"),
        ("", "if $unknown { notify { 'n': } }"),
        ("", "class { 'm': }"),
        ("include m", "contain m"),
        ("if $flag { include m }", "require m"),
        ("", "Notify { message => 1 } notify { 'n': } include m notify { 'o': }"),
        ("", "include m notify { 'n': message => $m::w }"),
        ("define e { notify { 'n': } }", "e { 'e': } Notify { message => 1 }"),
        ("function f() { Notify { message => 1 } } define e { notify { 'n': } }", "f() e { 'e': }"),
        ("@notify { 'n': }", "realize(Notify['n'])"),
        ("@notify { 'n': }", "Notify <| |>"),
        ("Notify <| tag == 't' |> { message => 1 }", "tag('t') notify { 'n': }"),
        ("if $flag { Notify <| |> { message => 2 } }", "notify { 'n': message => 1 }"),
        ("if $flag { notify { 'n': } }", "notify { 'n': }"),
        ("if $flag and $unknown { notify { 'n': } }", "notify { 'n': message => 1 }"),
        ("if $flag { file { '/a': } }", "file { 'a': path => '/a' }"),
        ("notify { 'n': require => File['/a'] }", "file { 'a': path => '/a' }"),
        ("include m", "file { ['/a', '/b']: before => [Notify['m']] } File['/a'] -> Class['m']"),
        ("$v = [2, 1]", "inline_template('<% @v.sort! %>')"),
        ("class c { notice(inline_template('<%= scope.parent[\"p\"] %>')) }", "include c"),
    ] {
        check(&with_body(before, body));
    }
}

#[test]
fn ruby_sees_which_values_are_one_object() {
    for (before, attributes, ruby) in [
        ("$v = \"a${1 + 1}\"", "q => $v", "@q << \"b\""),
        ("$v = \"a${1 + 1}\"", "q => $v", "@q.equal?(@v)"),
        ("E { q => [] } e { 'first': }", "", "@q << 1"),
        ("", "q => []", "@q << 1"),
    ] {
        let before = format!(
            "define e ($q) {{ notice(inline_template('<%= {ruby} if @flag %>')) }} {before}"
        );
        check(&with_body(&before, &format!("e {{ 'e': {attributes} }}")));
    }
}

/// The search for secrets needs them.
#[test]
fn a_replay_lists_the_strings_that_ruby_has_got() {
    let before = "$v = 'orchid' if $flag { inline_template('<%= @v %>') }";
    let environment = environment(&with_body(before, "twice($v)"), &FILES);
    for flag in [true, true, false] {
        let catalog =
            environment.compile_with_replays(&mut FlaggedHost::new(0, flag)).unwrap().unwrap();
        let inputs = Value::list(catalog.ruby_inputs);
        assert!(inputs.leaves().any(|(_, leaf)| leaf.as_str() == Some("orchid")));
    }
}

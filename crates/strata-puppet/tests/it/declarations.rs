//! Classes that code declares, nodes and variables.

use strata_puppet::Language::Manifest;
use strata_puppet::{Context, NodeMatch, Owner};

use crate::{read, show};

/// `@` marks a key, `?` a condition and `*` a splat.
fn declared(code: &str) -> String {
    let found = read(code, Manifest);
    let mark = |context: Context| if context.conditional { "?" } else { "" };
    let names = found.declarations.iter().map(|declaration| {
        let mut words = vec![show(&declaration.class) + mark(declaration.context)];
        words.extend(declaration.parameters.clone());
        words.extend(declaration.splat.then(|| "*".to_owned()));
        words.join(",")
    });
    let keys = found
        .lookups
        .iter()
        .filter_map(|lookup| Some(format!("@{}{}", lookup.key, mark(lookup.included?))));
    names.chain(keys).collect::<Vec<_>>().join(" ")
}

#[test]
fn declarations() {
    for (code, expected) in [
        ("include a, '::B' contain([c]) require Class[d]", "a b c d"),
        (r#"include "::role::${facts['role']}""#, "role::<facts.role>"),
        ("if $x { include a } include $x ? { 1 => b } include c", "a? b? c"),
        ("class x { if $y { return() } include a } include b", "a? b"),
        ("class { default: x => 1; [a, b]: y => 2; c: * => $z }", "a,y,x b,y,x c,x,*"),
        ("create_resources('class', { a => { x => 1 } }, $d)", "a,x,*"),
        ("create_resources('class', $c) create_resources(file, $f)", "<>,*"),
        ("ensure_resource('Class', a, { x => 1 })", "a,x"),
        ("hiera_include(a) lookup(b).include include lookup(c) lookup(d)", "@a @b @c"),
        ("$c = lookup(a) + [b] node default { $c.unique.include }", "b @a"),
        ("lookup(a).each |$c| { include $c }", "@a"),
        ("lookup(a).each |$c| { if $c { include $c } }", "<>?"),
        ("include(lookup(a) - lookup(b))", "<>"),
        ("if $x { $c = a } else { $c = b } include $c", "<c>"),
        ("$c = a class x ($c) { include $c }", "<c>"),
        ("$c = [$c] include $c", "<c>"),
    ] {
        assert_eq!(declared(code), expected, "{code}");
    }
}

#[test]
fn owners() {
    let code = "class a { class b { include x } include x } define d { include x }
        node n { include x } include x";
    let owners: Vec<_> =
        read(code, Manifest).declarations.iter().map(|d| d.context.owner).collect();
    assert_eq!(
        owners,
        [Owner::Class(1), Owner::Class(0), Owner::Other, Owner::Node(0), Owner::Top]
    );
}

#[test]
fn nodes_variables_and_modules() {
    let code = r"$role = $trusted['extensions']['pp_role']
        node 'Web1', db.example.com, /^a\d/, default {
          [$a, $b] = m::f($::n::v, O::T) |$x| { $local = 1 }
          include p
        }";
    let found = read(code, Manifest);
    let name = |name: &str| NodeMatch::Name(name.into());
    let regex = NodeMatch::Regex(r"^a\d".into());
    assert_eq!(
        found.nodes[0].matches,
        [name("web1"), name("db.example.com"), regex, NodeMatch::Default]
    );
    let assigned: Vec<_> =
        found.assignments.iter().map(|a| a.name.clone() + &show(&a.value)).collect();
    assert_eq!(assigned, ["role<trusted.extensions.pp_role>", "a<>", "b<>"]);
    assert_eq!(found.variables, ["n::v"]);
    assert_eq!(found.modules, ["m", "n", "o", "p"]);
}

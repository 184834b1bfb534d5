//! The keys that code makes secret. `laws::sites::spelling` has the ways to write each rule.

use strata_hiera::{Facts, LookupKey};
use strata_kind_puppet::Fleet;

use crate::{Files, tree};

const INIT: &str = "modules/m/manifests/init.pp";

fn secrets(files: &Files<'_>) -> Vec<&'static str> {
    let fleet = Fleet::new(tree(files), &[Facts::default().with_name("a")].into());
    let mut keys = vec!["m::a", "m::b", "k", "pins::ann"];
    keys.retain(|key| fleet.is_secret(&LookupKey::root_only(key)));
    keys
}

#[test]
fn only_what_flows_into_the_type_is_secret() {
    let rows: [(&str, &[&str]); 15] = [
        ("Sensitive($a[$b])", &["m::a"]),
        ("Sensitive(\"pin = ${a}\")", &["m::a"]),
        ("Sensitive(base64('encode', $b))", &["m::b"]),
        ("Sensitive(if $a { $b } else { lookup('k') })", &["m::b", "k"]),
        ("if $a { $c = $b } else { $c = lookup('k') } Sensitive($c)", &["m::b", "k"]),
        ("$a.each |$user, $login| { Sensitive($login['pin']) }", &[]),
        ("$a.each |$user, $pin| { Sensitive($pin) }", &["m::a"]),
        ("['x'].each |$a| { Sensitive($a) }", &[]),
        ("Sensitive(lookup(\"pins::${a}\", String, 'first', $b))", &["m::b", "pins::ann"]),
        ("Sensitive(lookup($a))", &[]),
        ("Sensitive(getvar('m::a.pin'))", &["m::a"]),
        ("lookup('k', undef, undef, Sensitive('none'))", &["k"]),
        ("Sensitive(epp('m/a.epp', {a => $a}))", &[]),
        ("$all = {a => $a, b => $b} Sensitive($all)", &[]),
        ("notice($a =~ Sensitive, 'Sensitive($b)')", &[]),
    ];
    for (body, expected) in rows {
        assert_eq!(
            secrets(&[(INIT, &format!("class m ($a, $b) {{ {body} }}"))]),
            expected,
            "{body}"
        );
    }
}

#[test]
fn a_variable_leads_to_the_file_that_sets_it() {
    let top = ("manifests/site.pp", "node default { $pin = lookup('k') }");
    assert_eq!(secrets(&[top, (INIT, "class m { Sensitive($pin) }")]), ["k"]);
    let template = ("modules/m/templates/a.epp", "<%= Sensitive($m::copy) %>");
    assert_eq!(secrets(&[template, (INIT, "class m ($a, $b) { $copy = $b }")]), ["m::b"]);
}

#[test]
fn an_alias_may_stand_beside_a_class() {
    let class = "type M::Pin = Sensitive\nclass m (M::Pin $a, $b) {}";
    assert_eq!(secrets(&[(INIT, class)]), ["m::a"]);
}

#[test]
fn code_without_a_tree_errs_towards_hiding() {
    let alias = ("modules/m/types/pin.pp", "type M::Pin = Variant[String,");
    assert_eq!(secrets(&[alias, (INIT, "class m (M::Pin $a, $b) {}")]), ["m::a"]);
    assert_eq!(secrets(&[(INIT, "class m { Sensitive(lookup(\"pins::${c}\")")]), ["pins::ann"]);
    let ruby = "pin = call_function('lookup', 'k')\nPSensitiveType::Sensitive.new(pin)";
    assert_eq!(secrets(&[("modules/m/lib/puppet/functions/m/pin.rb", ruby)]), ["k"]);
    let broken = format!("{ruby}\ncall_function(:lookup, \"pins::#{{name}}\"");
    assert_eq!(
        secrets(&[("modules/m/lib/puppet/functions/m/pin.rb", &broken)]),
        ["k", "pins::ann"]
    );
}

#[test]
fn a_wrapped_member_hides_no_other() {
    for (body, hidden) in [
        ("Sensitive($a['db']['pin'])", "1"),
        ("$b = $a['db'] Sensitive($b[pin])", "1"),
        ("$b = pick($a, {}) + {} Sensitive($b['host'])", "3"),
        ("Sensitive(lookup('m::a.db.pin'))", "1"),
        ("Sensitive($m::copy::db['pin'])", "1"),
        ("Sensitive($a['none'])", ""),
        // The member may be all of the key, or has names of its own.
        ("$b = {host => lookup('m::a')} Sensitive($b['host'])", "123"),
        ("$b = other($a) Sensitive($b['host'])", "123"),
        ("Sensitive($a[$name]['pin'])", "123"),
        ("Sensitive($a['db'])", "123"),
    ] {
        let files = [
            (INIT, &*format!("class m ($a) {{ {body} }}")),
            ("modules/m/manifests/copy.pp", "class m::copy { $db = $m::a['db'] }"),
            ("data/common.yaml", "m::a: {db: {pin: 1, port: 2}, host: 3}"),
        ];
        let fleet = Fleet::new(tree(&files), &[Facts::default().with_name("a")].into());
        let (state, _) = fleet.lookup(0, &LookupKey::root_only("m::a"), None).unwrap();
        let shown = strata_site::records::json(state.value().unwrap());
        assert_eq!("123".replace(|digit| shown.contains(digit), ""), hidden, "{body}");
    }
}

#[test]
fn a_value_is_followed_into_other_definitions() {
    let others = [
        ("modules/m/manifests/d.pp", "define m::d ($pin, $room) { Sensitive($pin) }"),
        ("modules/m/manifests/may.pp", "define m::may (Variant[String, Sensitive] $text) { }"),
        ("modules/m/functions/wrap.pp", "function m::wrap($room, $pin) { Sensitive($pin) }"),
        ("modules/m/functions/get.pp", "function m::get($name) { lookup('k') }"),
        ("modules/m/templates/t.epp", "<%= Sensitive($pin) %> <%= $room %>"),
    ];
    let rows: [(&str, &[&str]); 8] = [
        ("m::d { x: pin => $a, room => $b }", &["m::a"]),
        ("$all = {pin => $a, room => $b} m::d { x: * => $all }", &["m::a"]),
        ("ensure_resource('m::d', 'x', {pin => $a, room => $b})", &["m::a"]),
        ("m::d { x: pin => \"${a} ${b}\" }", &[]),
        ("m::may { x: text => $a }", &[]),
        ("m::wrap($a, $b)", &["m::b"]),
        ("Sensitive(m::get('x')) m::get($b)", &["k"]),
        ("epp(\"${module_name}/t.epp\", {pin => $a, room => $b})", &["m::a"]),
    ];
    for (body, expected) in rows {
        let class = format!("class m ($a, $b) {{ {body} }}");
        assert_eq!(secrets(&[&others[..], &[(INIT, &class)]].concat()), expected, "{body}");
    }
}

#[test]
fn a_wrapped_string_hides_only_what_may_be_a_password() {
    let files = [
        (INIT, "class m ($a) { Sensitive(\"${a['pin']}@${a['host']}:${a['port']}\") }"),
        ("data/common.yaml", "m::a: {pin: orchid, host: db.example.com, port: 5432}"),
    ];
    let fleet = Fleet::new(tree(&files), &[Facts::default().with_name("a")].into());
    let (state, _) = fleet.lookup(0, &LookupKey::root_only("m::a"), None).unwrap();
    let shown = strata_site::records::json(state.value().unwrap());
    assert!(!shown.contains("orchid"), "{shown}");
    assert!(shown.contains("db.example.com") && shown.contains("5432"), "{shown}");
}

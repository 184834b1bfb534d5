//! The keys that code makes secret. `laws::sites::spelling` has the ways to write each rule.

use strata_hiera::{Facts, LookupKey};
use strata_site::Fleet;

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
        ("Sensitive(\"${a}:${b}\")", &["m::a", "m::b"]),
        ("Sensitive(base64('encode', $b))", &["m::b"]),
        ("Sensitive(if $a { $b } else { lookup('k') })", &["m::b", "k"]),
        ("if $a { $c = $b } else { $c = lookup('k.pin') } Sensitive($c)", &["m::b", "k"]),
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

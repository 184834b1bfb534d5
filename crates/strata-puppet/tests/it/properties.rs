//! Random and extreme input.

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{Index, select};
use strata_diagnostics::SourceFile;
use strata_puppet::Language::{Epp, Manifest, Ruby};
use strata_puppet::MAX_DEPTH;

use crate::{laws, read};

/// Valid expressions, where `§` stands for any other.
const FORMS: &[&str] = &[
    "[§]",
    "{ a => § }",
    "(§)",
    "! §",
    "(§).lookup",
    "lookup(§)",
    "include(§)",
    "$a[§]",
    "\"é${ § }$b\"",
    "if $a { § }",
    "case $a { 1: { § } }",
    "$a ? { 1 => § }",
    "$a.each |$b| { § }",
    "f() |A[§] $b| {}",
    "class a (A $b = §) {}",
    "node a { § }",
    "(class { a: b => § })",
    "($a = §)",
    "inline_epp(§)",
    "Deferred(lookup, [§])",
];

const LEAVES: &[&str] = &[
    "$a::b",
    "'<%= lookup(a) %>'",
    "@(\"E\"/)\n é${a}\\u{e9}\n |- E\n",
    "1.5e3",
    "call_function('lookup', \"a#{b}\")",
    "scope['a::b']",
];

const NOISE: &str = "é \u{a0} \n \r \\ \\u ' \" $ ${ #{ # { } [ ] ( ) , ; : :: => | / /* % %w ? . \
    @ @(E) <<E <<' E <% <%= <%# %> -%> <| |> =begin 0x type apply";

fn code() -> impl Strategy<Value = String> {
    (select(LEAVES), vec(select(FORMS), 0..5)).prop_map(|(leaf, forms)| {
        forms.iter().fold(leaf.to_owned(), |inner, form| form.replace('§', &inner))
    })
}

fn config() -> ProptestConfig {
    let cases = strata_testing::cases(2560);
    ProptestConfig { cases, failure_persistence: None, ..ProptestConfig::default() }
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn valid_code_has_the_same_keys_in_a_template_with_crlf(code in code()) {
        let template = format!("<% {code} %>").replace('\n', "\r\n");
        let keys = |code, language| -> Vec<_> {
            let lookups = read(code, language).lookups;
            lookups.into_iter().map(|lookup| lookup.key).collect()
        };
        prop_assert_eq!(keys(&code, Manifest), keys(&template, Epp));
    }

    #[test]
    fn damaged_code_keeps_the_laws(
        code in code(),
        edits in vec((any::<Index>(), 0..4_usize, select(NOISE.split(' ').collect::<Vec<_>>())), 0..5),
    ) {
        let mut chars: Vec<char> = code.chars().collect();
        for (index, len, noise) in edits {
            let at = index.index(chars.len() + 1);
            chars.splice(at..chars.len().min(at + len), noise.chars());
        }
        let code = String::from_iter(chars);
        laws::check(&code);
        laws::check(&format!("lookup <%= {code} %>"));
    }
}

#[test]
fn nesting_is_limited() {
    let chains = ["§.f", "§[1]", "§ + 1 - 1", "§ { a: }", "@ §", "$a = §"];
    let puppet = FORMS.iter().copied().chain(chains).map(|form| (form, Manifest));
    for (form, language) in puppet.chain([("[§]", Ruby), ("\"#{§}\"", Ruby)]) {
        let (before, after) = form.split_once('§').unwrap();
        let nest = |n: u32| before.repeat(n as usize) + "lookup" + &after.repeat(n as usize);
        laws::check(&nest(MAX_DEPTH - 1));
        laws::check(&nest(4 * MAX_DEPTH));
        let errors = strata_puppet::read(&SourceFile::new("deep", nest(5000)), language);
        assert_eq!(errors.unwrap_err().iter().next().unwrap().code, "puppet-limit", "{form}");
    }
}

#[test]
fn long_chains_are_not_nesting() {
    for link in [" elsif $a {}", " -> A[b] ~> A[c]", " or $a == 1", " + [1]"] {
        read(&format!("if $a {{}}{}", link.repeat(5000)), Manifest);
    }
}

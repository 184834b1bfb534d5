//! Large inputs take shortcuts. They give what the long way gives, and stay within the limit on steps.

use strata_puppet::Catalog;
use strata_value::Value;

use crate::effects::{compile, result};

const STDLIB: [(&str, &[u8]); 3] = [
    ("modules/stdlib/metadata.json", br#"{"version": "8.6.0"}"#),
    ("modules/stdlib/lib/puppet/functions/merge.rb", b""),
    ("modules/stdlib/lib/puppet/parser/functions/concat.rb", b""),
];

#[track_caller]
fn value_of(code: &str) -> Value {
    result(&compile(code, &STDLIB).expect(code))
}

fn modes(catalog: &Catalog) -> Vec<(String, Option<Value>)> {
    let files = catalog.resources.iter().filter(|it| it.ty == "File");
    files.map(|it| (it.reference(), it.parameter("mode").cloned())).collect()
}

#[test]
fn a_reduce_that_only_adds_gives_the_result_of_one_that_reads() {
    for (start, step) in [
        ("[0]", "$all + [$id, [$id]]"),
        ("[]", "$all << [$id]"),
        ("[]", "$all + $id + { $id => 1 }"),
        ("[]", "concat($all, $id, [$id])"),
        ("[]", "if $id % 3 == 0 { $all } elsif $id > 50 { $all + 1 } else { $x = -$id $all + $x }"),
        ("[]", "$id % 2 ? { 0 => $all, default => $all + $id }"),
        ("{ 3 => 0 }", "$all + { $id % 7 => $id }"),
        ("{}", "$all.merge({ \"k${$id % 40}\" => $id }, {})"),
        // These cannot take the shortcut.
        ("[]", "if $id > 50 { next([$id]) } $all + $id"),
        ("[]", "$all + inline_epp('<%= $all.size %>')"),
        ("[]", "$all + [$all.size]"),
        ("[]", "if $id == 50 { [] } else { $all + $id }"),
        ("[]", "[$id] + $all"),
    ] {
        let [short, long] = ["", "$seen = $all"].map(|reading| {
            let lambda = format!("|$all, $id| {{ {reading} {step} }}");
            value_of(&format!("$r = String(Integer[1, 100].reduce({start}) {lambda})"))
        });
        assert_eq!(short, long, "{step}");
    }
}

#[test]
fn a_reduce_keeps_what_is_opaque() {
    let code = "$r = Integer[1, 100].reduce([]) |$all, $id| {
        if $id == 50 and generate('/x') { $all + 'x' } else { $all + $id } }";
    assert!(strata_puppet::catalog::forms::is_opaque(&value_of(code)));
}

#[test]
fn a_repeated_in_ignores_case_and_matches_patterns() {
    let asked = "['K7', 'k700', 7, '7', 7.0, 'x', /^k9$/].map |$it| { $it in $all }";
    for (all, expected) in [
        ("$ids.map |$id| { \"k${id}\" } + 7", "[true, false, true, false, true, false, true]"),
        (
            "Hash($ids.map |$id| { [\"k${id}\", 1] })",
            "[true, false, false, false, false, false, true]",
        ),
        ("$ids + /x/", "[false, false, true, false, true, true, false]"),
    ] {
        let code = format!(
            "$ids = Integer[1, 100].map |$id| {{ $id }} $all = {all}
            $r = [1, 2].map |$_| {{ String({asked}) }}"
        );
        assert_eq!(value_of(&code), Value::list(vec![Value::string(expected); 2]), "{all}");
    }
}

#[test]
fn many_collectors_find_what_a_few_find() {
    let files = "define pair { @file { \"/${title}\": owner => [$title, 'x'] } }
        class web::site { tag 'Outer' @file { '/web': owner => 'ROOT' } }
        include web::site
        pair { ['one', 'two']: tag => 'paired' }
        @file { '/any': owner => [/^r/], tag => 'own::part' }";
    for collectors in [
        "File <| tag == 'site' |> { mode => '1' } File <| tag == 'PART' |> { mode => '2' }",
        "File <| tag == 'outer' or title == '/ONE' |> { mode => '1' }",
        "File <| tag == 'paired' and owner == 'two' |> { mode => '1' }",
        "File <| owner == 'root' |> { mode => '1' }",
        "File <| title == '/web' |> { owner => 'new', tag +> 'new' }
            File <| owner == 'new' and tag == 'new' |> { mode => '1' }",
        "File <| tag == 'one' or owner != 'root' |> { mode => '1' }",
    ] {
        let others = "Integer[1, 20].each |$id| { File <| tag == 'no' or title == 'no' or owner == 'no' |> }";
        let [few, many] = ["", others]
            .map(|others| modes(&compile(&format!("{files} {others} {collectors}"), &[]).unwrap()));
        assert!(few.iter().any(|(_, mode)| mode.is_some()), "{collectors}");
        assert_eq!(few, many, "{collectors}");
    }
}

#[test]
#[ignore = "it is slow; see `.ci/run long`"]
fn slow_work_that_grows_with_its_input_stays_within_the_limit() {
    let code = "$ids = Integer[1, 15000].reduce({}) |$all, $id| { $all + { \"k${id}\" => [$id] } }
        package { 'base': }
        $ids.each |$key, $_| {
            if $key in $ids and $ids.size > 0 { @file { \"/${key}\": tag => $key } }
            File <| tag == $key |>
            Package['base'] -> File[\"/${key}\"]
        }";
    let catalog = compile(code, &[]).unwrap();
    assert_eq!(modes(&catalog).len(), 15_000);
    assert_eq!(catalog.resources[0].parameter("before").unwrap().as_seq().unwrap().len(), 15_000);
}

#[test]
fn copies_cannot_fill_the_memory() {
    let start = "$large = Integer[1, 20].reduce('x') |$half, $_| { [$half, $half].join }
        Integer[1, 300]";
    for code in [".map |$id| { COPY }", ".each |$id| { notify { \"${id}\": message => COPY } }"] {
        let with = |value| compile(&format!("{start}{}", code.replace("COPY", value)), &[]);
        let error = with("\"${large}${id}\"").err().unwrap().into_iter().next().unwrap();
        assert_eq!(error.message, "the values take more than 256 MiB");
        assert!(with("$large").is_ok());
    }
}

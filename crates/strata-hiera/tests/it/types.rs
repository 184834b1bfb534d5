//! Values against the types of class parameters. Puppet 7.23 decided which of them fit.

use strata_hiera::types::{Aliases, MAX_DEPTH, MAX_PROBLEMS, UNKNOWN, Verdict};
use strata_hiera::value::{Marks, Value, json};

fn aliases() -> Aliases {
    let mut aliases = Aliases::default();
    for (name, text) in [
        ("My::Port", "Integer[1, # no zero\n 105]"),
        ("My::Note", "Optional[String]"),
        ("My::Pin", "String[8]"),
        ("My::Secret", "Variant[My::Secret, Sensitive[String]]"),
        ("My::Loop", "My::Loop"),
        ("My::Tree", "Variant[Array[My::Tree], Array[My::Tree, 1], Tuple[My::Tree]]"),
    ] {
        aliases.insert(name, text);
    }
    aliases
}

fn check(ty: &str, value: &str, marks: Marks) -> Verdict {
    aliases().check(ty, &json::parse(value).expect(value).marked(marks))
}

/// One word for each problem and flag.
fn summary(verdict: &Verdict) -> String {
    let problems = verdict.problems.iter().map(|p| match (p.is_enforced, p.is_incomplete) {
        (false, _) => "unenforced",
        (_, true) => "incomplete",
        _ => "wrong",
    });
    let content = verdict.needs_content.then_some("content");
    let unresolved = verdict.is_unresolved.then_some("unresolved");
    problems.chain(content).chain(unresolved).collect::<Vec<_>>().join(" ")
}

#[test]
fn only_certain_mismatches_are_problems() {
    for (ty, value, expected) in [
        ("Array[::MY::PORT, 4]", "[0, 1, 200]", "incomplete wrong wrong"),
        ("Struct[{a => My::Note}]", "{}", ""),
        ("Struct[{NotUndef[a] => My::Note}]", "{}", "incomplete"),
        ("Struct[{a => No::Such}]", "{}", "unresolved"),
        ("Struct[{host => Integer}]", r#"{"hots": 1}"#, "wrong"),
        ("Struct[{a => Integer}]", r#"{"%{b}": 1}"#, "content"),
        ("Variant[Struct[{a => Integer}], Hash[String, Any, 1]]", "{}", "incomplete"),
        ("Tuple[Enum[$x], Integer]", r#"["a", "b"]"#, "wrong unresolved"),
        ("Variant[No::Such, Integer]", "1", ""),
        ("Enum[['site', type], \"\\u00e9$\"]", r#""é$""#, ""),
        ("Object[{}]", "1", "unresolved"),
        ("Pattern[/(/]", r#""a""#, "unresolved"),
        ("Pattern[/(/]", "1", "wrong"),
        ("Integer[", "1", "unresolved"),
        ("My::Loop", "1", "unresolved"),
        ("Optional", "1", "unresolved"),
        ("Array[Any, 2]", "[1]", "unresolved"),
    ] {
        assert_eq!(summary(&check(ty, value, Marks::NONE)), expected, "{ty} {value}");
    }
}

#[test]
fn secrets_and_unknown_strings() {
    for (ty, text, marks, expected) in [
        ("Integer", "%{a}", UNKNOWN, "wrong"),
        ("String[2]", "a%{b}c", UNKNOWN, ""),
        ("String[3]", "a%{b}c", UNKNOWN, "content"),
        ("String[1]", "ENC[PKCS7,abc]", UNKNOWN, "content"),
        ("Sensitive[Pattern[/a/]]", "%{b}", UNKNOWN | Marks::SENSITIVE, "content"),
        ("Sensitive[String[8]]", "a", Marks::SENSITIVE, "unenforced"),
        ("Sensitive[My::Pin]", "a", Marks::SENSITIVE, "wrong"),
        ("Sensitive[Enum[a]]", "b", Marks::SENSITIVE, "unenforced"),
        ("Sensitive[Enum[a]]", "bb", Marks::SENSITIVE, "wrong"),
    ] {
        assert_eq!(summary(&check(ty, &format!("{text:?}"), marks)), expected, "{ty} {text}");
    }
    for ty in ["Sensitive[Hash[String, String]]", "Sensitive[Struct[{a => Any}]]"] {
        let verdict = check(ty, r#"{"hunter2": 1}"#, Marks::SENSITIVE);
        assert!(summary(&verdict) == "wrong" && !format!("{verdict:?}").contains("hunter2"));
    }
    let types = ["Array[My::Secret]", "Array[My::Secret, $n]", "My::Tree", "Enum['Sensitive']"];
    assert_eq!(types.map(|ty| aliases().is_sensitive(ty)), [true, true, false, false]);
}

#[test]
fn messages_say_what_to_do() {
    for (ty, value, expected) in [
        ("My::Port", "106", "expected My::Port (Integer[1, 105]), found an Integer above 105"),
        ("Boolean", r#""true""#, "remove the quotes"),
        ("Enum[yes, no]", "true", "put it in quotes"),
        ("Array[String]", r#""a""#, "make it a list"),
        ("Enum[present]", r#""presnet""#, "none of these; did you mean `present`?"),
        ("My::Secret", r#""a""#, "set `convert_to: Sensitive`"),
        ("Struct[{host => Integer}]", r#"{"hots": 1}"#, "[key 'hots']; did you mean `host`?"),
        ("Variant[String, Array[String]]", "[{}]", "expected String, found Hash at [0]"),
        ("Variant[Array[Float], Array[String]]", "[1]", "Float or String, found Integer at [0]"),
        ("Variant[Array[Float], Array[Integer]]", "[1, 0.5]", "at [0]; or expected Integer"),
    ] {
        let message = check(ty, value, Marks::NONE).problems[0].mismatch.to_string();
        assert!(message.contains(expected), "{message}");
    }
}

#[test]
fn problems_point_at_the_leaf_or_key() {
    let text = r#"{"a": {"b": 0}, "c": {}, "d": {"b": 1, "z": 2}}"#;
    let value = json::Reader::default().with_base(1).read(text).expect("JSON").value;
    let verdict = aliases().check("Hash[String, Struct[{b => My::Port}], 4]", &value);
    let offsets: Vec<_> =
        verdict.problems.iter().map(|p| p.origin.address().map(|at| at as usize - 1)).collect();
    assert_eq!(offsets, [None, text.find('0'), text.find("\"c"), text.find("\"z")]);
}

#[test]
fn work_is_bounded() {
    let nested = |depth| (0..depth).fold(Value::int(1), |inner, _| Value::list(vec![inner]));
    let mut aliases = aliases();
    for ty in ["My::Tree", &format!("{}String{}", "Array[".repeat(198), "]".repeat(198))] {
        assert_eq!(summary(&aliases.check(ty, &nested(MAX_DEPTH - 1))), "wrong");
    }
    assert_eq!(summary(&aliases.check("My::Tree", &nested(MAX_DEPTH + 1))), "unresolved");
    for n in 1..5000 {
        aliases.insert(&format!("A{n}"), &format!("Variant[A{0}, Optional[A{0}]]", n - 1));
    }
    aliases.insert("A0", "String");
    assert_eq!(summary(&aliases.check("A4999", &Value::int(1))), "wrong");
    let indirect = format!("{}Integer{}", "Iterable[".repeat(99), "]".repeat(99));
    assert_eq!(summary(&aliases.check(&indirect, &Value::int(1))), "unresolved");
    let many = Value::list(vec![Value::int(1); 1000]);
    assert_eq!(aliases.check("Array[String]", &many).problems.len(), MAX_PROBLEMS);
}

//! Ruby 3.1's `to_s` and `inspect`, which Puppet uses for interpolated values.

use std::fmt::Write as _;

use strata_ruby_text::{Pattern, inspect_binary, inspect_symbol};
pub use strata_ruby_text::{ruby_float, ruby_inspect};
use strata_value::{BigNumber, Capsule, CapsuleData, KeyName, Kind, Value};

use crate::MAX_DEPTH;

/// The value is or contains a secret, so nothing was written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Marked;

/// Appends a value like Ruby's `to_s`: strings unchanged, null as nothing, and collections as
/// `["a", 1]` or `{"a"=>nil}`.
///
/// Appends nothing if the value contains a mark. Invalid UTF-8 becomes U+FFFD.
pub fn to_s(value: &Value, out: &mut String) -> Result<(), Marked> {
    if value.contains_marks() {
        return Err(Marked);
    }
    match value.kind() {
        Kind::Null => {}
        Kind::String(text) => out.push_str(text),
        Kind::Capsule(capsule) => match (&capsule.data, capsule.type_name) {
            (CapsuleData::Bytes(bytes), _) => out.push_str(&String::from_utf8_lossy(bytes)),
            (CapsuleData::Text(source), "regexp") => {
                let _ = write!(out, "(?-mix:{})", Pattern::escape_slashes(source));
            }
            (CapsuleData::Text(text), _) => out.push_str(text),
        },
        _ => inspect(value, out, MAX_DEPTH),
    }
    Ok(())
}

fn inspect(value: &Value, out: &mut String, depth: usize) {
    let Some(depth) = depth.checked_sub(1) else {
        return out.push_str("...");
    };
    match value.kind() {
        Kind::Null => out.push_str("nil"),
        Kind::Bool(b) => out.push_str(if b { "true" } else { "false" }),
        Kind::Int(n) => out.push_str(&n.to_string()),
        Kind::Float(n) => ruby_float(n, out),
        Kind::Big(BigNumber::Integer(n)) => out.push_str(&n.to_string()),
        Kind::Big(BigNumber::Float(n)) => ruby_float(n.to_f64().value(), out),
        Kind::String(text) => ruby_inspect(text, out),
        Kind::List(list) | Kind::Tuple(list) | Kind::Set(list) => {
            out.push('[');
            for (at, element) in list.iter().enumerate() {
                if at > 0 {
                    out.push_str(", ");
                }
                inspect(element, out, depth);
            }
            out.push(']');
        }
        Kind::Map(map) | Kind::Object(map) => {
            out.push('{');
            for (at, entry) in map.iter().enumerate() {
                if at > 0 {
                    out.push_str(", ");
                }
                match entry.key.name() {
                    KeyName::Text(text) => ruby_inspect(text, out),
                    KeyName::Other(key) => inspect(key, out, depth),
                }
                out.push_str("=>");
                inspect(&entry.value, out, depth);
            }
            out.push('}');
        }
        Kind::Capsule(capsule) => inspect_capsule(capsule, out),
        Kind::Unknown(_) => out.push_str("(unknown)"),
        // Unreachable: the caller rejects marked values.
        Kind::Marked(_) => out.push_str("(marked)"),
    }
}

fn inspect_capsule(capsule: &Capsule, out: &mut String) {
    match (&capsule.data, capsule.type_name) {
        (CapsuleData::Bytes(bytes), _) => inspect_binary(bytes, out),
        (CapsuleData::Text(name), "symbol") => inspect_symbol(name, out),
        (CapsuleData::Text(source), "regexp") => {
            let _ = write!(out, "/{}/", Pattern::escape_slashes(source));
        }
        (CapsuleData::Text(text), _) => out.push_str(text),
    }
}

#[cfg(test)]
mod tests {
    use strata_value::{Capsule, CapsuleData, Key, Map, Marks, Value};

    use super::to_s;

    fn shown(value: &Value) -> String {
        let mut out = String::new();
        to_s(value, &mut out).expect("not marked");
        out
    }

    fn inspected(value: Value) -> String {
        let list = shown(&Value::list(vec![value]));
        list[1..list.len() - 1].to_owned()
    }

    fn symbol(name: &str) -> Value {
        let data = CapsuleData::Text(name.into());
        Value::capsule(Capsule { type_name: "symbol", data })
    }

    #[test]
    fn floats_match_ruby() {
        // ruby -e 'puts n.to_s', 3.1.
        for (n, expected) in [
            (2.0, "2.0"),
            (0.5, "0.5"),
            (1e14, "100000000000000.0"),
            (1e15, "1.0e+15"),
            (1e16, "1.0e+16"),
            (1_234_567_890_123_456.5, "1234567890123456.5"),
            (1e20, "1.0e+20"),
            (123_456_789_012_345_680.0, "1.2345678901234568e+17"),
            (9_007_199_254_740_993.0, "9.007199254740992e+15"),
            (0.0001, "0.0001"),
            (0.00001, "1.0e-05"),
            (1.5e300, "1.5e+300"),
            (-0.0, "-0.0"),
            (5e-324, "5.0e-324"),
            (f64::INFINITY, "Infinity"),
            (f64::NEG_INFINITY, "-Infinity"),
            (f64::NAN, "NaN"),
        ] {
            assert_eq!(shown(&Value::float(n)), expected);
        }
    }

    #[test]
    fn strings_are_inspected_as_in_ruby() {
        // ruby -e 'puts text.inspect', 3.1.
        for (text, expected) in [
            ("a", r#""a""#),
            ("\u{7f}", r#""\u007F""#),
            ("\0\u{1}\u{1b}\u{7}\u{8}\u{b}\u{c}\n\r\t", r#""\u0000\u0001\e\a\b\v\f\n\r\t""#),
            ("\u{200b}\u{a0}\u{2028}\u{85}", "\"\u{200b}\u{a0}\\u2028\u{85}\""),
            ("\u{e000}\u{1F600}", "\"\u{e000}\u{1F600}\""),
            ("\u{10FFFF}\u{378}\u{80}", r#""\u{10FFFF}\u0378\u0080""#),
            ("#{a} #$ #@ #a #", r#""\#{a} \#$ \#@ #a #""#),
            ("\"\\", r#""\"\\""#),
            ("é", "\"é\""),
        ] {
            assert_eq!(inspected(Value::string(text)), expected);
        }
    }

    #[test]
    fn symbols_are_inspected_as_in_ruby() {
        let names = [
            "a", "a b", "a?", "a!", "a=", "+", "[]", "1a", "@a", "é", "A", "", "a-b", "$x", "foo=",
            "foo?=", "@@x", "!", "a\n", "nil", "[]=", "&&", "<=>", "@",
        ];
        let shown: Vec<String> = names.iter().map(|name| inspected(symbol(name))).collect();
        // ruby -e 'puts [:a, …].map(&:inspect).join(" ")', 3.1.
        assert_eq!(
            shown.join(" "),
            r#":a :"a b" :a? :a! :a= :+ :[] :"1a" :@a :é :A :"" :"a-b" :$x :foo= :"foo?=" :@@x :! :"a\n" :nil :[]= :"&&" :<=> :"@""#
        );
    }

    #[test]
    fn collections_and_scalars() {
        assert_eq!(shown(&Value::NULL), "");
        assert_eq!(shown(&Value::string("as \"it\" is\n")), "as \"it\" is\n");
        assert_eq!(shown(&Value::bool(false)), "false");
        let bytes = CapsuleData::Bytes(b"\xff\x00A\xc3\xa9\n".to_vec().into());
        let bytes = Value::capsule(Capsule { type_name: "bytes", data: bytes });
        assert_eq!(inspected(bytes), r#""\xFF\x00A\xC3\xA9\n""#);
        let map: Map = [
            (Key::of(&Value::NULL), Value::int(1)),
            (Key::of(&symbol("a")), Value::NULL),
            (Key::of(&Value::int(1)), Value::map(vec![])),
            (Key::new("k"), Value::list(vec![])),
        ]
        .into_iter()
        .collect();
        assert_eq!(shown(&Value::map(map)), r#"{nil=>1, :a=>nil, 1=>{}, "k"=>[]}"#);
    }

    #[test]
    fn marked_values_are_never_written() {
        let secret = Value::string("hunter2").marked(Marks::SENSITIVE);
        let mut out = String::new();
        assert!(to_s(&Value::list(vec![secret.clone()]), &mut out).is_err());
        assert!(to_s(&secret, &mut out).is_err());
        assert_eq!(out, "");
    }
}

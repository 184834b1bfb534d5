//! Changing the line that a value or a rendered line is credited to changes it.

use std::fs;
use std::path::Path;

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::test_runner::Config;
use serde_json::Value;

use super::api;
use super::sites::{explorer_of, write_all};

/// A type of Terraform, which also says how a value of it is written.
#[derive(Clone, Debug)]
enum Shape {
    Number,
    /// `list`, `set` or `map`, with that many elements.
    Collection(&'static str, usize, Box<Self>),
    Object(Vec<(Presence, Self)>),
}

#[derive(Clone, Copy, Debug)]
enum Presence {
    Required,
    OverridesDefault,
    Omitted,
    Null,
}

/// Gives each number once, and not in their order.
struct Numbers(u32);

impl Numbers {
    fn next(&mut self) -> String {
        self.0 += 1;
        (100_000 + self.0 * 7919 % 100_000).to_string()
    }
}

impl Shape {
    fn any() -> impl Strategy<Value = Self> {
        use Presence::{Null, Omitted, OverridesDefault, Required};
        Just(Self::Number).prop_recursive(3, 8, 3, |inner| {
            let kind = prop::sample::select(&["list", "set", "map"][..]);
            let presence = prop::sample::select(&[Required, OverridesDefault, Omitted, Null][..]);
            prop_oneof![
                (kind, 1..3_usize, inner.clone())
                    .prop_map(|(kind, count, inner)| Self::Collection(kind, count, inner.into())),
                vec((presence, inner), 1..3).prop_map(Self::Object),
            ]
        })
    }

    fn type_text(&self, numbers: &mut Numbers) -> String {
        match self {
            Self::Number => "number".to_owned(),
            Self::Collection(kind, _, inner) => format!("{kind}({})", inner.type_text(numbers)),
            Self::Object(members) => {
                let mut lines = Vec::new();
                for (at, (presence, inner)) in members.iter().enumerate() {
                    let ty = inner.type_text(numbers);
                    lines.push(match presence {
                        Presence::Required => format!("m{at} = {ty}"),
                        _ => format!("m{at} = optional({ty}, {})", inner.value_text(numbers)),
                    });
                }
                format!("object({{\n{}\n}})", lines.join("\n"))
            }
        }
    }

    /// Puts each number on a line of its own.
    fn value_text(&self, numbers: &mut Numbers) -> String {
        let mut lines = Vec::new();
        match self {
            Self::Number => return numbers.next(),
            Self::Collection("map", count, inner) => {
                lines
                    .extend((0..*count).map(|at| format!("k{at} = {}", inner.value_text(numbers))));
            }
            Self::Collection(_, count, inner) => {
                lines.extend((0..*count).map(|_| inner.value_text(numbers)));
                return format!("[\n{}\n]", lines.join(",\n"));
            }
            Self::Object(members) => {
                for (at, (presence, inner)) in members.iter().enumerate() {
                    match presence {
                        Presence::Omitted => {}
                        Presence::Null => lines.push(format!("m{at} = null")),
                        _ => lines.push(format!("m{at} = {}", inner.value_text(numbers))),
                    }
                }
            }
        }
        format!("{{\n{}\n}}", lines.join("\n"))
    }
}

/// Makes the lines of a template. Many have the same words, and some none.
fn template() -> impl Strategy<Value = String> {
    let lines = ["", "item", "  item", "item ${size}", "${size}", "}", "  "];
    let line = prop::sample::select(lines.to_vec()).prop_map(|line| format!("{line}\n"));
    line.prop_recursive(3, 12, 4, |inner| {
        let body = vec(inner, 1..4).prop_map(|parts| parts.concat());
        prop_oneof![
            body.clone(),
            body.clone().prop_map(|it| format!("%{{ for item in [1, 2] ~}}\n{it}%{{ endfor ~}}\n")),
            (any::<bool>(), body.clone(), body).prop_map(|(holds, yes, no)| {
                format!("%{{ if {holds} ~}}\n{yes}%{{ else ~}}\n{no}%{{ endif ~}}\n")
            }),
        ]
    })
}

/// Returns an answer of a fresh explorer while the line at a location is changed.
fn with_changed_line(
    top: &Path,
    location: &Value,
    change: impl Fn(&str) -> String,
    target: &str,
) -> Value {
    let file = top.join(location["file"].as_str().unwrap());
    let text = fs::read_to_string(&file).unwrap();
    let mut lines: Vec<_> = text.split('\n').map(str::to_owned).collect();
    let line = &mut lines[usize::try_from(location["line"].as_u64().unwrap()).unwrap() - 1];
    *line = change(line);
    fs::write(&file, lines.join("\n")).unwrap();
    let answer = api(&explorer_of(top), 200, target);
    fs::write(&file, text).unwrap();
    answer
}

fn numbers_in(value: &Value) -> Vec<String> {
    match value {
        Value::Array(all) => all.iter().flat_map(numbers_in).collect(),
        Value::Object(all) => all.values().flat_map(numbers_in).collect(),
        _ => vec![value.to_string()],
    }
}

proptest! {
    #![proptest_config(Config { cases: strata_testing::cases(300), failure_persistence: None, ..Config::default() })]

    #[test]
    fn of_a_variable_of_terraform(shape in Shape::any()) {
        let top = tempfile::tempdir().unwrap();
        let numbers = &mut Numbers(0);
        write_all(top.path(), &[
            ("app/main.tf", &format!("variable \"v\" {{\ntype = {}\n}}\n", shape.type_text(numbers))),
            ("app/terraform.tfvars", &format!("v = {}\n", shape.value_text(numbers))),
        ]);
        let target = "/hosts/app/keys/var.v";
        let answer = api(&explorer_of(top.path()), 200, target);
        let leaves = answer["leaves"].as_array().unwrap();
        prop_assert_eq!(leaves.len(), numbers_in(&answer["value"]).len());
        for (leaf, number) in leaves.iter().zip(numbers_in(&answer["value"])) {
            let changed = with_changed_line(top.path(), &leaf["location"], |line| line.replace(&number, "7"), target);
            prop_assert!(numbers_in(&changed["value"]).contains(&"7".to_owned()), "{leaf} in {answer}");
        }
    }

    #[test]
    fn of_a_rendered_line(template in template()) {
        let top = tempfile::tempdir().unwrap();
        write_all(top.path(), &[
            ("strata.toml", "[site]\ndata-hierarchy = 'layers.yaml'\nfacts = 'facts'"),
            ("layers.yaml", "layers: [{path: all.yaml}]"),
            ("all.yaml", "size: 3"),
            ("facts/web1.yaml", "{}"),
            ("main.hcl", "variable \"size\" { type = number }\nresource \"file\" \"a\" {\npath = \"/a\"\ncontent = templatefile(\"a.tmpl\", { size = var.size })\n}"),
            ("a.tmpl", &format!("first\n{template}")),
        ]);
        let target = "/hosts/web1/catalog";
        let lines_in = |answer: &Value| answer["resources"][0]["lines"]["content"].as_array().unwrap().clone();
        let lines = lines_in(&api(&explorer_of(top.path()), 200, target));
        for (at, line) in lines.iter().enumerate() {
            let changed = with_changed_line(top.path(), &line["location"], |line| format!("{line}!"), target);
            let wanted = line["text"].as_str().unwrap().replace('\n', "!\n");
            prop_assert_eq!(&lines_in(&changed)[at]["text"], &wanted, "{}", line);
        }
    }
}

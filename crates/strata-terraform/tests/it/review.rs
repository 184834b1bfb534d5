//! The edits that change a plan, or make it fail, without changing a known value.

use strata_terraform::ConcernKind;
use strata_value::Value;

use crate::{Checkout, sides};

#[test]
fn each_edit_gets_its_verdict() {
    let mut wrong = Vec::new();
    for case in include_str!("edits.txt").split("\n=== ").skip(1) {
        let (title, text) = case.split_once('\n').expect("a title");
        let [old, new] = sides(text).map(|text| {
            let mut checkout = Checkout::new(&text);
            checkout.inputs.is_any_workspace = true;
            checkout.review()
        });
        let concerns = old.concerns(&new);
        let verdict = match &concerns[..] {
            [] => "same",
            all if all.iter().any(|it| matches!(it.kind, ConcernKind::Fails(_))) => "fails",
            _ => "doubt",
        };
        if !title.starts_with(verdict) {
            wrong.push(format!("{title}: found {verdict}"));
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

#[test]
fn the_workspace_is_open_until_the_user_chooses_one() {
    let text = "locals { a = terraform.workspace }";
    assert!(Checkout::new(text).review().has_open_workspace);
    assert!(!Checkout::new("locals { a = 1 }").review().has_open_workspace);
    let chosen = Checkout { environment: vec![("TF_WORKSPACE", "default")], ..Checkout::new(text) };
    assert!(!chosen.review().has_open_workspace);
}

#[test]
fn the_inputs_of_secrets_are_listed() {
    for usage in [
        "locals { a = [for it in [var.a] : sha256(sensitive(it))] }",
        "output a {\nvalue = var.unset ? var.a : null\nsensitive = true\n}",
        "module m {\nsource = \"./m\"\ncount = 0\nb = var.a\n}\n==> m/main.tf\nvariable b { sensitive = true }",
    ] {
        let text = format!("variable unset {{}}\nvariable a {{ default = \"orchid\" }}\n{usage}");
        let (secrets, _) = Value::tuple(Checkout::new(&text).review().secrets).unmark_deep();
        assert!(secrets.leaves().any(|(_, it)| it.as_str() == Some("orchid")), "{usage}");
    }
}

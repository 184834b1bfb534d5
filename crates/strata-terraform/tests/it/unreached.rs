//! A block that a change cannot reach is the same on both sides.

use std::collections::BTreeSet;
use std::sync::Arc;

use strata_terraform::{Item, Module, Unreached, doubts};

use crate::{Checkout, sides};

fn unreached([old, new]: &[String; 2]) -> Unreached {
    let sources = Arc::default();
    let [old, new] = [old, new].map(|text| {
        let checkout = Checkout::new(text);
        Module::load(&checkout, ".", &checkout.inputs, &sources).expect("a module")
    });
    new.unreached_since(&old, &BTreeSet::new())
}

/// Describes all that a comparison sees, if the old side takes some blocks from the new one.
fn comparison([old, new]: &[String; 2], skipped: &Unreached) -> BTreeSet<String> {
    let (new_items, new_review) = Checkout::new(new).load().expect("a module");
    let mut checkout = Checkout::new(old);
    checkout.skipped = skipped.clone();
    let (mut items, review) = checkout.load().expect("a module");
    items.extend(skipped.items_in(&new_items));
    let describe = |it: &Item| format!("{} {:?}", it.address, it.with_placeholders().ok());
    let doubts = doubts(&items, &new_items, false).into_iter();
    let concerns = review.concerns(&new_review).into_iter().map(|it| it.path);
    let doubts = doubts.map(|it| format!("{} {} {}", it.address, it.path, it.reason));
    items.iter().map(describe).chain(doubts).chain(concerns).collect()
}

#[test]
fn skipping_changes_no_comparison() {
    for case in include_str!("edits.txt").split("\n=== ").skip(1) {
        let (title, text) = case.split_once('\n').expect("a title");
        let texts = sides(text);
        let whole = comparison(&texts, &Unreached::default());
        assert_eq!(comparison(&texts, &unreached(&texts)), whole, "{title}");
    }
}

#[test]
fn a_change_spreads_through_values_calls_and_instances() {
    let text = r#"
        variable "size" { default = SIZE }
        locals { cpus = var.size }
        resource "a_host" "web" {
          count = COUNT
          cpus  = local.cpus
        }
        resource "a_record" "web" { hosts = a_host.web[*].cpus }
        module "m" {
          source = "./m"
          name   = NAME
        }
        resource "a_user" "m" { name = module.m.name }
==> m/main.tf
        variable "name" {}
        resource "a_group" "this" { name = var.name }
        output "name" { value = "${var.name}-${SUFFIX}" }"#;
    for (word, wanted) in [
        ("SIZE", "a_record.web a_user.m module.m.a_group.this"),
        ("COUNT", "a_user.m module.m.a_group.this"),
        ("NAME", "a_host.web[0] a_record.web"),
        ("SUFFIX", "a_host.web[0] a_record.web"),
    ] {
        let edited = text.replace(word, "«2|1»");
        let words = ["SIZE", "COUNT", "NAME", "SUFFIX"];
        let texts = sides(&words.iter().fold(edited, |text, it| text.replace(it, "1")));
        let skipped = unreached(&texts);
        let (items, _) = Checkout::new(&texts[1]).load().expect("a module");
        let blocks = skipped.without_values();
        let found: Vec<_> = blocks.items_in(&items).map(|it| it.address).collect();
        assert_eq!(found.join(" "), wanted, "{word}");
        assert_eq!(comparison(&texts, &skipped), comparison(&texts, &Unreached::default()));
    }
}

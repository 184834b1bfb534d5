//! Modules in memory.

mod evaluation;
mod listing;
mod mentions;
mod review;
mod unreached;

use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_eval::Scope;
use strata_files::{Files, Memory};
use strata_terraform::{Host, Inputs, Item, Module, Purpose, Review, Unreached, functions};

/// A root module at `/repo/app`.
struct Checkout {
    files: Memory,
    environment: Vec<(&'static str, &'static str)>,
    inputs: Inputs,
    skipped: Unreached,
}

impl Checkout {
    /// `text` is `main.tf`, up to a line such as `==> net/main.tf` that starts another file.
    fn new(text: &str) -> Self {
        let text = format!("main.tf\n{text}\n");
        let files = text.split("==> ").map(|it| it.split_once('\n').expect("a name and a text"));
        Self {
            files: files.collect(),
            environment: Vec::new(),
            inputs: Inputs::default(),
            skipped: Unreached::default(),
        }
    }

    fn load(self) -> Result<(Vec<Item>, Review), Diagnostics> {
        let sources = Arc::default();
        let loaded = Module::load(&self, ".", &self.inputs, &sources)?;
        let mut module = loaded.restarted(Purpose::Values, self.skipped.clone());
        let functions = functions(Arc::new(self), ".", sources);
        let scope = Scope::new().with_functions(&functions).keeping_marks();
        Ok((module.items(&scope), module.review(&scope, &|_| {})))
    }

    #[track_caller]
    fn review(self) -> Review {
        self.load().expect("a module").1
    }
}

impl Host for Checkout {
    fn files(&self) -> &dyn Files {
        &self.files
    }

    fn working_directory(&self) -> String {
        "/repo/app".to_owned()
    }

    fn environment(&self, name: &str) -> Option<String> {
        self.environment.iter().find(|(it, _)| *it == name).map(|(_, value)| (*value).to_owned())
    }
}

/// Returns the old and the new form of a text that has edits such as `«old|new»`.
fn sides(text: &str) -> [String; 2] {
    [0, 1].map(|side| {
        let mut whole = String::new();
        for (at, part) in text.split(['«', '»']).enumerate() {
            whole += if at % 2 == 0 { part } else { part.split('|').nth(side).expect("two forms") };
        }
        whole
    })
}

//! Records all that decides a plan, so that two equal records prove that the plans are equal.
//!
//! Equal [items](Module::items) do not prove that. They leave out the values inside child modules, the blocks
//! without instances, and how an unset variable would be converted. A review visits every *statement*: each
//! argument, local, output and part of a variable, in every local module. Take this child module:
//!
//! ```hcl
//! locals {
//!   sizes = { live = 8 }
//!   size  = local.sizes[var.stage]
//! }
//! ```
//!
//! `sizes` is known, so it counts only where it is used. If `var.stage` is unknown, `size` is *open*: its record
//! has its code and its inputs, which decide its value and its errors for every stage. An unknown input has
//! a record of its own, so no record needs to look further than one step.
//!
//! These changes may make the plan differ:
//!
//! * the type, `nullable` or a validation of an unset variable;
//! * code that takes effect only outside the workspace `default`;
//! * the name or the type of an argument in a block without instances, because the provider may
//!   refuse it.
//!
//! A changed string or number in such a block gets a note, but does not count. Comments, layout and
//! descriptions do not count either.
//!
//! A call that no longer fits the variables or outputs of its local module is an error. So is an
//! undeclared reference, even in an unused output or a block without instances.

mod form;
mod mentions;
mod spelling_set;
mod spellings;
mod walk;
mod wording;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, mpsc};

use hashbrown::HashMap;
use strata_diagnostics::{Diagnostics, Span};
use strata_eval::{Accepts, Custom, Function, Functions, OwnedParameter, Scope};
use strata_value::{Key, Marks, Type, Value};

use crate::run::Run;
use crate::{Module, Unreached, digest};
pub(crate) use form::{Malformed, of_call as malformed_call, of_module as malformed_blocks};
pub use mentions::{Mention, MentionKind};
pub(crate) use spellings::ANY;
pub(crate) use wording::{Calls, Wording};

/// All that decides the plan of a module. It holds secrets in plain text, so it has no `Debug`.
#[derive(Default)]
pub struct Review {
    /// The paths that a plan or a run may read, beyond those whose contents went into known values.
    pub mentions: BTreeSet<Mention>,
    /// The values that go into `sensitive`, or into a sensitive variable or output. They are marked.
    pub secrets: Vec<Value>,
    /// The names and values of arguments that the items lack, such as those of a call of a local module.
    pub arguments: Vec<(Key, Value)>,
    /// Whether the code uses `terraform.workspace`, and the user has not chosen one.
    pub has_open_workspace: bool,
    statements: HashMap<Address, Statement>,
    /// The blocks and values that it has left to the review of a newer version.
    skipped: Unreached,
}

/// A statement that differs between two reviews.
#[derive(Clone, Debug)]
pub struct Concern {
    /// The address of its block or value without the keys of instances, such as `module.net.var.zone`.
    pub address: String,
    /// The same, followed by the name of the argument if it is one.
    pub path: String,
    /// Where it is written.
    pub span: Span,
    /// How it differs.
    pub kind: ConcernKind,
    /// The expressions that only the old side has, and those of the new one. There are none if it has a secret.
    pub code: [Vec<Span>; 2],
}

/// The kind of a [`Concern`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ConcernKind {
    /// It starts to fail.
    Fails(Diagnostics),
    /// Its own code differs, and the effect depends on an unknown value.
    Code,
    /// It may read a file that differs.
    File,
    /// Anything else, such as its inputs or its type. This usually follows from a difference between the items.
    Other,
}

#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Address {
    block: Arc<str>,
    /// Empty for the block or the value itself.
    part: Arc<str>,
}

/// The record of one statement, for all its instances.
#[derive(Default)]
struct Statement {
    span: Span,
    /// The digests of its expressions, with their locations. Repeated nested blocks give several.
    code: BTreeMap<u64, Span>,
    /// The files that its functions may read for an unknown result.
    reads: BTreeSet<Mention>,
    has_secret: bool,
    is_open: bool,
    /// The sum of the digests of all that a plan can observe. It is zero for a known local.
    evidence: u64,
    /// The first errors that Terraform is sure to report too.
    errors: Option<Diagnostics>,
}

impl Module {
    /// Evaluates every statement of every local module, with the functions of `scope`.
    ///
    /// It passes the address of each block and value of the root to `on_enter`, before it evaluates all that is in it.
    /// This lets a caller record for whom a function reads a file.
    pub fn review(&mut self, scope: &Scope<'_>, on_enter: &dyn Fn(&str)) -> Review {
        let (sender, secrets) = mpsc::channel();
        let mut functions = Functions::new();
        functions.insert("sensitive", reporting_sensitive(sender));
        let scope = scope.child().with_functions(&functions);
        // The items have counted the same `dynamic` blocks.
        let counted = std::mem::take(&mut self.state.instance_count);
        let run = Run::new(&self.configuration, &mut self.state, &scope);
        let mut review = walk::review(run, on_enter);
        self.state.instance_count = counted;
        review.secrets.extend(secrets.try_iter());
        review
    }
}

impl Review {
    /// Lists the statements that differ in `new`.
    ///
    /// The plans are equal if there are none, the items are equal, and no [mentioned](Self::mentions) file differs.
    pub fn concerns(&self, new: &Self) -> Vec<Concern> {
        let absent = Statement::default();
        let mut addresses = BTreeSet::new();
        for (address, before) in &self.statements {
            if before.evidence != new.statements.get(address).unwrap_or(&absent).evidence {
                addresses.insert(address);
            }
        }
        for (address, after) in &new.statements {
            if after.evidence != absent.evidence
                && !self.skipped.has(&address.block)
                && !self.statements.contains_key(address)
            {
                addresses.insert(address);
            }
        }
        let mut concerns = Vec::new();
        for address in addresses {
            let before = self.statements.get(address).unwrap_or(&absent);
            let after = new.statements.get(address).unwrap_or(&absent);
            let block = address.with_part("");
            let is_edited = before.code.keys().ne(after.code.keys())
                && self.statements.contains_key(&block)
                && new.statements.contains_key(&block);
            let kind = match (&before.errors, &after.errors) {
                (None, Some(errors)) => ConcernKind::Fails(errors.clone()),
                _ if is_edited && (before.is_open || after.is_open) => ConcernKind::Code,
                _ => ConcernKind::Other,
            };
            let span = if after.span.is_none() { before.span } else { after.span };
            let code = [before.code_beyond(after), after.code_beyond(before)];
            concerns.push(Concern {
                address: block.block.to_string(),
                path: address.path(),
                span,
                kind,
                code,
            });
        }
        concerns
    }

    /// Lists the statements with an unknown value, for which a function may read one of some files.
    pub fn readers_of(&self, is_among: impl Fn(&Mention) -> bool) -> Vec<Concern> {
        let readers = self.statements.iter().filter(|(_, it)| it.reads.iter().any(&is_among));
        let readers: BTreeMap<_, _> = readers.collect();
        let concern = |(address, statement): (&Address, &Statement)| Concern {
            address: address.block.to_string(),
            path: address.path(),
            span: statement.span,
            kind: ConcernKind::File,
            code: Default::default(),
        };
        readers.into_iter().map(concern).collect()
    }

    fn statement(&mut self, address: &Address, span: Span) -> &mut Statement {
        self.statements
            .entry(address.clone())
            .or_insert_with(|| Statement { span, ..Statement::default() })
    }
}

impl Address {
    fn with_part(&self, part: &str) -> Self {
        Self { block: self.block.clone(), part: part.into() }
    }

    fn path(&self) -> String {
        if self.part.is_empty() {
            self.block.to_string()
        } else {
            format!("{}.{}", self.block, self.part)
        }
    }
}

impl Statement {
    fn code_beyond(&self, other: &Self) -> Vec<Span> {
        if self.has_secret || other.has_secret {
            return Vec::new();
        }
        let own = self.code.iter().filter(|(digest, _)| !other.code.contains_key(digest));
        let mut spans: Vec<_> = own.map(|(_, span)| *span).filter(|it| !it.is_none()).collect();
        spans.sort_unstable_by_key(|it| it.start);
        spans
    }

    fn observe(&mut self, evidence: impl std::hash::Hash) {
        self.evidence = self.evidence.wrapping_add(digest::of(evidence));
    }

    fn fail(&mut self, errors: &Diagnostics, is_certain: bool) {
        for error in errors {
            self.observe((error.code, &error.message));
        }
        if is_certain && self.errors.is_none() {
            self.errors = Some(errors.clone());
        }
    }
}

/// Returns a `sensitive` that also sends its results. In `sha256(sensitive(var.pin))`, no statement has that value.
fn reporting_sensitive(results: mpsc::Sender<Value>) -> Function {
    Function::Custom(Arc::new(Custom {
        description: "Marks a value as sensitive.".to_owned(),
        parameters: vec![OwnedParameter {
            name: "value".to_owned(),
            description: "The value.".to_owned(),
            ty: Type::Dynamic,
            accepts: Accepts { null: true, unknown: true, dynamic: true, marked: true },
        }],
        variadic: None,
        result: Box::new(|_| Ok(Type::Dynamic)),
        body: Box::new(move |arguments| {
            let secret = arguments[0].clone().marked(Marks::SENSITIVE);
            results.send(secret.clone()).expect("the receiver outlives the review");
            Ok(secret)
        }),
    }))
}

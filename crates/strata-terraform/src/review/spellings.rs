//! Works out the strings that an unknown value can have in it.
//!
//! A *spelling* is a string with [`ANY`] for each unknown part, shown here as `*`. If both variables are unset,
//! `"${var.old ? "v1" : "v2"}/${var.stage}.yaml"` has the spellings `v1/*.yaml` and `v2/*.yaml`. A known part is
//! evaluated, and a reference is followed to its definition. Any other expression is `*`.

use std::collections::BTreeSet;
use std::sync::Arc;

use hashbrown::HashMap;
use strata_diagnostics::SourceFile;
use strata_syntax::Parsed;
use strata_value::{Key, Step, Value};

use super::{Calls, Wording};
use crate::Expression;
use crate::links::{Link, part_of};
use crate::run::Run;
use crate::state::{Node, Place};

/// No path has this character.
pub(crate) const ANY: char = '\0';

/// The depth of expressions and references, beyond which a part is unknown.
const MAX_DEPTH: usize = 48;

/// The number of combinations in a template, beyond which a part is unknown.
const MAX_COMBINATIONS: usize = 256;

/// The length of a spelling, beyond which a part is unknown.
const MAX_BYTES: usize = 16 << 10;

pub(super) type Spellings = BTreeSet<String>;

/// What one review has worked out so far.
#[derive(Default)]
pub(super) struct Memo {
    /// The spellings of the parts of nodes.
    nodes: HashMap<(Node, Vec<Step>), Spellings>,
    /// By their paths.
    templates: HashMap<String, Arc<Calls>>,
}

pub(super) struct Speller<'r, 'c, 's> {
    run: &'r mut Run<'c, 's>,
    memo: &'r mut Memo,
    depth: usize,
}

impl<'r, 'c, 's> Speller<'r, 'c, 's> {
    pub(super) fn new(run: &'r mut Run<'c, 's>, memo: &'r mut Memo) -> Self {
        Self { run, memo, depth: 0 }
    }

    /// Spells the strings at a path in the result of an expression.
    pub(super) fn result(
        &mut self,
        place: &Place<'c>,
        expression: &Expression,
        path: &[Step],
    ) -> Spellings {
        self.spell(place, expression.wording_at(path))
    }

    /// Spells the paths that the functions in an expression may read, also in the templates that it renders.
    pub(super) fn files(&mut self, place: &Place<'c>, expression: &Expression) -> Spellings {
        let mut paths = Spellings::new();
        self.add_files(place, expression.calls(), &mut paths, &mut Spellings::new());
        paths
    }

    /// Each template is entered once, which bounds the recursion.
    fn add_files(
        &mut self,
        place: &Place<'c>,
        calls: &Calls,
        paths: &mut Spellings,
        templates: &mut Spellings,
    ) {
        for read in &calls.reads {
            let mut own = self.spell(place, &read.path);
            if let Some(glob) = &read.glob {
                let globs = self.spell(place, glob);
                own = joined(&own, &globs.iter().map(|it| format!("/{}", of_glob(it))).collect());
            }
            for path in own {
                if read.is_template && !path.contains(ANY) && templates.insert(path.clone()) {
                    let inner = self.template(&path);
                    self.add_files(place, &inner, paths, templates);
                }
                paths.insert(path);
            }
        }
    }

    /// Reads a template through `file`, which knows where functions may look.
    fn template(&mut self, path: &str) -> Arc<Calls> {
        let read = || {
            let call = Parsed::expression(SourceFile::new("", "file(path)"));
            let names = [(Key::new("path"), Value::text(path))].into_iter().collect();
            let text =
                Expression::of_tree(&call, call.file()).evaluate(&self.run.scope.isolated(names));
            Some(Calls::of_template(text.ok()?.as_str()?))
        };
        let known = self.memo.templates.entry_ref(path);
        Arc::clone(known.or_insert_with(|| Arc::new(read().unwrap_or_default())))
    }

    fn spell(&mut self, place: &Place<'c>, wording: &Wording) -> Spellings {
        match wording {
            Wording::Text(text) => exactly(text),
            Wording::Any => anything(),
            Wording::Choice(all) => all.iter().flat_map(|it| self.spell(place, it)).collect(),
            Wording::Sequence(first, others) => {
                let first = self.spell(place, first);
                others.iter().fold(first, |all, next| joined(&all, &self.spell(place, next)))
            }
            Wording::Code(..) if self.depth >= MAX_DEPTH => anything(),
            Wording::Code(expression, inner) => {
                // The variable of a `for` around it is not declared.
                if self.run.view().resolves(place, expression)
                    && let Ok(value) = self.run.evaluate(place, expression)
                    && !value.contains_unknown()
                {
                    return of_value(&value);
                }
                self.depth += 1;
                let spellings = match inner {
                    Some(inner) => self.spell(place, inner),
                    None => self.reference(place, expression),
                };
                self.depth -= 1;
                spellings
            }
        }
    }

    /// Follows the first reference. For `local.paths[var.stage]`, that gives all strings in `local.paths`.
    fn reference(&mut self, place: &Place<'c>, expression: &Expression) -> Spellings {
        let mut all = Spellings::new();
        let mut nodes = Vec::new();
        let mut switch = None;
        for (link, reference) in self.run.view().links(place, expression, &[]) {
            if !std::ptr::eq(reference, expression.references.as_ptr()) {
                break;
            }
            match link {
                Link::Value(node, path) => nodes.push((node, path)),
                Link::Block(..) => all.extend(anything()),
                Link::Own(value) => {
                    all.extend(of_value(&value));
                    if value.contains_unknown() {
                        switch = place.switch_of(reference.root);
                    }
                }
            }
        }
        if let Some((outside, switch)) = switch {
            all.extend(self.result(&outside, switch, &[]));
        }
        for (node, path) in nodes {
            all.extend(self.node(node, &path));
        }
        if all.is_empty() { anything() } else { all }
    }

    fn node(&mut self, node: Node, path: &[Step]) -> Spellings {
        let key = (node, path.to_vec());
        if let Some(known) = self.memo.nodes.get(&key) {
            return known.clone();
        }
        // A cycle finds this.
        self.memo.nodes.insert(key.clone(), anything());
        let (value, _) = part_of(&self.run.view().value(node), path);
        let spellings = match self.run.state.definition(self.run.configuration, node) {
            Some((place, expression)) if value.contains_unknown() => {
                self.result(&place, expression, path)
            }
            _ => of_value(&value),
        };
        self.memo.nodes.insert(key, spellings.clone());
        spellings
    }
}

/// Spells the leaves of a value.
pub(super) fn of_value(value: &Value) -> Spellings {
    let mut all = Spellings::new();
    for (_, leaf) in value.unmark_deep().0.leaves() {
        if !leaf.is_known() {
            all.insert(ANY.to_string());
        }
        all.extend(leaf.as_str().map(str::to_owned));
        all.extend(leaf.number_text());
        all.extend(leaf.as_bool().map(|it| it.to_string()));
    }
    all
}

/// Keeps the text before the first wildcard and after the last. `**/` also matches no directory.
fn of_glob(glob: &str) -> String {
    let mut parts = glob.split(['*', '?', '[', ']', '{', '}', '\\']);
    match (parts.next(), parts.next_back()) {
        (Some(start), Some(end)) => format!("{start}{ANY}{}", end.trim_start_matches('/')),
        _ => glob.to_owned(),
    }
}

fn anything() -> Spellings {
    Spellings::from([ANY.to_string()])
}

fn exactly(text: &str) -> Spellings {
    Spellings::from([text.to_owned()])
}

fn joined(starts: &Spellings, ends: &Spellings) -> Spellings {
    let is_usable = (1..=MAX_COMBINATIONS).contains(&(starts.len() * ends.len()));
    let ends = if is_usable { ends } else { &anything() };
    let mut all = Spellings::new();
    for start in starts {
        for end in ends {
            // Locals that each repeat the one before would double the length at each step.
            let is_long = start.len() + end.len() > MAX_BYTES;
            all.insert(if is_long { format!("{start}{ANY}") } else { format!("{start}{end}") });
        }
    }
    all
}

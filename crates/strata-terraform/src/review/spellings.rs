//! Works out the strings that an unknown value can have in it.
//!
//! A *spelling* is a string with [`ANY`] for each unknown part, shown here as `*`. If both variables are unset,
//! `"${var.old ? "v1" : "v2"}/${var.stage}.yaml"` has the spellings `v1/*.yaml` and `v2/*.yaml`. A known part is
//! evaluated, and a reference is followed to its definition. Any other expression is `*`.

use std::collections::BTreeSet;
use std::sync::Arc;

use hashbrown::HashMap;
use strata_value::{Step, Value};

use super::spelling_set::Spellings;
use super::{Calls, Wording};
use crate::Expression;
use crate::functions::text_of_file;
use crate::links::{Link, part_of};
use crate::run::Run;
use crate::state::{Node, Place};

/// No path has this character.
pub(crate) const ANY: char = '\0';

/// The depth of expressions and references, beyond which a part is unknown.
const MAX_DEPTH: usize = 48;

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
    pub(super) fn files(&mut self, place: &Place<'c>, expression: &Expression) -> BTreeSet<String> {
        let mut paths = BTreeSet::new();
        self.add_files(place, expression.calls(), &mut paths, &mut BTreeSet::new());
        paths
    }

    /// Each template is entered once, which bounds the recursion.
    fn add_files(
        &mut self,
        place: &Place<'c>,
        calls: &Calls,
        paths: &mut BTreeSet<String>,
        templates: &mut BTreeSet<String>,
    ) {
        for read in &calls.reads {
            let mut own = self.spell(place, &read.path);
            if let Some(glob) = &read.glob {
                let mut ends = BTreeSet::new();
                for glob in self.spell(place, glob).iter() {
                    ends.insert(format!("/{}", of_glob(glob)));
                }
                own = own.joined(&ends.into());
            }
            for path in own.iter().collect::<BTreeSet<_>>() {
                if read.is_template && !path.contains(ANY) && templates.insert(path.clone()) {
                    let inner = self.template(path);
                    self.add_files(place, &inner, paths, templates);
                }
                paths.insert(path.clone());
            }
        }
    }

    fn template(&mut self, path: &str) -> Arc<Calls> {
        let read = || Some(Calls::of_template(text_of_file(self.run.scope, path)?.as_str()?));
        let known = self.memo.templates.entry_ref(path);
        Arc::clone(known.or_insert_with(|| Arc::new(read().unwrap_or_default())))
    }

    fn spell(&mut self, place: &Place<'c>, wording: &Wording) -> Spellings {
        match wording {
            Wording::Text(text) => Spellings::exactly(text),
            Wording::Any => Spellings::anything(),
            Wording::Choice(choices) => {
                let mut all = Spellings::default();
                for choice in choices {
                    all.add(self.spell(place, choice));
                }
                all
            }
            Wording::Sequence(first, others) => {
                let mut all = self.spell(place, first);
                for next in others {
                    all = all.joined(&self.spell(place, next));
                }
                all
            }
            Wording::Code(..) if self.depth >= MAX_DEPTH => Spellings::anything(),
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
        let mut all = Spellings::default();
        let mut nodes = Vec::new();
        let mut switch = None;
        for (link, reference) in self.run.view().links(place, expression, &[]) {
            if !std::ptr::eq(reference, expression.references.as_ptr()) {
                break;
            }
            match link {
                Link::Value(node, path) => nodes.push((node, path)),
                Link::Block(..) => all.add(Spellings::anything()),
                Link::Own(value) => {
                    all.add(of_value(&value));
                    if value.contains_unknown() {
                        switch = place.switch_of(reference.root);
                    }
                }
            }
        }
        if let Some((outside, switch)) = switch {
            all.add(self.result(&outside, switch, &[]));
        }
        for (node, path) in nodes {
            all.add(self.node(node, &path));
        }
        if all.is_empty() { Spellings::anything() } else { all }
    }

    fn node(&mut self, node: Node, path: &[Step]) -> Spellings {
        let key = (node, path.to_vec());
        if let Some(known) = self.memo.nodes.get(&key) {
            return known.clone();
        }
        // A cycle finds this.
        self.memo.nodes.insert(key.clone(), Spellings::anything());
        let (value, _) = part_of(&self.run.view().value(node), path);
        let spellings = match self.run.state.definition(self.run.configuration, node) {
            Some((place, expression)) if value.contains_unknown() => {
                self.result(&place, expression, path)
            }
            _ => of_value(&value),
        };
        let spellings = spellings.into_shared();
        self.memo.nodes.insert(key, spellings.clone());
        spellings
    }
}

/// Spells the leaves of a value.
pub(super) fn of_value(value: &Value) -> Spellings {
    let mut all = BTreeSet::new();
    for (_, leaf) in value.unmark_deep().0.leaves() {
        if !leaf.is_known() {
            all.insert(ANY.to_string());
        }
        all.extend(leaf.as_str().map(str::to_owned));
        all.extend(leaf.number_text());
        all.extend(leaf.as_bool().map(|it| it.to_string()));
    }
    all.into()
}

/// Keeps the text before the first wildcard and after the last. `**/` also matches no directory.
fn of_glob(glob: &str) -> String {
    let mut parts = glob.split(['*', '?', '[', ']', '{', '}', '\\']);
    match (parts.next(), parts.next_back()) {
        (Some(start), Some(end)) => format!("{start}{ANY}{}", end.trim_start_matches('/')),
        _ => glob.to_owned(),
    }
}

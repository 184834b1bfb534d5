//! What can be said about a pattern without compiling it.

use fancy_regex::{Assertion, Expr, LookAround};

use super::sieve::{Need, needs_of};
use super::syntax;

/// Whether `fancy_regex` reads a pattern as Ruby does.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Fidelity {
    /// It does, if the pattern compiles.
    #[default]
    Exact,
    /// The pattern has a construct on which they differ.
    Doubtful,
    /// Ruby rejects the pattern.
    Invalid,
}

#[derive(Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "each field is an independent fact")]
pub(super) struct Traits {
    pub(super) fidelity: Fidelity,
    pub(super) names: Vec<String>,
    pub(super) names_unicode: bool,
    /// Whether it has a class such as `[[:alpha:]]`.
    pub(super) has_properties: bool,
    pub(super) ignores_case: bool,
    /// Whether it has `\Z`, look-around or an atomic part, which may depend on text that no match includes.
    pub(super) peeks: bool,
    /// For each `*`, `+` and `{n,}`, a pattern for a run of the characters that it can read.
    pub(super) runs: Vec<String>,
    /// Whether it repeats something that may be empty. The engines agree if it matches, but not on how.
    pub(super) has_empty_loop: bool,
    /// About the number of states, with counted repetitions written out.
    pub(super) size: usize,
    needs: Vec<Need>,
}

impl Traits {
    pub(super) fn of(source: &str) -> Self {
        if source.len() > super::MAX_SOURCE {
            return Self { fidelity: Fidelity::Doubtful, ..Self::default() };
        }
        let (translated, mut traits) = syntax::survey(source);
        if let Ok(tree) = Expr::parse_tree(&translated) {
            traits.size = traits.visit(&tree.expr, &mut vec![false]);
            traits.needs = needs_of(&tree.expr);
        } else {
            traits.peeks = true;
            traits.lower(Fidelity::Doubtful);
        }
        traits
    }

    pub(super) fn needs(&self) -> &[Need] {
        if self.fidelity == Fidelity::Exact { &self.needs } else { &[] }
    }

    /// Sites try hundreds of patterns such as `/^web(1|2)/` on each host name, and the engine is slow to start.
    pub(super) fn rules_out(&self, text: &str) -> bool {
        const LONGEST_NAME: usize = 255;
        let Some([literal]) = self.needs().first().map(Vec::as_slice) else { return false };
        text.len() <= LONGEST_NAME && !text.contains(literal)
    }

    /// The first finding stays, because the rest of a doubtful pattern may be misread.
    pub(super) fn lower(&mut self, fidelity: Fidelity) {
        if self.fidelity == Fidelity::Exact {
            self.fidelity = fidelity;
        }
    }

    /// Returns the size. `closed` says which groups have ended so far. The parser has limited the depth.
    fn visit(&mut self, expr: &Expr, closed: &mut Vec<bool>) -> usize {
        let number = closed.len();
        let mut copies = 1;
        match expr {
            Expr::Repeat { child, lo, hi, .. } => {
                if *hi == usize::MAX {
                    self.runs.push(format!("(?:{})+", pieces(child).join("|")));
                }
                self.has_empty_loop |= *hi > 1 && may_be_empty(child);
                if lo > hi {
                    self.lower(Fidelity::Doubtful);
                }
                copies = if *hi == usize::MAX { *lo } else { *hi }.max(1);
            }
            Expr::LookAround(
                child,
                kind @ (LookAround::LookBehind | LookAround::LookBehindNeg),
            ) => {
                self.peeks = true;
                if !fits_behind(child, *kind == LookAround::LookBehind) {
                    self.lower(Fidelity::Doubtful);
                }
            }
            Expr::LookAround(..) | Expr::AtomicGroup(_) => self.peeks = true,
            Expr::Group(_) => closed.push(false),
            Expr::Backref { group, .. } | Expr::SubroutineCall(group)
                if closed.get(*group) != Some(&true) =>
            {
                self.lower(Fidelity::Doubtful);
            }
            Expr::Delegate { inner, .. } if inner.contains(r"\p") || inner.contains(r"\P") => {
                self.has_properties = true;
                return 50;
            }
            _ => {}
        }
        let mut size = 1_usize;
        for child in expr.children_iter() {
            size = size.saturating_add(self.visit(child, closed).saturating_mul(copies));
        }
        if let Expr::Group(_) = expr {
            closed[number] = true;
        }
        size
    }
}

/// Lists a pattern for each literal and each class in an expression.
fn pieces(expr: &Expr) -> Vec<String> {
    match expr {
        Expr::Any { .. } | Expr::Literal { .. } | Expr::Delegate { .. } => {
            let mut piece = String::new();
            expr.to_str(&mut piece, 1);
            vec![piece]
        }
        Expr::Backref { .. } | Expr::SubroutineCall(_) | Expr::GeneralNewline { .. } => {
            vec!["(?s:.)".to_owned()]
        }
        _ => expr.children_iter().flat_map(pieces).collect(),
    }
}

/// Ruby looks behind only by a fixed length, though each outermost alternative may have its own.
fn fits_behind(expr: &Expr, may_capture: bool) -> bool {
    match expr {
        Expr::Alt(options) => options.iter().all(|it| fixed_length(it, may_capture).is_some()),
        _ => fixed_length(expr, may_capture).is_some(),
    }
}

fn fixed_length(expr: &Expr, may_capture: bool) -> Option<usize> {
    let mut lengths = expr.children_iter().map(|it| fixed_length(it, may_capture));
    match expr {
        Expr::Any { .. } | Expr::Delegate { .. } => Some(1),
        Expr::Literal { val, .. } => Some(val.chars().count()),
        Expr::Assertion(kind) if *kind != Assertion::EndText => Some(0),
        Expr::Group(_) if may_capture => lengths.next()?,
        Expr::Repeat { lo, hi, .. } if lo == hi => lengths.next()??.checked_mul(*lo),
        Expr::Concat(_) => lengths.try_fold(0, |sum, length| length?.checked_add(sum)),
        Expr::Alt(_) => lengths.reduce(|one, other| if one == other { one } else { None })?,
        _ => None,
    }
}

fn may_be_empty(expr: &Expr) -> bool {
    match expr {
        Expr::Any { .. }
        | Expr::Literal { .. }
        | Expr::Delegate { .. }
        | Expr::Backref { .. }
        | Expr::GeneralNewline { .. } => false,
        Expr::Repeat { lo: 0, .. } | Expr::LookAround(..) => true,
        Expr::Alt(options) => options.iter().any(may_be_empty),
        _ => expr.children_iter().all(may_be_empty),
    }
}

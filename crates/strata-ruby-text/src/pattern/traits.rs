//! What can be said about a pattern without compiling it.

use fancy_regex::{Expr, LookAround};

use super::syntax;

/// Whether `fancy_regex` reads a pattern as Ruby does.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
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
    pub(super) ignores_case: bool,
    /// Whether it has `\Z`, look-around or an atomic part, which may depend on text that no match includes.
    pub(super) peeks: bool,
    /// Whether it has `*`, `+` or `{n,}`.
    pub(super) is_unbounded: bool,
    /// Whether it repeats something that may be empty. The engines agree if it matches, but not on how.
    pub(super) has_empty_loop: bool,
    /// About the number of states, with counted repetitions written out.
    pub(super) size: usize,
}

impl Traits {
    pub(super) fn of(source: &str) -> Self {
        if source.len() > super::MAX_SOURCE {
            return Self { fidelity: Fidelity::Doubtful, ..Self::default() };
        }
        let (translated, mut traits) = syntax::survey(source);
        if let Ok(tree) = Expr::parse_tree(&translated) {
            traits.size = traits.visit(&tree.expr, false);
        } else {
            traits.peeks = true;
            traits.lower(Fidelity::Doubtful);
        }
        traits
    }

    /// The first finding stays, because the rest of a doubtful pattern may be misread.
    pub(super) fn lower(&mut self, fidelity: Fidelity) {
        if self.fidelity == Fidelity::Exact {
            self.fidelity = fidelity;
        }
    }

    /// Returns the size. The parser has limited the depth.
    fn visit(&mut self, expr: &Expr, mut is_behind: bool) -> usize {
        let mut copies = 1;
        match expr {
            Expr::Repeat { child, lo, hi, .. } => {
                self.is_unbounded |= *hi == usize::MAX;
                self.has_empty_loop |= *hi > 1 && may_be_empty(child);
                // Ruby looks behind only by a fixed length.
                if lo > hi || is_behind && lo != hi {
                    self.lower(Fidelity::Doubtful);
                }
                copies = if *hi == usize::MAX { *lo } else { *hi }.max(1);
            }
            Expr::LookAround(_, kind) => {
                self.peeks = true;
                is_behind |= matches!(kind, LookAround::LookBehind | LookAround::LookBehindNeg);
            }
            Expr::AtomicGroup(_) => self.peeks = true,
            Expr::Delegate { inner, .. } if inner.contains(r"\p") || inner.contains(r"\P") => {
                return 50;
            }
            _ => {}
        }
        let mut size = 1_usize;
        for child in expr.children_iter() {
            size = size.saturating_add(self.visit(child, is_behind).saturating_mul(copies));
        }
        size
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

//! `never-wins` and `redundant`: values that change nothing for any host.
//!
//! Values are judged from the top down, each as if the redundant ones above it were already gone. That
//! makes it safe to remove them all at once.

use hashbrown::{HashMap, HashSet};
use strata_diagnostics::Diagnostic;
use strata_hiera::index::{Outcome, merge_strategy};
use strata_hiera::types::UNKNOWN;
use strata_merge::Strategy;
use strata_puppet::Merge;
use strata_value::Value;

use super::{Rule, fix, span};
use crate::Site;
use crate::hosts::HostId;
use crate::keys::{Definition, IndexedKey, Link};
use crate::question::Cohort;

/// The number of other values that a finding points to.
const MAX_LABELS: usize = 3;

/// How a value fares in one lookup.
enum Fate {
    /// It matters, or may do so.
    Needed,
    ReplacedBy(Link),
    /// A higher level has the same value.
    Repeated,
    /// A lower level gives the same result.
    SameAs(Link),
}

/// One value in one lookup.
struct Trial<'a> {
    site: &'a Site,
    cohort: &'a Cohort<'a>,
    strategy: &'a Strategy,
    link: Link,
    value: &'a Value,
    above: &'a [Link],
    below: &'a [Link],
}

pub(super) fn check(site: &Site, key: &IndexedKey, cohorts: &[Cohort<'_>]) -> Vec<Diagnostic> {
    let Some(merges) =
        (key.values.len() > 1).then(|| merges_in_code(site, key.name.as_str())).flatten()
    else {
        return Vec::new();
    };
    let mut uses: HashMap<_, Vec<_>> = HashMap::new();
    for cohort in cohorts {
        for link in &cohort.chain {
            uses.entry(link.entry).or_default().push((cohort, *link));
        }
    }
    let (mut findings, mut removed) = (Vec::new(), HashSet::new());
    for link in &key.values {
        // The data of a module is there to be replaced.
        let definition =
            site.definition(*link).filter(|definition| !definition.file.layer.is_module());
        let (Some(definition), Some(uses)) = (definition, uses.remove(&link.entry)) else {
            continue;
        };
        let judge = |removed: &HashSet<_>| {
            let is_left =
                |other: &Link| other.entry != link.entry && !removed.contains(&other.entry);
            finding(
                site,
                definition,
                &fates(site, &definition.entry.value, &uses, &merges, is_left)?,
            )
        };
        let Some(finding) = judge(&removed) else { continue };
        // If an equal value above hides this one, the finding there is enough.
        if removed.is_empty() || judge(&HashSet::new()).is_some() {
            removed.extend((finding.code == Rule::Redundant.code()).then_some(link.entry));
            findings.push(finding.path(key.name.as_str()));
        }
    }
    findings
}

/// Returns the strategies that calls use for a key, or `None` if one of them is unknown.
fn merges_in_code(site: &Site, key: &str) -> Option<Vec<Strategy>> {
    if site.lacks_module_of(key) || site.code.may_hide(key) {
        return None;
    }
    let mut merges: Vec<&Value> = Vec::new();
    for (call, _) in site.code.lookups(key) {
        match &call.merge {
            Merge::Literal(merge) if !merges.contains(&merge) => merges.push(merge),
            Merge::Literal(_) | Merge::Unspecified => {}
            _ => return None,
        }
    }
    merges.into_iter().map(|merge| merge_strategy(merge).ok()).collect()
}

/// Returns the fate of a value in each lookup, or `None` as soon as one needs it.
fn fates(
    site: &Site,
    value: &Value,
    uses: &[(&Cohort<'_>, Link)],
    merges: &[Strategy],
    is_left: impl Fn(&Link) -> bool,
) -> Option<Vec<Fate>> {
    let mut fates = Vec::new();
    for &(cohort, link) in uses {
        let others = cohort.chain.iter().filter(|other| {
            !site.hierarchy.are_exclusive(link.source, other.source) && is_left(other)
        });
        let (above, below): (Vec<Link>, Vec<Link>) = others.partition(|other| {
            site.hierarchy.rank(other.source) < site.hierarchy.rank(link.source)
        });
        for strategy in [&cohort.strategy(None)?].into_iter().chain(merges) {
            let trial = Trial { site, cohort, strategy, link, value, above: &above, below: &below };
            match if matches!(strategy, Strategy::First) { trial.first() } else { trial.merged() } {
                Fate::Needed => return None,
                fate => fates.push(fate),
            }
        }
    }
    Some(fates)
}

impl Trial<'_> {
    fn first(&self) -> Fate {
        if let Some(&winner) = self.above.iter().find(|link| self.site.is_certain(**link)) {
            return if self.agree(&[self.link], &[winner]) {
                Fate::Repeated
            } else {
                Fate::ReplacedBy(winner)
            };
        }
        let mut equal = self.below.iter().take_while(|next| self.agree(&[self.link], &[**next]));
        equal
            .find(|next| self.site.is_certain(**next))
            .map_or(Fate::Needed, |next| Fate::SameAs(*next))
    }

    fn merged(&self) -> Fate {
        let without = [self.above, self.below].concat();
        let with = [self.above, &[self.link], self.below].concat();
        if !without.iter().all(|link| self.site.is_certain(*link)) || !self.agree(&with, &without) {
            return Fate::Needed;
        }
        match (self.above.last(), self.below.first()) {
            (_, Some(next)) if self.agree(&with[self.above.len()..], self.below) => {
                Fate::SameAs(*next)
            }
            (Some(winner), _) if self.is_replaced_in(&with) => Fate::ReplacedBy(*winner),
            _ => Fate::Repeated,
        }
    }

    /// Whether the result has something else in place of each part of the value. Lists only add.
    fn is_replaced_in(&self, chain: &[Link]) -> bool {
        fn is_replaced(value: &Value, result: &Value) -> bool {
            match (value.as_map(), result.as_map()) {
                (Some(map), Some(result)) => {
                    !map.is_empty()
                        && map.iter().all(|entry| {
                            result
                                .get(entry.key)
                                .is_none_or(|result| is_replaced(&entry.value, result))
                        })
                }
                _ => {
                    result.as_seq().is_none()
                        && !result.contains_marks()
                        && !value.is_null()
                        && value != result
                }
            }
        }
        self.result(chain, None).is_some_and(|result| is_replaced(self.value, &result))
    }

    /// Whether two chains give the same value for each host.
    fn agree(&self, one: &[Link], other: &[Link]) -> bool {
        let agree = |host| {
            self.result(one, host).is_some_and(|value| self.result(other, host) == Some(value))
        };
        // Trying one host first usually saves grouping them all.
        agree(None)
            || self.cohort.depends_on_facts()
                && agree(Some(self.cohort.hosts[0]))
                && self.cohort.variants().iter().all(|hosts| agree(Some(hosts[0])))
    }

    fn result(&self, chain: &[Link], host: Option<HostId>) -> Option<Value> {
        let resolved = self.cohort.resolve(chain, Some(self.strategy), host);
        let Outcome::Value(value) = resolved.outcome else { return None };
        // An unknown string may turn out to be a duplicate or a knockout, which changes a merge.
        let may_merge =
            !matches!(self.strategy, Strategy::First) || !resolved.references.is_empty();
        let is_final = !may_merge || !value.all_marks().contains(UNKNOWN);
        (is_final && resolved.references.iter().all(|reference| reference.found_at.is_some()))
            .then_some(value)
    }
}

fn finding(site: &Site, definition: Definition<'_>, fates: &[Fate]) -> Option<Diagnostic> {
    let Definition { file, entry, .. } = definition;
    let (mut lower, mut higher) = (Vec::new(), Vec::new());
    for fate in fates {
        match fate {
            Fate::SameAs(link) => lower.push(*link),
            Fate::ReplacedBy(link) => higher.push(*link),
            Fate::Needed | Fate::Repeated => {}
        }
    }
    let (finding, mut others, label) = if !lower.is_empty() {
        let finding = Rule::Redundant
            .finding(format!("`{}` repeats the value of a lower level", entry.key))
            .hint("remove it; no host's value changes");
        (
            Diagnostic { fix: fix::remove(file, entry), ..finding },
            lower,
            "hosts get it from here anyway",
        )
    } else if higher.len() == fates.len() {
        let finding = Rule::NeverWins
            .finding(format!("no host gets this value of `{}`", entry.key))
            .hint("remove it, or change the levels that replace it");
        (finding, higher, "replaced here")
    } else {
        return None;
    };
    others.sort_unstable_by_key(|link| link.entry);
    others.dedup_by_key(|link| link.entry);
    let shown = others.iter().take(MAX_LABELS).filter_map(|link| site.definition(*link));
    let finding = shown.fold(finding.at(span(entry.key_origin), ""), |finding, other| {
        finding.label(span(other.entry.key_origin), label)
    });
    Some(if others.len() > MAX_LABELS {
        finding.note(format!("showing {MAX_LABELS} of {} files", others.len()))
    } else {
        finding
    })
}

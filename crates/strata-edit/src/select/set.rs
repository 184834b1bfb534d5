//! Plans the operations that set a value: replacements where the path exists, and additions where it does not.

use std::collections::HashSet;

use strata_diagnostics::{Diagnostic, Diagnostics};
use strata_syntax::ast::Expression;

use super::apply::{Entry, Operation, Refusal};
use super::change::{Change, Kind, NewValue};
use super::lines::Comments;
use super::outline::{Form, Language, Outline};
use super::reading::Reading;
use super::search::Match;
use super::selector::{Segment, Selector};
use super::spelling::Spelling;
use super::{hcl, json};

/// Where a change may add what is missing.
#[derive(Clone, Copy)]
pub(super) enum Additions {
    Anywhere,
    /// Only where the file has the first of this many steps.
    Inside(usize),
    Nowhere,
}

pub(super) struct SetPlan<'s> {
    pub operations: Vec<(usize, Operation)>,
    /// The incomplete matches that get an entry.
    pub added: Vec<Match<'s>>,
}

/// The reason why an incomplete match gets no entry.
pub(super) enum NoEntry {
    /// The path selects nothing there, as `ports[5]` does in a shorter list.
    NotSelected,
    /// The path selects a place that cannot take the value.
    Skipped(Box<Diagnostic>),
}

impl Additions {
    pub(super) fn of(change: &Change, selector: &Selector) -> Self {
        match change {
            _ if selector.0.contains(&Segment::Deep) => Self::Nowhere,
            Change::Set(_) => Self::Anywhere,
            Change::SetInside(_) => Self::Inside(selector.0.len()),
            _ => Self::Nowhere,
        }
    }

    const fn allow(self, place: &Match<'_>) -> bool {
        match self {
            Self::Anywhere => true,
            Self::Inside(steps) => place.missing.len() < steps,
            Self::Nowhere => false,
        }
    }
}

impl Outline {
    pub(super) fn plan_set<'s>(
        &self,
        found: &[Match<'s>],
        missing: Vec<Match<'s>>,
        value: &NewValue,
        additions: Additions,
    ) -> Result<SetPlan<'s>, Diagnostics> {
        let mut plan = SetPlan { operations: Vec::new(), added: Vec::new() };
        let reading = self.reading(value);
        for place in found {
            let fitted = self.fitted(place.node, value, reading)?;
            self.check_merges_survive(place.node, &fitted)?;
            plan.operations.push((place.node, Operation::Replace(fitted)));
        }

        let selected: HashSet<_> = found.iter().chain(&missing).map(identity).collect();
        let mut skipped = Diagnostics::new();
        for place in missing {
            let may_add = additions.allow(&place);
            if self.follows_its_anchor(&place, &selected) || !may_add && !self.may_hide(&place) {
                continue;
            }
            self.check_not_merged(&place)?;
            // The value is judged only where the path selects a place for it.
            let fitted = self.fitted_as_new(&place, value, reading);
            match self.entry(&place, fitted.as_ref().unwrap_or(value)) {
                Ok(entry) => {
                    fitted?;
                    plan.operations.push((place.node, Operation::Add(entry)));
                    plan.added.push(place);
                }
                Err(NoEntry::Skipped(error)) => skipped.push(*error),
                Err(NoEntry::NotSelected) => {}
            }
        }
        if skipped.is_empty() { Ok(plan) } else { Err(skipped) }
    }

    /// Returns the value that takes the place of a node's.
    fn fitted(
        &self,
        id: usize,
        value: &NewValue,
        reading: Reading,
    ) -> Result<NewValue, Diagnostics> {
        let mut fitted = self.in_place_of(id, value, reading)?;
        if value.kind != Kind::Source {
            let tagged = self.with_tag_of(&self.nodes[self.resolved(id)], fitted);
            fitted = tagged
                .map_err(|Refusal(code, message, help)| self.error(code, id, message).hint(help))?;
        }
        self.check_stays_encrypted(id, &fitted)?;
        Ok(fitted)
    }

    /// Returns the value of a new entry. Through `<<`, that may take the place of another.
    fn fitted_as_new(
        &self,
        place: &Match<'_>,
        value: &NewValue,
        reading: Reading,
    ) -> Result<NewValue, Diagnostics> {
        if let [Segment::Name(name) | Segment::Digit(name)] = place.missing
            && let Some(inherited) = self.inherited(place.node, name)
        {
            return self.fitted(inherited, value, reading);
        }
        self.where_no_string_is(place.node, place.missing, value, reading)
    }

    /// Whether a match ends at an alias, and the path also selects the same place at its anchor.
    fn follows_its_anchor(&self, place: &Match<'_>, selected: &HashSet<(usize, usize)>) -> bool {
        let at_anchor = self.behind_alias(place);
        !at_anchor.is_empty() && at_anchor.iter().all(|other| selected.contains(&identity(other)))
    }

    /// Whether the rest of the path may exist behind the alias or the expression at which a match ends.
    fn may_hide(&self, place: &Match<'_>) -> bool {
        let is_computed = self.nodes[place.node].form == Form::Opaque
            && self.expression_at(place.node).is_some_and(|expression| {
                !matches!(expression, Expression::Literal(_) | Expression::Template(_))
            });
        is_computed || self.behind_alias(place).iter().any(|other| other.missing.is_empty())
    }

    /// Continues a match at the anchor, if it ends at an alias.
    fn behind_alias<'s>(&self, place: &Match<'s>) -> Vec<Match<'s>> {
        let Some(anchor) = self.nodes[place.node].alias_of else { return Vec::new() };
        self.search_from(anchor, place.missing, Some(Spelling::of_file(self.file.name())))
    }

    fn check_merges_survive(&self, id: usize, value: &NewValue) -> Result<(), Diagnostics> {
        // An invalid value is reported when it is written.
        let breaks_merge = self.is_yaml()
            && Self::yaml_value(value).is_ok_and(|new| self.would_break_merge(id, &new));
        if !breaks_merge {
            return Ok(());
        }
        let message = "other maps merge this one, and the new value would take away keys of theirs";
        Err(self.error("edit-refused", id, message).hint("make this change by hand").into())
    }

    /// Refuses a new key that would hide values that were not named, through `<<`.
    fn check_not_merged(&self, at: &Match<'_>) -> Result<(), Diagnostics> {
        match at.missing {
            [Segment::Name(name) | Segment::Digit(name), _, ..]
                if self.is_merged_into(at.node, name) =>
            {
                let message =
                    format!("`{name}` comes from `<<`, and a new `{name}` would hide all of it");
                let hint = format!("change it at its anchor, or set `{name}` here as a whole");
                Err(self.error("edit-refused", at.node, message).hint(hint).into())
            }
            [Segment::Name(name) | Segment::Digit(name), ..]
                if self.would_hide_elsewhere(at.node, name) =>
            {
                let message =
                    format!("a new `{name}` here would replace that of a map that merges this one");
                Err(self
                    .error("edit-refused", at.node, message)
                    .hint("make this change by hand")
                    .into())
            }
            _ => Ok(()),
        }
    }

    /// Returns a list that has only this value. An invalid value stays, and is reported when it is written.
    fn list_of(&self, value: &NewValue, is_bracketed: bool) -> NewValue {
        let list = match self.language {
            Language::Hcl => hcl::list_of(value),
            Language::Yaml => Self::yaml_list_of(value, is_bracketed),
            Language::Json => json::written(value).map(|element| format!("[{element}]")),
        };
        list.map_or_else(|_| value.clone(), NewValue::source)
    }

    /// Describes the entry that is missing at a match.
    pub(super) fn entry(&self, at: &Match<'_>, value: &NewValue) -> Result<Entry, NoEntry> {
        let node = &self.nodes[at.node];
        let name = |step: &Segment| step.name().map(str::to_owned);
        // For `ports[+]` without any `ports`, the entry is `ports` with a list of one.
        let (missing, value) = match at.missing {
            [names @ .., Segment::Append] if !names.is_empty() && !value.is_block() => {
                (names, &self.list_of(value, node.is_bracketed()))
            }
            missing => (missing, value),
        };
        let names: Option<Vec<String>> = missing.iter().map(name).collect();
        let entry = |names| {
            Ok(Entry { names, value: value.clone(), comments: Comments::default(), origin: None })
        };
        let skipped = |message: String, hint: &str| {
            let error = self.error("edit-skipped", at.node, message).hint(hint.to_owned());
            Err(NoEntry::Skipped(Box::new(error)))
        };
        let path = self.path(at.node);
        let not_written_as = |kind: &str| {
            let subject = if at.node == 0 { "the file".to_owned() } else { format!("`{path}`") };
            skipped(
                format!("{subject} is not written as {kind}"),
                "set it as a whole, or leave it out of the path",
            )
        };
        let appends = at.missing == [Segment::Append];
        match (&node.form, names) {
            (Form::Body, Some(names)) if names.len() == 1 || value.is_block() => entry(names),
            // Most files lack the block that a path starts with.
            (Form::Body, _) if at.node == 0 => Err(NoEntry::NotSelected),
            (Form::Body, Some(names)) => skipped(
                format!("`{path}` has no `{}`", names[0]),
                "add it first, with the value `{}` or as a `--block`; or pass `--existing`",
            ),
            _ if value.is_block() => Err(NoEntry::NotSelected),
            (Form::List(_), None) if appends => entry(Vec::new()),
            (_, None) if appends && node.is_null() => entry(Vec::new()),
            (_, None) if appends => not_written_as("a list"),
            // A lower layer may have the list, and a map with the key `0` would replace it.
            (_, Some(_)) if starts_map_with_digit(missing, node.is_null()) => skipped(
                format!("this file lacks the list in `{}`", Selector(at.missing.to_vec())),
                "set the list as a whole, or put the digit in quotes if it is a key",
            ),
            (Form::Map(_), Some(names)) => entry(names),
            (_, Some(names)) if node.is_null() => entry(names),
            (Form::List(_), Some(names)) if names[0].parse::<usize>().is_ok() => {
                Err(NoEntry::NotSelected)
            }
            (_, Some(_)) => not_written_as("a map"),
            (_, None) if self.may_hide(at) => not_written_as("a map or a list"),
            (_, None) => Err(NoEntry::NotSelected),
        }
    }
}

/// Whether adding these nested keys would make a new map for a single digit, which rather is a position in a list.
fn starts_map_with_digit(steps: &[Segment], is_first_map_new: bool) -> bool {
    let mut of_new_maps = steps.iter().skip(usize::from(!is_first_map_new));
    of_new_maps.any(|step| matches!(step, Segment::Digit(_)))
}

/// Two matches of one path are at the same place if they have the same node and miss as many steps.
const fn identity(place: &Match<'_>) -> (usize, usize) {
    (place.node, place.missing.len())
}

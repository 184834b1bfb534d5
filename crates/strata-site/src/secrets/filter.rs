//! [`Filter`]: hides the secrets that have no mark, in a finished diff or in the state of a key.
//!
//! A value is hidden for one of three reasons:
//!
//! * Its [`Place`], the names on the way to it, suggests a secret, as `db.password` does. The *judge*, [`Secrets`], decides that.
//! * An evaluation has used it as a secret, or has computed it from one.
//! * It has the text of a secret.
//!
//! A text with several lines loses only the lines with a secret.

use std::collections::BTreeSet;
use std::sync::Arc;

use hashbrown::HashSet;
use strata_files::OldAndNew;
use strata_guess::{LineJudge, Place, Secrets, describes_setting};
use strata_value::{Origin, SecretLine, Value, json, secret_content};

use super::texts::TextSearch;
use super::{SecretTexts, content, scalar_text};
use crate::diff::{self, Diff, Edit, Excerpt, MissingInput};
use crate::model::marks::{hidden_if, redacted};
use crate::model::records::SENSITIVE;
use crate::model::text::unquoted;
use crate::model::{Error, SecretInputs, State};

/// Says which values are secrets.
pub(crate) struct Filter<'f> {
    /// Without a judge, nothing is guessed.
    pub guesses: Option<&'f Secrets>,
    /// The inputs that code uses as secrets.
    pub inputs: Option<&'f SecretInputs>,
    /// The lines into which an evaluation has put a secret.
    pub lines: Option<&'f BTreeSet<SecretLine>>,
    /// The locations of the strings that take a guessed secret from another key.
    pub origins: Option<&'f HashSet<Origin>>,
    /// Whether root keys are the ids of resources.
    pub has_resources: bool,
    pub search: TextSearch<'f>,
}

impl<'f> Filter<'f> {
    /// Hides only the copies of some texts.
    pub(crate) fn new(texts: &'f SecretTexts) -> Self {
        Self {
            guesses: None,
            inputs: None,
            lines: None,
            origins: None,
            has_resources: false,
            search: TextSearch::new(texts),
        }
    }

    pub(crate) fn hide(&self, diff: &mut Diff) {
        for edit in diff.edits_mut() {
            let place = place_of_edit(self.guesses, edit, self.has_resources);
            self.hide_edit(edit, &place);
            if let Some(attributes) = &mut edit.declared.attributes {
                *attributes = redacted(&self.marked(&place, attributes));
            }
            edit.member_names
                .retain(|member| !self.marked(&place.member(), &member.name).contains_marks());
            self.hide_path(edit);
        }
        let has_secret = |name: &str| self.search.finds_in_name(name);
        for remainder in
            diff.remainders.iter_mut().filter(|remainder| has_secret(&remainder.subject))
        {
            SENSITIVE.clone_into(&mut remainder.subject);
        }
        for change in diff.changes_mut() {
            change.refreshes.hide(|name| has_secret(name) || self.is_guessed_in(name));
            change.templates.retain(|path| !has_secret(path));
            change.scopes.retain(|scope| !has_secret(scope));
            if let Some(MissingInput::Module(name) | MissingInput::Fact(name)) =
                &change.doubt_details.missing_input
                && has_secret(name)
            {
                change.doubt_details.missing_input = None;
            }
        }
    }

    /// Hides the secrets in both sides of an edit. Two texts with a secret become an excerpt of their changed lines.
    fn hide_edit(&self, edit: &mut Edit, place: &Place) {
        let states = OldAndNew { old: &edit.old, new: &edit.new };
        let marked = states.map(|state| self.marked_state(place, state));
        let has_secret = marked.iter().any(State::has_secret);
        if has_secret && edit.excerpt.hunks.is_empty() && self.is_judged_by_lines(edit, place) {
            edit.excerpt = edit.texts().map_or_default(Excerpt::of_strings);
            edit.is_excerpt = true;
        }
        if !edit.excerpt.hunks.is_empty() {
            self.hide_lines(&mut edit.excerpt, place);
            if edit.is_excerpt {
                return edit.take_lines();
            }
        }
        // Hide both sides: the other side of a hidden value is often nearly the same, or is the secret that it replaces.
        let is_hidden =
            |state: &State| state.value().is_some_and(|value| !value.marks().is_empty());
        let hides_both = edit.kind == diff::Kind::Changed && marked.iter().any(is_hidden);
        let shown = marked.map(|state| state.map(|value| redacted(&hidden_if(hides_both, value))));
        edit.old = shown.old;
        edit.new = shown.new;
    }

    /// Whether it is enough to hide single lines of a changed text.
    ///
    /// It is not if the text is a secret as a whole, or if it is JSON, where a key and its value may be on two lines.
    fn is_judged_by_lines(&self, edit: &Edit, place: &Place) -> bool {
        let is_json = |text: &str| text.starts_with(['[', '{']) && json::parse(text).is_ok();
        let has_several_lines = |text: &str| text.trim_end().contains('\n');
        edit.kind == diff::Kind::Changed
            && !place.is_suspect()
            && !self.inputs.is_some_and(|inputs| inputs.has_place(&place.path))
            && edit.texts().is_some_and(|texts| {
                texts.into_iter().any(has_several_lines) && !texts.into_iter().any(is_json)
            })
    }

    /// Cuts each line where its secret starts. A line with a copy of a secret at no known offset is hidden whole.
    fn hide_lines(&self, excerpt: &mut Excerpt, place: &Place) {
        excerpt.hide(|line| self.search.finds(line) && self.secret_start(place, line).is_none());
        let judge = self.guesses.map(|judge| LineJudge::new(judge, place));
        excerpt.cut(judge.as_ref(), |line| self.secret_start(place, line));
    }

    /// Returns the offset of the first secret that an evaluation has put into a line, under any name of the place.
    fn secret_start(&self, place: &Place, line: &str) -> Option<usize> {
        // A diff may have replaced other parts of the line, such as the name of the host. Then it need not equal the known line.
        let is_altered = ["%{", "{{", SENSITIVE].iter().any(|token| line.contains(token));
        let mut first = None;
        for name in place.path.split(['.', '[']) {
            let lowest = SecretLine { name: name.to_owned(), line: None, secret: String::new() };
            for known in self.lines?.range(lowest..).take_while(|known| known.name == name) {
                let is_same = known.line.as_ref().is_none_or(|known| known == line.trim());
                if let Some(start) = line.find(&known.secret)
                    && (is_same || is_altered)
                {
                    first = Some(start.min(first.unwrap_or(start)));
                }
            }
        }
        first
    }

    /// Hides the title of a resource, the steps of a path and the reason of a doubt, if they come from a secret.
    fn hide_path(&self, edit: &mut Edit) {
        let mut key = edit.key.clone();
        // `for_each` may have made a URL with a password the key of an instance.
        for password in content::url_passwords(&edit.key) {
            key = key.replace(password, SENSITIVE);
        }
        let has_title = edit.is_of_resource && key != diff::WHOLE_HOST;
        if has_title && self.search.finds_in_name(&key) || secret_content::has_plain_secret(&key) {
            key = format!("{}[{SENSITIVE}]", key.split('[').next().unwrap_or_default());
        }
        if edit.doubt.as_deref().is_some_and(|doubt| self.is_quoted_in(doubt)) {
            edit.doubt = Some(SENSITIVE.to_owned());
        }
        let mut path = key.clone();
        for step in edit.steps() {
            path.push('.');
            path.push_str(if self.search.finds_in_name(unquoted(step)) { SENSITIVE } else { step });
        }
        edit.key = key;
        edit.path = path;
    }

    /// Marks the secrets in a value. An error that may quote one loses its message.
    pub(crate) fn marked_state(&self, place: &Place, state: &State) -> State {
        let Some(error) = state.error() else {
            return state.map(|value| self.marked(place, value));
        };
        let mut texts = [&error.message].into_iter().chain(&error.hint);
        if !place.is_suspect() && !texts.any(|text| self.is_quoted_in(text)) {
            return state.clone();
        }
        State::Failed(Arc::new(Error {
            code: error.code,
            message: "the message may quote a secret, so it is left out".to_owned(),
            hint: None,
            location: error.location.clone(),
        }))
    }

    /// Whether a message has a secret. It may mention `ENC[…]` or `password: …` without having one, so those do not count.
    fn is_quoted_in(&self, message: &str) -> bool {
        let has_word = |line: &SecretLine| {
            ['"', '\'', '`']
                .iter()
                .any(|quote| message.contains(&format!("{quote}{}{quote}", line.secret)))
        };
        secret_content::has_plain_secret(message)
            || self.search.finds(message)
            || self.lines.is_some_and(|lines| lines.iter().any(has_word))
            || self.guesses.is_some() && strata_guess::has_credential(message)
    }

    /// Marks the secrets in a value. They keep their content, so they can still be compared.
    fn marked(&self, place: &Place, value: &Value) -> Value {
        if let Some(map) = value.as_map() {
            if map.iter().any(|entry| self.search.finds_in_name(&entry.key.to_string())) {
                return hidden_if(true, value);
            }
            let marked = map.map_values(|_, entry| {
                let below = match self.guesses {
                    Some(judge) => judge.of_entry(place, map, entry),
                    None => Place::neutral(place.path_to(&entry.key.to_string())),
                };
                self.marked(&below, &entry.value)
            });
            return Value::map(marked).at(value.origin());
        }
        if let Some(list) = value.as_seq() {
            let mut members = Vec::new();
            for (at, member) in list.iter().enumerate() {
                let before = list[..at].last();
                let below = match self.guesses {
                    Some(judge) => judge.of_member(place, before),
                    None => place.member(),
                };
                members.push(self.marked(&below, member));
            }
            return Value::list(members).at(value.origin());
        }
        hidden_if(self.is_secret(place, value), value)
    }

    fn is_secret(&self, place: &Place, leaf: &Value) -> bool {
        // A switch such as `manage_password: true` is not a secret.
        if leaf.is_null() || leaf.as_bool().is_some() {
            return false;
        }
        if self.inputs.is_some_and(|inputs| inputs.has_place(&place.path) || inputs.has_leaf(leaf))
        {
            return true;
        }
        let Some(text) = scalar_text(leaf) else { return place.hides(leaf) };
        // The value of a setting such as `user` is a name, which may equal a weak password by chance.
        let is_name = describes_setting(place.path.rsplit('.').next().unwrap_or_default());
        place.hides(leaf)
            || self.origins.is_some_and(|origins| origins.contains(&leaf.origin()))
            || if is_name { self.search.finds_in_name(&text) } else { self.search.finds(&text) }
            || text.lines().any(|line| self.secret_start(place, line).is_some())
            || self.is_guessed_in(&text)
    }

    /// Whether a string has a guessed secret. A string of JSON is judged as the data that it has.
    fn is_guessed_in(&self, text: &str) -> bool {
        let Some(judge) = self.guesses else { return false };
        if text.starts_with(['[', '{'])
            && let Ok(data) = json::parse(text)
        {
            return self.marked(&Place::default(), &data).contains_marks();
        }
        judge.is_in_text(text)
    }

    /// Returns the place of a dotted key, such as `db.password`.
    pub(crate) fn place_at(&self, key: &str) -> Place {
        below_all(self.guesses, Place::default(), key.split('.'))
    }
}

/// Returns the place of the values of an edit. The id of a resource says nothing about most of its attributes.
pub(super) fn place_of_edit(guesses: Option<&Secrets>, edit: &Edit, has_resources: bool) -> Place {
    let steps = edit.steps();
    let is_value = ["var.", "local.", "output."].iter().any(|start| edit.key.starts_with(start));
    let place = if is_value {
        below_all(guesses, Place::default(), edit.key.splitn(2, '.').chain(steps))
    } else if has_resources || edit.is_of_resource {
        below_all(guesses, of_resource(guesses, &edit.key), steps.into_iter())
    } else {
        below_all(guesses, Place::default(), [edit.key.as_str()].into_iter().chain(steps))
    };
    let is_member = matches!(edit.kind, diff::Kind::MemberAdded | diff::Kind::MemberRemoved);
    if is_member { place.member() } else { place }
}

fn of_resource(guesses: Option<&Secrets>, id: &str) -> Place {
    let Some(judge) = guesses else { return Place::neutral(id.to_owned()) };
    // The title is in brackets, or else it is the label after the type.
    let title = match id.strip_suffix(']').and_then(|start| start.split_once('[')) {
        Some((start, title)) if !start.contains('.') => title,
        _ => id.split('[').next().and_then(|start| start.rsplit('.').next()).unwrap_or(id),
    };
    judge.of_resource(id, title)
}

/// Follows the steps of a path from a place.
fn below_all<'n>(
    guesses: Option<&Secrets>,
    start: Place,
    steps: impl Iterator<Item = &'n str>,
) -> Place {
    let mut place = start;
    for step in steps {
        let is_position = step.bytes().all(|byte| byte.is_ascii_digit());
        place = match guesses {
            _ if is_position => place.member(),
            Some(judge) => judge.below(&place, unquoted(step)),
            None => Place::neutral(place.path_to(unquoted(step))),
        };
    }
    place
}

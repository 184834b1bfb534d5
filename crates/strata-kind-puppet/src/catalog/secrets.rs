//! Marks the secrets that only a whole catalog shows. Lookups have marked the others.
//!
//! Say that code has `content => Sensitive("pw=${pw}")`, and that `$pw` comes from a plain key of the data.
//! The content is *concealed*: the code has made it a secret. The key's value is an *input* of that secret, and must
//! be hidden too. So must each *copy* of either, such as the parameter `pw` of the class.

use std::cell::{LazyCell, RefCell};

use hashbrown::HashSet;
use strata_puppet::catalog::Cause;
use strata_puppet::{SECRET, opaque};
use strata_value::{Key, Kind, Marks, Origin, Value};

use super::unlogged::Unlogged;
use super::{Catalog, forms, has_lines};
use strata_site::model::SecretInputs;
use strata_site::model::marks::has_leaf;
use strata_site::secrets::{Concealed, content, is_distinctive};

/// Marks the secrets by content, the values that code makes `Sensitive` or keeps out of logs, and their inputs.
///
/// `found` has the results of all lookups. The secret ones are added to `inputs`.
pub(super) fn mark_secrets(
    catalog: &mut Catalog,
    found: &[(Key, Value)],
    inputs: &mut SecretInputs,
) {
    let mut hidden = std::mem::take(&mut catalog.concealed);
    let unlogged = Unlogged::new(catalog);
    for resource in &catalog.resources {
        hidden.extend(unlogged.values(resource).into_iter().cloned());
    }
    let mut concealed = Concealed::default();
    let mut copies = Copies::of_sensitive(catalog);
    for value in &hidden {
        concealed.add(value, forms::has_secret);
        copies.add(value);
    }
    // A literal in code is an input of the class or the defined type that gets it.
    let mut arguments = Vec::new();
    for (resource, is_container) in catalog.resources.iter().zip(containers(catalog)) {
        if is_container {
            arguments.push(resource.parameters.clone());
        }
    }

    hide_whole_texts(catalog, &hidden, &mut concealed);
    let concealed = RefCell::new(concealed);
    mark(catalog, |leaf| {
        let is_secret = has_secret_text(leaf);
        if is_secret {
            concealed.borrow_mut().add_url_passwords(&leaf.reveal(opaque::UNKNOWN));
        }
        is_secret || copies.has(leaf)
    });

    let of_data = found.iter().map(|(key, value)| (key.as_str(), value));
    let of_code = arguments.iter().flatten().map(|entry| (None, &entry.value));
    inputs.extend(&find_inputs(catalog, &concealed.into_inner(), of_data.chain(of_code)));
    if !inputs.is_empty() {
        let copies = Copies::of_inputs(catalog, inputs);
        mark(catalog, |leaf| copies.has(leaf));
    }
}

/// Finds the `candidates` that have gone into a concealed value. Each has the key by which it was looked up, if any.
fn find_inputs<'v>(
    catalog: &Catalog,
    concealed: &Concealed,
    candidates: impl Iterator<Item = (Option<&'v str>, &'v Value)>,
) -> SecretInputs {
    let shown = LazyCell::new(|| {
        let (files, others): (Vec<_>, Vec<_>) =
            managed_values(catalog).into_iter().partition(|value| has_lines(value));
        let mut attributes = shown_text(others);
        // Add the names of the classes: they are public too, but their titles are capitalized, and the data has them in lower case.
        attributes.extend(catalog.classes.iter().flat_map(|class| [&class.name, "\0"]));
        (attributes, shown_text(files))
    });
    // A distinctive text in a file does not count as public: a password that one file conceals is often in another.
    let is_shown = |text: &str| {
        let (attributes, files) = &*shown;
        attributes.contains(text) || !is_distinctive(text) && files.contains(text)
    };
    concealed.sources(candidates, |origin| written_at(catalog, origin), is_shown)
}

/// Hides the secrets that no mark has followed into a content, such as literals in code.
pub(super) fn hide_in_contents(catalog: &mut Catalog, inputs: &SecretInputs) {
    let secrets = inputs.distinctive_texts();
    if !secrets.is_empty() {
        let content = Key::new("content");
        catalog.hide_texts(&secrets, |name, value| name == content || has_lines(value));
    }
}

/// Usually only the secret pieces of a text are hidden. This hides the whole text if the other pieces are not safe:
/// the text is among the `hidden` values, or those pieces have a secret by their content.
fn hide_whole_texts(catalog: &mut Catalog, hidden: &[Value], concealed: &mut Concealed) {
    let hidden = LazyCell::new(|| shown_text([&Value::list(hidden.to_vec()).unmark_deep().0]));
    let mut whole = Vec::new();
    for entry in catalog.resources.iter().flat_map(|resource| &resource.parameters) {
        let Some(open) = catalog.open_text(&entry.value) else { continue };
        let open = opaque::filled(&open, "x");
        let plain = entry.value.unmark().0;
        let text = plain.as_str().unwrap_or_default();
        // A secret piece may be only the start of a URL or of a private key, which leaves the password or the key in the open text.
        let has_rest = content::url_passwords(text).any(|password| open.contains(password))
            || open.contains("PRIVATE KEY-----");
        if has_rest || content::is_secret(&open) || hidden.contains(text) {
            concealed.add_url_passwords(&Value::string(open));
            whole.push(entry.value.clone());
        }
    }
    catalog.hide_whole(&Value::list(whole));
}

/// Whether an unmarked value contains the text of an input, by chance or because it is computed from that input.
pub(super) fn may_show(catalog: &Catalog, inputs: &SecretInputs) -> bool {
    if inputs.is_empty() {
        return false;
    }
    // Search the inputs of Ruby too: it may have changed the text beyond recognition, for example by encoding it.
    let all = || values(catalog).chain(&catalog.ruby_inputs);
    let mut shown = shown_text(all());
    shown.extend(all().filter_map(|value| catalog.open_text(value)));
    inputs.texts().any(|text| shown.contains(text))
}

/// A set of secret leaves. A copy is known by its origin and content, which stay the same while code passes it on.
#[derive(Default)]
struct Copies {
    /// The origins in `leaves`. Checking these first avoids hashing the content of most leaves.
    origins: HashSet<Origin>,
    leaves: HashSet<(Origin, Value)>,
}

impl Copies {
    fn of_sensitive(catalog: &Catalog) -> Self {
        let mut copies = Self::default();
        for value in values(catalog).filter(|value| value.contains_marks()) {
            for (_, leaf) in value.leaves() {
                if leaf.marks().contains(Marks::SENSITIVE) {
                    copies.add(leaf);
                }
            }
        }
        copies
    }

    fn of_inputs(catalog: &Catalog, inputs: &SecretInputs) -> Self {
        let mut copies = Self::default();
        for (_, leaf) in values(catalog).flat_map(Value::leaves) {
            if let Some(origins) = inputs.origins_of(leaf)
                && origins.contains(&written_at(catalog, leaf.origin()))
            {
                copies.add(leaf);
            }
        }
        copies
    }

    fn add(&mut self, value: &Value) {
        for (_, leaf) in value.unmark_deep().0.leaves() {
            if !leaf.is_null() && leaf.as_bool().is_none() {
                self.origins.insert(leaf.origin());
                self.leaves.insert((leaf.origin(), leaf.clone()));
            }
        }
    }

    fn has(&self, leaf: &Value) -> bool {
        // A `Deferred` call is a leaf that has others in it.
        if leaf.depth() > 0 && !leaf.marks().is_empty() && !forms::has_secret(leaf) {
            return has_leaf(&leaf.unmark().0, &|inner| self.has(inner));
        }
        self.origins.contains(&leaf.origin())
            && self.leaves.contains(&(leaf.origin(), leaf.reveal(opaque::UNKNOWN)))
    }
}

/// Marks each leaf that `is_secret`, and each collection that is a secret by its content.
fn mark(catalog: &mut Catalog, is_secret: impl Fn(&Value) -> bool) {
    catalog.change_values(|value| {
        // Many parameters are flags, which are never secrets.
        if value.as_bool().is_some() {
            return None;
        }
        if value.depth() == 0 {
            return is_secret(value).then(|| value.clone().marked(SECRET));
        }
        if content::has_secret_collection(value) {
            return Some(value.clone().marked(SECRET));
        }
        let mark = |leaf: &Value| is_secret(leaf).then(|| leaf.clone().marked(SECRET));
        has_leaf(value, &is_secret).then(|| value.map_leaves(mark))
    });
}

fn has_secret_text(leaf: &Value) -> bool {
    match leaf.kind() {
        Kind::String(text) => content::is_secret(text),
        Kind::Marked(marked) => {
            let Some(Kind::String(text)) = marked.reveal(marked.marks()) else { return false };
            // Replace each opaque part with `x` first, because the blanks in its reason would end a URL.
            content::may_have_secret(text) && content::is_secret(&opaque::filled(text, "x"))
        }
        _ => false,
    }
}

/// Lists all values that a catalog shows.
fn values(catalog: &Catalog) -> impl Iterator<Item = &Value> {
    let parameters = catalog.resources.iter().flat_map(|resource| &resource.parameters);
    let entries = parameters.chain(&catalog.variables);
    let titles = catalog.resources.iter().map(|resource| &resource.title);
    entries.map(|entry| &entry.value).chain(titles).chain(&catalog.notices)
}

/// For each resource, whether it is a class or declares others, and so only passes its parameters on.
fn containers(catalog: &Catalog) -> Vec<bool> {
    let mut flags: Vec<_> =
        catalog.resources.iter().map(|resource| resource.ty == "Class").collect();
    for position in catalog.resources.iter().filter_map(|resource| resource.declared_by) {
        flags[position] = true;
    }
    flags
}

/// Lists the titles, and the parameters that the agent acts on.
fn managed_values(catalog: &Catalog) -> Vec<&Value> {
    let mut values = Vec::new();
    for (resource, is_container) in catalog.resources.iter().zip(containers(catalog)) {
        values.push(&resource.title);
        if !is_container {
            values.extend(resource.parameters.iter().map(|entry| &entry.value));
        }
    }
    values
}

/// Joins the strings that are not secrets.
fn shown_text<'v>(values: impl IntoIterator<Item = &'v Value>) -> String {
    let mut all = String::new();
    for value in values {
        value.visit(&mut |_, part| {
            if let Some(text) = part.reveal(opaque::UNKNOWN).as_str() {
                all.extend([text, "\0"]);
            }
        });
    }
    all
}

/// In an explained catalog, an origin stands for a step of the evaluation. This returns the location behind it.
fn written_at(catalog: &Catalog, origin: Origin) -> Origin {
    for cause in catalog.causes(origin) {
        if let Cause::Data(_, location) | Cause::Code(location) = cause {
            return location;
        }
    }
    origin
}

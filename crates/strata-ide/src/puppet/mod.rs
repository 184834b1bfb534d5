//! Puppet code, its templates and Hiera's data.
//!
//! Nothing is indexed here. A question reads the few files that the site names for it, with a parser that goes on
//! after errors. A [`Name`] is what one file says. The [`Navigator`] turns it into a [`Target`], which is the same
//! wherever the thing is named:
//!
//! ```text
//! web::port: 80                    in data           ┐
//! class { 'web': port => 80 }      in a profile      ├─► Member(Class("web"), "port")
//! $port, $web::port, <%= @port %>  in the module     ┘
//! ```

mod choices;
mod completion;
mod hover;
mod navigator;
mod places;
mod templates;

use std::ops::Range;

use strata_puppet::symbols::Name;

use crate::answers::MAX_FOUND;
use crate::data::{self, Role};
use crate::kind::FileKind;
use crate::request::Request;
use crate::{Hover, Place, SymbolKind};
pub(crate) use completion::completions;
use navigator::{Navigator, Target};
pub(crate) use templates::{hosts_of_template, render, template_path};

/// The name at an offset.
struct Subject {
    range: Range<usize>,
    /// A variable in an ERB template has one for each class that renders it.
    targets: Vec<Target>,
    is_definition: bool,
    /// Whether it is written as a key of Hiera.
    is_key: bool,
}

pub(crate) fn definition(request: &Request<'_>, offset: usize) -> Vec<Place> {
    let navigator = Navigator::new(request);
    let Some(subject) = navigator.subject(offset) else { return Vec::new() };
    let mut places = Vec::new();
    for target in &subject.targets {
        let is_in_data = request.kind == FileKind::Data;
        let mut found = Vec::new();
        if subject.is_definition || subject.is_key && !is_in_data {
            found = navigator.entries(target);
        }
        if found.is_empty() {
            found = navigator.definitions(target);
        }
        if found.is_empty() && is_in_data && subject.is_key {
            // Without a parameter, the calls are what gives a key its meaning.
            found = navigator.uses(target, &|| false).into_iter().map(|(place, _)| place).collect();
        }
        places.extend(if found.is_empty() { navigator.entries(target) } else { found });
    }
    // Each node definition may set a variable, but only the one around the offset is meant.
    if let Some(own) = navigator.own_bindings(offset).filter(|_| !subject.is_definition) {
        return own;
    }
    places.dedup();
    places
}

pub(crate) fn references(
    request: &Request<'_>,
    offset: usize,
    is_cancelled: &dyn Fn() -> bool,
) -> Vec<(Place, bool)> {
    let navigator = Navigator::new(request);
    let mut all = Vec::new();
    for target in navigator.subject(offset).map_or_default(|it| it.targets) {
        all.extend(navigator.definitions(&target).into_iter().map(|place| (place, true)));
        all.extend(navigator.uses(&target, is_cancelled));
        let in_data = navigator.entries(&target).into_iter().chain(navigator.mentions(&target));
        all.extend(in_data.map(|place| (place, false)));
    }
    all
}

pub(crate) fn hover(request: &Request<'_>, offset: usize) -> Option<Hover> {
    let navigator = Navigator::new(request);
    let Subject { range, targets, .. } = navigator.subject(offset)?;
    Some(Hover { range, language: "puppet", ..navigator.describe(targets.first()?)? })
}

pub(crate) fn search(request: &Request<'_>, text: &str) -> Vec<(String, SymbolKind, Place)> {
    let navigator = Navigator::new(request);
    let Some(index) = navigator.index else { return Vec::new() };
    let classes = index.classes("").map(|it| (it, SymbolKind::Class));
    let all = classes.chain(index.defined_types().map(|it| (it, SymbolKind::Type)));
    let mut found = Vec::new();
    for (name, kind) in all.filter(|(name, _)| name.contains(text)).take(MAX_FOUND) {
        let named = if kind == SymbolKind::Class { Name::Class } else { Name::ResourceType };
        let place = navigator.definitions(&Target::Named(named(name.to_owned()))).pop();
        found.extend(place.map(|place| (name.to_owned(), kind, place)));
    }
    found
}

impl Navigator<'_> {
    fn subject(&self, offset: usize) -> Option<Subject> {
        if let Some(file) = &self.own {
            let occurrence = file.symbols.at(offset)?;
            return Some(Subject {
                range: occurrence.range.clone(),
                targets: self.resolve(file, occurrence),
                is_definition: occurrence.is_definition,
                is_key: matches!(occurrence.name, Name::Key(_)),
            });
        }
        self.index.filter(|index| index.is_data(&self.request.identity()))?;
        let (role, range) = data::name_at(self.request, offset)?;
        let text = self.request.text.get(range.clone())?;
        let target = match (role, text.strip_prefix("puppet:///modules/")) {
            (Role::Key, _) => self.key(text),
            (Role::Word, Some(file)) => Target::Named(Name::File(file.to_owned())),
            (Role::Word, None) if text.contains('/') => {
                Target::Named(Name::Template(text.to_owned()))
            }
            (Role::Word, None) => self.word(&text.trim_start_matches("::").to_ascii_lowercase())?,
            (Role::Fact, _) => return None,
        };
        Some(Subject {
            range,
            targets: vec![target],
            is_definition: false,
            is_key: role == Role::Key,
        })
    }
}

//! Layered projects and Terraform: their modules, layers and variable files.
//!
//! A name means the same thing throughout a module, so a [`Target`] is a directory and an address. The argument of a
//! call, the key of a layer and the entry of a variable file all name a variable of another module.

mod completion;
mod file;
mod hover;
mod modules;

use std::ops::Range;
use std::rc::Rc;

use strata_site::Location;

use crate::answers::MAX_FOUND;
use crate::data::{self, Role};
use crate::kind::FileKind;
use crate::request::Request;
use crate::{Place, SymbolKind};
pub(crate) use completion::completions;
pub(crate) use hover::hover;
use modules::{Modules, Target};

/// The name at an offset.
struct Subject {
    range: Range<usize>,
    /// Several root modules can share a variable file.
    targets: Vec<Target>,
    /// The steps from a variable to the member at the offset, such as `port` for `var.web.port`.
    members: Vec<String>,
    is_declaration: bool,
}

pub(crate) fn definition(request: &Request<'_>, offset: usize) -> Vec<Place> {
    let modules = Modules::new(request);
    if let Some(called) = modules.source_at(offset) {
        // By convention, a module starts there.
        let main = called.files.iter().find(|it| it.path.contains("/main."));
        return main
            .or(called.files.first())
            .map(|it| modules.place(it, &(0..0)))
            .into_iter()
            .collect();
    }
    let Some(subject) = modules.subject(offset) else { return Vec::new() };
    let mut places = Vec::new();
    for target in &subject.targets {
        let setters =
            if subject.is_declaration { modules.setters(target, &|| false) } else { Vec::new() };
        places.extend(if setters.is_empty() { modules.declarations(target) } else { setters });
    }
    places
}

pub(crate) fn references(
    request: &Request<'_>,
    offset: usize,
    is_cancelled: &dyn Fn() -> bool,
) -> Vec<(Place, bool)> {
    let modules = Modules::new(request);
    let mut all = Vec::new();
    for target in modules.subject(offset).map_or_default(|it| it.targets) {
        let declarations = modules.declarations(&target);
        // `each.value` and the variables of a `for` mean something else in each place.
        if declarations.is_empty()
            && !["var.", "local."].iter().any(|it| target.address.starts_with(it))
        {
            continue;
        }
        all.extend(declarations.into_iter().map(|place| (place, true)));
        let mut others = modules.setters(&target, is_cancelled);
        if target.address.starts_with("output.") {
            others.extend(modules.uses_in(&modules.all(is_cancelled), &target));
        }
        others.extend(modules.uses_in(&[modules.load(&target.directory)], &target));
        all.extend(others.into_iter().map(|place| (place, false)));
    }
    all
}

pub(crate) fn search(request: &Request<'_>, text: &str) -> Vec<(String, SymbolKind, Place)> {
    let modules = Modules::new(request);
    let mut found = Vec::new();
    for module in modules.all(&|| false) {
        for (file, declaration) in module.declarations() {
            if found.len() < MAX_FOUND && declaration.address.to_ascii_lowercase().contains(text) {
                let place = modules.place(file, &declaration.name);
                found.push((declaration.address.clone(), declaration.kind(), place));
            }
        }
    }
    found
}

impl Modules<'_> {
    fn subject(&self, offset: usize) -> Option<Subject> {
        let touches = |range: &Range<usize>| range.start <= offset && offset <= range.end;
        let Some((module, file)) = self.own() else {
            let (range, mut members) = self.key_at(offset)?;
            let address = format!("var.{}", members.remove(0));
            let target = |module: Rc<modules::Module>| module.target(&address);
            let targets = self.root_modules().into_iter().map(target).collect();
            return Some(Subject { range, targets, members, is_declaration: false });
        };
        let subject = |range, target| Subject {
            range,
            targets: vec![target],
            members: Vec::new(),
            is_declaration: false,
        };
        if let Some(declaration) = file.declarations.iter().find(|it| touches(&it.name)) {
            let target = module.target(&declaration.address);
            return Some(Subject {
                is_declaration: true,
                ..subject(declaration.name.clone(), target)
            });
        }
        let mut mentions =
            self.arguments(&module, &file).into_iter().chain(self.uses(&module, &file));
        if let Some((range, target)) = mentions.find(|(range, _)| touches(range)) {
            return Some(subject(range, target));
        }
        let range = file.member_at(offset)?;
        let steps: Vec<_> = file.text_of(&range).split('.').map(str::to_owned).collect();
        let target = module.target(&steps.get(..2)?.join("."));
        Some(Subject { members: steps[2..].to_vec(), ..subject(range, target) })
    }

    /// Finds the key at an offset of a layer or a variable file, with the names from its root key down to it.
    fn key_at(&self, offset: usize) -> Option<(Range<usize>, Vec<String>)> {
        let request = self.request;
        let root =
            |range: Range<usize>| Some((range.clone(), vec![request.text.get(range)?.to_owned()]));
        if request.kind != FileKind::Data && !crate::kind::is_json(request.path) {
            let mut names = file::attribute_names(request.text).into_iter();
            return root(names.find(|it| it.start <= offset && offset <= it.end)?);
        }
        if !crate::values::is_data(request) {
            return None;
        }
        match data::name_at(request, offset) {
            Some((Role::Key, range)) => root(range),
            _ => data::nested_key_at(request, offset),
        }
    }

    /// Returns the module whose `source` is at an offset.
    fn source_at(&self, offset: usize) -> Option<Rc<modules::Module>> {
        let (module, file) = self.own()?;
        let mut calls = file.declarations.iter();
        let call =
            calls.find(|it| it.value_of("source").is_some_and(|range| range.contains(&offset)))?;
        self.called(&module, call.address.strip_prefix("module.")?)
    }

    fn declarations(&self, target: &Target) -> Vec<Place> {
        let module = self.load(&target.directory);
        let own = module.declarations().filter(|(_, it)| it.address == target.address);
        own.map(|(file, it)| self.place(file, &it.name)).collect()
    }

    /// Locates what gives a variable its values: layers, variable files and the arguments of calls.
    fn setters(&self, target: &Target, is_cancelled: &dyn Fn() -> bool) -> Vec<Place> {
        let Some(name) = target.address.strip_prefix("var.") else { return Vec::new() };
        let mut places = Vec::new();
        if let Some(fleet) =
            self.request.with_layers().and_then(|it| it.fleet_of_root(&target.directory))
        {
            // Among the stacks, the defaults count as a layer.
            let is_data = |it: &Location| FileKind::of(it.file.as_ref()) != FileKind::Terraform;
            for location in fleet.definitions(name).into_iter().filter(is_data) {
                let text = self.request.read(&location.file);
                let start: usize =
                    text.split_inclusive('\n').take(location.line - 1).map(str::len).sum();
                let column = crate::request::line_after(&text, start).find(name);
                let range = column.map_or(start..start, |at| start + at..start + at + name.len());
                places.push(self.request.place(&location.file, &text, range));
            }
        }
        for module in self.all(is_cancelled) {
            for file in module.files.iter().filter(|it| it.text.contains(name)) {
                let own = self.arguments(&module, file).into_iter().filter(|(_, it)| it == target);
                places.extend(own.map(|(range, _)| self.place(file, &range)));
            }
        }
        places
    }

    fn uses_in(&self, modules: &[Rc<modules::Module>], target: &Target) -> Vec<Place> {
        let mut places = Vec::new();
        for module in modules {
            for file in &module.files {
                let own = self.uses(module, file).into_iter().filter(|(_, it)| it == target);
                places.extend(own.map(|(range, _)| self.place(file, &range)));
            }
        }
        places
    }
}

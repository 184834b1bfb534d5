//! Reads the modules that one question needs, and follows their calls.

use std::cell::RefCell;
use std::collections::HashMap;
use std::ops::Range;
use std::rc::Rc;
use std::sync::Arc;

use strata_files::path::{PathExt as _, parent};
use strata_repository::real;

use super::file::{Declaration, HclFile};
use crate::Place;
use crate::kind::FileKind;
use crate::request::Request;

/// A variable, a local, an output, a call or a resource.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct Target {
    /// That of its module, without symbolic links.
    pub directory: String,
    pub address: String,
}

pub(super) struct Module {
    pub directory: String,
    pub files: Vec<Rc<HclFile>>,
}

/// Lives for one question, and reads each module once.
pub(super) struct Modules<'r> {
    pub request: &'r Request<'r>,
    known: RefCell<HashMap<String, Rc<Module>>>,
}

impl Module {
    pub(super) fn target(&self, address: &str) -> Target {
        Target { directory: self.directory.clone(), address: address.to_owned() }
    }

    pub(super) fn declarations(&self) -> impl Iterator<Item = (&HclFile, &Declaration)> {
        self.files.iter().flat_map(|file| file.declarations.iter().map(move |it| (&**file, it)))
    }

    pub(super) fn declaration(&self, address: &str) -> Option<(&HclFile, &Declaration)> {
        self.declarations().find(|(_, it)| it.address == address)
    }
}

impl<'r> Modules<'r> {
    pub(super) fn new(request: &'r Request<'r>) -> Self {
        Self { request, known: RefCell::default() }
    }

    /// Returns the open file with its module, if it is code.
    pub(super) fn own(&self) -> Option<(Rc<Module>, Rc<HclFile>)> {
        if !matches!(self.request.kind, FileKind::Terraform | FileKind::Hcl) {
            return None;
        }
        let identity = self.request.identity();
        let module = self.load(parent(&identity));
        let file = Rc::clone(module.files.iter().find(|it| it.path == identity)?);
        Some((module, file))
    }

    pub(super) fn load(&self, directory: &str) -> Rc<Module> {
        let directory = real(directory).slashed().into_owned();
        if let Some(known) = self.known.borrow().get(&directory) {
            return Rc::clone(known);
        }
        let request = self.request;
        let own = request.identity();
        let paths = request.with_layers().map_or_default(|it| it.module_files(&directory));
        let mut files = Vec::new();
        for path in paths.into_iter().filter(|path| *path != own) {
            let text = request.read(&path);
            files.push(Rc::new(HclFile::read(path, text)));
        }
        if parent(&own) == directory && matches!(request.kind, FileKind::Terraform | FileKind::Hcl)
        {
            let mut file = HclFile::read(own.clone(), Arc::clone(request.text));
            if request.repair.is_some() {
                // An error can make the parser skip the blocks after it.
                let valid = HclFile::read(own, request.valid_text().into());
                file.merge(valid);
            }
            files.push(Rc::new(file));
        }
        let module = Rc::new(Module { directory: directory.clone(), files });
        self.known.borrow_mut().insert(directory, Rc::clone(&module));
        module
    }

    /// Lists all modules of the site.
    pub(super) fn all(&self, is_cancelled: &dyn Fn() -> bool) -> Vec<Rc<Module>> {
        let first = self.request.with_layers().map(|site| site.first_modules());
        let mut all: Vec<Rc<Module>> = self.own().map(|(module, _)| module).into_iter().collect();
        let add = |all: &mut Vec<Rc<Module>>, module| {
            if !all.iter().any(|it| Rc::ptr_eq(it, &module)) {
                all.push(module);
            }
        };
        for directory in first.iter().flatten().take_while(|_| !is_cancelled()) {
            add(&mut all, self.load(directory));
        }
        let mut at = 0;
        while let Some(module) = all.get(at).filter(|_| !is_cancelled()).cloned() {
            for call in
                module.declarations().filter_map(|(_, it)| it.address.strip_prefix("module."))
            {
                if let Some(called) = self.called(&module, call) {
                    add(&mut all, called);
                }
            }
            at += 1;
        }
        all
    }

    /// Lists the modules whose variables the open layer or variable file sets.
    pub(super) fn root_modules(&self) -> Vec<Rc<Module>> {
        let directories =
            self.request.with_layers().map(|it| it.root_modules_of(self.request.path));
        directories.iter().flatten().map(|directory| self.load(directory)).collect()
    }

    pub(super) fn called(&self, module: &Module, call: &str) -> Option<Rc<Module>> {
        let (file, declaration) = module.declaration(&format!("module.{call}"))?;
        let source = file.string_of(declaration, "source")?;
        let site = self.request.workspace?;
        let directory =
            site.kind().modules()?.called_directory(site, &module.directory, call, &source)?;
        Some(self.load(&directory))
    }

    /// Lists the arguments of the calls in a file, each with its variable.
    pub(super) fn arguments(&self, module: &Module, file: &HclFile) -> Vec<(Range<usize>, Target)> {
        let mut all = Vec::new();
        for declaration in &file.declarations {
            let call = declaration.address.strip_prefix("module.");
            let Some(called) = call.and_then(|call| self.called(module, call)) else { continue };
            for argument in &declaration.attributes {
                all.push((
                    argument.name_range.clone(),
                    called.target(&format!("var.{}", argument.name)),
                ));
            }
        }
        all
    }

    /// Lists what the references in a file name. `module.net.id` names a call, and an output of its module.
    pub(super) fn uses(&self, module: &Module, file: &HclFile) -> Vec<(Range<usize>, Target)> {
        let mut all = Vec::new();
        for ranges in &file.references {
            let names: Vec<_> = ranges.iter().map(|range| file.text_of(range)).collect();
            let Some((address, count)) = address_of(&names) else { continue };
            all.push((ranges[0].start..ranges[count - 1].end, module.target(&address)));
            if let ["module", call, output, ..] = names[..]
                && let Some(called) = self.called(module, call)
            {
                all.push((ranges[2].clone(), called.target(&format!("output.{output}"))));
            }
        }
        all
    }

    pub(super) fn place(&self, file: &HclFile, range: &Range<usize>) -> Place {
        self.request.place(&file.path, &file.text, range.clone())
    }
}

/// Returns the address at the start of a reference, and how many names that takes.
pub(super) fn address_of(names: &[&str]) -> Option<(String, usize)> {
    Some(match names {
        ["resource", ty, name, ..] => (format!("{ty}.{name}"), 3),
        [kind @ ("data" | "ephemeral"), ty, name, ..] => (format!("{kind}.{ty}.{name}"), 3),
        [kind, name, ..] => (format!("{kind}.{name}"), 2),
        _ => return None,
    })
}

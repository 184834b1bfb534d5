//! Combines the files of a directory into one module.

use std::collections::HashMap;

use strata_diagnostics::Diagnostic;
use strata_eval::body::{self, Block};
use strata_value::Key;

use super::name::Names;
use super::{Call, Output, Resource, Variable, schema};
use crate::expression::{Expression, ModuleFile, Syntax};
use crate::reference::Uses;

/// The declarations in a directory, sorted by name so that source order does not matter.
#[derive(Debug, Default)]
pub(crate) struct Module {
    /// Relative to the root module.
    pub(crate) directory: String,
    pub(crate) files: Vec<ModuleFile>,
    pub(crate) variables: Vec<Variable>,
    pub(crate) locals: Vec<Local>,
    pub(crate) outputs: Vec<Output>,
    pub(crate) resources: Vec<Resource>,
    pub(crate) calls: Vec<Call>,
}

#[derive(Debug)]
pub(crate) struct Local {
    pub(crate) name: Key,
    pub(crate) value: Expression,
    pub(crate) uses: Uses,
}

struct Reader {
    module: Module,
    variables: Names<Key>,
    locals: Names<Key>,
    outputs: Names<Key>,
    resources: Names<(Key, Key)>,
    calls: Names<Key>,
}

impl Module {
    /// Reads all declarations and reports all errors. Invalid declarations are kept, so that
    /// references to them cause no further errors.
    pub(crate) fn read(
        directory: &str,
        files: &[ModuleFile],
        errors: &mut Vec<Diagnostic>,
    ) -> Self {
        let mut reader = Reader {
            module: Self { directory: directory.to_owned(), ..Self::default() },
            variables: Names::new("variable"),
            locals: Names::new("local value"),
            outputs: Names::new("output"),
            resources: Names::new("resource"),
            calls: Names::new("module"),
        };
        for parsed in files {
            let body = match &parsed.syntax {
                Syntax::Native(tree) => body::Body::of_tree(tree, &parsed.file),
                Syntax::Json(document) => body::Body::of_json(document, &parsed.file),
            };
            let (content, diagnostics) = body.content(&schema::FILE);
            errors.extend(diagnostics.into_iter().map(|error| match error.hint {
                None if error.code == "hcl-unsupported-block" => error.hint(
                    "remove it; the valid blocks are `variable`, `locals`, `output`, `resource` and `module`",
                ),
                _ => error,
            }));
            for block in &content.blocks {
                reader.block(block, errors);
            }
        }
        let mut module = reader.module.sorted();
        module.separate_notify();
        module
    }

    fn sorted(mut self) -> Self {
        self.variables.sort_by(|a, b| a.declared.name.cmp_text(b.declared.name));
        self.locals.sort_by(|a, b| a.name.cmp_text(b.name));
        self.outputs.sort_by(|a, b| a.name.cmp_text(b.name));
        self.resources.sort_by(|a, b| a.ty.cmp_text(b.ty).then(a.name.cmp_text(b.name)));
        self.calls.sort_by(|a, b| a.name.cmp_text(b.name));
        self
    }

    /// The number of declarations.
    pub(crate) fn len(&self) -> usize {
        let validations: usize = self.variables.iter().map(|v| v.validations.len()).sum();
        self.variables.len()
            + validations
            + self.locals.len()
            + self.outputs.len()
            + self.resources.len()
            + self.calls.len()
    }

    pub(crate) fn names(&self) -> DeclaredNames {
        let by = |names: &mut dyn Iterator<Item = Key>| {
            names.enumerate().map(|(at, name)| (name, at)).collect()
        };
        let resources = self.resources.iter().enumerate();
        DeclaredNames {
            variables: by(&mut self.variables.iter().map(|v| v.declared.name)),
            locals: by(&mut self.locals.iter().map(|local| local.name)),
            outputs: by(&mut self.outputs.iter().map(|output| output.name)),
            resources: resources.map(|(at, r)| ((r.ty, r.name), at)).collect(),
            calls: by(&mut self.calls.iter().map(|call| call.name)),
        }
    }
}

/// Maps each declared name to its index in the [`Module`].
#[derive(Debug, Default)]
pub(crate) struct DeclaredNames {
    pub(crate) variables: HashMap<Key, usize>,
    pub(crate) locals: HashMap<Key, usize>,
    pub(crate) outputs: HashMap<Key, usize>,
    pub(crate) resources: HashMap<(Key, Key), usize>,
    pub(crate) calls: HashMap<Key, usize>,
}

impl Reader {
    fn block(&mut self, block: &Block<'_>, errors: &mut Vec<Diagnostic>) {
        let Self { module, .. } = self;
        match &*block.block_type {
            "variable" => {
                let variable = Variable::read(block, errors);
                let (name, span) = (variable.declared.name, variable.declared.span);
                if self.variables.add(name, &name.to_string(), span, errors) {
                    module.variables.push(variable);
                }
            }
            "output" => {
                let output = Output::read(block, errors);
                if self.outputs.add(output.name, &output.name.to_string(), output.span, errors) {
                    module.outputs.push(output);
                }
            }
            "resource" => {
                let resource = Resource::read(block, errors);
                let (name, shown) = ((resource.ty, resource.name), resource.address());
                if self.resources.add(name, &shown, resource.span, errors) {
                    module.resources.push(resource);
                }
            }
            "module" => {
                let call = Call::read(block, errors);
                if self.calls.add(call.name, &call.name.to_string(), call.span, errors) {
                    module.calls.push(call);
                }
            }
            _ => self.locals(block, errors),
        }
    }

    fn locals(&mut self, block: &Block<'_>, errors: &mut Vec<Diagnostic>) {
        let (attributes, diagnostics) = block.body.just_attributes();
        errors.extend(diagnostics);
        for set in attributes {
            let name = Key::text(&set.name);
            let mut references = Vec::new();
            let Some(value) = Expression::read(&set, &mut references) else { continue };
            if self.locals.add(name, &set.name, set.name_span, errors) {
                self.module.locals.push(Local {
                    name,
                    value,
                    uses: Uses::written(references, None),
                });
            }
        }
    }
}

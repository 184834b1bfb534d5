//! Reads what the files of a module declare (Terraform, "Files and configuration structure").

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, SourceMap, Span};
use strata_eval::type_expression::TypeExpression;
use strata_files::{Entries, FileError, Files, path};
use strata_syntax::Parsed;
use strata_syntax::schema::{Block, Body, Schema, SchemaError};
use strata_value::{Marks, Value};

use crate::blocks::{Blocks, members};
use crate::resolve::ObjectIndex;
use crate::review::Malformed;
use crate::stacks::ModuleTextScan;
use crate::variable::{Variable, conform, constant, read_type};
use crate::{Expression, Source, digest, secrets};

/// Whether a directory has configuration files.
pub fn has_module(files: &dyn Files, directory: &str) -> bool {
    names(files, directory).is_ok_and(|names| names.iter().any(|name| stem(name).is_some()))
}

/// Lists the names of the configuration files in a directory.
pub fn module_files(files: &dyn Files, directory: &str) -> Result<Vec<String>, Diagnostics> {
    let mut names = names(files, directory)?;
    // OpenTofu reads `main.tofu` instead of `main.tf`.
    let replaced: BTreeSet<String> = names
        .iter()
        .filter_map(|name| {
            let (stem, rest) = name.rsplit_once(".tofu")?;
            Some(format!("{stem}.tf{rest}"))
        })
        .collect();
    names.retain(|name| stem(name).is_some() && !replaced.contains(name));
    Ok(names)
}

/// Lists the files that declare each name of a module, by its path, such as `locals.region` or
/// `resource.aws_vpc.main`. A valid module has one for each. Override files do not count.
pub fn declaring_files(files: &dyn Files, directory: &str) -> BTreeMap<String, Vec<String>> {
    Declarations::read(files, directory, &SourceMap::default()).0.files
}

#[derive(Debug, Default)]
pub(crate) struct Declarations {
    /// See [`declaring_files`].
    files: BTreeMap<String, Vec<String>>,
    pub(crate) variables: BTreeMap<String, Variable>,
    pub(crate) locals: BTreeMap<String, Expression>,
    pub(crate) outputs: BTreeMap<String, Output>,
    /// The addresses of resources, data sources and module calls, split at their dots.
    pub(crate) objects: BTreeMap<Vec<String>, Source>,
    /// The `source` of each module call.
    pub(crate) module_sources: BTreeMap<String, Expression>,
    /// The `version` of each module call that has one.
    pub(crate) module_versions: BTreeMap<String, Expression>,
    /// The paths of all files that were read.
    pub(crate) paths: Vec<String>,
    /// The valid files, each with whether it overrides the others.
    pub(crate) texts: Vec<(Arc<SourceFile>, bool)>,
    /// The files that do not parse.
    pub(crate) broken: Vec<Arc<SourceFile>>,
    /// Whether it says where its state is.
    pub(crate) has_backend: bool,
    /// Whether it configures a provider.
    pub(crate) has_provider: bool,
    blocks: OnceLock<Blocks>,
    index: OnceLock<ObjectIndex>,
    /// See [`ModuleTextScan::of`].
    pub(crate) outlook: OnceLock<ModuleTextScan>,
    /// See [`crate::review`].
    pub(crate) malformed: OnceLock<Vec<Malformed>>,
}

#[derive(Debug, Default)]
pub(crate) struct Output {
    pub(crate) marks: Marks,
    pub(crate) value: Option<Expression>,
    ty: Option<TypeExpression>,
    /// The digest of the type as it is written, or zero.
    pub(crate) type_code: u64,
}

impl Output {
    /// Gives the result of its expression its type and its marks.
    pub(crate) fn finish(&self, value: &Value) -> Result<Value, Diagnostics> {
        conform(value, self.ty.as_ref()).map(|it| it.marked(self.marks)).map_err(|error| {
            // The path to the problem has the keys of maps, which may be secrets.
            let message =
                format!("the value does not fit the output's `type`: {}", error.problem());
            let span = self.value.as_ref().map_or(Span::NONE, |it| it.span);
            Diagnostic::error("module-declaration", message).at(span, "").into()
        })
    }
}

impl Declarations {
    /// Returns what the valid parts of the files declare, and the errors in the others.
    pub(crate) fn read(
        files: &dyn Files,
        directory: &str,
        sources: &SourceMap,
    ) -> (Self, Diagnostics) {
        let names = match module_files(files, directory) {
            Ok(names) => names,
            Err(errors) => return (Self::default(), errors),
        };
        let mut reader = Reader::default();
        let is_override = |stem: &str| stem == "override" || stem.ends_with("_override");
        for overrides in [false, true] {
            let is_due = |name: &&String| stem(name).is_some_and(|it| is_override(it) == overrides);
            for name in names.iter().filter(is_due) {
                reader.found.paths.push(path::join(directory, name));
                let read = source(files, &path::join(directory, name), sources).and_then(|file| {
                    with_body(&file, |body| reader.file(&body, &file, overrides))
                        .inspect_err(|_| reader.found.broken.push(Arc::clone(&file)))?;
                    reader.found.texts.push((file, overrides));
                    Ok(())
                });
                reader.errors.extend(read.err().into_iter().flatten());
            }
        }
        (reader.found, reader.errors)
    }

    /// Returns the contents of resources and calls. They are most of a module, and most questions need none.
    pub(crate) fn blocks(&self) -> &Blocks {
        self.blocks.get_or_init(|| Blocks::read(&self.texts))
    }

    pub(crate) fn index(&self) -> &ObjectIndex {
        self.index.get_or_init(|| ObjectIndex::new(&self.objects))
    }
}

#[derive(Default)]
struct Reader {
    found: Declarations,
    /// The location of each variable and local, by its address.
    spans: BTreeMap<String, Span>,
    errors: Diagnostics,
}

impl Reader {
    fn file(&mut self, body: &Body<'_>, file: &SourceFile, overrides: bool) {
        let named = ["variable", "output", "module"]
            .iter()
            .fold(Schema::new(), |all, it| all.block(*it, ["name"]));
        let typed = ["resource", "data", "ephemeral"]
            .iter()
            .fold(named, |all, it| all.block(*it, ["type", "name"]));
        let (content, _, errors) = body.partial_content(&typed.block("locals", [""; 0]));
        self.errors.extend(diagnostics(&errors, file));
        self.settings(body);
        for block in &content.blocks {
            if !overrides {
                for path in paths(block) {
                    self.found.files.entry(path).or_default().push(file.name().to_owned());
                }
            }
            let (prefix, source) = match &*block.block_type {
                "variable" => {
                    self.variable(block, file, overrides);
                    continue;
                }
                "output" => {
                    self.output(block, file);
                    continue;
                }
                "locals" => {
                    self.locals(block, file, overrides);
                    continue;
                }
                "module" => {
                    self.module_source(block, file);
                    (Some("module"), Source::Module)
                }
                "data" => (Some("data"), Source::Data),
                "ephemeral" => (Some("ephemeral"), Source::Resource),
                _ => (None, Source::Resource),
            };
            let address = prefix.into_iter().chain(block.labels.iter().map(|label| &*label.value));
            self.found.objects.insert(address.map(str::to_owned).collect(), source);
        }
    }

    fn settings(&mut self, body: &Body<'_>) {
        let schema = Schema::new().block("terraform", [""; 0]).block("provider", ["name"]);
        for block in body.partial_content(&schema).0.blocks {
            let inner = members(&block.body);
            if block.block_type == "provider" {
                self.found.has_provider |= inner.iter().any(|it| it.name != "alias");
            } else {
                self.found.has_backend |=
                    inner.iter().any(|it| matches!(&*it.name, "backend" | "cloud"));
            }
        }
    }

    fn variable(&mut self, block: &Block<'_>, file: &SourceFile, overrides: bool) {
        let Some(label) = block.labels.first() else { return };
        let span = file.span(label.range.clone());
        self.declare(format!("var.{}", label.value), span, overrides);
        let variables = &mut self.found.variables;
        let variable =
            variables.entry(label.value.to_string()).or_insert_with(|| Variable::new(span));
        variable.read(&block.body, file, &mut self.errors);
    }

    /// Most questions need no output, so its errors do not matter here.
    fn output(&mut self, block: &Block<'_>, file: &SourceFile) {
        let Some(label) = block.labels.first() else { return };
        let output = self.found.outputs.entry(label.value.to_string()).or_default();
        let names = ["value", "type", "sensitive", "ephemeral"];
        let schema = names.into_iter().fold(Schema::new(), Schema::optional);
        for attribute in block.body.partial_content(&schema).0.attributes {
            if attribute.name == "type" {
                output.ty = attribute.expression.and_then(|it| read_type(it, file).ok());
                output.type_code = digest::of_code(&file.text()[attribute.range]);
                continue;
            }
            let Some(mark) = secrets::mark_of_flag(&attribute.name) else {
                output.value = attribute.expression.map(|it| Expression::new(it, file));
                continue;
            };
            let flag = attribute.expression.and_then(|it| constant(it, file).ok());
            let hides = flag.is_none_or(|flag| secrets::hides(&flag.value));
            output.marks = if hides { output.marks | mark } else { output.marks.without(mark) };
        }
    }

    fn module_source(&mut self, block: &Block<'_>, file: &SourceFile) {
        let schema = Schema::new().optional("source").optional("version");
        let (content, ..) = block.body.partial_content(&schema);
        let Some(label) = block.labels.first() else { return };
        let Declarations { module_sources, module_versions, .. } = &mut self.found;
        for (name, by_call) in [("source", module_sources), ("version", module_versions)] {
            if let Some(expression) = content.attribute(name).and_then(|it| it.expression) {
                by_call.insert(label.value.to_string(), Expression::new(expression, file));
            }
        }
    }

    fn locals(&mut self, block: &Block<'_>, file: &SourceFile, overrides: bool) {
        let (attributes, errors) = block.body.just_attributes();
        self.errors.extend(diagnostics(&errors, file));
        for attribute in attributes {
            self.declare(
                format!("local.{}", attribute.name),
                file.span(attribute.name_range),
                overrides,
            );
            let expression = attribute.expression.map(|it| Expression::new(it, file));
            self.found.locals.extend(expression.map(|it| (attribute.name.into_owned(), it)));
        }
    }

    fn declare(&mut self, address: String, span: Span, overrides: bool) {
        let error =
            |problem| Diagnostic::error("module-declaration", format!("`{address}` {problem}"));
        match (self.spans.get(&address), overrides) {
            (Some(first), false) => self.errors.push(
                error("is declared twice")
                    .at(span, "")
                    .label(*first, "first declared here")
                    .hint("rename or remove one of them"),
            ),
            (None, true) => self.errors.push(
                error("overrides nothing").at(span, "").hint("declare it in an ordinary file"),
            ),
            _ => drop(self.spans.insert(address, span)),
        }
    }
}

/// Names what a block declares.
fn paths(block: &Block<'_>) -> Vec<String> {
    if &*block.block_type == "locals" {
        let (attributes, _) = block.body.just_attributes();
        return attributes.iter().map(|it| format!("locals.{}", it.name)).collect();
    }
    let labels = block.labels.iter().map(|label| &*label.value);
    vec![[&*block.block_type].into_iter().chain(labels).collect::<Vec<_>>().join(".")]
}

/// Lists the files of a directory in order.
pub(crate) fn names(files: &dyn Files, directory: &str) -> Result<Vec<String>, Diagnostics> {
    Ok(files.list(directory, Entries::Files).map_err(unreadable)?.unwrap_or_default())
}

/// Returns the name of a configuration file without its extensions.
///
/// A hidden file, such as an editor's lock, is not one. Files of variables have no such rule.
pub(crate) fn stem(name: &str) -> Option<&str> {
    if name.starts_with('.') {
        return None;
    }
    let name = name.trim_suffix(".json");
    name.strip_suffix(".tf").or_else(|| name.strip_suffix(".tofu"))
}

pub(crate) fn source(
    files: &dyn Files,
    path: &str,
    sources: &SourceMap,
) -> Result<Arc<SourceFile>, Diagnostics> {
    let name = files.display(path);
    let Some(bytes) = files.read(path, u64::MAX).map_err(unreadable)? else {
        let error = Diagnostic::error("io", format!("cannot read `{name}`: it does not exist"));
        return Err(error.hint("check the path, and the target if it is a link").into());
    };
    let text = strata_codec::decode(&name, bytes.into_vec())?;
    Ok(sources.add(name, text))
}

pub(crate) fn unreadable(error: FileError) -> Diagnostics {
    let code = if error.too_large { "limit-bytes" } else { "io" };
    error.hint.into_iter().fold(Diagnostic::error(code, error.message), Diagnostic::hint).into()
}

/// Parses a file in the syntax that its name implies.
pub(crate) fn with_body<T>(
    file: &Arc<SourceFile>,
    read: impl FnOnce(Body<'_>) -> T,
) -> Result<T, Diagnostics> {
    let failed = strata_diagnostics::Report::into_diagnostics;
    if file.name().rsplit('.').next() == Some("json") {
        return Ok(read(Body::of_json(&*Parsed::json(Arc::clone(file)).check().map_err(failed)?)));
    }
    Ok(read(Body::of_tree(&*Parsed::body(Arc::clone(file)).check().map_err(failed)?)))
}

pub(crate) fn diagnostics<'e>(
    errors: &'e [SchemaError],
    file: &'e SourceFile,
) -> impl Iterator<Item = Diagnostic> + 'e {
    errors.iter().map(|error| error.diagnostic(file))
}

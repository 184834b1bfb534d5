//! Finds the errors in the form of blocks, which evaluation passes over but Terraform refuses.
//!
//! A later release may have further blocks and arguments. So a name that Strata does not know is an error only if it
//! is a near miss of a known one. Otherwise its code counts as a whole, and a change to it is a doubt.

use std::collections::BTreeSet;
use std::ops::Range;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, is_near_miss};
use strata_eval::static_analysis::keyword;
use strata_syntax::schema::{Block, Body, Schema};
use strata_syntax::{ast, is_identifier};
use strata_value::{Type, convert};

use crate::blocks::{self, EVALUATED, UNEVALUATED, address, members};
use crate::declarations::{Declarations, diagnostics, with_body};
use crate::digest;
use crate::variable::{constant, read_type};

/// A call uses these names itself (Terraform, "Declaring an input variable").
const RESERVED: [&str; 9] = [
    "source",
    "version",
    "providers",
    "count",
    "for_each",
    "lifecycle",
    "depends_on",
    "locals",
    "provider",
];

const TOP_LEVEL: [&str; 15] = [
    "action",
    "check",
    "data",
    "ephemeral",
    "import",
    "language",
    "locals",
    "module",
    "moved",
    "output",
    "provider",
    "removed",
    "resource",
    "terraform",
    "variable",
];

/// The members that only a variable or only an output has.
const OF_VALUES: [&str; 7] =
    ["const", "default", "depends_on", "nullable", "precondition", "validation", "value"];

/// A block with errors, or with members that Strata does not know.
#[derive(Debug)]
pub(crate) struct Malformed {
    pub(super) address: String,
    /// The digest of the block. A later version of Terraform may accept it, and then all of it counts.
    pub(super) code: u64,
    pub(crate) errors: Diagnostics,
}

pub(crate) fn of_module(declared: &Declarations) -> &[Malformed] {
    declared.malformed.get_or_init(|| of_files(declared))
}

fn of_files(declared: &Declarations) -> Vec<Malformed> {
    let mut schema = Schema::new().block("variable", ["name"]).block("output", ["name"]);
    for (name, labels) in EVALUATED {
        schema = schema.block(name, labels.iter().copied());
    }
    let mut all = Vec::new();
    let mut seen = BTreeSet::new();
    for (file, overrides) in &declared.texts {
        let of_file = with_body(file, |body| {
            let (content, _, errors) = body.partial_content(&schema);
            for block in &content.blocks {
                let mut check = Check::new(file, *overrides);
                let address = address(block, file);
                check.header(block, &address, seen.insert(address.clone()));
                check.contents(block);
                if !check.errors.is_empty() {
                    let code = members(&block.body)
                        .into_iter()
                        .map(|it| digest::of_code(&file.text()[it.range]));
                    let code = digest::of(code.collect::<Vec<_>>());
                    all.push(Malformed { address, code, errors: check.errors });
                } else if !check.unknown_code.is_empty() {
                    let code = digest::of(check.unknown_code);
                    all.push(Malformed { address, code, errors: check.errors });
                }
            }
            let mut check = Check::new(file, *overrides);
            check.errors.extend(diagnostics(&errors, file));
            check.top_level(&body);
            check.errors
        });
        let (Ok(errors) | Err(errors)) = of_file;
        if !errors.is_empty() {
            let code = digest::of_code(file.text());
            all.push(Malformed { address: file.name().to_owned(), code, errors });
        }
    }
    all
}

/// Lists the arguments and blocks of a call that its local module does not take, by name.
pub(crate) fn of_call(
    call: &blocks::Block,
    child: &Declarations,
    is_installed: bool,
) -> Vec<(String, Diagnostics)> {
    let mut all = Vec::new();
    for (name, expression) in &call.body.arguments {
        let name = name.to_string();
        let is_own = matches!(&*name, "source" | "ignore_nested_deprecations")
            || name == "version" && is_installed;
        if !is_own && !child.variables.contains_key(&name) {
            let message = format!("the module has no variable `{name}`");
            let error = Diagnostic::error("module-undeclared", message)
                .at(expression.span, "")
                .hint("remove the argument, or declare the variable");
            all.push((name, error.into()));
        }
    }
    for block in &call.body.blocks {
        let message = format!("a call takes no block `{}`", block.name);
        let error = Diagnostic::error("module-declaration", message)
            .at(call.span, "")
            .hint(format!("write `{} = {{ … }}`", block.name));
        all.push((block.name.to_string(), error.into()));
    }
    all
}

struct Check<'f> {
    file: &'f SourceFile,
    overrides: bool,
    errors: Diagnostics,
    /// The digests of the members that Strata does not know.
    unknown_code: Vec<u64>,
}

impl<'f> Check<'f> {
    fn new(file: &'f SourceFile, overrides: bool) -> Self {
        Self { file, overrides, errors: Diagnostics::new(), unknown_code: Vec::new() }
    }

    fn top_level(&mut self, body: &Body<'_>) {
        for attribute in body.native().into_iter().flat_map(ast::Body::attributes) {
            self.refuse(&attribute.name_range(), attribute.name(), "is outside any block");
        }
        for member in members(body) {
            if !TOP_LEVEL.contains(&&*member.name)
                && let Some(known) = TOP_LEVEL.iter().find(|it| is_near_miss(&member.name, it))
            {
                let name = member.range.start..member.range.start + member.name.len();
                self.refuse(&name, &member.name, &format!("is a misspelling of `{known}`"));
            }
            if self.overrides && matches!(&*member.name, "moved" | "import" | "removed" | "check") {
                self.refuse(&member.range, &member.name, "is not allowed in an override file");
            }
        }
    }

    fn header(&mut self, block: &Block<'_>, address: &str, is_first: bool) {
        let range = &block.def_range;
        if !is_first && !self.overrides {
            self.refuse(range, address, "is declared twice");
        }
        // A provider needs no block of its own.
        if is_first && self.overrides && block.block_type != "provider" {
            self.refuse(range, address, "overrides nothing");
        }
        for label in &block.labels {
            let is_reserved = block.block_type == "variable" && RESERVED.contains(&&*label.value);
            if is_reserved || !is_identifier(&label.value) {
                self.refuse(range, &label.value, "is not a valid name");
            }
        }
    }

    fn contents(&mut self, block: &Block<'_>) {
        let own = match &*block.block_type {
            "variable" => ["default", "nullable", "const"]
                .into_iter()
                .fold(Schema::new(), Schema::optional)
                .block("validation", [""; 0]),
            "output" if self.overrides => Schema::new().optional("value"),
            "output" => Schema::new()
                .required("value")
                .optional("depends_on")
                .block("precondition", [""; 0]),
            _ => return self.arguments(block),
        };
        let shared = ["type", "description", "deprecated", "sensitive", "ephemeral"];
        let mut schema = shared.into_iter().fold(own, Schema::optional);
        let known = shared.iter().chain(&OF_VALUES);
        let all_members = members(&block.body);
        for member in &all_members {
            let name = member.name.as_str();
            if name == "//" || known.clone().any(|it| *it == name || is_near_miss(name, it)) {
                continue;
            }
            self.unknown_code.push(digest::of_code(&self.file.text()[member.range.clone()]));
            schema = match member.body {
                Some(_) => schema.block(name, member.labels.iter().map(String::as_str)),
                None => schema.optional(name),
            };
        }
        let (content, errors) = block.body.content(&schema);
        self.errors.extend(diagnostics(&errors, self.file));
        if self.overrides {
            for inner in &content.blocks {
                self.refuse(
                    &inner.def_range,
                    &inner.block_type,
                    "is not allowed in an override file",
                );
            }
        }
        for attribute in content.attributes {
            let (ty, problem) = match &*attribute.name {
                "description" | "deprecated" => (Type::String, "must be a constant string"),
                "sensitive" | "ephemeral" => (Type::Bool, "must be `true` or `false`"),
                "type" if block.block_type == "output" => {
                    let read = attribute.expression.map(|it| read_type(it, self.file));
                    self.errors.extend(read.and_then(Result::err).into_iter().flatten());
                    continue;
                }
                _ => continue,
            };
            let written = attribute.expression.and_then(|it| constant(it, self.file).ok());
            let text = written.as_ref().and_then(|it| it.value.as_str());
            if attribute.name == "deprecated" && text.is_some_and(|it| it.trim().is_empty()) {
                self.refuse(&attribute.range, "deprecated", "must not be empty");
            } else if written
                .is_none_or(|it| it.value.is_null() || convert(&it.value, &ty).is_err())
            {
                self.refuse(&attribute.range, &attribute.name, problem);
            }
        }
    }

    fn arguments(&mut self, block: &Block<'_>) {
        let (attributes, errors) = block.body.just_attributes();
        // The parser finds repeated attributes only in the native syntax.
        if block.body.native().is_none() {
            self.errors.extend(diagnostics(&errors, self.file));
        }
        let has = |name: &str| attributes.iter().any(|it| it.name == name);
        if has("count") && has("for_each") {
            self.refuse(&block.def_range, "count", "cannot be used with `for_each`");
        }
        self.nested_blocks(&block.body, &UNEVALUATED);
    }

    /// The parser's limit on nesting bounds the recursion.
    fn nested_blocks(&mut self, body: &Body<'_>, skipped: &[&str]) {
        for block in body.native().into_iter().flat_map(ast::Body::blocks) {
            let range = &block.def_range();
            let inner = Body::of_block(block);
            match (block.block_type(), block.labels().count()) {
                (name, _) if skipped.contains(&name) => continue,
                ("dynamic", 1) => self.dynamic(&inner, range),
                ("dynamic", _) => self.refuse(range, "dynamic", "needs one label"),
                (_, 0) => {}
                (name, _) => self.refuse(range, name, "takes no label"),
            }
            self.nested_blocks(&inner, &[]);
        }
    }

    fn dynamic(&mut self, body: &Body<'_>, range: &Range<usize>) {
        let schema =
            Schema::new().required("for_each").optional("iterator").block("content", [""; 0]);
        let (content, errors) = body.content(&schema);
        self.errors.extend(diagnostics(&errors, self.file));
        if content.blocks.len() != 1 {
            self.refuse(range, "dynamic", "needs one `content` block");
        }
        if content.attribute("iterator").is_some_and(|it| it.expression.and_then(keyword).is_none())
        {
            self.refuse(range, "iterator", "must be a name");
        }
    }

    fn refuse(&mut self, range: &Range<usize>, subject: &str, problem: &str) {
        let error = Diagnostic::error("module-declaration", format!("`{subject}` {problem}"));
        self.errors.push(error.at(self.file.span(range.clone()), ""));
    }
}

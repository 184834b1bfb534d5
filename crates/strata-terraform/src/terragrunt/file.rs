//! Compiles a file of Terragrunt (Terragrunt, "Blocks" and "Attributes").
//!
//! It checks the names at the top level, and separates the parts that Terragrunt evaluates in steps
//! of their own.

use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, Span, is_near_miss};
use strata_syntax::{ast, schema};
use strata_value::Key;

use super::STACK_FILE;
use super::code::{AttributeCode, PathBranch};
use super::generated_text::TemplatePart;
use crate::blocks::{Member, members};
use crate::declarations::with_body;
use crate::digest;
use crate::expression::Reference;

/// The attributes at the top level, including some that only versions before 1.0 have.
const ATTRIBUTES: [&str; 16] = [
    "download_dir",
    "generate",
    "iam_assume_role_duration",
    "iam_assume_role_session_name",
    "iam_role",
    "iam_web_identity_token",
    "inputs",
    "prevent_destroy",
    "remote_state",
    "retry_max_attempts",
    "retry_sleep_interval_sec",
    "retryable_errors",
    "skip",
    "terraform_binary",
    "terraform_version_constraint",
    "terragrunt_version_constraint",
];

/// The blocks without a label.
const SINGLE_BLOCKS: [&str; 8] = [
    "catalog",
    "dependencies",
    "engine",
    "errors",
    "exclude",
    "locals",
    "remote_state",
    "terraform",
];

/// The blocks with a label.
const NAMED_BLOCKS: [&str; 4] = ["dependency", "feature", "generate", "include"];

/// Whether Terragrunt has an attribute or a block of this name at the top level of a file.
pub fn is_terragrunt_setting(name: &str) -> bool {
    ATTRIBUTES.contains(&name) || SINGLE_BLOCKS.contains(&name) || NAMED_BLOCKS.contains(&name)
}

/// A compiled file of Terragrunt.
#[derive(Debug)]
pub(crate) struct TerragruntFile {
    pub(super) source: Arc<SourceFile>,
    pub(super) includes: Vec<Block>,
    pub(super) locals: Vec<(Key, AttributeCode)>,
    pub(super) dependencies: Vec<Block>,
    pub(super) inputs: Option<AttributeCode>,
    /// All other attributes and blocks.
    pub(super) settings: Body,
    /// The members at the top level that a later release may have, each with its location and the digest of its code.
    pub(super) unknown: Vec<(Key, Span, u64)>,
}

#[derive(Debug, Default)]
pub(super) struct Body {
    pub attributes: Vec<(Key, AttributeCode)>,
    pub blocks: Vec<Block>,
}

#[derive(Debug)]
pub(super) struct Block {
    pub kind: Key,
    pub label: Option<Key>,
    pub span: Span,
    pub body: Body,
    /// The branches of the `path` of an `include` block, or of the `source` of a `terraform` block.
    pub path_branches: Vec<PathBranch>,
    /// The parts of the `contents` of a `generate` block.
    pub contents: Vec<TemplatePart>,
    /// The `expansion` block in it, which `body` lacks.
    pub expansion: Option<Body>,
    /// The `autoinclude` block in it, which `body` lacks.
    pub autoinclude: Option<Arc<TerragruntFile>>,
}

impl TerragruntFile {
    pub(crate) fn read(source: &Arc<SourceFile>) -> Result<Self, Diagnostics> {
        // Only the module says which inputs are secrets.
        source.hide_values();
        with_body(source, |body| {
            if body.native().is_none() {
                let message =
                    format!("Strata cannot read Terragrunt's JSON in `{}`", source.name());
                return Err(error(message).hint("write it in the native syntax").into());
            }
            Self::of_members(members(&body), source)
        })?
    }

    /// Compiles the members of a file, or of an `autoinclude` block.
    fn of_members(all: Vec<Member<'_>>, source: &Arc<SourceFile>) -> Result<Self, Diagnostics> {
        check_top_level(&all, source)?;
        let mut unknown = Vec::new();
        for member in all.iter().filter(|member| !is_known(&member.name, source)) {
            let code = digest::of_code(&source.text()[member.range.clone()]);
            unknown.push((Key::new(&member.name), span_of_name(member, source), code));
        }
        let mut settings = Body::read(all, source)?;
        let includes = settings.take_blocks("include");
        let dependencies = settings.take_blocks("dependency");
        let locals = settings.take_blocks("locals").pop().map_or_default(|it| it.body.attributes);
        let inputs = settings.take_attribute("inputs");
        let source = Arc::clone(source);
        Ok(Self { source, includes, locals, dependencies, inputs, settings, unknown })
    }

    /// Lists the references to variables in the whole file.
    pub(super) fn references(&self) -> impl Iterator<Item = &Reference> {
        self.all_code().into_iter().flat_map(|code| &code.expression.references)
    }

    fn all_code(&self) -> Vec<&AttributeCode> {
        let mut all: Vec<_> = self.locals.iter().map(|(_, code)| code).collect();
        all.extend(&self.inputs);
        let mut pending = vec![&self.settings];
        for block in self.includes.iter().chain(&self.dependencies) {
            pending.push(&block.body);
            pending.extend(&block.expansion);
        }
        while let Some(body) = pending.pop() {
            all.extend(body.attributes.iter().map(|(_, code)| code));
            for block in &body.blocks {
                pending.push(&block.body);
                pending.extend(&block.expansion);
                all.extend(block.autoinclude.iter().flat_map(|inner| inner.all_code()));
            }
        }
        all
    }

    /// Whether the file uses `values`. Without `terragrunt.values.hcl`, it is then a template for a stack file.
    pub(crate) fn needs_values(&self) -> bool {
        self.references().any(|reference| reference.root == Key::new("values"))
    }

    pub(crate) fn has_includes(&self) -> bool {
        !self.includes.is_empty()
    }
}

impl Body {
    /// Compiles the members of a body. The parser's limit on nesting bounds the recursion.
    fn read(own_members: Vec<Member<'_>>, file: &Arc<SourceFile>) -> Result<Self, Diagnostics> {
        let mut body = Self::default();
        for member in own_members {
            if let Some(schema::Expression::Native(syntax)) = member.expression {
                body.attributes.push((Key::new(&member.name), AttributeCode::new(syntax, file)));
            }
            let Some(mut inner_members) = member.body.as_ref().map(members) else { continue };
            let mut take_block = |kind: &str| {
                let mut blocks =
                    inner_members.extract_if(.., |it| it.name == kind && it.body.is_some());
                blocks.next().and_then(|block| block.body.as_ref().map(members))
            };
            let expansion =
                take_block("expansion").map(|inner| Self::read(inner, file)).transpose()?;
            let autoinclude =
                take_block("autoinclude").map(|it| TerragruntFile::of_members(it, file));
            let path_branches = path_branches(&member.name, &inner_members, file);
            let contents = expression_of("contents", &inner_members)
                .map(|syntax| TemplatePart::all_of(syntax, file));
            body.blocks.push(Block {
                contents: contents.unwrap_or_default(),
                kind: Key::new(&member.name),
                label: member.labels.first().map(|label| Key::new(label)),
                span: span_of_name(&member, file),
                body: Self::read(inner_members, file)?,
                path_branches,
                expansion,
                autoinclude: autoinclude.transpose()?.map(Arc::new),
            });
        }
        Ok(body)
    }

    fn take_blocks(&mut self, kind: &str) -> Vec<Block> {
        self.blocks.extract_if(.., |block| block.kind == Key::new(kind)).collect()
    }

    fn take_attribute(&mut self, name: &str) -> Option<AttributeCode> {
        let position = self.attributes.iter().position(|(key, _)| *key == Key::new(name))?;
        let (_, code) = self.attributes.remove(position);
        Some(code)
    }
}

/// Returns the [`Block::path_branches`] of a block with this type and these members.
fn path_branches(kind: &str, members: &[Member<'_>], file: &SourceFile) -> Vec<PathBranch> {
    let attribute = match kind {
        "include" => "path",
        "terraform" => "source",
        _ => return Vec::new(),
    };
    expression_of(attribute, members).map_or_default(|syntax| PathBranch::split(syntax, file))
}

fn expression_of<'t>(attribute: &str, members: &[Member<'t>]) -> Option<ast::Expression<'t>> {
    match members.iter().find(|member| member.name == attribute)?.expression? {
        schema::Expression::Native(syntax) => Some(syntax),
        schema::Expression::Json(_) => None,
    }
}

pub(super) fn error(message: impl Into<String>) -> Diagnostic {
    Diagnostic::error("module-terragrunt", message)
}

/// Like [`error`], with the place of the mistake and a hint.
pub(super) fn invalid(span: Span, message: &str, hint: &str) -> Diagnostics {
    error(message).at(span, "").hint(hint).into()
}

fn is_known(name: &str, file: &SourceFile) -> bool {
    is_terragrunt_setting(name)
        || file.name().ends_with(STACK_FILE) && matches!(name, "stack" | "unit")
}

/// Checks that no member at the top level of a file is misspelled or repeated.
fn check_top_level(members: &[Member<'_>], file: &SourceFile) -> Result<(), Diagnostics> {
    for (position, member) in members.iter().enumerate() {
        let name = member.name.as_str();
        let is_block = member.body.is_some();
        let may_be_attribute = ATTRIBUTES.contains(&name);
        let may_be_block = !may_be_attribute || matches!(name, "generate" | "remote_state");
        let (problem, hint) = if !is_known(name, file) {
            let mut known = ATTRIBUTES.into_iter().chain(SINGLE_BLOCKS).chain(NAMED_BLOCKS);
            let Some(similar) = known.find(|known| is_near_miss(name, known)) else { continue };
            ("is no setting of Terragrunt", format!("did you mean `{similar}`?"))
        } else if is_block && !may_be_block {
            ("is not a block", format!("write `{name} = …`"))
        } else if !is_block && !may_be_attribute {
            ("is a block", "remove the `=`".to_owned())
        } else if name != "dependency" && repeats(member, &members[..position]) {
            ("is written twice", "join them, or remove one".to_owned())
        } else {
            continue;
        };
        let span = span_of_name(member, file);
        return Err(invalid(span, &format!("`{name}` {problem}"), &hint));
    }
    Ok(())
}

fn repeats(member: &Member<'_>, earlier: &[Member<'_>]) -> bool {
    earlier.iter().any(|other| other.name == member.name && other.labels == member.labels)
}

fn span_of_name(member: &Member<'_>, file: &SourceFile) -> Span {
    file.span(member.range.start..member.range.start + member.name.len())
}

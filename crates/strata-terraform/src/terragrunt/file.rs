//! Compiles a file of Terragrunt (Terragrunt, "Blocks" and "Attributes").

use std::sync::Arc;

use strata_diagnostics::{Diagnostic, Diagnostics, SourceFile, Span, did_you_mean};
use strata_syntax::schema;
use strata_value::Key;

use super::code::{Branch, Code};
use crate::blocks::{Member, members};
use crate::declarations::with_body;

/// With those that versions before 1.0 had.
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

const NAMED_BLOCKS: [&str; 4] = ["dependency", "feature", "generate", "include"];

#[derive(Debug)]
pub(crate) struct File {
    pub(super) source: Arc<SourceFile>,
    pub(super) includes: Vec<Block>,
    pub(super) locals: Vec<(Key, Code)>,
    pub(super) dependencies: Vec<Block>,
    pub(super) inputs: Option<Code>,
    /// All else.
    pub(super) settings: Body,
}

#[derive(Debug, Default)]
pub(super) struct Body {
    pub attributes: Vec<(Key, Code)>,
    pub blocks: Vec<Block>,
}

#[derive(Debug)]
pub(super) struct Block {
    pub kind: Key,
    pub label: Option<Key>,
    pub span: Span,
    pub body: Body,
    /// What the `path` of an include may be, or the `source` of a module.
    pub branches: Vec<Branch>,
}

impl File {
    pub(crate) fn read(source: Arc<SourceFile>) -> Result<Self, Diagnostics> {
        // Only the module says which inputs are secrets.
        source.hide_values();
        let mut settings = with_body(&source, |body| {
            if body.native().is_none() {
                let message =
                    format!("Strata cannot read Terragrunt's JSON in `{}`", source.name());
                return Err(error(message).hint("write it in the native syntax").into());
            }
            let members = members(&body);
            check(&members, &source).map(|()| Body::read(members, &source))
        })??;
        let mut take = |kind: &str| -> Vec<_> {
            settings.blocks.extract_if(.., |it| it.kind == Key::new(kind)).collect()
        };
        let includes = take("include");
        let dependencies = take("dependency");
        let locals = take("locals").pop().map(|it| it.body.attributes).unwrap_or_default();
        let inputs = settings.attributes.extract_if(.., |(it, _)| *it == Key::new("inputs")).next();
        let inputs = inputs.map(|(_, code)| code);
        Ok(Self { source, includes, locals, dependencies, inputs, settings })
    }

    pub(super) fn all_code(&self) -> Vec<&Code> {
        let mut all: Vec<_> = self.locals.iter().map(|(_, it)| it).chain(&self.inputs).collect();
        let mut bodies = vec![&self.settings];
        bodies.extend(self.includes.iter().chain(&self.dependencies).map(|it| &it.body));
        while let Some(body) = bodies.pop() {
            all.extend(body.attributes.iter().map(|(_, it)| it));
            bodies.extend(body.blocks.iter().map(|it| &it.body));
        }
        all
    }

    /// Whether it is a template for `terragrunt.stack.hcl`, which gives it `values`.
    pub(crate) fn needs_values(&self) -> bool {
        let mut references = self.all_code().into_iter().flat_map(|it| &it.expression.references);
        references.any(|it| it.root == Key::new("values"))
    }

    pub(crate) fn has_includes(&self) -> bool {
        !self.includes.is_empty()
    }
}

impl Body {
    /// The parser's limit on nesting bounds the recursion.
    fn read(all: Vec<Member<'_>>, file: &SourceFile) -> Self {
        let mut body = Self::default();
        for Member { name, range, expression, labels, body: inner } in all {
            if let Some(schema::Expression::Native(syntax)) = expression {
                body.attributes.push((Key::new(&name), Code::new(syntax, file)));
            }
            let Some(inner) = inner.as_ref().map(members) else { continue };
            let path = inner.iter().find(|it| {
                matches!((&*name, &*it.name), ("include", "path") | ("terraform", "source"))
            });
            let branches = match path.and_then(|it| it.expression) {
                Some(schema::Expression::Native(syntax)) => Branch::all(syntax, file),
                _ => Vec::new(),
            };
            body.blocks.push(Block {
                kind: Key::new(&name),
                label: labels.first().map(|it| Key::new(it)),
                span: file.span(range.start..range.start + name.len()),
                body: Self::read(inner, file),
                branches,
            });
        }
        body
    }
}

pub(super) fn error(message: impl Into<String>) -> Diagnostic {
    Diagnostic::error("module-terragrunt", message)
}

/// Checks the names at the top of a file.
fn check(all: &[Member<'_>], file: &SourceFile) -> Result<(), Diagnostics> {
    let is_block = |name: &str| SINGLE_BLOCKS.contains(&name) || NAMED_BLOCKS.contains(&name);
    for (at, Member { name, range, body, labels, .. }) in all.iter().enumerate() {
        let (problem, hint) = match (body.is_some(), is_block(name), ATTRIBUTES.contains(&&**name))
        {
            (true, false, true) => ("is not a block", format!("write `{name} = …`")),
            (false, true, false) => ("is a block", "remove the `=`".to_owned()),
            (_, false, false) => {
                let known = ATTRIBUTES.into_iter().chain(SINGLE_BLOCKS).chain(NAMED_BLOCKS);
                let hint = did_you_mean(name, known).map(|it| format!("did you mean `{it}`?"));
                ("is no setting of Terragrunt", hint.unwrap_or("move it into `locals`".into()))
            }
            _ if name != "dependency"
                && all[..at].iter().any(|it| it.name == *name && it.labels == *labels) =>
            {
                ("is written twice", "join them, or remove one".to_owned())
            }
            _ => continue,
        };
        let span = file.span(range.start..range.start + name.len());
        return Err(error(format!("`{name}` {problem}")).at(span, "").hint(hint).into());
    }
    Ok(())
}

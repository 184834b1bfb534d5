//! Hides the secrets in the variables and the locals of layered projects and Terraform.

use std::borrow::Cow;

use strata_repository::input;
use strata_site::Row;
use strata_site::records::SENSITIVE;
use strata_site::secrets::without_texts;
use strata_syntax::schema::{Body, Schema};
use strata_syntax::{ast, json, parse_body, parse_expression};
use strata_value::{Value, secret_content};
use strata_workspace::Workspace;

use super::{Disclosure, ShownRows, ShownValues, ShownVariable};

/// A `variable` block as it is written.
pub(crate) struct HclVariable<'f> {
    /// That of its module, without symbolic links.
    pub directory: &'f str,
    pub file: &'f str,
    pub name: &'f str,
    pub ty: Option<&'f str>,
    pub default: Option<&'f str>,
    pub description: Option<String>,
}

/// Returns the start of a type, such as `list(object`. The rest may have defaults.
pub(crate) fn shown_hcl_type(ty: &str) -> &str {
    ty.split(['{', '"']).next().unwrap_or(ty).trim_end_matches('(')
}

/// Returns the `description` of a block, unless that has a secret.
pub(crate) fn shown_description(description: Option<String>) -> String {
    description.filter(|it| !secret_content::is_secret(it)).unwrap_or_default()
}

impl Disclosure<'_> {
    /// Describes a variable. With `members`, the values are those at that path in it, if the hosts have any.
    pub(crate) fn hcl_variable(
        &self,
        variable: HclVariable<'_>,
        members: &[&str],
    ) -> ShownVariable {
        let HclVariable { directory, file, name, ty, default, description } = variable;
        let fleet = self.workspace.and_then(|site| {
            let shared = site.kind().modules()?.fleet_of_shared_file(site, &self.open_file);
            shared.or_else(|| site.fleet_of_root(directory))
        });
        let values = match fleet {
            Some(fleet) => self.look_up(fleet, name, members),
            None => self.evaluate(directory, "var", name),
        };
        let mut shown = ShownVariable {
            ty: ty.map(str::to_owned),
            default: default.map(str::to_owned),
            documentation: shown_description(description),
            values,
        };
        if self.is_open(file) {
            return shown;
        }
        let is_declared = self.workspace.is_some_and(|it| is_sensitive(it, directory, name));
        let is_hidden = |code: &&str| is_declared || self.judge().is_in_code(name, code);
        let mut secrets = Vec::new();
        // `optional(string, "…")` has a default too.
        if let Some(ty) = ty.filter(is_hidden).filter(|it| !literals(it).is_empty()) {
            secrets.extend(literals(ty));
            shown.ty = Some(without_attributes(ty));
        }
        if let Some(default) = default.filter(is_hidden) {
            secrets.extend(literals(default));
            shown.default = Some(SENSITIVE.to_owned());
        }
        shown.documentation = without_texts(&shown.documentation, &secrets);
        shown
    }

    /// Lists the values of a local.
    pub(crate) fn hcl_local(&self, directory: &str, name: &str) -> ShownValues {
        self.evaluate(directory, "local", name)
    }

    /// Returns the code of a local if some of its values are unknown, unless it may have a secret.
    pub(crate) fn hcl_code<'c>(
        &self,
        name: &str,
        code: &'c str,
        values: &ShownValues,
    ) -> Option<&'c str> {
        let ShownValues::Rows(shown) = values else { return None };
        let unknown = Value::string(strata_terraform::placeholder(&[]));
        let is_unknown = |row: &Row| {
            row.state.value().is_none_or(|it| it.leaves().any(|(_, leaf)| *leaf == unknown))
        };
        let may_be_secret = values.has_secret()
            || code.contains("sensitive")
            || self.judge().is_in_code(name, code);
        let is_wanted = shown.rows.is_empty() || shown.rows.iter().any(is_unknown);
        (is_wanted && !may_be_secret).then_some(code)
    }

    fn evaluate(&self, directory: &str, kind: &str, name: &str) -> ShownValues {
        let Some(site) = self.workspace else { return ShownValues::None };
        let fleet = match site.kind().modules().map(|modules| modules.fleet_for(site, directory)) {
            Some(Ok(Some(fleet))) => fleet,
            Some(Ok(None)) => return ShownValues::InvalidCode,
            Some(Err(_)) | None => return ShownValues::None,
        };
        match fleet.rows_of_name(directory, &format!("{kind}.{name}"), self.judge()) {
            Some(rows) => {
                ShownValues::Rows(ShownRows::new(fleet, self.without_guesses(name, rows)))
            }
            None => ShownValues::TooManyHosts,
        }
    }
}

/// Whether any file of a module declares a variable as sensitive or ephemeral.
fn is_sensitive(workspace: &Workspace, directory: &str, name: &str) -> bool {
    workspace.module_files(directory).iter().any(|path| {
        let Ok(Some(bytes)) = workspace.files().read(path, input::MAX_BYTES) else { return false };
        let Ok(text) = strata_codec::decode(path, bytes.into_vec()) else { return false };
        if !text.contains(name) {
            false
        } else if path.to_ascii_lowercase().ends_with(".json") {
            marks_variable(&Body::of_json(&json::parse(&*text)), &text, name)
        } else {
            marks_variable(&Body::of_tree(&parse_body(&*text)), &text, name)
        }
    })
}

fn marks_variable(body: &Body<'_>, text: &str, name: &str) -> bool {
    let mut blocks = body.partial_content(&Schema::new().block("variable", ["name"])).0.blocks;
    blocks.retain(|block| block.labels.iter().any(|it| it.value == name));
    blocks.iter().flat_map(|block| block.body.just_attributes().0).any(|attribute| {
        let code = attribute.expression.and_then(|it| text.get(it.range()));
        matches!(&*attribute.name, "sensitive" | "ephemeral") && code != Some("false")
    })
}

/// Turns `list(object({ pin = optional(number, 1) }))` into `list(object({…}))`.
fn without_attributes(ty: &str) -> String {
    match ty.split_once('{') {
        Some((start, _)) => format!("{start}{{…}}{}", ")".repeat(start.matches('(').count())),
        None => SENSITIVE.to_owned(),
    }
}

/// Lists the numbers and the strings without interpolation in an expression.
fn literals(code: &str) -> Vec<String> {
    // A heredoc ends with a line break.
    let tree = parse_expression(format!("{code}\n"));
    let mut all = Vec::new();
    for node in tree.root().descendants() {
        if let Some(template) = ast::Template::cast(node) {
            all.extend(template.literal().map(Cow::into_owned));
        } else if ast::Literal::cast(node).is_some() && node.text().starts_with(char::is_numeric) {
            all.push(node.text().to_owned());
        }
    }
    all
}

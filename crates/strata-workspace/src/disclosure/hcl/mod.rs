//! Hides the secrets in the variables and the locals of layered projects and Terraform.
//!
//! Two judges must agree that a value is plain. The [search](flow) reads the text of the modules, so it also finds a use
//! that only a provider would evaluate. The evaluation of the hosts finds the ways that the search does not follow.

mod flow;
mod suspects;
mod templates;
mod uses;

use std::borrow::Cow;

use strata_puppet::follow::Share;
use strata_site::records::{MAY_BE_SECRET, SENSITIVE};
use strata_site::secrets::{Prose, shown_code};
use strata_syntax::{ast, parse_expression};
use strata_value::secret_content;

use super::{Disclosure, ShownRows, ShownValues, ShownVariable};
use crate::Workspace;
use flow::Concealment;

/// A `variable` block as it is written.
pub struct HclVariable<'f> {
    /// That of its module, without symbolic links.
    pub directory: &'f str,
    pub file: &'f str,
    pub name: &'f str,
    pub ty: Option<&'f str>,
    pub default: Option<&'f str>,
    pub description: Option<String>,
}

/// Returns the start of a type, such as `list(object`. The rest may have defaults.
pub fn shown_hcl_type(ty: &str) -> &str {
    ty.split(['{', '"']).next().unwrap_or(ty).trim_end_matches('(')
}

/// Returns the `description` of a block, unless that has a secret.
pub fn shown_description(description: Option<String>) -> String {
    description.filter(|it| !secret_content::is_secret(it)).unwrap_or_default()
}

impl Disclosure<'_> {
    /// Describes a variable. With `members`, the values are those at that path in it, if the hosts have any.
    pub fn hcl_variable(&self, variable: HclVariable<'_>, members: &[&str]) -> ShownVariable {
        let HclVariable { directory, file, name, ty, default, description } = variable;
        let address = format!("var.{name}");
        let mut concealment = self.concealment(directory, &address);
        let whole = self.hcl_values(directory, &address, concealment);
        let hidden = match &whole {
            ShownValues::None => Share::None,
            ShownValues::Rows(shown) => shown.hidden_share(),
            ShownValues::InvalidCode | ShownValues::TooManyHosts => Share::Part,
        };
        let mut values =
            self.values_of_member(&whole, directory, name, members, concealment).unwrap_or(whole);
        if !self.is_open(file) {
            concealment.possibly = concealment.possibly.max(hidden);
        }
        let must_hide = |code: &str| must_hide(name, code, concealment);

        let mut documentation = Prose::new(shown_description(description), None);
        for code in [default, ty].into_iter().flatten().filter(|it| must_hide(it)) {
            documentation.hide_literals(&literals(code), || true);
            documentation.hide_cryptic_words(|word| code.contains(word));
            values.hide_copies_of(code);
        }
        let shown_type = |ty: &str| {
            // `optional(string, "…")` has a default too.
            let has_default = ty.contains("optional(") && !literals(ty).is_empty();
            if has_default && must_hide(ty) { without_attributes(ty) } else { ty.to_owned() }
        };
        ShownVariable {
            ty: ty.map(shown_type),
            default: default.map(|it| if must_hide(it) { SENSITIVE } else { it }.to_owned()),
            documentation: documentation.text,
            values,
        }
    }

    /// Lists the values of a local. Its expression is never shown, because only evaluation can tell a secret in that.
    pub fn hcl_local(&self, directory: &str, name: &str) -> ShownValues {
        let address = format!("local.{name}");
        self.hcl_values(directory, &address, self.concealment(directory, &address))
    }

    fn concealment(&self, directory: &str, address: &str) -> Concealment {
        let Some(workspace) = self.project() else {
            return Concealment::default();
        };
        let (mut concealment, carriers) = flow::follow(workspace, directory, address);
        // A half-typed line is missing from the code that was searched.
        if self.set_aside.iter().any(|part| carriers.iter().any(|it| part.reads(it))) {
            concealment.possibly = Share::Whole;
        }
        concealment
    }

    fn hcl_values(&self, directory: &str, address: &str, concealment: Concealment) -> ShownValues {
        let Some(workspace) = self.project() else { return ShownValues::None };
        let (kind, name) = address.split_once('.').unwrap_or_default();
        if kind == "var"
            && let Some(fleet) = workspace.fleet_of_root(directory)
        {
            return self.judge_input(name, ShownRows::of_key(fleet, name), concealment);
        }
        let Ok(fleet) = workspace.fleet_around(directory.as_ref()) else {
            return ShownValues::None;
        };
        let Some(layered) = fleet.layered() else { return ShownValues::None };
        if workspace.has_invalid_configuration() {
            return ShownValues::InvalidCode;
        }
        let names = workspace.settings().secret_names();
        let share = |directory: &str, address: &str| {
            self.concealment(directory, address).without_named_members()
        };
        let Some(evaluated) = layered.rows_in_module(directory, address, names, share) else {
            return ShownValues::TooManyHosts;
        };
        let mut shown = ShownRows::new(fleet, evaluated.rows);
        if evaluated.has_guess {
            shown.placeholder = MAY_BE_SECRET;
        }
        if !self.set_aside.is_empty() {
            shown.hide_unfamiliar();
        }
        self.judge(name, shown, concealment)
    }

    /// Only the variables of a root module can be looked up in parts. A member is hidden wherever it is in the `whole`.
    fn values_of_member(
        &self,
        whole: &ShownValues,
        directory: &str,
        name: &str,
        members: &[&str],
        mut concealment: Concealment,
    ) -> Option<ShownValues> {
        let workspace = self.project().filter(|_| !members.is_empty())?;
        let fleet = workspace.fleet_of_root(directory)?;
        let shown =
            ShownRows::of_member(&fleet, name, members, workspace.settings().secret_names())?;
        if whole.hides_member(members) {
            concealment.possibly = Share::Whole;
        }
        Some(self.judge_input(name, shown, concealment))
    }

    /// Judges values that were looked up, and so have not been through an evaluation.
    fn judge_input(
        &self,
        name: &str,
        mut shown: ShownRows,
        concealment: Concealment,
    ) -> ShownValues {
        if concealment.surely < Share::Whole {
            self.hide_made_secrets(name, &mut shown);
        }
        self.judge(name, shown, concealment)
    }

    fn judge(&self, name: &str, mut shown: ShownRows, concealment: Concealment) -> ShownValues {
        if concealment.surely == Share::Whole {
            shown.hide_all();
        } else {
            shown.hide_on_guess(concealment.at_most());
        }
        self.finish(name, shown)
    }

    fn project(&self) -> Option<&Workspace> {
        self.workspace.filter(|it| it.project().is_some())
    }
}

/// Whether to hide some code in the declaration of a variable.
fn must_hide(name: &str, code: &str, concealment: Concealment) -> bool {
    let is_guessed = match concealment.at_most() {
        Share::None => false,
        Share::Part => code.contains('"') || code.contains("<<"),
        Share::Whole => !matches!(code, "true" | "false" | "null"),
    };
    concealment.surely == Share::Whole || is_guessed || shown_code(name, code) == SENSITIVE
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

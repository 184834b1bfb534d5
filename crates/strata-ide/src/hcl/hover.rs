//! Describes a variable, a local, an output or a function.

use std::sync::{Arc, LazyLock};

use strata_eval::Functions;
use strata_files::{Files, Memory};
use strata_puppet::follow::Share;
use strata_site::records::SENSITIVE;
use strata_site::secrets::{Prose, shown_code};
use strata_site::{AnyFleet, Row, State};
use strata_value::secret_content;
use strata_workspace::SecretUses;

use super::Subject;
use super::file::{Declaration, HclFile, literals};
use super::modules::{Modules, Target};
use crate::kind::FileKind;
use crate::request::{Request, excerpt};
use crate::values::Placeholders;
use crate::{Hover, values};

/// A machine without files, for the descriptions of Terraform's functions.
struct NoHost(Memory);

impl strata_terraform::Host for NoHost {
    fn files(&self) -> &dyn Files {
        &self.0
    }
}

/// Returns the functions that the open file can call.
pub(super) fn functions(request: &Request<'_>) -> &'static Functions {
    static OF_TERRAFORM: LazyLock<Arc<Functions>> = LazyLock::new(|| {
        strata_terraform::functions(Arc::new(NoHost(Memory::default())), ".", Arc::default())
    });
    static OF_PROJECTS: LazyLock<Functions> =
        LazyLock::new(strata_manifest::outline::all_functions);
    if request.kind == FileKind::Hcl && request.project().is_some() {
        &OF_PROJECTS
    } else {
        &OF_TERRAFORM
    }
}

pub(crate) fn hover(request: &Request<'_>, offset: usize) -> Option<Hover> {
    let modules = Modules::new(request);
    if let Some((_, file)) = modules.own()
        && let Some(range) = file.calls.iter().find(|it| it.start <= offset && offset <= it.end)
    {
        let described = describe_function(request, file.text_of(range))?;
        return Some(Hover { range: range.clone(), language: "hcl", ..described });
    }
    let Subject { range, targets, .. } = modules.subject(offset)?;
    let described = targets.iter().find_map(|target| modules.describe(target));
    // A CCM document has keys, and no module.
    let of_key = || {
        let fleet =
            request.project()?.fleet_around(request.path).ok().filter(|_| targets.is_empty())?;
        let values =
            values::of_key(request, &*fleet, request.text.get(range.clone())?, "(not found)");
        Some(Hover { values: values.lines, ..Hover::default() })
    };
    Some(Hover { language: "hcl", range: range.clone(), ..described.or_else(of_key)? })
}

fn describe_function(request: &Request<'_>, name: &str) -> Option<Hover> {
    let function = functions(request).get(name.trim_start_matches("core::").into())?;
    let mut paragraphs = vec![function.description().to_owned()];
    for parameter in function.parameters().filter(|it| !it.description.is_empty()) {
        paragraphs.push(format!("`{}`: {}", parameter.name, parameter.description));
    }
    let documentation = paragraphs.join("\n\n");
    Some(Hover { declaration: function.signature(name), documentation, ..Hover::default() })
}

/// What the hosts get.
#[derive(Default)]
struct Values {
    lines: Vec<String>,
    /// How much of that may be a secret. A default may be the same.
    hidden: Share,
}

impl Values {
    fn unknown(reason: &str) -> Self {
        Self { lines: vec![reason.to_owned()], hidden: Share::Part }
    }
}

impl Modules<'_> {
    fn describe(&self, target: &Target) -> Option<Hover> {
        let module = self.load(&target.directory);
        let (file, declaration) = module.declaration(&target.address)?;
        let description = file.string_of(declaration, "description");
        let description = description.filter(|it| !secret_content::is_secret(it));
        let mut documentation = Prose::new(description.unwrap_or_default(), None);
        let mut uses = self.secret_uses(target);
        let values = self.values(target, &uses).unwrap_or_default();
        // The hovered file is on the screen anyway.
        if self.own().is_none_or(|(_, own)| own.path != file.path) {
            uses.guess = uses.guess.max(values.hidden);
        }
        let lines = match target.address.split_once('.')? {
            ("var", name) => {
                for range in ["default", "type"].iter().filter_map(|it| declaration.value_of(it)) {
                    let code = file.text_of(range);
                    let is_hidden = || hides(name, code, &uses);
                    documentation.hide_literals(literals(code), is_hidden);
                    documentation.hide_cryptic_words(|word| code.contains(word) && is_hidden());
                }
                variable(file, declaration, name, &uses)
            }
            // Its expression may hold a secret that only evaluation can tell.
            _ => target.address.clone(),
        };
        Some(Hover {
            declaration: excerpt(&lines),
            documentation: documentation.text.trim().to_owned(),
            values: values.lines,
            ..Hover::default()
        })
    }

    fn secret_uses(&self, target: &Target) -> SecretUses {
        let Some(project) = self.request.project() else { return SecretUses::default() };
        let mut uses = project.secret_uses(&target.directory, &target.address);
        // A half-typed line is missing from the code that was searched.
        for repair in &self.request.repairs {
            let reads =
                |name: &String| ["var", "local"].iter().any(|it| repair.has_reference(it, name));
            if repair.has_word("sensitive") || uses.carriers.iter().any(reads) {
                uses.guess = Share::Whole;
            }
        }
        uses
    }

    fn values(&self, target: &Target, uses: &SecretUses) -> Option<Values> {
        let request = self.request;
        let (kind, name) =
            target.address.split_once('.').filter(|(it, _)| ["var", "local"].contains(it))?;
        if kind == "var"
            && let Some(fleet) = self.fleet_of_root(&target.directory)
        {
            let (rows, is_guess) = if uses.is_secret {
                (values::rows_of(&*fleet, name), false)
            } else {
                values::judged_rows(request, &*fleet, name)
            };
            return Some(self.table(&*fleet, name, rows, uses, is_guess));
        }
        if !request.repairs.is_empty() {
            return Some(Values::unknown("(unknown while an open file has a syntax error)"));
        }
        let workspace = request.project()?;
        let fleet = workspace.fleet_around(target.directory.as_ref()).ok()?;
        let names = workspace.settings().secret_names();
        let Some(rows) = fleet.layered()?.rows_in_module(&target.directory, &target.address, names)
        else {
            return Some(Values::unknown(
                "(too many hosts differ; `strata catalog --explain` shows one)",
            ));
        };
        Some(self.table(&*fleet, name, rows, uses, false))
    }

    fn table(
        &self,
        fleet: &dyn AnyFleet,
        name: &str,
        mut rows: Vec<Row>,
        uses: &SecretUses,
        mut is_guess: bool,
    ) -> Values {
        for row in &mut rows {
            if uses.is_secret {
                row.hide();
            } else {
                is_guess |= row.hide_on_guess(uses.guess);
            }
        }
        let placeholders = Placeholders::new("(not set)", is_guess);
        let hidden = |row: &Row| match &row.state {
            State::Value(value) if !value.marks().is_empty() => Share::Whole,
            State::Failed(_) => Share::Part,
            _ => Share::None,
        };
        Values {
            lines: values::table(self.request, fleet, name, &rows, placeholders).lines,
            hidden: rows.iter().map(hidden).max().unwrap_or_default(),
        }
    }
}

/// Whether to hide some code in the declaration of a variable.
fn hides(name: &str, code: &str, uses: &SecretUses) -> bool {
    let is_guessed = match uses.guess {
        Share::None => false,
        Share::Part => code.contains('"') || code.contains("<<"),
        Share::Whole => !matches!(code, "true" | "false" | "null"),
    };
    uses.is_secret || is_guessed || shown_code(name, code) == SENSITIVE
}

fn variable(file: &HclFile, declaration: &Declaration, name: &str, uses: &SecretUses) -> String {
    let value = |name| declaration.value_of(name).map(|range| file.text_of(range));
    let mut text = format!("var.{name}");
    if let Some(ty) = value("type") {
        // `optional(string, "…")` has a default too.
        let has_default = ty.contains("optional(") && !literals(ty).is_empty();
        let is_hidden = has_default && hides(name, ty, uses);
        match ty.split_once('{').filter(|_| is_hidden) {
            Some((start, _)) => {
                text.extend([": ", start, "{…}", &")".repeat(start.matches('(').count())]);
            }
            None => text.extend([": ", ty]),
        }
    }
    if let Some(default) = value("default") {
        text.extend([" = ", if hides(name, default, uses) { SENSITIVE } else { default }]);
    }
    text
}

//! Reads the projects of `atlantis.yaml` (Atlantis, "Repo Level atlantis.yaml Config" and "Custom Workflows").
//!
//! A project gets its `workspace`, and the `-var-file` and `-var` options of its workflow.

use strata_codec::Limits;
use strata_codec::yaml::{self, Flavor};
use strata_diagnostics::Diagnostics;
use strata_files::path;
use strata_value::Value;

use super::{ATLANTIS_FILE, StackDefinition, Survey};
use crate::arguments::{Setting, settings_in};
use crate::declarations::source;

/// Lists the projects that are Terraform modules. Each has only the variable files that its workflow names.
pub(super) fn projects(survey: &Survey<'_>) -> Result<Vec<StackDefinition>, Diagnostics> {
    let path = survey.repository.locate(ATLANTIS_FILE);
    if !survey.files.exists(&path) {
        return Ok(Vec::new());
    }
    let file = source(&**survey.files, &path, survey.sources)?;
    file.hide_values();
    let document = yaml::read(&file, Flavor::Goccy, &Limits::default())?.value;
    let mut stacks = Vec::new();
    for project in elements(document.member("projects")) {
        stacks.extend(stack_of_project(project, &document, survey));
    }
    Ok(stacks)
}

/// Returns the stack of a project, or `None` if its directory has no module or is a unit of Terragrunt.
fn stack_of_project(
    project: &Value,
    document: &Value,
    survey: &Survey<'_>,
) -> Option<StackDefinition> {
    let mut stack = StackDefinition::new(string_at(project, "dir").unwrap_or("."));
    if !survey.modules.contains_key(&*stack.directory) || survey.has_unit_file(&stack.directory) {
        return None;
    }
    let name = string_at(project, "name");
    let workspace = string_at(project, "workspace").unwrap_or("default");
    let workflow = string_at(project, "workflow").unwrap_or("default");
    let steps = elements(value_at(document, &["workflows", workflow, "plan", "steps"]));
    let mut settings: Vec<_> = steps.flat_map(settings_of_step).collect();
    // The built-in step `plan` adds this file.
    settings.push(Setting::File("env/$WORKSPACE.tfvars".to_owned()));
    let environment =
        [("WORKSPACE", workspace), ("PROJECT_NAME", name.unwrap_or_default()), ("DIR", ".")];
    for setting in settings {
        match setting {
            Setting::File(file) => add_file(&mut stack, &expanded(file, &environment), survey),
            Setting::Variable(assignment) => {
                let mut assignment = expanded(assignment, &environment);
                // Only the server knows its other environment variables. A name alone has an unknown value.
                if assignment.contains('$') {
                    assignment.truncate(assignment.find('=').unwrap_or(0));
                }
                stack.vars.push(assignment);
            }
        }
    }
    stack.workspace = Some(workspace.to_owned());
    Some(match name {
        Some(name) => StackDefinition { name: name.to_owned(), ..stack },
        None if workspace == "default" => stack,
        None => stack.labeled(workspace),
    })
}

/// Returns the projects of one root module. A project without variable files gets the files of the
/// guess that it names.
///
/// The reason is that a workflow on the server may pass variable files too.
pub(super) fn with_guessed_files(
    projects: &[&StackDefinition],
    guessed: &[StackDefinition],
) -> Vec<StackDefinition> {
    let mut stacks = Vec::new();
    for &project in projects {
        let mut stack = project.clone();
        if project.var_files.is_empty()
            && let Some(guess) = guessed.iter().find(|guess| names_guess(project, guess))
        {
            stack.var_files.clone_from(&guess.var_files);
        }
        stacks.push(stack);
    }
    stacks
}

/// Whether a project names a guessed stack. For example, the workspace `live` and the name
/// `app-live` both name `app:live`.
fn names_guess(project: &StackDefinition, guess: &StackDefinition) -> bool {
    let label = guess.name.rsplit([':', '/']).next();
    label == project.workspace.as_deref() || label == project.name.rsplit(['-', '_', '/']).next()
}

/// Finds the `-var` and `-var-file` options in a step of a workflow.
fn settings_of_step(step: &Value) -> Vec<Setting> {
    let extra_arguments = elements(value_at(step, &["plan", "extra_args"]));
    let mut words: Vec<_> = extra_arguments.filter_map(Value::as_str).collect();
    // `run` is a command, or an object with one.
    if let Some(run) = step.member("run") {
        words.extend(run.as_str().or(string_at(run, "command")));
    }
    // Atlantis gives both to a shell.
    settings_in(&words.join(" "))
}

/// Replaces `$NAME` and `${NAME}` with the value of each variable.
fn expanded(mut text: String, environment: &[(&str, &str)]) -> String {
    for (name, value) in environment {
        text = text.replace(&format!("${{{name}}}"), value).replace(&format!("${name}"), value);
    }
    text
}

/// Adds a variable file if the repository has it. The server may have further files, such as one with secrets.
fn add_file(stack: &mut StackDefinition, name: &str, survey: &Survey<'_>) {
    let file = path::join(&stack.directory, name);
    if !path::is_absolute(&file)
        && survey.files.exists(&survey.repository.locate(&file))
        && !stack.var_files.contains(&file)
    {
        stack.var_files.push(file);
    }
}

/// Follows a path of keys into nested objects.
fn value_at<'v>(mut value: &'v Value, keys: &[&str]) -> Option<&'v Value> {
    for key in keys {
        value = value.member(key)?;
    }
    Some(value)
}

fn string_at<'v>(value: &'v Value, key: &str) -> Option<&'v str> {
    value.member(key)?.as_str()
}

/// Lists the elements of a list. A missing value, or one of another type, has none.
fn elements(list: Option<&Value>) -> impl Iterator<Item = &Value> {
    list.and_then(Value::as_seq).into_iter().flatten()
}

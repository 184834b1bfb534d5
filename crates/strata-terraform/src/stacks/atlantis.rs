//! Reads the projects of `atlantis.yaml` (Atlantis, "Repo Level atlantis.yaml Config" and "Custom Workflows").
//!
//! A project gets its `workspace`, and the `-var-file` and `-var` options of its workflow.

use strata_codec::Limits;
use strata_codec::yaml::{self, Flavor};
use strata_diagnostics::Diagnostics;
use strata_files::path;
use strata_value::{Key, Value};

use super::{ATLANTIS_FILE, StackDefinition, Survey};
use crate::arguments::{Setting, settings_in};
use crate::declarations::source;

/// Lists the projects that are Terraform modules. They have only the variable files that the file names.
pub(super) fn projects(survey: &Survey<'_>) -> Result<Vec<StackDefinition>, Diagnostics> {
    let path = survey.repository.locate(ATLANTIS_FILE);
    if !survey.files.exists(&path) {
        return Ok(Vec::new());
    }
    let file = source(&**survey.files, &path, survey.sources)?;
    file.hide_values();
    let root = yaml::read(&file, Flavor::Goccy, &Limits::default())?.value;
    let mut stacks = Vec::new();
    for project in elements(at(&root, &["projects"])) {
        let text = |name| at(project, &[name]).and_then(Value::as_str);
        let mut stack = StackDefinition::new(text("dir").unwrap_or("."));
        if !survey.modules.contains_key(&*stack.directory)
            || survey.listing.terragrunt_units.contains(&stack.directory)
        {
            continue;
        }
        let workspace = text("workspace").unwrap_or("default");
        let workflow = text("workflow").unwrap_or("default");
        let steps = elements(at(&root, &["workflows", workflow, "plan", "steps"]));
        let mut settings: Vec<_> = steps.flat_map(settings_of_step).collect();
        // The built-in step `plan` adds this one.
        settings.push(Setting::File("env/$WORKSPACE.tfvars".to_owned()));
        let environment = [
            ("WORKSPACE", workspace),
            ("PROJECT_NAME", text("name").unwrap_or_default()),
            ("DIR", "."),
        ];
        for setting in settings {
            match setting {
                Setting::File(name) => add_file(&mut stack, &expanded(name, &environment), survey),
                Setting::Variable(assignment) => {
                    let mut assignment = expanded(assignment, &environment);
                    // Only the server knows its other variables.
                    if assignment.contains('$') {
                        assignment.truncate(assignment.find('=').unwrap_or(0));
                    }
                    stack.vars.push(assignment);
                }
            }
        }
        stack.workspace = Some(workspace.to_owned());
        stacks.push(match text("name") {
            Some(name) => StackDefinition { name: name.to_owned(), ..stack },
            None if workspace == "default" => stack,
            None => stack.labeled(workspace),
        });
    }
    Ok(stacks)
}

/// A workflow on the server may pass variable files. So a project without any gets those of the guess that it names.
pub(super) fn completed(
    projects: &[&StackDefinition],
    guessed: &[StackDefinition],
) -> Vec<StackDefinition> {
    let mut stacks: Vec<_> = projects.iter().copied().cloned().collect();
    for stack in stacks.iter_mut().filter(|it| it.var_files.is_empty()) {
        let is_meant = |guess: &&StackDefinition| {
            let label = guess.name.rsplit([':', '/']).next();
            label == stack.workspace.as_deref()
                || label == stack.name.rsplit(['-', '_', '/']).next()
        };
        if let Some(guess) = guessed.iter().find(is_meant) {
            stack.var_files.clone_from(&guess.var_files);
        }
    }
    stacks
}

fn settings_of_step(step: &Value) -> Vec<Setting> {
    let arguments = elements(at(step, &["plan", "extra_args"])).filter_map(Value::as_str);
    let command = at(step, &["run"]);
    let command = command.and_then(|it| it.as_str().or_else(|| at(it, &["command"])?.as_str()));
    // Atlantis gives both to a shell.
    settings_in(&arguments.chain(command).collect::<Vec<_>>().join(" "))
}

fn expanded(mut text: String, environment: &[(&str, &str)]) -> String {
    for (name, value) in environment {
        text = text.replace(&format!("${{{name}}}"), value).replace(&format!("${name}"), value);
    }
    text
}

/// The server may have files that the repository lacks, such as one with secrets.
fn add_file(stack: &mut StackDefinition, name: &str, survey: &Survey<'_>) {
    let file = path::join(&stack.directory, name);
    if !path::is_absolute(&file)
        && survey.files.exists(&survey.repository.locate(&file))
        && !stack.var_files.contains(&file)
    {
        stack.var_files.push(file);
    }
}

fn at<'v>(value: &'v Value, names: &[&str]) -> Option<&'v Value> {
    names.iter().try_fold(value, |value, name| value.as_map()?.get(Key::new(name)))
}

fn elements(list: Option<&Value>) -> impl Iterator<Item = &Value> {
    list.and_then(Value::as_seq).into_iter().flat_map(|it| it.iter())
}

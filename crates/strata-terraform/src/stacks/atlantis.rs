//! Reads the projects of `atlantis.yaml` (Atlantis, "Repo Level atlantis.yaml Config" and "Custom Workflows").

use strata_codec::Limits;
use strata_codec::yaml::{self, Flavor};
use strata_diagnostics::Diagnostics;
use strata_files::path;
use strata_value::{Key, Value};

use super::{StackDefinition, Survey};
use crate::arguments::var_files;
use crate::declarations::source;

const FILE: &str = "atlantis.yaml";

/// Lists the projects that are Terraform modules. They have only the variable files that the file names.
pub(super) fn projects(survey: &Survey<'_>) -> Result<Vec<StackDefinition>, Diagnostics> {
    let path = survey.repository.locate(FILE);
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
        let mut names: Vec<_> = steps.flat_map(files_of_step).collect();
        // The built-in step `plan` adds this one.
        names.push("env/$WORKSPACE.tfvars".to_owned());
        for mut name in names {
            for (variable, value) in [
                ("WORKSPACE", workspace),
                ("PROJECT_NAME", text("name").unwrap_or_default()),
                ("DIR", "."),
            ] {
                name = name
                    .replace(&format!("${{{variable}}}"), value)
                    .replace(&format!("${variable}"), value);
            }
            let file = path::join(&stack.directory, &name);
            // The server may have others, such as one with secrets.
            if !path::is_absolute(&file)
                && survey.files.exists(&survey.repository.locate(&file))
                && !stack.var_files.contains(&file)
            {
                stack.var_files.push(file);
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

fn files_of_step(step: &Value) -> Vec<String> {
    let arguments = elements(at(step, &["plan", "extra_args"])).filter_map(Value::as_str);
    let command = at(step, &["run"]);
    let command = command.and_then(|it| it.as_str().or_else(|| at(it, &["command"])?.as_str()));
    // Atlantis gives both to a shell.
    let words = arguments.chain(command).flat_map(str::split_whitespace);
    var_files(words.map(|it| it.replace(['"', '\''], "")).collect())
}

fn at<'v>(value: &'v Value, names: &[&str]) -> Option<&'v Value> {
    names.iter().try_fold(value, |value, name| value.as_map()?.get(Key::new(name)))
}

fn elements(list: Option<&Value>) -> impl Iterator<Item = &Value> {
    list.and_then(Value::as_seq).into_iter().flat_map(|it| it.iter())
}

//! The functions that Terragrunt adds to those of Terraform (Terragrunt, "Functions").

use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_eval::{Accepts, Custom, Function, FunctionError, Functions, OwnedParameter};
use strata_files::{Files as _, path};
use strata_value::{Type, Value, convert};

use super::code::READ_CONFIG;
use super::result::Event;
use super::session::Session;
use super::{Guess, UNIT_FILE, evaluate, resolved};
use crate::installed::allows_all;
use crate::limits::MAX_READ_CONFIGS;
use crate::stacks::{below, from_directory};
use crate::variable_files::{values_in, variable_file};
use crate::{Host as _, MentionKind, functions::json_text};

/// Only a cloud, a program or the machine that plans could answer these.
const UNKNOWN: [&str; 12] = [
    "deep_merge",
    "get_aws_account_alias",
    "get_aws_account_id",
    "get_aws_caller_identity_arn",
    "get_aws_caller_identity_user_id",
    "get_default_retryable_errors",
    "get_platform",
    "get_terraform_cli_args",
    "get_terraform_command",
    "get_working_dir",
    "mark_glob_as_read",
    "pathexpand",
];

const COMMANDS: [(&str, &str); 4] = [
    ("get_terraform_commands_that_need_input", "apply import init plan refresh"),
    ("get_terraform_commands_that_need_locking", "apply destroy import plan refresh taint untaint"),
    ("get_terraform_commands_that_need_parallelism", "apply plan destroy"),
    ("get_terraform_commands_that_need_vars", "apply console destroy import plan push refresh"),
];

/// What the functions in one file know.
pub(super) struct Place {
    pub session: Arc<Session>,
    /// The directory of the unit, or that of a file of `read_terragrunt_config`.
    pub directory: String,
    /// The names and the directories of the includes. In an included file, that is the only one.
    pub includes: Vec<(String, Option<String>)>,
}

type Outcome = Result<Value, FunctionError>;

pub(super) fn table(place: Place) -> Functions {
    let mut table = Table { functions: Functions::new(), place: Arc::new(place) };
    table.define("get_terragrunt_dir", |place, _| Ok(Value::text(&place.directory)));
    table.define("get_original_terragrunt_dir", |place, _| Ok(Value::text(&place.session.unit)));
    table.define("get_repo_root", |place, _| Ok(Value::text(place.top())));
    table.define("get_path_from_repo_root", |place, _| Ok(way(place.top(), &place.directory)));
    table.define("get_path_to_repo_root", |place, _| Ok(way(&place.directory, place.top())));
    table.define("get_parent_terragrunt_dir", |place, it| place.of_include(it, Value::text));
    table.define("path_relative_to_include", |place, arguments| {
        place.of_include(arguments, |parent| way(parent, &place.directory))
    });
    table.define("path_relative_from_include", |place, arguments| {
        place.of_include(arguments, |parent| way(&place.directory, parent))
    });
    table.define("find_in_parent_folders", Place::find_in_parents);
    table.define("get_env", Place::variable);
    table.define(READ_CONFIG, Place::read_config);
    table.define("read_tfvars_file", Place::read_variables);
    table.define("get_terragrunt_source_cli_flag", |_, _| Ok(Value::text("")));
    table.define("constraint_check", |_, arguments| {
        let version = text(arguments, 0)?;
        Ok(Value::bool(allows_all(&text(arguments, 1)?, version.trim_start_matches('v'))))
    });
    table.define("mark_as_read", |place, arguments| {
        place.session.may_read_unseen(
            MentionKind::Function,
            &place.directory,
            &text(arguments, 0)?,
        );
        Ok(arguments[0].clone())
    });
    table.define("sops_decrypt_file", |place, arguments| {
        place.session.may_read_unseen(
            MentionKind::Function,
            &place.directory,
            &text(arguments, 0)?,
        );
        Ok(place.unknown(Event::Unknown("sops_decrypt_file")))
    });
    table.define("run_cmd", |place, arguments| {
        place.session.may_run(&place.directory, arguments);
        Ok(place.unknown(Event::Unknown("run_cmd")))
    });
    for name in UNKNOWN {
        table.define(name, move |place, _| Ok(place.unknown(Event::Unknown(name))));
    }
    for (name, commands) in COMMANDS {
        let list = Value::list(commands.split(' ').map(Value::text).collect::<Vec<_>>());
        table.define(name, move |_, _| Ok(list.clone()));
    }
    table.functions
}

struct Table {
    functions: Functions,
    place: Arc<Place>,
}

impl Table {
    /// As in Terragrunt, each function checks its own arguments. An unknown first one makes the result unknown.
    fn define(
        &mut self,
        name: &'static str,
        body: impl Fn(&Place, &[Value]) -> Outcome + Send + Sync + 'static,
    ) {
        let place = Arc::clone(&self.place);
        let any = OwnedParameter {
            name: "argument".to_owned(),
            description: String::new(),
            ty: Type::Dynamic,
            accepts: Accepts { null: true, unknown: true, dynamic: true, marked: false },
        };
        let function = Custom {
            description: String::new(),
            parameters: Vec::new(),
            variadic: Some(any),
            result: Box::new(|_| Ok(Type::Dynamic)),
            body: Box::new(move |arguments| match body(&place, arguments) {
                Err(_) if arguments.iter().any(|it| !it.is_known()) => Ok(Value::dynamic()),
                result => result,
            }),
        };
        self.functions.insert(name, Function::Custom(Arc::new(function)));
    }
}

impl Place {
    fn top(&self) -> &str {
        &self.session.machine.top
    }

    fn unknown(&self, event: Event) -> Value {
        self.session.notes().events.push(event);
        Value::dynamic()
    }

    fn of_include(&self, arguments: &[Value], result: impl Fn(&str) -> Value) -> Outcome {
        let directory = match &self.includes[..] {
            [] => return Ok(result(&self.directory)),
            [(_, only)] => only,
            all => {
                let hint = "with several includes, pass the name of one";
                let name = text(arguments, 0).map_err(|it| it.hint(hint))?;
                let found = all.iter().find(|(it, _)| *it == name);
                &found.ok_or_else(|| FunctionError::argument(0, "no include has this name"))?.1
            }
        };
        Ok(directory.as_deref().map_or_else(Value::dynamic, result))
    }

    /// The search ends at the top of the repository, so that everybody gets the same result.
    fn find_in_parents(&self, arguments: &[Value]) -> Outcome {
        let name = if arguments.is_empty() { UNIT_FILE.to_owned() } else { text(arguments, 0)? };
        let mut directory = self.directory.as_str();
        while below(self.top(), directory).is_some_and(|it| !it.is_empty()) {
            directory = path::parent(directory);
            let path = resolved(directory, &name);
            // A revision does not have that one.
            if name == ".git" && directory == self.top() || self.session.exists(&path) {
                return Ok(Value::text(&path));
            }
        }
        if arguments.len() > 1 {
            return text(arguments, 1).map(Value::string);
        }
        Err(FunctionError::new("no directory above has this file")
            .detail(format!(
                "it looks for `{name}` above `{}`",
                self.session.display(&self.directory)
            ))
            .hint("correct the name, or pass a fallback"))
    }

    fn variable(&self, arguments: &[Value]) -> Outcome {
        let name = text(arguments, 0)?;
        if let Some(value) = self.session.environment.get(&name) {
            return Ok(Value::text(value));
        }
        if arguments.len() > 1 && self.session.guess == Guess::Defaults {
            self.session.notes().footprint.assumed.insert(name);
            return text(arguments, 1).map(Value::string);
        }
        self.unknown(Event::Unset(name));
        Ok(Value::unknown_not_null(Type::String))
    }

    fn read_config(&self, arguments: &[Value]) -> Outcome {
        let session = &self.session;
        let mut path = resolved(&self.directory, &text(arguments, 0)?);
        if session.is_unavailable(&path) {
            return Ok(self.unknown(Event::Unknown(READ_CONFIG)));
        }
        if session.exists(&resolved(&path, UNIT_FILE)) {
            path = resolved(&path, UNIT_FILE);
        }
        if let Some(default) = arguments.get(1).filter(|_| !session.exists(&path)) {
            return Ok(default.clone());
        }
        let known = session.notes().configs.get(&path).cloned();
        let value = match known {
            Some(value) => {
                value.ok_or_else(|| FunctionError::argument(0, "the file reads itself"))?
            }
            None => self.read_new_config(path)?,
        };
        let notes = &mut *session.notes();
        notes.events.push(Event::Read(notes.traces.of(&value).identity));
        Ok(value)
    }

    fn read_new_config(&self, path: String) -> Outcome {
        let session = &self.session;
        if session.notes().configs.values().filter(|it| it.is_none()).count() == MAX_READ_CONFIGS {
            let message = format!("files read each other more than {MAX_READ_CONFIGS} deep");
            return Err(FunctionError::new(message).code(FunctionError::REFUSED));
        }
        session.notes().configs.insert(path.clone(), None);
        let value = evaluate::for_reader(session, &path);
        let configs = &mut session.notes().configs;
        match &value {
            Ok(value) => configs.insert(path, Some(value.clone())),
            Err(_) => configs.remove(&path),
        };
        value.map_err(unreadable)
    }

    fn read_variables(&self, arguments: &[Value]) -> Outcome {
        let session = &self.session;
        let path = resolved(&self.directory, &text(arguments, 0)?);
        if session.is_unavailable(&path) {
            return Ok(self.unknown(Event::Unknown("read_tfvars_file")));
        }
        let file = variable_file(&**session, &path, &session.checkout.sources);
        let Some(values) = file.and_then(|it| values_in(&it)).map_err(unreadable)? else {
            return Ok(self.unknown(Event::Unknown("read_tfvars_file")));
        };
        let values = Value::object(values);
        session.notes().events.push(Event::Data(values.clone()));
        Ok(json_text(&values))
    }
}

fn way(from: &str, to: &str) -> Value {
    // `from_directory` stops at the root.
    let [from, to] = [from, to].map(|it| path::join(".", it.trim_start_matches('/')));
    Value::string(from_directory(&from, &to))
}

fn text(arguments: &[Value], at: usize) -> Result<String, FunctionError> {
    let argument = arguments.get(at).ok_or_else(|| FunctionError::new("an argument is missing"))?;
    let text = convert(argument, &Type::String).ok().and_then(|it| it.as_str().map(str::to_owned));
    text.ok_or_else(|| FunctionError::argument(at, "it must be a string"))
}

fn unreadable(errors: Diagnostics) -> FunctionError {
    FunctionError::argument(0, "the file is missing or has errors")
        .because(errors.into_iter().collect())
}

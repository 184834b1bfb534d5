//! Implements the functions that Terragrunt adds to Terraform's (Terragrunt, "Functions").
//!
//! Strata runs no command and decrypts no file. Such a function notes the files that it would read, and returns
//! an unknown value.

use std::sync::Arc;

use strata_diagnostics::Diagnostics;
use strata_eval::{Accepts, Custom, Function, FunctionError, Functions, OwnedParameter};
use strata_files::Files as _;
use strata_files::path::{self, from_directory};
use strata_value::{Type, Value, convert};

use super::code::READ_CONFIG;
use super::include::IncludeLocation;
use super::session::Session;
use super::tracer::FunctionEvent;
use super::{EnvFallback, STACK_FILE, UNIT_FILE, evaluate, probe, resolved};
use crate::limits::MAX_READ_CONFIGS;
use crate::review::ANY;
use crate::versions::allows_all;
use crate::{Host as _, MentionKind};

/// The functions whose result is always unknown. Only a cloud, a program or the machine that plans
/// could answer them.
const UNKNOWN_FUNCTIONS: [&str; 12] = [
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

/// The functions that return a constant list of commands, each with that list.
const COMMAND_LISTS: [(&str, &str); 4] = [
    ("get_terraform_commands_that_need_input", "apply import init plan refresh"),
    ("get_terraform_commands_that_need_locking", "apply destroy import plan refresh taint untaint"),
    ("get_terraform_commands_that_need_parallelism", "apply plan destroy"),
    ("get_terraform_commands_that_need_vars", "apply console destroy import plan push refresh"),
];

/// The facts about one file that its functions depend on.
pub(super) struct FunctionContext {
    pub session: Arc<Session>,
    /// The directory of the unit, or of the file that `read_terragrunt_config` reads.
    pub directory: String,
    /// The includes of the file. An included file has just one here: the include that names it.
    pub includes: Vec<IncludeLocation>,
}

type CallResult = Result<Value, FunctionError>;

/// Returns Terragrunt's functions for one file.
pub(super) fn table(context: FunctionContext) -> Functions {
    let mut table = TableBuilder { functions: Functions::new(), context: Arc::new(context) };
    table.define("get_terragrunt_dir", |context, _| Ok(Value::text(&context.directory)));
    table.define("get_original_terragrunt_dir", |context, _| {
        Ok(Value::text(&context.session.unit_directory))
    });
    table.define("get_repo_root", |context, _| Ok(Value::text(context.top())));
    table.define("get_path_from_repo_root", |context, _| {
        Ok(relative_path(context.top(), &context.directory))
    });
    table.define("get_path_to_repo_root", |context, _| {
        Ok(relative_path(&context.directory, context.top()))
    });
    table.define("get_parent_terragrunt_dir", FunctionContext::get_parent_terragrunt_dir);
    table.define("path_relative_to_include", FunctionContext::path_relative_to_include);
    table.define("path_relative_from_include", FunctionContext::path_relative_from_include);
    table.define("find_in_parent_folders", FunctionContext::find_in_parent_folders);
    table.define("get_env", FunctionContext::get_env);
    table.define(READ_CONFIG, FunctionContext::read_terragrunt_config);
    table.define("read_tfvars_file", FunctionContext::read_tfvars_file);
    table.define("get_terragrunt_source_cli_flag", |_, _| Ok(Value::text("")));
    table.define("constraint_check", |_, arguments| constraint_check(arguments));
    table.define("mark_as_read", FunctionContext::mark_as_read);
    table.define("sops_decrypt_file", FunctionContext::sops_decrypt_file);
    table.define("run_cmd", |context, arguments| {
        context.session.may_run(&context.directory, arguments);
        Ok(context.unknown_result("run_cmd"))
    });
    for name in UNKNOWN_FUNCTIONS {
        table.define(name, move |context, _| Ok(context.unknown_result(name)));
    }
    for (name, commands) in COMMAND_LISTS {
        let list = Value::list(commands.split(' ').map(Value::text).collect::<Vec<_>>());
        table.define(name, move |_, _| Ok(list.clone()));
    }
    table.functions
}

struct TableBuilder {
    functions: Functions,
    context: Arc<FunctionContext>,
}

impl TableBuilder {
    /// Adds a function that accepts any arguments. As in Terragrunt, `body` checks them.
    ///
    /// If `body` fails and an argument is unknown, the result is unknown instead.
    fn define(
        &mut self,
        name: &'static str,
        body: impl Fn(&FunctionContext, &[Value]) -> CallResult + Send + Sync + 'static,
    ) {
        let context = Arc::clone(&self.context);
        let any_argument = OwnedParameter {
            name: "argument".to_owned(),
            description: String::new(),
            ty: Type::Dynamic,
            accepts: Accepts { null: true, unknown: true, dynamic: true, marked: false },
        };
        let function = Custom {
            description: String::new(),
            parameters: Vec::new(),
            variadic: Some(any_argument),
            result: Box::new(|_| Ok(Type::Dynamic)),
            body: Box::new(move |arguments| match body(&context, arguments) {
                Err(_) if !arguments.iter().all(Value::is_known) => Ok(Value::dynamic()),
                result => result,
            }),
        };
        self.functions.insert(name, Function::Custom(Arc::new(function)));
    }
}

impl FunctionContext {
    pub(super) fn new(
        session: &Arc<Session>,
        directory: &str,
        includes: Vec<IncludeLocation>,
    ) -> Self {
        Self { session: Arc::clone(session), directory: directory.to_owned(), includes }
    }

    /// Returns the absolute path of the repository.
    fn top(&self) -> &str {
        &self.session.machine.top
    }

    /// Returns an unknown value, and notes the function as its cause.
    fn unknown_result(&self, function: &'static str) -> Value {
        self.session.notes().events.push(FunctionEvent::Unknown(function));
        Value::dynamic()
    }

    /// Returns the directory of the include that a call means, or `None` if that is unknown.
    ///
    /// Without includes, it returns [`Self::directory`].
    fn include_directory(&self, arguments: &[Value]) -> Result<Option<&str>, FunctionError> {
        match &self.includes[..] {
            [] => Ok(Some(&self.directory)),
            [only] => Ok(only.directory.as_deref()),
            several => {
                let hint = "with several includes, pass the name of one";
                let name = string_argument(arguments, 0).map_err(|error| error.hint(hint))?;
                match several.iter().find(|include| include.name == name) {
                    Some(include) => Ok(include.directory.as_deref()),
                    None => Err(FunctionError::argument(0, "no include has this name")),
                }
            }
        }
    }

    fn get_parent_terragrunt_dir(&self, arguments: &[Value]) -> CallResult {
        let Some(parent) = self.include_directory(arguments)? else { return Ok(Value::dynamic()) };
        Ok(Value::text(parent))
    }

    fn path_relative_to_include(&self, arguments: &[Value]) -> CallResult {
        let Some(parent) = self.include_directory(arguments)? else { return Ok(Value::dynamic()) };
        Ok(relative_path(parent, &self.directory))
    }

    fn path_relative_from_include(&self, arguments: &[Value]) -> CallResult {
        let Some(parent) = self.include_directory(arguments)? else { return Ok(Value::dynamic()) };
        Ok(relative_path(&self.directory, parent))
    }

    /// Searches the directories above for a file. It stops at the top of the repository, so that
    /// everybody gets the same result.
    fn find_in_parent_folders(&self, arguments: &[Value]) -> CallResult {
        let name = if arguments.is_empty() {
            UNIT_FILE.to_owned()
        } else {
            string_argument(arguments, 0)?
        };
        let mut searched = Vec::new();
        for directory in self.session.directories_above(&self.directory) {
            let path = resolved(directory, &name);
            // The files of a revision do not include `.git`.
            let is_git_directory = name == ".git" && directory == self.top();
            if is_git_directory || self.session.exists(&path) {
                return Ok(Value::text(&path));
            }
            searched.push(path);
        }
        let has_fallback = arguments.len() > 1;
        if has_fallback {
            return string_argument(arguments, 1).map(Value::string);
        }
        // The job that plans may supply a file that git ignores.
        if searched.iter().any(|path| self.session.machine.is_unavailable(path)) {
            return Ok(self.unknown_result("find_in_parent_folders"));
        }
        Err(FunctionError::new(format!("no directory above has `{name}`"))
            .detail(format!("it looks above `{}`", self.session.display(&self.directory)))
            .hint("correct the name, or pass a fallback"))
    }

    fn get_env(&self, arguments: &[Value]) -> CallResult {
        let name = string_argument(arguments, 0)?;
        if let Some(value) = self.session.environment.get(&name) {
            return Ok(Value::text(value));
        }
        let default = string_argument(arguments, 1).ok();
        self.session.notes().footprint.defaults.entry(name.clone()).or_default().insert(default);
        let has_default = arguments.len() > 1;
        match self.session.env_fallback {
            EnvFallback::Default if has_default => {
                self.session.notes().footprint.assumed.insert(name);
                return string_argument(arguments, 1).map(Value::string);
            }
            EnvFallback::Probe => return Ok(Value::string(probe::marker(&name))),
            _ => {}
        }
        self.session.notes().events.push(FunctionEvent::Unset(name));
        Ok(Value::unknown_not_null(Type::String))
    }

    fn mark_as_read(&self, arguments: &[Value]) -> CallResult {
        let path = string_argument(arguments, 0)?;
        self.session.may_read_unseen(MentionKind::Function, &self.directory, &path);
        Ok(arguments[0].clone())
    }

    fn sops_decrypt_file(&self, arguments: &[Value]) -> CallResult {
        let path = string_argument(arguments, 0)?;
        self.session.may_read_unseen(MentionKind::Function, &self.directory, &path);
        Ok(self.unknown_result("sops_decrypt_file"))
    }

    fn read_terragrunt_config(&self, arguments: &[Value]) -> CallResult {
        let session = &self.session;
        let mut path = resolved(&self.directory, &string_argument(arguments, 0)?);
        if session.is_unavailable(&path) {
            return Ok(self.unknown_result(READ_CONFIG));
        }
        if path.ends_with(STACK_FILE) {
            session.may_read_unseen(MentionKind::Function, &self.directory, &path);
            session.may_read_unseen(MentionKind::Function, &self.directory, &ANY.to_string());
            return Ok(self.unknown_result(READ_CONFIG));
        }
        // The path may name the directory of a unit. For a probe, any directory with a unit would fit then.
        if !probe::has_marker(&path) && session.exists(&resolved(&path, UNIT_FILE)) {
            path = resolved(&path, UNIT_FILE);
        }
        if let Some(default) = arguments.get(1)
            && !session.exists(&path)
        {
            return Ok(default.clone());
        }
        let cached = session.notes().configs.get(&path).cloned();
        let value = match cached {
            Some(Some(value)) => value,
            Some(None) => return Err(FunctionError::argument(0, "the file reads itself")),
            None => self.read_new_config(path)?,
        };
        let notes = &mut *session.notes();
        notes.events.push(FunctionEvent::Read(notes.traces.of(&value).identity));
        Ok(value)
    }

    /// Evaluates a file for `read_terragrunt_config`, and caches the result unless it fails.
    fn read_new_config(&self, path: String) -> CallResult {
        let session = &self.session;
        let depth = session.notes().configs.values().filter(|result| result.is_none()).count();
        if depth == MAX_READ_CONFIGS {
            let message = format!("files read each other more than {MAX_READ_CONFIGS} deep");
            return Err(FunctionError::new(message).code(FunctionError::REFUSED));
        }
        session.notes().configs.insert(path.clone(), None);
        let value = evaluate::config_as_value(session, &path);
        let configs = &mut session.notes().configs;
        match &value {
            Ok(value) => configs.insert(path, Some(value.clone())),
            Err(_) => configs.remove(&path),
        };
        value.map_err(unreadable)
    }

    fn read_tfvars_file(&self, arguments: &[Value]) -> CallResult {
        let session = &self.session;
        let path = resolved(&self.directory, &string_argument(arguments, 0)?);
        if session.is_unavailable(&path) {
            return Ok(self.unknown_result("read_tfvars_file"));
        }
        let Some(values) = session.variable_file(&path).map_err(unreadable)? else {
            return Ok(self.unknown_result("read_tfvars_file"));
        };
        session.notes().events.push(FunctionEvent::Data(values.data));
        Ok(values.json)
    }
}

fn constraint_check(arguments: &[Value]) -> CallResult {
    let version = string_argument(arguments, 0)?;
    let constraints = string_argument(arguments, 1)?;
    Ok(Value::bool(allows_all(&constraints, version.trim_start_matches('v'))))
}

/// Returns the path that leads from one absolute path to another.
fn relative_path(from: &str, to: &str) -> Value {
    // Make both relative, because `from_directory` stops at the root.
    let from = path::join(".", from.trim_start_matches('/'));
    let to = path::join(".", to.trim_start_matches('/'));
    Value::string(from_directory(&from, &to))
}

/// Converts an argument to a string. Fails if it is missing or unknown.
fn string_argument(arguments: &[Value], position: usize) -> Result<String, FunctionError> {
    let Some(argument) = arguments.get(position) else {
        return Err(FunctionError::new("an argument is missing"));
    };
    if let Ok(converted) = convert(argument, &Type::String)
        && let Some(string) = converted.as_str()
    {
        return Ok(string.to_owned());
    }
    Err(FunctionError::argument(position, "it must be a string"))
}

fn unreadable(errors: Diagnostics) -> FunctionError {
    FunctionError::argument(0, "the file is missing or has errors")
        .because(errors.into_iter().collect())
}

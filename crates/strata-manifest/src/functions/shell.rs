//! `shellquote`, which makes any string one word of a command (POSIX, "Single-Quotes").

use strata_diagnostics::shell::single_quoted;
use strata_eval::{Custom, FunctionError};
use strata_value::{Type, Value};

use super::string_parameter;

pub(super) fn quote() -> Custom {
    let word = string_parameter("word", "The string, which may have any character but NUL.");
    Custom {
        description: "Quotes a string as one word for a shell, or for the `command` of an `exec`."
            .to_owned(),
        parameters: vec![word],
        variadic: None,
        result: Box::new(|_| Ok(Type::String)),
        body: Box::new(|arguments| {
            let word = arguments[0].as_str().unwrap_or_default();
            if word.contains('\0') {
                return Err(FunctionError::argument(0, "no command can have a NUL character"));
            }
            Ok(Value::string(single_quoted(word)))
        }),
    }
}

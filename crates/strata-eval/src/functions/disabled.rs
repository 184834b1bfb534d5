//! Stand-ins for the functions of disabled Cargo features. Calling one reports the feature to enable.

use strata_value::Value;

use crate::message::FUNCTION_DISABLED;
use crate::{Body, Builtin, FunctionError, Parameter, ParameterType};

macro_rules! stand_ins {
    ($feature:literal, $module:ident::{$table:ident, $body:ident}: $($name:literal)*) => {
        #[cfg(any(test, not(feature = $feature)))]
        pub(super) mod $module {
            use super::{Builtin, FunctionError, Value, error, stand_in};

            pub(crate) const $table: &[Builtin] = &[$(stand_in($name, $body)),*];

            pub(crate) fn $body(_: &[Value]) -> Result<Value, FunctionError> {
                Err(error($feature))
            }
        }
    };
}

stand_ins!("hashes", hash::{TERRAFORM, fail}:
    "md5" "sha1" "sha256" "sha512" "base64sha256" "base64sha512" "uuidv5");
// Terraform's `replace` also calls `regex_replace`, for a pattern between slashes.
stand_ins!("regex", regex::{TABLE, regex_replace}: "regex" "regexall" "regexreplace");
stand_ins!("yaml", yaml::{TERRAFORM, fail}: "yamlencode" "yamldecode");

const fn stand_in(
    name: &'static str,
    body: fn(&[Value]) -> Result<Value, FunctionError>,
) -> Builtin {
    let arguments = Parameter::new("args", ParameterType::Any, "Ignored.");
    Builtin::new(name, "Not available in this build.", &[], Body::Fixed(ParameterType::Any, body))
        .variadic(arguments.or_null().or_unknown().or_dynamic())
}

fn error(feature: &str) -> FunctionError {
    FunctionError::new(format!("this program was built without the `{feature}` feature"))
        .code(FUNCTION_DISABLED)
        .hint("enable it for `strata-hcl` or `strata-eval` in Cargo.toml")
}

#[cfg(test)]
mod tests {
    use strata_diagnostics::SourceFile;
    use strata_diagnostics::messages::page;
    use strata_syntax::Parsed;

    use super::*;
    use crate::user_functions::{Surroundings, user_functions};
    use crate::{Function, Program, Scope, functions};

    #[test]
    fn every_optional_function_has_a_stand_in() {
        let names = |table: &[Builtin]| table.iter().map(|row| row.name).collect::<Vec<_>>();
        assert_eq!(names(hash::TERRAFORM), names(functions::hash::TERRAFORM));
        assert_eq!(names(regex::TABLE), names(functions::regex::TABLE));
        assert_eq!(names(yaml::TERRAFORM), names(functions::yaml::TERRAFORM));
    }

    #[test]
    fn try_and_can_do_not_hide_a_disabled_function() {
        let mut functions = functions::standard().clone();
        functions.insert("md5", Function::Builtin(&hash::TERRAFORM[0]));
        let definition = "function \"id\" {\n  params = [s]\n  result = md5(s)\n}\n";
        let parsed = Parsed::body(SourceFile::new("f.hcl", definition));
        let surroundings = Surroundings { variables: None, functions: functions.clone() };
        let (defined, ..) = user_functions(&(&parsed).into(), "function", surroundings);
        let outer = Scope::new().with_functions(&functions);
        let scope = outer.child().with_functions(&defined);
        for text in [
            page(FUNCTION_DISABLED).expect("it has a page").wrong,
            "md5(1)",
            "can(md5(1))",
            "try(md5(1), 2)",
            "can(id(sensitive(1)))",
            "can(templatestring(\"$${md5(1)}\", {}))",
        ] {
            let program = Program::from(&Parsed::expression(SourceFile::new("e", text)));
            assert_eq!(program.evaluate(&scope).expect_err(text)[0].code, FUNCTION_DISABLED);
        }
    }
}

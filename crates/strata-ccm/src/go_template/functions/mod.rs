//! The functions of Go templates: Go's own, CCM's, and the common ones of Sprig 3.3.

mod builtin;
mod call;
mod decimal;
mod dictionaries;
mod encoding;
mod lists;
mod numbers;
mod patterns;
mod strings;
mod tracking;

use std::ops::RangeInclusive;

use strata_expr::Environment;
use strata_expr::value::string_bytes;
use strata_value::{Kind, Value};

use super::{Result, State};
use call::Call;

/// The upper bound for a function that takes any number of arguments.
const MANY: usize = usize::MAX;

pub(super) struct Function {
    pub(super) name: &'static str,
    arguments: RangeInclusive<usize>,
    run: fn(&Call<'_>) -> Result<Value>,
}

const fn function(
    name: &'static str,
    arguments: RangeInclusive<usize>,
    run: fn(&Call<'_>) -> Result<Value>,
) -> Function {
    Function { name, arguments, run }
}

static TABLES: [&[Function]; 8] = [
    builtin::TABLE,
    decimal::TABLE,
    dictionaries::TABLE,
    encoding::TABLE,
    lists::TABLE,
    numbers::TABLE,
    patterns::TABLE,
    strings::TABLE,
];

/// Sprig's `mustFirst` returns an error where `first` panics. Both end the template.
const WITH_MUST: &str = "Append Chunk Compact DeepCopy First Has Initial Last Merge \
    MergeOverwrite Prepend Push RegexFind RegexFindAll RegexMatch RegexReplaceAll \
    RegexReplaceAllLiteral RegexSplit Rest Reverse Slice ToJson ToPrettyJson ToRawJson Uniq Without";

pub(super) fn named(name: &str) -> Result<&'static Function> {
    let mut functions = TABLES.iter().copied().flatten();
    let found = match name.strip_prefix("must") {
        Some(rest) if WITH_MUST.split(' ').any(|own| own == rest) => {
            functions.find(|function| function.name.eq_ignore_ascii_case(rest))
        }
        _ => functions.find(|function| function.name == name),
    };
    found.ok_or_else(|| {
        format!(
            "unknown or unsupported function `{name}` (the manual lists those of Sprig that work)"
        )
    })
}

impl Function {
    pub(super) fn check_count(&self, count: usize) -> Result<()> {
        let expected = match (*self.arguments.start(), *self.arguments.end()) {
            _ if self.arguments.contains(&count) => return Ok(()),
            (1, 1) => "1 argument".to_owned(),
            (1, MANY) => "at least 1 argument".to_owned(),
            (least, MANY) => format!("at least {least} arguments"),
            (least, most) if least == most => format!("{least} arguments"),
            (least, most) => format!("{least} to {most} arguments"),
        };
        Err(format!("`{}` takes {expected}, found {count}", self.name))
    }

    /// The result carries the marks of every value that the function opened.
    pub(super) fn call(
        &self,
        arguments: &[Value],
        environment: &dyn Environment,
        state: &State,
    ) -> Result<Value> {
        let call = Call::new(self.name, arguments, environment, state);
        let result = if environment.tracks_missing() {
            tracking::run(self, &call)?
        } else {
            (self.run)(&call)?
        };
        match result.kind() {
            Kind::String(text) => state.spend_bytes(text.len())?,
            _ => state.spend(1)?,
        }
        Ok(result.marked(call.marks()))
    }
}

/// Whether an opened value is anything but nil, `false`, zero or empty.
pub(super) fn is_true(value: &Value) -> bool {
    match value.kind() {
        Kind::Null => false,
        Kind::Bool(truth) => truth,
        Kind::Int(n) => n != 0,
        Kind::Float(n) => n != 0.0,
        _ => length(value) != Some(0),
    }
}

/// Returns the number of elements, or of bytes in a string.
fn length(value: &Value) -> Option<usize> {
    match value.kind() {
        Kind::List(list) | Kind::Tuple(list) | Kind::Set(list) => Some(list.len()),
        Kind::Map(map) | Kind::Object(map) => Some(map.len()),
        _ => string_bytes(value).map(<[u8]>::len),
    }
}

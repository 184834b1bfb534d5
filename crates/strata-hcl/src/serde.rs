//! Converting between HCL and Rust types.

use serde::Serialize;
use serde::de::DeserializeOwned;
use strata_eval::serde::{from_file, from_parsed};
use strata_syntax::SourceFile;

use crate::{Error, File, Result, Scope, UNNAMED, Value, parse, scope};

/// Deserializes HCL, evaluating its expressions with the built-in functions and no variables.
///
/// Use [`File::deserialize`] to pass variables or name the file. [`strata_eval::from_str`]
/// describes how attributes, blocks and labels map to fields.
pub fn from_str<T: DeserializeOwned>(text: &str) -> Result<T> {
    parse(text)?.deserialize(&scope([]))
}

/// Like [`from_str`], but for HCL's JSON syntax, in which strings are templates.
///
/// Use [`from_file`] to pass variables or name the file.
pub fn from_json<T: DeserializeOwned>(text: &str) -> Result<T> {
    let file = SourceFile::new(format!("{UNNAMED}.json"), text);
    from_file(&file, &scope([])).map_err(|errors| Error::for_file(errors, &file))
}

/// Serializes a struct or map as a formatted HCL file.
///
/// [`strata_eval::to_string`] describes which fields become blocks.
pub fn to_string<T: Serialize + ?Sized>(data: &T) -> Result<String> {
    Ok(strata_eval::to_string(data)?)
}

/// Deserializes a value, such as the result of [`evaluate`](crate::evaluate()).
pub fn from_value<T: DeserializeOwned>(value: &Value) -> Result<T> {
    Ok(strata_eval::from_value(value)?)
}

/// Serializes Rust data as a value, for example to use it as a variable.
pub fn to_value<T: Serialize + ?Sized>(data: &T) -> Result<Value> {
    Ok(strata_eval::to_value(data)?)
}

impl File {
    /// Deserializes the file, evaluating its expressions in `scope`.
    pub fn deserialize<T: DeserializeOwned>(&self, scope: &Scope<'_>) -> Result<T> {
        from_parsed(self.parsed(), scope)
    }
}

//! What the Puppet code of a site says about a key: the parameter that takes it, and the calls that look it up.

use strata_value::Value;

use crate::Location;

/// The class parameter that a key is for.
#[derive(Debug)]
pub struct Parameter {
    /// The declared type, as written.
    pub ty: Option<String>,
    /// The default, as written. It is `(sensitive)` if the key, its name or the text suggests a secret.
    pub default: Option<String>,
    /// Its `@param` text in the comment above the class.
    pub description: Option<String>,
    pub location: Location,
}

/// A call such as `lookup('users', Hash, 'deep')`.
#[derive(Clone, Debug)]
pub struct Call {
    /// Such as `lookup` or `hiera_include`.
    pub function: String,
    /// The merge that it spells out, as for a [`Query`](strata_lookup::Query).
    pub merge: Option<Value>,
    /// Whether it spells out the whole key. Otherwise it only may read it.
    pub is_exact: bool,
    pub location: Location,
}

impl Call {
    /// The name of the strategy that it asks for.
    pub fn strategy(&self) -> Option<&str> {
        let merge = self.merge.as_ref()?;
        merge.as_str().or_else(|| merge.as_map()?.get("strategy".into())?.as_str())
    }
}

//! Words the errors that Puppet finds in a file before it runs any of it.

use strata_diagnostics::{Diagnostic, Span};

use crate::Refusal;

pub(super) fn error(refusal: &Refusal) -> Diagnostic {
    let message = match refusal.issue {
        "APPENDS_DELETES_NO_LONGER_SUPPORTED" => "`+=` and `-=` are not supported",
        "CLASS_NOT_VIRTUALIZABLE" => "a class cannot be virtual or exported",
        "CROSS_SCOPE_ASSIGNMENT" => "cannot assign to a variable of another scope",
        "DUPLICATE_DEFAULT" => "there is more than one `default`",
        "DUPLICATE_PARAMETER" => "the parameter is declared twice",
        "IDEM_EXPRESSION_NOT_LAST" | "IDEM_NOT_ALLOWED_LAST" => "this expression has no effect",
        "ILLEGAL_ASSIGNMENT" | "ILLEGAL_NUMERIC_ASSIGNMENT" => "cannot assign to this",
        "ILLEGAL_ATTRIBUTE_APPEND" => "`+>` is allowed only in an override or a collector",
        "ILLEGAL_INDEXED_ASSIGNMENT" => "cannot assign to an element",
        "ILLEGAL_NODE_INHERITANCE" => "a node definition cannot inherit",
        "ILLEGAL_VAR_NAME" | "ILLEGAL_PARAM_NAME" => "this is not a valid name for a variable",
        "NOT_TOP_LEVEL" | "NOT_ABSOLUTE_TOP_LEVEL" => "a definition is not allowed here",
        "NUMERIC_OVERFLOW" => "the number does not fit in 64 bits",
        "RESERVED_PARAMETER" => "`name` and `title` cannot be parameters",
        "RESOURCE_WITHOUT_TITLE" => "the resource has no title",
        _ => "Puppet rejects this code",
    };
    Diagnostic::error("puppet-syntax", message)
        .at(refusal.span, "")
        .note(format!("Puppet reports this as {}", refusal.issue))
}

pub(crate) fn repeated_key(hash: Span) -> Diagnostic {
    let error = Diagnostic::error("puppet-error", "the hash has a key twice");
    error.at(hash, "").hint("remove the first one")
}

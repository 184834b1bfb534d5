//! Messages for schema errors.

use strata_diagnostics::{Diagnostic, SourceFile};

use super::{ErrorKind, SchemaError, Suggestion};

impl SchemaError {
    /// Builds the diagnostic. `file` is the file that the body was parsed from.
    pub fn diagnostic(&self, file: &SourceFile) -> Diagnostic {
        let (message, label) = self.message();
        let mut found =
            Diagnostic::error(self.kind.code(), message).at(file.span(self.range.clone()), label);
        if let Some(other) = &self.other {
            let label = match self.kind {
                ErrorKind::DuplicateArgument => "first set here",
                _ => "in this block",
            };
            found = found.label(file.span(other.clone()), label);
        }
        match self.hint() {
            Some(hint) => found.hint(hint),
            None => found,
        }
    }

    fn message(&self) -> (String, &'static str) {
        let name = &self.name;
        match self.kind {
            ErrorKind::UnsupportedArgument => {
                (format!("unsupported argument `{name}`"), "unknown argument")
            }
            ErrorKind::UnsupportedBlock => {
                (format!("unsupported block type `{name}`"), "unknown block type")
            }
            ErrorKind::UnsupportedProperty => {
                (format!("`{name}` is neither an argument nor a block here"), "unknown name")
            }
            ErrorKind::MissingArgument => {
                (format!("the argument `{name}` is missing"), "required here")
            }
            ErrorKind::DuplicateArgument => {
                (format!("the argument `{name}` is set twice"), "set again")
            }
            ErrorKind::UnexpectedBlock => {
                (format!("unexpected block `{name}`"), "only arguments are allowed here")
            }
            ErrorKind::MissingLabel => {
                (format!("the block `{name}` has too few labels"), "a label is missing before this")
            }
            ErrorKind::ExtraLabel => {
                (format!("the block `{name}` has too many labels"), "extra label")
            }
            ErrorKind::BodyType => {
                ("expected an object or an array of objects".to_owned(), "not an object")
            }
            ErrorKind::ArgumentsType => {
                ("expected an object of arguments".to_owned(), "not an object")
            }
            ErrorKind::LabelType => {
                (format!("expected an object keyed by the `{name}` label"), "not an object")
            }
            ErrorKind::NoLabel => {
                (format!("the block's `{name}` label is missing"), "expected at least one property")
            }
            ErrorKind::BlockType => (
                format!("expected an object or an array of objects for the block `{name}`"),
                "not an object",
            ),
        }
    }

    fn hint(&self) -> Option<String> {
        let name = &self.name;
        match (&self.suggestion, self.kind) {
            (Some(Suggestion::Name(suggestion)), _) => {
                Some(format!("did you mean `{suggestion}`?"))
            }
            (Some(Suggestion::Block), _) => {
                Some(format!("`{name}` is a block: write `{name} {{ … }}` without `=`"))
            }
            (Some(Suggestion::Argument), _) => {
                Some(format!("`{name}` is an argument: write `{name} = …`"))
            }
            (None, ErrorKind::MissingLabel | ErrorKind::ExtraLabel) => Some(self.labels_hint()),
            (None, ErrorKind::NoLabel) => {
                Some(format!("use an object keyed by the `{name}` label"))
            }
            (None, ErrorKind::DuplicateArgument) => Some("remove one of them".to_owned()),
            (None, ErrorKind::UnexpectedBlock) => {
                Some(format!("for a map write `{name} = {{ … }}`"))
            }
            (None, ErrorKind::MissingArgument) => Some(format!("add `{name}`")),
            (None, _) => None,
        }
    }

    fn labels_hint(&self) -> String {
        if self.labels.is_empty() {
            return "this block takes no labels".to_owned();
        }
        let labels: Vec<String> = self.labels.iter().map(|label| format!("\"{label}\"")).collect();
        format!("write `{} {} {{`", self.name, labels.join(" "))
    }
}

//! Schema errors.

use std::ops::Range;

/// A mismatch between a body and a schema.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SchemaError {
    /// The kind of error.
    pub kind: ErrorKind,
    /// The byte range of the error.
    pub range: Range<usize>,
    /// A related range, such as the first definition or the block header.
    pub other: Option<Range<usize>>,
    /// The argument name, block type or label name.
    pub name: String,
    /// A likely correction.
    pub suggestion: Option<Suggestion>,
    /// The label names that the block requires.
    pub labels: Vec<String>,
}

/// A likely correction for an unknown name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Suggestion {
    /// A similar name in the schema.
    Name(String),
    /// The name is a block type, not an argument.
    Block,
    /// The name is an argument, not a block type.
    Argument,
}

/// The kind of a [`SchemaError`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ErrorKind {
    /// An argument that is not in the schema.
    UnsupportedArgument,
    /// A block type that is not in the schema.
    UnsupportedBlock,
    /// A JSON property that is neither an argument nor a block type.
    UnsupportedProperty,
    /// A required argument is missing.
    MissingArgument,
    /// An argument is set twice, which the JSON parser accepts.
    DuplicateArgument,
    /// A block where only arguments are allowed.
    UnexpectedBlock,
    /// A block with too few labels.
    MissingLabel,
    /// A block with too many labels.
    ExtraLabel,
    /// A JSON body that is not an object or an array of objects.
    BodyType,
    /// A JSON body of only arguments that is not an object.
    ArgumentsType,
    /// A JSON value that should be an object keyed by block labels.
    LabelType,
    /// A JSON value with no property to use as the block label.
    NoLabel,
    /// A JSON block that is not an object or array.
    BlockType,
}

impl ErrorKind {
    /// Every kind, in declaration order.
    pub const ALL: &[Self] = &[
        Self::UnsupportedArgument,
        Self::UnsupportedBlock,
        Self::UnsupportedProperty,
        Self::MissingArgument,
        Self::DuplicateArgument,
        Self::UnexpectedBlock,
        Self::MissingLabel,
        Self::ExtraLabel,
        Self::BodyType,
        Self::ArgumentsType,
        Self::LabelType,
        Self::NoLabel,
        Self::BlockType,
    ];

    /// Returns the message code. Related kinds share a code.
    pub const fn code(self) -> &'static str {
        match self {
            Self::UnsupportedArgument | Self::UnsupportedProperty => "hcl-unsupported-argument",
            Self::UnsupportedBlock => "hcl-unsupported-block",
            Self::MissingArgument => "hcl-missing-argument",
            Self::DuplicateArgument => "hcl-duplicate-attribute",
            Self::UnexpectedBlock => "hcl-unexpected-block",
            Self::MissingLabel | Self::ExtraLabel | Self::NoLabel => "hcl-block-labels",
            Self::BodyType | Self::ArgumentsType | Self::LabelType | Self::BlockType => {
                "hcl-json-type"
            }
        }
    }
}

impl SchemaError {
    pub(super) fn new(kind: ErrorKind, name: impl Into<String>, range: Range<usize>) -> Self {
        let (other, suggestion, labels) = (None, None, Vec::new());
        Self { kind, range, other, name: name.into(), suggestion, labels }
    }

    pub(super) fn with_other(self, other: Range<usize>) -> Self {
        Self { other: Some(other), ..self }
    }

    pub(super) fn with_labels(self, labels: &[String]) -> Self {
        Self { labels: labels.to_vec(), ..self }
    }

    pub(super) fn with_suggestion(self, suggestion: Option<Suggestion>) -> Self {
        Self { suggestion, ..self }
    }
}

pub(super) fn sort(errors: &mut [SchemaError]) {
    errors.sort_by_key(|error| (error.range.start, error.range.end));
}

//! Native syntax errors.

/// A syntax error and its location.
///
/// To stay small it holds no message. [`Parsed::diagnostics`](crate::Parsed::diagnostics) builds
/// one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SyntaxError {
    /// The kind of error.
    pub kind: ErrorKind,
    /// The byte offset where the error starts.
    pub start: u32,
    /// The byte offset just past the error.
    pub end: u32,
    /// A related byte range, such as the opening bracket or the first definition of a name.
    pub other: Option<(u32, u32)>,
}

impl SyntaxError {
    pub(crate) const fn new(kind: ErrorKind, start: u32, end: u32) -> Self {
        Self { kind, start, end, other: None }
    }
}

macro_rules! errors {
    ($($(#[$meta:meta])* $name:ident $code:literal,)*) => {
        /// The kind of a [`SyntaxError`].
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
        pub enum ErrorKind {
            $($(#[$meta])* $name,)*
        }

        impl ErrorKind {
            /// Returns the message code. Related kinds share a code.
            pub const fn code(self) -> &'static str {
                match self {
                    $(Self::$name => $code,)*
                }
            }

            /// Every kind, in declaration order.
            pub const ALL: &[Self] = &[$(Self::$name,)*];
        }
    };
}

errors! {
    /// A character that the language does not use.
    InvalidCharacter "hcl-invalid-character",
    /// Bytes that are not UTF-8.
    InvalidEncoding "hcl-encoding",
    /// A typographic quote.
    CurlyQuote "hcl-curly-quote",
    /// `'`
    SingleQuote "hcl-single-quote",
    /// A backtick.
    Backtick "hcl-backtick",
    /// `;`
    Semicolon "hcl-semicolon",
    /// `&`, `|`, `^` or `~`.
    BitwiseOperator "hcl-bitwise-operator",
    /// A newline in a quoted string.
    NewlineInQuotes "hcl-newline-in-quotes",
    /// Input of 4 GiB or more.
    TooLarge "hcl-limit-size",
    /// Nested deeper than [`MAX_DEPTH`](crate::MAX_DEPTH).
    TooDeep "hcl-limit-depth",

    /// An unknown escape sequence.
    EscapeUnknown "hcl-escape",
    /// `\u` without four hexadecimal digits.
    EscapeUnicodeShort "hcl-escape",
    /// `\U` without eight hexadecimal digits.
    EscapeUnicodeLong "hcl-escape",
    /// An escape that is not a Unicode scalar value.
    EscapeNoCharacter "hcl-escape",
    /// A malformed number.
    InvalidNumber "hcl-number",

    /// A token that cannot start an attribute or block.
    ItemExpected "hcl-item-expected",
    /// An unmatched closing brace.
    StrayBrace "hcl-stray-brace",
    /// A quoted attribute name.
    QuotedName "hcl-quoted-name",
    /// A name followed by neither `=` nor a block.
    EqualsExpected "hcl-equals-expected",
    /// `name: value` in a body.
    ColonInBody "hcl-colon-in-body",
    /// Extra tokens after an attribute.
    NewlineAfterAttribute "hcl-newline-expected",
    /// A comma after an attribute.
    CommaAfterAttribute "hcl-comma-after-attribute",
    /// Extra tokens after a block.
    NewlineAfterBlock "hcl-newline-expected",
    /// An attribute that is set twice.
    DuplicateAttribute "hcl-duplicate-attribute",
    /// `type "label" =`
    BlockHeaderEqual "hcl-block-header",
    /// A newline before a block's opening brace.
    BlockHeaderNewline "hcl-block-header",
    /// An unexpected token in a block header.
    BlockHeader "hcl-block-header",
    /// A block without a closing brace.
    UnclosedBlock "hcl-unclosed-block",
    /// A block nested in a single-line block.
    OneLineBlockNested "hcl-one-line-block",
    /// A comma in a single-line block.
    OneLineBlockComma "hcl-one-line-block",
    /// A newline in a single-line block.
    OneLineBlockNewline "hcl-one-line-block",
    /// Extra tokens after the attribute in a single-line block.
    OneLineBlock "hcl-one-line-block",
    /// `${` or `%{` in a label.
    TemplateInLabel "hcl-template-in-label",

    /// A token that cannot start an expression.
    ExpressionExpected "hcl-expression-expected",
    /// `<<` without a valid heredoc marker.
    HeredocMarker "hcl-heredoc-marker",
    /// `/*` without `*/`.
    UnclosedComment "hcl-unclosed-comment",
    /// End of input instead of an expression.
    ExpressionAtEnd "hcl-expression-expected",
    /// Extra tokens after a standalone expression.
    ExtraCharacters "hcl-extra-characters",
    /// A conditional without `:`.
    ConditionalColon "hcl-conditional",
    /// An unclosed parenthesis.
    UnclosedParenthesis "hcl-unclosed-bracket",
    /// A dot without a name.
    AttributeName "hcl-attribute-name",
    /// `a.0.1`
    LegacyIndexChain "hcl-legacy-index",
    /// `a.*.*`
    NestedSplat "hcl-splat",
    /// `[*` without `]`.
    SplatBracket "hcl-splat",
    /// An unclosed index.
    IndexBracket "hcl-unclosed-bracket",
    /// `::` without a name.
    FunctionName "hcl-function-call",
    /// A name with `::` that is not called.
    CallParenthesis "hcl-function-call",
    /// `...` before another argument.
    EllipsisNotLast "hcl-function-call",
    /// An unclosed function call.
    UnclosedCall "hcl-unclosed-bracket",
    /// No comma between arguments.
    ArgumentComma "hcl-comma-expected",
    /// An unclosed list.
    UnclosedTuple "hcl-unclosed-bracket",
    /// No comma between the elements of a list.
    ElementComma "hcl-comma-expected",
    /// An unclosed object.
    UnclosedObject "hcl-unclosed-bracket",
    /// A key without a value.
    ItemValue "hcl-object-item",
    /// A key without `=`.
    ItemSeparator "hcl-object-item",
    /// No comma or newline between the items of an object.
    ItemComma "hcl-comma-expected",
    /// `for` without a variable name.
    ForVariable "hcl-for",
    /// `for` without `in`.
    ForIn "hcl-for",
    /// `for` without `:`.
    ForColon "hcl-for",
    /// Extra tokens at the end of a `for` expression.
    ForEnd "hcl-for",
    /// `=>` in a list.
    ForTupleKey "hcl-for",
    /// `...` in a list.
    ForTupleEllipsis "hcl-for",
    /// An object without `=>`.
    ForObjectKey "hcl-for",

    /// An unclosed string.
    UnclosedQuote "hcl-unclosed-quote",
    /// A heredoc without its closing marker.
    UnclosedHeredoc "hcl-unclosed-heredoc",
    /// An unexpected token in a template.
    UnexpectedInTemplate "hcl-template",
    /// An unclosed interpolation.
    UnclosedInterpolation "hcl-unclosed-interpolation",
    /// `${ a:`, probably meant for another language.
    InterpolationColon "hcl-interpolation",
    /// Extra tokens in an interpolation.
    InterpolationExtra "hcl-interpolation",
    /// `%{` without a keyword.
    DirectiveExpected "hcl-directive",
    /// `%{` with an unknown keyword.
    UnknownDirective "hcl-directive",
    /// Extra tokens in a directive.
    DirectiveExtra "hcl-directive",
    /// A missing `endif` or `endfor`.
    UnclosedDirective "hcl-unclosed-directive",
    /// An `else`, `endif` or `endfor` with no open directive.
    StrayDirective "hcl-stray-directive",
    /// An `else`, `endif` or `endfor` that does not match the open directive.
    UnexpectedDirective "hcl-stray-directive",

    /// A traversal that does not start with a name.
    TraversalRoot "hcl-traversal",
    /// An unexpected token after a traversal step.
    TraversalStep "hcl-traversal",
    /// A traversal index that is not a literal.
    TraversalIndex "hcl-traversal",
    /// A splat in a traversal that does not allow one.
    TraversalSplat "hcl-splat",
}

//! Token and node kinds.

macro_rules! kinds {
    ($($(#[$meta:meta])* $name:ident $text:literal,)*) => {
        /// The kind of a token or node.
        ///
        /// The lexer produces the kinds up to [`SyntaxKind::Invalid`]. The parser adds inner nodes
        /// and refines some identifiers, for example to [`Variable`](SyntaxKind::Variable) or
        /// [`Keyword`](SyntaxKind::Keyword).
        #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
        #[repr(u8)]
        pub enum SyntaxKind {
            $($(#[$meta])* $name,)*
        }

        impl SyntaxKind {
            /// Returns a description for messages, such as `` `}` `` or `a newline`.
            pub const fn describe(self) -> &'static str {
                match self {
                    $(Self::$name => $text,)*
                }
            }
        }
    };
}

kinds! {
    // Trivia.
    /// The byte order mark at the start of a file.
    ByteOrderMark "a byte order mark",
    /// Spaces and tabs.
    Whitespace "whitespace",
    /// `# …` or `// …`, without the newline.
    LineComment "a comment",
    /// `/* … */`.
    BlockComment "a comment",
    /// `\n` or `\r\n`.
    Newline "a newline",

    // Words.
    /// An identifier that names an attribute, block type, label, function or traversal step.
    Ident "a name",
    /// A number.
    Number "a number",

    // Brackets.
    /// `{`
    LBrace "`{`",
    /// `}`
    RBrace "`}`",
    /// `[`
    LBracket "`[`",
    /// `]`
    RBracket "`]`",
    /// `(`
    LParen "`(`",
    /// `)`
    RParen "`)`",

    // Templates.
    /// `"` that begins a template.
    QuoteOpen "a string",
    /// `"` that ends a template.
    QuoteClose "`\"`",
    /// `<<EOT` or `<<-EOT`, including the newline.
    HeredocOpen "a heredoc",
    /// The closing marker and its surrounding spaces, without the newline.
    HeredocClose "the end of a heredoc",
    /// Literal text in quotes, which may contain escapes.
    QuotedText "text",
    /// Literal text in a heredoc or bare template, which may contain `$${` and `%%{`.
    PlainText "text",
    /// `${` or `${~`
    InterpolationOpen "`${`",
    /// `%{` or `%{~`
    DirectiveOpen "`%{`",
    /// `}` or `~}` at the end of an interpolation or directive.
    SequenceClose "`}`",

    // Operators and punctuation.
    /// `*`
    Star "`*`",
    /// `/`
    Slash "`/`",
    /// `%`
    Percent "`%`",
    /// `+`
    Plus "`+`",
    /// `-`
    Minus "`-`",
    /// `=`
    Equal "`=`",
    /// `==`
    EqualEqual "`==`",
    /// `!=`
    BangEqual "`!=`",
    /// `<`
    Less "`<`",
    /// `<=`
    LessEqual "`<=`",
    /// `>`
    Greater "`>`",
    /// `>=`
    GreaterEqual "`>=`",
    /// `&&`
    AndAnd "`&&`",
    /// `||`
    OrOr "`||`",
    /// `!`
    Bang "`!`",
    /// `?`
    Question "`?`",
    /// `:`
    Colon "`:`",
    /// `::`
    ColonColon "`::`",
    /// `.`
    Dot "`.`",
    /// `...`
    Ellipsis "`...`",
    /// `=>`
    FatArrow "`=>`",
    /// `,`
    Comma "`,`",

    // Tokens that are always errors.
    /// One or more newlines inside a quoted string.
    QuotedNewline "a newline",
    /// `&`
    Ampersand "`&`",
    /// `|`
    Pipe "`|`",
    /// `~`
    Tilde "`~`",
    /// `^`
    Caret "`^`",
    /// `;`
    Semicolon "`;`",
    /// A backtick.
    Backtick "a backtick",
    /// `'`
    Apostrophe "`'`",
    /// Any other input that cannot start a token.
    Invalid "an invalid character",

    /// The end of input. Never appears in a tree.
    EndOfFile "the end of the file",

    // Identifiers refined by the parser.
    /// An identifier that refers to a variable.
    Variable "a variable",
    /// `true`
    True "`true`",
    /// `false`
    False "`false`",
    /// `null`
    Null "`null`",
    /// `for`, `in`, `if`, `else`, `endif` or `endfor` in keyword position.
    Keyword "a keyword",

    // Nodes: structure.
    /// Attributes and blocks.
    Body "a body",
    /// `name = expression`
    Attribute "an attribute",
    /// `type "label" { … }`
    Block "a block",
    /// A quoted block label, or a quoted key in a standalone traversal.
    Label "a label",
    /// The root of a standalone expression.
    ExpressionRoot "an expression",
    /// The root of a standalone traversal.
    TraversalRoot "a traversal",

    // Nodes: expressions.
    /// `"…"`
    QuotedTemplate "a string",
    /// `<<EOT … EOT`
    Heredoc "a heredoc",
    /// The root of a standalone template.
    BareTemplate "a template",
    /// `[a, b]`
    Tuple "a list",
    /// `{ a = b }`
    Object "an object",
    /// `a = b` in an object.
    ObjectItem "an object item",
    /// `[for v in c : v]`
    ForTuple "a `for` expression",
    /// `{for k, v in c : k => v}`
    ForObject "a `for` expression",
    /// `name(a, b...)`
    Call "a function call",
    /// An operand followed by steps: `a.b[0].*.c`.
    Traversal "a reference",
    /// `.name`
    AttributeStep "an attribute access",
    /// `.0`
    LegacyIndexStep "an index",
    /// `[key]`
    IndexStep "an index",
    /// `.*`
    AttributeSplat "a splat",
    /// `[*]`
    FullSplat "a splat",
    /// `-a` or `!a`
    Unary "an operation",
    /// A chain of operators with equal precedence: `a + b - c`.
    Binary "an operation",
    /// `a ? b : c`
    Conditional "a conditional",
    /// `(a)`
    Parenthesised "an expression in parentheses",

    // Nodes: parts of templates.
    /// `${ a }`
    Interpolation "an interpolation",
    /// `%{ if a }…%{ else }…%{ endif }`
    IfDirective "an `if` directive",
    /// `%{ for v in c }…%{ endfor }`
    ForDirective "a `for` directive",
    /// `%{ if a }`
    IfMarker "`%{ if }`",
    /// `%{ else }`
    ElseMarker "`%{ else }`",
    /// `%{ endif }`
    EndIfMarker "`%{ endif }`",
    /// `%{ for v in c }`
    ForMarker "`%{ for }`",
    /// `%{ endfor }`
    EndForMarker "`%{ endfor }`",

    // Nodes: errors.
    /// Tokens skipped during error recovery.
    Error "an error",
    /// An empty placeholder for a missing expression.
    Missing "a missing expression",
}

impl SyntaxKind {
    /// Returns whether this is whitespace, a comment or a byte order mark. Newlines are not trivia,
    /// because they can end an item.
    pub const fn is_trivia(self) -> bool {
        (self as u8) < Self::Newline as u8
    }

    /// Returns whether this is a line or block comment.
    pub const fn is_comment(self) -> bool {
        matches!(self, Self::LineComment | Self::BlockComment)
    }

    /// Returns whether this is a token rather than an inner node.
    pub const fn is_leaf(self) -> bool {
        (self as u8) < Self::Body as u8
    }

    /// Returns whether this is an expression.
    pub const fn is_expression(self) -> bool {
        matches!(
            self,
            Self::Variable
                | Self::Number
                | Self::True
                | Self::False
                | Self::Null
                | Self::QuotedTemplate
                | Self::Heredoc
                | Self::BareTemplate
                | Self::Tuple
                | Self::Object
                | Self::ForTuple
                | Self::ForObject
                | Self::Call
                | Self::Traversal
                | Self::Unary
                | Self::Binary
                | Self::Conditional
                | Self::Parenthesised
                | Self::Missing
        )
    }
}

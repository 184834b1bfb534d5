//! The parser for type expressions.

use super::build;
use super::parameters::{Argument, Parameter};
use super::patterns::Patterns;
use super::token::{Lexer, Token};
use super::{MAX_DEPTH, Type, TypeError, names};

/// Parses a type expression such as `Array[Variant[Integer, String[1]], 1]`.
///
/// As in Puppet, names are case-insensitive after the first letter. An unknown name gives
/// [`Type::Unknown`]. Invalid syntax (`integer`, `'text'`, `Integer[`), invalid parameters and
/// nesting deeper than [`MAX_DEPTH`] are errors.
pub fn parse(text: &str) -> Result<Type, TypeError> {
    // Puppet special-cases these two, and rejects the same form with other numbers.
    if text == "Array[1]" {
        return parse("Array[Any, 1]");
    }
    parse_with(text, None)
}

/// Parses a type in a manifest. Anything that cannot be evaluated becomes [`Type::Unknown`],
/// `Sensitive` keeps its ranges, and patterns are compiled on first use.
pub(super) fn parse_declared(text: &str, patterns: &Patterns) -> Type {
    parse_with(text, Some(patterns)).unwrap_or_else(|_| Type::Unknown(text.into()))
}

fn parse_with(text: &str, manifest: Option<&Patterns>) -> Result<Type, TypeError> {
    let mut parser = Parser { lexer: Lexer::new(text), text, depth: 0, manifest };
    let argument = parser.expression()?;
    match parser.lexer.next()? {
        (_, Token::End) => {}
        (at, Token::Open('[')) => {
            return Err(TypeError::new(at, "remove the space before `[`"));
        }
        (at, _) => {
            return Err(TypeError::new(at, "unexpected input after the type"));
        }
    }
    match argument.parameter {
        Parameter::Type(ty) => Ok(ty),
        Parameter::Text(word) => Err(no_type(argument.offset, &word)),
        _ => {
            Err(TypeError::new(argument.offset, "expected a type such as `Integer` or `String[1]`"))
        }
    }
}

fn no_type(offset: usize, word: &str) -> TypeError {
    match names::nearest(word) {
        Some(name) => TypeError::new(offset, format!("this is not a type; write `{name}`")),
        None => {
            TypeError::new(offset, "this is not a type; type names start with a capital letter")
        }
    }
}

struct Parser<'t> {
    lexer: Lexer<'t>,
    text: &'t str,
    depth: usize,
    /// The shared patterns, if the type is from a manifest.
    manifest: Option<&'t Patterns>,
}

impl Parser<'_> {
    fn expression(&mut self) -> Result<Argument, TypeError> {
        let (offset, token) = self.lexer.next()?;
        self.depth += 1;
        if self.depth > MAX_DEPTH {
            let message = format!("types are nested more than {MAX_DEPTH} levels deep");
            return Err(TypeError::new(offset, message));
        }
        let parameter = self.parameter(offset, token)?;
        self.depth -= 1;
        Ok(Argument { offset, parameter })
    }

    fn parameter(&mut self, offset: usize, token: Token) -> Result<Parameter, TypeError> {
        Ok(match token {
            Token::Name(name) => Parameter::Type(self.named(offset, &name)?),
            Token::Text(text) => Parameter::Text(text),
            Token::Keyword("true") => Parameter::Bool(true),
            Token::Keyword("false") => Parameter::Bool(false),
            Token::Keyword("undef") => Parameter::Undef,
            Token::Keyword(_) => Parameter::Default,
            Token::Int(n) => Parameter::Int(n),
            Token::Float(n) => Parameter::Float(n),
            Token::Regex(source) => Parameter::Regex(
                Patterns::read(&source, self.manifest)
                    .map_err(|bad| TypeError::new(offset, bad.to_string()))?,
            ),
            Token::Variable if self.manifest.is_some() => Parameter::Variable,
            Token::Variable => return Err(TypeError::new(offset, "unexpected `$` in a type")),
            Token::Minus => match self.lexer.next()? {
                (_, Token::Int(n)) => Parameter::Int(-n),
                (_, Token::Float(n)) => Parameter::Float(-n),
                (at, _) => return Err(TypeError::new(at, "expected a number after `-`")),
            },
            Token::Open('{') => Parameter::Hash(self.entries()?),
            Token::Open(_) => Parameter::List(self.arguments()?),
            Token::End => return Err(TypeError::new(offset, "expected a type")),
            Token::Close(_) | Token::Comma | Token::Arrow => {
                return Err(TypeError::new(offset, "expected a type or a value"));
            }
        })
    }

    /// Parses a named type. Its parameters must follow without a space.
    fn named(&mut self, offset: usize, name: &str) -> Result<Type, TypeError> {
        if !self.text[self.lexer.at..].starts_with('[') {
            return Ok(build::plain(name));
        }
        self.lexer.next()?;
        let arguments = self.arguments()?;
        let written = &self.text[offset..self.lexer.at];
        match build::with_parameters(offset, name, written, arguments, self.manifest) {
            Err(_) if self.manifest.is_some() => Ok(Type::Unknown(written.into())),
            built => built,
        }
    }

    /// Parses up to the closing bracket. Pairs without braces form one hash.
    fn arguments(&mut self) -> Result<Vec<Argument>, TypeError> {
        let mut arguments: Vec<Argument> = vec![];
        loop {
            if self.at(&Token::Close(']'))? {
                return Ok(arguments);
            }
            let argument = self.expression()?;
            if self.at(&Token::Arrow)? {
                let offset = argument.offset;
                let pair = (argument, self.expression()?);
                match arguments.last_mut() {
                    Some(Argument { parameter: Parameter::Hash(pairs), .. }) => pairs.push(pair),
                    _ => {
                        arguments.push(Argument { offset, parameter: Parameter::Hash(vec![pair]) });
                    }
                }
            } else {
                arguments.push(argument);
            }
            if !self.at(&Token::Comma)? {
                self.expect(&Token::Close(']'), "expected `,` or `]`")?;
                return Ok(arguments);
            }
        }
    }

    /// Parses hash entries up to the closing brace.
    fn entries(&mut self) -> Result<Vec<(Argument, Argument)>, TypeError> {
        let mut entries = vec![];
        loop {
            if self.at(&Token::Close('}'))? {
                return Ok(entries);
            }
            let key = self.expression()?;
            self.expect(&Token::Arrow, "expected `=>` and a type after the key")?;
            entries.push((key, self.expression()?));
            if !self.at(&Token::Comma)? {
                self.expect(&Token::Close('}'), "expected `,` or `}`")?;
                return Ok(entries);
            }
        }
    }

    /// Consumes the next token if it matches.
    fn at(&mut self, token: &Token) -> Result<bool, TypeError> {
        let before = self.lexer.at;
        let (_, found) = self.lexer.next()?;
        let same = found == *token;
        if !same {
            self.lexer.at = before;
        }
        Ok(same)
    }

    fn expect(&mut self, token: &Token, message: &str) -> Result<(), TypeError> {
        let (offset, found) = self.lexer.next()?;
        if found == *token { Ok(()) } else { Err(TypeError::new(offset, message)) }
    }
}

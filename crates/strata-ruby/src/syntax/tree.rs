//! The lowered tree. Forms that mean the same have one node: `unless a then b end` is `if a then nil else b end`.

use std::sync::Arc;

use arcstr::ArcStr;
use dashu_int::IBig;
use strata_value::Key;

/// Bytes of the text as it was given, also for a template.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Span {
    pub start: u32,
    pub end: u32,
}

/// A file, or the body of a class, a method or a block. Each run of it has its own local variables.
pub struct Code {
    /// The name of each slot.
    pub locals: Vec<Key>,
    pub parameters: Parameters,
    pub body: Node,
}

pub struct Node {
    pub kind: Kind,
    pub span: Span,
}

pub enum Kind {
    Nil,
    Bool(bool),
    Integer(i64),
    BigInteger(IBig),
    Float(f64),
    String {
        text: ArcStr,
        is_frozen: bool,
    },
    /// A string that is not valid UTF-8.
    Bytes(Vec<u8>),
    Symbol(Key),
    /// `"a#{b}"`. A symbol with interpolation is a call of `to_sym` on this, and a command one of `` ` ``.
    Interpolation(Vec<Node>),
    /// The source is a `String` or an `Interpolation`. The flags are those of `Regexp#options`.
    Regexp {
        source: Box<Node>,
        flags: u8,
    },
    Array(Vec<Node>),
    Hash(Vec<Pair>),
    /// An open end is `Nil`.
    Range {
        start: Box<Node>,
        end: Box<Node>,
        excludes_end: bool,
    },
    Lambda(Arc<Code>),
    /// `*a`, among elements, arguments, targets, or the values of `when` and `rescue`.
    Splat(Box<Node>),

    This,
    /// `__FILE__`
    File,
    Local(Local),
    /// The name has no `@`. For the `path`, see [`Call::path`].
    InstanceVariable {
        name: Key,
        path: Vec<Key>,
    },
    ClassVariable(Key),
    /// The name has its `$`. This includes `$~`, `$&` and `$!`.
    Global(Key),
    /// `$1`
    Group(u32),
    /// `A` or `parent::A`. `::A` has the parent `Object`.
    Constant {
        parent: Option<Box<Node>>,
        name: Key,
    },
    Defined(Box<Node>),

    /// A target is a variable, a constant, `Targets`, `Nil` to drop the value, or a `Call` in the form that reads it:
    /// `a[1] = 2` has a call of `[]`.
    Assign {
        target: Box<Node>,
        value: Box<Node>,
    },
    /// `a += 1`, `a ||= 1`
    Update {
        target: Box<Node>,
        operator: Operator,
        value: Box<Node>,
    },
    /// `a, (b, c), *d`
    Targets(Vec<Node>),
    /// `/(?<a>.)/ =~ b`, which assigns the groups to the variables of their names.
    MatchInto {
        call: Box<Node>,
        locals: Vec<Local>,
    },

    Call(Box<Call>),
    /// A bare `super` has the parameters of its method as arguments.
    Super(Box<Arguments>),
    Yield(Box<Arguments>),

    /// Statements. A single one stands for itself, and none is `Nil`.
    Sequence(Vec<Node>),
    And(Box<Node>, Box<Node>),
    Or(Box<Node>, Box<Node>),
    If {
        test: Box<Node>,
        then: Box<Node>,
        otherwise: Box<Node>,
    },
    Case {
        subject: Option<Box<Node>>,
        arms: Vec<When>,
        otherwise: Box<Node>,
    },
    /// `until` goes on while the test is `false`. `begin … end while` runs first.
    While {
        test: Box<Node>,
        goes_on_if: bool,
        runs_first: bool,
        body: Box<Node>,
    },
    For {
        target: Box<Node>,
        collection: Box<Node>,
        body: Box<Node>,
    },
    Begin(Box<Begin>),
    /// No value is `Nil`, and several are an `Array`.
    Jump(Jump, Box<Node>),

    /// The receiver is that of `def self.name`.
    Def {
        receiver: Option<Box<Node>>,
        name: Key,
        code: Arc<Code>,
    },
    Alias {
        new: Key,
        old: Key,
    },
    /// The name is a `Constant`.
    Class {
        name: Box<Node>,
        parent: Option<Box<Node>>,
        code: Arc<Code>,
    },
    Module {
        name: Box<Node>,
        code: Arc<Code>,
    },
    /// `class << object`
    Singleton {
        object: Box<Node>,
        code: Arc<Code>,
    },

    /// Appends text of a template to `_erbout`, and gives that. The span starts at the text's first byte.
    Text {
        output: Local,
        text: ArcStr,
    },
    /// The same for `<%= value %>`.
    Print {
        output: Local,
        value: Box<Node>,
    },

    /// Syntax that Strata does not run, such as "pattern matching", with the expressions in it.
    Unsupported {
        construct: &'static str,
        children: Vec<Node>,
    },
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Local {
    pub name: Key,
    /// The number of blocks between this use and the [`Code`] that has the variable.
    pub depth: u32,
    pub slot: u32,
}

pub struct Pair {
    /// `None` for `**value`.
    pub key: Option<Node>,
    pub value: Node,
}

#[derive(Clone, Copy)]
pub enum Operator {
    And,
    Or,
    Method(Key),
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Jump {
    Return,
    Break,
    Next,
    Retry,
}

pub struct Call {
    pub receiver: Option<Node>,
    pub name: Key,
    /// The offset of the name, whose line an error has.
    pub name_at: u32,
    pub arguments: Arguments,
    /// `a&.b`
    pub skips_nil: bool,
    /// A bare word, which could have been a local variable.
    pub is_word: bool,
    /// The literal strings by which the code only reads into the result: `os` and `name` for `a['os']['name']` or `a.dig('os', 'name')`.
    pub path: Vec<Key>,
}

#[derive(Default)]
pub struct Arguments {
    pub values: Vec<Node>,
    /// Whether the last value is a `Hash` without braces.
    pub has_keywords: bool,
    pub block: Option<Block>,
}

pub enum Block {
    Written(Arc<Code>),
    /// `&value`
    Passed(Node),
}

/// Numbers are slots. A parameter without a name has one too.
#[derive(Default)]
pub struct Parameters {
    /// Each is a `Local` or `Targets`.
    pub leading: Vec<Node>,
    pub optional: Vec<(u32, Node)>,
    pub rest: Option<u32>,
    /// `|a,|`
    pub ends_in_comma: bool,
    pub trailing: Vec<Node>,
    /// Each has the name of its slot, and perhaps a default.
    pub keywords: Vec<(u32, Option<Node>)>,
    pub other_keywords: Option<u32>,
    pub block: Option<u32>,
}

pub struct When {
    pub values: Vec<Node>,
    pub body: Node,
}

/// Also stands for `a rescue b`.
pub struct Begin {
    pub body: Node,
    pub rescues: Vec<Rescue>,
    pub otherwise: Option<Node>,
    pub ensure: Option<Node>,
}

pub struct Rescue {
    pub classes: Vec<Node>,
    pub target: Option<Node>,
    pub body: Node,
}

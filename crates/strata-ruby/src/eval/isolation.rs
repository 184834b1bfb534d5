//! Decides whether a program's result depends only on the values that its host gives it.
//!
//! A host may then reuse the result in another run. That takes three checks:
//!
//! 1. The [text](Program::isolation) has nothing that outlives it, and cannot tell equal objects apart.
//! 2. [Earlier code](Ruby::isolates) has changed nothing that the text uses.
//! 3. The program has not [tried to change](Ruby::attempted_changes) one of the host's objects.

use hashbrown::HashSet;
use strata_value::Key;

use super::skip::is_reaching;
use crate::call::word;
use crate::syntax::{Kind, Node};
use crate::{Builtin, Program, Ruby};

/// These have no state.
const PLAIN_CONSTANTS: &str = "ArgumentError Array FalseClass Float Hash IPAddr Integer JSON NilClass Numeric \
    Regexp Shellwords String Symbol TrueClass";

/// These see more of an object than its content.
const DISCERNING: &str =
    "+@ -@ clone compare_by_identity encoding equal? frozen? respond_to? to_yaml";

/// The methods of `self` that only compute or end the program.
const PLAIN_FUNCTIONS: &str = "Array Float Integer String fail format raise sprintf";

/// The constants and the methods of `self` that an isolated program uses.
pub struct Isolation {
    names: Vec<Key>,
}

impl Program {
    /// Returns `None` if the text may depend on more than its host. `hosted` names the host's methods of `self`.
    ///
    /// A template may start with `def`s. These *helpers* outlive it, so a host that
    /// reuses a result must still [define](crate::Vm::define_helpers) them.
    pub fn isolation(&self, hosted: &[&str]) -> Option<Isolation> {
        Isolation::of_nodes(self.code.body.descendants(), &self.helpers(), hosted)
    }

    /// Lists the `def`s before the first statement that could call one.
    pub(super) fn helpers(&self) -> Vec<&Node> {
        let mut helpers = Vec::new();
        let Kind::Sequence(statements) = &self.code.body.kind else { return helpers };
        let is_plain = |node: &Node| {
            matches!(
                node.kind,
                Kind::Text { .. } | Kind::Assign { .. } | Kind::Local(_) | Kind::String { .. }
            ) || starts_output(node)
        };
        for statement in statements {
            if matches!(statement.kind, Kind::Def { .. }) {
                helpers.push(statement);
            } else if !statement.descendants().all(is_plain) {
                break;
            }
        }
        helpers
    }
}

impl Isolation {
    /// Like [`Program::isolation`], for all `def`s of a class. They may call each other, but keep no state.
    pub fn of_methods(definitions: &[&Node], hosted: &[&str]) -> Option<Self> {
        let nodes = || definitions.iter().flat_map(|it| it.descendants());
        if nodes().any(|it| matches!(it.kind, Kind::InstanceVariable { .. })) {
            return None;
        }
        Self::of_nodes(nodes(), definitions, hosted)
    }

    /// Whether the code names a constant or a method of `self`.
    pub fn uses(&self, name: &str) -> bool {
        self.names.iter().any(|it| word(*it) == name)
    }

    /// `definitions` are the only `def`s that may be among the nodes.
    fn of_nodes<'n>(
        nodes: impl Iterator<Item = &'n Node>,
        definitions: &[&Node],
        hosted: &[&str],
    ) -> Option<Self> {
        let mut own = Vec::new();
        for definition in definitions {
            let Kind::Def { receiver: None, name, .. } = definition.kind else { return None };
            own.push(name);
        }
        let is_among = |list: &str, name: Key| list.split(' ').any(|it| it == word(name));
        let mut names = Vec::new();
        let mut methods = HashSet::new();
        for node in nodes {
            match &node.kind {
                Kind::Constant { parent: None, name } if is_among(PLAIN_CONSTANTS, *name) => {
                    names.push(*name);
                }
                Kind::Call(_) if starts_output(node) => {}
                Kind::Def { .. } if definitions.iter().any(|it| std::ptr::eq(*it, node)) => {}
                Kind::Call(call) if call.receiver.is_some() => methods.extend([call.name]),
                // An own method hides all others of its name.
                Kind::Call(call) if own.contains(&call.name) => {}
                Kind::Call(call)
                    if is_among(PLAIN_FUNCTIONS, call.name)
                        || hosted.contains(&word(call.name)) =>
                {
                    names.push(call.name);
                }
                Kind::Symbol(name) => methods.extend([*name]),
                Kind::Begin(begin) if begin.rescues.is_empty() => {}
                Kind::Alias { .. }
                | Kind::Begin(_)
                | Kind::Call(_)
                | Kind::Class { .. }
                | Kind::ClassVariable(_)
                | Kind::Constant { .. }
                | Kind::Def { .. }
                | Kind::Global(_)
                | Kind::Module { .. }
                | Kind::Singleton { .. }
                | Kind::Super(_)
                | Kind::This => return None,
                _ => {}
            }
        }
        names.sort_unstable_by_key(|it| word(*it));
        names.dedup();
        let may_see_more = methods.iter().any(|it| is_reaching(*it) || is_among(DISCERNING, *it));
        (!may_see_more).then_some(Self { names })
    }
}

/// ERB starts its output with `+''`.
fn starts_output(node: &Node) -> bool {
    let Kind::Call(call) = &node.kind else { return false };
    word(call.name) == "+@" && matches!(call.receiver, Some(Node { kind: Kind::String { .. }, .. }))
}

impl Ruby {
    /// Whether code has asked if two strings or collections are one object.
    pub const fn has_compared_objects(&self) -> bool {
        self.has_compared_objects.get()
    }

    /// Whether a program would run now as it does first in a run. `own` is the class of its `self`.
    pub fn isolates(&self, isolation: &Isolation, own: &'static Builtin) -> bool {
        let definitions = self.definitions.borrow();
        self.state.perhaps_defined.borrow().is_empty()
            && !self.has_watched_default()
            && !definitions.extends_other_than(own)
            && !isolation.names.iter().any(|it| definitions.has_name(*it))
    }
}

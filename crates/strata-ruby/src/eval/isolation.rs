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
const PLAIN_CONSTANTS: &str = "Array FalseClass Float Hash IPAddr Integer JSON NilClass Numeric Regexp Shellwords String Symbol TrueClass";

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
    pub fn isolation(&self, hosted: &[&str]) -> Option<Isolation> {
        let is_among = |list: &str, name: Key| list.split(' ').any(|it| it == word(name));
        let mut names = Vec::new();
        let mut methods = HashSet::new();
        for node in self.code.body.descendants() {
            match &node.kind {
                Kind::Constant { parent: None, name } if is_among(PLAIN_CONSTANTS, *name) => {
                    names.push(*name);
                }
                // ERB starts its output with `+''`.
                Kind::Call(call)
                    if word(call.name) == "+@"
                        && matches!(
                            call.receiver,
                            Some(Node { kind: Kind::String { .. }, .. })
                        ) => {}
                Kind::Call(call) if call.receiver.is_some() => methods.extend([call.name]),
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
                | Kind::This => return None,
                _ => {}
            }
        }
        names.sort_unstable_by_key(|it| word(*it));
        names.dedup();
        let may_see_more = methods.iter().any(|it| is_reaching(*it) || is_among(DISCERNING, *it));
        (!may_see_more).then_some(Isolation { names })
    }
}

impl Ruby {
    /// Whether a program would run now as it does first in a run. `own` is the class of its `self`.
    pub fn isolates(&self, isolation: &Isolation, own: &'static Builtin) -> bool {
        let definitions = self.definitions.borrow();
        self.state.perhaps_defined.borrow().is_empty()
            && !self.has_watched_default()
            && !definitions.extends_other_than(own)
            && !isolation.names.iter().any(|it| definitions.has_name(*it))
    }
}

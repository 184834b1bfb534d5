//! Finds the values of Puppet that Ruby may change in place.
//!
//! The search starts at each change, and follows the changed object back to where it came from. It counts how
//! deep within an expression that object may be, because a copy protects only its own level:
//!
//! ```ruby
//! own = @users.dup
//! own << {}                          # depth 0 of the copy: `$users` stays
//! own.each { |it| it['id'] = 1 }     # depth 1 of the copy: `$users` changes
//! ```

use hashbrown::HashSet;
use strata_ruby::changes_its_receiver;
use strata_ruby::syntax::{Block, Call, Kind, Node};
use strata_value::Key;

use super::Mentions;
use super::file::RubyFile;
use super::flows::{Holder, Source};
use crate::eval::variables::RESERVED;
use crate::ruby::nodes::{alternatives, literal, word};

/// Stands for all greater depths too, so that the search ends.
const ANY_DEPTH: u8 = 4;

/// These return a part of the receiver, or an argument.
const PICKING: &str = "[] assoc at delete delete_at detect dig fetch find first last max max_by min min_by \
    pop sample shift slice";

/// These may return the receiver.
const KEEPING: &str = "each each_key each_pair each_value each_with_index itself reverse_each tap \
    to_a to_ary to_h to_hash to_s to_str unwrap";

/// These may return an argument, or the value of the block.
const PASSING: &str =
    "Array Hash String each_with_object fetch inject reduce then with_object yield_self";

/// The results of these share nothing that can change.
const BUILDING: &str =
    "chars dump gsub inspect join keys lines match parse scan split sub to_json to_yaml";

struct Search<'s, 'p> {
    file: &'s RubyFile<'p>,
    mentions: &'s mut Mentions,
    pending: Vec<(&'p Node, u8)>,
    seen_nodes: HashSet<(*const Node, u8)>,
    seen_holders: HashSet<(Holder, u8)>,
}

impl Mentions {
    pub(super) fn add_changes(&mut self, file: &RubyFile<'_>) {
        let mut search = Search {
            file,
            mentions: self,
            pending: file.flows().changed.iter().map(|it| (*it, 0)).collect(),
            seen_nodes: HashSet::new(),
            seen_holders: HashSet::new(),
        };
        for node in file.program.code.body.descendants() {
            if let Kind::Call(call) = &node.kind {
                search.add_change_by_name(call);
            }
        }
        while let Some((node, depth)) = search.pending.pop() {
            for value in alternatives(node) {
                search.follow(value, depth);
            }
        }
    }
}

/// Returns the depth within an element of a new collection. At 0, only the collection itself changes.
const fn within(depth: u8) -> Option<u8> {
    if depth == ANY_DEPTH { Some(depth) } else { depth.checked_sub(1) }
}

/// Returns the depth within the original of a shallow copy.
fn copied(depth: u8) -> Option<u8> {
    (depth > 0).then_some(depth)
}

impl<'p> Search<'_, 'p> {
    fn push(&mut self, nodes: impl IntoIterator<Item = &'p Node>, depth: Option<u8>) {
        let Some(depth) = depth.map(|it| it.min(ANY_DEPTH)) else { return };
        for node in nodes {
            if self.seen_nodes.insert((node, depth)) {
                self.pending.push((node, depth));
            }
        }
    }

    /// Reads `list.each(&:strip!)` and `list.send(:push, 1)`.
    fn add_change_by_name(&mut self, call: &'p Call) {
        let changes = |name: &Node| literal(name).is_some_and(changes_its_receiver);
        let method = word(call.name);
        let names_change = call.arguments.values.iter().any(changes);
        if matches!(&call.arguments.block, Some(Block::Passed(name)) if changes(name))
            || names_change
                && matches!(method, "inject" | "reduce")
                && call.arguments.values.len() == 1
        {
            self.push(&call.receiver, Some(1));
        } else if names_change && matches!(method, "send" | "__send__" | "public_send") {
            self.push(&call.receiver, Some(0));
        }
    }

    fn follow(&mut self, node: &'p Node, depth: u8) {
        if let Some(holder) = Holder::of(node)
            && self.seen_holders.insert((holder, depth))
        {
            self.follow_holder(holder, depth);
        }
        match &node.kind {
            Kind::InstanceVariable { name, .. } if self.file.is_template => {
                self.add_variable(*name);
            }
            Kind::Array(_) | Kind::Hash(_) => self.push(node.children(), within(depth)),
            Kind::Splat(_) | Kind::Unsupported { .. } => {
                self.push(node.children(), Some(depth + 1));
            }
            Kind::Update { .. } => self.push(node.children(), Some(depth)),
            Kind::Call(call) => self.follow_call(call, node.code().map(|it| &it.body), depth),
            _ => {}
        }
    }

    fn follow_holder(&mut self, holder: Holder, depth: u8) {
        for source in self.file.flows().sources(holder) {
            match *source {
                Source::Value(node) => self.push([node], Some(depth)),
                Source::Operand(node) => self.push([node], copied(depth)),
                Source::Part(node) => self.push([node], Some(depth + 1)),
                Source::Element(node) => self.push([node], within(depth)),
                Source::Parameter(method) => self.follow_parameter(method, Some(depth)),
                Source::Rest(method) => self.follow_parameter(method, within(depth)),
            }
        }
    }

    fn follow_parameter(&mut self, method: Key, depth: Option<u8>) {
        // A function for Puppet 3 gets copies.
        if depth.is_some() && !self.file.is_template && !self.file.is_legacy {
            self.mentions.changes_arguments = true;
        }
        self.push(self.file.flows().arguments(method).iter().copied(), depth);
    }

    fn follow_call(&mut self, call: &'p Call, block: Option<&'p Node>, depth: u8) {
        let method = word(call.name);
        let is_in = |names: &str| names.split(' ').any(|it| it == method);
        let arguments = &call.arguments.values;
        if method == "lookupvar" || method == "[]" && self.file.is_on_scope(call) {
            let names = arguments.first().and_then(|it| self.file.flows().choices(it));
            for name in names.unwrap_or_default() {
                self.add_variable(Key::new(name));
            }
            return;
        }
        if is_in(PASSING) {
            self.push(arguments.last().into_iter().chain(block), Some(depth));
        }
        if method == "dig" || method == "flatten" && depth > 0 {
            self.push(&call.receiver, Some(ANY_DEPTH));
        } else if is_in(PICKING) {
            self.push(&call.receiver, Some(depth + 1));
        } else if is_in(KEEPING) || changes_its_receiver(method) {
            self.push(&call.receiver, Some(depth));
        } else if matches!(method, "map" | "collect") && block.is_some() {
            self.push(block, within(depth));
        } else if !is_in(BUILDING) {
            // Any other method makes a new collection of the old elements.
            self.push(call.receiver.iter().chain(arguments).chain(block), copied(depth));
        }
    }

    fn add_variable(&mut self, name: Key) {
        // `$facts` and its like are frozen.
        if !RESERVED.contains(&name) && !self.mentions.changed.contains(&name) {
            self.mentions.changed.push(name);
        }
    }
}

//! Lowers calls, `super` and `yield`.

use ruby_prism::{ArgumentsNode, CallNode, Node as Prism};
use strata_value::Key;

use super::lowering::{Lowering, key, key_of};
use super::{paths, unsupported};
use crate::syntax::{Arguments, Block, Call, Kind, Node, Pair, Span};

impl Call {
    pub(super) fn plain(receiver: Option<Node>, name: Key, name_at: u32) -> Self {
        let arguments = Arguments::default();
        Self {
            receiver,
            name,
            name_at,
            arguments,
            skips_nil: false,
            is_word: false,
            path: Vec::new(),
        }
    }

    fn into_target(mut self) -> Kind {
        paths::clear(&mut self);
        if self.arguments.block.is_some() {
            return unsupported("a block in an assignment");
        }
        Kind::Call(self.into())
    }
}

/// How a bare `super` passes on a parameter of its method.
#[derive(Clone, Copy)]
pub(super) enum Passing {
    Positional,
    Rest,
    Keyword,
    OtherKeywords,
}

/// Returns `a` for `a=`.
fn reader_of(writer: &[u8]) -> Key {
    key_of(writer.trim_suffix(b"="))
}

impl Lowering<'_> {
    pub(super) fn invocation(&mut self, node: &Prism<'_>, span: Span) -> Option<Kind> {
        Some(by_type!(node as it {
            as_call_node => self.output(&it).unwrap_or_else(|| self.call(&it, span)),
            as_yield_node => Kind::Yield(self.arguments(it.arguments(), None, span).into()),
            as_super_node => Kind::Super(self.arguments(it.arguments(), it.block(), span).into()),
            as_forwarding_super_node => self.bare_super(it.block().map(|it| it.as_node()), span),
            as_match_write_node => {
                let call = self.node(&it.call().as_node()).into();
                let targets = it.targets().iter().filter_map(|it| it.as_local_variable_target_node());
                let locals = targets.map(|it| self.scopes.local(key(&it.name()), it.depth()));
                Kind::MatchInto { call, locals: locals.collect() }
            },
        } else {
            return None;
        }))
    }

    /// Recognizes ERB's own `_erbout.<< "text".freeze` and `_erbout.<<((value).to_s)`.
    fn output(&mut self, node: &CallNode<'_>) -> Option<Kind> {
        let map = self.map?;
        let is_generated = |call: &CallNode<'_>| {
            call.message_loc().is_some_and(|it| map.is_generated(it.start()))
                && call.block().is_none()
        };
        let variable = node.receiver()?.as_local_variable_read_node()?;
        let arguments = node.arguments()?.arguments();
        let conversion = arguments.first()?.as_call_node()?;
        if node.name().as_slice() != b"<<"
            || arguments.len() > 1
            || !is_generated(node)
            || !is_generated(&conversion)
        {
            return None;
        }
        let output = self.scopes.local(key(&variable.name()), variable.depth());
        let value = conversion.receiver()?;
        match conversion.name().as_slice() {
            b"to_s" => Some(Kind::Print { output, value: self.node(&value).into() }),
            b"freeze" => {
                let text = str::from_utf8(value.as_string_node()?.unescaped()).ok()?.into();
                Some(Kind::Text { output, text })
            }
            _ => None,
        }
    }

    fn call(&mut self, node: &CallNode<'_>, span: Span) -> Kind {
        let mut call = Call {
            receiver: self.optional(node.receiver()),
            name: key(&node.name()),
            name_at: node.message_loc().map_or(span, |it| self.span(&it)).start,
            arguments: self.arguments(node.arguments(), node.block(), span),
            skips_nil: node.is_safe_navigation(),
            is_word: node.is_variable_call(),
            path: Vec::new(),
        };
        if node.is_attribute_write()
            && let Some(value) = call.arguments.values.pop()
        {
            call.name = reader_of(node.name().as_slice());
            return Kind::Assign {
                target: call.into_target().at(span).into(),
                value: value.into(),
            };
        }
        paths::note(&mut call);
        Kind::Call(call.into())
    }

    /// Lowers the `a.b` or `a[b]` that a node assigns.
    pub(super) fn accessor(&mut self, node: &Prism<'_>, span: Span) -> Option<Kind> {
        let call = by_type!(node as it {
            as_call_target_node => {
                let receiver = Some(self.node(&it.receiver()));
                let call = Call::plain(receiver, reader_of(it.name().as_slice()), span.start);
                Call { skips_nil: it.is_safe_navigation(), ..call }
            },
            as_call_and_write_node | as_call_or_write_node | as_call_operator_write_node => {
                let call = Call::plain(self.optional(it.receiver()), key(&it.read_name()), span.start);
                Call { skips_nil: it.is_safe_navigation(), ..call }
            },
            as_index_target_node | as_index_and_write_node | as_index_or_write_node
            | as_index_operator_write_node => {
                self.index(it.receiver(), it.arguments(), it.block().map(|it| it.as_node()), span)
            },
        } else {
            return None;
        });
        Some(call.into_target())
    }

    fn index<'p>(
        &mut self,
        receiver: impl Into<Option<Prism<'p>>>,
        list: Option<ArgumentsNode<'p>>,
        block: Option<Prism<'p>>,
        span: Span,
    ) -> Call {
        let call = Call::plain(self.optional(receiver.into()), Key::new("[]"), span.start);
        Call { arguments: self.arguments(list, block, span), ..call }
    }

    fn arguments(
        &mut self,
        list: Option<ArgumentsNode<'_>>,
        block: Option<Prism<'_>>,
        span: Span,
    ) -> Arguments {
        let mut arguments = Arguments::default();
        for node in list.into_iter().flat_map(|it| it.arguments().iter()) {
            if node.as_forwarding_arguments_node().is_some() {
                let keywords = Pair { key: None, value: self.anonymous("**", span) };
                arguments.values.push(Kind::Splat(self.anonymous("*", span).into()).at(span));
                arguments.values.push(Kind::Hash(vec![keywords]).at(span));
                arguments.has_keywords = true;
                arguments.block = Some(Block::Passed(self.anonymous("&", span)));
            } else {
                arguments.has_keywords = node.as_keyword_hash_node().is_some();
                arguments.values.push(self.node(&node));
            }
        }
        if let Some(block) = block {
            arguments.block = Some(self.block_argument(&block, span));
        }
        arguments
    }

    fn block_argument(&mut self, node: &Prism<'_>, span: Span) -> Block {
        if let Some(block) = node.as_block_node() {
            return Block::Written(self.block(block.parameters(), block.body(), span).into());
        }
        let value = node.as_block_argument_node().and_then(|it| it.expression());
        Block::Passed(self.optional(value).unwrap_or_else(|| self.anonymous("&", span)))
    }

    /// Reads the method's parameter `*`, `**` or `&`.
    fn anonymous(&mut self, sign: &str, span: Span) -> Node {
        Kind::Local(self.scopes.local(Key::new(sign), self.scopes.blocks())).at(span)
    }

    fn bare_super(&mut self, block: Option<Prism<'_>>, span: Span) -> Kind {
        let mut arguments = self.arguments(None, block, span);
        let Some(signature) = self.scopes.signature() else {
            let children = vec![Kind::Super(arguments.into()).at(span)];
            return Kind::Unsupported { construct: "`super` here", children };
        };
        let mut keywords = Vec::new();
        for (passing, local) in signature {
            let value = Kind::Local(local).at(span);
            match passing {
                Passing::Positional => arguments.values.push(value),
                Passing::Rest => arguments.values.push(Kind::Splat(value.into()).at(span)),
                Passing::Keyword => {
                    keywords.push(Pair { key: Some(Kind::Symbol(local.name).at(span)), value });
                }
                Passing::OtherKeywords => keywords.push(Pair { key: None, value }),
            }
        }
        if !keywords.is_empty() {
            arguments.has_keywords = true;
            arguments.values.push(Kind::Hash(keywords).at(span));
        }
        Kind::Super(arguments.into())
    }
}

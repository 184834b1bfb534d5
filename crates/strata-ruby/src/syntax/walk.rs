//! Visits the nodes of a tree.

use super::{Arguments, Block, Code, Kind, Node};

impl Node {
    /// Lists the direct children, apart from those in [`Self::code`].
    pub fn children(&self) -> Vec<&Self> {
        match &self.kind {
            Kind::Nil
            | Kind::Bool(_)
            | Kind::Integer(_)
            | Kind::BigInteger(_)
            | Kind::Float(_)
            | Kind::String { .. }
            | Kind::Bytes(_)
            | Kind::Symbol(_)
            | Kind::Lambda(_)
            | Kind::This
            | Kind::File
            | Kind::Local(_)
            | Kind::InstanceVariable { .. }
            | Kind::ClassVariable(_)
            | Kind::Global(_)
            | Kind::Group(_)
            | Kind::Alias { .. }
            | Kind::Text { .. } => Vec::new(),
            Kind::Interpolation(nodes)
            | Kind::Array(nodes)
            | Kind::Targets(nodes)
            | Kind::Sequence(nodes)
            | Kind::Unsupported { children: nodes, .. } => nodes.iter().collect(),
            Kind::Regexp { source: node, .. }
            | Kind::Splat(node)
            | Kind::Defined(node)
            | Kind::MatchInto { call: node, .. }
            | Kind::Jump(_, node)
            | Kind::Module { name: node, .. }
            | Kind::Singleton { object: node, .. }
            | Kind::Print { value: node, .. } => vec![node],
            Kind::Constant { parent: node, .. } | Kind::Def { receiver: node, .. } => {
                node.as_deref().into_iter().collect()
            }
            Kind::Range { start: first, end: second, .. }
            | Kind::Assign { target: first, value: second }
            | Kind::Update { target: first, value: second, .. }
            | Kind::And(first, second)
            | Kind::Or(first, second)
            | Kind::While { test: first, body: second, .. } => vec![first, second],
            Kind::If { test, then, otherwise } => vec![test, then, otherwise],
            Kind::For { target, collection, body } => vec![target, collection, body],
            Kind::Class { name, parent, .. } => {
                [&**name].into_iter().chain(parent.as_deref()).collect()
            }
            Kind::Hash(pairs) => {
                pairs.iter().flat_map(|it| it.key.iter().chain([&it.value])).collect()
            }
            Kind::Call(call) => call.receiver.iter().chain(call.arguments.nodes()).collect(),
            Kind::Super(arguments) | Kind::Yield(arguments) => arguments.nodes().collect(),
            Kind::Case { subject, arms, otherwise } => {
                let mut nodes = Vec::from_iter(subject.as_deref());
                for arm in arms {
                    nodes.extend(&arm.values);
                    nodes.push(&arm.body);
                }
                nodes.push(otherwise);
                nodes
            }
            Kind::Begin(begin) => {
                let mut nodes = vec![&begin.body];
                for rescue in &begin.rescues {
                    nodes.extend(&rescue.classes);
                    nodes.extend(&rescue.target);
                    nodes.push(&rescue.body);
                }
                nodes.extend(&begin.otherwise);
                nodes.extend(&begin.ensure);
                nodes
            }
        }
    }

    /// Returns the block of a call, or the body of a definition.
    pub fn code(&self) -> Option<&Code> {
        match &self.kind {
            Kind::Lambda(code)
            | Kind::Def { code, .. }
            | Kind::Class { code, .. }
            | Kind::Module { code, .. }
            | Kind::Singleton { code, .. } => Some(code),
            Kind::Call(call) => call.arguments.code(),
            Kind::Super(arguments) => arguments.code(),
            _ => None,
        }
    }

    /// Visits this node, and then all below it.
    pub fn descendants(&self) -> impl Iterator<Item = &Self> {
        let mut pending = vec![self];
        std::iter::from_fn(move || {
            let node = pending.pop()?;
            if let Some(code) = node.code() {
                pending.extend(code.children().into_iter().rev());
            }
            pending.extend(node.children().into_iter().rev());
            Some(node)
        })
    }
}

impl Code {
    /// Lists the defaults of the parameters, and the body.
    pub fn children(&self) -> Vec<&Node> {
        let mut nodes: Vec<_> = self.parameters.optional.iter().map(|it| &it.1).collect();
        nodes.extend(self.parameters.keywords.iter().filter_map(|it| it.1.as_ref()));
        nodes.push(&self.body);
        nodes
    }
}

impl Arguments {
    fn nodes(&self) -> impl Iterator<Item = &Node> {
        let passed = if let Some(Block::Passed(node)) = &self.block { Some(node) } else { None };
        self.values.iter().chain(passed)
    }

    fn code(&self) -> Option<&Code> {
        if let Some(Block::Written(code)) = &self.block { Some(code) } else { None }
    }
}

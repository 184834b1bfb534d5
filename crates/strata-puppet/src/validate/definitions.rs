//! The names, places and parameters of definitions.

use hashbrown::HashSet;

use super::{Validator, is_class_name, is_digits, is_idle, is_local_name};
use crate::lexer::is_word;
use crate::tree::{Expr, Kind, nodes};

const RESERVED_NAMES: &str = "any array boolean collection enum float hash init integer numeric \
    object optional pattern regexp runtime scalar semver semverrange sensitive string struct \
    timespan timestamp tuple type typeset unit variant";

impl Validator<'_> {
    pub(super) fn definition(&mut self, expr: &Expr<'_>) {
        if let Some(issue) = self.placement_issue(expr) {
            self.refuse(expr, issue);
        }
        match expr.kind {
            Kind::Alias => self.alias(nodes::Alias(expr).name(), nodes::Alias(expr).ty()),
            Kind::TypeWithBody => self.refuse(expr, "UNSUPPORTED_EXPRESSION"),
            Kind::Node => self.node(expr),
            _ => {
                let reserved =
                    RESERVED_NAMES.split_ascii_whitespace().any(|name| name == expr.text);
                self.refuse_if(reserved, expr, "RESERVED_TYPE_NAME");
                self.refuse_if(!is_class_name(&expr.text), expr, "ILLEGAL_DEFINITION_NAME");
                self.parameters(expr);
            }
        }
        if matches!(expr.kind, Kind::Class | Kind::Define | Kind::Node)
            && let Some(last) = nodes::Definition(expr).body().children.last()
        {
            self.refuse_if(is_idle(last) && !self.lacks_title(last), last, "IDEM_NOT_ALLOWED_LAST");
        }
    }

    fn placement_issue(&self, expr: &Expr<'_>) -> Option<&'static str> {
        let [.., outer, parent] = self.ancestors[..] else { return None };
        let may_nest = match expr.kind {
            Kind::Alias => nodes::Alias(expr).name().kind == Kind::Access,
            kind => matches!(kind, Kind::Class | Kind::Define | Kind::Node),
        };
        // Puppet makes no block of a branch with one statement.
        let in_block =
            parent.kind == Kind::Block && (outer.kind != Kind::If || parent.children.len() > 1);
        match outer.kind {
            _ if in_block && !may_nest => Some("NOT_ABSOLUTE_TOP_LEVEL"),
            Kind::Class | Kind::Apply if in_block => None,
            _ => (parent.kind != Kind::Apply).then_some("NOT_TOP_LEVEL"),
        }
    }

    fn alias(&mut self, name: &Expr<'_>, ty: &Expr<'_>) {
        let is_substitution = |expr: &Expr<'_>| {
            expr.kind == Kind::List
                && expr.children.iter().map(|child| child.kind).eq([Kind::Regex, Kind::String])
        };
        if name.kind == Kind::Type {
            self.refuse_if(name.text.starts_with("::"), name, "ILLEGAL_DEFINITION_NAME");
            self.refuse_if(ty.kind == Kind::List, ty, "ILLEGAL_EXPRESSION");
        } else if name.type_name() != Some("Runtime") {
            self.refuse(name, "UNSUPPORTED_EXPRESSION");
        } else if matches!(nodes::Access(name).keys(), [_, pattern] if is_substitution(pattern)) {
            self.refuse_if(!is_substitution(ty), ty, "ILLEGAL_REGEXP_TYPE_MAPPING");
        } else {
            self.refuse_if(ty.type_name().is_none(), ty, "ILLEGAL_SINGLE_TYPE_MAPPING");
        }
    }

    fn node(&mut self, node: &Expr<'_>) {
        self.refuse_if(
            nodes::Definition(node).parent().is_some(),
            node,
            "ILLEGAL_NODE_INHERITANCE",
        );
        for name in nodes::Node(node).names() {
            let mut bytes = name.string().unwrap_or_default().bytes();
            let valid = bytes.all(|byte| is_word(byte) || matches!(byte, b'-' | b'.'));
            self.refuse_if(!valid, name, "ILLEGAL_HOSTNAME_CHARS");
            self.refuse_if(name.kind == Kind::Interpolated, name, "ILLEGAL_HOSTNAME_INTERPOLATION");
        }
    }

    pub(super) fn parameters(&mut self, owner: &Expr<'_>) {
        let parameters = nodes::Definition(owner).parameters();
        let mut seen = HashSet::with_capacity(parameters.len());
        for (index, parameter) in parameters.iter().enumerate() {
            let (name, is_rest) = (&*parameter.text, parameter.kind == Kind::Rest);
            if owner.kind != Kind::Lambda {
                self.refuse_if(!seen.insert(name), parameter, "DUPLICATE_PARAMETER");
            }
            if matches!(owner.kind, Kind::Class | Kind::Define) {
                self.refuse_if(matches!(name, "name" | "title"), parameter, "RESERVED_PARAMETER");
            }
            if matches!(owner.kind, Kind::Class | Kind::Define | Kind::Template) {
                self.refuse_if(is_rest, parameter, "CAPTURES_REST_NOT_SUPPORTED");
            }
            if matches!(owner.kind, Kind::Lambda | Kind::Template) && index + 1 < parameters.len() {
                self.refuse_if(is_rest, parameter, "CAPTURES_REST_NOT_LAST");
            }
        }
    }

    pub(super) fn parameter(&mut self, parameter: &Expr<'_>) {
        let name = &*parameter.text;
        let numeric = is_digits(name.trim_prefix("0x"));
        self.refuse_if(numeric, parameter, "ILLEGAL_NUMERIC_PARAMETER");
        self.refuse_if(!is_local_name(name), parameter, "ILLEGAL_PARAM_NAME");
    }
}

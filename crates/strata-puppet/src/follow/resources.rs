//! Resources, and references to them.

use super::walk::Walk;
use super::{ANY, Amendment, Attribute, Share, ShowDiff};
use crate::lower::is_data_type;
use crate::tree::{Expr, Kind, nodes};

impl Walk<'_, '_> {
    pub(super) fn resource(&mut self, statement: nodes::Resource<'_, '_>) {
        let bodies = || statement.bodies().iter().map(nodes::Body);
        // A `default` body shares its attributes with the others.
        let is_shared = bodies().any(|it| it.title().symbol() == "default");
        let of_all = bodies().map(|it| show_diff(it.attributes())).max().unwrap_or(ShowDiff::On);
        for body in bodies() {
            let is_class = statement.ty().string() == Some("class");
            let written = self.literal(if is_class { body.title() } else { statement.ty() });
            let owner = &normal(written.as_deref().unwrap_or(ANY));
            let show_diff = if is_shared { of_all } else { show_diff(body.attributes()) };
            let share = self.visit(body.title());
            self.set(&Attribute { owner, name: "title", share, show_diff });
            self.attributes(owner, body.attributes(), show_diff);
        }
    }

    /// Walks defaults, an override or a collector. The resources that they change may have any `show_diff`.
    pub(super) fn amendment(&mut self, statement: &Expr<'_>) {
        let (owner, attributes) = amended(statement);
        self.attributes(&owner, attributes, show_diff(attributes).max(ShowDiff::Computed));
    }

    /// Walks a call such as `create_resources`, whose arguments have titles and attributes.
    pub(super) fn declaring_call(&mut self, ty: Option<&str>, share: Share) {
        let ty = normal(ty.unwrap_or(ANY).trim_start_matches('@'));
        let owner = if ty == "class" { ANY } else { &ty };
        for name in ["title", ANY] {
            self.set(&Attribute { owner, name, share, show_diff: ShowDiff::Passed });
        }
    }

    /// Walks a hash from titles to attributes. Its keys are no names of attributes.
    pub(super) fn by_title(&mut self, hash: &Expr<'_>) -> Share {
        if hash.kind != Kind::Hash {
            return self.visit(hash);
        }
        hash.children.iter().map(|pair| self.visit_all(&pair.children)).max().unwrap_or_default()
    }

    fn attributes(&mut self, owner: &str, attributes: &[Expr<'_>], show_diff: ShowDiff) {
        for attribute in attributes {
            let share = self.visit(nodes::Attribute(attribute).value());
            if !is_relationship(&attribute.text) {
                self.set(&Attribute { owner, name: &attribute.text, share, show_diff });
            }
        }
    }

    fn set(&mut self, attribute: &Attribute<'_>) {
        if attribute.share != Share::None {
            self.follower.sets_attribute(attribute);
        }
    }
}

/// Returns the type or the class that an expression such as `File['a']`, `Class['web']` or `File` refers to.
pub(super) fn referenced(expr: &Expr<'_>) -> Option<String> {
    let ty = normal(expr.type_name()?);
    let name = match (&*ty, nodes::Access(expr).keys()) {
        ("class", [only]) | ("resource", [only, ..]) => normal(only.string().unwrap_or(ANY)),
        ("class" | "resource", _) => return Some(ANY.to_owned()),
        _ if is_data_type(&ty) => return None,
        _ => return Some(ty),
    };
    // `Resource['class', 'web']`
    Some(if name == "class" { ANY.to_owned() } else { name })
}

/// Whether an attribute takes only references, which it does not look into.
pub(super) fn is_relationship(name: &str) -> bool {
    matches!(name, "before" | "require" | "notify" | "subscribe")
}

/// Returns `None` if the statement leaves `show_diff` alone.
pub(super) fn amendment(statement: &Expr<'_>) -> Option<Amendment> {
    let (ty, attributes) = amended(statement);
    let show_diff = show_diff(attributes);
    // `Resource['file'] { … }` has the syntax of an override, but sets defaults.
    let is_override = statement.kind == Kind::Override
        && nodes::Override(statement).target().type_name() != Some("Resource");
    (show_diff != ShowDiff::On).then_some(Amendment { ty, is_override, show_diff })
}

/// Returns the type and the attributes of defaults, an override or a collector.
fn amended<'e, 'a>(statement: &'e Expr<'a>) -> (String, &'e [Expr<'a>]) {
    let (target, attributes) = if statement.kind == Kind::Collector {
        (nodes::Collector(statement).ty(), nodes::Collector(statement).attributes())
    } else {
        (nodes::Override(statement).target(), nodes::Override(statement).attributes())
    };
    (referenced(target).unwrap_or_else(|| ANY.to_owned()), attributes)
}

fn normal(name: &str) -> String {
    name.trim_start_matches("::").to_lowercase()
}

fn show_diff(attributes: &[Expr<'_>]) -> ShowDiff {
    let find = |name: &str| attributes.iter().find(|it| it.text == name);
    let Some(attribute) = find("show_diff") else {
        return if find("*").is_some() { ShowDiff::Passed } else { ShowDiff::On };
    };
    let value = nodes::Attribute(attribute).value();
    match (value.kind, &*value.text) {
        (Kind::Boolean | Kind::Keyword, "true" | "undef") => ShowDiff::On,
        (Kind::Boolean, _) => ShowDiff::Off,
        (Kind::Variable, "show_diff") => ShowDiff::Passed,
        _ => ShowDiff::Computed,
    }
}

//! Reads a resource type ("Custom types" and "Resource API" in Puppet's manual).

use strata_ruby::syntax::{Kind, Node, Pair};
use strata_value::Key;

use super::nodes::{call_of, literal, name_of, word};
use crate::{Language, ParsedFile};

/// The module `nagios_core` makes its types with this method, from a table in another file.
const NAGIOS: &str = "create_nagios_type";

/// Returns the attribute that the title stands for. It is `name` unless the type has exactly one namevar.
///
/// Returns `None` if the type may have patterns that take attributes out of the title.
pub(crate) fn namevar_of(file: &ParsedFile) -> Option<Key> {
    if !["namevar", "title_patterns", NAGIOS].iter().any(|it| file.text().contains(it)) {
        return Some(Key::new("name"));
    }
    let program = file.program(Language::Ruby).ok()?;
    let mut found = Vec::new();
    for node in program.code.body.descendants() {
        if let Some(call) = call_of(node, NAGIOS) {
            return Some(nagios_namevar(literal(call.arguments.values.first()?)?));
        }
        match &node.kind {
            Kind::Def { name, .. } | Kind::Symbol(name) if word(*name) == "title_patterns" => {
                return None;
            }
            Kind::Hash(attributes) => found.extend(attributes.iter().filter_map(described_namevar)),
            _ => found.extend(declared_namevar(node)),
        }
    }
    found.dedup();
    Some(Key::new(if let [only] = found[..] { only } else { "name" }))
}

/// Lists the features that a provider claims whatever its host is like.
pub(crate) fn features_of(provider: &ParsedFile) -> Vec<Key> {
    let Ok(program) = provider.program(Language::Ruby) else { return Vec::new() };
    let mut features = Vec::new();
    let calls = program.code.body.descendants().filter(|it| name_of(it) == "provide");
    for body in calls.filter_map(|it| Some(&it.code()?.body)) {
        let statements =
            if let Kind::Sequence(all) = &body.kind { all } else { std::slice::from_ref(body) };
        for call in statements
            .iter()
            .filter_map(|it| call_of(it, "has_feature").or(call_of(it, "has_features")))
        {
            features.extend(call.arguments.values.iter().filter_map(literal).map(Key::new));
        }
    }
    features
}

pub(crate) fn may_add_attributes(code: &str) -> bool {
    ["newparam", "newproperty", "newvalue", "ensurable"].iter().any(|word| code.contains(word))
}

/// Whether a provider assigns a constant that its type names. Puppet loads both before it checks anything.
pub(crate) fn shares_constant(provider: &str, ty: &str) -> bool {
    let mut assigned = provider.lines().filter_map(|line| Some(line.split_once(" = ")?.0.trim()));
    assigned.any(|name| name.starts_with(|it: char| it.is_ascii_uppercase()) && ty.contains(name))
}

/// Whether a type has an assignment such as `@resource[:port] = 80`.
pub(crate) fn sets_other_attributes(file: &ParsedFile) -> bool {
    let Ok(program) = file.program(Language::Ruby) else { return true };
    program.code.body.descendants().any(|node| {
        let (Kind::Assign { target, .. } | Kind::Update { target, .. }) = &node.kind else {
            return false;
        };
        target.descendants().any(|it| name_of(it) == "resource")
    })
}

fn nagios_namevar(object: &str) -> Key {
    match object {
        "command" | "contact" | "contactgroup" | "host" | "hostgroup" | "servicegroup"
        | "timeperiod" => Key::new(&format!("{object}_name")),
        "hostextinfo" => Key::new("host_name"),
        _ => Key::new("_naginator_name"),
    }
}

/// Reads `newparam(:path, namevar: true)` and `newparam(:path) { isnamevar }`.
fn declared_namevar(node: &Node) -> Option<&str> {
    let (name, options) = call_of(node, "newparam")?.arguments.values.split_first()?;
    let name = literal(name)?;
    let mark = options.first().and_then(|it| option(it, "namevar"));
    let is_namevar = name == "name"
        || mark.is_some_and(|it| !matches!(it.kind, Kind::Nil | Kind::Bool(false)))
        || node.descendants().any(|it| call_of(it, "isnamevar").is_some());
    is_namevar.then_some(name)
}

/// Reads `path: { behaviour: :namevar }`.
fn described_namevar(attribute: &Pair) -> Option<&str> {
    let options = &attribute.value;
    let behaviour = option(options, "behaviour").or_else(|| option(options, "behavior"))?;
    if literal(behaviour)? == "namevar" { literal(attribute.key.as_ref()?) } else { None }
}

fn option<'n>(options: &'n Node, name: &str) -> Option<&'n Node> {
    let Kind::Hash(pairs) = &options.kind else { return None };
    let pair = pairs.iter().find(|it| it.key.as_ref().and_then(literal) == Some(name))?;
    Some(&pair.value)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use strata_files::Memory;
    use strata_value::Key;

    use crate::ParsedFiles;

    #[test]
    fn the_title_stands_for_the_only_namevar() {
        for (ruby, expected) in [
            ("newparam(:a,\n namevar: true)\nnewparam(:b, namevar: false)", Some("a")),
            ("newparam('a') { isnamevar } # no title_patterns", Some("a")),
            ("newparam(:a) { desc <<~E }\nisnamevar\nE", Some("name")),
            ("newparam(:name); newparam(:a) { isnamevar }", Some("name")),
            ("register_type(attributes: { a: { behaviour: :namevar } })", Some("a")),
            ("Puppet::Util::NagiosMaker.create_nagios_type :host", Some("host_name")),
            ("def self.title_patterns; end", None),
            ("newparam(:a) { isnamevar", None),
        ] {
            let files = Memory::from_iter([("t.rb", ruby)]);
            let file = ParsedFiles::new(Arc::default()).read(&files, "t.rb", u64::MAX);
            assert_eq!(
                super::namevar_of(&file.unwrap().unwrap()),
                expected.map(Key::new),
                "{ruby}"
            );
        }
    }
}

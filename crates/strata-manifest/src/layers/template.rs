//! Layer paths with facts, such as `environments/${facts.deployment.environment}.yaml`.
//!
//! Only a dotted fact name may appear between the braces. Facts are untrusted, so their values
//! cannot add path components or leave the directory.

use std::ops::Range;

use strata_diagnostics::did_you_mean;
use strata_value::{Key, Value};

#[derive(Clone, Debug)]
pub(super) struct Template {
    text: Box<str>,
    parts: Vec<Part>,
}

#[derive(Clone, Debug)]
enum Part {
    Literal(Box<str>),
    /// The names after `facts`, and the range of the whole `${…}`.
    Fact(Vec<Key>, Range<usize>),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct PathError {
    pub(super) at: Range<usize>,
    /// Completes the sentence "the path of the layer …".
    pub(super) message: String,
    pub(super) hint: String,
}

impl PathError {
    fn new(at: Range<usize>, message: impl Into<String>, hint: impl Into<String>) -> Self {
        Self { at, message: message.into(), hint: hint.into() }
    }
}

impl Template {
    pub(super) fn parse(text: &str) -> Result<Self, PathError> {
        let mut parts = Vec::new();
        let mut from = 0;
        while let Some(dollar) = text[from..].find("${").map(|at| from + at) {
            if text[..dollar].ends_with('$') {
                let message = "contains `$${`, but paths do not support a literal `${`";
                return Err(PathError::new(dollar - 1..dollar + 2, message, "rename the file"));
            }
            if dollar > from {
                parts.push(Part::Literal(text[from..dollar].into()));
            }
            let Some(end) = text[dollar..].find('}').map(|at| dollar + at) else {
                let message = "has an unclosed `${`";
                let hint = "add `}` after the fact name";
                return Err(PathError::new(dollar..dollar + 2, message, hint));
            };
            let at = dollar..end + 1;
            let inside = text[dollar + 2..end].trim();
            let names = fact(inside).ok_or_else(|| {
                let message = "has something other than a fact name in `${…}`";
                let is_variable = inside.starts_with("var.") || inside.starts_with("local.");
                let hint = match fact(&format!("facts.{inside}")) {
                    Some(_) if !is_variable => format!("write `${{facts.{inside}}}`"),
                    _ => "write a dotted name, for example `${facts.networking.hostname}`".into(),
                };
                PathError::new(at.clone(), message, hint)
            })?;
            parts.push(Part::Fact(names, at));
            from = end + 1;
        }
        if from < text.len() {
            parts.push(Part::Literal(text[from..].into()));
        }
        check_components(text)?;
        Ok(Self { text: text.into(), parts })
    }

    /// The uninterpolated path, which also serves as the layer's name.
    pub(super) fn text(&self) -> &str {
        &self.text
    }

    pub(super) fn facts(&self) -> impl Iterator<Item = &[Key]> {
        self.parts.iter().filter_map(|part| match part {
            Part::Literal(_) => None,
            Part::Fact(names, _) => Some(&names[..]),
        })
    }

    pub(super) fn glob(&self) -> String {
        let mut glob = String::new();
        for part in &self.parts {
            match part {
                Part::Literal(text) => glob.push_str(&strata_files::escape_glob(text)),
                // Two stars would also match `/`.
                Part::Fact(..) if glob.ends_with('*') => {}
                Part::Fact(..) => glob.push('*'),
            }
        }
        glob
    }

    /// Whether some facts may give this path. It compares only the start, the end and the depth.
    pub(super) fn may_give(&self, path: &str) -> bool {
        let Some((start, _)) = self.text.split_once("${") else { return *self.text == *path };
        let end = match self.parts.last() {
            Some(Part::Literal(text)) => text,
            _ => "",
        };
        path.starts_with(start)
            && path.ends_with(end)
            && path.matches('/').count() == self.text.matches('/').count()
    }

    /// Interpolates a host's facts. Errors never contain a fact's value.
    pub(super) fn path(&self, facts: &Value) -> Result<String, PathError> {
        let mut path = String::with_capacity(self.text.len());
        for part in &self.parts {
            match part {
                Part::Literal(text) => path.push_str(text),
                Part::Fact(names, at) => path.push_str(selector(facts, names, at)?),
            }
        }
        // Each part is valid on its own; check the assembled path too.
        check_components(&path).map_err(|error| PathError { at: 0..self.text.len(), ..error })?;
        Ok(path)
    }
}

/// Rejects paths that are malformed or could leave the manifest's directory.
fn check_components(path: &str) -> Result<(), PathError> {
    let hint = "use a path inside the manifest's directory, for example `nodes/web01.yaml`";
    if path.starts_with('/') {
        return Err(PathError::new(0..1, "is absolute", hint));
    }
    if let Some(at) = path.find(char::is_control) {
        return Err(PathError::new(at..at + 1, "contains a control character", hint));
    }
    let mut start = 0;
    for component in path.split('/') {
        let at = start..start + component.len();
        start = at.end + 1;
        match component {
            "" => return Err(PathError::new(at, "has an empty component", hint)),
            "." | ".." => {
                return Err(PathError::new(at, format!("has the component `{component}`"), hint));
            }
            _ => {}
        }
    }
    Ok(())
}

/// Parses `facts.a.b` into the names after `facts`, ignoring surrounding whitespace.
fn fact(text: &str) -> Option<Vec<Key>> {
    let mut names = text.trim_matches([' ', '\t']).split('.');
    if names.next() != Some("facts") {
        return None;
    }
    let names: Option<Vec<Key>> = names.map(|name| is_name(name).then(|| Key::new(name))).collect();
    names.filter(|names| !names.is_empty())
}

fn is_name(text: &str) -> bool {
    let mut characters = text.chars();
    characters.next().is_some_and(|c| c.is_alphabetic() || c == '_')
        && characters.all(|c| c.is_alphanumeric() || c == '_' || c == '-')
}

/// Looks up a fact and checks that it is safe to use in a path.
fn selector<'f>(facts: &'f Value, names: &[Key], at: &Range<usize>) -> Result<&'f str, PathError> {
    let mut value = facts;
    for (depth, name) in names.iter().enumerate() {
        let map = value.as_map();
        let Some(next) = map.and_then(|map| map.get(*name)) else {
            let missing = shown(&names[..=depth]);
            let candidates = map.into_iter().flatten().filter_map(|entry| entry.key.as_str());
            let hint = match name.as_str().and_then(|name| did_you_mean(name, candidates)) {
                Some(close) => format!("did you mean `{close}`?"),
                None => "add the fact; it is required even if the layer is optional".to_owned(),
            };
            return Err(PathError::new(
                at.clone(),
                format!("needs the fact `{missing}`, which is missing"),
                hint,
            ));
        };
        value = next;
    }
    let refused = |why: &str| {
        let message = format!("cannot use the fact `{}`, which {why}", shown(names));
        let hint = "a fact in a path may contain only ASCII letters, digits, `_`, `.` and `-`";
        PathError::new(at.clone(), message, hint)
    };
    match value.as_str() {
        None => Err(refused("is not a string")),
        Some("") => Err(refused("is empty")),
        Some("." | "..") => Err(refused("contains only dots")),
        Some(text) if text.bytes().all(|b| b.is_ascii_alphanumeric() || b"_.-".contains(&b)) => {
            Ok(text)
        }
        Some(_) => Err(refused("contains invalid characters")),
    }
}

fn shown(names: &[Key]) -> String {
    names.iter().fold("facts".to_owned(), |text, name| format!("{text}.{name}"))
}

#[cfg(test)]
mod tests {
    use strata_value::json;

    use super::*;

    fn path(template: &str, facts: &str) -> Result<String, String> {
        let facts = json::parse(facts).expect("JSON");
        let template = Template::parse(template).map_err(|error| error.message)?;
        template.path(&facts).map_err(|error| error.message)
    }

    #[track_caller]
    fn refused(template: &str, facts: &str, message: &str) {
        assert_eq!(path(template, facts), Err(message.to_owned()), "{template} {facts}");
    }

    #[test]
    fn facts_choose_the_file() {
        let facts = r#"{"os": {"name": "debian"}, "role": "web-1_a.b", "dot": ".x", "n": "42"}"#;
        for (template, expected) in [
            ("common.yaml", "common.yaml"),
            ("${facts.role}", "web-1_a.b"),
            ("os/${facts.os.name}/${facts.role}-${facts.n}.yaml", "os/debian/web-1_a.b-42.yaml"),
            ("${ facts.os.name }/$x}.yaml", "debian/$x}.yaml"),
            ("a..b/...", "a..b/..."),
            ("d/${facts.dot}", "d/.x"),
        ] {
            assert_eq!(path(template, facts), Ok(expected.to_owned()), "{template}");
        }
    }

    #[test]
    fn only_facts_can_be_interpolated() {
        for inner in [
            "",
            "facts",
            "facts.",
            "facts.a.",
            "facts..a",
            "var.a",
            "a",
            "facts.0",
            "facts.a[0]",
            "facts[\"a\"]",
            "lower(facts.a)",
            "\"x\"",
            "facts.*.a",
            "facts.a ? 1 : 2",
            "~facts.a~",
            "facts . a",
            "Facts.a",
        ] {
            refused(
                &format!("a/${{{inner}}}.yaml"),
                "{}",
                "has something other than a fact name in `${…}`",
            );
        }
        refused("a/$${facts.a}", "{}", "contains `$${`, but paths do not support a literal `${`");
        refused("a/${facts.a", "{}", "has an unclosed `${`");
    }

    #[test]
    fn a_path_stays_inside_its_directory() {
        for (template, message) in [
            ("/etc/passwd", "is absolute"),
            ("", "has an empty component"),
            ("a//b", "has an empty component"),
            ("a/", "has an empty component"),
            ("./a", "has the component `.`"),
            ("../a", "has the component `..`"),
            ("a/../b", "has the component `..`"),
            ("a\u{0}b", "contains a control character"),
        ] {
            refused(template, "{}", message);
        }
    }

    #[test]
    fn a_fact_must_be_a_safe_string() {
        let needs = |why: &str| format!("cannot use the fact `facts.a`, which {why}");
        for (fact, why) in [
            ("\"\"", "is empty"),
            ("\".\"", "contains only dots"),
            ("\"..\"", "contains only dots"),
            ("\"a/b\"", "contains invalid characters"),
            ("\"a\\n\"", "contains invalid characters"),
            ("\"é\"", "contains invalid characters"),
            ("7", "is not a string"),
            ("null", "is not a string"),
            ("[\"a\"]", "is not a string"),
        ] {
            refused("${facts.a}", &format!("{{\"a\": {fact}}}"), &needs(why));
        }
        refused("${facts.b.c}", r#"{"b": "x"}"#, "needs the fact `facts.b.c`, which is missing");
        refused("${facts.b.c}", "{}", "needs the fact `facts.b`, which is missing");
    }

    #[test]
    fn errors_point_into_the_path() {
        let error = Template::parse("a/${var.x}.yaml").expect_err("not a fact");
        assert_eq!(error.at, 2..10);
        let template = Template::parse("a/${facts.role}.yaml").expect("valid");
        let error =
            template.path(&json::parse("{\"rolle\": 1}").expect("JSON")).expect_err("missing");
        assert_eq!((error.at, error.hint.as_str()), (2..15, "did you mean `rolle`?"));
    }
}

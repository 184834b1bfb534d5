//! Finds the secrets of Kubernetes in YAML that may not parse as one document, such as a template.

/// A line of YAML, as far as its own text tells.
struct Line<'t> {
    text: &'t str,
    /// The width of its indentation, with the dashes of lists.
    column: usize,
    /// A comment, an interpolation and a directive have none.
    key: Option<&'t str>,
    /// Whether it is `kind: Secret`.
    declares_secret: bool,
}

impl<'t> Line<'t> {
    fn new(text: &'t str) -> Self {
        let text = text.trim_start_matches('\u{feff}');
        let entry = text.trim_start_matches([' ', '\t', '-']);
        let (name, value) = entry.split_once(':').unwrap_or((entry, ""));
        let key = Some(unquoted(name)).filter(|it| it.starts_with(char::is_alphabetic));
        let first_word = value.split_whitespace().next().map(unquoted);
        let declares_secret = key == Some("kind") && first_word == Some("Secret");
        Self { text, column: text.len() - entry.len(), key, declares_secret }
    }
}

/// An indented `kind` only refers to a secret.
pub(super) fn has_kubernetes_secret(yaml: &str) -> bool {
    yaml.lines().map(Line::new).any(|line| line.declares_secret && line.column == 0)
}

/// Lists the lines under `data` and `stringData`, where those are beside a `kind: Secret`.
///
/// ```yaml
/// kind: Secret
/// stringData:               # listed
/// %{ for k, v in pins ~}    # listed, because only a key ends the data
///   ${k}: ${v}              # listed
/// %{ endfor ~}              # listed
/// metadata:
///   name: ${name}
/// ```
#[doc(hidden)]
pub fn lines_of_kubernetes_secrets(yaml: &str) -> Vec<&str> {
    let lines: Vec<_> = yaml.lines().map(Line::new).collect();
    let mut found = Vec::new();
    for document in lines.split(|line| line.text.trim() == "---") {
        // A `kind` further inside only refers to a secret.
        let kinds = document.iter().filter(|line| line.declares_secret);
        let Some(column) = kinds.map(|line| line.column).min() else { continue };
        let mut is_in_data = false;
        for line in document {
            if line.key.is_some() && line.column <= column {
                is_in_data =
                    line.column == column && matches!(line.key, Some("data" | "stringData"));
            }
            if is_in_data {
                found.push(line.text);
            }
        }
    }
    found
}

/// In JSON and in YAML with braces, a comma follows a value.
fn unquoted(word: &str) -> &str {
    word.trim_matches(['"', '\'', ','])
}

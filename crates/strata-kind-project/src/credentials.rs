//! Finds the data that the resources of a CCM manifest use as credentials.
//!
//! The resources are not evaluated, so this reads the references in their templates. After
//! `password: ${ Data.mirror.login }`, the entry `login` of the key `mirror` is a secret for all hosts.

use std::ops::Range;

use strata_ccm::environment::Scope;
use strata_ccm::interpolate::Template;
use strata_expr::Reference;
use strata_manifest::credentials::OF_REQUEST;
use strata_site::secrets::content;
use strata_value::{Key, Path, Step, Value};

/// Lists the paths of the credentials, such as `[mirror, login]`. `section` is the section `ccm` of the document.
pub(super) fn paths(section: &Value) -> Vec<Vec<Key>> {
    let mut paths = Vec::new();
    for (place, leaf) in section.leaves() {
        let Some(text) = leaf.as_str() else { continue };
        // A template that does not compile reads nothing. `render` reports it.
        let Some(Ok(template)) = Template::of(text, Scope::Full) else { continue };
        for reference in template.references() {
            if let Some((path, range)) = data_path(&reference, text)
                && (is_credential(&place) || is_password_of_url(text, &range))
            {
                paths.push(path);
            }
        }
    }
    paths
}

/// Like [`paths`], for the text of `resources_jet_file`. That is no YAML yet, so each line is judged alone.
pub(super) fn paths_in_jet(text: &str) -> Vec<Vec<Key>> {
    let mut paths = Vec::new();
    for line in text.lines() {
        for (start, name) in line.match_indices("data.").chain(line.match_indices("Data.")) {
            let rest = &line[start + name.len()..];
            let path = rest.split(|c: char| !c.is_alphanumeric() && c != '_' && c != '.').next();
            let before = line[..start].rsplit(',').next().unwrap_or_default();
            let is_property = OF_REQUEST.iter().any(|name| before.contains(&format!("{name}:")));
            let is_in_login = before.contains("://")
                && rest.split('/').next().is_some_and(|authority| authority.contains('@'));
            if is_property || is_in_login {
                paths.push(path.unwrap_or_default().split('.').map(Key::new).collect());
            }
        }
    }
    paths
}

/// Whether the property at this path takes a credential, as `password` and each entry of `headers` do.
fn is_credential(place: &Path) -> bool {
    match place.steps() {
        [.., Step::Key(map), _] if map.as_str() == Some("headers") => true,
        [.., Step::Key(name)] => name.as_str().is_some_and(|name| OF_REQUEST.contains(&name)),
        _ => false,
    }
}

/// Whether a reference is in the password of a URL, as in `https://me:${ Data.token }@example.com`.
///
/// It replaces the reference with a probe, drops the other expressions, and looks for the probe among the passwords.
fn is_password_of_url(template: &str, reference: &Range<usize>) -> bool {
    const PROBE: &str = "\0";
    let mut text = String::new();
    let mut depth = 0_usize;
    for (at, c) in template.char_indices() {
        match c {
            _ if at == reference.start => text.push_str(PROBE),
            '{' => depth += 1,
            '}' => depth = depth.saturating_sub(1),
            _ if depth == 0 => text.push(c),
            _ => {}
        }
    }
    content::url_passwords(&text).any(|password| password.contains(PROBE))
}

/// Returns the literal names in `Data.a.b` or `lookup('data.a.b')`, and where the reference is.
fn data_path(reference: &Reference, template: &str) -> Option<(Vec<Key>, Range<usize>)> {
    let is_in_name = |c: char| c.is_alphanumeric() || c == '_';
    match reference {
        Reference::Variable { name, field, range } if name.as_str() == Some("Data") => {
            // `range` ends after the first field, so read the further fields from the text.
            let rest = template[range.end..].split(|c| !is_in_name(c) && c != '.').next()?;
            let mut path = vec![(*field)?];
            path.extend(rest.split('.').filter(|name| !name.is_empty()).map(Key::new));
            Some((path, range.clone()))
        }
        Reference::Call { name, argument, range } if name.as_str() == Some("lookup") => {
            // GJSON has wildcards and queries too. Cut the path before the first one, so that all data below that point counts.
            let names = (*argument)?.as_str()?.strip_prefix("data.")?.split('.');
            let literal = names.take_while(|name| !name.contains(['*', '?', '#', '@', '|', '\\']));
            Some((literal.map(Key::new).collect(), range.clone()))
        }
        _ => None,
    }
}

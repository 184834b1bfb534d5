//! The properties of resources that hold credentials, whether or not their values are marked.
//!
//! Plans, runs and the commands that show bundles all hide them.

use strata_value::{Entry, Key, Map, Marks, Value, secret_content};

use crate::Resource;

/// The properties that authenticate a download.
pub const OF_REQUEST: [&str; 3] = ["username", "password", "headers"];

/// Whether a repository's `url` may have a login or a token.
pub fn is_in_repository_url(url: &str) -> bool {
    url.contains(['@', '?'])
}

/// Whether an address for git has a password, even a sample, or a user that looks like a token.
pub fn is_in_git_url(url: &str) -> bool {
    let Some((_, rest)) = url.split_once("://") else { return false };
    // A password with a `/` that is not escaped would look like a server and a port.
    let authority = rest.split('/').next().unwrap_or_default();
    let has_odd_port =
        authority.rsplit_once(':').is_some_and(|(_, port)| port.parse::<u16>().is_err());
    match authority.rsplit_once('@') {
        Some((user, _)) => user.contains(':') || secret_content::has_secret_url(url),
        None => has_odd_port && rest.contains('@'),
    }
}

/// Whether an entry of a repository's `options` is a credential.
pub fn is_repository_option(name: &str) -> bool {
    name.contains("password")
}

/// Returns the attributes of a resource, with its credentials marked.
pub(crate) fn marked(resource_type: &str, attributes: &Map) -> Map {
    attributes.map_values(|_, attribute| {
        let value = &attribute.value;
        if is_credential(resource_type, attributes, attribute) {
            marked_value(value)
        } else {
            value.clone()
        }
    })
}

/// Lists the credentials of a resource, without marking them.
pub(crate) fn of(resource: &Resource) -> impl Iterator<Item = &Value> {
    let resource_type = resource.ty.as_str().unwrap_or_default();
    let attributes = &resource.attributes;
    attributes
        .iter()
        .filter(move |it| is_credential(resource_type, attributes, it))
        .map(|it| &it.value)
}

fn is_credential(resource_type: &str, attributes: &Map, attribute: &Entry) -> bool {
    let name = attribute.key.as_str().unwrap_or_default();
    let value = &attribute.value;
    match (resource_type, name) {
        _ if value.is_null() => false,
        ("user", "password") | ("git", "username" | "password") => true,
        ("file" | "archive", "url") => value.as_str().is_some_and(is_in_download_url),
        ("file" | "archive", _) => {
            OF_REQUEST.contains(&name) && attributes.get(Key::new("url")).is_some()
        }
        ("git", "url") => value.as_str().is_some_and(secret_content::has_secret_url),
        ("repository", "url") => value.as_str().is_some_and(is_in_repository_url),
        // The user's name is one of the other options.
        ("repository", "options") => {
            let options = value.as_map().into_iter().flatten();
            options.filter_map(|option| option.key.as_str()).any(is_repository_option)
        }
        _ => false,
    }
}

fn marked_value(value: &Value) -> Value {
    match value.as_map() {
        // The names of headers and options are no secrets.
        Some(map) => {
            Value::object(map.map_values(|_, entry| entry.value.clone().marked(Marks::SENSITIVE)))
        }
        None => value.clone().marked(Marks::SENSITIVE),
    }
}

/// Whether a URL has a query or a login. An `@` in the path, as in npm's `/@scope/`, is neither.
fn is_in_download_url(url: &str) -> bool {
    let after_scheme = url.split_once("://").map_or(url, |(_, rest)| rest);
    let authority = after_scheme.split('/').next().unwrap_or_default();
    url.contains('?') || authority.contains('@')
}

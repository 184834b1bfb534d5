//! Strings that are secrets by their content, in any kind of file.

use strata_hiera::DECRYPTED;
use strata_value::{Entry, Marks, Value};

use super::marks::replace_leaves;

/// The start of a block that hiera-eyaml has encrypted.
pub(crate) const ENCRYPTED: &str = "ENC[";

/// Marks the strings that hold a block of eyaml, a private key, or a URL with a password.
///
/// A key cannot be marked, so a map that has such a key is marked as a whole.
pub fn mark(value: &Value) -> Value {
    let value = if has_secret_key(value) { &with_maps_marked(value) } else { value };
    replace_leaves(value, |leaf| {
        let revealed = leaf.reveal(Marks::SENSITIVE);
        let text = revealed.as_str()?;
        if text.contains(ENCRYPTED) {
            Some(leaf.clone().marked(DECRYPTED))
        } else {
            is_secret(text).then(|| leaf.clone().marked(Marks::SENSITIVE))
        }
    })
}

fn is_secret_key(entry: &Entry) -> bool {
    entry.key.as_str().is_some_and(is_secret)
}

pub(crate) fn has_secret_key(value: &Value) -> bool {
    match value.as_map() {
        Some(map) => map.iter().any(|entry| is_secret_key(entry) || has_secret_key(&entry.value)),
        None => value.as_seq().is_some_and(|list| list.iter().any(has_secret_key)),
    }
}

fn with_maps_marked(value: &Value) -> Value {
    let rebuilt = match (value.as_map(), value.as_seq()) {
        (Some(map), _) if map.iter().any(is_secret_key) => value.clone().marked(Marks::SENSITIVE),
        (Some(map), _) => Value::map(map.map_values(|_, entry| with_maps_marked(&entry.value))),
        (_, Some(list)) => Value::list(list.iter().map(with_maps_marked).collect::<Vec<_>>()),
        _ => value.clone(),
    };
    rebuilt.at(value.origin())
}

pub(crate) fn is_secret(text: &str) -> bool {
    may_have_secret(text) && !secrets_in(text).is_empty()
}

/// Each kind of secret has `[`, `@`, `=` or `-----`, and most strings have none.
pub(crate) fn may_have_secret(text: &str) -> bool {
    let bytes = text.as_bytes();
    // Most strings are short words and paths, for which `memchr` takes longer to start than to search.
    if bytes.len() < "-----BEGIN OpenVPN".len() {
        return bytes.iter().any(|byte| matches!(byte, b'[' | b'@' | b'='));
    }
    memchr::memchr3(b'[', b'@', b'=', bytes).is_some() || text.contains("-----")
}

/// Returns the offsets at which secrets start.
pub(crate) fn secrets_in(text: &str) -> Vec<usize> {
    let mut starts = Vec::new();
    let has = |byte| memchr::memchr(byte, text.as_bytes()).is_some();
    if has(b'[') {
        starts.extend(text.match_indices(ENCRYPTED).map(|(at, _)| at));
        starts.extend(plaintext_blocks(text));
    }
    if text.contains("-----") {
        starts.extend(private_keys(text));
    }
    if has(b'@') || has(b'=') {
        let urls = text.match_indices("://");
        starts.extend(
            urls.filter(|(at, it)| password_at(&text[at + it.len()..]).is_some()).map(|it| it.0),
        );
    }
    starts
}

fn private_keys(text: &str) -> Vec<usize> {
    let mut starts = Vec::new();
    for (at, begin) in text.match_indices("-----BEGIN ") {
        // RFC 7468, section 2. OpenSSH, OpenPGP and OpenVPN use the same form.
        let label = text[at + begin.len()..].split(['-', '\n']).next().unwrap_or_default();
        if label.contains("PRIVATE KEY") || label.starts_with("OpenVPN") {
            starts.push(at);
        }
    }

    starts
}

/// Returns the offsets of hiera-eyaml's marks for plaintext: `DEC::PKCS7[…]!` and `DEC(1)::GPG[…]!`.
pub(crate) fn plaintext_blocks(text: &str) -> impl Iterator<Item = usize> {
    let is_block = |rest: &str| {
        let rest = rest.trim_start_matches(|c: char| c.is_ascii_digit() || matches!(c, '(' | ')'));
        let method = rest.strip_prefix("::");
        method.is_some_and(|it| {
            it.trim_start_matches(|c: char| c.is_ascii_alphanumeric()).starts_with('[')
        })
    };
    text.match_indices("DEC")
        .filter(move |(at, mark)| is_block(&text[at + mark.len()..]))
        .map(|(at, _)| at)
}

/// Returns the passwords of the URLs in a text.
pub(super) fn url_passwords(text: &str) -> impl Iterator<Item = &str> {
    text.split("://").skip(1).filter_map(password_at)
}

/// Takes the text after `://`.
fn password_at(rest: &str) -> Option<&str> {
    let url = rest.split(|c: char| c == '"' || c.is_whitespace()).next()?;
    password_of_user(url).or_else(|| password_in_parameters(url))
}

/// JDBC drivers and many APIs take it as `?password=…`, and that of SQL Server as `;password=…`.
fn password_in_parameters(url: &str) -> Option<&str> {
    const ENDINGS: [&str; 7] =
        ["password", "passwd", "pwd", "secret", "token", "apikey", "api_key"];
    url.split(['?', '&', ';']).skip(1).find_map(|parameter| {
        let (name, value) = parameter.split_once('=')?;
        let name = name.to_ascii_lowercase();
        let is_password = ENDINGS.iter().any(|ending| name.ends_with(ending));
        (is_password && !value.is_empty()).then_some(value)
    })
}

/// See RFC 3986, section 3.2.1.
fn password_of_user(url: &str) -> Option<&str> {
    let authority = url.split(['/', '?', '#']).next()?;
    let (user_info, _) = match authority.rsplit_once('@') {
        Some(parts) => parts,
        // People leave a `/` in a password unescaped. What stands before it is then no port.
        None if !may_be_host_and_port(authority) => url.split_once('@')?,
        None => return None,
    };
    let (_, password) = user_info.split_once(':')?;
    if password.is_empty() { None } else { Some(password) }
}

fn may_be_host_and_port(authority: &str) -> bool {
    let Some((_, port)) = authority.split_once(':') else { return true };
    let is_number = !port.is_empty() && port.bytes().all(|byte| byte.is_ascii_digit());
    // These are an IPv6 address, and a token or a variable.
    is_number || authority.contains(['[', '{'])
}

#[cfg(test)]
mod tests {
    use super::is_secret;

    #[test]
    fn only_real_secrets_count() {
        for text in [
            "x DEC(12)::PKCS7[a]!",
            "-----BEGIN OPENSSH PRIVATE KEY-----\nb3Bl",
            "-----BEGIN PGP PRIVATE KEY BLOCK-----",
            "redis://:p@ss@db:6379/0",
            "--url=https://ann:a@example.com",
            "mysql://app:s3cr/et#Pw@db/x",
            "-----BEGIN OpenVPN Static key V1-----",
            "jdbc:postgresql://db/x?user=app&password=a",
            "jdbc:sqlserver://db;user=app;Password=a",
            "a://b?pwd=c",
        ] {
            assert!(is_secret(text), "{text}");
        }
        for text in [
            "DECIMAL [1]",
            "https://example.com/password=a?user=b&token=",
            "-----BEGIN CERTIFICATE-----\nPRIVATE KEY",
            "ssh://git@example.com:22/a",
            "https://example.com:8443/@ann",
            "https://%{::fqdn}:%{port}/@ann",
            "https://example.com/a:b@c",
            "https://example.com:443 ann@example.com",
        ] {
            assert!(!is_secret(text), "{text}");
        }
    }
}

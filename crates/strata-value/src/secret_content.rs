//! Recognizes secrets by their content: a block of eyaml, a private key, or a URL with a password or a token.

use std::borrow::Cow;

use crate::{Entry, Kind, Marks, Value};

/// The start of a block that hiera-eyaml or `sops` has encrypted.
pub const ENCRYPTED: &str = "ENC[";

/// A larger file is a program or an archive, not a key or a list of passwords.
const MAX_SEARCHED_BYTES: usize = 1 << 20;

/// Marks each string that has a secret in plain text.
///
/// A key cannot be marked, so a map that has such a key is marked as a whole. So is a list with the lines of a private key.
pub fn marked(value: &Value, marks: Marks) -> Value {
    if !is_in(value) {
        return value.clone();
    }
    let members = |map: &crate::Map| map.map_values(|_, entry| marked(&entry.value, marks));
    let elements = |list: &[Value]| list.iter().map(|it| marked(it, marks)).collect::<Vec<_>>();
    let rebuilt = match value.kind() {
        _ if is_secret_collection(value) => return value.clone().marked(marks),
        Kind::Map(map) => Value::map(members(map)),
        Kind::Object(map) => Value::object(members(map)),
        Kind::List(list) => Value::list(elements(list)),
        Kind::Tuple(list) => Value::tuple(elements(list)),
        // The marks of a set's elements are those of the set.
        _ => return value.clone().marked(marks),
    };
    rebuilt.at(value.origin())
}

/// Whether a value is a map with a secret as a key, or a list with the lines of a private key.
pub fn is_secret_collection(value: &Value) -> bool {
    value.as_map().is_some_and(|map| map.iter().any(is_secret_key)) || is_key_in_lines(value)
}

/// Returns the text of a file, or nothing if it is too large to search.
pub fn searched_text(bytes: &[u8]) -> Cow<'_, str> {
    String::from_utf8_lossy(if bytes.len() <= MAX_SEARCHED_BYTES { bytes } else { &[] })
}

/// Whether the content of a file has a secret in plain text.
pub fn is_in_file(bytes: &[u8]) -> bool {
    has_plain_secret(&searched_text(bytes))
}

/// Whether a text has a private key, or a URL with a password or a token.
pub fn has_plain_secret(text: &str) -> bool {
    has_private_key(text) || has_secret_url(text)
}

/// Whether a text has a private key with its body.
pub fn has_private_key(text: &str) -> bool {
    may_have_key(text) && !private_keys(text).is_empty()
}

/// Whether a text has a URL with a password or a token.
pub fn has_secret_url(text: &str) -> bool {
    text.contains("://") && url_passwords(text).next().is_some()
}

/// Whether any string or key in a value has a secret in plain text. Marked parts are not searched.
pub fn is_in(value: &Value) -> bool {
    if let Some(map) = value.as_map() {
        return map.iter().any(|entry| is_secret_key(entry) || is_in(&entry.value));
    }
    if let Some(list) = value.as_seq() {
        return list.iter().any(is_in) || is_key_in_lines(value);
    }
    value.as_str().is_some_and(has_plain_secret)
}

/// Whether the key of an entry has a secret.
pub fn is_secret_key(entry: &Entry) -> bool {
    entry.key.as_str().is_some_and(is_secret)
}

/// Whether a value is a list in which one member starts a private key, and others go on with it.
pub fn is_key_in_lines(value: &Value) -> bool {
    let Some(list) = value.as_seq() else { return false };
    let lines = list.iter().filter_map(Value::as_str);
    let leaves_key_open = |line: &str| may_have_key(line) && !line.contains("-----END ");
    lines.clone().any(leaves_key_open) && has_private_key(&lines.collect::<Vec<_>>().join("\n"))
}

/// Whether a text has a block that hiera-eyaml or `sops` has encrypted, or is a value of Ansible Vault.
pub fn has_ciphertext(text: &str) -> bool {
    const BLOCKS: [&str; 3] = ["ENC[PKCS7,", "ENC[GPG,", "ENC[AES256_GCM,"];
    text.starts_with("$ANSIBLE_VAULT;")
        || text.contains('[') && BLOCKS.iter().any(|start| text.contains(start))
}

/// Whether a text has a secret.
pub fn is_secret(text: &str) -> bool {
    may_have_secret(text) && !secrets_in(text).is_empty()
}

/// A quick test before [`is_secret`]. Each kind of secret has `[`, `@`, `=` or `-BEGIN `, and most strings have none.
pub fn may_have_secret(text: &str) -> bool {
    let bytes = text.as_bytes();
    // Most strings are short words and paths, for which `memchr` takes longer to start than to search.
    if bytes.len() < "-----BEGIN OpenVPN".len() {
        return bytes.iter().any(|byte| matches!(byte, b'[' | b'@' | b'='));
    }
    memchr::memchr3(b'[', b'@', b'=', bytes).is_some() || may_have_key(text)
}

/// `contains` is slow for a run of equal bytes, such as the dashes.
fn may_have_key(text: &str) -> bool {
    text.contains("-BEGIN ")
}

/// Returns the offsets at which secrets start.
pub fn secrets_in(text: &str) -> Vec<usize> {
    let mut starts = Vec::new();
    // `contains` is many times faster than `match_indices`.
    if text.contains(ENCRYPTED) || text.contains("DEC") {
        starts.extend(text.match_indices(ENCRYPTED).map(|(at, _)| at));
        starts.extend(plaintext_blocks(text));
    }
    if may_have_key(text) {
        starts.extend(private_keys(text));
    }
    if text.contains("://") {
        for (at, _) in text.match_indices("://") {
            if secret_of_url(text, at).is_some() {
                starts.push(at);
            }
        }
    }
    starts
}

fn private_keys(text: &str) -> Vec<usize> {
    let mut starts = Vec::new();
    for (at, begin) in text.match_indices("-----BEGIN ") {
        // RFC 7468, section 2. OpenSSH, OpenPGP and OpenVPN use the same form.
        let label = text[at + begin.len()..].split(['-', '\n']).next().unwrap_or_default();
        let is_private = label.contains("PRIVATE KEY") || label.starts_with("OpenVPN");
        let rest = text[at + begin.len() + label.len()..].trim_start_matches('-');
        if is_private && starts_with_body(rest) {
            starts.push(at);
        }
    }
    starts
}

/// Whether the body of a key follows its first line. Code, manuals and templates only name that line.
fn starts_with_body(rest: &str) -> bool {
    const NEAR_BYTES: usize = 400;
    const MIN_RUN_BYTES: usize = 40;
    let near = &rest[..rest.floor_char_boundary(NEAR_BYTES)];
    let near = near.split("-----END ").next().unwrap_or(near);
    let is_base64 = |c: char| c.is_ascii_alphanumeric() || "+/=".contains(c);

    // Code and comments put quotes or signs around each line, so one long run is enough.
    let is_encoded = |run: &str| {
        run.len() >= MIN_RUN_BYTES
            && run.contains(|c: char| c.is_ascii_digit())
            && run.contains(|c: char| c.is_ascii_uppercase())
    };
    if near.split(|c| !is_base64(c)).any(is_encoded) {
        return true;
    }
    // Otherwise, the next line must have nothing else. JSON escapes the line breaks, and headers come first.
    let near = near.replace("\\n", "\n").replace("\\r", "");
    let mut lines = near.lines().map(str::trim);
    let first_line = lines.find(|line| !line.is_empty() && !line.contains(": "));
    first_line.is_some_and(|line| {
        near.starts_with(char::is_whitespace)
            && line.contains(char::is_alphanumeric)
            && line.chars().all(|c| is_base64(c) || c == '-')
            && !is_stand_in(line)
    })
}

/// Returns the offsets of hiera-eyaml's marks for plaintext: `DEC::PKCS7[…]!` and `DEC(1)::GPG[…]!`.
pub fn plaintext_blocks(text: &str) -> impl Iterator<Item = usize> {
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

/// Returns the passwords and tokens of the URLs in a text.
pub fn url_passwords(text: &str) -> impl Iterator<Item = &str> {
    text.match_indices("://").filter_map(|(at, _)| secret_of_url(text, at))
}

/// Returns the password or the token of the URL that has its `://` at an offset.
fn secret_of_url(text: &str, at: usize) -> Option<&str> {
    let (scheme, url) = url_at(text, at);
    let secret = password_of_user(url)
        .or_else(|| password_in_parameters(url))
        .or_else(|| user_of(url).filter(|user| is_token(scheme, user)))?;
    (!is_stand_in(secret)).then_some(secret)
}

/// Returns the parts of a URL before and after the `://` at an offset. The scheme of `git+https` is `https`.
fn url_at(text: &str, at: usize) -> (&str, &str) {
    let scheme = text[..at].rsplit(|c: char| !c.is_ascii_alphanumeric()).next();
    let rest = text[at + "://".len()..].split(|c: char| c == '"' || c.is_whitespace()).next();
    (scheme.unwrap_or_default(), rest.unwrap_or_default())
}

/// Whether a text only stands for a credential, as in a script or a manual.
pub fn is_stand_in(text: &str) -> bool {
    const STARTS: [&str; 9] = ["${", "$(", "{", "<", "[", "«", "'+", "%s", "(sensitive)"];
    const SAMPLES: [&str; 4] = ["password", "passwd", "pass", "pwd"];
    let is_name = |name: &str| name.bytes().all(|byte| byte.is_ascii_uppercase() || byte == b'_');
    STARTS.iter().any(|start| text.starts_with(start))
        || text.strip_prefix('$').is_some_and(is_name)
        || text.contains('_') && is_name(text)
        || SAMPLES.iter().any(|sample| sample.eq_ignore_ascii_case(text))
        || text.len() >= "xxx".len() && text.bytes().all(|byte| b"xX*.".contains(&byte))
}

/// Whether the user of a URL is a token rather than a name. NATS has no login with only a user.
fn is_token(scheme: &str, user: &str) -> bool {
    const MIN_HEX_BYTES: usize = 16;
    const MIN_MIXED_BYTES: usize = 8;
    let looks_random = |run: &str| {
        let has_inner_digit =
            run.trim_end_matches(char::is_numeric).contains(|c: char| c.is_ascii_digit());
        let has_both_cases = run.contains(char::is_uppercase) && run.contains(char::is_lowercase);
        let min_bytes = if has_both_cases { MIN_MIXED_BYTES } else { MIN_HEX_BYTES };
        has_inner_digit && run.len() >= min_bytes || run.len() >= 2 * MIN_HEX_BYTES
    };
    let is_of_nats = scheme.eq_ignore_ascii_case("nats") || scheme.eq_ignore_ascii_case("tls");
    !user.contains(':') && (is_of_nats || user.split(['-', '_', '.', '%']).any(looks_random))
}

/// Returns the user of a URL without a password.
fn user_of(url: &str) -> Option<&str> {
    // After one of the last four, the `@` belongs to the next item of a list.
    let authority = url.split(['/', '?', '#', ',', ';', '<', '>']).next()?;
    let user = authority.rsplit_once('@')?.0.trim_end_matches(':');
    (!user.is_empty()).then_some(user)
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

/// How closely an input belongs to the value that it flows into, the closest first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Tie {
    /// It is that value, or the only input of it.
    #[default]
    Whole,
    /// It is one of several in a string, as in `Sensitive("${user}:${pin}")`.
    InString,
    /// It is one of many, in a template or in a variable that gathers them.
    Part,
}

#[cfg(test)]
mod tests {
    use super::is_secret;

    #[test]
    fn only_real_secrets_count() {
        for text in [
            "x DEC(12)::PKCS7[a]!",
            "-----BEGIN OPENSSH PRIVATE KEY-----\nb3Bl",
            "-----BEGIN PGP PRIVATE KEY BLOCK-----\nVersion: 1\n\nlQOY",
            r#"{"key": "-----BEGIN PRIVATE KEY-----\nMIIE\n-----END PRIVATE KEY-----"}"#,
            "'-----BEGIN EC PRIVATE KEY-----' + 'MHcCAQEEIBkg4LVWM9nuwNSk3yByxZpYRTBnVJk5oQ7bJ3m2'",
            "redis://:p@ss@db:6379/0",
            "--url=https://ann:a@example.com",
            "mysql://app:s3cr/et#Pw@db/x",
            "-----BEGIN OpenVPN Static key V1-----\n6acef03f",
            "jdbc:postgresql://db/x?user=app&password=a",
            "jdbc:sqlserver://db;user=app;Password=a",
            "a://b?pwd=c",
            "https://Zq7vR2mXk4@example.com/a.git",
            "git+HTTPS://glpat-Zq7vR2mXk4:@example.com",
            "nats://orchid@example.com:4222",
            "redis://0123456789abcdef0123456789abcdef01234567@db",
        ] {
            assert!(is_secret(text), "{text}");
        }
        for text in [
            "DECIMAL [1]",
            "https://git@example.com/a.git",
            "https://docs@bitbucket.org/acme/app.git",
            "https://AnnSmith1984@dev.example.com/a",
            "https://ann:YOUR_TOKEN@example.com",
            "-----BEGIN PRIVATE KEY-----",
            "-----BEGIN PRIVATE KEY-----\n{{ body }}\n-----END PRIVATE KEY-----",
            "-----BEGIN PRIVATE KEY-----\n...\n-----END PRIVATE KEY-----",
            "It starts with -----BEGIN PRIVATE KEY----- and has 28 lines.\nKeep it safe.",
            "return \"-----BEGIN RSA PRIVATE KEY-----\\n\" + body + \"\\n-----END RSA",
            "postgres://app@db/x",
            "https://example.com,ann@example.com",
            "https://example.com/password=a?user=b&token=",
            "-----BEGIN CERTIFICATE-----\nPRIVATE KEY",
            "ssh://git@example.com:22/a",
            "https://example.com:8443/@ann",
            "https://%{::fqdn}:%{port}/@ann",
            "https://example.com/a:b@c",
            "https://example.com:443 ann@example.com",
            "# url = postgres://user:password@localhost/db",
            "https://example.com/hook?token=XXXXXX",
            "pem.between('-----BEGIN PRIVATE KEY-----', '-----END PRIVATE KEY-----')",
        ] {
            assert!(!is_secret(text), "{text}");
        }
    }
}

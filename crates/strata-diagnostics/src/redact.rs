//! Keeps credentials in addresses and settings out of messages.

/// Redacts an address's query and everything between its scheme and its last `@`.
///
/// In a malformed URL it is unclear where the user info ends, so this errs on the side of hiding
/// more. A string without `@` or `://` is a path or host name and is returned unchanged.
pub fn redact(address: &str) -> String {
    let (scheme, rest) = match address.find("://") {
        Some(at) => address.split_at(at + 3),
        None => ("", address),
    };
    let (user, rest) = match rest.rfind('@') {
        Some(at) => ("REDACTED@", &rest[at + 1..]),
        None => ("", rest),
    };
    match rest.split_once('?') {
        Some((rest, _)) if !scheme.is_empty() => format!("{scheme}{user}{rest}?REDACTED"),
        _ => format!("{scheme}{user}{rest}"),
    }
}

/// Redacts the credentials in a URL. Returns a path unchanged.
pub fn redact_url(name: &str) -> String {
    if name.contains("://") { redact(name) } else { name.to_owned() }
}

/// Detects a key pasted into a setting that should name a file or variable. Messages must not quote
/// such a setting.
pub fn is_key_material(setting: &str) -> bool {
    let setting = setting.trim();
    let is_base32 = |c: char| c.is_ascii_uppercase() || c.is_ascii_digit();
    // PEM; Base64-encoded PEM, DER or JSON (a JWT); a NATS seed.
    setting.contains("-----BEGIN")
        || setting.contains('\n')
        || ["LS0t", "MII", "eyJ"].iter().any(|start| setting.starts_with(start))
        || setting.len() >= 40 && setting.chars().all(is_base32)
}

#[cfg(test)]
mod tests {
    use super::redact;

    #[test]
    fn possible_passwords_are_redacted() {
        for (address, shown) in [
            ("ftp://user:secret@host/x", "ftp://REDACTED@host/x"),
            ("http://user:sec/ret@host/x", "http://REDACTED@host/x"),
            ("http://user:se@cret@host/x", "http://REDACTED@host/x"),
            ("http://user:se?cret@host/x", "http://REDACTED@host/x"),
            ("user:secret@host/x", "REDACTED@host/x"),
            ("http://host:x/?token=secret", "http://host:x/?REDACTED"),
            ("a:b", "a:b"),
        ] {
            assert_eq!(redact(address), shown, "{address}");
        }
    }
}

//! Guesses secrets by the [words](super::words) of their names, as the site file adjusts them.

use globset::GlobMatcher;

use super::words::{
    SECRET_NAMESPACES, has_hash_or_token, is_computed, is_exempt, is_never_secret, is_reference,
    names_secret,
};

/// The site file's changes to the names that [published](super::PublishingFilter) output hides.
///
/// A glob matches one name, or the names from the root key down to it, joined with dots.
#[derive(Clone, Debug, Default)]
pub struct Names {
    /// More names whose values are hidden.
    pub secret: Vec<GlobMatcher>,
    /// Names that are no reason to hide a value. They win over all other names.
    pub plain: Vec<GlobMatcher>,
}

impl Names {
    /// Whether the values under a name are secrets.
    pub fn is_secret(&self, name: &str) -> bool {
        self.verdict(name, name) == Some(true)
    }

    /// Says whether the values under a name are secrets. `None` leaves that to the names above it.
    pub fn verdict(&self, name: &str, path: &str) -> Option<bool> {
        let (namespace, own_name) = name.rsplit_once("::").unwrap_or(("", name));
        let matches =
            |glob: &GlobMatcher| [own_name, name, path].iter().any(|text| glob.is_match(text));
        if self.plain.iter().any(matches) {
            return Some(false);
        }
        if is_never_secret(own_name, path) {
            return Some(self.secret.iter().any(matches));
        }
        // The key of an IAM condition starts with a host, as in `token.actions.githubusercontent.com:sub`.
        let own_name = match own_name.split_once(':') {
            Some((host, rest)) if host.contains('.') => rest,
            _ => own_name,
        };
        // The class completes a name that says little, as in `munge::key` and `root_password::hash`.
        let class = namespace.rsplit("::").next().unwrap_or_default();
        let is_vague = matches!(own_name, "key" | "hash" | "value" | "content");
        let is_secret = self.secret.iter().any(matches)
            || namespace.split("::").any(|part| SECRET_NAMESPACES.contains(&part))
            || names_secret(own_name)
            || is_vague && names_secret(&format!("{class}_{own_name}"))
            || is_signing_key(path);
        if is_secret { Some(true) } else { None }
    }

    /// Whether a word is an option such as `--password`, so that the next one is a secret.
    pub(crate) fn is_secret_option(&self, word: &str) -> bool {
        word.starts_with("--") && word.chars().all(is_in_name) && self.is_secret(word)
    }

    /// Whether a text ends where the value of a secret name would start, as `DB_PASSWORD="`, `token: ` and `--secret ` do.
    pub(crate) fn awaits_secret(&self, text: &str) -> bool {
        const PADDING: [char; 5] = [' ', '\t', '"', '\'', '\\'];
        let bare = text.trim_end_matches(PADDING);
        let is_padded = bare.len() < text.len();
        // In an address such as `arn:aws:secret:name`, a colon assigns nothing.
        let signs: &[char] = if is_padded { &['=', '>', ':'] } else { &['=', '>'] };
        match bare.strip_suffix(signs) {
            Some(before_sign) => self.is_secret(last_name(before_sign.trim_end_matches(PADDING))),
            None => is_padded && self.is_secret_option(last_name(bare)),
        }
    }

    /// Whether a text has the hash of a password or a well-known token, or assigns to a secret name.
    ///
    /// `DB_PASSWORD=orchid`, `"token": "tulip"`, `<password>` and `--secret rose` do that.
    pub fn is_guessed_in(&self, text: &str) -> bool {
        let assigns = |name: &str, rest: &str| {
            // The header of HTTP has a token, but a block with its name has rules.
            let has_rules = name == "authorization" && rest.trim_start().starts_with('{');
            self.is_secret(name) && !starts_with_exempt(rest) && !has_rules
        };
        for sign in ["=", ": ", ":\""] {
            for (at, _) in text.match_indices(sign) {
                let before = text[..at].trim_end().trim_end_matches(['"', '\'']);
                if assigns(last_name(before), &text[at + sign.len()..]) {
                    return true;
                }
            }
        }
        for element in text.split('<').skip(1) {
            if let Some((name, rest)) = element.split_once('>')
                && name.chars().all(is_in_name)
                && assigns(name, rest)
            {
                return true;
            }
        }
        let mut words = text.split_whitespace().peekable();
        while let Some(word) = words.next() {
            let is_option = word.starts_with("--") && !word.contains('=');
            if is_option && assigns(word, words.peek().unwrap_or(&"")) {
                return true;
            }
        }
        has_hash_or_token(text)
    }
}

/// Lists the entries of a map that may have the real name of another one.
pub(super) fn naming_entries(entry: &str) -> &'static [&'static str] {
    if entry == "value" { &["name", "key", "setting"] } else { &[] }
}

const fn is_in_name(c: char) -> bool {
    c.is_ascii_alphanumeric() || matches!(c, '_' | '-')
}

/// Returns the name with which a text ends.
fn last_name(text: &str) -> &str {
    &text[text.trim_end_matches(is_in_name).len()..]
}

/// Whether the text after the sign of an assignment starts with a harmless value.
fn starts_with_exempt(text: &str) -> bool {
    if is_computed(text.trim_start_matches([' ', '\t', '=', '>'])) {
        return true;
    }
    let text = text.trim_start_matches([' ', '\t', '=', '>', '"', '\'']);
    let value = text.split(['"', '\'', ',', ';', '\n']).next().unwrap_or_default();
    is_exempt(value.trim()) || value.split_whitespace().next().is_some_and(is_reference)
}

/// Most maps have a harmless `key`. But `Jwt.Key` is the usual name for the key that signs tokens.
fn is_signing_key(path: &str) -> bool {
    let mut names = path.rsplit(['.', ':']).map(str::to_ascii_lowercase);
    names.next().is_some_and(|own| own == "key")
        && names.next().is_some_and(|outer| {
            ["jwt", "signing", "encryption"].iter().any(|word| outer.contains(word))
        })
}

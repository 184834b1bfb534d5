//! The names whose values published output hides.
//!
//! This guess is stricter than that of `guess`, because a diff without values is of little use. It
//! reads a name as words. `db_password` and `secretKeyBase` have a word for a secret. So has
//! `password_min_length`, but its last word says that the value only describes one.

use globset::GlobMatcher;

/// These count anywhere in a name, also at the end of a word such as `rootpassword`.
const SECRET_WORDS: [&str; 7] =
    ["password", "passwd", "passphrase", "secret", "credential", "token", "authorization"];

/// These count at the end of a name, as in `bindpw`.
const SECRET_ENDINGS: [&str; 8] =
    ["pass", "pw", "pwd", "psk", "salt", "community", "cookie", "masterauth"];

/// These are no secrets even below a secret name, such as that of a plugin called `credentials`.
const NEVER_SECRET: [&str; 2] = ["ensure", "version"];

/// Endings that only look like one of [`SECRET_ENDINGS`], without their separators.
const HARMLESS_ENDINGS: [&str; 5] =
    ["bypass", "proxypass", "fastcgipass", "uwsgipass", "servertoken"];

/// A key is a secret, unless one of these comes before it. Then it is public, or no key in this sense.
const HARMLESS_KEYS: &str = "apt authorized cache foreign gpg hash host hot mon partition pgp primary pub \
    public range registry repo routing sort ssh sshpub";

/// Last words that make a name describe a secret.
const DESCRIPTIONS: &str = "age algorithm auth authentication backend class cmd command complexity \
    count day dir directory enable enabled endpoint ensure expiration expire expiry file format group \
    history host interval len length lifetime max method min mode name owner path policy port provider \
    required retry size timeout ttl type uri url user username version";

/// Namespaces whose keys are all secrets, as in `profile::secrets::db`.
const SECRET_NAMESPACES: [&str; 3] = ["secrets", "passwords", "credentials"];

/// The site file's changes to the names that [published](super::PublishingFilter) output hides.
///
/// A glob matches one name, or the names from the root key down to it, joined with dots.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Names {
    /// More names whose values are hidden.
    pub secret: Vec<GlobMatcher>,
    /// Names that are no reason to hide a value. They win over all other names.
    pub plain: Vec<GlobMatcher>,
}

impl Names {
    /// Whether the values under a name are secrets.
    #[doc(hidden)]
    pub fn is_secret(&self, name: &str) -> bool {
        self.verdict(name, name) == Some(true)
    }

    /// Whether an entry is secret by another one, as `value` is in `{name: DB_PASSWORD, value: orchid}`.
    #[doc(hidden)]
    pub fn is_named_beside<T: AsRef<str>>(
        &self,
        entry: &str,
        string_of: impl Fn(&str) -> Option<T>,
    ) -> bool {
        let mut names = naming_entries(entry).iter().filter_map(|it| string_of(it));
        names.any(|name| self.is_secret(name.as_ref()))
    }

    /// Says whether the values under a name are secrets. `None` leaves that to the names above it.
    pub(super) fn verdict(&self, name: &str, path: &str) -> Option<bool> {
        let (namespace, own_name) = name.rsplit_once("::").unwrap_or(("", name));
        let matches =
            |glob: &GlobMatcher| [own_name, name, path].iter().any(|text| glob.is_match(text));
        if self.plain.iter().any(matches) {
            return Some(false);
        }
        if NEVER_SECRET.contains(&name) {
            return Some(self.secret.iter().any(matches));
        }
        // The class completes a name that says little, as in `munge::key` and `root_password::hash`.
        let class = namespace.rsplit("::").next().unwrap_or_default();
        let is_vague = matches!(own_name, "key" | "hash" | "value" | "content");
        let is_secret = self.secret.iter().any(matches)
            || namespace.split("::").any(|part| SECRET_NAMESPACES.contains(&part))
            || names_secret(own_name)
            || is_vague && names_secret(&format!("{class}_{own_name}"));
        if is_secret { Some(true) } else { None }
    }

    /// Whether a word is an option such as `--password`, so that the next one is a secret.
    #[doc(hidden)]
    pub fn is_secret_option(&self, word: &str) -> bool {
        word.starts_with("--") && word.chars().all(is_in_name) && self.is_secret(word)
    }

    /// Whether a text ends where the value of a secret name would start, as `DB_PASSWORD="`, `token: ` and `--secret ` do.
    #[doc(hidden)]
    pub fn awaits_secret(&self, text: &str) -> bool {
        const PADDING: [char; 5] = [' ', '\t', '"', '\'', '\\'];
        let bare = text.trim_end_matches(PADDING);
        let is_padded = bare.len() < text.len();
        // In an address such as `arn:aws:secret:name`, a colon assigns nothing.
        let signs: &[char] = if is_padded { &['=', '>', ':'] } else { &['=', '>'] };
        let before_sign = bare.strip_suffix(signs).map(|it| it.trim_end_matches(PADDING));
        let name =
            before_sign.unwrap_or(bare).rsplit(|c| !is_in_name(c)).next().unwrap_or_default();
        if before_sign.is_some() {
            self.is_secret(name)
        } else {
            is_padded && self.is_secret_option(name)
        }
    }

    /// Whether a text assigns to a secret name, as in `DB_PASSWORD=orchid`, `"token": "tulip"` or `--secret rose`.
    pub(crate) fn is_assigned_in(&self, text: &str) -> bool {
        let is_secret = |name: &str| self.is_secret(name);
        let ends_with_secret = |(at, _): (usize, &str)| {
            let before = text[..at].trim_end().trim_end_matches(['"', '\'']);
            before.rsplit(|c| !is_in_name(c)).next().is_some_and(is_secret)
        };
        let is_element = |rest: &str| {
            rest.split_once('>')
                .is_some_and(|(name, _)| name.chars().all(is_in_name) && is_secret(name))
        };
        text.split('<').skip(1).any(is_element)
            || ["=", ": ", ":\""].iter().any(|sign| text.match_indices(sign).any(ends_with_secret))
            || text
                .split_whitespace()
                .any(|word| word.starts_with("--") && !word.contains('=') && is_secret(word))
    }
}

/// Lists the entries of a map that may have the real name of another one.
pub(super) fn naming_entries(entry: &str) -> &'static [&'static str] {
    if entry == "value" { &["name", "key", "setting"] } else { &[] }
}

const fn is_in_name(c: char) -> bool {
    c.is_ascii_alphanumeric() || matches!(c, '_' | '-')
}

fn names_secret(name: &str) -> bool {
    // The title of a column may end with a note, as `Password [Required]` does.
    let note = [" [", " ("].iter().filter_map(|start| name.find(start)).min();
    if note.is_some_and(|at| names_secret(&name[..at])) {
        return true;
    }
    let words = words(name);
    let Some(last) = words.last() else { return false };
    let joined = words.concat();
    // In `passwords_by_user`, the last word describes only the names inside.
    let describes =
        is_listed(DESCRIPTIONS, last) && !words.iter().any(|it| it == "by" || it == "per");
    if describes || HARMLESS_ENDINGS.iter().any(|it| joined.ends_with(it)) {
        return false;
    }
    // The hash of a password, as in `pw_hash`, is a secret too.
    let subject = words.iter().rfind(|word| *word != "hash").unwrap_or(last);
    if SECRET_ENDINGS.iter().any(|ending| subject.ends_with(ending)) {
        return true;
    }
    let mut previous = "";
    for word in &words {
        let kind_of_key = if word == "key" { Some(previous) } else { word.strip_suffix("key") };
        let is_secret_key =
            kind_of_key.is_some_and(|kind| !kind.is_empty() && !is_listed(HARMLESS_KEYS, kind));
        if is_secret_key || SECRET_WORDS.iter().any(|secret| word.ends_with(secret)) {
            return true;
        }
        previous = word;
    }
    false
}

fn is_listed(list: &str, word: &str) -> bool {
    list.split(' ').any(|listed| listed == word)
}

/// Splits a name into singular words in lower case: `apiKeys_2` gives `api` and `key`.
fn words(name: &str) -> Vec<String> {
    let mut spaced = String::new();
    let mut follows_lower_case = false;
    for c in name.chars() {
        if follows_lower_case && c.is_ascii_uppercase() {
            spaced.push(' ');
        }
        spaced.push(if c.is_ascii_alphabetic() { c.to_ascii_lowercase() } else { ' ' });
        follows_lower_case = c.is_ascii_lowercase();
    }
    spaced.split_whitespace().map(|word| singular(word).to_owned()).collect()
}

fn singular(word: &str) -> &str {
    if word.ends_with("ss") { word } else { word.strip_suffix('s').unwrap_or(word) }
}

//! The one table of words by which a name suggests a secret.
//!
//! A name is read as words. The last one says what the value is, so `db_password` is a secret and
//! `password_min_length` is not. Words such as `value` and `hash` only say in what form it comes.

use std::sync::LazyLock;

use aho_corasick::AhoCorasick;

/// How sure the names are. [`Place::hides`](crate::Place::hides) says which values each level hides.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Level {
    #[default]
    Open,
    /// The value is near a secret, as in `token_exchange` and `cookie.seed`.
    Possible,
    /// The name has other meanings too, as `pin` and `object_key` do.
    Likely,
    /// The value is a token or a key.
    Secret,
    Password,
}

/// What a name says by itself.
pub(crate) struct Sign {
    pub level: Level,
    pub is_plural: bool,
}

/// The entries of a map that may have the real name of the entry `value`.
pub(crate) const NAMING_ENTRIES: [&str; 3] = ["name", "key", "setting"];

/// The attributes of a resource that its title describes.
pub(crate) const CONTENT_ATTRIBUTES: [&str; 3] = ["content", "contents", "value"];

/// Each word for a secret has one of these. Most names have none, and need no closer look.
const STEMS: [&str; 12] = [
    "pass", "pw", "pin", "psk", "secret", "salt", "token", "key", "cred", "cookie", "communit",
    "auth",
];

/// These also count at the end of a word, as in `rootpassword` and `bindpw`.
const PASSWORDS: &str = "password passwd passphrase passcode pass pw pwd psk masterauth";

const SECRETS: &str = "secret token credential authorization salt cookie";

/// Endings that only look secret, without their separators. Some name a secret of Kubernetes.
const HARMLESS_ENDINGS: &str = "bypass compass nopasswd nopassword proxypass fastcgipass uwsgipass grpcpass \
    servertoken existingsecret pullsecret tlssecret passwordkey";

/// A key after one of these is a secret, whatever it looks like.
const SECRET_KEYS: &str = "access account admin api app application auth client deploy encryption hmac jwt licence \
    license master private secret session shared sign signing";

/// A key or a pin after one of these is public, or has another meaning.
const PUBLIC_KEYS: &str = "apt authorized cache cpu foreign gpg gpio hash host hot label lookup mon non object \
    package partition pgp primary pub public range registry repo routing sort ssh sshpub state tag topology version";

/// Last words that say in what form a secret comes.
const FORMS: &str = "base content crypt current data default encrypted hash hashed hex new old plain plaintext raw \
    string text value";

/// Last words after `secret` that stand for all of it.
const PAYLOADS: &str = "binary data string value";

/// Last words that are beside any secret, even in a map of `credentials`.
const SIBLINGS: &str = "account address annotation arn domain email endpoint ensure from group host hostname id label \
    login name namespace owner path port ref region server url user username version";

/// Further last words that describe a secret, or a setting beside one.
const DESCRIPTIONS: &str = "age algorithm audience authentication backend bit bucket cipher class cmd command \
    complexity count database day db dir directory duration enable enabled environment expiration expire expiry file \
    filename format header history interval issuer len length level lifetime limit location max method min mode package \
    policie policy prefix project protocol provider realm required retry role scheme scope service size source store \
    timeout ttl type uri zone";

/// First words of a quantity, as in `max_tokens`.
const QUANTITIES: &str = "max maximum min minimum num number total";

/// Judges a name by itself. `above` has the names down to it. Returns `None` if it has no word for a secret.
pub(crate) fn sign_of(name: &str, above: &str) -> Option<Sign> {
    let (namespace, own_name) = name.rsplit_once("::").unwrap_or((above, name));
    if !has_stem(name) {
        return None;
    }
    // The title of a column may end with a note, as `Password [Required]` does.
    let own_name = own_name.split(['[', '(']).next().unwrap_or(own_name);
    // The key of an IAM condition starts with a host, as in `token.actions.githubusercontent.com:sub`.
    let own_name = match own_name.split_once(':') {
        Some((host, rest)) if host.contains('.') => rest,
        _ => own_name,
    };
    let mut words = words(own_name);
    // The class or the map completes a name that says little, as in `munge::key` and `Jwt.Key`.
    let outer = namespace.rsplit(['.', ':']).next().unwrap_or_default();
    let is_in_class = name.contains("::");
    if let [only] = &words[..]
        && (only == "key" || only == "community" || is_listed(FORMS, only))
    {
        let mut outer_words = self::words(outer);
        let is_secret_kind = |word: &String| is_listed(SECRET_KEYS, word) || word == "snmp";
        if is_in_class || outer_words.last().is_some_and(is_secret_kind) {
            outer_words.append(&mut words);
            words = outer_words;
        }
    }
    // All keys of a class such as `profile::secrets` are secrets.
    let is_for_secrets = |part| matches!(part, "secrets" | "passwords" | "credentials");
    let of_class = if is_in_class && namespace.split("::").any(is_for_secrets) {
        inherited_level(Level::Secret, true, own_name)
    } else {
        Level::Open
    };
    match sign_of_words(&words) {
        Some(sign) if sign.level >= of_class => Some(sign),
        _ if of_class > Level::Open => Some(Sign { level: of_class, is_plural: true }),
        _ => None,
    }
}

fn sign_of_words(mut words: &[String]) -> Option<Sign> {
    if is_listed(QUANTITIES, words.first()?) {
        return None;
    }
    // In `passwords_by_user`, the last word describes only the names inside.
    if let Some(at) = words.iter().position(|word| word == "by" || word == "per") {
        words = &words[..at];
    }
    // Stores of secrets take their payload under such a name, often as JSON with any keys.
    if matches!(words, [.., kind, form] if kind == "secret" && is_listed(PAYLOADS, form)) {
        return Some(Sign { level: Level::Password, is_plural: false });
    }
    while let [rest @ .., last] = words
        && (last.len() == 1 || is_listed(FORMS, singular(last)))
    {
        words = rest;
    }
    let last = words.last()?;
    let level = level_of_last(words);
    if level > Level::Open {
        return Some(Sign { level, is_plural: singular(last) != last });
    }
    if let [.., before, _] = words
        && before == "secret"
        && last == "id"
    {
        // In the clouds that is a name. In Vault and Consul it is a password, and a UUID.
        return Some(Sign { level: Level::Possible, is_plural: false });
    }
    if describes(last) || is_harmless(words) {
        return None;
    }
    // A word follows that may name an environment, as in `db_password_live`.
    let level = match (1..words.len()).map(|end| level_of_last(&words[..end])).max()? {
        Level::Password if words.iter().any(|word| singular(word).ends_with("password")) => {
            Level::Password
        }
        Level::Password | Level::Secret => Level::Likely,
        Level::Likely | Level::Possible => Level::Possible,
        Level::Open => return None,
    };
    Some(Sign { level, is_plural: false })
}

/// Returns the level that the last word of a name gives.
fn level_of_last(words: &[String]) -> Level {
    let Some((last, others)) = words.split_last() else { return Level::Open };
    let last = singular(last);
    let before = others.last().map_or("", |word| singular(word));
    if is_harmless(words) {
        return Level::Open;
    }
    if ends_with_listed(last, PASSWORDS) {
        return Level::Password;
    }
    if ends_with_listed(last, SECRETS) {
        return Level::Secret;
    }
    let kind = if last == "key" { Some(before) } else { last.strip_suffix("key") };
    match (kind, last) {
        (Some(kind), _) if is_listed(SECRET_KEYS, kind) => Level::Secret,
        (Some(kind), _) if !kind.is_empty() && !is_listed(PUBLIC_KEYS, kind) => Level::Likely,
        (_, "pin" | "pincode") if !is_listed(PUBLIC_KEYS, before) => Level::Likely,
        (_, "community") if others.iter().any(|word| word.starts_with("snmp")) => Level::Secret,
        (_, "rocommunity" | "rwcommunity") => Level::Secret,
        (_, "community") => Level::Likely,
        _ => Level::Open,
    }
}

fn is_harmless(words: &[String]) -> bool {
    let joined = words.concat();
    ends_with_listed(singular(&joined), HARMLESS_ENDINGS) || joined.starts_with("existingsecret")
}

/// Returns the level of a member, by that of its map.
///
/// Each member of `passwords` is a password. But a map under a singular name is a record, which also has settings.
pub(crate) fn inherited_level(above: Level, is_plural: bool, name: &str) -> Level {
    if above == Level::Open {
        return Level::Open;
    }
    let words = words(name);
    let last = words.last().map_or("", |word| singular(word));
    match above {
        Level::Password if is_plural => above,
        _ if is_listed(SIBLINGS, last) => Level::Open,
        _ if is_plural || is_listed(FORMS, last) => above,
        _ if describes(last) => Level::Open,
        Level::Password => above,
        _ => Level::Possible,
    }
}

/// Whether the last word of a name says that its value is an ordinary setting, such as a user or a region.
pub fn describes_setting(name: &str) -> bool {
    // Data often has a password under these.
    const AMBIGUOUS: &str = "account cmd command header login";
    words(name).last().is_some_and(|last| describes(last) && !is_listed(AMBIGUOUS, last))
}

fn describes(word: &str) -> bool {
    is_listed(SIBLINGS, singular(word)) || is_listed(DESCRIPTIONS, singular(word))
}

/// Whether a text has any word for a secret. A message does not quote such a text, because it cannot tell the values in it.
pub fn suggests_secret(text: &str) -> bool {
    const VAGUE_ENDINGS: &str = "code community key otp phrase pin private";
    let words = words(text);
    for (at, word) in words.iter().enumerate() {
        let has_word =
            ["passw", "secret", "token", "credential"].iter().any(|it| word.contains(it));
        let is_vague = ends_with_listed(singular(word), VAGUE_ENDINGS);
        if has_word || is_vague || level_of_last(&words[at.saturating_sub(1)..=at]) > Level::Open {
            return true;
        }
    }
    false
}

/// Whether the name of a file or of its directory says that it is for secrets.
pub fn is_suspect_path(path: &str) -> bool {
    let mut parts = path.rsplit('/').take(2);
    parts.any(|part| part.contains("eyaml") || part.starts_with("secret"))
}

pub(crate) fn has_stem(name: &str) -> bool {
    static ANY_STEM: LazyLock<AhoCorasick> = LazyLock::new(|| {
        let mut builder = AhoCorasick::builder();
        builder
            .ascii_case_insensitive(true)
            .prefilter(false)
            .build(STEMS)
            .expect("the stems are few")
    });
    ANY_STEM.is_match(name)
}

pub(crate) fn is_listed(list: &str, word: &str) -> bool {
    list.as_bytes().split(|byte| *byte == b' ').any(|listed| listed == word.as_bytes())
}

fn ends_with_listed(word: &str, list: &str) -> bool {
    list.split(' ').any(|ending| word.ends_with(ending))
}

/// Splits a name into words in lower case: `apiKeys_2` gives `api` and `keys`.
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
    spaced.split_whitespace().map(str::to_owned).collect()
}

fn singular(word: &str) -> &str {
    if word.ends_with("ss") { word } else { word.trim_suffix('s') }
}

//! Judges a value by its text: whether it is harmless under any name, and whether another value may equal it by chance.

use crate::names::is_listed;

/// The values of switches, and the keywords that follow `password` or `passwd` in the files of PAM and NSS.
const KEYWORDS: &str = "true false yes no on off none null nil undef unset enabled disabled required optional \
    requisite sufficient include substack files compat all";

/// The files in which keys and states are kept.
const EXTENSIONS: &str = "asc crt gpg jks json key keytab p12 pem pub tfstate txt yaml yml";

const PUBLIC_STARTS: [&str; 7] = [
    "ssh-rsa ",
    "ssh-ed25519 ",
    "ecdsa-sha2-",
    "sk-ssh-",
    "-----BEGIN CERTIFICATE",
    "-----BEGIN PUBLIC KEY",
    "-----BEGIN PGP PUBLIC KEY",
];

/// How likely it is that two values have the same text by chance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rarity {
    /// A word, a number, a region, a path or an address.
    Common,
    /// Several words, as in `shop-backend`. That may be a name or a weak password.
    Name,
    /// Equal text is a copy.
    Unique,
}

impl Rarity {
    /// Judges a text without the blanks around it.
    pub fn of(text: &str) -> Self {
        const MIN_BYTES: usize = 6;
        const MIN_UNIQUE_DIGITS: usize = 10;
        const MAX_WORD_BYTES: usize = 14;
        const MAX_CODE_BYTES: usize = "k8s".len();
        let is_number = text.bytes().all(|byte| byte.is_ascii_digit());
        if text.len() < if is_number { MIN_UNIQUE_DIGITS } else { MIN_BYTES } {
            return Self::Common;
        }
        if is_harmless(text) || is_address(text) || is_region(text) || is_measure(text) {
            return Self::Common;
        }
        if is_word(text) && text.len() <= MAX_WORD_BYTES {
            return Self::Common;
        }
        let parts: Vec<_> = text.split(['-', '_', '.', '/', ':', ',', ' ']).collect();
        let Some((last, others)) = parts.split_last() else { return Self::Common };
        // A name may end with a small number, as `web-01` and `shop-db2` do.
        let stem = last.trim_end_matches(|c: char| c.is_ascii_digit());
        let is_numbered = !others.is_empty() && last.len() - stem.len() <= 2;
        let last = if is_numbered { stem } else { last };
        let is_code = |part: &str| {
            part.len() <= MAX_CODE_BYTES
                && part.starts_with(char::is_alphabetic)
                && part.chars().all(char::is_alphanumeric)
        };
        let is_name =
            others.iter().chain([&last]).all(|part| is_words_in_camel_case(part) || is_code(part));
        if is_name { Self::Name } else { Self::Unique }
    }
}

/// Whether a text is both rare and long. The id of a group, such as `G-820288`, is only rare.
pub fn looks_random(text: &str) -> bool {
    const MIN_BYTES: usize = 9;
    text.len() >= MIN_BYTES && Rarity::of(text) == Rarity::Unique
}

/// Whether a text has only letters, in lower case, in upper case or with a capital.
fn is_word(text: &str) -> bool {
    let rest = text.trim_prefix(char::is_uppercase);
    rest.chars().all(char::is_lowercase) || rest.chars().all(char::is_uppercase)
}

fn is_words_in_camel_case(text: &str) -> bool {
    const MAX_WORD_BYTES: usize = 16;
    let is_hump = |hump: &str| hump.len() >= 2 && hump.chars().all(char::is_lowercase);
    let rest = text.trim_prefix(char::is_uppercase);
    if is_word(text) {
        return text.len() <= MAX_WORD_BYTES;
    }
    rest.split(char::is_uppercase).all(is_hump)
}

/// Whether a text names a region of a cloud, such as `eu-west-1`, `us-central1-a` or `westeurope2`.
fn is_region(text: &str) -> bool {
    const MAX_BYTES: usize = "northamerica-northeast1-a".len();
    const DIRECTIONS: [&str; 5] = ["north", "south", "east", "west", "central"];
    text.len() <= MAX_BYTES
        && DIRECTIONS.iter().any(|direction| text.contains(direction))
        && text.bytes().filter(u8::is_ascii_digit).count() == 1
        && text.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-'))
}

/// Whether a text is a number with a unit, such as `30d` or `512Mi`.
pub(crate) fn is_measure(text: &str) -> bool {
    const UNITS: &str =
        "ms s m h d w y k kb mb gb mi gi min sec second seconds minute minutes hour hours day days";
    let unit = text.trim_start_matches(|c: char| c.is_ascii_digit() || c == '.');
    unit.len() < text.len() && is_listed(UNITS, &unit.trim().to_ascii_lowercase())
}

/// Whether a text is a URL without a login, and without a part that may be a token.
pub(crate) fn is_url(text: &str) -> bool {
    text.contains("://") && is_address(text)
}

/// Recognizes the name of a host, a mail address, a URL, an IP address and a version.
pub fn is_address(text: &str) -> bool {
    const MAX_LABEL_BYTES: usize = 24;
    let is_plain = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || "._-@:/+".contains(c);
    let has_long_run =
        text.split(|c: char| !c.is_ascii_alphanumeric()).any(|run| run.len() > MAX_LABEL_BYTES);
    if has_long_run || !text.chars().all(is_plain) {
        return false;
    }
    let Some((first, rest)) = text.split_once('.') else {
        return text == "localhost" || text.contains("://");
    };
    let major = first.trim_start_matches('v');
    let is_numeric = major.parse::<u32>().is_ok() && rest.starts_with(|c: char| c.is_ascii_digit());
    let last_label = rest.split([':', '/']).next().and_then(|name| name.rsplit('.').next());
    is_numeric
        || last_label.is_some_and(|label| label.bytes().all(|byte| byte.is_ascii_lowercase()))
}

/// Whether a string is harmless, whatever its name is. As a password, `*` and `!` only lock an account.
pub fn is_harmless(text: &str) -> bool {
    matches!(text, "" | "*" | "!" | "!!" | "!*" | "(sensitive)")
        || KEYWORDS.split(' ').any(|keyword| keyword.eq_ignore_ascii_case(text))
        || PUBLIC_STARTS.iter().any(|start| text.starts_with(start)) && !text.contains("PRIVATE")
        || is_reference(text)
        || is_hiera_key(text)
        || is_placeholder(text)
        || is_substitution(text)
}

/// Whether a string names a class or a key, as `profile::db::password` does.
fn is_hiera_key(text: &str) -> bool {
    let is_name = |part: &str| {
        part.starts_with(char::is_alphabetic)
            && part.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '_')
    };
    text.contains("::") && text.split("::").all(is_name)
}

/// Whether a string is only Strata's own mark for an unknown value, such as `«db_user»`.
fn is_placeholder(text: &str) -> bool {
    let inside = text.strip_circumfix('«', '»');
    inside.is_some_and(|inside| !inside.contains(['»', '\'', '"']))
}

/// Whether a string only says where its value comes from, as `${DB_PIN}` and `{{ vault_pin }}` do.
///
/// One with a literal in it, such as a default, does not count.
fn is_substitution(text: &str) -> bool {
    const AROUND_NAME: [(&str, &str); 10] = [
        ("${", "}"),
        ("${", ":}"),
        ("${", ":-}"),
        ("$(", ")"),
        ("{{", "}}"),
        ("<%= @", "%>"),
        ("<%= $", "%>"),
        ("${get_env(\"", "\")}"),
        ("{{ lookup('env', '", "') }}"),
        ("${{", "}}"),
    ];
    let is_variable_of_shell = text.strip_prefix('$').is_some_and(|name| {
        name.contains('_') && name.bytes().all(|byte| byte.is_ascii_uppercase() || byte == b'_')
    });
    is_variable_of_shell || AROUND_NAME.iter().any(|(start, end)| has_only_name(text, start, end))
}

/// Whether code takes a value from elsewhere, as `$pin`, `lookup('pin')` and `$(cat pin)` do.
///
/// `code` starts with the value. Anything after it in its line that may be a literal, such as a default, does not count.
pub fn is_computed(code: &str) -> bool {
    const CALLS: [&str; 5] = ["lookup(", "hiera(", "alias(", "os.getenv(", "os.environ.get("];
    let line = code.lines().next().unwrap_or_default();
    let code = line.trim_end().trim_end_matches(" }").trim_end_matches([' ', ',', ';', '\\']);
    let unquoted = code.trim_matches(['"', '\'']);
    let is_variable = has_only_name(code, "$", "") && !code.contains(char::is_uppercase);
    let is_command =
        unquoted.starts_with("$(") && !code.contains("echo") && !code.contains("printf");
    // A token of Hiera is no substitution in data, where Strata follows it to the secret.
    let call = unquoted.strip_circumfix("%{", '}').unwrap_or(code);
    let call = call.replace(['"', '\''], "");
    let is_lookup = CALLS.iter().any(|start| has_only_name(&call, start, ")"));
    is_variable || is_command || is_lookup || is_substitution(unquoted)
}

/// Whether a text is the name of a variable between a start and an end.
fn has_only_name(text: &str, start: &str, end: &str) -> bool {
    let Some(inside) = text.strip_prefix(start).and_then(|rest| rest.strip_suffix(end)) else {
        return false;
    };
    // A single colon would start a default, as in `${PIN:tulip}`.
    let name = inside.trim().replace("::", ".");
    name.starts_with(|c: char| !c.is_ascii_digit())
        && name.chars().all(|c| c.is_ascii_alphanumeric() || "_.".contains(c))
}

/// Whether a string is an ARN or the path of a file.
fn is_reference(text: &str) -> bool {
    if text.starts_with("arn:") {
        return !text.contains(char::is_whitespace);
    }
    // Postfix writes the type of a table before its path.
    let starts = ["puppet://", "file:", "hash:", "lmdb:", "btree:"];
    let path = starts.iter().find_map(|start| text.strip_prefix(start)).unwrap_or(text);
    if !path.chars().all(|c| c.is_ascii_alphanumeric() || "/\\._-~:%${}@".contains(c)) {
        return false;
    }
    let has_extension =
        path.rsplit_once('.').is_some_and(|(_, extension)| is_listed(EXTENSIONS, extension));
    let has_directory = path
        .trim_start_matches(['.', '~'])
        .strip_prefix('/')
        .is_some_and(|rest| rest.contains('/'));
    // Base64 can start with a slash too.
    let may_be_base64 = path.contains(char::is_uppercase) && !path.contains(['.', '_', '-']);
    has_extension || has_directory && !may_be_base64
}

//! The one table of words and forms by which Strata guesses a secret.
//!
//! A name is read as words. `db_password` and `secretKeyBase` have a word for a secret. So has
//! `password_min_length`, but its last word says that the value only describes one.

/// These count anywhere in a name, also at the end of a word such as `rootpassword`.
const SECRET_WORDS: [&str; 7] =
    ["password", "passwd", "passphrase", "secret", "credential", "token", "authorization"];

/// These count at the end of a name, as in `bindpw`.
const SECRET_ENDINGS: [&str; 8] =
    ["pass", "pw", "pwd", "psk", "salt", "community", "cookie", "masterauth"];

/// These are not secret even below a secret name, such as that of a plugin called `credentials`.
const NEVER_SECRET: [&str; 4] = ["ensure", "version", "valueFrom", "value_from"];

/// The same for last words, as in `secretKeyRef` and `secrets.db_username`.
const NEVER_SECRET_ENDINGS: &str = "endpoint hostname name namespace port ref username";

/// These attributes of a Puppet resource are not secret, even if its title has a word for one.
const METADATA: &str = "before creates cwd group mode notify owner path require subscribe user";

/// Endings that only look secret, without their separators. The last two name a secret of Kubernetes.
const HARMLESS_ENDINGS: [&str; 7] = [
    "bypass",
    "proxypass",
    "fastcgipass",
    "uwsgipass",
    "servertoken",
    "existingsecret",
    "imagepullsecret",
];

/// A key is a secret, unless one of these comes before it. Then it is public, or no key in this sense.
const HARMLESS_KEYS: &str = "apt authorized cache foreign gpg hash host hot lookup mon non partition pgp primary pub \
    public range registry repo routing sort ssh sshpub tag";

/// Last words that make a name describe a secret.
const DESCRIPTIONS: &str = "age algorithm auth authentication backend class cmd command complexity \
    count day dir directory enable enabled endpoint ensure expiration expire expiry file format group \
    history host interval len length lifetime max method min mode name owner path policie policy port provider \
    required retry size timeout ttl type uri url user username version";

/// Namespaces whose keys are all secrets, as in `profile::secrets::db`.
pub(super) const SECRET_NAMESPACES: [&str; 3] = ["secrets", "passwords", "credentials"];

/// These are often harmless, so they count only [in quoted text](suggests_secret).
const VAGUE_ENDINGS: [&str; 6] = ["phrase", "private", "pin", "key", "code", "otp"];

/// The values of switches.
const SWITCHES: &str = "true false yes no on off none enabled disabled required optional";

/// The files in which keys and states are kept.
const EXTENSIONS: &str = "asc crt gpg jks json key keytab p12 pem pub tfstate";

/// The starts of the hashes of crypt(5), htpasswd and LDAP, and of the tokens that their issuers make recognizable.
const PREFIXES: &str = "$1$ $2a$ $2b$ $2y$ $5$ $6$ $7$ $y$ $apr1$ $argon2 {SHA} {SSHA} ghp_ gho_ ghu_ ghs_ ghr_ \
    github_pat_ glpat- glrt- xoxb- xoxp- xapp- sk_live_ rk_live_ hvs. npm_ pypi-AgE AIza dop_v1_";

/// After one of [`PREFIXES`], a hash or a token has at least so many characters.
const MIN_TOKEN_BYTES: usize = 20;

/// Whether a text has any word for a secret.
///
/// This is for text that a message quotes without knowing its values, such as an excerpt or a comment.
pub fn suggests_secret(text: &str) -> bool {
    let text = text.to_ascii_lowercase();
    let mut previous = "";
    for word in text.split(|c: char| !c.is_ascii_alphabetic()) {
        let is_suspect = ends_with_one_of(singular(word), &SECRET_ENDINGS)
            || ends_with_one_of(singular(word), &VAGUE_ENDINGS);
        if is_suspect && !ends_with_one_of(&format!("{previous}{word}"), &HARMLESS_ENDINGS) {
            return true;
        }
        previous = word;
    }
    SECRET_WORDS.iter().any(|word| text.contains(word))
}

fn ends_with_one_of(word: &str, endings: &[&str]) -> bool {
    endings.iter().any(|ending| word.ends_with(ending))
}

/// Whether a name is for an id, an address, a version or the like. `path` has the names down to it.
pub(super) fn is_never_secret(name: &str, path: &str) -> bool {
    let words = words(name);
    if let [.., before, last] = &words[..]
        && (last == "id" || last == "arn" || is_listed(NEVER_SECRET_ENDINGS, last))
    {
        return before != "by" && before != "per" && !is_secret_id(name);
    }
    let is_attribute = path.strip_suffix(name).is_some_and(|resource| resource.ends_with("]."));
    if is_attribute && is_listed(METADATA, name) {
        return true;
    }
    NEVER_SECRET.contains(&name) || is_listed(NEVER_SECRET_ENDINGS, name)
}

/// Whether a string is harmless, although its path has a secret name.
pub(super) fn is_exempt_at(path: &str, text: &str) -> bool {
    let is_uuid = text.len() == 36 && text.chars().all(|c| c.is_ascii_hexdigit() || c == '-');
    // `APP_CLIENT_SECRET: CLIENT_SECRET` says where a secret is kept.
    let is_own_name = text.contains('_') && path.ends_with(text);
    is_exempt(text) || is_own_name || is_secret_id(path) && !is_uuid
}

/// Whether a name ends like `secret_id`. In the clouds, that is an address. In Vault and Consul it is a password, and a UUID.
fn is_secret_id(name: &str) -> bool {
    matches!(&words(name)[..], [.., before, last] if before == "secret" && last == "id")
}

/// Whether a string is harmless, whatever its name is. As a password, `*` and `!` only lock an account.
pub(super) fn is_exempt(text: &str) -> bool {
    is_switch(text)
        || is_reference(text)
        || is_placeholder(text)
        || is_substitution(text)
        || matches!(text, "*" | "!" | "!!" | "!*")
}

/// Whether a string is only Strata's own mark for an unknown value, such as `«db_user»`.
pub(super) fn is_placeholder(text: &str) -> bool {
    let inside = text.strip_prefix('«').and_then(|rest| rest.strip_suffix('»'));
    inside.is_some_and(|inside| !inside.contains('»'))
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
pub(super) fn is_computed(code: &str) -> bool {
    let line = code.lines().next().unwrap_or_default();
    let code = line.trim_end().trim_end_matches(" }").trim_end_matches([' ', ',', ';', '\\']);
    let unquoted = code.trim_matches(['"', '\'']);
    let is_variable = has_only_name(code, "$", "") && !code.contains(char::is_uppercase);
    let is_command =
        unquoted.starts_with("$(") && !code.contains("echo") && !code.contains("printf");
    // A token of Hiera is no substitution in data, where Strata follows it to the secret.
    let call = unquoted.strip_prefix("%{").and_then(|rest| rest.strip_suffix('}')).unwrap_or(code);
    let is_lookup =
        ["lookup('", "hiera('", "alias('"].iter().any(|start| has_only_name(call, start, "')"));
    code == "undef" || is_variable || is_command || is_lookup || is_substitution(unquoted)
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

pub fn is_switch(word: &str) -> bool {
    SWITCHES.split(' ').any(|switch| switch.eq_ignore_ascii_case(word))
}

/// Whether a string is an ARN or the path of a file.
pub(super) fn is_reference(text: &str) -> bool {
    if text.starts_with("arn:") {
        return !text.contains(char::is_whitespace);
    }
    let path = text.strip_prefix("puppet://").unwrap_or(text);
    if !path.chars().all(|c| c.is_ascii_alphanumeric() || "/\\._-~:%${}".contains(c)) {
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

/// Whether an address gives access to whoever has it, as a webhook and a signed URL do.
fn is_capability(url: &str) -> bool {
    const WEBHOOKS: [&str; 5] = [
        "://hooks.slack.com/services/",
        "://hooks.slack.com/workflows/",
        "://hooks.slack.com/triggers/",
        "discord.com/api/webhooks/",
        "discordapp.com/api/webhooks/",
    ];
    // Those of S3, Google Cloud Storage, CloudFront and Azure.
    const SIGNATURES: [&str; 4] = ["x-amz-signature=", "x-goog-signature=", "signature=", "sig="];
    if !url.contains("://") {
        return false;
    }
    let has_token =
        |start: &&str| url.split_once(start).is_some_and(|(_, rest)| rest.contains('/'));
    let is_signature = |parameter: &str| {
        let parameter = parameter.to_ascii_lowercase();
        SIGNATURES.iter().any(|name| parameter.strip_prefix(name).is_some_and(|it| !it.is_empty()))
    };
    WEBHOOKS.iter().any(has_token) || url.split(['?', '&']).skip(1).any(is_signature)
}

/// Whether a text has the hash of a password, a token with a well-known start, or an address that is a credential.
pub(super) fn has_hash_or_token(text: &str) -> bool {
    // A name such as `npm_config_registry_address` has neither capitals nor digits.
    let is_random = |rest: &str| {
        rest.len() >= MIN_TOKEN_BYTES
            && rest.contains(|c: char| c.is_ascii_uppercase() || c.is_ascii_digit())
    };
    for word in text.split_whitespace() {
        if word.len() <= MIN_TOKEN_BYTES {
            continue;
        }
        if is_capability(word) {
            return true;
        }
        for prefix in PREFIXES.split(' ') {
            if let Some((before, rest)) = word.split_once(prefix)
                && !before.ends_with(char::is_alphanumeric)
                && is_random(rest)
            {
                return true;
            }
        }
    }
    false
}

/// Whether the last word of a name says that its value is an ordinary setting, such as a user or a region.
pub(super) fn describes_setting(name: &str) -> bool {
    const OTHERS: &str = "cipher database db domain environment level package protocol realm region server service zone";
    words(name).last().is_some_and(|last| is_listed(DESCRIPTIONS, last) || is_listed(OTHERS, last))
}

/// Whether the words of a name say that its value is a secret.
pub(super) fn names_secret(name: &str) -> bool {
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
        is_listed(DESCRIPTIONS, last) && !words.iter().any(|word| word == "by" || word == "per");
    if describes || ends_with_one_of(&joined, &HARMLESS_ENDINGS) {
        return false;
    }
    // The hash of a password, as in `pw_hash`, is a secret too.
    let subject = words.iter().rfind(|word| *word != "hash").unwrap_or(last);
    if ends_with_one_of(subject, &SECRET_ENDINGS) {
        return true;
    }
    let mut previous = "";
    for word in &words {
        let kind_of_key = if word == "key" { Some(previous) } else { word.strip_suffix("key") };
        let is_secret_key =
            kind_of_key.is_some_and(|kind| !kind.is_empty() && !is_listed(HARMLESS_KEYS, kind));
        if is_secret_key || ends_with_one_of(word, &SECRET_WORDS) {
            return true;
        }
        previous = word;
    }
    false
}

fn is_listed(list: &str, word: &str) -> bool {
    list.as_bytes().split(|byte| *byte == b' ').any(|listed| listed == word.as_bytes())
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

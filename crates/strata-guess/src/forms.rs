//! Recognizes the secrets that have a form of their own, whatever their name is.

use strata_value::secret_content;

use crate::Rarity;

/// The starts that issuers give their tokens, so that scanners can find them.
const TOKEN_STARTS: [&str; 66] = [
    "ghp_",
    "gho_",
    "ghu_",
    "ghs_",
    "ghr_",
    "github_pat_",
    "glpat-",
    "glrt-",
    "glrtr-",
    "gldt-",
    "glptt-",
    "glcbt-",
    "glft-",
    "glimt-",
    "glagent-",
    "gloas-",
    "glsoat-",
    "GR1348941",
    "xoxb-",
    "xoxp-",
    "xoxa-",
    "xoxr-",
    "xoxs-",
    "xoxe-",
    "xoxe.",
    "xapp-",
    "sk_live_",
    "rk_live_",
    "sk_test_",
    "rk_test_",
    "whsec_",
    "sk-ant-",
    "sk-proj-",
    "sk-svcacct-",
    "sk-admin-",
    "sk-or-",
    "hvs.",
    "hvb.",
    "hvr.",
    "pypi-AgE",
    "AIza",
    "GOCSPX-",
    "ya29.",
    "dop_v1_",
    "doo_v1_",
    "dor_v1_",
    "dckr_pat_",
    "dckr_oat_",
    "tskey-",
    "glsa_",
    "glc_",
    "shpat_",
    "shpss_",
    "shpca_",
    "ATATT",
    "lin_api_",
    "sntrys_",
    "sntryu_",
    "dp.pt.",
    "dp.st.",
    "PMAK-",
    "NRAK-",
    "HRKU-",
    "rubygems_",
    "ops_eyJ",
    "AGE-SECRET-KEY-1",
];

/// Ordinary names start with these too, so one long run of letters and digits must follow.
const SHORT_TOKEN_STARTS: [&str; 10] =
    ["sk-", "npm_", "hf_", "gsk_", "xai-", "pplx-", "r8_", "sbp_", "pul-", "dapi"];

/// The starts of the hashes of crypt(5), htpasswd and LDAP.
const HASH_STARTS: &str = "$1$ $2a$ $2b$ $2y$ $5$ $6$ $7$ $y$ $apr1$ $argon2 {SHA} {SSHA}";

/// After its start, a token or a hash has at least so many characters.
const MIN_REST_BYTES: usize = 20;

const WEBHOOKS: [&str; 6] = [
    "://hooks.slack.com/services/",
    "://hooks.slack.com/workflows/",
    "://hooks.slack.com/triggers/",
    "discord.com/api/webhooks/",
    "discordapp.com/api/webhooks/",
    ".webhook.office.com/webhookb2/",
];

/// The parameters that sign a URL for S3, Google Cloud Storage, `CloudFront` and Azure.
const SIGNATURES: [&str; 4] = ["x-amz-signature=", "x-goog-signature=", "signature=", "sig="];

/// Whether a text has a token of a known form, or a password in a URL or in a DSN.
///
/// An API key of Google does not count. Web pages and Debian's `/etc/chromium.d` have public ones.
/// Neither does anything in binary data, which has a short form such as `a:b@/` by chance.
pub fn has_credential(text: &str) -> bool {
    if text.contains('\0') {
        return false;
    }
    let mut credentials = text.split_whitespace().filter_map(credential_in);
    secret_content::has_secret_url(text) || credentials.any(|it| !it.starts_with("AIza"))
}

/// Whether a whole value is a credential or a hash.
pub(crate) fn is_secret_word(text: &str) -> bool {
    let text = text.trim();
    let may_be_one = text.len() >= MIN_REST_BYTES || text.contains('@');
    may_be_one
        && !text.contains(char::is_whitespace)
        && credential_in(text).or_else(|| hash_in(text)).is_some()
}

/// Lists the credentials and the hashes in a line, and the passwords that it passes to well-known programs.
pub(crate) fn secrets_in(line: &str) -> Vec<&str> {
    let words: Vec<_> = line.split_whitespace().collect();
    let mut secrets = Vec::new();
    for (at, word) in words.iter().enumerate() {
        secrets.extend(credential_in(word).or_else(|| hash_in(word)));
        if let Some(argument) = password_argument(&words[..at], word) {
            let password = argument.trim_matches(['"', '\'', ';']);
            // A variable or a template starts with a sign.
            let is_variable = password.starts_with(['$', '{', '<', '%', '«', '-']);
            if !is_variable && !crate::is_harmless(password) {
                secrets.push(argument);
            }
        }
    }
    secrets
}

/// Returns the password in a word, as in `mysql -pX`, `curl -u name:X` and `IDENTIFIED BY 'X'`.
fn password_argument<'w>(before: &[&str], word: &'w str) -> Option<&'w str> {
    let runs = |programs: &[&str]| {
        let mut command =
            before.iter().rev().take_while(|word| !matches!(**word, "|" | "&&" | ";"));
        command.any(|earlier| {
            let name = earlier.rsplit(['/', '"', '\'', '(', '=']).next().unwrap_or(earlier);
            programs.iter().any(|program| name.starts_with(program))
        })
    };
    let after_colon = |login: &'w str| Some(login.split_once(':')?.1);
    match before {
        [.., "-u" | "-U" | "--user" | "--proxy-user"] if runs(&["curl"]) => after_colon(word),
        [.., "-p"] if runs(&["sshpass", "docker", "podman"]) && is_login(before) => Some(word),
        [.., "-a"] if runs(&["redis-cli"]) => Some(word),
        [.., "IDENTIFIED" | "identified", "BY" | "by"] | [.., "login", _, "password"] => Some(word),
        [.., "Bearer"] if Rarity::of(word) >= Rarity::Name => Some(word),
        [.., "Basic"] if Rarity::of(word) == Rarity::Unique => Some(word),
        _ if word.starts_with("-p") && runs(&["mysql", "mariadb"]) => word.strip_prefix("-p"),
        _ if (word.starts_with("-u") || word.starts_with("--user=")) && runs(&["curl"]) => {
            after_colon(word)
        }
        _ => None,
    }
}

/// In other commands of these programs, `-p` gives a port.
fn is_login(words: &[&str]) -> bool {
    words.contains(&"login") || matches!(words, [.., program, _] if program.ends_with("sshpass"))
}

fn credential_in(word: &str) -> Option<&str> {
    if let Some(password) = password_of_dsn(word) {
        return Some(password);
    }
    if word.len() < MIN_REST_BYTES {
        return None;
    }
    let mut runs =
        word.split(|c: char| !c.is_ascii_alphanumeric() && !matches!(c, '_' | '-' | '.'));
    runs.find(|run| is_token(run)).or_else(|| secret_of_address(word))
}

fn is_token(run: &str) -> bool {
    const MIN_SHORT_REST_BYTES: usize = 30;
    const AWS_KEY_BYTES: usize = 20;
    // A manual writes `ghp_xxxx…`, and a name such as `glc_config_registry_address` has neither capitals nor digits.
    let is_random = |rest: &str| {
        rest.len() >= MIN_REST_BYTES
            && rest.contains(|c: char| c.is_ascii_uppercase() || c.is_ascii_digit())
            && !rest.to_ascii_lowercase().contains("xxxxx")
    };
    let is_one_run = |rest: &str| {
        rest.len() >= MIN_SHORT_REST_BYTES && rest.bytes().all(|byte| byte.is_ascii_alphanumeric())
    };
    if run.len() < MIN_REST_BYTES {
        return false;
    }
    let rest_after = |starts: &[&str]| starts.iter().find_map(|start| run.strip_prefix(start));
    if rest_after(&TOKEN_STARTS).is_some_and(is_random)
        || rest_after(&SHORT_TOKEN_STARTS).is_some_and(|rest| is_random(rest) && is_one_run(rest))
    {
        return true;
    }
    match run.split('.').collect::<Vec<_>>()[..] {
        // SendGrid, Terraform Cloud, and a JSON Web Token.
        ["SG", id, key] => is_random(id) && is_random(key),
        [_, "atlasv1", key] => is_random(key),
        [header, claims, signature] => {
            header.starts_with("eyJ") && claims.starts_with("eyJ") && is_random(signature)
        }
        _ => {
            (run.starts_with("AKIA") || run.starts_with("ASIA"))
                && run.len() == AWS_KEY_BYTES
                && run.bytes().all(|byte| byte.is_ascii_uppercase() || byte.is_ascii_digit())
                && is_random(run)
        }
    }
}

fn hash_in(word: &str) -> Option<&str> {
    if word.len() <= MIN_REST_BYTES || !word.contains(['$', '{']) {
        return None;
    }
    let start = HASH_STARTS.split(' ').filter_map(|start| word.find(start)).min()?;
    let is_in_hash = |c: char| c.is_ascii_alphanumeric() || "$./+=,{}-".contains(c);
    let hash = word[start..].split(|c| !is_in_hash(c)).next()?;
    (hash.len() > MIN_REST_BYTES).then_some(hash)
}

/// Finds the password in the DSN of Go's driver for `MySQL`, as in `user:password@tcp(host)/name`.
fn password_of_dsn(word: &str) -> Option<&str> {
    if !word.contains('@') {
        return None;
    }
    let end = ["@tcp(", "@unix(", "@(", "@/"].iter().find_map(|network| word.find(network))?;
    let login = word[..end].rsplit("://").next()?;
    let (user, password) = login.trim_start_matches(['"', '\'']).split_once(':')?;
    let is_password = user.ends_with(char::is_alphanumeric)
        && !password.starts_with(['"', '\''])
        && !crate::is_harmless(password)
        && !secret_content::is_stand_in(password);
    is_password.then_some(password)
}

/// Finds the part of an address that gives access to whoever has it, as in a webhook and a signed URL.
fn secret_of_address(url: &str) -> Option<&str> {
    if !url.contains("://") {
        return None;
    }
    for start in WEBHOOKS {
        if let Some((_, path)) = url.split_once(start)
            && path.contains('/')
            && !path.split('/').any(secret_content::is_stand_in)
        {
            return Some(path);
        }
    }
    for parameter in url.split(['?', '&']).skip(1) {
        let lower_case = parameter.to_ascii_lowercase();
        if let Some(name) = SIGNATURES.iter().find(|name| lower_case.starts_with(**name)) {
            let signature = &parameter[name.len()..];
            let is_literal = signature.starts_with(|c: char| c.is_alphanumeric() || c == '%');
            return is_literal.then_some(signature);
        }
    }
    None
}

//! Chooses the credentials to log in with.

use serde_json::Value;
use url::Url;

use super::failure::NatsFailure;
use super::nkey::UserKey;
use super::options::NatsOptions;
use crate::address::decode;

pub(super) enum Credentials {
    Anonymous,
    Password {
        user: String,
        password: String,
    },
    Token(String),
    Nkey(UserKey),
    /// A JWT without a key is a bearer token.
    Jwt(String, Option<UserKey>),
}

impl Credentials {
    /// Takes the first of user, creds, nkey, JWT and token, and falls back to the server URLs.
    pub(super) fn load(options: &NatsOptions, servers: &[Url]) -> Result<Self, NatsFailure> {
        let secret = |name, value: &str| options.setting(name, value).secret();
        let key = |text: &str| UserKey::find(text).ok_or(NatsFailure::BadCredentials);
        if let Some(user) = &options.user {
            let password = secret("password", options.password.as_deref().unwrap_or_default())?;
            return Ok(Self::Password { user: user.clone(), password });
        }
        if let Some(creds) = &options.creds {
            let text = options.setting("creds", &creds.to_string_lossy()).content()?;
            let jwt = find_jwt(&text).ok_or(NatsFailure::BadCredentials)?;
            return Ok(Self::Jwt(jwt.to_owned(), Some(key(&text)?)));
        }
        if let Some(nkey) = &options.nkey {
            return key(&options.setting("nkey", &nkey.to_string_lossy()).content()?)
                .map(Self::Nkey);
        }
        if let Some(jwt) = &options.jwt {
            let jwt = secret("user_jwt", jwt)?;
            let key = options.seed.as_deref().map(|seed| key(&secret("user_seed", seed)?));
            return Ok(Self::Jwt(jwt, key.transpose()?));
        }
        if let Some(token) = &options.token {
            return secret("token", token).map(Self::Token);
        }
        let server = servers.iter().find(|server| !server.username().is_empty());
        let credentials = server.map_or(Some(Self::Anonymous), Self::from_url);
        credentials.ok_or_else(|| NatsFailure::BadServer { server: options.redacted_server() })
    }

    fn from_url(server: &Url) -> Option<Self> {
        let user = decode(server.username())?;
        Some(match server.password() {
            Some(password) => Self::Password { user, password: decode(password)? },
            None => Self::Token(user),
        })
    }

    /// Adds the credentials to the JSON object of a `CONNECT` command.
    pub(super) fn add_to(&self, connect: &mut Value, nonce: &str) {
        let mut set = |name: &str, value: &str| connect[name] = value.into();
        match self {
            Self::Anonymous => {}
            Self::Password { user, password } => {
                set("user", user);
                set("pass", password);
            }
            Self::Token(token) => set("auth_token", token),
            Self::Nkey(key) => set("nkey", &key.public_key()),
            Self::Jwt(jwt, _) => set("jwt", jwt),
        }
        if let Self::Nkey(key) | Self::Jwt(_, Some(key)) = self {
            set("sig", &key.sign(nonce));
        }
    }
}

/// Finds the JWT between two `-----` lines. Requiring its dots ensures that a seed is never sent instead.
fn find_jwt(creds: &str) -> Option<&str> {
    let lines: Vec<&str> = creds.lines().map(str::trim).collect();
    let is_jwt = |line: &str| line.split('.').count() == 3 && !line.contains(' ');
    let mut blocks =
        lines.windows(3).filter(|block| block[0].ends_with("---") && block[2].starts_with("---"));
    blocks.find_map(|block| is_jwt(block[1]).then_some(block[1]))
}

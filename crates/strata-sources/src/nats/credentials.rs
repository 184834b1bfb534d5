//! Chooses the credentials to log in with.

use async_nats::{Auth, AuthError, ServerAddr};
use nkeys::KeyPair;
use zeroize::Zeroizing;

use super::failure::NatsFailure;
use super::options::NatsOptions;
use crate::address::decode;

/// It has no `Debug`, because all of it is secret.
#[derive(Clone, Default, PartialEq)]
pub(super) struct Credentials {
    user: Option<String>,
    password: Option<String>,
    token: Option<String>,
    /// Without a seed, this is a bearer token.
    jwt: Option<String>,
    /// A valid nkey seed of a user.
    seed: Option<Zeroizing<String>>,
}

impl Credentials {
    /// Takes the first of user, creds, nkey and JWT, and adds the token, as `NATSOptions` in
    /// nats-io/jsm.go does. With auth callout, a JWT names the account and a token the user.
    pub(super) fn load(options: &NatsOptions) -> Result<Self, NatsFailure> {
        let secret = |name, value: &str| options.setting(name, value).secret();
        let mut found = Self::default();
        if let Some(user) = &options.user {
            found.user = Some(user.clone());
            found.password =
                Some(secret("password", options.password.as_deref().unwrap_or_default())?);
        } else if let Some(creds) = &options.creds {
            let text = options.setting("creds", &creds.to_string_lossy()).content()?;
            found.jwt = Some(find_jwt(&text)?);
            found.seed = Some(find_seed(&text)?);
        } else if let Some(nkey) = &options.nkey {
            let text = options.setting("nkey", &nkey.to_string_lossy()).content()?;
            found.seed = Some(find_seed(&text)?);
        } else if let Some(jwt) = &options.jwt {
            found.jwt = Some(secret("user_jwt", jwt)?);
            if let Some(seed) = &options.seed {
                found.seed = Some(find_seed(&secret("user_seed", seed)?)?);
            }
        }
        if let Some(token) = &options.token {
            found.token = Some(secret("token", token)?);
        }
        Ok(found)
    }

    /// Moves the user info out of a server's URL. It replaces all other credentials but a JWT, as
    /// in `connectProto` of nats.go. Returns `None` if it cannot be decoded.
    pub(super) fn for_server(&self, address: ServerAddr) -> Option<(ServerAddr, Self)> {
        if !address.has_user_pass() {
            return Some((address, self.clone()));
        }
        let mut url = address.into_inner();
        let mut own = Self::default();
        if self.jwt.is_some() {
            own.jwt.clone_from(&self.jwt);
            own.seed.clone_from(&self.seed);
        }
        let name = decode(url.username())?;
        match url.password() {
            Some(password) => {
                own.user = Some(name);
                own.password = Some(decode(password)?);
            }
            None => own.token = Some(name),
        }
        url.set_username("").ok()?;
        url.set_password(None).ok()?;
        Some((ServerAddr::from_url(url).ok()?, own))
    }

    /// Returns the fields of the `CONNECT` command for a server that sent this nonce.
    pub(super) fn answer(&self, nonce: &[u8]) -> Result<Auth, AuthError> {
        let mut auth = Auth::new();
        auth.username.clone_from(&self.user);
        auth.password.clone_from(&self.password);
        auth.token.clone_from(&self.token);
        auth.jwt.clone_from(&self.jwt);
        if let Some(seed) = &self.seed {
            let key = KeyPair::from_seed(seed).map_err(AuthError::new)?;
            auth.signature = Some(key.sign(nonce).map_err(AuthError::new)?);
            // A JWT names the key itself.
            if self.jwt.is_none() {
                auth.nkey = Some(key.public_key());
            }
        }
        Ok(auth)
    }
}

/// Finds the first user seed on a line of its own. Like `ParseDecoratedNKey` in nats-io/nkeys, this
/// skips comments, `-----` lines and public keys.
fn find_seed(text: &str) -> Result<Zeroizing<String>, NatsFailure> {
    let is_seed = |line: &&str| line.starts_with("SU") && KeyPair::from_seed(line).is_ok();
    let seed = text.lines().map(str::trim).find(is_seed).ok_or(NatsFailure::BadCredentials)?;
    Ok(Zeroizing::new(seed.to_owned()))
}

/// Finds the JWT between two `-----` lines. Requiring its dots ensures that a seed is never sent instead.
fn find_jwt(creds: &str) -> Result<String, NatsFailure> {
    let lines: Vec<&str> = creds.lines().map(str::trim).collect();
    for block in lines.windows(3) {
        let is_fenced = block[0].ends_with("---") && block[2].starts_with("---");
        if is_fenced && block[1].split('.').count() == 3 && !block[1].contains(' ') {
            return Ok(block[1].to_owned());
        }
    }
    Err(NatsFailure::BadCredentials)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn rejects_truncated_and_mistyped_seeds() {
        let seed = KeyPair::new_user().seed().unwrap();
        assert!(find_seed(&seed).is_ok());
        for at in 0..seed.len() - 1 {
            let (before, after) = seed.split_at(at);
            let typo = if after.starts_with('A') { 'B' } else { 'A' };
            assert!(find_seed(before).is_err());
            assert!(find_seed(&format!("{before}{typo}{}", &after[1..])).is_err());
        }
    }
}

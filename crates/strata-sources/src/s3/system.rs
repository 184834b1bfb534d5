//! Lends `reqsign` the files, programs, servers and hashes that it needs to find credentials and to sign.

use std::process::{Command, Stdio};

use hmac::{Hmac, KeyInit, Mac};
use hyper::body::Bytes;
use hyper::http::{Request, Response};
use reqsign_core::crypto::CryptoProvider;
use reqsign_core::{
    CommandExecute, CommandOutput, Context, Error, FileRead, HttpSend, OsEnv, Result,
};
use sha1::Sha1;
use sha2::{Digest as _, Sha256};

use super::MAX_ANSWER_BYTES;
use crate::http::Pool;

/// Its futures run on the caller's own thread, so they may block.
#[derive(Debug)]
struct System;

pub(super) fn context() -> Context {
    Context::new()
        .with_env(OsEnv)
        .with_file_read(System)
        .with_command_execute(System)
        .with_crypto(System)
}

pub(super) fn hex_sha256(bytes: &[u8]) -> String {
    reqsign_core::hash::hex_sha256(&System, bytes).expect("the hashes of `System` cannot fail")
}

#[expect(clippy::unused_async_trait_impl, reason = "the trait wants a future, and this one blocks")]
impl FileRead for System {
    async fn file_read(&self, path: &str) -> Result<Vec<u8>> {
        Ok(std::fs::read(path)?)
    }
}

#[expect(clippy::unused_async_trait_impl, reason = "the trait wants a future, and this one blocks")]
impl CommandExecute for System {
    /// The program of `credential_process` may ask the user for a code.
    async fn command_execute(&self, program: &str, args: &[&str]) -> Result<CommandOutput> {
        let mut command = Command::new(program);
        let output =
            command.args(args).stdin(Stdio::inherit()).stderr(Stdio::inherit()).output()?;
        let status = output.status.code().unwrap_or(-1);
        Ok(CommandOutput { status, stdout: output.stdout, stderr: Vec::new() })
    }
}

impl HttpSend for Pool {
    async fn http_send(&self, request: Request<Bytes>) -> Result<Response<Bytes>> {
        let response = self.send(request, MAX_ANSWER_BYTES).await;
        response.map_err(|failure| Error::unexpected(failure.message()))
    }
}

impl CryptoProvider for System {
    fn sha1(&self, input: &[u8]) -> Result<[u8; 20]> {
        Ok(Sha1::digest(input).into())
    }

    fn sha256(&self, input: &[u8]) -> Result<[u8; 32]> {
        Ok(Sha256::digest(input).into())
    }

    fn hmac_sha1(&self, key: &[u8], input: &[u8]) -> Result<[u8; 20]> {
        Ok(keyed::<Hmac<Sha1>>(key)?.chain_update(input).finalize().into_bytes().into())
    }

    fn hmac_sha256(&self, key: &[u8], input: &[u8]) -> Result<[u8; 32]> {
        Ok(keyed::<Hmac<Sha256>>(key)?.chain_update(input).finalize().into_bytes().into())
    }
}

fn keyed<M: KeyInit>(key: &[u8]) -> Result<M> {
    M::new_from_slice(key).map_err(|_| Error::unexpected("the key has the wrong length"))
}

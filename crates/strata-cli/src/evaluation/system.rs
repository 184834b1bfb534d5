//! The machine, as Terraform's functions and modules see it.

use std::env;

use strata_files::path::PathExt as _;
use strata_files::{Disk, Files};
use strata_terraform::Host;

pub(super) struct System {
    disk: Disk,
    /// The directories that functions may read.
    allowed: Vec<Disk>,
}

impl System {
    pub(super) fn new(allowed: Vec<Disk>) -> Self {
        Self { disk: Disk::unconfined(), allowed }
    }
}

impl Host for System {
    fn files(&self) -> &dyn Files {
        &self.disk
    }

    fn may_read(&self, path: &str) -> bool {
        let path = strata_files::path::join(&self.working_directory(), path);
        self.allowed.iter().any(|directory| directory.contains(&path))
    }

    fn working_directory(&self) -> String {
        env::current_dir().unwrap_or_default().slashed().into_owned()
    }

    fn home(&self) -> Option<String> {
        Some(crate::directories::home()?.slashed().into_owned())
    }

    fn environment(&self, name: &str) -> Option<String> {
        env::var_os(name).map(|value| value.to_string_lossy().into_owned())
    }

    fn now(&self) -> Option<i64> {
        (crate::commands::now()? / 1_000_000_000).try_into().ok()
    }

    fn bcrypt(&self, password: &str, cost: u32) -> Option<String> {
        let hash = bcrypt::hash_with_result(password, cost).ok()?;
        Some(hash.format_for_version(bcrypt::Version::TwoA))
    }

    fn random(&self) -> Option<[u8; 16]> {
        let mut bytes = [0; 16];
        getrandom::fill(&mut bytes).ok().map(|()| bytes)
    }

    fn rsa_decrypt(&self, ciphertext: &[u8], key: &str) -> Result<Vec<u8>, String> {
        Ok(strata_secrets::eyaml::rsa_decrypt(ciphertext, key)?)
    }
}

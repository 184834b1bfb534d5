//! The machine, as Terraform's functions and modules see it.

use std::env;
use std::path::Path;
use std::sync::{PoisonError, RwLock};

use strata_files::path::PathExt as _;
use strata_files::{Disk, Files};
use strata_terraform::Host;

pub(super) struct System {
    files: Disk,
    /// The directories that functions may read.
    allowed: RwLock<Vec<Disk>>,
}

impl System {
    pub(super) fn new(allowed: Vec<Disk>) -> Self {
        Self { files: Disk::unconfined(), allowed: allowed.into() }
    }

    /// Lets functions read the directories of child modules, which may be outside the root's.
    pub(super) fn allow(&self, directories: &[String]) {
        let confined = directories.iter().filter_map(|it| Disk::confined_to(Path::new(it)).ok());
        self.allowed.write().unwrap_or_else(PoisonError::into_inner).extend(confined);
    }
}

impl Host for System {
    fn files(&self) -> &dyn Files {
        &self.files
    }

    fn may_read(&self, path: &str) -> bool {
        let path = strata_files::path::join(&self.working_directory(), path);
        let allowed = self.allowed.read().unwrap_or_else(PoisonError::into_inner);
        allowed.iter().any(|directory| directory.contains(&path))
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

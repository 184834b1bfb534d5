//! Older names and traits that existing programs still use.

#![expect(deprecated, reason = "this is where the former names are kept")]

use std::sync::Arc;

use strata_files::compat::{LayerFiles, ModuleFiles};
use strata_files::{Contents, DecryptSops, Entries, FileError};
use zeroize::Zeroizing;

#[doc(hidden)]
#[deprecated(note = "use `strata_files::Disk`")]
pub type Files = strata_files::Disk;

#[cfg(feature = "http")]
#[doc(hidden)]
#[deprecated(note = "use `HttpResponse`")]
pub type PostResponse = crate::HttpResponse;

impl crate::Fetcher {
    #[doc(hidden)]
    #[deprecated(note = "use `server_message`")]
    pub fn remark(&self) -> Option<String> {
        self.server_message()
    }
}

impl LayerFiles for crate::ManifestFiles {
    fn read(&self, path: &str, limit: u64) -> Result<Option<Vec<u8>>, FileError> {
        Ok(strata_files::Files::read(self, path, limit)?.map(Contents::into_vec))
    }

    fn decrypt_sops(
        &self,
        cipher: &[u8],
        json: bool,
        limit: u64,
    ) -> Result<Zeroizing<Vec<u8>>, FileError> {
        DecryptSops::decrypt_sops(self, cipher, json, limit)
    }
}

impl ModuleFiles for crate::ConfigurationFiles {
    fn list(&self, directory: &str) -> Result<Option<Vec<String>>, FileError> {
        strata_files::Files::list(self, directory, Entries::Files)
    }

    fn directories(&self, directory: &str) -> Result<Option<Vec<String>>, FileError> {
        strata_files::Files::list(self, directory, Entries::Directories)
    }

    fn read(&self, path: &str) -> Result<Option<Arc<[u8]>>, FileError> {
        Ok(strata_files::Files::read(self, path, u64::MAX)?.map(Contents::into_shared))
    }

    fn shown(&self, path: &str) -> String {
        strata_files::Files::display(self, path)
    }
}

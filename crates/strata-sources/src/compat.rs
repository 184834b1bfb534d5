//! Older names and traits that existing programs still use.

pub use strata_files::Disk as Files;

impl crate::Fetcher {
    #[doc(hidden)]
    pub fn remark(&self) -> Option<String> {
        self.server_message()
    }
}

#[cfg(unix)]
mod traits {
    use std::sync::Arc;

    use strata_files::compat::{LayerFiles, ModuleFiles};
    use strata_files::{Contents, DecryptSops, Entries, FileError, Files};
    use zeroize::Zeroizing;

    impl LayerFiles for crate::ManifestFiles {
        fn read(&self, path: &str, limit: u64) -> Result<Option<Vec<u8>>, FileError> {
            Ok(Files::read(self, path, limit)?.map(Contents::into_vec))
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
            Files::list(self, directory, Entries::Files)
        }

        fn directories(&self, directory: &str) -> Result<Option<Vec<String>>, FileError> {
            Files::list(self, directory, Entries::Directories)
        }

        fn read(&self, path: &str) -> Result<Option<Arc<[u8]>>, FileError> {
            Ok(Files::read(self, path, u64::MAX)?.map(Contents::into_shared))
        }

        fn shown(&self, path: &str) -> String {
            self.display(path)
        }
    }
}

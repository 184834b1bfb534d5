//! Former paths and signatures that released programs use.

#![expect(deprecated, reason = "this is where the former names are kept")]

use std::sync::Arc;

use strata_diagnostics::{SourceFile, SourceMap};
use strata_files::compat::Adapter;
pub use strata_files::compat::{LayerFiles, ModuleFiles};

use crate::{Configuration, Failure, Inputs, Variables};

pub(crate) mod layers {
    pub use crate::limits::{self, MAX_MISMATCHES};
    pub use crate::types::{
        Extent, Form, Handles, Member, Mismatch, NoHandles, Presence, Problem, Type, TypeKind,
    };
    pub use crate::{Cause, DefaultValue, Failure, FileError, LayerFiles, Variable, Variables};
}

impl Configuration {
    #[doc(hidden)]
    #[deprecated(note = "use `Configuration::new`")]
    pub fn load(sources: &SourceMap, files: Arc<dyn ModuleFiles>) -> Result<Self, Failure> {
        Self::new(sources, Arc::new(Adapter(files)))
    }
}

impl<'s> Inputs<'s> {
    #[doc(hidden)]
    #[deprecated(note = "use `Inputs::new` and `Inputs::with_sops`")]
    pub fn read(
        sources: &'s SourceMap,
        manifest: Option<&SourceFile>,
        vars_file: Option<&SourceFile>,
        variables: Arc<Variables>,
        files: Arc<dyn LayerFiles>,
    ) -> Result<Self, Failure> {
        let files = Arc::new(Adapter(files));
        Ok(Self::new(sources, manifest, vars_file, variables, files.clone())?.with_sops(files))
    }
}

//! Former paths and signatures that released programs use.

pub(crate) mod layers {
    pub use crate::limits::{self, MAX_MISMATCHES};
    pub use crate::types::{
        Extent, Form, Handles, Member, Mismatch, NoHandles, Presence, Problem, Type, TypeKind,
    };
    pub use crate::{Cause, DefaultValue, Failure, FileError, LayerFiles, Variable, Variables};
}

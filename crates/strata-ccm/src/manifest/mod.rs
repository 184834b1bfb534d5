//! Manifests: documents with a `ccm` section that lists resources.
//!
//! Read a [`Manifest`] once and render it for any number of hosts. Rendering resolves the data,
//! checks its rules, and returns the [`Resource`]s.
//!
//! Fields that may depend on earlier resources are *deferred*. Call [`Resource::is_managed`] to
//! evaluate `control.if` and `control.unless`, then [`Resource::settle`] to render those fields. A
//! skipped resource never renders them. The `ccm/manifest` vectors define the behavior.
//!
//! [`Manifest::declare`] is for an engine that validates the properties itself.
//!
//! ```
//! use strata_diagnostics::SourceMap;
//! use strata_ccm::manifest::{Inputs, Manifest};
//! use strata_value::Map;
//!
//! let sources = SourceMap::default();
//! let text = "\
//! data: {server: nginx}
//! ccm:
//!   resources:
//!     - package:
//!         - ${ Data.server }: {ensure: present}
//! ";
//! let manifest = Manifest::read(&sources.add("site.yaml", text.into())).unwrap();
//! let facts = Map::default();
//! let rendered = manifest.render(&Inputs::new(&facts, &sources, &())).unwrap();
//! assert_eq!(rendered.resources[0].kind().name(), "package");
//! assert_eq!(rendered.resources[0].name(), "nginx");
//! ```

mod check;
mod data_keys;
mod declaration;
mod declare;
mod decode;
mod field;
mod inputs;
mod jet_file;
mod kind;
mod lint;
mod list;
mod read;
mod render;
mod resource;
mod template;

use std::borrow::Cow;

use strata_codec::span;
use strata_diagnostics::{Code, Diagnostic};
use strata_value::{Key, KeyName, Origin};

pub use crate::functions::scaffold::Scaffold;
pub use data_keys::DataKeys;
pub use declaration::Declaration;
pub use declare::Declared;
pub use inputs::Inputs;
pub use kind::ResourceKind;
pub use read::Manifest;
pub use render::Rendered;
pub use resource::Resource;
pub use strata_diagnostics::messages::CCM_MANIFESTS as PAGES;

// `docs/messages/ccm-manifests.md` explains these codes.
const STRUCTURE: Code = "manifest-structure";
const RESOURCE: Code = "manifest-resource";
const JET_FILE: Code = "manifest-jet-file";

fn structure_error(message: impl Into<String>, origin: Origin) -> Diagnostic {
    Diagnostic::error(STRUCTURE, message).at(span(origin), "")
}

fn resource_error(message: impl Into<String>, origin: Origin) -> Diagnostic {
    Diagnostic::error(RESOURCE, message).at(span(origin), "")
}

/// Formats a key for a message or path. Only free-form maps can have non-string keys.
fn key_text(key: Key) -> Cow<'static, str> {
    match key.name() {
        KeyName::Text(text) => Cow::Borrowed(text),
        KeyName::Other(value) => Cow::Owned(value.kind_phrase()),
    }
}

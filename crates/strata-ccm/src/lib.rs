//! Resolves and renders Choria CCM documents, templates and manifests.
//!
//! Read a document once, then resolve it with each host's facts:
//!
//! ```
//! use strata_ccm::{Document, Environment, environment::Scope, interpolate::Template};
//! use strata_diagnostics::SourceMap;
//! use strata_value::{Key, Map, Value};
//!
//! let text = "
//! hierarchy: {order: ['env:${ Facts.env }']}
//! data: {port: 80}
//! overrides:
//!   env:prod: {port: 443}
//! ";
//! let file = SourceMap::default().add("web.yaml", text.into());
//! let document = Document::read(&file, Document::DATA_KEY).unwrap();
//!
//! let facts = Map::from_iter([(Key::new("env"), Value::string("prod"))]);
//! let data = document.resolve(&Environment::of_facts(facts.clone())).unwrap();
//!
//! // Templates see the resolved data.
//! let host = Environment::new(facts, data.as_map().unwrap().clone(), Map::default(), &());
//! let template = Template::compile("listen ${ Data.port };", Scope::Full).unwrap();
//! assert_eq!(template.text(&host).unwrap().as_str(), Some("listen 443;"));
//! ```
//!
//! | To | Use |
//! | --- | --- |
//! | resolve layered data and check its `@require` and `@validate` rules | [`document`] |
//! | render a manifest's resources | [`manifest`] |
//! | render strings with `{{ … }}` or `${ … }` | [`interpolate`] |
//! | render Jet templates | [`jet`] |
//! | render a scaffold's Jet or Go templates | [`manifest::Scaffold`] |
//! | give templates facts, data, files and services | [`environment`] |
//!
//! The crate does no I/O. Files and services come from a [`World`](environment::World), and the
//! time from [`Environment::at_time`]. Results derived from a secret keep its marks, and errors
//! never show secrets. The vectors in `conformance/ccm`, recorded from CCM, define the behavior.

pub mod document;
pub mod duration;
pub mod environment;
mod functions;
mod go_template;
pub mod interpolate;
pub mod jet;
pub mod manifest;
mod message;
pub mod words;

pub use document::Document;
pub use environment::Environment;
pub use manifest::Manifest;

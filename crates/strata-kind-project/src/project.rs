//! [`Project`]: a layered manifest or a CCM document, and its fleet.

use std::sync::Arc;

use strata_lookup::Facts;
use strata_site::About;
use strata_site::layers::{LayeredFleet, Table};

use crate::document::{self, DocumentForm};
use crate::{ProjectReading, manifest};

/// Names the files of a layered project or a CCM document.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Project {
    /// A layered manifest.
    Manifest {
        /// The directory of the root module.
        configuration: String,
        /// The file that lists the layers.
        manifest: String,
    },
    /// A CCM document.
    Document {
        /// The file.
        path: String,
        /// The name of the section that has the data.
        data_key: String,
    },
}

impl Project {
    /// Describes its kind.
    pub const fn about(&self) -> &'static About {
        match self {
            Self::Manifest { .. } => manifest::ABOUT,
            Self::Document { .. } => document::ABOUT,
        }
    }

    /// The manifest or the document.
    pub fn file(&self) -> &str {
        match self {
            Self::Manifest { manifest: path, .. } | Self::Document { path, .. } => path,
        }
    }

    /// Resolves all hosts. An error in the project makes each of them [fail](LayeredFleet::errors).
    pub fn fleet(&self, reading: &ProjectReading, hosts: &Arc<[Facts]>) -> LayeredFleet {
        let table = match self {
            Self::Manifest { configuration, manifest } => {
                manifest::read(configuration, Some(manifest), reading, hosts)
            }
            Self::Document { path, data_key } => {
                document::read(path, data_key, &reading.site, hosts)
            }
        };
        let table = table.unwrap_or_else(|errors| Table::broken(errors, hosts.len()));
        LayeredFleet::new(self.about(), table, &reading.site, hosts)
    }
}

/// What a site of this kind consists of.
#[derive(Clone)]
pub(crate) enum SiteProject {
    /// A site file or an option names its manifest or its document.
    Named(Project),
    /// The directory of a root module that has no layers.
    WithoutLayers(String),
}

impl SiteProject {
    pub(crate) const fn about(&self) -> &'static About {
        match self {
            Self::Named(project) => project.about(),
            Self::WithoutLayers(_) => manifest::ABOUT,
        }
    }

    /// The manifest or the document.
    pub(crate) fn file(&self) -> Option<&str> {
        match self {
            Self::Named(project) => Some(project.file()),
            Self::WithoutLayers(_) => None,
        }
    }

    /// See [`Project::fleet`].
    pub(crate) fn fleet(&self, reading: &ProjectReading, hosts: &Arc<[Facts]>) -> LayeredFleet {
        let root_module = match self {
            Self::Named(project) => return project.fleet(reading, hosts),
            Self::WithoutLayers(root_module) => root_module,
        };
        let table = manifest::read(root_module, None, reading, hosts);
        let table = table.unwrap_or_else(|errors| Table::broken(errors, hosts.len()));
        LayeredFleet::new(self.about(), table, &reading.site, hosts)
    }
}

/// Whether a fleet is that of a CCM manifest. Its resources are not evaluated.
pub fn has_ccm_resources(fleet: &LayeredFleet) -> bool {
    matches!(fleet.form(), Some(DocumentForm { resources: Some(_), .. }))
}

//! The data providers of Puppet 4, which Puppet still obeys unless there is a `hiera.yaml` of version 5.
//!
//! See `initialize_module_provider` in its `lookup_adapter.rb`.

use strata_files::Files;
use strata_files::path::join;
use strata_lookup::Layer;
use strata_value::Origin;

use super::{Config, FunctionKind, FunctionName, Locations, Template};
use crate::EnvironmentConf;

/// A source of data that `metadata.json` or `environment.conf` names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DataProvider {
    /// The layer has no data.
    None,
    /// Its `hiera.yaml`, or else `data/common.yaml`.
    Hiera,
    /// A function such as `web::data`.
    Function,
}

impl DataProvider {
    /// Reads the setting in the text of a `metadata.json`.
    pub fn in_metadata(text: &str) -> Option<Self> {
        const SETTING: &str = "data_provider";
        // Few files have it, so most need no parsing.
        if !text.contains(SETTING) {
            return None;
        }
        let metadata = strata_value::json::parse(text).ok()?;
        Self::named(metadata.member(SETTING)?.as_str()?)
    }

    /// Reads the setting in the text of an `environment.conf`.
    fn in_environment_conf(text: &str) -> Option<Self> {
        Self::named(EnvironmentConf::parse(text).get("environment_data_provider")?)
    }

    fn named(name: &str) -> Option<Self> {
        match name {
            "none" => Some(Self::None),
            "hiera" => Some(Self::Hiera),
            "function" => Some(Self::Function),
            _ => None,
        }
    }

    /// `root` is the directory of the environment or the module.
    pub(crate) fn of_layer(layer: &Layer, root: &str, files: &dyn Files) -> Option<Self> {
        let text = |name| {
            let contents = files.read(&join(root, name), u64::MAX).ok()??;
            Some(String::from_utf8_lossy(&contents.into_vec()).into_owned())
        };
        match layer {
            Layer::Global => None,
            Layer::Environment => Self::in_environment_conf(&text("environment.conf")?),
            Layer::Module(_) => Self::in_metadata(&text("metadata.json")?),
        }
    }
}

impl Config {
    /// A single level for [`DataProvider::Function`], which Strata cannot read.
    pub(crate) fn of_data_function(layer: &Layer, root: &str) -> Self {
        let owner = if let Layer::Module(name) = layer { name } else { "environment" };
        let name = Template { text: format!("{owner}::data").into(), origin: Origin::NONE };
        let mut config = Self::built_in(root);
        for level in &mut config.hierarchy {
            level.name = name.clone();
            level.function = FunctionName { kind: FunctionKind::DataHash, name: name.clone() };
            level.locations = Locations::None;
        }
        config
    }
}

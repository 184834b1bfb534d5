//! Plain settings as a fleet. Each environment is a host, and its fact `files` lists its layers, lowest first.

use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceFile};
use strata_files::DecryptSops;
use strata_lookup::{Facts, LookupKey};
use strata_settings::shared::overlay;
use strata_site::layers::{Form, LayeredFleet, Reading, Trace};
use strata_site::model::{About, Doubt, HostId, parallel};
use strata_site::secrets::{EncryptedKeys, PublishingFilter};
use strata_value::{Key, Map, Value};

use crate::conventions::LooseKeys;
use crate::explain::reports_on_plain_files;
use crate::parsed::ParsedFiles;
use crate::uncertain::HostDoubts;
use crate::{Convention, file, table};

const FILES: &str = "files";

pub(crate) const ABOUT: &About = &About {
    name: "settings",
    title: "the plain settings",
    noun: "environment",
    host_variables: &["facts.files"],
    test_examples: "\
#   where: environment == \"live\"   the environments; by default, all
#   expect: {db.port: 5432}        exact values
#   absent: [db.legacy]            keys that must not be set
#   assert:                        Expr conditions
#     - lookup(\"workers\") >= 2
",
    ..About::PLAIN
};

pub(crate) struct SettingsForm {
    /// For each environment, the convention that it follows.
    pub conventions: Vec<Option<Convention>>,
    /// For each layer, what its reader has noticed. Only `lint` shows that.
    pub warnings: Vec<Diagnostics>,
    pub loose_keys: LooseKeys,
    /// For each environment, the reasons why its values may differ in a real run.
    pub doubts: Vec<HostDoubts>,
}

pub(crate) fn doubts_of(fleet: &LayeredFleet, host: HostId) -> &HostDoubts {
    &fleet.form::<SettingsForm>().expect("the fleet has plain settings").doubts[host as usize]
}

impl Form for SettingsForm {
    fn key_for(&self, written: &str) -> Option<String> {
        self.loose_keys.spell(written)
    }

    fn key_in(&self, host: HostId, values: &Map, key: &LookupKey) -> Option<LookupKey> {
        self.spelled_in(host, values, key)
    }

    fn doubts(&self, fleet: &LayeredFleet, host: HostId, key: &LookupKey) -> Vec<Doubt> {
        self.doubts[host as usize].about(fleet, host, key)
    }

    fn trace(&self, fleet: &LayeredFleet, host: HostId, key: &LookupKey) -> Option<Trace> {
        let value = fleet.value(host, key).ok().flatten();
        Some(Trace {
            levels: reports_on_plain_files(fleet, host, key),
            references: value.map_or_default(|it| self.doubts[host as usize].references(&it)),
        })
    }

    fn encrypted_keys(&self, fleet: &LayeredFleet) -> EncryptedKeys {
        crate::encrypted_keys::find(fleet)
    }

    /// Passes each filled placeholder to the filter, because a name such as `${db.password}` shows its filling to be a secret.
    fn add_secrets(&self, filter: &mut PublishingFilter) {
        for placeholder in self.doubts.iter().flat_map(|host| &host.placeholders) {
            if let Some(filling) = &placeholder.filling {
                filter.add(&placeholder.name, filling);
            }
        }
    }
}

/// Merges files of settings, and returns the result with the warnings about them. Later files win.
///
/// The encrypted values of a `sops` file are marked as secrets. Without `sops`, they stay encrypted.
///
/// ```
/// use strata_diagnostics::SourceMap;
/// use strata_kind_settings::merge_settings;
///
/// let sources = SourceMap::default();
/// let base = sources.add("default.yaml", "db: {host: localhost, port: 5432}".into());
/// let live = sources.add("live.json", r#"{"db": {"host": "db.internal"}}"#.into());
///
/// let (merged, _) = merge_settings(&[base, live], None).unwrap();
/// let text = strata_codec::yaml::write(&strata_value::Value::map(merged));
/// assert_eq!(text, "---\ndb:\n  host: db.internal\n  port: 5432\n");
/// ```
pub fn merge_settings(
    files: &[Arc<SourceFile>],
    sops: Option<&dyn DecryptSops>,
) -> Result<(Map, Diagnostics), Diagnostics> {
    const WORTH_A_THREAD: usize = 64 << 10;
    let read = |file: &Arc<SourceFile>| file::read(file, None, sops);
    let layers = if files.iter().any(|file| file.text().len() > WORTH_A_THREAD) {
        parallel::map(files, read)
    } else {
        files.iter().map(read).collect()
    };

    let mut merged = Map::default();
    let mut warnings = Diagnostics::new();
    let mut errors = Diagnostics::new();
    for layer in layers {
        match layer {
            Ok((values, more)) => {
                merged = overlay(&merged, &values);
                warnings.extend(more);
            }
            Err(more) => errors.extend(more),
        }
    }
    if errors.is_empty() { Ok((merged, warnings)) } else { Err(errors) }
}

/// Returns an environment of plain settings as a host. The last file wins.
pub(crate) fn host_of_environment(name: &str, files: &[String]) -> Facts {
    let files: Vec<_> = files.iter().map(Value::string).collect();
    let mut host = Facts::from(Map::from_iter([(Key::new(FILES), Value::list(files))]));
    // In `charts/api:live`, the directory only tells the environments of several bases apart.
    host.environment = name.rsplit(':').next().map(str::to_owned);
    host.with_name(name)
}

/// The reverse of `host_of_environment`.
pub fn files_of_environment(host: &Facts) -> Vec<&str> {
    let files = host.values.get(Key::new(FILES)).and_then(Value::as_seq);
    files.into_iter().flat_map(|all| all.iter().filter_map(Value::as_str)).collect()
}

/// Merges the files of each environment. With `is_guess`, the names of files have given the environments.
pub(crate) fn fleet_of(
    reading: &Reading,
    hosts: &Arc<[Facts]>,
    is_guess: bool,
    parsed: &mut ParsedFiles,
) -> LayeredFleet {
    LayeredFleet::new(ABOUT, table::read(reading, hosts, is_guess, parsed), reading, hosts)
}

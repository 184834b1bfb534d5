//! Plain settings as a fleet. Each environment is a host, and its fact `files` lists its layers, lowest first.

use std::sync::Arc;

use strata_diagnostics::{Diagnostics, SourceFile};
use strata_files::DecryptSops;
use strata_lookup::{Facts, LevelReport, LookupKey};
use strata_settings::shared::overlay;
use strata_site::diff::tally::Tally;
use strata_site::diff::{DiffPaths, Edit};
use strata_site::layers::diff::{LayerComparison, WantedKeys};
use strata_site::layers::lint::fix::LayerEntry;
use strata_site::layers::lint::fix::doubt::Doubts;
use strata_site::layers::{Form, LayerId, LayeredFleet, Reading, Uncertain};
use strata_site::model::{About, HostId, parallel};
use strata_site::secrets::EncryptedKeys;
use strata_value::{Key, Map, Value};

use crate::conventions::json_dialects::are_equal_for_aspnet;
use crate::conventions::{LooseKeys, convention_of, convention_of_layer, has_properties, key_in};
use crate::explain::reports_on_plain_files;
use crate::lint::fix::of_other_readers;
use crate::parsed::ParsedFiles;
use crate::uncertain::HostDoubts;
use crate::{Convention, file, refusals, table};

const FILES: &str = "files";

/// Describes plain settings.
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
    /// For each environment.
    pub doubts: Vec<HostDoubts>,
    has_doubts: bool,
}

impl SettingsForm {
    pub(crate) fn new(
        conventions: Vec<Option<Convention>>,
        warnings: Vec<Diagnostics>,
        loose_keys: LooseKeys,
        doubts: Vec<HostDoubts>,
    ) -> Self {
        let has_doubts = !doubts.iter().all(HostDoubts::is_empty);
        Self { conventions, warnings, loose_keys, doubts, has_doubts }
    }
}

impl Form for SettingsForm {
    fn key_for(&self, written: &str) -> Option<String> {
        self.loose_keys.spell(written)
    }

    fn key_in(
        &self,
        fleet: &LayeredFleet,
        host: HostId,
        values: &Map,
        key: &LookupKey,
    ) -> Option<LookupKey> {
        Some(key_in(fleet, host, values, key).into_owned())
    }

    fn has_own_merge(&self, fleet: &LayeredFleet, host: HostId) -> bool {
        convention_of(fleet, host).is_some_and(Convention::has_properties)
    }

    fn merges_lists_by_position(&self, fleet: &LayeredFleet, host: HostId) -> bool {
        convention_of(fleet, host) == Some(Convention::AspNet)
    }

    fn reports(
        &self,
        fleet: &LayeredFleet,
        host: HostId,
        key: &LookupKey,
    ) -> Option<Vec<LevelReport>> {
        Some(reports_on_plain_files(fleet, host, key))
    }

    fn is_whole_file(&self, fleet: &LayeredFleet, layer: LayerId) -> bool {
        !has_properties(fleet, layer)
    }

    fn uncertain(&self) -> Option<&dyn Uncertain> {
        if self.has_doubts { Some(self) } else { None }
    }

    fn is_blind_to(&self, fleet: &LayeredFleet, host: HostId, edit: &Edit) -> bool {
        let (Some(old), Some(new)) = (edit.old.value(), edit.new.value()) else { return false };
        convention_of(fleet, host) == Some(Convention::AspNet) && are_equal_for_aspnet(old, new)
    }

    fn encrypted_keys(&self, fleet: &LayeredFleet) -> EncryptedKeys {
        crate::encrypted_keys::find(fleet)
    }

    fn further_edits(
        &self,
        comparison: &LayerComparison<'_>,
        _groups: &[Vec<HostId>],
        is_wanted: WantedKeys<'_>,
        _paths: DiffPaths<'_>,
    ) -> Tally {
        if is_wanted.is_some() || comparison.two_hosts.is_some() {
            return Tally::default();
        }
        refusals::new_failures(comparison)
    }

    fn forbids_fixes(&self, fleet: &LayeredFleet, layer: LayerId) -> Option<&'static str> {
        let is_spring = convention_of_layer(fleet, layer) == Some(Convention::Spring);
        is_spring.then_some("Spring may combine this profile with one that sets another value")
    }

    fn doubts_fix(&self, doubts: &Doubts<'_>, entry: &LayerEntry<'_>) -> Option<&'static str> {
        of_other_readers(doubts, entry, &self.warnings)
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

//! Reads the files of all environments into a table of layers.
//!
//! Environments differ in how many layers they have, so there are as many levels as any of them needs. The lowest
//! levels are for the defaults of subcharts.

use strata_diagnostics::{Diagnostics, Work};
use strata_lookup::Facts;
use strata_site::layers::{
    Choice, HostRules, Layer, LayerId, Level, Reading, RootKey, Rules, Table,
};
use strata_value::{Map, Origin};

use crate::conventions::json_dialects::are_equal_for_aspnet;
use crate::conventions::{LayerBuilder, LooseKeys, Merged, helm, rails};
use crate::file_layers::FileLayers;
use crate::fleet::SettingsForm;
use crate::parsed::ParsedFiles;
use crate::stacking::Neighbors;
use crate::uncertain::HostDoubts;
use crate::{Convention, files_of_environment};

/// The layers of one environment, lowest first.
struct Chain {
    of_subcharts: Vec<LayerId>,
    own: Vec<LayerId>,
}

/// Reads and merges each environment, and collects its doubts. `is_guess` says that no site file lists the environments.
///
/// It reads only the files that `parsed` lacks, and adds them there.
pub(crate) fn read(
    reading: &Reading,
    hosts: &[Facts],
    is_guess: bool,
    parsed: &mut ParsedFiles,
) -> Table {
    let conventions: Vec<_> = hosts.iter().map(Convention::of_host).collect();
    let mut files = FileLayers::read(reading, hosts, &conventions, parsed);
    let mut builder = LayerBuilder::new(reading, parsed);
    let all_hosts = reading.site_hosts.iter().chain(hosts);
    let mut neighbors = is_guess.then(|| Neighbors::among(all_hosts, &*reading.files));

    let mut loose_keys = LooseKeys::default();
    let mut chains = Vec::new();
    let mut results = Vec::new();
    let mut all_doubts = Vec::new();
    let mut host_rules = Vec::new();
    for (host, &convention) in hosts.iter().zip(&conventions) {
        let paths = files_of_environment(host);
        Work::Evaluation.add();
        let (Merged { chain, values, placeholders }, subcharts) = match convention {
            Some(convention) if convention.has_properties() => {
                (builder.add(host, convention, &mut files.layers, &mut files.warnings), Vec::new())
            }
            _ => files.merge(&paths, convention),
        };
        let of_subcharts = subcharts.iter().filter_map(|it| files.layer_of(it)).collect();
        let mut doubts = HostDoubts { placeholders, subcharts, ..HostDoubts::default() };
        let mut rules = rules_of(convention);
        match (convention, &values, &mut neighbors) {
            (Some(Convention::Helm), Ok(_), Some(neighbors)) => {
                for more in neighbors.possible_layers(&paths) {
                    if let Some((alternative, added)) = files.alternative(&paths, more) {
                        rules.alternatives.push(alternative);
                        doubts.possible_layers.extend(added);
                    }
                }
            }
            (Some(Convention::Rails), Ok(values), _) => {
                let sources = chain.iter().filter_map(|id| files.layers[*id].source.as_deref());
                doubts.computed = rails::computed_leaves(values, sources);
            }
            _ => {}
        }
        loose_keys.add(convention, &values);
        chains.push(Chain { of_subcharts, own: chain });
        results.push(values);
        all_doubts.push(doubts);
        host_rules.push(rules);
    }

    let FileLayers { mut layers, warnings, of_subcharts, .. } = files;
    let (levels, choices) = arrange(&chains);
    // So far, the level of a layer is its position among the files of its environment. Move it above the subcharts.
    let lowest_own_level = levels.iter().take_while(|level| level.is_code).count();
    let of_subcharts: hashbrown::HashSet<_> = of_subcharts.into_values().collect();
    for (_, layer) in layers.iter_mut().enumerate().filter(|(id, _)| !of_subcharts.contains(id)) {
        layer.level += lowest_own_level;
    }
    let rules = Rules {
        has_doubts_by_path: all_doubts.iter().any(HostDoubts::has_any),
        is_installed: |path, _| helm::is_in_archive(path),
        ..Rules::PLAIN
    };
    let keys = keys(&layers, &results, &all_doubts);
    let form = SettingsForm { conventions, warnings, loose_keys, doubts: all_doubts };
    Table {
        levels,
        keys,
        choices,
        results,
        result_of: (0..hosts.len() as u32).collect(),
        layers,
        host_rules,
        ..Table::new(rules, form)
    }
}

fn rules_of(convention: Option<Convention>) -> HostRules {
    let has_own_merge = convention.is_some_and(Convention::has_properties);
    let mut rules = HostRules { has_own_merge, ..HostRules::default() };
    if convention == Some(Convention::AspNet) {
        rules.merges_lists_by_position = true;
        rules.reads_alike = Some(are_equal_for_aspnet);
    }
    rules
}

/// Returns the levels, and what each environment has on them. All bases share one level.
fn arrange(chains: &[Chain]) -> (Vec<Level>, Vec<Vec<Choice>>) {
    let below = chains.iter().map(|chain| chain.of_subcharts.len()).max().unwrap_or(0);
    let own = chains.iter().map(|chain| chain.own.len()).max().unwrap_or(0);
    let mut levels = Vec::new();
    levels.resize_with(below, || Level { is_code: true, ..Level::named("subchart") });
    levels.extend((0..own).map(|at| Level::named(if at == 0 { "base" } else { "override" })));

    let mut all = Vec::new();
    for chain in chains {
        let mut choices: Vec<_> = chain.of_subcharts.iter().copied().map(Choice::Read).collect();
        choices.resize(below, Choice::NotSearched);
        choices.extend(chain.own.iter().copied().map(Choice::Read));
        choices.resize(levels.len(), Choice::NotSearched);
        all.push(choices);
    }
    (levels, all)
}

/// Lists all root keys. Under a convention, a result can have one that none of its layers has.
fn keys(
    layers: &[Layer],
    results: &[Result<Map, Diagnostics>],
    doubts: &[HostDoubts],
) -> Vec<RootKey> {
    let maps = layers.iter().map(|layer| &layer.values).chain(results.iter().flatten());
    let maps = maps.chain(doubts.iter().flat_map(|host| &host.possible_layers));
    let names: hashbrown::HashSet<_> = maps.flatten().map(|entry| entry.key).collect();
    let key = |name| RootKey { deep_merge: Some(Origin::NONE), ..RootKey::new(name) };
    names.into_iter().map(key).collect()
}

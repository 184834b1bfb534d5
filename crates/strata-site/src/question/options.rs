//! Finds the hosts for which a token in `lookup_options` fails. That fails all lookups in the layer.

use std::collections::BTreeSet;

use strata_hiera::index::{OptionsEntry, Section};
use strata_hiera::{Host, Layer, LookupKey, UnknownLevel};

use crate::Site;
use crate::hierarchy::Failure;

pub(crate) fn failures_of_options(site: &Site) -> Vec<Failure> {
    let hierarchy = &site.hierarchy;
    let files = hierarchy.sources.iter().filter_map(|it| Some((it, &hierarchy.files[it.file?])));
    let computed: Vec<_> =
        files.filter(|(_, file)| file.options.iter().any(OptionsEntry::is_computed)).collect();
    let used =
        computed.iter().filter_map(|(_, file)| file.option_tokens()).flat_map(|it| &it.variables);
    let variables: BTreeSet<_> = used.map(|it| it.name.as_str()).collect();
    let readers = computed.iter().map(|(source, _)| &*source.hosts);
    let mut failures = Vec::new();
    for cohort in site.hosts.by_sets(readers.chain(hierarchy.failures.iter().map(|it| &*it.hosts)))
    {
        let own =
            computed.iter().filter(|(source, _)| source.hosts.binary_search(&cohort[0]).is_ok());
        let mut layers: Vec<_> =
            own.map(|(source, _)| hierarchy.levels[source.level].layer()).collect();
        layers.dedup();
        for layer in layers {
            let module = if let Layer::Module(name) = layer { name } else { "" };
            let key = LookupKey::root_only(&format!("{module}::"));
            for hosts in site.hosts.by_variables(&cohort, &variables) {
                let host = Host::new(&site.tree, &site.hosts[hosts[0]], site.tree.dialect());
                let Err(report) = host.lookup_options(&key) else { continue };
                let errors = report.into_diagnostics();
                if errors.iter().all(|error| error.code != UnknownLevel::CODE) {
                    failures.push(Failure {
                        layer: layer.clone(),
                        section: Section::Main,
                        hosts: hosts.into(),
                        errors,
                    });
                }
            }
        }
    }
    failures
}

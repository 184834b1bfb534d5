//! What a result means for a [sample](crate::samples), which stands for many hosts.
//!
//! The sample `role=web` reads `roles/web.yaml` and `common.yaml`. It has no name, so each file in `nodes`
//! is *open*: some host that fits the sample may read it. Its result leaves out the open files, and keeps
//! the tokens of unknown variables as text. A second lookup takes the open files as unknown data:
//!
//! ```text
//! nodes/web1.yaml   port: 8443                       open
//! roles/web.yaml    port: 443    tls: true
//! common.yaml       port: 80     tls: false
//!                   in doubt     the same for all
//! ```

use std::collections::BTreeSet;

use strata_hiera::Scope as _;
use strata_hiera::index::{OptionsEntry, Outcome, Resolution};
use strata_hiera::types::UNKNOWN;
use strata_merge::Strategy;
use strata_site::model::HostId;
use strata_value::Value;

use super::Question;
use super::cohort::OpenFiles;
use crate::hierarchy::{LevelId, variable_names};
use crate::keys::Link;

/// An entry of a data file that can affect a result.
pub(super) struct DecidingLink {
    pub link: Link,
    /// Whether it is an entry of `lookup_options`, rather than a value.
    pub is_options: bool,
}

impl<'s> Question<'s> {
    /// Whether the hosts that fit a sample may get other results than it does.
    pub(crate) fn is_in_doubt(&self, host: HostId) -> bool {
        self.site.hosts.are_samples
            && !self.site.is_typical
            && (self.depends_on_open_files(host) || self.has_unknown_tokens(host))
    }

    /// Lists the unknown variables that put a sample's result in doubt.
    pub(crate) fn doubts(&self, host: HostId) -> BTreeSet<&'s str> {
        let mut variables = BTreeSet::new();
        if !self.is_in_doubt(host) {
            return variables;
        }
        for level in self.open_levels(host) {
            if !is_decided(&self.resolve_with(host, OpenFiles::OfLevel(level))) {
                variables.extend(variable_names(self.site.hierarchy.levels[level].tokens()));
            }
        }
        if self.has_unknown_tokens(host) {
            variables.extend(&self.inputs.variables);
        }
        variables.retain(|name| !self.site.hosts[host].knows(name));
        variables
    }

    /// Whether a file that a sample only may read can change its result.
    pub(crate) fn depends_on_open_files(&self, host: HostId) -> bool {
        self.deciding_links(host).iter().any(|entry| self.site.is_open(entry.link.source))
            && !is_decided(&self.resolve_with(host, OpenFiles::All))
    }

    /// Describes all that the result can depend on. If two versions agree on it, each host that fits gets the same in both.
    pub(crate) fn inputs_of(&self, host: HostId) -> Value {
        let site = self.site;
        let mut inputs = Vec::from_iter(self.merge().cloned());
        for DecidingLink { link, is_options } in self.deciding_links(host) {
            if site.is_open(link.source) {
                inputs.push(Value::string(site.hierarchy.choice_of(link.source)));
            }
            let entry = if is_options {
                site.options_entry(link).map(OptionsEntry::written)
            } else {
                site.definition(link).map(|definition| definition.entry)
            };
            inputs.push(entry.map_or(Value::NULL, |entry| {
                Value::list(vec![entry.key.to_value(), entry.value.clone()])
            }));
        }
        for name in &self.inputs.variables {
            if let Some(value) = site.hosts[host].lookup(name) {
                inputs.push(Value::list(vec![Value::string(*name), value]));
            }
        }
        Value::list(inputs)
    }

    /// Lists the variables that a sample lacks, in the paths of its open files and in tokens.
    pub(crate) fn open_variables(&self, host: HostId) -> BTreeSet<&'s str> {
        let mut variables = self.inputs.variables.clone();
        for level in self.open_levels(host) {
            let of_level = &self.site.hierarchy.outlines[level].variables;
            variables.extend(of_level.iter().map(String::as_str));
        }
        variables.retain(|name| !self.site.hosts[host].knows(name));
        variables
    }

    /// Lists the levels that have an open file with an entry that can affect the result.
    fn open_levels(&self, host: HostId) -> BTreeSet<LevelId> {
        let sources = self.deciding_links(host).into_iter().map(|entry| entry.link.source);
        let open = sources.filter(|source| self.site.is_open(*source));
        open.map(|source| self.site.hierarchy.source(source).level).collect()
    }

    /// Whether the result depends on a token whose variable the sample lacks.
    pub(super) fn has_unknown_tokens(&self, host: HostId) -> bool {
        if self.inputs.variables.iter().all(|name| self.site.hosts[host].knows(name)) {
            return false;
        }
        let found = self.resolve_with(host, OpenFiles::None);
        !is_decided(&found)
            || matches!(found.outcome, Outcome::Value(value) if value.all_marks().contains(UNKNOWN))
    }

    /// Lists the values and the options that the host reads or may read, for the key and the keys in its tokens.
    ///
    /// If nothing asks for a merge, the values below the first certain one do not count.
    pub(super) fn deciding_links(&self, host: HostId) -> Vec<DecidingLink> {
        let site = self.site;
        let mut links = Vec::new();
        for (at, key) in self.keys.iter().enumerate() {
            let options = site.links_of(host, &key.options);
            let mut values = site.links_of(host, &key.values);
            let takes_first = match &self.merge {
                // The question's merge applies only to its own key, the first, and not to the keys in tokens.
                Some(merge) if at == 0 => matches!(merge.strategy, Strategy::First),
                _ => options.is_empty(),
            };
            if takes_first
                && let Some(first) = values.iter().position(|link| site.is_certain(*link))
            {
                values.truncate(first + 1);
            }
            links.extend(values.into_iter().map(|link| DecidingLink { link, is_options: false }));
            links.extend(options.into_iter().map(|link| DecidingLink { link, is_options: true }));
        }
        links
    }

    fn resolve_with(&self, host: HostId, open_files: OpenFiles) -> Resolution {
        self.resolve_in(host, &self.site.view_with(host, open_files))
    }
}

fn is_decided(found: &Resolution) -> bool {
    found.outcome != Outcome::Unknown && !found.is_partial
}

/// Removes the mark `UNKNOWN` from strings such as `db.%{domain}`. Output would hide any marked value as a secret.
pub(super) fn with_tokens_as_text(value: &Value) -> Value {
    if !value.all_marks().contains(UNKNOWN) {
        return value.clone();
    }
    let (plain, marks) = value.unmark();
    plain
        .map_leaves(|leaf| leaf.contains_marks().then(|| with_tokens_as_text(leaf)))
        .marked(marks.without(UNKNOWN))
}

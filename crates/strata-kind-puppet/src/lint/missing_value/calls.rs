//! `missing-key`: a call has no default, and no file has its key.

use std::cell::LazyCell;

use hashbrown::HashSet;
use strata_site::lint::{Report, Rule, did_you_mean_or};

use crate::Site;
use crate::data_file::words;
use crate::lint::focus::Focus;

pub(super) fn check(site: &Site, focus: Focus<'_>, report: &mut Report) {
    // The words of the files that no known host reads. Such a file may be for a host without facts, or be an
    // example of private data on the server.
    let elsewhere = LazyCell::new(|| -> HashSet<_> {
        let unread = site.hierarchy.files.iter().filter(|file| !file.is_read);
        let unread = unread.map(|file| &**file.text.text());
        let unnamed = site.unnamed_files().texts.iter().map(|(_, text)| &**text);
        unread.chain(unnamed).flat_map(words).collect()
    });
    let own_files = focus.own_code(site);
    for call in own_files.flat_map(|file| &file.found.lookups).filter(|call| call.must_find) {
        let Some(name) = call.key.as_literal().and_then(|key| key.split('.').next()) else {
            continue;
        };
        let key = site.key(name.into());
        let is_unknown = name.contains(['"', '\'']) || site.lacks_module_of(name);
        if !key.values.is_empty() || is_unknown || elsewhere.contains(name) {
            continue;
        }
        let close = site.similar_key(name);
        let hint = did_you_mean_or(close, "set it in the data, or give the call a default");
        let finding = Rule::MissingKey.finding(format!("no file has the key `{name}`"));
        report.findings.push(finding.at(call.span, "this fails if it runs").path(name).hint(hint));
    }
}

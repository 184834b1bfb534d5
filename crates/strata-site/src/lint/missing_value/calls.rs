//! `missing-key`: a call has no default, and no file has its key.

use hashbrown::HashSet;

use crate::Site;
use crate::lint::{Report, Rule};

/// `private` has the words of the files that stand in for data which the server keeps to itself.
pub(super) fn check(site: &Site, private: &HashSet<&str>, report: &mut Report) {
    let own_files = site.code.files.iter().filter(|file| !file.place.is_external);
    for call in own_files.flat_map(|file| &file.found.lookups).filter(|call| call.must_find) {
        let Some(name) = call.key.as_literal().and_then(|key| key.split('.').next()) else {
            continue;
        };
        let key = site.key(name.into());
        let is_unknown =
            name.contains(['"', '\'']) || private.contains(name) || site.lacks_module_of(name);
        if !key.values.is_empty() || is_unknown {
            continue;
        }
        let hint = match site.similar_key(name) {
            Some(close) => format!("did you mean `{close}`?"),
            None => "set it in the data, or give the call a default".to_owned(),
        };
        let finding =
            Rule::MissingKey.finding(format!("no file that a host reads has the key `{name}`"));
        report.findings.push(finding.at(call.span, "this fails if it runs").path(name).hint(hint));
    }
}

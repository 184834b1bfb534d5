//! `unknown-class`: the data names a class for `include`, and no module has it.

use strata_codec::span;
use strata_diagnostics::did_you_mean;
use strata_site::lint::{Report, Rule, did_you_mean_or};

use super::Focus;
use crate::Site;
use crate::code::{class_names, is_module_name};

pub(super) fn check(site: &Site, focus: Focus<'_>, report: &mut Report) {
    let code = &site.code;
    for key in code.keys_of_classes() {
        let key = site.key(key.as_str().into());
        for written in site.definitions(&key).filter(|definition| focus.has_file(definition.file)) {
            for (class, origin) in class_names(&written.entry.value) {
                // A token such as `%{role}` or a knockout such as `--web` is not a valid name.
                if !class.split("::").all(is_module_name)
                    || code.class(&class).is_some()
                    || code.may_hide_class(&class)
                {
                    continue;
                }
                let module = class.split("::").next().unwrap_or_default();
                let close = did_you_mean(&class, code.classes(""));
                // The server may have modules that the repository does not name. So the module must be installed, or the name a typo.
                let is_proven = code.modules.installed.contains(module)
                    || close.is_some() && !code.modules.are_computed;
                if !is_proven || site.lacks_module(module) {
                    continue;
                }
                let hint = did_you_mean_or(close, "remove it, or add the class");
                let finding = Rule::UnknownClass.finding(format!("there is no class `{class}`"));
                let finding = finding.at(span(origin), "").path(key.name.as_str()).hint(hint);
                report.findings.push(finding);
            }
        }
    }
}

//! What the text of a module says about the files that it can read.
//!
//! A path leaves the directories of a stack only through `..`. What follows the last `..` is then part of the path of
//! the file. So `"${path.module}/../shared/${var.name}.json"` has the *exit* `shared/`, and cannot name `dns/main.tf`.

use std::collections::BTreeSet;

use strata_eval::Scope;

use crate::declarations::Declarations;
use crate::early;

/// The same for all stacks that have the module.
#[derive(Debug, Default)]
pub(crate) struct Outlook {
    /// Those of its local calls, as written.
    pub(super) sources: Vec<String>,
    pub(super) exits: Exits,
    pub(super) reads_files: bool,
    /// Whether it gets the absolute path of a directory, for more than to name a file below it.
    pub(super) has_absolute_path: bool,
    pub(super) uses_workspace: bool,
}

/// The starts of what follows each `..`. An empty one may lead anywhere.
#[derive(Clone, Debug, Default)]
pub(super) struct Exits(BTreeSet<String>);

impl Outlook {
    pub(super) fn of(declared: &Declarations) -> &Self {
        declared.outlook.get_or_init(|| Self::read(declared))
    }

    fn read(declared: &Declarations) -> Self {
        let mut outlook = Self::default();
        let mut local_calls = Vec::new();
        for expression in declared.module_sources.values() {
            let value = expression.evaluate(&Scope::new()).ok();
            match value.as_ref().and_then(|it| it.as_str()).map(|it| it.replace('\\', "/")) {
                Some(source) if early::is_local(&source) => {
                    local_calls.push(expression.span);
                    outlook.sources.push(source);
                }
                Some(_) => {}
                None => outlook.exits.open(),
            }
        }
        for (file, _) in &declared.texts {
            let text = file.text();
            outlook.exits.add_where(text, |offset| {
                let address = file.span(offset..offset).start;
                !local_calls.iter().any(|it| (it.start..it.end).contains(&address))
            });
            if text.contains("dirname(") {
                outlook.exits.open();
            }
            outlook.reads_files |= text.contains("file");
            outlook.has_absolute_path |= text.contains("abspath(")
                || text.split("path.cwd").skip(1).any(|after| !after.starts_with("}/"));
            outlook.uses_workspace |=
                text.contains("terraform.workspace") || text.contains("tofu.workspace");
        }
        outlook
    }
}

impl Exits {
    pub(super) fn of(text: &str) -> Self {
        let mut exits = Self::default();
        exits.add_where(text, |_| true);
        exits
    }

    /// Lets it lead anywhere.
    pub(super) fn open(&mut self) {
        self.0.insert(String::new());
    }

    pub(super) fn extend(&mut self, other: &Self) {
        self.0.extend(other.0.iter().cloned());
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The path may also be that of a link or a submodule on the way.
    pub(super) fn may_lead_to(&self, path: &str) -> bool {
        let starts = path.match_indices('/').map(|(at, _)| at + 1).chain([0]);
        starts.map(|at| &path[at..]).any(|end| {
            let is_on_the_way =
                |exit: &str| exit.strip_prefix(end).is_some_and(|it| it.starts_with('/'));
            self.0.iter().any(|exit| end.starts_with(exit) || is_on_the_way(exit))
        })
    }

    fn add_where(&mut self, text: &str, counts: impl Fn(usize) -> bool) {
        for (at, _) in text.match_indices("..") {
            let (before, after) = (&text[..at], &text[at + 2..]);
            // The `...` of HCL, the end of a sentence and a range are no steps.
            let follows_word = before.ends_with(|c: char| c.is_alphanumeric() || c == '.')
                && !after.starts_with(['/', '\\']);
            let starts_word = after.starts_with(|c: char| c.is_alphanumeric() || ".*".contains(c));
            if follows_word || starts_word || !counts(at) || after.starts_with("/..") {
                continue;
            }
            let is_in_path = |c: char| c.is_alphanumeric() || "_-./".contains(c);
            let path = after.split(|c| !is_in_path(c)).next().unwrap_or_default();
            // `/./` and `//` are not part of the file's own path.
            let plain = path.split("/.").next().and_then(|it| it.split("//").next());
            self.0.insert(plain.unwrap_or_default().trim_start_matches('/').to_owned());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_exit_leads_only_to_the_paths_that_have_it() {
        for (text, leads) in [
            (r#""../../shared/a.json""#, true),
            (r#""${path.module}/../sha${var.rest}""#, true),
            (r#""../shared/a.json/inner""#, true),
            (r#""../x/../shared/./a.json""#, true),
            (r#""../${var.name}""#, true),
            (r#""../..""#, true),
            (r#""cd .. && make""#, true),
            (r#""..\\shared""#, true),
            (r#""../shared/b.json""#, false),
            (r#""../other""#, false),
            ("merge(all...) # and so on.. or 1..5", false),
        ] {
            assert_eq!(Exits::of(text).may_lead_to("top/shared/a.json"), leads, "{text}");
        }
    }
}

//! The resources that Puppet's own types require by themselves ("Autorequires" in its reference of types).

use strata_value::Value;

use super::built_in::{commands_of, file_path, link_target};
use super::order::{Requirement, Wanted};
use super::values::is_digits;
use super::{Run, namevar_of, string_of, value_of};
use crate::catalog::Resource;
use crate::value::text::as_text;
use crate::value::{flattened, text_of};

impl Run<'_> {
    pub(super) fn add_requirements(&mut self, owner: usize) {
        let resource = self.index.all[owner];
        let string = |name| string_of(resource, name);
        let account = |name| string(name).filter(|it| !is_digits(it));
        let mut all = Vec::new();
        if resource.ty == "File" {
            all.extend(file_path(resource).map(Wanted::Parent));
        }
        let mut require = |ty, name: Option<&str>| {
            all.extend(name.map(|it| Wanted::Named(ty, it.to_owned())));
        };
        match resource.ty {
            "File" => {
                require("File", link_target(resource).and_then(text_of).map(|it| &**it));
                require("User", account("owner"));
                require("Group", account("group"));
            }
            "Exec" => {
                require("File", string("cwd"));
                for command in commands_of(resource).iter().filter(|it| it.attribute != "refresh") {
                    for line in command.text.lines() {
                        if self.machine.platform.is_absolute(line) {
                            require("File", line.split_whitespace().next());
                        } else if command.attribute == "command" && line.starts_with('"') {
                            require("File", line.split('"').nth(1));
                        }
                    }
                }
                require("User", account("user"));
            }
            "Package" => {
                require("File", string("responsefile"));
                require("File", string("adminfile"));
                require(
                    "File",
                    string("source").filter(|it| self.machine.platform.is_absolute(it)),
                );
            }
            "User" => {
                require("Group", account("gid").or_else(|| self.group_by_number(resource)));
                for group in flattened(value_of(resource, "groups")).iter().filter_map(text_of) {
                    require("Group", Some(group));
                }
            }
            "Cron" | "Ssh_authorized_key" => require("User", string("user")),
            "Mount" => {
                let path = namevar_of(resource, "name").and_then(text_of).map_or("", |it| it);
                for (end, _) in path.match_indices('/') {
                    require("Mount", Some(&path[..end.max(1)]));
                }
            }
            _ => {}
        }
        self.requirements.extend(all.into_iter().map(|other| Requirement {
            owner,
            other,
            is_before: false,
        }));
    }

    /// Returns the title of the first group with the `gid` of a user.
    fn group_by_number(&self, user: &Resource) -> Option<&str> {
        let number = |gid: &Value| as_text(gid).parse::<u64>().ok();
        let wanted = number(value_of(user, "gid")?)?;
        let mut groups = self.catalog.resources.iter().filter(|it| it.ty == "Group");
        let group = groups.find(|it| value_of(it, "gid").and_then(number) == Some(wanted))?;
        Some(text_of(&group.title)?)
    }
}
